/** Tells a reader about the expired drafts that a search leaves out. */

import { pluralize } from '../../base/units';
import { createEntryTest, type EntryQuery, type Filterable } from '../view/entry-query';
import { searchInMemory } from './in-memory-search';
import type { Query } from './query';
import type { Searchable } from './rank';

/** @param project the reader's project */
export function countExpiredDrafts(
  text: Query,
  candidates: readonly (Searchable & Filterable)[],
  query: EntryQuery,
  project?: string,
): number {
  const isListed = createEntryTest(query, project);
  const meetsFilters = createEntryTest({ ...query, stage: query.stage ?? 'draft' }, project);
  const expired = candidates.filter(
    (entry) => entry.draft?.expired === true && !isListed(entry) && meetsFilters(entry),
  );
  // Turn off spelling corrections. Among so few entries, most words would seem to be misspelled.
  return expired.length === 0 ? 0 : searchInMemory({ ...text, words: [] }, expired).length;
}

export const describeExpiredDrafts = (count: number): string | undefined =>
  count === 0 ? undefined : `${pluralize(count, 'expired draft was', 'expired drafts were')} left out.`;
