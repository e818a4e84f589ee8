/** Finds comments in Markdown, including entry ID comments. Runs in linear time. */

import { type HeadingBlock, type MarkdownBlock, scanBlocks } from '../../base/blocks';
import { blankLooseFence } from '../../base/code-fence';
import { findCodeSpans } from '../fields/code-spans';
import type { Span } from '../fields/fields';
import { findFirstIndexFrom, getHeadingText, isInside } from './outline';

/** Finds the code blocks, and the code spans in paragraphs and headings. */
export function findCodeRanges(text: string): readonly Span[] {
  const ranges: Span[] = [];
  for (const block of scanBlocks(text)) {
    if (block.kind === 'code') ranges.push(block);
    if (block.kind !== 'paragraph' && block.kind !== 'heading') continue;

    for (const { start, end } of findCodeSpans(text.slice(block.start, block.end)))
      ranges.push({ start: block.start + start, end: block.start + end });
  }
  return ranges;
}

/**
 * Removes comments. An unclosed comment is treated as text.
 * @param preserveCode whether to preserve comments inside code
 */
export function removeHtmlComments(
  text: string,
  preserveCode = false,
): { readonly text: string; readonly comments: readonly string[] } {
  if (!text.includes('<!--')) return { text, comments: [] };

  const codeRanges = preserveCode ? findCodeRanges(text) : [];
  const comments: string[] = [];
  let output = '';
  let copiedOffset = 0;
  for (
    let commentStart = text.indexOf('<!--');
    commentStart !== -1;
    commentStart = text.indexOf('<!--', Math.max(commentStart + 1, copiedOffset))
  ) {
    if (isInside(commentStart, codeRanges)) continue;
    // The end marker may overlap the start marker, as in `<!-->`.
    const commentEnd = text.indexOf('-->', commentStart + '<!'.length);
    if (commentEnd === -1) break;

    output += text.slice(copiedOffset, commentStart);
    copiedOffset = commentEnd + '-->'.length;
    comments.push(text.slice(commentStart, copiedOffset));
  }
  return { text: output + text.slice(copiedOffset), comments };
}

/** Matches the start of an HTML or MDX comment, or all of a link definition that serves as one: `[//]: # (…)`. */
const DOCUMENT_COMMENT =
  /(?<!\\)(?:<!(?=--)|\{\/\*)|^ {0,3}\[(?:\/{1,3}|_|comment|todo)\]:[ \t]*(?:#|<>)[ \t]+["'(].*/gim;

const END_MARKERS: Readonly<Record<string, string>> = { '<!': '-->', '{/*': '*/}' };

/** Removes every kind of comment outside code, also below a fence that is never closed. An unclosed comment is text. */
export function removeDocumentComments(text: string, isMdx: boolean, replacement = ''): string {
  const starts = [...text.matchAll(DOCUMENT_COMMENT)].filter(([start]) => isMdx || start !== '{/*');
  return removeComments(text, starts, (start) => END_MARKERS[start] ?? '', replacement);
}

/** Marks where a comment was. No entry may contain this character. */
const GAP = '\0';

/** Closes the gaps in a line, and keeps its indentation. */
function closeGaps(line: string): string {
  const [first = '', ...others] = line.split(GAP);
  let result = first;
  for (const part of others) result += result === '' || result.endsWith(' ') ? part.trimStart() : part;
  return others.at(-1)?.trim() === '' ? result.trimEnd() : result;
}

/**
 * Removes an entry's comments, and the spaces and blank lines that were only there for them, so that adding a comment
 * isn't an edit. Hubs store hashes of the result, so it must never change.
 */
export function removeEntryComments(content: string): string {
  const marked = removeDocumentComments(content, false, GAP);
  if (marked === content) return content;

  const lines: string[] = [];
  let followsComment = false;
  for (const markedLine of marked.split('\n')) {
    const hasComment = markedLine.includes(GAP);
    const line = hasComment ? closeGaps(markedLine) : markedLine;
    const isExtraBlank = line === '' && (hasComment || followsComment) && (lines.at(-1) ?? '') === '';
    if (!isExtraBlank) lines.push(line);
    followsComment = line === '' && (hasComment || followsComment);
  }
  return lines.join('\n').trimEnd();
}

/**
 * Removes the comments that begin at these matches, unless they are in code.
 * @param getEnd returns the marker that ends a comment, or an empty string if the match is the whole comment
 */
export function removeComments(
  text: string,
  starts: readonly RegExpExecArray[],
  getEnd: (start: string) => string,
  replacement = '',
): string {
  if (starts.length === 0) return text;

  const codeRanges = findCodeRanges(blankLooseFence(text));
  // Where each end marker was last found, or -1 if there are no more. Searching again each time would be quadratic.
  const nextEnds = new Map<string, number>();
  let output = '';
  let copiedOffset = 0;
  for (const [position, { 0: start, index }] of starts.entries()) {
    if (index < copiedOffset || isInside(index + start.length - 1, codeRanges)) continue;

    const end = getEnd(start);
    let endIndex = nextEnds.get(end) ?? 0;
    if (endIndex !== -1 && endIndex < index + start.length) endIndex = text.indexOf(end, index + start.length);
    nextEnds.set(end, endIndex);
    if (endIndex === -1) continue;

    // In "Start a comment with <!--", the marker is only mentioned. The end that was found then belongs to the next
    // comment, or is an arrow in a diagram, and removing everything up to it would remove visible text.
    const nextStart = Math.min(endIndex, starts[position + 1]?.index ?? Infinity);
    const isEndDoubtful = nextStart < endIndex || isInside(endIndex, codeRanges);
    const followsWord = /\w[ "'(]+$/.test(text.slice(Math.max(0, index - 3), index));
    const isMention = isEndDoubtful && followsWord && text.slice(index, nextStart).includes('\n\n');
    if (!isMention) {
      output += text.slice(copiedOffset, index) + replacement;
      copiedOffset = endIndex + end.length;
    }
  }
  return output + text.slice(copiedOffset);
}

/**
 * Matches an ID comment at the end of a line, either alone or after whitespace. Requiring the end of the line ensures
 * that the comment isn't inside a code span.
 */
const ID_COMMENT =
  /(?:^|(?<![ \t\u00A0])[ \t\u00A0]+)<!--[ \u00A0]ctx:id=([A-Za-z0-9._:-]{1,128})[ \u00A0]-->[ \t\u00A0]*$/;

export const ID_PREFIX = 'ctx:id=';

export const renderIdComment = (id: string): string => `<!-- ${ID_PREFIX}${id} -->`;

export interface IdComment {
  readonly id: string;
  /** The comment and the whitespace before it. */
  readonly span: Span;
}

/**
 * Reads the `<!-- ctx:id=… -->` at the end of a line.
 * @param offset where the line starts in its file
 */
export function parseIdComment(line: string, offset = 0): IdComment | undefined {
  const match = line.includes(ID_PREFIX) ? ID_COMMENT.exec(line) : null;
  if (match === null) return undefined;
  return { id: match[1] ?? '', span: { start: offset + match.index, end: offset + line.length } };
}

/** Finds the first ID comment that is a block of its own. */
export function findIdLine(text: string, blocks: readonly MarkdownBlock[]): IdComment | undefined {
  for (const { kind, depth, start, end } of blocks) {
    const idComment = kind === 'html' && depth === 0 ? parseIdComment(text.slice(start, end), start) : undefined;
    if (idComment?.span.start === start) return idComment;
  }
  return undefined;
}

/** Finds the ID comment at the end of a heading, or directly below it. */
export function findHeadingId(
  text: string,
  heading: HeadingBlock,
  blocks: readonly MarkdownBlock[],
): IdComment | undefined {
  const index = findFirstIndexFrom(blocks, heading.end);
  return (
    parseIdComment(getHeadingText(text, heading), heading.textStart) ?? findIdLine(text, blocks.slice(index, index + 1))
  );
}
