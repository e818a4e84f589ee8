/** Reads the files and folders that an entry's `About` field lists. */

import { getField } from '../fields/parse';

/** Matches `:10`, `:10-20` and `#L10-L20`. */
export const LINE_SUFFIX = /(?::\d+(?:[-–:]\d+)?|#L\d+(?:-L?\d+)?)$/;

/**
 * Matches one item: text in backticks, or text up to a separator. A glob's braces, as in `*.{ts,js}`, stay together.
 */
const ITEM = /`([^`]+)`|(?=\S)(?:\{[^`{}\n]{0,200}\}|[^`,;\n]){1,1000}/g;

/** Lists the field's items, which are separated by commas, semicolons or line breaks. */
export function listAboutItems(content: string): string[] {
  const field = getField(content, 'about') ?? '';
  return [...field.matchAll(ITEM)].map(([wholeItem, textInBackticks]) => (textInBackticks ?? wholeItem).trim());
}

export interface AboutItem {
  /** As written. */
  readonly text: string;
  /** Relative to the project, with forward slashes. */
  readonly path: string;
  readonly lines?: { readonly start: number; readonly end: number } | undefined;
}

/** Splits `src/pool.ts:10-20` into its path and lines. In `pool.ts:10:5`, the second number is a column. */
export function splitLineSuffix(text: string): Pick<AboutItem, 'path' | 'lines'> {
  const [suffix = ''] = LINE_SUFFIX.exec(text) ?? [];
  const [, first, last = first] = /(\d+)(?:[-–]L?(\d+))?/.exec(suffix) ?? [];
  const [start = 0, end = 0] = [Number(first ?? 0), Number(last ?? 0)].sort((a, b) => a - b);
  return { path: text.slice(0, text.length - suffix.length), lines: start === 0 ? undefined : { start, end } };
}

function toAboutItem(text: string): AboutItem {
  const { path, lines } = splitLineSuffix(text);
  const slashedPath = path.replaceAll('\\', '/').replace(/^\.?\//, '');
  return { text, path: slashedPath.normalize('NFC'), lines };
}

export const listAboutPaths = (content: string): string[] =>
  listAboutItems(content)
    .map((item) => toAboutItem(item).path)
    .filter((path) => path !== '');

/** The most items that are read. Each one costs a comparison with every file, and the entry's text is untrusted. */
const MAX_ITEMS = 200;

/** Parses the field. People also separate paths with spaces, so `a b` yields the three paths `a b`, `a` and `b`. */
export const parseAbout = (content: string): AboutItem[] =>
  listAboutItems(content)
    .flatMap((item) => (item.includes(' ') ? [item, ...item.split(' ')] : item))
    .slice(0, MAX_ITEMS)
    .map(toAboutItem)
    .filter(({ path }) => path !== '');
