/**
 * Scans Markdown line by line and returns its blocks with offsets. Follows the algorithm in the CommonMark appendix,
 * but doesn't build a tree or parse inline content. Runs in linear time.
 */

import {
  ATX_HEADING,
  ATX_CLOSING,
  CLOSING_FENCE,
  CODE_INDENT,
  HTML_COMMENT,
  HTML_BLOCKS,
  LineCursor,
  LIST_MARKER,
  OPENING_FENCE,
  SINGLE_HTML_TAG,
  THEMATIC_BREAK,
  SETEXT_UNDERLINE,
} from './block-starts';

interface BlockPosition {
  readonly start: number;
  /** The exclusive end offset, excluding the line ending. */
  readonly end: number;
  /** The number of enclosing list items and block quotes. 0 is the top level. */
  readonly depth: number;
}

interface Heading {
  readonly kind: 'heading';
  readonly level: number;
  /** Whether the heading is underlined with `===` or `---` rather than prefixed with `#`. */
  readonly isSetext: boolean;
  readonly textStart: number;
  readonly textEnd: number;
}

interface ListItem {
  readonly kind: 'item';
  readonly isOrdered: boolean;
  /** The offset of the first character after the marker and following whitespace. */
  readonly contentStart: number;
  /** The indentation of continuation lines, in columns. */
  readonly indent: number;
}

/** `isClosed` is true if the block has its closing fence or end marker, or doesn't need one. */
type OpaqueInfo =
  | { readonly kind: 'code'; readonly isFenced: boolean; readonly isClosed: boolean }
  | { readonly kind: 'html'; readonly isComment: boolean; readonly isClosed: boolean };

type BlockInfo = Heading | ListItem | OpaqueInfo | { readonly kind: 'rule' } | { readonly kind: 'paragraph' };

export type MarkdownBlock = BlockPosition & BlockInfo;
export type HeadingBlock = BlockPosition & Heading;
export type ItemBlock = BlockPosition & ListItem;
/** A code or HTML block, whose content isn't parsed as Markdown. */
export type OpaqueBlock = BlockPosition & OpaqueInfo;

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

/** A quote or list item to which later lines may belong. */
interface Container {
  /** Undefined for a quote. */
  readonly item?: Mutable<ItemBlock>;
  /** True if the list item has no content yet, in which case a blank line ends it. */
  isEmpty: boolean;
}

/** The open leaf block, which the next line may continue. */
interface Leaf {
  readonly block: Mutable<OpaqueBlock> | Mutable<BlockPosition & { readonly kind: 'paragraph' }>;
  /** Whether a line closes the fenced code block or HTML block. */
  readonly isClosingLine?: ((line: string) => boolean) | undefined;
}

/** The maximum nesting depth. More deeply nested blocks are treated as text, so that the scan runs in linear time. */
const MAX_NESTING = 20;

/** Whether a character is a letter or isn't ASCII. Most lines start with one, and so can't open a block. */
const isLetter = (charCode: number): boolean =>
  charCode >= 0x80 || ((charCode | 0x20) >= 0x61 && (charCode | 0x20) <= 0x7a);

class BlockScanner {
  readonly blocks: MarkdownBlock[] = [];
  private readonly cursor: LineCursor;
  private readonly containers: Container[] = [];
  private leaf: Leaf | undefined;
  /** The number of {@link containers} that the current line belongs to. */
  private matchedCount = 0;

  constructor(private readonly text: string) {
    this.cursor = new LineCursor(text);
  }

  scanLine(start: number, end: number): void {
    this.cursor.startLine(start, end);
    this.matchContainers();
    if (!this.continueLeaf() && !this.openBlocks()) this.addText();
  }

  private get areAllContainersMatched(): boolean {
    return this.matchedCount === this.containers.length;
  }

  private get isInParagraph(): boolean {
    return this.leaf?.block.kind === 'paragraph';
  }

  /**
   * Consumes the `>` and the indentation of each open container that the line continues, and sets {@link matchedCount}.
   */
  private matchContainers(): void {
    const { cursor } = this;
    this.matchedCount = 0;
    for (const { item, isEmpty } of this.containers) {
      if (item === undefined) {
        if (cursor.indent >= CODE_INDENT || this.text.charAt(cursor.contentOffset) !== '>') return;
        this.skipQuoteMark();
      } else if (cursor.isBlank) {
        if (isEmpty) return;
        cursor.skip(0);
      } else if (cursor.indent >= item.indent) cursor.skipColumns(item.indent);
      else return;
      this.matchedCount++;
    }
  }

  private skipQuoteMark(): void {
    this.cursor.skip(1);
    this.cursor.skipColumns(1);
    this.extendItems(this.matchedCount);
  }

  /**
   * Continues an open code or HTML block.
   * @returns whether the line was consumed
   */
  private continueLeaf(): boolean {
    const { leaf, cursor } = this;
    const block = leaf?.block;
    if (block === undefined || block.kind === 'paragraph') return false;

    const isIndented = block.kind === 'code' && !block.isFenced;
    if (!this.areAllContainersMatched || (isIndented && !cursor.isBlank && cursor.indent < CODE_INDENT)) {
      this.leaf = undefined;
      return false;
    }

    if (cursor.isBlank && leaf?.isClosingLine === undefined) {
      if (!isIndented) this.leaf = undefined;
      return true;
    }

    this.extendBlock(block);
    if (leaf?.isClosingLine?.(cursor.remainingText) === true) {
      block.isClosed = true;
      this.leaf = undefined;
    }
    return true;
  }

  /**
   * Opens any blocks that start in the rest of the line.
   * @returns whether the line was consumed
   */
  private openBlocks(): boolean {
    const { cursor } = this;
    for (;;) {
      if (cursor.isBlank) return false;
      if (cursor.indent >= CODE_INDENT) {
        if (this.isInParagraph) return false;
        this.leaf = { block: this.addBlock({ kind: 'code', isFenced: false, isClosed: true }) };
        return true;
      }
      if (isLetter(this.text.charCodeAt(cursor.contentOffset)) || this.matchedCount > MAX_NESTING) return false;
      const { remainingText: lineText } = cursor;
      if (lineText.startsWith('>')) {
        this.closeUnmatchedContainers();
        this.leaf = undefined;
        this.skipQuoteMark();
        this.enterContainer({ isEmpty: true });
      } else if (this.openLeaf(lineText)) return true;
      else if (!this.openItem(lineText)) return false;
    }
  }

  /** Opens a heading, fenced code, HTML or a horizontal rule. Returns false if the line starts none of them. */
  private openLeaf(lineText: string): boolean {
    const { contentOffset } = this.cursor;
    const [headingPrefix = '', hashes] = ATX_HEADING.exec(lineText) ?? [];
    const [fence] = OPENING_FENCE.exec(lineText) ?? [];

    if (hashes !== undefined) {
      const text = lineText.slice(headingPrefix.length).replace(ATX_CLOSING, '').trimEnd();
      const textStart = contentOffset + headingPrefix.length;
      this.addBlock({
        kind: 'heading',
        level: hashes.length,
        isSetext: false,
        textStart,
        textEnd: textStart + text.length,
      });
    } else if (fence !== undefined) {
      const isClosingLine = (line: string): boolean =>
        this.cursor.indent < CODE_INDENT && line.startsWith(fence) && CLOSING_FENCE.test(line);
      this.leaf = { block: this.addBlock({ kind: 'code', isFenced: true, isClosed: false }), isClosingLine };
    } else if (!this.openHtml(lineText) && !this.closeSetextHeading(lineText)) {
      if (!THEMATIC_BREAK.test(lineText)) return false;
      this.addBlock({ kind: 'rule' });
    }
    return true;
  }

  private openHtml(lineText: string): boolean {
    if (!lineText.startsWith('<')) return false;
    const htmlBlockType = HTML_BLOCKS.find(
      ([startPattern]) => startPattern.test(lineText) && !(startPattern === SINGLE_HTML_TAG && this.isInParagraph),
    );
    if (htmlBlockType === undefined) return false;
    const [startPattern, endPattern] = htmlBlockType;
    const isComment = startPattern === HTML_COMMENT;
    // The end marker may overlap the start marker only in `<!-->` and `<!--->`, which are complete comments in
    // CommonMark.
    const hasEndMarker = endPattern?.test(isComment ? lineText.slice(2) : lineText) === true;
    const block = this.addBlock({ kind: 'html', isComment, isClosed: hasEndMarker || endPattern === undefined });
    if (!hasEndMarker) this.leaf = { block, isClosingLine: endPattern && ((line) => endPattern.test(line)) };
    return true;
  }

  /** An underline turns the paragraph above it into a heading. */
  private closeSetextHeading(lineText: string): boolean {
    const blockAbove = this.areAllContainersMatched ? this.leaf?.block : undefined;
    const isBelowParagraph = blockAbove?.kind === 'paragraph' && blockAbove.depth === this.matchedCount;
    const underline = isBelowParagraph ? SETEXT_UNDERLINE.exec(lineText) : null;
    if (blockAbove === undefined || underline === null) return false;
    const { start, end } = blockAbove;
    this.blocks.splice(this.blocks.lastIndexOf(blockAbove), 1);
    const level = underline[1] === undefined ? 2 : 1;
    this.addBlock({ kind: 'heading', level, isSetext: true, textStart: start, textEnd: end }, start);
    return true;
  }

  private openItem(lineText: string): boolean {
    const [marker, itemNumber] = LIST_MARKER.exec(lineText) ?? [];
    if (marker === undefined) return false;
    // An empty list item, or a numbered list that doesn't start at 1, can't interrupt a paragraph.
    const cannotInterruptParagraph = /^[ \t]*$/.test(lineText.slice(marker.length)) || Number(itemNumber ?? 1) !== 1;
    if (cannotInterruptParagraph && this.areAllContainersMatched && this.isInParagraph) return false;

    const { cursor } = this;
    const { contentOffset, indent: markerIndent } = cursor;
    cursor.skip(marker.length);
    // Five or more spaces after the marker count as one space plus indented code. An empty item is also treated as
    // having one space after the marker.
    const isEmpty = cursor.isBlank;
    const spaceWidth = isEmpty || cursor.indent > CODE_INDENT ? 1 : cursor.indent;
    cursor.skipColumns(spaceWidth);

    const itemInfo = {
      isOrdered: itemNumber !== undefined,
      contentStart: cursor.offset,
      indent: markerIndent + marker.length + spaceWidth,
    };
    this.enterContainer({ item: this.addBlock({ kind: 'item', ...itemInfo }, contentOffset), isEmpty });
    return true;
  }

  private addText(): void {
    const openBlock = this.leaf?.block;
    if (this.cursor.isBlank) {
      this.closeUnmatchedContainers();
      this.leaf = undefined;
    } else if (openBlock?.kind === 'paragraph') {
      // A lazy continuation line keeps unmatched containers open.
      this.matchedCount = this.containers.length;
      this.extendBlock(openBlock);
    } else this.leaf = { block: this.addBlock({ kind: 'paragraph' }) };
  }

  private addBlock<T extends BlockInfo>(info: T, start = this.cursor.contentOffset): T & BlockPosition {
    this.closeUnmatchedContainers();
    this.leaf = undefined;
    this.markInnermostNonEmpty();
    // Mutate the object instead of using spread syntax, which is six times slower when objects have this many shapes.
    const block = Object.assign(info, { start, end: this.cursor.end, depth: this.matchedCount });
    this.blocks.push(block);
    this.extendItems();
    return block;
  }

  private enterContainer(container: Container): void {
    this.markInnermostNonEmpty();
    this.containers.push(container);
    this.matchedCount++;
  }

  private closeUnmatchedContainers(): void {
    if (this.areAllContainersMatched) return;
    this.containers.length = this.matchedCount;
    this.leaf = undefined;
  }

  private markInnermostNonEmpty(): void {
    const innermostContainer = this.containers.at(-1);
    if (innermostContainer !== undefined) innermostContainer.isEmpty = false;
  }

  private extendBlock(block: { end: number }): void {
    block.end = this.cursor.end;
    if (!this.cursor.isBlank) this.extendItems();
  }

  /** Extends the list items among the outermost `count` containers to the end of this line. */
  private extendItems(count = this.containers.length): void {
    for (const { item } of this.containers.slice(0, count)) if (item !== undefined) item.end = this.cursor.end;
  }
}

/** Yields the start and end of each line, excluding its line ending (CRLF, LF or a lone CR). */
export function* findLineSpans(
  text: string,
  startOffset = 0,
  endOffset = text.length,
): Generator<readonly [start: number, end: number]> {
  const lineEndingPattern = /\r\n?|\n/g;
  let start = startOffset;
  while (start < endOffset) {
    lineEndingPattern.lastIndex = start;
    const match = lineEndingPattern.exec(text);
    const end = Math.min(match?.index ?? endOffset, endOffset);
    yield [start, end];
    start = match === null ? endOffset : end + match[0].length;
  }
}

export const NO_BREAK_SPACES = /[\u00A0\u202F]/g;

/**
 * Replaces non-breaking spaces after `#` and `-` with the regular spaces that Markdown requires. Some keyboard layouts
 * and web pages insert non-breaking spaces after these markers. Offsets are unchanged.
 */
export const normalizeMarkerSpaces = (text: string): string =>
  text.search(NO_BREAK_SPACES) === -1
    ? text
    : text.replaceAll(/^[ \t\u00A0]*(?:#{1,6}|[-*+>]|\d+[.)])[\u00A0\u202F].*$/gm, (line) =>
        line.replaceAll(NO_BREAK_SPACES, ' '),
      );

/** Returns all blocks, ordered by start offset. A list item precedes its contents. */
export function scanBlocks(text: string): readonly MarkdownBlock[] {
  const scanner = new BlockScanner(text);
  for (const [start, end] of findLineSpans(text, text.startsWith('\uFEFF') ? 1 : 0)) scanner.scanLine(start, end);
  return scanner.blocks;
}

/** Returns the 1-based line number of an offset. */
export const getLineNumberAt = (text: string, offset: number): number =>
  (text.slice(0, offset).match(/\r\n?|\n/g)?.length ?? 0) + 1;

/** Returns a function that converts offsets to line numbers in one pass. Offsets must be passed in ascending order. */
export function createLineCounter(text: string): (offset: number) => number {
  let countedOffset = 0;
  let line = 1;
  return (offset) => {
    line += getLineNumberAt(text.slice(countedOffset, offset), offset - countedOffset) - 1;
    countedOffset = offset;
    return line;
  };
}
