/** The search that people and agents ask for: entries and guides, ranked as one corpus. */
import { isGuideView } from '../../guides/guide';
import { addGuideStats } from '../../search/guide-candidates';
import { limitHits, type MixedHit } from '../../search/guide-hits';
import { orderResults } from '../../search/order-results';
import type { Query } from '../../search/query';
import { EMPTY_CORPUS_STATS, type Searchable } from '../../search/rank';
import { findMissingWords } from '../../search/weak-match';
import { allowsGuides, type EntryQuery } from '../../view/entry-query';
import type { EntryView } from '../../view/entry-view';
import type { CatalogSource } from './catalog-source';
import type { CheckoutGuides } from './checkout-guides';
import {
  type Candidates,
  findCandidates,
  requireUsableCache,
  type SearchOptions,
  toResultFilter,
} from './entry-search';

export interface MixedQuery extends EntryQuery {
  readonly isGuidesOnly?: boolean | undefined;
}

const NO_ENTRIES: Candidates = { entries: [], corpusStats: EMPTY_CORPUS_STATS, wasCacheSearched: false };

async function loadOwnGuides(source: CatalogSource, query: EntryQuery): Promise<CheckoutGuides | undefined> {
  const guides = allowsGuides(query) && query.source !== 'hub' ? await source.loadGuides() : undefined;
  return query.project === undefined || query.project === guides?.project ? guides : undefined;
}

/** @throws HubError if nothing matches and the cache is unusable */
export async function searchEntriesAndGuides(
  source: CatalogSource,
  text: Query,
  query: MixedQuery,
  options: SearchOptions,
): Promise<MixedHit<EntryView>[]> {
  const { limit = Infinity, isGuidesOnly = false } = query;
  const candidates = isGuidesOnly ? NO_ENTRIES : await findCandidates(source, [text], query, options);
  const ownGuides = await loadOwnGuides(source, query);
  const selection = ownGuides?.selectCandidates(text, limit);
  const guides = [...(selection?.termCounts.keys() ?? [])];
  const stats = selection ? addGuideStats(candidates.corpusStats, selection, text) : candidates.corpusStats;
  const entryFilter = toResultFilter(candidates, query, source.options.project);
  const filter = {
    ...entryFilter,
    isMatch: (result: Searchable) => isGuideView(result) || entryFilter.isMatch(result),
    limit: limit + guides.length,
    favorsOwnProject: true,
  };
  const hits = orderResults(text, [...candidates.entries, ...guides], filter, stats, options.meaning);
  if (hits.length === 0 && !isGuidesOnly) await requireUsableCache(source, query, candidates);
  const unreadNote = ownGuides?.describeUnread();
  if (unreadNote !== undefined && (hits.length === 0 || findMissingWords(hits) !== undefined)) source.warn(unreadNote);
  return limitHits(hits as MixedHit<EntryView>[], limit);
}
