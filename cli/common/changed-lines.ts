/** Prints the lines that a version has removed and added. */

import { toSingleLine } from '../../core/model/entry/untrusted-text';
import type { ChangedLines } from '../../core/model/lifecycle/version-history';

export const MAX_CHANGED_LINES = 20;
const MAX_LINE_LENGTH = 1_000;

function formatLines(lines: readonly string[], sign: string, advice: string): string {
  const shownLines = lines
    .slice(0, MAX_CHANGED_LINES)
    .map((line) => `    ${sign} ${toSingleLine(line, MAX_LINE_LENGTH)}\n`);
  const omittedCount = lines.length - shownLines.length;
  return shownLines.join('') + (omittedCount === 0 ? '' : `    … and ${omittedCount} more. ${advice}\n`);
}

/**
 * The lines are never cut to the terminal's width, because the change may be at a line's end.
 * @param advice how to see the lines that are left out
 */
export const formatChangedLines = ({ removed, added }: ChangedLines, advice: string): string =>
  formatLines(removed, '-', advice) + formatLines(added, '+', advice);
