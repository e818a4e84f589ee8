/** Scores entries for one question. Each text is read once. */
import { type Question, termFinder } from './query';
import {
  type Filter,
  type Hit,
  labelsOf,
  NO_OTHERS,
  type Others,
  partsOf,
  rank,
  scoreEntries,
  type Searchable,
  TELLING_FACTOR,
} from './rank';

/** @param others what is known about entries that are not given, so that scores do not depend on the choice */
export function searchAmong<E extends Searchable>(
  question: Question,
  entries: readonly E[],
  filter: Filter = {},
  others: Others = NO_OTHERS,
): Hit<E>[] {
  const termsIn = termFinder(question.terms);
  const postings = new Map(question.terms.map((term): [string, number[]] => [term, []]));
  const count = (place: number, text: string, times: number): void => {
    for (const term of termsIn(text)) {
      const found = postings.get(term) ?? [];
      if (found.at(-2) === place) found[found.length - 1] = (found.at(-1) ?? 0) + times;
      else found.push(place, times);
    }
  };
  for (const [place, entry] of entries.entries()) {
    const [telling, rest] = partsOf(entry.content);
    count(place, telling, TELLING_FACTOR);
    count(place, rest, 1);
    count(place, labelsOf(entry), 1);
  }
  const lengths = entries.map(({ content }) => content.length);
  const scores = scoreEntries([...postings.values()], lengths, others, filter.floor);
  // A phrase can match parts of words, so an entry without any of the terms may match too.
  const places = question.phrases.length > 0 ? lengths.keys() : scores.keys();
  const candidates = Array.from(places, (place) => ({ place, score: scores.get(place) ?? 0 }));
  return rank(question, candidates, (place) => entries[place], filter, termsIn);
}
