/** Calls back once for all changes within `delayMs` of the first one, at the end of that time. */
export function gather(
  delayMs: number,
  callback: () => void,
): { readonly changed: () => void; readonly close: () => void } {
  let timer: NodeJS.Timeout | undefined;
  const changed = (): void => {
    timer ??= setTimeout(() => {
      timer = undefined;
      callback();
    }, delayMs).unref();
  };
  return { changed, close: () => clearTimeout(timer) };
}
