/** Queries the local cache in the order in which the hub received the entries. */
import { DAY_MS } from '../../base/units';
import type { EntryType, StoredEntry } from '../../entry/entry';
import { BACKLOG_AGE_MS } from '../../entry/read-mark';
import { WITHDRAW_TOOL } from '../../entry/stage';
import type { Sqlite } from '../database/sqlite';
import { type CachedEntry, CACHED_ENTRY_COLUMNS, toCachedEntry } from './queries';
import { parseStoredEntry } from './stored-line';
import { BACKLOG_TOOL_SUFFIX } from '../../entry/backlog';
import { NOT_A_RECORD_STATUS } from '../../lifecycle/verdicts';
import { STATUS_MARKER } from '../../text/markers';

const PAGE_SIZE = 100;
const LAST = Number.MAX_SAFE_INTEGER - 1;

export interface FeedRange {
  readonly afterSequence: number;
  readonly upToSequence?: number | undefined;
  readonly types: readonly EntryType[];
  readonly origin?: string | undefined;
  readonly excludedOrigins?: readonly string[];
  /** Skips first versions that were written before this time, without parsing them. */
  readonly writtenSince?: string | undefined;
  /** The sequence numbers of entries that `writtenSince` doesn't skip. */
  readonly exceptions?: readonly number[];
}

/** Yields the newest version of each entry, newest first. Reads only as many pages as the caller consumes. */
export function* scanNewestFirst(sql: Sqlite, range: FeedRange): Generator<CachedEntry> {
  const { afterSequence, upToSequence = LAST, types, origin, excludedOrigins = [] } = range;
  const { writtenSince = '', exceptions = [] } = range;
  // The unary plus makes SQLite walk the table or the index on `origin`, both of which are already in order.
  const query = `select ${CACHED_ENTRY_COLUMNS} from entries where sequence > ? and sequence < ? and newest is null
    and (written >= ? or supersedes is not null or +sequence in (select value from json_each(?)))
    and +type in (select value from json_each(?)) and +origin not in (select value from json_each(?))
    ${origin === undefined ? '' : 'and origin = ?'} order by sequence desc limit ${PAGE_SIZE}`;
  const filterValues = [
    writtenSince,
    JSON.stringify(exceptions),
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

/** The first test needs no parsing. */
const HAS_BACKLOG_MARK = `(instr(line, '${BACKLOG_TOOL_SUFFIX}"')
  and json_extract(line, '$.meta.tool') glob '*${BACKLOG_TOOL_SUFFIX}')`;

/** See `wasNeverRecord`. */
export const WAS_NEVER_RECORD = `(standing = 'past' and instr(line, '\\n${STATUS_MARKER}${NOT_A_RECORD_STATUS}'))`;

/** A withdrawal has the mark of a backlog, but readers don't see an entry that has never been more than a draft. */
const IS_WITHDRAWN_ENTRY = `(instr(line, '"${WITHDRAW_TOOL}${BACKLOG_TOOL_SUFFIX}"') and not exists (
  select 1 from entries as earlier where earlier.origin = entries.origin and earlier.newest = entries.id
    and json_extract(earlier.line, '$.meta.draft') is null))`;

/** The old or imported entries that one project shared on one day. The client and time are those of the last entry. */
export interface Backlog {
  readonly origin: string;
  readonly client: string;
  readonly received_at: string;
  readonly sequences: readonly number[];
}

/**
 * Selects the entries that were old when they were first shared, or are marked as such, newest first. See `isBacklog`.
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
      select origin, sequence, written, json_extract(line, '$.received_at') as received,
        ${HAS_BACKLOG_MARK} as marked from entries
      where sequence > ? and sequence <= ? and newest is null
        and ((+written < ? and supersedes is null) or ${HAS_BACKLOG_MARK})
        and +type in (select value from json_each(?)) and +origin = coalesce(?, origin) and not ${WAS_NEVER_RECORD}
        and not ${IS_WITHDRAWN_ENTRY})
    select origin, max(sequence) as last, json_group_array(sequence) as sequences from old
    where received >= ? and (marked or (julianday(received) - julianday(written)) * ${DAY_MS} > ${BACKLOG_AGE_MS})
    group by origin, substr(received, 1, 10) order by last desc`;
  return sql
    .all(query, afterSequence, upToSequence, writtenBefore, JSON.stringify(types), origin ?? null, receivedSince)
    .map((row) => {
      const { client, received_at } = selectEntryUpTo(sql, Number(row['last'])) ?? lastEntry;
      return {
        origin: String(row['origin']),
        client,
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
