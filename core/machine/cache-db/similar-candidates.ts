/** Adds the entries that the hub's model found to a search's candidates. */

import type { SimilarEntries } from '../../model/protocol/semantic-search';
import type { Sqlite } from '../database/sqlite';
import { CACHED_ENTRY_COLUMNS, type CachedEntry, type CacheView, toCachedEntry } from './queries';

export function addSimilarCandidates(
  sql: Sqlite,
  candidates: readonly CachedEntry[],
  similar: SimilarEntries | undefined,
  { localSequences, types }: CacheView,
): readonly CachedEntry[] {
  if (similar === undefined) return candidates;
  const knownSequences = new Set([...localSequences, ...candidates.map(({ entry }) => entry.sequence)]);
  const wanted = similar.entries.filter(({ sequence }) => !knownSequences.has(sequence));
  // After the hub was restored, a number may belong to another entry than in this cache.
  const query = `select ${CACHED_ENTRY_COLUMNS} from json_each(?) wanted cross join entries
    on entries.sequence = wanted.value ->> 'sequence' and +entries.id = wanted.value ->> 'id'`;
  const similarEntries = sql.all(query, JSON.stringify(wanted)).map(toCachedEntry);
  return [...candidates, ...similarEntries.filter(({ entry }) => types.includes(entry.type))];
}
