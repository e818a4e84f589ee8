/**
 * Skips a sync when nothing has changed. Most commands find nothing new on the hub, yet spend a quarter of their time
 * opening a session. If the project's files haven't changed since the last session, one conditional request for the
 * hub's `hello` shows whether a new session is needed.
 */

import { once } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import { isSyncTimeFresh } from '../../machine/cache-db/entry-cache';
import { raceAbort } from '../../machine/deadline';
import { getFileStamp } from '../../machine/files/file-watch';
import { type Env, PRIVATE_FILE_MODE } from '../../machine/files/platform';
import { sha256Hex } from '../../machine/files/sha256';
import { openTls } from '../../machine/tls-pinning';
import { parseHubAddress } from '../../model/protocol/hub-address';
import type { Hello } from '../../model/protocol/responses';
import type { SyncSnapshot } from '../../model/sync/sync-state';
import type { Connection } from '../state/connection-file';
import type { HubFolder } from '../state/hub-folder';
import { KEPT_NOTES } from '../state/kept-notes';
import { POSITIONS } from '../state/positions-file';
import { readExportPosition, formatExportPosition } from './markdown-export';
import { createProjectCache } from './project-cache';

/**
 * The not-modified check runs only if the last session waited less than this for the hub. A slower hub, or a hub behind
 * a proxy, wouldn't respond to the check in time.
 */
const FAST_SESSION_MS = 250;

/** Sends the conditional request over a raw socket, because loading Node's HTTP client takes longer than the check. */
async function isUnchanged({ hub_addr, trust, token }: Connection, etag: string, signal: AbortSignal) {
  const address = parseHubAddress(hub_addr);
  const socket = await openTls(address, trust, signal);
  try {
    const headers = [`host: ${address.text}`, `authorization: Bearer ${token}`, `if-none-match: "${etag}"`];
    socket.write(`GET /v1/hello HTTP/1.1\r\n${headers.join('\r\n')}\r\nconnection: close\r\n\r\n`);
    const [firstChunk] = (await raceAbort(
      signal,
      Promise.race([once(socket, 'data'), once(socket, 'end')]),
    )) as unknown[];
    return /^HTTP\/1\.[01] 304 /.test(String(firstChunk));
  } finally {
    socket.destroy();
  }
}

/**
 * Loads what was saved about the last sync. Call this before opening a session, so that the next check detects changes
 * made during the session.
 */
export async function loadLastSync(
  folder: HubFolder,
  env: Env,
  connection: Connection,
  onWarning: (text: string) => void,
) {
  const { entries } = createProjectCache(env, connection, onWarning);
  const progress = await entries.progress();
  const exportPosition = readExportPosition(folder.project);
  const files = [folder.connection, folder.outbox, folder.ledger, folder.rejected].map(({ file }) => file);
  files.push(KEPT_NOTES.getPath(env, connection), POSITIONS.getPath(env, connection));
  const localFingerprint = sha256Hex(
    JSON.stringify([{ ...progress, at: '' }, exportPosition, files.map((file) => getFileStamp(file))]),
  );
  const file = path.join(folder.backupDir, 'last-session');

  /** Whether the last sync is still current. Rejects if no sync was recorded. */
  async function check(hasEtag: (etag: string) => boolean | Promise<boolean>): Promise<boolean> {
    const [savedFingerprint, etag = ''] = fs.readFileSync(file, 'utf8').split(' ');
    if (savedFingerprint !== localFingerprint || !(await hasEtag(etag))) return false;
    if (!isSyncTimeFresh(progress)) await entries.beginSync(undefined, true);
    return true;
  }

  /**
   * @param finalSnapshot the final state of a completed sync. If this is omitted, the next command skips the
   * not-modified check.
   * @param waitMs excludes this process's own work, or the large projects that gain most would never get the check
   */
  async function save(finalSnapshot: SyncSnapshot | undefined, waitMs: number): Promise<void> {
    const isComplete =
      finalSnapshot?.outbox === 0 &&
      finalSnapshot.isAwaitingApproval !== true &&
      finalSnapshot.isLeaderless !== true &&
      exportPosition === formatExportPosition(progress?.epoch, progress?.cursor, progress);
    // Record the sync only if it used the primary address, because a fallback node may be cut off from its cluster.
    const wasFastOnPrimary = waitMs < FAST_SESSION_MS && finalSnapshot?.address === connection.hub_addr;
    if (!isComplete || !wasFastOnPrimary || finalSnapshot.etag === undefined)
      await fs.promises.rm(file, { force: true });
    else await fs.promises.writeFile(file, `${localFingerprint} ${finalSnapshot.etag}`, { mode: PRIVATE_FILE_MODE });
  }

  return {
    /** Asks the hub whether the last sync is still current. */
    isStillCurrent: (timeoutMs: number): Promise<boolean> =>
      check((etag) => isUnchanged(connection, etag, AbortSignal.timeout(Math.min(timeoutMs, FAST_SESSION_MS)))).catch(
        () => false,
      ),
    /** Like `isStillCurrent`, for a caller that has just received the hub's `hello`. */
    isCurrentAt: (hello: Pick<Hello, 'etag'>): Promise<boolean> =>
      check((etag) => etag === hello.etag).catch(() => false),
    /** Runs a sync, and records it for the next check. */
    async record<T extends { readonly snapshot?: SyncSnapshot }>(sync: () => Promise<T>): Promise<T> {
      const idleBeforeMs = performance.nodeTiming.idleTime;
      const result = await sync();
      await save(result.snapshot, performance.nodeTiming.idleTime - idleBeforeMs).catch(() => undefined);
      return result;
    },
  };
}
