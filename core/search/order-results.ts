/** Turns candidates into results, in the same way on a client and on the hub. No I/O. */
import type { EntryReports } from '../entry/entry-warnings';
import { type Meaning, searchWithMeaning } from './meaning';
import { searchWithNewerVersions } from './newer-versions';
import type { Query } from './query';
import type { CorpusStats, Hit, Searchable, SearchFilter } from './rank';
import { putReplacementsFirst } from './replacements-first';

export function orderResults<E extends Searchable & Pick<EntryReports, 'replaced_for'>>(
  query: Query,
  entries: readonly E[],
  filter: SearchFilter,
  corpusStats: CorpusStats,
  meaning: Meaning | undefined,
): Hit<E>[] {
  const { ownProject = '', limit } = filter;
  const searchKeywords = (keywordFilter: SearchFilter): Hit<E>[] =>
    searchWithNewerVersions(query, entries, keywordFilter, corpusStats);
  const hits = searchWithMeaning(searchKeywords, entries, filter, meaning);
  // A successor that matches at all comes before its predecessor, even if it didn't make the list by itself.
  const toKey = ({ origin = ownProject, id }: E): string => `${origin}/${id}`;
  const missingKeys = new Set(
    hits.flatMap(({ entry: { successor } }) => (successor ? `${successor.project}/${successor.id}` : [])),
  );
  for (const { entry } of hits) missingKeys.delete(toKey(entry));
  const successors = entries.filter((entry) => missingKeys.has(toKey(entry)));
  const successorHits =
    successors.length === 0 ? [] : searchWithNewerVersions({ ...query, words: [] }, successors, filter, corpusStats);
  return putReplacementsFirst([...hits, ...successorHits], ownProject).slice(0, limit);
}
