/** Finds what git leaves in a file when two branches changed the same lines, until a person settles it. Pure. */
import { findLineSpans } from './blocks';
import type { Span } from './model';

/** The regions with their markers, also in code blocks: git marks conflicts there, too. An indented example is text. */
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
