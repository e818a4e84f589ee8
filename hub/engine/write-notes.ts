/** Stores replies, erases a user's own notes, and has the checks that every new note passes. */

import { randomUUID } from 'node:crypto';
import { HubError } from '../../core/base/errors';
import { entryKey, type EntryName, isVote, type Stance } from '../../core/model/entry/entry';
import { encodeMark } from '../../core/model/entry/mark-form';
import { isNoteBy, type ReplyText } from '../../core/model/entry/notes';
import { toSafeName } from '../../core/model/entry/untrusted-text';
import type { VersionName } from '../../core/model/lifecycle/lifecycle';
import { canRead, type ReadFilter } from '../../core/model/protocol/read-access';
import { createUnknownEntryError } from '../state/hub-state';
import { parseStoredEntry } from '../store/log-reader';
import { appendMark, eraseNote, eraseNotesOf } from './erase-notes';
import type { HiddenEntries } from './hidden-entries';
import type { LogEngine } from './log-engine';
import type { LogSummary, NoteLine } from './log-summary';
import { readLostNotes } from './lost-notes';
import { outdateLastVote } from './outdated-votes';

export interface NoteContext {
  readonly engine: LogEngine;
  readonly summary: LogSummary;
  readonly hiddenEntries: HiddenEntries;
  readonly author: { readonly client: string; readonly readFilter: ReadFilter };
}

/** Who the log names for an erasure that follows from another, and why. */
export const FOLLOW_UP_ERASURE = { client: 'operator', content: 'redacted' } as const;

function createWithheldError(key: string, warning = ''): HubError {
  const message = `Entry ${key} was hidden or retracted, so it takes no flags, answers or replies. ${warning}`;
  return new HubError('invalid', message.trimEnd(), { subcode: 'unknown_entry' });
}

/** @throws HubError `invalid` if the author can't read the version, or it is withheld */
export async function checkTakesNotes(
  { engine, hiddenEntries, author }: NoteContext,
  version: EntryName,
): Promise<void> {
  // Respond as if the ID didn't exist, to avoid revealing the entry.
  if (!canRead(author.readFilter, version)) throw createUnknownEntryError(version.origin, version.id);
  await engine.catchUp();

  // Reject notes on withheld entries here, not in the state machine. Older versions stored such flags, and those must
  // still replay unchanged.
  const line = await engine.find(version);
  if (line?.type === version.type && hiddenEntries.sequences.has(line.sequence))
    throw createWithheldError(entryKey(version));
}

/**
 * Erases a note that was just stored, if its entry was retracted in the meantime. That retraction missed the note.
 * @throws HubError if the entry was retracted
 */
export async function eraseLateNote({ engine, summary }: NoteContext, version: VersionName): Promise<void> {
  await engine.catchUp();
  const line = await engine.find(version);
  if (line === undefined || parseStoredEntry(line).content.trim() !== '') return;

  const { warning } = await eraseNotesOf({ engine, summary, ...FOLLOW_UP_ERASURE }, [version]);
  throw createWithheldError(entryKey(version), warning);
}

/** Finds the version's last note, if it is this very reply. */
async function findSameReply(context: NoteContext, version: EntryName, reply: NewReply): Promise<NoteLine | undefined> {
  const { engine, summary, author } = context;
  const lastNote = (await summary.findNotes([entryKey(version)])).at(-1);
  if (lastNote?.kind !== 'reply' || lastNote.client !== author.client) return undefined;
  const line = lastNote.stance === reply.stance ? await engine.find(lastNote) : undefined;
  return line !== undefined && parseStoredEntry(line).content === reply.text ? lastNote : undefined;
}

/**
 * Finds the note that an earlier attempt has stored. If that is still on its way, the state machine drops the second.
 * @throws HubError `id_conflict` if the ID is that of another user's note
 */
export async function findEarlierAttempt(context: NoteContext, id: string | undefined): Promise<NoteLine | undefined> {
  const { engine, summary, hiddenEntries, author } = context;
  if (id === undefined) return undefined;
  const sequence = hiddenEntries.findNoteSequence(id);
  const stored = sequence === undefined ? undefined : await summary.findNote(sequence);

  const note = stored ?? readLostNotes(engine).get(id);
  if (note === undefined || isNoteBy(note, author.client)) return stored;
  throw new HubError('id_conflict', `Another user's note has the ID ${id}.`);
}

export interface NewReply extends ReplyText {
  readonly stance?: Stance | undefined;
  readonly note_id?: string | undefined;
}

/** Stores a reply, unless the hub has its ID or it repeats the last note, so that a retried request adds nothing. */
export async function storeReply(
  context: NoteContext,
  version: EntryName,
  reply: NewReply,
): Promise<{ readonly sequence: number; readonly note_id: string; readonly repeated?: true }> {
  const { text, format, stance, note_id } = reply;
  await checkTakesNotes(context, version);
  if (stance !== undefined && isVote(stance) === (version.type === 'task'))
    throw new HubError('invalid', `A reply to a ${version.type} can't have the stance "${stance}".`);
  const sameReply = (await findEarlierAttempt(context, note_id)) ?? (await findSameReply(context, version, reply));
  if (sameReply !== undefined) return { sequence: sameReply.sequence, note_id: sameReply.id, repeated: true };

  const { origin, type, id } = version;
  const mark = encodeMark({ kind: 'reply', origin, type, ids: [id], format, stance });
  if (isVote(stance)) await outdateLastVote(context, version, context.author.client);
  const noteId = note_id ?? randomUUID();
  const line = { origin, client: context.author.client, content: text, mark };
  const sequence = await appendMark(context.engine, line, noteId);
  await eraseLateNote(context, version);
  return { sequence, note_id: noteId };
}

/**
 * Erases a note for its writer, who may do so even after losing access to its entry.
 * @returns the note's ID
 * @throws HubError `invalid` if there is no such note, or another user wrote it
 */
export async function eraseOwnNote(
  { engine, summary, author }: NoteContext,
  sequence: number,
  isOwnClient: (client: string) => boolean,
): Promise<string> {
  await engine.catchUp();
  const note = await summary.findNote(sequence);
  if (note !== undefined && isOwnClient(note.client)) {
    await eraseNote({ engine, summary, client: author.client, content: 'redacted' }, note);
    return note.id;
  }

  if (note === undefined || !canRead(author.readFilter, note.entry))
    throw new HubError('invalid', `Note ${sequence} was not found on this hub.`, { subcode: 'unknown_entry' });
  const problem = `Note ${sequence} was written by ${toSafeName(note.client)}.`;
  throw new HubError(
    'invalid',
    `${problem} Ask them to erase it, or ask an operator to run: ctx hub redact ${sequence}`,
  );
}
