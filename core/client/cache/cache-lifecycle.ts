/**
 * Moves a project between cache databases when its connection changes, and deletes the databases that no project uses.
 */

import fs from 'node:fs';
import path from 'node:path';
import { onHubError } from '../../base/errors';
import { DAY_MS } from '../../base/units';
import { EntryCache } from '../../machine/cache-db/entry-cache';
import { ctxHome, type Env } from '../../machine/files/platform';
import { listDirectory } from '../../machine/files/regular-file';
import type { StoredEntry } from '../../model/entry/entry';
import { canRead, toReadFilter } from '../../model/protocol/read-access';
import type { ProjectPaths } from '../project/project-directory';
import { listConnectedProjects } from '../state/connected-projects';
import { type Connection, deleteConnection, writeConnection } from '../state/connection-file';
import { findHubFolder, ensureHubFolder } from '../state/hub-folder';
import { removeExport } from './markdown-export';
import {
  getFrozenCachePath,
  isSameHub,
  listCachePaths,
  createUnsubscribedCache,
  openProjectCache,
  type ProjectCache,
  getCachePath,
  createProjectCache,
} from './project-cache';
import { removeReceivedFiles } from './upgrade/received-files';

const doNothing = (): undefined => undefined;

/**
 * Deletes cache databases that no connection uses, because retracted text would never be erased from them.
 * @param currentConnection a connection that is in use but may not have been saved yet
 */
export async function pruneCaches(env: Env, currentConnection?: Connection): Promise<void> {
  const connections = (await listConnectedProjects(env))
    .map(({ connection }) => connection)
    .concat(currentConnection ?? []);
  const usedFiles = connections.flatMap((connection) => listCachePaths(env, connection));
  const usedFileNames = new Set(usedFiles.map((file) => path.basename(file)));

  // A rollback journal can outlive its database, so `<hash>.db-journal` also stands for `<hash>.db`.
  const databaseNames = listDirectory(ctxHome(env, 'received'))
    .map((name) => /^\w{16}\.db(?=$|-journal$)/.exec(name)?.[0])
    .filter((name) => name !== undefined);
  for (const name of databaseNames) {
    if (!usedFileNames.has(name)) await new EntryCache(ctxHome(env, 'received', name)).remove();
  }
}

/**
 * Deletes the database that a project is switching away from, unless another project on this machine still reads from
 * it.
 */
export async function releaseCache(
  env: Env,
  { connection: oldConnection, entries: entryCache }: ProjectCache,
): Promise<void> {
  const { token } = oldConnection;
  await createUnsubscribedCache(env, oldConnection).entries.remove();
  const isUsedByOtherProject = (await listConnectedProjects(env)).some(
    ({ connection, folder }) =>
      folder !== undefined && connection.token !== token && getCachePath(env, connection) === entryCache.file,
  );
  if (!isUsedByOtherProject) await entryCache.remove();
}

/**
 * Deletes the entries that a hub's projects have fetched outside their subscriptions. It covers every project, because
 * one that shares a cache never gets the log lines that another has already stored there.
 */
export async function removeUnsubscribedCaches(env: Env, currentConnection: Connection): Promise<void> {
  const connections = (await listConnectedProjects(env)).map(({ connection }) => connection);
  for (const connection of [currentConnection, ...connections]) {
    if (isSameHub(connection, currentConnection)) await createUnsubscribedCache(env, connection).entries.remove();
  }
}

/** Copies the entries that match the new subscription, so that they can be searched before the next sync. */
async function copySubscribedEntries(sourceCache: EntryCache, env: Env, connection: Connection): Promise<void> {
  const targetCache = createProjectCache(env, connection, doNothing).entries;
  if (targetCache.file === sourceCache.file) return;
  const { project, types, origins, days } = connection;
  const startTime = days === undefined ? undefined : new Date(Date.now() - days * DAY_MS).toISOString();
  const readFilter = toReadFilter({ types, origins }, project);
  const isIncluded = (entry: StoredEntry): boolean =>
    canRead(readFilter, entry) && entry.received_at >= (startTime ?? '');
  await targetCache.seedFrom(sourceCache, isIncluded, startTime);
}

/**
 * Stores a new subscription or registration, and moves the cached entries that still apply into the new connection's
 * database.
 */
export async function replaceConnection(
  paths: ProjectPaths,
  env: Env,
  previousConnection: Connection | undefined,
  newConnection: Connection,
): Promise<void> {
  // The cache can be rebuilt from the hub, so a cache error must not prevent the connection from being replaced.
  const sourceCache =
    previousConnection !== undefined && isSameHub(previousConnection, newConnection)
      ? await openProjectCache(ensureHubFolder(paths, env), env, previousConnection, doNothing).catch(
          onHubError(doNothing),
        )
      : undefined;
  await writeConnection(paths, env, newConnection);
  if (sourceCache !== undefined)
    await copySubscribedEntries(sourceCache.entries, env, newConnection).catch(onHubError(doNothing));
  if (previousConnection !== undefined) await pruneCaches(env, newConnection).catch(onHubError(doNothing));
}

/**
 * Deletes the connection and the project's copies of received entries.
 * @returns whether the project was connected
 */
export async function disconnect(paths: ProjectPaths, env: Env): Promise<boolean> {
  const folder = findHubFolder(paths, env);
  if (folder === undefined || !(await deleteConnection(paths, env))) return false;
  await removeExport(paths);
  await removeReceivedFiles(folder);
  await pruneCaches(env);
  return true;
}

/**
 * Switches a project that has lost read access to a private snapshot of the shared database. Other projects continue to
 * update the shared database.
 * @param lastSequence the last sequence number that the project received with its own token
 */
export async function freezeCache(
  env: Env,
  { connection, entries: entryCache }: ProjectCache,
  lastSequence: number,
): Promise<void> {
  const file = getFrozenCachePath(env, connection);
  if (!fs.existsSync(file)) await new EntryCache(file).snapshotFrom(entryCache, lastSequence);
}

/** Switches a project back to the shared database after the hub has accepted its token. */
export const unfreezeCache = (env: Env, connection: Connection): Promise<void> =>
  new EntryCache(getFrozenCachePath(env, connection)).remove();
