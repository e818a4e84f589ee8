/**
 * Searches entries by their replies too. Each matching reply is searched as a copy of its entry that has only the title
 * and the reply, and a hit on the copy is returned as a hit on the entry.
 */

import { getTitle } from '../../model/entry/entry';
import type { Note } from '../../model/entry/notes';
import { searchInMemory } from './in-memory-search';
import type { Query } from './query';
import { comesLast, type CorpusStats, type EntryReplies, type Hit, type Searchable, type SearchFilter } from './rank';

/** A reply is one user's remark, and its shortness would otherwise give it a higher score than most entries. */
const REPLY_DISCOUNT = 0.5;

/** Returns the best hit for each matching reply. Only an entry's own words are completed or respelled. */
export function searchReplies<E extends Searchable>(
  query: Query,
  replies: ReadonlyMap<E, EntryReplies>,
  filter: SearchFilter,
  stats: CorpusStats,
): Hit<E>[] {
  const sources = new Map<Searchable, { entry: E; reply: Note }>();
  for (const [entry, { matching }] of replies) {
    if (filter.isMatch?.(entry) === false) continue;
    for (const reply of matching)
      sources.set({ ...entry, content: `${getTitle(entry.content)}\n\n${reply.text}` }, { entry, reply });
  }
  if (sources.size === 0) return [];

  const copyFilter = { ...filter, isMatch: undefined, limit: Infinity };
  return searchInMemory({ ...query, words: [] }, [...sources.keys()], copyFilter, stats).flatMap((hit) => {
    const { entry, reply } = sources.get(hit.entry) ?? {};
    if (entry === undefined) return [];
    return { ...hit, entry, score: REPLY_DISCOUNT * hit.score, match: { ...hit.match, content: entry.content, reply } };
  });
}

const hasAllTermsOf = (hit: Hit<unknown>, { terms = [] }: Hit<unknown>): boolean =>
  terms.every((term) => hit.terms?.includes(term));

/**
 * Merges hits on replies into the others. A reply never comes before a text that has all of the same terms, and it is
 * an entry's passage only if it has a term that the entry lacks.
 */
export function addReplyHits<E extends Searchable>(hits: readonly Hit<E>[], replyHits: readonly Hit<E>[]): Hit<E>[] {
  const hitsByEntry = new Map(hits.map((hit) => [hit.entry, hit]));
  const addedHits = new Map<E, Hit<E>>();
  for (const replyHit of replyHits) {
    const { entry } = replyHit;
    const ownHit = hitsByEntry.get(entry);
    if (addedHits.has(entry) || (ownHit !== undefined && hasAllTermsOf(ownHit, replyHit))) continue;

    const lastAbove = hits.findLast((hit) => (comesLast(entry) ? hit !== ownHit : hasAllTermsOf(hit, replyHit)));
    const score = Math.min(replyHit.score, lastAbove?.score ?? Infinity);
    if (ownHit === undefined || score > ownHit.score) addedHits.set(entry, { ...replyHit, score });
    else addedHits.set(entry, { ...ownHit, match: { ...ownHit.match, reply: replyHit.match.reply } });
  }

  // The sort is stable, so an added hit comes after the others that have its score.
  const otherHits = hits.filter(({ entry }) => !addedHits.has(entry));
  return addedHits.size === 0 ? otherHits : [...otherHits, ...addedHits.values()].sort((a, b) => b.score - a.score);
}
