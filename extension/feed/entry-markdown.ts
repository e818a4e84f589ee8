/**
 * Renders an entry as sanitized Markdown for read-only documents and feed hovers. Headings, lists, tables and code are
 * preserved. Images and HTML become plain text, and links show their destination. This module has no side effects and
 * does not import `vscode`.
 */
import { Lexer, type Token, type Tokens } from 'marked';
import { type EntryName, type StoredEntry, getTitle } from '../../core/entry/entry';
import { type EntryReports, getStatusLabel, getWarnings } from '../../core/entry/entry-warnings';
import { type EntryKind, getEntryKind, getKindInfo } from '../../core/entry/entry-kind';
import { decodeEntities, toSafeLink, MAX_MARKDOWN_DEPTH } from '../../core/entry/untrusted-markdown';
import { wrapInFence, escapeLine, escapeInvisible, toPlainTitle } from '../../core/entry/untrusted-text';
import { getPersonName } from '../../core/protocol/roles';
import type { ShareFields } from '../../core/entry/share-notes';
import { getEntryStatus } from '../../core/entry/status';
import { type EntryReference, splitAtReferences } from '../../core/review/references';

/**
 * The maximum length of an entry that is rendered as Markdown. Rendering a longer entry would block the editor for
 * seconds, so such entries are shown verbatim.
 */
const MAX_RENDERED_LENGTH = 200_000;

/** Escapes every character that has a special meaning in Markdown, whether inline or at the start of a line. */
const escapeMarkdown = (text: string): string =>
  text
    .replaceAll(/[\\`*_[\]<>&~$|^!]/g, String.raw`\$&`)
    .replaceAll(/^([ \t]*)([-+=#:])/gm, String.raw`$1\$2`)
    .replaceAll(/^([ \t]*\d+)([.)])/gm, String.raw`$1\$2`)
    .replaceAll(/^[ \t]+/gm, ' ');

/** Wraps text in a code span, where URLs are not auto-linked. */
function toCodeSpan(text: string): string {
  const line = text.replaceAll('\n', ' ');
  const delimiter = '`'.repeat(Math.max(0, ...(line.match(/`+/g) ?? []).map(({ length }) => length)) + 1);
  const padding = /^`|`$|^ .* $/.test(line) ? ' ' : '';
  return line.trim() === '' ? escapeMarkdown(text) : `${delimiter}${padding}${line}${padding}${delimiter}`;
}

const renderDestination = ({ href, title }: Tokens.Link | Tokens.Image): string =>
  ` (${toCodeSpan([href, ...(title ? [`"${title}"`] : [])].join(' '))})`;

function renderLink(link: Tokens.Link, name: string): string {
  const url = toSafeLink(link.href);
  const isBare = link.text === link.href;
  if (url === undefined) return isBare ? toCodeSpan(link.href) : name + renderDestination(link);
  return `[${name}](<${url.href}>)${isBare && !link.title ? '' : renderDestination(link)}`;
}

const EMPHASIS_DELIMITERS: Readonly<Partial<Record<string, string>>> = { strong: '**', em: '*', del: '~~' };

const renderInline = (tokens: readonly Token[] = [], depth = 0): string =>
  tokens.map((token) => renderInlineToken(token, depth)).join('');

function renderInlineToken(token: Token, depth: number): string {
  if (depth > MAX_MARKDOWN_DEPTH) return escapeMarkdown(token.raw);
  const { type, tokens, text } = token as Tokens.Generic & { readonly text: string };
  const innerMarkdown = renderInline(tokens, depth + 1);
  const delimiter = EMPHASIS_DELIMITERS[type];
  if (delimiter !== undefined) return delimiter + innerMarkdown + delimiter;
  switch (type) {
    case 'checkbox':
      return '';
    case 'text':
    case 'escape':
      return tokens === undefined ? escapeMarkdown(decodeEntities(text)) : innerMarkdown;
    case 'codespan':
      return toCodeSpan(decodeEntities(text));
    case 'br':
      return '\\\n';
    case 'link':
      return renderLink(token as Tokens.Link, innerMarkdown);
    case 'image':
      return escapeMarkdown(decodeEntities(text)) + renderDestination(token as Tokens.Image);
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

function renderTable({ header, rows }: Tokens.Table, depth: number): string {
  const renderRow = (cells: readonly Tokens.TableCell[]): string =>
    `| ${cells.map(({ tokens }) => renderInline(tokens, depth).replaceAll('\n', ' ')).join(' | ')} |`;
  return [renderRow(header), `|${' --- |'.repeat(header.length)}`, ...rows.map(renderRow)].join('\n');
}

function renderList({ ordered, start, items }: Tokens.List, depth: number): string {
  return items
    .map((item, index) => {
      const marker = ordered ? `${(start === '' ? 1 : start) + index}. ` : '- ';
      const checkbox = item.task ? (item.checked === true ? '☑ ' : '☐ ') : '';
      return indent(checkbox + renderBlocks(item.tokens, depth), marker, ' '.repeat(marker.length));
    })
    .join('\n');
}

/** An entry that the rendered entry refers to. */
export type LinkedEntry = EntryName & { readonly title: string };

export interface EntryLinks {
  /** Returns `undefined` for an entry that the reader may not see. */
  readonly resolve: (reference: EntryReference) => LinkedEntry | undefined;
  /** Returns a link destination. If absent, titles are shown without links. */
  readonly getHref?: (entry: LinkedEntry) => string;
}

const NO_LINKS: EntryLinks = { resolve: () => undefined };

function renderTitleLink(entry: LinkedEntry, { getHref }: EntryLinks): string {
  const title = escapeMarkdown(toPlainTitle(entry.title));
  return getHref === undefined ? title : `[${title}](${getHref(entry)})`;
}

/** Renders a top-level field that refers to other entries. @returns `undefined` for any other block */
function renderReferenceField({ type, raw }: Token, links: EntryLinks): string | undefined {
  if (type !== 'paragraph') return undefined;
  const [, name = '', value = ''] = /^\*\*(\w+)\*\*: (.+)$/.exec(raw.trimEnd()) ?? [];
  const parts = splitAtReferences(name, value, links.resolve);
  const text = parts
    ?.map((part) => (typeof part === 'string' ? escapeMarkdown(part) : renderTitleLink(part, links)))
    .join('');
  return text === undefined ? undefined : `**${name}**\\\n${text}`;
}

/** Renders a paragraph. If the paragraph is a field, the field name goes on its own line above the value. */
function renderParagraph(tokens: readonly Token[], depth: number): string {
  const [nameToken, firstValueToken, ...rest] = tokens;
  if (depth > 1 || nameToken?.type !== 'strong' || firstValueToken?.raw.startsWith(':') !== true)
    return renderInline(tokens, depth);
  const text = renderInline([{ ...firstValueToken, text: firstValueToken.raw.slice(1).trimStart() }, ...rest], depth);
  return renderInlineToken(nameToken, depth) + (text === '' ? '' : `\\\n${text}`);
}

function renderBlock(token: Token, depth: number): string {
  if (depth > MAX_MARKDOWN_DEPTH) return escapeMarkdown(token.raw.trim());
  const { type, tokens = [], text, lang } = token as Tokens.Generic & { readonly text: string; readonly lang?: string };
  switch (type) {
    case 'space':
    case 'checkbox':
      return '';
    case 'heading':
      return `### ${renderInline(tokens, depth + 1).replaceAll('\n', ' ')}`;
    case 'paragraph':
      return renderParagraph(tokens, depth + 1);
    case 'code':
      return renderCodeBlock(text, lang);
    case 'hr':
      return '***';
    case 'blockquote':
      return indent(renderBlocks(tokens, depth + 1), '> ', '> ').replaceAll(/^$/gm, '>');
    case 'list':
      return renderList(token as Tokens.List, depth + 1);
    case 'table':
      return renderTable(token as Tokens.Table, depth + 1);
    // Agents read the raw Markdown, so users must also see the parts that rendering would normally hide.
    case 'def':
    case 'html':
      return escapeMarkdown(token.raw.trim());
    default:
      return renderInlineToken(token, depth);
  }
}

const renderBlocks = (tokens: readonly Token[], depth: number, links?: EntryLinks): string =>
  tokens
    .map((token) => (links && renderReferenceField(token, links)) ?? renderBlock(token, depth))
    .filter((block) => block !== '')
    .join('\n\n');

/** Sanitizes a title, preserving inline formatting such as code spans. */
export const sanitizeInlineMarkdown = (line: string): string =>
  renderInline(Lexer.lexInline(line)).replaceAll('\n', ' ');

export function sanitizeMarkdown(text: string, links = NO_LINKS): string {
  if (text.length > MAX_RENDERED_LENGTH) return renderCodeBlock(text);
  try {
    return renderBlocks(Lexer.lex(text), 0, links);
  } catch {
    // The lexer throws on some input, such as a thousand nested block quotes.
    return renderCodeBlock(text);
  }
}

/** A warning is shown if the author's clock was ahead of the hub's clock by more than this threshold. */
const SKEW_THRESHOLD_MS = 5 * 60_000;

function describeClockSkew(entry: StoredEntry): string {
  const aheadMs = Date.parse(entry.timestamp) - Date.parse(entry.received_at);
  // An entry can be shared long after it was written, so only a timestamp in the future indicates clock skew.
  if (!(aheadMs > SKEW_THRESHOLD_MS)) return '';
  return ` The author's clock was ${Math.round(aheadMs / 60_000)} minutes ahead of the hub's.`;
}

function formatDay(timestamp: string): string {
  const time = new Date(timestamp);
  if (Number.isNaN(time.getTime())) return 'no date';
  return time.toLocaleDateString('en-US', { dateStyle: 'medium', timeZone: 'UTC' });
}

/** Removes a `**Decision**` field that only repeats the title, which is the default for `ctx add decision`. */
function withoutRepeatedTitle(body: string, title: string): string {
  const field = `\n\n**Decision**: ${title}`;
  const start = body.indexOf(field);
  const rest = body.slice(start + field.length);
  return start !== -1 && (rest === '' || rest.startsWith('\n\n**')) ? body.slice(0, start) + rest : body;
}

const renderWarnings = (reports: EntryReports & ShareFields, links: EntryLinks): readonly string[] =>
  getWarnings(reports).map(({ text, replacement }) => {
    const link = replacement && renderTitleLink({ ...replacement, origin: replacement.project }, links);
    return `> ⚠ ${escapeMarkdown(text)}${link === undefined ? '' : `: ${link}`}`;
  });

/**
 * Renders an entry with a header and footer.
 * @param metadata shown above the text
 * @param note shown below the text
 */
export function renderEntryMarkdown(
  entry: Pick<StoredEntry, 'type' | 'origin' | 'content'> & EntryReports & { readonly kind?: EntryKind },
  metadata: readonly string[],
  note: string,
  links = NO_LINKS,
): string {
  const { type, kind = type, origin, content } = entry;
  const status = getEntryStatus(entry);
  const title = getTitle(content);
  const headerParts = [
    `${getKindInfo(kind).name} from **${escapeMarkdown(escapeLine(origin))}**`,
    ...metadata,
    ...(status === 'holds' ? [] : [getStatusLabel(status)]),
  ];
  const parts = [
    headerParts.join(' · '),
    `# ${sanitizeInlineMarkdown(escapeLine(title))}`,
    ...renderWarnings(entry, links),
    sanitizeMarkdown(escapeInvisible(withoutRepeatedTitle(content.slice(title.length), title)), links),
    '---',
    note,
  ];
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

/** Renders a received entry, always identifying the project and client that shared it. */
export function renderEntryDocument(entry: StoredEntry & EntryReports, links?: EntryLinks, isOwn = false): string {
  const { client, timestamp, received_at: receivedAt, sequence } = entry;
  const source = `From ${isOwn ? 'this' : 'another'} project · #${sequence} · Shared by ${escapeMarkdown(escapeLine(client))} on ${formatDay(receivedAt)}.`;
  return renderEntryMarkdown(
    { ...entry, kind: getEntryKind(entry) },
    [escapeMarkdown(escapeLine(getPersonName(client))), formatDay(timestamp)],
    source + describeClockSkew(entry),
    links,
  );
}
