/** Renders changes to rules for review. All of the text is untrusted. Does not import `vscode`. */

import { compareLines, type DiffLine } from '../../core/base/compare-lines';
import { textToHtml, titleToHtml } from '../feed/page-html';
import type { ChangeList, RuleTextChange } from './rule-info';
import { renderNotes } from './rule-page-html';

const LINE_TAGS = { unchanged: 'span', removed: 'del', added: 'ins' } as const;

const toLines = (text: string): string[] => (text === '' ? [] : text.split('\n'));

export const diffLines = (oldText: string, newText: string): DiffLine[] =>
  compareLines(toLines(oldText), toLines(newText));

/** Splits a line into the words that it starts with in common with another line, the rest, and the common end. */
function splitAtChange(line: string, otherLine: string): readonly [start: string, change: string, end: string] {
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

/** Finds the other version of a line that was edited, if the lines around the two didn't change. */
function findCounterpart(lines: readonly DiffLine[], index: number): DiffLine | undefined {
  const start = lines[index]?.kind === 'added' ? index - 1 : index;
  const isEditedLine =
    lines[start]?.kind === 'removed' &&
    lines[start + 1]?.kind === 'added' &&
    lines[start - 1]?.kind !== 'removed' &&
    lines[start + 2]?.kind !== 'added';
  return isEditedLine ? lines[start === index ? index + 1 : start] : undefined;
}

/** Keeps tabs, because a change from a tab to spaces can matter, as in a Makefile. */
const lineToHtml = (text: string): string => text.split('\t').map(textToHtml).join('\t');

function renderLine({ kind, text }: DiffLine, index: number, lines: readonly DiffLine[]): string {
  const counterpart = findCounterpart(lines, index);
  const [start, change, end] = counterpart === undefined ? [text, '', ''] : splitAtChange(text, counterpart.text);
  const highlight = change === '' ? '' : `<mark>${lineToHtml(change)}</mark>`;
  return `<${LINE_TAGS[kind]}>${lineToHtml(start)}${highlight}${lineToHtml(end)}</${LINE_TAGS[kind]}>`;
}

function renderChange({ title, description, oldText, newText }: RuleTextChange): string {
  const lines = diffLines(oldText, newText).map(renderLine);
  return `<h2>${titleToHtml(title)}</h2>
<p class="muted">${textToHtml(description)}</p>
${lines.length === 0 ? '' : `<div class="diff">${lines.join('')}</div>`}`;
}

export const renderChanges = ({ summary, notes, changes }: ChangeList): string =>
  [`<h1>${textToHtml(summary)}</h1>`, renderNotes(notes), ...changes.map(renderChange)].join('\n');
