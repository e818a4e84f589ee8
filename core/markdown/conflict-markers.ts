/** Finds unresolved Git merge conflicts. No I/O. */
import { findLineSpans } from './blocks';
import type { Span } from './model';

/**
 * Returns conflict regions, including their markers. Conflicts inside code blocks count too, as they do for Git, but
 * indented example markers are ignored.
 */
export function findConflicts(text: string): readonly Span[] {
  const found: Span[] = [];
  if (!text.includes('<<<<<<<')) return found;
  let start: number | undefined;
  let isHalf = false;
  for (const [from, to] of findLineSpans(text, 0, text.length)) {
    const mark = /^(?:<{7}|={7}|>{7})(?= |$)/.exec(text.slice(from, Math.min(to, from + 8)))?.[0];
    if (mark === '<<<<<<<') [start, isHalf] = [from, false];
    else if (mark === '=======' && start !== undefined) isHalf = true;
    else if (mark === '>>>>>>>' && start !== undefined && isHalf) {
      found.push({ start, end: to });
      start = undefined;
    }
  }
  return found;
}
