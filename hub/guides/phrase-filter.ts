/** Rules out guides for a phrase by their terms, because reading every guide of an organization takes seconds. */

import type { GuideCorpus } from '../../core/reading/search/guide-candidates';
import { listPositions } from '../../core/reading/search/rank';
import { toWordTerm } from '../../core/reading/search/terms';

/** The longest words are usually the rarest. */
const MAX_WORDS = 4;
const MIN_WORD_LENGTH = 4;
/** Other words are split or respelled when they are indexed. */
const PLAIN_WORD = /^(?:[A-Z]?[a-z]+|[A-Z]+)$/;

/**
 * Lists the guides that have the words, also as parts of longer ones.
 * @param text what must occur exactly
 */
export function listPhraseCandidates({ lengths, findPostings }: GuideCorpus, text: string): readonly number[] {
  const words = text
    .split(/[^\p{L}\p{M}\p{N}]+/u)
    .filter((word) => word.length >= MIN_WORD_LENGTH && PLAIN_WORD.test(word))
    .sort((a, b) => b.length - a.length)
    .slice(0, MAX_WORDS);

  const patterns = words.map((word) => {
    const lower = word.toLowerCase();
    // An unfinished word can be longer than the stem of the whole one.
    const stems = Array.from(lower.slice(MIN_WORD_LENGTH - 1), (_, cut) => lower.slice(0, -cut - 1));
    return new RegExp(`${lower}|${toWordTerm(lower)}|^(?:${stems.join('|')})$`);
  });

  const anyPattern = new RegExp(patterns.map(({ source }) => source).join('|'));
  const classify = (term: string): number[] | undefined => {
    if (!anyPattern.test(term)) return undefined;
    const groups: number[] = [];
    for (const [group, pattern] of patterns.entries()) if (pattern.test(term)) groups.push(group);
    return groups;
  };

  const postings = words.length === 0 ? [] : findPostings(words.length, classify);
  const matches = postings.map((values) => new Set(listPositions(values)));
  return [...lengths.keys()].filter((position) => matches.every((positions) => positions.has(position)));
}
