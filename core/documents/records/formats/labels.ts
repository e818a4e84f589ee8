/**
 * Finds the properties that a decision record states as labeled values, in lines or in tables: `Date: 2016-02-12`,
 * `- **Status**: accepted` or `| Status | accepted |`. Start at `findLabeledParts`.
 */

import { splitTableRow } from '../../../base/table-row';
import { findLaterLabels } from '../../../model/fields/shared-line';
import { classifyStatusText } from '../../../model/fields/status';
import { classifyFieldName, isTranslatedFieldName, normalizeFieldName } from './field-names';
import { splitTextLines } from './section-tree';

export interface LabeledPart {
  /** The label as written. */
  readonly name: string;
  readonly text: string;
}

export const isTableDelimiterRow = (line: string): boolean => line.includes('-') && /^[ \t|:-]+$/.test(line);

/** A cell may contain `<br>`. */
export const readTableRow = (line: string): readonly string[] =>
  splitTableRow(line).map((cell) => cell.replaceAll(/<br ?\/?>/gi, '\n').trim());

interface Label extends LabeledPart {
  readonly isBold: boolean;
}

/** Matches `**Status**: accepted`, `**Status:** accepted` and `**Decision.** Use Redis`, also as list items. */
const BOLD_LABEL =
  /^[ \t]*(?:[-*+][ \t]+)?([*_]{1,3})([^*_\s](?:[^*_\n]{0,60}[^*_\s])?)(?:\1[ \t]*[:\uFF1A]{1,2}|[ \t]*[:\uFF1A]{1,2}[ \t]*\1|(\.)\1(?= |$))(.*)$/u;
/** Matches `Status: accepted`, but not a URL. `\uFF1A` is the full-width colon. */
const PLAIN_LABEL = /^[ \t]*(?:[-*+][ \t]+)?(\p{L}[\p{L}\p{N} _-]{0,40})[:\uFF1A]{1,2}(?!\/\/)(.*)$/u;
/** Matches `| Status | accepted |`. */
const ROW_LABEL = /^\|[ \t]*(?:\*\*)?(\p{L}[\p{L}\p{N} _-]{0,40})(?:\*\*)?:?(?:\*\*)?[ \t]*\|([^|]+)\|[ \t]*$/u;
/** Matches a label or a table row whose name may be in two languages: `- 日付 (Date): 2024-03-04`. */
const TRANSLATED_LABEL =
  /^[ \t]*(?:[-*+][ \t]+)?(\p{L}[^:\uFF1A]{1,60})[:\uFF1A](?!\/\/)(.*)$|^\|([^|]{1,60})\|([^|]+)\|$/u;
const TABLE_DELIMITER_ROW = /^\|[-:| \t]+\|[ \t]*$/;

function parseLabel(line: string): Label | undefined {
  const [, , boldName, trailingPeriod, boldText = ''] = BOLD_LABEL.exec(line) ?? [];
  // `**Decision.** Use Redis` has a label, but `**Use Redis.** It is fast` doesn't.
  if (boldName !== undefined && (trailingPeriod === undefined || classifyFieldName(boldName) !== undefined))
    return { name: boldName.trim(), text: boldText.trim(), isBold: true };

  const [, name, text = ''] = PLAIN_LABEL.exec(line) ?? ROW_LABEL.exec(line) ?? [];
  if (name !== undefined) return { name: name.trim(), text: text.trim(), isBold: false };

  const [, lineName, lineText, cellName, cellText] = TRANSLATED_LABEL.exec(line) ?? [];
  const translatedName = cellName ?? lineName ?? '';
  if (!isTranslatedFieldName(translatedName)) return undefined;
  return { name: translatedName.trim(), text: (cellText ?? lineText ?? '').trim(), isBold: false };
}

/** Matches emphasis around a label and its value, as in `*Status: Draft · Date: 2026*`. It may end on a later line. */
const EMPHASIZED_FIELD = /^([ >]{0,5}(?:[-*+] )?)([*_]{1,3})(\p{L}[^:*_]{0,30}:(?! ?[*_]).*?)(?:\2(?!\w)|$)/u;

/** Puts each field of a line on its own, if one of them is the status. */
function separateFields(writtenLine: string): string {
  // A bar ends a status before facts without labels, as in `Proposed · 2026 · Ada`, and a dot doesn't.
  const line = writtenLine.replace(EMPHASIZED_FIELD, '$1$3').replaceAll(/ [·•] /g, ' | ');
  const [quote = ''] = /^(?: {0,3}> ?)?/.exec(line) ?? [];
  const mayChange = !line.startsWith('|') && (line !== writtenLine || /[:\uFF1A].*[:\uFF1A]/.test(line));
  const label = mayChange ? parseLabel(line.slice(quote.length)) : undefined;
  if (label === undefined) return writtenLine;
  const first = { name: label.name, valueStart: line.trimEnd().length - label.text.length };
  const laterLabels = findLaterLabels(line, first, line.length);
  if (![first, ...laterLabels].some(({ name }) => classifyFieldName(name) === 'status')) return writtenLine;

  const [marker = ''] = /^[\s>]*(?:[-*+]\s+)?/.exec(line) ?? [];
  let text = '';
  let offset = 0;
  for (const { gap } of laterLabels) {
    text += `${line.slice(offset, gap.start)}\n${marker}`;
    offset = gap.end;
  }
  return text + line.slice(offset);
}

/** Returns a copy of a document in which no status shares its line, as it does in `Status: Draft · Date: 2026`. */
export function separateStatusLines(document: string): string {
  const lines = splitTextLines(document);
  const separated = lines.map(({ text, isCode }) => (isCode ? text : separateFields(text)));
  return lines.every(({ text }, index) => text === separated[index]) ? document : separated.join('\n');
}

/** Returns the index of a table's header row among a paragraph's lines, or a negative number. */
const findTableStart = (lines: readonly string[]): number =>
  lines.findIndex((line, index) => index > 0 && line.includes('|') && isTableDelimiterRow(line)) - 1;

/** What a line is: a label with its value, a table's delimiter row (`rule`), or other text (undefined). */
type LineLabel = Label | 'rule' | undefined;

/**
 * Reads a two-column table that lists a record's properties. As on GitHub, the outer pipes are optional, a missing cell
 * is empty, and extra cells are ignored.
 * @returns a label for each row, or undefined for any other table
 */
function readPropertyRows(rows: readonly string[]): readonly LineLabel[] | undefined {
  if (readTableRow(rows[1] ?? '').length !== 2) return undefined;
  const labels = rows.map((row): LineLabel => {
    if (/^[-:| \t]+$/.test(row)) return 'rule';
    // `<br>` stays as written, because converting it would change the records that are already imported.
    const [cell = '', text = ''] = splitTableRow(row);
    const withoutEmphasis = cell.replace(/^(\*|_{1,2}|`)([^*_`]+)\1$/, '$2');
    const label = parseLabel(`| ${withoutEmphasis} | value |`);
    return label && { ...label, text };
  });
  const hasKnownField = labels.some(
    (label) => typeof label === 'object' && classifyFieldName(label.name) !== undefined,
  );
  return hasKnownField ? labels : undefined;
}

/**
 * Returns the index of a status that follows its label in a row, as in `| Status | Accepted |`, or -1.
 * `| Status | Superseded by |` has none, because both cells name columns.
 */
const findStatusCell = (cells: readonly string[]): number =>
  cells.findIndex(
    (cell, index) =>
      classifyFieldName(cells[index - 1] ?? '') === 'status' &&
      classifyStatusText(cell) !== undefined &&
      !/ (?:by|on)\W*$/i.test(cell),
  );

/** Matches columns such as "Supersedes", where a record has links. A link in another column suggests an index. */
const RELATION = /super[sc]ede|replace|amend|extend|relate|links|author|decider/i;

/** Matches the target of a link without a scheme, such as `](0003-go.md)`. */
const LOCAL_LINK = /\]\([^):]{0,400}\)/;

/** Reads a single-row table, using its header cells as labels. */
function readSingleRowTable(lines: readonly string[]): readonly LabeledPart[] {
  const [header = '', , row = ''] = lines;
  const columnNames = readTableRow(header);
  const cells = readTableRow(row);
  const isSingleRowTable =
    lines.length === 3 &&
    findTableStart(lines) === 0 &&
    columnNames.some((name) => classifyFieldName(name) !== undefined);
  if (!isSingleRowTable) return [];

  // A table that lists decisions, or links to them, can also have just one row.
  const isDecisionLog = columnNames.some((name, index) => {
    const field = classifyFieldName(name);
    if (field === 'decision') return true;
    return LOCAL_LINK.test(cells[index] ?? '') && field !== 'status' && !RELATION.test(name);
  });
  if (isDecisionLog) return [];

  // If the row starts with a label such as "Date", the labels are on the left and not in the header.
  if (classifyFieldName(cells[0] ?? '') !== undefined) return [];
  // In `| Status | Rejected |`, the header is the first property.
  if (findStatusCell(columnNames) === 1 && classifyStatusText(cells[0] ?? '') === undefined) return [];
  return columnNames.map((name, index) => ({ name: name.replaceAll('*', ''), text: cells[index] ?? '' }));
}

interface Paragraph {
  readonly lines: string[];
  readonly isCode: boolean;
}

function splitParagraphs(text: string): readonly Paragraph[] {
  const paragraphs: Paragraph[] = [];
  let openParagraph: Paragraph | undefined;
  for (const { text: line, isCode } of splitTextLines(text)) {
    if (line.trim() === '' && !isCode) openParagraph = undefined;
    else if (openParagraph?.isCode === isCode) openParagraph.lines.push(line);
    else {
      openParagraph = { lines: [line], isCode };
      paragraphs.push(openParagraph);
    }
  }
  return paragraphs;
}

/** A labeled value that the following lines may continue. */
interface OpenValue extends LabeledPart {
  readonly continuationLines: string[];
}

/**
 * Whether a value continues into the next paragraph. A rationale can span paragraphs, but a name, date or status can't.
 */
function continuesInNextParagraph({ name, text, continuationLines }: OpenValue): boolean {
  const isStillEmpty = text === '' && continuationLines.length === 0;
  if (isStillEmpty) return true;
  const field = classifyFieldName(name);
  return field !== undefined && !['status', 'date', 'updated', 'title'].includes(field);
}

/** Joins a value's lines, removing the common indentation from continuation lines. */
function joinValueLines({ text, continuationLines }: OpenValue): string {
  const nonBlankLines = continuationLines.filter((line) => line.trim() !== '');
  const commonIndent = nonBlankLines.reduce((minIndent, line) => Math.min(minIndent, line.search(/\S/)), 4);
  return [text, ...continuationLines.map((line) => line.slice(commonIndent))].join('\n').trim();
}

/**
 * Finds the label of each line in a paragraph, which may end with a table of properties.
 * @returns also the index of that table's first row, or the number of lines if there is no such table
 */
function readLineLabels({ lines, isCode }: Paragraph): { labels: readonly LineLabel[]; firstRowIndex: number } {
  if (isCode) return { labels: [], firstRowIndex: lines.length };

  const tableStart = findTableStart(lines);
  const rowLabels = tableStart < 0 ? [] : (readPropertyRows(lines.slice(tableStart)) ?? []);
  const firstRowIndex = lines.length - rowLabels.length;
  const textLines = lines.slice(0, firstRowIndex);
  const textLabels = textLines.map((line) => (TABLE_DELIMITER_ROW.test(line) ? 'rule' : parseLabel(line)));
  return { labels: [...textLabels, ...rowLabels], firstRowIndex };
}

/** Whether a label counts even among lines of prose. */
const isClearLabel = ({ name, isBold }: Label): boolean => isBold || classifyFieldName(name) !== undefined;

/**
 * Extracts labeled values. In a paragraph where every line has a label, all labels are recognized. In other paragraphs,
 * only bold labels and known field names are recognized.
 */
export function findLabeledParts(text: string): {
  readonly parts: readonly LabeledPart[];
  readonly remainingText: string;
} {
  const labeledValues: OpenValue[] = [];
  const remainingLines: string[] = [];
  let openValue: OpenValue | undefined;
  for (const paragraph of splitParagraphs(text)) {
    const { lines, isCode } = paragraph;
    const tableParts = isCode ? [] : readSingleRowTable(lines);
    if (tableParts.length > 0) {
      labeledValues.push(...tableParts.map((part) => ({ ...part, continuationLines: [] })));
      continue;
    }

    const { labels, firstRowIndex } = readLineLabels(paragraph);
    const isLabelList = !isCode && labels.every((label) => label !== undefined);

    // A line without a label continues the open value, if there is one, and otherwise stays in the text.
    let targetLines =
      openValue !== undefined && continuesInNextParagraph(openValue) ? openValue.continuationLines : remainingLines;
    targetLines.push('');
    for (const [index, line] of lines.entries()) {
      const label = labels[index];
      if (label === 'rule' && isLabelList) continue;
      const isRow = index >= firstRowIndex;
      // A row never continues the value in the row above it.
      if (isRow) targetLines = remainingLines;

      const startsValue = typeof label === 'object' && (isRow || isLabelList || isClearLabel(label));
      if (startsValue) {
        openValue = { ...label, continuationLines: [] };
        labeledValues.push(openValue);
        targetLines = openValue.continuationLines;
      } else targetLines.push(line);
    }
    if (targetLines === remainingLines) openValue = undefined;
  }

  return {
    parts: labeledValues.map((value) => ({ name: value.name, text: joinValueLines(value) })),
    remainingText: remainingLines.join('\n').trim(),
  };
}

/**
 * Finds the status in a table with more than two columns, unless the table compares options. It is either below a
 * "Status" header in a table with one row, or to the right of a "Status" cell.
 */
function findWideTableStatus({ lines }: Paragraph): string | undefined {
  const tableStart = findTableStart(lines);
  const rows = tableStart < 0 ? [] : lines.slice(tableStart).map(readTableRow);
  const secondColumnName = normalizeFieldName(rows[0]?.[1] ?? '');
  const hasValueColumn = /^(?:value|wert|valeur|valor|details?)?$/.test(secondColumnName);

  // The status follows its label. A second status beside it suggests that the columns are options.
  const statusRow = rows.find((row) => findStatusCell(row) !== -1);
  if (statusRow !== undefined) {
    const [status, nextCell = ''] = statusRow.slice(findStatusCell(statusRow));
    const comparesOptions = !hasValueColumn && classifyStatusText(nextCell) !== undefined;
    return comparesOptions ? undefined : status;
  }

  // The status is below its header. `readSingleRowTable` leaves such a table in the text if its row has links.
  const [header = [], , onlyRow = []] = rows.length === 3 ? rows : [];
  const columnStatus = onlyRow[header.findIndex((name) => classifyFieldName(name) === 'status')];
  const listsOtherThings = header.some((name) => /option|alternative|decision|^\W*(?:adr|record)\W*$/i.test(name));
  if (!listsOtherThings && classifyStatusText(columnStatus ?? '') !== undefined) return columnStatus;

  // Below the header, a row that starts with the label has a status, even if its word is unknown.
  if (!hasValueColumn) return undefined;
  const labeledRow = rows.slice(1).find(([name = '']) => classifyFieldName(name) === 'status');
  return labeledRow?.[1];
}

const HTML_ROW = /<tr\b[^<>]*>((?:(?!<\/?tr\b)[^])*)/gi;

/** Finds the status in an HTML table, either next to its label or, in a table of two rows, below it. */
function findHtmlTableStatus(text: string): string | undefined {
  const rows = [...text.matchAll(HTML_ROW)].map(([, row = '']) =>
    row
      .split(/<t[dh]\b[^<>]*>/i)
      .slice(1)
      .map((cell) => cell.replaceAll(/<[^<>]*>/g, '').trim()),
  );
  const isLabel = (cell = ''): boolean => classifyFieldName(cell) === 'status';
  const labeledRow = rows.find(([name, value = '']) => isLabel(name) && classifyFieldName(value) === undefined);
  const besideLabel = labeledRow?.[1];
  if (besideLabel !== undefined) return besideLabel;

  if (rows.length !== 2) return undefined;
  const [header = [], values = []] = rows;
  return values[header.findIndex((cell) => isLabel(cell))];
}

/** Finds a status among properties that stay in the text as they are, because they are quoted or in a table. */
export function findEmbeddedStatus(text: string): string | undefined {
  const proseLines = splitTextLines(text).map(({ text: line, isCode }) =>
    isCode ? '' : line.replace(/^ {0,3}> ?/, ''),
  );
  const prose = proseLines.join('\n');
  const part = findLabeledParts(prose).parts.find(({ name }) => classifyFieldName(name) === 'status');
  if (part !== undefined) return part.text;

  for (const paragraph of splitParagraphs(prose)) {
    const status = findWideTableStatus(paragraph);
    if (status !== undefined) return status;
  }
  return findHtmlTableStatus(prose);
}
