/**
 * Converts AsciiDoc to the Markdown that shows the same text, for `markup-to-markdown.ts`. `== Status` becomes
 * `## Status`. This file reads the blocks, after `asciidoc-preprocessor.ts` has run. `asciidoc-inline.ts` converts the
 * text inside them.
 */

import { convertAsciiDocInline, convertImage, getFirstAttribute } from './asciidoc-inline';
import {
  BLOCK_ATTRIBUTES,
  COMPOUND_DELIMITER,
  getClosingDelimiter,
  preprocessAsciiDoc,
  VERBATIM_DELIMITER,
} from './asciidoc-preprocessor';
import { type AsciiDocCell, readAsciiDocTable } from './asciidoc-tables';
import {
  checkDepth,
  type ConvertedText,
  createExpansionLimit,
  dedent,
  findLine,
  joinBlocks,
  writeAdmonition,
  writeCode,
  writeHeading,
  writeItem,
  writeLink,
  writeParagraph,
  writeQuote,
  writeTable,
} from './markdown-writer';

/** `== Title` */
const HEADING = /^(={1,6}|#{1,6})[ \t]+(\S.*)$/;
/** `.Title`, above a block */
const BLOCK_TITLE = /^\.(\.?[^\s.].*)$/;
/** `image::logo.png[Logo]` */
const BLOCK_MACRO = /^(image|video|audio|toc|plantuml|mermaid)::([^[]*)\[(.*)\]$/;
/** `NOTE: Text`, or the style `NOTE` alone */
const ADMONITION = /^(NOTE|TIP|IMPORTANT|WARNING|CAUTION)(?::[ \t]+|$)/;
/** `* Text`, `. Text`, `1. Text`, `a. Text`, `iv) Text` or the callout `<1> Text` */
const LIST_ITEM = /^[ \t]*(-|\*{1,5}|•|\.{1,5}|\d{1,9}\.|[a-zA-Z]\.|[ivxIVX]{1,5}\)|<(?:\d{1,2}|\.)>)[ \t]+(\S.*)$/;
/** `Term:: Description` */
const TERM = /^[ \t]*(\S(?:.{0,200}?[^\s:])?)(:{2,4}|;;)(?:$|[ \t]+(\S.*)$)/;
const VERBATIM_STYLE = /^(?:source|listing|literal|stem|latexmath|asciimath|plantuml|mermaid|ditaa|graphviz)$/;

const isDelimiter = (line: string): boolean => VERBATIM_DELIMITER.test(line) || COMPOUND_DELIMITER.test(line);

/** Parses a list item or a term. Its `kind` is the form of its marker, such as `1.` for `7.`, which siblings share. */
function parseItem(line = '') {
  const [, marker, text = ''] = LIST_ITEM.exec(line) ?? [];
  if (marker !== undefined)
    return {
      marker,
      text,
      kind: marker
        .replace(/\d+|(?<=<)\./, '1')
        .replace(/[a-z]+/, 'a')
        .replace(/[A-Z]+/, 'A'),
    };
  const [, term, kind = '', description = ''] = (/::|;;/.test(line) ? TERM.exec(line) : null) ?? [];
  return term === undefined ? undefined : { marker: '', term, text: description, kind };
}

/** Matches `[[id]]`, `[[id,Label]]`, `[#id]` or `[id="id"]` above a heading. */
const SECTION_ID = /^\[(?:\[|#|id="?)([\w.:-]+)(?:, ?([^\]]+)(?=\]\]))?/;

/** A section without an ID gets one from its title: "Next steps" becomes `_next_steps`. */
function toDefaultId(title: string): string {
  const words = title.toLowerCase().replaceAll(/[^\p{L}\p{N}_ .-]/gu, '');
  return `_${words.replaceAll(/[ .-]+/g, '_')}`;
}

/** Maps the IDs of a document's sections to their titles. */
function collectTitles(lines: readonly string[]): ReadonlyMap<string, string> {
  const titles = new Map<string, string>();
  for (const [index, line] of lines.entries()) {
    const title = HEADING.exec(line)?.[2];
    if (title === undefined) continue;
    const [, id, label = title] = SECTION_ID.exec(lines[index - 1] ?? '') ?? [];
    titles.set(id ?? toDefaultId(title), label);
  }
  return titles;
}

/** An attribute line that starts with an ID or a role, such as `[[setup]]`, `[#setup]` or `[.lead]`. */
const ID_OR_ROLE_LINE = /^\[[[#.]/;

/** Matches `'''`, `---` and `* * *`. */
const HORIZONTAL_RULE = /^(?:'{3,}|([-*_]) ?\1 ?\1)$/;

/** Matches `<<<` and `+`. */
const PAGE_BREAK_OR_CONTINUATION = /^(?:<{3,}|\+)$/;

/** Tells a table's delimiter, such as `|===` or `,===`, from those of other blocks. */
const TABLE_DELIMITER = /^[|,:!]/;

/** Reads the blocks of a document, or of a block that contains others. */
class BlockReader {
  private index = 0;

  constructor(
    private readonly lines: readonly string[],
    private readonly convertInline: (text: string) => string,
    private readonly depth: number,
  ) {
    checkDepth(depth);
  }

  readAll(): string {
    const blocks: string[] = [];
    while (this.index < this.lines.length) blocks.push(this.readBlock([]));
    return joinBlocks(blocks);
  }

  private convertNested(lines: readonly string[]): string {
    return new BlockReader(lines, this.convertInline, this.depth + 1).readAll();
  }

  /** Returns the index of the next line that isn't blank. */
  private findText(start = this.index): number {
    return findLine(this.lines, start, (line) => line !== '');
  }

  /** Takes the current line and the rest of its paragraph. */
  private takeParagraph(isInList: boolean): readonly string[] {
    const start = this.index;
    const isEnd = (line: string): boolean =>
      line === '' ||
      isDelimiter(line) ||
      BLOCK_ATTRIBUTES.test(line) ||
      (isInList && (line === '+' || parseItem(line) !== undefined));
    this.index = findLine(this.lines, start + 1, isEnd);
    return this.lines.slice(start, this.index);
  }

  private convertText(lines: readonly string[]): string {
    return writeParagraph(this.convertInline(lines.map((line) => line.trim()).join('\n')));
  }

  /**
   * Reads the next block, with the title and attribute lines above it.
   * @param openKinds the kinds of the lists that the block is in
   */
  private readBlock(openKinds: readonly string[]): string {
    let attributes = '';
    let title = '';
    for (this.index = this.findText(); this.index < this.lines.length; this.index = this.findText(this.index + 1)) {
      const line = this.lines[this.index] ?? '';
      if (BLOCK_TITLE.test(line)) title = this.convertInline(line.slice(1));
      else if (!BLOCK_ATTRIBUTES.test(line)) break;
      else if (!ID_OR_ROLE_LINE.test(line))
        attributes = attributes === '' ? line.slice(1, -1) : `${attributes},${line.slice(1, -1)}`;
    }
    const block = this.index < this.lines.length ? this.readContent(attributes, openKinds) : '';
    return joinBlocks([title === '' || title.includes('*') ? title : `*${title}*`, block]);
  }

  private readContent(attributes: string, openKinds: readonly string[]): string {
    const line = this.lines[this.index] ?? '';
    const style = getFirstAttribute(attributes).replace(/[#.%].*/, '');

    if (isDelimiter(line)) {
      const start = this.index + 1;
      this.index = findLine(this.lines, start, (next) => next === getClosingDelimiter(line)) + 1;
      return this.convertBlock(line, this.lines.slice(start, this.index - 1), style, attributes);
    }

    if (VERBATIM_STYLE.test(style)) {
      const start = this.index;
      this.index = findLine(this.lines, start + 1, (next) => next === '' || (next === '+' && openKinds.length > 0));
      return this.convertBlock('', this.lines.slice(start, this.index), style, attributes);
    }

    const singleLine = this.convertSingleLine(line);
    if (singleLine !== undefined) {
      this.index++;
      return singleLine;
    }
    if (parseItem(line) !== undefined) return this.readList(openKinds);

    const lines = this.takeParagraph(openKinds.length > 0);
    if (/^\s/.test(line)) return writeCode(dedent(lines));
    if (/^(?:quote|verse)$/.test(style) || ADMONITION.test(style))
      return this.convertBlock('', lines, style, attributes);
    return ADMONITION.test(line) && line.includes(':') ? writeQuote(this.convertText(lines)) : this.convertText(lines);
  }

  /** Converts a heading, a block macro, a rule or a page break. Returns undefined for any other line. */
  private convertSingleLine(line: string): string | undefined {
    const [, marker, title = ''] = HEADING.exec(line) ?? [];
    if (marker !== undefined) {
      const text = this.convertInline(title.endsWith(` ${marker}`) ? title.slice(0, -marker.length) : title).trim();
      return this.depth === 0 ? writeHeading(marker.length, text) : `**${text}**`;
    }
    const [, macro, target = '', attributes = ''] = BLOCK_MACRO.exec(line) ?? [];
    if (macro === 'image') return convertImage(target, attributes);
    if (macro !== undefined) return target === '' ? '' : writeLink(target, target);
    if (HORIZONTAL_RULE.test(line)) return '***';
    return PAGE_BREAK_OR_CONTINUATION.test(line) ? '' : undefined;
  }

  /** @param delimiter the line that opened the block, or '' if it is a paragraph with a style */
  private convertBlock(delimiter: string, lines: readonly string[], style: string, attributes: string): string {
    // These are the language in `[source,java]`, or the author and the work in `[quote,Author,Work]`.
    const [, second = '', third = ''] = (`,${attributes}`.match(/,(?: ?"[^"]*"|[^,]*)/g) ?? []).map((text) =>
      getFirstAttribute(text.slice(1).trim()),
    );

    if (TABLE_DELIMITER.test(delimiter)) {
      const { rows, hasHeader } = readAsciiDocTable(delimiter, lines, attributes);
      return writeTable(
        rows.map((row) => row.map((cell) => this.convertCell(cell))),
        hasHeader,
      );
    }

    if (delimiter.startsWith('`')) return writeCode(lines, delimiter.slice(3).trim());
    if (VERBATIM_STYLE.test(style) || /^(?:---|\.)/.test(delimiter))
      return writeCode(lines, /^(?:source|listing|literal|code|)$/.test(style) ? second : style);
    if (delimiter.startsWith('+')) return lines.join('\n').trim();

    const text = this.convertNested(lines);
    if (ADMONITION.test(style)) return writeAdmonition(style, text);
    if (!delimiter.startsWith('_') && !/^(?:quote|verse)$/.test(style)) return text;

    const attribution = [second, third].filter((part) => part !== '').join(', ');
    return writeQuote(joinBlocks([text, attribution === '' ? '' : `— ${this.convertInline(attribution)}`]));
  }

  private convertCell({ text, style }: AsciiDocCell): string {
    if (style === 'a') return this.convertNested(text.split('\n'));
    return style === 'l' ? writeCode(text.split('\n')) : this.convertInline(text.replaceAll(/^[ \t]+/gm, ''));
  }

  private readList(outerKinds: readonly string[]): string {
    const { kind = '' } = parseItem(this.lines[this.index]) ?? {};
    const openKinds = [...outerKinds, kind];
    checkDepth(this.depth + openKinds.length);

    const items: string[] = [];
    for (
      let item = parseItem(this.lines[this.index]);
      item?.kind === kind;
      item = parseItem(this.lines[this.findText()])
    ) {
      this.index = this.findText();
      const text = this.readItemText(item.text, item.term !== undefined);
      const body = this.readAttachedBlocks(text, openKinds);

      const number = /\d+/.exec(item.marker)?.[0] ?? items.length + 1;
      if (item.term !== undefined)
        items.push(writeItem('-', `${this.convertInline(item.term)}:${text === '' ? '' : ' '}${body}`));
      // Markdown has no lettered lists, and the text may refer to "option B".
      else if (/[a-z]/i.test(item.marker)) items.push(writeItem('-', `${item.marker} ${body}`));
      else items.push(writeItem(/^[-*•]/.test(kind) ? kind.charAt(0).replace('•', '-') : `${number}.`, body));
    }
    return items.join(items.some((item) => item.includes('\n\n')) ? '\n\n' : '\n');
  }

  private readItemText(firstLine: string, isTerm: boolean): string {
    const lines = [firstLine, ...this.takeParagraph(true).slice(1)].filter((line) => line !== '');
    const nextLine = this.lines[this.findText()] ?? '';
    // A term's description may follow a blank line.
    const isDescription =
      /^\s*[\p{L}\p{N}`*_]/u.test(nextLine) && !isDelimiter(nextLine) && parseItem(nextLine) === undefined;
    if (!isTerm || lines.length > 0 || !isDescription) return this.convertText(lines).replace(/^\[\*\] /, '[x] ');
    this.index = this.findText();
    return this.convertText(this.takeParagraph(true));
  }

  /** Adds an item's nested lists, and the blocks that `+` or indentation attaches to it. */
  private readAttachedBlocks(text: string, openKinds: readonly string[]): string {
    for (let markdown = text; ;) {
      const start = this.findText();
      const line = this.lines[start] ?? '';
      const item = parseItem(line);
      if (item !== undefined && !openKinds.includes(item.kind)) {
        this.index = start;
        markdown += `\n${this.readList(openKinds)}`;
      } else if (line === '+' || (item === undefined && /^\s/.test(line))) {
        this.index = line === '+' ? start + 1 : start;
        const nextKind = parseItem(this.lines[this.findText()])?.kind;
        if (nextKind === undefined) markdown += `\n\n${this.readBlock(openKinds)}`;
      } else return markdown;
    }
  }
}

/** @throws HubError if the text is malformed or exceeds a limit */
export function convertAsciiDoc(text: string): ConvertedText {
  const { lines, skippedTexts } = preprocessAsciiDoc(text);
  const titles = collectTitles(lines);
  const limit = createExpansionLimit();
  const findTitle = (id: string): string | undefined => (titles.has(id) ? limit(titles.get(id) ?? '') : undefined);
  return {
    markdown: new BlockReader(lines, (source) => convertAsciiDocInline(source, findTitle), 0).readAll(),
    skippedTexts,
  };
}
