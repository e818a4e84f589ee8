/** Decides what the user can do with an entry, for its row, its hover and its page. Does not import `vscode`. */

import { type EntryName, type Flag, getPersonName } from '../../../core/model/entry/entry';
import { hasDraftChange } from '../../../core/model/entry/stage';
import { isRepositoryClient } from '../../../core/model/entry/untrusted-text';
import { findReplacedReferences } from '../../../core/model/lifecycle/references';
import type { EntryView } from '../../../core/reading/view/entry-view';
import type { SavedShare } from '../../language/share-states';
import type { Project } from '../../project/project';
import type { WorkspaceProjects } from '../../project/projects';

/** Identifies one project's connection, by the project's folder. */
export type SourceId = string;

/** Identifies an entry in the files of one of the workspace's projects. */
interface LocalAddress {
  readonly source: SourceId;
  readonly id: string;
}

/** What a command needs to know about its entry. A row, a lens or a page passes it. */
export interface SelectedEntry {
  readonly source: SourceId;
  /** Any version, or the entry in a file. */
  readonly entry: EntryName & {
    readonly title: string;
    readonly number?: number | undefined;
    readonly first_id?: string | undefined;
    readonly draft?: { readonly branch?: string | undefined } | undefined;
  };
  readonly needsUpdate?: boolean | undefined;
}

/** Drops everything else that a row has, such as the entry's text. */
export function toSelectedEntry({ source, entry, needsUpdate }: SelectedEntry): SelectedEntry {
  const { origin, type, id, title, number, first_id } = entry;
  return { source, entry: { origin, type, id, title, number, first_id }, needsUpdate };
}

/** Finds an entry in the files of the window's projects. */
export function findLocalAddress(
  projects: WorkspaceProjects,
  source: SourceId,
  { origin, id }: Pick<EntryName, 'origin' | 'id'>,
): LocalAddress | undefined {
  const owner = projects.findOwner(source, origin);
  const fileId = owner?.shares.fileIds.get(id);
  return owner === undefined || fileId === undefined ? undefined : { source: owner.id, id: fileId };
}

/**
 * Lists the projects that an entry can be copied into. Its own project isn't one: a teammate's text arrives there
 * through Git, and a copy would duplicate it.
 */
export function listCopyTargets(projects: WorkspaceProjects, source: SourceId, origin: string): readonly Project[] {
  const hubId = projects.byId(source)?.connection?.hubId;
  return projects.all.filter((project) => {
    // A project of the same name on another hub is a different project.
    const isOnSameHub = project.id === source || project.connection?.hubId === hubId;
    const isOwner = project.origin === origin && isOnSameHub;
    return !isOwner;
  });
}

/** Whether the user raised an entry's flag or owns the entry, and is therefore offered to clear the flag. */
export function canClearFlag(
  projects: WorkspaceProjects,
  source: SourceId,
  { origin }: Pick<EntryName, 'origin'>,
  flag: Flag | undefined,
): boolean {
  const client = projects.byId(source)?.connection?.client;
  if (flag === undefined || client === undefined) return false;
  const ownsEntry = projects.findOwner(source, origin) !== undefined;
  return ownsEntry || getPersonName(flag.client) === getPersonName(client);
}

export const canWithdraw = ({ draft }: Pick<EntryView, 'draft'>): boolean =>
  draft?.branch !== undefined && draft.withdrawn === undefined;

/** Whether only a mirror has written the entry. Users can retract only what they have shared themselves. */
export const isPublishedByMirror = ({
  record,
  author = '',
  client = '',
}: Pick<EntryView, 'record' | 'author' | 'client'>): boolean =>
  record !== undefined || [author, client].every(isRepositoryClient);

/** Whether there is anything to compare an entry with: an earlier version, its file, or what it proposes to replace. */
export function hasOtherText(
  { supersedes, stage, content }: Pick<EntryView, 'supersedes' | 'stage' | 'content'>,
  share: SavedShare | undefined,
): boolean {
  const hasEarlierVersion = supersedes !== undefined;
  const mayDifferFromFile = share !== undefined && !['shared', 'local'].includes(share.state);
  if (hasEarlierVersion || mayDifferFromFile) return true;
  return stage === 'proposed' && findReplacedReferences(content).length > 0;
}

/**
 * Lists the ways in which a project can change the stage of its own entry. Only a draft can be accepted without its
 * file.
 * @param share the entry's state in the files. If a file lacks the team's current version, the user has to pull first.
 */
export function listStageActions(
  { kind, stage, ...fields }: Pick<EntryView, 'kind' | 'stage' | 'draft' | 'proposed' | 'mirrored' | 'record'>,
  isInFile: boolean,
  share: SavedShare | undefined,
): readonly ('accept' | 'restore' | 'replace' | 'retire')[] {
  if (kind === 'rule' || fields.record !== undefined) return [];
  const canAcceptDraft = fields.mirrored !== true && (stage === 'draft' || hasDraftChange(fields));
  const needsPull = share?.newerVersion !== undefined && share.newerVersion.draft === undefined;
  const canChangeFile = isInFile && !needsPull;

  const isPossible = {
    accept: canAcceptDraft || (stage === 'proposed' && canChangeFile),
    restore: stage === 'obsolete' && canChangeFile,
    replace: stage === 'current' && canChangeFile && kind !== 'convention',
    retire: stage !== 'obsolete' && canChangeFile && fields.proposed?.declaredStage !== 'obsolete',
  };
  const names = kind === 'task' ? (['retire'] as const) : (['accept', 'restore', 'replace', 'retire'] as const);
  return names.filter((action) => isPossible[action]);
}
