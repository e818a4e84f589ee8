/**
 * Splits an entry's text into its heading, its ID comment and its body, so that `entry-document.ts` can put an edited
 * title and body back in their places. Texts have LF line endings.
 */

import type { HeadingBlock, MarkdownBlock } from '../../base/blocks';
import { HubError } from '../../base/errors';
import { findHeadingId, findIdLine, renderIdComment } from '../../model/context-files/comments';
import { removeHeadingDate } from '../../model/context-files/entry-headings';
import { buildOutline, getHeadingText } from '../../model/context-files/outline';
import { normalizeContent } from '../../model/entry/entry';

export interface EntryParts {
  readonly heading: HeadingBlock;
  /** The heading's marker and date. */
  readonly prefix: string;
  /** As it is written in the heading. */
  readonly title: string;
  /** From the title to the end of the heading, or of the ID comment below it. */
  readonly suffix: string;
  readonly id?: string | undefined;
  /** The line breaks above the body. */
  readonly gap: string;
  readonly body: string;
}

export const joinParagraphs = (...paragraphs: readonly string[]): string => paragraphs.filter(Boolean).join('\n\n');

/** Finds the heading's title and the ID comment that belongs to it, and where both end. */
export function readHead(text: string, heading: HeadingBlock, blocks: readonly MarkdownBlock[]) {
  const { id, span = { start: heading.textEnd, end: heading.end } } = findHeadingId(text, heading, blocks) ?? {};
  const title = getHeadingText(text, heading).slice(0, span.start - heading.textStart);
  return { title: title.trimEnd(), id, end: Math.max(heading.end, span.end) };
}

/**
 * @param text a decision or learning as it is in its file
 * @throws HubError `invalid` if it doesn't start with a heading
 */
export function splitEntry(text: string): EntryParts {
  const { blocks, headings } = buildOutline(text);
  const [heading] = headings;
  if (heading === undefined || heading !== blocks[0]) throw new HubError('invalid', 'The entry has no heading.');

  const head = readHead(text, heading, blocks);
  const title = removeHeadingDate(head.title);
  const titleEnd = heading.textStart + head.title.length;
  const rest = text.slice(head.end);
  const body = normalizeContent(rest);
  const gap = body === '' ? '\n\n' : rest.slice(0, rest.trimEnd().length - body.length);
  const prefix = text.slice(0, titleEnd - title.length);
  const parts = { heading, prefix, title, suffix: text.slice(titleEnd, head.end), id: head.id, gap, body };

  const lowerId = head.id === undefined ? findIdLine(text, blocks) : undefined;
  if (lowerId === undefined) return parts;

  // An ID comment further down has no place in the edited text, so an edit moves it below the heading.
  const above = normalizeContent(text.slice(head.end, lowerId.span.start));
  const below = normalizeContent(text.slice(lowerId.span.end));
  const suffix = `${parts.suffix}\n\n${renderIdComment(lowerId.id)}`;
  return { ...parts, suffix, id: lowerId.id, body: joinParagraphs(above, below) };
}
