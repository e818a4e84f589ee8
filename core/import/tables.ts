/** Finds Markdown tables and parses those in which each row is a decision. No I/O. */
import { isPlaceholder } from '../markdown/fields';
import { classifyFieldName, normalizeFieldName } from './field-names';
import type { ParsedEntries } from './parsed-entries';
import { recordToDecision } from './decision-record';
import { splitTextLines } from './section-tree';
import { splitTableRow, isTableRule } from './labels';

interface Table {
  readonly names: readonly string[];
  readonly rows: (readonly string[])[];
}

export function findTables(text: string): { readonly tables: readonly Table[]; readonly rest: string } {
  const tables: Table[] = [];
  const rest: string[] = [];
  let open: Table | undefined;
  for (const { text: line, isCode } of splitTextLines(text)) {
    const isRow = line.includes('|') && !isCode;
    const above = rest.at(-1);
    if (open !== undefined && isRow) open.rows.push(splitTableRow(line));
    else if (isRow && isTableRule(line) && above?.includes('|') === true) {
      rest.pop();
      open = { names: splitTableRow(above), rows: [] };
      tables.push(open);
    } else {
      open = undefined;
      rest.push(line);
    }
  }
  return { tables, rest: rest.join('\n').trim() };
}

const TITLE = /^(?:topic|subject|name|summary|record|what|thema|betreff|sujet|tema|asunto|assunto|onderwerp|temat)$/;

/** Maps a column name to a decision field or `title`. */
const columnOf = (name: string): string | undefined =>
  TITLE.test(normalizeFieldName(name)) ? 'title' : classifyFieldName(name);

/** Whether a table has a decision column and isn't just an index of links to records. */
export function isLogTable({ names, rows }: Table): boolean {
  const columns = new Set(names.map(columnOf));
  const isIndex =
    rows.length > 0 && rows.every((cells) => cells.some((cell) => /\]\([^):]*\.(?:md|adoc|rst)[^)]*\)/.test(cell)));
  return !isIndex && (columns.has('decision') || columns.has('title')) && columns.size > 2;
}

/** Whether a cell is only a row number. */
const isCount = (name: string, text: string): boolean =>
  /^(?:no|nr|id|num|number)?$/.test(normalizeFieldName(name)) && /^[a-z]{0,8}[- #]?\d+\.?$/i.test(text);

export function readLogTable({ names, rows }: Table): ParsedEntries {
  const columns = names.map(columnOf);
  const titleAt = columns.indexOf(columns.includes('title') ? 'title' : 'decision');
  const left: string[] = [];
  const entries = rows.flatMap((cells) => {
    const cell = cells[titleAt] ?? '';
    const said = cell.replaceAll(/\[([^[\]]*)\]\([^()]*\)/g, '$1').trim();
    const title = said.replaceAll(/\s+/g, ' ');
    if (isPlaceholder(title)) {
      left.push(cells.join(' | '));
      return [];
    }
    const others = names.map((name, at) => ({ name: name.replaceAll('*', ''), text: cells[at] ?? '' }));
    const parts = others.filter(({ name, text }, at) => at !== titleAt && text !== '' && !isCount(name, text));
    // Keep the original cell in the body to preserve its links.
    const body = [...(said === cell ? [] : [cell]), ...cells.slice(names.length)].join('\n');
    return [{ ...recordToDecision({ title, parts, body }, []), key: title }];
  });
  return { entries, left: left.length === 0 ? [] : [{ what: 'rows without a title', text: left.join('\n') }] };
}
