/** Lets an agent read one section of a guide or a record instead of the whole page. */

import { countFitting } from '../../base/count-fitting';
import type { GuideView } from '../../documents/guides/guide';
import { utf8Length } from '../../model/entry/entry';
import { escapeLine, toSingleLine } from '../../model/entry/untrusted-text';
import {
  findSection,
  listSections,
  meansHeading,
  readHeading,
  type Section,
  toAnchor,
} from '../../reading/page/sections';
import type { GuidePassage } from '../../reading/search/guide-passage';

/** A shorter page is about as cheap to read as one of its sections with the outline. */
const MIN_LONG_PAGE_LENGTH = 4_000;
/** `get_team_entries` accepts IDs of up to 200 characters. */
const MAX_REFERENCE_LENGTH = 200;
const MAX_OUTLINE_BYTES = 2_000;

/** @returns undefined for the text above the first heading, and for a record's title */
function findSectionAt(document: string, line: number): Section | undefined {
  const sections = listSections(document);
  const section = sections.findLast((candidate) => candidate.line <= line);
  const isTitle = section === sections[0] && section?.level === 1;
  return isTitle || section?.anchor === '' ? undefined : section;
}

function toReference(id: string, anchor: string): string | undefined {
  const reference = escapeLine(`${id}#${anchor}`);
  return reference.length <= MAX_REFERENCE_LENGTH ? reference : undefined;
}

/**
 * @param line where a search's match is in the document
 * @returns the ID of the section around it, unless the page is short
 */
export function offerSection(id: string, document: string, line: number): string | undefined {
  const section = document.length < MIN_LONG_PAGE_LENGTH ? undefined : findSectionAt(document, line);
  return section && toReference(id, section.anchor);
}

/**
 * Like {@link offerSection}, for a guide. If a heading occurs twice, an abridged guide doesn't show which anchor is
 * meant, so the ID also gets the line number.
 */
export function offerGuideSection({ id, document, abridged }: GuideView, passage: GuidePassage): string | undefined {
  if (abridged === undefined) return offerSection(id, document, passage.documentLine);
  const { title } = findSectionAt(document, passage.documentLine) ?? {};
  if (title === undefined) return undefined;
  const isRepeated = abridged.repeated_headings.some((heading) => meansHeading(readHeading(heading).title, title));
  return toReference(isRepeated ? `${id}:${passage.line}` : id, toAnchor(title));
}

/** Lists as many levels of headings as fit. If even the top level doesn't, it lists as many of its headings as fit. */
function formatOutline(sections: readonly Section[], maxBytes: number): string {
  const levels = [...new Set(sections.map(({ level }) => level))].sort();
  const formatLevels = (count: number): string[] =>
    sections
      .filter(({ level }) => levels.indexOf(level) < count)
      .map(
        ({ level, anchor }) => `${'  '.repeat(levels.indexOf(level))}#${toSingleLine(anchor, MAX_REFERENCE_LENGTH)}`,
      );
  const hasRoomFor = (count: number): boolean => utf8Length(formatLevels(count).join('\n')) <= maxBytes;
  const levelCount = levels.findLastIndex((_, index) => hasRoomFor(index + 1)) + 1;
  const allLines = formatLevels(Math.max(1, levelCount));

  // Each line is counted with a line break. The last one has none, so the limit is one byte higher.
  const lineCount = countFitting(allLines, (line) => utf8Length(line) + 1, maxBytes + 1);
  const lines = allLines.slice(0, lineCount);
  const omitted = lines.length === sections.length ? [] : [`and ${sections.length - lines.length} more`];
  return ["The page's sections:", ...lines, ...omitted].join('\n');
}

export interface PagePart {
  /** Absent if the whole page is to be shown. */
  readonly section?: Section | undefined;
  /** Untrusted text. It is '' unless there is a section. */
  readonly outline: string;
  /** Says that the page lacks the heading. It quotes only the request. */
  readonly note: string;
}

/**
 * Finds the section that an agent asked for, and builds an outline of the page to show with it.
 * @param maxBytes the room for the page and its outline together
 */
export function findPagePart(
  title: string,
  document: string,
  { heading, line }: { readonly heading?: string | undefined; readonly line?: number | undefined },
  maxBytes: number,
): PagePart {
  if (heading === undefined) return { outline: '', note: '' };
  const sections = listSections(document);
  const section = findSection(sections, heading, line);
  if (section !== undefined)
    return { section, outline: formatOutline(sections, Math.min(MAX_OUTLINE_BYTES, maxBytes / 4)), note: '' };
  const note = `This page has no section "${toSingleLine(heading, 60)}", so it is shown from its start.\n\n`;
  return { outline: '', note: meansHeading(heading, title) ? '' : note };
}
