/** Watches files for changes by other processes. Also polls, because the OS doesn't report every change. */
import fs from 'node:fs';
import path from 'node:path';

/** The debounce interval, so that a burst of events counts as one change. */
const SETTLE_MS = 50;
const POLL_MS = 5_000;

/**
 * Returns a value that changes whenever the file does. Errors are ignored here, because the next read of the file
 * reports them.
 */
export function getFileStamp(file: string): string {
  try {
    const { ino, size, mtimeMs } = fs.statSync(file);
    return `${ino}/${size}/${mtimeMs}`;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code ?? '';
  }
}

export function watchFiles(files: readonly string[], onChange: () => void): () => void {
  const stamps = (): string => files.map(getFileStamp).join();
  let known = stamps();
  let settling: NodeJS.Timeout | undefined;
  const look = (): void => {
    settling ??= setTimeout(() => {
      settling = undefined;
      const now = stamps();
      if (now === known) return;
      known = now;
      onChange();
    }, SETTLE_MS).unref();
  };
  const watchers = [...new Set(files.map((file) => path.dirname(file)))].flatMap((folder) => {
    try {
      const watcher = fs.watch(folder, { persistent: false }, look);
      return [watcher.on('error', () => watcher.close())];
    } catch {
      return []; // The folder doesn't exist yet, or the watch limit was reached. Polling still detects changes.
    }
  });
  const poll = setInterval(look, POLL_MS).unref();
  return () => {
    clearInterval(poll);
    clearTimeout(settling);
    for (const watcher of watchers) watcher.close();
  };
}
