import { SerialQueue } from '../../core/base/serial-queue';

/**
 * Runs a task on request, never twice at the same time. All requests during a run lead to one more run after it.
 * @param task must handle its own errors
 */
export function coalesce(task: () => Promise<void>): { readonly request: () => void; readonly close: () => void } {
  const queue = new SerialQueue();
  let isClosed = false;
  return {
    request: () => {
      // One run is in progress and another is waiting, which will cover this request too.
      if (queue.size > 1) return;
      void queue.run(async () => {
        if (!isClosed) await task();
      });
    },
    close: () => {
      isClosed = true;
    },
  };
}
