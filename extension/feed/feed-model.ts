/**
 * The feed's state: its entries, and which of them are unread, or deferred while the user browses. This module
 * does no I/O.
 */
import { entryKey, type Flag, getTitle, type EntryType, type StoredEntry } from '../../core/entry/entry';
import { toArrivedEntry } from '../../core/client/feed/load-feed';
import {
  ANONYMOUS_READER,
  type ArrivedEntry,
  createUnreadTest,
  EVERYTHING_READ,
  type FeedReader,
  isOwnShare,
  isChangedRule,
  mergeReadMarks,
  type ReadMark,
} from '../../core/entry/read-mark';
import { selectFairShare } from '../../core/entry/version-chains';
import { type EntryStatus, getEntryStatus } from '../../core/entry/status';
import type { EntryFlags } from '../../core/sync/entry-flags';
import type { SavedShare } from '../language/share-states';
import { MAX_FEED_ENTRIES } from '../project/connection-status';
import type { LifecycleFields } from '../../core/entry/stage';
import { describeVersion } from '../../core/review/lifecycle';

/** An entry without its content. The content is left on disk to save memory. */
export interface FeedEntry extends ArrivedEntry {
  readonly type: EntryType;
  readonly title: string;
  readonly status: EntryStatus;
  readonly isUpdated: boolean;
  /** What this version tells by itself. The project's reports take precedence, because they know all versions. */
  readonly lifecycle?: LifecycleFields;
  /** Present only if the entry is local to one of the workspace's projects. */
  readonly own?: LocalEntryInfo;
  /** Whether the project shared this rule itself. It arrives like another project's entry. */
  readonly isOwnRule?: boolean;
}

interface LocalEntryInfo {
  readonly share: SavedShare;
  readonly file: string;
  /** The 1-based line number. */
  readonly line: number;
}

/** Identifies one project's connection. Entries from the same source are ordered by sequence number. */
export type SourceId = string;

/** Identifies an entry in the files of one of the workspace's projects. */
export interface LocalAddress {
  readonly source: SourceId;
  readonly id: string;
}

export interface FeedRow {
  readonly entry: FeedEntry;
  readonly source: SourceId;
  readonly unread: boolean;
  /** Whether the entry arrived after the last "Mark All as Read". Opening the entry doesn't change this value. */
  readonly isRecentArrival?: boolean;
  /** Set if a user flagged the entry as outdated or wrong. */
  readonly flag?: Flag | undefined;
  /** Whether the entry is the project's own, and has a flag that the project has yet to answer. */
  readonly needsAnswer?: boolean;
  /** Whether this is a followed rule that an update would change. */
  readonly needsUpdate?: boolean;
  /** Where the entry can be edited. */
  readonly local?: LocalAddress | undefined;
}

/** What decides which of a project's entries need the user's attention. It is plain data, so it can cross processes. */
export interface FeedReadState {
  readonly mark: ReadMark;
  readonly reader: Pick<FeedReader, 'project' | 'client'> &
    Record<'followedProjects' | 'changedRules', readonly string[]>;
  /** The project's own entries that are unread or flagged. Those in its files don't arrive as received entries. */
  readonly projectEntries: readonly FeedEntry[];
  readonly flaggedSequences: readonly number[];
}

class FeedSource {
  /** Newest first. */
  shownEntries: readonly FeedEntry[] = [];
  deferredEntries: readonly FeedEntry[] = [];
  /** The project's local entries. */
  localEntries: readonly FeedEntry[] = [];
  /** The {@link entryKey} of every shown, deferred and superseded entry. */
  readonly entryKeys = new Set<string>();
  flags: EntryFlags = {};
  mark = EVERYTHING_READ;
  reader = ANONYMOUS_READER;
  projectEntries: readonly FeedEntry[] = [];
  flaggedSequences: ReadonlySet<number> = new Set();

  /** Includes the entries that only {@link FeedReadState} has. */
  get receivedEntries(): readonly FeedEntry[] {
    const extraEntries = this.projectEntries.filter((entry) => !this.entryKeys.has(entryKey(entry)));
    return extraEntries.length === 0 ? this.shownEntries : [...extraEntries, ...this.shownEntries];
  }

  show(entries: readonly FeedEntry[]): void {
    const replacingSequences = new Map(
      entries.map(({ origin, supersedes: id = '', sequence }) => [entryKey({ origin, id }), sequence]),
    );
    const isNewest = (entry: FeedEntry): boolean => (replacingSequences.get(entryKey(entry)) ?? 0) <= entry.sequence;
    const newestFirst = [...entries, ...this.shownEntries].filter(isNewest).sort((a, b) => b.sequence - a.sequence);
    this.shownEntries = newestFirst;
    if (newestFirst.length <= MAX_FEED_ENTRIES) return;
    const retainedEntries = selectFairShare(newestFirst, MAX_FEED_ENTRIES);
    this.shownEntries = newestFirst.filter((entry) => retainedEntries.has(entry));
    for (const entry of newestFirst) if (!retainedEntries.has(entry)) this.entryKeys.delete(entryKey(entry));
  }
}

const getLatestSequence = (entries: readonly FeedEntry[]): number =>
  entries.reduce((max, { sequence }) => Math.max(max, sequence), 0);

export function toFeedEntry(entry: StoredEntry): FeedEntry {
  const { type, content, supersedes } = entry;
  const [title, status] = [getTitle(content), getEntryStatus(entry)];
  return {
    ...toArrivedEntry(entry),
    type,
    title,
    status,
    isUpdated: supersedes !== undefined,
    lifecycle: describeVersion(entry).fields,
  };
}

/** @param project the hub name of the project that received the entries */
export const toReceivedEntries = (entries: readonly StoredEntry[], project: string): FeedEntry[] =>
  entries.map(toFeedEntry).map((entry) => ({ ...entry, isOwnRule: entry.origin === project && entry.kind === 'rule' }));

export class FeedModel {
  private readonly sources = new Map<SourceId, FeedSource>();
  private isDeferring = false;
  /** The computed rows, cached until the model changes. */
  private cachedRows: readonly FeedRow[] | undefined;

  private editSource(id: SourceId): FeedSource {
    this.cachedRows = undefined;
    const source = this.sources.get(id) ?? new FeedSource();
    this.sources.set(id, source);
    return source;
  }

  /** Replaces a source's received entries, for example with entries reloaded from disk. */
  reset(id: SourceId, entries: readonly FeedEntry[]): void {
    const source = this.editSource(id);
    source.shownEntries = [];
    source.deferredEntries = [];
    source.entryKeys.clear();
    for (const entry of entries) source.entryKeys.add(entryKey(entry));
    source.show(entries);
  }

  setOwn(id: SourceId, entries: readonly FeedEntry[]): void {
    this.editSource(id).localEntries = entries;
  }

  setReadState(id: SourceId, { mark, reader, projectEntries, flaggedSequences }: FeedReadState): void {
    const source = this.editSource(id);
    const { followedProjects, changedRules } = reader;
    source.mark = mark;
    source.reader = { ...reader, followedProjects: new Set(followedProjects), changedRules: new Set(changedRules) };
    source.projectEntries = projectEntries;
    source.flaggedSequences = new Set(flaggedSequences);
  }

  setFlags(id: SourceId, flags: EntryFlags): void {
    this.editSource(id).flags = flags;
  }

  /** Removes entries that are no longer in the source. Entries are identified by {@link entryKey}. */
  removeEntries(id: SourceId, keys: ReadonlySet<string>): void {
    const source = this.editSource(id);
    const isKept = (entry: FeedEntry): boolean => !keys.has(entryKey(entry));
    [source.shownEntries, source.deferredEntries] = [
      source.shownEntries.filter(isKept),
      source.deferredEntries.filter(isKept),
    ];
    for (const key of keys) source.entryKeys.delete(key);
  }

  remove(id: SourceId): void {
    this.sources.delete(id);
    this.cachedRows = undefined;
  }

  /** Adds received entries, skipping duplicates. */
  addReceived(id: SourceId, entries: readonly FeedEntry[]): void {
    const source = this.editSource(id);
    const newEntries = entries.filter((entry) => source.entryKeys.size < source.entryKeys.add(entryKey(entry)).size);
    if (this.isDeferring) source.deferredEntries = [...source.deferredEntries, ...newEntries];
    else source.show(newEntries);
  }

  /** While entries are deferred, only the counts change. */
  setDeferring(isDeferring: boolean): void {
    this.isDeferring = isDeferring;
    if (!isDeferring) this.showDeferred();
  }

  showDeferred(): void {
    for (const source of this.sources.values()) {
      source.show(source.deferredEntries);
      source.deferredEntries = [];
    }
    this.cachedRows = undefined;
  }

  get deferredCount(): number {
    return [...this.sources.values()]
      .flatMap(({ deferredEntries }) => deferredEntries)
      .filter(({ isOwnRule }) => isOwnRule !== true).length;
  }

  /**
   * Counts the unread entries, including deferred ones.
   * @param hidden projects to exclude
   * @param updatedProjects projects whose rules to exclude
   */
  countUnread(hidden: readonly string[], updatedProjects: readonly string[] = []): number {
    const deferredEntries = [...this.sources.values()].flatMap((source) =>
      source.deferredEntries.length === 0 ? [] : source.deferredEntries.filter(this.createUnreadTest(source)),
    );
    const entries = [...this.rows.filter(({ unread }) => unread).map(({ entry }) => entry), ...deferredEntries];
    const supersededKeys = new Set(deferredEntries.map(({ origin, supersedes: id = '' }) => entryKey({ origin, id })));
    const keys = entries
      .filter(({ origin }) => !hidden.includes(origin))
      .filter(({ kind, origin }) => kind !== 'rule' || !updatedProjects.includes(origin))
      .map(entryKey);
    return new Set(keys.filter((key) => !supersededKeys.has(key))).size;
  }

  /** All rows, newest first within each source. An entry received by several workspace projects appears once. */
  get rows(): readonly FeedRow[] {
    return (this.cachedRows ??= this.mergeSources());
  }

  get isEmpty(): boolean {
    return [...this.sources.values()].every(
      ({ shownEntries, localEntries, projectEntries }) =>
        shownEntries.length + localEntries.length + projectEntries.length === 0,
    );
  }

  /** @returns the sources in which the entry was unread */
  markRead(entry: FeedEntry): SourceId[] {
    const key = entryKey(entry);
    const unreadSources = [...this.sources].filter(
      ([, { receivedEntries, mark, reader }]) =>
        receivedEntries.some((other) => entryKey(other) === key) && createUnreadTest(mark, reader)(entry),
    );
    for (const [id, { mark }] of unreadSources) this.editSource(id).mark = mergeReadMarks(mark, { beyond: [key] });
    return unreadSources.map(([id]) => id);
  }

  /** @returns the sequence number up to which the source is now read */
  markAllRead(id: SourceId): number {
    const source = this.editSource(id);
    const upTo = getLatestSequence([...source.receivedEntries, ...source.deferredEntries]);
    source.mark = mergeReadMarks(source.mark, { upTo });
    return upTo;
  }

  /** What the user shares from one of the window's projects isn't news in the others. */
  private createUnreadTest({ mark, reader }: FeedSource): (entry: FeedEntry) => boolean {
    const isUnread = createUnreadTest(mark, reader);
    const readers = [...this.sources.values()].map((source) => source.reader);
    return (entry) => isUnread(entry) && !readers.some((other) => isOwnShare(entry, other));
  }

  private mergeSources(): readonly FeedRow[] {
    const localRows = [...this.sources].flatMap(([id, source]) =>
      source.localEntries.map((entry): FeedRow => ({
        ...createRow(id, source, entry),
        local: { source: id, id: entry.id },
      })),
    );
    const localRowsByKey = new Map(localRows.flatMap((row) => listVersionKeys(row.entry).map((key) => [key, row])));
    const coveredRows = new Set<FeedRow | undefined>();
    const receivedRows = [...this.sources].flatMap(([id, source]) => {
      const isUnread = this.createUnreadTest(source);
      return source.receivedEntries.map((entry): FeedRow => {
        const localRow =
          localRowsByKey.size === 0
            ? undefined
            : listVersionKeys(entry)
                .map((key) => localRowsByKey.get(key))
                .find(Boolean);
        coveredRows.add(localRow);
        const row = createRow(id, source, entry);
        const needsAnswer = row.needsAnswer === true || localRow?.needsAnswer === true;
        if (localRow?.source === id && !isUnread(entry)) return { ...localRow, needsAnswer };
        const isRecentArrival = entry.sequence > source.mark.upTo;
        return { ...row, needsAnswer, isRecentArrival, unread: isUnread(entry), local: localRow?.local };
      });
    });
    // If several projects have an entry, show the copy that needs attention.
    const rowsByKey = new Map<string, FeedRow>();
    for (const row of [...receivedRows, ...localRows.filter((localRow) => !coveredRows.has(localRow))]) {
      const shownRow = rowsByKey.get(entryKey(row.entry));
      if (shownRow === undefined || countReasons(row) > countReasons(shownRow)) rowsByKey.set(entryKey(row.entry), row);
    }
    return [...rowsByKey.values()];
  }
}

const countReasons = ({ unread, needsAnswer, needsUpdate }: FeedRow): number =>
  [unread, needsAnswer, needsUpdate].filter(Boolean).length;

const listVersionKeys = ({ origin, id, supersedes, own }: FeedEntry): string[] =>
  [id, supersedes ?? own?.share.newest?.id ?? id].map((versionId) => entryKey({ origin, id: versionId }));

const createRow = (id: SourceId, { flags, flaggedSequences, reader }: FeedSource, entry: FeedEntry): FeedRow => ({
  entry,
  source: id,
  unread: false,
  flag: flags[entryKey(entry)],
  needsAnswer: flaggedSequences.has(entry.sequence),
  needsUpdate: entry.kind === 'rule' && isChangedRule(entry, reader),
});
