/** Reads an entry's Markdown for `lexPage`. */

import { type Lexer, type Token, type Tokens, walkTokens } from 'marked';
import { blankFencedCode, findFencedCode } from '../../base/code-fence';
import { splitTableRow } from '../../base/table-row';
import { removeTitleCopy } from '../fields/edit';
import { buildLabelPattern } from '../fields/labels';
import { listPageFields, parseRecordContent, renderRecordFields, toPageMarkdown } from '../fields/record-content';
import { BoundedLexer } from './bounded-lexer';

/** Matches a field whose value starts with a list, a table, a quote, a heading or a fence on the label's line. */
const FIELD_WITH_BLOCK = new RegExp(
  String.raw`^(${buildLabelPattern()}) (?=(?:[-*+>]|#{1,6}|\d{1,9}[.)]) |\||\x60{3})`,
  'gm',
);
const FIELD_WITH_FENCE = new RegExp(String.raw`^(${buildLabelPattern()}) (\x60{3,})(?=[^\x60\n]*$)`, 'gm');

/** The label at the end of `[text][label]`, `[label][]` or `[label]`. */
const REFERENCE = /\[([^[\]]{1,1000})\](?:\[\])?$/;

/**
 * Moves each value that matches {@link FIELD_WITH_BLOCK} to its own line, where Markdown recognizes it. Skips code
 * blocks.
 */
function separateFieldBlocks(text: string): string {
  if (text.search(FIELD_WITH_BLOCK) === -1) return text;
  // With the label as its language, such a fence can open a code block, but can't close one.
  const scannedText = text.replaceAll(FIELD_WITH_FENCE, '$3 $1');
  const blockStarts = new Set(findFencedCode(scannedText).map(({ start }) => start));
  const prose = blankFencedCode(scannedText);
  return text.replaceAll(FIELD_WITH_BLOCK, (match, label: string, _name, offset: number) =>
    prose[offset] !== ' ' || blockStarts.has(offset) ? `${label}\n\n` : match,
  );
}

/**
 * Splits a table's rows again, so that no text is lost. Markdown splits a cell at a `|` even inside code, and drops the
 * cells that have no column. Here, those go into the last cell.
 */
function restoreCells({ raw, header, rows }: Tokens.Table, lexer: Lexer): void {
  for (const [index, line] of raw.split('\n').slice(2).entries()) {
    const texts = splitTableRow(line, true);
    for (const [column, cell] of (rows[index] ?? []).entries()) {
      const cellTexts = texts.slice(column, column === header.length - 1 ? undefined : column + 1);
      const text = cellTexts.join(' | ');
      if (text !== cell.text) Object.assign(cell, { text, tokens: lexer.inlineTokens(text) });
    }
  }
}

/**
 * Splits an entry's Markdown into tokens. Leaves out the link definitions that are in use, because their links show the
 * same destination. Any other definition stays, because it would otherwise be text that only agents see.
 * @param definitions link definitions from outside the text
 * @throws on some input, such as a hundred nested block quotes
 */
export function lexEntry(text: string, lexer: Lexer = new BoundedLexer(), definitions = ''): Token[] {
  const tokens = lexer.blockTokens(separateFieldBlocks(text).replaceAll(/\r\n?/g, '\n'), []);
  // This also reads the inline text of the blocks above.
  lexer.lex(definitions);
  const usedLabels = new Set<string>();
  void walkTokens(tokens, (token) => {
    if (token.type === 'table') restoreCells(token as Tokens.Table, lexer);
    const label = token.type === 'link' || token.type === 'image' ? REFERENCE.exec(token.raw)?.[1] : undefined;
    if (label !== undefined) usedLabels.add(label.toLowerCase().replaceAll(/\s+/g, ' '));
  });
  return tokens.filter((token) => token.type !== 'def' || !usedLabels.has((token as Tokens.Def).tag));
}

/** Returns the text below the title. */
export function getDisplayedBody(content: string, title: string): string {
  const record = parseRecordContent(content);
  // The fields come first, because a document may end inside a code block.
  if (record !== undefined)
    return ['', ...renderRecordFields(record, listPageFields(record)), toPageMarkdown(record)].join('\n\n');
  return removeTitleCopy(content.slice(title.length), title);
}
