/** Builds the Markdown that the AsciiDoc and reStructuredText converters write. */

import { CsvError, parse } from 'csv-parse/sync';
import { findFencedCode } from '../../../base/code-fence';
import { HubError } from '../../../base/errors';
import { MAX_CONTENT_BYTES } from '../../../base/limits';
import { capitalize } from '../../../model/fields/labels';
import type { SkippedText } from './parsed-entries';

export interface ConvertedText {
  readonly markdown: string;
  /** Text that the rendered original doesn't show, or that is in another file. */
  readonly skippedTexts: readonly SkippedText[];
}

/** Each level copies its lines, so the limit keeps a conversion linear. */
const MAX_DEPTH = 20;
const MAX_COLUMNS = 100;
const MAX_CELLS = 100_000;

export function checkDepth(depth: number): void {
  if (depth > MAX_DEPTH)
    throw new HubError('bad_data', `The text is nested more than ${MAX_DEPTH} levels deep. Simplify it.`);
}

export function checkTableSize(columnCount: number, rowCount = 1): void {
  if (columnCount > MAX_COLUMNS || columnCount * rowCount > MAX_CELLS)
    throw new HubError('bad_data', `A table has more than ${MAX_COLUMNS} columns or ${MAX_CELLS} cells. Split it.`);
}

/**
 * Creates a function through which to pass each text that a reference inserts. It returns the text as it is, and throws
 * once the total is too long, because nested references could grow exponentially.
 */
export function createExpansionLimit(): (text: string) => string {
  let length = 0;
  return (text) => {
    length += text.length;
    if (length <= MAX_CONTENT_BYTES) return text;
    throw new HubError('too_large', `The references in the file expand to more than ${MAX_CONTENT_BYTES} characters.`);
  };
}

export const isBlank = (line = ''): boolean => !/\S/.test(line);

/** Returns the index of the first line from `start` on that matches, or else the number of lines. */
export function findLine(
  lines: readonly string[],
  start: number,
  isMatch: (line: string, index: number) => boolean,
): number {
  let index = start;
  while (index < lines.length && !isMatch(lines[index] ?? '', index)) index++;
  return index;
}

export function dedent(lines: readonly string[]): readonly string[] {
  const width = lines.reduce((min, line) => (isBlank(line) ? min : Math.min(min, line.search(/\S/))), Infinity);
  return lines.map((line) => line.slice(width));
}

export const joinBlocks = (blocks: readonly string[]): string => blocks.filter((block) => block !== '').join('\n\n');

/** Returns a run of backticks that is longer than any in the text, so that it can enclose the text. */
const chooseBackticks = (text: string, minLength: number): string =>
  '`'.repeat((text.match(/`+/g) ?? []).reduce((length, run) => Math.max(length, run.length + 1), minLength));

export function writeCodeSpan(code: string, minTicks = 1): string {
  const ticks = chooseBackticks(code, minTicks);
  const padding = /^`|`$/.test(code) ? ' ' : '';
  return ticks + padding + code.replaceAll('\n', ' ') + padding + ticks;
}

export function writeCode(lines: readonly string[], language = ''): string {
  const fence = chooseBackticks(lines.join('\n'), 3);
  const opening = fence + (/^[\w+#.-]+$/.test(language) ? language : '');
  return lines.every((line) => isBlank(line)) ? '' : [opening, ...lines, fence].join('\n');
}

export function writeLink(label: string, target: string): string {
  // `encodeURIComponent` leaves parentheses alone.
  const destination = target
    .replaceAll(/[\s<>]/g, encodeURIComponent)
    .replaceAll('(', '%28')
    .replaceAll(')', '%29');
  return `[${label.replaceAll('\n', ' ')}](${destination})`;
}

export const writeImage = (alt: string, target: string): string => `!${writeLink(alt, target)}`;

export const writeHeading = (level: number, title: string): string => `${'#'.repeat(Math.min(6, level))} ${title}`;

/** Puts `> ` before each line, and `>` on each empty one. */
export const writeQuote = (text: string): string => text.replaceAll(/^(?=(.)?)/gm, (_, first) => (first ? '> ' : '>'));

/** Writes a list item, and indents its further lines to align with the first. */
export const writeItem = (marker: string, text: string): string =>
  `${marker} ${text.replaceAll(/\n(?=.)/g, `\n${' '.repeat(marker.length + 1)}`)}`;

/** Writes a note or warning as a quote. Unquoted, its bold label would be read as a field, and be moved. */
export const writeAdmonition = (label: string, text: string): string =>
  writeQuote(`**${capitalize(label)}:**${/^(?:[-*+>|#]|\d+[.)]|```)/.test(text) ? '\n\n' : ' '}${text}`);

/** Escapes the lines that Markdown would read as a heading, a fence or a definition. */
export const writeParagraph = (text: string): string =>
  text.replaceAll(/^(?=#{1,6}(?: |$)|`{3,}[^`\n]*$|~~~|(?:=+|-+)$|\[[^[\]\n]+\]: )/gm, '\\');

/**
 * Writes a word as code, for when Markdown would hide some of its characters. Escapes would be visible in a terminal.
 * Punctuation around the word, such as parentheses or a final period, stays outside the code.
 */
export function protectWord(word: string): string {
  const start = word.search(/[^("']|$/);
  const end = word.split('').findLastIndex((character) => !`.,;:)"'`.includes(character)) + 1;
  return word.slice(0, start) + writeCodeSpan(word.slice(start, end)) + word.slice(end);
}

/** @param rows the cells as Markdown blocks */
export function writeTable(rows: readonly (readonly string[])[], hasHeader: boolean): string {
  const columnCount = rows.reduce((count, row) => Math.max(count, row.length), 0);
  checkTableSize(columnCount, rows.length);
  if (columnCount === 0) return '';

  // A Markdown cell can't contain lines of code, so each row becomes a list item.
  if (rows.some((row) => row.some((cell) => findFencedCode(cell).length > 0)))
    return joinBlocks(rows.map((row) => writeItem('-', joinBlocks(row))));

  const writeCell = (cell: string): string =>
    cell
      .replaceAll(/\n\n+|\n(?= *(?:[-*]|\d+\.) )/g, '<br>')
      .replaceAll(/\n */g, ' ')
      .replaceAll(/\\?\|/g, '\\|');
  const writeRow = (row: readonly string[]): string => `| ${row.map(writeCell).join(' | ')} |`;
  const header = Array.from({ length: columnCount }, (_, column) => (hasHeader ? (rows[0]?.[column] ?? '') : ''));
  return [header, header.map(() => '---'), ...rows.slice(hasHeader ? 1 : 0)].map(writeRow).join('\n');
}

export function parseCsvRows(lines: readonly string[], delimiter = ','): readonly (readonly string[])[] {
  const options = { delimiter, ltrim: true, relax_quotes: true, relax_column_count: true, skip_empty_lines: true };
  try {
    return parse(lines.join('\n'), options);
  } catch (error) {
    if (error instanceof CsvError) throw new HubError('bad_data', `A CSV table is invalid: ${error.message}`);
    throw error;
  }
}

/** Returns the index of the line after a Markdown code block, which people also write in the other formats. */
export function findFenceEnd(lines: readonly string[], start: number): number | undefined {
  if (!/^```[\w+#. -]*$/.test(lines[start] ?? '')) return undefined;
  const end = findLine(lines, start + 1, (line) => line.startsWith('```'));
  return lines[end] === '```' ? end + 1 : undefined;
}

export const toSkippedText = (description: string, texts: readonly string[], isForTools = true): SkippedText[] =>
  texts.length === 0 ? [] : [{ description, text: texts.join('\n'), isForTools }];
