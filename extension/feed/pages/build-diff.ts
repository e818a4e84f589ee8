/** Lays out the difference between two untrusted texts. Does not import `vscode`. */

import { compareLines, type DiffLine } from '../../../core/base/compare-lines';
import { pluralize } from '../../../core/base/units';
import { escapeLine } from '../../../core/model/entry/untrusted-text';
import { element, type PageNode } from '../../../core/reading/page/tree';

const LINE_TAGS = { unchanged: 'span', removed: 'del', added: 'ins' } as const;

const MAX_BRIEF_LINES = 12;
/** How many characters a brief diff keeps on each side of the words that changed. */
const BRIEF_CONTEXT_LENGTH = 80;
const MAX_BRIEF_CHANGE_LENGTH = 600;

/** A line, split around the words that changed. If none are singled out, the whole line is in `start`. */
type LineParts = readonly [start: string, change: string, end: string];

const toLines = (text: string): string[] => (text === '' ? [] : text.split('\n'));

export const diffLines = (oldText: string, newText: string): DiffLine[] =>
  compareLines(toLines(oldText), toLines(newText));

/** Splits a line into the words that it starts with in common with another line, the rest, and the common end. */
function splitAtChange(line: string, otherLine: string): LineParts {
  const words = line.split(/\b/);
  const otherWords = otherLine.split(/\b/);
  const maxCommon = Math.min(words.length, otherWords.length);
  let startCount = 0;
  let endCount = 0;
  while (startCount < maxCommon && words[startCount] === otherWords[startCount]) startCount++;
  while (startCount + endCount < maxCommon && words.at(-1 - endCount) === otherWords.at(-1 - endCount)) endCount++;
  const endIndex = words.length - endCount;
  return [
    words.slice(0, startCount).join(''),
    words.slice(startCount, endIndex).join(''),
    words.slice(endIndex).join(''),
  ];
}

/**
 * Finds the other version of an edited line. A diff shows an edit as one removed line, followed by one added line. If
 * several lines were removed or added there, it isn't clear which belong together, so none has a counterpart.
 */
function findCounterpart(lines: readonly DiffLine[], index: number): DiffLine | undefined {
  const isAdded = lines[index]?.kind === 'added';
  const start = isAdded ? index - 1 : index;
  const isEditedLine =
    lines[start]?.kind === 'removed' &&
    lines[start + 1]?.kind === 'added' &&
    lines[start - 1]?.kind !== 'removed' &&
    lines[start + 2]?.kind !== 'added';
  if (!isEditedLine) return undefined;
  return isAdded ? lines[index - 1] : lines[index + 1];
}

/** Keeps tabs, because a change from a tab to spaces can matter, as in a Makefile. */
const escapeText = (text: string): string =>
  text
    .split('\t')
    .map((part) => escapeLine(part))
    .join('\t');

function splitLine(line: DiffLine, index: number, lines: readonly DiffLine[]): LineParts {
  const counterpart = findCounterpart(lines, index);
  return counterpart === undefined ? [line.text, '', ''] : splitAtChange(line.text, counterpart.text);
}

const buildLine = ({ kind }: DiffLine, [start, change, end]: LineParts): PageNode =>
  element(
    LINE_TAGS[kind],
    {},
    escapeText(start),
    change === '' ? [] : element('mark', {}, escapeText(change)),
    escapeText(end),
  );

/** Shows every line of both texts. */
export function buildDiff(oldText: string, newText: string): PageNode {
  const lines = diffLines(oldText, newText).map((line, index, all) => buildLine(line, splitLine(line, index, all)));
  return lines.length === 0 ? [] : element('div', { class: 'diff' }, lines);
}

function keepStart(text: string, length: number): string {
  const characters = Array.from(text);
  return characters.length > length ? `${characters.slice(0, length).join('')}…` : text;
}

function keepEnd(text: string, length: number): string {
  const characters = Array.from(text);
  return characters.length > length ? `…${characters.slice(-length).join('')}` : text;
}

function shortenLine([start, change, end]: LineParts): LineParts {
  const isWholeLine = change === '' && end === '';
  if (isWholeLine) return [keepStart(start, MAX_BRIEF_CHANGE_LENGTH), '', ''];
  return [
    keepEnd(start, BRIEF_CONTEXT_LENGTH),
    keepStart(change, MAX_BRIEF_CHANGE_LENGTH),
    keepStart(end, BRIEF_CONTEXT_LENGTH),
  ];
}

/**
 * Shows only the first lines that changed, and of a long line, only the part around its change.
 * @returns undefined if only blank lines changed
 */
export function buildBriefDiff(oldText: string, newText: string): PageNode | undefined {
  const lines = diffLines(oldText, newText);
  const changes = [...lines.entries()].filter(([, { kind, text }]) => kind !== 'unchanged' && text.trim() !== '');
  if (changes.length === 0) return undefined;

  const shownLines = changes
    .slice(0, MAX_BRIEF_LINES)
    .map(([index, line]) => buildLine(line, shortenLine(splitLine(line, index, lines))));
  const restCount = changes.length - shownLines.length;
  if (restCount > 0) shownLines.push(element('span', { class: 'muted' }, pluralize(restCount, 'more changed line')));
  return element('div', { class: 'diff' }, shownLines);
}
