/**
 * Stores how often a long entry has each term, so that a search can score it without splitting it into words again. An
 * entry without counts gets the same score from its text.
 */

import { lazy } from '../../base/lazy';
import { countEntryTerms, createCountReader, formatTermCounts } from '../../reading/search/term-table';
import type { Sqlite } from '../database/sqlite';
import { INDEX_VERSION } from './index-writer';
import { TERM_COUNTS_SCHEMA } from './schema';
import { parseStoredEntry } from './stored-line';

/** A shorter entry is quick to read, so its counts wouldn't be worth their space. */
const MIN_LINE_LENGTH = 1_500;
/** How many of the entries that an older version of ctx stored are counted per write. More would delay a command. */
const CATCH_UP_ENTRIES = 50;

function selectCountsVersion(sql: Sqlite): number | undefined {
  if (sql.all("select 1 from sqlite_master where name = 'term_counts_state'").length === 0) return undefined;
  return Number(sql.all('select version from term_counts_state')[0]?.['version']);
}

/**
 * Counts the terms of the next entries in log order.
 * @param addedCount how many entries this transaction received
 */
export function updateTermCounts(sql: Sqlite, addedCount: number): void {
  const version = selectCountsVersion(sql);
  if (version === undefined) sql.exec(TERM_COUNTS_SCHEMA);
  else if (version > INDEX_VERSION) return;
  if (version !== INDEX_VERSION)
    sql.exec(`delete from term_counts; update term_counts_state set version = ${INDEX_VERSION}, sequence = 0`);
  const limit = addedCount + CATCH_UP_ENTRIES;
  const query = `select line from entries
    where sequence > (select sequence from term_counts_state) and length(line) >= ? order by sequence limit ?`;
  const entries = sql.all(query, MIN_LINE_LENGTH, limit).map(({ line }) => parseStoredEntry(line));
  for (const { sequence, content, origin } of entries)
    sql.run('insert into term_counts values (?, ?)', sequence, formatTermCounts(countEntryTerms({ content, origin })));
  sql.run(
    'update term_counts_state set sequence = coalesce(?, (select max(sequence) from entries), 0) where rowid = 1',
    entries[limit - 1]?.sequence ?? null,
  );
}

/** Selects the count of each term, by sequence number, for those of the entries that have counts. */
export function selectTermCounts(
  sql: Sqlite,
  sequences: readonly number[],
  terms: readonly string[],
): ReadonlyMap<number, readonly number[]> {
  if (selectCountsVersion(sql) !== INDEX_VERSION) return new Map();
  const getParser = lazy(() => createCountReader(terms));
  const query = 'select sequence, counts from json_each(?) cross join term_counts on sequence = value';
  const rows = sql.all(query, JSON.stringify(sequences));
  return new Map(rows.map(({ sequence, counts }) => [Number(sequence), getParser()(String(counts))]));
}
