/**
 * Adds and removes a simple table and a top-level setting in a TOML file, and completes the table's `env_vars`. The
 * file is edited as text, then parsed to verify that nothing else changed.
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

/** The field that lists the environment variables that a server inherits. */
const VARIABLES_KEY = 'env_vars';

/** Describes the one table that we add, `[parent.name]`. Its variables are added separately. */
function describeOurTable({ values: [firstValue] }: AgentConfigFile) {
  const [parent = '', name = ''] = firstValue?.path.map(String) ?? [];
  const { [VARIABLES_KEY]: variables = [], ...values } = (firstValue?.value ?? {}) as Table;
  // Strings and string arrays have the same syntax in TOML and JSON.
  const fieldLines = Object.entries(values).map(([key, value]) => `${key} = ${JSON.stringify(value)}`);
  return {
    parent,
    name,
    values,
    variables: variables as readonly string[],
    lines: [`[${parent}.${name}]`, ...fieldLines],
  };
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

/** Marks our variables, so that they can be removed from a table that the user added. */
const ADDED_MARK = '# Added by ctx';
const ADDED_LIST = new RegExp(String.raw`\r?\n${VARIABLES_KEY} = \[.*\] ${ADDED_MARK}$`, 'gm');
const ADDED_ITEMS = new RegExp(String.raw`(?<=\[)(?:"\w+", )+${ADDED_MARK}\r?\n`, 'g');
const LIST_START = new RegExp(String.raw`${VARIABLES_KEY}["']?[ \t]*=[ \t]*\[`, 'g');

const formatNames = (names: readonly string[]): string => names.map((name) => `"${name}"`).join(', ');

/** Parses the file, and returns our table in it. The table is undefined if it's absent or runs another command. */
function parseOurTable(text: string, config: AgentConfigFile) {
  const { parent, name, values } = describeOurTable(config);
  const document = parseTable(text);
  const table: unknown = Reflect.get(Object(document[parent]), name);
  return { document, table: isTable(table) && isOurValue(table, values) ? table : undefined };
}

/** Lists those of our variables that our table lacks. */
function listMissingVariables(text: string, config: AgentConfigFile): readonly string[] {
  const { table } = parseOurTable(text, config);
  if (table === undefined) return [];
  const listedNames = [table[VARIABLES_KEY]].flat();
  return describeOurTable(config).variables.filter((name) => !listedNames.includes(name));
}

/**
 * Adds the missing variables to our table, and keeps the user's. It tries each position where they could belong, until
 * the parsed file differs in nothing else.
 * @returns the unchanged text if there is no such position, as in an inline table
 */
function insertVariables(text: string, config: AgentConfigFile): string {
  const missingNames = listMissingVariables(text, config);
  const { document: expectedDocument, table } = parseOurTable(text, config);
  if (table === undefined || missingNames.length === 0) return text;

  const oldList = table[VARIABLES_KEY];
  Reflect.set(table, VARIABLES_KEY, [missingNames, oldList ?? []].flat());

  const eol = detectEol(text);
  let insertion = `${formatNames(missingNames)}, ${ADDED_MARK}${eol}`;
  let anchors = [...text.matchAll(LIST_START)];
  if (oldList === undefined) {
    insertion = `${eol}${VARIABLES_KEY} = [${formatNames(missingNames)}] ${ADDED_MARK}`;
    // The line goes after the arguments, or after the header if they span several lines.
    anchors = [...text.matchAll(/^[ \t]*args\b.*/gm), ...text.matchAll(/^[ \t]*\[.*/gm)];
  }

  for (const anchor of anchors) {
    const offset = anchor.index + anchor[0].length;
    const newText = text.slice(0, offset) + insertion + text.slice(offset);
    try {
      if (isDeepStrictEqual(parseTable(newText), expectedDocument)) return newText;
    } catch {
      // The edit produced invalid TOML.
    }
  }
  return text;
}

function removeVariables(text: string, config: AgentConfigFile): string {
  // A server whose command the user has changed stays as it is, and still needs them.
  if (config.values.length > 0 && parseOurTable(text, config).table === undefined) return text;
  return text.replace(ADDED_ITEMS, '').replace(ADDED_LIST, '');
}

export function createTomlEdit(config: AgentConfigFile): ConfigEdit {
  const tableEdit = createTableEdit(config);
  const { setting } = config;
  return {
    insert(oldText) {
      const text = insertVariables(tableEdit.insert(oldText) ?? '', config);
      return setting === undefined ? text : insertSetting(text, setting);
    },
    remove(oldText) {
      const text = removeVariables(oldText, config);
      const remainingText = setting === undefined ? text : removeSetting(text, setting);
      return remainingText === undefined ? undefined : tableEdit.remove(remainingText);
    },
    isOutdated: (text) => insertVariables(text, config) !== text,
    getWarning(text) {
      const missingNames = listMissingVariables(insertVariables(text, config), config);
      if (missingNames.length === 0) return undefined;
      const { parent, name } = describeOurTable(config);
      return `add ${formatNames(missingNames)} to "${parent}.${name}.${VARIABLES_KEY}"`;
    },
  };
}
