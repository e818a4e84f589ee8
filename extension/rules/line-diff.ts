/** Compares two versions of a short text line by line. This module has no side effects. */

import { compareLines, type DiffLine } from '../../core/base/compare-lines';

const toLines = (text: string): string[] => (text === '' ? [] : text.split('\n'));

export const diffLines = (oldText: string, newText: string): DiffLine[] =>
  compareLines(toLines(oldText), toLines(newText));

/** Splits a line into the words that it starts with in common with another line, the rest, and the common end. */
export function splitAtChange(line: string, otherLine: string): readonly [start: string, change: string, end: string] {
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
