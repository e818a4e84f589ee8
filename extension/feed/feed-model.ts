/**
 * Merges the pages of the window's projects into one list, and knows which entries are unread, or deferred while the
 * user browses. This module does no I/O.
 */

import { isDeepStrictEqual } from 'node:util';
import { entryKey, type EntryName } from '../../core/entry/entry';
import {
  ANONYMOUS_READER,
  type ArrivedEntry,
  createUnreadTest,
  EVERYTHING_READ,
  type FeedReader,
  isChangedRule,
  isOwnShare,
  mergeReadMarks,
  type ReadMark,
} from '../../core/entry/read-mark';
import { getImportKey } from '../../core/lifecycle/news';
import type { ReceivedView } from '../../core/view/entry-view';
import { MAX_UNREAD_COUNT } from '../project/connection-status';
import type { SourceId } from './entry-actions';
import { type FeedFilter, SHOW_ALL } from './feed-filter';
import {
  type Arrival,
  compareArrivals,
  countFillingGroups,
  getGroupLimit,
  groupArrivals,
  type GroupLayout,
  toArrival,
} from './feed-groups';
import { EMPTY_PAGE, type FeedImport, type FeedPage, type FeedPageQuery } from './feed-page';
import type { Period } from './relative-time';

interface RowIdentity {
  /** It is the same in all projects that use one hub, and doesn't change when the entry is edited. */
  readonly key: string;
  readonly source: SourceId;
}

export interface EntryRow extends RowIdentity {
  readonly kind: 'entry';
  readonly entry: ReceivedView;
  readonly unread: boolean;
  /** Whether the entry is the project's own, and has a flag that the project has yet to answer. */
  readonly needsAnswer?: boolean;
  /** Whether this is a followed rule that an update would change. */
  readonly needsUpdate?: boolean;
}

export interface ImportRow extends RowIdentity, FeedImport {
  readonly kind: 'import';
}

export type FeedRow = EntryRow | ImportRow;

/** An entry that isn't loaded. */
export interface CountedEntry {
  /** Identifies the newest version, in all projects that use one hub. */
  readonly key: string;
  readonly source: SourceId;
  readonly entry: ArrivedEntry;
}

/** What one project has shared in one period. */
export interface FeedGroup {
  readonly name: string;
  readonly origin: string;
  readonly rows: readonly EntryRow[];
  /** How many entries follow the rows. */
  readonly restCount: number;
  /** Includes the entries that follow the rows. */
  readonly unread: readonly ArrivedEntry[];
  /** False if there may be more than the counts say. */
  readonly isCounted: boolean;
}

/** What decides which of a project's entries are unread. It is plain data, so it can cross processes. */
export interface FeedReadState {
  readonly mark: ReadMark;
  readonly reader: Pick<FeedReader, 'project' | 'client'> &
    Record<'followedProjects' | 'changedRules', readonly string[]>;
}

interface FeedSource {
  readonly page: FeedPage;
  readonly mark: ReadMark;
  readonly reader: FeedReader;
}

/** The feed as it was when the user started to browse it. */
interface Hold {
  readonly arrivals: Map<string, Arrival>;
  readonly lastSequences: ReadonlyMap<SourceId, number>;
}

const NEW_SOURCE: FeedSource = { page: EMPTY_PAGE, mark: EVERYTHING_READ, reader: ANONYMOUS_READER };

/** Counting the groups stops here until the user loads more, because each entry has to be read from the cache. */
const SCAN_PAGE_SIZE = 10_000;
/** Stands for the whole feed in {@link FeedModel.addPage}. */
export const WHOLE_FEED = 'feed';

function toRowArrival(row: FeedRow): Arrival {
  if (row.kind === 'entry') return toArrival(row.entry);
  const { origin, client, sequence, received_at: time } = row;
  return { origin, client, sequence, isNews: false, time };
}

const isLoaded = (item: EntryRow | CountedEntry): item is EntryRow => 'kind' in item;

/** Whether everything that one mark has as read is read in a later one. */
function hasOnlyAdvanced(previous: ReadMark, mark: ReadMark): boolean {
  const keys = new Set(mark.beyond);
  return previous.upTo <= mark.upTo && previous.beyond.every((key) => keys.has(key));
}

const getNewestSequence = (row: FeedRow): number => (row.kind === 'import' ? row : row.entry).sequence;

const countReasons = (row: FeedRow): number =>
  row.kind === 'import' ? 0 : Number(row.unread) + Number(row.needsUpdate === true);

/** Keeps one row for an entry that several projects have received: the newest version, or the one that needs attention. */
function dropDuplicates<Row extends FeedRow>(rows: readonly Row[]): Row[] {
  const rowsByKey = new Map<string, Row>();
  for (const row of rows) {
    const kept = rowsByKey.get(row.key);
    const rank = kept && (getNewestSequence(row) - getNewestSequence(kept) || countReasons(row) - countReasons(kept));
    if (rank === undefined || rank > 0) rowsByKey.set(row.key, row);
  }
  return [...rowsByKey.values()];
}

export class FeedModel {
  private readonly sources = new Map<SourceId, FeedSource>();
  private readonly openedKeys = new Set<string>();
  private readonly importLimits = new Map<string, number>();
  private readonly groupLimits = new Map<string, number>();
  private readonly groupPlaces = new Map<string, Arrival>();
  private readonly unreadTests = new Map<SourceId, (entry: ArrivedEntry) => boolean>();
  private unreadEntries: readonly CountedEntry[] | undefined;
  private scanLimit = SCAN_PAGE_SIZE;
  private currentFilter = SHOW_ALL;
  private pageCount = 1;
  private hold: Hold | undefined;

  constructor(private readonly pageSize: number) {}

  get filter(): FeedFilter {
    return this.currentFilter;
  }

  get projectNames(): string[] {
    return [...new Set([...this.sources.values()].flatMap(({ page }) => [...page.counts.keys()]))].sort();
  }

  /** Whether there is nothing to show with any filter. */
  get isEmpty(): boolean {
    return [...this.sources.values()].every(({ page }) => page.counts.size === 0);
  }

  /** From top to bottom, without the deferred entries and those that need the user. */
  get rows(): readonly EntryRow[] {
    return this.layOut(new Date()).groups.flatMap(({ rows }) => rows);
  }

  /** Newest first. They share one row, so they don't count toward the limit. */
  get importRows(): readonly ImportRow[] {
    return this.listShownRows().filter((row) => row.kind === 'import');
  }

  get hasDeferred(): boolean {
    return this.listLoadedRows().some((row) => this.isDeferred(row));
  }

  get flaggedRows(): readonly EntryRow[] {
    const rows = [...this.sources].flatMap(([id, { page }]) => this.toRows(id, page.flagged));
    return dropDuplicates(rows).flatMap((row) => (row.kind === 'entry' ? { ...row, needsAnswer: true } : []));
  }

  get proposalRows(): readonly EntryRow[] {
    const flaggedKeys = new Set(this.flaggedRows.map(({ key }) => key));
    const rows = dropDuplicates([...this.sources].flatMap(([id, { page }]) => this.toRows(id, page.proposals)));
    return rows.filter((row): row is EntryRow => row.kind === 'entry' && !flaggedKeys.has(row.key));
  }

  /** The last position that each source has loaded. */
  get lastSequences(): ReadonlyMap<SourceId, number> {
    return new Map([...this.sources].map(([id, { page }]) => [id, page.lastSequence]));
  }

  /** Whether entries that are marked as read make room for others, which then have to be loaded. */
  get isUnreadCapped(): boolean {
    return [...this.sources.values()].some(({ page }) => page.unread.length >= MAX_UNREAD_COUNT);
  }

  /** Lists the groups from top to bottom, and keeps them in that order until {@link sortGroups}. */
  showGroups(now: Date): { readonly groups: readonly FeedGroup[]; readonly hasMore: boolean } {
    const layout = this.layOut(now);
    this.groupPlaces.clear();
    for (const { name, place } of layout.groups) this.groupPlaces.set(name, place);
    return layout;
  }

  /** Lets the groups with the newest entries move to the top. Call this while they are out of view. */
  sortGroups(): void {
    this.groupPlaces.clear();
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
    const { mark, reader } = this.sources.get(id) ?? NEW_SOURCE;
    const { filter, openedKeys, importLimits, scanLimit, layout } = this;
    const heldAfter = this.hold?.lastSequences.get(id);
    return { ...layout, mark, reader, filter, openedKeys, importLimits, scanLimit, heldAfter };
  }

  getPage(id: SourceId): FeedPage {
    return (this.sources.get(id) ?? NEW_SOURCE).page;
  }

  /** A row keeps its place while the user browses, even if its entry is edited. */
  getArrival(row: FeedRow): Arrival {
    return this.hold?.arrivals.get(row.key) ?? toRowArrival(row);
  }

  setPage(id: SourceId, page: FeedPage): void {
    // These rows may include the user's own shares since the hold began.
    if (this.hold !== undefined) for (const row of this.rows) this.hold.arrivals.set(row.key, this.getArrival(row));
    this.update(id, { page });
  }

  /** @returns whether the source's page has to be loaded again */
  setReadState(id: SourceId, { mark, reader }: FeedReadState): boolean {
    const followedProjects = new Set(reader.followedProjects);
    const changedRules = new Set(reader.changedRules);
    const previous = this.sources.get(id) ?? NEW_SOURCE;
    const current = { mark, reader: { ...reader, followedProjects, changedRules } };
    this.update(id, current);
    if (!isDeepStrictEqual(previous.reader, current.reader) || !hasOnlyAdvanced(previous.mark, mark)) return true;
    return (this.filter.unreadOnly || this.isUnreadCapped) && !isDeepStrictEqual(previous.mark, mark);
  }

  remove(id: SourceId): void {
    this.sources.delete(id);
    this.forgetUnread();
  }

  setFilter(filter: FeedFilter): void {
    this.currentFilter = filter;
    this.pageCount = 1;
    this.hold = undefined;
    this.scanLimit = SCAN_PAGE_SIZE;
    this.openedKeys.clear();
    this.groupLimits.clear();
  }

  /** @param group the key of an expanded import, the name of a group, or {@link WHOLE_FEED} */
  addPage(group: string): void {
    const importLimit = this.importLimits.get(group);
    if (importLimit !== undefined) this.importLimits.set(group, importLimit + this.pageSize);
    else if (group === WHOLE_FEED) this.pageCount++;
    else this.groupLimits.set(group, this.getGroupLimit(group) + this.pageSize);
    if (this.listUncountedPeriods().length > 0) this.scanLimit += SCAN_PAGE_SIZE;
  }

  setImportExpanded(row: ImportRow, isExpanded: boolean): void {
    if (isExpanded) this.importLimits.set(getImportKey(row), this.pageSize);
    else this.importLimits.delete(getImportKey(row));
  }

  /** While entries are deferred, only the counts change. What the user shares in this window appears at once. */
  setDeferring(isDeferring: boolean): void {
    if (!isDeferring) this.hold = undefined;
    else
      this.hold ??= {
        arrivals: new Map(this.rows.map((row) => [row.key, toRowArrival(row)])),
        lastSequences: this.lastSequences,
      };
  }

  /** Lists the unread entries, newest first, including those that are deferred, filtered out or on later pages. */
  listUnread(): readonly CountedEntry[] {
    this.unreadEntries ??= this.listCounted((id, { unread }) => unread.filter(this.getUnreadTest(id))).sort((a, b) =>
      compareArrivals(toArrival(a.entry), toArrival(b.entry)),
    );
    return this.unreadEntries;
  }

  countUnread(): number {
    return this.listUnread().length;
  }

  /** Keeps an entry that the user has opened in a list of unread entries. */
  keepListed(version: Pick<EntryName, 'origin' | 'id'>): void {
    this.openedKeys.add(entryKey(version));
  }

  /** @returns for each source, those of the versions that were unread in it */
  markRead(versions: readonly Pick<EntryName, 'origin' | 'id'>[]): ReadonlyMap<SourceId, readonly ArrivedEntry[]> {
    const keys = new Set(versions.map(entryKey));
    const marked = new Map<SourceId, readonly ArrivedEntry[]>();
    for (const [id, { page, mark, reader }] of this.sources) {
      const isUnread = createUnreadTest(mark, reader);
      const known = [...page.items.filter((item) => 'id' in item), ...page.unloaded, ...page.unread];
      const matches = known.filter((entry) => keys.has(entryKey(entry)) && isUnread(entry));
      const entries = new Map(matches.map((entry) => [entryKey(entry), entry]));
      if (entries.size === 0) continue;
      this.update(id, { mark: mergeReadMarks(mark, { beyond: [...entries.keys()] }) });
      marked.set(id, [...entries.values()]);
    }
    return marked;
  }

  markReadUpTo(id: SourceId, upTo: number): void {
    const { mark } = this.sources.get(id) ?? NEW_SOURCE;
    this.update(id, { mark: mergeReadMarks(mark, { upTo }) });
  }

  private get layout(): GroupLayout {
    const { pageCount, pageSize, groupLimits, groupPlaces } = this;
    return { limit: pageCount * pageSize, pageSize, groupLimits, groupPlaces };
  }

  private update(id: SourceId, change: Partial<FeedSource>): void {
    this.sources.set(id, { ...(this.sources.get(id) ?? NEW_SOURCE), ...change });
    this.forgetUnread();
  }

  private forgetUnread(): void {
    this.unreadEntries = undefined;
    this.unreadTests.clear();
  }

  /** Lists an entry that several projects have received once. */
  private listCounted(select: (id: SourceId, page: FeedPage) => readonly ArrivedEntry[]): CountedEntry[] {
    const entries = [...this.sources].flatMap(([source, { page }]) =>
      select(source, page).map((entry) => ({ key: `${page.hubId} ${entryKey(entry)}`, source, entry })),
    );
    return [...new Map(entries.map((counted) => [counted.key, counted])).values()];
  }

  private listUncountedPeriods(): Period[] {
    return [...this.sources.values()].flatMap(({ page }) => page.uncountedPeriod ?? []);
  }

  private layOut(now: Date) {
    const { layout } = this;
    const rows = this.listEntryRows();
    const listedRows = [...rows, ...this.flaggedRows, ...this.proposalRows];
    const listedKeys = new Set(listedRows.map(({ entry }) => entryKey(entry)));
    const unloaded = this.listCounted((_, page) => page.unloaded.filter((entry) => !listedKeys.has(entryKey(entry))));
    const getArrival = (item: EntryRow | CountedEntry): Arrival =>
      isLoaded(item) ? this.getArrival(item) : toArrival(item.entry);
    const allGroups = groupArrivals([...rows, ...unloaded], getArrival, layout, now);
    const uncountedPeriods = this.listUncountedPeriods();
    const groups = allGroups
      .slice(0, countFillingGroups(allGroups, layout))
      .map(({ name, period, place, items }) => {
        const shownRows = items.filter(isLoaded).slice(0, getGroupLimit(layout, name));
        return {
          name,
          place,
          origin: place.origin,
          rows: shownRows,
          restCount: items.length - shownRows.length,
          unread: items.filter(({ source, entry }) => this.isUnreadRow(source, entry)).map(({ entry }) => entry),
          isCounted: !uncountedPeriods.includes(period),
        };
      })
      // The next page's groups appear once they are loaded.
      .filter((group) => group.rows.length > 0);
    return { groups, hasMore: groups.length < allGroups.length || uncountedPeriods.length > 0 };
  }

  private isSharedFromThisWindow(entry: Parameters<typeof isOwnShare>[0]): boolean {
    return [...this.sources.values()].some(({ reader }) => isOwnShare(entry, reader));
  }

  /** What the user shares from one of the window's projects isn't news in the others. */
  private getUnreadTest(id: SourceId): (entry: ArrivedEntry) => boolean {
    const knownTest = this.unreadTests.get(id);
    if (knownTest !== undefined) return knownTest;
    const { mark, reader } = this.sources.get(id) ?? NEW_SOURCE;
    const isUnread = createUnreadTest(mark, reader);
    const test = (entry: ArrivedEntry): boolean => isUnread(entry) && !this.isSharedFromThisWindow(entry);
    this.unreadTests.set(id, test);
    return test;
  }

  /** A replacement is one piece of news, so only the successor is unread. */
  private isUnreadRow(id: SourceId, entry: ArrivedEntry): boolean {
    return this.getUnreadTest(id)(entry) && entry.news?.successor === undefined;
  }

  private toRows(id: SourceId, items: FeedPage['items']): FeedRow[] {
    const source = this.sources.get(id) ?? NEW_SOURCE;
    const { hubId } = source.page;
    return items.map((item) => {
      if ('count' in item) return { kind: 'import', key: `${hubId} ${getImportKey(item)}`, source: id, ...item };
      const needsUpdate = item.kind === 'rule' && isChangedRule(item, source.reader);
      const key = `${hubId} ${entryKey({ origin: item.origin, id: item.first_id })}`;
      const unread = this.isUnreadRow(id, item);
      return { kind: 'entry', key, source: id, entry: item, unread, needsUpdate };
    });
  }

  private listLoadedRows(): FeedRow[] {
    return [...this.sources].flatMap(([id, { page }]) => this.toRows(id, [...page.items, ...page.backfill]));
  }

  private listEntryRows(): EntryRow[] {
    return this.listShownRows().filter((row) => row.kind === 'entry');
  }

  private isDeferred(row: FeedRow): boolean {
    const arrival = toRowArrival(row);
    if (arrival.sequence <= (this.hold?.lastSequences.get(row.source) ?? Infinity)) return false;
    const isEditOfShownRow = row.kind === 'entry' && this.hold?.arrivals.has(row.key) === true;
    return !isEditOfShownRow && !this.isSharedFromThisWindow(arrival);
  }

  private listShownRows(): FeedRow[] {
    const listedKeys = new Set([...this.flaggedRows, ...this.proposalRows].map(({ key }) => key));
    return dropDuplicates(this.listLoadedRows().filter((row) => !this.isDeferred(row)))
      .filter((row) => !listedKeys.has(row.key))
      .map((row) => ({ row, ...this.getArrival(row) }))
      .sort(compareArrivals)
      .map(({ row }) => row);
  }
}
