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
import { getEntryStatus } from '../../core/entry/status';
import { type EntryReference, splitAtReferences } from '../../core/review/references';

/**
 * The maximum length of an entry that is rendered as Markdown. Rendering a longer entry would block the editor for
 * seconds, so such entries are shown verbatim.
 */
const MAX_LENGTH = 200_000;

/** Escapes every character that has a special meaning in Markdown, whether inline or at the start of a line. */
const asText = (text: string): string =>
  text
    .replaceAll(/[\\`*_[\]<>&~$|^!]/g, String.raw`\$&`)
    .replaceAll(/^([ \t]*)([-+=#:])/gm, String.raw`$1\$2`)
    .replaceAll(/^([ \t]*\d+)([.)])/gm, String.raw`$1\$2`)
    .replaceAll(/^[ \t]+/gm, ' ');

/** Wraps text in a code span, where URLs are not auto-linked. */
function asCode(text: string): string {
  const line = text.replaceAll('\n', ' ');
  const marks = '`'.repeat(Math.max(0, ...(line.match(/`+/g) ?? []).map(({ length }) => length)) + 1);
  const space = /^`|`$|^ .* $/.test(line) ? ' ' : '';
  return line.trim() === '' ? asText(text) : `${marks}${space}${line}${space}${marks}`;
}

const addressOf = ({ href, title }: Tokens.Link | Tokens.Image): string =>
  ` (${asCode([href, ...(title ? [`"${title}"`] : [])].join(' '))})`;

function linkOf(link: Tokens.Link, name: string): string {
  const url = toSafeLink(link.href);
  const isBare = link.text === link.href;
  if (url === undefined) return isBare ? asCode(link.href) : name + addressOf(link);
  return `[${name}](<${url.href}>)${isBare && !link.title ? '' : addressOf(link)}`;
}

/** Delimiters for inline emphasis tokens. */
const MARKS: Readonly<Partial<Record<string, string>>> = { strong: '**', em: '*', del: '~~' };

const inline = (tokens: readonly Token[] = [], depth = 0): string =>
  tokens.map((token) => inlineToken(token, depth)).join('');

function inlineToken(token: Token, depth: number): string {
  if (depth > MAX_MARKDOWN_DEPTH) return asText(token.raw);
  const { type, tokens, text } = token as Tokens.Generic & { readonly text: string };
  const inner = inline(tokens, depth + 1);
  const marks = MARKS[type];
  if (marks !== undefined) return marks + inner + marks;
  switch (type) {
    case 'checkbox':
      return '';
    case 'text':
    case 'escape':
      return tokens === undefined ? asText(decodeEntities(text)) : inner;
    case 'codespan':
      return asCode(decodeEntities(text));
    case 'br':
      return '\\\n';
    case 'link':
      return linkOf(token as Tokens.Link, inner);
    case 'image':
      return asText(decodeEntities(text)) + addressOf(token as Tokens.Image);
    default:
      return asText(token.raw);
  }
}

/** Prefixes the first line with `first` and the remaining lines with `others`. */
const indented = (text: string, first: string, others: string): string =>
  text
    .split('\n')
    .map((line, index) => (index === 0 ? first : line === '' ? '' : others) + line)
    .join('\n');

function codeOf(text: string, language = ''): string {
  // Drop the `math` and `mermaid` languages, because VS Code would render those blocks instead of showing the source.
  const known = /^[a-z][a-z\d+#-]{0,19}$/i.test(language) && !/^(?:math|mermaid)$/i.test(language);
  const label = language === '' || known ? [] : [asText(language), ''];
  return [...label, wrapInFence(text, known ? language : 'text')].join('\n');
}

function tableOf({ header, rows }: Tokens.Table, depth: number): string {
  const line = (cells: readonly Tokens.TableCell[]): string =>
    `| ${cells.map(({ tokens }) => inline(tokens, depth).replaceAll('\n', ' ')).join(' | ')} |`;
  return [line(header), `|${' --- |'.repeat(header.length)}`, ...rows.map(line)].join('\n');
}

function listOf({ ordered, start, items }: Tokens.List, depth: number): string {
  return items
    .map((item, index) => {
      const marker = ordered ? `${(start === '' ? 1 : start) + index}. ` : '- ';
      const box = item.task ? (item.checked === true ? '☑ ' : '☐ ') : '';
      return indented(box + blocks(item.tokens, depth), marker, ' '.repeat(marker.length));
    })
    .join('\n');
}

/** An entry that the rendered entry refers to. */
export type LinkedEntry = EntryName & { readonly title: string };

export interface EntryLinks {
  /** Returns `undefined` for an entry that the reader may not see. */
  readonly resolve: (reference: EntryReference) => LinkedEntry | undefined;
  /** Returns a link destination. If absent, titles are shown without links. */
  readonly hrefOf?: (entry: LinkedEntry) => string;
}

const NO_LINKS: EntryLinks = { resolve: () => undefined };

function titleLink(entry: LinkedEntry, { hrefOf }: EntryLinks): string {
  const title = asText(toPlainTitle(entry.title));
  return hrefOf === undefined ? title : `[${title}](${hrefOf(entry)})`;
}

/** Renders a top-level field that refers to other entries. @returns `undefined` for any other block */
function referenceFieldOf({ type, raw }: Token, links: EntryLinks): string | undefined {
  if (type !== 'paragraph') return undefined;
  const [, name = '', value = ''] = /^\*\*(\w+)\*\*: (.+)$/.exec(raw.trimEnd()) ?? [];
  const parts = splitAtReferences(name, value, links.resolve);
  const text = parts?.map((part) => (typeof part === 'string' ? asText(part) : titleLink(part, links))).join('');
  return text === undefined ? undefined : `**${name}**\\\n${text}`;
}

/** Renders a paragraph. If the paragraph is a field, the field name goes on its own line above the value. */
function paragraphOf(tokens: readonly Token[], depth: number): string {
  const [name, first, ...more] = tokens;
  if (depth > 1 || name?.type !== 'strong' || first?.raw.startsWith(':') !== true) return inline(tokens, depth);
  const text = inline([{ ...first, text: first.raw.slice(1).trimStart() }, ...more], depth);
  return inlineToken(name, depth) + (text === '' ? '' : `\\\n${text}`);
}

function blockOf(token: Token, depth: number): string {
  if (depth > MAX_MARKDOWN_DEPTH) return asText(token.raw.trim());
  const { type, tokens = [], text, lang } = token as Tokens.Generic & { readonly text: string; readonly lang?: string };
  switch (type) {
    case 'space':
    case 'checkbox':
      return '';
    case 'heading':
      return `### ${inline(tokens, depth + 1).replaceAll('\n', ' ')}`;
    case 'paragraph':
      return paragraphOf(tokens, depth + 1);
    case 'code':
      return codeOf(text, lang);
    case 'hr':
      return '***';
    case 'blockquote':
      return indented(blocks(tokens, depth + 1), '> ', '> ').replaceAll(/^$/gm, '>');
    case 'list':
      return listOf(token as Tokens.List, depth + 1);
    case 'table':
      return tableOf(token as Tokens.Table, depth + 1);
    // Agents read the raw Markdown, so users must also see the parts that rendering would normally hide.
    case 'def':
    case 'html':
      return asText(token.raw.trim());
    default:
      return inlineToken(token, depth);
  }
}

const blocks = (tokens: readonly Token[], depth: number, links?: EntryLinks): string =>
  tokens
    .map((token) => (links && referenceFieldOf(token, links)) ?? blockOf(token, depth))
    .filter((block) => block !== '')
    .join('\n\n');

/** Sanitizes a title, preserving inline formatting such as code spans. */
export const inertLine = (line: string): string => inline(Lexer.lexInline(line)).replaceAll('\n', ' ');

export function inertMarkdown(text: string, links = NO_LINKS): string {
  if (text.length > MAX_LENGTH) return codeOf(text);
  try {
    return blocks(Lexer.lex(text), 0, links);
  } catch {
    // The lexer throws on some input, such as a thousand nested block quotes.
    return codeOf(text);
  }
}

/** A warning is shown if the author's clock was ahead of the hub's clock by more than this threshold. */
const SKEW_THRESHOLD_MS = 5 * 60_000;

function skewNote(entry: StoredEntry): string {
  const aheadMs = Date.parse(entry.timestamp) - Date.parse(entry.received_at);
  // An entry can be shared long after it was written, so only a timestamp in the future indicates clock skew.
  if (!(aheadMs > SKEW_THRESHOLD_MS)) return '';
  return ` The author's clock was ${Math.round(aheadMs / 60_000)} minutes ahead of the hub's.`;
}

function dayOf(timestamp: string): string {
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

/** Renders each warning as a block quote. */
const warningsOf = (reports: EntryReports, links: EntryLinks): readonly string[] =>
  getWarnings(reports).map(({ text, replacement }) => {
    const link = replacement && titleLink({ ...replacement, origin: replacement.project }, links);
    return `> ⚠ ${asText(text)}${link === undefined ? '' : `: ${link}`}`;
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
  const about = [
    `${getKindInfo(kind).name} from **${asText(escapeLine(origin))}**`,
    ...metadata,
    ...(status === 'holds' ? [] : [getStatusLabel(status)]),
  ];
  const parts = [
    about.join(' · '),
    `# ${inertLine(escapeLine(title))}`,
    ...warningsOf(entry, links),
    inertMarkdown(escapeInvisible(withoutRepeatedTitle(content.slice(title.length), title)), links),
    '---',
    note,
  ];
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

/** Renders a received entry, always identifying the project and client that shared it. */
export function renderEntryDocument(entry: StoredEntry & EntryReports, links?: EntryLinks): string {
  const { client, timestamp, received_at: received, sequence } = entry;
  const source = `From another project · #${sequence} · Shared by ${asText(escapeLine(client))} on ${dayOf(received)}.`;
  return renderEntryMarkdown(
    { ...entry, kind: getEntryKind(entry) },
    [asText(escapeLine(getPersonName(client))), dayOf(timestamp)],
    source + skewNote(entry),
    links,
  );
}
