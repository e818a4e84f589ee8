/** Merges keyword matches with the entries and guides that the hub's model finds similar to the query. */

import { getAt } from '../../base/get-at';
import { looksEnglish } from '../../base/looks-english';
import { isGuideView } from '../../documents/guides/guide';
import { getTitle } from '../../model/entry/entry';
import { parseRecordContent } from '../../model/fields/record-content';
import type { SimilarEntries } from '../../model/protocol/semantic-search';
import { toEmbeddingText } from './embedding-text';
import { FITTED_RESULTS } from './heading-fit';
import { createTermFinder, extractQueryTerms, parseStrictQuery, parseQuery } from './query';
import {
  comesLast,
  type Hit,
  isEntry,
  isFavored,
  matchesFilter,
  rankCandidates,
  type Searchable,
  type SearchFilter,
  NO_KEYWORDS,
} from './rank';

/** What a similarity of 1 is worth, and coming from the reader's project. The best keyword match is worth 1. */
const SIMILARITY_WEIGHT = 2.5;
const OWN_PROJECT_WEIGHT = 0.5;
/** A result that keywords didn't find must be this similar to the query, and nearly as similar as the best one. */
const MIN_RELATED_SIMILARITY = 0.3;
const MAX_DISTANCE_FROM_BEST = 0.15;
export const MAX_RELATED_HITS = 5;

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
  return ({ entry, corrections = [] }) => {
    const { content } = entry;
    // A page mentions many names in passing, and several have the same words in their titles.
    if (!isEntry(entry) || parseRecordContent(content) !== undefined) return false;

    const title = getTitle(content);
    // The model can't read a mistyped word, so its correction is treated as what the user typed.
    const correctedCount = corrections.filter(
      (correction) => createTermFinder(correction.terms)(title).length > 0,
    ).length;
    return (
      new Set(findTerms(title)).size + correctedCount >= terms.length ||
      (names.length > 0 && names.every((name) => content.includes(name)))
    );
  };
}

/** A keyword match, with its score after headings have been compared. */
type KeywordResult<E> = Hit<E> & { readonly relevance: number };

/** What the hub's model has said about a search's candidates. */
class Similarities<E extends Numbered> {
  /** The candidates that pass the filter and have a similarity, most similar first. */
  readonly ranked: readonly { readonly entry: E; readonly similarity: number }[];
  private readonly bySequence: ReadonlyMap<number, number>;

  constructor(
    candidates: readonly E[],
    filter: SearchFilter,
    private readonly similar: SimilarEntries,
  ) {
    this.bySequence = new Map(similar.entries.map(({ sequence, similarity }) => [sequence, similarity]));

    const rated: { entry: E; similarity: number }[] = [];
    for (const entry of candidates) {
      const similarity = this.find(entry);
      if (similarity !== undefined && matchesFilter(entry, [], filter)) rated.push({ entry, similarity });
    }
    this.ranked = rated.sort((a, b) => b.similarity - a.similarity);
  }

  /** Whether the hub compared this text with the query, even if it's not among the most similar. */
  wasCompared(entry: E): boolean {
    if (!isEntry(entry)) return this.find(entry) !== undefined;
    if (entry.sequence === undefined && entry.share_state !== 'shared') return false;
    return this.find(entry) !== undefined || (!this.similar.indexing && toEmbeddingText(entry) !== undefined);
  }

  /** The hub lists only the most similar entries, so the others get the lowest value. */
  estimate(entry: E): number {
    const lowest = Math.min(this.ranked.at(-1)?.similarity ?? 0, MIN_RELATED_SIMILARITY);
    return Math.max(0, this.find(entry) ?? lowest);
  }

  private find(entry: E): number | undefined {
    if (isGuideView(entry)) return entry.similar?.similarity;
    const sequence = entry.sequence ?? entry.shared_as?.findLast((version) => this.bySequence.has(version));
    return this.bySequence.get(sequence ?? 0);
  }
}

/**
 * Lists the most similar candidates that keywords didn't find. They start with half the score of a poor keyword match.
 */
function listRelated<E extends Numbered>(
  keywordResults: readonly KeywordResult<E>[],
  { ranked }: Similarities<E>,
  text: string,
): KeywordResult<E>[] {
  const matchedEntries = new Set(keywordResults.map(({ entry }) => entry));
  const minSimilarity = Math.max(MIN_RELATED_SIMILARITY, (ranked[0]?.similarity ?? 0) - MAX_DISTANCE_FROM_BEST);
  const { keywords = [], terms } = parseQuery(text);
  const unmatched = { ...NO_KEYWORDS, keywords, weights: new Map(terms.map((term) => [term, 1])) };
  const match = keywordResults[0]?.match ?? unmatched;
  const poorMatch = keywordResults.slice(0, FITTED_RESULTS).findLast(({ isNamed }) => isNamed !== true);
  return ranked
    .filter(({ entry, similarity }) => similarity >= minSimilarity && !matchedEntries.has(entry))
    .slice(0, MAX_RELATED_HITS)
    .map(({ entry }) => ({
      entry,
      score: 0,
      relevance: (poorMatch?.relevance ?? 0) / 2,
      via: 'meaning',
      match: { ...match, content: entry.content, isDraft: false },
    }));
}

/**
 * Ranks by keywords and similarity together. Most results are "movable": they are sorted by a sum of both. Exact
 * matches, and results that the model has no vector for, are "fixed": they are then inserted at set positions.
 * @param keywordResults all keyword matches among the candidates, in order
 */
export function rankByMeaning<E extends Numbered>(
  keywordResults: readonly KeywordResult<E>[],
  candidates: readonly E[],
  filter: SearchFilter,
  { text, similar }: Meaning,
): Hit<E>[] {
  const { limit = Infinity } = filter;
  const similarities = new Similarities(candidates, filter, similar);
  const isExactMatch = createExactMatchTest(text);
  const movable = listRelated(keywordResults, similarities, text);
  const fixed: { readonly hit: KeywordResult<E>; readonly position: number }[] = [];
  for (const [index, hit] of keywordResults.entries()) {
    if (index < limit && (hit.isNamed === true || isExactMatch(hit))) fixed.push({ hit, position: index });
    else if (similarities.wasCompared(hit.entry)) movable.push(hit);
    // Without a vector, a result would sink below every other. A guide keeps its place, since whole projects may lack one.
    else if (!isEntry(hit.entry)) fixed.push({ hit, position: index });
    // Among such entries, every third place is left for the model's choice.
    else fixed.push({ hit, position: index + Math.floor(index / 2) });
  }

  // The scores stay on the scale of keyword scores, because callers merge result lists by score.
  const unit = keywordResults.find(({ isNamed }) => isNamed !== true)?.relevance ?? 1;
  const scored = movable.map(({ entry, relevance }, entryIndex) => {
    const projectWeight = isFavored(entry, filter) ? OWN_PROJECT_WEIGHT : 0;
    const score = relevance + unit * (SIMILARITY_WEIGHT * similarities.estimate(entry) + projectWeight);
    return { entryIndex, score, isLast: comesLast(entry) };
  });
  const places = rankCandidates(scored, (index) => movable[index]?.entry, limit).map(({ entryIndex, score }) => ({
    hit: getAt(movable, entryIndex),
    score,
  }));
  for (const { hit, position } of fixed.sort((a, b) => a.position - b.position)) {
    // A fixed hit takes the score of the place that it gets.
    const score = places[position]?.score ?? Math.min(hit.relevance, places.at(-1)?.score ?? Infinity);
    places.splice(position, 0, { hit, score });
  }
  return places
    .slice(0, limit)
    .map(({ hit, score }) => ({ ...hit, score, keywordScore: hit.keywordScore ?? hit.score }));
}
