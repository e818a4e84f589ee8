/** Finds the flags that an entry's owner has yet to answer. */
import { type Flag, getTitle, type StoredEntry } from '../../entry/entry';
import { type EntryKind, getEntryKind } from '../../entry/entry-kind';
import { type FeedReader, isWrittenBy } from '../../entry/read-mark';
import { getEntryStatus } from '../../entry/status';
import { selectVersion } from '../../machine/cache-db/feed-queries';
import { selectFlags } from '../../machine/cache-db/flag-queries';
import type { Sqlite } from '../../machine/database/sqlite';
import type { Env } from '../../machine/files/platform';
import { findProjectCache } from '../cache/project-cache';
import type { ProjectPaths } from '../project/project-directory';
import type { EntryFlags } from '../../sync/entry-flags';

export interface OpenFlag {
  /** The newest version of the flagged entry. */
  readonly entry: StoredEntry;
  readonly kind: EntryKind;
  readonly title: string;
  readonly flag: Flag;
}

/**
 * Selects the flags on the project's current entries and rules, or outside a project, on those that the user shared.
 * Confirming or retiring an entry answers its flag, and so does changing a rule.
 */
export function selectOpenFlags(
  sql: Sqlite,
  owner: Pick<FeedReader, 'project' | 'client'>,
  flags = selectFlags(sql),
): OpenFlag[] {
  const openFlags = Object.entries(flags).flatMap(([key, flag]): OpenFlag[] => {
    const [origin = '', id = ''] = key.split('/');
    if (owner.project !== '' && origin !== owner.project) return [];
    const { entry, newestId, status } = selectVersion(sql, { origin, id }) ?? {};
    if (entry === undefined || newestId !== undefined) return [];
    if (getEntryStatus({ ...entry, standing: status }) === 'past') return [];
    if (owner.project === '' && !isWrittenBy(entry, owner)) return [];
    return [{ entry, kind: getEntryKind(entry), title: getTitle(entry.content), flag }];
  });
  return openFlags.sort((a, b) => b.entry.sequence - a.entry.sequence);
}

/** See {@link selectOpenFlags}. @throws HubError if the connection or the cache is unusable */
export async function loadOpenFlags(paths: ProjectPaths, env: Env): Promise<readonly OpenFlag[]> {
  const cache = await findProjectCache(paths, env, () => undefined);
  return (await cache?.entries.read((sql) => selectOpenFlags(sql, cache.connection))) ?? [];
}

/** Loads all flags, including those on obsolete entries. @throws HubError if the connection or the cache is unusable */
export async function loadFlags(paths: ProjectPaths, env: Env): Promise<EntryFlags | undefined> {
  return (await findProjectCache(paths, env, () => undefined))?.entries.read(selectFlags);
}
