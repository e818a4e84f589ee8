/** Hub operations shared by commands and the MCP server. Loaded only for connected projects. */
import { EventEmitter, once } from 'node:events';
import { flagEntry } from '../../core/client/retract/flag-and-retract';
import { catchUp, type CatchUpResult } from '../../core/client/cache/catch-up';
import { assertNotTracked } from '../../core/client/project/hub-directory';
import { sendWorktreeOutboxes } from '../../core/client/outbox/worktree-outboxes';
import { type ProjectPaths, projectPaths } from '../../core/client/project/project-directory';
import { ensureHubFolder } from '../../core/client/state/hub-folder';
import { escapeLine } from '../../core/entry/untrusted-text';
import type { CacheFreshness } from '../../core/client/query/knowledge-base';
import { SyncClient } from '../../core/client/cache/sync-client';
import { addMoveAdvice } from '../../core/client/transport/connect';
import type { EntryName, FlagChange } from '../../core/entry/entry';
import { HubError } from '../../core/base/errors';
import { asHubError } from '../../core/machine/files/file-errors';
import { showProgress } from '../../core/machine/terminal/process-io';
import { type ProgramIo, formatSeconds } from '../../core/base/program-io';
import { LEADERLESS_WARNING, type SyncSnapshot } from '../../core/sync/sync-state';

/** Flags an entry, then syncs so that the flag appears locally right away. @throws HubError see `flagEntry` */
export async function flagSharedEntry(
  projectDir: string,
  entry: EntryName,
  flag: FlagChange,
  reason: string,
  io: ProgramIo,
): Promise<void> {
  await flagEntry(projectDir, entry, flag, reason, io);
  await trySync(projectDir, io);
}

type SyncIo = Pick<ProgramIo, 'env' | 'stderr'>;

/** Syncs for as long as it takes, and shows the progress. */
export async function syncOnce(projectDir: string, io: ProgramIo): Promise<CatchUpResult> {
  await assertNotTracked(projectPaths(projectDir));
  const progress = showProgress(io, 'Receiving');
  return catchUp(projectDir, {
    env: io.env,
    signal: io.signal,
    log: (message) => {
      progress.end();
      io.stderr(`${message}\n`);
    },
    onProgress: ({ cursor, head }) => progress.update(cursor?.sequence ?? 0, head?.sequence ?? 0),
  }).finally(progress.end);
}

/** Sends what the project's linked worktrees have queued. Call it before a sync, which then receives those entries. */
export const sendFromWorktrees = (paths: ProjectPaths, { env, signal, stderr }: ProgramIo) =>
  sendWorktreeOutboxes(ensureHubFolder(paths, env), { signal, log: (message) => stderr(`${escapeLine(message)}\n`) });

/** The default timeout, which allows for a large backlog. */
const SYNC_TIMEOUT_MS = 60_000;
const TOTAL_TIMEOUT_FACTOR = 4;

/**
 * Syncs if possible, for commands that can fall back to cached data.
 * @param timeoutMs how long to wait for each response from the hub. The whole sync may take up to four times as long.
 * @param isReceiveOnly whether to receive entries without sending pending ones
 * @returns the final sync state, or the reason for the failure
 */
export async function trySync(
  projectDir: string,
  { env, stderr }: SyncIo,
  timeoutMs = SYNC_TIMEOUT_MS,
  isReceiveOnly = false,
): Promise<{ readonly snapshot?: SyncSnapshot; readonly failure?: string; readonly isTimeout?: boolean }> {
  const timeoutController = new AbortController();
  const silence = `The hub did not respond within ${formatSeconds(timeoutMs)}.`;
  let timeoutMessage = addMoveAdvice(new HubError('timeout', silence, { step: 'tcp' }), false).message;
  const stop = (): void => timeoutController.abort(new HubError('timeout', timeoutMessage));
  const totalTimer = setTimeout(stop, TOTAL_TIMEOUT_FACTOR * timeoutMs);
  const idleTimer = setTimeout(stop, timeoutMs);
  const onProgress = ({ cursor, head }: SyncSnapshot): void => {
    idleTimer.refresh();
    if (head !== undefined) timeoutMessage = silence;
    if (cursor !== undefined && head !== undefined && cursor.sequence < head.sequence)
      timeoutMessage = `Synced only up to #${cursor.sequence} of #${head.sequence}. Run "ctx sync" to get the rest.`;
  };
  try {
    return await catchUp(projectDir, {
      env,
      signal: timeoutController.signal,
      log: (message) => stderr(`${message}\n`),
      onProgress,
      isReader: isReceiveOnly,
      closeGraceMs: 0,
    });
  } catch (error) {
    return { failure: asHubError(error).message, isTimeout: timeoutController.signal.aborted };
  } finally {
    clearTimeout(totalTimer);
    clearTimeout(idleTimer);
  }
}

/** Idle sessions are closed after this time, because they count against the hub's session limit. */
const IDLE_TIMEOUT_MS = 60_000;

/**
 * Keeps a long-running process in sync.
 * @returns a function that waits for the sync to catch up and reports whether it finished in time
 */
export function keepInSync(
  projectDir: string,
  { env, stderr }: SyncIo,
): (timeoutMs: number) => Promise<CacheFreshness> {
  let client: SyncClient | undefined;
  let idleTimer: NodeJS.Timeout | undefined;
  const syncEvents = new EventEmitter().setMaxListeners(0);
  // After one timeout, requests stop waiting for the hub until it responds again.
  let isOffline = false;
  const isLive = (): boolean => client?.snapshot().phase === 'live';
  const startClient = (): SyncClient => {
    const log = (message: string): void => stderr(`${message}\n`);
    const onChange = ({ phase }: SyncSnapshot): void => {
      if (phase === 'live') isOffline = false;
      if (phase === 'live' || phase === 'waiting' || phase === 'stopped') syncEvents.emit('settled');
    };
    const newClient = new SyncClient({ projectDir, env, log, onChange, onEntries: () => undefined });
    newClient.start();
    return newClient;
  };
  return async (timeoutMs) => {
    clearTimeout(idleTimer);
    const activeClient = (client ??= startClient());
    idleTimer = setTimeout(() => {
      void client?.close();
      client = undefined;
    }, IDLE_TIMEOUT_MS).unref();
    if (!isLive() && !isOffline) {
      await once(syncEvents, 'settled', { signal: AbortSignal.timeout(timeoutMs) }).catch(() => undefined);
    }
    isOffline = !isLive();
    const { lastError, isLeaderless } = activeClient.snapshot();
    if (isOffline) return { isCurrent: false, failure: lastError?.message };
    return isLeaderless === true ? { isCurrent: false, failure: LEADERLESS_WARNING } : { isCurrent: true };
  };
}
