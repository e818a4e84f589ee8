/** Keeps what a search reads in step with the cached entries: the full-text index, the term counts and the totals. */

import type { StoredEntry } from '../../model/entry/entry';
import { toStanding } from '../../model/entry/standing';
import { getDeclaredStage } from '../../model/entry/status';
import type { Sqlite } from '../database/sqlite';
import { buildIndexText } from './full-text-index';
import { insertMentions } from './mention-table';
import { parseStoredEntry } from './stored-line';
import { insertTermCounts } from './term-counts';

export interface IndexOptions {
  /** Trades disk space and indexing time for a faster search in a new process. */
  readonly storesTermCounts: boolean;
}

/**
 * The number of entries indexed per transaction after an upgrade. Short transactions don't lock out other processes,
 * and they keep their progress if the process is killed, as an agent does with a slow hook.
 */
const BATCH_SIZE = 500;

/**
 * Adds to the number and the total length of the cached entries. This statement targets a single row, because SQLite
 * flushes the full-text index before any statement that may change several rows.
 */
const UPDATE_TOTALS = 'update totals set entries = entries + ?, length = length + ? where rowid = 1';

export function addToIndex(sql: Sqlite, entry: StoredEntry, options: IndexOptions): void {
  const statement = 'insert into words (rowid, telling, rest, labels) values (?, ?, ?, ?)';
  sql.run(statement, entry.sequence, ...buildIndexText(entry));
  sql.run(UPDATE_TOTALS, 1, entry.content.length);
  if (options.storesTermCounts) insertTermCounts(sql, entry);
  const { sequence, origin, id: versionId, received_at: at } = entry;
  insertMentions(sql, { sequence, origin, versionId, at }, entry.content);
}

/** The full-text index doesn't store a row's text, so it needs the same terms again in order to erase them. */
export function removeFromIndex(sql: Sqlite, entry: StoredEntry): void {
  const statement = "insert into words (words, rowid, telling, rest, labels) values ('delete', ?, ?, ?, ?)";
  sql.run(statement, entry.sequence, ...buildIndexText(entry));
  sql.run(UPDATE_TOTALS, -1, -entry.content.length);
  sql.run('delete from term_counts where sequence = ?', entry.sequence);
}

/**
 * Indexes the next batch of the entries that an upgrade has left, and recomputes their statuses. Works offline.
 * @returns false if none were left. Until then, commit and call this function again before using the cache.
 */
export function indexNextBatch(sql: Sqlite, options: IndexOptions): boolean {
  const query = 'select line, standing from unindexed cross join entries using (sequence) order by sequence limit ?';
  const rows = sql.all(query, BATCH_SIZE);
  if (rows.length === 0) return false;

  let lastSequence = 0;
  for (const row of rows) {
    const entry = parseStoredEntry(row['line']);
    addToIndex(sql, entry, options);
    const standing = toStanding(getDeclaredStage(entry));
    if (standing !== row['standing'])
      sql.run('update entries set standing = ? where sequence = ?', standing, entry.sequence);
    lastSequence = entry.sequence;
  }
  sql.run('delete from unindexed where sequence <= ?', lastSequence);
  return true;
}
