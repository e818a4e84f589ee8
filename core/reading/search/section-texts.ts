/**
 * Cuts a guide or a decision record into sections for semantic search, whose model turns each text into a vector. One
 * vector for a whole page helps little.
 */

import { createLineCounter } from '../../base/blocks';
import { blankFencedCode } from '../../base/code-fence';
import { looksEnglish } from '../../base/looks-english';
import { splitDocument } from '../../model/fields/record-content';
import { findLandmarks } from './landmarks';

const MAX_SECTIONS = 40;
const MAX_PROSE_LENGTH = 600;
const MAX_HEADING_LENGTH = 200;
/** A section may start with a long block of code. */
const MAX_SCANNED_LENGTH = 8 * 1024;
const ADDRESS_OR_TAG = /\]\([^()\n]*\)|https?:\/\/\S+|<[^<>\n]*>/g;
const MARKUP_AND_SPACE = /(?:[\s#*`|>[\]]|[-=]{3,})+/g;

export interface SectionText {
  readonly text: string;
  /** The line of the document on which the section starts. */
  readonly line: number;
}

function toProse(markdown: string, maxLength: number): string {
  const withoutCode = blankFencedCode(markdown.slice(0, MAX_SCANNED_LENGTH));
  const words = withoutCode.replaceAll(ADDRESS_OR_TAG, ' ').replaceAll(MARKUP_AND_SPACE, ' ');
  return words.trim().slice(0, maxLength);
}

/** @returns the opening and the first sections, or nothing if the page isn't in English */
export function listSectionTexts(title: string, document: string): SectionText[] {
  const bodyStart = document.length - splitDocument(document).body.length;
  // The line that closes the front matter looks like a heading's underline.
  const headings = findLandmarks(document).filter(
    (landmark) => landmark.kind === 'heading' && landmark.start >= bodyStart,
  );
  const pageName = title.slice(0, MAX_HEADING_LENGTH);
  const opening = toProse(document.slice(0, headings[0]?.start), MAX_PROSE_LENGTH);
  const countLines = createLineCounter(document);
  const sections = headings.slice(0, MAX_SECTIONS).map(({ start }, index): SectionText => {
    const section = document.slice(start, headings[index + 1]?.start);
    const [headingLine = ''] = section.split('\n', 1);
    const heading = toProse(headingLine, MAX_HEADING_LENGTH);
    const prose = toProse(section.slice(headingLine.length), MAX_PROSE_LENGTH);
    return { text: `${pageName} - ${heading}\n${prose}`, line: countLines(start) };
  });
  const texts = [{ text: `${pageName}\n${opening}`, line: 1 }, ...sections];
  return looksEnglish(texts.map(({ text }) => text).join('\n')) ? texts : [];
}
