/**
 * Narrows a set of guides to the best candidates for a search, from their stored terms.
 *
 * A term's "postings" list the guides that have it, as flat pairs of a guide's position and the term's frequency in it.
 * So `[0, 2, 5, 1]` means twice in guide 0 and once in guide 5.
 */

import { type GuideView, isTableOfContents } from '../../documents/guides/guide';
import type { PageSimilarity } from '../../model/protocol/guide-search';
import { containsPhrases } from './field-labels';
import { type Query, toTitleKey } from './query';
import {
  type CorpusStats,
  EMPTY_CORPUS_STATS,
  getLength,
  getSearchLabels,
  listPositions,
  type Postings,
  scoreEntries,
  type Searchable,
} from './rank';
import { classifyAlternatives, MAX_CORRECTED_WORDS } from './spelling';
import { classifyByTerms, type TermClassifier } from './term-table';

export type GuideName = Pick<GuideView, 'project' | 'path' | 'title'>;

/** A shorter title doesn't name a guide. Many pages are called "Authentication", and they would bury the answer. */
const MIN_TITLE_WORDS = 3;

export const isLongEnoughToName = (titleKey: string): boolean => titleKey.split(' ').length >= MIN_TITLE_WORDS;

/** Whether a query is a guide's path, or its title if that is long enough to be a name. */
export function namesGuide({ text = '', titleKey = '' }: Query, { project, path, title }: GuideName): boolean {
  if (text === `${project}/${path}` || (text === path && path.includes('/'))) return true;
  return isLongEnoughToName(titleKey) && toTitleKey(title) === titleKey;
}

/** A list of guides that are read only on demand. A guide's position is its index in that list. */
export interface GuideCorpus {
  /** The length of each guide's text, by position. */
  readonly lengths: readonly number[];
  readonly findPostings: (groupCount: number, classify: TermClassifier) => readonly Postings[];
  readonly load: (position: number) => GuideView;
  readonly getName: (position: number) => GuideName;
  /** Lists the guides that may have the query's phrases, if there are too many to read them all. */
  readonly listPhraseCandidates?: () => Iterable<number>;
  /** How many guides to read in search of a phrase. */
  readonly maxReads?: number;
}

/** The statistics are those of all guides in the corpus. */
export interface GuideCandidates extends Pick<CorpusStats, 'entries' | 'length' | 'documentFrequencies'> {
  /** Each candidate, with how often it has each of the query's terms. */
  readonly termCounts: ReadonlyMap<GuideView, readonly number[]>;
  /** Set if guides that weren't read may have the query's phrases too. */
  readonly partial?: true | undefined;
  /** The other guides that the hub's model finds most similar to the query. */
  readonly related?: readonly GuideView[] | undefined;
}

/** @param findSimilarity returns undefined for a guide that has no vectors */
export function addSimilarities<C extends GuideCandidates>(
  candidates: C,
  findSimilarity: (guide: GuideView, index: number) => PageSimilarity | undefined,
  related: readonly GuideView[],
): C {
  const termCounts = [...candidates.termCounts].map(
    ([guide, counts], index) => [{ ...guide, similar: findSimilarity(guide, index) }, counts] as const,
  );
  return { ...candidates, termCounts: new Map(termCounts), related };
}

/** How many candidates to take beyond the limit. The final ranking includes entries, and differs a little. */
export const SPARE_CANDIDATES = 5;

function rank({ lengths }: GuideCorpus, postings: readonly Postings[], positions: Iterable<number>): number[] {
  const { scores } = scoreEntries(postings, lengths, EMPTY_CORPUS_STATS);
  return [...new Set(positions)].sort((a, b) => (scores[b] ?? 0) - (scores[a] ?? 0) || a - b);
}

/** Returns a function that says how often the guide at a position has the term. */
function createFrequencyLookup(postings: Postings): (position: number) => number {
  const counts = new Map<number | undefined, number | undefined>();
  for (let offset = 0; offset < postings.length; offset += 2) counts.set(postings[offset], postings[offset + 1]);
  return (position) => counts.get(position) ?? 0;
}

const countGuides = (postings: Postings): number => postings.length / 2;

/**
 * Selects in three rounds: the guides that match best, those whose title or path is the query, and those that match a
 * corrected or completed word.
 */
export function selectGuideCandidates(corpus: GuideCorpus, query: Query, limit = Infinity): GuideCandidates {
  const { terms, phrases, words = [] } = query;
  const selected = new Map<number, GuideView>();
  const { listPhraseCandidates = () => corpus.lengths.keys(), maxReads = Infinity } = corpus;

  const addBest = (ranked: readonly number[]): void => {
    let count = 0;
    for (const position of ranked.slice(0, maxReads)) {
      const guide = selected.get(position) ?? corpus.load(position);
      if (isTableOfContents(guide)) continue;
      if (phrases.length > 0 && !containsPhrases(`${guide.content}\n${getSearchLabels(guide)}`, phrases)) continue;
      selected.set(position, guide);
      if (++count >= limit + SPARE_CANDIDATES) return;
    }
  };

  const postings = corpus.findPostings(terms.length, classifyByTerms(terms));
  // A phrase can match parts of words, so a guide may match even if it contains none of the terms.
  const matches = rank(corpus, postings, phrases.length > 0 ? listPhraseCandidates() : postings.flatMap(listPositions));
  addBest(matches);

  // A long page can rank far below others that repeat its title's words, so look for it by name too. It has all of the
  // query's terms, so the guides with the rarest one are enough to check.
  const [rarestPostings = []] = postings.filter(({ length }) => length > 0).sort((a, b) => a.length - b.length);
  addBest(listPositions(rarestPostings).filter((position) => namesGuide(query, corpus.getName(position))));

  const isUnknown = (term: string): boolean => countGuides(postings[terms.indexOf(term)] ?? []) === 0;
  const unknownWords = words.filter(({ term }) => isUnknown(term)).slice(-MAX_CORRECTED_WORDS);
  const lastWords = selected.size < limit ? words.filter(({ isLast }) => isLast) : [];
  for (const word of new Set([...unknownWords, ...lastWords])) {
    const [alternatives = []] = corpus.findPostings(1, classifyAlternatives(word, unknownWords.includes(word)));
    addBest(rank(corpus, [alternatives, ...postings], listPositions(alternatives)));
  }

  const counters = postings.map(createFrequencyLookup);
  const isPartial = matches.length > maxReads && selected.size < limit;
  return {
    termCounts: new Map([...selected].map(([position, guide]) => [guide, counters.map((count) => count(position))])),
    entries: corpus.lengths.length,
    length: corpus.lengths.reduce((sum, length) => sum + length, 0),
    documentFrequencies: postings.map(countGuides),
    ...(isPartial && { partial: true }),
  };
}

/** Adds the guides to a corpus's statistics, so that their scores and those of its entries are comparable. */
export function addGuideStats(stats: CorpusStats, guides: GuideCandidates, { terms }: Query): CorpusStats {
  const { omitted = EMPTY_CORPUS_STATS, knownTerms = [], termCounts = [] } = stats;
  const candidates = [...guides.termCounts];
  const addFrequencies = (others: readonly number[]): number[] =>
    guides.documentFrequencies.map((frequency, index) => frequency + (others[index] ?? 0));
  const candidatesLength = candidates.reduce((sum, [guide]) => sum + getLength(guide), 0);

  return {
    ...stats,
    entries: stats.entries + guides.entries,
    length: stats.length + guides.length,
    documentFrequencies: addFrequencies(stats.documentFrequencies),
    knownTerms: new Set([...knownTerms, ...terms.filter((_, index) => guides.documentFrequencies[index] !== 0)]),
    termCounts: new Map<Searchable, readonly number[]>([...termCounts, ...candidates]),
    // The guides that aren't candidates.
    omitted: {
      entries: omitted.entries + guides.entries - candidates.length,
      length: omitted.length + guides.length - candidatesLength,
      documentFrequencies: addFrequencies(omitted.documentFrequencies).map(
        (frequency, index) => frequency - candidates.filter(([, counts]) => counts[index] !== 0).length,
      ),
    },
  };
}
