/** Recognizes imported entries, and marks the versions whose dates don't tell whether they are news. */

import { isDerivedId } from '../context-files/model';
import { addBacklogMark, addNewsMark, looksImported, MAX_LISTED_BACKLOG } from '../entry/backlog';
import type { PublishedEntry } from '../entry/entry';
import { getSourcePath } from '../fields/parse';

export const isImported = ({ id, content }: Pick<PublishedEntry, 'id' | 'content'>): boolean =>
  isDerivedId(id) && getSourcePath(content) !== undefined;

/**
 * Marks the imported entries among versions that are sent together, if there are many. Their dates can't tell, because
 * a record without one gets the day of its import.
 * @param isArrival whether a version brings its entry to readers, as opposed to editing it
 * @param isFirstShare whether the project has shared nothing yet, so that only a single entry is likely to be new
 */
export function markImport(
  versions: readonly PublishedEntry[],
  isArrival: (version: PublishedEntry) => boolean,
  isFirstShare = false,
): readonly PublishedEntry[] {
  const isPart = (version: PublishedEntry): boolean =>
    isArrival(version) && isImported({ ...version, id: version.supersedes ?? version.id });
  const parts = new Set(versions.filter(isPart));

  const maxUnmarkedCount = isFirstShare ? 1 : MAX_LISTED_BACKLOG;
  if (parts.size <= maxUnmarkedCount) return versions;
  return versions.map((version) => (parts.has(version) ? addBacklogMark(version) : version));
}

/**
 * Marks old entries as news, unless they are so many that they are another import. Call this only for a project that
 * has had its first import, where an old date means a slow review.
 */
export function markLateArrivals(versions: readonly PublishedEntry[], now: Date): readonly PublishedEntry[] {
  const late = new Set(versions.filter((version) => looksImported(version, now.getTime())));
  if (late.size > MAX_LISTED_BACKLOG) return versions;
  return versions.map((version) => (late.has(version) ? addNewsMark(version) : version));
}
