/** Reads the files and folders that an entry's `About` field lists. */

import { getField } from '../fields/parse';

/** Matches `:10`, `:10-20` and `#L10-L20`. */
export const LINE_SUFFIX = /(?::\d+(?:[-–:]\d+)?|#L\d+(?:-L?\d+)?)$/;

/** Paths are separated by commas, semicolons or line breaks. A path in backticks, or a glob's braces, may contain those. */
export function listAboutItems(content: string): string[] {
  const field = getField(content, 'about') ?? '';
  const items = field.matchAll(/`([^`]+)`|(?=\S)(?:\{[^`{}\n]{0,200}\}|[^`,;\n]){1,1000}/g);
  return [...items].map(([bare, quoted = bare]) => quoted.trim());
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
  listAboutItems(content).flatMap((item) => toAboutItem(item).path || []);

/** Each item costs a comparison with every file, and the entry's text is untrusted. */
const MAX_ITEMS = 200;

/** People also separate paths with spaces alone, so an item with spaces counts both as a whole and in parts. */
export const parseAbout = (content: string): AboutItem[] =>
  listAboutItems(content)
    .flatMap((item) => (item.includes(' ') ? [item, ...item.split(' ')] : item))
    .slice(0, MAX_ITEMS)
    .map(toAboutItem)
    .filter(({ path }) => path !== '');
