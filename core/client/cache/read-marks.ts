/**
 * Stores what this user has read, in one file per hub (docs/reference/protocol/client-files.md#read-marks). All
 * projects, editor windows and terminals share the file, so an entry that was read in one place is read everywhere.
 *
 * A "read mark" says that all entries up to the sequence number `upTo` are read, and lists the later ones that are read
 * too in `beyond`. "Mark" always means that here, and never a mark in the hub's log.
 */

import fs from 'node:fs';
import path from 'node:path';
import { onHubError } from '../../base/errors';
import { tryParseJson } from '../../base/try-parse-json';
import { DAY_MS } from '../../base/units';
import { selectSyncProgress } from '../../machine/cache-db/entry-cache';
import { scanArrivals, selectEntryUpTo, selectSequenceAt } from '../../machine/cache-db/feed-queries';
import type { Sqlite } from '../../machine/database/sqlite';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { withFileErrors } from '../../machine/files/file-errors';
import { withLock } from '../../machine/files/file-lock';
import { ctxHome, type Env, PRIVATE_DIR_MODE, PRIVATE_FILE_MODE } from '../../machine/files/platform';
import { readRegularFile } from '../../machine/files/regular-file';
import { sha256Hex } from '../../machine/files/sha256';
import { ENTRY_TYPES, entryKey } from '../../model/entry/entry';
import { mergeReadMarks, type ReadMark } from '../../model/entry/read-mark';
import type { Hello, HideNotice } from '../../model/protocol/responses';
import type { ProjectPaths } from '../project/project-directory';
import type { Connection } from '../state/connection-file';
import { findHubFolder } from '../state/hub-folder';
import { type NoticeState, readNoticeFile, toNoticeKey } from './hide-notices';
import { findProjectCache, type ProjectCache } from './project-cache';
import { addOtherViews, getViewKey, getViewLimits, type ViewMark } from './read-views';
import { toDoneMark } from './upgrade/done-mark';

const FORMAT = 1;

interface DoneMark extends ViewMark {
  /** When it was last stored. A later mention can't have been read, even if a restored hub gave it an old number. */
  readonly writtenAt?: string | undefined;
}

export interface StoredReadMark extends ViewMark {
  /** The hub's time at `upTo`. A restored hub reuses sequence numbers, but not times. */
  readonly upToTime?: string | undefined;
  /** When the user last read the feed, by this machine's clock. */
  readonly lookedAt?: string | undefined;
  /** The hub's position when the user joined it. It is removed once they have dismissed their starting point. */
  readonly joinedAt?: number | undefined;
  /** Whether the mark was taken over from the editor's workspace state, which happens at most once. */
  readonly isSeeded?: boolean | undefined;
  /** The mark as it was while reading still took a mention off "For you". Those mentions count as done. */
  readonly doneMark?: DoneMark | undefined;
  /** Set once the user's positions have what this mark says about mentions and replies. */
  readonly hasPositions?: true | undefined;
}

const NOTHING_READ: ReadMark = { upTo: 0, beyond: [] };

/** The marks by {@link getViewKey}. The one that changed last comes last. */
type MarksByView = Readonly<Record<string, StoredReadMark>>;

export const getReadMarksPath = (env: Env, hubId: string): string =>
  ctxHome(env, 'read', `${sha256Hex(hubId).slice(0, 16)}.json`);

function isReadMark(value: unknown): value is StoredReadMark {
  const { upTo, beyond } = (value ?? {}) as Partial<ReadMark>;
  return Number.isSafeInteger(upTo) && Array.isArray(beyond);
}

interface MarksFile {
  readonly marks: MarksByView;
  /** Whether the marks were converted from an older form, and have yet to be stored. */
  readonly isConverted: boolean;
}

/**
 * Reads all marks. A corrupt file is treated as missing.
 * @returns `undefined` if a newer version wrote the file
 */
async function readMarksFile(file: string): Promise<MarksFile | undefined> {
  const { bytes, stats } = (await readRegularFile(file)) ?? {};
  const text = bytes?.toString('utf8') ?? '';
  const stored = (tryParseJson(text) ?? {}) as { readonly format?: number; readonly marks?: object };
  if (stored.format !== undefined && stored.format > FORMAT) return undefined;

  const marks: Record<string, StoredReadMark> = {};
  let isConverted = false;
  for (const [viewKey, mark] of Object.entries(stored.marks ?? {})) {
    if (!isReadMark(mark)) continue;
    const isOld = mark.hasPositions !== true && !isReadMark(mark.doneMark);
    marks[viewKey] = isOld ? { ...mark, doneMark: toDoneMark(mark, stats?.mtime) } : mark;
    isConverted ||= isOld;
  }
  return { marks, isConverted };
}

/** Reads all marks, and stores any that were converted. An agent's sandbox may not allow that. */
async function readMarks(file: string): Promise<MarksByView> {
  const { marks = {}, isConverted = false } = (await readMarksFile(file)) ?? {};
  if (isConverted) await editMarks(file, (newest) => Promise.resolve(newest)).catch(onHubError(() => undefined));
  return marks;
}

async function editMarks(file: string, edit: (marks: MarksByView) => Promise<MarksByView>): Promise<void> {
  withFileErrors('write', file, () => fs.mkdirSync(path.dirname(file), { recursive: true, mode: PRIVATE_DIR_MODE }));
  await withLock(`${file}.lock`, { resourceName: file }, async () => {
    const old = await readMarksFile(file);
    if (old === undefined) return;
    const marks = await edit(old.marks);
    if (!old.isConverted && JSON.stringify(marks) === JSON.stringify(old.marks)) return;
    const text = `${JSON.stringify({ format: FORMAT, marks })}\n`;
    await writeFileAtomic(file, text, { mode: PRIVATE_FILE_MODE, lockHeld: true });
  });
}

/** Treats everything that a hub has so far as read, unless this user has used the hub before. */
export async function startReadMarks(
  env: Env,
  { hub, head, time }: Pick<Hello, 'hub' | 'head' | 'time'>,
): Promise<void> {
  const mark = {
    upTo: head.sequence,
    beyond: [],
    upToTime: time,
    joinedAt: head.sequence,
    hasPositions: true as const,
  };
  const addFirstMark = (marks: MarksByView): Promise<MarksByView> =>
    Promise.resolve(Object.keys(marks).length > 0 ? marks : { [getViewKey({})]: mark });
  // Without the file, the first feed estimates a mark.
  await editMarks(getReadMarksPath(env, hub), addFirstMark).catch(onHubError(() => undefined));
}

/** Estimates a mark for a user who has none: an entry is unread for a day, unless `seen.jsonl` lists it. */
async function estimateMark(paths: ProjectPaths, env: Env, cache: ProjectCache): Promise<StoredReadMark | undefined> {
  const { values = [] } = (await findHubFolder(paths, env)?.readSequences.read()) ?? {};
  const [saved] = values as readonly { readonly sequences?: readonly number[] }[];
  const sequences = saved?.sequences ?? [];

  return cache.entries.read((sql) => {
    if (selectSyncProgress(sql)?.cursor === undefined) return undefined;
    const upTo = selectSequenceAt(sql, new Date(Date.now() - DAY_MS).toISOString());
    const listedEntries = sequences
      .filter((sequence) => sequence > upTo)
      .map((sequence) => selectEntryUpTo(sql, sequence))
      .filter((entry) => entry !== undefined);
    return { upTo, beyond: listedEntries.map(entryKey), hasPositions: true };
  });
}

/** Moves the mark back if the hub was restored from a backup, and has given old sequence numbers to new entries. */
function rewindIfRestored(sql: Sqlite, mark: StoredReadMark): StoredReadMark {
  const { upToTime } = mark;
  if (upToTime === undefined || (selectEntryUpTo(sql, mark.upTo)?.received_at ?? '') <= upToTime) return mark;
  return { ...mark, upTo: selectSequenceAt(sql, upToTime) };
}

/** The time in another view's mark is that of its own last entry, so only an entry that it receives reveals a restore. */
function rewindOtherView(sql: Sqlite, viewKey: string, mark: StoredReadMark): StoredReadMark {
  const rewound = rewindIfRestored(sql, mark);
  if (rewound === mark) return mark;
  const { types = ENTRY_TYPES, origins } = getViewLimits(viewKey);
  for (const { entry } of scanArrivals(sql, { afterSequence: rewound.upTo, upToSequence: mark.upTo, types })) {
    if (types.includes(entry.type) && (origins === undefined || origins.includes(entry.origin))) return rewound;
  }
  return mark;
}

/** Returns the mark for this project's subscription. A new subscription continues from the mark that was used last. */
async function findMark(marks: MarksByView, { connection, entries }: ProjectCache) {
  const ownMark = marks[getViewKey(connection)];
  const storedMark = ownMark ?? Object.values(marks).at(-1);
  if (storedMark === undefined) return undefined;
  const mark = (await entries.read((sql) => rewindIfRestored(sql, storedMark))) ?? storedMark;
  return ownMark === undefined
    ? { ...mark, startedAt: mark.upTo, upToByProject: undefined, doneMark: mark.doneMark && NOTHING_READ }
    : mark;
}

/** Adds what the user has read in projects with other subscriptions. */
async function includeOtherViews(mark: StoredReadMark, marks: MarksByView, cache: ProjectCache) {
  const viewKey = getViewKey(cache.connection);
  const otherMarks = new Map<string, StoredReadMark>();
  for (const [key, other] of Object.entries(marks)) {
    if (key === viewKey) continue;
    const isAhead = other.upTo > mark.upTo;
    const rewound = isAhead ? await cache.entries.read((sql) => rewindOtherView(sql, key, other)) : undefined;
    otherMarks.set(key, rewound ?? other);
  }
  return addOtherViews(viewKey, mark, otherMarks);
}

/** Records which project has moved the mark, and keeps the start of the view's own reading at or below the mark. */
function noteMove(mark: StoredReadMark, { connection }: ProjectCache): StoredReadMark {
  const startedAt = mark.startedAt && Math.min(mark.startedAt, mark.upTo);
  const { origins } = getViewLimits(getViewKey(connection));
  if (origins === undefined || connection.project === '') return { ...mark, startedAt };
  return { ...mark, startedAt, upToByProject: { ...mark.upToByProject, [connection.project]: mark.upTo } };
}

/**
 * Changes the mark under a lock, so that the editor and a terminal don't undo each other's changes.
 * @param paths a connected project
 * @param seed a mark from the editor's workspace state. The first one replaces a mark that the user
 * hasn't moved, and later ones are merged.
 * @returns the new mark, or `undefined` if the project isn't connected, or has neither a mark nor any entries yet
 */
export async function updateReadMark(
  paths: ProjectPaths,
  env: Env,
  change: (mark: StoredReadMark) => StoredReadMark,
  seed?: ReadMark,
): Promise<StoredReadMark | undefined> {
  const cache = await findProjectCache(paths, env, () => undefined);
  if (cache === undefined) return undefined;

  let newMark: StoredReadMark | undefined;
  await editMarks(getReadMarksPath(env, cache.connection.hub_id), async (marks) => {
    const storedMark = await findMark(marks, cache);
    const usesSeed = seed !== undefined && storedMark?.isSeeded !== true && storedMark?.lookedAt === undefined;
    const baseMark = usesSeed
      ? { ...mergeReadMarks(seed, { beyond: storedMark?.beyond ?? [] }), isSeeded: true }
      : (storedMark ?? (await estimateMark(paths, env, cache)));
    if (baseMark === undefined) return marks;

    const oldMark = {
      doneMark: storedMark?.doneMark,
      hasPositions: storedMark === undefined ? (true as const) : storedMark.hasPositions,
      ...baseMark,
      ...mergeReadMarks(baseMark, seed ?? {}),
    };
    const changedMark: StoredReadMark = { ...oldMark, ...change(oldMark), otherViews: undefined };

    const readTime = (sql: Sqlite): string | undefined =>
      (selectSyncProgress(sql)?.cursor?.sequence ?? 0) < changedMark.upTo
        ? undefined
        : selectEntryUpTo(sql, changedMark.upTo)?.received_at;
    const hasMoved = usesSeed || changedMark.upTo !== storedMark?.upTo;
    newMark = hasMoved
      ? { ...noteMove(changedMark, cache), upToTime: await cache.entries.read(readTime) }
      : changedMark;

    // Move this view's mark to the end, which records that it changed last.
    const viewKey = getViewKey(cache.connection);
    const { [viewKey]: _, ...otherMarks } = marks;
    return { ...otherMarks, [viewKey]: newMark };
  });
  return newMark;
}

/**
 * Loads the mark, and stores one if there is none, so that unread entries stop expiring. See {@link updateReadMark}.
 */
export async function loadReadMark(paths: ProjectPaths, env: Env): Promise<StoredReadMark | undefined> {
  const cache = await findProjectCache(paths, env, () => undefined);
  if (cache === undefined) return undefined;
  const marks = await readMarks(getReadMarksPath(env, cache.connection.hub_id));
  // A new view's mark is stored at once, or it would go on following another view. An agent's sandbox may not allow
  // writing to the user's ctx folder.
  const isStored = getViewKey(cache.connection) in marks;
  const newMark = isStored
    ? undefined
    : await updateReadMark(paths, env, (mark) => mark).catch(onHubError(() => undefined));
  const mark = newMark ?? (await findMark(marks, cache)) ?? (await estimateMark(paths, env, cache));
  return mark && includeOtherViews(mark, marks, cache);
}

/** Loads what the user had read in any project while reading still took a mention off "For you". */
export async function loadDoneMark(env: Env, connection: Connection): Promise<DoneMark> {
  const marks = await readMarks(getReadMarksPath(env, connection.hub_id));
  const doneMarks = new Map(Object.entries(marks).map(([key, mark]) => [key, mark.doneMark ?? NOTHING_READ]));
  const writtenAt = Object.values(marks).find(({ doneMark }) => doneMark?.writtenAt)?.doneMark?.writtenAt;
  // No view is the reader's own here, so that none counts for entries that it never received.
  return addOtherViews(getViewKey({}), { ...NOTHING_READ, writtenAt }, doneMarks);
}

/** Lists the user's hidden entries whose notice hasn't reached this state. */
export async function listHideNotices(paths: ProjectPaths, env: Env, state: NoticeState): Promise<HideNotice[]> {
  const folder = findHubFolder(paths, env);
  if (folder === undefined) return [];
  const { notices, lines } = await readNoticeFile(folder);
  const doneKeys = new Set<string>();
  for (const line of lines) {
    const isDone = 'state' in line && (line.state === state || line.state === 'read');
    if (isDone) for (const key of line.keys) doneKeys.add(key);
  }
  return notices.filter((notice) => !doneKeys.has(toNoticeKey(notice)));
}

/** A failure only shows the notices again. */
export async function markHideNotices(
  paths: ProjectPaths,
  env: Env,
  notices: readonly HideNotice[],
  state: NoticeState,
): Promise<void> {
  if (notices.length === 0) return;
  const openKeys = new Set((await listHideNotices(paths, env, state)).map(toNoticeKey));
  const keys = notices.map(toNoticeKey).filter((key) => openKeys.has(key));
  if (keys.length === 0) return;
  await findHubFolder(paths, env)
    ?.hideNotices.append([{ state, keys }])
    .catch(onHubError(() => undefined));
}
