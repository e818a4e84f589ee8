/**
 * Fits ordinary Markdown below an entry's heading, so that none of it ends the entry.
 *
 * For example, a `## Rollout` in a new decision's text would end that decision, so it becomes `### Rollout`.
 */

import { findLineSpans, type HeadingBlock } from '../../base/blocks';
import { HubError } from '../../base/errors';
import { renderField } from '../fields/labels';
import { getField } from '../fields/parse';
import { findHeadingId, renderIdComment } from './comments';
import { findContentEnd, isSeparator } from './entry-bounds';
import { hasBracketedDate } from './entry-headings';
import { applySplices } from './insert';
import { findLinkDefinitions } from './link-definitions';
import type { EntryInput, Splice } from './model';
import { buildOutline, getHeadingText, isInside, type Outline } from './outline';
import { hasHeadingEntries } from './parse';
import { escapeTitle } from './render';
import { separateStatus } from './separate-status';

/** The level of the headings that ctx gives to entries. */
const ENTRY_LEVEL = 2;
const MAX_LEVEL = 6;

/** Whether Markdown's underlined heading is meant as text with a rule below it, such as a sentence or a field. */
function isTextAboveRule(text: string, heading: HeadingBlock): boolean {
  if (!heading.isSetext) return false;
  const title = getHeadingText(text, heading);
  const hasSeveralLines = /[\r\n]/.test(title);
  return hasSeveralLines || (heading.level === 2 && /^[*[]|[.!?]$/.test(title.trimEnd()));
}

/** Lists the top-level headings, both those with `#` and the underlined ones. */
export const listHeadings = (text: string, { blocks }: Outline): HeadingBlock[] =>
  blocks.filter(
    (block): block is HeadingBlock => block.kind === 'heading' && block.depth === 0 && !isTextAboveRule(text, block),
  );

function setLevel(text: string, heading: HeadingBlock, level: number): Splice {
  const { start, end, isSetext } = heading;
  const marker = '#'.repeat(Math.min(level, MAX_LEVEL));
  if (!isSetext) return { span: { start, end: start + heading.level }, text: marker };
  return { span: { start, end }, text: `${marker} ${escapeTitle(getHeadingText(text, heading).trimEnd())}` };
}

/** Rejects a heading with an ID, which is an entry that was pasted in, and not a section. */
function assertNoEntry(text: string, headings: readonly HeadingBlock[], { blocks }: Outline): void {
  const advice = 'Give each entry a text of its own, or remove that comment to make it a section of this one.';
  for (const heading of headings) {
    const id = findHeadingId(text, heading, blocks)?.id;
    if (id !== undefined)
      throw new HubError('invalid', `The text contains another entry, with ${renderIdComment(id)}. ${advice}`);
  }
}

/**
 * Moves all headings by the same distance, if one of them would end the entry. Those in quotes and lists can't, and
 * stay. Neither can underlined ones, but they move with the others to keep their rank.
 * @param entryLevel the level of the heading above the text
 * @throws HubError `invalid` if the text contains another entry
 */
export function moveHeadingsDown(text: string, entryLevel: number): string {
  const outline = buildOutline(text);
  // A dated `##` heading starts an entry even below a `#` heading.
  const endsEntry = (heading: HeadingBlock, level: number): boolean =>
    level <= entryLevel || (level === ENTRY_LEVEL && hasBracketedDate(getHeadingText(text, heading)));
  const endingHeadings = outline.headings.filter((heading) => endsEntry(heading, heading.level));
  if (endingHeadings.length === 0) return text;

  assertNoEntry(text, endingHeadings, outline);
  const headings = listHeadings(text, outline);
  let distance = 1;
  while (headings.some((heading) => endsEntry(heading, heading.level + distance))) distance++;
  const splices = headings.map((heading) => setLevel(text, heading, heading.level + distance));
  return applySplices(text, splices);
}

/**
 * Removes each `---` below the last visible text, because it would cut off the comments and link definitions that
 * follow it.
 */
function removeClosingRules(text: string): string {
  const { blocks, opaqueBlocks } = buildOutline(text);
  const comments = opaqueBlocks.filter((block) => block.kind === 'html' && block.isComment && block.depth === 0);
  const hiddenSpans = [...comments, ...findLinkDefinitions(text, blocks)].sort((a, b) => a.start - b.start);
  const visibleEnd = findContentEnd(text, 0, text.length, hiddenSpans);

  const rules = [...findLineSpans(text, visibleEnd)].filter(
    ([start, end]) =>
      (start === 0 || text[start - 1] === '\n') &&
      isSeparator(text.slice(start, end)) &&
      !isInside(start, opaqueBlocks),
  );
  const splices = rules.map(([start, end]) => {
    const isBetweenBlankLines = text.startsWith('\n\n', end) && (start === 0 || text.endsWith('\n\n', start));
    return { span: { start, end: isBetweenBlankLines ? end + 2 : end }, text: '' };
  });
  return applySplices(text, splices).trimEnd();
}

/**
 * Returns a body that stays whole below an entry's heading.
 * @param body has LF line endings
 * @param entryLevel the level of the heading above it
 * @throws HubError `invalid` if it contains another entry
 */
export const nestBody = (body: string, entryLevel = ENTRY_LEVEL): string =>
  removeClosingRules(moveHeadingsDown(body, entryLevel));

/**
 * Nests the body and the fields of a cleaned decision or learning. A list item's text is nested by its indentation.
 * @throws HubError `invalid` if it contains another entry
 */
export function nestInput(input: EntryInput): EntryInput {
  if (!hasHeadingEntries(input.type)) return input;
  const fields = Object.fromEntries(Object.entries(input.fields).map(([name, value]) => [name, nestBody(value)]));
  const body = separateStatus(nestBody(input.body ?? ''));
  const { status = '', ...otherFields } = fields;
  const field = renderField('status', status);

  // Fields follow the body. If the status would be read there as that of an option, it goes above the body.
  const isTakenForOption = status !== '' && getField(`Title\n\n${body}\n\n${field}`, 'status') === undefined;
  if (isTakenForOption && body !== '')
    return { ...input, body: separateStatus(`${field}\n\n${body}`), fields: otherFields };
  return { ...input, body: body === '' ? undefined : body, fields };
}
