/** Syncs for commands and the MCP server. Loaded only for connected projects. */

import { EventEmitter, once } from 'node:events';
import type { ProgramIo } from '../../core/base/program-io';
import { catchUp, type CatchUpResult, attemptSync } from '../../core/client/cache/catch-up';
import { SyncClient } from '../../core/client/cache/sync-client';
import { assertNotTracked } from '../../core/client/project/hub-directory';
import { projectPaths } from '../../core/client/project/project-directory';
import { showProgress } from '../../core/machine/terminal/process-io';
import { chooseWording } from '../../core/model/entry/wording';
import { LEADERLESS_WARNING, type SyncSnapshot } from '../../core/model/sync/sync-state';

export interface CacheFreshness {
  readonly isCurrent: boolean;
  /** Why the last attempt to sync failed. */
  readonly failure?: string | undefined;
}

type SyncIo = Pick<ProgramIo, 'env' | 'stderr' | 'askGit'>;

/** Syncs for as long as it takes, and shows the progress. */
export async function syncOnce(projectDir: string, io: ProgramIo): Promise<CatchUpResult> {
  await assertNotTracked(projectPaths(projectDir), io.askGit);
  const progress = showProgress(io, 'Receiving');
  return catchUp(projectDir, {
    env: io.env,
    signal: io.signal,
    askGit: io.askGit,
    wording: chooseWording(io),
    log: (message) => {
      progress.end();
      io.stderr(`${message}\n`);
    },
    onProgress: ({ cursor, head }) => progress.update(cursor?.sequence ?? 0, head?.sequence ?? 0),
  }).finally(progress.end);
}

/** See {@link attemptSync}. */
export const trySync = (
  projectDir: string,
  { env, stderr, signal, askGit, stdoutIsTty = false }: SyncIo & Partial<Pick<ProgramIo, 'signal' | 'stdoutIsTty'>>,
  timeoutMs?: number,
  isReceiveOnly?: boolean,
) => {
  const log = (message: string): void => stderr(`${message}\n`);
  const wording = chooseWording({ stdoutIsTty });
  return attemptSync(projectDir, { env, signal, askGit, log, wording }, timeoutMs, isReceiveOnly);
};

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
      if (phase === 'live' || phase === 'waiting' || phase === 'stopped') syncEvents.emit('attemptEnded');
    };
    const newClient = new SyncClient({ projectDir, env, log, onChange, onEntries: () => undefined });
    newClient.start();
    return newClient;
  };

  return async (timeoutMs) => {
    clearTimeout(idleTimer);
    client ??= startClient();
    const activeClient = client;
    idleTimer = setTimeout(() => {
      void client?.close();
      client = undefined;
    }, IDLE_TIMEOUT_MS).unref();

    if (!isLive() && !isOffline) {
      await once(syncEvents, 'attemptEnded', { signal: AbortSignal.timeout(timeoutMs) }).catch(() => undefined);
    }
    isOffline = !isLive();

    const { lastError, isLeaderless } = activeClient.snapshot();
    if (isOffline) return { isCurrent: false, failure: lastError?.message };
    return isLeaderless === true ? { isCurrent: false, failure: LEADERLESS_WARNING } : { isCurrent: true };
  };
}
