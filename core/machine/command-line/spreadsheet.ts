/**
 * Reads the CSV and TSV files that commands accept, in the forms that spreadsheets save them.
 *
 * Each row has a "key", such as an entry ID or a user's name, and values for it. A `SheetLayout` says how to recognize
 * both. Start at `parseSpreadsheet`.
 */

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

interface SheetHeader {
  readonly line: number;
  /** The normalized header of each column. */
  readonly names: readonly string[];
  /** The header of the key column, if the row has one. */
  readonly key: string | undefined;
  /** {@link FULL_HEADER} or {@link PARTIAL_HEADER}. The higher score wins. */
  readonly score: number;
}

/** The score of a row that names both the key column and a value column. */
const FULL_HEADER = 2;
/** The score of a row that names only one of them. */
const PARTIAL_HEADER = 1;

const DELIMITERS = ['\t', ';', ','];
/** The number of rows to search for the header, which may be below a title. */
const MAX_TITLE_ROWS = 20;

/** The parts of a header that don't matter: a remark such as `(required)`, and all but letters and digits. */
const HEADER_DECORATION = /\(.{0,40}\)|[^\p{L}\p{N}]/gu;
/** A leading `#`, unless it starts a cell such as `#12`, which is an entry's number. */
const COMMENT_START = /^#(?!\d+(?:[\t;,]|$))/;
/**
 * A cell that has swallowed the rows below it, as happens between a stray quote and the next quote. Either its first
 * line opens a quote without closing it, or a later line looks like a tab-separated row.
 */
const RUNAWAY_CELL = /^"[^"\n]*\n|\n\S+\t/;
/** Captures a delimiter that follows some text, such as the `;` in `alice ;admin`. */
const DELIMITER_AFTER_TEXT = /[^\s;,] *([\t;,])/;
/** What may come before the table: byte order marks, and a line such as `sep=;`, in which Excel names the delimiter. */
const PREAMBLE = /^\uFEFF*(?:"?sep=."?(?=[\r\n]))?/i;

/** Reduces a header to lowercase letters and digits: `Entry ID (required)` -> `entryid`. */
const normalizeHeader = (cell: string): string => cell.toLowerCase().replaceAll(HEADER_DECORATION, '');

/** Matches a comment, or the code fence around a table that was copied from a chat. */
const isComment = (text: string): boolean => COMMENT_START.test(text) || text.startsWith(BACKTICK_FENCE);

/** @param maxRows the maximum number of rows. A limited read is a trial, so it skips malformed rows. */
function parseRows(text: string, delimiter: string, maxRows?: number): readonly SheetRow[] {
  const isTrial = maxRows !== undefined;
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
      ...(isTrial ? { to_line: maxRows, skip_records_with_error: true } : {}),
      on_record: (record: string[], { lines }) => {
        if (!isTrial && record.some((cell) => RUNAWAY_CELL.test(cell))) throw createUnclosedQuoteError(line);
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

/** Finds the header row, which may be below a title or comments. Returns undefined if data comes first. */
function findHeader(rows: readonly SheetRow[], layout: SheetLayout): SheetHeader | undefined {
  const { keyHeaders, valueHeader, isKey, isValue = () => false } = layout;
  let isBelowKey = false;
  for (const [index, { line, cells }] of rows.entries()) {
    if (cells.some(isValue)) return undefined;

    const names = cells.map(normalizeHeader);
    const key = keyHeaders.find((name) => names.includes(name));
    const hasKeyHeader = key !== undefined;
    const hasValueHeader = names.some((name) => valueHeader.test(name));
    if (hasKeyHeader && hasValueHeader) return { line, names, key, score: FULL_HEADER };

    // A row that names only one kind of column may be a title, a comment, or a user who is named "user".
    const [firstCell = '', ...otherCells] = cells.filter((cell) => cell !== '');
    const hasSeveralCells = otherCells.length > 0;
    const isAboveValue = isValue(rows[index + 1]?.cells[0] ?? '');
    const mayBeHeader = !isBelowKey && !isComment(firstCell);
    const namesOneColumn = hasKeyHeader || (hasValueHeader && (hasSeveralCells || isAboveValue));
    if (mayBeHeader && namesOneColumn) return { line, names, key, score: PARTIAL_HEADER };

    // A key with more cells beside it is data. A key alone may be a title, so the search continues.
    if (isKey(firstCell) && hasSeveralCells) return undefined;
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
  const fallbackDelimiter = DELIMITER_AFTER_TEXT.exec(unquotedText)?.[1] ?? /[;,]/.exec(unquotedText)?.[0] ?? '\t';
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
  let isTakingValues = false;
  for (const [column, name] of columnHeaders.entries()) {
    if (column === keyColumn) {
      isTakingValues = true;
      continue;
    }
    if (name !== '') isTakingValues = valueHeader.test(name);
    if (isTakingValues) valueColumns.push(column);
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

/** Returns the leftmost column in which any cell matches, or `columnCount` if none does. */
function findColumn(rows: readonly SheetRow[], columnCount: number, isMatch: (cell: string) => boolean): number {
  let leftmost = columnCount;
  for (const { cells } of rows) {
    const column = cells.findIndex(isMatch);
    if (column !== -1) leftmost = Math.min(leftmost, column);
  }
  return leftmost;
}

/** Reads the rows below the header, without comments. */
function readDataRows(text: string, delimiter: string, header: SheetHeader | undefined): SheetRow[] {
  const headerLine = header?.line ?? 0;
  const rows: SheetRow[] = [];
  for (const { line, cells } of parseRows(text, delimiter)) {
    if (line <= headerLine || isComment(cells[0] ?? '')) continue;
    // Files that were joined together repeat the header.
    if (header !== undefined && cells.map(normalizeHeader).join() === header.names.join()) continue;
    // A line that was added by hand may use a different delimiter.
    rows.push({ line, cells: cells.length > 1 ? cells : cells.join().split(/ ?[;,] ?/) });
  }
  return rows;
}

function toRecord({ line, cells }: SheetRow, keyColumn: number, valueColumns: ReadonlySet<number>): SheetRecord {
  const key = cells[keyColumn] ?? '';
  const values = cells.filter((cell, column) => cell !== '' && valueColumns.has(column));
  if ([key, ...values].some((cell) => cell.includes('\uFFFD')))
    throw new HubError('bad_data', `line ${line} is not UTF-8 text. Save the file as "CSV UTF-8".`);
  // The parser keeps the quotes if a space follows the closing one.
  return { line, key: key.replace(/^"(.*)"$/, '$1'), values };
}

function readRecords(text: string, layout: SheetLayout): readonly SheetRecord[] {
  const { delimiter, header } = detectFormat(text, layout);
  const { line: headerLine = 0, names: headers = [], key: keyHeader = '' } = header ?? {};
  const rows = readDataRows(text, delimiter, header);
  const columnCount = rows.reduce((maxCount, { cells }) => Math.max(maxCount, cells.length), headers.length);
  const columnHeaders = Array.from({ length: columnCount }, (_, column) => headers[column] ?? '');
  const createHeaderError = (problem: string): HubError =>
    new HubError('bad_data', `line ${headerLine} is a header ${problem}. Name the columns ${layout.expectedColumns}.`);

  // Find the key column. A header must name it exactly once.
  let keyColumn: number;
  if (header === undefined) {
    const firstUsedColumn = findColumn(rows, columnCount, (cell) => cell !== '');
    keyColumn = findKeyColumn(rows, firstUsedColumn, layout);
  } else {
    if (keyHeader === '') throw createHeaderError('that lacks a required column');
    keyColumn = columnHeaders.indexOf(keyHeader);
    if (columnHeaders.lastIndexOf(keyHeader) !== keyColumn) throw createHeaderError(`with "${keyHeader}" twice`);
  }

  // Find the value columns. Unless the header names both kinds of column, look for the values by their content first.
  const { isValue } = layout;
  const searchesContent = header?.score !== FULL_HEADER && isValue !== undefined;
  const contentColumn = searchesContent ? findColumn(rows, columnCount, isValue) : columnCount;
  const isFoundByContent = contentColumn < columnCount && contentColumn !== keyColumn;
  const valueColumns = new Set(isFoundByContent ? [contentColumn] : findValueColumns(columnHeaders, keyColumn, layout));
  if (header !== undefined && valueColumns.size === 0 && isValue === undefined)
    throw createHeaderError('that lacks a required column');

  return rows.map((row) => toRecord(row, keyColumn, valueColumns));
}

/**
 * Reads a table separated by commas, semicolons or tabs. With a header, columns may be in any order, and unknown ones
 * are ignored. Without a header, the key comes first.
 * @param fileName the file's name, for error messages
 * @throws HubError `bad_data`
 */
export function parseSpreadsheet(text: string, fileName: string, layout: SheetLayout): readonly SheetRecord[] {
  if (text.includes('\0')) {
    const problem = 'is not a text file. If it is a workbook, such as an .xlsx file, save it as CSV in UTF-8.';
    throw new HubError('bad_data', `${fileName} ${problem}`);
  }

  const normalizedText = text.replace(PREAMBLE, '').replaceAll(/\r\n?/g, '\n');
  try {
    return readRecords(normalizedText, layout);
  } catch (error) {
    throw error instanceof HubError
      ? new HubError('bad_data', `${fileName}: ${error.message}`, { cause: error })
      : error;
  }
}
