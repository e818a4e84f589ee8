/** Tells whether a file has changed, without reading it. */

import fs from 'node:fs';
import { withFileErrors } from './file-errors';

/** File times advance in ticks of a few milliseconds, or of up to two seconds if they have no fraction, as on FAT. */
const FINE_TICK_MS = 100;
const COARSE_TICK_MS = 2_100;
export const MISSING_STAMP = 'missing';

/**
 * Returns a value that changes whenever the file does. A file that has just changed could change again within the same
 * tick, and keep its times. Like Git's racy entries, it gets an empty stamp, which never matches.
 */
export function readTrustedStamp(file: string): string {
  const nowMs = Date.now();
  const stats = withFileErrors('read', file, () => fs.lstatSync(file, { throwIfNoEntry: false }));
  if (stats === undefined) return MISSING_STAMP;
  const { ino, size, mtimeMs, ctimeMs } = stats;
  const tickMs = mtimeMs % 1_000 === 0 ? COARSE_TICK_MS : FINE_TICK_MS;
  return nowMs - Math.max(mtimeMs, ctimeMs) < tickMs ? '' : `${ino} ${size} ${mtimeMs} ${ctimeMs}`;
}
