/**
 * Keeps the text below an entry's status from changing its stage. The parser takes everything up to the next field or
 * heading as the status, because a history may follow it. So a paragraph "Rejected: cron" there would retire the entry.
 */

import type { MarkdownBlock } from '../../base/blocks';
import { type Field, sharesLine } from '../fields/fields';
import { renderField, renderLabel } from '../fields/labels';
import { parseEntryText } from '../fields/parse';
import { classifyField, classifyStatusText, HISTORY_TITLE } from '../fields/status';
import { findDate } from './dates';
import { toLf } from './fields';
import { detectLineEnding } from './insert';
import { buildOutline, getHeadingText } from './outline';

/** A stand-in title, because the functions that read an entry's fields expect one above the body. */
const TITLE = 'Title\n\n';

/** Matches what comes before a line's first real word, such as `- 2027-01-15: ` or `**Update:** `. */
const LINE_PREFIX = /^\P{L}*(?:update\P{L}+)?/iu;
/** Matches the period or colon that ends a clause. */
const CLAUSE_END = /[.:](?:\s|$)/;
/** Matches a sign that a clause refers to something else: a digit, a Markdown link or the word "by". */
const REFERENCE = /\d|\]\(| by /;
const SEVERAL_WORDS = /\p{L}\P{L}+\p{L}/u;

function findStatus(text: string): Field | undefined {
  const { fields, findAll } = parseEntryText(text);
  const [paragraph] = findAll('status');
  return fields.find(({ span }) => span.start === paragraph?.span.start);
}

/** Tells "Deprecated", "Superseded by 12" and "2027-01-15: Accepted" from prose such as "Rejected: a cron job". */
function isStatusStep(line: string): boolean {
  const [clause = ''] = line.replace(LINE_PREFIX, '').split(CLAUSE_END, 1);
  const looksLikeStep = findDate(line) !== undefined || REFERENCE.test(clause) || !SEVERAL_WORDS.test(line);
  return looksLikeStep && classifyStatusText(clause) !== undefined;
}

/** Returns the offset of the first block that follows the status and its history, if there is one. */
function findTextStart(text: string, { span, valueStart }: Field, oldStatus: string): number | undefined {
  const blocks = buildOutline(text).blocks.filter(
    ({ depth, start }) => depth === 0 && valueStart < start && start < span.end,
  );

  const oldLines = new Set(oldStatus.split('\n'));
  const listLines = ({ start, end }: MarkdownBlock): string[] => text.slice(start, end).trimEnd().split('\n');
  const isHistory = (block: MarkdownBlock | undefined): boolean =>
    block !== undefined && block.kind !== 'heading' && listLines(block).some(isStatusStep);
  const continuesStatus = (block: MarkdownBlock, index: number): boolean => {
    if (block.kind === 'heading')
      return HISTORY_TITLE.test(getHeadingText(text, block)) && isHistory(blocks[index + 1]);
    const isValue = index === 0 && text.slice(valueStart, block.start).trim() === '';
    const isAttached = !text.endsWith('\n\n', block.start);
    return isValue || isAttached || oldLines.has(listLines(block)[0] ?? '') || isHistory(block);
  };

  return blocks.find((block, index) => !continuesStatus(block, index))?.start;
}

function classify(statusText: string): ReturnType<typeof classifyField> {
  const text = TITLE + statusText;
  const [field] = parseEntryText(text).fields;
  return field && classifyField(text, field);
}

/**
 * Whether the text below a status changes how it is read. The status may be edited later, so this also tries
 * "Proposed", which any other status word overrides.
 */
const mayBeMisread = (status: string, textBelow: string): boolean =>
  [status, renderField('status', 'Proposed')].some((text) => classify(`${text}\n\n${textBelow}`) !== classify(text));

const hasVisibleText = (text: string): boolean =>
  buildOutline(text).blocks.some((block) => block.kind !== 'html' || !block.isComment);

/**
 * Moves the status and its history to the end, if the text below them could be misread. Where the status can't move, a
 * `**Details**:` label ends it. In these examples, `/` separates paragraphs:
 *
 *     Use Redis. / **Status**: Accepted / Rejected: cron.
 *       -> Use Redis. / Rejected: cron. / **Status**: Accepted
 *     **Status**: Accepted / Rejected: cron.
 *       -> **Status**: Accepted / **Details**: / Rejected: cron.
 *
 * @param body the text below an entry's heading
 * @param oldBody that text before an edit. A status keeps the paragraphs that it had there.
 */
export function separateStatus(body: string, oldBody = ''): string {
  const oldStatus = findStatus(TITLE + toLf(oldBody))?.value ?? '';
  const text = TITLE + toLf(body);
  const field = findStatus(text);
  if (field === undefined || field.value === oldStatus) return body;
  const textStart = findTextStart(text, field, oldStatus);
  if (textStart === undefined) return body;

  const above = text.slice(TITLE.length, field.span.start);
  const status = text.slice(field.span.start, textStart).trimEnd();
  const below = text.slice(textStart).trimEnd();
  if (!mayBeMisread(status, text.slice(textStart, field.span.end))) return body;

  const movedBody = `${above}${below}\n\n${status}`;
  const movedStatusStart = TITLE.length + movedBody.length - status.length;
  // The status can't move if nothing is above it, because a first line such as "Rejected" would then be read as a
  // notice. And the parser must find it in its new place, and not another status in the text that is now above it.
  const canMove =
    !sharesLine(field) && hasVisibleText(above) && findStatus(TITLE + movedBody)?.span.start === movedStatusStart;
  const newBody = canMove ? movedBody : `${above}${status}\n\n${renderLabel('details')}\n\n${below}`;
  return newBody.replaceAll('\n', detectLineEnding(body));
}
