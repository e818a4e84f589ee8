/** Splits reStructuredText's grid tables and simple tables into cells. */

import { eastAsianWidth } from 'get-east-asian-width';
import { checkTableSize, findLine, isBlank } from './markdown-writer';

export interface RstTable {
  /** Each cell is a list of lines. */
  readonly rows: string[][][];
  readonly hasHeader: boolean;
  /** The index of the line after the table. */
  readonly end: number;
}

/** Matches `+-----+-----+`, and `+=====+=====+` below a header. */
const GRID_BORDER = /^\+[-=][-=+]*\+$/;
/** Matches `=====  =====`, where each run marks a column. */
const SIMPLE_BORDER = /^=+ [ =]*$/;

/** Adds a NUL after each character that is two columns wide, so that offsets equal columns. `sliceCell` removes it. */
const padWideCharacters = (line: string): string =>
  line.replaceAll(/[^ -~]/gu, (character) => character.padEnd(eastAsianWidth(character.codePointAt(0) ?? 0), '\0'));
const sliceCell = (line: string, start: number, end?: number): string =>
  line.slice(start, end).replaceAll('\0', '').trimEnd();

function findColumnStarts(border: string, pattern: RegExp): readonly number[] {
  const starts = [...border.matchAll(pattern)].map(({ index }) => index);
  checkTableSize(starts.length - 1);
  return starts;
}

/**
 * Splits one line of a grid table into the pieces of its cells.
 * @param edges the offsets at which the table's borders have a corner
 */
function splitGridLine(line: string, edges: readonly number[]): { column: number; text: string }[] {
  const columns: number[] = [];
  for (const [column, edge] of edges.entries()) {
    if (/[+|]/.test(line.charAt(edge))) columns.push(column);
  }

  // In a row that isn't aligned with the borders, the bars still separate the cells.
  const isAligned = edges[columns.at(-1) ?? 0] === line.length - 1;
  if (!isAligned) {
    const texts = line.replaceAll(/^\||\|$/g, '').split('|');
    return texts.map((text, column) => ({ column, text: sliceCell(text, 0) }));
  }

  return columns.slice(1).map((next, index) => {
    const column = columns[index] ?? 0;
    return { column, text: sliceCell(line, (edges[column] ?? 0) + 1, edges[next]) };
  });
}

/** Reads a table drawn with `+`, `-` and `|`. The text of a cell that spans rows or columns goes to the first. */
function readGridTable(lines: readonly string[], start: number): RstTable {
  const end = findLine(lines, start, (line) => !/^[+|]/.test(line));
  const tableLines = lines.slice(start, end).map(padWideCharacters);
  const borders = tableLines.filter((line) => GRID_BORDER.test(line));
  const edgeSet = new Set(borders.flatMap((border) => findColumnStarts(border, /\+/g)));
  checkTableSize(edgeSet.size - 1, tableLines.length);
  const edges = [...edgeSet].sort((a, b) => a - b);

  const rows: string[][][] = [];
  /** For each column, the lines of the cell that no border has closed yet. */
  let openCells: (string[] | undefined)[] = [];
  let row: string[][] | undefined;
  for (const line of tableLines) {
    if (GRID_BORDER.test(line)) {
      openCells = [];
      row = undefined;
      continue;
    }

    for (const { column, text } of splitGridLine(line, edges)) {
      const openCell = openCells[column];
      if (/^[-=]{2,}$/.test(text)) {
        // This border ends only some of the cells. The others span the next row too.
        openCells[column] = undefined;
        row = undefined;
      } else if (openCell === undefined) {
        if (row === undefined) {
          row = edges.slice(1).map(() => []);
          rows.push(row);
        }
        const cell = [text];
        row[column] = cell;
        openCells[column] = cell;
      } else {
        openCell.push(text);
      }
    }
  }
  return { rows, hasHeader: tableLines.slice(1, -1).some((line) => line.startsWith('+=')), end };
}

/** Reads a table whose columns are marked by runs of `=`. A line with an empty first cell continues the row above. */
function readSimpleTable(lines: readonly string[], start: number): RstTable {
  const starts = findColumnStarts(lines[start] ?? '', /=+/g);
  const findBorder = (after: number): number => findLine(lines, after + 1, (line) => SIMPLE_BORDER.test(line));
  const secondBorder = findBorder(start);
  const lastBorder = isBlank(lines[secondBorder + 1]) ? secondBorder : findBorder(secondBorder);
  // Without a closing border, the table ends at the first blank line.
  const end = lastBorder < lines.length ? lastBorder + 1 : findLine(lines, start, isBlank);
  checkTableSize(starts.length, end - start);

  const tableLines = lines.slice(start + 1, end).map(padWideCharacters);
  const rows: string[][][] = [];
  for (const line of tableLines.filter((text) => !/^[-=]{2}[-= ]*$/.test(text))) {
    // Text that runs across a gap spans the columns.
    const cutStarts = starts.filter((offset) => isBlank(line.charAt(offset - 1)));
    const cells = starts.map((offset) =>
      cutStarts.includes(offset) ? sliceCell(line, offset, cutStarts[cutStarts.indexOf(offset) + 1]) : '',
    );
    const previousRow = isBlank(cells[0]) ? rows.at(-1) : undefined;
    if (previousRow === undefined) rows.push(cells.map((cell) => [cell]));
    else for (const [column, cell] of cells.entries()) previousRow[column]?.push(cell);
  }
  return { rows, hasHeader: tableLines.slice(0, -1).some((line) => SIMPLE_BORDER.test(line)), end };
}

export function readRstTable(lines: readonly string[], start: number): RstTable | undefined {
  const line = lines[start] ?? '';
  if (GRID_BORDER.test(line)) return readGridTable(lines, start);
  return SIMPLE_BORDER.test(line) ? readSimpleTable(lines, start) : undefined;
}
