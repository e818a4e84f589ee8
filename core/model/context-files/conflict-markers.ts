/** Finds unresolved Git merge conflicts. */

import { findLineSpans } from '../../base/blocks';
import type { Span } from '../fields/fields';

/**
 * Returns conflict regions, including their markers. Conflicts inside code blocks are found too, as Git sees them, but
 * indented example markers are ignored.
 */
export function findConflicts(text: string): readonly Span[] {
  const conflicts: Span[] = [];
  if (!text.includes('<<<<<<<')) return conflicts;
  let start: number | undefined;
  let hasSeparator = false;
  for (const [lineStart, lineEnd] of findLineSpans(text, 0, text.length)) {
    const marker = /^(?:<{7}|={7}|>{7})(?= |$)/.exec(text.slice(lineStart, Math.min(lineEnd, lineStart + 8)))?.[0];
    if (marker === '<<<<<<<') {
      start = lineStart;
      hasSeparator = false;
    } else if (marker === '=======' && start !== undefined) hasSeparator = true;
    else if (marker === '>>>>>>>' && start !== undefined && hasSeparator) {
      conflicts.push({ start, end: lineEnd });
      start = undefined;
    }
  }
  return conflicts;
}
