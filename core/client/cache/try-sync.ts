/** Syncs with a deadline, for work that can go on with cached data. */
import { HubError } from '../../base/errors';
import { formatSeconds } from '../../base/program-io';
import { asHubError } from '../../machine/files/file-errors';
import type { SyncSnapshot } from '../../sync/sync-state';
import { addMoveAdvice } from '../transport/connect';
import { catchUp } from './catch-up';
import type { SyncOptions } from './sync-connector';

/** The default timeout, which allows for a large backlog. */
const SYNC_TIMEOUT_MS = 60_000;
const TOTAL_TIMEOUT_FACTOR = 4;

/**
 * @param timeoutMs how long to wait for each response from the hub. The whole sync may take up to four times as long.
 * @param isReceiveOnly whether to receive entries without sending pending ones
 * @returns the final sync state, or the reason for the failure
 * @throws the signal's reason, because a user who interrupts the sync doesn't want the rest of the command either
 */
export async function attemptSync(
  projectDir: string,
  { env, log, signal }: Pick<SyncOptions, 'env' | 'log'> & { readonly signal?: AbortSignal | undefined },
  timeoutMs = SYNC_TIMEOUT_MS,
  isReceiveOnly = false,
): Promise<{ readonly snapshot?: SyncSnapshot; readonly failure?: string; readonly isTimeout?: boolean }> {
  signal?.throwIfAborted();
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
      signal: signal === undefined ? timeoutController.signal : AbortSignal.any([timeoutController.signal, signal]),
      log,
      onProgress,
      isReader: isReceiveOnly,
      closeGraceMs: 0,
    });
  } catch (error) {
    signal?.throwIfAborted();
    return { failure: asHubError(error).message, isTimeout: timeoutController.signal.aborted };
  } finally {
    clearTimeout(totalTimer);
    clearTimeout(idleTimer);
  }
}
