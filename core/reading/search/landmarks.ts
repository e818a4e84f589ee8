/**
 * Skims a page for its headings, code fences and words. `scanBlocks` and `lexPage` are exact, but too slow for
 * every candidate of a search. A mistake here, such as a heading in a comment, only affects a guess.
 */

import { splitFence } from '../../base/code-fence';
import { toLetters } from '../../documents/guides/line-map';
import { decodeEntities } from '../../model/entry/text-symbols';

/** Matches a line that starts with `## `, opens or closes a code block, or underlines a heading with `===` or `---`. */
const LANDMARK = /^(?:(#{1,6}) |[ \t]*(?:```|~~~)|(=|-)\2{2,}[ \t]*$).{0,400}/gm;
/** No other underline, heading, quote, table row or fence can be the text above an underline. */
const HEADING_TEXT_START = /^[^-=#>|`~]/;
const MAX_HEADING_LENGTH = 400;

export type Landmark =
  /** Its `line` starts with `#` signs, even if the heading is underlined. */
  | { readonly kind: 'heading'; readonly start: number; readonly level: number; readonly line: string }
  /** If it opens a code block, `openingLine` is its line. If it closes one, that is undefined. */
  | { readonly kind: 'fence'; readonly start: number; readonly openingLine: string | undefined };

export const getFence = (line = ''): string => splitFence(line)?.fence ?? '';

/**
 * Keeps track of code blocks across a line that looks like a fence.
 * @param openingLine the first line of the block that is open before this line, if any
 * @returns the first line of the block that is open after it, if any
 */
function followFence(openingLine: string | undefined, line: string): string | undefined {
  const { fence = '', info = '' } = splitFence(line) ?? {};
  if (openingLine === undefined) return info.includes('`') ? undefined : line;
  return info === '' && fence.startsWith(getFence(openingLine)) ? undefined : openingLine;
}

function readUnderlined(document: string, underlineStart: number, level: number): Landmark[] {
  const lineBreakAbove = underlineStart - 1;
  const start = document.lastIndexOf('\n', lineBreakAbove - 1) + 1;
  const text = document.slice(start, underlineStart).trim();
  const isHeading = HEADING_TEXT_START.test(text) && text.length <= MAX_HEADING_LENGTH;
  return isHeading ? [{ kind: 'heading', start, level, line: `${'#'.repeat(level)} ${text}` }] : [];
}

export function findLandmarks(document: string): Landmark[] {
  const landmarks: Landmark[] = [];
  let openingLine: string | undefined;
  for (const { 0: line, 1: hashes, 2: underline, index: start } of document.matchAll(LANDMARK)) {
    const isFence = hashes === undefined && underline === undefined;
    if (isFence) {
      openingLine = followFence(openingLine, line.trim());
      landmarks.push({ kind: 'fence', start, openingLine });
      continue;
    }

    const isInCode = openingLine !== undefined;
    if (isInCode) continue;
    if (hashes === undefined) landmarks.push(...readUnderlined(document, start, underline === '=' ? 1 : 2));
    else landmarks.push({ kind: 'heading', start, level: hashes.length, line });
  }
  return landmarks;
}

export const listHeadingLines = (document: string): string[] =>
  findLandmarks(document)
    .filter((landmark) => landmark.kind === 'heading')
    .map(({ line }) => line);

/** `![Logo]`, before its address */
const IMAGE_LABEL = /!\[[^[\]]*\](?=[([])/;
/** `](setup.md)` */
const LINK_ADDRESS = /\]\([^()]*\)/;
const LINK_ADDRESSES = new RegExp(LINK_ADDRESS, 'g');
const HTML_TAG = /<\/?[a-z]\w*(?:\s[\w-]+=[^<>]*)?\/?>/;
/** A site generator's tag, such as `{#anchor}` or `{% include note %}` */
const SITE_TAG = /\{[#:%{][^{}]*\}/;
const ADDRESS_OR_TAG = new RegExp(
  [IMAGE_LABEL, LINK_ADDRESS, HTML_TAG, SITE_TAG].map(({ source }) => source).join('|'),
  'gi',
);

/** Roughly removes what a page doesn't show as words. */
export const skimText = (markdown: string): string =>
  decodeEntities(markdown.replaceAll(ADDRESS_OR_TAG, '').replaceAll(/[*`[]/g, ''));

/** Drops spaces and punctuation, but keeps `C#` and `C++` apart from `C`. */
const toHeadingKey = (text: string): string =>
  toLetters(
    text
      .normalize('NFC')
      .toLowerCase()
      .replaceAll(/(?<=[a-z+])[#+]/g, 'x'),
  );

/** Creates a test for the headings that are the query, whatever their case, markup and punctuation. */
export function createHeadingTest(queryText = ''): (markdown: string) => boolean {
  const key = toHeadingKey(queryText);
  // Skimming takes the `<id>` in a code span for a tag, so the source is compared too.
  return (markdown) =>
    key !== '' &&
    [skimText(markdown), decodeEntities(markdown.replaceAll(LINK_ADDRESSES, ''))].some(
      (text) => toHeadingKey(text) === key,
    );
}

const BADGE_START = '[![';
/** `[Setup](#setup)` */
const CONTENTS_LINE = /^\[[^[\]]*\]\(#[^()]*\)$/;
/** `[Home](../index.md) > Setup` */
const BREADCRUMBS = /^\[[^[\]]*\]\([^()]*\) [/>›] [^.\n]{0,200}$/;

/** Whether a paragraph is a line of contents, a badge or breadcrumbs. It may have the right words, but no answer. */
export const isNavigation = (paragraph: string): boolean =>
  CONTENTS_LINE.test(paragraph) || paragraph.startsWith(BADGE_START) || BREADCRUMBS.test(paragraph);

const DIAGRAM_LANGUAGE =
  /^[\s{.]*(?:mermaid|plantuml|puml|uml|c4\w*|structurizr|dot|graphviz|d2|ditaa|nomnoml|(?:block|seq|act|nw)diag|kroki)\b/i;
const DIAGRAM_START = /^\s*(?:@startuml|sequenceDiagram|(?:graph|flowchart) (?:T[BD]|LR)|digraph\b)/;

/** @param language what follows the opening fence */
export const isDiagram = (language: string, code: string): boolean =>
  DIAGRAM_LANGUAGE.test(language) || DIAGRAM_START.test(code.slice(0, 200));
