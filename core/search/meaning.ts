/** Merges keyword matches with the entries that the hub's model finds similar to the query. No I/O. */

import { getTitle } from '../entry/entry';
import type { SimilarEntries } from '../protocol/semantic-search';
import { looksEnglish, toEmbeddingText } from './embedding-text';
import { createTermFinder, extractQueryTerms, parseStrictQuery, parseQuery } from './query';
import {
  type Hit,
  isEntry,
  matchesFilter,
  rankCandidates,
  type Searchable,
  type SearchFilter,
  NO_KEYWORDS,
} from './rank';

/** The keyword score that a similarity of 1 is worth. */
const SIMILARITY_WEIGHT = 30;
/** An entry that shares no word with the query must be this similar to it, and nearly as similar as the best entry. */
const MIN_RELATED_SIMILARITY = 0.3;
const MAX_DISTANCE_FROM_BEST = 0.15;
const MAX_RELATED_HITS = 5;

/** Matches `max_retries`, `useEffect`, `Node.js`, `ECONNRESET`, `--force` and `E1101`. */
const TECHNICAL_NAME = /\w[_./:]\w|[a-z][A-Z]|[A-Z]{6}|^--\w|[A-Za-z]\d|\w[#+]/;

/** Whether the model can help with a query. Quoted text must match exactly, so it leaves nothing to interpret. */
export const isSemanticQuery = (text: string): boolean =>
  looksEnglish(text) && parseStrictQuery(text).phrases.length === 0;

/** A query as it was typed, and what the hub's model found for it. */
export interface Meaning {
  readonly text: string;
  readonly similar: SimilarEntries;
}

interface Numbered extends Searchable {
  readonly sequence?: number | undefined;
  /** The sequence numbers of a local entry's shared versions. */
  readonly shared_as?: readonly number[] | undefined;
}

/** Returns a test for the matches that the user evidently asked for by name. */
function createExactMatchTest(text: string): (hit: Hit<Searchable>) => boolean {
  const words = text.trim().split(/\s+/);
  if (words.length === 1) return () => true;
  const terms = extractQueryTerms(text);
  const findTerms = createTermFinder(terms);
  const names = words.map((word) => word.replace(/[.,;:?!]$/, '')).filter((word) => TECHNICAL_NAME.test(word));
  return ({ entry: { content }, corrections = [] }) => {
    const title = getTitle(content);
    // The model can't read a mistyped word, so its correction counts as typed.
    const correctedCount = corrections.filter(
      (correction) => createTermFinder(correction.terms)(title).length > 0,
    ).length;
    return (
      new Set(findTerms(title)).size + correctedCount >= terms.length ||
      (names.length > 0 && names.every((name) => content.includes(name)))
    );
  };
}

/**
 * Ranks by keywords and similarity together.
 * @param searchKeywords returns the keyword matches among `entries`, in order
 */
export function searchWithMeaning<E extends Numbered>(
  searchKeywords: (filter: SearchFilter) => Hit<E>[],
  entries: readonly E[],
  filter: SearchFilter,
  meaning: Meaning | undefined,
): Hit<E>[] {
  if (meaning === undefined) return searchKeywords(filter);
  const { text, similar } = meaning;
  const { limit = Infinity } = filter;
  const keywordHits = searchKeywords({ ...filter, limit: Infinity });
  const similarities = new Map(similar.entries.map(({ sequence, similarity }) => [sequence, similarity]));
  const getSimilarity = ({ sequence, shared_as = [] }: E): number | undefined =>
    similarities.get(sequence ?? shared_as.findLast((version) => similarities.has(version)) ?? 0);
  /** Whether the hub compared this text with the query, even if it's not among the most similar. */
  const wasCompared = (entry: E): boolean =>
    isEntry(entry) &&
    (entry.sequence !== undefined || entry.share_state === 'shared') &&
    (getSimilarity(entry) !== undefined || (!similar.indexing && toEmbeddingText(entry) !== undefined));
  const similarEntries = entries
    .flatMap((entry) => {
      const similarity = getSimilarity(entry);
      return similarity !== undefined && matchesFilter(entry, [], filter) ? [{ entry, similarity }] : [];
    })
    .sort((a, b) => b.similarity - a.similarity);
  const best = similarEntries[0];
  const worst = similarEntries.at(-1);
  if (best === undefined || worst === undefined) return keywordHits.slice(0, limit);

  const matchedEntries = new Set(keywordHits.map(({ entry }) => entry));
  const minSimilarity = Math.max(MIN_RELATED_SIMILARITY, best.similarity - MAX_DISTANCE_FROM_BEST);
  const { keywords = [], terms } = parseQuery(text);
  const unmatched = { ...NO_KEYWORDS, keywords, weights: new Map(terms.map((term) => [term, 1])) };
  const relatedHits = similarEntries
    .filter(({ entry, similarity }) => similarity >= minSimilarity && !matchedEntries.has(entry))
    .slice(0, MAX_RELATED_HITS)
    .map(({ entry }): Hit<E> => ({
      entry,
      score: 0,
      via: 'meaning',
      match: { ...(keywordHits[0]?.match ?? unmatched), content: entry.content, isDraft: false },
    }));

  const isExactMatch = createExactMatchTest(text);
  const movableHits = [...relatedHits];
  const fixedHits: { readonly hit: Hit<E>; readonly position: number }[] = [];
  for (const [index, hit] of keywordHits.entries()) {
    if (index < limit && (hit.isNamed === true || isExactMatch(hit))) fixedHits.push({ hit, position: index });
    // The model never sees guides, so it has no reason to move them down.
    else if (!isEntry(hit.entry)) fixedHits.push({ hit, position: index });
    else if (wasCompared(hit.entry)) movableHits.push(hit);
    // Without a vector, an entry would sink below every other. Every third place is left for the model's choice.
    else fixedHits.push({ hit, position: index + Math.floor(index / 2) });
  }
  const candidates = movableHits.map(({ entry, score }, entryIndex) => {
    const similarity = getSimilarity(entry) ?? Math.min(worst.similarity, MIN_RELATED_SIMILARITY);
    return { entryIndex, score: score + SIMILARITY_WEIGHT * Math.max(0, similarity), isLast: entry.archived };
  });
  const ranked = rankCandidates(candidates, (index) => movableHits[index]?.entry, limit).flatMap(
    ({ entryIndex, score }) => {
      const hit = movableHits[entryIndex];
      return hit === undefined ? [] : [{ hit, score }];
    },
  );
  // Callers merge result lists by score, so a fixed hit takes the score of the place that it gets.
  for (const { hit, position } of fixedHits.sort((a, b) => a.position - b.position)) {
    const score = ranked[position]?.score ?? Math.min(hit.score, ranked.at(-1)?.score ?? Infinity);
    ranked.splice(position, 0, { hit, score });
  }
  return ranked
    .slice(0, limit)
    .map(({ hit, score }) => ({ ...hit, score, keywordScore: hit.keywordScore ?? hit.score }));
}
