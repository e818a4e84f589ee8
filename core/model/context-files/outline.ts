/** Builds the outline used to find entries: top-level headings and list items, sections, and regions to ignore. */

import {
  type MarkdownBlock,
  type HeadingBlock,
  NO_BREAK_SPACES,
  type OpaqueBlock,
  scanBlocks,
  normalizeMarkerSpaces,
} from '../../base/blocks';
import type { Span } from '../fields/fields';
import { removeAccents } from './fields';
import type { ContextSection } from './model';

export interface Outline {
  readonly blocks: readonly MarkdownBlock[];
  /** Top-level `#` headings. Underlined headings are treated as text, because `---` separates entries. */
  readonly headings: readonly HeadingBlock[];
  /** Code blocks and HTML, including comments. Nothing in them is a heading or a list item. */
  readonly opaqueBlocks: readonly OpaqueBlock[];
  /** Regions that other tools write between `<!-- NAME:START -->` and `<!-- NAME:END -->`, such as an index. */
  readonly managedRegions: readonly Span[];
}

const REGION_MARKER = /^<!--\s*([\w:.-]+):(START|END)\b/i;

/** Parses a comment that starts or ends a region managed by another tool. */
export function parseRegionMarker(
  block: MarkdownBlock,
  text: string,
): { readonly name: string; readonly isStart: boolean } | undefined {
  if (block.kind !== 'html' || !block.isComment || block.depth > 0) return undefined;
  const [, name, boundary] = REGION_MARKER.exec(text.slice(block.start, block.end)) ?? [];
  return name === undefined ? undefined : { name: name.toLowerCase(), isStart: boundary?.toUpperCase() === 'START' };
}

function findManagedRegions(blocks: readonly MarkdownBlock[], text: string): Span[] {
  const regions: Span[] = [];
  let openRegion: { readonly name: string; readonly start: number } | undefined;
  for (const block of blocks) {
    const marker = parseRegionMarker(block, text);
    if (marker?.isStart === true) openRegion ??= { name: marker.name, start: block.start };
    else if (marker !== undefined && openRegion?.name === marker.name) {
      regions.push({ start: openRegion.start, end: block.end });
      openRegion = undefined;
    }
  }
  return regions;
}

export const isOpaque = (block: MarkdownBlock): block is OpaqueBlock => block.kind === 'code' || block.kind === 'html';

const isTopLevelAtxHeading = (block: MarkdownBlock): block is HeadingBlock =>
  block.kind === 'heading' && !block.isSetext && block.depth === 0;

export function buildOutline(text: string): Outline {
  const blocks = scanBlocks(normalizeMarkerSpaces(text));
  return {
    blocks,
    headings: blocks.filter(isTopLevelAtxHeading),
    opaqueBlocks: blocks.filter(isOpaque),
    managedRegions: findManagedRegions(blocks, text),
  };
}

/** Returns the index of the first block that starts at or after an offset. `blocks` must be sorted. */
export function findFirstIndexFrom(blocks: readonly Span[], offset: number): number {
  let low = 0;
  let high = blocks.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((blocks[middle]?.start ?? 0) < offset) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the blocks that start within a span. */
export const filterWithinSpan = <T extends Span>(blocks: readonly T[], { start, end }: Span): readonly T[] =>
  blocks.slice(findFirstIndexFrom(blocks, start), findFirstIndexFrom(blocks, end));

/**
 * Whether an offset is inside any of the spans.
 * @param spans sorted and non-overlapping
 */
export function isInside(offset: number, spans: readonly Span[]): boolean {
  const precedingSpan = spans[findFirstIndexFrom(spans, offset + 1) - 1];
  return precedingSpan !== undefined && offset < precedingSpan.end;
}

/**
 * Whether a section is a table of contents, such as the `## Themes` list of archived entries. List items in a table of
 * contents aren't entries.
 */
export const isIndexSection = (title: string): boolean => /^(?:themes|index)$/i.test(title.trim());

const ABOUT_FILE_TITLE =
  /^(?:how to\b.*|.*\b(?:template|format|legend|index)|purpose|about\b.*|overview|introduction|notes|table of contents|contents|references?|see also|status (?:values|definitions|labels)|.*vorlage|legende|einleitung|modele|plantilla)$/;

/** Whether a section describes the file itself, such as `3. Template`. */
export function isAboutFile(title: string): boolean {
  const normalizedTitle = removeAccents(title).toLowerCase();
  return title.length <= 80 && ABOUT_FILE_TITLE.test(normalizedTitle.replaceAll(/[^a-z]+/g, ' ').trim());
}

/** Returns a heading's text, replacing non-breaking spaces in the same way as {@link normalizeMarkerSpaces}. */
export function getHeadingText(text: string, { textStart, textEnd }: HeadingBlock): string {
  const title = text.slice(textStart, textEnd);
  return text.charAt(textStart - 1).search(NO_BREAK_SPACES) === -1 ? title : title.replaceAll(NO_BREAK_SPACES, ' ');
}

/** Returns, for each heading, the offset of the next heading at the same or a higher level. */
export function findSectionEnds(headings: readonly HeadingBlock[], end: number): readonly number[] {
  const sectionEnds = new Array<number>(headings.length).fill(end);
  const openHeadingIndexes: number[] = [];
  for (const [index, { level, start }] of headings.entries()) {
    while ((headings[openHeadingIndexes.at(-1) ?? -1]?.level ?? 0) >= level)
      sectionEnds[openHeadingIndexes.pop() ?? 0] = start;
    openHeadingIndexes.push(index);
  }
  return sectionEnds;
}

/** Builds the sections below the file's title, excluding entry headings. */
export function buildSections(
  text: string,
  headings: readonly HeadingBlock[],
  isEntry: (heading: HeadingBlock) => boolean,
): ContextSection[] {
  const sectionEnds = findSectionEnds(headings, text.length);
  const sections: ContextSection[] = [];
  for (const [index, heading] of headings.entries()) {
    const { level, start, textStart, textEnd } = heading;
    if (level === 1 || isEntry(heading)) continue;

    const span = { start, end: start + text.slice(start, sectionEnds[index]).trimEnd().length };
    sections.push({ title: getHeadingText(text, heading), level, span, titleSpan: { start: textStart, end: textEnd } });
  }
  return sections;
}
