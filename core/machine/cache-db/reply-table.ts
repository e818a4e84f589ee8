/** Stores the cache's replies. A reply is a note that changes nothing about its entry. */

import { MAX_REPLY_LENGTH } from '../../base/limits';
import { type EntryType, getPersonName, parseStance } from '../../model/entry/entry';
import { getReplyText, type Note } from '../../model/entry/notes';
import type { SequencedMark } from '../../model/sync/validate-incoming';
import type { SqlRow, Sqlite } from '../database/sqlite';
import { extractTerms } from './full-text-index';
import { insertMentions } from './mention-table';

/** Its text is its line's content, which may be only its stance. */
export interface CachedReply extends Omit<Note, 'kind' | 'isOpen'> {
  /** The ID of its line in the log. */
  readonly id: string;
  readonly origin: string;
  readonly versionId: string;
  readonly type: EntryType;
  /** The position of the line which says that its user has changed their stance. */
  readonly outdatedBy?: number | undefined;
}

export const IN_LIST = 'in (select value from json_each(?))';

function insertReply(sql: Sqlite, reply: CachedReply): void {
  const { sequence, id, origin, versionId, type, client, at, text, format = null } = reply;
  const values = [sequence, id, origin, versionId, type, client, getPersonName(client), at, text, format];
  const details = [reply.isResent ? 1 : null, reply.stance ?? null, reply.outdatedBy ?? null];
  sql.run('insert or replace into replies values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)', ...values, ...details);
  const terms = extractTerms(getReplyText(text, reply.stance));
  sql.run('insert or replace into reply_words (rowid, terms) values (?, ?)', sequence, terms);
  insertMentions(sql, reply, text);
}

export function insertReplies(sql: Sqlite, replies: readonly CachedReply[]): void {
  for (const reply of replies) insertReply(sql, reply);
}

/** @param ids the IDs of their lines */
export function deleteReplies(sql: Sqlite, ids: readonly string[]): void {
  sql.run(`delete from replies where id ${IN_LIST}`, JSON.stringify(ids));
}

export function deleteVersionReplies(sql: Sqlite, origin: string, versionIds: readonly string[]): void {
  sql.run(`delete from replies where origin = ? and version_id ${IN_LIST}`, origin, JSON.stringify(versionIds));
}

export function storeReply(sql: Sqlite, mark: SequencedMark, versionId: string): void {
  if (mark.outdates !== undefined) {
    const statement = 'update replies set outdated_by = ? where stance not null and origin = ? and id = ?';
    sql.run(statement, mark.sequence, mark.origin, mark.outdates);
    return;
  }
  // A hub refuses a longer reply, so this cuts only what a faulty one sends.
  const text = mark.reason.slice(0, MAX_REPLY_LENGTH);
  if (text.trim() !== '') insertReply(sql, { ...mark, versionId, text, isResent: mark.resent && true });
}

const toCachedReply = (row: SqlRow): CachedReply => ({
  sequence: Number(row['sequence']),
  id: String(row['id']),
  origin: String(row['origin']),
  versionId: String(row['version_id']),
  type: String(row['type']) as EntryType,
  client: String(row['client']),
  at: String(row['at']),
  text: String(row['text']),
  ...(row['format'] === 'markdown' && { format: 'markdown' }),
  ...(row['is_resent'] === 1 && { isResent: true }),
  ...(row['stance'] !== null && { stance: parseStance(row['stance']) }),
  ...(row['outdated_by'] !== null && { outdatedBy: Number(row['outdated_by']) }),
});

export const selectAllReplies = (sql: Sqlite): CachedReply[] => sql.all('select * from replies').map(toCachedReply);

export function selectReply(sql: Sqlite, sequence: number): CachedReply | undefined {
  return sql.all('select * from replies where sequence = ?', sequence).map(toCachedReply)[0];
}
