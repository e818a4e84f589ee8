/**
 * Erases the text of notes. A note is a flag on an entry, the answer that clears a flag, or a reply
 * (docs/reference/protocol/entries.md#erased-notes).
 *
 * Each note is a "mark", which is a log line about other entries, and so is the line that erases it. `mark-entries.ts`
 * calls this when an operator or its writer erases a note, or when the note's entry is redacted.
 */

import { randomUUID } from 'node:crypto';
import { type HubError, onHubError } from '../../core/base/errors';
import { MAX_MARK_IDS } from '../../core/base/limits';
import { pluralize } from '../../core/base/units';
import { entryKey, type ErasedNote, isFlagKind, type StoredEntry } from '../../core/model/entry/entry';
import { type FlagMark, resolveFlag } from '../../core/model/lifecycle/flags';
import type { MarkReport } from '../../core/model/protocol/responses';
import type { StampedMark } from '../state/commands';
import { parseStoredEntry } from '../store/log-reader';
import { executeCommand, type LogEngine } from './log-engine';
import type { LogSummary, NoteLine } from './log-summary';

export interface NoteEraser {
  readonly engine: LogEngine;
  readonly summary: LogSummary;
  /** The client that the log records for the erasure, and its reason. */
  readonly client: string;
  readonly content: string;
}

/** @returns the mark's sequence number */
export async function appendMark(
  engine: LogEngine,
  mark: Omit<StampedMark, 'id' | 'timestamp'>,
  id: string = randomUUID(),
): Promise<number> {
  const stamp = { id, timestamp: new Date().toISOString() };
  const { sequence } = await executeCommand(engine, { kind: 'mark', mark: { ...stamp, ...mark } }, 'marked');
  return sequence;
}

/**
 * Writes the marks that erase these notes. Each mark covers one project and one entry type.
 *
 * @param describe returns what readers still learn about a note
 */
async function proposeErasure(
  { engine, client, content }: NoteEraser,
  notes: readonly NoteLine[],
  describe: (note: NoteLine) => ErasedNote,
): Promise<void> {
  for (const group of Map.groupBy(notes, ({ entry }) => `${entry.origin} ${entry.type}`).values()) {
    const [first] = group;
    if (first === undefined) continue;
    const { origin, type } = first.entry;
    for (let start = 0; start < group.length; start += MAX_MARK_IDS) {
      const erased = group.slice(start, start + MAX_MARK_IDS).map(describe);
      await appendMark(engine, {
        origin,
        client,
        content,
        mark: { kind: 'redacted', origin, type, ids: [], notes: erased },
      });
    }
  }
}

/** Loads the versions that share their flag with the one that a note marks, oldest first. */
export async function loadVersions(
  { engine, summary }: Pick<NoteEraser, 'engine' | 'summary'>,
  { entry }: Pick<NoteLine, 'entry'>,
): Promise<StoredEntry[]> {
  const { origin, type } = entry;
  const versions: StoredEntry[] = [];
  for (const key of await summary.findVersions(entryKey(entry))) {
    const line = await engine.find({ origin, id: key.slice(origin.length + 1) });
    const version = line?.type === type ? parseStoredEntry(line) : undefined;
    if (version !== undefined && version.content.trim() !== '') versions.push(version);
  }
  return versions.sort((a, b) => a.sequence - b.sequence);
}

function toFlagMark({ entry, sequence, kind, client }: NoteLine): FlagMark {
  // Use the note's sequence number as its reason, so that `decidesFlag` can tell which note is the current flag.
  return { id: entry.id, sequence, flag: isFlagKind(kind) ? { kind, client, reason: String(sequence) } : undefined };
}

/** Whether a note decides its entry's flag: it is either the current flag, or the answer that cleared the flag. */
async function decidesFlag(eraser: NoteEraser, note: NoteLine): Promise<boolean> {
  const versions = await loadVersions(eraser, note);
  const notes = await eraser.summary.findNotes(versions.map(entryKey));
  const marks = notes.filter(({ kind, resent }) => kind !== 'reply' && resent?.overtaken !== true).map(toFlagMark);
  const flag = resolveFlag(versions, marks);
  if (isFlagKind(note.kind)) return flag?.reason === String(note.sequence);
  const isLastOfVersion = marks.findLast(({ id }) => id === note.entry.id)?.sequence === note.sequence;
  return flag === undefined && isLastOfVersion;
}

/**
 * Erases a note, and keeps its entry. Readers no longer receive an erased note's line. So if the note decides the
 * entry's flag, a mark without text restates it first. Otherwise, erasing an answer would bring its flag back, and
 * a new reader wouldn't learn that the entry is flagged.
 */
export async function eraseNote(eraser: NoteEraser, note: NoteLine): Promise<void> {
  if (!note.hasText) return;

  // The note has an origin and an ID of its own, which may differ from those of the entry that it is about.
  const { sequence, kind, client, at, resent, entry } = note;
  // A reply did nothing that must be repeated.
  if (kind === 'reply') return proposeErasure(eraser, [note], ({ origin, id }) => ({ origin, id }));

  if (await decidesFlag(eraser, note)) {
    const restatement = { kind, origin: entry.origin, type: entry.type, ids: [entry.id], restates: { sequence, at } };
    await appendMark(eraser.engine, { origin: note.origin, client, content: kind, mark: restatement });
  }

  const erasedNote = { origin: note.origin, id: note.id, was: { kind, version: entry.id, client, at, resent } };
  await proposeErasure(eraser, [note], () => erasedNote);
}

/** Lists the notes on some versions that still have text, oldest first. */
export const listNotesWithText = async (summary: LogSummary, keys: readonly string[]): Promise<readonly NoteLine[]> =>
  (await summary.findNotes(keys)).filter(({ hasText }) => hasText);

/** Erases notes whose entry was redacted, so readers need to learn nothing about them. */
export const eraseWithEntry = (eraser: NoteEraser, notes: readonly NoteLine[]): Promise<void> =>
  proposeErasure(eraser, notes, ({ origin, id }) => ({ origin, id }));

/** Erases the notes on redacted versions. A failure doesn't undo their redaction, so the result reports it. */
export async function eraseNotesOf(
  eraser: NoteEraser,
  versions: readonly Pick<StoredEntry, 'origin' | 'id'>[],
): Promise<Pick<MarkReport, 'notes' | 'remaining_notes' | 'warning'>> {
  let notes: readonly NoteLine[] = [];
  const listNotes = (): Promise<readonly NoteLine[]> => listNotesWithText(eraser.summary, versions.map(entryKey));
  const erase = async (): Promise<Pick<MarkReport, 'notes'>> => {
    notes = await listNotes();
    if (notes.length === 0) return {};
    await eraseWithEntry(eraser, notes);
    return { notes: notes.length };
  };

  const reportFailure = async ({ message }: HubError): Promise<Pick<MarkReport, 'remaining_notes' | 'warning'>> => {
    const sequences = (await listNotes().catch(onHubError(() => notes))).map(({ sequence }) => sequence);
    if (sequences.length === 0) return { warning: `Notes on it may remain in the hub's log. ${message}` };
    const count = pluralize(sequences.length, 'note on it remains', 'notes on it remain');
    const warning = `${count} in the hub's log: ${sequences.map((sequence) => `#${sequence}`).join(', ')}. ${message}`;
    return { remaining_notes: sequences, warning };
  };
  return erase().catch(onHubError(reportFailure));
}
