/** Finds entries that have the same ID, which happens when an entry or its file is copied as a template. */

import { isDerivedId } from '../../model/context-files/model';

interface Occurrence {
  readonly id: string;
  readonly file: string;
}

/** @returns the entries for each ID that occurs more than once */
export function findDuplicateIds<E extends Occurrence>(entries: readonly E[]): readonly (readonly E[])[] {
  return [...Map.groupBy(entries, ({ id }) => id).values()].filter((group) => group.length > 1);
}

const MAX_LISTED_FILES = 3;

/** @param group entries that have the same ID */
export function describeDuplicateId(group: readonly Occurrence[]): string {
  const id = group[0]?.id ?? '';
  const files = [...new Set(group.map(({ file }) => file))];
  const fileList =
    files.slice(0, MAX_LISTED_FILES).join(' and ') + (files.length > MAX_LISTED_FILES ? ' and more' : '');
  const [cause, advice] = isDerivedId(id)
    ? [`the same heading or ID (${id})`, 'Give the copy its own title, and remove its ID comment if it has one.']
    : [`the same ID (${id})`, 'Remove the ID comment from the copy.'];
  return `${group.length} entries in ${fileList} have ${cause}, so sharing one would replace the other. ${advice}`;
}

/**
 * Finds the IDs of entries that differ from each other, because the hub would take one as an edit of the other.
 * @param getKey identifies an entry's type and text
 * @returns a message for each ID
 */
export function findClashingIds<E extends Occurrence>(
  entries: readonly E[],
  getKey: (entry: E) => string,
): ReadonlyMap<string, string> {
  const groups = findDuplicateIds(entries).filter((group) => new Set(group.map(getKey)).size > 1);
  return new Map(groups.map((group) => [group[0]?.id ?? '', describeDuplicateId(group)]));
}
