/** Syncs once: sends the queued entries and receives the missed ones. `sync-client.ts` keeps on syncing instead. */

import { HubError } from '../../base/errors';
import { formatSeconds } from '../../base/program-io';
import { asHubError } from '../../machine/files/file-errors';
import { getWaitMs } from '../../machine/wait-setting';
import type { SyncSnapshot } from '../../model/sync/sync-state';
import { isShortPause } from '../outbox/send-batches';
import { isNodeFailure, MAX_CONNECTION_ATTEMPTS } from '../outbox/send-outbox';
import { addMoveAdvice } from '../transport/connect';
import { SyncConnector, type SyncOptions } from './sync-connector';

/** The default timeout, which allows for a large backlog. */
const SYNC_TIMEOUT_MS = 60_000;
const TOTAL_TIMEOUT_FACTOR = 4;

interface CatchUpOptions extends Pick<
  SyncOptions,
  'env' | 'log' | 'isReceiveOnly' | 'onShared' | 'askGit' | 'wording'
> {
  readonly signal: AbortSignal;
  readonly onProgress?: ((snapshot: SyncSnapshot) => void) | undefined;
  /** How long to wait for the closing handshake. */
  readonly closeGraceMs?: number | undefined;
}

export interface CatchUpResult {
  readonly received: number;
  readonly shared: number;
  readonly snapshot: SyncSnapshot;
}

/**
 * Whether there is nothing more to send for now. Also true if the hub is rejecting writes, because it may continue to
 * do so for a long time.
 */
const isSendingFinished = ({ outbox, outboxError }: SyncSnapshot): boolean =>
  outbox === 0 || (outboxError !== undefined && !isShortPause(outboxError));

/**
 * Connects until the signal is aborted, and moves to another node if its node goes down.
 * @throws HubError
 */
async function stayConnected(connector: SyncConnector, signal: AbortSignal): Promise<void> {
  for (let failureCount = 0; !signal.aborted;) {
    const result = await connector.connect(signal);
    if (result === 'reconnect now') continue;
    const { error, hasOtherNode } = result;
    if (!hasOtherNode || !isNodeFailure(error) || ++failureCount === MAX_CONNECTION_ATTEMPTS) throw error;
  }
}

/** @throws HubError if the hub is unreachable or rejects the client, or the signal's reason if that is one */
export async function catchUp(projectDir: string, options: CatchUpOptions): Promise<CatchUpResult> {
  const { signal, onProgress, closeGraceMs, ...syncOptions } = options;
  const totals = { received: 0, shared: 0 };
  let finish: (snapshot: SyncSnapshot) => void;
  const connector = new SyncConnector({
    ...syncOptions,
    projectDir,
    onEntries: (entries) => (totals.received += entries.length),
    onShared: (outcome) => {
      totals.shared += outcome.sharedResults.length;
      options.onShared?.(outcome);
    },
    onChange: (snapshot) => {
      onProgress?.(snapshot);
      if (snapshot.phase === 'live' && (options.isReceiveOnly === true || isSendingFinished(snapshot)))
        finish(snapshot);
    },
  });

  const sessionController = new AbortController();
  let connectTask: Promise<unknown> = Promise.resolve();
  try {
    const snapshot = await new Promise<SyncSnapshot>((resolve, reject) => {
      finish = resolve;
      const interrupt = (): void =>
        reject(signal.reason instanceof HubError ? signal.reason : new HubError('going_away', 'Interrupted.'));
      signal.addEventListener('abort', interrupt, { once: true, signal: sessionController.signal });
      connectTask = stayConnected(connector, sessionController.signal).catch((error: unknown) =>
        reject(asHubError(error)),
      );
    });
    await connector.resendNotes();
    return { ...totals, snapshot };
  } finally {
    await connector.close(sessionController, connectTask, closeGraceMs);
  }
}

/**
 * Syncs with a deadline, for work that can go on with cached data.
 * @param defaultTimeoutMs how long to wait for each response from the hub, unless the wait setting is longer. The whole
 * sync may take up to four times as long.
 * @param isReceiveOnly whether to receive entries without sending pending ones
 * @returns the final sync state, or the reason for the failure
 * @throws the signal's reason, because a user who interrupts the sync doesn't want the rest of the command either
 */
export async function attemptSync(
  projectDir: string,
  {
    env,
    log,
    askGit,
    wording,
    signal,
  }: Pick<SyncOptions, 'env' | 'log' | 'askGit' | 'wording'> & { readonly signal?: AbortSignal | undefined },
  defaultTimeoutMs = SYNC_TIMEOUT_MS,
  isReceiveOnly = false,
): Promise<{
  readonly snapshot?: SyncSnapshot;
  readonly failure?: string;
  readonly error?: HubError;
  readonly isTimeout?: boolean;
}> {
  signal?.throwIfAborted();

  const timeoutMs = getWaitMs(env, defaultTimeoutMs);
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
      wording,
      env,
      signal: signal === undefined ? timeoutController.signal : AbortSignal.any([timeoutController.signal, signal]),
      log,
      askGit,
      onProgress,
      isReceiveOnly,
      closeGraceMs: 0,
    });
  } catch (cause) {
    signal?.throwIfAborted();
    const error = asHubError(cause);
    return { failure: error.message, error, isTimeout: timeoutController.signal.aborted };
  } finally {
    clearTimeout(totalTimer);
    clearTimeout(idleTimer);
  }
}
