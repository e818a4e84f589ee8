/** Compares two versions of a short text line by line. This module has no side effects. */

export interface DiffLine {
  readonly kind: 'unchanged' | 'removed' | 'added';
  readonly text: string;
}

/** The comparison takes quadratic time. Beyond this many pairs of lines, the rest of both texts counts as changed. */
const MAX_LINE_PAIRS = 250_000;

const toLines = (text: string): string[] => (text === '' ? [] : text.split('\n'));

/** Returns the length of the longest common subsequence from each pair of line indexes onward. */
function measureCommonLines(oldLines: readonly string[], newLines: readonly string[]) {
  const width = newLines.length + 1;
  const lengths = new Uint32Array((oldLines.length + 1) * width);
  const getLength = (oldIndex: number, newIndex: number): number => lengths[oldIndex * width + newIndex] ?? 0;
  for (let oldIndex = oldLines.length - 1; oldIndex >= 0; oldIndex--) {
    for (let newIndex = newLines.length - 1; newIndex >= 0; newIndex--) {
      lengths[oldIndex * width + newIndex] =
        oldLines[oldIndex] === newLines[newIndex]
          ? getLength(oldIndex + 1, newIndex + 1) + 1
          : Math.max(getLength(oldIndex + 1, newIndex), getLength(oldIndex, newIndex + 1));
    }
  }
  return getLength;
}

/** Lists every line of both texts. Removed lines come before the lines that replace them. */
export function diffLines(oldText: string, newText: string): DiffLine[] {
  const [oldLines, newLines] = [toLines(oldText), toLines(newText)];
  const countCommonLines =
    oldLines.length * newLines.length > MAX_LINE_PAIRS ? () => 0 : measureCommonLines(oldLines, newLines);
  const lines: DiffLine[] = [];
  let [oldIndex, newIndex] = [0, 0];
  for (;;) {
    const [oldLine, newLine] = [oldLines[oldIndex], newLines[newIndex]];
    const prefersRemoval = countCommonLines(oldIndex + 1, newIndex) >= countCommonLines(oldIndex, newIndex + 1);
    if (oldLine !== undefined && oldLine === newLine) {
      lines.push({ kind: 'unchanged', text: oldLine });
      [oldIndex, newIndex] = [oldIndex + 1, newIndex + 1];
    } else if (oldLine !== undefined && (newLine === undefined || prefersRemoval)) {
      lines.push({ kind: 'removed', text: oldLine });
      oldIndex++;
    } else if (newLine !== undefined) {
      lines.push({ kind: 'added', text: newLine });
      newIndex++;
    } else return lines;
  }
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
