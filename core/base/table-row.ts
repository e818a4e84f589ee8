/** Reads the rows of a Markdown table. */

const CELL_PIECE = /\\\||[^\\|]+|[^]/g;
const CELL_PIECE_OR_CODE = /\\.|``[^`]+``|`[^`]+`|[^\\`|]+|[^]/g;

/** Whether a line is the one below a table's header. */
export const isTableRule = (line = ''): boolean => /^[\s|:-]+$/.test(line) && line.includes('|') && line.includes('-');

/**
 * Splits a row at the pipes that aren't escaped. A cell has `|` for `\|`.
 * @param keepsCode whether a pipe in a code span stays in its cell, as its author meant. A code host splits there too.
 */
export function splitTableRow(line: string, keepsCode = false): readonly string[] {
  const cells = [''];
  for (const [piece] of line.trim().matchAll(keepsCode ? CELL_PIECE_OR_CODE : CELL_PIECE)) {
    if (piece === '|') cells.push('');
    else cells.push((cells.pop() ?? '') + piece);
  }
  if (cells.length > 1 && cells[0] === '') cells.shift();
  if (cells.length > 1 && cells.at(-1) === '') cells.pop();
  return cells.map((cell) => cell.replaceAll('\\|', '|').trim());
}
