/**
 * Parses the top of a decisions or learnings file, and none of the rest. The top is the file's introduction and its
 * first entry, which is where ctx adds a new one:
 *
 *     # Decisions                          <- the top
 *     ## [2027-01-04] Queue emails
 *     We send them from a worker.
 *     ---
 *     ## [2026-11-20] Use PostgreSQL       <- the rest
 *
 * Markdown lets one part of a file change the meaning of another, for example with a link definition. If that may be
 * the case, the caller gets no result, and parses the whole file.
 */

import type { EntryType } from '../entry/entry';
import { type ParsedText, parseText } from './add-inputs';
import { mayHaveConflict } from './conflict-markers';
import { findLinkReferences, listPossibleLabels } from './link-definitions';
import type { ContextEntry } from './model';
import { filterWithinSpan, isInside, parseRegionMarker } from './outline';
import { hasHeadingEntries } from './parse';

export interface FileTop extends ParsedText {
  /** The only entry of `document`. */
  readonly entry: ContextEntry;
}

/**
 * Matches a heading as ctx writes it. `## [2027-01-04] (remark)` and `## [2027-01-04] #` don't match, because a heading
 * without a title may only group entries.
 */
const STANDARD_HEADING = /^## \[\d{4}-\d\d-\d\d(?:-\d{6})?\] [^\s(#]/gm;

/** Returns the offset of the second line that looks like an entry's heading. */
export function findTopEnd(text: string): number | undefined {
  const [, secondHeading] = text.matchAll(STANDARD_HEADING);
  return secondHeading?.index;
}

/** Whether the entry starts with a standard heading and ends with `---`, so that the next heading starts afresh. */
function isEnclosed({ text, outline, entry }: FileTop): boolean {
  const [firstHeading] = text.matchAll(STANDARD_HEADING);
  const endsWithSeparator = text.slice(entry.span.end).trim() === '---' && outline.blocks.at(-1)?.kind === 'rule';
  return firstHeading?.index === entry.span.start && endsWithSeparator;
}

/** Whether a region that another tool manages starts in the top. It may end further down, and so hide the entry. */
function hasOpenRegion({ text, outline }: FileTop): boolean {
  const startMarkers = outline.blocks.filter((block) => parseRegionMarker(block, text)?.isStart === true);
  return startMarkers.some(({ start }) => !isInside(start, outline.managedRegions));
}

/** Whether the entry may define a link such as `[spec]`, or use one that is defined elsewhere in the file. */
function mayShareDefinition({ text, outline, entry }: FileTop, fileText: string): boolean {
  if (text.includes(']:', entry.span.start)) return true;
  const references = findLinkReferences(text, filterWithinSpan(outline.blocks, entry.span), []);
  const definedLabels = listPossibleLabels(fileText);
  return references.some(({ label }) => definedLabels.has(label));
}

/**
 * A result guarantees two things. Parsing the whole file would give the same first entry. And without that entry's
 * lines, it would give the same other entries.
 */
export function parseFileTop(type: EntryType, fileText: string): FileTop | undefined {
  const topEnd = hasHeadingEntries(type) ? findTopEnd(fileText) : undefined;
  if (topEnd === undefined || mayHaveConflict(fileText)) return undefined;

  const parsed = parseText(type, fileText.slice(0, topEnd));
  const [entry, secondEntry] = parsed.document.entries;
  if (entry === undefined || secondEntry !== undefined) return undefined;

  const top = { ...parsed, entry };
  const isIndependent = isEnclosed(top) && !hasOpenRegion(top) && !mayShareDefinition(top, fileText);
  return isIndependent ? top : undefined;
}
