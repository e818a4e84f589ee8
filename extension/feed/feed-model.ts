/**
 * The feed's state: its entries, and which of them are unread, new, or deferred while the user browses. This module
 * does no I/O.
 */
import { entryKey, type Flag, getTitle, type EntryType, type StoredEntry } from '../../core/entry/entry';
import { type EntryKind, getEntryKind } from '../../core/entry/entry-kind';
import { EVERYTHING_READ, isBacklog, type ReadMark } from '../../core/entry/read-mark';
import { getUtcTimestamp } from '../../core/machine/cache-db/entry-cache';
import { selectFairShare } from '../../core/entry/version-chains';
import { type EntryStatus, getEntryStatus } from '../../core/entry/status';
import type { EntryFlags } from '../../core/sync/entry-flags';
import { MAX_FEED_ENTRIES } from '../project/connection-status';

/** An entry without its content. The content is left on disk to save memory. */
export interface FeedEntry {
  readonly id: string;
  readonly type: EntryType;
  readonly kind: EntryKind;
  readonly title: string;
  readonly status: EntryStatus;
  readonly origin: string;
  readonly sequence: number;
  readonly receivedAt: string;
  /** When this version was written. For a new version of an entry, this is the time of the update. */
  readonly writtenAt: string;
  readonly isUpdated: boolean;
  readonly supersedes?: string | undefined;
  /** Present only if the entry is local to one of the workspace's projects. */
  readonly own?: LocalEntryInfo;
  /** Whether the project shared this rule itself. It arrives like another project's entry, but is never unread. */
  readonly isOwnRule?: boolean;
}

interface LocalEntryInfo {
  readonly state: 'shared' | 'waiting' | 'refused';
  readonly file: string;
  /** The 1-based line number. */
  readonly line: number;
  readonly reason?: string;
}

/** Identifies one project's connection. Entries from the same source are ordered by sequence number. */
export type SourceId = string;

export interface FeedRow {
  readonly entry: FeedEntry;
  readonly source: SourceId;
  readonly unread: boolean;
  /** Whether the entry arrived after the last "Mark All as Read". Opening the entry doesn't change this value. */
  readonly isRecentArrival?: boolean;
  /** Set if a user flagged the entry as outdated or wrong. */
  readonly flag?: Flag | undefined;
}

class FeedSource {
  /** Newest first. */
  shownEntries: readonly FeedEntry[] = [];
  deferredEntries: readonly FeedEntry[] = [];
  /** The project's local entries. */
  localEntries: readonly FeedEntry[] = [];
  /** The {@link entryKey} of every shown, deferred and superseded entry. `readKeys` uses the same keys. */
  readonly entryKeys = new Set<string>();
  readUpToSequence = EVERYTHING_READ.upTo;
  lastViewedSequence = EVERYTHING_READ.looked;
  readKeys = new Set<string>();
  flags: EntryFlags = {};
  /** The projects whose rules this project follows. */
  followedProjects: ReadonlySet<string> = new Set();

  isUnread(entry: FeedEntry): boolean {
    // The user has seen a followed rule in its preview, and its updates have their own notice.
    if (entry.isOwnRule === true || (entry.kind === 'rule' && this.followedProjects.has(entry.origin))) return false;
    return entry.sequence > this.readUpToSequence && !this.readKeys.has(entryKey(entry)) && !isBacklog(entry);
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
    for (const entry of newestFirst) {
      if (retainedEntries.has(entry)) continue;
      this.entryKeys.delete(entryKey(entry));
      this.readKeys.delete(entryKey(entry));
    }
  }
}

const getLatestSequence = (entries: readonly FeedEntry[]): number =>
  entries.reduce((max, { sequence }) => Math.max(max, sequence), 0);

export function toFeedEntry(entry: StoredEntry): FeedEntry {
  const { id, type, content, origin, sequence, received_at: receivedAt, supersedes } = entry;
  const [title, status] = [getTitle(content), getEntryStatus(entry)];
  const isUpdated = supersedes !== undefined;
  // The cache gives an edit the timestamp of its first version, so only the hub's time is the same in every window.
  const writtenAt = isUpdated ? receivedAt : getUtcTimestamp(entry);
  const kind = getEntryKind(entry);
  return { id, type, kind, title, status, origin, sequence, receivedAt, supersedes, writtenAt, isUpdated };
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
  reset(id: SourceId, entries: readonly FeedEntry[], readMark: ReadMark): void {
    const source = this.editSource(id);
    source.shownEntries = [];
    source.deferredEntries = [];
    source.entryKeys.clear();
    for (const entry of entries) source.entryKeys.add(entryKey(entry));
    this.setReadMark(id, readMark);
    source.show(entries);
  }

  setOwn(id: SourceId, entries: readonly FeedEntry[]): void {
    this.editSource(id).localEntries = entries;
  }

  setFollowed(id: SourceId, projects: readonly string[]): void {
    this.editSource(id).followedProjects = new Set(projects);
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
   * Counts unread entries that arrived since the user last viewed the feed.
   * @param hidden projects to exclude
   */
  newCount(hidden: readonly string[]): number {
    const newKeys = new Set<string>();
    for (const source of this.sources.values()) {
      for (const entry of [...source.shownEntries, ...source.deferredEntries]) {
        const isNew = entry.sequence > source.lastViewedSequence && source.isUnread(entry);
        if (isNew && !hidden.includes(entry.origin)) newKeys.add(entryKey(entry));
      }
    }
    return newKeys.size;
  }

  /** Deferred entries don't count as seen. */
  markViewed(): void {
    for (const source of this.sources.values())
      source.lastViewedSequence = Math.max(source.lastViewedSequence, getLatestSequence(source.shownEntries));
  }

  /** All rows, newest first within each source. An entry received by several workspace projects appears once. */
  get rows(): readonly FeedRow[] {
    return (this.cachedRows ??= this.mergeSources());
  }

  get isEmpty(): boolean {
    return [...this.sources.values()].every(
      ({ shownEntries, localEntries }) => shownEntries.length + localEntries.length === 0,
    );
  }

  markRead(entry: FeedEntry): void {
    const key = entryKey(entry);
    for (const source of this.sources.values()) if (source.entryKeys.has(key)) source.readKeys.add(key);
    this.cachedRows = undefined;
  }

  markAllRead(id: SourceId): void {
    const source = this.editSource(id);
    source.readUpToSequence = Math.max(
      source.readUpToSequence,
      getLatestSequence(source.shownEntries),
      getLatestSequence(source.deferredEntries),
    );
    source.readKeys.clear();
  }

  setReadMark(id: SourceId, { upTo, looked, beyond }: ReadMark): void {
    const source = this.editSource(id);
    source.readUpToSequence = upTo;
    source.lastViewedSequence = looked;
    source.readKeys = new Set(beyond);
  }

  readMark(id: SourceId): ReadMark {
    const { readUpToSequence, lastViewedSequence, readKeys } = this.sources.get(id) ?? new FeedSource();
    return { upTo: readUpToSequence, beyond: [...readKeys], looked: lastViewedSequence };
  }

  private mergeSources(): readonly FeedRow[] {
    const listRows = (list: 'shownEntries' | 'localEntries'): FeedRow[] =>
      [...this.sources].flatMap(([id, source]) =>
        source[list].map((entry) => {
          const isRecentArrival = list === 'shownEntries' && entry.sequence > source.readUpToSequence;
          return {
            entry,
            source: id,
            isRecentArrival,
            unread: isRecentArrival && source.isUnread(entry),
            flag: source.flags[entryKey(entry)],
          };
        }),
      );
    const seenKeys = new Set<string>();
    // If another workspace project received a local entry, show only the received copy.
    return [...listRows('shownEntries'), ...listRows('localEntries')].filter(
      ({ entry }) => seenKeys.size < seenKeys.add(entryKey(entry)).size,
    );
  }
}
