/** Renders an entry's replies, flags and answers, for its page and its card. Does not import `vscode`. */

import {
  describeNote,
  describeOmittedNotes,
  type EntryNotes,
  formatNoteText,
  getNoteNoun,
  getNotesHeading,
  isNoteBy,
  type Note,
} from '../../core/model/entry/notes';
import { escapeHtml } from '../../core/reading/page/print-html';
import { type SelectedEntry, toSelectedEntry } from './entry-actions';
import { toCommandHref } from './page-html';
import { formatDay } from './page-sections';

export const CONVERSATION_COMMANDS = {
  reply: 'ctxHub.feed.reply',
  erase: 'ctxHub.feed.eraseNote',
  showAll: 'ctxHub.feed.showAllNotes',
} as const;

export const CONVERSATION_ID = 'conversation';

/** How many unread replies a card shows. Its page has the others. */
const MAX_CARD_REPLIES = 5;

/** Whether a note is the user's own, and has a text that the hub can find. */
export const canErase = (note: Note, client: string): boolean =>
  note.sequence !== 0 && note.text !== '' && isNoteBy(note, client);

/** @param actions HTML to show after the date */
function renderNote(note: Note, actions = ''): string {
  const day = note.at === '' ? '' : ` · ${formatDay(note.at)}`;
  const heading = `<p class="muted"><strong>${escapeHtml(describeNote(note))}</strong>${day}${actions}</p>`;
  const text = note.text === '' ? '' : `<p dir="auto">${escapeHtml(formatNoteText(note.text))}</p>`;
  return `<div class="remark${note.isOpen ? ' open-flag' : ''}">${heading}${text}</div>`;
}

export function renderUnreadReplies(replies: readonly Note[]): string {
  const shown = replies.slice(-MAX_CARD_REPLIES);
  const omitted = replies.length - shown.length;
  const notice =
    omitted === 0 ? '' : `<p class="muted">${describeOmittedNotes(omitted)} Open the entry to read all.</p>`;
  return `<div class="conversation">${notice}${shown.map((reply) => renderNote(reply)).join('')}</div>`;
}

/**
 * @param client the user's, whose own notes can be erased
 * @returns an empty string if there are only open flags that the user can't erase, which the banner has already
 */
export function renderConversation({ notes, omitted }: EntryNotes, selected: SelectedEntry, client: string): string {
  if (omitted === 0 && notes.every((note) => note.isOpen && !canErase(note, client))) return '';
  const entry = toSelectedEntry(selected);

  const parts = [`<h2 id="${CONVERSATION_ID}">${getNotesHeading(notes)}</h2>`];
  if (omitted > 0) {
    const link = `<a href="${toCommandHref(CONVERSATION_COMMANDS.showAll)}">Show All</a>`;
    parts.push(`<p class="muted">${describeOmittedNotes(omitted)} ${link}</p>`);
  }
  for (const note of notes) {
    const eraseLink = canErase(note, client) ? ` · ${renderEraseLink(entry, note)}` : '';
    parts.push(renderNote(note, eraseLink));
  }
  parts.push(`<p><a href="${toCommandHref(CONVERSATION_COMMANDS.reply, entry)}">Write a reply…</a></p>`);
  return `<section class="conversation">${parts.join('\n')}</section>`;
}

function renderEraseLink(entry: SelectedEntry, note: Note): string {
  const href = toCommandHref(CONVERSATION_COMMANDS.erase, entry, note.sequence);
  return `<a href="${href}" aria-label="Erase your ${getNoteNoun(note)}">Erase…</a>`;
}
