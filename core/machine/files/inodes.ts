/** Recognizes a disk that can't create files although it has free space. The system reports both as "no space left". */

import fs from 'node:fs';

/** Other programs free and take a few all the time. */
const MIN_FREE_INODES = 16;
/** Some file systems allocate inodes on demand, and run out of them only because they are full. */
const MIN_FREE_BYTES = 16 * 1024 * 1024;

export const INODE_ADVICE = 'Delete files that you no longer need ("df -i" counts them)';

/** A file system without a limit on inodes reports a total of 0. */
export const lacksInodes = ({ files, ffree, bavail, bsize }: fs.StatsFs): boolean =>
  files > 0 && ffree < MIN_FREE_INODES && bavail * bsize >= MIN_FREE_BYTES;

/** Call this only after the disk has reported that it is full, because it blocks if the disk hangs. */
export function isOutOfInodes(folder: string): boolean {
  try {
    return lacksInodes(fs.statfsSync(folder));
  } catch {
    return false;
  }
}
