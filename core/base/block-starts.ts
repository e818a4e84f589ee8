/**
 * Parses the start of a line according to CommonMark 0.31: the indentation and any marker for a heading, code block,
 * HTML block, horizontal rule or list item.
 */

const TAB = 0x09;
const SPACE = 0x20;

/** The indentation that starts an indented code block. Also the tab stop width. */
export const CODE_INDENT = 4;

const advanceColumn = (charCode: number, column: number): number =>
  charCode === TAB ? column + CODE_INDENT - (column % CODE_INDENT) : column + 1;

/** A position in a line, measured in both characters and columns. */
export class LineCursor {
  /** The offset of the next character to read, relative to the whole text. */
  offset = 0;
  /** The end of the line, excluding the line ending. */
  end = 0;
  private column = 0;
  /** The offset of the next character that isn't a space or tab, or {@link end} if the rest of the line is blank. */
  contentOffset = 0;
  /** The number of whitespace columns before {@link contentOffset}. */
  indent = 0;

  constructor(private readonly text: string) {}

  startLine(start: number, end: number): void {
    this.end = end;
    this.moveTo(start, 0);
  }

  private moveTo(offset: number, column: number): void {
    this.offset = offset;
    this.column = column;
    let textColumn = column;
    for (this.contentOffset = offset; this.contentOffset < this.end; this.contentOffset++) {
      const charCode = this.text.charCodeAt(this.contentOffset);
      if (charCode !== SPACE && charCode !== TAB) break;
      textColumn = advanceColumn(charCode, textColumn);
    }
    this.indent = textColumn - column;
  }

  get isBlank(): boolean {
    return this.contentOffset >= this.end;
  }

  /** The text from {@link contentOffset} to the end of the line. */
  get remainingText(): string {
    return this.text.slice(this.contentOffset, this.end);
  }

  /** Skips whitespace and then `count` characters, which must not be tabs. */
  skip(count: number): void {
    this.moveTo(this.contentOffset + count, this.column + this.indent + count);
  }

  /** Skips up to `count` columns of whitespace. May stop partway through a tab. */
  skipColumns(count: number): void {
    const targetColumn = this.column + Math.min(count, this.indent);
    let { offset, column } = this;
    while (offset < this.contentOffset) {
      column = advanceColumn(this.text.charCodeAt(offset), column);
      if (column > targetColumn) break;
      offset++;
    }
    this.moveTo(offset, targetColumn);
  }
}

export const ATX_HEADING = /^(#{1,6})(?:[ \t]+|$)/;
export const ATX_CLOSING = /(?:^|(?<![ \t])[ \t]+)#+[ \t]*$/;
export const SETEXT_UNDERLINE = /^(?:(=+)|-+)[ \t]*$/;
export const THEMATIC_BREAK = /^(?:(?:\*[ \t]*){3,}|(?:_[ \t]*){3,}|(?:-[ \t]*){3,})$/;
export const OPENING_FENCE = /^(?:`{3,}(?=[^`]*$)|~{3,})/;
export const CLOSING_FENCE = /^(?:`{3,}|~{3,})[ \t]*$/;
export const LIST_MARKER = /^(?:[*+-]|(\d{1,9})[.)])(?=[ \t]|$)/;

const BLOCK_TAG_NAMES =
  'address|article|aside|base|basefont|blockquote|body|caption|center|col|colgroup|dd|details|dialog|dir|div|dl|dt|' +
  'fieldset|figcaption|figure|footer|form|frame|frameset|h[1-6]|head|header|hr|html|iframe|legend|li|link|main|menu|' +
  'menuitem|nav|noframes|ol|optgroup|option|p|param|search|section|summary|table|tbody|td|tfoot|th|thead|title|tr|' +
  'track|ul';
const ATTRIBUTE = '[ \\t]+[A-Za-z_:][\\w.:-]*(?:[ \\t]*=[ \\t]*(?:[^\\s"\'=<>`]+|\'[^\']*\'|"[^"]*"))?';

export const HTML_COMMENT = /^<!--/;
/** A single unknown tag, which cannot interrupt a paragraph. */
export const SINGLE_HTML_TAG = new RegExp(
  `^(?:<[A-Za-z][A-Za-z0-9-]*(?:${ATTRIBUTE})*[ \\t]*/?>|</[A-Za-z][A-Za-z0-9-]*[ \\t]*>)[ \\t]*$`,
);
/** The start and end patterns of CommonMark's HTML block types. Blocks without an end pattern end at a blank line. */
export const HTML_BLOCKS: readonly (readonly [start: RegExp, end?: RegExp])[] = [
  [/^<(?:script|pre|style|textarea)(?:[ \t>]|$)/i, /<\/(?:script|pre|style|textarea)>/i],
  [HTML_COMMENT, /-->/],
  [/^<\?/, /\?>/],
  [/^<![A-Za-z]/, />/],
  [/^<!\[CDATA\[/, /\]\]>/],
  [new RegExp(`^</?(?:${BLOCK_TAG_NAMES})(?:[ \\t]|/?>|$)`, 'i')],
  [SINGLE_HTML_TAG],
];
