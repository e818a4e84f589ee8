/**
 * Keeps the full-text index and the statuses in step with the cached entries, whichever version of ctx stored them.
 *
 * A "status" here is the stage that an entry's text declares, which is stored in the column `standing`. For basic and
 * extra terms, see `full-text-index.ts`.
 */

import type { StoredEntry } from '../../model/entry/entry';
import { toStanding } from '../../model/entry/standing';
import { getDeclaredStage } from '../../model/entry/status';
import { isReadOnlyError, type Sqlite, type SqlRow } from '../database/sqlite';
import { buildBasicIndexText, buildExtraIndexText } from './full-text-index';
import { createPartialIndexes } from './partial-indexes';
import { CHECKED_COUNT_SCHEMA, CHECKED_STATUSES_SCHEMA, EXTRA_TERMS_SCHEMA } from './schema';

/** Increase this number when the extra terms, the term counts or the rules for statuses change, to reindex caches. */
export const INDEX_VERSION = 6;
/** Erasing an entry is much slower than indexing it, so rebuild the index if more than this fraction is out of date. */
const MAX_STALE_FRACTION = 0.05;
/**
 * The number of entries reindexed per transaction. Short transactions don't lock out other processes, and they keep
 * their progress if the process is killed, as an agent does with a slow hook.
 */
const BATCH_SIZE = 500;

export function addToIndex(sql: Sqlite, entry: StoredEntry): void {
  const extraTerms = buildExtraIndexText(entry);
  const columns = buildBasicIndexText(entry).map((basicTerms, index) => basicTerms + (extraTerms[index] ?? ''));
  sql.run('insert into words (rowid, telling, rest, labels) values (?, ?, ?, ?)', entry.sequence, ...columns);
  sql.run('insert into extra_terms values (?, ?, ?, ?)', entry.sequence, ...extraTerms);
  // Target a single row, because SQLite flushes the index before any statement that may change several rows.
  sql.run('update index_state set entries = entries + 1 where rowid = 1');
}

export function addCheckedStatus(sql: Sqlite, sequence: number): void {
  sql.run('insert into checked_statuses values (?)', sequence);
  sql.run('update checked_count set entries = entries + 1 where rowid = 1');
}

/** Erases an entry's basic terms. A trigger erases its extra terms when the entry itself is deleted. */
export function removeFromIndex(sql: Sqlite, entry: StoredEntry): void {
  const statement = "insert into words (words, rowid, telling, rest, labels) values ('delete', ?, ?, ?, ?)";
  sql.run(statement, entry.sequence, ...buildBasicIndexText(entry));
}

/** Selects the next batch of entries that have no row in a table. `has_terms` is 1 for those with basic terms. */
function selectStaleBatch(sql: Sqlite, table: 'extra_terms' | 'checked_statuses'): readonly SqlRow[] {
  const selectAfter = (sequence: number): readonly SqlRow[] =>
    sql.all(
      `select line, standing, exists (select 1 from words_docsize where id = sequence) has_terms from entries
       where sequence > ? and not exists (select 1 from ${table} where sequence = entries.sequence)
       order by sequence limit ?`,
      sequence,
      BATCH_SIZE,
    );
  // Continue after the previous batch, and search the whole table only for the entries that are left after that.
  const batch = selectAfter(Number(sql.all(`select max(sequence) last from ${table}`)[0]?.['last'] ?? 0));
  return batch.length > 0 ? batch : selectAfter(0);
}

/**
 * Recomputes a batch of the statuses that an older version of ctx stored.
 * @returns whether none were left
 */
function updateStatuses(sql: Sqlite, totalCount: number): boolean {
  const areAllChecked = (): boolean =>
    Number(sql.all('select entries from checked_count')[0]?.['entries']) >= totalCount;
  if (areAllChecked()) return true;
  // An older version of ctx may have checked the rest without counting them.
  sql.run('update checked_count set entries = (select count(*) from checked_statuses)');
  if (areAllChecked()) return true;
  const batch = selectStaleBatch(sql, 'checked_statuses');
  for (const { line, standing } of batch) {
    const entry = JSON.parse(String(line)) as StoredEntry;
    const checked = toStanding(getDeclaredStage(entry));
    if (checked !== standing) sql.run('update entries set standing = ? where sequence = ?', checked, entry.sequence);
    addCheckedStatus(sql, entry.sequence);
  }
  return batch.length === 0;
}

/**
 * Reindexes a batch of the entries that an older version of ctx stored. Uses only the cached text, so it works offline.
 * @returns whether the index is complete. If it isn't, commit and call this function again before using the index.
 */
export function updateIndex(sql: Sqlite): boolean {
  const names = new Set(sql.all('select name from sqlite_master').map(({ name }) => name));
  if (!names.has('index_state')) sql.exec(EXTRA_TERMS_SCHEMA);
  if (!names.has('checked_statuses')) sql.exec(CHECKED_STATUSES_SCHEMA);
  if (!names.has('checked_count')) sql.exec(CHECKED_COUNT_SCHEMA);
  createPartialIndexes(sql, names);

  const [state] = sql.all('select version, index_state.entries done, totals.entries total from index_state, totals');
  const indexedCount = Number(state?.['done']);
  const totalCount = Number(state?.['total']);
  const isOutdated = Number(state?.['version']) < INDEX_VERSION;
  if (!isOutdated && indexedCount >= totalCount) return updateStatuses(sql, totalCount);

  if (isOutdated) sql.exec('delete from checked_statuses');
  // Entries that a rebuild hasn't reached yet aren't in the index, so they don't start the rebuild again.
  const staleCount = Number(sql.all('select count(*) n from words_docsize')[0]?.['n']) - indexedCount;
  if (isOutdated || staleCount > MAX_STALE_FRACTION * totalCount) {
    sql.exec(`insert into words (words) values ('delete-all'); delete from extra_terms;
      update index_state set version = ${INDEX_VERSION}, entries = 0`);
  }

  const batch = selectStaleBatch(sql, 'extra_terms');
  for (const { line, has_terms: hasTerms } of batch) {
    const entry = JSON.parse(String(line)) as StoredEntry;
    if (Number(hasTerms) === 1) removeFromIndex(sql, entry);
    addToIndex(sql, entry);
  }
  return batch.length === 0 && updateStatuses(sql, totalCount);
}

/**
 * Like {@link updateIndex}, but treats a read-only cache as complete. A cache on a full or read-only disk is opened
 * read-only, and remains searchable by the terms that it has.
 */
export function updateIndexUnlessReadOnly(sql: Sqlite): boolean {
  try {
    return updateIndex(sql);
  } catch (error) {
    if (isReadOnlyError(error)) return true;
    throw error;
  }
}
