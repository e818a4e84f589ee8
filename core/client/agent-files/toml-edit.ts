/**
 * Adds and removes a simple table and a top-level setting in a TOML file. The file is edited as text, then parsed to
 * verify that nothing else changed.
 */

import { isDeepStrictEqual } from 'node:util';
import { parse as parseToml, TomlError } from 'smol-toml';
import type { AgentConfigFile } from './agent-configs';
import { appendBlock, removeBlock, detectEol, isOurValue, createManualEditError, type ConfigEdit } from './config-edit';

type Table = Readonly<Record<string, unknown>>;

function parseTable(text: string): Table {
  try {
    return parseToml(text);
  } catch (error) {
    if (!(error instanceof TomlError)) throw error;
    const [reason = ''] = error.message.split('\n');
    throw createManualEditError(`it is not valid TOML (line ${error.line}, column ${error.column}): ${reason}`);
  }
}

const isTable = (value: unknown): value is Table =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Describes the one table that we add, `[parent.name]`. */
function describeOurTable({ values: [firstValue] }: AgentConfigFile) {
  const [parent = '', name = ''] = firstValue?.path.map(String) ?? [];
  const values = firstValue?.value ?? {};
  // Strings and string arrays have the same syntax in TOML and JSON.
  const fieldLines = Object.entries(values).map(([key, value]) => `${key} = ${JSON.stringify(value)}`);
  return { parent, name, values, lines: [`[${parent}.${name}]`, ...fieldLines] };
}

/** Removes a table and its subtables. Preserves blank lines and comments before the next table. */
function removeTables(text: string, parent: string, name: string): string {
  // Matches `[mcp_servers.ctx]` and `[mcp_servers.ctx.env]`, with or without quotes and spaces.
  const headerPattern = new RegExp(
    String.raw`^[ \t]*\[[ \t]*(["']?)${parent}\1[ \t]*\.[ \t]*(["']?)${name}\2[ \t]*[.\]]`,
  );

  const remainingLines: string[] = [];
  // Where our table starts, while the loop is inside it.
  let cutIndex: number | undefined;
  for (const line of text.split(/(?<=\n)/)) {
    const isTableHeader = /^[ \t]*\[/.test(line);
    if (isTableHeader) cutIndex = headerPattern.test(line) ? remainingLines.length : undefined;

    // A blank line or comment is kept for now, and is cut if another line of our table follows it.
    const isBlankOrComment = /^\s*(?:#|$)/.test(line);
    if (cutIndex === undefined || isBlankOrComment) remainingLines.push(line);
    else remainingLines.length = cutIndex;
  }
  return remainingLines.join('');
}

function createTableEdit(config: AgentConfigFile): ConfigEdit {
  const { parent, name, values, lines } = describeOurTable(config);

  /** Splits the parsed file into our table and everything else. */
  function splitTables(text: string): { readonly ourTable: unknown; readonly otherTables: Table } {
    const { [parent]: tables, ...otherTables } = parseTable(text);
    if (!isTable(tables)) return { ourTable: undefined, otherTables: { ...otherTables, [parent]: tables } };
    const { [name]: ourTable, ...siblings } = tables;
    // Treat an empty table as absent.
    return {
      ourTable,
      otherTables: { ...otherTables, [parent]: Object.keys(siblings).length === 0 ? undefined : siblings },
    };
  }

  /** Whether our table is the only difference between the two texts. */
  function differsOnlyInOurTable(textWithoutTable: string, textWithTable: string): boolean {
    try {
      const oldTables = splitTables(textWithoutTable);
      const newTables = splitTables(textWithTable);
      return (
        oldTables.ourTable === undefined &&
        isOurValue(newTables.ourTable, values) &&
        isDeepStrictEqual(oldTables.otherTables, newTables.otherTables)
      );
    } catch {
      return false; // The edit produced invalid TOML.
    }
  }

  function insert(text: string | undefined): string {
    const { ourTable } = splitTables(text ?? '');
    if (text !== undefined && isOurValue(ourTable, values)) return text;
    if (ourTable !== undefined)
      throw createManualEditError(`"${parent}.${name}" already exists with a different command. Rename or remove it`);

    const newText = appendBlock(text, lines);
    if (differsOnlyInOurTable(text ?? '', newText)) return newText;
    throw createManualEditError(
      `ctx cannot add a table to "${parent}" in its current format. Write each table as [${parent}.…]`,
    );
  }

  function remove(text: string): string | undefined {
    if (!isOurValue(splitTables(text).ourTable, values)) return text;

    const block = lines.join(detectEol(text));
    const start = text.indexOf(block);
    const restoredText = start === -1 ? text : removeBlock(text, start, start + block.length);
    if (differsOnlyInOurTable(restoredText ?? '', text)) return restoredText;

    const remainingText = removeTables(text, parent, name);
    if (differsOnlyInOurTable(remainingText, text)) return remainingText.trim() === '' ? undefined : remainingText;
    throw createManualEditError(`ctx cannot remove "${parent}.${name}" in its current format. Remove it manually`);
  }

  return { insert, remove };
}

/** Matches directives such as `#:schema`, which must stay at the top of the file. */
const DIRECTIVES_PATTERN = /^(?:#:.*\r?\n)*/;

/** Adds a top-level setting, unless the user has chosen a value for it. It must come before the first table. */
function insertSetting(text: string, line: string): string {
  if (Object.keys(parseTable(line)).some((key) => key in parseTable(text))) return text;
  return text.replace(DIRECTIVES_PATTERN, (directives) => directives + line + detectEol(text).repeat(2));
}

function removeSetting(text: string, line: string): string | undefined {
  const eol = detectEol(text);
  const remainingText = text.replace(text.includes(line + eol + eol) ? line + eol + eol : line + eol, '');
  return remainingText === '' && text !== '' ? undefined : remainingText;
}

export function createTomlEdit(config: AgentConfigFile): ConfigEdit {
  const tableEdit = createTableEdit(config);
  const { setting } = config;
  if (setting === undefined) return tableEdit;
  return {
    insert: (text) => insertSetting(tableEdit.insert(text) ?? '', setting),
    remove(text) {
      const remainingText = removeSetting(text, setting);
      return remainingText === undefined ? undefined : tableEdit.remove(remainingText);
    },
  };
}
