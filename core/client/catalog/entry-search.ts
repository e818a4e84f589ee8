/** Searches a project's local entries and its cache of entries from other projects. */

import { onHubError, HubError } from '../../base/errors';
import { addFoundCandidates } from '../../machine/cache-db/found-candidates';
import { selectSearchCandidates } from '../../machine/cache-db/queries';
import { ReplySearch } from '../../machine/cache-db/reply-search';
import { answerSearch, type SearchAnswer } from '../../reading/search/answer';
import type { Meaning } from '../../reading/search/meaning';
import type { Query } from '../../reading/search/query';
import { type CorpusStats, EMPTY_CORPUS_STATS, type EntryReplies } from '../../reading/search/rank';
import { toSearchFilter } from '../../reading/search/search-filter';
import { type EntryQuery, listActiveFilters, createEntryTest } from '../../reading/view/entry-query';
import type { EntryView } from '../../reading/view/entry-view';
import { type CandidateCounts, countReceivedTerms } from './candidate-counts';
import type { CatalogSource } from './catalog-source';
import { selectLocalCandidates } from './local-candidates';
import type { RuleMode } from './rule-entries';

export interface SearchOptions {
  /** What the hub's semantic search has found for the query. Without it, the search uses only keywords. */
  readonly meaning?: Meaning | undefined;
  readonly rules?: RuleMode | undefined;
}

interface CandidateOptions extends SearchOptions {
  /** Set to search replies too. `identified` is a result that needn't be among the candidates. */
  readonly replies?: { readonly identified: EntryView | undefined };
}

export interface Candidates {
  /** Not all of them pass the query's test. The others still count toward the weight of each term. */
  readonly entries: readonly EntryView[];
  readonly corpusStats: CorpusStats;
  readonly replies: ReadonlyMap<EntryView, EntryReplies> | undefined;
  readonly wasCacheSearched: boolean;
}

/** The filters that the cache applies itself. With any other, each of its matches may be among the best that remain. */
const INDEXED_FILTERS: readonly string[] = ['source', 'types', 'kind', 'project', 'since'];

/**
 * Extra local candidates to load. The term index doesn't know of flags and weak matches, which move an entry down in
 * the results.
 */
const SPARE_CANDIDATES = 15;

/** Loads the best matches for each of the texts. The statistics are those of the first. */
export async function findCandidates(
  source: CatalogSource,
  texts: readonly [Query, ...Query[]],
  query: EntryQuery,
  { meaning, rules, replies }: CandidateOptions = {},
): Promise<Candidates> {
  const { paths, project } = source.options;
  const { limit = Infinity } = query;
  const isIndexed = listActiveFilters(query).every((name) => INDEXED_FILTERS.includes(name));
  const filter = { ...toSearchFilter(query), limit: isIndexed ? limit : undefined };
  const mergeRules = await source.loadRuleMerger(query, rules);

  return source.read(query, (snapshot) => {
    const { sql, entryReader } = snapshot;
    const view = { ...snapshot.view, archivedProjects: entryReader.getArchivedProjects() };
    const includesThisProject = query.project === undefined || query.project === project;
    const localEntries = includesThisProject ? snapshot.localEntries : [];
    const replySearch =
      replies !== undefined && sql !== undefined
        ? ReplySearch.run(sql, entryReader.shared, texts[0], filter)
        : undefined;
    const found = [...(meaning?.similar.entries ?? []), ...(replySearch?.listMatchedVersions() ?? [])];
    const local = selectLocalCandidates({ ...snapshot, localEntries }, paths, {
      queries: texts,
      maxCandidates: limit + SPARE_CANDIDATES,
      isMatch: createEntryTest(query, project),
      foundSequences: new Set(found.map(({ sequence }) => sequence)),
    });

    const wasCacheSearched = sql !== undefined && query.source !== 'local';
    const selections = wasCacheSearched
      ? texts.map((text) => selectSearchCandidates(sql, text, filter, view, local.countMatches))
      : [];
    const matches = new Map(selections.flatMap(({ candidates }) => candidates).map((row) => [row.entry.sequence, row]));
    const rows = wasCacheSearched ? addFoundCandidates(sql, [...matches.values()], found, view) : [];

    const matchedWords = texts[0].words?.filter(({ term }) => local.countMatches(term, 1) > 0);
    const cacheStats = selections[0]?.corpusStats ?? {
      ...EMPTY_CORPUS_STATS,
      knownTerms: new Set(matchedWords?.map(({ term }) => term)),
    };

    const allRows = entryReader.inCheckout.addRelated(rows);
    const received = snapshot.describeReceived(allRows);
    const countTerms = (): CandidateCounts =>
      new Map([
        ...local.countTerms(),
        ...(wasCacheSearched ? countReceivedTerms(sql, allRows, received, texts[0].terms) : []),
      ]);
    const entries = mergeRules([...local.entries, ...received]);
    return {
      entries,
      replies: replySearch?.describe([...entries, replies?.identified], project),
      // A caller with several texts ranks in its own way.
      corpusStats: { ...cacheStats, omitted: local.omitted, ...(texts.length === 1 && { termCounts: countTerms() }) },
      wasCacheSearched,
    };
  });
}

/** @throws HubError if a search had to do without a cache that cannot be opened */
export async function requireUsableCache(
  source: CatalogSource,
  query: EntryQuery,
  { wasCacheSearched }: Candidates,
): Promise<void> {
  if (query.source === 'local' || wasCacheSearched) return;
  const cache = await source.findCache().catch(onHubError(() => undefined));
  await cache?.entries.progress().catch(
    onHubError((cause) => {
      throw new HubError(cause.code, `Cannot search entries from other projects. ${cause.message}`, { cause });
    }),
  );
}

/** @throws HubError if nothing matches and the cache is unusable, since an empty result would be misleading */
export async function searchEntries(
  source: CatalogSource,
  text: Query,
  query: EntryQuery,
  options: SearchOptions,
): Promise<SearchAnswer<EntryView>> {
  const candidates = await findCandidates(source, [text], query, options);
  const filters = { ...query, limit: query.limit ?? Infinity };
  const answer = answerSearch({ query: text, filters, project: source.options.project }, candidates);
  if (answer.results.length === 0) await requireUsableCache(source, query, candidates);
  return answer;
}
