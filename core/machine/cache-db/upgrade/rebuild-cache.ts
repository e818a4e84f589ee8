/**
 * Rebuilds a cache with a lower schema version, in place and offline. A new file would leave retracted text in the old
 * one. This is one transaction, so a crash leaves the old cache. It keeps what came from the hub, drops what was derived
 * from that, and lists every entry in `unindexed`, which later transactions work off.
 *
 * All releases up to 0.13.0 write version 6, and add tables to it without raising the number.
 */

import { ADOPTION_ID_PREFIX, isAdoptionEntry } from '../../../model/entry/adoption-id';
import type { Cursor } from '../../../model/protocol/log-line';
import type { Sqlite } from '../../database/sqlite';

const SHARED_VERSION = 6;

/** The tables whose rows can't be derived from `entries`. */
const KEPT_TABLES = ['entries', 'copied', 'flags', 'flag_positions', 'notes', 'replies', 'state', 'taken_back'];
/** The first three are in the hub's file. */
const UNUSED_INDEXES = ['by_time', 'by_news', 'proposals', 'mentioning', 'mentioning_replies'];

interface SharedProgress {
  readonly epoch: string;
  readonly cursor?: Cursor | undefined;
  /** The projects whose entries are missing, because the cache was filled from their folders of 0.1. */
  readonly lacks?: readonly string[];
}

const listNames = (sql: Sqlite, type: 'table' | 'trigger'): string[] =>
  sql.all('select name from sqlite_master where type = ?', type).map(({ name }) => String(name));

/** Notes came with 0.12.0 and replies with 0.13.0. Each had its own cursor, which earlier releases left behind. */
function hasAllNotes(sql: Sqlite, epoch: string, cursor: Cursor): boolean {
  const tables = listNames(sql, 'table');
  for (const table of ['notes_state', 'replies_state']) {
    if (!tables.includes(table)) return false;
    const rows = sql.all(`select 1 from ${table} where epoch = ? and sequence >= ?`, epoch, cursor.sequence);
    if (rows.length === 0) return false;
  }
  return true;
}

/**
 * A hub is upgraded before its clients, and their releases keep only what they know of its replies: no stance, and up
 * to 0.13.0 only the start of the text.
 */
const ASK_FOR_REPLIES = `
  update state set value = json_set(value, '$.lacksNotes', json('true'))
  where json_extract(value, '$.cursor') not null and exists (select 1 from replies)`;

/** Records what the cache lacks before its cursor, so that the next sync fetches it. */
function convertProgress(sql: Sqlite): void {
  const [row] = sql.all('select value from state');
  if (row === undefined) return;
  const stored = JSON.parse(String(row['value'])) as SharedProgress;
  const { epoch, cursor, lacks = [] } = stored;

  const progress: Record<string, unknown> = { ...stored, lacks: undefined, adopted: undefined };
  if (cursor !== undefined && lacks.length > 0) {
    // As after a change of the subscription, the entries stay readable until a full sync replaces them.
    progress['seeded'] = cursor;
    progress['cursor'] = undefined;
  } else if (cursor !== undefined && !hasAllNotes(sql, epoch, cursor)) {
    progress['lacksNotes'] = true;
  }
  sql.run('update state set value = ?', JSON.stringify(progress));
}

function dropAllBut(sql: Sqlite, keptTables: readonly string[]): void {
  for (const name of listNames(sql, 'trigger')) sql.exec(`drop trigger "${name}"`);
  for (const name of UNUSED_INDEXES) sql.exec(`drop index if exists ${name}`);
  // A full-text index has tables of its own, which go with it.
  sql.exec('drop table if exists words; drop table if exists reply_words');
  for (const name of listNames(sql, 'table')) if (!keptTables.includes(name)) sql.exec(`drop table "${name}"`);
}

/** Version 6 has a flag's position in `flags`, under the version's ID plus a suffix. */
const MOVE_FLAG_POSITIONS = `
  insert into flag_positions
    select origin, replace(id, ' position', ''), json_extract(flag, '$.type'), json_extract(flag, '$.sequence')
    from flags where id glob '* position';
  delete from flags where id glob '* position';`;

/** 0.12.0 stores each reply in `notes`, under an empty version, where a retraction of its entry doesn't erase it. */
const DELETE_MISFILED_REPLIES = "delete from notes where version_id = ''";

/** Releases that don't know of notes leave some behind when they clear the cache, perhaps from a replaced log. */
function deleteNotesIfCleared(sql: Sqlite): void {
  const query =
    "select 1 from state where json_extract(value, '$.cursor') not null or json_extract(value, '$.seeded') not null";
  if (sql.all(query).length === 0) sql.exec('delete from notes; delete from replies');
}

/** Releases before 0.2.0 cache adoption entries as ordinary conventions. */
function deleteAdoptionEntries(sql: Sqlite): void {
  const query = 'select sequence, type, id from entries where id between ? and ?';
  for (const { sequence, type, id } of sql.all(query, ADOPTION_ID_PREFIX, `${ADOPTION_ID_PREFIX}~`)) {
    if (!isAdoptionEntry({ id: String(id) })) continue;
    sql.run('delete from entries where sequence = ?', Number(sequence));
    sql.run('delete from copied where type = ? and sequence = ?', String(type), Number(sequence));
  }
}

/** @param statements creates the current schema's missing tables */
export function rebuildCache(sql: Sqlite, version: number, statements: string): void {
  if (version === SHARED_VERSION) convertProgress(sql);
  // No release wrote a lower version, so such a cache is downloaded again.
  dropAllBut(sql, version < SHARED_VERSION ? [] : KEPT_TABLES);
  if (version === SHARED_VERSION && listNames(sql, 'table').includes('replies'))
    sql.exec('alter table replies add column format text');
  for (const table of ['notes', 'replies']) {
    const columns = sql.all('select name from pragma_table_info(?)', table).map(({ name }) => name);
    if (columns.length > 0 && !columns.includes('is_resent'))
      sql.exec(`alter table ${table} add column is_resent integer`);
    if (table === 'replies' && columns.length > 0 && !columns.includes('stance'))
      sql.exec('alter table replies add column stance text; alter table replies add column outdated_by integer');
  }
  sql.exec(statements);

  if (version === SHARED_VERSION) {
    sql.exec(MOVE_FLAG_POSITIONS);
    sql.exec(DELETE_MISFILED_REPLIES);
    deleteNotesIfCleared(sql);
    deleteAdoptionEntries(sql);
  }
  sql.exec(ASK_FOR_REPLIES);
  sql.exec('insert into unindexed select sequence from entries');
}
