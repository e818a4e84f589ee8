/** The search that people and agents ask for: entries and guides, ranked as one corpus. */
import { type GuideView, isGuideView } from '../../guides/guide';
import type { MixedHit } from '../../search/guide-hits';
import type { Query } from '../../search/query';
import { EMPTY_CORPUS_STATS, type Searchable } from '../../search/rank';
import { rankWithGuides } from '../../search/rank-with-guides';
import { findMissingWords } from '../../search/weak-match';
import { allowsGuides, type MixedQuery } from '../../view/entry-query';
import type { EntryView } from '../../view/entry-view';
import type { CatalogSource } from './catalog-source';
import {
  type Candidates,
  findCandidates,
  requireUsableCache,
  type SearchOptions,
  toResultFilter,
} from './entry-search';
import type { HubGuideSearch } from './hub-guides';
import { countExpiredDrafts } from '../../search/expired-drafts';

export interface MixedOptions extends SearchOptions {
  /** Adds other projects' guides. Without it, the query stays on this machine. */
  readonly hubGuides?: HubGuideSearch | undefined;
  /** Receives the number of matches that were left out because they are expired drafts. */
  readonly onExpiredDrafts?: (count: number) => void;
}

const NO_ENTRIES: Candidates = { entries: [], corpusStats: EMPTY_CORPUS_STATS, wasCacheSearched: false };

/** @throws HubError if nothing matches and the cache is unusable */
export async function searchEntriesAndGuides(
  source: CatalogSource,
  text: Query,
  query: MixedQuery,
  options: MixedOptions,
): Promise<MixedHit<EntryView>[]> {
  const { limit = Infinity, isGuidesOnly = false } = query;
  const checkout = allowsGuides(query) ? await source.loadGuides() : undefined;
  const isOwnWanted = query.source !== 'hub' && (query.project === undefined || query.project === checkout?.project);
  const ownGuides = isOwnWanted ? checkout : undefined;
  if (allowsGuides(query) && query.source !== 'local') options.hubGuides?.start(query, checkout);
  const searchLocally = async () => ({
    candidates: isGuidesOnly ? NO_ENTRIES : await findCandidates(source, [text], query, options),
    ownSelection: ownGuides?.selectCandidates(text, limit) ?? [],
  });
  // The request must end even if the local search fails.
  const { candidates, ownSelection } = await searchLocally().finally(() => options.hubGuides?.finish(limit));
  const selections = [ownSelection, options.hubGuides?.listCandidates(text) ?? []].flat();
  const guides = selections.flatMap(({ termCounts }) => [...termCounts.keys()]);
  // The hub can't tell which project a clone is if it isn't connected, and its folder has another name.
  const isCopy = ({ origin, path, content }: GuideView): boolean =>
    origin !== undefined &&
    guides.some((own) => own.origin === undefined && own.path === path && own.content === content);
  const entryFilter = toResultFilter(candidates, query, source.options.project);
  const filter = {
    ...entryFilter,
    isMatch: (result: Searchable) => (isGuideView(result) ? !isCopy(result) : entryFilter.isMatch(result)),
    favorsOwnProject: true,
  };
  const hits = rankWithGuides(text, { ...candidates, meaning: options.meaning }, selections, filter);
  if (hits.length === 0 && !isGuidesOnly) await requireUsableCache(source, query, candidates);
  options.onExpiredDrafts?.(countExpiredDrafts(text, candidates.entries, query, source.options.project));
  const unreadNote = ownGuides?.describeUnread();
  if (unreadNote !== undefined && (hits.length === 0 || findMissingWords(hits) !== undefined)) source.warn(unreadNote);
  return hits;
}
