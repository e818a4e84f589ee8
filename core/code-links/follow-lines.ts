/** Finds where some lines of a file have moved to. */

/** 1-based and inclusive. */
export interface LineRange {
  readonly start: number;
  readonly end: number;
}

export const overlaps = (a: LineRange, b: LineRange): boolean => a.start <= b.end && b.start <= a.end;

const CONTEXT_LINES = 3;
/** Bounds the comparisons in a file whose lines are all alike. */
const MAX_COMPARED_LINES = 50;

/** Lists the indexes at which a block starts. Indentation is ignored. */
function findBlock(block: readonly string[], lines: readonly string[]): number[] {
  const wanted = block.slice(0, MAX_COMPARED_LINES).map((line) => line.trim());
  return [...lines.keys()].filter((index) => wanted.every((line, offset) => lines[index + offset]?.trim() === line));
}

/** @returns undefined unless the file has the block exactly once */
export function findOnlyBlock(block: readonly string[], lines: readonly string[]): LineRange | undefined {
  const [index, ...others] = block.join('').trim() === '' ? [] : findBlock(block, lines);
  return index === undefined || others.length > 0 ? undefined : { start: index + 1, end: index + block.length };
}

/** Stand for the start and the end of the file, which are context too. No line has a line break. */
const TOP = 'top\nedge';
const BOTTOM = 'bottom\nedge';
const SIZES = Array.from({ length: CONTEXT_LINES + 1 }, (_, size) => size);

/** @returns undefined if the lines are gone, or if more than one place fits */
export function followLines(
  { start, end }: LineRange,
  oldLines: readonly string[],
  newLines: readonly string[],
): LineRange | undefined {
  if (end > oldLines.length) return undefined;
  if (oldLines.length === newLines.length && oldLines.every((line, index) => line === newLines[index]))
    return { start, end };
  // With an edge in front, a line's number is its index.
  const [before, after] = [oldLines, newLines].map((lines) => [TOP, ...lines, BOTTOM]) as [string[], string[]];
  const locate = (first: number, last: number): number | undefined => {
    const range = first < 0 || last >= before.length ? undefined : findOnlyBlock(before.slice(first, last + 1), after);
    return range && range.start - 1;
  };
  const findFirst = (find: (size: number) => number | undefined): number | undefined =>
    SIZES.reduce<number | undefined>((found, size) => found ?? find(size), undefined);
  const shift = (index: number | undefined, offset: number): number | undefined =>
    index === undefined ? undefined : index + offset;

  // Lines that the old file had twice may now be only at their other place, so they need context.
  const movedStart = findFirst((size) =>
    findOnlyBlock(before.slice(Math.max(0, start - size), end + size + 1), before) === undefined
      ? undefined
      : shift(locate(start - size, end + size), size),
  );
  if (movedStart !== undefined) return { start: movedStart, end: movedStart + end - start };
  // The lines themselves were edited, so go by what is above and below them.
  const newStart = findFirst((size) => shift(locate(start - 1 - size, start - 1), size + 1));
  const newEnd = findFirst((size) => shift(locate(end + 1, end + 1 + size), -1));
  if (newStart === undefined || newEnd === undefined || newEnd < newStart) return undefined;
  return newEnd - newStart <= 2 * (end - start) + CONTEXT_LINES ? { start: newStart, end: newEnd } : undefined;
}
