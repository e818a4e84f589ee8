/** Orders search results so that an entry comes after the entry that replaced it. */

import type { EntryReports } from '../entry/entry-warnings';
import { getStage, type RelatedEntry } from '../entry/stage';
import { type Hit, isEntry, type Searchable } from './rank';

/**
 * Appends the successors that didn't make the list by themselves, so that they can come before their predecessors.
 * @param search returns those of the given entries that match at all
 */
export function addSuccessors<E extends Searchable>(
  hits: readonly Hit<E>[],
  entries: readonly E[],
  search: (successors: readonly E[]) => readonly Hit<E>[],
  project = '',
): Hit<E>[] {
  const toKey = ({ origin = project, id }: E): string => `${origin}/${id}`;
  const missingKeys = new Set(
    hits.flatMap(({ entry: { successor } }) => (successor ? `${successor.project}/${successor.id}` : [])),
  );
  for (const { entry } of hits) missingKeys.delete(toKey(entry));
  const successors = entries.filter((entry) => missingKeys.has(toKey(entry)));
  return [...hits, ...(successors.length === 0 ? [] : search(successors))];
}

/**
 * Moves the best current replacement of each hit directly above it. The replaced entry drops by only one position, so a
 * project can't bury another project's entry by replacing it. An entry that was asked for by name stays first.
 * @param project the project of entries that have no origin
 */
export function putReplacementsFirst<E extends Searchable & Pick<EntryReports, 'replaced_for'>>(
  hits: readonly Hit<E>[],
  project = '',
): Hit<E>[] {
  const remainingHits = new Set(hits);
  const orderedHits: Hit<E>[] = [];
  for (const hit of remainingHits) {
    remainingHits.delete(hit);
    const { replaced_for: otherReplacements = [], successor } = hit.entry;
    const replacesHit = ({ entry, isNamed }: Hit<E>): boolean => {
      const isSame = (other: RelatedEntry): boolean =>
        other.id === entry.id && other.project === (entry.origin ?? project);
      if (!isEntry(entry) || (hit.isNamed === true && isNamed !== true)) return false;
      if (successor !== undefined && isSame(successor)) return true;
      const applies = entry.flag === undefined && entry.archived !== true && getStage(entry) === 'current';
      return applies && otherReplacements.some(isSame);
    };
    const replacement = (successor ?? otherReplacements[0]) && [...remainingHits].find(replacesHit);
    if (replacement !== undefined) {
      remainingHits.delete(replacement);
      // Raise the score too, because callers merge several result lists by score.
      orderedHits.push({ ...replacement, score: hit.score });
    }
    orderedHits.push(hit);
  }
  return orderedHits;
}
