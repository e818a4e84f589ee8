/**
 * Parses a `.context` file into entries and sections, with offsets. Never fails: unrecognized content is ignored.
 *
 * Decisions and learnings are "heading entries", which start with `## [date] Title`. Conventions and tasks are "item
 * entries", which are top-level list items. A "span" is a range of offsets in the file's text.
 */

import {
  type MarkdownBlock,
  type HeadingBlock,
  type ItemBlock,
  findLineSpans,
  type OpaqueBlock,
} from '../../base/blocks';
import { type EntryType, normalizeContent } from '../entry/entry';
import { getTypeInfo } from '../entry/entry-types';
import { findFields, type Span } from '../fields/fields';
import { STATUS_MARKER } from '../fields/markers';
import { removeReferenceTitles } from '../fields/reference-titles';
import { findIdLine, parseIdComment, type IdComment, removeEntryComments } from './comments';
import { findConflicts } from './conflict-markers';
import {
  type EntryBounds,
  type EntryExtent,
  findCommentedOutItems,
  findContentEnd,
  findEntryBounds,
  findHeadingExtent,
  subtractBlocks,
} from './entry-bounds';
import { type EntryHeading, findEntryHeadings, isEntryDate } from './entry-headings';
import { toLf } from './fields';
import { findLinkDefinitions, type LinkDefinition } from './link-definitions';
import type { ContextDocument, ContextEntry, TaskState } from './model';
import {
  getHeadingText,
  isIndexSection,
  isInside,
  type Outline,
  buildOutline,
  buildSections,
  filterWithinSpan,
} from './outline';
import { separateTags, type TextWithTags } from './tags';

export const hasHeadingEntries = (type: EntryType): boolean => getTypeInfo(type).form === 'heading';

export const parseContext = (type: EntryType, text: string): ContextDocument =>
  buildDocument(type, text, buildOutline(text));

/** An entry that can be parsed once the bounds of all entries are known. */
interface EntryCandidate {
  readonly extent: EntryExtent;
  readonly parse: (bounds: EntryBounds) => ContextEntry | undefined;
}

export function buildDocument(type: EntryType, text: string, outline: Outline): ContextDocument {
  const usesHeadings = hasHeadingEntries(type);
  const entryHeadings = usesHeadings ? findEntryHeadings(text, type, outline) : [];
  const entryHeadingBlocks = new Set(entryHeadings.map(({ heading }) => heading));
  const isExcludedFromSections = (heading: HeadingBlock): boolean =>
    entryHeadingBlocks.has(heading) || (usesHeadings && isInside(heading.start, outline.managedRegions));

  const definitions = findLinkDefinitions(text, outline.blocks);
  const candidates = usesHeadings
    ? listHeadingEntries(text, type, entryHeadings, outline, definitions)
    : listItemEntries(text, type, outline);
  const extents = candidates.map(({ extent }) => extent);
  const bounds = findEntryBounds(text, extents, outline, definitions);
  const entries = bounds.map((entryBounds, index) => candidates[index]?.parse(entryBounds));
  return {
    type,
    entries: entries.filter((entry) => entry !== undefined),
    sections: buildSections(text, outline.headings, isExcludedFromSections),
    conflicts: findConflicts(text),
  };
}

/** Returns the heading text used to derive an entry's ID. */
export const getEntryHeading = ({ title, date }: Pick<ContextEntry, 'title' | 'date'>): string =>
  date === undefined ? title : `[${date}] ${title}`;

/** Returns the content to share. Comments stay behind, because the rendered file doesn't show them. */
export const getSharedContent = (entry: Pick<ContextEntry, 'content'> & Partial<Pick<ContextEntry, 'state'>>): string =>
  appendTaskState(removeEntryComments(entry.content), entry.state);

/** Appends a finished task's state to its content, so that readers can see it. */
export function appendTaskState(content: string, state: TaskState | undefined): string {
  if (state === undefined || state === 'open') return content;
  return `${content}\n\n${STATUS_MARKER}${state === 'done' ? 'Done' : 'Skipped'}`;
}

/** Whether the entry has this text, with or without the link definitions and other text around it. */
export const hasContent = (entry: ContextEntry, content: string): boolean =>
  [entry.content, entry.ownContent, entry.legacyContent].includes(content);

const joinContent = (title: string, body: string): string => (body === '' ? title : `${title}\n\n${body}`);

/**
 * Returns the three forms of an entry's text: `content`, `ownContent` and `legacyContent` (see `ContextEntry`).
 * @param readBody returns the normalized text of some spans
 * @param legacySpan the body up to the next heading
 */
function readContents(
  text: string,
  title: string,
  { span, excludedSpans, keptSpans, borrowedDefinitions, footer }: EntryBounds,
  legacySpan: Span,
  readBody: (spans: readonly Span[]) => string,
) {
  const legacyContent = joinContent(title, readBody([legacySpan]));
  const ownContent = removeReferenceTitles(
    span.end === legacySpan.end && excludedSpans.length === 0
      ? legacyContent
      : joinContent(title, readBody(subtractBlocks(text, { start: legacySpan.start, end: span.end }, excludedSpans))),
  );

  const definitionLines = borrowedDefinitions.map(({ start, end }) => toLf(text.slice(start, end)).trimEnd());
  // A link definition directly below a footnote would be part of the footnote.
  const definitionText = definitionLines.map((line) => (line.startsWith('[^') ? `${line}\n` : line)).join('\n');
  return { content: joinContent(ownContent, definitionText.trimEnd()), ownContent, legacyContent, keptSpans, footer };
}

/** Finds the ID comment, either at the end of the heading or on its own line. */
function findIdComment(
  text: string,
  heading: HeadingBlock,
  opaqueBlocks: readonly OpaqueBlock[],
): IdComment | undefined {
  const headingComment = parseIdComment(getHeadingText(text, heading), heading.textStart);
  if (headingComment !== undefined) return headingComment;
  return findIdLine(text, opaqueBlocks);
}

/** Returns the ID that is stored in a decision or learning. */
export function findHeadingEntryId(
  text: string,
  { heading, end }: Pick<EntryHeading, 'heading' | 'end'>,
  outline: Outline,
): string | undefined {
  return findIdComment(text, heading, filterWithinSpan(outline.opaqueBlocks, { start: heading.end, end }))?.id;
}

/** Returns the text without the ID comment's line and one adjacent blank line. */
function removeIdLine(text: string, { start, end }: Span, idComment: IdComment | undefined): string {
  if (idComment === undefined || idComment.span.start < start || idComment.span.start >= end)
    return text.slice(start, end);
  // Drop the comment's line ending, and the blank line after it if there is one.
  const textAfterId = text.slice(idComment.span.end, end).replace(/^(?:\r\n?|\n)(?:[ \t]*(?:\r\n?|\n))?/, '');
  return text.slice(start, idComment.span.start) + textAfterId;
}

function listHeadingEntries(
  text: string,
  type: EntryType,
  entryHeadings: readonly EntryHeading[],
  outline: Outline,
  definitions: readonly LinkDefinition[],
): EntryCandidate[] {
  return entryHeadings.map((entryHeading) => {
    const { heading, end: limit } = entryHeading;
    const opaqueBlocks = filterWithinSpan(outline.opaqueBlocks, { start: heading.end, end: limit });
    const idComment = findIdComment(text, heading, opaqueBlocks);
    const mayHaveFooter = entryHeading === entryHeadings.at(-1) && entryHeadings[0]?.heading !== outline.blocks[0];
    return {
      extent: findHeadingExtent(text, { heading, limit, idSpan: idComment?.span, mayHaveFooter }, outline, definitions),
      parse: (bounds) => parseHeadingEntry(text, type, entryHeading, bounds, idComment, opaqueBlocks),
    };
  });
}

/** Parses a decision or learning: a heading and its text. */
function parseHeadingEntry(
  text: string,
  type: EntryType,
  { heading, end, date, titleStart }: EntryHeading,
  bounds: EntryBounds,
  idComment: IdComment | undefined,
  opaqueBlocks: readonly OpaqueBlock[],
): ContextEntry {
  const { span, excludedSpans } = bounds;
  const legacySpan = { start: heading.end, end: findContentEnd(text, heading.end, end) };
  const bodyParts = subtractBlocks(text, { start: heading.end, end: span.end }, excludedSpans);
  const readBody = (parts: readonly Span[]): string =>
    normalizeContent(toLf(parts.map((part) => removeIdLine(text, part, idComment)).join('')));

  const titleEnd =
    idComment !== undefined && idComment.span.start < heading.end ? idComment.span.start : heading.textEnd;
  const rawTitle = getHeadingText(text, heading).slice(titleStart - heading.textStart, titleEnd - heading.textStart);
  // A trailing `#` is escaped in the file, because Markdown would treat it as the heading's closing sequence.
  const title = rawTitle.trim().replace(/\\(#+)$/, '$1');
  return {
    type,
    title,
    date,
    id: idComment?.id,
    span,
    titleSpan: { start: titleStart, end: titleEnd },
    fields: bodyParts.flatMap((part) => findFields(text, part, filterWithinSpan(opaqueBlocks, part))),
    section: undefined,
    state: undefined,
    tags: [],
    ...readContents(text, title, bounds, legacySpan, readBody),
  };
}

const CHECKBOX = /^\[([ \u00A0xX-])\](?:[ \t\u00A0]+|$)/;

function toTaskState(stateCharacter: string): TaskState {
  if (stateCharacter.trim() === '') return 'open';
  return stateCharacter === '-' ? 'skipped' : 'done';
}

/** Finds the first ID comment at the end of a line in a list item, ignoring comments inside code. */
function findItemIdComment(
  text: string,
  item: ItemBlock,
  innerBlocks: readonly MarkdownBlock[],
): IdComment | undefined {
  if (!text.slice(item.contentStart, item.end).includes('ctx:id=')) return undefined;
  const codeBlocks = innerBlocks.filter((block) => block.kind === 'code');
  for (const [start, end] of findLineSpans(text, item.contentStart, item.end)) {
    const idComment = isInside(start, codeBlocks) ? undefined : parseIdComment(text.slice(start, end), start);
    if (idComment !== undefined) return idComment;
  }
  return undefined;
}

/**
 * Returns part of a list item's text, without its ID comment or indentation.
 * @param codeBlocks the item's code blocks, in which a tab after the indentation is part of the code
 */
function getItemText(
  text: string,
  span: Span,
  idComment: IdComment | undefined,
  indent: number,
  codeBlocks: readonly Span[],
): string {
  const { start, end } = span;
  const idSpan =
    idComment !== undefined && idComment.span.start >= start && idComment.span.start < end
      ? idComment.span
      : { start: end, end };
  const rawText = text.slice(start, idSpan.start) + text.slice(idSpan.end, end);

  const indentSpaces = ' '.repeat(indent);
  const dedentedText = rawText.replaceAll(
    new RegExp(`^(?: {0,3}\\t| {1,${indent}})`, 'gm'),
    (indentation, index: number) => {
      const offset = start + index < idSpan.start ? start + index : start + index + idSpan.end - idSpan.start;
      return indentation.startsWith(indentSpaces) && isInside(offset, codeBlocks) ? indentation.slice(indent) : '';
    },
  );
  return toLf(dedentedText);
}

/** Parses a list item as an entry. */
function parseItemEntry(
  text: string,
  type: EntryType,
  item: ItemBlock,
  innerBlocks: readonly MarkdownBlock[],
  section: string | undefined,
  bounds: EntryBounds,
): ContextEntry | undefined {
  const { end, contentStart, indent } = item;
  const isTask = type === 'task';
  const [checkbox = '', stateCharacter] = isTask ? (CHECKBOX.exec(text.slice(contentStart, end)) ?? []) : [];
  if (isTask && stateCharacter === undefined) return undefined;

  const textStart = contentStart + checkbox.length;
  const [firstBlock] = innerBlocks;
  const [firstLine = ''] = /^[^\r\n]*/.exec(text.slice(textStart, end)) ?? [];
  const isParagraph = firstBlock?.kind === 'paragraph' && firstBlock.depth === 1;
  const titleSpan = {
    start: textStart,
    end: Math.max(textStart, isParagraph ? firstBlock.end : textStart + firstLine.length),
  };

  const idComment = findItemIdComment(text, item, innerBlocks);
  const codeBlocks = innerBlocks.filter((block) => block.kind === 'code');
  const readPart = (span: Span): TextWithTags => {
    const rawText = getItemText(text, span, idComment, indent, codeBlocks);
    return isTask ? separateTags(rawText) : { text: rawText, tags: [] };
  };
  const titlePart = readPart(titleSpan);
  const bodySpan = { start: titleSpan.end, end };
  const bodyPart = readPart(bodySpan);
  const readBody = (parts: readonly Span[]): string =>
    normalizeContent(parts.map((part) => (part === bodySpan ? bodyPart : readPart(part)).text).join(''));
  const title = titlePart.text.replaceAll(/\s+/g, ' ').trim();
  if (title === '') return undefined;

  const tags = [...titlePart.tags, ...bodyPart.tags];
  const date = tags.find((tag) => tag.startsWith('added:'))?.slice('added:'.length);
  return {
    type,
    title,
    date: date !== undefined && isEntryDate(date) ? date : undefined,
    id: idComment?.id,
    span: bounds.span,
    titleSpan,
    fields: [],
    section,
    state: stateCharacter === undefined ? undefined : toTaskState(stateCharacter),
    tags,
    ...readContents(text, title, bounds, bodySpan, readBody),
  };
}

/** Finds conventions and tasks: top-level list items, including everything indented below them. */
function listItemEntries(text: string, type: EntryType, { blocks, managedRegions }: Outline): EntryCandidate[] {
  const entries: EntryCandidate[] = [];
  let section: string | undefined;
  for (const [index, block] of blocks.entries()) {
    if (block.depth > 0 || isInside(block.start, managedRegions)) continue;
    if (block.kind === 'heading' && !block.isSetext) {
      if (block.level > 1) section = getHeadingText(text, block);
      // A title such as `# Done` ends a section. It has never ended a table of contents, whose items must not be shared.
      else if (!isIndexSection(section ?? '')) section = undefined;
    }
    // Numbered lists are explanations rather than entries, unless they have checkboxes.
    if (block.kind !== 'item' || (block.isOrdered && type !== 'task') || isIndexSection(section ?? '')) continue;

    let endIndex = index + 1;
    while ((blocks[endIndex]?.depth ?? 0) > 0) endIndex++;
    const innerBlocks = blocks.slice(index + 1, endIndex);
    const itemSection = section;
    const span = { start: block.start, end: block.end };
    // A comment on the item's first line is its title.
    const commentedEntries = findCommentedOutItems(text, span, innerBlocks.slice(1));
    entries.push({
      extent: { span, limit: block.end, commentedEntries },
      parse: (bounds) => parseItemEntry(text, type, block, innerBlocks, itemSection, bounds),
    });
  }
  return entries;
}
