/**
 * Renders untrusted Markdown for a terminal. No text is left out, and none can control the terminal.
 *
 * People paste commands from the output, so punctuation such as the asterisks in `*.ts *.js` stays in the text, even if
 * Markdown reads it as emphasis. Only field labels and links lose theirs. A document (a decision record or a guide) was
 * written for a renderer, so its HTML, escapes and character references are shown as on its page.
 */

import type { Token, Tokens } from 'marked';
import { decodeText, replaceSymbols } from '../../core/model/entry/text-symbols';
import { MAX_MARKDOWN_DEPTH } from '../../core/model/entry/untrusted-markdown';
import { escapeInvisible } from '../../core/model/entry/untrusted-text';
import { findFields } from '../../core/model/fields/fields';
import { type AnyToken, type NoteToken } from '../../core/reading/lexer/base/tokens';
import { type ElementToken, nestElements } from '../../core/reading/lexer/html-tokens';
import { lexLine, lexPage } from '../../core/reading/lexer/lex-page';
import { lexReply } from '../../core/reading/lexer/lex-reply';
import { toPlainBlocks } from '../../core/reading/lexer/plain-blocks';
import { getShownText, isWrittenAsLink, printEscape } from '../../core/reading/lexer/shown-text';
import type { Destination } from '../../core/reading/page/links';
import { type Color, measureWidth, paint, type RowPart, type TerminalStyle, wrapParts } from './terminal-style';

/** The narrowest width to wrap at. Deeply nested text overflows instead of shrinking to one word per line. */
const MIN_WIDTH = 20;
/**
 * The deepest nesting to render. It is twice Markdown's limit, because HTML tables and lists take several levels each.
 */
const MAX_DEPTH = 2 * MAX_MARKDOWN_DEPTH;
const COLUMN_GAP = '  ';

const INLINE_COLORS: Readonly<Partial<Record<string, Color>>> = { strong: 'bold', em: 'italic' };

/** Finds the offsets of the fields' labels, such as `**Status**:` or `**Status:**`. */
function findLabelStarts(source: string): ReadonlySet<number> {
  const fields = findFields(source, { start: 0, end: source.length }, []);
  return new Set(fields.filter(({ key }) => /^\p{L}/u.test(key)).map(({ span }) => span.start));
}

interface TextStyle extends TerminalStyle {
  /** Whether the text is a record or a guide. */
  readonly isDocument: boolean;
  /** Whether a newline is a line break, as in a reply. */
  readonly keepsLines?: boolean;
}

type InlineText = { readonly text?: string | undefined; readonly tokens?: readonly Token[] | undefined };

const ELEMENT_COLORS: Readonly<Partial<Record<string, Color>>> = {
  b: 'bold',
  i: 'italic',
  code: 'cyan',
  kbd: 'cyan',
  ...INLINE_COLORS,
};

const STRIKETHROUGH_ELEMENT = /^(?:del|s|strike)$/;
/** Matches the names of HTML elements whose text needs a space around it, such as `p`, `li` and `td`. */
const BLOCK_ELEMENT = /^(?:p|li|div|t[dhr]|d[dt]|h\d|summary|pre)$/;

const LINE_BREAK_WITH_INDENT = /[ \t]?\n[ \t]*/g;
/** Matches the start of a cron schedule, such as `* * * * *`, which Markdown reads as a list within a list. */
const CRON_SCHEDULE = /^ *\* +\*[ /]/;

/** Creates a piece of colored text. Its lines are joined, because it is wrapped later. */
const toPart = (text: string, color?: Color): RowPart => [text.replaceAll(LINE_BREAK_WITH_INDENT, ' '), color];

const toWrittenPart = (text: string, { keepsLines }: TextStyle, color?: Color): RowPart =>
  keepsLines === true ? [text, color] : toPart(text, color);

const getPlainText = (parts: readonly RowPart[]): string => parts.map(([text]) => text).join('');

/** Shows a link as `label (destination)`, or only as its label if the two are the same. */
function toLinkParts(label: readonly RowPart[], link: Omit<Destination, 'text'>, isImage: boolean): RowPart[] {
  const destination = escapeInvisible(link.title ? `${link.href} "${link.title}"` : link.href);
  if (!isImage && getPlainText(label) === destination) return [...label];
  return [[isImage ? 'Image: ' : '', 'dim'], ...label, toPart(` (${destination})`, 'dim')];
}

function toElementParts(element: ElementToken, style: TextStyle, depth: number, color?: Color): RowPart[] {
  const { name, attributes, tokens } = element;
  const { src, href = src, title, alt = '' } = Object.fromEntries(attributes);
  const parts = toParts({ tokens }, style, depth + 1, ELEMENT_COLORS[name] ?? color);
  if (name === 'br') return [['\n']];
  if (href !== undefined) return toLinkParts([toPart(alt, color), ...parts], { href, title }, name === 'img');
  if (title !== undefined) return [...parts, toPart(` (${title})`, 'dim')];
  if (STRIKETHROUGH_ELEMENT.test(name)) return [['~~'], ...parts, ['~~']];
  return BLOCK_ELEMENT.test(name) ? [[' '], ...parts, [' ']] : parts;
}

/** @returns undefined for a token that is shown as it is written */
function toDocumentParts(token: AnyToken, style: TextStyle, depth: number, color?: Color): RowPart[] | undefined {
  const { type, raw, text = '' } = token;
  if (type === 'element') return toElementParts(token as ElementToken, style, depth, color);
  // A setting is markup that only configures the document's website, and says nothing to readers.
  if (type === 'setting') return [];
  if (type === 'escape') return [[printEscape(token), color]];
  if (type === 'wikiLink') return [toPart(text, color)];
  if (type === 'footnoteUse') return [[raw.replace('^', ''), 'dim']];
  // A leading `{` starts a MyST role, such as {file}`a.ts` or {doc}`setup`. The role's name isn't shown.
  if (type === 'codespan' && raw.startsWith('{')) return [toPart(`\`${text}\``, 'cyan')];
  if (type === 'link' && /^[{<]/.test(raw)) {
    const href = String(token['href']).replace(/^mailto:/, '');
    return toLinkParts([toPart(text, color)], { href }, false);
  }
  if (type === 'span') return toParts(token, style, depth + 1, color);
  if (type === 'text') return [toPart(replaceSymbols(decodeText({ raw, text })), color)];
  return undefined;
}

/** Converts bold, italic or struck text. It keeps its delimiters, such as `**`, unless it is a field's label. */
function toEmphasisParts(token: Token, isLabel: boolean, style: TextStyle, depth: number, color?: Color): RowPart[] {
  const { type, raw } = token;
  const { text = '' } = token as InlineText;
  const delimiter = raw.slice(0, (raw.length - text.length) / 2);
  if (delimiter + text + delimiter !== raw) return [toWrittenPart(raw, style, color)];

  const parts = toParts(token as InlineText, style, depth + 1, INLINE_COLORS[type] ?? color);
  return isLabel ? parts : [[delimiter, color], ...parts, [delimiter, color]];
}

/** An inline token, with the text of all its siblings, and its own offset in that text. */
interface PlacedToken {
  readonly token: Token;
  readonly source: string;
  readonly start: number;
  readonly isLabel: boolean;
}

function toTokenParts(
  { token, source, start, isLabel }: PlacedToken,
  style: TextStyle,
  depth: number,
  color?: Color,
): RowPart[] {
  const documentParts = style.isDocument ? toDocumentParts(token, style, depth, color) : undefined;
  if (documentParts !== undefined) return documentParts;

  const { type, raw } = token;
  if (type === 'strong' || type === 'em' || type === 'del') return toEmphasisParts(token, isLabel, style, depth, color);

  const previousCharacter = source[start - 1];
  const isLinkOrImage = type === 'link' || type === 'image';
  if (isLinkOrImage && isWrittenAsLink(token as Tokens.Link, previousCharacter, style.isDocument)) {
    const label = toParts(token, style, depth + 1, color);
    return toLinkParts(label, token as Tokens.Link, type === 'image');
  }

  // A backslash at the end of a line continues a shell command, unless it follows a word directly.
  if (type === 'br') {
    const isPlainBreak = style.isDocument && previousCharacter !== ' ';
    return [[isPlainBreak ? '\n' : raw, color]];
  }
  return [toWrittenPart(raw, style, type === 'codespan' ? 'cyan' : color)];
}

/** Converts inline Markdown to pieces of text, each with a color. */
function toParts(
  { text: written, tokens = [] }: InlineText,
  style: TextStyle,
  depth: number,
  color?: Color,
): RowPart[] {
  const nestedTokens = style.isDocument ? nestElements(tokens) : tokens;
  const shownTokens = nestedTokens.filter(({ type }) => type !== 'checkbox');
  const source = shownTokens.map(({ raw }) => raw).join('');
  // If the tokens don't add up to the written text, the lexer has rewritten something. Show the written text then.
  if (!style.isDocument && written !== undefined && source !== written) return [toWrittenPart(written, style, color)];
  if (depth > MAX_DEPTH) return [toPart(style.isDocument ? getShownText(tokens) : source, color)];

  const labelStarts = findLabelStarts(source);
  let end = 0;
  return shownTokens.flatMap((token) => {
    const start = end;
    end += token.raw.length;
    return toTokenParts({ token, source, start, isLabel: labelStarts.has(start) }, style, depth, color);
  });
}

const narrow = (style: TextStyle, columns: number): TextStyle => ({
  ...style,
  width: Math.max(MIN_WIDTH, style.width - columns),
});

export const indentLines = (lines: readonly string[], firstPrefix: string, prefix = firstPrefix): string[] =>
  lines.map((line, index) => ((index === 0 ? firstPrefix : prefix) + line).trimEnd());

const joinWithBlankLines = (blocks: readonly (readonly string[])[]): string[] =>
  blocks.filter(({ length }) => length > 0).flatMap((lines, index) => (index === 0 ? lines : ['', ...lines]));

type Cell = readonly RowPart[];

const measure = (cell: Cell = []): number => measureWidth(getPlainText(cell));

/** Renders a table that doesn't fit as one list of `header: value` lines for each row, without the empty cells. */
function renderTableAsLists(headings: readonly Cell[], rows: readonly (readonly Cell[])[], style: TextStyle): string[] {
  const renderCell = (heading: Cell, cell: Cell): string[] => {
    const separator = measure(heading) === 0 ? '' : ': ';
    return indentLines(wrapParts([...heading, [separator], ...cell], narrow(style, 2)), '', '  ');
  };

  // The first row lists every header, so that none is left out. Later rows don't repeat one that is wider than a line.
  const shortHeadings = headings.map((heading) => (measure(heading) > style.width ? [] : heading));
  const lists = rows.map((row, index) =>
    row.flatMap((cell, column) => {
      if (index === 0) return renderCell(headings[column] ?? [], cell);
      if (measure(cell) === 0) return [];
      return renderCell(shortHeadings[column] ?? [], cell);
    }),
  );
  return joinWithBlankLines(lists);
}

function renderTable({ header, rows }: Tokens.Table, style: TextStyle, depth: number): string[] {
  const headings = header.map((cell) => toParts(cell, style, depth, 'bold'));
  const cellRows = rows.map((row) => row.map((cell) => toParts(cell, style, depth)));
  const widths = headings.map((heading, column) =>
    cellRows.reduce((width, row) => Math.max(width, measure(row[column])), measure(heading)),
  );

  if (rows.length > 0) {
    const tableWidth = widths.reduce((sum, width) => sum + COLUMN_GAP.length + width);
    if (tableWidth > style.width) return renderTableAsLists(headings, cellRows, style);
  }

  const renderRow = (row: readonly Cell[]): string =>
    row
      .map((cell, column) => {
        const text = cell.map(([part, color]) => paint(part.replaceAll(/[\n\t]/g, ' '), color, style)).join('');
        return text + ' '.repeat((widths[column] ?? 0) - measure(cell));
      })
      .join(COLUMN_GAP);
  const underlines = widths.map((width): Cell => [['─'.repeat(width), 'dim']]);
  return [headings, underlines, ...cellRows].map(renderRow);
}

function renderList({ ordered, start, items, loose }: Tokens.List, style: TextStyle, depth: number): string[] {
  const renderedItems = items.map(({ raw, task, checked, tokens }, index) => {
    if (CRON_SCHEDULE.test(raw)) return raw.trim().split('\n');
    const firstNumber = start === '' ? 1 : start;
    const bullet = ordered ? `${firstNumber + index}. ` : '• ';
    const checkbox = checked === true ? '[x] ' : '[ ] ';
    const marker = task ? bullet + checkbox : bullet;

    const blocks = listBlocks(tokens, style).map((token) => renderBlock(token, narrow(style, marker.length), depth));
    const lines = loose ? joinWithBlankLines(blocks) : blocks.flat();
    return indentLines(lines.length === 0 ? [''] : lines, marker, ' '.repeat(marker.length));
  });
  return loose ? joinWithBlankLines(renderedItems) : renderedItems.flat();
}

const renderVerbatim = (text: string, color: Color, style: TerminalStyle): string[] =>
  text.split('\n').map((line) => paint(line, color, style));

/** Renders a `note` token: a callout such as a warning, which looks like a quote with a title, or a tab or a card. */
function renderCallout({ alert, title, tokens }: NoteToken, style: TextStyle, depth: number): string[] {
  if (title.length === 0) return renderBlocks(tokens, style, depth);
  const color = alert === 'warning' || alert === 'caution' ? 'yellow' : undefined;
  const heading = wrapParts(toParts({ tokens: title }, narrow(style, 2), depth, color ?? 'bold'), narrow(style, 2));
  const body = renderBlocks(tokens, narrow(style, 2), depth);
  if (alert === undefined) return [...indentLines(heading, '▸ ', '  '), ...indentLines(body, '  ')];
  return indentLines([...heading, ...body], `${paint('│', color ?? 'dim', style)} `);
}

function renderBlock(token: Token, style: TextStyle, depth: number): string[] {
  if (depth > MAX_DEPTH) return (token.raw.startsWith('<') ? getShownText([token]) : token.raw).trim().split('\n');
  const { type, tokens = [], text, lang } = token as Tokens.Generic & { readonly text: string; readonly lang?: string };
  switch (type) {
    case 'space':
    case 'checkbox':
    case 'setting':
      return [];
    case 'verbatim':
      return token.raw.split('\n');
    case 'note':
      return renderCallout(token as NoteToken, style, depth + 1);
    case 'footnote': {
      // `[^1]: text` is shown as `[1] text`.
      const labelStart = token.raw.trimStart().split(']', 1)[0]?.replace('^', '');
      return indentLines(renderBlocks(tokens, narrow(style, 4), depth + 1), `${labelStart}] `, '    ');
    }
    case 'heading':
      return wrapParts([['## ', 'dim'], ...toParts({ text, tokens }, style, depth + 1, 'bold')], style);
    case 'paragraph':
    case 'text':
      return wrapParts(toParts({ text, tokens }, style, depth + 1), style);
    case 'code': {
      const lines = renderVerbatim(text, 'cyan', style);
      if (lang) lines.unshift(paint(lang, 'dim', style));
      return indentLines(lines, '    ');
    }
    case 'hr': {
      const mayBeCronSchedule = token.raw.includes('* * * *');
      return [paint(mayBeCronSchedule ? token.raw.trim() : '─'.repeat(MIN_WIDTH), 'dim', style)];
    }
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

const listBlocks = (tokens: readonly Token[], { isDocument }: TextStyle): readonly Token[] =>
  isDocument ? toPlainBlocks(tokens) : tokens;

const renderBlocks = (tokens: readonly Token[], style: TextStyle, depth: number): string[] =>
  joinWithBlankLines(listBlocks(tokens, style).map((token) => renderBlock(token, style, depth)));

export function renderTerminalTitle(title: string, style: TerminalStyle): string[] {
  const text = escapeInvisible(title);
  return wrapParts(toParts({ text, tokens: lexLine(text) }, { ...style, isDocument: false }, 0, 'bold'), style);
}

/** @param isDocument whether the text is a record or a guide */
export const renderTerminalMarkdown = (markdown: string, style: TerminalStyle, isDocument = false): string[] =>
  renderBlocks(lexPage(escapeInvisible(markdown)), { ...style, isDocument }, 0);

export const renderTerminalReply = (markdown: string, style: TerminalStyle): string[] =>
  renderBlocks(lexReply(escapeInvisible(markdown)), { ...style, isDocument: false, keepsLines: true }, 0);
