/** Timeout and cancellation helpers for promises. */

/** Rejects when the signal is aborted, although the work continues in the background. Calls `cleanUp` on any failure. */
export async function raceAbort<T>(signal: AbortSignal, work: Promise<T>, cleanUp?: () => unknown): Promise<T> {
  let onAbort = (): void => undefined;
  const abortPromise = new Promise<never>((_resolve, reject) => {
    onAbort = () => reject(signal.reason as Error);
  });
  signal.addEventListener('abort', onAbort, { once: true });
  if (signal.aborted) onAbort();
  try {
    return await Promise.race([work, abortPromise]);
  } catch (error) {
    cleanUp?.();
    throw error;
  } finally {
    signal.removeEventListener('abort', onAbort);
  }
}

/**
 * Runs `work` with a signal that is aborted when the timeout expires or when `signal` is aborted. After a timeout, the
 * abort reason is the result of `createTimeoutError()`.
 */
export async function withTimeout<T>(
  timeoutMs: number,
  createTimeoutError: () => Error,
  signal: AbortSignal | undefined,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const timeoutController = new AbortController();
  const timer = setTimeout(() => timeoutController.abort(createTimeoutError()), timeoutMs);
  try {
    return await work(
      signal === undefined ? timeoutController.signal : AbortSignal.any([timeoutController.signal, signal]),
    );
  } finally {
    clearTimeout(timer);
  }
}
