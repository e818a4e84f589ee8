/**
 * Turns the HTML in an entry into tokens for a few harmless elements. The author's markup is never passed on, and any
 * other tag becomes text. This module has no side effects.
 */

import type { Token } from 'marked';
import { decodeText } from '../entry/text-symbols';
import { MAX_MARKDOWN_DEPTH } from '../entry/untrusted-markdown';

export interface ElementToken {
  readonly type: 'element';
  readonly raw: string;
  readonly name: string;
  /** Untrusted text. */
  readonly attributes: ReadonlyMap<string, string>;
  readonly tokens: Token[];
}

const EMPTY_ELEMENT = /^(?:br|hr|img|source|col|wbr)$/;
const ELEMENTS = new Set(
  `a b blockquote br caption center code col colgroup dd del details div dl dt em figcaption figure h1 h2 h3 h4 h5 h6 hr i
  img ins kbd li mark ol p picture pre s samp small source span strike strong sub summary sup table tbody td tfoot th
  thead tr tt u ul var wbr`.split(/\s+/),
);

/** The page shows these, as it does for a Markdown link or image. */
const SHOWN_ATTRIBUTES: Readonly<Record<string, RegExp>> = { a: /^(?:href|title)$/, img: /^(?:src|alt|title)$/ };
const WORD = /^[\w#%.-]{0,60}$/;
const STYLE_RULE =
  /^(?:(?:text|vertical)-align|(?:max-|min-)?(?:width|height)|(?:background-)?color|background|font-(?:size|weight)|display|float|(?:border|margin|padding)(?:-[a-z]{3,8})?) ?: ?[\w#%. ]{1,20}$/;
const MAX_STYLE_RULES = 5;

/** Agents read the raw text, so a tag is hidden only if its other attributes are too plain to say anything. */
function isLayout(key: string, value: string): boolean {
  if (key === 'rel') return /^(?:no(?:opener|referrer|follow) ?){1,3}$/.test(value);
  if (key === 'media') return /^\(prefers-color-scheme: ?(?:dark|light)\)$/.test(value);
  if (key === 'srcset') return /^[\w./:%-]{1,100}$/.test(value);
  if (key !== 'style')
    return (
      /^(?:v?align|(?:col|row)?span|cell(?:padding|spacing)|width|height|border|class|id|name|open|start|scope|target|markdown)$/.test(
        key,
      ) && WORD.test(value)
    );
  const rules = value.split(';').flatMap((rule) => (rule.trim() === '' ? [] : rule.trim()));
  return rules.length <= MAX_STYLE_RULES && rules.every((rule) => STYLE_RULE.test(rule));
}

/** The attributes that an author's element keeps, with the values that they may have. */
const KEPT_ATTRIBUTES = new Map([
  ['align', /^(?:left|center|right)$/],
  ['colspan', /^\d\d?$/],
  ['rowspan', /^\d\d?$/],
  ['start', /^\d{1,9}$/],
]);

export const toKeptAttributes = (attributes: ElementToken['attributes']) => ({
  ...Object.fromEntries([...attributes].filter(([key, value]) => KEPT_ATTRIBUTES.get(key)?.test(value) === true)),
  open: attributes.has('open'),
});

/** An unclosed comment runs to the end, as it does in a browser. */
const MARKUP = /<!--([^]*?)(?:-->|$)|<(\/?)([a-z][a-z\d]{0,11})(?=[\s/>])([^<>]*)>/gi;
const ATTRIBUTE = /([^\s=/]+)(?:\s{0,9}=\s{0,9}(?:"([^"]*)"|'([^']*)'|(\S*)))?/g;

/** @returns `undefined` if the tag has to be shown as text */
function parseAttributes(name: string, text: string): ElementToken['attributes'] | undefined {
  const attributes = Array.from(text.matchAll(ATTRIBUTE), ([, key = '', double, single, bare]) => {
    const value = double ?? single ?? bare ?? '';
    return [key.toLowerCase(), decodeText({ raw: value, text: value })] as const;
  });
  const values = new Map(attributes);
  const isPlain = attributes.every(
    ([key, value]) => SHOWN_ATTRIBUTES[name]?.test(key) === true || isLayout(key, value),
  );
  // Only a link or an image has a tooltip, and only one of two values would be shown.
  const losesText =
    values.size < attributes.length || (values.has('title') && !values.has('href') && !values.has('src'));
  return ELEMENTS.has(name) && isPlain && !losesText ? values : undefined;
}

/** Nests siblings in the elements around them. An element ends with its list, so it can't swallow the rest of the page. */
export function nestElements(siblings: readonly Token[]): Token[] {
  const roots: Token[] = [];
  const openElements: ElementToken[] = [];
  const add = (token: Token): void => {
    (openElements.at(-1)?.tokens ?? roots).push(token);
  };
  const addText = (text: string): void => {
    if (text !== '') add({ type: 'text', raw: text, text });
  };
  const addTag = (raw: string, name: string, attributeText: string): void => {
    // These need no end tag.
    if (/^(?:li|p|t[dh]|d[dt])$/.test(name) && openElements.at(-1)?.name === name) openElements.pop();
    const attributes = parseAttributes(name, attributeText);
    if (attributes === undefined || openElements.length >= MAX_MARKDOWN_DEPTH) return addText(raw);
    const element: ElementToken = { type: 'element', raw, name, attributes, tokens: [] };
    add(element);
    if (!EMPTY_ELEMENT.test(name) && !attributeText.endsWith('/')) openElements.push(element);
  };
  const addEndTag = (raw: string, name: string): void => {
    const index = openElements.findLastIndex((element) => element.name === name);
    if (index !== -1) openElements.splice(index);
    else if (name === 'br') addTag(raw, name, '');
    else addText(raw);
  };
  for (const token of siblings) {
    if (token.type !== 'html') {
      add(token);
      continue;
    }
    let offset = 0;
    for (const { 0: raw, 1: comment, 2: slash, 3: name = '', 4: rest = '', index } of token.raw.matchAll(MARKUP)) {
      addText(token.raw.slice(offset, index));
      offset = index + raw.length;
      if (comment !== undefined) add({ type: 'comment', raw, text: comment.trim(), block: token.block === true });
      else if (slash === '') addTag(raw, name.toLowerCase(), rest);
      else if (rest.trim() === '') addEndTag(raw, name.toLowerCase());
      else addText(raw);
    }
    addText(token.raw.slice(offset).trimEnd());
  }
  return roots;
}
