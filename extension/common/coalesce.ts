/**
 * Runs a task on request, never twice at the same time. All requests during a run lead to one more run after it.
 * @param task must handle its own errors
 */
export function coalesce(task: () => Promise<void>): { readonly request: () => void; readonly close: () => void } {
  let isRunning = false;
  let isPending = false;
  let isClosed = false;
  const request = (): void => {
    isPending = isRunning;
    if (isPending || isClosed) return;
    isRunning = true;
    void task().finally(() => {
      isRunning = false;
      if (isPending) request();
    });
  };
  return {
    request,
    close: () => {
      isClosed = true;
    },
  };
}
