/** Adds entries to a search's candidates that their own words didn't find, but the hub's model or a reply. */

import type { StoredEntry } from '../../model/entry/entry';
import type { Sqlite } from '../database/sqlite';
import { CACHED_ENTRY_COLUMNS, type CachedEntry, type CacheView, toCachedEntry } from './queries';

export function addFoundCandidates(
  sql: Sqlite,
  candidates: readonly CachedEntry[],
  found: readonly Pick<StoredEntry, 'sequence' | 'id'>[],
  { localSequences, types }: CacheView,
): readonly CachedEntry[] {
  if (found.length === 0) return candidates;
  const knownSequences = new Set([...localSequences, ...candidates.map(({ entry }) => entry.sequence)]);
  const wanted = [...new Map(found.map(({ sequence, id }) => [sequence, { sequence, id }])).values()].filter(
    ({ sequence }) => !knownSequences.has(sequence),
  );
  // After the hub was restored, a number may belong to another entry than in this cache.
  const query = `select ${CACHED_ENTRY_COLUMNS} from json_each(?) wanted cross join entries
    on entries.sequence = wanted.value ->> 'sequence' and +entries.id = wanted.value ->> 'id'`;
  const foundEntries = sql.all(query, JSON.stringify(wanted)).map(toCachedEntry);
  return [...candidates, ...foundEntries.filter(({ entry }) => types.includes(entry.type))];
}
