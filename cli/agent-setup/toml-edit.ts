/** Appends a table with simple values to a TOML file. The parser only checks that nothing else has changed. */
import { isDeepStrictEqual } from 'node:util';
import { parse as parseToml, TomlError } from 'smol-toml';
import type { AgentConfigFile } from './agent-configs';
import { appendBlock, removeBlock, detectEol, isOurs, failManualEdit, type ConfigEdit } from './config-edit';

type Table = Readonly<Record<string, unknown>>;

function parse(text: string): Table {
  try {
    return parseToml(text);
  } catch (error) {
    if (!(error instanceof TomlError)) throw error;
    const [why = ''] = error.message.split('\n');
    throw failManualEdit(`it is not valid TOML (line ${error.line}, column ${error.column}): ${why}`);
  }
}

const isTable = (value: unknown): value is Table =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** The only table that we add, `[parent.name]`. */
function tableOf({ values: [first] }: AgentConfigFile) {
  const [parent = '', name = ''] = first?.path.map(String) ?? [];
  const values = first?.value ?? {};
  // Strings, and lists of strings, have the same format in TOML and JSON.
  const members = Object.entries(values).map(([key, value]) => `${key} = ${JSON.stringify(value)}`);
  return { parent, name, values, lines: [`[${parent}.${name}]`, ...members] };
}

/** The text of a new file. */
export const renderTomlConfig = (config: AgentConfigFile): string => `${tableOf(config).lines.join('\n')}\n`;

/** Removes the table and its subtables. Empty lines and comments before the next table stay. */
function cutTables(text: string, parent: string, name: string): string {
  const header = new RegExp(String.raw`^[ \t]*\[[ \t]*(["']?)${parent}\1[ \t]*\.[ \t]*(["']?)${name}\2[ \t]*[.\]]`);
  const kept: string[] = [];
  let cutFrom: number | undefined;
  for (const line of text.split(/(?<=\n)/)) {
    if (/^[ \t]*\[/.test(line)) cutFrom = header.test(line) ? kept.length : undefined;
    if (cutFrom === undefined || /^\s*(?:#|$)/.test(line)) kept.push(line);
    else kept.length = cutFrom;
  }
  return kept.join('');
}

export function createTomlEdit(config: AgentConfigFile): ConfigEdit {
  const { parent, name, values, lines } = tableOf(config);

  /** @returns the value of our table, and everything else */
  function read(text: string): { readonly ours: unknown; readonly others: Table } {
    const { [parent]: tables, ...others } = parse(text);
    if (!isTable(tables)) return { ours: undefined, others: { ...others, [parent]: tables } };
    const { [name]: ours, ...siblings } = tables;
    // A table without content counts as absent.
    return { ours, others: { ...others, [parent]: Object.keys(siblings).length === 0 ? undefined : siblings } };
  }

  /** Whether the texts differ only by our table. */
  function differInOurs(without: string, withOurs: string): boolean {
    try {
      const [less, more] = [read(without), read(withOurs)];
      return less.ours === undefined && isOurs(more.ours, values) && isDeepStrictEqual(less.others, more.others);
    } catch {
      return false; // It is no longer valid TOML.
    }
  }

  function put(text: string | undefined): string {
    const { ours } = read(text ?? '');
    if (text !== undefined && isOurs(ours, values)) return text;
    if (ours !== undefined)
      throw failManualEdit(`its "${parent}.${name}" is not the one that ctx writes. Rename or remove it`);
    const next = appendBlock(text, lines);
    if (differInOurs(text ?? '', next)) return next;
    throw failManualEdit(
      `ctx cannot add a table to "${parent}" as it is written there. Write each table as [${parent}.…]`,
    );
  }

  function take(text: string): string | undefined {
    if (!isOurs(read(text).ours, values)) return text;
    const block = lines.join(detectEol(text));
    const start = text.indexOf(block);
    const restored = start === -1 ? text : removeBlock(text, start, start + block.length);
    if (differInOurs(restored ?? '', text)) return restored;
    const rest = cutTables(text, parent, name);
    if (differInOurs(rest, text)) return rest.trim() === '' ? undefined : rest;
    throw failManualEdit(`ctx cannot remove "${parent}.${name}" as it is written there. Remove it by hand`);
  }

  return { put, take };
}
