/** Work that may take only so long, or that somebody may no longer want. */

/** Rejects when the signal is aborted. The work then goes on for nobody, and `undo` is called, as after any failure. */
export async function raceAbort<T>(signal: AbortSignal, work: Promise<T>, undo?: () => unknown): Promise<T> {
  let abort = (): void => undefined;
  const aborted = new Promise<never>((_resolve, reject) => {
    abort = () => reject(signal.reason as Error);
  });
  signal.addEventListener('abort', abort, { once: true });
  if (signal.aborted) abort();
  try {
    return await Promise.race([work, aborted]);
  } catch (error) {
    undo?.();
    throw error;
  } finally {
    signal.removeEventListener('abort', abort);
  }
}

/** Aborts the work's signal after this time, with `late()` as the reason, or together with `signal`. */
export async function withTimeout<T>(
  ms: number,
  late: () => Error,
  signal: AbortSignal | undefined,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const deadline = new AbortController();
  const timer = setTimeout(() => deadline.abort(late()), ms);
  try {
    return await work(signal === undefined ? deadline.signal : AbortSignal.any([deadline.signal, signal]));
  } finally {
    clearTimeout(timer);
  }
}
