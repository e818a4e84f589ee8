/**
 * Finds the sections that were typed into a decision or learning, but whose heading ends it:
 *
 *     ## [2027-01-04] Queue emails
 *     We send them from a worker.
 *     ## Rollout        <- a loose section. With `###`, it would be part of the entry.
 *
 * Sharing the entry would leave "Rollout" out, so callers warn, or offer to join the two. The parser itself can't
 * include such sections, because the hashes of shared entries depend on how it has always read them.
 */

import type { HeadingBlock, MarkdownBlock } from '../../base/blocks';
import { getAt } from '../../base/get-at';
import { listTemplateFields } from '../fields/field-table';
import type { Span } from '../fields/fields';
import { findDate } from './dates';
import { findContentEnd, findLastSeparator, isSeparator, subtractBlocks } from './entry-bounds';
import { type EntryHeading, findEntryHeadings, hasBracketedDate } from './entry-headings';
import type { ContextDocument, ContextEntry } from './model';
import {
  filterWithinSpan,
  findFirstIndexFrom,
  getHeadingText,
  isIndexSection,
  isInside,
  type Outline,
} from './outline';
import { findHeadingEntryId, hasHeadingEntries } from './parse';
import type { SplitOffTitle } from './section-notes';

export interface LooseSection {
  readonly title: string;
  readonly heading: HeadingBlock;
  /** The end of its text, above any separator. */
  readonly end: number;
  /** The entries that the parser finds in it, which happens if it was typed above some of the entry's fields. */
  readonly entries: readonly ContextEntry[];
}

/** What follows an entry with no `---` in between. */
export interface EntryTail {
  /** The level of the entry's heading. */
  readonly level: number;
  /** The end of the entry's heading. */
  readonly bodyStart: number;
  readonly sections: readonly LooseSection[];
  /** What looks like one more section, but may be meant to stand alone. */
  readonly splitOff: (SplitOffTitle & { readonly entry?: ContextEntry }) | undefined;
}

/** Nothing can be nested below a heading of this level. */
const MAX_LEVEL = 6;

/**
 * Matches a heading that is meant to start an entry or a group of entries: `[2027-01…`, `2027-01-04`, the template's
 * `[YYYY…`, or `Group: …`.
 */
const ENTRY_OR_GROUP_HEADING = /^(?:\[\d{4}-\d|\d{4}-\d\d?-\d|\[YYYY|group:)/i;

function startsWithDate(title: string): boolean {
  const date = findDate(title);
  return date !== undefined && title.replace(/^\[/, '').startsWith(date.text);
}

const isComment = (block: MarkdownBlock): boolean => block.kind === 'html' && block.isComment;

const listLines = (text: string, { start, end }: Span): string[] => text.slice(start, end).split(/[\r\n]/);

/** Returns the offset of the `---` that closes a range. Below the last entry, it may start the file's footer. */
function findClosingSeparator(text: string, range: Span, outline: Outline, isLast: boolean): number | undefined {
  const blocks = filterWithinSpan(outline.blocks, range).filter((block) => block.depth === 0 && !isComment(block));
  const lastBlock = blocks.at(-1);
  if (lastBlock !== undefined && (lastBlock.kind === 'rule' || lastBlock.kind === 'heading')) {
    const contentEnd = findContentEnd(text, range.start, lastBlock.end);
    if (listLines(text, { start: contentEnd, end: lastBlock.end }).some(isSeparator)) return contentEnd;
  }
  return isLast ? findLastSeparator(text, blocks) : undefined;
}

/** Whether a heading starts something of its own, such as a table of contents or an entry that has lost its date. */
function standsAlone(text: string, heading: HeadingBlock, end: number, outline: Outline): boolean {
  const title = getHeadingText(text, heading);
  const firstBlock = outline.blocks[findFirstIndexFrom(outline.blocks, heading.end)];
  return (
    ENTRY_OR_GROUP_HEADING.test(title) ||
    startsWithDate(title) ||
    isInside(heading.start, outline.managedRegions) ||
    (isIndexSection(title) && firstBlock?.kind === 'item') ||
    findHeadingEntryId(text, { heading, end }, outline) !== undefined
  );
}

interface TextBetweenEntries {
  /** Those that belong to the first entry. */
  readonly sections: readonly Omit<LooseSection, 'entries'>[];
  /** Whether nothing but the sections comes before the second entry. */
  readonly reachesNext: boolean;
  /** The title of text that follows the sections, and belongs to no entry. */
  readonly unreadTitle?: string | undefined;
}

/** Reads the headings between an entry and the next one, up to a `---` or a heading that starts something else. */
function readSections(
  text: string,
  current: EntryHeading,
  next: EntryHeading | undefined,
  outline: Outline,
): TextBetweenEntries {
  const limit = next?.heading.start ?? text.length;
  const headings = filterWithinSpan(outline.headings, { start: current.end, end: limit }).filter(
    ({ level }) => level <= current.heading.level,
  );
  const sections: Omit<LooseSection, 'entries'>[] = [];
  for (const [index, heading] of headings.entries()) {
    const range = { start: heading.end, end: headings[index + 1]?.start ?? limit };
    const separator = findClosingSeparator(text, range, outline, next === undefined);

    // A heading directly above deeper entries, such as `# 2026`, groups them. Joining it would swallow those entries.
    const groupLevel = separator === undefined ? heading.level : current.heading.level;
    const isGroup = range.end === limit && next !== undefined && next.heading.level > groupLevel;

    const title = getHeadingText(text, heading);
    const end = findContentEnd(text, heading.end, separator ?? range.end);
    const unreadTitle = end > heading.end && !isInside(heading.start, outline.managedRegions) ? title : undefined;
    if (standsAlone(text, heading, range.end, outline)) return { sections, reachesNext: false, unreadTitle };
    if (isGroup) return { sections, reachesNext: separator === undefined, unreadTitle };

    sections.push({ title, heading, end });
    if (separator !== undefined) return { sections, reachesNext: false };
  }
  return { sections, reachesNext: true };
}

/** Lists the positions that an entry's fields have in its type's template. */
function listFieldPositions({ type, fields }: ContextEntry): number[] {
  const template = listTemplateFields(type);
  return fields.map(({ key }) => template.indexOf(key)).filter((position) => position !== -1);
}

/**
 * Whether an undated entry is really the rest of the one above it, because it has only the fields that come later in
 * the template. That happens when a section is typed between an entry's `Context` and its `Decision`.
 * @param earlierPositions see {@link listFieldPositions}
 */
function continuesFields(earlierPositions: readonly number[], entry: ContextEntry, text: string): boolean {
  const positions = listFieldPositions(entry);
  if (entry.id !== undefined || positions.length === 0) return false;

  // ctx writes a sentence above the fields, so a section that is typed below the sentence gets all of them.
  if (earlierPositions.length === 0) return text.slice(entry.titleSpan.end, entry.fields[0]?.span.start).trim() !== '';

  const lastPosition = earlierPositions.reduce((last, position) => Math.max(last, position));
  const hasOnlyStatus = listTemplateFields(entry.type)[lastPosition] === 'status';
  return !hasOnlyStatus && positions.every((position) => position > lastPosition);
}

/**
 * Says why the next entry may have been typed as a section.
 * @param hasDateOrId whether the first entry has a date or an ID
 */
function findSplitCause(
  text: string,
  current: EntryHeading,
  next: EntryHeading,
  hasDateOrId: boolean,
): SplitOffTitle['cause'] {
  if (next.writtenDate === undefined) return hasDateOrId ? 'fields' : undefined;

  const currentTitle = getHeadingText(text, current.heading);
  const nextTitle = getHeadingText(text, next.heading);
  // ctx puts an entry's date in brackets, but some files have a style of their own.
  const hasBareDate = (title: string): boolean => startsWithDate(title) && !hasBracketedDate(title);
  return hasBareDate(nextTitle) && !hasBareDate(currentTitle) ? 'date' : undefined;
}

/** Reads what follows the entry at an index. `entries` and `entryHeadings` are in the same order. */
function readTail(
  text: string,
  entries: readonly ContextEntry[],
  entryHeadings: readonly EntryHeading[],
  index: number,
  outline: Outline,
): EntryTail {
  const current = getAt(entryHeadings, index);
  const isUndated = (position: number): boolean =>
    position < entries.length && getAt(entryHeadings, position).writtenDate === undefined;
  const entry = getAt(entries, index);
  // If the entry's own heading has neither a date nor an ID, a section can't be told from the next entry.
  const hasDateOrId = current.writtenDate !== undefined || entry.id !== undefined;
  const canJoin = hasDateOrId && current.heading.level < MAX_LEVEL;

  // The parser may have cut the entry into several at its sections. Collect those parts.
  const parts = [entry];
  let nextIndex = index + 1;
  while (
    canJoin &&
    isUndated(nextIndex) &&
    continuesFields(parts.flatMap(listFieldPositions), getAt(entries, nextIndex), text)
  )
    parts.push(getAt(entries, nextIndex++));

  const next = entryHeadings[nextIndex];
  const nextEntry = entries[nextIndex];
  const { sections, reachesNext, unreadTitle } = readSections(text, current, next, outline);
  const firstWithText = sections.find(({ heading, end }) => end > heading.end);
  const findSplitOff = (): EntryTail['splitOff'] => {
    const title = (canJoin ? undefined : firstWithText?.title) ?? unreadTitle;
    if (title !== undefined) return { text: title };
    if (!reachesNext || next === undefined || nextEntry === undefined) return undefined;
    const cause = findSplitCause(text, current, next, hasDateOrId);
    return cause && { text: getHeadingText(text, next.heading), cause, entry: nextEntry };
  };

  const addEntries = (section: Omit<LooseSection, 'entries'>): LooseSection => ({
    ...section,
    entries: parts.filter(({ span }) => section.heading.start <= span.start && span.start < section.end),
  });
  return {
    level: current.heading.level,
    bodyStart: current.heading.end,
    sections: canJoin && firstWithText !== undefined ? sections.map(addEntries) : [],
    splitOff: findSplitOff(),
  };
}

/** Maps each entry that isn't closed by `---`, and that something may belong to, to that tail. */
export function findEntryTails(
  { type, entries }: ContextDocument,
  text: string,
  outline: Outline,
): ReadonlyMap<ContextEntry, EntryTail> {
  const tails = new Map<ContextEntry, EntryTail>();
  const entryHeadings = hasHeadingEntries(type) ? findEntryHeadings(text, type, outline) : [];
  for (const [index, current] of entryHeadings.entries()) {
    const entry = entries[index];
    if (entry === undefined) continue;

    const gap = { start: entry.span.end, end: current.end };
    const gapBlocks = filterWithinSpan(outline.blocks, gap).filter(isComment);
    const isClosed = subtractBlocks(text, gap, gapBlocks).some((part) => listLines(text, part).some(isSeparator));
    if (isClosed || entry.footer !== undefined) continue;

    const tail = readTail(text, entries, entryHeadings, index, outline);
    if (tail.sections.length > 0 || tail.splitOff !== undefined) tails.set(entry, tail);
  }
  return tails;
}
