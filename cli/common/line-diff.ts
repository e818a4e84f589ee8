/** Formats a diff. Import this module on demand, because it loads the `diff` package. */

import { compareLines } from '../../core/base/compare-lines';
import { sanitizeBlock } from './output';

const toLines = (text: string): string[] => (text === '' ? [] : text.split(/(?<=\n)/));

/** Formats removed and added lines like a patch, without context. */
export function formatLineDiff(oldText: string, newText: string): string {
  const oldLines = toLines(oldText);
  const newLines = toLines(newText);

  // Leave out the common start and end, or a change that is too large to compare would print the whole file.
  let start = 0;
  let oldEnd = oldLines.length;
  let newEnd = newLines.length;
  while (start < oldEnd && oldLines[start] === newLines[start]) start++;
  while (start < Math.min(oldEnd, newEnd) && oldLines[oldEnd - 1] === newLines[newEnd - 1]) {
    oldEnd--;
    newEnd--;
  }

  return compareLines(oldLines.slice(start, oldEnd), newLines.slice(start, newEnd))
    .filter(({ kind }) => kind !== 'unchanged')
    .map(({ kind, text }) => `  ${kind === 'added' ? '+' : '-'} ${sanitizeBlock(text.replace(/\r?\n$/, ''))}\n`)
    .join('');
}
