/** Decides which entries are unread. The editor's feed and `ctx feed` both use this module, so they agree. No I/O. */
import { DAY_MS } from '../base/units';
import { entryKey, toUserAndMachine, type StoredEntry } from './entry';
import { type EntryKind, getEntryKind } from './entry-kind';
import { getRuleEntryId } from './rule-id';
import { getCreationTime } from './entry-time';
import { hasBacklogMark } from './backlog';

/** A sequence number up to which all entries are read, plus any later entries that the user has read. */
export interface ReadMark {
  readonly upTo: number;
  /** The {@link entryKey} of each later entry that was read, oldest first. */
  readonly beyond: readonly string[];
}

/** The read mark used before the first connection and while entries are loading. This mark is never stored. */
export const EVERYTHING_READ: ReadMark = { upTo: Number.MAX_SAFE_INTEGER, beyond: [] };

const MAX_READ_KEYS = 10_000;

/** Combines two marks. An entry that is read in either of them is read in the result. */
export const mergeReadMarks = (a: ReadMark, b: Partial<ReadMark>): ReadMark => ({
  upTo: Math.max(a.upTo, b.upTo ?? 0),
  beyond: [...new Set([...a.beyond, ...(b.beyond ?? [])])].slice(-MAX_READ_KEYS),
});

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

/** What decides whether a version is news. It is quick to get, without the entry's other versions. */
export interface ArrivedEntry extends Pick<StoredEntry, 'id' | 'origin' | 'client' | 'sequence' | 'received_at'> {
  readonly kind: EntryKind;
  readonly supersedes?: string | undefined;
  /** When the entry was written (RFC 3339, in UTC). */
  readonly createdAt: string;
  /** Whether its sender has said that it isn't news. */
  readonly isMarkedBacklog?: boolean | undefined;
}

export function toArrivedEntry(entry: StoredEntry): ArrivedEntry {
  const { id, origin, client, sequence, supersedes, received_at } = entry;
  const kind = getEntryKind(entry);
  const createdAt = getCreationTime(entry);
  const isMarkedBacklog = hasBacklogMark(entry);
  return { id, kind, origin, client, sequence, supersedes, createdAt, received_at, isMarkedBacklog };
}

export const isWrittenBy = ({ client }: Pick<ArrivedEntry, 'client'>, reader: Pick<FeedReader, 'client'>): boolean =>
  toUserAndMachine(client) === toUserAndMachine(reader.client);

/** An entry that is already this old when it is first shared comes from an import or a backlog, so it counts as read. */
export const BACKLOG_AGE_MS = 30 * DAY_MS;

export const isBacklog = ({ supersedes, createdAt, received_at: receivedAt, isMarkedBacklog }: ArrivedEntry): boolean =>
  isMarkedBacklog === true ||
  (supersedes === undefined && Date.parse(receivedAt) - Date.parse(createdAt) > BACKLOG_AGE_MS);

const isFollowedRule = ({ kind, origin }: ArrivedEntry, { followedProjects }: FeedReader): boolean =>
  kind === 'rule' && followedProjects.has(origin);

export const isChangedRule = ({ id, origin }: ArrivedEntry, { changedRules }: FeedReader): boolean =>
  changedRules.has(entryKey({ origin, id: getRuleEntryId(id) ?? id }));

/** Whether the user shared this from the reader's project. What they share in one project is news in the others. */
export const isOwnShare = (entry: Pick<ArrivedEntry, 'origin' | 'client'>, reader: FeedReader): boolean =>
  [entry.origin, ''].includes(reader.project) && isWrittenBy(entry, reader);

/** Whether an entry is news to the reader, whether or not it has been read. */
export function isNews(entry: ArrivedEntry, reader: FeedReader): boolean {
  if (isOwnShare(entry, reader)) return false;
  // The user saw the pinned version when they followed or updated it.
  return isFollowedRule(entry, reader) ? isChangedRule(entry, reader) : !isBacklog(entry);
}

/** Creates a function that tells whether an entry is news that the reader hasn't seen. */
export function createUnseenTest({ upTo, beyond }: ReadMark, reader: FeedReader): (entry: ArrivedEntry) => boolean {
  const readKeys = new Set(beyond);
  return (entry) => entry.sequence > upTo && !readKeys.has(entryKey(entry)) && isNews(entry, reader);
}

/** Creates a function that tells whether an entry counts as unread. Another project's task asks nothing of the reader. */
export function createUnreadTest(mark: ReadMark, reader: FeedReader): (entry: ArrivedEntry) => boolean {
  const isUnseen = createUnseenTest(mark, reader);
  return (entry) => isUnseen(entry) && (entry.kind !== 'task' || entry.origin === reader.project);
}
