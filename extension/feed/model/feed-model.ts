/**
 * The state behind the feed view and the What's New page. It lays out the pages of the window's projects as one
 * list. `FeedController` loads the pages, and `FeedView` draws the result. This module does no I/O.
 *
 * Terms, besides those of `feed-sources.ts`:
 * - While the user browses, the layout is "frozen" and new entries are "deferred", so that rows don't move.
 * - A "held" row stays under "Unread" after it was read, until the user turns to something else.
 */

import { isDeepStrictEqual } from 'node:util';
import { type ArrivedEntry, getFeedSequence, isOwnShare, type ReadMark } from '../../../core/model/entry/read-mark';
import { getImportKey } from '../../../core/model/lifecycle/news';
import { MAX_UNREAD_COUNT } from '../../project/connection-status';
import type { SourceId } from '../entries/entry-actions';
import { type FeedFilter, matchesFilter, SHOW_ALL } from './feed-filter';
import {
  type Arrival,
  type Batch,
  compareArrivals,
  countFillingBatches,
  createArrivalPeriodFinder,
  FOLDED_TASKS,
  getArrivalDay,
  getBatchLimit,
  getGroupLimit,
  type GroupLayout,
  listBatches,
  toArrival,
  UNREAD_GROUP,
} from './feed-groups';
import type { FeedPage, FeedPageQuery } from './feed-page';
import {
  type BurstRow,
  type CountedEntry,
  dropDuplicates,
  type EntryRow,
  type FeedGroup,
  type FeedRow,
  type ImportRow,
  type PagedRows,
  toRowArrival,
  type UnreadGroup,
} from './feed-rows';
import { type FeedReadState, FeedSources, isImport } from './feed-sources';

interface PlacedRow {
  readonly row: EntryRow | BurstRow;
  readonly arrival: Arrival;
}

/**
 * The feed as it was when the user started to browse it. Until they stop, rows keep these positions and new entries
 * wait.
 */
interface FrozenLayout {
  readonly arrivals: Map<string, Arrival>;
  readonly lastSequences: ReadonlyMap<SourceId, number>;
}

/** Counting the batches stops here until the user loads more, because each entry has to be read from the cache. */
const SCAN_PAGE_SIZE = 10_000;
/** The group name that means the whole feed in {@link FeedModel.addPage}. */
export const WHOLE_FEED = 'feed';

/** Only a loaded entry has a row, and only a row has a `kind`. */
const isLoaded = (item: EntryRow | CountedEntry): item is EntryRow => 'kind' in item;

/** Whether everything that one read mark has as read is read in a later one. */
function hasOnlyAdvanced(previous: ReadMark, mark: ReadMark): boolean {
  const keys = new Set(mark.beyond);
  if (!isDeepStrictEqual(previous.otherViews, mark.otherViews)) return false;
  return previous.upTo <= mark.upTo && previous.beyond.every((key) => keys.has(key));
}

export class FeedModel extends FeedSources {
  /** The held rows by their keys. */
  private readonly heldRows = new Map<string, EntryRow>();
  private readonly importLimits = new Map<string, number>();
  private readonly groupLimits = new Map<string, number>();
  private scanLimit = SCAN_PAGE_SIZE;
  private currentFilter = SHOW_ALL;
  private pageCount = 1;
  /** Set while the user browses the feed, so that new entries are deferred. */
  private frozen: FrozenLayout | undefined;

  constructor(private readonly pageSize: number) {
    super();
  }

  get filter(): FeedFilter {
    return this.currentFilter;
  }

  /** The rows from top to bottom, without the deferred entries and those under "For you". */
  get rows(): readonly EntryRow[] {
    const groupRows = this.listGroups(new Date()).groups.flatMap(({ rows }) =>
      rows.filter((row) => row.kind === 'entry'),
    );
    return [...this.unreadGroup.rows, ...groupRows, ...this.foldedTasks.rows];
  }

  /** The unread entries of all projects, newest first, and the held rows in their places. */
  get unreadGroup(): UnreadGroup {
    const loaded = this.listEntryRows().filter((row) => this.isUnderUnread(row));
    const rows = loaded.slice(0, this.getGroupLimit(UNREAD_GROUP)).map((row) => ({ ...row, namesProject: true }));
    const unread = this.listCountedUnread()
      .filter(({ entry }) => matchesFilter(this.filter, entry))
      .filter(({ source, entry }) => !this.hasArrivedSinceFreeze(source, entry));
    const isShown = this.createRowTest(rows);
    const restCount = unread.filter((stub) => !isShown(stub)).length;
    return { rows, restCount, unread: unread.map(({ entry }) => entry) };
  }

  /** Other projects' tasks, newest first. They ask nothing of the user, so they share one row. */
  get foldedTasks(): PagedRows {
    const { isFolded } = this.layout;
    const allRows = this.listEntryRows();
    const loaded = allRows.filter((row) => isFolded(row.entry) && !this.isUnderUnread(row));
    const unloaded = this.listUnloaded(allRows, ({ entry }) => isFolded(entry));
    const rows = loaded.slice(0, this.getGroupLimit(FOLDED_TASKS)).map((row) => ({ ...row, namesProject: true }));
    return { rows, restCount: loaded.length + unloaded.length - rows.length };
  }

  /** The imports, newest first. They share one row, so they don't count toward the limit. */
  get importRows(): readonly ImportRow[] {
    return this.listShownRows().filter((row) => row.kind === 'import');
  }

  get hasDeferred(): boolean {
    return this.listLoadedRows().some((row) => this.isDeferred(row));
  }

  /** Whether entries were read since a source's page was loaded, so that other rows have to take their places. */
  hasRowsToMove(id: SourceId): boolean {
    const { unread } = this.getPage(id);
    const isUnread = this.getUnreadTest(id);
    const held = new Set(this.listHeldSequences(id));
    // At the cap, even a held row makes room for another entry in the count.
    const isCapped = unread.length >= MAX_UNREAD_COUNT;
    return unread.some((entry) => !isUnread(entry) && (isCapped || !held.has(entry.sequence)));
  }

  /** Lists the groups below "Unread", from top to bottom, and says whether older entries follow them. */
  listGroups(now: Date): { readonly groups: readonly FeedGroup[]; readonly hasMore: boolean } {
    const batches = this.listReadBatches();
    const shownBatches = batches
      .slice(0, countFillingBatches(batches, this.layout))
      // The next page's batches appear once they are loaded.
      .filter(({ items }) => items.some(isLoaded));
    const placedRows = shownBatches.flatMap((batch) => this.placeRows(batch));
    placedRows.sort((a, b) => compareArrivals(a.arrival, b.arrival));

    const findPeriod = createArrivalPeriodFinder(now);
    const rowsByPeriod = Map.groupBy(placedRows, ({ arrival }) => findPeriod(arrival));
    const groups = [...rowsByPeriod].map(([period, placed]) => ({ period, rows: placed.map(({ row }) => row) }));
    return { groups, hasMore: shownBatches.length < batches.length || this.listUncountedDays().length > 0 };
  }

  getGroupLimit(name: string): number {
    return getGroupLimit(this.layout, name);
  }

  /** Lists the entries of an import that have been loaded. */
  listImportedRows({ source, entries }: ImportRow): readonly FeedRow[] {
    return this.toRows(source, entries).map((row) => ({ ...row, key: `import ${row.key}` }));
  }

  /** Says what to load for a source. */
  getQuery(id: SourceId): FeedPageQuery {
    const { mark, reader } = this.getSource(id);
    const { filter, importLimits, scanLimit, layout } = this;
    const frozenAtSequence = this.frozen?.lastSequences.get(id);
    // Some of the newest unread entries may be under "For you".
    const unreadLimit = this.getGroupLimit(UNREAD_GROUP) + this.forYouRows.length;
    const heldSequences = this.listHeldSequences(id);
    return { ...layout, mark, reader, filter, unreadLimit, heldSequences, importLimits, scanLimit, frozenAtSequence };
  }

  /** A row keeps its place while the user browses, even if its entry is edited. */
  getArrival(row: FeedRow): Arrival {
    return this.frozen?.arrivals.get(row.key) ?? toRowArrival(row);
  }

  setPage(id: SourceId, page: FeedPage): void {
    const { frozen } = this;
    if (frozen !== undefined) {
      // These rows may include the user's own shares since the layout was frozen.
      for (const row of this.rows) frozen.arrivals.set(row.key, this.getArrival(row));
    }
    this.update(id, { page });
  }

  /** @returns whether the source's page has to be loaded again */
  setReadState(id: SourceId, state: FeedReadState): boolean {
    const { mark, reader, mentioned = [], answers = [], replied = [], flags = [], proposals = [] } = state;
    const followedProjects = new Set(reader.followedProjects);
    const changedRules = new Set(reader.changedRules);
    const previous = this.getSource(id);
    const current = {
      mark,
      mentioned,
      answers,
      replied,
      flags,
      proposals,
      tasks: state.tasks ?? [],
      reader: { ...reader, followedProjects, changedRules },
    };
    this.update(id, current);
    if (!isDeepStrictEqual(previous.reader, current.reader)) return true;
    if (!hasOnlyAdvanced(previous.mark, mark)) return true;
    return this.hasRowsToMove(id);
  }

  setFilter(filter: FeedFilter): void {
    this.currentFilter = filter;
    this.pageCount = 1;
    this.frozen = undefined;
    this.scanLimit = SCAN_PAGE_SIZE;
    this.heldRows.clear();
    this.groupLimits.clear();
  }

  /** @param group the key of an expanded import, the name of a group or a burst, or {@link WHOLE_FEED} */
  addPage(group: string): void {
    const importLimit = this.importLimits.get(group);
    if (importLimit !== undefined) this.importLimits.set(group, importLimit + this.pageSize);
    else if (group === WHOLE_FEED) this.pageCount++;
    else this.groupLimits.set(group, this.countShownRows(group) + this.pageSize);
    if (this.listUncountedDays().length > 0) this.scanLimit += SCAN_PAGE_SIZE;
  }

  setImportExpanded(row: ImportRow, isExpanded: boolean): void {
    if (isExpanded) this.importLimits.set(getImportKey(row), this.pageSize);
    else this.importLimits.delete(getImportKey(row));
  }

  /** While entries are deferred, only the counts change. What the user shares in this window appears at once. */
  setDeferring(isDeferring: boolean): void {
    if (!isDeferring) {
      this.frozen = undefined;
      return;
    }
    this.holdUnreadRows();
    if (this.frozen !== undefined) return;
    const arrivals = new Map(this.rows.map((row) => [row.key, toRowArrival(row)]));
    this.frozen = { arrivals, lastSequences: this.lastSequences };
  }

  /** Keeps the rows that are under "Unread" there, so that reading them doesn't move them. */
  holdUnreadRows(): void {
    for (const row of this.unreadGroup.rows) this.heldRows.set(row.key, row);
  }

  /** @returns whether any rows were held, so that the pages have to be loaded again */
  releaseRows(): boolean {
    const hadRows = this.heldRows.size > 0;
    this.heldRows.clear();
    return hadRows;
  }

  private get layout(): GroupLayout {
    const { pageCount, pageSize, groupLimits, filter } = this;
    const windowProjects = new Set([...this.sources.values()].map(({ reader }) => reader.project));
    const wantsTasks = filter.kinds.includes('task');
    const isFolded: GroupLayout['isFolded'] = ({ kind, origin }) =>
      kind === 'task' && !wantsTasks && !windowProjects.has(origin);
    return { limit: pageCount * pageSize, pageSize, groupLimits, isFolded };
  }

  private countShownRows(name: string): number {
    const batch = this.listReadBatches().find((listed) => listed.name === name);
    return batch === undefined ? this.getGroupLimit(name) : getBatchLimit(this.layout, batch);
  }

  private listHeldSequences(id: SourceId): number[] {
    const rows = [...this.heldRows.values()].filter(({ source }) => source === id);
    return rows.map(({ entry }) => entry.sequence);
  }

  private isUnderUnread(row: EntryRow): boolean {
    return row.unread || this.heldRows.has(row.key);
  }

  private listUncountedDays(): string[] {
    return [...this.sources.values()].map(({ page }) => page.uncountedDay).filter((day) => day !== undefined);
  }

  private listReadBatches(): Batch<EntryRow | CountedEntry>[] {
    const { layout } = this;
    const rows = this.listEntryRows();
    const getArrival = (item: EntryRow | CountedEntry): Arrival =>
      isLoaded(item) ? this.getArrival(item) : toArrival(item.entry);
    const readRows = rows.filter((row) => !this.isUnderUnread(row));
    const readStubs = this.listUnloaded(rows, ({ source, entry }) => !this.isUnreadRow(source, entry));
    const items = [...readRows, ...readStubs].filter(({ entry }) => !layout.isFolded(entry));
    return listBatches(items, getArrival);
  }

  /** Lists a batch's rows. If it has more entries, a row for those follows the last one. */
  private placeRows(batch: Batch<EntryRow | CountedEntry>): PlacedRow[] {
    const { name, newest, items } = batch;
    const rows = items.filter(isLoaded).slice(0, getBatchLimit(this.layout, batch));
    const placedRows = rows.map((row): PlacedRow => ({
      row: { ...row, namesProject: true },
      arrival: this.getArrival(row),
    }));
    const count = items.length - rows.length;
    if (count === 0) return placedRows;

    const isCountComplete = !this.listUncountedDays().includes(getArrivalDay(newest));
    const row: BurstRow = { kind: 'burst', name, origin: newest.origin, count, isCountComplete };
    return [...placedRows, { row, arrival: placedRows.at(-1)?.arrival ?? newest }];
  }

  private toRows(id: SourceId, items: FeedPage['items']): FeedRow[] {
    const { hubId } = this.getPage(id);
    return items.map((item) => {
      if (isImport(item)) return { kind: 'import', key: `${hubId} ${getImportKey(item)}`, source: id, ...item };
      return this.toEntryRow(id, item);
    });
  }

  private listLoadedRows(): FeedRow[] {
    return [...this.sources].flatMap(([id, { page }]) => this.toRows(id, [...page.items, ...page.backlogEntries]));
  }

  private listEntryRows(): EntryRow[] {
    return this.listShownRows().filter((row) => row.kind === 'entry');
  }

  private hasArrivedSinceFreeze(id: SourceId, entry: Pick<ArrivedEntry, 'sequence' | 'news'>): boolean {
    const frozenAtSequence = this.frozen?.lastSequences.get(id);
    return frozenAtSequence !== undefined && getFeedSequence(entry) > frozenAtSequence;
  }

  /** Whether a row has arrived since the user started to browse, and has to wait so that the list doesn't shift. */
  private isDeferred(row: FeedRow): boolean {
    const { frozen } = this;
    if (frozen === undefined) return false;
    const arrival = toRowArrival(row);
    if (!this.hasArrivedSinceFreeze(row.source, arrival)) return false;
    const isEditOfShownRow = row.kind === 'entry' && frozen.arrivals.has(row.key);
    const isFromThisWindow = [...this.sources.values()].some(({ reader }) => isOwnShare(arrival, reader));
    return !isEditOfShownRow && !isFromThisWindow;
  }

  /** Lists the loaded rows, newest first, without the deferred rows and those under "For you". */
  private listShownRows(): FeedRow[] {
    const forYouKeys = new Set(this.forYouRows.map(({ key }) => key));
    const dueRows = this.listLoadedRows().filter((row) => !this.isDeferred(row));
    return dropDuplicates(dueRows)
      .filter((row) => !forYouKeys.has(row.key))
      .map((row) => ({ row, ...this.getArrival(row) }))
      .sort(compareArrivals)
      .map(({ row }) => row);
  }
}
