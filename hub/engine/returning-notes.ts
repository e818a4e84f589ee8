/**
 * Stores the notes that an earlier log had. They come from their writers after a restore, from the log that a restore
 * has replaced, or from an import, and all pass `storeReturningNote`.
 */

import { HubError } from '../../core/base/errors';
import {
  checkContent,
  entryKey,
  isEntryId,
  isNoteKind,
  isTimestamp,
  isVote,
  type Mark,
} from '../../core/model/entry/entry';
import { decodeMark, encodeMark } from '../../core/model/entry/mark-form';
import { isNoteBy } from '../../core/model/entry/notes';
import { resolveFlag } from '../../core/model/lifecycle/flags';
import { parseReplyText } from '../../core/model/protocol/reply-text';
import type { NoteState } from '../../core/model/protocol/responses';
import { checkReason } from '../../core/model/protocol/secret-scanner';
import type { StampedMark } from '../state/commands';
import { parseStoredEntry, streamLines } from '../store/log-reader';
import { eraseNotesOf, loadVersions } from './erase-notes';
import { executeCommand } from './log-engine';
import { toNoteLine } from './log-summary';
import { addLostNotes, type LostNote, outdateForLostVotes, readLostNotes } from './lost-notes';
import type { MarkedLog } from './marked-log';
import { FOLLOW_UP_ERASURE } from './write-notes';

export type ReturnOutcome = 'stored' | 'duplicate' | 'erased' | 'lacks entry';

/** Whether the log already has a later flag or answer, or a version that answers this flag. */
async function isOvertaken(log: MarkedLog, { kind, origin, type, ids }: Mark, at: string): Promise<boolean> {
  const [id = ''] = ids;
  if (kind === 'reply') return false;
  const versions = await loadVersions(log, { entry: { origin, type, id } });
  const notes = await log.summary.findNotes(versions.map(entryKey));
  if (notes.some((note) => note.kind !== 'reply' && note.at > at)) return true;

  const sequence = versions.find((version) => version.id === id)?.sequence ?? 0;
  const flag = { kind: 'wrong', client: '', reason: '' } as const;
  return kind !== 'unflagged' && resolveFlag(versions, [{ id, sequence, flag }]) === undefined;
}

/**
 * Stores a note under its old ID and writer. A note on a hidden version is stored, and is hidden with it.
 * @param at when a hub first received it
 * @throws HubError `invalid` if it isn't a note
 */
export async function storeReturningNote(log: MarkedLog, note: StampedMark, at: string): Promise<ReturnOutcome> {
  const { engine, summary, hiddenEntries } = log;
  const { kind, origin, type, ids, format, stance, outdates } = decodeMark(note.mark);
  const [id = ''] = ids;
  if (!isNoteKind(kind) || !isEntryId(note.id) || !isTimestamp(note.timestamp) || !isTimestamp(at))
    throw new HubError('invalid', 'It is not a valid reply, flag or answer.');
  checkContent(note.content);
  if (hiddenEntries.findNoteSequence(note.id) !== undefined) return 'duplicate';

  const isErased = readLostNotes(engine).get(note.id)?.is_erased === true;
  if (hiddenEntries.isRedacted({ origin, id }) || (isErased && kind === 'reply')) return 'erased';
  if ((await engine.find({ origin, id }))?.type !== type) return 'lacks entry';

  const mark = { kind, origin, type, ids: [id], format, stance, outdates };
  const resent = { at, ...((await isOvertaken(log, mark, at)) && { overtaken: true as const }) };
  // Erasing a flag or an answer takes only its text.
  const line = { ...note, content: isErased ? kind : note.content, mark: encodeMark({ ...mark, resent }) };
  await executeCommand(engine, { kind: 'mark', mark: line }, 'marked');

  // A retraction in the meantime has missed the note.
  await engine.catchUp();
  if (!hiddenEntries.isRedacted({ origin, id })) return isErased ? 'erased' : 'stored';
  await eraseNotesOf({ engine, summary, ...FOLLOW_UP_ERASURE }, [{ origin, id }]);
  return 'erased';
}

async function findLostState({ engine, hiddenEntries }: MarkedLog, note: LostNote): Promise<NoteState['state']> {
  const version = { origin: note.entry_origin, id: note.entry_id };
  if (hiddenEntries.isRedacted(version) || (note.is_erased && note.kind === 'reply')) return 'erased';
  return (await engine.find(version)) === undefined ? 'waiting' : 'wanted';
}

/** Says what has become of a user's notes. Another user's note is unknown. */
export async function checkNotes(log: MarkedLog, ids: readonly string[], client: string): Promise<NoteState[]> {
  const { engine, hiddenEntries } = log;
  // A note may be missing only because this node lags behind.
  if (ids.some((id) => hiddenEntries.findNoteSequence(id) === undefined)) await engine.catchUp();

  const states = new Map<string, NoteState>();
  const sequences = ids.map((id) => hiddenEntries.findNoteSequence(id)).filter((sequence) => sequence !== undefined);
  for await (const line of streamLines(
    engine,
    [...new Set(sequences)].sort((a, b) => a - b),
  )) {
    const stored = parseStoredEntry(line);
    const note = stored.mark && toNoteLine(stored, decodeMark(stored.mark));
    if (note === undefined || !isNoteBy(note, client)) continue;
    states.set(note.id, { id: note.id, state: note.hasText ? 'stored' : 'erased', sequence: note.sequence });
  }

  const lostNotes = readLostNotes(engine);
  for (const id of ids) {
    const note = lostNotes.get(id);
    if (states.has(id) || note === undefined || !isNoteBy(note, client)) continue;
    states.set(id, { id, state: await findLostState(log, note) });
  }
  return ids.map((id) => states.get(id) ?? { id, state: 'unknown' });
}

/**
 * Takes a lost note back from its writer. All but its text comes from the audit log, so nobody can backdate a new note.
 * @param text empty if the note had none, or the writer knows that it was erased
 * @throws HubError `invalid` or `secret_found`
 */
export async function resendNote(log: MarkedLog, id: string, text: string, client: string): Promise<void> {
  await log.engine.catchUp();
  const note = readLostNotes(log.engine).get(id);
  if (note === undefined || !isNoteBy(note, client)) return;

  const { origin, kind, format, stance, first_at: at } = note;
  const version = { origin: note.entry_origin, type: note.entry_type, id: note.entry_id };
  await outdateForLostVotes(log, [note]);
  // Another machine of the writer may still have the text.
  if (text === '' && kind === 'reply') return addLostNotes(log.engine, [{ ...note, is_erased: true }]);
  if (kind !== 'reply') checkReason(text);
  const content = kind === 'reply' ? parseReplyText(text) : text || kind;
  const mark = encodeMark({ kind, origin: version.origin, type: version.type, ids: [version.id], format, stance });
  await storeReturningNote(log, { id, origin, client: note.client, timestamp: at, content, mark }, at);
  if (!isVote(stance)) return;

  // The writer's next vote may be erased, or be on a machine that never sends it again.
  const versionKeys = new Set(await log.summary.findVersions(entryKey(version)));
  const isLaterVote = (other: LostNote): boolean =>
    isVote(other.stance) &&
    other.first_at > at &&
    isNoteBy(other, client) &&
    versionKeys.has(entryKey({ origin: other.entry_origin, id: other.entry_id }));
  await outdateForLostVotes(log, [...readLostNotes(log.engine).values()].filter(isLaterVote).slice(0, 1));
}
