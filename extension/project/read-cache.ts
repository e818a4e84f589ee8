/** Reads a project's cache, including its own entries. Does not import `vscode`. */
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { onHubError } from '../../core/base/errors';
import { findProjectCache, type ProjectCache } from '../../core/client/cache/project-cache';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import type { EntryName, StoredEntry } from '../../core/entry/entry';
import { selectVersion } from '../../core/machine/cache-db/feed-queries';
import { selectNewestId } from '../../core/machine/cache-db/queries';
import type { Sqlite } from '../../core/machine/database/sqlite';

/** @throws HubError if the connection is unusable */
export const findCache = (paths: ProjectPaths): Promise<ProjectCache | undefined> =>
  findProjectCache(paths, process.env, () => undefined);

/** SQLite blocks the thread that all extensions share, so long work is split into steps, and others run between them. */
export async function readStep<T>(cache: ProjectCache, work: (sql: Sqlite) => T): Promise<T | undefined> {
  await yieldToEventLoop();
  return cache.entries.read(work);
}

/** Treats an unusable cache as empty. The feed logs the reason. */
export async function readCache<T>(paths: ProjectPaths, work: (sql: Sqlite) => T): Promise<T | undefined> {
  return findCache(paths)
    .then((cache) => cache?.entries.read(work))
    .catch(onHubError(() => undefined));
}

function selectExact(sql: Sqlite, name: EntryName): StoredEntry | undefined {
  const entry = selectVersion(sql, name)?.entry;
  return entry?.type === name.type ? entry : undefined;
}

export const selectNewest = (sql: Sqlite, name: EntryName): StoredEntry | undefined =>
  selectExact(sql, { ...name, id: selectNewestId(sql, name) });

export const findVersion = (paths: ProjectPaths, name: EntryName): Promise<StoredEntry | undefined> =>
  readCache(paths, (sql) => selectExact(sql, name));

/** Finds the newest version of an entry, given any of its versions. */
export const findNewestVersion = (paths: ProjectPaths, name: EntryName): Promise<StoredEntry | undefined> =>
  readCache(paths, (sql) => selectNewest(sql, name));
