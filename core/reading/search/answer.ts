/**
 * Turns a search's candidates into its results and notices. A catalog or the hub gathers the candidates, and the CLI,
 * both MCP servers, the editor and the web UI only present the answer, so they agree.
 */

import { type GuideView, isGuideView } from '../../documents/guides/guide';
import type { EntryReports } from '../../model/entry/entry-warnings';
import { getRuleEntryId } from '../../model/entry/rule-id';
import { type Correction, listCorrections } from '../../model/entry/search-corrections';
import { allowsGuides, createEntryTest, type Filterable, type MixedQuery } from '../view/entry-query';
import { abridgeCandidates } from './abridge';
import { raiseErrorPage } from './error-code';
import { countExpiredDrafts } from './expired-drafts';
import { addGuideStats, type GuideCandidates, SPARE_CANDIDATES } from './guide-candidates';
import { isGuideHit, listEntryHits, type MixedHit, type SearchResult, toResults } from './guide-hits';
import { FITTED_RESULTS, rankByHeadings } from './heading-fit';
import { type Meaning, rankByMeaning } from './meaning';
import { searchWithNewerVersions } from './newer-versions';
import { addPreferred, orderByPrecedence, type RankedEntry } from './precedence';
import type { Query } from './query';
import {
  type CorpusStats,
  EMPTY_CORPUS_STATS,
  type Hit,
  matchesFilter,
  type Searchable,
  type SearchFilter,
  toIdentifiedHit,
} from './rank';
import {
  addSuccessors,
  answerWithSuccessor,
  putReplacementsFirst,
  undoKeywordDiscount,
  undoMeaningDiscounts,
} from './replacements-first';
import { findMissingWords } from './weak-match';

export type Answerable = RankedEntry & Filterable & Pick<EntryReports, 'replaced_for'>;

export interface SearchRequest {
  readonly query: Query;
  /** Without a `limit`, the answer is short: it has only the few best results. */
  readonly filters: MixedQuery;
  /** The reader's project. A reader on the hub has none. */
  readonly project?: string | undefined;
  /** Puts that project first when two results fit about equally. */
  readonly favorsProject?: boolean | undefined;
  /**
   * By precedence, which is for agents, the project's own entries and the rules that it follows come before other
   * entries. A `limit` then counts only entries.
   */
  readonly order?: 'relevance' | 'precedence' | undefined;
}

/** What a search chooses from. It includes only what the reader may see. */
export interface SearchCandidates<E> {
  /** Those that fail the filters still count toward the weight of each term. */
  readonly entries: readonly E[];
  readonly corpusStats: CorpusStats;
  readonly guides?: readonly GuideCandidates[] | undefined;
  /** The entry whose number or ID the query is. */
  readonly identified?: E | undefined;
  readonly meaning?: Meaning | undefined;
}

interface SearchNotices {
  /** If all results match weakly, the words that the best one lacks. */
  readonly missingWords: readonly string[] | undefined;
  readonly corrections: readonly Correction[];
  /** The number of matches that were left out because they are expired drafts. */
  readonly expiredDrafts: number;
}

export interface SearchAnswer<E> {
  readonly results: readonly SearchResult<E>[];
  /** The best `limit` entries, including those whose places guides took. */
  readonly entries: readonly Hit<E>[];
  /** Whether a higher limit would give more results. */
  readonly hasMore: boolean;
  readonly notices: SearchNotices;
}

export const NO_ENTRIES: SearchCandidates<never> = { entries: [], corpusStats: EMPTY_CORPUS_STATS };

export const SHORT_ANSWER_RESULTS = 5;
/** A result with a smaller share of the best one's relevance is only padding. */
const MIN_RELEVANCE_SHARE = 0.4;
/** A person skips a weak result at a glance, so one strong match shouldn't hide the only others. */
const MIN_RESULTS_FOR_PEOPLE = 3;

/**
 * Returns how many matches to ask an index for. Every index adds spare ones, so this minimum supplies the results whose
 * headings are compared, and the limit doesn't affect the order.
 */
export const countWantedCandidates = ({ limit = 0 }: MixedQuery): number =>
  Math.max(limit + 1, FITTED_RESULTS - SPARE_CANDIDATES);

/** Whether the hub's guide is a copy of one in this checkout. An unconnected clone may go by another project name. */
const isCopy = ({ origin, path, content }: GuideView, guides: readonly GuideView[]): boolean =>
  origin !== undefined &&
  guides.some((own) => own.origin === undefined && own.path === path && own.content === content);

/** Ranks entries and guides as one corpus, by keywords and meaning. */
function rankMatches<E extends Answerable>(request: SearchRequest, candidates: SearchCandidates<E>): SearchResult<E>[] {
  const { query, filters, project, favorsProject } = request;
  const wholeSelections = allowsGuides(filters) ? (candidates.guides ?? []) : [];
  const selections = wholeSelections.map((selection) => abridgeCandidates(selection, query));
  const guides = selections.flatMap(({ termCounts }) => [...termCounts.keys()]);
  const stats = selections.reduce((sum, selection) => addGuideStats(sum, selection, query), candidates.corpusStats);
  const entries = filters.isGuidesOnly === true ? [] : candidates.entries;
  const matches = new Set<Searchable>(entries.filter(createEntryTest(filters, project)));
  const filter: SearchFilter = {
    isMatch: (result) => (isGuideView(result) ? !isCopy(result, guides) : matches.has(result)),
    includesSuperseded: true,
    // The guides take no entry's place, and one more result tells whether there are more.
    limit: Math.max(FITTED_RESULTS, filters.limit === undefined ? 0 : filters.limit + guides.length + 1),
    ownProject: project,
    favorsOwnProject: favorsProject,
  };

  const texts = [...entries, ...guides];
  const searchKeywords = (keywordFilter: SearchFilter) =>
    searchWithNewerVersions(query, texts, keywordFilter, stats) as MixedHit<E>[];
  const searchSuccessors = (successors: readonly (E | GuideView)[]) =>
    searchWithNewerVersions({ ...query, words: [] }, successors, filter, stats);
  const addReplacements = (hits: readonly Hit<E | GuideView>[]) =>
    putReplacementsFirst(addSuccessors(hits, texts, searchSuccessors, project), project) as MixedHit<E>[];
  const listAllowed = (): E[] => entries.filter((entry) => matchesFilter(entry, query.phrases, filter));

  const { meaning } = candidates;
  if (meaning === undefined) {
    const results = rankByHeadings(addReplacements(searchKeywords(filter)));
    return answerWithSuccessor(results, listAllowed, undoKeywordDiscount, project);
  }

  const keywordResults = rankByHeadings(searchKeywords({ ...filter, limit: Infinity }));
  const relatedGuides = selections.flatMap(({ related = [] }) => related);
  const hits = rankByMeaning<E | GuideView>(keywordResults, [...texts, ...relatedGuides], filter, meaning);
  const results = toResults(addReplacements(hits).map((hit) => ({ hit, score: hit.score })));
  return answerWithSuccessor(results, listAllowed, undoMeaningDiscounts, project);
}

/** Puts the entry whose number or ID the query is at the top, if it passes the filters. */
function putIdentifiedFirst<E extends Answerable>(
  ranked: readonly SearchResult<E>[],
  identified: E | undefined,
  { query, filters, project }: SearchRequest,
): readonly SearchResult<E>[] {
  if (identified === undefined || filters.isGuidesOnly === true) return ranked;
  if (!createEntryTest({ ...filters, includesDormant: true }, project)(identified)) return ranked;
  // A bare number is more often a word, such as 404.
  if (ranked.length > 0 && /^\d+$/.test(query.titleKey ?? '')) return ranked;
  const toKey = ({ origin = project, id }: E): string => `${origin}/${getRuleEntryId(id) ?? id}`;
  const others = ranked.filter((result) => isGuideHit(result) || toKey(result.entry) !== toKey(identified));
  const hit = toIdentifiedHit(identified);
  return [{ ...hit, relevance: hit.score }, ...others];
}

/** Cuts the ranking down to the results that are shown. A short answer leaves out those far below the best one. */
function selectResults<E extends Answerable>(
  ranked: readonly SearchResult<E>[],
  { filters: { limit }, order }: SearchRequest,
): readonly SearchResult<E>[] {
  const minRelevance = MIN_RELEVANCE_SHARE * (ranked.find(({ isNamed }) => isNamed !== true)?.relevance ?? 0);
  const good = ranked.filter(({ relevance, isNamed }) => isNamed === true || relevance >= minRelevance);
  if (order !== 'precedence') {
    if (limit !== undefined) return ranked.slice(0, limit);
    const shown = ranked.filter((result, index) => index < MIN_RESULTS_FOR_PEOPLE || good.includes(result));
    return shown.slice(0, SHORT_ANSWER_RESULTS);
  }

  if (limit === undefined) return orderByPrecedence(addPreferred(good, good, SHORT_ANSWER_RESULTS));
  const entries = ranked.filter((result) => !isGuideHit(result));
  const selected = new Set([...addPreferred(entries, good, limit), ...ranked.slice(0, limit).filter(isGuideHit)]);
  return orderByPrecedence(ranked.filter((result) => selected.has(result)));
}

export function answerSearch<E extends Answerable>(
  request: SearchRequest,
  candidates: SearchCandidates<E>,
): SearchAnswer<E> {
  const { query, filters, project } = request;
  const { limit = SHORT_ANSWER_RESULTS } = filters;
  const matches = raiseErrorPage(rankMatches(request, candidates), query.text ?? '', MIN_RESULTS_FOR_PEOPLE);
  const ranked = putIdentifiedFirst(matches, candidates.identified, request);
  const results = selectResults(ranked, request);
  return {
    results,
    entries: listEntryHits<E>(ranked).slice(0, limit),
    hasMore: ranked.length > results.length,
    notices: {
      missingWords: findMissingWords(ranked.slice(0, limit), results),
      corrections: listCorrections(results),
      expiredDrafts: countExpiredDrafts(query, candidates.entries, filters, project),
    },
  };
}
