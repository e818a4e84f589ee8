/** Loads the entries that are news to the user, newest first, and marks them as read. */
import { findFutureSkew } from '../../entry/clock-skew';
import { ENTRY_TYPES, entryKey, type Flag, getTitle, type StoredEntry } from '../../entry/entry';
import { type EntryKind, getEntryKind, toEntryType } from '../../entry/entry-kind';
import {
  ANONYMOUS_READER,
  type ArrivedEntry,
  BACKLOG_AGE_MS,
  createUnreadTest,
  EVERYTHING_READ,
  type FeedReader,
  isChangedRule,
  isNews,
  isOwnShare,
  mergeReadMarks,
} from '../../entry/read-mark';
import { type EntryStatus, getEntryStatus } from '../../entry/status';
import { getUtcTimestamp, selectSyncProgress } from '../../machine/cache-db/entry-cache';
import {
  type Backlog,
  MAX_LISTED_BACKLOG,
  scanNewestFirst,
  selectBacklogs,
  selectEntryAfter,
  selectEntryUpTo,
} from '../../machine/cache-db/feed-queries';
import { type FlagAnswer, selectFlagAnswers, selectFlags } from '../../machine/cache-db/flag-queries';
import type { CachedEntry } from '../../machine/cache-db/queries';
import type { Env } from '../../machine/files/platform';
import { CachedVersions } from '../../machine/cache-db/version-source';
import type { LifecycleFields } from '../../entry/stage';
import { findProjectCache } from '../cache/project-cache';
import { loadReadMark, updateReadMark } from '../cache/read-marks';
import type { ProjectPaths } from '../project/project-directory';
import { type OpenFlag, selectOpenFlags } from '../query/open-flags';
import { hasRuleFiles } from '../rules/has-rule-files';
import { readConnection } from '../state/connection-file';

export interface FeedItem extends ArrivedEntry, LifecycleFields, Pick<StoredEntry, 'type' | 'content'> {
  readonly client: string;
  readonly title: string;
  readonly standing: EntryStatus;
  readonly isUnread: boolean;
  readonly clock_skew_ms?: number;
  /** Whether this is a followed rule that `ctx rules update` would change. */
  readonly needsUpdate: boolean;
  /** The sequence numbers of the newest versions of the entries that this one replaces. */
  readonly replaces: readonly number[];
  readonly replacedNumbers: readonly number[];
  readonly flag: Flag | undefined;
}

export interface FeedQuery {
  /** Selects the entries that the hub received since this time, whether or not they were read, instead of unread ones. */
  readonly sinceMs?: number | undefined;
  readonly project?: string | undefined;
  readonly kind?: EntryKind | undefined;
  readonly limit: number;
  /** With a `sinceMs` of 0, also selects old entries that were imported, and followed rules that haven't changed. */
  readonly includesBacklog?: boolean;
  /** Reports the entries that were already old when they arrived: as items if they are few, and otherwise as imports. */
  readonly reportsBacklog?: boolean;
  /** Reports the answers to flags on the entries of any project, not only of `project`. */
  readonly includesAllAnswers?: boolean;
}

export interface FeedPage {
  /** The newest version of each entry, newest first. */
  readonly items: readonly FeedItem[];
  /** Whether more entries match than the limit allows. */
  readonly hasMore: boolean;
  readonly imports: readonly Backlog[];
  readonly flags: readonly OpenFlag[];
  /** The answers to the user's own flags. */
  readonly answers: readonly FlagAnswer[];
  readonly reader: FeedReader;
  /** When the user last read the feed (RFC 3339). */
  readonly lookedAt: string | undefined;
  /** The cache's position in the hub's log. */
  readonly lastSequence: number;
}

export function toArrivedEntry(entry: StoredEntry): ArrivedEntry {
  const { id, origin, client, sequence, supersedes, received_at: receivedAt } = entry;
  // The cache gives an edit the timestamp of its first version, so only the hub's time is the same everywhere.
  const writtenAt = supersedes === undefined ? getUtcTimestamp(entry) : receivedAt;
  return { id, kind: getEntryKind(entry), origin, client, sequence, supersedes, writtenAt, receivedAt };
}

function describeItem(source: CachedVersions, cachedEntry: CachedEntry) {
  const versions = source.loadVersions(cachedEntry);
  const predecessors = versions ? source.lifecycles.listPredecessors(source.lifecycles.describe(versions)) : [];
  return {
    ...source.describe(cachedEntry),
    replaces: predecessors.flatMap((predecessor) => predecessor.versions.at(-1)?.sequence ?? []),
    replacedNumbers: predecessors.flatMap(({ fields }) => fields.number ?? []),
  };
}

/**
 * Loads what a feed needs to know about the user and the project. Uses only local files, and loads the rule engine only
 * if the project has rules.
 * @param readerProject the project whose cache is read. See `resolveReaderProject`.
 */
async function loadFeedReader(paths: ProjectPaths, env: Env, readerProject = paths): Promise<FeedReader> {
  const { project = '', client = '' } = (await readConnection(readerProject, env)) ?? {};
  if (!hasRuleFiles(paths.root)) return { ...ANONYMOUS_READER, project, client };
  const { sources } = (await import('../rules/rule-files')).loadRulesConfig(paths.root, []);
  const followedProjects = new Set(sources.flatMap((source) => source.project ?? []));
  if (followedProjects.size === 0) return { ...ANONYMOUS_READER, project, client };
  const { countPendingUpdates } = await import('../follow/pending-updates');
  const updates = await countPendingUpdates(paths.root, readerProject, env);
  return { project, client, followedProjects, changedRules: new Set(updates.flatMap(({ ruleKeys }) => ruleKeys)) };
}

/**
 * Reads only the local cache. Unlike a search, it also returns entries that are in the project's files, because a
 * teammate's entry is still news after `git pull`.
 * @param readerProject the project whose cache is read. See `resolveReaderProject`.
 * @returns `undefined` if nothing has been received yet
 * @throws HubError if the connection or the cache is unusable
 */
export async function loadFeed(
  paths: ProjectPaths,
  env: Env,
  {
    sinceMs,
    project,
    kind,
    limit,
    includesBacklog = false,
    reportsBacklog = false,
    includesAllAnswers = false,
  }: FeedQuery,
  readerProject = paths,
): Promise<FeedPage | undefined> {
  const cache = await findProjectCache(readerProject, env, () => undefined);
  const storedMark = await loadReadMark(readerProject, env);
  const mark = storedMark ?? EVERYTHING_READ;
  const reader = await loadFeedReader(paths, env, readerProject);
  const isUnread = createUnreadTest(mark, reader);
  const { types: subscribedTypes = ENTRY_TYPES } = cache?.connection ?? {};
  const range = {
    afterSequence: sinceMs === undefined ? mark.upTo : 0,
    types: subscribedTypes.filter((type) => kind === undefined || type === toEntryType(kind)),
    origin: project,
  };
  // A time range is also used for digests, which must not depend on who prints them.
  const isSelected =
    sinceMs === undefined
      ? isUnread
      : (entry: ArrivedEntry) => includesBacklog || isNews(entry, { ...reader, client: '' });
  return cache?.entries.read((sql) => {
    const flags = selectFlags(sql);
    const source = new CachedVersions(sql);
    const toItem = (cachedEntry: CachedEntry, arrivedEntry: ArrivedEntry): FeedItem => {
      const { entry, status } = cachedEntry;
      return {
        ...arrivedEntry,
        ...findFutureSkew(entry),
        type: entry.type,
        client: entry.client,
        content: entry.content,
        title: getTitle(entry.content),
        standing: getEntryStatus({ ...entry, standing: status }),
        isUnread: isUnread(arrivedEntry),
        needsUpdate: isChangedRule(arrivedEntry, reader),
        flag: flags[entryKey(entry)],
        ...describeItem(source, cachedEntry),
      };
    };
    const items: FeedItem[] = [];
    // An import can add thousands of old entries, which the query skips much faster than `isSelected` would.
    const startMs = sinceMs ?? Date.parse(selectEntryAfter(sql, mark.upTo)?.received_at ?? '');
    const writtenSince = startMs > BACKLOG_AGE_MS ? new Date(startMs - BACKLOG_AGE_MS).toISOString() : undefined;
    const since = sinceMs === undefined ? '' : new Date(Math.max(0, sinceMs)).toISOString();
    const backlogs = (reportsBacklog && kind !== 'rule' ? selectBacklogs(sql, range, since) : []).filter(
      (backlog) => sinceMs !== undefined || !isOwnShare(backlog, reader),
    );
    const imports = backlogs.filter(({ sequences }) => sequences.length > MAX_LISTED_BACKLOG);
    const exceptions = backlogs.flatMap((backlog) => (imports.includes(backlog) ? [] : backlog.sequences));
    for (const cachedEntry of scanNewestFirst(sql, { ...range, writtenSince, exceptions })) {
      const entry = toArrivedEntry(cachedEntry.entry);
      if (items.length > limit || Date.parse(entry.receivedAt) < (sinceMs ?? 0)) break;
      const isLateArrival =
        exceptions.includes(entry.sequence) && (sinceMs !== undefined || !mark.beyond.includes(entryKey(entry)));
      if (entry.kind === (kind ?? entry.kind) && (isLateArrival || isSelected(entry)))
        items.push(toItem(cachedEntry, entry));
    }
    return {
      items: items.slice(0, limit),
      hasMore: items.length > limit,
      imports,
      flags: selectOpenFlags(sql, reader, flags),
      answers: selectFlagAnswers(sql, reader.client, flags)
        .filter(({ sequence, at }) => (sinceMs === undefined ? sequence > mark.upTo : at >= since))
        .filter(({ entry }) => includesAllAnswers || (project ?? entry.origin) === entry.origin)
        .filter(({ entry }) => (kind ?? getEntryKind(entry)) === getEntryKind(entry)),
      reader,
      lookedAt: storedMark?.lookedAt,
      lastSequence: selectSyncProgress(sql)?.cursor?.sequence ?? 0,
    };
  });
}

/** Marks individual entries as read, for all of the user's projects and editor windows. */
export async function markAsRead(
  readerProject: ProjectPaths,
  env: Env,
  entries: readonly Pick<StoredEntry, 'origin' | 'id' | 'sequence'>[],
): Promise<void> {
  await updateReadMark(readerProject, env, (mark) =>
    mergeReadMarks(mark, { beyond: entries.filter(({ sequence }) => sequence > mark.upTo).map(entryKey) }),
  );
}

/** Marks the version with a sequence number as read. A local entry's file doesn't have the ID of its newest version. */
export async function markVersionRead(readerProject: ProjectPaths, env: Env, sequence: number): Promise<void> {
  const cache = await findProjectCache(readerProject, env, () => undefined);
  const entry = await cache?.entries.read((sql) => selectEntryUpTo(sql, sequence));
  if (entry?.sequence === sequence) await markAsRead(readerProject, env, [entry]);
}

/** Marks everything up to a sequence number as read, which also clears the editor's badge. */
export async function markReadUpTo(readerProject: ProjectPaths, env: Env, sequence: number): Promise<void> {
  const cache = await findProjectCache(readerProject, env, () => undefined);
  const laterKeys = await cache?.entries.read((sql) =>
    Array.from(scanNewestFirst(sql, { afterSequence: sequence, types: ENTRY_TYPES }), ({ entry }) => entryKey(entry)),
  );
  await updateReadMark(readerProject, env, (mark) => {
    const keptKeys = new Set(laterKeys);
    const beyond = mark.beyond.filter((key) => keptKeys.has(key));
    return {
      ...mergeReadMarks({ ...mark, beyond }, { upTo: sequence }),
      lookedAt: new Date().toISOString(),
    };
  });
}
