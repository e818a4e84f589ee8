/** Finds Markdown tables and parses those in which each row is a decision. */

import { isPlaceholder } from '../../../model/context-files/fields';
import { convertRecordToDecision } from './decision-record';
import { classifyFieldName, normalizeFieldName } from './field-names';
import { readTableRow, isTableDelimiterRow } from './labels';
import type { ParsedEntries } from './parsed-entries';
import { splitTextLines } from './section-tree';

interface Table {
  readonly columnNames: readonly string[];
  readonly rows: (readonly string[])[];
}

export function findTables(text: string): { readonly tables: readonly Table[]; readonly remainingText: string } {
  const tables: Table[] = [];
  const remainingLines: string[] = [];
  let openTable: Table | undefined;
  for (const { text: line, isCode } of splitTextLines(text)) {
    const isRow = line.includes('|') && !isCode;
    const lineAbove = remainingLines.at(-1);
    if (openTable !== undefined && isRow) openTable.rows.push(readTableRow(line));
    else if (isRow && isTableDelimiterRow(line) && lineAbove?.includes('|') === true) {
      remainingLines.pop();
      openTable = { columnNames: readTableRow(lineAbove), rows: [] };
      tables.push(openTable);
    } else {
      openTable = undefined;
      remainingLines.push(line);
    }
  }
  return { tables, remainingText: remainingLines.join('\n').trim() };
}

const TITLE_COLUMN =
  /^(?:topic|subject|name|summary|record|what|thema|betreff|sujet|tema|asunto|assunto|onderwerp|temat)$/;

/** Maps a column name to a decision field or `title`. */
const classifyColumn = (name: string): string | undefined =>
  TITLE_COLUMN.test(normalizeFieldName(name)) ? 'title' : classifyFieldName(name);

/** A relative link to a document, as in `[Use UTC](0001-use-utc.md)`. */
const LINK_TO_RECORD = /\]\([^):]{0,400}\.(?:md|adoc|rst)[^)]{0,400}\)/;

/** Whether a table has a decision column and isn't just an index of links to records. */
export function isLogTable({ columnNames, rows }: Table): boolean {
  const columnFields = new Set(columnNames.map(classifyColumn));
  const isIndex = rows.length > 0 && rows.every((cells) => cells.some((cell) => LINK_TO_RECORD.test(cell)));
  return !isIndex && (columnFields.has('decision') || columnFields.has('title')) && columnFields.size > 2;
}

/** Whether a cell is only a row number, such as `12` or `ADR-12` in the column `#` or `ID`. */
const isRowNumber = (name: string, text: string): boolean =>
  /^(?:no|nr|id|num|number)?$/.test(normalizeFieldName(name)) && /^[a-z]{0,8}[- #]?\d+\.?$/i.test(text);

export function readLogTable({ columnNames, rows }: Table): ParsedEntries {
  const columnFields = columnNames.map(classifyColumn);
  const titleIndex = columnFields.indexOf(columnFields.includes('title') ? 'title' : 'decision');

  const skippedRows: string[] = [];
  const entries: ParsedEntries['entries'][number][] = [];
  for (const cells of rows) {
    const titleCell = cells[titleIndex] ?? '';
    const cellText = titleCell.replaceAll(/\[([^[\]]*)\]\([^()]*\)/g, '$1').trim();
    const title = cellText.replaceAll(/\s+/g, ' ');
    if (isPlaceholder(title)) {
      skippedRows.push(cells.join(' | '));
      continue;
    }

    const labeledCells = columnNames.map((name, index) => ({
      name: name.replaceAll('*', ''),
      text: cells[index] ?? '',
    }));
    const parts = labeledCells.filter(
      ({ name, text }, index) => index !== titleIndex && text !== '' && !isRowNumber(name, text),
    );
    const extraCells = cells.slice(columnNames.length);
    // Keep the original cell in the body to preserve its links.
    const body = (cellText === titleCell ? extraCells : [titleCell, ...extraCells]).join('\n');

    const lines = labeledCells.filter(({ text }) => text !== '').map(({ name, text }) => `**${name}**: ${text}`);
    const excerpt = [...lines, ...extraCells].join('\n\n');
    entries.push({ ...convertRecordToDecision({ title, parts, body }, []), key: title, excerpt });
  }

  return {
    entries,
    skippedTexts:
      skippedRows.length === 0 ? [] : [{ description: 'rows without a title', text: skippedRows.join('\n') }],
  };
}
