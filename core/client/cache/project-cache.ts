/** Locates and opens a project's local cache. Projects with the same access and subscription share one database. */

import fs from 'node:fs';
import path from 'node:path';
import { onHubError } from '../../base/errors';
import { type SyncProgress, EntryCache } from '../../machine/cache-db/entry-cache';
import { selectPossiblyLocalEntries, type CacheView } from '../../machine/cache-db/queries';
import type { Sqlite } from '../../machine/database/sqlite';
import { ctxHome, type Env } from '../../machine/files/platform';
import { sha256Hex } from '../../machine/files/sha256';
import { readWaitSetting } from '../../machine/wait-setting';
import { ENTRY_TYPES } from '../../model/entry/entry';
import { isRuleEntryId } from '../../model/entry/rule-id';
import { buildVersionChains } from '../../model/entry/version-chains';
import type { Cursor } from '../../model/protocol/log-line';
import { accessKey } from '../../model/protocol/read-access';
import { identifyHub } from '../../model/protocol/token';
import { readBranchIds } from '../history/entry-history';
import { LocalIndex } from '../local-index/local-index';
import { readVersions } from '../outbox/entry-versions';
import { getLocalId } from '../project/local-entries';
import type { ProjectPaths } from '../project/project-directory';
import { type Connection, readConnection } from '../state/connection-file';
import { findHubFolder, ensureHubFolder, getArchivedLedgerName, type HubFolder } from '../state/hub-folder';
import { removeReceivedFiles } from './upgrade/received-files';

const getHubIdentity = ({ hub_id, trust, hub_addr }: Connection): readonly string[] => [
  hub_id,
  identifyHub(trust, hub_addr),
];

export const isSameHub = (a: Connection, b: Connection): boolean =>
  getHubIdentity(a).join() === getHubIdentity(b).join();

const computeShortHash = (key: unknown): string => sha256Hex(JSON.stringify(key)).slice(0, 16);
const getDatabasePath = (env: Env, key: readonly unknown[]): string =>
  ctxHome(env, 'received', `${computeShortHash(key)}.db`);

/**
 * Returns the path of the private database that a project uses after losing read access. The database is deleted when
 * the hub accepts the project's token again.
 */
export const getFrozenCachePath = (env: Env, connection: Connection): string =>
  getDatabasePath(env, [...getHubIdentity(connection), connection.token]);

export function getCachePath(env: Env, connection: Connection): string {
  const frozenPath = getFrozenCachePath(env, connection);
  if (fs.existsSync(frozenPath)) return frozenPath;
  const { project, access, types, origins, days } = connection;
  // A hub always sends a project's own entries to that project, so projects can't share a cache that is filtered by
  // origin.
  const isFilteredByOrigin = origins !== undefined || access?.origins !== undefined;
  const subscriptionKey = accessKey({ types, origins });
  return getDatabasePath(env, [
    ...getHubIdentity(connection),
    accessKey(access),
    subscriptionKey,
    days,
    isFilteredByOrigin && project,
  ]);
}

/** Returns the path of the database with the entries that are for the user, but that the subscription leaves out. */
const getUnsubscribedCachePath = (env: Env, connection: Connection): string =>
  getDatabasePath(env, [path.basename(getCachePath(env, connection)), connection.client, connection.project]);

/** Lists every database that may have text that a project has received. */
export const listCachePaths = (env: Env, connection: Connection): string[] => [
  getCachePath(env, connection),
  getUnsubscribedCachePath(env, connection),
];

/** Returns the path of a file that records a recent timeout, so that other commands don't wait for the hub too. */
export function getBackoffPath(env: Env, connection: Connection): string {
  // A hub that missed a shorter wait may respond within this one.
  return `${getCachePath(env, connection)}-away${readWaitSetting(env) ?? ''}`;
}

/**
 * Returns the path of a heartbeat file that is written every few seconds while a process listens to the hub. Each token
 * has its own file, because another project's session doesn't prove that this project still has read access. So
 * does each worktree, because a session updates only its own folder's ledger.
 */
export const getLiveMarkerPath = (env: Env, connection: Connection): string =>
  `${getCachePath(env, connection)}-live-${computeShortHash([connection.token, connection.borrowed?.by])}`;
export const LIVE_MARKER_INTERVAL_MS = 2_000;

export interface ProjectCache {
  /** The connection, including the read limits that applied when the cached entries were received. */
  readonly connection: Connection;
  readonly entries: EntryCache;
}

export const createProjectCache = (
  env: Env,
  connection: Connection,
  onWarning: (message: string) => void,
): ProjectCache => ({
  connection,
  entries: new EntryCache(getCachePath(env, connection), onWarning),
});

export const hasNarrowSubscription = ({ types, origins, days }: Connection): boolean =>
  origins !== undefined || days !== undefined || ENTRY_TYPES.some((type) => types?.includes(type) === false);

/** Opens the database of {@link getUnsubscribedCachePath}, in which the subscription hides nothing. */
export const createUnsubscribedCache = (env: Env, connection: Connection): ProjectCache => ({
  connection: { ...connection, types: undefined, origins: undefined, days: undefined },
  entries: new EntryCache(getUnsubscribedCachePath(env, connection)),
});

export async function openProjectCache(
  folder: HubFolder,
  env: Env,
  connection: Connection,
  onWarning: (message: string) => void,
): Promise<ProjectCache> {
  // The folder may be read-only. A retraction tries again, and reports a failure.
  await removeReceivedFiles(folder).catch(() => undefined);
  return createProjectCache(env, connection, onWarning);
}

/**
 * Opens the project's cache, or returns `undefined` if this user hasn't connected the project to a hub.
 * @throws HubError `config`
 */
export async function findProjectCache(paths: ProjectPaths, env: Env, onWarning: (message: string) => void) {
  const folder = findHubFolder(paths, env);
  const connection = folder && (await readConnection(paths, env));
  return connection && openProjectCache(folder, env, connection, onWarning);
}

/** Returns the project names that this folder has used on the hub, starting with the current one. */
function listProjectNames({ dir }: HubFolder, { hub_id, project }: Connection): readonly string[] {
  const files = fs.existsSync(dir) ? fs.readdirSync(dir) : [];
  // Each previous name has left an archived ledger. Put a newline in place of the project's name, to get the text
  // before and after it.
  const [prefix, suffix] = getArchivedLedgerName({ hub_id, project: '\n' }).split('\n') as [string, string];
  const archivedLedgers = files.filter((name) => name.startsWith(prefix) && name.endsWith(suffix));
  return [...new Set([project, ...archivedLedgers.map((name) => name.slice(prefix.length, -suffix.length))])];
}

/**
 * Determines which cached entries are the project's own. The origin isn't enough, because two repositories may use the
 * same project name, and a repository may have been renamed. An entry is local if it is or was in the project's files,
 * or was sent from its folder. All other entries, such as those from a teammate's branch, are shown as received.
 * @param afterSequence only classify entries after this sequence number, such as a batch that just arrived
 * @param findsUnfiled whether to set `unfiledSequences`: the entries that this folder has sent, but that neither its
 * files nor its branch's commits have. Finding them may need Git.
 * @param loadIndex lets a caller share the folder's index, because loading it looks at every entry file
 */
export async function buildCacheView(
  folder: HubFolder,
  connection: Connection,
  cache: EntryCache,
  afterSequence = 0,
  findsUnfiled = false,
  loadIndex = (): Promise<LocalIndex> => LocalIndex.load(folder.project, connection.project, folder.env),
): Promise<CacheView> {
  const { project, types = ENTRY_TYPES, origins } = connection;
  const projectNames = listProjectNames(folder, connection);

  // Unreadable files are reported when the entries are loaded.
  const index = await loadIndex().catch(onHubError(() => undefined));
  const hashesById = new Map<string, string>();
  for (const entry of index?.entries ?? []) {
    hashesById.set(entry.id, entry.sha256);
    if (entry.isIdDerived !== true) continue;
    for (const name of projectNames.slice(1))
      hashesById.set(getLocalId({ ...entry, id: undefined }, name), entry.sha256);
  }

  const entryIds = [...hashesById.keys()].filter((id) => !isRuleEntryId(id));
  const candidates = await cache.read((sql) => selectPossiblyLocalEntries(sql, projectNames, entryIds, afterSequence));
  if (candidates === undefined) return { localSequences: [], types };

  const versions = index?.versions ?? (await readVersions(folder));
  const isLocalId = (id: string): boolean =>
    hashesById.has(id) ||
    versions.get(id)?.some((version) => version.entry !== undefined || hashesById.has(version.id)) === true;

  // Don't classify rules as local. Search doesn't read rule files, so it can find the project's own rules only if they
  // are treated as received entries.
  const sameOriginEntries = candidates.sameOriginVersions.filter(({ id }) => !isRuleEntryId(id));
  const chains = projectNames.flatMap((name) => [
    ...buildVersionChains(sameOriginEntries.filter(({ origin }) => origin === name)),
  ]);
  /** Returns the entries for which none of the version IDs passes `isRecognized`. */
  const listUnrecognizedEntries = (isRecognized: (id: string) => boolean): typeof sameOriginEntries => {
    const recognizedEntries = new Set(chains.filter(([id]) => isRecognized(id)).flatMap(([, chain]) => chain));
    return sameOriginEntries.filter((entry) => !recognizedEntries.has(entry));
  };

  // An entry that the files don't have is still the project's own if this branch once committed it. Git is asked only
  // if there are such entries.
  const isInFiles = (id: string): boolean =>
    hashesById.has(id) || versions.get(id)?.some((version) => hashesById.has(version.id)) === true;
  const receivesOwnEntries = origins === undefined || origins.includes(project);
  const needsBranchIds = receivesOwnEntries && listUnrecognizedEntries(findsUnfiled ? isInFiles : isLocalId).length > 0;
  // A shallow clone can't tell which entries it once had, so it shows all that it lacks.
  const branchIds = needsBranchIds ? await readBranchIds(folder, projectNames) : undefined;

  const listUnlessCommitted = (isRecognized: (id: string) => boolean): typeof sameOriginEntries =>
    needsBranchIds ? listUnrecognizedEntries((id) => isRecognized(id) || branchIds?.has(id) === true) : [];
  const nonLocalEntries = new Set(listUnlessCommitted(isLocalId));
  const unfiledEntries = findsUnfiled
    ? listUnlessCommitted(isInFiles).filter((entry) => !nonLocalEntries.has(entry))
    : [];

  // IDs are unique only within a project, so also compare the text of entries from other projects.
  const forkCopies = candidates.sameIdEntries.filter(({ id, content }) => hashesById.get(id) === sha256Hex(content));
  const localEntries = [...sameOriginEntries.filter((entry) => !nonLocalEntries.has(entry)), ...forkCopies];
  return {
    localSequences: candidates.localSequences.concat(localEntries.map(({ sequence }) => sequence)),
    unfiledSequences: unfiledEntries.map(({ sequence }) => sequence),
    localRuleSequences: candidates.sameOriginVersions
      .filter(({ id }) => isRuleEntryId(id))
      .map(({ sequence }) => sequence),
    types,
  };
}

/**
 * Reads from a project's cache.
 * @returns `undefined` if the cache is missing or unusable. Errors are passed to `onWarning`.
 */
export async function readProjectCache<T>(
  paths: ProjectPaths,
  env: Env,
  onWarning: (message: string) => void,
  query: (sql: Sqlite, view: CacheView) => T,
): Promise<T | undefined> {
  const readCache = async (): Promise<T | undefined> => {
    const cache = await findProjectCache(paths, env, onWarning);
    if (cache === undefined) return undefined;
    const view = await buildCacheView(ensureHubFolder(paths, env), cache.connection, cache.entries);
    return cache.entries.read((sql) => query(sql, view));
  };
  return readCache().catch(
    onHubError(({ message }) => {
      onWarning(message);
      return undefined;
    }),
  );
}

/**
 * Returns the position and time of the project's last sync.
 * @throws HubError if a file is unusable
 */
export const readSyncProgress = async (paths: ProjectPaths, env: Env): Promise<SyncProgress | undefined> =>
  (await findProjectCache(paths, env, () => undefined))?.entries.progress();

export async function readCursor(paths: ProjectPaths, env: Env): Promise<Cursor | undefined> {
  const progress = await readSyncProgress(paths, env);
  return progress?.cursor ?? progress?.seeded;
}
