/**
 * Reads front matter line by line, for text that the parsers reject. Version 0.10.0 read every page like this, and hubs
 * store hashes of what it read, so the result must not change.
 */

import { tryParseJson } from '../../base/try-parse-json';
import { LEADING_COMMENTS, splitFrontMatter } from './front-matter';

export interface PageParts {
  /** The top-level fields, by their names in lowercase. A list's items are separated by commas. */
  readonly fields: ReadonlyMap<string, string>;
  readonly body: string;
}

const FIELD = /^["']?([\w-]+)["']? ?[:=：](.*)$/;
const QUOTED = /^(?:"(.*?)(?<!\\)"|'(.*?)'(?= |$))/;
export const MAX_VALUE_LENGTH = 2_000;

function readScalar(text: string): string {
  const [, double, single] = QUOTED.exec(text) ?? [];
  const plain = text.replace(/(?:^| )#(?: .*|$)/, '').trim();
  return double?.replaceAll('\\"', '"') ?? single?.replaceAll("''", "'") ?? (/^(?:null|~)$/i.test(plain) ? '' : plain);
}

/** @param lines the rest of the field's line, and the lines that continue it */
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
    // What follows belongs to a table.
    if (isToml && /^\[[\w."[-]+\]/.test(line)) break;
    const [, name, rest = ''] = FIELD.exec(line.slice(indent)) ?? [];
    if (name !== undefined) {
      lines = [rest.trim()];
      linesByName.set(name.toLowerCase(), lines);
    } else if (/^(?:\s|- |\])/.test(line)) lines.push(line.trim());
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

/** @param text with LF line ends */
export function splitPageByLines(text: string): PageParts {
  const [comments = ''] = LEADING_COMMENTS.exec(text) ?? [];
  const rest = text.slice(comments.length).trimStart();
  const parts = /^(?:---|\+\+\+)/.test(rest) ? splitFrontMatter(rest) : undefined;
  const fields = parts && readFields(parts.frontMatter, parts.isToml);
  // A page may also start with a horizontal rule.
  if (parts !== undefined && fields !== undefined && fields.size > 0) return { fields, body: parts.body };
  return splitJsonFields(rest) ?? { fields: new Map(), body: text };
}
