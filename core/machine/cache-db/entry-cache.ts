/**
 * The local cache of entries received from a hub. Projects with the same access share one file, and any number of
 * processes can write to that file. The cache can always be rebuilt from the hub, so a corrupt file only requires a
 * resync.
 *
 * `schema.ts` describes the tables. Some terms:
 *
 * - A "mark" is a line in the hub's log that redacts, hides, unhides (`shown`) or flags entries.
 * - A "note" is a flag on an entry, the answer that clears it, or a reply.
 * - The "export" is the Markdown copy of recent entries in a project's folder.
 */

import fs from 'node:fs';
import { changesFlag, entryKey, type StoredEntry, getTitle } from '../../model/entry/entry';
import { getUtcTimestamp } from '../../model/entry/entry-time';
import type { HeldFiles } from '../../model/entry/held-files';
import { toStanding } from '../../model/entry/standing';
import { getDeclaredStage } from '../../model/entry/status';
import { buildVersionChains, selectFairShare } from '../../model/entry/version-chains';
import type { Cursor } from '../../model/protocol/log-line';
import { markToFlag, replacesFlag } from '../../model/sync/entry-flags';
import type { SequencedMark } from '../../model/sync/validate-incoming';
import { Database } from '../database/database';
import type { Sqlite } from '../database/sqlite';
import { sha256Hex } from '../files/sha256';
import { hasMarkAfter, saveMarkPosition, selectFlags } from './flag-queries';
import { addToIndex, indexNextBatch, type IndexOptions, removeFromIndex } from './index-writer';
import {
  applyToNotes,
  type CachedNote,
  deleteVersionNotes,
  eraseNotes,
  insertNotes,
  NOTES_ORIGIN,
  selectAllNotes,
  selectNotes,
} from './note-table';
import { insertReplies, selectAllReplies } from './reply-table';
import { CLEAR_STATEMENTS, CACHE_SCHEMA } from './schema';
import { parseStoredEntry, serializeEntry } from './stored-line';

/** The cache's position in the hub's log, and the range that was requested. */
export interface SyncProgress {
  /** A value that changes on every full resync. */
  readonly epoch: string;
  /** Absent until the first batch is received. */
  readonly cursor?: Cursor | undefined;
  /** Only entries that the hub received after this time (RFC 3339) were requested. */
  readonly since?: string | undefined;
  /** The sequence number of the last mark that unhid entries. Each such mark triggers a full resync. */
  readonly shown?: number | undefined;
  /** Set by an upgrade if notes or replies before the cursor may be missing. The next sync fetches them. */
  readonly lacksNotes?: true | undefined;
  /** When the hub last responded (RFC 3339), according to this machine's clock. */
  readonly at?: string | undefined;
  /**
   * The previous subscription's cursor. That subscription's entries are used until the first sync. This field is
   * ignored once `cursor` is set.
   */
  readonly seeded?: Cursor | undefined;
  /** The digest of what {@link EntryCache.replaceAll} has stored. */
  readonly selection?: string | undefined;
  /** How many of the retractions in this database were also applied to the user's other files. */
  readonly swept?: number | undefined;
  /** The archived projects, as the hub last reported them. The log doesn't record them. */
  readonly archived?: readonly string[] | undefined;
  /** Likewise, the entries whose files a mirror couldn't publish. */
  readonly held?: HeldFiles | undefined;
}

/** What a hub's mirrors report about projects and entries, apart from the log. Readers see it as labels on entries. */
export type MirrorLabels = Pick<SyncProgress, 'archived' | 'held'>;

/** Whether the cache has only the entries that it copied from the previous subscription, and hasn't synced yet. */
export const isSeeded = (progress: SyncProgress | undefined): boolean =>
  progress?.seeded !== undefined && progress.cursor === undefined;

/** Whether the recorded sync time is recent enough that it doesn't need updating. */
export const isSyncTimeFresh = (progress: SyncProgress | undefined): boolean =>
  Date.now() - Date.parse(progress?.at ?? '') < 30_000;

/** Returns a text to compare, which is empty if nothing is labeled. */
export const formatMirrorLabels = ({ archived = [], held = {} }: MirrorLabels = {}): string =>
  [...archived, ...Object.entries(held)].join();

/** Whether the progress already has these labels, so that saving them would change nothing. */
export const hasMirrorLabels = (progress: SyncProgress, changes: MirrorLabels): boolean =>
  formatMirrorLabels(progress) === formatMirrorLabels({ ...progress, ...changes });

/** The contents of one message from the hub. */
export interface ReceivedBatch {
  /** The position just before this batch, or 0 for the start of the log. The entries follow it without a gap. */
  readonly afterSequence: number;
  /** Validated entries, in log order. */
  readonly entries: readonly StoredEntry[];
  readonly marks: readonly SequencedMark[];
  readonly cursor: Cursor;
}

/** The number of entries copied per transaction. The limit lets other processes search during a long copy. */
const COPY_BATCH_SIZE = 500;

/** The number of export slots per entry type. Projects take turns filling the slots with their newest entries. */
const EXPORT_SLOTS = 1_000;
/** The size of one export slot. A longer entry takes several slots. */
const SLOT_LENGTH = 32 * 1024;

export function selectSyncProgress(sql: Sqlite): SyncProgress | undefined {
  const [row] = sql.all('select value from state');
  return row === undefined ? undefined : (JSON.parse(String(row['value'])) as SyncProgress);
}

function saveProgress(sql: Sqlite, progress: SyncProgress): void {
  sql.run('delete from state');
  sql.run('insert into state values (?)', JSON.stringify(progress));
}

const createProgress = (overrides: Partial<SyncProgress>): SyncProgress => ({
  epoch: Math.random().toString(36).slice(2),
  ...overrides,
});

/**
 * Links all versions of an entry to the last one in the log, regardless of the order in which they arrive.
 * @param versions those that were just inserted
 */
function linkVersions(sql: Sqlite, origin: string, versions: readonly StoredEntry[]): void {
  const ids = new Set(versions.flatMap(({ id, supersedes = id }) => [id, supersedes]));
  // A "head" is the newest version of a stored chain. The unary plus stops SQLite from using the index on `origin`,
  // with which the query would scan all of the project's entries.
  const headsQuery = `select coalesce(newest, id) head from entries where +origin = ?1 and id = ?2
    union select coalesce(newest, id) from entries where origin = ?1 and supersedes = ?2`;
  const headIds = new Set([...ids].flatMap((id) => sql.all(headsQuery, origin, id).map(({ head }) => String(head))));
  // Fast path: almost every entry has only one version.
  if (headIds.size === 1) return;

  const heads = [...headIds].flatMap((id) =>
    sql.all('select id, sequence from entries where +origin = ? and id = ?', origin, id),
  );
  const [newestId = '', ...olderIds] = heads
    .sort((a, b) => Number(b['sequence']) - Number(a['sequence']))
    .map(({ id }) => String(id));

  for (const olderId of olderIds) {
    sql.run('update entries set newest = ? where +origin = ? and id = ?', newestId, origin, olderId);
    sql.run('update entries set newest = ? where origin = ? and newest = ?', newestId, origin, olderId);
  }
}

/**
 * Gives a new version its predecessor's timestamp, because readers want to know when a decision was made, not when it
 * was edited. A version with a different title is treated as a new decision.
 */
function withOriginalTimestamp(sql: Sqlite, entry: StoredEntry): StoredEntry {
  const { origin, supersedes } = entry;
  if (supersedes === undefined) return entry;
  const [row] = sql.all('select line from entries where +origin = ? and id = ?', origin, supersedes);
  const previousVersion = row && parseStoredEntry(row['line']);
  const isEdit = previousVersion !== undefined && getTitle(previousVersion.content) === getTitle(entry.content);
  return isEdit ? { ...entry, timestamp: previousVersion.timestamp } : entry;
}

/** @returns whether the entry is new */
function insertEntry(sql: Sqlite, receivedEntry: StoredEntry, options: IndexOptions): boolean {
  const { sequence, id, origin, type, supersedes } = receivedEntry;
  if (sql.all('select 1 from entries where sequence = ?', sequence).length > 0) return false;

  const entry = withOriginalTimestamp(sql, receivedEntry);
  const line = serializeEntry(entry);
  const values = [
    sequence,
    id,
    origin,
    type,
    getUtcTimestamp(entry),
    supersedes ?? null,
    null,
    line,
    toStanding(getDeclaredStage(entry)),
  ];
  sql.run('insert into entries values (?, ?, ?, ?, ?, ?, ?, ?, ?)', ...values);

  sql.run('insert into copied values (?, ?, ?, ?)', type, sequence, origin, Math.ceil(line.length / SLOT_LENGTH));
  addToIndex(sql, entry, options);
  return true;
}

/** Inserts entries, and then links each one's versions once, because linking rewrites all of the earlier versions. */
function insertEntries(sql: Sqlite, entries: readonly StoredEntry[], options: IndexOptions): void {
  const insertedEntries = entries.filter((entry) => insertEntry(sql, entry, options));
  for (const [origin, projectEntries] of Map.groupBy(insertedEntries, (entry) => entry.origin)) {
    const chains = buildVersionChains(projectEntries);
    // Stored versions may connect several chains. Starting with the latest one moves those versions only once.
    const orderedChains = new Set(projectEntries.toReversed().map(({ id }) => chains.get(id) ?? []));
    for (const chain of orderedChains) linkVersions(sql, origin, chain);
  }
  trimExportSet(sql);
}

/** Trims the set of exported entries. To amortize the cost, the set is trimmed only when it's 50% over its limit. */
function trimExportSet(sql: Sqlite): void {
  for (const row of sql.all('select type, sum(places) places from copied group by type')) {
    if (Number(row['places']) <= EXPORT_SLOTS * 1.5) continue;
    const type = String(row['type']);
    const rows = sql.all('select sequence, origin, places from copied where type = ? order by sequence desc', type);
    const candidates = rows as readonly {
      readonly sequence: number;
      readonly origin: string;
      readonly places: number;
    }[];
    const retainedEntries = selectFairShare(candidates, EXPORT_SLOTS, ({ places: slotCount }) => slotCount);
    for (const candidate of candidates) {
      if (!retainedEntries.has(candidate))
        sql.run('delete from copied where type = ? and sequence = ?', type, candidate.sequence);
    }
  }
}

/**
 * Removes an entry, but not its flag or its notes.
 * @returns whether the entry existed
 */
function removeEntry(sql: Sqlite, origin: string, id: string): boolean {
  const rows = sql.all('select line, supersedes from entries where id = ? and origin = ?', id, origin);
  for (const { line, supersedes } of rows) {
    // The versions before and after it remain one entry.
    if (typeof supersedes === 'string')
      sql.run('update entries set supersedes = ? where origin = ? and supersedes = ?', supersedes, origin, id);
    const entry = parseStoredEntry(line);
    removeFromIndex(sql, entry);
    sql.run('delete from entries where sequence = ?', entry.sequence);
    sql.run('delete from copied where type = ? and sequence = ?', entry.type, entry.sequence);
  }
  return rows.length > 0;
}

/** Recomputes version links after a removal, which can make an older version the newest again. */
function relinkVersions(sql: Sqlite, origin: string): void {
  // In both queries, `> ''` selects the rows in which the column is set.
  const versionRows = sql.all(
    'select id, supersedes from entries where origin = ? and supersedes > ? order by sequence',
    origin,
    '',
  );
  const chains = buildVersionChains(
    versionRows as unknown as readonly { readonly id: string; readonly supersedes: string }[],
  );
  for (const { id, sequence, newest } of sql.all(
    'select id, sequence, newest from entries where origin = ? and newest > ?',
    origin,
    '',
  )) {
    const newestId = chains.get(String(id))?.at(-1)?.id;
    const newerId = newestId === id ? undefined : newestId;
    if (newerId !== newest)
      sql.run('update entries set newest = ? where sequence = ?', newerId ?? null, Number(sequence));
  }
}

/**
 * Repeats the effect of erased flags and answers, without their text. The hub no longer sends them, so a new cache
 * learns what they did from the erasure. Even an inactive flag matters, because restoring its entry reopens it.
 */
function restateErasedNotes(sql: Sqlite, erasure: SequencedMark): void {
  const { origin, type, notes = [], sequences = [] } = erasure;
  for (const [index, { id, was }] of notes.entries()) {
    const sequence = sequences[index];
    if (was === undefined || sequence === undefined) continue;
    const { kind, version, client, at, resent } = was;
    // A later note decides the flag, even if `flag_positions` has no row for it.
    if (selectNotes(sql, origin, [version]).some((note) => note.sequence > sequence)) continue;
    const restates = { sequence, at };
    applyMark(sql, { id, sequence, kind, origin, type, ids: [version], client, at, reason: '', restates, resent });
  }
}

/** Applies a mark to its entries' flags, or removes the entries. After a removal, call {@link relinkVersions}. */
function applyMark(sql: Sqlite, sequencedMark: SequencedMark): void {
  const { kind, origin, ids, notes, restates } = sequencedMark;
  if (notes !== undefined) return restateErasedNotes(sql, sequencedMark);
  const flag = markToFlag(sequencedMark);
  for (const id of ids) {
    // Another flag or answer may have arrived while the hub was erasing the note.
    if (restates !== undefined && hasMarkAfter(sql, origin, id, restates.sequence)) continue;
    if (changesFlag(kind) && replacesFlag(sequencedMark))
      saveMarkPosition(sql, origin, id, { ...sequencedMark, ...restates });
    if (replacesFlag(sequencedMark)) sql.run('delete from flags where origin = ? and id = ?', origin, id);
    if (flag !== undefined) sql.run('insert into flags values (?, ?, ?)', origin, id, JSON.stringify(flag));
    if (kind === 'redacted' || kind === 'hidden') removeEntry(sql, origin, id);
  }
  if (kind === 'redacted')
    sql.run('insert into taken_back values (?, ?, ?)', origin, sequencedMark.at, JSON.stringify(ids));
}

/** Finishes removing the entries that a batch has redacted or hidden. Call this after storing the batch's notes. */
function cleanUpAfterRemovals(sql: Sqlite, appliedMarks: readonly SequencedMark[]): void {
  for (const { kind, origin, ids } of appliedMarks) if (kind === 'hidden') deleteVersionNotes(sql, origin, ids);

  const removals = appliedMarks.filter(({ kind }) => kind === 'redacted' || kind === 'hidden');
  for (const origin of new Set(removals.map((removal) => removal.origin))) relinkVersions(sql, origin);
}

/** Whether a mark changes the lines before it. Hiding notes does, because an earlier note may then decide a flag. */
const needsResync = ({ kind, note_ids }: SequencedMark): boolean => kind === 'shown' || note_ids !== undefined;

export type Retraction = Pick<SequencedMark, 'origin' | 'ids' | 'at'>;

export const selectRetractions = (sql: Sqlite): readonly Retraction[] =>
  sql.all('select origin, ids, at from taken_back').map(({ origin, ids, at: retractedAt }) => ({
    origin: String(origin),
    ids: JSON.parse(String(ids)) as readonly string[],
    at: String(retractedAt),
  }));

/**
 * Adds entries that were copied from somewhere other than the hub's stream. Skips retracted entries, because the source
 * of the copy may have missed a retraction.
 */
function addUnlessRetracted(sql: Sqlite, entries: readonly StoredEntry[], options: IndexOptions): void {
  const retractedKeys = new Set(
    selectRetractions(sql).flatMap(({ origin, ids }) => ids.map((id) => entryKey({ origin, id }))),
  );
  insertEntries(
    sql,
    entries.filter((entry) => !retractedKeys.has(entryKey(entry))),
    options,
  );
}

/** Groups the notes up to a position in the log by the key of the version that they are on. */
function groupByVersion<N extends Pick<CachedNote, 'origin' | 'versionId' | 'sequence'>>(
  notes: readonly N[] | undefined,
  lastSequence: number,
): ReadonlyMap<string, readonly N[]> {
  const includedNotes = (notes ?? []).filter(({ sequence }) => sequence <= lastSequence);
  return Map.groupBy(includedNotes, ({ origin, versionId }) => entryKey({ origin, id: versionId }));
}

type EntryPredicate = (entry: StoredEntry) => boolean;

/** The result of a transaction that reindexed a batch of entries instead of doing its own work. */
const REINDEXING = Symbol('reindexing');

/** Repeats a transaction until the index is complete. Concurrent processes take turns and share the batches. */
async function retryWhileReindexing<T>(runTransaction: () => Promise<T | typeof REINDEXING>): Promise<T> {
  for (;;) {
    const result = await runTransaction();
    if (result !== REINDEXING) return result;
  }
}

export class EntryCache {
  private readonly database: Database;

  constructor(
    readonly file: string,
    onNotice?: (message: string) => void,
    private readonly options: IndexOptions = { storesTermCounts: true },
  ) {
    this.database = new Database({
      file,
      resourceName: 'the local cache',
      schema: CACHE_SCHEMA,
      onCorrupt: () => onNotice?.(`${file} was corrupt. ctx will rebuild it from the hub.`),
    });
  }

  /**
   * Runs `work` on a consistent snapshot.
   * @returns `undefined` if nothing has been received yet
   */
  read<T>(work: (sql: Sqlite) => T): Promise<T | undefined> {
    return retryWhileReindexing(() =>
      this.database.read((sql) => (indexNextBatch(sql, this.options) ? REINDEXING : work(sql))),
    );
  }

  private write<T>(work: (sql: Sqlite) => T): Promise<T> {
    return retryWhileReindexing(() =>
      this.database.write((sql) => (indexNextBatch(sql, this.options) ? REINDEXING : work(sql))),
    );
  }

  progress(): Promise<SyncProgress | undefined> {
    return this.read(selectSyncProgress);
  }

  /**
   * Starts a sync. Called after the hub responds and before any entries are read.
   * @param since used only for the first sync
   * @param isCurrent whether the hub has nothing new
   */
  beginSync(since: string | undefined, isCurrent: boolean): Promise<SyncProgress> {
    return this.write((sql) => {
      const syncTime = isCurrent ? { at: new Date().toISOString() } : {};
      // Seeded entries were never checked against the hub's history, which a restore may have changed.
      if (isSeeded(selectSyncProgress(sql))) sql.exec(CLEAR_STATEMENTS);
      const progress = { ...(selectSyncProgress(sql) ?? createProgress({ since })), ...syncTime };
      saveProgress(sql, progress);
      return progress;
    });
  }

  /** Stores the archived projects and held files. Every session calls this, so it writes only if they have changed. */
  async saveMirrorLabels(changes: MirrorLabels): Promise<void> {
    const savedProgress = await this.progress();
    if (savedProgress === undefined || hasMirrorLabels(savedProgress, changes)) return;
    await this.write((sql) => {
      const progress = selectSyncProgress(sql);
      if (progress !== undefined) saveProgress(sql, { ...progress, ...changes });
    });
  }

  /**
   * Stores a batch, skipping entries that are already cached. The batch is safely on disk by the time the promise
   * resolves.
   * @returns `behind` if the cache was cleared and the batch would leave a gap. Read again from the cache's cursor.
   */
  applyBatch({ afterSequence, entries, marks, cursor }: ReceivedBatch): Promise<'taken' | 'behind'> {
    return this.write((sql) => {
      const progress = selectSyncProgress(sql) ?? createProgress({});
      const cachedSequence = progress.cursor?.sequence ?? 0;
      if (cachedSequence < afterSequence) return 'behind';
      if (cachedSequence >= cursor.sequence) return 'taken';

      const { shown: lastUnhideSequence = 0 } = progress;
      const newMarks = marks.filter(({ sequence }) => sequence > cachedSequence);
      const unhideMark = newMarks.findLast((mark) => needsResync(mark) && mark.sequence > lastUnhideSequence);
      if (unhideMark !== undefined) {
        // Unhidden entries reappear at their original log positions, which are before the cursor, so start a full
        // resync.
        sql.exec(CLEAR_STATEMENTS);
        const { since, archived, held } = progress;
        saveProgress(sql, createProgress({ since, archived, held, shown: unhideMark.sequence }));
        return 'behind';
      }

      insertEntries(
        sql,
        entries.filter(({ sequence }) => sequence > cachedSequence),
        this.options,
      );
      // Skip old `hidden` marks: the full resync already omitted the entries that are still hidden.
      const appliedMarks = newMarks.filter(({ kind, sequence }) => kind !== 'hidden' || sequence > lastUnhideSequence);
      for (const appliedMark of appliedMarks) applyMark(sql, appliedMark);
      for (const newMark of newMarks) applyToNotes(sql, newMark);
      cleanUpAfterRemovals(sql, appliedMarks);

      saveProgress(sql, { ...progress, cursor, at: new Date().toISOString() });
      return 'taken';
    });
  }

  /**
   * Replaces the notes and replies, and clears {@link SyncProgress.lacksNotes}.
   * @param marks all marks up to the cursor of `expected`. They are ignored if the cache has moved on since.
   */
  replaceNotes(expected: SyncProgress, marks: readonly SequencedMark[]): Promise<void> {
    return this.write((sql) => {
      const progress = selectSyncProgress(sql);
      if (progress?.lacksNotes !== true || progress.cursor?.sequence !== expected.cursor?.sequence) return;
      sql.exec('delete from notes; delete from replies');
      for (const mark of marks) applyToNotes(sql, mark);
      saveProgress(sql, { ...progress, lacksNotes: undefined });
    });
  }

  /**
   * Replaces everything with a selection from the hub's log, in one step, so that no reader finds the cache empty. Most
   * lines in the log don't change the selection, and then only the cursor moves.
   */
  replaceAll({ entries, marks, cursor }: Omit<ReceivedBatch, 'afterSequence'>): Promise<void> {
    const selection = sha256Hex(JSON.stringify([CACHE_SCHEMA.version, entries, marks]));
    return this.write((sql) => {
      const progress = selectSyncProgress(sql);
      if (progress?.selection === selection) return saveProgress(sql, { ...progress, cursor });

      sql.exec(CLEAR_STATEMENTS);
      insertEntries(sql, entries, this.options);
      for (const mark of marks) {
        applyMark(sql, mark);
        applyToNotes(sql, mark);
      }
      saveProgress(sql, createProgress({ cursor, selection }));
    });
  }

  /** Backfills entries from before the cursor. */
  backfill(entries: readonly StoredEntry[]): Promise<void> {
    return this.write((sql) => addUnlessRetracted(sql, entries, this.options));
  }

  /**
   * Fills a new subscription's database with entries from the previous subscription's database. The first sync replaces
   * these entries.
   */
  async seedFrom(source: EntryCache, isIncluded: EntryPredicate, since: string | undefined): Promise<void> {
    const progress = await source.progress();
    const seedCursor = progress?.cursor ?? progress?.seeded;
    if (seedCursor === undefined) return;
    await this.write((sql) => {
      if (selectSyncProgress(sql) === undefined)
        saveProgress(
          sql,
          createProgress({
            since,
            at: progress?.at,
            seeded: seedCursor,
            archived: progress?.archived,
            held: progress?.held,
          }),
        );
    });
    await this.copyFrom(source, isIncluded);
  }

  /** Copies another cache's entries up to a sequence number. */
  async snapshotFrom(source: EntryCache, maxSequence: number): Promise<void> {
    const progress = await source.progress();
    const lastEntry =
      maxSequence === 0
        ? undefined
        : await this.copyFrom(source, ({ sequence }) => sequence <= maxSequence, maxSequence);
    const isComplete = progress?.cursor !== undefined && progress.cursor.sequence <= maxSequence;
    const { cursor, at: syncedAt } = isComplete
      ? progress
      : { cursor: lastEntry && { sequence: lastEntry.sequence, digest: lastEntry.digest }, at: lastEntry?.received_at };
    const { archived, held } = (lastEntry && progress) ?? {};
    await this.write((sql) => saveProgress(sql, createProgress({ cursor, at: syncedAt, archived, held })));
  }

  /**
   * Copies entries with their flags and notes.
   * @returns the last entry that was included
   */
  private async copyFrom(
    source: EntryCache,
    isIncluded: EntryPredicate,
    lastNoteSequence = Infinity,
  ): Promise<StoredEntry | undefined> {
    const flags = (await source.read(selectFlags)) ?? {};
    const notes = groupByVersion(await source.read(selectAllNotes), lastNoteSequence);
    const replies = groupByVersion(await source.read(selectAllReplies), lastNoteSequence);

    const batchQuery = 'select line from entries where sequence > ? order by sequence limit ?';
    let lastEntry: StoredEntry | undefined;
    for (let afterSequence = 0; ;) {
      const rows = await source.read((sql) => sql.all(batchQuery, afterSequence, COPY_BATCH_SIZE));
      const batch = (rows ?? []).map(({ line }) => parseStoredEntry(line));
      if (batch.length === 0) return lastEntry;
      afterSequence = batch.at(-1)?.sequence ?? afterSequence;

      const includedEntries = batch.filter(isIncluded);
      lastEntry = includedEntries.at(-1) ?? lastEntry;

      await this.write((sql) => {
        // If an entry comes before the cursor but isn't in the cache, it must have been hidden or retracted.
        const cachedSequence = selectSyncProgress(sql)?.cursor?.sequence ?? 0;
        const entries = includedEntries.filter(({ sequence }) => sequence > cachedSequence);
        addUnlessRetracted(sql, entries, this.options);

        insertNotes(
          sql,
          entries.flatMap((entry) => notes.get(entryKey(entry)) ?? []),
        );
        insertReplies(
          sql,
          entries.flatMap((entry) => replies.get(entryKey(entry)) ?? []),
        );

        for (const entry of entries) {
          const flag = flags[entryKey(entry)];
          if (flag === undefined) continue;
          sql.run('insert or ignore into flags values (?, ?, ?)', entry.origin, entry.id, JSON.stringify(flag));
        }
      });
    }
  }

  /** Applies retractions that were recorded in another database, without moving the cursor. */
  async erase(retractions: readonly Retraction[]): Promise<void> {
    if (!fs.existsSync(this.file)) return;
    await this.write((sql) => {
      const changedOrigins = new Set<string>();
      for (const { origin, ids } of retractions) {
        if (origin === NOTES_ORIGIN) eraseNotes(sql, ids);
        else deleteVersionNotes(sql, origin, ids);
        const removedIds = ids.filter((id) => removeEntry(sql, origin, id));
        for (const id of removedIds) sql.run('delete from flags where origin = ? and id = ?', origin, id);
        if (removedIds.length > 0) changedOrigins.add(origin);
      }
      for (const origin of changedOrigins) relinkVersions(sql, origin);

      const progress = selectSyncProgress(sql);
      if (progress?.selection !== undefined) saveProgress(sql, { ...progress, selection: undefined });
    });
  }

  /** Sets {@link SyncProgress.swept}, unless the database was emptied since `epoch`. */
  saveSweptCount(epoch: string, sweptCount: number): Promise<void> {
    return this.write((sql) => {
      const progress = selectSyncProgress(sql);
      if (progress?.epoch === epoch) saveProgress(sql, { ...progress, swept: sweptCount });
    });
  }

  /** Clears the cache, unless it has already been cleared since `epoch`. */
  reset(epoch: string | undefined): Promise<void> {
    return this.write((sql) => {
      const progress = selectSyncProgress(sql);
      if (progress !== undefined && progress.epoch !== epoch) return;
      sql.exec(CLEAR_STATEMENTS);
      const { since, shown, archived, held } = progress ?? {};
      saveProgress(sql, createProgress({ since, shown, archived, held }));
    });
  }

  /** Deletes the cache file. Any other process that is using the file will start a full resync. */
  remove(): Promise<void> {
    return this.database.remove();
  }
}
