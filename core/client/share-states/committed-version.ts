/** Checks whether a branch has ever had the newest shared version of an entry or rule, by comparing text hashes. */

import type { CommittedText } from '../history/entry-history';
import type { EntryVersion } from '../outbox/entry-versions';

/** Drops each version that has the same text as the one before it. */
const dropRepeatedVersions = (chain: readonly EntryVersion[]): EntryVersion[] =>
  chain.filter(({ sha256 }, index) => sha256 !== chain[index - 1]?.sha256);

/**
 * Whether any of the commits contains the newest version.
 * @param commits the commits to search, newest first
 * @param chain the shared versions, oldest first
 */
export function containsNewestVersion(
  commits: readonly Pick<CommittedText, 'sha256'>[],
  chain: readonly EntryVersion[],
): boolean {
  const hashes = commits.map(({ sha256 }) => sha256);
  const [newestHash = '', ...olderHashes] = dropRepeatedVersions(chain)
    .map(({ sha256 }) => sha256)
    .toReversed();
  if (!hashes.includes(newestHash)) return false;
  // Say the versions are A, B and A again. A branch that has committed only A and then B has the newest text too, but
  // not the revert. It has the revert only if it committed A after B, and after any other undone text that it has.
  const undoneHashes = olderHashes.slice(0, Math.max(0, olderHashes.indexOf(newestHash)));
  const newestIndex = hashes.indexOf(newestHash);
  return undoneHashes.every((hash) => !hashes.includes(hash) || newestIndex < hashes.lastIndexOf(hash));
}
