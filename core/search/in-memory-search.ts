/** Scores in-memory entries against a query, scanning each entry once. */
import { type Query, createTermFinder } from './query';
import {
  type SearchFilter,
  type Hit,
  getSearchLabels,
  EMPTY_CORPUS_STATS,
  type CorpusStats,
  splitSearchFields,
  rank,
  scoreEntries,
  type Searchable,
  HEADLINE_BOOST,
} from './rank';

/**
 * Searches a list of entries.
 * @param others statistics for entries outside the list, so that scores don't depend on which entries are in the list
 */
export function searchInMemory<E extends Searchable>(
  question: Query,
  entries: readonly E[],
  filter: SearchFilter = {},
  others: CorpusStats = EMPTY_CORPUS_STATS,
): Hit<E>[] {
  const termsIn = createTermFinder(question.terms);
  const postings = new Map(question.terms.map((term): [string, number[]] => [term, []]));
  const count = (place: number, text: string, times: number): void => {
    for (const term of termsIn(text)) {
      const found = postings.get(term) ?? [];
      if (found.at(-2) === place) found[found.length - 1] = (found.at(-1) ?? 0) + times;
      else found.push(place, times);
    }
  };
  for (const [place, entry] of entries.entries()) {
    const [telling, rest] = splitSearchFields(entry.content);
    count(place, telling, HEADLINE_BOOST);
    count(place, rest, 1);
    count(place, getSearchLabels(entry), 1);
  }
  const lengths = entries.map(({ content }) => content.length);
  const scores = scoreEntries([...postings.values()], lengths, others, filter.floor);
  // A phrase can match parts of words, so an entry may match even if it contains none of the terms.
  const places = question.phrases.length > 0 ? lengths.keys() : scores.keys();
  const candidates = Array.from(places, (place) => ({ place, score: scores.get(place) ?? 0 }));
  return rank(question, candidates, (place) => entries[place], filter, termsIn);
}
