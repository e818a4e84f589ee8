/**
 * Inserts values into a JSON file, with or without comments, and removes them again. They are inserted before the existing
 * items, so that no other byte changes. In an existing file, a value and any missing parents are written on one line;
 * in a new file, they are indented. From this format, `take` can restore the previous text.
 */
import { isDeepStrictEqual } from 'node:util';
import { getNodeValue, parseTree, printParseErrorCode, type Node, type ParseError } from 'jsonc-parser';
import { type AgentConfigFile, HOOK_PATTERN } from './agent-configs';
import {
  type ConfigValue,
  type ConfigEdit,
  ANY_ELEMENT,
  detectEol,
  isOurs,
  failManualEdit,
  type JsonPathStep,
} from './config-edit';

function wrapped([step, ...rest]: readonly JsonPathStep[], value: unknown): unknown {
  if (step === undefined) return value;
  return step === ANY_ELEMENT ? [wrapped(rest, value)] : { [step]: wrapped(rest, value) };
}

/** Formats a value on one line, with spaces as people write it: `{ "a": ["b"] }`. */
export function formatInlineJson(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(formatInlineJson).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const members = Object.entries(value).map(([key, each]) => `${JSON.stringify(key)}: ${formatInlineJson(each)}`);
  return `{ ${members.join(', ')} }`;
}

/** The text of a new file. */
export function renderJsonConfig({ frame, values }: AgentConfigFile): string {
  const whole = values.map(({ path, value }) => wrapped(path, value) as Record<string, unknown>);
  const merged: Record<string, unknown> = { ...frame };
  for (const [name, value] of whole.flatMap((each) => Object.entries(each))) {
    merged[name] = Array.isArray(value) ? value : { ...(merged[name] as object | undefined), ...(value as object) };
  }
  return `${JSON.stringify(merged, null, 2).replaceAll(/\[\s+("[^"]*")\s+\]/g, '[$1]')}\n`;
}

/** Skips white space and comments. @param from a position outside of strings and comments */
function skipBlank(text: string, from: number): number {
  const blank = /(?:\s|\/\/[^\r\n]*|\/\*[\s\S]*?\*\/)*/y;
  blank.lastIndex = from;
  return blank.test(text) ? blank.lastIndex : from;
}

function placeIn(text: string, offset: number): string {
  const lines = text.slice(0, offset).split('\n');
  return `line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}`;
}

function parse(text: string): Node | undefined {
  const errors: ParseError[] = [];
  const root = parseTree(text, errors, { allowTrailingComma: true });
  const [first] = errors;
  // A file that is empty, or has only comments, counts as an empty object.
  if (root === undefined && skipBlank(text, 0) === text.length) return undefined;
  if (first === undefined) return root;
  throw failManualEdit(`it is not valid JSON: ${printParseErrorCode(first.error)} at ${placeIn(text, first.offset)}`);
}

function whyNotStrict(text: string): string | undefined {
  const errors: ParseError[] = [];
  parse(text);
  if (text.trim() !== '') parseTree(text, errors, { disallowComments: true });
  const [first] = errors;
  const what = 'a comment or a comma that its agent does not accept, so that it ignores the whole file';
  return first && `it has ${what}: ${placeIn(text, first.offset)}`;
}

interface Member {
  /** The element, or the property with its name. */
  readonly item: Node;
  readonly value: Node;
}

/** The members that match a step. The last one comes first, because it counts when a name occurs twice. */
function members(container: Node, step: JsonPathStep): readonly Member[] {
  const children = container.children ?? [];
  if (step === ANY_ELEMENT) return isList(container) ? children.map((item) => ({ item, value: item })) : [];
  return children
    .flatMap((item) => {
      const [name, value] = item.children ?? [];
      return container.type === 'object' && name?.value === step && value !== undefined ? [{ item, value }] : [];
    })
    .reverse();
}

/** The members on the path to our value, from the outermost to the innermost; `undefined` if it is not there. */
function wayTo(node: Node, [step, ...rest]: readonly JsonPathStep[], ours: ConfigValue): readonly Member[] | undefined {
  if (step === undefined) return isOurs(getNodeValue(node), ours.value) ? [] : undefined;
  for (const member of members(node, step)) {
    const way = wayTo(member.value, rest, ours);
    if (way !== undefined) return [member, ...way];
  }
  return undefined;
}

const isList = ({ type }: Node): boolean => type === 'array';

const splice = (text: string, start: number, end: number, inserted = ''): string =>
  text.slice(0, start) + inserted + text.slice(end);

/** The indentation of the line that contains this offset. */
function indentationAt(text: string, offset: number): string {
  const start = text.lastIndexOf('\n', offset - 1) + 1;
  return /^[ \t]*/.exec(text.slice(start, offset))?.[0] ?? '';
}

/** The end of an opening bracket's line, if only a comment follows on that line. */
function endOfBracketLine(text: string, open: number): number | undefined {
  const rest = /[ \t]*(?:\/\/[^\r\n]*|\/\*[^*\r\n]*\*\/[ \t]*)?(?=\r?\n)/y;
  rest.lastIndex = open;
  return rest.test(text) ? rest.lastIndex : undefined;
}

function insertFirst(text: string, container: Node, item: string): string {
  const open = container.offset + 1;
  const [first] = container.children ?? [];
  const lineEnd = endOfBracketLine(text, open);
  if (lineEnd !== undefined) {
    const unit = /^[ \t]+/m.exec(text)?.[0] ?? '  ';
    const indentation = first === undefined ? indentationAt(text, open) + unit : indentationAt(text, first.offset);
    return splice(text, lineEnd, lineEnd, `${detectEol(text)}${indentation}${item}${first === undefined ? '' : ','}`);
  }
  if (first !== undefined) return splice(text, first.offset, first.offset, `${item}, `);
  return splice(text, open, open, isList(container) ? ` ${item}` : item);
}

/** Removes the item with its comma, and its line if nothing else is on it. */
function removeItem(text: string, container: Node, item: Node): string {
  const siblings = container.children ?? [];
  const before = siblings[siblings.indexOf(item) - 1];
  const end = item.offset + item.length;
  const behind = skipBlank(text, end);
  const followed = text[behind] === ',';
  const rest = followed ? behind + 1 : end;
  // Text between an item and its comma is a comment of the user, and stays.
  const alone = !followed || behind === end;
  const lineStart = item.offset - indentationAt(text, item.offset).length;
  const ownLine = alone && text[lineStart - 1] === '\n' && /^\r?\n/.test(text.slice(rest, rest + 2));
  // If other items are on the same line, one space is removed too: the one after the comma, or else the one before the
  // item.
  const inFront = !ownLine && !followed && text[item.offset - 1] === ' ' && (before !== undefined || isList(container));
  const start = ownLine ? lineStart - (text[lineStart - 2] === '\r' ? 2 : 1) : item.offset - (inFront ? 1 : 0);
  if (followed) {
    const space = !ownLine && text[rest] === ' ' ? 1 : 0;
    return text.slice(0, start) + text.slice(end, behind) + text.slice(rest + space);
  }
  if (before === undefined) return splice(text, start, end);
  const comma = skipBlank(text, before.offset + before.length);
  return text.slice(0, comma) + text.slice(comma + 1, start) + text.slice(end);
}

/**
 * The index of the outermost member that contains only our value, or -1 if the whole file does. A group of hooks
 * without a hook counts as empty, even if it has other properties.
 */
function emptiedFrom(root: Node, way: readonly Member[], path: readonly JsonPathStep[]): number {
  let at = way.length - 1;
  while (at > 0) {
    const container = way[at - 1]?.value;
    if (container?.children?.length !== 1 && path[at - 1] !== ANY_ELEMENT) break;
    at--;
  }
  return at === 0 && root.children?.length === 1 ? -1 : at;
}

function putValue(text: string, ours: ConfigValue): string {
  const { path, value } = ours;
  const root = parse(text);
  if (root === undefined) {
    const eol = detectEol(text);
    const whole = formatInlineJson(wrapped(path, value));
    if (text === '' || text.endsWith('\n')) return text + whole + (text === '' ? '' : eol);
    return text + eol + whole;
  }
  if (wayTo(root, path, ours) !== undefined) return text;
  let container = root;
  for (const [depth, step] of path.entries()) {
    const wanted = step === ANY_ELEMENT ? 'array' : 'object';
    const place = path.slice(0, depth).map(String).join('.');
    if (container.type !== wanted)
      throw failManualEdit(`${place === '' ? 'its content' : `"${place}"`} is not an ${wanted}`);
    const [there] = step === ANY_ELEMENT ? [] : members(container, step);
    if (there === undefined) {
      const inner = formatInlineJson(wrapped(path.slice(depth + 1), value));
      return insertFirst(text, container, step === ANY_ELEMENT ? inner : `${JSON.stringify(step)}: ${inner}`);
    }
    container = there.value;
  }
  throw failManualEdit(`its "${path.map(String).join('.')}" is not the one that ctx writes. Rename or remove it`);
}

/** @returns `undefined` when the text contained only the value */
function takeValue(text: string, ours: ConfigValue): string | undefined {
  const root = parse(text);
  const way = root && wayTo(root, ours.path, ours);
  if (root === undefined || way === undefined) return text;
  const containers = [root, ...way.map((member) => member.value)];
  const without = (at: number): string => {
    const [container, member] = [containers[at], way[at]];
    return container === undefined || member === undefined ? text : removeItem(text, container, member.item);
  };
  const [before, after] = [text.slice(0, root.offset), text.slice(root.offset + root.length)];
  const origins = [before, before.replace(/\r?\n$/, ''), ...way.map((_, at) => without(at))];
  const origin = origins.find((each) => putValue(each, ours) === text);
  if (origin !== undefined) return origin;
  // Somebody has changed the file since. Remove our value and the parents that contain nothing else.
  const at = emptiedFrom(root, way, ours.path);
  return at === -1 && (before + after).trim() === '' ? undefined : without(Math.max(at, 0));
}

/** @returns `undefined` when only our values are left, and the members that a new file needs */
function takeAll(before: string, file: AgentConfigFile): string | undefined {
  if (before.replaceAll('\r\n', '\n') === renderJsonConfig(file)) return undefined;
  let text: string | undefined = before;
  for (const value of file.values.toReversed()) text = text === undefined ? undefined : takeValue(text, value);
  const root = text === undefined || text === before || file.frame === undefined ? undefined : parse(text);
  return root !== undefined && isDeepStrictEqual(getNodeValue(root), file.frame) ? undefined : text;
}

export function createJsonEdit(file: AgentConfigFile): ConfigEdit {
  const older = file.values.flatMap(({ path, earlier }) => (earlier === undefined ? [] : [{ path, value: earlier }]));
  const withoutOlder = (text: string | undefined): string | undefined =>
    text === undefined || older.length === 0 ? text : takeAll(text, { values: older });
  const take = (before: string): string | undefined => withoutOlder(takeAll(before, file));
  return {
    put(before) {
      const fault = file.format === 'strict' ? whyNotStrict(before ?? '') : undefined;
      if (fault !== undefined) throw failManualEdit(fault);
      const text = withoutOlder(before);
      return text === undefined ? renderJsonConfig(file) : file.values.reduce(putValue, text);
    },
    take,
    doubt(text) {
      if (HOOK_PATTERN.test(take(text) ?? '')) return 'it has a hook with a changed command, which ctx leaves alone';
      return file.format === 'plain' && HOOK_PATTERN.test(text) ? whyNotStrict(text) : undefined;
    },
  };
}
