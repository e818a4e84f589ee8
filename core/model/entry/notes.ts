/** The notes of an entry, which are its flags, their answers and its replies, and their wording on every surface. */

import { MAX_REASON_LENGTH, MAX_REPLY_LENGTH } from '../../base/limits';
import { pluralize } from '../../base/units';
import { type FlagChange, getPersonName, type ReplyFormat, type Stance } from './entry';
import { listTallyCounts, type Tally } from './tally';
import { escapeInvisible, escapeLine, toSafeName } from './untrusted-text';

export type NoteKind = FlagChange | 'reply';

export interface Note {
  /** The position of its mark in the log. 0 for a flag that an earlier version cached, until the next sync. */
  readonly sequence: number;
  readonly kind: NoteKind;
  readonly client: string;
  /** When a hub first received it (RFC 3339). Empty if `sequence` is 0. */
  readonly at: string;
  /** Set if it came back after a restore or with an import. Then only `at` says where it belongs. */
  readonly isResent?: true | undefined;
  /** Untrusted text. Empty if there is none, or it was erased. */
  readonly text: string;
  /** Absent for plain text. Only a reply can have a format. */
  readonly format?: ReplyFormat | undefined;
  /** Only a reply can have one. Its text may then be empty. */
  readonly stance?: Stance | undefined;
  /** Whether it is a flag that nothing has answered yet. */
  readonly isOpen: boolean;
}

export type ReplyText = Pick<Note, 'text' | 'format'>;

export interface EntryNotes {
  /** The newest notes, oldest first. */
  readonly notes: readonly Note[];
  /** The number of earlier notes. */
  readonly omitted: number;
}

/** An entry's newest notes of every kind, and its open flags however old they are. */
export interface Conversation extends EntryNotes {
  /** The newest flags and answers, however many replies have followed them. */
  readonly flagNotes: EntryNotes;
  readonly replies: EntryNotes;
}

const NO_NOTES: EntryNotes = { notes: [], omitted: 0 };
export const NO_CONVERSATION: Conversation = { ...NO_NOTES, flagNotes: NO_NOTES, replies: NO_NOTES };

export const MAX_SHOWN_NOTES = 20;

/** Where a note or a version is in its conversation. */
export type Place = Pick<Note, 'sequence' | 'at' | 'isResent'>;

/** The log's order decides wherever it can, because the clocks of a hub's nodes may differ. */
export function isBefore(a: Place, b: Place): boolean {
  const isOrderedByTime = (a.isResent === true || b.isResent === true) && a.at !== b.at;
  return isOrderedByTime ? a.at < b.at : a.sequence < b.sequence;
}

/** Sorts notes into the order in which they were written. */
export const sortNotes = <N extends Place>(notes: readonly N[]): N[] =>
  notes.toSorted((a, b) => (isBefore(a, b) ? -1 : 1));

export const keepNewestNotes = (notes: readonly Note[], limit = MAX_SHOWN_NOTES): EntryNotes => ({
  notes: notes.slice(-limit),
  omitted: Math.max(0, notes.length - limit),
});

/**
 * @param flagNotes all flags and answers, oldest first
 * @param replies at least the newest `limit` replies
 */
export function buildConversation(flagNotes: readonly Note[], replies: EntryNotes, limit: number): Conversation {
  const allNotes = sortNotes([...flagNotes, ...replies.notes]);
  const newestNotes = new Set(allNotes.slice(-limit));
  const openFlags = new Set(flagNotes.filter(({ isOpen }) => isOpen).slice(-limit));
  const notes = allNotes.filter((note) => newestNotes.has(note) || openFlags.has(note));
  const omitted = allNotes.length + replies.omitted - notes.length;
  return { notes, omitted, flagNotes: keepNewestNotes(flagNotes, limit), replies };
}

export const isNoteBy = (note: Pick<Note, 'client'>, client: string): boolean =>
  getPersonName(note.client) === getPersonName(client);

/** Returns a reply's own words. A line can't be empty, so one without any has its stance as its content. */
export const getReplyText = (content: string, stance: Stance | undefined): string =>
  content === stance ? '' : content;

/** Whether a note is the user's own, and says something that the hub can find. */
export const canErase = (note: Note, client: string): boolean =>
  note.sequence !== 0 && (note.text !== '' || note.stance !== undefined) && isNoteBy(note, client);

/** @returns undefined if the reply isn't too long */
export const describeLongReply = ({ length }: string): string | undefined =>
  length > MAX_REPLY_LENGTH ? `The reply has ${length} characters, and the limit is ${MAX_REPLY_LENGTH}.` : undefined;

export const READER_CANNOT_REPLY = 'Your role is reader, so you can’t reply. A hub operator can make you a writer.';

interface MentionedName {
  readonly name: string;
  readonly isTeam?: true | undefined;
}

/** Returns `you`, or the user's team, such as `@shop`. */
export const formatMentioned = ({ name, isTeam }: MentionedName): string => (isTeam ? `@${toSafeName(name)}` : 'you');

/** Says who has mentioned the user. The result has no untrusted text. */
export const describeMention = (mention: Pick<Note, 'client'> & MentionedName): string =>
  `${toSafeName(getPersonName(mention.client)) || 'Someone'} mentioned ${formatMentioned(mention)}`;

/** Returns what users call a note. */
export function getNoteNoun({ kind }: Pick<Note, 'kind'>): 'flag' | 'answer' | 'reply' {
  if (kind === 'reply') return 'reply';
  return kind === 'unflagged' ? 'answer' : 'flag';
}

export function getNotesHeading(notes: readonly Pick<Note, 'kind'>[]): string {
  const replyCount = notes.filter(({ kind }) => kind === 'reply').length;
  if (replyCount === 0) return 'Flags and answers';
  return replyCount === notes.length ? 'Replies' : 'Replies and flags';
}

export const describeReplyCount = (count: number): string => pluralize(count, 'reply', 'replies');

interface RepliedFields {
  readonly reply_count?: number | undefined;
  readonly tally?: Tally | undefined;
}

/** Returns the labels that count an entry's agreements, objections and replies, unless it has none. */
export const listReplyCount = ({ reply_count: count, tally }: RepliedFields): string[] =>
  count === undefined ? [] : [...listTallyCounts(tally), describeReplyCount(count)];

const STANCE_VERBS: Readonly<Record<Stance, string>> = {
  agree: 'agreed',
  object: 'objected',
  done: 'marked this done',
  reopen: 'reopened this',
};

/** Says who did what. The result has no untrusted text. */
export function describeNote({
  kind,
  client,
  text,
  stance,
}: Pick<Note, 'kind' | 'client' | 'text' | 'stance'>): string {
  const writer = toSafeName(getPersonName(client));
  if (kind === 'reply') return `${writer} ${stance === undefined ? 'replied' : STANCE_VERBS[stance]}`;
  if (kind !== 'unflagged') return `${writer} marked this ${kind}`;
  return text === '' ? `${writer} cleared the flag` : `${writer} answered`;
}

/** Returns a note's text as one line, so that it can't imitate another note. Only a reply can be too long for that. */
export function formatNoteText(text: string): string {
  const line = text.trim().replaceAll(/\s+/g, ' ');
  return escapeLine(line.length > MAX_REASON_LENGTH ? `${line.slice(0, MAX_REASON_LENGTH).toWellFormed()}…` : line);
}

export const getNoteDay = ({ at }: Pick<Note, 'at'>): string => /^\d{4}-\d\d-\d\d/.exec(at)?.[0] ?? '';

export const formatUndatedNote = (note: Note): string =>
  note.text === '' ? describeNote(note) : `${describeNote(note)}: ${formatNoteText(note.text)}`;

/** Formats a whole note for a pipe. The lines of a reply are indented, so that none can imitate another note. */
export function formatNote(note: Note): string {
  if (note.sequence === 0) return formatUndatedNote(note);
  const time = /^(\d{4}-\d\d-\d\d)T(\d\d:\d\d)/.exec(note.at);
  const start = `Note ${note.sequence}  ${time === null ? '' : `${time[1]} ${time[2]} UTC`}`;
  if (note.kind !== 'reply' || note.text === '') return `${start}  ${formatUndatedNote(note)}`;

  const text = escapeInvisible(note.text);
  const shownText = text.includes('\n') ? `\n${text.replaceAll(/^(?=.)/gm, '    ')}` : ` ${text}`;
  return `${start}  ${describeNote(note)}:${shownText}`;
}

export const describeOmittedNotes = (count: number): string =>
  `${pluralize(count, 'earlier note is', 'earlier notes are')} not shown.`;
