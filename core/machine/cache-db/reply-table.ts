/** Stores the cache's replies. A reply is a note that changes nothing about its entry. */

import { MAX_REASON_LENGTH } from '../../base/limits';
import { type EntryType, getPersonName } from '../../model/entry/entry';
import type { Note } from '../../model/entry/notes';
import type { SequencedMark } from '../../model/sync/validate-incoming';
import type { SqlRow, Sqlite } from '../database/sqlite';
import { REPLIES_SCHEMA } from './schema';
import { hasTable, type MarkTable } from './side-cursor';

export interface CachedReply extends Pick<Note, 'sequence' | 'client' | 'at' | 'text'> {
  /** The ID of its line in the log. */
  readonly id: string;
  readonly origin: string;
  readonly versionId: string;
  readonly type: EntryType;
}

export const IN_LIST = 'in (select value from json_each(?))';

function insertReply(sql: Sqlite, { sequence, id, origin, versionId, type, client, at, text }: CachedReply): void {
  const values = [sequence, id, origin, versionId, type, client, getPersonName(client), at, text];
  sql.run('insert or replace into replies values (?, ?, ?, ?, ?, ?, ?, ?, ?)', ...values);
}

export function insertReplies(sql: Sqlite, replies: readonly CachedReply[]): void {
  if (!hasTable(sql, 'replies')) sql.exec(REPLIES_SCHEMA);
  for (const reply of replies) insertReply(sql, reply);
}

/** @param ids the IDs of their lines */
export function deleteReplies(sql: Sqlite, ids: readonly string[]): void {
  if (hasTable(sql, 'replies')) sql.run(`delete from replies where id ${IN_LIST}`, JSON.stringify(ids));
}

export function deleteVersionReplies(sql: Sqlite, origin: string, versionIds: readonly string[]): void {
  const statement = `delete from replies where origin = ? and version_id ${IN_LIST}`;
  if (hasTable(sql, 'replies')) sql.run(statement, origin, JSON.stringify(versionIds));
  // Version 0.12.0 stores each reply in `notes`, under an empty version. Nothing reads those copies.
  if (hasTable(sql, 'notes')) sql.run("delete from notes where origin = ? and version_id = ''", origin);
}

function applyMark(sql: Sqlite, mark: SequencedMark): void {
  const { kind, origin, ids, notes = [], reply, reason } = mark;
  const text = reason.slice(0, MAX_REASON_LENGTH);
  if (reply !== undefined && text.trim() !== '') insertReply(sql, { ...mark, versionId: reply.to, text });
  if (kind !== 'redacted') return;

  const noteIds = notes.map(({ id }) => id);
  if (noteIds.length > 0) deleteReplies(sql, noteIds);
  deleteVersionReplies(sql, origin, ids);
}

export const REPLY_TABLE: MarkTable = { name: 'replies', schema: REPLIES_SCHEMA, applyMark };

const toCachedReply = (row: SqlRow): CachedReply => ({
  sequence: Number(row['sequence']),
  id: String(row['id']),
  origin: String(row['origin']),
  versionId: String(row['version_id']),
  type: String(row['type']) as EntryType,
  client: String(row['client']),
  at: String(row['at']),
  text: String(row['text']),
});

export const selectAllReplies = (sql: Sqlite): CachedReply[] =>
  hasTable(sql, 'replies') ? sql.all('select * from replies').map(toCachedReply) : [];

export function selectReply(sql: Sqlite, sequence: number): CachedReply | undefined {
  if (!hasTable(sql, 'replies')) return undefined;
  return sql.all('select * from replies where sequence = ?', sequence).map(toCachedReply)[0];
}
