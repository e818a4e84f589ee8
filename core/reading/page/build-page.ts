/**
 * Turns untrusted Markdown into a tree of HTML elements, laid out as a code host such as GitHub would.
 *
 * The author's HTML is never passed through. This code builds every element itself, so a text can create only the
 * elements that it allows. A code host hides some text, such as comments and unused link definitions. AI agents read
 * the raw Markdown and would still see that, so the page shows it collapsed, where a person can check it.
 */

import { slug } from 'github-slugger';
import type { Token, Tokens } from 'marked';
import { expandTemplateLinks } from '../../model/context-files/site-links';
import { decodeText } from '../../model/entry/text-symbols';
import { MAX_MARKDOWN_DEPTH } from '../../model/entry/untrusted-markdown';
import type {
  AnyToken,
  FootnoteToken,
  HeadingToken,
  NoteToken,
  VerbatimToken,
  WikiLinkToken,
} from '../lexer/base/tokens';
import { type ElementToken, nestElements } from '../lexer/html-tokens';
import { lexLine, lexPage } from '../lexer/lex-page';
import { lexReply } from '../lexer/lex-reply';
import { getShownText } from '../lexer/shown-text';
import { splitFields } from './field-tokens';
import { Footnotes } from './footnotes';
import { type FrontMatterRow, listFrontMatterRows, listSiteSettings } from './front-matter-rows';
import {
  buildCodeSpan,
  buildImage,
  buildLink,
  buildText,
  buildWikiLink,
  type Destination,
  type LinkScope,
  type TextLinks,
} from './links';
import { Outline } from './outline';
import { findBlockAt, type PageBlock } from './page-blocks';
import type { PageText } from './page-data';
import { element, type PageNode, toAnchorId } from './tree';

export interface PageSource {
  /**
   * - `document` is a record or a guide, in which a bold label is only text.
   * - `fields` is the whole text of any other entry.
   * - `rule` is a text that people review for agents to follow.
   * - `title` is one line. It has no links, because it may be inside one.
   * - `reply` is a reply. Its HTML and its headings are shown as text.
   */
  readonly form: 'document' | 'fields' | 'rule' | 'title' | 'reply';
  readonly text: string;
  /** Shows all that agents read: HTML as text, and each link's destination. A rule and a title always do. */
  readonly hidesNothing?: boolean;
  readonly frontMatter?: string | undefined;
  /** Rows to add to those of the front matter. */
  readonly fields?: readonly (readonly [name: string, value: string])[];
  /** The line that a search has found, from 1. Its block gets the class `passage`. */
  readonly passageLine?: number | undefined;
  /** Builds the value of a field that refers to other entries. */
  readonly buildReferences?: (name: string, value: string) => PageNode | undefined;
}

interface Scope extends LinkScope {
  /** How deeply the current token is nested. The page's top-level blocks are at 1. */
  readonly nestingDepth: number;
  readonly source: PageSource;
  readonly passage: PageBlock | undefined;
  readonly outline: Outline;
  readonly footnotes: Footnotes;
  readonly unusedDefinitions: Tokens.Def[];
}

/** HTML tables and lists take several levels each. */
const MAX_DEPTH = 3 * MAX_MARKDOWN_DEPTH;
/** A shorter text fits on about two screens. */
const MIN_OUTLINED_LENGTH = 3_000;
/** A cell with more text gets a minimum width, so that a wide table scrolls instead of becoming very tall. */
const LONG_CELL_LENGTH = 30;

/** The attributes that an author's element keeps, with the values that they may have. */
const KEPT_ATTRIBUTES = new Map([
  ['align', /^(?:left|center|right)$/],
  ['colspan', /^\d\d?$/],
  ['rowspan', /^\d\d?$/],
  ['start', /^\d{1,9}$/],
]);

/** Returns what the reader sees of a link's label or a cell, in which an image is shown by its name. */
function getLabel(tokens: readonly Token[]): string {
  const texts = tokens.map((token: AnyToken) => {
    if (token.type === 'image') return `Image: ${token.text ?? ''}`;
    if (/^<img\b/i.test(token.raw) && token.type !== 'text') return 'Image';
    return token.tokens === undefined ? getShownText([token]) : getLabel(token.tokens);
  });
  return texts.join('');
}

/** Builds an empty element that a link to the anchor can lead to. */
const buildTarget = (anchor: string | undefined): PageNode =>
  anchor === undefined ? [] : element('span', { id: toAnchorId(anchor) });

/** Whether a definition is only an anchor, like the `[summary]: #summary` below each heading in RFC templates. */
const isSectionDefinition = ({ tag, href, title }: Tokens.Def): boolean =>
  !title && /^#[\w-]{1,60}$/.test(href) && href.toLowerCase().includes(slug(tag));

const buildCollapsed = (summary: string, lines: readonly PageNode[], open = false): PageNode =>
  lines.length === 0
    ? []
    : element(
        'details',
        { class: 'comment', open },
        element('summary', {}, summary),
        lines.map((line, index) => (index === 0 ? line : ['\n', line])),
      );

const markPassage = (block: PageBlock, node: PageNode, { passage }: Scope): PageNode =>
  block === passage ? element('div', { class: 'passage' }, node) : node;

function buildHeading(
  { depth: writtenLevel, tokens, anchor }: Pick<HeadingToken, 'depth' | 'tokens' | 'anchor'>,
  scope: Scope,
): PageNode {
  const { level, id } = scope.outline.add(writtenLevel, getShownText(tokens).trim());
  // The page's title is the only first-level heading.
  const tag = `h${Math.min(level + 2, 6)}`;
  const target = anchor === undefined || toAnchorId(anchor) === id ? [] : buildTarget(anchor);
  return element(tag, { id }, target, buildTokens(tokens, scope));
}

/** Turns a field's name into a heading, which ranks above the author's own. */
function buildParagraph(paragraph: Tokens.Paragraph, scope: Scope): PageNode {
  const { form, buildReferences } = scope.source;
  const fields = form === 'fields' && scope.nestingDepth === 1 ? splitFields(paragraph) : [];
  if (fields.length === 0) return element('p', {}, buildTokens(paragraph.tokens, scope));
  return fields.map(({ name, value, tokens }) => [
    element('h2', { id: scope.outline.add(0, name).id, class: 'field' }, buildInline(name, scope)),
    value === '' ? [] : element('p', {}, buildReferences?.(name, value) ?? buildTokens(tokens, scope)),
  ]);
}

function buildNote({ alert, title, tokens }: NoteToken, scope: Scope): PageNode {
  const body = (): PageNode => buildTokens(tokens, scope);
  if (title.length === 0) return body();
  const heading = element('p', { class: 'callout-title' }, buildTokens(title, scope));
  return element('div', { class: `callout callout-${alert ?? 'plain'}`, role: alert && 'note' }, heading, body());
}

function buildList({ ordered, start, items }: Tokens.List, scope: Scope): PageNode {
  const children = items.map((item) =>
    element('li', { class: item.task && 'task' }, markPassage(item, buildTokens(item.tokens, scope), scope)),
  );
  return ordered ? element('ol', { start: start === '' ? 1 : start }, children) : element('ul', {}, children);
}

const buildScrollingTable = (rows: PageNode): PageNode =>
  element('div', { class: 'wide', tabindex: 0, role: 'group', 'aria-label': 'Table' }, element('table', {}, rows));

/** @returns false if the cell needs no class */
function chooseCellClass(text: string): string | false {
  if (text.length > LONG_CELL_LENGTH) return 'long';
  // A browser would break a date such as `2026-01-31` at its hyphens.
  const isHyphenatedWord = /^[^\s-]*-\S+$/.test(text);
  return isHyphenatedWord ? 'word' : false;
}

function buildTable({ header, rows }: Tokens.Table, scope: Scope): PageNode {
  const buildCell = ({ tokens, align, header: isHeader }: Tokens.TableCell): PageNode => {
    const attributes = { align: align ?? undefined, class: chooseCellClass(getLabel(tokens)) };
    return element(isHeader ? 'th' : 'td', attributes, buildTokens(tokens, scope));
  };
  const buildRow = (cells: readonly Tokens.TableCell[]): PageNode =>
    element('tr', { class: cells === scope.passage && 'passage' }, cells.map(buildCell));
  const head = header.every(({ text }) => text === '') ? [] : element('thead', {}, buildRow(header));
  return buildScrollingTable([head, element('tbody', {}, rows.map(buildRow))]);
}

/** Builds a code block. Any text after its language is shown above it, because agents read that too. */
function buildCode({ text, lang = '' }: Tokens.Code, { source }: Scope): PageNode {
  const language = lang.toLowerCase().split(/[\s{]/, 1)[0] ?? '';
  // A diagram is an image, which a reply can't have.
  const block = { code: text, language: source.form === 'reply' && language === 'mermaid' ? '' : language };
  return /^[\w+#-]{0,20}$/.test(lang) ? block : [element('p', { class: 'code-label muted' }, lang), block];
}

const buildLabeledLink = (link: Omit<Destination, 'text'>, tokens: readonly Token[], scope: Scope): PageNode =>
  buildLink(
    buildTokens(tokens, { ...scope, outerHref: scope.outerHref ?? link.href }),
    { ...link, text: getLabel(tokens) },
    scope,
  );

/** Builds an author's HTML element. Links, images and headings become the page's own, and others lose attributes. */
function buildElement({ name, attributes, tokens }: ElementToken, scope: Scope): PageNode {
  const { href, title, src = '', alt = '', width } = Object.fromEntries(attributes);
  // A link can lead to either `<a id="x">` or `<a name="x">`.
  const id = attributes.get('id') ?? attributes.get('name');
  const target = buildTarget(id);
  if (href !== undefined) return [target, buildLabeledLink({ href, title }, tokens, scope)];
  if (name === 'img') return [target, buildImage({ href: src, title, text: alt }, scope, width)];
  if (/^h\d$/.test(name)) return [target, buildHeading({ depth: Number(name[1]), tokens }, scope)];
  const children = buildTokens(tokens, scope);

  if (src !== '') return [target, buildLink(src, { href: src, title, text: src }, scope), ' ', children];
  if (/^(?:a|button|picture|source|col|colgroup|font|iframe|video)$/.test(name)) return [target, children];
  if (name === 'table') return [target, buildScrollingTable(children)];

  const kept = Object.fromEntries([...attributes].filter(([key, value]) => KEPT_ATTRIBUTES.get(key)?.test(value)));
  const addedAttributes = {
    id: id && toAnchorId(id),
    title,
    open: attributes.has('open'),
    // Keyboard users must be able to focus a code block to scroll it. `false` leaves the attribute out.
    tabindex: name === 'pre' ? 0 : false,
  };
  // Screen readers navigate by landmark elements. An author's must not pass for a part of the page around the text.
  const isLandmark = /^(?:article|aside|section)$/.test(name);
  return element(isLandmark ? 'div' : name, { ...kept, ...addedAttributes }, children);
}

function buildToken(token: AnyToken, scope: Scope): PageNode {
  const { type, raw, tokens = [], text = '' } = token;
  if (scope.nestingDepth > MAX_DEPTH) return raw.startsWith('<') ? getLabel([token]) : raw;
  switch (type) {
    case 'space':
      return [];
    case 'text':
      return tokens.length === 0 ? buildText(decodeText({ raw, text }), scope) : buildTokens(tokens, scope);
    case 'span':
      return buildTokens(tokens, scope);
    case 'escape':
      return text;
    case 'strong':
    case 'em':
    case 'del':
    case 'br':
    case 'hr':
      return element(type, {}, buildTokens(tokens, scope));
    case 'codespan':
      return buildCodeSpan(text, scope);
    case 'checkbox':
      return element('input', { type, disabled: true, checked: token['checked'] === true, 'aria-label': 'Done' });
    case 'link':
      return buildLabeledLink(token as Tokens.Link, tokens, scope);
    case 'wikiLink':
      return buildWikiLink(token as WikiLinkToken, scope);
    case 'image':
      return buildImage(token as Tokens.Image, scope);
    case 'heading':
      return buildHeading(token as HeadingToken, scope);
    case 'paragraph':
      return buildParagraph(token as Tokens.Paragraph, scope);
    case 'code':
      return buildCode(token as Tokens.Code, scope);
    case 'verbatim':
      return [
        element('p', { class: 'muted' }, (token as VerbatimToken).reason),
        element('pre', { class: 'verbatim' }, element('code', {}, raw.trim())),
      ];
    case 'blockquote':
      return element(type, {}, buildTokens(tokens, scope));
    case 'note':
      return buildNote(token as NoteToken, scope);
    case 'setting':
      return buildTarget(token['anchor'] as string | undefined);
    case 'tag':
      if (/^<style\b/i.test(raw) && token['block'] === true) return buildCollapsed('Style sheet', [raw]);
      return token['block'] === true ? element('p', { class: 'muted' }, raw) : raw;
    case 'list':
      return buildList(token as Tokens.List, scope);
    case 'table':
      return buildTable(token as Tokens.Table, scope);
    case 'element':
      return buildElement(token as ElementToken, scope);
    case 'footnoteUse':
      return scope.footnotes.buildUse(token as FootnoteToken, scope.outerHref !== undefined);
    case 'footnote':
      return scope.footnotes.has(token as FootnoteToken) ? [] : element('p', {}, raw);
    case 'comment':
      // A paragraph can't contain a `details` element.
      return token['block'] === true ? buildCollapsed('Comment', [text]) : element('small', { class: 'muted' }, raw);
    case 'def':
      if (!isSectionDefinition(token as Tokens.Def)) scope.unusedDefinitions.push(token as Tokens.Def);
      return [];
    default:
      return raw;
  }
}

function buildTokens(tokens: readonly Token[], outerScope: Scope): PageNode {
  const scope = { ...outerScope, nestingDepth: outerScope.nestingDepth + 1 };
  const nested = scope.showsDestinations || scope.source.form === 'reply' ? tokens : nestElements(tokens);
  return nested.map((token) => markPassage(token, buildToken(token, scope), scope));
}

const buildInline = (text: string, scope: Scope): PageNode => buildTokens(lexLine(text), scope);

function buildFrontMatter(properties: readonly FrontMatterRow[], scope: Scope): PageNode {
  const { fields = [], buildReferences } = scope.source;
  const buildRow = (name: string, value: PageNode): PageNode =>
    element('tr', {}, element('th', { scope: 'row' }, name), element('td', {}, value));
  const rows = [
    ...properties.filter(([name]) => name !== '').map(([name, value]) => buildRow(name, buildInline(value, scope))),
    ...fields.map(([name, value]) => buildRow(name, buildReferences?.(name, value) ?? buildInline(value, scope))),
  ];
  const table = element('table', { class: 'front-matter', 'aria-label': 'Front matter' }, element('tbody', {}, rows));

  const comments = properties.filter(([name]) => name === '').map(([, value]) => value);
  return [rows.length === 0 ? [] : table, buildCollapsed('Comment', comments)];
}

function lexSource({ form, text }: PageSource, hasDialects: boolean): Token[] {
  if (form === 'title') return lexLine(text);
  return form === 'reply' ? lexReply(text) : lexPage(text, { hasDialects });
}

export function buildPage(source: PageSource, links: TextLinks): PageText {
  const { form, text, frontMatter = '', passageLine } = source;
  const rows = listFrontMatterRows(frontMatter);
  const settings = new Set(listSiteSettings(rows));
  const properties = rows.filter((row) => !settings.has(row));

  const { hidesNothing = form === 'rule' || form === 'title' } = source;
  const tokens = lexSource(source, !hidesNothing);
  const scope: Scope = {
    ...links,
    source,
    nestingDepth: 0,
    showsDestinations: hidesNothing,
    ...(form === 'title' && { outerHref: '' }),
    passage: passageLine === undefined ? undefined : findBlockAt(tokens, expandTemplateLinks(text), passageLine),
    outline: new Outline(),
    footnotes: new Footnotes(tokens),
    unusedDefinitions: [],
  };

  const body = [
    buildTokens(tokens, scope),
    scope.footnotes.buildList((footnote) => buildTokens(footnote, { ...scope, nestingDepth: 1 })),
    buildCollapsed(
      'Link definitions',
      scope.unusedDefinitions.map(({ raw }) => raw.trim()),
      hidesNothing,
    ),
    buildCollapsed(
      'Site settings',
      Array.from(settings, ([name, value]) => [`${name}: `, buildInline(value, scope)]),
    ),
  ];

  const outline = text.length < MIN_OUTLINED_LENGTH ? [] : scope.outline.buildItems();
  return { isDocument: form === 'document', outline, body: [buildFrontMatter(properties, scope), body] };
}

/** @param title one escaped line */
export const buildTitle = (title: string): PageNode => buildPage({ form: 'title', text: title }, {}).body;
