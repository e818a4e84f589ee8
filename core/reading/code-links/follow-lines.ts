/**
 * Finds where some lines of a file are after the file was edited. An entry about `src/pool.ts:10-20` can then be shown
 * at the lines that have that code now.
 */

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
  if (block.join('').trim() === '') return undefined;
  const [index, ...others] = findBlock(block, lines);
  if (index === undefined || others.length > 0) return undefined;
  return { start: index + 1, end: index + block.length };
}

/** Dummy lines for the start and the end of the file, which are context too. No real line contains a line break. */
const TOP = 'top\nedge';
const BOTTOM = 'bottom\nedge';

/** Tries more and more lines of context, and returns the first result. */
function findWithContext(find: (size: number) => number | undefined): number | undefined {
  for (let size = 0; size <= CONTEXT_LINES; size++) {
    const index = find(size);
    if (index !== undefined) return index;
  }
  return undefined;
}

/**
 * Looks for the old lines in the new file, with more and more context until only one place fits. If they were edited,
 * it looks for the lines around them instead.
 * @returns undefined if the lines are gone, or if more than one place fits
 */
export function followLines(
  { start, end }: LineRange,
  oldLines: readonly string[],
  newLines: readonly string[],
): LineRange | undefined {
  if (end > oldLines.length) return undefined;
  if (oldLines.length === newLines.length && oldLines.every((line, index) => line === newLines[index]))
    return { start, end };

  // With an edge in front, a line's number is its index.
  const before = [TOP, ...oldLines, BOTTOM];
  const after = [TOP, ...newLines, BOTTOM];
  /** Finds old lines in the new file, and returns the index that is `offset` lines from their start. */
  const locate = (first: number, last: number, offset: number): number | undefined => {
    if (first < 0 || last >= before.length) return undefined;
    const range = findOnlyBlock(before.slice(first, last + 1), after);
    return range && range.start - 1 + offset;
  };

  const movedStart = findWithContext((size) => {
    // Lines that the old file had twice may now be only at their other place, so they need context.
    const wasUnique = findOnlyBlock(before.slice(Math.max(0, start - size), end + size + 1), before) !== undefined;
    return wasUnique ? locate(start - size, end + size, size) : undefined;
  });
  if (movedStart !== undefined) return { start: movedStart, end: movedStart + end - start };

  // The lines themselves were edited, so go by what is above and below them.
  const newStart = findWithContext((size) => locate(start - 1 - size, start - 1, size + 1));
  const newEnd = findWithContext((size) => locate(end + 1, end + 1 + size, -1));
  if (newStart === undefined || newEnd === undefined || newEnd < newStart) return undefined;
  return newEnd - newStart <= 2 * (end - start) + CONTEXT_LINES ? { start: newStart, end: newEnd } : undefined;
}
