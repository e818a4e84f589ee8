/** Compares two versions of a text line by line, in bounded time. */

import { diffArrays } from 'diff';

export interface DiffLine {
  readonly kind: 'unchanged' | 'removed' | 'added';
  readonly text: string;
}

/** The comparison takes quadratic time. Beyond this many pairs of lines, it looks only for a limited edit. */
const MAX_LINE_PAIRS = 250_000;
/** If more lines than this changed in a long text, all of both texts counts as changed. */
const MAX_CHANGED_LINES = 200;

const markLines = (kind: DiffLine['kind'], lines: readonly string[]): DiffLine[] =>
  lines.map((text) => ({ kind, text }));

/** Lists every line of both texts. Removed lines come before the lines that replace them. */
export function compareLines(oldLines: string[], newLines: string[]): DiffLine[] {
  const maxEditLength = oldLines.length * newLines.length > MAX_LINE_PAIRS ? MAX_CHANGED_LINES : Infinity;
  const changes = diffArrays(oldLines, newLines, { maxEditLength });
  if (changes === undefined) return [...markLines('removed', oldLines), ...markLines('added', newLines)];
  return changes.flatMap(({ added, removed, value }) => {
    if (added) return markLines('added', value);
    return markLines(removed ? 'removed' : 'unchanged', value);
  });
}
