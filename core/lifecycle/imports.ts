/** Recognizes imported entries, and marks many of them as one import. No I/O. */
import { addBacklogMark, MAX_LISTED_BACKLOG } from '../entry/backlog';
import type { PublishedEntry } from '../entry/entry';
import { isDerivedId } from '../markdown/model';
import { getSourcePath } from '../text/parse';

export const isImported = ({ id, content }: Pick<PublishedEntry, 'id' | 'content'>): boolean =>
  isDerivedId(id) && getSourcePath(content) !== undefined;

/**
 * Marks the imported entries among versions that are sent together, if there are many. Their dates can't tell, because
 * a record without one gets the day of its import.
 * @param isArrival whether a version brings its entry to readers, as opposed to editing it
 */
export function markImport(
  versions: readonly PublishedEntry[],
  isArrival: (version: PublishedEntry) => boolean,
): readonly PublishedEntry[] {
  const isPart = (version: PublishedEntry): boolean =>
    isArrival(version) && isImported({ ...version, id: version.supersedes ?? version.id });
  const parts = new Set(versions.filter(isPart));
  if (parts.size <= MAX_LISTED_BACKLOG) return versions;
  return versions.map((version) => (parts.has(version) ? addBacklogMark(version) : version));
}
