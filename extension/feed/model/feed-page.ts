/**
 * Loads one project's "page": the part of its feed that is on the screen, and what is unread. `FeedController` calls
 * this, and gives the page to the model. Does not import `vscode`.
 */

import type { Catalog, Backlog, Feed } from '../../../core/client/catalog/catalog';
import type { KnownArrivals } from '../../../core/client/catalog/user-feed';
import {
  type ArrivedEntry,
  type ReadMark,
  type FeedReader,
  getFeedSequence,
} from '../../../core/model/entry/read-mark';
import { getImportKey } from '../../../core/model/lifecycle/news';
import type { ReceivedView } from '../../../core/reading/view/entry-view';
import { MAX_UNREAD_COUNT } from '../../project/connection-status';
import { type FeedFilter, matchesFilter } from './feed-filter';
import {
  type Batch,
  countFillingBatches,
  createEditorUnreadTest,
  FOLDED_TASKS,
  getArrivalDay,
  getBatchLimit,
  getGroupLimit,
  type GroupLayout,
  listBatches,
  toArrival,
} from './feed-groups';

/** The imported entries that one project shared on one day. The sequence number and the time are those of the last one. */
export interface FeedImport extends Pick<ArrivedEntry, 'origin' | 'client' | 'sequence' | 'received_at'> {
  readonly count: number;
  /** As many of the entries as the query asks for. */
  readonly entries: readonly ReceivedView[];
}

export interface FeedPageQuery extends GroupLayout {
  readonly mark: ReadMark;
  readonly reader: FeedReader;
  readonly filter: FeedFilter;
  /** How many of the unread entries to load. */
  readonly unreadLimit: number;
  /** The versions whose rows stay under "Unread", even if they were read. */
  readonly heldSequences: readonly number[];
  /** How many entries to look through in order to count the batches. */
  readonly scanLimit: number;
  /** How many entries to load of each import that the user has expanded. See `getImportKey`. */
  readonly importLimits: ReadonlyMap<string, number>;
  /**
   * The last sequence number from before the user started to browse. Later arrivals are loaded in addition to the
   * limit, so that they can't push out the rows that the user is reading.
   */
  readonly frozenAtSequence?: number | undefined;
  /** What the project's earlier loads have found. */
  readonly knownArrivals?: KnownArrivals | undefined;
}

export interface FeedPage {
  readonly hubId: string;
  readonly items: readonly (ReceivedView | FeedImport)[];
  /** The imported entries that were written last. */
  readonly backlogEntries: readonly ReceivedView[];
  /** The entries that were counted for their batches, but not loaded. */
  readonly unloaded: readonly ArrivedEntry[];
  /** Set if counting stopped within this day, so that its batches may have more entries. */
  readonly uncountedDay?: string | undefined;
  /** The unread entries, which aren't limited to the page, and are filtered only by the hidden projects. */
  readonly unread: readonly ArrivedEntry[];
  /** The entries on which the user has written a note, by the keys of their newest versions. */
  readonly notedKeys: ReadonlySet<string>;
  /** The number of entries of each project. */
  readonly counts: ReadonlyMap<string, number>;
  readonly archivedProjects: readonly string[];
  readonly lastSequence: number;
}

/** The part of a catalog query that says which entries to list, whatever their position. */
type FeedSelection = Omit<Parameters<Catalog['feed']>[0], 'afterSequence' | 'upToSequence' | 'limit'>;

export const EMPTY_PAGE: FeedPage = {
  hubId: '',
  items: [],
  backlogEntries: [],
  unloaded: [],
  unread: [],
  notedKeys: new Set(),
  counts: new Map(),
  archivedProjects: [],
  lastSequence: 0,
};

const STEP_SIZE = 500;
/** How many of the imported entries get a row of their own. */
const MAX_BACKLOG_ROWS = 10;

/** @throws HubError if the connection or the cache is unusable */
export async function loadFeedPage(catalog: Catalog, query: FeedPageQuery): Promise<FeedPage> {
  const summary = await catalog.readSummary();
  if (summary === undefined) return EMPTY_PAGE;
  const { connection, lastSequence } = summary;
  const counts = await catalog.countEntries();
  const selection = buildSelection(query, counts);
  const firstSequence = query.filter.unreadOnly ? query.mark.upTo : 0;
  const frozenAtSequence = Math.min(query.frozenAtSequence ?? lastSequence, lastSequence);

  // The entries that have arrived since the user started to browse.
  const laterFeed = await catalog.feed({
    ...selection,
    afterSequence: Math.max(frozenAtSequence, firstSequence),
    upToSequence: lastSequence,
    limit: query.limit,
  });
  // The earlier entries are counted first, so that only those that get a row have to be loaded.
  const belongsBelowUnread = createBelowUnreadTest(query);
  const scan = await catalog.scanFeed({
    ...selection,
    afterSequence: Math.max(0, firstSequence),
    upToSequence: frozenAtSequence,
    limit: query.scanLimit,
    isEnough: createPageFullTest(query),
  });
  const unread = await loadUnread(catalog, query, { upToSequence: lastSequence, limit: MAX_UNREAD_COUNT });
  const unreadRows = unread
    .filter((entry) => getFeedSequence(entry) <= frozenAtSequence && matchesFilter(query.filter, entry))
    .slice(0, query.unreadLimit);
  const readRows = pickRows(scan.entries.filter(belongsBelowUnread), query);
  const pickedSequences = new Set(query.heldSequences);
  for (const { sequence } of [...unreadRows, ...readRows]) pickedSequences.add(sequence);
  const pickedEntries = await catalog.getShared([...pickedSequences]);

  const laterRows = await loadRows(catalog, laterFeed, query);
  const earlierRows = await loadRows(catalog, { ...scan, entries: pickedEntries }, query);
  const backlogEntries = await catalog.getBacklogEntries(scan.imports, MAX_BACKLOG_ROWS);
  return {
    hubId: connection.hub_id,
    items: [...laterRows, ...earlierRows],
    backlogEntries,
    unloaded: scan.entries.filter(({ sequence }) => !pickedSequences.has(sequence)),
    uncountedDay: scan.hasMore ? findLastDay(scan.entries) : undefined,
    unread,
    notedKeys: await catalog.listNotedKeys(),
    counts,
    archivedProjects: summary.progress?.archived ?? [],
    lastSequence,
  };
}

/** Lists unread entries, newest first, whatever the feed's filter. Only the hidden projects are left out. */
export async function loadUnread(
  catalog: Catalog,
  { mark, reader, filter, knownArrivals }: FeedPageQuery,
  range: { readonly upToSequence: number; readonly limit: number; readonly project?: string },
): Promise<readonly ArrivedEntry[]> {
  const isSelected = createEditorUnreadTest(mark, reader);
  const query = { afterSequence: mark.upTo, stepSize: STEP_SIZE, excludedProjects: filter.hidden, isSelected };
  const scan = await catalog.scanFeed({ ...query, ...range, knownArrivals });
  return scan.entries;
}

/** Translates the feed's filter into the catalog's terms. */
function buildSelection(
  { filter, mark, reader, knownArrivals }: FeedPageQuery,
  counts: FeedPage['counts'],
): FeedSelection {
  const { kinds, projects, hidden, unreadOnly } = filter;
  const otherProjects = projects.length === 0 ? [] : [...counts.keys()].filter((name) => !projects.includes(name));

  return {
    stepSize: STEP_SIZE,
    knownArrivals,
    kinds: kinds.length === 0 ? undefined : kinds,
    excludedProjects: [...hidden, ...otherProjects],
    isSelected: unreadOnly ? createEditorUnreadTest(mark, reader) : undefined,
    listsImports: !unreadOnly,
    listsReplaced: !unreadOnly,
  };
}

/** Creates a function that tells whether an entry's row goes below the "Unread" group. */
function createBelowUnreadTest({ mark, reader, heldSequences }: FeedPageQuery): (entry: ArrivedEntry) => boolean {
  const isUnread = createEditorUnreadTest(mark, reader);
  const held = new Set(heldSequences);
  return (entry) => {
    const isShownAsUnread = isUnread(entry) && entry.news?.successor === undefined;
    return !isShownAsUnread && !held.has(entry.sequence);
  };
}

function listUnfoldedBatches(entries: readonly ArrivedEntry[], layout: GroupLayout): Batch<ArrivedEntry>[] {
  const unfolded = entries.filter((entry) => !layout.isFolded(entry));
  return listBatches(unfolded, toArrival);
}

/** Whether the entries fill the page without those of the last day, which may have more. */
function fillsPage(entries: readonly ArrivedEntry[], layout: GroupLayout): boolean {
  const lastDay = findLastDay(entries);
  const news = entries.filter(isNews);
  const lastDayStart = news.findIndex((entry) => getArrivalDay(toArrival(entry)) === lastDay);
  const batches = listUnfoldedBatches(news.slice(0, lastDayStart), layout);
  return countFillingBatches(batches, layout) !== undefined;
}

/** Creates a function that tells whether a scan's entries so far fill the page. It sorts out each entry only once. */
function createPageFullTest(query: FeedPageQuery): (entries: readonly ArrivedEntry[]) => boolean {
  const belongsBelowUnread = createBelowUnreadTest(query);
  const entriesBelowUnread: ArrivedEntry[] = [];
  let seenCount = 0;
  return (entries) => {
    entriesBelowUnread.push(...entries.slice(seenCount).filter(belongsBelowUnread));
    seenCount = entries.length;
    return fillsPage(entriesBelowUnread, query);
  };
}

/** Picks the first rows of each batch that is on the page, and of the folded tasks. */
function pickRows(entries: readonly ArrivedEntry[], layout: GroupLayout): ArrivedEntry[] {
  const batches = listUnfoldedBatches(entries, layout);
  const shownBatches = batches.slice(0, countFillingBatches(batches, layout));
  const rows = shownBatches.flatMap((batch) => batch.items.slice(0, getBatchLimit(layout, batch)));
  const tasks = entries.filter(layout.isFolded).slice(0, getGroupLimit(layout, FOLDED_TASKS));
  return [...rows, ...tasks];
}

/** Lists a feed's entries and imports together, newest first. */
async function loadRows(catalog: Catalog, feed: Feed, query: FeedPageQuery): Promise<FeedPage['items']> {
  const loadImport = async (backlog: Backlog): Promise<FeedImport> => {
    const { origin, client, sequence, received_at, count } = backlog;
    const limit = query.importLimits.get(getImportKey(backlog)) ?? 0;
    const entries = await catalog.getImported([backlog], 'arrival', limit);
    return { origin, client, sequence, received_at, count, entries };
  };
  const imports = await Promise.all(feed.imports.map(loadImport));
  const rows = [...feed.entries, ...imports];
  return rows.sort((a, b) => getFeedSequence(b) - getFeedSequence(a));
}

/** Finds the day of the last entry that is news. */
function findLastDay(entries: readonly ArrivedEntry[]): string | undefined {
  const lastNews = entries.findLast(isNews);
  return lastNews && getArrivalDay(toArrival(lastNews));
}

const isNews = (entry: ArrivedEntry): boolean => entry.news !== undefined;
