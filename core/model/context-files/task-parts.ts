/**
 * Keeps a new task out of the wrong part of its file. A "part" has a heading above the level of task sections:
 *
 *     # Tasks
 *     ### Launch      <- a section
 *     ## Blocked      <- a part. A section that is appended to the file would be inside it.
 */

import type { HeadingBlock } from '../../base/blocks';
import { getTypeInfo } from '../entry/entry-types';
import { getHeadingText, isInside, type Outline } from './outline';

const SECTION_LEVEL = getTypeInfo('task').sectionLevel;
const OPEN_TASK = /^\S+[ \t]+\[ \]/m;

/** Lists the headings below the file's title, including the underlined ones. */
export function listTaskHeadings({ blocks, managedRegions }: Outline): HeadingBlock[] {
  const headings = blocks.filter(
    (block): block is HeadingBlock =>
      block.kind === 'heading' && block.depth === 0 && !isInside(block.start, managedRegions),
  );
  return headings[0]?.level === 1 ? headings.slice(1) : headings;
}

const isClosedPart = (text: string, part: HeadingBlock): boolean =>
  /^\P{L}*(?:blocked|done|completed?|archived?)\b/iu.test(getHeadingText(text, part));

/**
 * Selects the headings that a new task may go under. A section inside "Done" only has the same name as the one that the
 * user means. The user didn't choose the default section, so it must not be in any part but the one that opens the file.
 */
export function selectOpenSections(
  text: string,
  headings: readonly HeadingBlock[],
  defaultTitle: string,
): HeadingBlock[] {
  const sections: HeadingBlock[] = [];
  let parts: HeadingBlock[] = [];
  for (const heading of headings) {
    parts = parts.filter(({ level }) => level < heading.level);
    const isDefault = getHeadingText(text, heading).toLowerCase() === defaultTitle.toLowerCase();
    const isWrongPart = (part: HeadingBlock): boolean =>
      (isDefault && part !== headings[0]) || isClosedPart(text, part);
    if (!heading.isSetext && !parts.some(isWrongPart)) sections.push(heading);
    if (heading.level < SECTION_LEVEL) parts.push(heading);
  }
  return sections;
}

export interface SectionPlace {
  readonly level: number;
  /** The heading that follows the new section, or undefined at the end of the file. */
  readonly nextHeading: HeadingBlock | undefined;
}

/**
 * Finds a place for a new section that is in none of the parts, whatever they are called. It joins the sections above
 * the first part. If there are none, it becomes a part itself. Only a part that is the whole file, and has open
 * tasks, gets new sections.
 * @param indexHeading the table of contents, which stays last
 */
export function findTaskSectionPlace(
  text: string,
  outline: Outline,
  indexHeading: HeadingBlock | undefined,
): SectionPlace {
  const headings = listTaskHeadings(outline);
  const [firstPart, secondPart] = headings.filter(({ level }) => level < SECTION_LEVEL);
  if (firstPart === undefined) return { level: SECTION_LEVEL, nextHeading: undefined };

  const isWholeFile = firstPart === headings[0] && firstPart.level === 2 && secondPart === undefined;
  const firstItem = outline.blocks.find(({ kind }) => kind === 'item');
  const hasAllTasks = firstItem !== undefined && firstItem.start > firstPart.start;
  const isOpen = OPEN_TASK.test(text) && !isClosedPart(text, firstPart);
  if (isWholeFile && hasAllTasks && isOpen && firstPart !== indexHeading)
    return { level: SECTION_LEVEL, nextHeading: undefined };

  // To the parser, an underlined heading is text, so the tasks below it would become part of a section above it.
  const boundaries = headings.filter(({ isSetext }) => !isSetext);
  const hasRoomAbove = firstPart !== headings[0] || firstPart === indexHeading || firstPart.level === 1;
  if (hasRoomAbove && !firstPart.isSetext) return { level: SECTION_LEVEL, nextHeading: firstPart };
  return { level: 2, nextHeading: boundaries.find((heading) => heading.level === 1 || heading === indexHeading) };
}
