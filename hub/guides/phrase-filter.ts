/**
 * Narrows down the guides that may contain a quoted phrase, from their indexed terms alone. Only those are then read,
 * because reading every guide of an organization takes seconds.
 */

import type { GuideCorpus } from '../../core/reading/search/guide-candidates';
import { listPositions } from '../../core/reading/search/rank';
import { toWordTerm } from '../../core/reading/search/terms';

/** How many of a phrase's words are checked. The longest are chosen, because they are usually the rarest. */
const MAX_WORDS = 4;
const MIN_WORD_LENGTH = 4;
/** Matches `cache`, `Cache` and `CACHE`. Words such as `cacheSize` are split or respelled when they are indexed. */
const PLAIN_WORD = /^(?:[A-Z]?[a-z]+|[A-Z]+)$/;

/**
 * Lists the positions of the guides that may contain a phrase: those that have its longest words, also as parts of
 * longer ones.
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
    // A phrase may end in the middle of a word, whose indexed stem is then a prefix of what was typed. For example,
    // `deploym` must match the term `deploy`.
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
