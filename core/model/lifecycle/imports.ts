/**
 * Keeps an import from flooding the feeds. An entry is either "news", which gets its own row in a feed, or "backlog",
 * which is summarized. Its date usually tells which. Where the date would mislead, the sender labels the version with
 * these functions. See `entry/backlog.ts`.
 */

import { isDerivedId } from '../context-files/model';
import { addBacklogMark, addNewsMark, looksImported, MAX_LISTED_BACKLOG } from '../entry/backlog';
import type { PublishedEntry } from '../entry/entry';
import { getSourcePath } from '../fields/parse';

export const isImported = ({ id, content }: Pick<PublishedEntry, 'id' | 'content'>): boolean =>
  isDerivedId(id) && getSourcePath(content) !== undefined;

/**
 * Labels the imported entries as backlog, if many of them are sent together. Their dates can't show that they are old,
 * because an ADR without a date gets the day of its import.
 * @param isArrival whether a version brings its entry to readers, as opposed to editing it
 * @param isFirstShare whether the project has shared nothing yet, so that only a single entry is likely to be new
 */
export function markImport(
  versions: readonly PublishedEntry[],
  isArrival: (version: PublishedEntry) => boolean,
  isFirstShare = false,
): readonly PublishedEntry[] {
  const isImportedArrival = (version: PublishedEntry): boolean =>
    isArrival(version) && isImported({ ...version, id: version.supersedes ?? version.id });
  const importedVersions = new Set(versions.filter(isImportedArrival));

  const maxUnmarkedCount = isFirstShare ? 1 : MAX_LISTED_BACKLOG;
  if (importedVersions.size <= maxUnmarkedCount) return versions;
  return versions.map((version) => (importedVersions.has(version) ? addBacklogMark(version) : version));
}

/**
 * Labels old entries as news, unless they are so many that they are another import. Call this only for a project that
 * has had its first import, where an old date means a slow review.
 */
export function markLateArrivals(versions: readonly PublishedEntry[], now: Date): readonly PublishedEntry[] {
  const late = new Set(versions.filter((version) => looksImported(version, now.getTime())));
  if (late.size > MAX_LISTED_BACKLOG) return versions;
  return versions.map((version) => (late.has(version) ? addNewsMark(version) : version));
}
