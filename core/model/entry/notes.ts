/** The notes of an entry, which are its flags and their answers, and their wording on every surface. */

import { MAX_REASON_LENGTH } from '../../base/limits';
import { pluralize } from '../../base/units';
import type { FlagChange } from './entry';
import { escapeLine, toSafeName } from './untrusted-text';

export interface Note {
  /** The position of its mark in the log. 0 for a flag that an earlier version cached, until the next sync. */
  readonly sequence: number;
  readonly kind: FlagChange;
  readonly client: string;
  /** When the hub received it (RFC 3339). Empty if `sequence` is 0. */
  readonly at: string;
  /** Untrusted plain text. Empty if there is none, or it was erased. */
  readonly text: string;
  /** Whether it is a flag that nothing has answered yet. */
  readonly isOpen: boolean;
}

export interface EntryNotes {
  /** The newest notes, oldest first. */
  readonly notes: readonly Note[];
  /** The number of earlier notes. */
  readonly omitted: number;
}

export const NO_NOTES: EntryNotes = { notes: [], omitted: 0 };

const MAX_SHOWN_NOTES = 20;

export const keepNewestNotes = (notes: readonly Note[]): EntryNotes => ({
  notes: notes.slice(-MAX_SHOWN_NOTES),
  omitted: Math.max(0, notes.length - MAX_SHOWN_NOTES),
});

/** Says who did what. The result has no untrusted text. */
export function describeNote({ kind, client, text }: Pick<Note, 'kind' | 'client' | 'text'>): string {
  const writer = toSafeName(client);
  if (kind !== 'unflagged') return `${writer} marked this ${kind}`;
  return text === '' ? `${writer} cleared the flag` : `${writer} answered`;
}

/** Returns a note's whole text as one line, so that it can't imitate another note. */
export const formatNoteText = (text: string): string =>
  escapeLine(text.slice(0, MAX_REASON_LENGTH).trim().replaceAll(/\s+/g, ' '));

export const getNoteDay = ({ at }: Pick<Note, 'at'>): string => /^\d{4}-\d{2}-\d{2}/.exec(at)?.[0] ?? '';

export const formatUndatedNote = (note: Note): string =>
  note.text === '' ? describeNote(note) : `${describeNote(note)}: ${formatNoteText(note.text)}`;

export const formatNote = (note: Note): string =>
  note.sequence === 0
    ? formatUndatedNote(note)
    : `Note ${note.sequence}  ${getNoteDay(note)}  ${formatUndatedNote(note)}`;

export const describeOmittedNotes = (count: number): string =>
  `${pluralize(count, 'earlier note is', 'earlier notes are')} not shown.`;
