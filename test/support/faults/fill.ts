/** Fills a file system for disk-full tests. */

import fs from 'node:fs';

/** Fills the file system until only about the given number of bytes remain free. */
export function fill(file: string, folder: string, leave: number): void {
  const { bavail, bsize } = fs.statfsSync(folder);
  const out = fs.openSync(file, 'w');
  try {
    for (let left = bavail * bsize - leave; left > 0;) left -= fs.writeSync(out, Buffer.alloc(Math.min(left, 1 << 20)));
    fs.fsyncSync(out);
  } catch (error) {
    // ENOSPC means that another process filled the file system first.
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
  } finally {
    fs.closeSync(out);
  }
}
