/** Scores entries with BM25, then selects and orders the results. Loads only as many entries as needed. */

import { isGuideView, isPlaceholderPage } from '../../documents/guides/guide';
import { type EntryType, type Flag, getTitle } from '../../model/entry/entry';
import { type EntryKind, getEntryKind } from '../../model/entry/entry-kind';
import type { Note } from '../../model/entry/notes';
import { isLeftBehind, type ShareFields } from '../../model/entry/share-notes';
import { getStage, type LifecycleFields, type Stage } from '../../model/entry/stage';
import { findQuestionsLine } from '../../model/fields/markers';
import type { DeclaredStage } from '../../model/fields/status';
import type { Abridgment, GuideFacts } from '../../model/protocol/guide-search';
import { containsPhrases } from './field-labels';
import type { Keyword, TermFinder } from './query';
import type { Alternative } from './spelling';

/** The fields of an entry or a guide that search uses. */
export interface Searchable extends ShareFields, LifecycleFields {
  readonly id: string;
  readonly type: EntryType | 'guide';
  readonly supersedes?: string | undefined;
  /** The first line is the title. */
  readonly content: string;
  readonly abridged?: Abridgment | undefined;
  readonly facts?: GuideFacts | undefined;
  /** The source project. Absent for local entries. */
  readonly origin?: string | undefined;
  /** A date or timestamp that starts with `YYYY-MM-DD`. */
  readonly date?: string | undefined;
  readonly section?: string | undefined;
  readonly tags?: readonly string[];
  /** The ID of the newest version. */
  readonly superseded_by?: string | undefined;
  /** The cached status, if known. See `getDeclaredStage`. */
  readonly declaredStage?: DeclaredStage | undefined;
  /** Set if a user flagged the entry as outdated or wrong. */
  readonly flag?: Flag | undefined;
}

export interface SearchableEntry extends Searchable {
  readonly type: EntryType;
}

export const isEntry = (result: Searchable): result is SearchableEntry => result.type !== 'guide';

export interface SearchFilter {
  readonly types?: readonly EntryType[] | undefined;
  /** Unlike `types`, this tells rules from conventions. */
  readonly kind?: EntryKind | undefined;
  readonly project?: string | undefined;
  /** The project of the entries that have no origin. */
  readonly ownProject?: string | undefined;
  /** Puts that project first when two results fit about equally. */
  readonly favorsOwnProject?: boolean | undefined;
  /** Limits results to these projects. */
  readonly origins?: ReadonlySet<string> | undefined;
  /** Limits results to this date (`YYYY-MM-DD`) or later. */
  readonly since?: string | undefined;
  readonly until?: string | undefined;
  /** Include superseded versions, which rank lower. */
  readonly includesSuperseded?: boolean | undefined;
  /** Any further test that a result must pass. */
  readonly isMatch?: ((entry: Searchable) => boolean) | undefined;
  readonly limit?: number | undefined;
  /**
   * The minimum fraction of the query's weight that a strong match has, from 0 to 1. The default suits ordinary
   * queries.
   */
  readonly minMatchFraction?: number | undefined;
}

/** What a result's excerpts are chosen from. Most results show only a title, so that work is left to their reader. */
export interface Match {
  /** The text that matched: the entry's, or that of a newer version. */
  readonly content: string;
  readonly isDraft?: boolean | undefined;
  /** The reply that matched, if it has a term that the text lacks. */
  readonly reply?: Note | undefined;
  /** The whole query, which may be a heading. */
  readonly queryText?: string | undefined;
  readonly keywords: readonly Keyword[];
  readonly isSynonymList?: boolean | undefined;
  readonly phrases: readonly RegExp[];
  /** How rare each term is that was searched for. */
  readonly weights: ReadonlyMap<string, number>;
  /** Those of the terms that no entry or guide has. */
  readonly unknownTerms?: ReadonlySet<string> | undefined;
  readonly findTerms: TermFinder;
}

/** The replies that came after an entry's text, and may have overtaken it. */
export interface NewerReplies {
  readonly count: number;
  readonly newest: Note;
}

/** What a search knows of an entry's replies. */
export interface EntryReplies {
  readonly matching: readonly Note[];
  readonly newer: NewerReplies | undefined;
}

export interface Hit<E> {
  readonly entry: E;
  /** The relevance score. Scores are comparable only within one result set. */
  readonly score: number;
  /** The part of `score` that comes from the words as they were typed. Absent if that is the whole score. */
  readonly keywordScore?: number | undefined;
  /** How the entry was found, if it contains none of the words as they were typed. */
  readonly via?: 'prefix' | 'spelling' | 'meaning' | undefined;
  /** The completed or respelled words that the entry matches. */
  readonly corrections?: readonly Alternative[] | undefined;
  /** Set if the query is the entry's title or has its number. */
  readonly isNamed?: boolean | undefined;
  /** Set if the query is the entry's ID, or its number on the hub. */
  readonly isIdentified?: boolean | undefined;
  /** The query's terms that it has. */
  readonly terms?: readonly string[] | undefined;
  readonly newerReplies?: NewerReplies | undefined;
  readonly match: Match;
}

export const NO_KEYWORDS: Omit<Match, 'content'> = {
  keywords: [],
  phrases: [],
  weights: new Map(),
  findTerms: () => [],
};

/** It is above every score that the ranking gives. */
const IDENTIFIED_SCORE = 1_000_000;

export const toIdentifiedHit = <E extends Searchable>(entry: E): Hit<E> => ({
  entry,
  score: IDENTIFIED_SCORE,
  isNamed: true,
  isIdentified: true,
  match: { ...NO_KEYWORDS, content: entry.content },
});

export const getLength = ({ content, abridged }: Searchable): number => abridged?.length ?? content.length;

export interface Candidate {
  readonly entryIndex: number;
  readonly score: number;
  /** Whether it comes after all other candidates, whatever its score. */
  readonly isLast?: boolean | undefined;
}

/** Whether a result comes after all others, whatever its score: an archived entry, or a page with only a title. */
export const comesLast = (result: Searchable): boolean =>
  isGuideView(result) ? isPlaceholderPage(result) : result.archived === true;

/** Results are filled in rounds of this many hits, and each project has a quota in each round. */
const HITS_PER_ROUND = 10;
/** The maximum number of hits per project in each round, so that a busy project doesn't crowd out the rest. */
const MAX_HITS_PER_PROJECT = 7;
export const MAX_PROJECT_SHARE = MAX_HITS_PER_PROJECT / HITS_PER_ROUND;
/** Spreads equally good hits across projects. A larger discount would hide the one project that knows the subject. */
const REPEAT_PROJECT_DISCOUNT = 0.999;
/** Entries that aren't current are still useful, but rank lower. Many teams never mark a proposal as accepted. */
const STAGE_DISCOUNTS = { current: 1, proposed: 0.9, obsolete: 0.7, draft: 0.5 } as const;
export const OBSOLETE_DISCOUNT = STAGE_DISCOUNTS.obsolete;
/** For an entry that is flagged or archived, or whose file is behind. */
const DOUBT_DISCOUNT = 0.5;

const getGuideStage = ({ facts }: Searchable): Stage => (facts?.deprecated ? 'obsolete' : 'current');

const getDiscount = (entry: Searchable): number =>
  entry.flag !== undefined || entry.archived === true || isLeftBehind(entry)
    ? DOUBT_DISCOUNT
    : STAGE_DISCOUNTS[isEntry(entry) ? getStage(entry) : getGuideStage(entry)];

const OWN_PROJECT_FACTOR = 1.5;
/** An organization has many more guides than decisions, and most are about one project's details. */
const OTHER_GUIDE_FACTOR = 0.8;

/** Whether a result is from the reader's project, and the search favors that. */
export const isFavored = (
  { origin }: Pick<Searchable, 'origin'>,
  { ownProject, favorsOwnProject }: SearchFilter,
): boolean => favorsOwnProject === true && (origin === undefined || origin === ownProject);

/** Returns what a result's keyword score is multiplied by, for the project that it comes from. */
export function getProjectFactor({ origin, type }: Pick<Searchable, 'origin' | 'type'>, filter: SearchFilter): number {
  if (isFavored({ origin }, filter)) return OWN_PROJECT_FACTOR;
  return type === 'guide' ? OTHER_GUIDE_FACTOR : 1;
}

/** Returns the searchable text outside an entry's content: its project, section and tags. */
export const getSearchLabels = ({
  origin = '',
  section = '',
  tags = [],
}: Pick<Searchable, 'origin' | 'section' | 'tags'>): string => [origin, section, ...tags].join(' ');

export function matchesFilter(entry: Searchable, phrases: readonly RegExp[], filter: SearchFilter): boolean {
  const { types, kind, project, origins, since, includesSuperseded = false } = filter;
  if (filter.isMatch !== undefined && !filter.isMatch(entry)) return false;
  if (types !== undefined && !types.some((type) => type === entry.type)) return false;
  if (kind !== undefined && (!isEntry(entry) || getEntryKind(entry) !== kind)) return false;
  if (project !== undefined && entry.origin !== project) return false;
  if (origins !== undefined && !origins.has(entry.origin ?? '')) return false;
  if (since !== undefined && (entry.date ?? '') < since) return false;
  if (!includesSuperseded && entry.superseded_by !== undefined) return false;
  return phrases.length === 0 || containsPhrases(`${entry.content}\n${getSearchLabels(entry)}`, phrases);
}

interface LoadedEntry<E> extends Candidate {
  readonly entry: E;
}

/** A queue of one project's entries that have the same discount, highest score first. */
interface ProjectQueue<E> {
  readonly origin: string | undefined;
  readonly entries: LoadedEntry<E>[];
  /** The number of entries already returned. */
  returnedCount: number;
}

interface QueuedEntry<E> extends LoadedEntry<E> {
  readonly queue: ProjectQueue<E>;
}

/** Returns the best eligible entry. `roundHitCounts` has each project's hit count in the current round. */
function findNextEntry<E>(
  queues: Iterable<ProjectQueue<E>>,
  roundHitCounts: ReadonlyMap<string | undefined, number>,
): QueuedEntry<E> | undefined {
  let bestEntry: QueuedEntry<E> | undefined;
  for (const queue of queues) {
    const projectHitCount = roundHitCounts.get(queue.origin) ?? 0;
    const firstEntry = queue.entries[queue.returnedCount];
    if (firstEntry === undefined || projectHitCount >= MAX_HITS_PER_PROJECT) continue;
    const score = firstEntry.score * REPEAT_PROJECT_DISCOUNT ** projectHitCount;
    if (score > (bestEntry?.score ?? -1)) bestEntry = { ...firstEntry, queue, score };
  }
  return bestEntry;
}

/**
 * Yields entries in rank order. Entries are loaded lazily and queued per project, so if one project has a very large
 * number of matches, the only extra cost is loading them.
 */
function* iterateByRank<E extends Searchable>(
  candidates: readonly Candidate[],
  loadEntry: (entryIndex: number) => E | undefined,
): Generator<LoadedEntry<E>> {
  const unloadedCandidates = candidates.toSorted((a, b) => a.score - b.score || b.entryIndex - a.entryIndex);
  const queues = new Map<string, ProjectQueue<E>>();
  const roundHitCounts = new Map<string | undefined, number>();
  let hitCount = 0;

  for (;;) {
    const nextEntry = findNextEntry(queues.values(), roundHitCounts);
    const bestUnloadedCandidate = unloadedCandidates.at(-1);
    // A discount only lowers a score, so a queued entry can be yielded once no unloaded candidate scores higher.
    if (bestUnloadedCandidate !== undefined && bestUnloadedCandidate.score > (nextEntry?.score ?? -1)) {
      unloadedCandidates.pop();
      const entry = loadEntry(bestUnloadedCandidate.entryIndex);
      if (entry === undefined) continue;

      const discount = getDiscount(entry);
      const key = `${discount} ${entry.origin ?? ''}`;
      const queue = queues.get(key) ?? { origin: entry.origin, entries: [], returnedCount: 0 };
      queues.set(key, queue);
      const { entryIndex, score } = bestUnloadedCandidate;
      queue.entries.push({ entry, entryIndex, score: score * discount });
    } else if (nextEntry !== undefined) {
      yield nextEntry;
      nextEntry.queue.returnedCount++;
      roundHitCounts.set(nextEntry.queue.origin, (roundHitCounts.get(nextEntry.queue.origin) ?? 0) + 1);
      if (++hitCount % HITS_PER_ROUND === 0) roundHitCounts.clear();
    } else if (roundHitCounts.size > 0) {
      // All remaining projects have reached their quota, so start the next round.
      roundHitCounts.clear();
    } else return;
  }
}

/**
 * Returns the best entries in order.
 * @param loadEntry called for only as many candidates as are needed to fill the results
 */
export function rankCandidates<E extends Searchable>(
  candidates: readonly Candidate[],
  loadEntry: (entryIndex: number) => E | undefined,
  limit: number,
): LoadedEntry<E>[] {
  const rankedEntries: LoadedEntry<E>[] = [];
  for (const isLastGroup of [false, true]) {
    if (rankedEntries.length >= limit) break;
    const group = candidates.filter(({ isLast = false }) => isLast === isLastGroup);
    // Callers merge result lists by score, so scores must not rise again.
    const maxScore = rankedEntries.at(-1)?.score ?? Infinity;
    for (const rankedEntry of iterateByRank(group, loadEntry)) {
      rankedEntries.push({ ...rankedEntry, score: Math.min(rankedEntry.score, maxScore) });
      if (rankedEntries.length >= limit) break;
    }
  }
  return rankedEntries;
}

/** BM25 term frequency saturation: how quickly repeated words stop adding to a score. */
const BM25_K1 = 2;
/**
 * BM25 length normalization: how much a text's length lowers its score. A long record mentions many things in passing.
 */
const BM25_B = 0.9;
/** The minimum corpus size assumed for term weights, because a small corpus says little about which words are rare. */
const MIN_CORPUS_SIZE = 1_000;
/** Words in an entry's title and search questions count twice. */
export const HEADLINE_BOOST = 2;

/** Splits content into its boosted part (the title and search questions) and the rest. */
export function splitSearchFields(content: string): readonly [headline: string, body: string] {
  const title = getTitle(content);
  const body = content.slice(title.length);
  const questions = findQuestionsLine(body);
  return questions === undefined ? [title, body] : [`${title}\n${questions}`, body.replace(questions, '')];
}

/** A term's postings, as flat pairs of entry index and term frequency. */
export type Postings = readonly number[];

export const listPositions = (postings: Postings): number[] => postings.filter((_, offset) => offset % 2 === 0);

/**
 * Describes the local entries and guides that were left out of a search's candidates, so that this changes no score.
 */
export interface OmittedStats {
  readonly entries: number;
  readonly length: number;
  readonly documentFrequencies: readonly number[];
}

/** Statistics that determine how rare a term is, including entries that aren't being scored. */
export interface CorpusStats {
  readonly entries: number;
  /** The total length in characters. */
  readonly length: number;
  /** The document frequency of each term, including scored entries. */
  readonly documentFrequencies: readonly number[];
  /** The terms of the query's words that occur in an entry that could be a result. */
  readonly knownTerms?: ReadonlySet<string>;
  /** The document frequencies of the terms that an unfinished or mistyped word may mean. */
  readonly alternativeFrequencies?: ReadonlyMap<string, number>;
  /** How often a candidate has each of the query's terms, if an index knows. Its text then needn't be read. */
  readonly termCounts?: ReadonlyMap<Searchable, readonly number[]>;
  readonly omitted?: OmittedStats | undefined;
}

export const EMPTY_CORPUS_STATS: CorpusStats = { entries: 0, length: 0, documentFrequencies: [] };

/**
 * Returns a term's inverse document frequency, which is higher for a rarer term.
 * @param documentFrequency how many of the `entryCount` entries contain the term
 */
export function computeTermWeight(documentFrequency: number, entryCount: number): number {
  const corpusSize = Math.max(entryCount, MIN_CORPUS_SIZE);
  return Math.log(1 + (corpusSize - documentFrequency + 0.5) / (documentFrequency + 0.5));
}

/**
 * Returns a term's weight.
 * @param matchCount how many of the scored entries, of which there are `scoredCount`, have it
 */
export function weighTerm(termIndex: number, matchCount: number, scoredCount: number, stats: CorpusStats) {
  const { omitted = EMPTY_CORPUS_STATS } = stats;
  const listedFrequency = matchCount + (omitted.documentFrequencies[termIndex] ?? 0);
  const documentFrequency = Math.max(listedFrequency, stats.documentFrequencies[termIndex] ?? 0);
  const weight = computeTermWeight(documentFrequency, Math.max(scoredCount + omitted.entries, stats.entries));
  return { weight, documentFrequency };
}

export interface Scores {
  /** The score of each entry, by index. */
  readonly scores: Float64Array;
  /** The total weight of the terms that each entry contains. */
  readonly matchedWeights: Float64Array;
  /** The total weight of the terms that any entry contains. */
  readonly queryWeight: number;
  readonly termWeights: readonly number[];
  readonly documentFrequencies: readonly number[];
}

/** @param entryLengths the length of each entry, by index */
export function scoreEntries(
  termPostings: readonly Postings[],
  entryLengths: readonly number[],
  corpusStats: CorpusStats,
): Scores {
  const { omitted = EMPTY_CORPUS_STATS } = corpusStats;
  const listedCount = entryLengths.length + omitted.entries;
  const totalLength = entryLengths.reduce((sum, length) => sum + length, omitted.length);
  const averageLength =
    corpusStats.entries > listedCount ? corpusStats.length / corpusStats.entries : totalLength / listedCount;

  const scores = new Float64Array(entryLengths.length);
  const matchedWeights = new Float64Array(entryLengths.length);
  const termWeights: number[] = [];
  const documentFrequencies: number[] = [];
  let queryWeight = 0;
  for (const [termIndex, postings] of termPostings.entries()) {
    const { weight, documentFrequency } = weighTerm(termIndex, postings.length / 2, entryLengths.length, corpusStats);
    termWeights.push(weight);
    documentFrequencies.push(documentFrequency);
    // Ignore terms that no entry contains. Agents often add synonyms that the team doesn't use.
    if (documentFrequency > 0) queryWeight += weight;

    for (let offset = 0; offset < postings.length; offset += 2) {
      const entryIndex = postings[offset] ?? 0;
      const termFrequency = postings[offset + 1] ?? 0;
      const relativeLength = (entryLengths[entryIndex] ?? 0) / averageLength;
      scores[entryIndex] =
        (scores[entryIndex] ?? 0) +
        (weight * termFrequency * (BM25_K1 + 1)) / (termFrequency + BM25_K1 * (1 - BM25_B + BM25_B * relativeLength));
      matchedWeights[entryIndex] = (matchedWeights[entryIndex] ?? 0) + weight;
    }
  }
  return { scores, matchedWeights, queryWeight, termWeights, documentFrequencies };
}
