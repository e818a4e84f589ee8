/** Finds a shared version among an item's committed texts. */

import type { CommittedText } from '../history/entry-history';
import type { EntryVersion } from '../outbox/entry-versions';

/**
 * Whether any of the commits contains the newest version.
 * @param commits the commits to search, newest first
 */
export function containsNewestVersion(
  commits: readonly Pick<CommittedText, 'sha256'>[],
  chain: readonly EntryVersion[],
): boolean {
  const hashes = commits.map(({ sha256 }) => sha256);
  const [newestHash = '', previousHash = '', ...olderHashes] = chain.map(({ sha256 }) => sha256).toReversed();
  if (!hashes.includes(newestHash)) return false;
  // If the newest version is a revert, an old branch has the same text too, so check the order of the commits.
  const isRevert = olderHashes.includes(newestHash) && hashes.includes(previousHash);
  return !isRevert || hashes.indexOf(newestHash) < hashes.lastIndexOf(previousHash);
}
