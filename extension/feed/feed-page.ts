/** Loads the part of one project's feed that is on the screen, and what is unread. Does not import `vscode`. */

import type { Catalog, Backlog, Feed } from '../../core/client/catalog/catalog';
import { entryKey } from '../../core/entry/entry';
import {
  type ArrivedEntry,
  type ReadMark,
  type FeedReader,
  createUnreadTest,
  getFeedSequence,
} from '../../core/entry/read-mark';
import { getImportKey } from '../../core/lifecycle/news';
import type { ReceivedView } from '../../core/view/entry-view';
import { MAX_UNREAD_COUNT } from '../project/connection-status';
import type { FeedFilter } from './feed-filter';
import {
  countFillingGroups,
  createArrivalPeriodFinder,
  getGroupLimit,
  groupArrivals,
  type GroupLayout,
  toArrival,
} from './feed-groups';
import type { Period } from './relative-time';

/** The imported entries that one project shared on one day. The sequence number and the time are those of the last one. */
export interface FeedImport extends Pick<ArrivedEntry, 'origin' | 'client' | 'sequence' | 'received_at'> {
  readonly count: number;
  /** As many as the query asks for. */
  readonly entries: readonly ReceivedView[];
}

export interface FeedPageQuery extends GroupLayout {
  readonly mark: ReadMark;
  readonly reader: FeedReader;
  readonly filter: FeedFilter;
  /** The entries that the user has opened since setting the filter. They stay in a list of unread entries. */
  readonly openedKeys: ReadonlySet<string>;
  /** How many entries to look through in order to count the groups. */
  readonly scanLimit: number;
  /** How many entries to load of each import that the user has expanded. See `getImportKey`. */
  readonly importLimits: ReadonlyMap<string, number>;
  /** Later arrivals are loaded in addition to the limit, so that they can't push out the rows that the user is reading. */
  readonly heldAfter?: number | undefined;
}

export interface FeedPage {
  readonly hubId: string;
  readonly items: readonly (ReceivedView | FeedImport)[];
  /** The imported entries that were written last. */
  readonly backfill: readonly ReceivedView[];
  /** The entries that were counted for their groups, but not loaded. */
  readonly unloaded: readonly ArrivedEntry[];
  /** Set if counting stopped within this period, so that its groups may have more entries. */
  readonly uncountedPeriod?: Period | undefined;
  /** Not limited to the page, and filtered only by the hidden projects. */
  readonly unread: readonly ArrivedEntry[];
  /** The project's own entries that have a flag to answer. */
  readonly flagged: readonly ReceivedView[];
  /** What teammates have proposed for the project. */
  readonly proposals: readonly ReceivedView[];
  /** The number of entries of each project. */
  readonly counts: ReadonlyMap<string, number>;
  readonly archivedProjects: readonly string[];
  readonly lastSequence: number;
}

export const EMPTY_PAGE: FeedPage = {
  hubId: '',
  items: [],
  backfill: [],
  unloaded: [],
  unread: [],
  flagged: [],
  proposals: [],
  counts: new Map(),
  archivedProjects: [],
  lastSequence: 0,
};

const STEP_SIZE = 500;
/** How many of the imported entries get a row of their own. */
const MAX_BACKFILL_ROWS = 10;

async function loadRows(
  catalog: Catalog,
  { entries, imports }: Feed,
  query: FeedPageQuery,
): Promise<FeedPage['items']> {
  const loadImport = async (backlog: Backlog): Promise<FeedImport> => {
    const { origin, client, sequence, received_at, count } = backlog;
    const shown = await catalog.getImported([backlog], 'arrival', query.importLimits.get(getImportKey(backlog)) ?? 0);
    return { origin, client, sequence, received_at, count, entries: shown };
  };
  const rows = [...entries, ...(await Promise.all(imports.map(loadImport)))];
  return rows.sort((a, b) => getFeedSequence(b) - getFeedSequence(a));
}

/** Whether the entries fill the page without those of the last period, which may have more. */
function fillsPage(entries: readonly ArrivedEntry[], layout: GroupLayout, now: Date): boolean {
  const findPeriod = createArrivalPeriodFinder(now);
  const lastNews = entries.findLast(({ news }) => news !== undefined);
  if (lastNews === undefined) return false;
  const lastPeriod = findPeriod(toArrival(lastNews));
  const end = entries.findIndex((entry) => entry.news !== undefined && findPeriod(toArrival(entry)) === lastPeriod);
  const wholeEntries = entries.slice(0, end).filter(({ news }) => news !== undefined);
  return countFillingGroups(groupArrivals(wholeEntries, toArrival, layout, now), layout) !== undefined;
}

/** Picks the first rows of each group that is on the page. */
function pickRows(entries: readonly ArrivedEntry[], layout: GroupLayout, now: Date): ReadonlySet<ArrivedEntry> {
  const groups = groupArrivals(entries, toArrival, layout, now);
  const shownGroups = groups.slice(0, countFillingGroups(groups, layout));
  return new Set(shownGroups.flatMap(({ name, items }) => items.slice(0, getGroupLimit(layout, name))));
}

/** Lists unread entries, newest first, whatever the feed's filter. It leaves out only the hidden projects. */
export async function loadUnread(
  catalog: Catalog,
  { mark, reader, filter }: FeedPageQuery,
  range: { readonly upToSequence: number; readonly limit: number; readonly project?: string },
): Promise<readonly ArrivedEntry[]> {
  const isSelected = createUnreadTest(mark, reader);
  const query = { afterSequence: mark.upTo, stepSize: STEP_SIZE, excludedProjects: filter.hidden, isSelected };
  return (await catalog.scanFeed({ ...query, ...range })).entries;
}

/** @throws HubError if the connection or the cache is unusable */
export async function loadFeedPage(catalog: Catalog, query: FeedPageQuery): Promise<FeedPage> {
  const summary = await catalog.readSummary();
  if (summary === undefined) return EMPTY_PAGE;
  const { connection, lastSequence } = summary;
  const counts = await catalog.countEntries();
  const { filter, limit, mark, reader, openedKeys } = query;
  const { kinds, projects, hidden, unreadOnly } = filter;
  const otherProjects = projects.length === 0 ? [] : [...counts.keys()].filter((name) => !projects.includes(name));
  const excludedProjects = [...hidden, ...otherProjects];
  const isUnread = createUnreadTest(mark, reader);
  const selectBetween = (after: number, upToSequence: number) => ({
    afterSequence: Math.max(after, unreadOnly ? mark.upTo : 0),
    upToSequence,
    stepSize: STEP_SIZE,
    kinds: kinds.length === 0 ? undefined : kinds,
    excludedProjects,
    isSelected: (entry: ArrivedEntry) => !unreadOnly || isUnread(entry) || openedKeys.has(entryKey(entry)),
    listsImports: !unreadOnly,
    listsReplaced: !unreadOnly,
  });
  const now = new Date();
  const heldAfter = Math.min(query.heldAfter ?? lastSequence, lastSequence);
  const later = await catalog.feed({ ...selectBetween(heldAfter, lastSequence), limit });
  const scan = await catalog.scanFeed({
    ...selectBetween(0, heldAfter),
    limit: query.scanLimit,
    isEnough: (entries) => fillsPage(entries, query, now),
  });
  const picked = pickRows(scan.entries, query, now);
  const shown = { ...scan, entries: await catalog.getShared([...picked].map(({ sequence }) => sequence)) };
  const lastCounted = scan.hasMore ? scan.entries.findLast(({ news }) => news !== undefined) : undefined;
  return {
    hubId: connection.hub_id,
    items: [...(await loadRows(catalog, later, query)), ...(await loadRows(catalog, shown, query))],
    backfill: await catalog.getBackfill(shown.imports, MAX_BACKFILL_ROWS),
    unloaded: scan.entries.filter((entry) => !picked.has(entry)),
    uncountedPeriod: lastCounted && createArrivalPeriodFinder(now)(toArrival(lastCounted)),
    unread: await loadUnread(catalog, query, { upToSequence: lastSequence, limit: MAX_UNREAD_COUNT }),
    flagged: await catalog.listOpenFlags(),
    proposals: await catalog.listOpenProposals(),
    counts,
    archivedProjects: summary.progress?.archived ?? [],
    lastSequence,
  };
}
