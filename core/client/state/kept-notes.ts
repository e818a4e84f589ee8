/**
 * A machine's copies of its user's replies, flags and answers (docs/reference/protocol/client-files.md#kept-notes). They
 * let a command that is repeated reuse its note's ID, and let a restored hub get back what it has lost.
 */

import { isDeepStrictEqual } from 'node:util';
import { shellQuote } from '../../base/shell-quote';
import { DAY_MS, pluralize } from '../../base/units';
import { NOTES_ORIGIN } from '../../machine/cache-db/note-table';
import type { Env } from '../../machine/files/platform';
import { entryKey, isNoteKind, type Stance } from '../../model/entry/entry';
import { getReplyText, isNoteBy, type NoteKind } from '../../model/entry/notes';
import { escapeInvisible } from '../../model/entry/untrusted-text';
import { getNoteText } from '../../model/sync/entry-flags';
import type { SequencedMark } from '../../model/sync/validate-incoming';
import { type HubUser, UserFile } from './user-file';

export interface KeptNote {
  readonly id: string;
  readonly kind: NoteKind;
  /** The key of the version that it is on. */
  readonly entry: string;
  readonly at: string;
  /** Empty if it has none, or was erased. An erased note stays listed, so that a restore can't bring it back. */
  readonly text: string;
  readonly stance?: Stance | undefined;
  /** A position in the log at which the hub agreed with this copy. Without it, the next session asks the hub. */
  readonly checkedAt?: number | undefined;
  /** Set until its sender has been told that it arrived. It has the key of the entry's first version. */
  readonly attemptOn?: string | undefined;
  /** When the user was told that a restore has lost it, and that only they can send it again. */
  readonly lostAt?: string | undefined;
}

function isKeptNote(value: unknown): value is KeptNote {
  const { id, kind, entry, at, text } = (value ?? {}) as Partial<KeptNote>;
  return [id, kind, entry, at, text].every((field) => typeof field === 'string');
}

export const KEPT_NOTES = new UserFile<readonly KeptNote[]>('notes', (value) =>
  Array.isArray(value) ? value.filter(isKeptNote) : [],
);

/** @param change returns undefined to delete a note */
export async function updateKeptNotes(
  env: Env,
  user: HubUser,
  change: (note: KeptNote) => KeptNote | undefined,
): Promise<void> {
  await KEPT_NOTES.edit(env, user, (notes) => {
    const changed = notes.map(change).filter((note) => note !== undefined);
    return isDeepStrictEqual(changed, notes) ? notes : changed;
  });
}

/** Adds notes that the user has written elsewhere. A copy that is already kept wins, because it may be erased. */
export async function keepNotes(env: Env, user: HubUser, newNotes: readonly KeptNote[]): Promise<void> {
  if (newNotes.length === 0) return;
  await KEPT_NOTES.edit(env, user, (notes) => {
    const keptIds = new Set(notes.map(({ id }) => id));
    const additions = newNotes.filter(({ id }) => !keptIds.has(id));
    // Once a flag is seen to have arrived, another with the same words is new, because the first may have been answered.
    const arrivedIds = new Set(newNotes.map(({ id }) => id));
    const isSeenFlag = ({ id, kind, attemptOn }: KeptNote): boolean =>
      attemptOn !== undefined && kind !== 'reply' && arrivedIds.has(id);
    if (additions.length === 0 && !notes.some(isSeenFlag)) return notes;
    return [...notes.map((note) => (isSeenFlag(note) ? { ...note, attemptOn: undefined } : note)), ...additions];
  });
}

export function listOwnNotes(marks: readonly SequencedMark[], client: string): KeptNote[] {
  const notes: KeptNote[] = [];
  for (const mark of marks) {
    const { id, kind, origin, ids, at, sequence, stance } = mark;
    const isWrittenByHub = mark.restates !== undefined || mark.outdates !== undefined;
    if (!isNoteKind(kind) || isWrittenByHub || !isNoteBy(mark, client)) continue;
    const text = kind === 'reply' ? mark.reason : getNoteText(mark);
    const entry = entryKey({ origin, id: ids[0] ?? '' });
    notes.push({ id, kind, entry, at, text, ...(stance && { stance }), checkedAt: sequence });
  }
  return notes;
}

export const toErased = (note: KeptNote): KeptNote =>
  note.text === '' ? note : { ...note, text: '', checkedAt: undefined, attemptOn: undefined };

/** Erases the text of erased notes, and deletes the notes on retracted entries. */
export function eraseKeptNotes(
  env: Env,
  user: HubUser,
  retractions: readonly Pick<SequencedMark, 'origin' | 'ids'>[],
): Promise<void> {
  const erasedKeys = new Set(retractions.flatMap(({ origin, ids }) => ids.map((id) => entryKey({ origin, id }))));
  return updateKeptNotes(env, user, (note) => {
    if (erasedKeys.has(note.entry)) return undefined;
    return erasedKeys.has(entryKey({ origin: NOTES_ORIGIN, id: note.id })) ? toErased(note) : note;
  });
}

const LOST_NOTE_DAYS = 30;

/** Lists the notes that a restore has lost lately, and that the user hasn't sent again. */
export async function listLostNotes(env: Env, user: HubUser): Promise<KeptNote[]> {
  const oldestTime = new Date(Date.now() - LOST_NOTE_DAYS * DAY_MS).toISOString();
  const notes = (await KEPT_NOTES.read(env, user)).toSorted((a, b) => a.at.localeCompare(b.at));
  return notes.filter(({ lostAt = '', kind, text }) => lostAt > oldestTime && (kind !== 'reply' || text !== ''));
}

/** Returns the command that sends a note again. */
function formatResendCommand({ kind, entry, stance, ...note }: KeptNote): string {
  if (stance === 'done' || stance === 'reopen') return `ctx task ${stance} ${escapeInvisible(shellQuote(entry))}`;
  const text = getReplyText(note.text, stance);
  const words =
    kind === 'reply' ? ['ctx', 'reply', entry] : ['ctx', 'flag', entry, kind === 'unflagged' ? 'none' : kind];
  if (stance !== undefined) words.push(`--${stance}`);
  if (text.startsWith('-')) words.push('--');
  if (text !== '') words.push(text);
  return escapeInvisible(words.map(shellQuote).join(' '));
}

export function describeLostNotes(notes: readonly KeptNote[]): string[] {
  if (notes.length === 0) return [];
  const count = pluralize(notes.length, 'note');
  const heading = `The hub has lost ${count} of yours, and can't tell whether someone has erased any. To send one again, run:`;
  return [heading, ...notes.map((note) => `  ${formatResendCommand(note)}`)];
}
