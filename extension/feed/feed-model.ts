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
import type { SourceId } from './entry-actions';
import { type FeedFilter, SHOW_ALL } from './feed-filter';
import { EMPTY_PAGE, type FeedImport, type FeedPage, type FeedPageQuery } from './feed-page';
import { getPeriod, type Period } from './relative-time';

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

/** A row's place in the feed. */
interface Arrival extends Pick<ArrivedEntry, 'origin' | 'client' | 'sequence'> {
  readonly isNews: boolean;
  /** The time of the news, or else when the entry was written. */
  readonly time: string;
}

/** The feed as it was when the user started to browse it. */
interface Hold {
  readonly arrivals: Map<string, Arrival>;
  readonly lastSequences: ReadonlyMap<SourceId, number>;
}

const NEW_SOURCE: FeedSource = { page: EMPTY_PAGE, mark: EVERYTHING_READ, reader: ANONYMOUS_READER };

function toArrival(row: FeedRow): Arrival {
  const { origin, client, sequence } = row.kind === 'import' ? row : row.entry;
  if (row.kind === 'import') return { origin, client, sequence, isNews: false, time: row.received_at };
  const { news, createdAt } = row.entry;
  if (news === undefined) return { origin, client, sequence, isNews: false, time: createdAt };
  return { origin, client: news.client, sequence: news.sequence, isNews: true, time: news.at };
}

const compareArrivals = (a: Arrival, b: Arrival): number =>
  Number(b.isNews) - Number(a.isNews) || Date.parse(b.time) - Date.parse(a.time) || b.sequence - a.sequence;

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
  private currentFilter = SHOW_ALL;
  private pageCount = 1;
  private hold: Hold | undefined;

  constructor(private readonly pageSize: number) {}

  get filter(): FeedFilter {
    return this.currentFilter;
  }

  get limit(): number {
    return this.pageCount * this.pageSize;
  }

  get projectNames(): string[] {
    return [...new Set([...this.sources.values()].flatMap(({ page }) => [...page.counts.keys()]))].sort();
  }

  /** Whether there is nothing to show with any filter. */
  get isEmpty(): boolean {
    return [...this.sources.values()].every(({ page }) => page.counts.size === 0);
  }

  /** Newest first, without the deferred entries and those that need the user. */
  get rows(): readonly EntryRow[] {
    return this.listEntryRows().slice(0, this.limit);
  }

  /** Newest first. They share one row, so they don't count toward the limit. */
  get importRows(): readonly ImportRow[] {
    return this.listShownRows().filter((row) => row.kind === 'import');
  }

  get hasMore(): boolean {
    return [...this.sources.values()].some(({ page }) => page.hasMore) || this.listEntryRows().length > this.limit;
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

  /** Lists the entries of an import that have been loaded. */
  listImportedRows({ source, entries }: ImportRow): readonly FeedRow[] {
    return this.toRows(source, entries).map((row) => ({ ...row, key: `import ${row.key}` }));
  }

  /** Says what to load for a source. */
  getQuery(id: SourceId): FeedPageQuery {
    const { mark, reader } = this.sources.get(id) ?? NEW_SOURCE;
    const { filter, openedKeys, importLimits, limit } = this;
    return { mark, reader, filter, openedKeys, importLimits, limit, heldAfter: this.hold?.lastSequences.get(id) };
  }

  getPage(id: SourceId): FeedPage {
    return (this.sources.get(id) ?? NEW_SOURCE).page;
  }

  /** A row keeps its place while the user browses, even if its entry is edited. */
  getArrival(row: FeedRow): Arrival {
    return this.hold?.arrivals.get(row.key) ?? toArrival(row);
  }

  /** An import isn't news, so its entries are never recent, whenever they were written. */
  getPeriod(row: FeedRow, now: Date): Period {
    const { isNews, time } = this.getArrival(row);
    return isNews ? getPeriod(time, now) : 'Earlier';
  }

  setPage(id: SourceId, page: FeedPage): void {
    // These rows may include the user's own shares since the hold began.
    if (this.hold !== undefined) for (const row of this.rows) this.hold.arrivals.set(row.key, this.getArrival(row));
    this.update(id, { page });
  }

  /** @returns whether anything has changed */
  setReadState(id: SourceId, { mark, reader }: FeedReadState): boolean {
    const followedProjects = new Set(reader.followedProjects);
    const changedRules = new Set(reader.changedRules);
    const previous = this.sources.get(id);
    this.update(id, { mark, reader: { ...reader, followedProjects, changedRules } });
    return !isDeepStrictEqual(previous, this.sources.get(id));
  }

  remove(id: SourceId): void {
    this.sources.delete(id);
  }

  setFilter(filter: FeedFilter): void {
    this.currentFilter = filter;
    this.pageCount = 1;
    this.hold = undefined;
    this.openedKeys.clear();
  }

  /** @param group the key of an expanded import, or else any of the feed's groups */
  addPage(group = ''): void {
    const importLimit = this.importLimits.get(group);
    if (importLimit === undefined) this.pageCount++;
    else this.importLimits.set(group, importLimit + this.pageSize);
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
        arrivals: new Map(this.rows.map((row) => [row.key, toArrival(row)])),
        lastSequences: new Map([...this.sources].map(([id, { page }]) => [id, page.lastSequence])),
      };
  }

  /** Counts the unread entries, including those that are deferred, filtered out or on later pages. */
  countUnread(): number {
    const entries = [...this.sources.values()].flatMap((source) =>
      source.page.unread.filter(this.createUnreadTest(source)),
    );
    return new Set(entries.map(entryKey)).size;
  }

  /** @returns the version, for each source in which it was unread */
  markRead(version: Pick<EntryName, 'origin' | 'id'>): ReadonlyMap<SourceId, ArrivedEntry> {
    const key = entryKey(version);
    const marked = new Map<SourceId, ArrivedEntry>();
    for (const [id, { page, mark, reader }] of this.sources) {
      const entries = [...page.items.filter((item) => 'id' in item), ...page.unread];
      const entry = entries.find((candidate) => entryKey(candidate) === key);
      if (entry === undefined || !createUnreadTest(mark, reader)(entry)) continue;
      this.update(id, { mark: mergeReadMarks(mark, { beyond: [key] }) });
      this.openedKeys.add(key);
      marked.set(id, entry);
    }
    return marked;
  }

  /** @returns the sequence number up to which the source is now read */
  markAllRead(id: SourceId): number {
    const { page, mark } = this.sources.get(id) ?? NEW_SOURCE;
    this.update(id, { mark: mergeReadMarks(mark, { upTo: page.lastSequence }) });
    return page.lastSequence;
  }

  private update(id: SourceId, change: Partial<FeedSource>): void {
    this.sources.set(id, { ...(this.sources.get(id) ?? NEW_SOURCE), ...change });
  }

  private isSharedFromThisWindow(entry: Parameters<typeof isOwnShare>[0]): boolean {
    return [...this.sources.values()].some(({ reader }) => isOwnShare(entry, reader));
  }

  /** What the user shares from one of the window's projects isn't news in the others. */
  private createUnreadTest({ mark, reader }: FeedSource): (entry: ArrivedEntry) => boolean {
    const isUnread = createUnreadTest(mark, reader);
    return (entry) => isUnread(entry) && !this.isSharedFromThisWindow(entry);
  }

  private toRows(id: SourceId, items: FeedPage['items']): FeedRow[] {
    const source = this.sources.get(id) ?? NEW_SOURCE;
    const isUnread = this.createUnreadTest(source);
    const { hubId } = source.page;
    return items.map((item) => {
      if ('count' in item) return { kind: 'import', key: `${hubId} ${getImportKey(item)}`, source: id, ...item };
      const needsUpdate = item.kind === 'rule' && isChangedRule(item, source.reader);
      const key = `${hubId} ${entryKey({ origin: item.origin, id: item.first_id })}`;
      // A replacement is one piece of news, so only the successor is unread.
      const unread = isUnread(item) && item.news?.successor === undefined;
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
    const arrival = toArrival(row);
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
