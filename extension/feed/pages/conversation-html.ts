/** Renders an entry's replies, flags and answers, for its page and its card. Does not import `vscode`. */

import {
  describeNote,
  describeOmittedNotes,
  type EntryNotes,
  getNoteNoun,
  getNotesHeading,
  isNoteBy,
  type Note,
} from '../../../core/model/entry/notes';
import { buildNoteText } from '../../../core/reading/page/build-note';
import type { TextLinks } from '../../../core/reading/page/links';
import { escapeHtml, printHtml } from '../../../core/reading/page/print-html';
import type { CodeBlock } from '../../../core/reading/page/tree';
import { REPLY_BOX_ID } from '../../webview/page-messages';
import { type SelectedEntry, toSelectedEntry } from '../entries/entry-actions';
import { toCommandHref } from './page-html';

export const CONVERSATION_COMMANDS = {
  reply: 'ctxHub.feed.reply',
  erase: 'ctxHub.feed.eraseNote',
  showAll: 'ctxHub.feed.showAllNotes',
} as const;

export const CONVERSATION_ID = 'conversation';

export const getNoteId = (sequence: number): string => `note-${sequence}`;

/** How many unread replies a card shows. Its page has the others. */
const MAX_CARD_REPLIES = 5;

/** Whether a note is the user's own, and has a text that the hub can find. */
export const canErase = (note: Note, client: string): boolean =>
  note.sequence !== 0 && note.text !== '' && isNoteBy(note, client);

const TIME_FORMAT = { dateStyle: 'medium', timeStyle: 'short' } as const;

const printCode = ({ code }: CodeBlock): string => `<pre tabindex="0"><code>${escapeHtml(code)}</code></pre>`;

/** @param actions HTML to show after the time */
function renderNote(note: Note, actions = '', links?: TextLinks): string {
  const time = note.at === '' ? '' : ` · ${new Date(note.at).toLocaleString('en-US', TIME_FORMAT)}`;
  const heading = `<p class="writer muted"><strong>${escapeHtml(describeNote(note))}</strong>${time}${actions}</p>`;
  const text =
    note.text === ''
      ? ''
      : `<div class="remark-text" dir="auto">${printHtml(buildNoteText(note, links), printCode)}</div>`;
  return `<div class="remark${note.isOpen ? ' open-flag' : ''}" id="${getNoteId(note.sequence)}">${heading}${text}</div>`;
}

export function renderUnreadReplies(replies: readonly Note[]): string {
  const shown = replies.slice(-MAX_CARD_REPLIES);
  const omitted = replies.length - shown.length;
  const notice =
    omitted === 0 ? '' : `<p class="muted">${describeOmittedNotes(omitted)} Open the entry to read all.</p>`;
  return `<div class="conversation">${notice}${shown.map((reply) => renderNote(reply)).join('')}</div>`;
}

/**
 * Renders the notes, and the place for the reply box.
 * @param client the user's, whose own notes can be erased
 */
export function renderConversation(
  { notes, omitted }: EntryNotes,
  selected: SelectedEntry,
  client: string,
  links?: TextLinks,
): string {
  const entry = toSelectedEntry(selected);
  const draft = `${selected.entry.origin}/${selected.entry.first_id ?? selected.entry.id}`;
  const replyBox = `<div id="${REPLY_BOX_ID}" data-draft="${escapeHtml(draft)}"></div>`;
  // The banner has the open flags already.
  if (omitted === 0 && notes.every((note) => note.isOpen && !canErase(note, client)))
    return `<section class="conversation">${replyBox}</section>`;

  const parts = [`<h2 id="${CONVERSATION_ID}">${getNotesHeading(notes)}</h2>`];
  if (omitted > 0) {
    const link = `<a href="${toCommandHref(CONVERSATION_COMMANDS.showAll)}">Show All</a>`;
    parts.push(`<p class="muted">${describeOmittedNotes(omitted)} ${link}</p>`);
  }
  for (const note of notes) {
    const eraseLink = canErase(note, client) ? ` · ${renderEraseLink(entry, note)}` : '';
    parts.push(renderNote(note, eraseLink, links));
  }
  parts.push(replyBox);
  return `<section class="conversation">${parts.join('\n')}</section>`;
}

function renderEraseLink(entry: SelectedEntry, note: Note): string {
  const href = toCommandHref(CONVERSATION_COMMANDS.erase, entry, note.sequence);
  return `<a href="${href}" aria-label="Erase your ${getNoteNoun(note)}">Erase…</a>`;
}
