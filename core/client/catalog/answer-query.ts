/**
 * Gathers the candidates for `Catalog.answer`, the search that people and agents ask for, and has them ranked. The
 * candidates are entries and guides (pages such as a README), from this machine and from the hub. A `Meaning` is the
 * result of the hub's semantic search for the query.
 */

import { onHubError } from '../../base/errors';
import { findIdentifiedEntry } from '../../machine/lookup/identified-entry';
import { getRuleEntryId } from '../../model/entry/rule-id';
import {
  answerSearch,
  countWantedCandidates,
  NO_ENTRIES,
  type SearchAnswer,
  type SearchRequest,
} from '../../reading/search/answer';
import { addExcludingFilters, widenIfEmpty } from '../../reading/search/excluding-filters';
import type { Meaning } from '../../reading/search/meaning';
import type { Query } from '../../reading/search/query';
import { allowsGuides, type MixedQuery } from '../../reading/view/entry-query';
import type { EntryView } from '../../reading/view/entry-view';
import type { CatalogSource } from './catalog-source';
import { findCandidates, requireUsableCache, type SearchOptions } from './entry-search';
import type { HubGuideSearch } from './hub-guides';
import { toEntrySource } from './lookup-source';

export interface AnswerOptions extends SearchOptions, Pick<SearchRequest, 'order'> {
  /** Adds other projects' guides. Without it, the query stays on this machine. */
  readonly hubGuides?: HubGuideSearch | undefined;
  /** Ignores the semantic search results that the hub sends along with those guides. */
  readonly isKeywordsOnly?: boolean | undefined;
}

/**
 * Finds the entry that the query identifies, as `#12` or `ADR-7` does. If the rules in effect are wanted, a rule's file
 * takes the place of its copy on the hub.
 */
async function findIdentified(
  source: CatalogSource,
  { text = '' }: Query,
  filters: MixedQuery,
  { rules }: AnswerOptions,
): Promise<EntryView | undefined> {
  const entry = await findIdentifiedEntry(toEntrySource(source), text);
  if (entry?.kind !== 'rule' || rules !== 'in effect') return entry;
  const { project } = source.options;
  const isSame = ({ id, origin = project }: EntryView): boolean =>
    getRuleEntryId(id) === getRuleEntryId(entry.id) && origin === (entry.origin ?? project);
  return (await source.loadRuleMerger(filters, rules))([entry]).find(isSame);
}

/**
 * Runs one search. It starts the request for the hub's guides, searches locally in the meantime, and then ranks both
 * together.
 * @throws HubError if nothing matches and the cache is unusable
 */
async function findAnswer(
  source: CatalogSource,
  query: Query,
  filters: MixedQuery,
  options: AnswerOptions,
): Promise<SearchAnswer<EntryView>> {
  const { hubGuides, order, isKeywordsOnly = false } = options;
  const limit = countWantedCandidates(filters);
  const checkout = allowsGuides(filters) ? await source.loadGuides() : undefined;
  const includesThisProject = filters.project === undefined || filters.project === checkout?.project;
  const wantsLocalGuides = filters.source !== 'hub' && includesThisProject;
  const localGuides = wantsLocalGuides ? checkout : undefined;

  const hasSimilarEntries = options.meaning !== undefined;
  if (allowsGuides(filters) && filters.source !== 'local')
    hubGuides?.start({ ...filters, limit }, checkout, hasSimilarEntries);
  if (hubGuides?.findsEntries === true) await hubGuides.finish(limit);

  const getMeaning = (): Meaning | undefined => (isKeywordsOnly ? undefined : (options.meaning ?? hubGuides?.meaning));
  const searchLocally = async () => {
    const identified = await findIdentified(source, query, filters, options);
    const findOptions = { ...options, meaning: getMeaning(), replies: { identified } };
    const found =
      filters.isGuidesOnly === true
        ? undefined
        : await findCandidates(source, [query], { ...filters, limit }, findOptions);
    return { found, identified, localMatches: localGuides?.selectCandidates(query, limit) };
  };
  // The request must end even if the local search fails.
  const { found, identified, localMatches } = await searchLocally().finally(() => hubGuides?.finish(limit));

  const localSelection =
    localMatches && localGuides?.addSemanticMatches(localMatches, hubGuides?.checkoutSimilarities ?? new Map());
  const guides = [localSelection ?? [], hubGuides?.listCandidates(query) ?? []].flat();
  const answer = answerSearch(
    { query, filters, project: source.options.project, favorsProject: true, order },
    { ...(found ?? NO_ENTRIES), guides, identified, meaning: getMeaning() },
  );

  const isEmpty = answer.results.length === 0;
  if (isEmpty && found !== undefined) await requireUsableCache(source, filters, found);
  const skippedWarning = localGuides?.describeSkipped();
  if (skippedWarning !== undefined && (isEmpty || answer.notices.missingWords !== undefined))
    source.warn(skippedWarning);
  return answer;
}

/**
 * Answers a query. An empty answer also names the filters that have emptied it.
 * @throws HubError if nothing matches and the cache is unusable
 */
export async function answerQuery(
  source: CatalogSource,
  query: Query,
  filters: MixedQuery,
  options: AnswerOptions,
): Promise<SearchAnswer<EntryView>> {
  const answer = await findAnswer(source, query, filters, options);
  const widerFilters = widenIfEmpty(answer, filters);
  if (widerFilters === undefined) return answer;

  // The second search only explains the first. It sends nothing to the hub, and must not fail a search with `--local`.
  const widened = await findAnswer(source, query, widerFilters, { rules: options.rules }).catch(
    onHubError(() => answer),
  );
  return addExcludingFilters(answer, widened, { filters, project: source.options.project });
}
