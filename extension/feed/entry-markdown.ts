/**
 * Sanitizes an entry's Markdown for its page and its hover. Headings, lists, tables and code are
 * preserved. HTML becomes plain text, and images become links. This module has no side effects and
 * does not import `vscode`.
 */
import { Lexer, type Token, type Tokens } from 'marked';
import type { EntryName } from '../../core/entry/entry';
import { lexEntry, MAX_RENDERED_LENGTH } from '../../core/entry/entry-tokens';
import { splitAtPaths } from '../../core/entry/path-words';
import { decodeText, toSafeLink, MAX_MARKDOWN_DEPTH } from '../../core/entry/untrusted-markdown';
import { wrapInFence, escapeLine, toPlainTitle } from '../../core/entry/untrusted-text';
import { type EntryReference, splitAtReferences } from '../../core/lifecycle/references';

/** An entry that the rendered entry refers to. */
export type LinkedEntry = EntryName & { readonly title: string; readonly number?: number | undefined };

/** Where a path in an entry leads. */
export interface PathLink {
  readonly href: string;
  readonly tooltip: string;
  /** For a shared record, its title, which says more than its file name. */
  readonly title?: string;
  /** For a page on a code host. The entry's author names that host, so the reader must see it. */
  readonly host?: string;
}

export interface EntryLinks {
  /** Returns `undefined` for an entry that the reader may not see. */
  readonly resolve: (reference: EntryReference) => LinkedEntry | undefined;
  /** Returns a link destination. If absent, titles are shown without links. */
  readonly getHref?: (entry: LinkedEntry) => string;
  /** By the text that stands for each path. */
  readonly paths?: ReadonlyMap<string, PathLink>;
}

export const NO_LINKS: EntryLinks = { resolve: () => undefined };
const NO_PATHS: ReadonlyMap<string, PathLink> = new Map();

interface Scope {
  readonly depth: number;
  /** Absent for a rule. People review rules for agents to follow, so its links show their destinations in full. */
  readonly links: EntryLinks | undefined;
  readonly isInLink?: boolean;
  /** Whether the entry has headings, which are then ranked below the names of its fields. */
  readonly hasHeadings?: boolean;
  /** A record keeps its own outline, and a bold label in it is only text. */
  readonly isRecord?: boolean;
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
  const delimiter = '`'.repeat(Math.max(0, ...(line.match(/`+/g) ?? []).map(({ length }) => length)) + 1);
  const padding = /^`|`$|^ .* $/.test(line) ? ' ' : '';
  return line.trim() === '' ? escapeMarkdown(text) : `${delimiter}${padding}${line}${padding}${delimiter}`;
}

const renderDestination = ({ href, title }: Tokens.Link | Tokens.Image): string =>
  ` (${toCodeSpan([href, ...(title ? [`"${title}"`] : [])].join(' '))})`;

export function toLink(label: string, href: string, tooltip: string): string {
  const destination = href.replaceAll(/[\\|`<>]/g, encodeURIComponent).replaceAll('&', '&amp;');
  const title = escapeLine(tooltip).replaceAll(/[\\|`"&<>]/g, (character) => `&#${character.charCodeAt(0)};`);
  return `[${label}](<${destination}> "${title}")`;
}

function renderPath(label: string, pathLink: PathLink | undefined): string {
  if (pathLink === undefined) return label;
  const { href, tooltip, host } = pathLink;
  return toLink(label, href, tooltip) + (host === undefined ? '' : ` on ${toCodeSpan(host)}`);
}

/** An import turns a link into its text and its path, as in `Use a queue (adr/2.md)`. That text may be the title. */
function getPathLabel(path: string, pathLink: PathLink | undefined, textBefore = ''): string {
  const { title } = pathLink ?? {};
  return title === undefined || textBefore.toLowerCase().endsWith(`${title.toLowerCase()} (`) ? path : title;
}

const FILE_EXTENSION = /^[^/]*\.(?:[cm]?[jt]sx?|json|md|ya?ml|toml|xml|html?|css|txt|rb|go|java|kt|sql|png|svg|pdf)$/;
/** A longer text isn't checked, and always shows its destination. */
const MAX_LABEL_LENGTH = 300;
const toComparable = (address: string): string =>
  `${address.replace(/^(?:[a-z]+:\/\/)?(?:www\.)?/, '').replace(/\/$/, '')}/`;

/** Whether a link's text could be taken for an address other than its destination. */
function namesOtherAddress(text: string, { href, hostname }: URL): boolean {
  const words = text
    .normalize('NFKC')
    .toLowerCase()
    .replaceAll('。', '.')
    .replaceAll(/[*_`~\\]/g, '')
    .split(/[\s()<>[\]"',;]+/);
  return words
    .map((word) => word.replace(/[.:!?]$/, ''))
    .filter((word) => /:\/\/|[\p{L}\d]\.\p{L}{2}|\d\.\d+\.\d+\.\d/u.test(word) && !FILE_EXTENSION.test(word))
    .some((word) => !toComparable(href.toLowerCase()).startsWith(toComparable(word)) && !hostname.endsWith(`.${word}`));
}

/** An image is a link too, because loading it would tell its host who is reading. */
function renderLink(link: Tokens.Link | Tokens.Image, scope: Scope): string {
  const { type, href, title, tokens } = link;
  const text = renderInline(tokens, { ...nest(scope), isInLink: true });
  const label = type === 'link' ? text : text === '' ? 'Image' : `Image: ${text}`;
  const [url, pathLink] = [toSafeLink(href), scope.links?.paths?.get(href)];
  const isBare = link.text === href && !title;
  const isRuleImage = type === 'image' && scope.links === undefined;
  if (scope.isInLink === true || isRuleImage || (url ?? pathLink) === undefined)
    return isBare ? toCodeSpan(href) : label + renderDestination(link);
  const withTitle = (tooltip: string): string => (title ? `${tooltip} (${title})` : tooltip);
  if (url === undefined)
    return renderPath(label || escapeMarkdown(href), pathLink && { ...pathLink, tooltip: withTitle(pathLink.tooltip) });
  const showsDestination =
    scope.links === undefined
      ? !isBare
      : text.trim() === '' || namesOtherAddress(text.slice(0, MAX_LABEL_LENGTH), url) || text.length > MAX_LABEL_LENGTH;
  const destination = showsDestination ? renderDestination({ ...link, href: url.href }) : '';
  return toLink(label, url.href, withTitle(url.href)) + destination;
}

const EMPHASIS_DELIMITERS: Readonly<Partial<Record<string, string>>> = { strong: '**', em: '*', del: '~~' };

/** Two code spans get a space between them. Otherwise their backticks would merge, and neither would be code. */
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
  const paths = (scope.isInLink === true ? undefined : scope.links?.paths) ?? NO_PATHS;
  switch (type) {
    case 'checkbox':
      return '';
    case 'escape':
      return token.raw;
    case 'text':
      if (tokens !== undefined) return renderInline(tokens, nest(scope));
      return splitAtPaths(decodeText(token as Tokens.Text), paths)
        .map(([part, pathLink], index, parts) =>
          renderPath(escapeMarkdown(getPathLabel(part, pathLink, parts[index - 1]?.[0])), pathLink),
        )
        .join('');
    case 'codespan':
      return renderPath(toCodeSpan(text), paths.get(text));
    case 'br':
      return '\\\n';
    case 'link':
    case 'image':
      return renderLink(token as Tokens.Link, scope);
    default:
      return escapeMarkdown(token.raw);
  }
}

const indent = (text: string, firstPrefix: string, otherPrefix: string): string =>
  text
    .split('\n')
    .map((line, index) => (index === 0 ? firstPrefix : line === '' ? '' : otherPrefix) + line)
    .join('\n');

function renderCodeBlock(text: string, language = ''): string {
  // Drop the `math` and `mermaid` languages, because VS Code would render those blocks instead of showing the source.
  const isSafeLanguage = /^[a-z][a-z\d+#-]{0,19}$/i.test(language) && !/^(?:math|mermaid)$/i.test(language);
  const label = language === '' || isSafeLanguage ? [] : [escapeMarkdown(language), ''];
  return [...label, wrapInFence(text, isSafeLanguage ? language : 'text')].join('\n');
}

/** A pipe ends a cell even inside a code span. */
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
      const checkbox = item.task ? (item.checked === true ? '☑ ' : '☐ ') : '';
      return indent(checkbox + renderBlocks(item.tokens, scope), marker, ' '.repeat(marker.length));
    })
    .join('\n');
}

export function renderTitleLink(entry: LinkedEntry, { getHref }: EntryLinks): string {
  const title = escapeMarkdown(toPlainTitle(entry.title));
  return getHref === undefined ? title : toLink(title, getHref(entry), 'Open this entry');
}

/** Puts a field's name on its own line above the value. */
function renderField(name: string, value: string, { hasHeadings = false, isRecord = false }: Scope): string {
  if (isRecord) return `**${name}**: ${value}`;
  if (hasHeadings) return `### ${name.replaceAll('\n', ' ')}\n\n${value}`.trimEnd();
  return `**${name}**${value === '' ? '' : `\\\n${value}`}`;
}

/** Renders a top-level field that refers to other entries. @returns `undefined` for any other block */
function renderReferenceField({ type, raw }: Token, scope: Scope): string | undefined {
  const { depth, links } = scope;
  if (type !== 'paragraph' || depth > 0 || links === undefined) return undefined;
  const [, name = '', value = ''] = /^\*\*(\w+)\*\*: (.+)$/.exec(raw.trimEnd()) ?? [];
  const parts = splitAtReferences(name, value, links.resolve);
  const text = parts
    ?.map((part) => (typeof part === 'string' ? escapeMarkdown(part) : renderTitleLink(part, links)))
    .join('');
  return text === undefined ? undefined : renderField(name, text, scope);
}

function renderParagraph(tokens: readonly Token[], scope: Scope): string {
  const [nameToken, firstValueToken, ...rest] = tokens;
  if (scope.depth > 1 || nameToken?.type !== 'strong' || firstValueToken?.raw.startsWith(':') !== true)
    return renderInline(tokens, scope);
  const text = renderInline(
    [
      {
        ...firstValueToken,
        raw: firstValueToken.raw.slice(1).trimStart(),
        text: (firstValueToken as Tokens.Text).text.slice(1).trimStart(),
      },
      ...rest,
    ],
    scope,
  );
  return renderField(renderInline(nameToken.tokens, nest(scope)), text, scope);
}

function renderBlock(token: Token, scope: Scope): string {
  if (scope.depth > MAX_MARKDOWN_DEPTH) return escapeMarkdown(token.raw.trim());
  const { type, tokens = [], text, lang } = token as Tokens.Generic & { readonly text: string; readonly lang?: string };
  switch (type) {
    case 'space':
    case 'checkbox':
      return '';
    case 'heading':
      return `${'#'.repeat(scope.isRecord === true ? Math.max(2, (token as Tokens.Heading).depth) : 4)} ${renderInline(tokens, nest(scope)).replaceAll('\n', ' ')}`;
    case 'paragraph':
      return renderParagraph(tokens, nest(scope));
    case 'code':
      return renderCodeBlock(text, lang);
    case 'hr':
      return '***';
    case 'blockquote':
      return indent(renderBlocks(tokens, nest(scope)), '> ', '> ').replaceAll(/^$/gm, '>');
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
    .map((token) => renderReferenceField(token, scope) ?? renderBlock(token, scope))
    .filter((block) => block !== '')
    .join('\n\n');

/** Sanitizes a title, preserving inline formatting such as code spans. */
export const sanitizeInlineMarkdown = (line: string): string =>
  renderInline(Lexer.lexInline(line), { depth: 0, links: undefined }).replaceAll('\n', ' ');

export function sanitizeMarkdown(text: string, links?: EntryLinks, isRecord = false): string {
  if (text.length > MAX_RENDERED_LENGTH) return renderCodeBlock(text);
  try {
    const tokens = lexEntry(text);
    return renderBlocks(tokens, {
      depth: 0,
      links,
      isRecord,
      hasHeadings: tokens.some(({ type }) => type === 'heading'),
    });
  } catch {
    // The lexer throws on some input, such as a thousand nested block quotes.
    return renderCodeBlock(text);
  }
}
