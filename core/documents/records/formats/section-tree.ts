/** Splits Markdown into lines and a tree of sections, regardless of the heading levels used. Runs in linear time. */

import { type MarkdownBlock, type HeadingBlock, findLineSpans, scanBlocks } from '../../../base/blocks';
import { findSectionEnds, isInside } from '../../../model/context-files/outline';

export function splitTextLines(text: string) {
  const codeBlocks = scanBlocks(text).filter(({ kind }) => kind === 'code');
  return [...findLineSpans(text)].map(([start, end]) => ({
    text: text.slice(start, end),
    isCode: isInside(start, codeBlocks) || isInside(end - 1, codeBlocks),
  }));
}

export interface Section {
  /** Empty for the root section. */
  readonly title: string;
  /** The heading and everything up to the next heading at the same or a higher level. */
  readonly fullText: string;
  /** The text between the heading and the next heading at any level. */
  readonly text: string;
  readonly sections: readonly Section[];
}

/** Matches text with several lines, final punctuation, a bold start or a label, such as `Status: accepted`. */
const LOOKS_LIKE_PROSE = /\n|[.:;,]$|^\W*\*\*|: /;

/**
 * Whether a block was meant as a heading. A paragraph followed by `---` is technically a heading, but the `---` is
 * usually meant as a separator.
 */
function isHeading(block: MarkdownBlock, text: string): block is HeadingBlock {
  if (block.kind !== 'heading' || block.depth > 0) return false;
  const title = text.slice(block.textStart, block.textEnd);
  return !block.isSetext || block.level === 1 || !LOOKS_LIKE_PROSE.test(title);
}

export const findHeadings = (text: string): readonly HeadingBlock[] =>
  scanBlocks(text).filter((block): block is HeadingBlock => isHeading(block, text));

export function buildSectionTree(text: string): Section {
  const headings = findHeadings(text);
  const sectionEnds = findSectionEnds(headings, text.length);

  let headingIndex = 0;
  const readSectionsUpTo = (end: number): readonly Section[] => {
    const sections: Section[] = [];
    for (
      let heading = headings[headingIndex];
      heading !== undefined && heading.start < end;
      heading = headings[headingIndex]
    ) {
      const sectionEnd = sectionEnds[headingIndex++] ?? end;
      sections.push({
        title: text.slice(heading.textStart, heading.textEnd).trim(),
        text: text.slice(heading.end, Math.min(headings[headingIndex]?.start ?? sectionEnd, sectionEnd)),
        fullText: text.slice(heading.start, sectionEnd),
        sections: readSectionsUpTo(sectionEnd),
      });
    }
    return sections;
  };

  return {
    title: '',
    fullText: text,
    text: text.slice(0, headings[0]?.start),
    sections: readSectionsUpTo(text.length),
  };
}
