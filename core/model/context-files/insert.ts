/**
 * Computes where to insert new entries in a hand-edited file, in one pass. Each insertion is one splice, and all other
 * bytes are preserved (docs/reference/protocol/client-files.md#entry-ids-and-edits).
 *
 * A "splice" replaces one span of the text. Decisions and learnings are headings, which are sorted newest first.
 * Conventions and tasks are list items, which go at the end of their section. Start at `insertEntries`. The end of this
 * file finds and ticks tasks.
 */

import { type MarkdownBlock, type HeadingBlock, type ItemBlock, getLineNumberAt } from '../../base/blocks';
import { HubError } from '../../base/errors';
import type { EntryType } from '../entry/entry';
import { compareNewestFirst } from '../entry/entry-time';
import { getTypeInfo } from '../entry/entry-types';
import type { Span } from '../fields/fields';
import { findConflicts } from './conflict-markers';
import { findContentEnd, isSeparator } from './entry-bounds';
import { findEntryHeadings } from './entry-headings';
import type { ContextEntry, EntryInput, Splice, TaskState } from './model';
import {
  findFirstIndexFrom,
  getHeadingText,
  isIndexSection,
  isInside,
  isOpaque,
  type Outline,
  buildOutline,
  filterWithinSpan,
} from './outline';
import { buildDocument, findHeadingEntryId, hasHeadingEntries, parseContext } from './parse';
import { renderInput } from './render';
import { findTaskSectionPlace, listTaskHeadings, selectOpenSections } from './task-parts';

/** The default section for conventions and tasks. */
const DEFAULT_SECTION = 'General';

export const detectLineEnding = (text: string): string => /\r\n|\n|\r/.exec(text)?.[0] ?? '\n';

/**
 * Applies splices to text.
 * @param splices non-overlapping, in any order; splices at the same offset keep their order
 */
export function applySplices(text: string, splices: readonly Splice[]): string {
  const parts: string[] = [];
  let offset = 0;
  for (const { span, text: insertedText } of splices.toSorted((a, b) => a.span.start - b.span.start)) {
    parts.push(text.slice(offset, span.start), insertedText);
    offset = span.end;
  }
  return parts.join('') + text.slice(offset);
}

export const applySplice = (text: string, splice: Splice): string => applySplices(text, [splice]);

function createInsertion(text: string, offset: number, insertedText: string): Splice {
  return { span: { start: offset, end: offset }, text: insertedText.replaceAll('\n', detectLineEnding(text)) };
}

/** Returns the newlines needed to leave a blank line before an offset. */
function getGapBefore(text: string, offset: number): string {
  const precedingText = text.slice(0, offset);
  const trimmedText = precedingText.trimEnd();
  const lineEndingCount = precedingText.slice(trimmedText.length).match(/\r\n|\n|\r/g)?.length ?? 0;
  return trimmedText === '' ? '' : '\n'.repeat(Math.max(0, 2 - lineEndingCount));
}

/**
 * Rejects an unclosed fence or comment, which would swallow an appended entry.
 * @throws HubError `bad_data`
 */
function assertNoUnclosedBlock(text: string, blocks: readonly MarkdownBlock[]): void {
  const unclosedBlock = blocks.find((block) => isOpaque(block) && !block.isClosed && block.depth === 0);
  if (unclosedBlock === undefined) return;
  const blockName = unclosedBlock.kind === 'code' ? 'code fence' : 'HTML comment or tag';
  const line = getLineNumberAt(text, unclosedBlock.start);
  throw new HubError('bad_data', `Line ${line} has an unclosed ${blockName}. Close it first.`);
}

/** Appends to the file, adding a trailing newline only if the file had one. */
function appendAtEnd(text: string, markdown: string, blocks: readonly MarkdownBlock[]): Splice {
  assertNoUnclosedBlock(text, blocks);
  const endsWithNewline = text === '' || /[\r\n]$/.test(text);
  return createInsertion(text, text.length, getGapBefore(text, text.length) + markdown + (endsWithNewline ? '\n' : ''));
}

/** Returns the headings that are outside managed regions, which other tools would overwrite. */
const listUnmanagedHeadings = ({ headings, managedRegions }: Outline): HeadingBlock[] =>
  headings.filter(({ start }) => !isInside(start, managedRegions));

const SEPARATOR = '\n\n---\n\n';

/**
 * Adds a separator to a decision or learning whose last lines would otherwise be taken for the file's footer.
 */
export function closeEntry(type: EntryType, markdown: string, precedingText: string, followingText: string): string {
  const [nextLine = ''] = /^.*/.exec(followingText.trimStart()) ?? [];
  const isAboveEntry = /^#{1,2} \[/.test(nextLine);
  const mayHaveFooter = hasHeadingEntries(type) && precedingText.trim() !== '' && !isAboveEntry;
  if (!mayHaveFooter || isSeparator(nextLine)) return markdown;
  // Parse it as a file's last entry, with and without a separator. It needs one only if that makes a difference.
  const readEntry = (text: string): string | undefined => parseContext(type, text).entries.at(-1)?.ownContent;
  const file = `# File\n\n${markdown}`;
  return readEntry(file) === readEntry(`${file}\n\n---`) ? markdown : `${markdown}\n\n---`;
}

/** Inserts after the oldest entry, and above its separator and the file's footer. */
function insertBelowEntry(
  text: string,
  type: EntryType,
  entryHeading: HeadingBlock,
  markdown: string,
  outline: Outline,
): Splice {
  const isLast = !outline.headings.some(({ level, start }) => level <= 2 && start > entryHeading.start);
  if (isLast) assertNoUnclosedBlock(text, outline.blocks);
  const { entries } = buildDocument(type, text, outline);
  const end = entries.find(({ span }) => span.start === entryHeading.start)?.span.end ?? entryHeading.end;
  return createInsertion(text, end, SEPARATOR + closeEntry(type, markdown, text.slice(0, end), text.slice(end)));
}

/** Inserts each decision or learning above the first entry that is older. */
function insertHeadingEntries(
  text: string,
  type: EntryType,
  inputs: readonly EntryInput[],
  outline: Outline,
): Splice[] {
  const entries = findEntryHeadings(text, type, outline).filter(({ heading }) => heading.level === 2);
  const lastHeading = entries.at(-1)?.heading;
  // Entries are sorted newest first. Among entries with the same date, the most recently added one comes first.
  const sortedInputs = inputs.toSorted((a, b) => compareNewestFirst(b, a)).reverse();
  let index = 0;
  const inputsByNextHeading = Map.groupBy(sortedInputs, (input) => {
    for (let nextEntry = entries[index]; nextEntry !== undefined; nextEntry = entries[++index]) {
      const existingEntry = {
        id: findHeadingEntryId(text, nextEntry, outline),
        date: nextEntry.writtenDate ?? nextEntry.date,
      };
      if (compareNewestFirst(input, existingEntry) <= 0) break;
    }
    return entries[index]?.heading;
  });

  return [...inputsByNextHeading].map(([olderHeading, groupInputs]) => {
    const markdown = groupInputs.map((input) => renderInput(input)).join(SEPARATOR);
    if (olderHeading === undefined && lastHeading !== undefined)
      return insertBelowEntry(text, type, lastHeading, markdown, outline);
    // If the file has no entries yet, insert above its first section.
    const followingHeading = olderHeading ?? listUnmanagedHeadings(outline).find(({ level }) => level === 2);
    if (followingHeading === undefined) return appendAtEnd(text, closeEntry(type, markdown, text, ''), outline.blocks);
    return createInsertion(
      text,
      followingHeading.start,
      getGapBefore(text, followingHeading.start) + markdown + SEPARATOR,
    );
  });
}

const toTitleKey = (title: string): string => title.trim().toLowerCase();

/**
 * Maps section titles to headings. If several headings have the same title, prefers one at the standard level, and
 * otherwise uses the first.
 */
function mapSectionsByTitle(
  text: string,
  type: EntryType,
  headings: readonly HeadingBlock[],
): Map<string, HeadingBlock> {
  const { sectionLevel } = getTypeInfo(type);
  const headingsByTitle = new Map<string, HeadingBlock>();
  for (const heading of headings.filter(({ level }) => level > 1)) {
    const key = toTitleKey(getHeadingText(text, heading));
    const existingHeading = headingsByTitle.get(key);
    if (existingHeading === undefined || (existingHeading.level !== sectionLevel && heading.level === sectionLevel)) {
      headingsByTitle.set(key, heading);
    }
  }
  return headingsByTitle;
}

/** Whether a list has blank lines between its items, judging by the last two. */
function isLooseList(text: string, items: readonly ItemBlock[]): boolean {
  const [previousItem, lastItem] = items.slice(-2);
  if (previousItem === undefined || lastItem === undefined) return false;
  return /(?:\r\n|\n|\r(?!\n))[ \t]*[\r\n]/.test(text.slice(previousItem.end, lastItem.start));
}

/**
 * Renders list items. An item with several paragraphs is followed by a blank line, so that it's clear where it ends.
 */
function renderList(inputs: readonly EntryInput[], bullet = '-', separator = '\n'): string {
  const getGapAfter = (previousInput?: EntryInput): string => {
    if (previousInput === undefined) return '';
    return previousInput.body ? '\n\n' : separator;
  };
  return inputs.map((input, index) => getGapAfter(inputs[index - 1]) + renderInput(input, bullet)).join('');
}

/**
 * Inserts after the section's last list item, or starts a new list.
 * @param end the start of the next section
 */
function insertIntoSection(
  text: string,
  inputs: readonly EntryInput[],
  heading: HeadingBlock,
  end: number,
  { blocks, managedRegions }: Outline,
): Splice {
  const sectionBlocks = filterWithinSpan(blocks, { start: heading.start + 1, end });
  const topLevelBlocks = sectionBlocks.filter(({ start, depth }) => depth === 0 && !isInside(start, managedRegions));
  const items = topLevelBlocks.filter((block): block is ItemBlock => block.kind === 'item' && !block.isOrdered);

  const lastItem = items.at(-1);
  if (lastItem !== undefined) {
    const separator = isLooseList(text, items) ? '\n\n' : '\n';
    const bullet = text.charAt(lastItem.start);
    return createInsertion(text, lastItem.end, separator + renderList(inputs, bullet, separator));
  }

  // Insert below the section's introduction and above any trailing rule.
  const introduction = topLevelBlocks.findLast(({ kind }) => kind !== 'rule') ?? heading;
  assertNoUnclosedBlock(text, [introduction]);
  return createInsertion(text, introduction.end, `\n\n${renderList(inputs)}`);
}

/** Inserts new sections above the table of contents, or else at the end of the file. For tasks, see `task-parts.ts`. */
function insertSections(
  text: string,
  type: EntryType,
  sections: readonly (readonly EntryInput[])[],
  outline: Outline,
): Splice {
  const indexHeading = listUnmanagedHeadings(outline).find(
    (heading) => heading.level === 2 && isIndexSection(getHeadingText(text, heading)),
  );
  const { level, nextHeading } =
    type === 'task'
      ? findTaskSectionPlace(text, outline, indexHeading)
      : { level: getTypeInfo(type).sectionLevel, nextHeading: indexHeading };

  const markdown = sections
    .map((inputs) => `${'#'.repeat(level)} ${inputs[0]?.section ?? DEFAULT_SECTION}\n\n${renderList(inputs)}`)
    .join('\n\n');
  if (nextHeading === undefined) return appendAtEnd(text, markdown, outline.blocks);
  return createInsertion(text, nextHeading.start, `${getGapBefore(text, nextHeading.start)}${markdown}\n\n`);
}

/** Inserts each convention or task at the end of its section, and creates the sections that are missing. */
function insertBullets(text: string, type: EntryType, inputs: readonly EntryInput[], outline: Outline): Splice[] {
  const inputsBySection = Map.groupBy(inputs, ({ section = DEFAULT_SECTION }) => {
    if (!isIndexSection(section)) return toTitleKey(section);
    throw new HubError('invalid', `"${section}" is the file's table of contents. Choose a different section.`);
  });

  const headings = type === 'task' ? listTaskHeadings(outline) : listUnmanagedHeadings(outline);
  const sections = type === 'task' ? selectOpenSections(text, headings, DEFAULT_SECTION) : headings;
  const headingsByTitle = mapSectionsByTitle(text, type, sections);
  const splices: Splice[] = [];
  const newSections: (readonly EntryInput[])[] = [];
  for (const [titleKey, sectionInputs] of inputsBySection) {
    const heading = headingsByTitle.get(titleKey);
    if (heading === undefined) newSections.push(sectionInputs);
    else {
      const end = headings[findFirstIndexFrom(headings, heading.start + 1)]?.start ?? text.length;
      splices.push(insertIntoSection(text, sectionInputs, heading, end, outline));
    }
  }

  // Add new sections last, because other splices may also be at the end of the file.
  if (newSections.length > 0) splices.push(insertSections(text, type, newSections, outline));
  return splices;
}

/** Removes the blank lines and the `---` around a splice's text, which suited the position that it was made for. */
function stripSeparators(spliceText: string): string {
  return spliceText.slice(0, findContentEnd(spliceText, 0, spliceText.length)).replace(/^\s*(?:---\s)?\s*/, '');
}

/**
 * Moves new list items to the line below a merge conflict. They can't go above it, because Markdown would read the
 * `<<<<<<<` line as more of the last item's text.
 * @throws HubError `bad_data` if that would put them in another section
 */
function moveBelowConflict(text: string, splice: Splice, conflict: Span, { headings }: Outline): Splice {
  const passesHeading = headings.some(({ start }) => splice.span.start <= start && start < conflict.end);
  if (passesHeading) {
    const line = getLineNumberAt(text, conflict.start);
    throw new HubError('bad_data', `Line ${line} starts an unresolved merge conflict. Resolve it first.`);
  }
  return createInsertion(text, conflict.end, `\n${stripSeparators(splice.text)}`);
}

/**
 * Returns one splice per insertion point.
 * @param inputs already cleaned
 * @throws HubError `bad_data` if an insertion point is inside an unclosed block or a merge conflict, or `invalid`
 */
export function insertEntries(
  text: string,
  type: EntryType,
  inputs: readonly EntryInput[],
  outline: Outline = buildOutline(text),
): Splice[] {
  const usesHeadings = hasHeadingEntries(type);
  const splices = usesHeadings
    ? insertHeadingEntries(text, type, inputs, outline)
    : insertBullets(text, type, inputs, outline);

  // An entry between Git's conflict markers could be lost when the conflict is resolved.
  const conflicts = findConflicts(text);
  return splices.map((splice) => {
    const conflict = conflicts.find(({ start, end }) => start < splice.span.start && splice.span.start < end);
    if (conflict === undefined) return splice;
    if (!usesHeadings) return moveBelowConflict(text, splice, conflict, outline);
    return createInsertion(text, conflict.start, stripSeparators(splice.text) + SEPARATOR);
  });
}

/** A task with its explicit or derived ID. */
export interface IdentifiedTask {
  readonly id: string;
  readonly entry: ContextEntry;
}

const MAX_LISTED_TASKS = 10;

/**
 * Finds a task by full or partial ID or title. Prefers tasks that aren't already in the target state.
 * @throws HubError `bad_data` when no task matches, `usage` when several do
 */
export function findTask<T extends IdentifiedTask>(tasks: readonly T[], query: string, targetState: TaskState): T {
  const normalizedQuery = query.trim().toLowerCase();
  const matchers: readonly ((task: IdentifiedTask) => boolean)[] = [
    ({ id }) => id === query,
    ({ entry }) => entry.title.toLowerCase() === normalizedQuery,
    ({ id }) => id.startsWith(query),
    ({ entry }) => entry.title.toLowerCase().includes(normalizedQuery),
    ({ entry }) => normalizedQuery.split(/\s+/).every((word) => entry.title.toLowerCase().includes(word)),
  ];

  for (const matcher of normalizedQuery === '' ? [] : matchers) {
    const matchingTasks = tasks.filter(matcher);
    const tasksInOtherState = matchingTasks.filter(({ entry }) => entry.state !== targetState);
    const candidates = tasksInOtherState.length > 0 ? tasksInOtherState : matchingTasks;
    const [firstCandidate] = candidates;
    if (firstCandidate === undefined) continue;
    if (candidates.length === 1) return firstCandidate;

    const lines = candidates.slice(0, MAX_LISTED_TASKS).map(({ id, entry }) => `\n  ${id}  ${entry.title}`);
    if (candidates.length > MAX_LISTED_TASKS) lines.push(`\n  and ${candidates.length - MAX_LISTED_TASKS} more`);
    const message = `${candidates.length} tasks match "${query}". Specify one by ID:`;
    throw new HubError('usage', message + lines.join(''));
  }

  throw new HubError(
    'bad_data',
    `No task matches "${query}" in this checkout. Run "ctx list task --local" to see its tasks, or pull the newest commits.`,
  );
}

const CHECKBOX_CHARACTERS: Readonly<Record<TaskState, string>> = { open: ' ', done: 'x', skipped: '-' };

/**
 * Returns the splice that updates a task's checkbox.
 * @param text the file that the task was parsed from
 */
export function setTaskState(text: string, { span }: ContextEntry, state: TaskState): Splice {
  const stateOffset = text.indexOf('[', span.start) + 1;
  return { span: { start: stateOffset, end: stateOffset + 1 }, text: CHECKBOX_CHARACTERS[state] };
}
