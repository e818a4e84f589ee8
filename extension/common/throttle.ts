/** Throttles a callback. The first call runs immediately, and further calls within `intervalMs` are batched. */
export function throttle(
  intervalMs: number,
  callback: () => void,
): { readonly changed: () => void; readonly close: () => void } {
  let timer: NodeJS.Timeout | undefined;
  let isPending = false;
  const changed = (): void => {
    isPending = timer !== undefined;
    if (isPending) return;
    callback();
    timer = setTimeout(() => {
      timer = undefined;
      if (isPending) changed();
    }, intervalMs);
  };
  return { changed, close: () => clearTimeout(timer) };
}
