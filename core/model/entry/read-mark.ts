/**
 * Decides which entries are unread. The editor's feed and `ctx feed` both use this module, so they agree.
 *
 * A "read mark" is a bookmark in the hub's log. It is stored on the user's machine, and is unrelated to the log lines
 * that are called marks. An entry is "unseen" if it is news that the user hasn't opened, and "unread" if it also asks
 * for their attention.
 */

import { entryKey, type EntryType, toUserAndMachine, type StoredEntry } from './entry';
import { type EntryKind, getEntryKind, toEntryType } from './entry-kind';
import { getRuleEntryId } from './rule-id';
import type { EntryEvent } from './stage';

/** What the user has read in a project that receives other entries than this one. */
export interface ReadRange {
  readonly after: number;
  readonly upTo: number;
  /** The entries that the project receives. An absent field means no limit. */
  readonly types?: readonly EntryType[] | undefined;
  readonly origins?: readonly string[] | undefined;
}

/** A sequence number up to which all entries are read, plus any later entries that the user has read. */
export interface ReadMark {
  readonly upTo: number;
  /** The {@link entryKey} of each later entry that was read, oldest first. */
  readonly beyond: readonly string[];
  /** Added when the mark is loaded, and never stored. */
  readonly otherViews?: readonly ReadRange[] | undefined;
}

/** The read mark used before the first connection and while entries are loading. This mark is never stored. */
export const EVERYTHING_READ: ReadMark = { upTo: Number.MAX_SAFE_INTEGER, beyond: [] };

export const MAX_READ_KEYS = 10_000;

/** Combines two marks. An entry that is read in either of them is read in the result. */
export const mergeReadMarks = (a: ReadMark, b: Partial<ReadMark>): ReadMark => ({
  upTo: Math.max(a.upTo, b.upTo ?? 0),
  beyond: [...new Set([...a.beyond, ...(b.beyond ?? [])])].slice(-MAX_READ_KEYS),
  ...(a.otherViews !== undefined && { otherViews: a.otherViews }),
});

type EntryPlace = Pick<ArrivedEntry, 'kind' | 'origin'>;

/** Whether the user has read past a position in the log, in any project that receives the entry. */
export function hasReadPast(mark: ReadMark, sequence: number, entry: EntryPlace | undefined): boolean {
  if (sequence <= mark.upTo) return true;
  if (entry === undefined) return false;
  return mark.otherViews?.some((range) => isInRange(range, sequence, entry)) ?? false;
}

function isInRange(range: ReadRange, sequence: number, entry: EntryPlace): boolean {
  if (sequence <= range.after || sequence > range.upTo) return false;
  if (range.types !== undefined && !range.types.includes(toEntryType(entry.kind))) return false;
  return range.origins === undefined || range.origins.includes(entry.origin);
}

/** The user and project that a feed is for. */
export interface FeedReader {
  /** Empty outside a project. */
  readonly project: string;
  /** The user's client name, such as `ada@laptop`. */
  readonly client: string;
  /** The hub projects whose rules the project follows. */
  readonly followedProjects: ReadonlySet<string>;
  /** The followed rules that `ctx rules update` would change, such as `web/rule:no-console`. */
  readonly changedRules: ReadonlySet<string>;
}

export const ANONYMOUS_READER: FeedReader = {
  project: '',
  client: '',
  followedProjects: new Set(),
  changedRules: new Set(),
};

/** The last thing that has happened to an entry, as `core/model/lifecycle/news.ts` finds it. */
export interface News {
  /** The sequence number of the version that brought it. That may be a version of the entry's successor. */
  readonly sequence: number;
  /** When the hub received that version (RFC 3339). */
  readonly at: string;
  readonly client: string;
  /** The entry's versions since then. A user who has read any of them has seen the news. */
  readonly ids: readonly string[];
  readonly event: EntryEvent;
  /** Set if the entry has only been replaced, which the row of this successor says too. */
  readonly successor?: Pick<StoredEntry, 'origin' | 'id'>;
}

/** An entry's newest version, with what decides whether the entry is unread. */
export interface ArrivedEntry extends Pick<StoredEntry, 'id' | 'origin' | 'client' | 'sequence' | 'received_at'> {
  readonly kind: EntryKind;
  readonly news?: News | undefined;
}

export function toArrivedEntry(
  version: Pick<StoredEntry, 'id' | 'type' | 'origin' | 'client' | 'sequence' | 'received_at'>,
  news: News | undefined,
): ArrivedEntry {
  const { id, origin, client, sequence, received_at } = version;
  return { id, kind: getEntryKind(version), origin, client, sequence, received_at, news };
}

/** Returns the position in the log at which a feed lists an entry. */
export const getFeedSequence = ({ news, sequence }: Pick<ArrivedEntry, 'news' | 'sequence'>): number =>
  news?.sequence ?? sequence;

export const isWrittenBy = ({ client }: Pick<ArrivedEntry, 'client'>, reader: Pick<FeedReader, 'client'>): boolean =>
  toUserAndMachine(client) === toUserAndMachine(reader.client);

const isFollowedRule = ({ kind, origin }: ArrivedEntry, { followedProjects }: FeedReader): boolean =>
  kind === 'rule' && followedProjects.has(origin);

export const isChangedRule = ({ id, origin }: ArrivedEntry, { changedRules }: FeedReader): boolean =>
  changedRules.has(entryKey({ origin, id: getRuleEntryId(id) ?? id }));

/** Whether the user shared this from the reader's project. What they share in one project is news in the others. */
export const isOwnShare = (entry: Pick<ArrivedEntry, 'origin' | 'client' | 'news'>, reader: FeedReader): boolean =>
  [entry.origin, ''].includes(reader.project) && isWrittenBy(entry.news ?? entry, reader);

/** Whether an entry is news to the reader, whether or not it has been read. */
export function isNews(entry: ArrivedEntry, reader: FeedReader): boolean {
  if (isOwnShare(entry, reader)) return false;
  // A followed rule is news only if it differs from the project's pinned copy, which the user has already seen.
  return isFollowedRule(entry, reader) ? isChangedRule(entry, reader) : entry.news !== undefined;
}

/** Creates a function that tells whether an entry is news that the reader hasn't seen. */
export function createUnseenTest(mark: ReadMark, reader: FeedReader): (entry: ArrivedEntry) => boolean {
  const readKeys = new Set(mark.beyond);
  // Most entries fail the test of the ID, which saves building thousands of keys.
  const readIds = new Set(mark.beyond.map((key) => key.slice(key.indexOf('/') + 1)));
  const wasOpened = ({ origin, id, news }: ArrivedEntry): boolean =>
    (news?.ids ?? [id]).some(
      (versionId) => readIds.has(versionId) && readKeys.has(entryKey({ origin, id: versionId })),
    );
  return (entry) => !hasReadPast(mark, getFeedSequence(entry), entry) && !wasOpened(entry) && isNews(entry, reader);
}

/** Creates a function that tells whether an entry is unread. Another project's task asks nothing of the reader. */
export function createUnreadTest(mark: ReadMark, reader: FeedReader): (entry: ArrivedEntry) => boolean {
  const isUnseen = createUnseenTest(mark, reader);
  return (entry) => isUnseen(entry) && (entry.kind !== 'task' || entry.origin === reader.project);
}

/**
 * Whether the user has read past a note or a mention on this machine. A mention in an entry's text is also read with any
 * version that has it, while the entry's news may still be unread.
 */
export function hasReadItem(
  { sequence, versionIds = [] }: { readonly sequence: number; readonly versionIds?: readonly string[] },
  entry: EntryPlace,
  mark: ReadMark,
): boolean {
  if (hasReadPast(mark, sequence, entry)) return true;
  return versionIds.some((id) => mark.beyond.includes(entryKey({ origin: entry.origin, id })));
}
