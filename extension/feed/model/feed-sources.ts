/**
 * Knows what is unread in the window's projects, and what is under "For you". `FeedModel` adds the layout.
 *
 * Terms:
 * - A "source" is one of the window's projects, through which entries are received. Several can receive the same entry.
 * - A "page" is what has been loaded from one source. See `feed-page.ts`.
 * - A `mark` is a source's read mark, which says what the user has read. A `reader` is the user and project it is for.
 */

import type { Answer, MentionedEntry, RepliedEntry } from '../../../core/client/catalog/catalog';
import { entryKey, type EntryName } from '../../../core/model/entry/entry';
import { type ConversationPositions, PositionList } from '../../../core/model/entry/positions';
import {
  ANONYMOUS_READER,
  type ArrivedEntry,
  createUnreadTest,
  EVERYTHING_READ,
  type FeedReader,
  isChangedRule,
  mergeReadMarks,
  type ReadMark,
} from '../../../core/model/entry/read-mark';
import { applyPositions, listReadPositions, type Mention, toPositions } from '../../../core/model/lifecycle/audience';
import type { ReceivedView } from '../../../core/reading/view/entry-view';
import type { SourceId } from '../entries/entry-actions';
import { compareArrivals, createEditorUnreadTest, toArrival } from './feed-groups';
import { EMPTY_PAGE, type FeedImport, type FeedPage } from './feed-page';
import { type Concern, type CountedEntry, dropDuplicates, type EntryRow, type EntryStub } from './feed-rows';

/** What decides which of a project's entries are unread. The state is plain data, so it can cross processes. */
export interface FeedReadState {
  readonly mark: ReadMark;
  /** The entries with mentions that wait for the user, the newest mention first. */
  readonly mentioned?: readonly MentionedEntry[];
  /** The project's own entries that have a flag to answer. */
  readonly flags?: readonly ReceivedView[];
  /** What teammates have proposed for the project. */
  readonly proposals?: readonly ReceivedView[];
  /** The open tasks that mention the user. */
  readonly tasks?: readonly ReceivedView[];
  /** The unread answers to the user's flags and results of proposals, newest first. */
  readonly answers?: readonly Answer[];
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
  readonly tasks: readonly ReceivedView[];
  readonly answers: readonly Answer[];
  readonly replied: readonly RepliedEntry[];
}

const NEW_SOURCE: FeedSource = {
  page: EMPTY_PAGE,
  mark: EVERYTHING_READ,
  reader: ANONYMOUS_READER,
  mentioned: [],
  flags: [],
  proposals: [],
  tasks: [],
  answers: [],
  replied: [],
};

const CONCERN_ORDER = ['mention', 'reply', 'answer', 'flag', 'proposal'] as const;

export const isImport = (item: ReceivedView | FeedImport): item is FeedImport => 'count' in item;

const isAbout =
  ({ origin, id }: Pick<EntryName, 'origin' | 'id'>) =>
  ({ entry }: { readonly entry: ReceivedView }): boolean =>
    entry.origin === origin && [entry.id, entry.first_id].includes(id);

export class FeedSources {
  protected readonly sources = new Map<SourceId, FeedSource>();
  private readonly unreadTests = new Map<SourceId, (entry: ArrivedEntry) => boolean>();
  /** The feed shows these, but they aren't stored yet, because the user may still undo them. */
  private readonly pendingMoves = new Set<Moves>();
  private countedUnread: readonly CountedEntry[] | undefined;
  private sortedUnread: readonly EntryStub[] | undefined;
  private unloadedEntries: readonly CountedEntry[] | undefined;
  private concernRows: readonly EntryRow[] | undefined;

  get projectNames(): string[] {
    const names = [...this.sources.values()].flatMap(({ page }) => [...page.counts.keys()]);
    return [...new Set(names)].sort();
  }

  /** Whether there is nothing to show with any filter. */
  get isEmpty(): boolean {
    return [...this.sources.values()].every(({ page }) => page.counts.size === 0);
  }

  /** The shared entries under "For you", each once. Mentions come first, because someone waits for an answer. */
  get forYouRows(): readonly EntryRow[] {
    this.concernRows ??= this.listConcernRows();
    return this.concernRows;
  }

  get ownTaskRows(): readonly EntryRow[] {
    const rows = [...this.sources].flatMap(([id, { tasks }]) => tasks.map((task) => this.toEntryRow(id, task)));
    return dropDuplicates(rows).map((row) => ({ ...row, namesProject: true }));
  }

  /** The last position that each source has loaded. */
  get lastSequences(): ReadonlyMap<SourceId, number> {
    return new Map([...this.sources].map(([id, { page }]) => [id, page.lastSequence]));
  }

  /** Finds the mentions on an entry that wait for the user, read or not, oldest first. */
  findOpenMentions(source: SourceId, entry: Pick<EntryName, 'origin' | 'id'>): readonly Mention[] {
    return this.getShownSource(source).mentioned.find(isAbout(entry))?.mentions ?? [];
  }

  /** Finds the position in the log of the oldest note with an open mention, or else of the first unread one. */
  findNoteToOpen(source: SourceId, entry: Pick<EntryName, 'origin' | 'id'>): number | undefined {
    const { replied, answers } = this.getShownSource(source);
    const question = this.findOpenMentions(source, entry).find(({ note }) => note !== undefined)?.note;
    const unread = [
      ...(replied.find(isAbout(entry))?.replies ?? []),
      ...answers.filter((answer) => 'flag' in answer).filter(isAbout(entry)),
    ];
    return (question ?? unread.sort((a, b) => a.sequence - b.sequence)[0])?.sequence;
  }

  toEntryRow(id: SourceId, entry: ReceivedView): EntryRow {
    const { page, reader } = this.getSource(id);
    const needsUpdate = entry.kind === 'rule' && isChangedRule(entry, reader);
    const key = `${page.hubId} ${entryKey({ origin: entry.origin, id: entry.first_id })}`;
    const hasOwnNotes = page.notedKeys.has(entryKey(entry));
    return { kind: 'entry', key, source: id, entry, unread: this.isUnreadRow(id, entry), needsUpdate, hasOwnNotes };
  }

  getPage(id: SourceId): FeedPage {
    return this.getSource(id).page;
  }

  remove(id: SourceId): void {
    this.sources.delete(id);
    this.forgetUnread();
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

  protected getSource(id: SourceId): FeedSource {
    return this.sources.get(id) ?? NEW_SOURCE;
  }

  protected update(id: SourceId, change: Partial<FeedSource>): void {
    this.sources.set(id, { ...this.getSource(id), ...change });
    this.forgetUnread();
  }

  /** Creates a function that tells whether an entry has one of these rows. */
  protected createRowTest(rows: readonly EntryRow[]): (entry: CountedEntry) => boolean {
    const rowsBySequence = Map.groupBy(rows, ({ entry }) => entry.sequence);
    const getHubId = ({ source }: CountedEntry): string => this.getPage(source).hubId;
    return (item) => rowsBySequence.get(item.entry.sequence)?.some((row) => getHubId(row) === getHubId(item)) === true;
  }

  /** Each redraw needs these, and there may be thousands, so they are unsorted and have no keys. */
  protected listCountedUnread(): readonly CountedEntry[] {
    if (this.countedUnread !== undefined) return this.countedUnread;
    const isForYou = this.createForYouTest();
    const unread = this.listDistinct((id, page) => page.unread.filter(this.getUnreadTest(id)));
    this.countedUnread = unread.filter((entry) => !isForYou(entry));
    return this.countedUnread;
  }

  /** Lists the selected ones of the entries that were only counted, unless they have a row elsewhere in the feed. */
  protected listUnloaded(rows: readonly EntryRow[], isSelected: (stub: CountedEntry) => boolean): CountedEntry[] {
    const isListed = this.createRowTest([...rows, ...this.forYouRows]);
    this.unloadedEntries ??= this.listDistinct((_, page) => page.unloaded);
    return this.unloadedEntries.filter((stub) => isSelected(stub) && !isListed(stub));
  }

  protected getUnreadTest(id: SourceId): (entry: ArrivedEntry) => boolean {
    const cachedTest = this.unreadTests.get(id);
    if (cachedTest !== undefined) return cachedTest;
    const { mark, reader } = this.getSource(id);
    const test = createEditorUnreadTest(mark, reader);
    this.unreadTests.set(id, test);
    return test;
  }

  /** Whether an entry's row is shown as unread. A replacement is one piece of news, so the replaced entry never is. */
  protected isUnreadRow(id: SourceId, entry: ArrivedEntry): boolean {
    const isUnread = this.getUnreadTest(id);
    return isUnread(entry) && entry.news?.successor === undefined;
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
    const { mentioned, answers, flags, proposals, replied } = this.getShownSource(id);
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
        return replied.map(({ entry, replies }) => ({
          ...this.toEntryRow(id, entry),
          unread: true,
          concern: { kind },
          replies,
        }));
      case 'mention':
        return mentioned.map(({ entry, mentions }) => {
          const row = this.toEntryRow(id, entry);
          const unread = row.unread || mentions.some((mention) => mention.isRead !== true);
          return { ...row, unread, concern: { kind }, mentions };
        });
    }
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
}
