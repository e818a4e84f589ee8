/**
 * Renders untrusted Markdown for a terminal. No text is left out, and none can control the terminal. People paste
 * commands from it, so Markdown's marks stay in the text, except those of field labels and links.
 */

import { Lexer, type Token, type Tokens } from 'marked';
import { lexEntry, MAX_RENDERED_LENGTH } from '../../core/entry/entry-tokens';
import { MAX_MARKDOWN_DEPTH } from '../../core/entry/untrusted-markdown';
import { escapeInvisible } from '../../core/entry/untrusted-text';
import { readLabelKey } from '../../core/text/labels';
import { type Color, measureWidth, paint, type RowPart, type TerminalStyle, wrapParts } from './terminal-style';

/** Deeply nested text overflows instead of shrinking to one word per line. */
const MIN_WIDTH = 20;
/** A longer title is shown as it is written. */
const MAX_TITLE_LENGTH = 1_000;
const COLUMN_GAP = '  ';

const INLINE_COLORS: Readonly<Partial<Record<string, Color>>> = { strong: 'bold', em: 'italic' };

/** `**Status**:` or `**Status:**`, at the start of a line. */
const isFieldLabel = (source: string, offset: number): boolean =>
  (offset === 0 || source[offset - 1] === '\n') && /^\p{L}/u.test(readLabelKey(source.slice(offset, offset + 70)));

/** Markdown also reads `handlers[0](event)`, `[a-z](\.\d*)` and a bare e-mail address as links, but their characters must stay. */
const isWrittenAsLink = ({ raw, href }: Tokens.Link, characterBefore = ''): boolean =>
  /^!?\[/.test(raw) &&
  (/[./:#]/.test(href) || !raw.endsWith(')')) &&
  (/^https?:/.test(href) || (!/[\w\])]/.test(characterBefore) && !/[*[\]^$|]/.test(href)));

type InlineText = { readonly text: string; readonly tokens?: readonly Token[] | undefined };

function toParts({ text: source, tokens = [] }: InlineText, depth: number, color?: Color): RowPart[] {
  const toPart = (text: string, partColor = color): RowPart => [text.replaceAll(/[ \t]?\n[ \t]*/g, ' '), partColor];
  const shownTokens = tokens.filter(({ type }) => type !== 'checkbox');
  // The lexer rewrites some text, and then only the source can be trusted.
  if (depth > MAX_MARKDOWN_DEPTH || shownTokens.map(({ raw }) => raw).join('') !== source) return [toPart(source)];
  let end = 0;
  return shownTokens.flatMap((token): RowPart[] => {
    const { type, raw } = token;
    const start = end;
    end += raw.length;
    if (type === 'strong' || type === 'em' || type === 'del') {
      const { text } = token as InlineText;
      const mark = raw.slice(0, (raw.length - text.length) / 2);
      if (mark + text + mark !== raw) return [toPart(raw)];
      const parts = toParts(token as InlineText, depth + 1, INLINE_COLORS[type] ?? color);
      return isFieldLabel(source, start) ? parts : [[mark, color], ...parts, [mark, color]];
    }
    if ((type === 'link' || type === 'image') && isWrittenAsLink(token as Tokens.Link, source[start - 1])) {
      const { href, title, text } = token as Tokens.Link;
      const destination = escapeInvisible([href, ...(title ? [`"${title}"`] : [])].join(' '));
      if (type === 'link' && text === destination) return [toPart(destination)];
      const label = toParts(token as InlineText, depth + 1, color);
      return [[type === 'image' ? 'Image: ' : '', 'dim'], ...label, [` (${destination})`, 'dim']];
    }
    // A backslash at the end of a line continues a shell command.
    if (type === 'br') return [[raw, color]];
    return [toPart(raw, type === 'codespan' ? 'cyan' : color)];
  });
}

const narrow = (style: TerminalStyle, columns: number): TerminalStyle => ({
  ...style,
  width: Math.max(MIN_WIDTH, style.width - columns),
});

export const indentLines = (lines: readonly string[], firstPrefix: string, prefix = firstPrefix): string[] =>
  lines.map((line, index) => ((index === 0 ? firstPrefix : prefix) + line).trimEnd());

const joinWithBlankLines = (blocks: readonly (readonly string[])[]): string[] =>
  blocks.filter(({ length }) => length > 0).flatMap((lines, index) => (index === 0 ? lines : ['', ...lines]));

/** A table that doesn't fit becomes one list of `header: value` lines for each row, without the empty cells. */
function renderTable({ header, rows }: Tokens.Table, style: TerminalStyle, depth: number): string[] {
  const headings = header.map((cell) => toParts(cell, depth, 'bold'));
  const cellRows = rows.map((row) => row.map((cell) => toParts(cell, depth)));
  const measure = (parts: readonly RowPart[] = []): number => measureWidth(parts.map(([text]) => text).join(''));
  const widths = headings.map((heading, column) =>
    cellRows.reduce((width, row) => Math.max(width, measure(row[column])), measure(heading)),
  );
  if (rows.length > 0 && widths.reduce((sum, width) => sum + COLUMN_GAP.length + width) > style.width) {
    // The first row lists every header, so that none is left out.
    const shortHeadings = headings.map((heading) => (measure(heading) > style.width ? [] : heading));
    const renderCell = (cell: readonly RowPart[], column: number, isFirstRow: boolean): string[] => {
      if (measure(cell) === 0 && !isFirstRow) return [];
      const heading = (isFirstRow ? headings : shortHeadings)[column] ?? [];
      const parts: RowPart[] = [...heading, [measure(heading) === 0 ? '' : ': '], ...cell];
      return indentLines(wrapParts(parts, narrow(style, 2)), '', '  ');
    };
    return joinWithBlankLines(
      cellRows.map((row, index) => row.flatMap((cell, column) => renderCell(cell, column, index === 0))),
    );
  }
  const renderRow = (row: readonly (readonly RowPart[])[]): string =>
    row
      .map((cell, column) => {
        const text = cell.map(([part, color]) => paint(part.replaceAll(/[\n\t]/g, ' '), color, style)).join('');
        return text + ' '.repeat((widths[column] ?? 0) - measure(cell));
      })
      .join(COLUMN_GAP);
  return [headings, widths.map((width): RowPart[] => [['─'.repeat(width), 'dim']]), ...cellRows].map(renderRow);
}

function renderList({ ordered, start, items, loose }: Tokens.List, style: TerminalStyle, depth: number): string[] {
  const renderedItems = items.map(({ raw, task, checked, tokens }, index) => {
    // This is a cron schedule, and not a list within a list.
    if (/^ *\* +\*[ /]/.test(raw)) return raw.trim().split('\n');
    const bullet = ordered ? `${(start === '' ? 1 : start) + index}. ` : '• ';
    const marker = bullet + (task ? `[${checked === true ? 'x' : ' '}] ` : '');
    const blocks = tokens.map((token) => renderBlock(token, narrow(style, marker.length), depth));
    const lines = loose ? joinWithBlankLines(blocks) : blocks.flat();
    return indentLines(lines.length === 0 ? [''] : lines, marker, ' '.repeat(marker.length));
  });
  return loose ? joinWithBlankLines(renderedItems) : renderedItems.flat();
}

const renderVerbatim = (text: string, color: Color, style: TerminalStyle): string[] =>
  text.split('\n').map((line) => paint(line, color, style));

function renderBlock(token: Token, style: TerminalStyle, depth: number): string[] {
  if (depth > MAX_MARKDOWN_DEPTH) return token.raw.trim().split('\n');
  const { type, tokens = [], text, lang } = token as Tokens.Generic & { readonly text: string; readonly lang?: string };
  switch (type) {
    case 'space':
    case 'checkbox':
      return [];
    case 'heading':
      return wrapParts([['## ', 'dim'], ...toParts({ text, tokens }, depth + 1, 'bold')], style);
    case 'paragraph':
    case 'text':
      return wrapParts(toParts({ text, tokens }, depth + 1), style);
    case 'code':
      return indentLines(
        [...(lang ? [paint(lang, 'dim', style)] : []), ...renderVerbatim(text, 'cyan', style)],
        '    ',
      );
    case 'hr':
      return [paint(token.raw.includes('* * * *') ? token.raw.trim() : '─'.repeat(MIN_WIDTH), 'dim', style)];
    case 'blockquote':
      return indentLines(renderBlocks(tokens, narrow(style, 2), depth + 1), `${paint('│', 'dim', style)} `);
    case 'list':
      return renderList(token as Tokens.List, style, depth + 1);
    case 'table':
      return renderTable(token as Tokens.Table, style, depth + 1);
    default:
      return renderVerbatim(token.raw.trim(), 'dim', style);
  }
}

const renderBlocks = (tokens: readonly Token[], style: TerminalStyle, depth: number): string[] =>
  joinWithBlankLines(tokens.map((token) => renderBlock(token, style, depth)));

export function renderTerminalTitle(title: string, style: TerminalStyle): string[] {
  const text = escapeInvisible(title);
  return wrapParts(
    text.length > MAX_TITLE_LENGTH ? [[text]] : toParts({ text, tokens: Lexer.lexInline(text) }, 0, 'bold'),
    style,
  );
}

export function renderTerminalMarkdown(markdown: string, style: TerminalStyle): string[] {
  const text = escapeInvisible(markdown);
  if (text.length > MAX_RENDERED_LENGTH) return text.split('\n');
  try {
    return renderBlocks(lexEntry(text), style, 0);
  } catch {
    // The lexer throws on some input, such as a thousand nested block quotes.
    return text.split('\n');
  }
}
