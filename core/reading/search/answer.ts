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
  type EntryReplies,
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
import { addReplyHits, searchReplies } from './reply-hits';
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
  readonly replies?: ReadonlyMap<E, EntryReplies> | undefined;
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
  /** If there are no results, the filters that leave out what matches. See `addExcludingFilters`. */
  readonly excludingFilters?: readonly string[];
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
 * Returns how many matches to ask an index for: one more than the limit, which tells whether there are more.
 *
 * The best `FITTED_RESULTS` matches are ranked again by their headings, so even a small limit must fetch that many.
 * Otherwise, the limit would change the order. An index adds `SPARE_CANDIDATES` by itself, so those are subtracted.
 */
export const countWantedCandidates = ({ limit = 0 }: MixedQuery): number =>
  Math.max(limit + 1, FITTED_RESULTS - SPARE_CANDIDATES);

/** Whether the hub's guide is a copy of one in this checkout. An unconnected clone may go by another project name. */
const isCopy = ({ origin, path, content }: GuideView, guides: readonly GuideView[]): boolean =>
  origin !== undefined &&
  guides.some((local) => local.origin === undefined && local.path === path && local.content === content);

/** What the stages of a ranking work on. */
interface Corpus<E> {
  readonly query: Query;
  readonly project: string | undefined;
  readonly entries: readonly E[];
  /** The entries and the guides, which are ranked together. */
  readonly texts: readonly (E | GuideView)[];
  /** The guides, as each source has selected them. */
  readonly selections: readonly GuideCandidates[];
  readonly replies: ReadonlyMap<E, EntryReplies>;
  readonly stats: CorpusStats;
  readonly filter: SearchFilter;
}

/** Joins the entries and the guides into one corpus, so that their scores are comparable. */
function buildCorpus<E extends Answerable>(request: SearchRequest, candidates: SearchCandidates<E>): Corpus<E> {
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
  const { replies = new Map<E, EntryReplies>() } = candidates;
  return { query, project, entries, texts: [...entries, ...guides], selections, replies, stats, filter };
}

/** An entry also matches by its replies, and by its newer version, which is a teammate's or a draft edit of it. */
function findKeywordHits<E extends Answerable>(
  { query, texts, replies, stats }: Corpus<E>,
  filter: SearchFilter,
): MixedHit<E>[] {
  const replyHits = searchReplies(query, replies, filter, stats);
  // A word that only a reply has isn't a typo.
  const knownTerms = new Set([...(stats.knownTerms ?? []), ...replyHits.flatMap(({ terms = [] }) => terms)]);
  const hits = searchWithNewerVersions(query, texts, filter, { ...stats, knownTerms });
  return addReplyHits<E | GuideView>(hits, replyHits) as MixedHit<E>[];
}

/** Adds the hits' successors that match at all, and moves each successor or replacement above what it replaces. */
function addReplacements<E extends Answerable>(
  { query, project, texts, stats, filter }: Corpus<E>,
  hits: readonly Hit<E | GuideView>[],
): MixedHit<E>[] {
  const searchSuccessors = (successors: readonly (E | GuideView)[]) =>
    searchWithNewerVersions({ ...query, words: [] }, successors, filter, stats);
  const withSuccessors = addSuccessors(hits, texts, searchSuccessors, project);
  return putReplacementsFirst(withSuccessors, project) as MixedHit<E>[];
}

/** Lists the entries that pass the filters and have the query's phrases, even if they have none of its other words. */
const listAllowedEntries = <E extends Answerable>({ entries, query, filter }: Corpus<E>): E[] =>
  entries.filter((entry) => matchesFilter(entry, query.phrases, filter));

function rankByKeywords<E extends Answerable>(corpus: Corpus<E>): SearchResult<E>[] {
  const hits = findKeywordHits(corpus, corpus.filter);
  const results = rankByHeadings(addReplacements(corpus, hits));
  return answerWithSuccessor(results, () => listAllowedEntries(corpus), undoKeywordDiscount, corpus.project);
}

function rankByKeywordsAndMeaning<E extends Answerable>(corpus: Corpus<E>, meaning: Meaning): SearchResult<E>[] {
  const { project, texts, selections, filter } = corpus;
  // `rankByMeaning` needs every keyword match, so the limit doesn't apply yet.
  const keywordResults = rankByHeadings(findKeywordHits(corpus, { ...filter, limit: Infinity }));
  const relatedGuides = selections.flatMap(({ related = [] }) => related);
  const hits = rankByMeaning<E | GuideView>(keywordResults, [...texts, ...relatedGuides], filter, meaning);

  const results = toResults(addReplacements(corpus, hits).map((hit) => ({ hit, score: hit.score })));
  return answerWithSuccessor(results, () => listAllowedEntries(corpus), undoMeaningDiscounts, project);
}

/**
 * Ranks entries and guides together, in these stages:
 *
 * 1. Find the keyword matches.
 * 2. Move up the guides whose headings fit the query. Without a model, this comes after stage 4.
 * 3. With a model, rank again by keywords and meaning together.
 * 4. Put what has replaced an entry above it. A "successor" has made the entry obsolete. Another project's
 *    "replacement" applies only in that project, and the entry still applies in its own.
 * 5. If an entry has lost the first place only because it is obsolete, put its successor first.
 */
function rankMatches<E extends Answerable>(request: SearchRequest, candidates: SearchCandidates<E>): SearchResult<E>[] {
  const corpus = buildCorpus(request, candidates);
  const { meaning } = candidates;
  return meaning === undefined ? rankByKeywords(corpus) : rankByKeywordsAndMeaning(corpus, meaning);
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
  const identify = ({ origin = project, id }: E): string => `${origin}/${getRuleEntryId(id) ?? id}`;
  const others = ranked.filter((result) => isGuideHit(result) || identify(result.entry) !== identify(identified));
  const hit = toIdentifiedHit(identified);
  return [{ ...hit, relevance: hit.score }, ...others];
}

/**
 * Cuts the ranking down to the results that are shown. A result is "good" if the query names it, or if it isn't far
 * below the best one. What is shown depends on the order, and on whether there is a limit.
 */
function selectResults<E extends Answerable>(
  ranked: readonly SearchResult<E>[],
  { filters: { limit }, order }: SearchRequest,
): readonly SearchResult<E>[] {
  const minRelevance = MIN_RELEVANCE_SHARE * (ranked.find(({ isNamed }) => isNamed !== true)?.relevance ?? 0);
  const good = ranked.filter(({ relevance, isNamed }) => isNamed === true || relevance >= minRelevance);

  // People get the first `limit` results. Without a limit, they get the first few, and then only good ones.
  if (order !== 'precedence') {
    if (limit !== undefined) return ranked.slice(0, limit);
    const shown = ranked.filter((result, index) => index < MIN_RESULTS_FOR_PEOPLE || good.includes(result));
    return shown.slice(0, SHORT_ANSWER_RESULTS);
  }

  // Without a limit, agents get only good results. `addPreferred` takes the results to choose from, and then those
  // that may displace better ones if they have precedence. Here, both are the good ones.
  if (limit === undefined) return orderByPrecedence(addPreferred(good, good, SHORT_ANSWER_RESULTS));

  // With a limit, agents get that many entries, and also the guides that are among the first `limit` results.
  const entries = ranked.filter((result) => !isGuideHit(result));
  const guides = ranked.slice(0, limit).filter(isGuideHit);
  const selected = new Set([...addPreferred(entries, good, limit), ...guides]);
  return orderByPrecedence(ranked.filter((result) => selected.has(result)));
}

export function answerSearch<E extends Answerable>(
  request: SearchRequest,
  candidates: SearchCandidates<E>,
): SearchAnswer<E> {
  const { query, filters, project } = request;
  const { limit = SHORT_ANSWER_RESULTS } = filters;

  const matches = rankMatches(request, candidates);
  // If the query has an error code, such as `E1042`, the one guide about it moves up among the first results.
  const withErrorPage = raiseErrorPage(matches, query.text ?? '', MIN_RESULTS_FOR_PEOPLE);
  const ranked = putIdentifiedFirst(withErrorPage, candidates.identified, request).map((result) =>
    isGuideHit(result) ? result : { ...result, newerReplies: candidates.replies?.get(result.entry)?.newer },
  );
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
