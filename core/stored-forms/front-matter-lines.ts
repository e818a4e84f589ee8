/**
 * Reads front matter line by line, for text that the parsers reject. Version 0.10.0 read every page like this, and hubs
 * store hashes of what it read, so the result must not change.
 */

import { tryParseJson } from '../base/try-parse-json';
import { LEADING_COMMENTS, splitFrontMatter } from '../model/context-files/front-matter';

export interface PageParts {
  /** The top-level fields, by their names in lowercase. A list's items are separated by commas. */
  readonly fields: ReadonlyMap<string, string>;
  readonly body: string;
}

/** Matches `name: value` or `name = value`. */
const FIELD = /^["']?([\w-]+)["']? ?[:=：](.*)$/;
/** Matches a value in double or single quotes. */
const QUOTED = /^(?:"(.*?)(?<!\\)"|'(.*?)'(?= |$))/;
/** Matches a line that continues a value: an indented one, a list item, or a closing bracket. */
const CONTINUATION = /^(?:\s|- |\])/;
export const MAX_VALUE_LENGTH = 2_000;

/** Reads one value, without its quotes or a trailing comment. `null` and `~` are empty. */
function readScalar(text: string): string {
  const [, doubleQuoted, singleQuoted] = QUOTED.exec(text) ?? [];
  if (doubleQuoted !== undefined) return doubleQuoted.replaceAll('\\"', '"');
  if (singleQuoted !== undefined) return singleQuoted.replaceAll("''", "'");

  const withoutComment = text.replace(/(?:^| )#(?: .*|$)/, '').trim();
  return /^(?:null|~)$/i.test(withoutComment) ? '' : withoutComment;
}

/**
 * Reads a field's value: a list with one item per line, a block of text (`|` or `>`), a list in brackets, or one value.
 * @param lines the rest of the field's line, and the lines that continue it
 */
function readValue([first = '', ...others]: readonly string[]): string {
  if (first === '') {
    const itemLines = others.filter((line) => line.startsWith('- '));
    return itemLines.map((line) => readScalar(line.slice(2))).join(', ');
  }

  const isBlock = /^[>|][-+\d]*$/.test(first);
  const text = (isBlock ? others : [first, ...others]).join(' ').trim().slice(0, MAX_VALUE_LENGTH);
  const [, list] = /^\[([^[\]]*)\]$/.exec(text) ?? [];
  if (list === undefined) return isBlock ? text : readScalar(text);
  const items = list.split(',').map((item) => readScalar(item.trim()));
  return items.filter((item) => item !== '').join(', ');
}

function readFields(frontMatter: string, isToml: boolean): ReadonlyMap<string, string> {
  const indent = /^ *(?=\S)/m.exec(frontMatter)?.[0].length ?? 0;
  const linesByName = new Map<string, string[]>();
  let lines: string[] = [];
  for (const line of frontMatter.split('\n')) {
    // Below a table's header, such as `[params]`, no field is at the top level.
    if (isToml && /^\[[\w."[-]+\]/.test(line)) break;
    const [, name, rest = ''] = FIELD.exec(line.slice(indent)) ?? [];
    if (name !== undefined) {
      lines = [rest.trim()];
      linesByName.set(name.toLowerCase(), lines);
    } else if (CONTINUATION.test(line)) lines.push(line.trim());
  }
  return new Map([...linesByName].map(([name, valueLines]) => [name, readValue(valueLines)]));
}

/** Hugo also accepts a JSON object at the top of a page. */
function splitJsonFields(text: string): PageParts | undefined {
  const [json = ''] = /^\{(?:.*\}$|[^]*?\n\}$)/my.exec(text) ?? [];
  const values = tryParseJson(json);
  if (typeof values !== 'object' || values === null) return undefined;

  const toText = (value: unknown): string =>
    [value]
      .flat()
      .filter((item) => typeof item !== 'object')
      .join(', ');
  const fields = Object.entries(values).map(([name, value]) => [name.toLowerCase(), toText(value)] as const);
  return { fields: new Map(fields), body: text.slice(json.length) };
}

/**
 * Splits a page into its front matter's fields and its body.
 * @param text with LF line ends
 */
export function splitPageByLines(text: string): PageParts {
  const [comments = ''] = LEADING_COMMENTS.exec(text) ?? [];
  const rest = text.slice(comments.length).trimStart();
  const parts = /^(?:---|\+\+\+)/.test(rest) ? splitFrontMatter(rest) : undefined;
  const fields = parts && readFields(parts.frontMatter, parts.isToml);
  // A page may also start with a horizontal rule.
  if (parts !== undefined && fields !== undefined && fields.size > 0) return { fields, body: parts.body };
  return splitJsonFields(rest) ?? { fields: new Map(), body: text };
}
