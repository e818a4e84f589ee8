/** Reads a page's front matter as its site generator would: as YAML, TOML or JSON, and else line by line. */

import { tryParseJson } from '../../base/try-parse-json';
import { LEADING_COMMENTS, splitFrontMatter } from '../../model/context-files/front-matter';
import {
  type FrontMatterValues,
  isMapping,
  isTooDeep,
  parseTomlValues,
  parseYamlValues,
} from '../../model/context-files/front-matter-values';
import { MAX_VALUE_LENGTH, type PageParts, splitPageByLines } from '../../stored-forms/front-matter-lines';

export interface ParsedPage extends PageParts {
  /** The text that may be meant as front matter, if no parser has read it. */
  readonly unparsed?: string | undefined;
}

interface Block {
  readonly frontMatter: string;
  readonly body: string;
  /** Undefined if no parser accepts it. */
  readonly values?: FrontMatterValues | null | undefined;
}

/**
 * Longer front matter is read line by line. The YAML parser is slow, and a page's settings are rarely a tenth as long.
 */
const MAX_PARSED_LENGTH = 16 * 1024;

/** Matches an opening line, which may name the language and have a comment: `---`, `---toml` or `--- # settings`. */
const OPENING_LINE = /^(?:%YAML .*\n)?-{3,9} ?(yaml|yml|toml|json|js)?(?:[ \t]+#.*|[ \t]*)\n/;
const CLOSING_COMMENT = /^(---|\.\.\.)[ \t]+#.*/m;
/** Matches front matter for Hexo, which needs no opening line, and puts JSON without its braces between `;;;`. */
const HEXO_BLOCK = /^(?:;;;\n)?((?:[ \t]*"?[\w-]+"?:.*\n)(?:.+\n){0,99}?)(?:---|;;;)(?:\n|$)/;
const JSON_TOKEN = /"(?:[^"\\]|\\.)*"?|[{}]/g;

const PLAIN_VALUE = String.raw`(?:[A-Za-z\d/](?:(?!: | #)[^\t\n])*|"[^"\\\n]*"|'[^'\n]*')`;
/**
 * Matches `name: value` or `- value` without any special syntax. Most front matter has only such lines, and is read
 * without the parser, which would slow down a first search by a quarter.
 */
const PLAIN_LINE = new RegExp(String.raw`^(?:[\w-]+:(?: ${PLAIN_VALUE})?| *- ${PLAIN_VALUE})?$`);

function parseValues(frontMatter: string, isToml: boolean): Block['values'] {
  if (frontMatter.length > MAX_PARSED_LENGTH) return undefined;
  if (isToml) return parseTomlValues(frontMatter);
  return isTooDeep(frontMatter) ? undefined : parseYamlValues(frontMatter, true);
}

/** Finds the JSON object at the start of a text, by counting braces. Hugo accepts that as front matter. */
function findJsonBlock(text: string): Block | undefined {
  let depth = 0;
  for (const { 0: token, index } of text.slice(0, MAX_PARSED_LENGTH).matchAll(JSON_TOKEN)) {
    if (token === '{') depth++;
    if (token !== '}') continue;
    depth--;
    if (depth > 0) continue;

    const frontMatter = text.slice(0, index + 1);
    const body = text.slice(index + 1);
    const values = /^[ \t]*(?:\n|$)/.test(body) ? tryParseJson(frontMatter) : undefined;
    return { frontMatter, body, values: isMapping(values) ? values : undefined };
  }
  return undefined;
}

function findBlock(text: string): Block | undefined {
  if (/^\{\s*"/.test(text)) return findJsonBlock(text);
  const [opening = '', language] = OPENING_LINE.exec(text) ?? [];
  if (opening === '' && !text.startsWith('+++')) {
    const [, frontMatter] = HEXO_BLOCK.exec(text) ?? [];
    // To other generators, these lines are text, so they stay in the body.
    return frontMatter === undefined ? undefined : { frontMatter, body: text };
  }

  const uniform = opening === '' ? text : `---\n${text.slice(opening.length)}`;
  const parts = splitFrontMatter(uniform) ?? splitFrontMatter(uniform.replace(CLOSING_COMMENT, '$1'));
  if (parts === undefined) return undefined;

  const { frontMatter, isToml } = parts;
  const isPlain =
    opening === '---\n' &&
    frontMatter.length <= MAX_PARSED_LENGTH &&
    frontMatter.split('\n').every((line) => PLAIN_LINE.test(line));
  return isPlain ? parts : { ...parts, values: parseValues(frontMatter, isToml || language === 'toml') };
}

function toText(value: unknown): string {
  if (value instanceof Date) return value.toISOString();
  const isScalar = ['string', 'number', 'bigint', 'boolean'].includes(typeof value);
  return isScalar ? String(value).slice(0, MAX_VALUE_LENGTH).replaceAll(/\s+/g, ' ').trim() : '';
}

/**
 * Flattens values to names and texts, such as `owner.team`. It goes one level down, because aliases can form a cycle.
 */
function listValues(values: FrontMatterValues, prefix = ''): (readonly [name: string, text: string])[] {
  const pairs: (readonly [name: string, text: string])[] = [];
  for (const [key, value] of Object.entries(values)) {
    const name = prefix + key.toLowerCase();
    for (const item of [value].flat()) {
      const isNested = prefix === '' && isMapping(item) && !(item instanceof Date);
      if (!isNested) {
        pairs.push([name, toText(item)]);
        continue;
      }
      for (const pair of listValues(item, `${name}.`)) pairs.push(pair);
    }
  }
  return pairs;
}

/**
 * Turns the parser's values into fields. A list's items are separated by commas.
 * @param written the fields as they are written
 */
function toFields(values: FrontMatterValues, written: PageParts['fields']): PageParts['fields'] {
  const fields = new Map<string, string>();
  for (const [name, text] of listValues(values)) {
    const earlier = fields.get(name) ?? '';
    const isSkipped = text === '' || text === earlier || earlier.length >= MAX_VALUE_LENGTH;
    const joined = earlier === '' ? text : `${earlier}, ${text}`;
    fields.set(name, isSkipped ? earlier : joined);
  }

  // YAML ends `Fix #31 first` early, and takes `{{ name }}` for a mapping. In these fields, the author meant the text.
  for (const name of ['title', 'description', 'tags']) {
    const text = written.get(name);
    const parsed = fields.get(name);
    if (text !== undefined && (parsed === undefined || text.startsWith(`${parsed} #`.trimStart())))
      fields.set(name, text);
  }
  return fields;
}

/**
 * Splits a page into its front matter's fields and its body. A nested field has a name such as `owner.team`.
 * @param text with LF line ends
 */
export function splitPage(text: string): ParsedPage {
  const byLines = splitPageByLines(text);
  const [comments = ''] = LEADING_COMMENTS.exec(text) ?? [];
  const { frontMatter, values, body = text } = findBlock(text.slice(comments.length).trimStart()) ?? {};

  // Between two horizontal rules, a sentence with a colon is valid YAML too. So one name must be a single word.
  if (!values || !Object.keys(values).some((name) => /^[\w-]+$/.test(name)))
    return { ...byLines, unparsed: frontMatter };
  return { fields: toFields(values, byLines.fields), body };
}
