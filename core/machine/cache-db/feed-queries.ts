/**
 * Queries the local cache in the order in which the hub received the entries.
 *
 * An "arrival" is a version that may be news for a feed. The partial index `arrivals` selects them.
 */

import { entryKey, type EntryType, type StoredEntry } from '../../model/entry/entry';
import type { Sqlite } from '../database/sqlite';
import { BACKLOG_CONDITION } from './feed-conditions';
import { CLAIM_CONDITION, fromIndex, HEIRS_QUERY } from './partial-indexes';
import { type CachedEntry, CACHED_ENTRY_COLUMNS, selectRows, selectSequences, toCachedEntry } from './queries';
import { parseStoredEntry } from './stored-line';

const PAGE_SIZE = 100;

export interface FeedRange {
  readonly afterSequence: number;
  readonly upToSequence: number;
  readonly types: readonly EntryType[];
  readonly origin?: string | undefined;
  readonly excludedOrigins?: readonly string[];
}

/** Returns the sequence number of the last version up to a position that may have brought news, or 0. */
export function selectLastArrival(sql: Sqlite, upToSequence: number): number {
  const query = `select sequence ${fromIndex('arrivals')} and sequence <= ? order by sequence desc limit 1`;
  return Number(sql.all(query, upToSequence)[0]?.['sequence'] ?? 0);
}

/**
 * Yields the sequence numbers of the versions that may have brought news, newest first. Reads only as many pages as the
 * caller consumes.
 */
export function* scanArrivalPages(sql: Sqlite, range: FeedRange): Generator<readonly number[]> {
  const { afterSequence, upToSequence, types, origin, excludedOrigins = [] } = range;
  // An entry may replace one of another type. With `or`, SQLite would search every text before it tests the type.
  const query = `select sequence ${fromIndex('arrivals')} and sequence > ? and sequence < ?
    and origin = coalesce(?, origin) and origin not in (select value from json_each(?))
    and case when type in (select value from json_each(?)) then 1 else ${CLAIM_CONDITION} end
    order by sequence desc limit ${PAGE_SIZE}`;
  const filterValues = [origin ?? null, JSON.stringify(excludedOrigins), JSON.stringify(types)];
  for (let beforeSequence = upToSequence + 1; ;) {
    const page = selectSequences(sql, `from (${query})`, afterSequence, beforeSequence, ...filterValues);
    yield page;
    if (page.length < PAGE_SIZE) return;
    beforeSequence = page.at(-1) ?? 0;
  }
}

/** Like {@link scanArrivalPages}, but yields each version with its text. */
export function* scanArrivals(sql: Sqlite, range: FeedRange): Generator<CachedEntry> {
  for (const page of scanArrivalPages(sql, range)) yield* selectRows(sql, page);
}

/** Yields the imported versions in a range that have a mention. */
export function* scanMentioningImports(
  sql: Sqlite,
  { afterSequence, upToSequence }: Pick<FeedRange, 'afterSequence' | 'upToSequence'>,
): Generator<StoredEntry> {
  const mentioning = 'select sequence from mentions where sequence > ? and sequence <= ?';
  const source = `from entries where sequence in (${mentioning}) and ${BACKLOG_CONDITION}`;
  for (const sequence of selectSequences(sql, source, afterSequence, upToSequence))
    for (const { entry } of selectRows(sql, [sequence])) yield entry;
}

export function countVersionsUpTo(sql: Sqlite, sequence: number): number {
  // SQLite counts a whole table without visiting its rows.
  const query = 'select (select count(*) from entries) - (select count(*) from entries where sequence > ?) count';
  return Number(sql.all(query, sequence)[0]?.['count']);
}

/** Selects the earlier versions of the entries that have a version after a position. */
export function selectSupersededSince(sql: Sqlite, sequence: number): number[] {
  const laterEntries = 'select origin, coalesce(newest, id) from entries where sequence > ?';
  return selectSequences(
    sql,
    `from entries where newest is not null and (origin, newest) in (${laterEntries})`,
    sequence,
  );
}

/** Whether a version after a position may have a `Replaces` field. */
export const hasClaimAfter = (sql: Sqlite, sequence: number): boolean =>
  sql.all(`select 1 from entries where sequence > ? and ${CLAIM_CONDITION} limit 1`, sequence).length > 0;

/** Selects the key of every version after a sequence number. */
export const selectKeysAfter = (sql: Sqlite, sequence: number): string[] =>
  sql
    .all('select origin, id from entries where sequence > ?', sequence)
    .map((row) => entryKey({ origin: String(row['origin']), id: String(row['id']) }));

/** Selects those of the given sequence numbers that the cache has a version for. */
export const selectStoredSequences = (sql: Sqlite, sequences: readonly number[]): number[] =>
  sql
    .all('select sequence from entries where sequence in (select value from json_each(?))', JSON.stringify(sequences))
    .map((row) => Number(row['sequence']));

/** Selects the newest versions of a project that have the status Proposed, newest first. */
export function selectProposedSequences(sql: Sqlite, origin: string, limit: number): number[] {
  const query = `select sequence ${fromIndex('proposed')} and origin = ? and newest is null
    order by sequence desc limit ?`;
  return sql.all(query, origin, limit).map((row) => Number(row['sequence']));
}

/** Selects the versions of tasks that mention any of these names. */
export const selectMentioningTasks = (sql: Sqlite, names: readonly string[]): number[] =>
  selectSequences(
    sql,
    `from entries where +type = 'task' and sequence in
      (select sequence from mentions where name in (select value from json_each(?)))`,
    JSON.stringify(names),
  );

/** Selects the last entry up to a sequence number. */
export function selectEntryUpTo(sql: Sqlite, sequence: number): StoredEntry | undefined {
  const [row] = sql.all('select line from entries where sequence <= ? order by sequence desc limit 1', sequence);
  return row && parseStoredEntry(row['line']);
}

/** Selects the version with a number, or the one that has taken over that number from a hidden first version. */
export function selectNumberedVersion(sql: Sqlite, number: number): StoredEntry | undefined {
  const query = `select line from entries where sequence in (select ? union all ${HEIRS_QUERY}) order by sequence limit 1`;
  const [row] = sql.all(query, number, number);
  return row && parseStoredEntry(row['line']);
}

/** Returns the sequence number of the last entry that the hub had received at a time (RFC 3339), or 0. */
export function selectSequenceAt(sql: Sqlite, time: string): number {
  const query = `select sequence from entries where json_extract(line, '$.received_at') <= ? order by sequence desc limit 1`;
  return Number(sql.all(query, time)[0]?.['sequence'] ?? 0);
}

/** Selects one version of an entry. The unary plus stops SQLite from scanning the whole project. */
export const selectVersion = (
  sql: Sqlite,
  { origin, id }: Pick<StoredEntry, 'origin' | 'id'>,
): CachedEntry | undefined =>
  sql.all(`select ${CACHED_ENTRY_COLUMNS} from entries where id = ? and +origin = ?`, id, origin).map(toCachedEntry)[0];
