/** Finds unresolved Git merge conflicts. */

import { findLineSpans, getLineNumberAt } from '../../base/blocks';
import type { Span } from '../fields/fields';

/** Git's default. The attribute `conflict-marker-size` sets another length. */
export const DEFAULT_MARKER_SIZE = 7;

export interface Conflict extends Span {
  readonly markerSize: number;
}

/** A quick test, which is false for almost every text. */
export const mayHaveConflict = (text: string): boolean => text.includes('<') && /^<+(?: |$)/m.test(text);

/**
 * Returns conflict regions, including their markers. Conflicts inside code blocks are found too, as Git sees them, but
 * indented example markers are ignored. The three markers have the same length. Short ones also occur in ordinary text,
 * such as a diff, so they count only as Git writes them: with labels, and with nothing after the `=`.
 */
export function findConflicts(text: string): readonly Conflict[] {
  const conflicts: Conflict[] = [];
  if (!mayHaveConflict(text)) return conflicts;
  const open = new Map<number, { readonly start: number; hasSeparator: boolean }>();
  for (const [lineStart, lineEnd] of findLineSpans(text, 0, text.length)) {
    const [, marker = '', label = ''] = /^(<+|=+|>+)(?:$| (.*))/.exec(text.slice(lineStart, lineEnd)) ?? [];
    const size = marker.length;
    const isLikeGit = marker.startsWith('=') ? label === '' : /^\S+(?: \(.*\))?$/.test(label);
    if (size < DEFAULT_MARKER_SIZE && !isLikeGit) continue;

    const conflict = open.get(size);
    if (marker.startsWith('<')) open.set(size, { start: lineStart, hasSeparator: false });
    else if (marker.startsWith('=') && conflict !== undefined) conflict.hasSeparator = true;
    else if (conflict?.hasSeparator === true) {
      // Git nests a longer pair of markers in a conflict if the merge has several bases.
      while ((conflicts.at(-1)?.start ?? -1) > conflict.start) conflicts.pop();
      conflicts.push({ start: conflict.start, end: lineEnd, markerSize: size });
      for (const [openSize, { start }] of open) if (start >= conflict.start) open.delete(openSize);
    }
  }
  return conflicts;
}

/** Returns the line number of the first marker. One of at least the default length counts without the other two. */
export function findConflictMarkerLine(text: string): number | undefined {
  const loneMarker = /^(?:<{7,} |>{7,} |<{7}$)/m.exec(text)?.index ?? Infinity;
  const start = Math.min(loneMarker, findConflicts(text)[0]?.start ?? Infinity);
  return start === Infinity ? undefined : getLineNumberAt(text, start);
}
