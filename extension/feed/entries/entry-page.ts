/**
 * Loads what an entry's page shows: its versions on the hub (`shared`), its text in the project's files (`local`), and
 * how the two compare (`share`). Does not import `vscode`.
 */

import path from 'node:path';
import { onHubError } from '../../../core/base/errors';
import type { Catalog, EntryHistory } from '../../../core/client/catalog/catalog';
import type { EntryName } from '../../../core/model/entry/entry';
import type { Version } from '../../../core/model/lifecycle/lifecycle';
import { listBaseVersions } from '../../../core/model/lifecycle/version-history';
import type { FileEntry } from '../../../core/reading/view/entry-view';
import type { SavedShare } from '../../language/share-states';
import type { Project } from '../../project/project';
import { findRecord, type ProjectRecord } from '../../project/read-records';

/** At least one of `shared` and `local` is set. */
export interface EntryPage {
  readonly shared: EntryHistory | undefined;
  readonly local: FileEntry | undefined;
  /** Set if `local` is a decision record, and not an entry in `.context`. */
  readonly record: ProjectRecord | undefined;
  readonly share: SavedShare | undefined;
}

/** Two texts for the diff editor. `file` means the entry's text in the project's files. */
export interface Comparison {
  /** Absent for an entry's first text. */
  readonly before?: Version | 'file';
  readonly after: Version | 'file';
}

/**
 * Treats an unusable cache as empty. The feed logs the reason.
 * @param name any of the entry's versions
 */
export async function findHistory(catalog: Catalog, name: EntryName): Promise<EntryHistory | undefined> {
  const history = await catalog.history(name).catch(onHubError(() => undefined));
  return history?.entry.type === name.type ? history : undefined;
}

/**
 * @param catalog the catalog of the project through which the entry is read
 * @param owner the project that the entry belongs to, if it is in this window
 * @returns `undefined` if the entry no longer exists
 */
export async function loadEntryPage(
  catalog: Catalog,
  name: EntryName,
  owner?: Pick<Project, 'openCatalog' | 'shares' | 'records' | 'paths'>,
): Promise<EntryPage | undefined> {
  const fileId = owner?.shares.fileIds.get(name.id) ?? name.id;
  const history = await findHistory(catalog, name);

  // Find it in the project's files, as a decision record or as an entry in `.context`.
  const record = owner && findRecord(owner.records, { id: fileId, first_id: history?.entry.first_id });
  let local: FileEntry | undefined;
  if (owner !== undefined && record !== undefined) {
    local = { ...record.entry, file: path.join(owner.paths.root, record.path), line: 1 };
  } else {
    const fileEntries = await owner?.openCatalog().listFiles();
    local = fileEntries?.find(({ id, type }) => id === fileId && type === name.type);
  }
  const share = local && owner?.shares.states[fileId];

  // The file keeps the ID of the first version. If that version was retracted, look the entry up by its newest one.
  const newestName = { ...name, id: share?.newest?.id ?? record?.entry.id ?? name.id };
  const shared = history ?? (await findHistory(catalog, newestName));
  if (shared === undefined && local === undefined) return undefined;
  return { shared, local, record, share };
}

/** Whether the user's text is ahead of the team's. The page then shows it. */
export const hasUnsentText = ({ share }: EntryPage): boolean =>
  share !== undefined && ['edited', 'pending', 'rejected'].includes(share.state);

/** Whether the page shows text from `.context` that only waits for the user to share it. */
export function awaitsShare({ shared, local, record, share }: EntryPage): boolean {
  if (local === undefined || record !== undefined) return false;
  // A project that isn't connected has no share states.
  if (share === undefined) return shared === undefined;
  if (share.privacy !== undefined) return false;
  return share.state === 'local' || share.state === 'edited';
}

/** Finds the difference that someone has yet to act on: an edit that isn't shared or pulled, or a proposed change. */
export function findOpenChange(page: EntryPage): Comparison | undefined {
  const { shared, share } = page;
  if (shared === undefined) return undefined;
  const { newest, shown, entry: fields, predecessor } = shared;
  if (hasUnsentText(page) || share?.state === 'diverged') return { before: newest, after: 'file' };
  if (fields.draft !== undefined && fields.proposed !== undefined) return { before: shown, after: newest };
  if (share?.newerVersion !== undefined) return { before: 'file', after: newest };
  const isUndecided = fields.stage === 'proposed' || fields.stage === 'draft';
  return isUndecided && predecessor !== undefined ? { before: predecessor, after: shown } : undefined;
}

/**
 * Finds what a version has changed. A version can repeat an earlier text, for example when a draft is merged. It is
 * then compared with the last different text, so that the diff isn't empty.
 */
export function findVersionChange({ versions }: Pick<EntryHistory, 'versions'>, id: string): Comparison | undefined {
  const index = versions.findIndex((version) => version.id === id);
  const after = versions[index];
  if (after === undefined) return undefined;
  const otherTexts = versions.slice(0, index).filter(({ content }) => content !== after.content);
  const before = listBaseVersions([...otherTexts, after]).at(-1);
  return before && { before, after };
}
