/** Queries the local cache in the order in which the hub received the entries. */

import { DAY_MS } from '../../base/units';
import { BACKLOG_AGE_MS, BACKLOG_TOOL_SUFFIX, NEWS_TOOL_SUFFIX, REPEAT_TOOL_SUFFIX } from '../../entry/backlog';
import { entryKey, type EntryType, type StoredEntry } from '../../entry/entry';
import { WITHDRAW_TOOL } from '../../entry/stage';
import { NOT_A_RECORD_STATUS } from '../../lifecycle/verdicts';
import { REPLACES_MARKER, STATUS_MARKER } from '../../text/markers';
import type { Sqlite } from '../database/sqlite';
import { type CachedEntry, CACHED_ENTRY_COLUMNS, toCachedEntry } from './queries';
import { parseStoredEntry } from './stored-line';

const PAGE_SIZE = 100;
const LAST = Number.MAX_SAFE_INTEGER - 1;

export interface FeedRange {
  readonly afterSequence: number;
  readonly upToSequence?: number | undefined;
  readonly types: readonly EntryType[];
  readonly origin?: string | undefined;
  readonly excludedOrigins?: readonly string[];
}

/** The first test needs no parsing. */
const buildMarkCondition = (suffix: string): string =>
  `(instr(line, '${suffix}"') and json_extract(line, '$.meta.tool') glob '*${suffix}')`;

const HAS_BACKLOG_MARK = buildMarkCondition(BACKLOG_TOOL_SUFFIX);
const HAS_NEWS_MARK = buildMarkCondition(NEWS_TOOL_SUFFIX);
export const REPEAT_CONDITION = buildMarkCondition(REPEAT_TOOL_SUFFIX);
export const RECEIVED_TIME = `json_extract(line, '$.received_at')`;

/** See `isBacklog`. */
export const BACKLOG_CONDITION = `(${HAS_BACKLOG_MARK} is true or (supersedes is null and ${HAS_NEWS_MARK} is not true
  and julianday(${RECEIVED_TIME}) - julianday(written) > ${BACKLOG_AGE_MS / DAY_MS}))`;

/**
 * Yields the versions that may have brought news, newest first. Reads only as many pages as the caller consumes.
 * @param startMs no version in the range has arrived before this time
 */
export function* scanArrivals(sql: Sqlite, range: FeedRange, startMs: number): Generator<CachedEntry> {
  const { afterSequence, upToSequence = LAST, types, origin, excludedOrigins = [] } = range;
  // An import can add thousands of old entries, which this skips without parsing them.
  const mayBeNews = `(written >= ? or supersedes is not null or ${HAS_NEWS_MARK}) and ${HAS_BACKLOG_MARK} is not true`;
  // A followed rule that has changed is news even in an import, and an entry may replace one of another type.
  // The unary plus makes SQLite walk the table or the index on `origin`, both of which are already in order.
  const query = `select ${CACHED_ENTRY_COLUMNS} from entries where sequence > ? and sequence < ?
    and ((${mayBeNews}) or +id glob 'rule:*')
    and (+type in (select value from json_each(?)) or instr(line, '${REPLACES_MARKER}'))
    and +origin not in (select value from json_each(?))
    ${origin === undefined ? '' : 'and origin = ?'} order by sequence desc limit ${PAGE_SIZE}`;
  const filterValues = [
    startMs > BACKLOG_AGE_MS ? new Date(startMs - BACKLOG_AGE_MS).toISOString() : '',
    JSON.stringify(types),
    JSON.stringify(excludedOrigins),
    ...(origin === undefined ? [] : [origin]),
  ];
  for (let beforeSequence = upToSequence + 1; ;) {
    const page = sql.all(query, afterSequence, beforeSequence, ...filterValues).map(toCachedEntry);
    yield* page;
    if (page.length < PAGE_SIZE) return;
    beforeSequence = page.at(-1)?.entry.sequence ?? 0;
  }
}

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

/** See `wasNeverRecord`. */
export const WAS_NEVER_RECORD = `(standing = 'past' and instr(line, '\\n${STATUS_MARKER}${NOT_A_RECORD_STATUS}'))`;

const IS_DRAFT = `json_extract(line, '$.meta.draft') is not null`;
const NEWEST_SEQUENCE = 'select sequence from entries where id = version.newest and +origin = version.origin';

/** Matches a version after which the entry has only had drafts and repeats. */
const STILL_COUNTS = `not ${IS_DRAFT} and not exists (select 1 from entries
  where sequence in (${NEWEST_SEQUENCE} union all
    select sequence from entries indexed by replaced where origin = version.origin and newest = version.newest)
  and sequence > version.sequence and not ${IS_DRAFT} and ${REPEAT_CONDITION} is not true)`;

/** The entries that one project imported on one day. The client, sequence number and time are those of the last one. */
export interface Backlog extends Pick<StoredEntry, 'origin' | 'client' | 'sequence' | 'received_at'> {
  /** The sequence number of each entry's newest version. */
  readonly sequences: readonly number[];
}

/**
 * Selects the imports, newest first. A withdrawal and a repeat have the mark of a backlog too, but import nothing.
 * @param receivedSince RFC 3339, or empty
 */
export function selectBacklogs(
  sql: Sqlite,
  { afterSequence, upToSequence = LAST, types, origin }: FeedRange,
  receivedSince: string,
): Backlog[] {
  const lastEntry = selectEntryUpTo(sql, upToSequence);
  if (lastEntry === undefined || lastEntry.sequence <= afterSequence) return [];
  // Most entries fail this test, which needs no parsing.
  const writtenBefore = new Date(Date.parse(lastEntry.received_at) - BACKLOG_AGE_MS).toISOString();
  // Without "materialized", SQLite would parse each line again for every use of its time.
  const query = `with old as materialized (
      select origin, sequence, ${RECEIVED_TIME} as received,
        iif(newest is null, sequence, (${NEWEST_SEQUENCE})) as newest_sequence from entries as version
      where sequence > ? and sequence <= ? and (+written < ? or ${HAS_BACKLOG_MARK}) and ${BACKLOG_CONDITION}
        and +type in (select value from json_each(?)) and +origin = coalesce(?, origin) and not ${WAS_NEVER_RECORD}
        and not instr(line, '"${WITHDRAW_TOOL}${BACKLOG_TOOL_SUFFIX}"') and ${REPEAT_CONDITION} is not true
        and (newest is null or (${STILL_COUNTS})))
    select origin, max(sequence) as last, json_group_array(newest_sequence) as sequences from old
    where received >= ? and newest_sequence is not null group by origin, substr(received, 1, 10) order by last desc`;
  return sql
    .all(query, afterSequence, upToSequence, writtenBefore, JSON.stringify(types), origin ?? null, receivedSince)
    .map((row) => {
      const { client, sequence, received_at } = selectEntryUpTo(sql, Number(row['last'])) ?? lastEntry;
      return {
        origin: String(row['origin']),
        client,
        sequence,
        received_at,
        sequences: JSON.parse(String(row['sequences'])) as number[],
      };
    });
}

/** Selects those of the given entries that were written last, newest first. */
export function selectLastWritten(sql: Sqlite, sequences: readonly number[], limit: number): number[] {
  const query = `select sequence from entries where sequence in (select value from json_each(?))
    order by written desc, sequence desc limit ?`;
  return sql.all(query, JSON.stringify(sequences), limit).map((row) => Number(row['sequence']));
}

/** Selects the newest versions of a project that have the status Proposed, newest first. */
export function selectProposedSequences(sql: Sqlite, origin: string, limit: number): number[] {
  const query = `select sequence from entries indexed by by_origin
    where origin = ? and newest is null and standing = 'proposed' order by sequence desc limit ?`;
  return sql.all(query, origin, limit).map((row) => Number(row['sequence']));
}

/** Selects the last entry up to a sequence number. */
export function selectEntryUpTo(sql: Sqlite, sequence: number): StoredEntry | undefined {
  const [row] = sql.all('select line from entries where sequence <= ? order by sequence desc limit 1', sequence);
  return row && parseStoredEntry(row['line']);
}

/** Selects the first entry after a sequence number. */
export function selectEntryAfter(sql: Sqlite, sequence: number): StoredEntry | undefined {
  const [row] = sql.all('select line from entries where sequence > ? order by sequence limit 1', sequence);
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
