/** Parses a `.context` file into entries and sections, with offsets. Never fails: unrecognized content is ignored. */
import { getTypeInfo } from '../entry/entry-types';
import { type EntryType, normalizeContent } from '../entry/entry';
import { type MarkdownBlock, type HeadingBlock, type ItemBlock, findLineSpans, type OpaqueBlock } from './blocks';
import { parseIdComment, type IdComment } from './comments';
import { findConflicts } from './conflict-markers';
import { type EntryHeading, findEntryHeadings, isEntryDate } from './entry-headings';
import { findFields, toLf } from './fields';
import type { ContextDocument, ContextEntry, Span, TaskState } from './model';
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

export function buildDocument(type: EntryType, text: string, outline: Outline): ContextDocument {
  const usesHeadings = hasHeadingEntries(type);
  const entryHeadings = usesHeadings ? findEntryHeadings(text, type, outline) : [];
  const entryHeadingBlocks = new Set(entryHeadings.map(({ heading }) => heading));
  const isExcludedFromSections = (heading: HeadingBlock): boolean =>
    entryHeadingBlocks.has(heading) || (usesHeadings && isInside(heading.start, outline.managedRegions));
  return {
    type,
    entries: usesHeadings
      ? entryHeadings.map((entryHeading) => parseHeadingEntry(text, type, entryHeading, outline))
      : parseListEntries(text, type, outline),
    sections: buildSections(text, outline.headings, isExcludedFromSections),
    conflicts: findConflicts(text),
  };
}

/** Returns the heading text used to derive an entry's ID. */
export const getEntryHeading = ({ title, date }: Pick<ContextEntry, 'title' | 'date'>): string =>
  date === undefined ? title : `[${date}] ${title}`;

/** Returns the content to share. A finished task's state is appended to the content so that readers can see it. */
export function getSharedContent({
  content,
  state,
}: Pick<ContextEntry, 'content'> & Partial<Pick<ContextEntry, 'state'>>): string {
  if (state === undefined || state === 'open') return content;
  return `${content}\n\n**Status**: ${state === 'done' ? 'Done' : 'Skipped'}`;
}

const SEPARATOR = /^ {0,3}-[ \t]*-[ \t]*-[-\t ]*$/;

const isLineEnding = (charCode: number): boolean => charCode === 0x0a || charCode === 0x0d;

/** Returns the end of the content in a range, excluding trailing blank lines and the `---` separator. */
export function findContentEnd(text: string, start: number, end: number): number {
  let offset = end;
  while (offset > start) {
    let lineStart = offset;
    while (lineStart > start && !isLineEnding(text.charCodeAt(lineStart - 1))) lineStart--;
    const lineText = text.slice(lineStart, offset);
    if (lineText.trim() !== '' && !SEPARATOR.test(lineText)) return lineStart + lineText.trimEnd().length;
    offset = lineStart - 1;
  }
  return start;
}

const joinContent = (title: string, body: string): string => (body === '' ? title : `${title}\n\n${body}`);

/** Finds the ID comment, either at the end of the heading or on its own line. */
function findIdComment(
  text: string,
  heading: HeadingBlock,
  opaqueBlocks: readonly OpaqueBlock[],
): IdComment | undefined {
  const headingComment = parseIdComment(getHeadingText(text, heading), heading.textStart);
  if (headingComment !== undefined) return headingComment;
  for (const { kind, depth, start, end } of opaqueBlocks) {
    const idComment = kind === 'html' && depth === 0 ? parseIdComment(text.slice(start, end), start) : undefined;
    if (idComment?.span.start === start) return idComment;
  }
  return undefined;
}

/** Returns the ID that is stored in a decision or learning. */
export function findHeadingEntryId(text: string, { heading, end }: EntryHeading, outline: Outline): string | undefined {
  return findIdComment(text, heading, filterWithinSpan(outline.opaqueBlocks, { start: heading.end, end }))?.id;
}

/** Returns the text without the ID comment's line and one adjacent blank line. */
function removeIdLine(text: string, { start, end }: Span, idComment: IdComment | undefined): string {
  if (idComment === undefined || idComment.span.start < start) return text.slice(start, end);
  const textAfterId = text.slice(idComment.span.end, end).replace(/^(?:\r\n?|\n)(?:[ \t]*(?:\r\n?|\n))?/, '');
  return text.slice(start, idComment.span.start) + textAfterId;
}

/** Parses a decision or learning: a heading and its text, up to the next heading at the same or a higher level. */
function parseHeadingEntry(text: string, type: EntryType, entryHeading: EntryHeading, outline: Outline): ContextEntry {
  const { heading, end, date, titleStart } = entryHeading;
  const bodySpan = { start: heading.end, end: Math.max(heading.end, findContentEnd(text, heading.end, end)) };
  const opaqueBlocks = filterWithinSpan(outline.opaqueBlocks, bodySpan);
  const idComment = findIdComment(text, heading, opaqueBlocks);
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
    span: { start: heading.start, end: bodySpan.end },
    titleSpan: { start: titleStart, end: titleEnd },
    fields: findFields(text, bodySpan, opaqueBlocks),
    section: undefined,
    state: undefined,
    tags: [],
    content: joinContent(title, normalizeContent(toLf(removeIdLine(text, bodySpan, idComment)))),
  };
}

const CHECKBOX = /^\[([ \u00A0xX-])\](?:[ \t\u00A0]+|$)/;

const toTaskState = (checkboxMark: string): TaskState =>
  checkboxMark.trim() === '' ? 'open' : checkboxMark === '-' ? 'skipped' : 'done';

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
): ContextEntry | undefined {
  const { start, end, contentStart, indent } = item;
  const isTask = type === 'task';
  const [checkbox = '', checkboxMark] = isTask ? (CHECKBOX.exec(text.slice(contentStart, end)) ?? []) : [];
  if (isTask && checkboxMark === undefined) return undefined;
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
  const bodyPart = readPart({ start: titleSpan.end, end });
  const title = titlePart.text.replaceAll(/\s+/g, ' ').trim();
  if (title === '') return undefined;
  const tags = [...titlePart.tags, ...bodyPart.tags];
  const date = tags.find((tag) => tag.startsWith('added:'))?.slice('added:'.length);
  return {
    type,
    title,
    date: date !== undefined && isEntryDate(date) ? date : undefined,
    id: idComment?.id,
    span: { start, end },
    titleSpan,
    fields: [],
    section,
    state: checkboxMark === undefined ? undefined : toTaskState(checkboxMark),
    tags,
    content: joinContent(title, normalizeContent(bodyPart.text)),
  };
}

/** Parses conventions and tasks: top-level list items, including everything indented below them. */
function parseListEntries(text: string, type: EntryType, { blocks, managedRegions }: Outline): ContextEntry[] {
  const entries: ContextEntry[] = [];
  let section: string | undefined;
  for (const [index, block] of blocks.entries()) {
    if (block.depth > 0 || isInside(block.start, managedRegions)) continue;
    if (block.kind === 'heading' && !block.isSetext && block.level > 1) section = getHeadingText(text, block);
    // Numbered lists are explanations rather than entries, unless they have checkboxes.
    if (block.kind !== 'item' || (block.isOrdered && type !== 'task') || isIndexSection(section ?? '')) continue;
    let endIndex = index + 1;
    while ((blocks[endIndex]?.depth ?? 0) > 0) endIndex++;
    const entry = parseItemEntry(text, type, block, blocks.slice(index + 1, endIndex), section);
    if (entry !== undefined) entries.push(entry);
  }
  return entries;
}
