/** Formats an entry's replies for a model. Each has its own fence, below a heading that has no untrusted text. */

import { countFitting } from '../../base/count-fitting';
import { pluralize } from '../../base/units';
import { utf8Length } from '../../model/entry/entry';
import { describeNote, type EntryNotes, getNoteDay, type Note } from '../../model/entry/notes';
import { renderFencedEntry } from '../../model/entry/untrusted-text';

/** Room for a reply's heading, fence and note of truncation, and for the count of earlier replies. */
const MARGIN_BYTES = 300;

/** The extra `#` puts the heading one level below the entry's. */
function renderReply(reply: Note, name: string, maxBytes: number): string {
  const heading = `Note ${reply.sequence} · ${describeNote(reply)} · ${getNoteDay(reply)}`;
  return reply.text === '' ? `### ${heading}\n\n` : `#${renderFencedEntry(heading, reply.text, name, maxBytes)}`;
}

/**
 * Formats the newest replies that fit, oldest first. The newest one is always there, although it may be cut.
 * @param name the entry's ID
 */
export function formatReplies({ notes, omitted }: EntryNotes, name: string, maxBytes: number): string {
  if (notes.length === 0) return '';
  const textBytes = Math.max(0, maxBytes - MARGIN_BYTES);
  const texts = notes.toReversed().map((reply) => renderReply(reply, name, textBytes));
  const shownTexts = texts.slice(0, Math.max(1, countFitting(texts, utf8Length, textBytes))).reverse();

  const omittedCount = omitted + notes.length - shownTexts.length;
  const hint = `${pluralize(omittedCount, 'earlier reply', 'earlier replies')}: \`ctx show ${name} --all-notes\`\n\n`;
  return (omittedCount === 0 ? '' : hint) + shownTexts.join('');
}
