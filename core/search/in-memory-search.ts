/** Scores in-memory entries against a query, scanning each entry once. */
import { type Query, createTermFinder } from './query';
import {
  type SearchFilter,
  type Hit,
  getSearchLabels,
  EMPTY_CORPUS_STATS,
  type CorpusStats,
  splitSearchFields,
  rankCandidates,
  scoreEntries,
  type Searchable,
  HEADLINE_BOOST,
} from './rank';

/**
 * Searches a list of entries.
 * @param corpusStats statistics for entries outside the list, so that scores don't depend on which entries are in the list
 */
export function searchInMemory<E extends Searchable>(
  query: Query,
  entries: readonly E[],
  filter: SearchFilter = {},
  corpusStats: CorpusStats = EMPTY_CORPUS_STATS,
): Hit<E>[] {
  const findTerms = createTermFinder(query.terms);
  const postingsByTerm = new Map(query.terms.map((term): [string, number[]] => [term, []]));
  const countTerms = (entryIndex: number, text: string, weight: number): void => {
    for (const term of findTerms(text)) {
      const termPostings = postingsByTerm.get(term) ?? [];
      if (termPostings.at(-2) === entryIndex)
        termPostings[termPostings.length - 1] = (termPostings.at(-1) ?? 0) + weight;
      else termPostings.push(entryIndex, weight);
    }
  };
  for (const [entryIndex, entry] of entries.entries()) {
    const [headline, body] = splitSearchFields(entry.content);
    countTerms(entryIndex, headline, HEADLINE_BOOST);
    countTerms(entryIndex, body, 1);
    countTerms(entryIndex, getSearchLabels(entry), 1);
  }
  const entryLengths = entries.map(({ content }) => content.length);
  const scores = scoreEntries([...postingsByTerm.values()], entryLengths, corpusStats, filter.minMatchFraction);
  // A phrase can match parts of words, so an entry may match even if it contains none of the terms.
  const entryIndexes = query.phrases.length > 0 ? entryLengths.keys() : scores.keys();
  const candidates = Array.from(entryIndexes, (entryIndex) => ({
    entryIndex,
    score: scores.get(entryIndex) ?? 0,
  }));
  return rankCandidates(query, candidates, (entryIndex) => entries[entryIndex], filter, findTerms);
}
