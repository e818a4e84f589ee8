/**
 * Stores the cache's "notes". A note is a flag on an entry, or the answer that clears it, with its author and text.
 * Each arrives as a "mark", which is a log line about other entries. Replies are notes too, and are erased in the same
 * ways, but `reply-table.ts` stores them.
 */

import { changesFlag, type EntryType, type FlagChange, getPersonName } from '../../model/entry/entry';
import type { VersionName } from '../../model/lifecycle/lifecycle';
import type { StoredNote } from '../../model/lifecycle/note-thread';
import { getNoteText } from '../../model/sync/entry-flags';
import type { SequencedMark } from '../../model/sync/validate-incoming';
import type { SqlRow, Sqlite } from '../database/sqlite';
import { eraseFlagReason } from './flag-queries';
import { deleteMentions, insertMentions } from './mention-table';
import { deleteReplies, deleteVersionReplies, storeReply } from './reply-table';

export interface CachedNote extends StoredNote {
  /** The ID of its line in the log. */
  readonly id: string;
  readonly origin: string;
  readonly type: EntryType;
}

/** Erased notes are recorded in `taken_back` under this origin, which no project has, so that every cache erases them. */
export const NOTES_ORIGIN = '';

export function insertNotes(sql: Sqlite, notes: readonly CachedNote[]): void {
  for (const { sequence, id, origin, versionId, type, kind, client, at, text, isResent } of notes) {
    const values = [sequence, id, origin, versionId, type, kind, client, getPersonName(client), at, text];
    sql.run('insert or replace into notes values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)', ...values, isResent ? 1 : null);
    // An erasure replaces the row, which fires no trigger.
    deleteMentions(sql, sequence);
    insertMentions(sql, { sequence, origin, versionId, at }, text);
  }
}

/** Erases the text of notes, by the IDs of their lines, and its copies in the current flags. */
export function eraseNotes(sql: Sqlite, ids: readonly string[]): void {
  deleteReplies(sql, ids);
  const condition = 'id in (select value from json_each(?))';
  for (const row of sql.all(`select origin, sequence from notes where ${condition}`, JSON.stringify(ids)))
    eraseFlagReason(sql, String(row['origin']), Number(row['sequence']));
  sql.run(`update notes set text = '' where ${condition}`, JSON.stringify(ids));
}

export function deleteVersionNotes(sql: Sqlite, origin: string, versionIds: readonly string[]): void {
  deleteVersionReplies(sql, origin, versionIds);
  const statement = 'delete from notes where origin = ? and version_id in (select value from json_each(?))';
  sql.run(statement, origin, JSON.stringify(versionIds));
}

/**
 * Removes the text of erased notes, keeps what each of them did, and records the erasure for the user's other caches.
 */
function applyErasure(sql: Sqlite, { origin, type, at, notes = [], sequences = [] }: SequencedMark): void {
  for (const [index, { id, was }] of notes.entries()) {
    const sequence = sequences[index];
    if (sequence === undefined) continue;
    // The current flag has a copy of the note's text, even if `notes` lacks the note.
    eraseFlagReason(sql, origin, sequence);
    if (was === undefined) continue;
    const note = { ...was, sequence, id, origin, versionId: was.version, type, text: '' };
    insertNotes(sql, [{ ...note, isResent: was.resent && true }]);
  }
  const noteIds = notes.map(({ id }) => id);
  deleteReplies(sql, noteIds);
  sql.run('insert into taken_back values (?, ?, ?)', NOTES_ORIGIN, at, JSON.stringify(noteIds));
}

/** Stores a mark if it is a note, or erases the notes that it redacts. */
export function applyToNotes(sql: Sqlite, mark: SequencedMark): void {
  const { sequence, id, kind, origin, type, ids, client, at, restates, notes } = mark;
  const [versionId = ''] = ids;
  if (notes !== undefined) applyErasure(sql, mark);
  else if (kind === 'redacted') deleteVersionNotes(sql, origin, ids);
  else if (kind === 'reply') storeReply(sql, mark, versionId);
  else if (changesFlag(kind) && restates === undefined) {
    const note = { sequence, id, origin, versionId, type, kind, client, at, text: getNoteText(mark) };
    insertNotes(sql, [{ ...note, isResent: mark.resent && true }]);
  }
}

const toCachedNote = (row: SqlRow): CachedNote => ({
  sequence: Number(row['sequence']),
  id: String(row['id']),
  origin: String(row['origin']),
  versionId: String(row['version_id']),
  type: String(row['type']) as EntryType,
  kind: String(row['kind']) as FlagChange,
  client: String(row['client']),
  at: String(row['at']),
  text: String(row['text']),
  ...(row['is_resent'] === 1 && { isResent: true }),
});

/** Selects the notes on some versions of a project, oldest first. */
export function selectNotes(sql: Sqlite, origin: string, versionIds: readonly string[]): CachedNote[] {
  const query = `select notes.* from json_each(?) cross join notes on origin = ? and version_id = value order by sequence`;
  return sql.all(query, JSON.stringify([...new Set(versionIds)]), origin).map(toCachedNote);
}

export const selectAllNotes = (sql: Sqlite): CachedNote[] => sql.all('select * from notes').map(toCachedNote);

/** Finds a flag or an answer by its position in the log. */
export function selectNote(sql: Sqlite, sequence: number): CachedNote | undefined {
  return sql.all('select * from notes where sequence = ?', sequence).map(toCachedNote)[0];
}

/** Selects the versions that a person has flagged. */
export function selectFlaggedBy(sql: Sqlite, client: string): VersionName[] {
  return sql
    .all(
      "select distinct origin, version_id from notes where person = ? and kind != 'unflagged'",
      getPersonName(client),
    )
    .map((row) => ({ origin: String(row['origin']), id: String(row['version_id']) }));
}

/** Selects the newest version of each entry on which a person has a reply, a flag or an answer with a text. */
export function selectNotedBy(sql: Sqlite, client: string): VersionName[] {
  const query = `select distinct e.origin, coalesce(e.newest, e.id) as id from (
      select origin, version_id from notes where person = ?1 and text != ''
      union select origin, version_id from replies where person = ?1
    ) n cross join entries e on e.id = n.version_id and +e.origin = n.origin`;
  return sql.all(query, getPersonName(client)).map((row) => ({ origin: String(row['origin']), id: String(row['id']) }));
}
