/**
 * Converts an `EntryQuery` to the filters that an index can apply. These only narrow the candidates down, and may let
 * too many through. `createEntryTest` makes the exact decision afterward.
 */

import { ENTRY_TYPES } from '../../model/entry/entry';
import { MAX_CREATION_DELAY_MS } from '../../model/entry/entry-time';
import type { SimilarFilter } from '../../model/protocol/semantic-search';
import type { EntryQuery } from '../view/entry-query';
import type { SearchFilter } from './rank';

export const toSearchFilter = ({
  types,
  kind,
  project,
  since,
  until,
  includesEarlierVersions,
}: EntryQuery): SearchFilter => ({
  types,
  kind,
  project,
  includesSuperseded: includesEarlierVersions,
  since: since && new Date(since.getTime() - MAX_CREATION_DELAY_MS).toISOString(),
  until: until?.toISOString(),
});

const toDay = (time: Date | undefined): string | undefined => time?.toISOString().slice(0, 'YYYY-MM-DD'.length);

export const toSimilarFilter = ({ types, kind, project, since, until }: EntryQuery): SimilarFilter => ({
  types,
  kind,
  since: toDay(since),
  until: toDay(until),
  origins: project === undefined ? undefined : [project],
});

/** Includes a client's subscription, because its cache has no other entries to show. */
export function toSubscribedFilter(
  query: EntryQuery,
  { types = ENTRY_TYPES, origins, project }: Pick<SimilarFilter, 'types' | 'origins'> & { readonly project: string },
): SimilarFilter {
  const filter = toSimilarFilter(query);
  return {
    ...filter,
    types: types.filter((type) => filter.types === undefined || filter.types.includes(type)),
    origins: filter.origins ?? (origins && [...origins, project]),
  };
}
