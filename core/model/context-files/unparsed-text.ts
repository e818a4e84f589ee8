/** Finds text in a `.context` file that was meant to be an entry but doesn't parse as one, and suggests a fix. */

import type { MarkdownBlock, HeadingBlock } from '../../base/blocks';
import type { EntryType } from '../entry/entry';
import type { Span } from '../fields/fields';
import { findLinkDefinitions } from './link-definitions';
import type { ContextDocument, Problem, ProblemCode } from './model';
import {
  findSectionEnds,
  findFirstIndexFrom,
  getHeadingText,
  isAboutFile,
  isIndexSection,
  isInside,
  type Outline,
} from './outline';
import { hasHeadingEntries } from './parse';
import { findSkippedEntries } from './skipped-entries';

export const FORMAT_HINTS: Readonly<Record<EntryType, string>> = {
  decision: '"## [YYYY-MM-DD] Title"',
  learning: '"## [YYYY-MM-DD] Title"',
  convention: '"- text", and indent any details below it',
  task: '"- [ ] text", or "- [x] text" for a completed task',
};

export const createProblem = (code: ProblemCode, message: string, { start, end }: Span): Problem => ({
  code,
  message,
  span: { start, end },
});

/** Matches an entry's heading with a real date. The template's `[YYYY-MM-DD]` doesn't match. */
const HIDDEN_ENTRY = /^#{1,6}[ \t]+\[\d{4}-\d\d?-\d\d?[^\]\n]*\][ \t]+\S.*$/m;

/**
 * Finds entries inside comments. Early versions of the original ctx tool wrote entries inside the file template's
 * comment.
 */
function findCommentedEntries(text: string, { opaqueBlocks }: Outline): Problem[] {
  const problems: Problem[] = [];
  for (const block of opaqueBlocks) {
    if (block.kind !== 'html' || !block.isComment || !block.isClosed) continue;
    const match = HIDDEN_ENTRY.exec(text.slice(block.start, block.end));
    if (match === null) continue;

    const start = block.start + match.index;
    const message = 'This entry is inside a comment, so it is ignored. Move it below the closing "-->".';
    problems.push(createProblem('not-read', message, { start, end: start + match[0].length }));
  }
  return problems;
}

/** Matches `[ ] text`, `- [] text`, `☐ text`, `TODO: text`. */
const MALFORMED_TASK = /^(?:[-*+][ \t]+)?(?:\[[ \txX-]?\](?!\()|[☐☑☒✅✔]|TODO:)[ \t]*\S/mu;

/** Finds headings such as `[soon] Title` that were probably meant to be entries. */
function findMalformedHeadings(
  { entries }: ContextDocument,
  text: string,
  { headings, managedRegions }: Outline,
): Problem[] {
  const ignoredSpanLists = [entries.map(({ span }) => span), managedRegions];
  return headings
    .filter(
      (heading) =>
        getHeadingText(text, heading).startsWith('[') &&
        !ignoredSpanLists.some((spans) => isInside(heading.start, spans)),
    )
    .map((heading) =>
      createProblem('malformed-heading', `This heading has no date. Use ${FORMAT_HINTS.decision}.`, heading),
    );
}

/** A run of adjacent blocks in one section that aren't part of any entry. */
interface UnparsedRun {
  readonly heading: HeadingBlock | undefined;
  readonly firstBlock: MarkdownBlock;
  /** The end of the last block. */
  end: number;
  /** The entry or heading that follows, if any. */
  nextBlock: MarkdownBlock | undefined;
}

/** The Unicode pattern is slow to compile, so it is tried only for text that isn't ASCII. */
function hasLetterOrDigit(text: string): boolean {
  if (/[a-z\d]/i.test(text)) return true;
  const isAscii = /^[\0-\x7F]*$/.test(text);
  return !isAscii && /[\p{L}\p{N}]/u.test(text);
}

/**
 * Groups the visible text outside the entries into runs. Sections that describe the file or list its contents are
 * skipped.
 */
function findUnparsedRuns(
  { type, entries }: ContextDocument,
  text: string,
  { blocks, managedRegions }: Outline,
): readonly UnparsedRun[] {
  const entrySpans = entries.map(({ span, footer }) => ({ start: span.start, end: (footer ?? span).end }));
  const definitions = findLinkDefinitions(text, blocks);

  const unparsedRuns: UnparsedRun[] = [];
  let heading: HeadingBlock | undefined;
  let currentRun: UnparsedRun | undefined;
  for (const block of blocks) {
    const isDefinition = isInside(block.start, definitions) && isInside(block.end - 1, definitions);
    const isHidden = block.kind === 'html' || (block.kind === 'code' && !block.isClosed) || isDefinition;
    if (block.depth > 0 || isHidden || isInside(block.start, managedRegions)) continue;
    if (!hasLetterOrDigit(text.slice(block.start, block.end))) continue;

    const isHeading = block.kind === 'heading' && !block.isSetext;
    // A list below a paragraph is part of an explanation. Any other list in the task file is assumed to contain tasks.
    const startsNewRun = type === 'task' && currentRun?.firstBlock.kind === 'item' && block.kind !== 'item';
    if (isHeading || isInside(block.start, entrySpans)) {
      if (currentRun !== undefined) currentRun.nextBlock = block;
      currentRun = undefined;
      if (isHeading) heading = block;
    } else if (currentRun === undefined || startsNewRun) {
      currentRun = { heading, firstBlock: block, end: block.end, nextBlock: undefined };
      unparsedRuns.push(currentRun);
    } else currentRun.end = block.end;
  }

  return unparsedRuns.filter((run) => {
    const title = run.heading === undefined ? '' : getHeadingText(text, run.heading);
    return !isIndexSection(title) && (type === 'convention' || !isAboutFile(title));
  });
}

/** Whether a paragraph introduces a list of rules, such as `These rules hold everywhere:`. */
export const introducesRules = (text: string): boolean =>
  /conventi|konvention|convenzion|conven[cç]|rule|regel|règle|regla|regra|regol|guideline|richtlini|standard|how we|規約|ルール|规范|约定/iu.test(
    text,
  );

const MAX_INTRODUCTION_LENGTH = 500;

/** Whether text was probably meant as an entry rather than an introduction. */
function isMeantAsEntry(
  { heading, firstBlock, end, nextBlock }: UnparsedRun,
  { type, entries }: ContextDocument,
  text: string,
): boolean {
  const isList = firstBlock.kind === 'item' || text.startsWith('|', firstBlock.start);
  const isAboveSections = heading === undefined || heading.level === 1;
  if (isList || (entries.length === 0 && !isAboveSections)) return true;
  if (type === 'task') return MALFORMED_TASK.test(text.slice(firstBlock.start, end));
  if (type !== 'convention') return !isAboveSections;

  // Among conventions, only one short paragraph can be an introduction.
  const isOneParagraph = firstBlock.kind === 'paragraph' && firstBlock.end === end;
  if (!isOneParagraph || end - firstBlock.start > MAX_INTRODUCTION_LENGTH) return true;
  if (nextBlock?.kind === 'heading') return !isAboveSections;

  const paragraph = text.slice(firstBlock.start, end);
  const endsWithColon = /[:\uFF1A][*_]{0,3}$/.test(paragraph);
  return !endsWithColon && !introducesRules(paragraph);
}

function findIgnoredText(document: ContextDocument, text: string, outline: Outline): Problem[] {
  const { type, entries } = document;
  const { headings } = outline;
  const entrySpans = entries.map(({ span }) => span);
  const sectionEnds = findSectionEnds(headings, text.length);

  const problems: Problem[] = [];
  for (const run of findUnparsedRuns(document, text, outline)) {
    if (!isMeantAsEntry(run, document, text)) continue;
    const { heading, firstBlock, end } = run;
    if (!hasHeadingEntries(type) || heading === undefined || heading.level === 1) {
      const message = `This text is ignored because it is not formatted as a ${type}. Use ${FORMAT_HINTS[type]}.`;
      problems.push(createProblem('not-read', message, { start: firstBlock.start, end }));
      continue;
    }

    // Skip a section that contains entries, because its other text is only an introduction to them.
    const sectionEnd = sectionEnds[findFirstIndexFrom(headings, heading.start)] ?? text.length;
    const hasEntry = (entrySpans[findFirstIndexFrom(entrySpans, heading.start)]?.start ?? Infinity) < sectionEnd;
    if (hasEntry || /^(?:\[|group:)/i.test(getHeadingText(text, heading))) continue;

    const message = `This section is ignored because its heading is not in the expected format. Use ${FORMAT_HINTS[type]}.`;
    problems.push(createProblem('not-read', message, heading));
  }
  return problems;
}

const COLOR_CODE_START = '\u001b[';
const COLOR_CODES_MESSAGE =
  'This file contains terminal color codes, so its headings are not recognized. Save it as plain text.';

/** Matches ASCII text in UTF-16, which is valid UTF-8 too. Windows PowerShell's `>>` appends that to any file. */
const UTF_16_TEXT = /(?:[^\0]\0){8}/;

function findUtf16Text(text: string): Problem[] {
  const match = text.includes('\0') ? UTF_16_TEXT.exec(text) : null;
  if (match === null) return [];
  const message = 'This text is in UTF-16, so the entries in it are not recognized. Write it again in UTF-8.';
  return [
    createProblem('not-read', message, {
      start: match.index,
      end: match.index + match[0].length,
    }),
  ];
}

export function findUnparsedText(document: ContextDocument, text: string, outline: Outline): Problem[] {
  const colorCodeStart = text.indexOf(COLOR_CODE_START);
  // Report only the terminal color codes, because they are the cause of all the other problems in the file.
  if (colorCodeStart !== -1)
    return [
      createProblem('not-read', COLOR_CODES_MESSAGE, {
        start: colorCodeStart,
        end: colorCodeStart + COLOR_CODE_START.length,
      }),
    ];
  const utf16Text = findUtf16Text(text);
  if (utf16Text.length > 0) return utf16Text;

  const malformedHeadings = hasHeadingEntries(document.type) ? findMalformedHeadings(document, text, outline) : [];
  const ignoredText = findIgnoredText(document, text, outline);
  const ignoredSpans = ignoredText.map(({ span }) => span);
  const skippedEntries = findSkippedEntries(document, text, outline)
    .filter(({ span }) => !isInside(span.start, ignoredSpans))
    .map(({ message, span }) => createProblem('skipped-entry', message, span));
  return [...findCommentedEntries(text, outline), ...malformedHeadings, ...ignoredText, ...skippedEntries];
}
