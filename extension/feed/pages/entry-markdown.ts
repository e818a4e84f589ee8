/**
 * Sanitizes an entry's Markdown for a hover or a rule's page. Headings, lists, tables and code are
 * preserved. HTML becomes plain text, and images become links. This module has no side effects and
 * does not import `vscode`.
 */

import { Lexer, type Token, type Tokens } from 'marked';
import type { EntryName } from '../../../core/model/entry/entry';
import { hidesDestination } from '../../../core/model/entry/link-labels';
import { decodeText } from '../../../core/model/entry/text-symbols';
import { toSafeLink, MAX_MARKDOWN_DEPTH } from '../../../core/model/entry/untrusted-markdown';
import { wrapInFence, escapeLine, toPlainTitle } from '../../../core/model/entry/untrusted-text';
import type { Field } from '../../../core/model/fields/fields';
import { renderLabel } from '../../../core/model/fields/labels';
import { type EntryReference, splitAtReferences } from '../../../core/model/lifecycle/references';
import type { NoteToken } from '../../../core/reading/lexer/base/tokens';
import { lexPage } from '../../../core/reading/lexer/lex-page';
import { splitFields } from '../../../core/reading/page/field-tokens';

/** An entry that the rendered entry refers to. */
export type LinkedEntry = EntryName & { readonly title: string; readonly number?: number | undefined };

export interface EntryLinks {
  /** Returns `undefined` for an entry that the reader may not see. */
  readonly resolve: (reference: EntryReference) => LinkedEntry | undefined;
  /** Returns a link destination. If absent, titles are shown without links. */
  readonly getHref?: (entry: LinkedEntry) => string;
}

export const NO_LINKS: EntryLinks = { resolve: () => undefined };

interface Scope {
  readonly depth: number;
  /** Absent for a rule. People review rules for agents to follow, so its links show their destinations in full. */
  readonly links: EntryLinks | undefined;
  readonly isInLink?: boolean;
  /** Whether the entry has headings, which are then ranked below the names of its fields. */
  readonly hasHeadings?: boolean;
  /** A whole document, such as an ADR, keeps its own outline, and a bold label in it is only text. */
  readonly isDocument?: boolean;
}

const nest = (scope: Scope): Scope => ({ ...scope, depth: scope.depth + 1 });

/**
 * Escapes every character that has a special meaning in Markdown, whether inline or at the start of a line. Also breaks
 * up a bare URL, which would swallow the backtick or backslash that protects the text after it.
 */
export const escapeMarkdown = (text: string): string =>
  text
    .replaceAll(/[\\`*_[\]<>&~$|^!]|:(?=\/\/)|(?<=www)\./gi, String.raw`\$&`)
    .replaceAll(/^([ \t]*)([-+=#:])/gm, String.raw`$1\$2`)
    .replaceAll(/^([ \t]*\d+)([.)])/gm, String.raw`$1\$2`)
    .replaceAll(/^[ \t]+/gm, ' ');

/** Wraps text in a code span, where URLs are not auto-linked. */
export function toCodeSpan(text: string): string {
  const line = text.replaceAll('\n', ' ');
  // The delimiter must be longer than any run of backticks in the text, or that run could end the span.
  const backtickRuns = line.match(/`+/g) ?? [];
  const delimiter = '`'.repeat(Math.max(0, ...backtickRuns.map(({ length }) => length)) + 1);
  // Padding keeps a backtick at either end apart from the delimiter. Markdown removes one space from each side, so text
  // that starts and ends with a space needs padding too.
  const padding = /^`|`$|^ .* $/.test(line) ? ' ' : '';
  return line.trim() === '' ? escapeMarkdown(text) : `${delimiter}${padding}${line}${padding}${delimiter}`;
}

const renderDestination = ({ href, title }: Tokens.Link | Tokens.Image): string =>
  ` (${toCodeSpan(title ? `${href} "${title}"` : href)})`;

export function toLink(label: string, href: string, tooltip: string): string {
  const destination = href.replaceAll(/[\\|`<>]/g, encodeURIComponent).replaceAll('&', '&amp;');
  const title = escapeLine(tooltip).replaceAll(/[\\|`"&<>]/g, (character) => `&#${character.charCodeAt(0)};`);
  return `[${label}](<${destination}> "${title}")`;
}

/** Renders a link or an image. An image becomes a link too, because loading it would tell its host who is reading. */
function renderLink(link: Tokens.Link | Tokens.Image, scope: Scope): string {
  const { type, href, title, tokens } = link;
  const text = renderInline(tokens, { ...nest(scope), isInLink: true });
  const imageLabel = text === '' ? 'Image' : `Image: ${text}`;
  const label = type === 'link' ? text : imageLabel;

  const url = toSafeLink(href);
  const isBare = link.text === href && !title;
  const isRule = scope.links === undefined;
  const isRuleImage = type === 'image' && isRule;
  // Show plain text for a link inside another link, an image in a rule, or an unsafe URL.
  if (scope.isInLink === true || isRuleImage || url === undefined)
    return isBare ? toCodeSpan(href) : label + renderDestination(link);

  const showsDestination = isRule ? !isBare : hidesDestination(text, url);
  const destination = showsDestination ? renderDestination({ ...link, href: url.href }) : '';
  return toLink(label, url.href, title ? `${url.href} (${title})` : url.href) + destination;
}

const EMPHASIS_DELIMITERS: Readonly<Partial<Record<string, string>>> = { strong: '**', em: '*', del: '~~' };

/**
 * Renders inline tokens. Adjacent code spans get a space between them. Otherwise their backticks would merge, and
 * neither would be code.
 */
const renderInline = (tokens: readonly Token[] | undefined, scope: Scope): string =>
  (tokens ?? [])
    .map((token) => renderInlineToken(token, scope))
    .filter((part) => part !== '')
    .map((part, index, parts) => (part.startsWith('`') && parts[index - 1]?.endsWith('`') === true ? ` ${part}` : part))
    .join('');

function renderInlineToken(token: Token, scope: Scope): string {
  if (scope.depth > MAX_MARKDOWN_DEPTH) return escapeMarkdown(token.raw);

  const { type, tokens, text } = token as Tokens.Generic & { readonly text: string };
  const delimiter = EMPHASIS_DELIMITERS[type];
  if (delimiter !== undefined) return delimiter + renderInline(tokens, nest(scope)) + delimiter;

  switch (type) {
    case 'checkbox':
    case 'setting':
      return '';
    case 'span':
      return renderInline(tokens, nest(scope));
    case 'escape':
      return token.raw;
    case 'text':
      return tokens === undefined
        ? escapeMarkdown(decodeText(token as Tokens.Text))
        : renderInline(tokens, nest(scope));
    case 'codespan':
      return toCodeSpan(text);
    case 'br':
      return '\\\n';
    case 'link':
    case 'image':
      return renderLink(token as Tokens.Link, scope);
    default:
      return escapeMarkdown(token.raw);
  }
}

function indent(text: string, firstPrefix: string, otherPrefix: string): string {
  const [firstLine = '', ...otherLines] = text.split('\n');
  const indentedLines = otherLines.map((line) => (line === '' ? '' : otherPrefix + line));
  return [firstPrefix + firstLine, ...indentedLines].join('\n');
}

const toQuote = (text: string): string => indent(text, '> ', '> ').replaceAll(/^$/gm, '>');

/** Drops the `math` and `mermaid` languages, because VS Code would render those blocks instead of showing the source. */
export const getCodeLanguage = (language = ''): string | undefined =>
  /^(?!(?:math|mermaid)$)[a-z][a-z\d+#-]{0,19}$/i.test(language) ? language : undefined;

function renderCodeBlock(text: string, language = ''): string {
  const safeLanguage = getCodeLanguage(language);
  const block = wrapInFence(text, safeLanguage);
  if (language === '' || safeLanguage !== undefined) return block;
  return `${escapeMarkdown(language)}\n\n${block}`;
}

/** Puts a cell's text on one line and escapes its pipes, because a pipe ends a cell even inside a code span. */
const toTableCell = (markdown: string): string =>
  markdown.replaceAll('\n', ' ').replaceAll(/\\.|\|/g, (match) => (match === '|' ? String.raw`\|` : match));

function renderTable({ header, rows }: Tokens.Table, scope: Scope): string {
  const renderRow = (cells: readonly Tokens.TableCell[]): string =>
    `| ${cells.map(({ tokens }) => toTableCell(renderInline(tokens, scope))).join(' | ')} |`;
  return [renderRow(header), `|${' --- |'.repeat(header.length)}`, ...rows.map(renderRow)].join('\n');
}

function renderList({ ordered, start, items }: Tokens.List, scope: Scope): string {
  return items
    .map((item, index) => {
      const marker = ordered ? `${(start === '' ? 1 : start) + index}. ` : '- ';
      const box = item.checked === true ? '☑ ' : '☐ ';
      const checkbox = item.task ? box : '';
      return indent(checkbox + renderBlocks(item.tokens, scope), marker, ' '.repeat(marker.length));
    })
    .join('\n');
}

export function renderTitleLink(entry: LinkedEntry, { getHref }: EntryLinks): string {
  const title = escapeMarkdown(toPlainTitle(entry.title));
  return getHref === undefined ? title : toLink(title, getHref(entry), 'Open this entry');
}

/** Puts a field's name on its own line above the value. */
function renderField(name: string, value: string, { hasHeadings = false, isDocument = false }: Scope): string {
  if (isDocument) return `${renderLabel(name)} ${value}`;
  if (hasHeadings) return `### ${name.replaceAll('\n', ' ')}\n\n${value}`.trimEnd();
  return `**${name}**${value === '' ? '' : `\\\n${value}`}`;
}

function renderReferences({ name, value }: Field, { links }: Scope): string | undefined {
  if (links === undefined) return undefined;
  return splitAtReferences(name, value, links.resolve)
    ?.map((part) => (typeof part === 'string' ? escapeMarkdown(part) : renderTitleLink(part, links)))
    .join('');
}

function renderParagraph(paragraph: Tokens.Paragraph, scope: Scope): string {
  // Only a top-level paragraph has fields. In a list or a quote, a bold label is only text.
  const fields = scope.depth > 1 ? [] : splitFields(paragraph);
  if (fields.length === 0) return renderInline(paragraph.tokens, scope);

  const renderedFields = fields.map((field) => {
    const value = renderReferences(field, scope) ?? renderInline(field.tokens, scope).trimEnd();
    return renderField(renderInline(Lexer.lexInline(field.name), nest(scope)), value, scope);
  });
  return renderedFields.join('\n\n');
}

function renderBlock(token: Token, scope: Scope): string {
  if (scope.depth > MAX_MARKDOWN_DEPTH) return escapeMarkdown(token.raw.trim());
  const { type, tokens = [], text, lang } = token as Tokens.Generic & { readonly text: string; readonly lang?: string };
  switch (type) {
    case 'space':
    case 'checkbox':
      return '';
    case 'heading': {
      const level = scope.isDocument === true ? Math.max(2, (token as Tokens.Heading).depth) : 4;
      return `${'#'.repeat(level)} ${renderInline(tokens, nest(scope)).replaceAll('\n', ' ')}`;
    }
    case 'paragraph':
      return renderParagraph(token as Tokens.Paragraph, nest(scope));
    case 'code':
      return renderCodeBlock(text, lang);
    case 'hr':
      return '***';
    case 'blockquote':
      return toQuote(renderBlocks(tokens, nest(scope)));
    case 'note': {
      const title = renderInline((token as NoteToken).title, nest(scope));
      const body = renderBlocks(tokens, nest(scope));
      return title === '' ? body : toQuote(`**${title}**\n\n${body}`);
    }
    case 'verbatim':
      return renderCodeBlock(token.raw);
    case 'list':
      return renderList(token as Tokens.List, nest(scope));
    case 'table':
      return renderTable(token as Tokens.Table, nest(scope));
    // Agents read the raw Markdown, so users must also see the parts that rendering would normally hide.
    case 'def':
      return toCodeSpan(token.raw.trim());
    case 'html':
      return escapeMarkdown(token.raw.trim());
    default:
      return renderInlineToken(token, scope);
  }
}

const renderBlocks = (tokens: readonly Token[], scope: Scope): string =>
  tokens
    .map((token) => renderBlock(token, scope))
    .filter((block) => block !== '')
    .join('\n\n');

/** Sanitizes a title, preserving inline formatting such as code spans. */
export const sanitizeInlineMarkdown = (line: string): string =>
  renderInline(Lexer.lexInline(line), { depth: 0, links: undefined }).replaceAll('\n', ' ');

export function sanitizeMarkdown(text: string, links?: EntryLinks, isDocument = false): string {
  // People review a rule for agents to follow, so none of its markup is hidden.
  const tokens = lexPage(text, { hasDialects: links !== undefined });
  return renderBlocks(tokens, {
    depth: 0,
    links,
    isDocument,
    hasHeadings: tokens.some(({ type }) => type === 'heading'),
  });
}
