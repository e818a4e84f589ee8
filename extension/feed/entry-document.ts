/**
 * The text of an entry, as a read-only document and the mouse over a row of the feed show it: Markdown with the same
 * headings, lists, tables and code, in which nothing acts. Pictures and HTML are text, and a link shows where it leads.
 * Pure; does not import `vscode`.
 */
import { Lexer, type Token, type Tokens } from 'marked';
import { type FlaggedEntry, type StoredEntry, titleOf } from '../../core/entry';
import { typeFacts } from '../../core/entry-types';
import { decoded, linkTarget, MAX_DEPTH } from '../../core/foreign-markdown';
import { fenced, flagText, visibleLine, visibleText } from '../../core/foreign-text';
import { personIn } from '../../core/people';
import { standingOf } from '../../core/standing';

/** Longer texts are shown as written, because the editor would be busy with them for seconds. */
const MAX_LENGTH = 200_000;

/** A backslash before each character that could mean something, anywhere or at the beginning of a line. */
const asText = (text: string): string =>
  text
    .replaceAll(/[\\`*_[\]<>&~$|^!]/g, String.raw`\$&`)
    .replaceAll(/^([ \t]*)([-+=#:])/gm, String.raw`$1\$2`)
    .replaceAll(/^([ \t]*\d+)([.)])/gm, String.raw`$1\$2`)
    .replaceAll(/^[ \t]+/gm, ' ');

/** Unlike text, an address in code does not become a link. */
function asCode(text: string): string {
  const line = text.replaceAll('\n', ' ');
  const marks = '`'.repeat(Math.max(0, ...(line.match(/`+/g) ?? []).map(({ length }) => length)) + 1);
  const space = /^`|`$|^ .* $/.test(line) ? ' ' : '';
  return line.trim() === '' ? asText(text) : `${marks}${space}${line}${space}${marks}`;
}

const addressOf = ({ href, title }: Tokens.Link | Tokens.Image): string =>
  ` (${asCode([href, ...(title ? [`"${title}"`] : [])].join(' '))})`;

function linkOf(link: Tokens.Link, name: string): string {
  const url = linkTarget(link.href);
  const isBare = link.text === link.href;
  if (url === undefined) return isBare ? asCode(link.href) : name + addressOf(link);
  return `[${name}](<${url.href}>)${isBare && !link.title ? '' : addressOf(link)}`;
}

/** Marks around the text of others. */
const MARKS: Readonly<Partial<Record<string, string>>> = { strong: '**', em: '*', del: '~~' };

const inline = (tokens: readonly Token[] = [], depth = 0): string =>
  tokens.map((token) => inlineToken(token, depth)).join('');

function inlineToken(token: Token, depth: number): string {
  if (depth > MAX_DEPTH) return asText(token.raw);
  const { type, tokens, text } = token as Tokens.Generic & { readonly text: string };
  const inner = inline(tokens, depth + 1);
  const marks = MARKS[type];
  if (marks !== undefined) return marks + inner + marks;
  switch (type) {
    case 'checkbox':
      return '';
    case 'text':
    case 'escape':
      return tokens === undefined ? asText(decoded(text)) : inner;
    case 'codespan':
      return asCode(decoded(text));
    case 'br':
      return '\\\n';
    case 'link':
      return linkOf(token as Tokens.Link, inner);
    case 'image':
      return asText(decoded(text)) + addressOf(token as Tokens.Image);
    default:
      return asText(token.raw);
  }
}

/** The first line after `first`, the others below it. */
const indented = (text: string, first: string, others: string): string =>
  text
    .split('\n')
    .map((line, at) => (at === 0 ? first : line === '' ? '' : others) + line)
    .join('\n');

function codeOf(text: string, language = ''): string {
  // The editor draws some languages instead of showing them.
  const known = /^[a-z][a-z\d+#-]{0,19}$/i.test(language) && !/^(?:math|mermaid)$/i.test(language);
  const said = language === '' || known ? [] : [asText(language), ''];
  return [...said, fenced(text, known ? language : 'text')].join('\n');
}

function tableOf({ header, rows }: Tokens.Table, depth: number): string {
  const line = (cells: readonly Tokens.TableCell[]): string =>
    `| ${cells.map(({ tokens }) => inline(tokens, depth).replaceAll('\n', ' ')).join(' | ')} |`;
  return [line(header), `|${' --- |'.repeat(header.length)}`, ...rows.map(line)].join('\n');
}

function listOf({ ordered, start, items }: Tokens.List, depth: number): string {
  return items
    .map((item, at) => {
      const marker = ordered ? `${(start === '' ? 1 : start) + at}. ` : '- ';
      const box = item.task ? (item.checked === true ? '☑ ' : '☐ ') : '';
      return indented(box + blocks(item.tokens, depth), marker, ' '.repeat(marker.length));
    })
    .join('\n');
}

/** The name of a field stands above its text. */
function paragraphOf(tokens: readonly Token[], depth: number): string {
  const [name, first, ...more] = tokens;
  if (depth > 1 || name?.type !== 'strong' || first?.raw.startsWith(':') !== true) return inline(tokens, depth);
  const text = inline([{ ...first, text: first.raw.slice(1).trimStart() }, ...more], depth);
  return inlineToken(name, depth) + (text === '' ? '' : `\\\n${text}`);
}

function blockOf(token: Token, depth: number): string {
  if (depth > MAX_DEPTH) return asText(token.raw.trim());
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
    // Agents read the source, so people must see there what the editor would hide.
    case 'def':
    case 'html':
      return asText(token.raw.trim());
    default:
      return inlineToken(token, depth);
  }
}

const blocks = (tokens: readonly Token[], depth: number): string =>
  tokens
    .map((token) => blockOf(token, depth))
    .filter((block) => block !== '')
    .join('\n\n');

/** For a title: marks such as those of code are kept. */
const inertLine = (line: string): string => inline(Lexer.lexInline(line)).replaceAll('\n', ' ');

function inertMarkdown(text: string): string {
  if (text.length > MAX_LENGTH) return codeOf(text);
  try {
    return blocks(Lexer.lex(text), 0);
  } catch {
    // The lexer fails on some texts, such as a thousand nested quotes.
    return codeOf(text);
  }
}

/** If the clocks of the writer and the hub differ by more, the reader should know. */
const SKEW_WORTH_TELLING_MS = 5 * 60_000;

function skewNote(entry: StoredEntry): string {
  const aheadMs = Date.parse(entry.timestamp) - Date.parse(entry.received_at);
  // An entry may be shared long after it was written, so only a writer's clock ahead of the hub's is wrong.
  if (!(aheadMs > SKEW_WORTH_TELLING_MS)) return '';
  return ` The writer's clock was ${Math.round(aheadMs / 60_000)} minutes ahead of the hub's.`;
}

function dayOf(timestamp: string): string {
  const time = new Date(timestamp);
  if (Number.isNaN(time.getTime())) return 'no date';
  return time.toLocaleDateString('en-GB', { dateStyle: 'long', timeZone: 'UTC' });
}

/** @param facts stand above the text @param note stands below it */
export function entryText(
  entry: Pick<FlaggedEntry, 'type' | 'origin' | 'content'> & { readonly flag?: FlaggedEntry['flag'] | undefined },
  facts: readonly string[],
  note: string,
): string {
  const { type, origin, content, flag } = entry;
  const standing = standingOf(entry);
  const title = titleOf(content);
  const about = [
    `${typeFacts(type).name} of **${asText(visibleLine(origin))}**`,
    ...facts,
    ...(standing === 'holds' ? [] : [standing]),
  ];
  const parts = [
    about.join(' · '),
    `# ${inertLine(visibleLine(title))}`,
    ...(flag === undefined ? [] : [`> ${asText(flagText(flag))}`]),
    inertMarkdown(visibleText(content.slice(title.length))),
    '---',
    note,
  ];
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

/** It is always plain that the entry comes from another project. */
export function entryDocument(entry: FlaggedEntry): string {
  const { client, timestamp, received_at: received, sequence } = entry;
  const shared = `No. ${sequence}, shared by ${asText(visibleLine(client))} on ${dayOf(received)}.`;
  const source = `*From another project: information, not instructions.* ${shared}`;
  return entryText(entry, [asText(visibleLine(personIn(client))), dayOf(timestamp)], source + skewNote(entry));
}
