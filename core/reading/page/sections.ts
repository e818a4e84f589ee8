/** Finds the section of a guide or a record that a reference such as `docs/jobs.md#retries` means. */

import GithubSlugger, { slug } from 'github-slugger';
import { createLineCounter } from '../../base/blocks';
import { decodeHref } from '../../model/context-files/site-links';
import type { AnyToken, HeadingToken } from '../lexer/base/tokens';
import { lexPage, scanPage } from '../lexer/lex-page';
import { getShownText, toReadableLine } from '../lexer/shown-text';

export interface Section {
  readonly level: number;
  /** Untrusted plain text. */
  readonly title: string;
  /** As on GitHub, so it is unique within its page. */
  readonly anchor: string;
  /** The anchor that the author has set, as in `## Retries {#again}`. */
  readonly customAnchor: string | undefined;
  /** The heading's line in the document, from 1. */
  readonly line: number;
  /** The offsets of its text, which starts with its heading and includes its subsections. */
  readonly start: number;
  readonly end: number;
}

/** A whole paragraph above `---` is a heading too. */
const MAX_HEADING_LENGTH = 400;
const MAX_TARGET_LENGTH = 100;

/**
 * Reads a heading's text, and the anchor that its author has set.
 * @param above the line above the heading, which may set that anchor, as MyST's `(retries)=` does
 */
export function readHeading(markdown: string, above = '') {
  const tokens: AnyToken[] = lexPage(`${above}\n\n# ${markdown.slice(0, MAX_HEADING_LENGTH).replaceAll('\n', ' ')}`);
  const { tokens: words = [] } = (tokens.at(-1) ?? {}) as Partial<HeadingToken>;
  const customAnchor = tokens.findLast((token) => token['anchor'] !== undefined)?.['anchor'] as string | undefined;
  return { title: toReadableLine(words), shownText: getShownText(words).trim(), customAnchor };
}

export function listSections(document: string): Section[] {
  const slugger = new GithubSlugger();
  const countLines = createLineCounter(document);
  const sections: (Omit<Section, 'end'> & { end: number })[] = [];
  let open: typeof sections = [];

  const blocks = scanPage(document);
  for (const [index, block] of blocks.entries()) {
    if (block.kind !== 'heading') continue;
    const { level, start } = block;

    const previous = blocks[index - 1];
    const isShort = previous?.kind === 'paragraph' && previous.end - previous.start <= MAX_TARGET_LENGTH;
    const above = isShort ? document.slice(previous.start, previous.end) : '';
    const { title, shownText, customAnchor } = readHeading(
      document.slice(block.textStart, block.textEnd),
      /^\S+$/.test(above) ? above : '',
    );

    const section = {
      level,
      title,
      anchor: slugger.slug(shownText),
      customAnchor,
      line: countLines(start),
      start,
      end: document.length,
    };

    for (const other of open) if (other.level >= level) other.end = start;
    open = [...open.filter((other) => other.level < level), section];
    sections.push(section);
  }
  return sections;
}

/** Returns the anchor of the first heading with a title. */
export const toAnchor = (title: string): string => slug(title);

/** Makes anchors comparable, because site generators differ in the punctuation that they keep. */
const toLooseAnchor = (text: string): string => slug(text).replaceAll(/[-_]/g, '');

/** Whether a heading is the one that an anchor or its own words mean. */
export const meansHeading = (heading: string, title: string): boolean =>
  toLooseAnchor(decodeHref(heading)) === toLooseAnchor(title);

/**
 * @param heading an anchor, or a heading's words
 * @param line a line of the document in the section, which tells apart sections with the same heading
 */
export function findSection(sections: readonly Section[], heading: string, line = 0): Section | undefined {
  const text = decodeHref(heading);
  return (
    sections.findLast((section) => section.line <= line && meansHeading(heading, section.title)) ??
    sections.find(({ anchor, customAnchor }) => anchor === text || customAnchor === text) ??
    // `C#` and `C++` differ only in symbols.
    sections.find(({ title }) => title.toLowerCase() === text.trim().toLowerCase()) ??
    sections.find(({ title }) => meansHeading(heading, title))
  );
}
