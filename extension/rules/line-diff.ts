/** Compares two versions of a short text line by line. This module has no side effects. */
import { diffArrays } from 'diff';

export interface DiffLine {
  readonly kind: 'unchanged' | 'removed' | 'added';
  readonly text: string;
}

/** The comparison takes quadratic time. Beyond this many pairs of lines, it looks only for a limited edit. */
const MAX_LINE_PAIRS = 250_000;
/** If more lines than this changed in a long text, all of both texts counts as changed. */
const MAX_CHANGED_LINES = 200;

const toLines = (text: string): string[] => (text === '' ? [] : text.split('\n'));

const markLines = (kind: DiffLine['kind'], lines: readonly string[]): DiffLine[] =>
  lines.map((text) => ({ kind, text }));

/** Lists every line of both texts. Removed lines come before the lines that replace them. */
export function diffLines(oldText: string, newText: string): DiffLine[] {
  const [oldLines, newLines] = [toLines(oldText), toLines(newText)];
  const maxEditLength = oldLines.length * newLines.length > MAX_LINE_PAIRS ? MAX_CHANGED_LINES : Infinity;
  const changes = diffArrays(oldLines, newLines, { maxEditLength });
  if (changes === undefined) return [...markLines('removed', oldLines), ...markLines('added', newLines)];
  return changes.flatMap(({ added, removed, value }) =>
    markLines(added ? 'added' : removed ? 'removed' : 'unchanged', value),
  );
}

/** Splits a line into the words that it starts with in common with another line, the rest, and the common end. */
export function splitAtChange(line: string, otherLine: string): readonly [start: string, change: string, end: string] {
  const [words, otherWords] = [line.split(/\b/), otherLine.split(/\b/)];
  const maxCommon = Math.min(words.length, otherWords.length);
  let [startCount, endCount] = [0, 0];
  while (startCount < maxCommon && words[startCount] === otherWords[startCount]) startCount++;
  while (startCount + endCount < maxCommon && words.at(-1 - endCount) === otherWords.at(-1 - endCount)) endCount++;
  const endIndex = words.length - endCount;
  return [
    words.slice(0, startCount).join(''),
    words.slice(startCount, endIndex).join(''),
    words.slice(endIndex).join(''),
  ];
}
