/** A Markdown lexer for untrusted text. */

import { Lexer, type Token, type Tokens, type TokensList } from 'marked';

/**
 * The lexer reads to the end of a paragraph for each unmatched delimiter, such as `*`, so 64 KB of them would take
 * minutes.
 */
const MAX_INLINE_DELIMITERS = 500;

/** Short rows are padded to the header's width, and each reference repeats its destination. */
const MAX_TABLE_CELLS = 50_000;
const MAX_DESTINATIONS_LENGTH = 1_000_000;

/** Each list or quote reads its text again, so 10 KB of `- ` would take most of a second to overflow the stack. */
const MAX_NESTED_BLOCKS = 50;

/** Matches the row below a table's header, such as `| --- | :-: |`, also inside a block quote. */
const DELIMITER_ROW = /^[\s>|:-]+$/;

function countTableCells(source: string): number {
  let cellCount = 0;
  let columnCount = 0;
  for (const line of source.split('\n')) {
    if (line.trim() === '') columnCount = 0;
    else if (DELIMITER_ROW.test(line)) columnCount = Math.max(columnCount, line.split('|').length - 1);
    cellCount += columnCount;
  }
  return cellCount;
}

/** Its methods throw on a text that would grow far beyond its length. */
export class BoundedLexer extends Lexer {
  private hasCountedCells = false;
  private destinationsLength = 0;
  private openBlockCount = 0;

  override blockTokens(source: string, tokens: TokensList, isClipped?: boolean): TokensList;
  override blockTokens(source: string, tokens?: Token[], isClipped?: boolean): Token[];
  override blockTokens(source: string, tokens?: Token[], isClipped?: boolean): Token[] {
    // The first call has the whole text.
    if (!this.hasCountedCells && countTableCells(source) > MAX_TABLE_CELLS) throw new RangeError('too many cells');
    this.hasCountedCells = true;
    if (this.openBlockCount > MAX_NESTED_BLOCKS) throw new RangeError('too many nested blocks');

    this.openBlockCount++;
    const result = super.blockTokens(source, tokens, isClipped);
    this.openBlockCount--;
    return result;
  }

  override inlineTokens(source: string, tokens: Token[] = []): Token[] {
    if ((source.match(/\*+|_+|~+|`+/g)?.length ?? 0) > MAX_INLINE_DELIMITERS) {
      tokens.push({ type: 'text', raw: source, text: source });
      return tokens;
    }
    const result = super.inlineTokens(source, tokens);
    for (const { href = '', title } of result as Partial<Tokens.Link>[])
      this.destinationsLength += href.length + (title?.length ?? 0);
    if (this.destinationsLength > MAX_DESTINATIONS_LENGTH) throw new RangeError('too many links');
    return result;
  }
}
