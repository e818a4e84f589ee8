/** Finds the section of a guide or a record that a reference such as `docs/jobs.md#retries` means. No I/O. */

import GithubSlugger, { slug } from 'github-slugger';
import { createLineCounter } from '../base/blocks';
import { type PagePlace, parseGuideReference } from '../guides/guide';
import type { AnyToken, HeadingToken } from '../lexer/base/tokens';
import { lexPage, scanPage } from '../lexer/lex-page';
import { getShownText, toReadableLine } from '../lexer/shown-text';
import { decodeHref } from '../markdown/site-links';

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

/** @param above the line above the heading, which may name it */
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

/** Site generators differ in the punctuation that they keep. */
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
    sections.find(({ title }) => meansHeading(heading, title))
  );
}

export interface SectionReference {
  /** Any name of a guide or an entry. A path may end with a line, as in `docs/jobs.md:41`. */
  readonly page: string;
  readonly heading: string;
}

const FILE_AND_HEADING =
  /^(.+?\.(?:md[xc]?|markdown|mdown|mkd|adoc|asciidoc|asc|re?st|html|erb)(?::\d{1,9})?)#{1,6} ?([^ #].*)$/i;
/** In `shop#12`, the number is an entry's. */
const NAME_AND_HEADING = /^(.*[\w)])#(?! ?\d+\)?$)(.+)$/;

/** Splits `docs/jobs.md#retries`, `shop/ADR-41#context` or `#12#context`. */
export function parseSectionReference(text: string): SectionReference | undefined {
  const [, page, heading] = FILE_AND_HEADING.exec(text.trim()) ?? NAME_AND_HEADING.exec(text.trim()) ?? [];
  return page === undefined || heading === undefined ? undefined : { page, heading };
}

/** Splits an ID such as `docs/jobs.md:41` or `docs/jobs.md#retries`. */
export function parseGuideId(id: string): PagePlace & { readonly name: string } {
  // A heading follows a file's extension, so any earlier `#` is part of the path, as in `docs/c#/style.md`.
  const [, page = id, heading] = (/#L\d+(?:-L?\d+)?$/.test(id) ? undefined : FILE_AND_HEADING.exec(id.trim())) ?? [];
  return { ...parseGuideReference(page), heading };
}
