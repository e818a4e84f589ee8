/**
 * The state behind the feed view and the What's New page. It merges the pages of the window's projects into one list,
 * and knows which entries are unread. `FeedController` loads the pages, and `FeedView` draws the result. This module
 * does no I/O.
 *
 * Terms:
 * - A "source" is one of the window's projects, through which entries are received. Several can receive the same entry.
 * - A "page" is what has been loaded from one source. See `feed-page.ts`.
 * - A `mark` is a source's read mark, which says what the user has read. A `reader` is the user and project it is for.
 * - While the user browses, the layout is "frozen" and new entries are "deferred", so that rows don't move.
 * - A "held" row stays under "Unread" after it was read, until the user turns to something else.
 */

import { isDeepStrictEqual } from 'node:util';
import type { FlagAnswer, MentionedEntry, RepliedEntry } from '../../../core/client/catalog/catalog';
import { entryKey, type EntryName } from '../../../core/model/entry/entry';
import type { Note } from '../../../core/model/entry/notes';
import { type ConversationPositions, PositionList } from '../../../core/model/entry/positions';
import {
  ANONYMOUS_READER,
  type ArrivedEntry,
  createUnreadTest,
  EVERYTHING_READ,
  type FeedReader,
  getFeedSequence,
  isChangedRule,
  isOwnShare,
  mergeReadMarks,
  type ReadMark,
} from '../../../core/model/entry/read-mark';
import { applyPositions, listReadPositions, type Mention, toPositions } from '../../../core/model/lifecycle/audience';
import { getImportKey } from '../../../core/model/lifecycle/news';
import type { ReceivedView } from '../../../core/reading/view/entry-view';
import { MAX_UNREAD_COUNT } from '../../project/connection-status';
import type { SourceId } from '../entries/entry-actions';
import type { Period } from '../entries/relative-time';
import { type FeedFilter, matchesFilter, SHOW_ALL } from './feed-filter';
import {
  type Arrival,
  type Batch,
  compareArrivals,
  countFillingBatches,
  createArrivalPeriodFinder,
  createEditorUnreadTest,
  FOLDED_TASKS,
  getArrivalDay,
  getBatchLimit,
  getGroupLimit,
  type GroupLayout,
  listBatches,
  toArrival,
  UNREAD_GROUP,
} from './feed-groups';
import { EMPTY_PAGE, type FeedImport, type FeedPage, type FeedPageQuery } from './feed-page';

interface RowIdentity {
  /** The key is the same in all projects that use one hub, and doesn't change when the entry is edited. */
  readonly key: string;
  readonly source: SourceId;
}

/** Why an entry is listed under "For you". A flag is one that the entry's project has yet to answer. */
export type Concern =
  | { readonly kind: 'mention' | 'reply' | 'flag' | 'proposal' }
  | { readonly kind: 'answer'; readonly answer: FlagAnswer };

export interface EntryRow extends RowIdentity {
  readonly kind: 'entry';
  readonly entry: ReceivedView;
  readonly unread: boolean;
  readonly concern?: Concern;
  /** The unread replies for the user, oldest first. A row under "For you" has them whatever its concern is. */
  readonly replies?: readonly Note[];
  /** The mentions that wait for the user, oldest first. Like `replies`, these don't depend on the concern. */
  readonly mentions?: readonly Mention[];
  /** Set if no heading above the row names its project. The row then names it, and the entry's author. */
  readonly namesProject?: boolean;
  /** Whether this is a followed rule that an update would change. */
  readonly needsUpdate?: boolean;
  /** Whether the user has written a reply, a flag or an answer on the entry that they could erase. */
  readonly hasOwnNotes?: boolean;
}

export interface ImportRow extends RowIdentity, FeedImport {
  readonly kind: 'import';
}

export type FeedRow = EntryRow | ImportRow;

/** An entry whose text isn't loaded. It has no row, but it is included in counts such as that of the unread entries. */
interface CountedEntry {
  readonly source: SourceId;
  readonly entry: ArrivedEntry;
}

export interface EntryStub extends CountedEntry {
  /** Identifies the newest version, in all projects that use one hub. */
  readonly key: string;
}

/** The row that stands for the rest of a burst. See `feed-groups.ts`. */
export interface BurstRow {
  readonly kind: 'burst';
  /** The name with which {@link FeedModel.addPage} unfolds it. */
  readonly name: string;
  readonly origin: string;
  readonly count: number;
  /** False if there may be more than the count says. */
  readonly isCountComplete: boolean;
}

/** What all projects have shared in one period, newest first, without what is unread. */
export interface FeedGroup {
  readonly period: Period;
  readonly rows: readonly (EntryRow | BurstRow)[];
}

/** The first rows of a list. */
interface PagedRows {
  readonly rows: readonly EntryRow[];
  /** How many entries follow the rows. */
  readonly restCount: number;
}

export interface UnreadGroup extends PagedRows {
  /** In no order. Includes the entries that follow the rows, but not the held rows that were read. */
  readonly unread: readonly ArrivedEntry[];
}

interface PlacedRow {
  readonly row: EntryRow | BurstRow;
  readonly arrival: Arrival;
}

/** What decides which of a project's entries are unread. The state is plain data, so it can cross processes. */
export interface FeedReadState {
  readonly mark: ReadMark;
  /** The entries with mentions that wait for the user, the newest mention first. */
  readonly mentioned?: readonly MentionedEntry[];
  /** The project's own entries that have a flag to answer. */
  readonly flags?: readonly ReceivedView[];
  /** What teammates have proposed for the project. */
  readonly proposals?: readonly ReceivedView[];
  /** The unread answers to the user's flags, newest first. */
  readonly answers?: readonly FlagAnswer[];
  /** The entries with unread replies for the user, the newest reply first. */
  readonly replied?: readonly RepliedEntry[];
  readonly reader: Pick<FeedReader, 'project' | 'client'> &
    Record<'followedProjects' | 'changedRules', readonly string[]>;
}

/** The positions that one action of the user moves, for each source. */
export type Moves = ReadonlyMap<SourceId, readonly ConversationPositions[]>;

/** What the model knows about one of the window's projects. */
interface FeedSource {
  readonly page: FeedPage;
  readonly mark: ReadMark;
  readonly reader: FeedReader;
  readonly mentioned: readonly MentionedEntry[];
  readonly flags: readonly ReceivedView[];
  readonly proposals: readonly ReceivedView[];
  readonly answers: readonly FlagAnswer[];
  readonly replied: readonly RepliedEntry[];
}

/**
 * The feed as it was when the user started to browse it. Until they stop, rows keep these positions and new entries
 * wait.
 */
interface FrozenLayout {
  readonly arrivals: Map<string, Arrival>;
  readonly lastSequences: ReadonlyMap<SourceId, number>;
}

const NEW_SOURCE: FeedSource = {
  page: EMPTY_PAGE,
  mark: EVERYTHING_READ,
  reader: ANONYMOUS_READER,
  mentioned: [],
  flags: [],
  proposals: [],
  answers: [],
  replied: [],
};

/** Counting the batches stops here until the user loads more, because each entry has to be read from the cache. */
const SCAN_PAGE_SIZE = 10_000;
const CONCERN_ORDER = ['mention', 'reply', 'answer', 'flag', 'proposal'] as const;
/** The group name that means the whole feed in {@link FeedModel.addPage}. */
export const WHOLE_FEED = 'feed';

function toRowArrival(row: FeedRow): Arrival {
  if (row.kind === 'entry') return toArrival(row.entry);
  const { origin, client, sequence, received_at: time } = row;
  return { origin, client, sequence, isNews: false, time };
}

/** Only a loaded entry has a row, and only a row has a `kind`. */
const isLoaded = (item: EntryRow | CountedEntry): item is EntryRow => 'kind' in item;

const isImport = (item: ReceivedView | FeedImport): item is FeedImport => 'count' in item;

/** Whether everything that one read mark has as read is read in a later one. */
function hasOnlyAdvanced(previous: ReadMark, mark: ReadMark): boolean {
  const keys = new Set(mark.beyond);
  if (!isDeepStrictEqual(previous.otherViews, mark.otherViews)) return false;
  return previous.upTo <= mark.upTo && previous.beyond.every((key) => keys.has(key));
}

const getNewestSequence = (row: FeedRow): number => (row.kind === 'import' ? row.sequence : row.entry.sequence);

/** Counts the reasons why a row needs attention. */
function countReasons(row: FeedRow): number {
  if (row.kind === 'import') return 0;
  let count = 0;
  if (row.unread) count++;
  if (row.needsUpdate === true) count++;
  return count;
}

/** Prefers the newest version, and then the row that needs more attention. */
function isBetterRow(row: FeedRow, other: FeedRow): boolean {
  const sequence = getNewestSequence(row);
  const otherSequence = getNewestSequence(other);
  if (sequence !== otherSequence) return sequence > otherSequence;
  return countReasons(row) > countReasons(other);
}

/** Keeps one row for an entry that several projects have received. */
function dropDuplicates<Row extends FeedRow>(rows: readonly Row[]): Row[] {
  const rowsByKey = new Map<string, Row>();
  for (const row of rows) {
    const keptRow = rowsByKey.get(row.key);
    if (keptRow === undefined || isBetterRow(row, keptRow)) rowsByKey.set(row.key, row);
  }
  return [...rowsByKey.values()];
}

export class FeedModel {
  private readonly sources = new Map<SourceId, FeedSource>();
  /** The held rows by their keys. */
  private readonly heldRows = new Map<string, EntryRow>();
  private readonly importLimits = new Map<string, number>();
  private readonly groupLimits = new Map<string, number>();
  private readonly unreadTests = new Map<SourceId, (entry: ArrivedEntry) => boolean>();
  /** The feed shows these, but they aren't stored yet, because the user may still undo them. */
  private readonly pendingMoves = new Set<Moves>();
  private countedUnread: readonly CountedEntry[] | undefined;
  private sortedUnread: readonly EntryStub[] | undefined;
  private unloadedEntries: readonly CountedEntry[] | undefined;
  private concernRows: readonly EntryRow[] | undefined;
  private scanLimit = SCAN_PAGE_SIZE;
  private currentFilter = SHOW_ALL;
  private pageCount = 1;
  /** Set while the user browses the feed, so that new entries are deferred. */
  private frozen: FrozenLayout | undefined;

  constructor(private readonly pageSize: number) {}

  get filter(): FeedFilter {
    return this.currentFilter;
  }

  get projectNames(): string[] {
    const names = [...this.sources.values()].flatMap(({ page }) => [...page.counts.keys()]);
    return [...new Set(names)].sort();
  }

  /** Whether there is nothing to show with any filter. */
  get isEmpty(): boolean {
    return [...this.sources.values()].every(({ page }) => page.counts.size === 0);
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

  /** The shared entries under "For you", each once. Mentions come first, because someone waits for an answer. */
  get forYouRows(): readonly EntryRow[] {
    this.concernRows ??= this.listConcernRows();
    return this.concernRows;
  }

  /** Finds the position in the log of the oldest unread reply for the user on an entry. */
  findFirstUnreadReply(source: SourceId, { origin, id }: Pick<EntryName, 'origin' | 'id'>): number | undefined {
    const row = this.listReplyRows(source).find(
      ({ entry }) => entry.origin === origin && [entry.id, entry.first_id].includes(id),
    );
    return row?.replies?.[0]?.sequence;
  }

  /** The last position that each source has loaded. */
  get lastSequences(): ReadonlyMap<SourceId, number> {
    return new Map([...this.sources].map(([id, { page }]) => [id, page.lastSequence]));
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

  toEntryRow(id: SourceId, entry: ReceivedView): EntryRow {
    const { page, reader } = this.getSource(id);
    const needsUpdate = entry.kind === 'rule' && isChangedRule(entry, reader);
    const key = `${page.hubId} ${entryKey({ origin: entry.origin, id: entry.first_id })}`;
    const hasOwnNotes = page.notedKeys.has(entryKey(entry));
    return { kind: 'entry', key, source: id, entry, unread: this.isUnreadRow(id, entry), needsUpdate, hasOwnNotes };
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

  getPage(id: SourceId): FeedPage {
    return this.getSource(id).page;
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
      reader: { ...reader, followedProjects, changedRules },
    };
    this.update(id, current);
    if (!isDeepStrictEqual(previous.reader, current.reader)) return true;
    if (!hasOnlyAdvanced(previous.mark, mark)) return true;
    return this.hasRowsToMove(id);
  }

  remove(id: SourceId): void {
    this.sources.delete(id);
    this.forgetUnread();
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

  /** Creates a function that tells whether an entry is under "For you". */
  createForYouTest(): (entry: CountedEntry) => boolean {
    return this.createRowTest(this.forYouRows);
  }

  /** Lists the entries that {@link countUnread} counts, newest first. */
  listOtherUnread(): readonly EntryStub[] {
    this.sortedUnread ??= this.listCountedUnread()
      .map(({ source, entry }) => ({ key: `${this.getPage(source).hubId} ${entryKey(entry)}`, source, entry }))
      .sort((a, b) => compareArrivals(toArrival(a.entry), toArrival(b.entry)));
    return this.sortedUnread;
  }

  /** Includes what is deferred, filtered out or on later pages, but not "For you", which has its own count. */
  countUnread(): number {
    return this.listCountedUnread().length;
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

  /** @returns for each source, those of the versions that were unread in it */
  markRead(versions: readonly Pick<EntryName, 'origin' | 'id'>[]): ReadonlyMap<SourceId, readonly ArrivedEntry[]> {
    const keys = new Set(versions.map(entryKey));
    // Most entries fail the test of the ID, which saves building thousands of keys.
    const ids = new Set(versions.map(({ id }) => id));
    const isNamed = (entry: ArrivedEntry): boolean => ids.has(entry.id) && keys.has(entryKey(entry));
    const marked = new Map<SourceId, readonly ArrivedEntry[]>();
    for (const [id, { page, mark, reader, mentioned }] of this.sources) {
      const isUnread = createUnreadTest(mark, reader);
      const loaded = page.items.filter((item): item is ReceivedView => !isImport(item));
      const pageEntries = [...loaded, ...page.unloaded, ...page.unread].filter(isNamed);
      // Another project's task is never unread, but it may mention the user.
      const asking = mentioned.filter(({ mentions }) =>
        mentions.some((mention) => mention.note === undefined && mention.isRead !== true),
      );
      const matches = [...pageEntries.filter(isUnread), ...asking.map(({ entry }) => entry).filter(isNamed)];
      const entries = new Map(matches.map((entry) => [entryKey(entry), entry]));
      if (entries.size === 0) continue;
      const newMark = mergeReadMarks(mark, { beyond: [...entries.keys()] });
      this.update(id, { mark: newMark });
      marked.set(id, [...entries.values()]);
    }
    return marked;
  }

  /**
   * Finds what reading these entries' mentions, answers and replies would move.
   * @param lastSequence leaves the later ones unread
   */
  findReadMoves(versions: readonly Pick<EntryName, 'origin' | 'id'>[], lastSequence = Infinity): Moves {
    const keys = new Set(versions.map(entryKey));
    const select = <Item extends { readonly entry: ReceivedView }>(items: readonly Item[]): Item[] =>
      items.filter(({ entry }) => keys.has(entryKey(entry)));
    return this.findMoves(({ mentioned, replied, answers }) =>
      listReadPositions(
        { mentioned: select(mentioned), replied: select(replied), answers: select(answers) },
        lastSequence,
      ),
    );
  }

  /** Finds what taking an entry's mentions off "For you" would move. */
  findDoneMoves(version: Pick<EntryName, 'origin' | 'id'>): Moves {
    return this.findMoves(({ mentioned }) => {
      const item = mentioned.find(({ entry }) => entryKey(entry) === entryKey(version));
      return item === undefined ? [] : toPositions(item.entry, item.mentions, 'done');
    });
  }

  /** Shows positions as moved until the next read state is set. */
  applyMoves(moves: Moves): void {
    for (const [id, positions] of moves) {
      if (this.sources.has(id)) this.update(id, applyPositions(this.getSource(id), new PositionList(positions)));
    }
  }

  /** Shows pending positions as moved, whatever read state is set meanwhile. */
  setPending(moves: Moves, isPending: boolean): void {
    if (isPending) this.pendingMoves.add(moves);
    else this.pendingMoves.delete(moves);
    this.forgetUnread();
  }

  markReadUpTo(id: SourceId, upTo: number): void {
    const { mark } = this.getSource(id);
    this.update(id, { mark: mergeReadMarks(mark, { upTo }) });
  }

  private get layout(): GroupLayout {
    const { pageCount, pageSize, groupLimits, filter } = this;
    const windowProjects = new Set([...this.sources.values()].map(({ reader }) => reader.project));
    const wantsTasks = filter.kinds.includes('task');
    const isFolded: GroupLayout['isFolded'] = ({ kind, origin }) =>
      kind === 'task' && !wantsTasks && !windowProjects.has(origin);
    return { limit: pageCount * pageSize, pageSize, groupLimits, isFolded };
  }

  /** Creates a function that tells whether an entry has one of these rows. */
  private createRowTest(rows: readonly EntryRow[]): (entry: CountedEntry) => boolean {
    const rowsBySequence = Map.groupBy(rows, ({ entry }) => entry.sequence);
    const getHubId = ({ source }: CountedEntry): string => this.getPage(source).hubId;
    return (item) => rowsBySequence.get(item.entry.sequence)?.some((row) => getHubId(row) === getHubId(item)) === true;
  }

  /** Each redraw needs these, and there may be thousands, so they are unsorted and have no keys. */
  private listCountedUnread(): readonly CountedEntry[] {
    if (this.countedUnread !== undefined) return this.countedUnread;
    const isForYou = this.createForYouTest();
    const unread = this.listDistinct((id, page) => page.unread.filter(this.getUnreadTest(id)));
    this.countedUnread = unread.filter((entry) => !isForYou(entry));
    return this.countedUnread;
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

  private getSource(id: SourceId): FeedSource {
    return this.sources.get(id) ?? NEW_SOURCE;
  }

  private getShownSource(id: SourceId): FeedSource {
    const positions = [...this.pendingMoves].flatMap((moves) => moves.get(id) ?? []);
    return positions.length === 0
      ? this.getSource(id)
      : applyPositions(this.getSource(id), new PositionList(positions));
  }

  private findMoves(find: (source: FeedSource) => readonly ConversationPositions[]): Moves {
    const moves = [...this.sources.keys()].map((id) => [id, find(this.getShownSource(id))] as const);
    return new Map(moves.filter(([, positions]) => positions.length > 0));
  }

  private update(id: SourceId, change: Partial<FeedSource>): void {
    this.sources.set(id, { ...this.getSource(id), ...change });
    this.forgetUnread();
  }

  private forgetUnread(): void {
    this.countedUnread = undefined;
    this.sortedUnread = undefined;
    this.unloadedEntries = undefined;
    this.concernRows = undefined;
    this.unreadTests.clear();
  }

  private listConcernRows(): EntryRow[] {
    const listRows = (kind: Concern['kind']): EntryRow[] =>
      dropDuplicates([...this.sources.keys()].flatMap((id) => this.listSourceConcerns(id, kind)));
    // Show each entry for only one reason. A flag or proposal takes precedence, because it stays listed after it is
    // read.
    const kinds = ['flag', 'proposal', 'answer', 'mention', 'reply'] as const;
    const rowsByKey = new Map<string, EntryRow>();
    for (const row of kinds.flatMap(listRows)) {
      const listedRow = rowsByKey.get(row.key);
      if (listedRow === undefined) rowsByKey.set(row.key, row);
      else rowsByKey.set(row.key, { ...row, ...listedRow, unread: listedRow.unread || row.unread });
    }

    const rows = [...rowsByKey.values()];
    return CONCERN_ORDER.flatMap((kind) => rows.filter(({ concern }) => concern?.kind === kind));
  }

  private listSourceConcerns(id: SourceId, kind: Concern['kind']): EntryRow[] {
    const { mentioned, answers, flags, proposals } = this.getShownSource(id);
    switch (kind) {
      case 'flag':
        return flags.map((entry) => ({ ...this.toEntryRow(id, entry), concern: { kind } }));
      case 'proposal':
        return proposals.map((entry) => ({ ...this.toEntryRow(id, entry), concern: { kind } }));
      case 'answer':
        return answers.map((answer) => ({
          ...this.toEntryRow(id, answer.entry),
          unread: true,
          concern: { kind, answer },
        }));
      case 'reply':
        return this.listReplyRows(id);
      case 'mention':
        return mentioned.map(({ entry, mentions }) => {
          const row = this.toEntryRow(id, entry);
          const unread = row.unread || mentions.some((mention) => mention.isRead !== true);
          return { ...row, unread, concern: { kind }, mentions };
        });
    }
  }

  private listReplyRows(id: SourceId): EntryRow[] {
    const { replied } = this.getShownSource(id);
    return replied.map(({ entry, replies }) => ({
      ...this.toEntryRow(id, entry),
      unread: true,
      concern: { kind: 'reply' },
      replies,
    }));
  }

  /** Collects the selected entries from all projects. An entry that several of them have received is listed once. */
  private listDistinct(select: (id: SourceId, page: FeedPage) => readonly ArrivedEntry[]): CountedEntry[] {
    const distinct: CountedEntry[] = [];
    for (const hubSources of Map.groupBy([...this.sources], ([, { page }]) => page.hubId).values()) {
      const entriesBySequence = new Map<number, CountedEntry>();
      for (const [source, { page }] of hubSources) {
        for (const entry of select(source, page)) entriesBySequence.set(entry.sequence, { source, entry });
      }
      for (const entry of entriesBySequence.values()) distinct.push(entry);
    }
    return distinct;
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

  /** Lists the selected ones of the entries that were only counted, unless they have a row elsewhere in the feed. */
  private listUnloaded(rows: readonly EntryRow[], isSelected: (stub: CountedEntry) => boolean): CountedEntry[] {
    const isListed = this.createRowTest([...rows, ...this.forYouRows]);
    this.unloadedEntries ??= this.listDistinct((_, page) => page.unloaded);
    return this.unloadedEntries.filter((stub) => isSelected(stub) && !isListed(stub));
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

  private getUnreadTest(id: SourceId): (entry: ArrivedEntry) => boolean {
    const cachedTest = this.unreadTests.get(id);
    if (cachedTest !== undefined) return cachedTest;
    const { mark, reader } = this.getSource(id);
    const test = createEditorUnreadTest(mark, reader);
    this.unreadTests.set(id, test);
    return test;
  }

  /** Whether an entry's row is shown as unread. A replacement is one piece of news, so the replaced entry never is. */
  private isUnreadRow(id: SourceId, entry: ArrivedEntry): boolean {
    const isUnread = this.getUnreadTest(id);
    return isUnread(entry) && entry.news?.successor === undefined;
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
