/** Tells which files an agent's turn has touched. */

import fs from 'node:fs';
import path from 'node:path';

/** File times come from a coarser clock than `Date.now`, and some file systems round them to two seconds. */
const CLOCK_TOLERANCE_MS = 20;
const ROUNDING_TOLERANCE_MS = 2_000;

/** Whether a file changed after the given time. For a deleted file, its folder shows that. */
export function isChangedSince(file: string, timeMs: number): boolean {
  if (!fs.existsSync(path.dirname(file))) return isChangedSince(path.dirname(file), timeMs);
  const { ctimeMs } = fs.lstatSync(file, { throwIfNoEntry: false }) ?? fs.statSync(path.dirname(file));
  return ctimeMs >= timeMs - (ctimeMs % 1000 === 0 ? ROUNDING_TOLERANCE_MS : CLOCK_TOLERANCE_MS);
}
