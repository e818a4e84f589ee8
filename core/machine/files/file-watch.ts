/** Watches files for changes by other processes. Also polls, because the OS doesn't report every change. */

import fs from 'node:fs';
import path from 'node:path';
import { gather } from './gather';

/** The debounce interval, so that a burst of events is reported as one change. */
const DEBOUNCE_MS = 50;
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
  const readStamps = (): string => files.map(getFileStamp).join();
  let lastStamps = readStamps();
  const events = gather(DEBOUNCE_MS, () => {
    const currentStamps = readStamps();
    if (currentStamps === lastStamps) return;
    lastStamps = currentStamps;
    onChange();
  });

  const watchers: fs.FSWatcher[] = [];
  for (const folder of new Set(files.map((file) => path.dirname(file)))) {
    try {
      const watcher = fs.watch(folder, { persistent: false }, events.changed);
      watcher.on('error', () => watcher.close());
      watchers.push(watcher);
    } catch {
      // The folder doesn't exist yet, or the watch limit was reached. Polling still detects changes.
    }
  }
  const pollTimer = setInterval(events.changed, POLL_MS).unref();

  return () => {
    clearInterval(pollTimer);
    events.close();
    for (const watcher of watchers) watcher.close();
  };
}
