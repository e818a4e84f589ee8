/**
 * Tracks how far a table of marks is complete. Older versions of ctx share the cache and advance its cursor without
 * filling the table, so the table has a cursor of its own, in `<table>_state`.
 */

import type { Cursor } from '../../model/protocol/log-line';
import type { SequencedMark } from '../../model/sync/validate-incoming';
import type { Sqlite } from '../database/sqlite';

type TableName = 'notes' | 'replies';

/** A range of the log, with all of its marks. */
export interface MarkBatch {
  readonly afterSequence: number;
  readonly marks: readonly SequencedMark[];
  readonly cursor: Cursor;
}

export interface MarkTable {
  readonly name: TableName;
  readonly schema: string;
  readonly applyMark: (sql: Sqlite, mark: SequencedMark) => void;
}

export const hasTable = (sql: Sqlite, name: TableName): boolean =>
  sql.all('select 1 from sqlite_master where name = ?', name).length > 0;

/** @returns undefined if nothing was stored since the cache was last cleared */
export function selectSideCursor(sql: Sqlite, name: TableName, epoch: string): Cursor | undefined {
  const [row] = hasTable(sql, name) ? sql.all(`select sequence, digest from ${name}_state where epoch = ?`, epoch) : [];
  return row && { sequence: Number(row['sequence']), digest: String(row['digest']) };
}

/** Applies a batch's marks to a table, unless that would leave a gap. Skips those that are already applied. */
export function applyMarkBatch(sql: Sqlite, table: MarkTable, epoch: string, batch: MarkBatch): void {
  const { name } = table;
  const { afterSequence, marks, cursor } = batch;
  const storedCursor = selectSideCursor(sql, name, epoch);
  const storedSequence = storedCursor?.sequence ?? 0;
  if (storedSequence < afterSequence || storedSequence >= cursor.sequence) return;

  if (storedCursor === undefined) {
    if (!hasTable(sql, name)) sql.exec(table.schema);
    // These are from before the cache was cleared, and perhaps from a log that a restore has replaced.
    sql.exec(`delete from ${name}; delete from ${name}_state`);
  }
  for (const mark of marks) if (mark.sequence > storedSequence) table.applyMark(sql, mark);
  sql.run(`insert or replace into ${name}_state values (?, ?, ?)`, epoch, cursor.sequence, cursor.digest);
}
