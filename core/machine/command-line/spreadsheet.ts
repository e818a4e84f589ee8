/** Reads the CSV and TSV files that commands accept, in the forms that spreadsheets save them. */

import { CsvError, parse } from 'csv-parse/sync';
import { BACKTICK_FENCE } from '../../base/code-fence';
import { HubError } from '../../base/errors';

/** Describes a table in which each row has a key, such as an entry ID, and values for that key. */
export interface SheetLayout {
  /** The accepted headers of the key column, in lowercase and without spaces. Earlier ones take precedence. */
  readonly keyHeaders: readonly string[];
  /** Matches the header of a value column, in lowercase and without spaces. */
  readonly valueHeader: RegExp;
  /** The headers to suggest in error messages. */
  readonly expectedColumns: string;
  readonly isKey: (cell: string) => boolean;
  /** Recognizes a value by its content, so that its column is found under any header. */
  readonly isValue?: (cell: string) => boolean;
}

export interface SheetRecord {
  readonly line: number;
  readonly key: string;
  /** The row's values, without empty cells. */
  readonly values: readonly string[];
}

interface SheetRow {
  readonly line: number;
  readonly cells: readonly string[];
}

const DELIMITERS = ['\t', ';', ','];
/** The number of rows to search for the header, which may be below a title. */
const MAX_TITLE_ROWS = 20;

/** Decodes UTF-8 or UTF-16. Invalid bytes become U+FFFD, which is an error only in the columns that are used. */
export function decodeSpreadsheet(bytes: Uint8Array): string {
  const [firstByte, secondByte] = bytes;
  // Without a byte order mark, UTF-16 is recognized by the zero byte in an ASCII character.
  const isLittleEndian = (firstByte === 0xff && secondByte === 0xfe) || secondByte === 0;
  const isBigEndian = (firstByte === 0xfe && secondByte === 0xff) || firstByte === 0;
  if (isLittleEndian) return new TextDecoder('utf-16le').decode(bytes);
  return new TextDecoder(isBigEndian ? 'utf-16be' : 'utf-8').decode(bytes);
}

/** Reduces a header to lowercase letters and digits: `Entry ID (required)` -> `entryid`. */
const normalizeHeader = (cell: string): string => cell.toLowerCase().replaceAll(/\(.{0,40}\)|[^\p{L}\p{N}]/gu, '');

/** Matches a comment, or the code fence around a table that was copied from a chat. `#12` is an entry's number. */
const isComment = (text: string): boolean => /^#(?!\d+(?:[\t;,]|$))/.test(text) || text.startsWith(BACKTICK_FENCE);

/** @param maxRows the maximum number of rows. A limited read is a trial, so it skips malformed rows. */
function parseRows(text: string, delimiter: string, maxRows?: number): readonly SheetRow[] {
  const rows: SheetRow[] = [];
  let line = 1;
  try {
    parse(text, {
      delimiter,
      record_delimiter: '\n',
      relax_column_count: true,
      // Handwritten files have quotes inside unquoted cells.
      relax_quotes: true,
      ltrim: true,
      ...(maxRows === undefined ? {} : { to_line: maxRows, skip_records_with_error: true }),
      on_record: (record: string[], { lines }) => {
        // A stray quote makes a cell swallow the rows below it, up to the next quote.
        if (maxRows === undefined && record.some((cell) => /^"[^"\n]*\n|\n\S+\t/.test(cell)))
          throw createUnclosedQuoteError(line);
        const cells = record.map((cell) => cell.replaceAll(/[\s\u200B]+/g, ' ').trim());
        if (cells.some((cell) => cell !== '')) rows.push({ line, cells });
        line = lines + 1;
        return null;
      },
    });
  } catch (error) {
    throw error instanceof CsvError ? createUnclosedQuoteError(line) : error;
  }
  return rows;
}

const createUnclosedQuoteError = (line: number): HubError =>
  new HubError('bad_data', `line ${line} has a quote that isn't closed. Close it or remove it.`);

/**
 * Finds the header row, or returns undefined if data comes first. Its `score` is 2 if it names both the key column and
 * a value column, and 1 if it names only one of them.
 */
function findHeader(rows: readonly SheetRow[], layout: SheetLayout) {
  const { keyHeaders, valueHeader, isKey, isValue = () => false } = layout;
  let isBelowKey = false;
  for (const [index, { line, cells }] of rows.entries()) {
    const names = cells.map(normalizeHeader);
    const key = keyHeaders.find((name) => names.includes(name));
    const hasValueHeader = names.some((name) => valueHeader.test(name));
    const score = (key === undefined ? 0 : 1) + (hasValueHeader ? 1 : 0);
    const [firstCell = '', ...otherCells] = cells.filter((cell) => cell !== '');
    if (cells.some(isValue)) return undefined;
    // A lone match may be a title, a comment, or a user who is named "user".
    const isAboveValue = isValue(rows[index + 1]?.cells[0] ?? '');
    const isPlausibleHeader =
      !isBelowKey && !isComment(firstCell) && (key !== undefined || otherCells.length > 0 || isAboveValue);
    if (score === 2 || (score === 1 && isPlausibleHeader)) return { line, names, key, score };
    if (isKey(firstCell) && otherCells.length > 0) return undefined;
    isBelowKey ||= isKey(firstCell);
  }
  return undefined;
}

/**
 * Finds the delimiter and the header. Prefers the delimiter that reveals a header, and otherwise takes the first one in
 * the data, since keys never contain one.
 */
function detectFormat(text: string, layout: SheetLayout) {
  const lines = text.split('\n').filter((line) => !isComment(line.trim()));
  const unquotedText = lines.map((line) => line.replaceAll(/"[^"]*"/g, 'x')).join('\n');
  const fallbackDelimiter = /[^\s;,] *([\t;,])/.exec(unquotedText)?.[1] ?? /[;,]/.exec(unquotedText)?.[0] ?? '\t';
  const formats = [...new Set([fallbackDelimiter, ...DELIMITERS])].map((delimiter) => ({
    delimiter,
    header: findHeader(parseRows(text, delimiter, MAX_TITLE_ROWS), layout),
  }));
  return formats.reduce((bestFormat, format) =>
    (format.header?.score ?? 0) > (bestFormat.header?.score ?? 0) ? format : bestFormat,
  );
}

/** Returns the value columns: those with a matching header, and unnamed ones that follow those or the key. */
function findValueColumns(columnHeaders: readonly string[], keyColumn: number, { valueHeader }: SheetLayout): number[] {
  const valueColumns: number[] = [];
  let isValueColumn = false;
  for (const [column, name] of columnHeaders.entries()) {
    if (column === keyColumn || name !== '') isValueColumn = column === keyColumn || valueHeader.test(name);
    if (isValueColumn && column !== keyColumn) valueColumns.push(column);
  }
  return valueColumns;
}

/** Finds the key in a table without a header. Skips a column of row numbers, unless the numbers could be the keys. */
function findKeyColumn(rows: readonly SheetRow[], firstColumn: number, { isKey, isValue }: SheetLayout): number {
  const isNumbered = rows.every(({ cells }, index) => {
    const [rowNumber, nextCell = ''] = cells.slice(firstColumn);
    return rowNumber === String(index + 1) && isKey(nextCell) && isValue !== undefined && !isValue(nextCell);
  });
  return isNumbered ? firstColumn + 1 : firstColumn;
}

function readRecords(text: string, layout: SheetLayout): readonly SheetRecord[] {
  const { delimiter, header } = detectFormat(text, layout);
  const { line: headerLine = 0, names: headers = [], key: keyHeader = '' } = header ?? {};
  const rows = parseRows(text, delimiter)
    .filter(({ line, cells }) => line > headerLine && !isComment(cells[0] ?? ''))
    // Files that were joined together repeat the header.
    .filter(({ cells }) => header === undefined || cells.map(normalizeHeader).join() !== headers.join())
    // A line that was added by hand may use a different delimiter.
    .map(({ line, cells }) => ({ line, cells: cells.length > 1 ? cells : cells.join().split(/ ?[;,] ?/) }));
  const columnCount = rows.reduce((maxCount, { cells }) => Math.max(maxCount, cells.length), headers.length);
  const columnHeaders = Array.from({ length: columnCount }, (_, column) => headers[column] ?? '');
  // Returns the leftmost column in which any cell matches, or `columnCount` if none does.
  const findColumn = (isMatch: (cell: string) => boolean): number =>
    rows.reduce(
      (minColumn, { cells }) => (cells.some(isMatch) ? Math.min(minColumn, cells.findIndex(isMatch)) : minColumn),
      columnCount,
    );

  const findFirstUsedColumn = (): number => findColumn((cell) => cell !== '');
  const keyColumn =
    header === undefined ? findKeyColumn(rows, findFirstUsedColumn(), layout) : columnHeaders.indexOf(keyHeader);
  const createHeaderError = (problem: string): HubError =>
    new HubError('bad_data', `line ${headerLine} is a header ${problem}. Name the columns ${layout.expectedColumns}.`);
  if (header !== undefined && keyHeader === '') throw createHeaderError('that lacks a required column');
  if (header !== undefined && columnHeaders.lastIndexOf(keyHeader) !== keyColumn)
    throw createHeaderError(`with "${keyHeader}" twice`);

  // Unless the header names both kinds of column, look for the values by their content.
  const contentColumn = header?.score === 2 || layout.isValue === undefined ? columnCount : findColumn(layout.isValue);
  const valueColumns = new Set(
    contentColumn < columnCount && contentColumn !== keyColumn
      ? [contentColumn]
      : findValueColumns(columnHeaders, keyColumn, layout),
  );
  if (header !== undefined && valueColumns.size === 0 && layout.isValue === undefined)
    throw createHeaderError('that lacks a required column');

  return rows.map(({ line, cells }) => {
    const key = cells[keyColumn] ?? '';
    const values = cells.filter((cell, column) => cell !== '' && valueColumns.has(column));
    if ([key, ...values].some((cell) => cell.includes('\uFFFD')))
      throw new HubError('bad_data', `line ${line} is not UTF-8 text. Save the file as "CSV UTF-8".`);
    // The parser keeps the quotes if a space follows the closing one.
    return { line, key: key.replace(/^"(.*)"$/, '$1'), values };
  });
}

/**
 * Reads a table separated by commas, semicolons or tabs. With a header, columns may be in any order, and unknown ones
 * are ignored. Without a header, the key comes first.
 * @param fileName the file's name, for error messages
 * @throws HubError `bad_data`
 */
export function parseSpreadsheet(text: string, fileName: string, layout: SheetLayout): readonly SheetRecord[] {
  if (text.includes('\0')) {
    const problem = /^\uFFFD{2}.?\0/s.test(text)
      ? 'is UTF-16 text. Pass the file by name, or convert it to UTF-8.'
      : 'is not a text file. If it is a workbook, such as an .xlsx file, save it as CSV.';
    throw new HubError('bad_data', `${fileName} ${problem}`);
  }
  // Excel may name the delimiter on the first line.
  const normalizedText = text.replace(/^\uFEFF*(?:"?sep=."?(?=[\r\n]))?/i, '').replaceAll(/\r\n?/g, '\n');
  try {
    return readRecords(normalizedText, layout);
  } catch (error) {
    throw error instanceof HubError
      ? new HubError('bad_data', `${fileName}: ${error.message}`, { cause: error })
      : error;
  }
}
