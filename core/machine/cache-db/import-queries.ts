/**
 * Counts and lists the imported entries in the local cache, without reading their text. An "import", or "backlog", is
 * the old entries that one project shared in bulk on one day. A feed shows it as a single row.
 */

import { getAt } from '../../base/get-at';
import { compareStrings } from '../../model/context-files/fields';
import { ENTRY_TYPES, type StoredEntry } from '../../model/entry/entry';
import { getImportKey } from '../../model/lifecycle/news';
import type { Sqlite, SqlRow, SqlValue } from '../database/sqlite';
import { IMPORT_CONDITION, IMPORT_KEY, RECEIVED_TIME, REPEAT_CONDITION } from './feed-conditions';
import type { FeedRange } from './feed-queries';
import { fromIndex } from './partial-indexes';
import { buildImportCountQuery, MAX_UNINDEXED_RANGE, updateStoredCounts } from './stored-counts';

interface ImportScope extends Pick<FeedRange, 'afterSequence' | 'upToSequence' | 'types'> {
  /** RFC 3339 */
  readonly receivedSince?: string | undefined;
}

/** The entries that one project imported on one day. The client, sequence number and time are those of the last one. */
export interface Backlog extends Pick<StoredEntry, 'origin' | 'client' | 'sequence' | 'received_at'> {
  readonly count: number;
  /** When the latest of the entries was written (RFC 3339). */
  readonly lastWritten: string;
  /** The part of the log in which the entries were counted. */
  readonly scope: ImportScope;
  /** The newest version of each entry that has since had a draft or a repeat. */
  readonly revised: readonly ImportedVersion[];
}

interface ImportedVersion {
  readonly sequence: number;
  readonly written: string;
}

/** Whether a scope is so small that reading its rows is quicker than using an index. */
const isShort = ({ afterSequence, upToSequence }: ImportScope): boolean =>
  upToSequence - afterSequence <= MAX_UNINDEXED_RANGE;

const IN_RANGE = 'sequence > ? and sequence <= ?';

/** Only a rule can be both an arrival and imported, so the text of the other arrivals, which may be large, isn't read. */
const FROM_SHORT_SCOPE = `from entries not indexed
  where sequence in (select sequence from entries not indexed where ${IN_RANGE}
    except select sequence ${fromIndex('arrivals')} and ${IN_RANGE} and id not glob 'rule:*')
  and ${IMPORT_CONDITION}`;

/** Builds the `from` and `where` clauses for the imported versions in a scope. Each test costs time for every entry. */
function fromImports(scope: ImportScope) {
  const { afterSequence, upToSequence, types, receivedSince } = scope;
  const clauses = [isShort(scope) ? FROM_SHORT_SCOPE : fromIndex('imports')];
  const values: SqlValue[] = isShort(scope) ? [afterSequence, upToSequence, afterSequence, upToSequence] : [];
  const addTest = (condition: string, ...testValues: readonly SqlValue[]): void => {
    clauses.push(condition);
    values.push(...testValues);
  };
  addTest(IN_RANGE, afterSequence, upToSequence);
  if (ENTRY_TYPES.some((type) => !types.includes(type)))
    addTest('type in (select value from json_each(?))', JSON.stringify(types));
  if (receivedSince !== undefined) addTest(`${RECEIVED_TIME} >= ?`, receivedSince);
  return { clauses: clauses.join(' and '), values };
}

const IS_DRAFT = `json_extract(line, '$.meta.draft') is not null`;

/** Matches a `version` that is still in effect: it isn't a draft, and only drafts and repeats have followed it. */
const IS_STILL_IN_EFFECT = `not exists (select 1 from entries
    where sequence in (select head.sequence union all
      select sequence from entries indexed by replaced where origin = version.origin and newest = version.newest)
    and sequence > version.sequence and not ${IS_DRAFT} and ${REPEAT_CONDITION} is not true)
  and not exists (select 1 from entries where sequence = version.sequence and ${IS_DRAFT})`;

const toImportedVersion = ({ sequence, written }: SqlRow): ImportedVersion => ({
  sequence: Number(sequence),
  written: String(written),
});

/**
 * Counts the imported versions that have no newer one, by import. Uses the stored count for an import that is wholly
 * inside the scope, and counts the others again.
 */
function selectCounts(sql: Sqlite, scope: ImportScope): readonly SqlRow[] {
  const { afterSequence, upToSequence, types, receivedSince = '' } = scope;
  const { clauses, values } = fromImports(scope);
  if (isShort(scope) || updateStoredCounts(sql) === undefined)
    return sql.all(buildImportCountQuery(clauses), ...values);
  const isWhole = `first > ?1 and last <= ?2 and first_received >= ?3
    and not exists (select 1 from json_each(types) where value not in (select value from json_each(?4)))`;
  const storedQuery = `select key, origin, client, received_at, last, n, written, ${isWhole} is_whole from import_counts
    where last > ?1 and first <= ?2 and substr(key, -10) >= substr(?3, 1, 10)`;
  const stored = sql.all(storedQuery, afterSequence, upToSequence, receivedSince, JSON.stringify(types));
  return stored.flatMap((row) =>
    row['is_whole'] === 1
      ? row
      : sql.all(buildImportCountQuery(`${clauses} and ${IMPORT_KEY} = ?`), ...values, String(row['key'])),
  );
}

/**
 * Selects the imported versions that are still in effect although they have a newer one, each with that one's sequence
 * number.
 */
function selectRevised(sql: Sqlite, scope: ImportScope): readonly SqlRow[] {
  const { clauses, values } = fromImports(scope);
  const query = `select key, version.origin, version.sequence last, 1 n, head.sequence, head.written,
      (select json_extract(line, '$.client') from entries where sequence = version.sequence) client, received_at
    from (select ${IMPORT_KEY} key, ${RECEIVED_TIME} received_at, sequence, origin, newest ${clauses} and newest is not null) version
    cross join entries head indexed by by_id on head.id = version.newest and head.origin = version.origin
    where ${IS_STILL_IN_EFFECT}`;
  return sql.all(query, ...values);
}

/** Selects the imports, newest first. */
export function selectBacklogs(sql: Sqlite, scope: ImportScope): Backlog[] {
  const rows = [...selectCounts(sql, scope), ...selectRevised(sql, scope)];
  rows.sort((a, b) => Number(b['last']) - Number(a['last']));
  return [...Map.groupBy(rows, ({ key }) => key).values()].map((group) => {
    const { origin, client, last, received_at } = getAt(group, 0);
    return {
      origin: String(origin),
      client: String(client),
      sequence: Number(last),
      received_at: String(received_at),
      count: group.reduce((sum, { n }) => sum + Number(n), 0),
      lastWritten:
        group
          .map(({ written }) => String(written))
          .sort()
          .at(-1) ?? '',
      scope,
      revised: group.filter(({ sequence }) => sequence !== undefined).map(toImportedVersion),
    };
  });
}

const ORDERS = {
  /** The entries that were written last come first. */
  written: {
    columns: 'written desc, sequence desc',
    compare: (a: ImportedVersion, b: ImportedVersion) =>
      compareStrings(b.written, a.written) || b.sequence - a.sequence,
  },
  /** The entries that arrived last come first. */
  arrival: { columns: 'sequence desc', compare: (a: ImportedVersion, b: ImportedVersion) => b.sequence - a.sequence },
} as const;

export type ImportOrder = keyof typeof ORDERS;

/** Selects the first entries of some imports, each by the sequence number of its newest version. */
export function selectImported(sql: Sqlite, imports: readonly Backlog[], order: ImportOrder, limit: number): number[] {
  const { columns, compare } = ORDERS[order];
  const getBound = ({ sequence, lastWritten }: Backlog): ImportedVersion => ({ sequence, written: lastWritten });
  const revised = new Map(imports.flatMap((backlog) => backlog.revised).map((version) => [version.sequence, version]));
  let first = [...revised.values()].sort(compare).slice(0, limit);
  for (const backlog of imports.toSorted((a, b) => compare(getBound(a), getBound(b)))) {
    const last = first[limit - 1];
    // Imports are ordered by their best possible entry. If this one's can't make the list, no later import's can.
    if (last !== undefined && compare(getBound(backlog), last) > 0) break;
    const { clauses, values } = fromImports(backlog.scope);
    const query = `select sequence, written ${clauses} and newest is null and ${IMPORT_KEY} = ? order by ${columns} limit ?`;
    const versions = sql.all(query, ...values, getImportKey(backlog), limit).map(toImportedVersion);
    first = [...first, ...versions.filter(({ sequence }) => !revised.has(sequence))].sort(compare).slice(0, limit);
  }
  return first.map(({ sequence }) => sequence);
}
