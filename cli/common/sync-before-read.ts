/**
 * Syncs with the hub before a command reads entries. After a timeout, commands skip the sync for a while so that they
 * stay fast, unless the user has chosen how long to wait.
 */

import fs from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import { onHubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { loadLastSync } from '../../core/client/cache/not-modified-check';
import {
  LIVE_MARKER_INTERVAL_MS,
  getBackoffPath,
  getLiveMarkerPath,
  readSyncProgress,
  getCachePath,
} from '../../core/client/cache/project-cache';
import { promoteDrafts } from '../../core/client/operations/promote-drafts';
import { viewOutbox } from '../../core/client/outbox/outbox-view';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { describeMissingConnection, resolveReaderProject } from '../../core/client/setup/reader-project';
import { type Connection, readConnection } from '../../core/client/state/connection-file';
import { CONNECTION_FILE, findHubFolder, ensureHubFolder, listOtherFolders } from '../../core/client/state/hub-folder';
import { type Env, isProcessAlive, PRIVATE_FILE_MODE } from '../../core/machine/files/platform';
import { describeInvalidWait, getWaitMs, readWaitSetting, WAIT_ADVICE } from '../../core/machine/wait-setting';
import { escapeLine } from '../../core/model/entry/untrusted-text';
import { LEADERLESS_WARNING } from '../../core/model/sync/sync-state';
import { toCheckoutOptions } from './checkout-options';
import type { CacheFreshness } from './hub-operations';
import { createNoticePrinter } from './output';

/** The default timeout. It is short because a user or agent is waiting. */
const TIMEOUT_MS = 1_000;
/** How long to skip syncing after a timeout. */
const BACKOFF_MS = 30_000;
const SKIPPED_NOTICE = `Didn't ask the hub, because it has just timed out. ${WAIT_ADVICE}`;

type Io = Pick<ProgramIo, 'env' | 'stderr' | 'askGit'>;

interface SyncOptions {
  /** Applies unless the wait setting is longer. */
  readonly timeoutMs?: number | undefined;
  /** Set if the command goes on to write to the hub. A hub that is too old is then an error, and not a warning. */
  readonly willWrite?: boolean | undefined;
}

interface SyncOutcome {
  /** The project to read entries from. */
  readonly paths: ProjectPaths;
  /** Whether the cache has everything that the hub has. If not, a command must not claim that nothing is new. */
  readonly isCurrent: boolean;
}

/** Describes how old the cached entries are. */
export function describeCacheAge(receivedAt: string | undefined): string {
  return receivedAt === undefined
    ? 'Not synced yet. Showing local entries only.'
    : `Entries from other projects were last synced at ${receivedAt.slice(0, 16).replace('T', ' ')} UTC.`;
}

function isRecent(file: string, maxAgeMs: number): boolean {
  const { mtimeMs = 0 } = fs.statSync(file, { throwIfNoEntry: false }) ?? {};
  return Date.now() - mtimeMs < maxAgeMs;
}

/** Whether a sync has just timed out. */
export const isBackingOff = (env: Env, connection: Connection): boolean =>
  isRecent(getBackoffPath(env, connection), BACKOFF_MS);

/**
 * Whether the process that keeps the cache up to date is still running. A recent heartbeat file isn't proof: a killed
 * process leaves it behind, and on Windows, even SIGTERM kills it outright.
 */
function isListenerAlive(markerFile: string): boolean {
  if (!isRecent(markerFile, 2 * LIVE_MARKER_INTERVAL_MS)) return false;
  try {
    const pid = fs.readFileSync(markerFile, 'utf8');
    // The file is empty while the listener rewrites it.
    return pid === '' || isProcessAlive(Number(pid));
  } catch {
    return false; // The listener has just removed the file.
  }
}

/** Whether the outbox is empty and another process, such as an editor, is keeping the cache up to date. */
async function isSyncedByAnotherProcess(paths: ProjectPaths, env: Env, connection: Connection): Promise<boolean> {
  if (!isListenerAlive(getLiveMarkerPath(env, connection)) || !fs.existsSync(getCachePath(env, connection)))
    return false;
  // An outbox that can't be read is treated as not empty.
  const outbox = viewOutbox(ensureHubFolder(paths, env));
  return outbox.count().then(
    (count) => count === 0,
    () => false,
  );
}

/** Whether the project was connected by another user, in a container or at another location. */
const isConnectedElsewhere = (paths: ProjectPaths, env: Env): boolean =>
  listOtherFolders(paths, findHubFolder(paths, env)).some((name) =>
    fs.existsSync(path.join(paths.hubDir, name, CONNECTION_FILE)),
  );

async function printMissingConnection(readerPaths: ProjectPaths, io: Io): Promise<void> {
  const message = await describeMissingConnection(readerPaths, io.env);
  if (message !== undefined) io.stderr(`ctx: warning: ${escapeLine(message)}\n`);
}

/**
 * Warns if a project has never been connected. Many projects don't need a hub, so call this only if the user asked for
 * other projects' entries or nothing was found. {@link syncBeforeRead} always warns about a lost connection.
 */
export async function warnIfNeverConnected(localPaths: ProjectPaths, io: Io): Promise<void> {
  const readerPaths = await resolveReaderProject(localPaths, io.env);
  if (!isConnectedElsewhere(readerPaths, io.env)) await printMissingConnection(readerPaths, io);
}

function warnIfWaitIsInvalid(io: Io): void {
  const warning = describeInvalidWait(io.env);
  if (warning !== undefined) createNoticePrinter(io)(warning);
}

/**
 * Syncs, or warns about the cache's age if the hub is unreachable. The sync is skipped if another process keeps the
 * cache up to date, if a sync has just timed out, or if the last sync is still current.
 */
export async function syncOrWarn(localPaths: ProjectPaths, io: Io, options: SyncOptions = {}): Promise<SyncOutcome> {
  const timeoutMs = getWaitMs(io.env, options.timeoutMs ?? TIMEOUT_MS);
  const paths = await resolveReaderProject(localPaths, io.env);
  // Connection errors are reported later, when the entries are read.
  const connection = await readConnection(paths, io.env).catch(() => undefined);
  if (connection === undefined && isConnectedElsewhere(paths, io.env)) await printMissingConnection(paths, io);
  if (connection === undefined) return { paths, isCurrent: false };
  warnIfWaitIsInvalid(io);

  const promote = async (): Promise<SyncOutcome> => {
    await promoteDrafts(paths, toCheckoutOptions(io, 'ctx'));
    return { paths, isCurrent: true };
  };
  if (await isSyncedByAnotherProcess(paths, io.env, connection)) return promote();

  const backoffFile = getBackoffPath(io.env, connection);
  // A user who has set the wait wants the hub to be asked, even if it has just timed out.
  if (readWaitSetting(io.env) !== undefined) await fsp.rm(backoffFile, { force: true }).catch(() => undefined);
  let failure = isBackingOff(io.env, connection) ? SKIPPED_NOTICE : undefined;
  if (failure === undefined) {
    // Ignore errors here, because the sync below reports them.
    const lastSync = await loadLastSync(
      ensureHubFolder(paths, io.env),
      io.env,
      connection,
      createNoticePrinter(io),
    ).catch(() => undefined);
    if (await lastSync?.isStillCurrent(timeoutMs / 4)) return promote();

    const startedAtMs = performance.now();
    const { trySync } = await import('./hub-operations');
    const sync = () => trySync(paths.root, io, timeoutMs);
    const syncResult = await (lastSync?.record(sync) ?? sync());
    const durationMs = performance.now() - startedAtMs;
    ({ failure } = syncResult);
    if (options.willWrite === true && syncResult.error?.subcode === 'hub_too_old') throw syncResult.error;
    if (syncResult.snapshot?.isLeaderless === true) io.stderr(`ctx: warning: ${LEADERLESS_WARNING}\n`);
    if (failure === undefined) return promote();

    // Back off only after a timeout, because a sync that fails immediately doesn't slow commands down.
    if (durationMs >= timeoutMs) {
      failure = `${failure} ${WAIT_ADVICE}`;
      await fsp.writeFile(backoffFile, '', { mode: PRIVATE_FILE_MODE }).catch(() => undefined);
    }
  }

  const progress = await readSyncProgress(paths, io.env).catch(onHubError(() => undefined));
  io.stderr(`ctx: warning: ${escapeLine(`${describeCacheAge(progress?.at)} ${failure}`)}\n`);
  return { paths, isCurrent: false };
}

/**
 * Like {@link syncOrWarn}, for a command whose output doesn't depend on the outcome.
 * @returns the project to read entries from
 */
export async function syncBeforeRead(localPaths: ProjectPaths, io: Io, options?: SyncOptions): Promise<ProjectPaths> {
  return (await syncOrWarn(localPaths, io, options)).paths;
}

/**
 * Syncs in the background, for long-running processes.
 * @returns a function that resolves to whether a project is up to date
 */
export function createBackgroundSync(io: Io): (paths: ProjectPaths) => Promise<CacheFreshness> {
  warnIfWaitIsInvalid(io);
  const syncsByRoot = new Map<string, (timeoutMs: number) => Promise<CacheFreshness>>();
  return async (paths) => {
    // Return early only if there is no connection at all. An unusable one is left for the sync to report.
    if ((await readConnection(paths, io.env).catch(onHubError((error) => error))) === undefined)
      return { isCurrent: false };
    const { keepInSync } = await import('./hub-operations');
    const waitForSync = syncsByRoot.get(paths.root) ?? keepInSync(paths.root, io);
    syncsByRoot.set(paths.root, waitForSync);
    const freshness = await waitForSync(getWaitMs(io.env, TIMEOUT_MS));
    if (freshness.isCurrent) await promoteDrafts(paths, toCheckoutOptions(io, 'mcp'));
    return freshness;
  };
}
