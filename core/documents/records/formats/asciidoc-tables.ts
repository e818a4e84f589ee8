/** Splits an AsciiDoc table into rows and cells. */

import { getNamedAttribute } from './asciidoc-inline';
import { checkTableSize, parseCsvRows } from './markdown-writer';

export interface AsciiDocCell {
  readonly text: string;
  /** `a` if the cell holds blocks, and `l` if it is literal. */
  readonly style?: string | undefined;
}

interface SpanningCell extends AsciiDocCell {
  readonly columnSpan: number;
  readonly rowSpan: number;
}

/** Matches what may precede a cell's separator: a span or a repetition, an alignment and a style, as in `2+^a|`. */
const CELL_SPECIFIER = /(?:^|\s)(?:(\d{1,2})?(?:\.(\d{1,3}))?([*+]))?[<^>]?(?:\.[<^>])?([adehlms])?$/;
const MAX_SPECIFIER_LENGTH = 16;

/** Splits a table's text at its separators. A cell's specifier is at the end of the piece before that cell. */
function splitCells(text: string, separator: string): readonly SpanningCell[] {
  // Each escaped separator is replaced with NUL while the text is split, and is put back below.
  const pieces = text.replaceAll(`\\${separator}`, '\0').split(separator);
  checkTableSize(1, pieces.length);

  const specifiers = pieces.map((piece, index) => {
    if (index === pieces.length - 1) return null;
    // Directly after a separator, a letter is text.
    return CELL_SPECIFIER.exec((index === 0 ? '' : '|') + piece.slice(-MAX_SPECIFIER_LENGTH));
  });

  const cells: SpanningCell[] = [];
  for (const [index, piece] of pieces.entries()) {
    const [, count = '1', rowSpan = '1', operator, style] = specifiers[index - 1] ?? [];
    const cellText = piece
      .slice(0, piece.length - (specifiers[index]?.[0].length ?? 0))
      .replaceAll('\0', separator)
      .trim();
    if (index === 0 && cellText === '') continue;

    const cell = {
      text: cellText,
      style,
      columnSpan: operator === '+' ? Number(count) || 1 : 1,
      rowSpan: Number(rowSpan),
    };
    // Repeating only short cells keeps the size of the result proportional to the source.
    const copyCount = operator === '*' ? Number(count) : 1;
    if (cellText.length * copyCount > 100) cells.push({ ...cell, columnSpan: cell.columnSpan * copyCount });
    else cells.push(...Array<SpanningCell>(copyCount).fill(cell));
  }
  return cells;
}

/** Returns each column's style from the `cols` attribute. `1,2*a` is a plain column and two of style `a`. */
function readColumns(cols: string): readonly (string | undefined)[] {
  const specifiers = /^\d+$/.test(cols) ? [`${cols}*`] : cols.split(/[,;]/).map((specifier) => specifier.trim());
  const counts = specifiers.map((specifier) => Number(/^(\d+)\*/.exec(specifier)?.[1] ?? 1));
  checkTableSize(counts.reduce((sum, count) => sum + count, 0));
  return specifiers.flatMap((specifier, index) =>
    Array<string | undefined>(counts[index] ?? 1).fill(/[a-z]$/.exec(specifier)?.[0]),
  );
}

/** Reads a table's rows. The text of a cell that spans rows or columns goes to the first of them. */
export function readAsciiDocTable(delimiter: string, lines: readonly string[], attributes: string) {
  const hasHeader =
    /%header|opt(?:ion)?s ?= ?["']?[\w, ]{0,60}\bheader/.test(attributes) ||
    (!attributes.includes('noheader') && lines[0] !== '' && lines[1] === '');

  const format = getNamedAttribute(attributes, 'format') ?? { ',': 'csv', ':': 'dsv' }[delimiter.charAt(0)];
  const valueSeparator = { csv: ',', dsv: ':', tsv: '\t' }[format?.slice(0, 3) ?? ''];
  if (valueSeparator !== undefined)
    return {
      hasHeader,
      rows: parseCsvRows(lines, valueSeparator).map((row) => row.map((text): AsciiDocCell => ({ text }))),
    };

  const separator = (getNamedAttribute(attributes, 'separator') ?? '').charAt(0) || delimiter.charAt(0);
  const styles = readColumns(getNamedAttribute(attributes, 'cols') ?? '0');
  const firstRow = splitCells(lines.find((line) => line !== '') ?? '', separator);
  const columnCount = styles.length || firstRow.reduce((count, { columnSpan }) => count + columnSpan, 0) || 1;
  checkTableSize(columnCount);

  const rows = new Map<number, AsciiDocCell[]>();
  /** For each column, the first row that no cell above covers. */
  const freeRows = Array<number>(columnCount).fill(0);
  for (const { text, style, columnSpan, rowSpan } of splitCells(lines.join('\n'), separator)) {
    const rowIndex = Math.min(...freeRows);
    const column = freeRows.indexOf(rowIndex);
    freeRows.fill(rowIndex + Math.max(rowSpan, 1), column, column + columnSpan);
    const row = rows.get(rowIndex) ?? [];
    rows.set(rowIndex, row);
    checkTableSize(columnCount, rows.size);
    while (row.length < column) row.push({ text: '' });
    row.push({ text, style: style ?? (hasHeader && rowIndex === 0 ? undefined : styles[column]) });
  }
  return { hasHeader, rows: [...rows.values()] };
}
