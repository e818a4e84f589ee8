/** Shortens a note or a mention to the plain text that feeds, search results and notifications show of it. */

import { findFencedCode, startsWithFence } from '../../base/code-fence';
import { removeColorCodes } from '../../base/color-codes';
import { findMentioningParagraph, findMentionOffset } from '../../model/entry/mention-questions';
import { describeNote, type Note, type ReplyText } from '../../model/entry/notes';
import { CALLOUT_MARKER, findQuotations } from '../../model/entry/quotations';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { blankSpans } from '../../model/fields/literal-text';
import { splitSentences, toPlainLine, toPlainText } from '../../model/fields/plain';
import { type Mention, quoteMention } from '../../model/lifecycle/audience';

/** How much Markdown before a mention is converted. The conversion reads only the start of a long text. */
const MAX_LEAD_LENGTH = 2_000;

/** Returns a reply's Markdown without its quotations, unless it has nothing else. */
function getOwnMarkdown(text: string): string {
  const markdown = removeColorCodes(text);
  const ownMarkdown = blankSpans(markdown, findQuotations(markdown));
  return ownMarkdown.trim() === '' ? markdown : ownMarkdown.replace(CALLOUT_MARKER, '');
}

/** Returns what a note's writer has said, as plain text. */
export const toOwnWords = ({ text, format }: ReplyText): string =>
  format === 'markdown' ? toPlainText(getOwnMarkdown(text)) : removeColorCodes(text);

/** @returns one escaped line */
export const previewNote = (note: ReplyText, maxLength?: number): string => toSingleLine(toOwnWords(note), maxLength);

/** Keeps the indentation, which shows how a list is nested. */
function toIndentedPlainLine(line: string): string {
  const plainLine = toPlainLine(line);
  return plainLine === '' ? '' : line.slice(0, line.length - line.trimStart().length) + plainLine;
}

const toPlainLines = (markdown: string): string => markdown.split('\n').map(toIndentedPlainLine).join('\n');

/** Like {@link toOwnWords}, but keeps the lines, and code as it is. */
export function listPreviewLines({ text, format }: ReplyText): string[] {
  if (format !== 'markdown') return removeColorCodes(text).split('\n');

  const markdown = getOwnMarkdown(text);
  let plainText = '';
  let offset = 0;
  for (const { start, end } of findFencedCode(markdown)) {
    const codeLines = markdown.slice(start, end).split('\n').slice(1);
    if (startsWithFence(codeLines.at(-1)?.trimStart() ?? '')) codeLines.pop();
    plainText += toPlainLines(markdown.slice(offset, start)) + codeLines.join('\n');
    offset = end;
  }
  plainText += toPlainLines(markdown.slice(offset));
  return plainText
    .replaceAll(/\n{3,}/g, '\n\n')
    .replace(/^\n+/, '')
    .trimEnd()
    .split('\n');
}

/** Shortens a line, so that it keeps the mention and as much of its sentence as fits. */
function cutAroundMention(line: string, name: string, maxLength: number): string {
  const offset = findMentionOffset(line, name);
  if (line.length <= maxLength || offset === undefined) return toSingleLine(line, maxLength);

  // The question follows the mention at least as often as it precedes it.
  const lead = line.slice(Math.max(0, offset - maxLength / 2), offset);
  if (lead.length === offset) return toSingleLine(line, maxLength);
  const sentences = splitSentences(`${lead}@`);
  const shownLead = sentences.length > 1 ? sentences.slice(1).join(' ').slice(0, -1) : lead.replace(/^\S*\s/, '');
  return `…${toSingleLine(shownLead + line.slice(offset), maxLength - 1)}`;
}

/**
 * Shows the question that comes with a mention, as one escaped line.
 * @returns undefined for a mention in the entry's title
 */
export function previewMention(
  mention: Mention,
  entry: { readonly content: string },
  maxLength = 300,
): string | undefined {
  const { name, note } = mention;
  if (note !== undefined) {
    const words = toOwnWords(note).replaceAll(/\s+/g, ' ');
    if (words.length <= maxLength || note.format !== 'markdown') return cutAroundMention(words, name, maxLength);
  }

  const paragraph = note === undefined ? quoteMention(mention, entry) : findMentioningParagraph(note.text, name);
  if (paragraph === undefined) return note && previewNote(note, maxLength);
  const start = Math.max(0, (findMentionOffset(paragraph, name) ?? 0) - MAX_LEAD_LENGTH);
  // A paragraph has no quotation, though its later lines start with `>` if it is in a callout.
  const markdown = removeColorCodes(paragraph.slice(start)).replace(CALLOUT_MARKER, '');
  return cutAroundMention(toPlainText(markdown), name, maxLength);
}

/** Says who did what, with the start of their text if they wrote one. */
export const summarizeNote = (note: Note, maxLength: number): string =>
  note.text === '' ? describeNote(note) : `${describeNote(note)}: ${previewNote(note, maxLength)}`;
