/** Loads what an entry's page shows: the team's reading of it, and its text in the files. Does not import `vscode`. */
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { loadLocalEntries, type ProjectEntry } from '../../core/client/query/load-entries';
import type { EntryName, StoredEntry } from '../../core/entry/entry';
import { CachedVersions } from '../../core/machine/cache-db/version-source';
import type { Sqlite } from '../../core/machine/database/sqlite';
import type { Lifecycle, Version } from '../../core/review/lifecycle';
import { findReplacedReferences } from '../../core/review/references';
import { buildVersionHistory, listBaseVersions, type VersionHistory } from '../../core/review/version-history';
import type { SavedShare } from '../language/share-states';
import type { Project } from '../project/project';
import { readCache, selectNewest } from '../project/read-cache';

export interface SharedEntry extends Lifecycle {
  readonly newest: StoredEntry;
  readonly history: VersionHistory;
  /** The text that counts of the first entry that the `Replaces` field names, whether or not that has taken effect. */
  readonly predecessor: Version | undefined;
}

/** At least one of `shared` and `local` is set. */
export interface EntryPage {
  readonly shared: SharedEntry | undefined;
  readonly local: ProjectEntry | undefined;
  readonly share: SavedShare | undefined;
}

/** Two texts for the diff editor. `file` stands for the entry in the project's files. */
export interface Comparison {
  /** Absent for an entry's first text. */
  readonly before?: Version | 'file';
  readonly after: Version | 'file';
}

function selectSharedEntry(sql: Sqlite, name: EntryName): SharedEntry | undefined {
  const [newest, { lifecycles }] = [selectNewest(sql, name), new CachedVersions(sql)];
  const lifecycle = newest && lifecycles.find(newest);
  if (newest === undefined || lifecycle === undefined) return undefined;
  const [replaced] = findReplacedReferences(lifecycle.shown.content);
  const predecessor = replaced && lifecycles.find({ origin: replaced.origin ?? name.origin, id: replaced.id })?.shown;
  return { ...lifecycle, newest, history: buildVersionHistory(lifecycles, lifecycle), predecessor };
}

/**
 * @param paths the project whose cache is read
 * @param owner the project that the entry belongs to, if it is in this window
 * @returns `undefined` if the entry no longer exists
 */
export async function loadEntryPage(
  paths: ProjectPaths,
  name: EntryName,
  owner?: Pick<Project, 'paths' | 'shares'>,
): Promise<EntryPage | undefined> {
  const fileId = owner?.shares.fileIds.get(name.id) ?? name.id;
  const localEntries = owner && (await loadLocalEntries(owner.paths, name.type, name.origin, () => undefined));
  const local = localEntries?.find(({ id }) => id === fileId);
  const share = local && owner?.shares.states[fileId];
  // The file keeps the ID of the first version, which may have been retracted.
  const newestName = { ...name, id: share?.newest?.id ?? name.id };
  const shared = await readCache(paths, (sql) => selectSharedEntry(sql, name) ?? selectSharedEntry(sql, newestName));
  return (shared ?? local) && { shared, local, share };
}

/** Whether the user's text is ahead of the team's. The page then shows it. */
export const hasUnsentText = ({ share }: EntryPage): boolean =>
  share !== undefined && ['edited', 'pending', 'rejected'].includes(share.state);

/** Finds the difference that someone has yet to act on: an edit that isn't shared or pulled, or a proposed change. */
export function findOpenChange(page: EntryPage): Comparison | undefined {
  const { shared, share } = page;
  if (shared === undefined) return undefined;
  const { newest, shown, fields, predecessor } = shared;
  if (hasUnsentText(page) || share?.state === 'diverged') return { before: newest, after: 'file' };
  if (fields.draft !== undefined && fields.proposed !== undefined) return { before: shown, after: newest };
  if (share?.newerVersion !== undefined) return { before: 'file', after: newest };
  const isUndecided = fields.stage === 'proposed' || fields.stage === 'draft';
  return isUndecided && predecessor !== undefined ? { before: predecessor, after: shown } : undefined;
}

/** Finds what a version has changed. For one that only merges or repeats a text, that is the change that led to it. */
export function findVersionChange({ versions }: Pick<SharedEntry, 'versions'>, id: string): Comparison | undefined {
  const index = versions.findIndex((version) => version.id === id);
  const after = versions[index];
  if (after === undefined) return undefined;
  const otherTexts = versions.slice(0, index).filter(({ content }) => content !== after.content);
  const before = listBaseVersions([...otherTexts, after]).at(-1);
  return before && { before, after };
}
