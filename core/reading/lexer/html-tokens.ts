/**
 * Turns the HTML in an entry into tokens for a few harmless elements. The author's markup is never passed on, and any
 * other tag is shown as written. This module has no side effects.
 */

import type { Token } from 'marked';
import { decodeEntities } from '../../model/entry/text-symbols';
import { MAX_MARKDOWN_DEPTH } from '../../model/entry/untrusted-markdown';
import { capitalize } from '../../model/fields/labels';
import { isLayout, MAX_HIDDEN_ARGUMENTS } from './base/arguments';
import { findKind, getAlert } from './base/note';
import { type NoteToken, toTag, toText } from './base/tokens';

export interface ElementToken {
  readonly type: 'element';
  readonly raw: string;
  readonly name: string;
  /** Untrusted text. */
  readonly attributes: ReadonlyMap<string, string>;
  readonly tokens: Token[];
}

const EMPTY_ELEMENT = /^(?:br|hr|img|source|col|wbr)$/;
/** Maps a start tag to the open elements that it closes, because they need no end tag: `<li>` ends an open `<li>`. */
const ENDED_ELEMENTS = new Map([
  ['p', /^p$/],
  ['li', /^(?:li|p)$/],
  ['dd', /^d[dt]$/],
  ['dt', /^d[dt]$/],
  ['td', /^t[dh]$/],
  ['th', /^t[dh]$/],
  ['tr', /^t[dhr]$/],
]);
const ELEMENTS = new Set(
  `a abbr article aside b big blockquote br button caption center cite code col colgroup dd del details dfn div dl dt em figcaption figure
  font h1 h2 h3 h4 h5 h6 hr i iframe img ins kbd li mark ol p picture pre q s samp section small source span strike strong sub
  summary sup table tbody td tfoot th thead tr tt u ul var video wbr`.split(/\s+/),
);

/** The page shows these, as it does for a Markdown link or image. */
const SHOWN_ATTRIBUTES: Readonly<Record<string, RegExp>> = {
  a: /^(?:href|title)$/,
  abbr: /^title$/,
  img: /^(?:src|alt|title)$/,
  iframe: /^(?:src|title)$/,
  video: /^(?:src|title)$/,
};

/** Matches a comment, or a start or end tag. An unclosed comment runs to the end, as it does in a browser. */
const MARKUP = /<!--([^]*?)(?:-->|$)|<(\/?)([a-z][a-z\d]{0,29})(?=[\s/>])([^<>]*)>/gi;
const ATTRIBUTE = /([^\s=/]+)(?:\s{0,9}=\s{0,9}(?:"([^"]*)"|'([^']*)'|(\{\{[^{}]*\}\}|\S*)))?/g;
/** Matches the start of a script, a style sheet or a drawing, none of which has prose. */
const PROGRAM = /^\s*<(?:script|style|svg)\b|^\s*<(?:div|pre) [^<>]*\bmermaid\b/i;

/** @returns `undefined` if the tag has to be shown as written */
function parseAttributes(name: string, text: string): ElementToken['attributes'] | undefined {
  const attributes = Array.from(
    text.matchAll(ATTRIBUTE),
    ([, key = '', double, single, bare]) =>
      [key.toLowerCase(), decodeEntities(double ?? single ?? bare ?? '')] as const,
  );
  const values = new Map(attributes);
  const hidden = attributes.filter(([key]) => SHOWN_ATTRIBUTES[name]?.test(key) !== true);
  const isPlain = hidden.length <= MAX_HIDDEN_ARGUMENTS && hidden.every(isLayout);
  // A title needs something to be the tooltip of, and only one of two values would be shown.
  const hasTooltip = name === 'abbr' || values.has('href') || values.has('src');
  const losesText = values.size < attributes.length || (values.has('title') && !hasTooltip);
  return ELEMENTS.has(name) && isPlain && !losesText ? values : undefined;
}

/** Turns an element whose class names a kind of note, such as `<div class="warning">`, into that note. */
function toNoteByClass(element: ElementToken): ElementToken | NoteToken {
  const { raw, name, attributes, tokens } = element;
  const kind = /^(?:div|aside)$/.test(name) ? findKind(attributes.get('class') ?? '') : undefined;
  if (kind === undefined) return element;
  return { type: 'note', raw, alert: getAlert(kind), title: [toText(capitalize(kind))], tokens };
}

class ElementNester {
  readonly roots: Token[] = [];
  private readonly openElements: ElementToken[] = [];
  /** The tags that are shown as written. */
  private readonly shownNames = new Set<string>();

  /** @param closedNames the tags that have an end tag */
  constructor(private readonly closedNames: ReadonlySet<string>) {}

  add(token: Token): void {
    (this.openElements.at(-1)?.tokens ?? this.roots).push(token);
  }

  /** @param after the text that follows an inline tag */
  addHtml(html: string, block: boolean, after: string): void {
    if (block && PROGRAM.test(html)) return this.add({ ...toTag(html.trim(), true), text: '' });
    let offset = 0;
    for (const { 0: raw, 1: comment, 2: slash, 3: written = '', 4: rest = '', index } of html.matchAll(MARKUP)) {
      const name = written.toLowerCase();
      this.addText(html.slice(offset, index));
      offset = index + raw.length;
      const isInSentence = block
        ? /^ \w/.test(html.slice(offset, offset + 2))
        : !/^[a-z\d]/i.test(after) || EMPTY_ELEMENT.test(name);
      if (comment !== undefined) this.add({ type: 'comment', raw, text: comment.trim(), block });
      else if (slash !== '') this.addEndTag(raw, rest.trim() === '' ? name : '', block);
      else if (this.isPlaceholder(name, rest, isInSentence)) this.addText(raw);
      else this.addStartTag(raw, name, rest);
    }
    this.addText(html.slice(offset).trimEnd());
  }

  /** Whether a tag is only a placeholder, as in "Copy <source> to <target>" or `<your token>`. */
  private isPlaceholder(name: string, attributeText: string, isInSentence: boolean): boolean {
    if (this.closedNames.has(name) || /=|\/$/.test(attributeText)) return false;
    if (!ELEMENTS.has(name)) return true;
    return isInSentence && !ENDED_ELEMENTS.has(name) && !/^(?:w?br|hr)$/.test(name);
  }

  private addText(text: string): void {
    if (text !== '') this.add(toText(text));
  }

  private addStartTag(raw: string, name: string, attributeText: string): void {
    const { openElements } = this;
    while (ENDED_ELEMENTS.get(name)?.test(openElements.at(-1)?.name ?? '') === true) openElements.pop();
    const attributes = parseAttributes(name, attributeText);
    if (attributes === undefined || openElements.length >= MAX_MARKDOWN_DEPTH) {
      this.shownNames.add(name);
      return this.add(toTag(raw));
    }
    const element: ElementToken = { type: 'element', raw, name, attributes, tokens: [] };
    this.add(toNoteByClass(element));
    if (!EMPTY_ELEMENT.test(name) && !attributeText.endsWith('/')) openElements.push(element);
  }

  private addEndTag(raw: string, name: string, block: boolean): void {
    const index = this.openElements.findLastIndex((element) => element.name === name);
    // A browser ignores an end tag without a start.
    const isIgnored = ELEMENTS.has(name) && !this.shownNames.has(name) && (block || EMPTY_ELEMENT.test(name));
    if (index !== -1) this.openElements.splice(index);
    else if (name === 'br') this.addStartTag(raw, name, '');
    else if (!isIgnored) this.add(toTag(raw));
  }
}

/** Nests tokens in the HTML elements around them. An open element ends with its siblings, and not with the page. */
export function nestElements(siblings: readonly Token[]): readonly Token[] {
  const html = siblings
    .filter(({ type }) => type === 'html')
    .map(({ raw }) => raw)
    .join('');
  if (html === '') return siblings;

  const nester = new ElementNester(new Set(html.toLowerCase().match(/(?<=<\/)[a-z\d]+/g)));
  for (const [index, token] of siblings.entries()) {
    if (token.type === 'html') nester.addHtml(token.raw, token.block === true, siblings[index + 1]?.raw ?? '');
    else nester.add(token);
  }
  return nester.roots;
}
