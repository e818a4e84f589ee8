/** Adds what only a hub can find to the results on the screen: related entries, and other projects' guides. */

import { setTimeout as delay } from 'node:timers/promises';
import type * as vscode from 'vscode';
import type { HubGuideSearch } from '../../../core/client/catalog/hub-guides';
import { parseQuery } from '../../../core/reading/search/search';
import type { Project } from '../../project/project';
import type { App } from '../common/app';
import { prepareGuideSearches, toggleGuideSearch } from './guide-search';
import { MAX_SEARCH_HITS } from './search-batches';
import { describeResults, type HitItem, toActionItem, toHitItem } from './search-items';
import { findProjectToOffer, findSimilar, toggleSemanticSearch } from './semantic-search';
import { getHitKey, type ProjectHit, type WindowSearch } from './window-search';

/** A query goes to the hub only once the user pauses. */
const PAUSE_MS = 150;

/** The row at which the offer to search guides appears. Nobody would see it at the end of a long list. */
const GUIDE_OFFER_POSITION = 5;

interface HubResults {
  /**
   * The results of searching again, so the local matches and the hubs' are in one ranking.
   * Empty if no hub was asked for guides, and none has returned similar entries.
   */
  readonly hits: readonly ProjectHit[];
  readonly notices: readonly string[];
}

/** Asks the hubs for similar entries and for guides, and searches again with their answers. */
async function askHubs(
  windowSearch: WindowSearch,
  text: string,
  guideSearches: ReadonlyMap<Project, HubGuideSearch>,
  signal: AbortSignal,
): Promise<HubResults> {
  const query = parseQuery(text);
  const [responses, keywordHits] = await Promise.all([
    findSimilar(windowSearch.projects, text, signal),
    guideSearches.size === 0
      ? []
      : windowSearch.search(query, (project) => ({ hubGuides: guideSearches.get(project) })),
  ]);

  const notices = windowSearch.projects.flatMap((project) => {
    const guideSearch = guideSearches.get(project);
    const entryNotice = responses.get(project)?.notice;
    // A guide search uses the hub's model too, so `getSemanticNotice` picks one notice about the model for both
    // requests.
    const texts =
      guideSearch === undefined ? [entryNotice] : [guideSearch.notice, guideSearch.getSemanticNotice(entryNotice)];
    return texts.filter((notice) => notice !== undefined);
  });

  const hasSimilarEntries = [...responses.values()].some(({ similar }) => similar);
  if (signal.aborted || !hasSimilarEntries) return { hits: keywordHits, notices };

  const hits = await windowSearch.search(query, (project) => {
    const similar = responses.get(project)?.similar;
    return { hubGuides: guideSearches.get(project), meaning: similar && { text, similar } };
  });
  return { hits, notices };
}

const offerGuides = (project: Project): HitItem =>
  toActionItem(
    "Search Other Projects' Guides…",
    'Also find the READMEs and docs that your hub mirrors',
    'library',
    () => toggleGuideSearch(project),
  );

const offerSemanticSearch = (app: App, project: Project): HitItem =>
  toActionItem(
    'Turn On Semantic Search…',
    'Also find entries and guides that say the same in other words',
    'sparkle',
    () => toggleSemanticSearch(app, project),
  );

/**
 * Ranks the list again with the hubs' results, or offers to turn those on.
 * @returns the notices about what couldn't be searched
 */
export async function addHubResults(
  app: App,
  windowSearch: WindowSearch,
  pick: vscode.QuickPick<HitItem>,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { projects } = windowSearch;
  const text = pick.value;
  if (text.trim() === '') return [];

  const { searches, projectToOffer: guideOfferProject } = await prepareGuideSearches(projects, text);
  if (pick.value === text && pick.items.length === 0 && searches.size > 0)
    pick.title = "Searching other projects' guides…";
  const hasPaused = await delay(PAUSE_MS, true, { signal }).catch(() => false);
  if (!hasPaused) return [];

  const { hits, notices } = await askHubs(windowSearch, text, searches, signal);
  const hasResults = pick.items.length + hits.length > 0;
  const semanticOfferProject = await findProjectToOffer(app, projects, hasResults);
  if (signal.aborted) return [];

  // A result that is already shown must keep its item object. The set below drops duplicates by identity, and the
  // checks for a changed list and for the highlight compare by identity too.
  const shownItems = new Map(pick.items.map((item) => [item.key, item]));
  const rankedItems = hits
    .slice(0, MAX_SEARCH_HITS)
    .map((result, position) => shownItems.get(getHitKey(result)) ?? toHitItem(result, position));
  const items = [...new Set([...rankedItems, ...pick.items])].slice(0, MAX_SEARCH_HITS);

  pick.title = notices[0] ?? describeResults(items);
  if (guideOfferProject !== undefined) items.splice(GUIDE_OFFER_POSITION, 0, offerGuides(guideOfferProject));
  if (semanticOfferProject !== undefined) items.push(offerSemanticSearch(app, semanticOfferProject));

  if (items.some((item, index) => item !== pick.items[index])) {
    // Keep the highlight only if the user has moved it.
    const activeItems = pick.activeItems.filter((item) => item !== pick.items[0]);
    pick.items = items;
    if (activeItems.length > 0) pick.activeItems = activeItems;
  }
  return notices;
}
