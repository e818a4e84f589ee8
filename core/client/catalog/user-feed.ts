/**
 * Loads the entries that are news to the user, newest first, and marks them as read.
 *
 * What the user has read is stored as a "read mark": everything `upTo` a position in the hub's log, plus the keys of
 * the single entries `beyond` it. See `entry/read-mark.ts`.
 */

import { HubError } from '../../base/errors';
import { selectEntryUpTo, selectKeysAfter } from '../../machine/cache-db/feed-queries';
import type { ForYou, ForYouQuery } from '../../machine/cache-db/for-you';
import type { Env } from '../../machine/files/platform';
import { MAX_LISTED_BACKLOG } from '../../model/entry/backlog';
import { ENTRY_TYPES, entryKey } from '../../model/entry/entry';
import { toEntryType, ENTRY_KINDS, type EntryKind } from '../../model/entry/entry-kind';
import { mentionsUser } from '../../model/entry/mentions';
import { isNoteBy, type Note } from '../../model/entry/notes';
import { PositionList } from '../../model/entry/positions';
import {
  ANONYMOUS_READER,
  type ArrivedEntry,
  createUnreadTest,
  createUnseenTest,
  EVERYTHING_READ,
  type FeedReader,
  getFeedSequence,
  hasReadItem,
  hasReadPast,
  isNews,
  isOwnShare,
  MAX_READ_KEYS,
  mergeReadMarks,
  type ReadMark,
} from '../../model/entry/read-mark';
import type { Tally } from '../../model/entry/tally';
import { isRead, listReadPositions } from '../../model/lifecycle/audience';
import { type ChangedLines, findChangedLines } from '../../model/lifecycle/version-history';
import { createWordingTest } from '../../reading/view/count-stances';
import { type EntryQuery, createEntryTest } from '../../reading/view/entry-query';
import { type EntryView, getFirstVersionName, type ReceivedView } from '../../reading/view/entry-view';
import { claimAnnouncements, MENTION_STATE } from '../cache/mention-state';
import { createUnsubscribedCache, findProjectCache, hasNarrowSubscription } from '../cache/project-cache';
import { getReadMarksPath, loadReadMark, updateReadMark } from '../cache/read-marks';
import type { ProjectPaths } from '../project/project-directory';
import { hasRuleFiles } from '../rules/has-rule-files';
import { type Connection, readConnection } from '../state/connection-file';
import { POSITIONS } from '../state/positions-file';
import type { Answer, Backlog, CacheSummary, Catalog, MentionedEntry, OpenFlag, RepliedEntry } from './catalog';
import type { FeedQuery, Feed } from './feed';
import { describeMachine, loadForYou, loadUser, refreshUnsubscribed } from './for-you';
import { KnownArrivals } from './known-arrivals';
import { saveDonePositions, saveReadPositions } from './move-positions';

export interface UserFeedQuery
  extends
    Pick<EntryQuery, 'project' | 'kind'>,
    Pick<FeedQuery, 'listsImports' | 'listsReplaced'>,
    Pick<ForYouQuery, 'listsProposals' | 'listsTasks'> {
  /**
   * Selects the entries that the hub received since this time, whether or not they were read, instead of unread ones.
   */
  readonly since?: Date | undefined;
  readonly limit: number;
}

export interface UserFeed extends Feed {
  /** The entries of the imports that are too small for a summary, newest first. */
  readonly backlogEntries: readonly ReceivedView[];
  readonly isUnread: (entry: ArrivedEntry) => boolean;
  readonly flags: readonly OpenFlag[];
  /** Empty unless the query asks for them. */
  readonly proposals: readonly ReceivedView[];
  readonly tasks: readonly ReceivedView[];
  /** The entries with mentions that wait for the user, read or not, even beyond the limit. Empty for a time range. */
  readonly mentioned: readonly MentionedEntry[];
  readonly hasMoreMentions: boolean;
  /** Whether an entry's text mentions the user. Without a time range, only if that mention is open and unread. */
  readonly hasMention: (entry: ReceivedView) => boolean;
  /** Says why mentions and replies may be missing. */
  readonly forYouWarning: string | undefined;
  /** The answers to the user's own flags, and the results of proposals. */
  readonly answers: readonly Answer[];
  /** The entries with replies for the user. */
  readonly replied: readonly RepliedEntry[];
  readonly hasMoreReplies: boolean;
  /** Whether the cache may lack some replies and answers until its next sync. */
  readonly lacksNotes: boolean;
  readonly reader: FeedReader;
  /** When the user last read the feed (RFC 3339). */
  readonly lookedAt: string | undefined;
  /** The cache's position in the hub's log. */
  readonly lastSequence: number;
}

/**
 * Loads what a feed needs to know about the user and the project. Uses only local files, and loads the rule engine only
 * if the project has rules.
 */
async function loadFeedReader({ paths, reader: readerProject, options: { env } }: Catalog): Promise<FeedReader> {
  const { project = '', client = '' } = (await readConnection(readerProject, env)) ?? {};
  if (!hasRuleFiles(paths.root)) return { ...ANONYMOUS_READER, project, client };

  const { sources } = (await import('../rules/rule-files')).loadRulesConfig(paths.root, []);
  const followedProjects = new Set(sources.map((source) => source.project).filter((name) => name !== undefined));
  if (followedProjects.size === 0) return { ...ANONYMOUS_READER, project, client };

  const { countPendingUpdates } = await import('../follow/pending-updates');
  const updates = await countPendingUpdates(paths.root, readerProject, env);
  return { project, client, followedProjects, changedRules: new Set(updates.flatMap(({ ruleKeys }) => ruleKeys)) };
}

/** Limits the entries with mentions, and those with replies. */
const MAX_FOR_YOU_ENTRIES = 50;

/** Lists the unread replies, without those that are listed as mentions. */
export function listOtherReplies({ replied, mentioned }: Pick<ForYou, 'replied' | 'mentioned'>): RepliedEntry[] {
  const mentionSequences = new Set(mentioned.flatMap(({ mentions }) => mentions.map(({ sequence }) => sequence)));
  return replied
    .map(({ entry, replies }) => ({
      entry,
      replies: replies.filter(({ sequence }) => !mentionSequences.has(sequence)),
    }))
    .filter(({ replies }) => replies.length > 0);
}

export const isSmallImport = ({ count }: Backlog): boolean => count <= MAX_LISTED_BACKLOG;

function listKinds({ connection }: CacheSummary, kind?: EntryKind): EntryKind[] {
  const types = connection.types ?? ENTRY_TYPES;
  return ENTRY_KINDS.filter((name) => (kind === undefined || name === kind) && types.includes(toEntryType(name)));
}

/**
 * @returns `undefined` if nothing has been received yet
 * @throws HubError if the connection or the cache is unusable
 */
export async function loadUserFeed(catalog: Catalog, query: UserFeedQuery): Promise<UserFeed | undefined> {
  const { since, project, kind, limit, listsImports, listsReplaced } = query;
  const storedReadMark = await loadReadMark(catalog.reader, catalog.options.env);
  const readMark = storedReadMark ?? EVERYTHING_READ;
  const reader = await loadFeedReader(catalog);
  const summary = await catalog.readSummary();
  if (summary === undefined) return undefined;

  const isUnread = createUnreadTest(readMark, reader);
  const isUnseen = createUnseenTest(readMark, reader);
  // A time range is also used for digests, which must not depend on who prints them.
  const isSelected = since === undefined ? isUnseen : (entry: ArrivedEntry) => isNews(entry, { ...reader, client: '' });
  const kinds = listKinds(summary, kind);
  const afterSequence = since === undefined ? readMark.upTo : 0;
  const feed = await catalog.feed({
    afterSequence,
    since,
    kinds,
    project,
    isSelected,
    listsImports,
    listsReplaced,
    limit,
  });

  const imports = feed.imports.filter((entries) => since !== undefined || !isOwnShare(entries, reader));
  const smallImports = imports.filter(isSmallImport);
  const smallImportEntries = await catalog.getBacklogEntries(smallImports, smallImports.length * MAX_LISTED_BACKLOG);
  const wasRead = (entry: ReceivedView): boolean =>
    readMark.beyond.includes(entryKey(entry)) || hasReadPast(readMark, entry.sequence, entry);
  const backlogEntries = smallImportEntries.filter((entry) => since !== undefined || !wasRead(entry));
  const room = limit - feed.entries.length;

  // A reply matters even if its entry is a draft that was withdrawn.
  const matchesFilter = createEntryTest({ project, kind, includesDormant: true }, catalog.project);
  const forYouWarning = await refreshUnsubscribed(catalog);
  const { mentioned, replied, answers, flags, proposals, tasks, names } = await loadForYou(catalog, {
    since,
    mark: storedReadMark,
    isSelected: matchesFilter,
    limit: MAX_FOR_YOU_ENTRIES + 1,
    listsProposals: query.listsProposals,
    listsTasks: query.listsTasks,
  });
  const hasMention = (entry: ReceivedView): boolean => {
    if (since !== undefined) return mentionsUser(entry.content, names);
    const { mentions = [] } = mentioned.find((other) => other.entry.sequence === entry.sequence) ?? {};
    return mentions.some((mention) => mention.note === undefined && mention.isRead !== true);
  };

  return {
    ...feed,
    mentioned: since === undefined ? mentioned.slice(0, MAX_FOR_YOU_ENTRIES) : [],
    hasMoreMentions: since === undefined && mentioned.length > MAX_FOR_YOU_ENTRIES,
    hasMention,
    forYouWarning,
    isUnread,
    answers,
    replied: replied.slice(0, MAX_FOR_YOU_ENTRIES),
    hasMoreReplies: replied.length > MAX_FOR_YOU_ENTRIES,
    lacksNotes: summary.progress?.lacksNotes === true,
    reader,
    hasMore: feed.hasMore || backlogEntries.length > room,
    imports,
    backlogEntries: backlogEntries.slice(0, room),
    flags,
    proposals,
    tasks,
    lookedAt: storedReadMark?.lookedAt,
    lastSequence: summary.progress?.cursor?.sequence ?? 0,
  };
}

/** Lists the latest news, whether or not it was read, and fills up with the imported entries that were written last. */
export async function loadLatestEntries(
  catalog: Catalog,
  { project, kind, limit }: Pick<UserFeedQuery, 'project' | 'kind' | 'limit'>,
): Promise<ReceivedView[]> {
  const summary = await catalog.readSummary();
  if (summary === undefined) return [];
  const query = { project, kinds: listKinds(summary, kind), limit };
  const { entries } = await catalog.feed(query);
  const news = entries.filter((entry) => entry.news !== undefined);
  const rules = entries.filter((entry) => entry.news === undefined);
  const imports = entries.length < limit ? (await catalog.scanFeed({ ...query, listsImports: true })).imports : [];
  return [...news, ...rules, ...(await catalog.getBacklogEntries(imports, limit - entries.length))];
}

export interface RepliesBeforeAccepting {
  /** As the hub has it, but with the tally for the text that is accepted. */
  readonly entry: ReceivedView;
  /** Read or not. */
  readonly objections: readonly Note[];
  /** Oldest first. An agreement without a text is only in the tally. */
  readonly unread: readonly Note[];
}

/**
 * Finds what a user should see before they accept one of the project's entries. Unlike the feed, it includes the replies
 * that aren't for the user.
 * @returns undefined if the entry isn't shared
 */
export async function findRepliesBeforeAccepting(
  catalog: Catalog,
  { id, tally }: { readonly id: string; readonly tally?: Tally | undefined },
): Promise<RepliesBeforeAccepting | undefined> {
  const mark = await loadReadMark(catalog.reader, catalog.options.env);
  const user = mark && (await loadUser(catalog, mark));
  const history = user && (await catalog.history({ origin: catalog.project, id }));
  if (user === undefined || history === undefined) return undefined;

  const entry = await catalog.addAwaited({ ...history.entry, tally });
  const progress = new PositionList(user.positions).find(history.versions.map(entryKey));
  const { wasRead } = describeMachine(mark);
  const isObjection = ({ sequence }: Note): boolean =>
    tally?.objected.some((voice) => voice.sequence === sequence) === true;
  const isUnread = (reply: Note): boolean =>
    !isNoteBy(reply, user.client) && !isRead(reply, progress, Date.now()) && wasRead?.(entry, reply) !== true;

  const { notes } = (await catalog.loadConversation(entry, Infinity)).replies;
  // An objection has a list of its own, unless its user has taken it back.
  const unread = notes.filter((reply) => reply.text !== '' && reply.stance !== 'object' && isUnread(reply));
  return { entry, objections: notes.filter(isObjection), unread };
}

/**
 * Finds what a user should see before they agree or object, because their answer counts for the newest text.
 * @returns undefined if they have read that wording, or no version at all on this machine
 */
export async function findUnreadChange(catalog: Catalog, entry: EntryView): Promise<ChangedLines | undefined> {
  const mark = await loadReadMark(catalog.reader, catalog.options.env);
  const name = getFirstVersionName(entry, catalog.project);
  const history = name && (await catalog.history(name));
  if (mark === undefined || history === undefined) return undefined;

  const { content } = history.newest;
  const lastRead = history.versions.findLast(({ sequence, id }) =>
    hasReadItem({ sequence, versionIds: [id] }, history.entry, mark),
  );
  if (lastRead === undefined || createWordingTest([content])(lastRead.content)) return undefined;
  return findChangedLines(lastRead.content, content);
}

/** Marks individual entries as read, for all of the user's projects and editor windows. */
export async function markAsRead(
  readerProject: ProjectPaths,
  env: Env,
  entries: readonly Pick<ArrivedEntry, 'origin' | 'id' | 'sequence' | 'news'>[],
): Promise<void> {
  await updateReadMark(readerProject, env, (readMark) =>
    mergeReadMarks(readMark, {
      beyond: entries.filter((entry) => getFeedSequence(entry) > readMark.upTo).map(entryKey),
    }),
  );
}

/**
 * Marks the mentions, answers and replies for the user on one entry as read.
 * @param sequence that of the entry's newest version
 */
export async function markNotesRead(catalog: Catalog, sequence: number): Promise<void> {
  const { reader: readerProject, options } = catalog;
  const isSelected = (entry: ReceivedView): boolean => entry.sequence === sequence;
  const forYou = await loadForYou(catalog, { isSelected, entrySequence: sequence, limit: 1 });
  await markForYouRead(readerProject, options.env, forYou);
}

/** Marks mentions, replies and answers as read. The mentions stay under "For you". */
export async function markForYouRead(
  readerProject: ProjectPaths,
  env: Env,
  forYou: Pick<ForYou, 'mentioned' | 'replied' | 'answers'>,
): Promise<void> {
  const asking = forYou.mentioned.filter(({ mentions }) => mentions.some(({ note }) => note === undefined));
  if (asking.length > 0)
    await markAsRead(
      readerProject,
      env,
      asking.map(({ entry }) => entry),
    );
  await saveReadPositions(readerProject, env, listReadPositions(forYou));
}

/** Beyond this many keys, a read mark is compacted, which leaves room for the entries that the user opens later. */
const MAX_UNCOMPACTED_KEYS = MAX_READ_KEYS / 2;
const SCAN_STEP_SIZE = 500;

/**
 * Like {@link markAsRead}, for thousands of entries. A read mark has room for a limited number of keys, so this moves
 * its `upTo` forward to the oldest entry, mention, answer or reply that stays unread.
 * @throws HubError `too_large` if the keys still don't fit, because dropping any would make entries unread again
 */
export async function markManyAsRead(catalog: Catalog, entries: readonly ArrivedEntry[]): Promise<void> {
  const readerProject = catalog.reader;
  const { env } = catalog.options;
  const storedMark = await loadReadMark(readerProject, env);
  const { upTo: afterSequence, beyond } = storedMark ?? EVERYTHING_READ;
  const keys = entries.map(entryKey);
  if (beyond.length + keys.length <= MAX_UNCOMPACTED_KEYS) return markAsRead(readerProject, env, entries);

  const upToSequence = entries.reduce((last, entry) => Math.max(last, getFeedSequence(entry)), afterSequence);
  const newReadMark = { upTo: afterSequence, beyond: [...beyond, ...keys] };
  const reader = await loadFeedReader(catalog);
  const range = { afterSequence, upToSequence, limit: Infinity, stepSize: SCAN_STEP_SIZE };
  const unread = await catalog.scanFeed({ ...range, isSelected: createUnreadTest(newReadMark, reader) });
  const mark = storedMark && { ...storedMark, ...newReadMark };
  const { mentioned, replied, answers } = await loadForYou(catalog, { mark, limit: Infinity });
  const unreadMentions = mentioned.flatMap(({ mentions }) => mentions.filter((mention) => mention.isRead !== true));

  const oldestReplies = replied.flatMap(({ replies }) => replies.slice(0, 1));
  const oldestUnread = [...unread.entries.slice(-1), ...unreadMentions, ...answers.slice(-1), ...oldestReplies];
  const upTo = Math.min(upToSequence, ...oldestUnread.map((item) => getFeedSequence(item) - 1));
  const isLaterKey = await createLaterKeyTest(readerProject, env, upTo);
  await updateReadMark(readerProject, env, (readMark) => {
    const keptKeys = [...new Set([...readMark.beyond, ...keys])].filter(isLaterKey);
    if (keptKeys.length <= MAX_READ_KEYS) return { upTo: Math.max(readMark.upTo, upTo), beyond: keptKeys };
    throw new HubError('too_large', "Can't mark this many entries as read while older ones are unread.", {
      advice: 'Use Mark All as Read instead.',
    });
  });
}

/** Creates a function that tells whether a mark still needs a key once it has read up to a sequence number. */
async function createLaterKeyTest(
  readerProject: ProjectPaths,
  env: Env,
  sequence: number,
): Promise<(key: string) => boolean> {
  const cache = await findProjectCache(readerProject, env, () => undefined);
  const entryKeys = new Set(await cache?.entries.read((sql) => selectKeysAfter(sql, sequence)));
  if (cache === undefined || !hasNarrowSubscription(cache.connection)) return (key) => entryKeys.has(key);

  // Other projects trust this one's position only for what it subscribes to, but "For you" comes from outside that too.
  const unsubscribed = createUnsubscribedCache(env, cache.connection).entries;
  for (const key of (await unsubscribed.read((sql) => selectKeysAfter(sql, 0))) ?? []) entryKeys.add(key);
  return (key) => entryKeys.has(key);
}

/** Marks the version with a sequence number as read. A local entry's file doesn't have the ID of its newest version. */
export async function markVersionRead(readerProject: ProjectPaths, env: Env, sequence: number): Promise<void> {
  const cache = await findProjectCache(readerProject, env, () => undefined);
  const entry = await cache?.entries.read((sql) => selectEntryUpTo(sql, sequence));
  if (entry?.sequence === sequence) await markAsRead(readerProject, env, [entry]);
}

/** Marks everything up to a sequence number as read, which also clears the editor's badge. */
export async function markReadUpTo(readerProject: ProjectPaths, env: Env, sequence: number): Promise<void> {
  const isLaterKey = await createLaterKeyTest(readerProject, env, sequence);
  await updateReadMark(readerProject, env, (readMark) => {
    const beyond = readMark.beyond.filter(isLaterKey);
    return {
      ...mergeReadMarks({ ...readMark, beyond }, { upTo: sequence }),
      lookedAt: new Date().toISOString(),
    };
  });
}

/** Returns to the read mark from before a change, but keeps what was added to it since. */
export async function undoMarking(
  readerProject: ProjectPaths,
  env: Env,
  before: ReadMark,
  after: ReadMark,
): Promise<void> {
  const markedKeys = new Set(after.beyond);
  await updateReadMark(readerProject, env, ({ upTo, beyond }) =>
    mergeReadMarks(before, {
      upTo: upTo > after.upTo ? upTo : 0,
      beyond: beyond.filter((key) => !markedKeys.has(key)),
    }),
  );
}

/** Lists the files that change when the user reads something or chooses Done, here or elsewhere. */
export const listReadStateFiles = (env: Env, connection: Connection): string[] => [
  getReadMarksPath(env, connection.hub_id),
  POSITIONS.getPath(env, connection),
  MENTION_STATE.getPath(env, connection),
];

export { describeLostNotes, listLostNotes } from '../state/kept-notes';
export { loadOwnTasks } from './own-tasks';
export { listShownMentions, loadShownMentions, type ShownMentions } from './shown-mentions';
export { claimAnnouncements, KnownArrivals, loadForYou, refreshUnsubscribed, saveDonePositions, saveReadPositions };
