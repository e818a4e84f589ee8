/**
 * Notes that are in the audit log but missing from the log. The hub accepts only these again, because it can't tell
 * whether any others were erased. The list is a shared item, so it reaches every node of a later cluster.
 */

import * as z from 'zod';
import { ENTRY_TYPES, entryKey, FLAG_KINDS, isVote, STANCES } from '../../core/model/entry/entry';
import { decodeMark } from '../../core/model/entry/mark-form';
import type { AuditLine } from '../../core/model/protocol/responses';
import { MARK_STATE, NOTE_STATE } from '../monitoring/audit-log';
import { findSharedItem } from '../state/shared-items';
import { type LogLine, parseStoredEntry } from '../store/log-reader';
import { type AuditHistory, getTextField } from '../store/replay/audit-history';
import type { LogEngine } from './log-engine';
import { LogSummary, toNoteLine } from './log-summary';
import { outdateLastVote, type VoteLog } from './outdated-votes';
import { updateSharedItem } from './shared-store';

const LOST_NOTES_KEY = 'lost notes';

/** All of a note but its text. */
const recordSchema = z.object({
  id: z.string(),
  origin: z.string(),
  client: z.string(),
  kind: z.enum([...FLAG_KINDS, 'unflagged', 'reply']),
  format: z.literal('markdown').exactOptional(),
  stance: z.enum(STANCES).exactOptional(),
  first_at: z.string(),
  entry_origin: z.string(),
  entry_type: z.enum(ENTRY_TYPES),
  entry_id: z.string(),
});
export type NoteRecord = Readonly<z.infer<typeof recordSchema>>;

export interface LostNote extends NoteRecord {
  readonly is_erased?: true;
}

/** @returns undefined for any other line, and for a mark that only restates an erased note */
export function toNoteRecord(line: LogLine): NoteRecord | undefined {
  const stored = line.type === 'mark' ? parseStoredEntry(line) : undefined;
  if (stored?.mark === undefined || stored.mark.restates !== undefined) return undefined;
  const mark = decodeMark(stored.mark);
  const note = toNoteLine(stored, mark);
  if (note === undefined) return undefined;

  const { id, origin, client, kind, at, entry } = note;
  const target = { entry_origin: entry.origin, entry_type: entry.type, entry_id: entry.id };
  const details = { ...(mark.format && { format: mark.format }), ...(mark.stance && { stance: mark.stance }) };
  return { id, origin, client, kind, ...details, first_at: at, ...target };
}

/** An item is immutable, and every new note is looked up in it. */
const notesByItem = new WeakMap<object, ReadonlyMap<string, LostNote>>();

/** @returns the notes by their IDs. Some may have returned since. */
export function readLostNotes({ clients }: Pick<LogEngine, 'clients'>): ReadonlyMap<string, LostNote> {
  const item = findSharedItem(clients.table, LOST_NOTES_KEY);
  if (item === undefined) return new Map();
  const notes = notesByItem.get(item) ?? new Map((item.value as readonly LostNote[]).map((note) => [note.id, note]));
  notesByItem.set(item, notes);
  return notes;
}

/** Adds to the list. A note that it has as erased stays erased. */
export async function addLostNotes(engine: LogEngine, newNotes: readonly LostNote[]): Promise<void> {
  await updateSharedItem(engine, LOST_NOTES_KEY, (value) => {
    const notes = new Map(readLostNotes(engine));
    const additions = newNotes.filter(
      ({ id, is_erased }) => !notes.has(id) || (is_erased && !notes.get(id)?.is_erased),
    );
    for (const note of additions) notes.set(note.id, note);
    return additions.length === 0 ? value : [...notes.values()];
  });
}

/** Outdates the votes that lost ones have replaced. A lost vote may be erased, or never be sent again. */
export async function outdateForLostVotes(log: VoteLog, notes: readonly LostNote[]): Promise<void> {
  for (const { stance, client, first_at, entry_origin: origin, entry_type: type, entry_id: id } of notes)
    if (isVote(stance)) await outdateLastVote(log, { origin, type, id }, client, first_at);
}

/** Returns the time of the last line that may stand for an erasure of which the audit log has no record. */
function findLastDoubt({ lines, corruptLines }: AuditHistory): string {
  const isUnrecorded = (line: AuditLine): boolean =>
    line.event === 'mark' && line['mark'] === 'redacted' && line['recorded'] === undefined;
  const times = [...lines.filter(isUnrecorded), ...corruptLines].map(({ at }) => at);
  return times.sort().at(-1) ?? '';
}

/**
 * Compares the audit log with the log, and lists the notes that their writers may resend.
 * @returns how many of them aren't erased
 */
export async function recordLostNotes(engine: LogEngine, history: AuditHistory): Promise<number> {
  const lines = history.lines.filter((line) => line['hub'] === engine.hubId);
  const erasures = lines.filter((line) => line.event === MARK_STATE && line['kind'] === 'erased_note');
  const erasedKeys = new Set(erasures.flatMap((line) => getTextField(line, 'ids')?.split(' ') ?? []));
  const storedIds = new Set((await engine.marks()).map(({ id }) => id));
  const lastDoubt = findLastDoubt(history);

  const notes = new Map<string, LostNote>();
  for (const line of lines) {
    const record = line.event === NOTE_STATE ? recordSchema.safeParse(line).data : undefined;
    if (record === undefined || storedIds.has(record.id)) continue;
    if (erasedKeys.has(entryKey(record))) notes.set(record.id, { ...record, is_erased: true });
    else if (line.at > lastDoubt) notes.set(record.id, record);
  }

  const knownNotes = readLostNotes(engine);
  const newNotes = [...notes.values()].filter(({ id }) => !knownNotes.has(id));
  await outdateForLostVotes({ engine, summary: new LogSummary(engine) }, newNotes);
  if (notes.size > 0) await addLostNotes(engine, [...notes.values()]);
  return notes
    .values()
    .filter(({ is_erased }) => is_erased !== true)
    .toArray().length;
}
