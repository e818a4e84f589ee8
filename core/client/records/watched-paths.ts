/** Detects changes to the files and folders that a cached result depends on. */

import { NO_FOLLOW } from '../../machine/files/platform';
import { readChecked } from '../../machine/files/regular-file';
import { sha256Hex } from '../../machine/files/sha256';
import { readTrustedStamp } from '../../machine/files/trusted-stamp';

/**
 * A file or folder as it was last seen. The stamp comes from its metadata, so it is quick to read, but it also changes
 * when a file is only saved again. The digest comes from its contents, and then decides.
 */
export type WatchedPath = readonly [name: string, stamp: string, digest: string];

/** Nothing that is watched is read if it is larger. */
const MAX_DIGESTED_BYTES = 16 * 1024 * 1024;

/** @returns an empty string if there is no stamp to rely on, so that the digest has to be compared */
export function readStamp(file: string): string {
  try {
    return readTrustedStamp(file);
  } catch {
    return '';
  }
}

/** @returns an empty string if the file can't be read */
export function digestFile(file: string, flags = 0): string {
  try {
    const { bytes } = readChecked(file, flags, (stats) => {
      if (!stats.isFile() || stats.size > MAX_DIGESTED_BYTES) throw new RangeError('Not a small file');
    });
    return sha256Hex(bytes);
  } catch {
    return '';
  }
}

/** Like {@link digestFile}, but doesn't follow a symbolic link, because one in a repository may lead anywhere. */
export const digestProjectFile = (file: string): string => digestFile(file, NO_FOLLOW);

/**
 * Checks whether any watched path has changed, and updates the stamps of those that were only saved again.
 * @returns the same array if no stamp has changed, and undefined if a digest has
 */
export function refreshStamps(
  root: string,
  watched: readonly WatchedPath[],
  readDigest: (file: string) => string,
): readonly WatchedPath[] | undefined {
  let refreshed: WatchedPath[] | undefined;
  for (const [index, [name, oldStamp, digest]] of watched.entries()) {
    const file = `${root}/${name}`;
    const stamp = readStamp(file);
    if (stamp !== '' && stamp === oldStamp) continue;
    if (readDigest(file) !== digest) return undefined;
    if (stamp === oldStamp) continue;
    refreshed ??= [...watched];
    refreshed[index] = [name, stamp, digest];
  }
  return refreshed ?? watched;
}
