/**
 * Converts reStructuredText, with Sphinx's common directives, to the Markdown that shows the same text, for
 * `markup-to-markdown.ts`. This file reads the blocks, and `rst-inline.ts` converts the text inside them.
 *
 * A directive is a block such as `.. code-block:: python`, where `python` is its argument. Indented below it are its
 * options, such as `:caption: Setup`, and then its content.
 */

import { classifyFieldName } from './field-names';
import {
  checkDepth,
  type ConvertedText,
  dedent,
  findFenceEnd,
  findLine,
  isBlank,
  joinBlocks,
  parseCsvRows,
  toSkippedText,
  writeAdmonition,
  writeCode,
  writeHeading,
  writeImage,
  writeItem,
  writeLink,
  writeParagraph,
  writeQuote,
  writeTable,
} from './markdown-writer';
import { isDefinition, RstInline, SECTION_RULE } from './rst-inline';
import { readRstTable } from './rst-tables';
import { writeToctree } from './toctree';

type Lines = readonly string[];
/** A block as Markdown, and the index of the line after it. */
type Block = readonly [markdown: string, end: number];

const BULLET = /^[-*+•](?: +|$)/;
/** `1.`, `#.`, `a)` or `(iv)` */
const ENUMERATOR = /^(?:(?:\d{1,9}|#|[a-zA-Z]|[ivx]{2,5})[.)]|\((?:\d{1,9}|#|[a-zA-Z]|[ivx]{2,5})\))(?: +|$)/;
/** `:Status: accepted` */
const FIELD = /^:([^\s:`][^:`]{0,80}):(?: +|$)/;
/** `.. note::` */
const DIRECTIVE = /^\.\. +([\w:+.-]{1,60}?) ?::(?: +|$)/;
/** `.. [1] Text` */
const FOOTNOTE = /^\.\. +\[([#*]?[\w.-]{0,60})\](?: +|$)/;

const CODE_DIRECTIVE = /^(?:code(?:-block)?|sourcecode|doctest|testcode|ipython|prompt)$/;
const VERBATIM_DIRECTIVE = /^(?:parsed-literal|math|graphviz|digraph|mermaid|uml|plantuml|productionlist)$/;
const ADMONITION = /^(?:attention|caution|danger|error|hint|important|note|tip|warning|seealso|todo)$/;
const VERSION_NOTE = /^(?:deprecated|version-?(?:added|changed|removed))$/;
/** These only configure Sphinx or its navigation, so they are left out of the text. */
const SETTING_DIRECTIVE =
  /^(?:contents|toctree|sectnum|meta|index|highlight|role|default-role|ifconfig|title|tabularcolumns|(?:current)?module|target-notes)$/;
/** These wrap their content, and their argument is only a setting. */
const WRAPPER_DIRECTIVE = /^(?:container|(?:rst-)?class|only|compound|hlist|glossary|tabs|tab-set|grid)$/;

const isIndented = (line = ''): boolean => line.startsWith(' ');

/** Returns the index after the indented lines from `start` on, without the blank lines that follow them. */
function findIndentedEnd(lines: Lines, start: number): number {
  let end = findLine(lines, start, (line) => line !== '' && !isIndented(line));
  while (end > start && lines[end - 1] === '') end--;
  return end;
}

const skipBlankLines = (lines: Lines): Lines => lines.slice(findLine(lines, 0, (line) => line !== ''));

/** Returns the text after a marker, with the indented lines below it. */
function readAfterMarker(lines: Lines, start: number, markerWidth: number): readonly [Lines, number] {
  const end = findIndentedEnd(lines, start + 1);
  const firstLine = (lines[start] ?? '').slice(markerWidth);
  const rest = lines.slice(start + 1, end);
  const isAligned = firstLine !== '' && rest.every((line) => isBlank(line.slice(0, markerWidth)));
  const body = isAligned ? rest.map((line) => line.slice(markerWidth)) : dedent(rest);
  return [[firstLine, ...body], end];
}

/** Splits a bulleted list into its items, without their bullets. */
function splitItems(lines: Lines): readonly Lines[] {
  const items: Lines[] = [];
  for (let index = findLine(lines, 0, (line) => line !== ''); index < lines.length;) {
    const [item, end] = readAfterMarker(lines, index, BULLET.exec(lines[index] ?? '')?.[0].length ?? 0);
    items.push(dedent(item));
    index = findLine(lines, end, (line) => line !== '');
  }
  return items;
}

/**
 * Splits a directive into its argument, its `:name: value` options, and the content below them.
 * @param lines the text after `::`, and the dedented lines below it
 */
function splitDirective(lines: Lines) {
  const headEnd = findLine(lines, 1, isBlank);
  const optionsStart = Math.min(
    headEnd,
    findLine(lines, 1, (line) => FIELD.test(line)),
  );

  const options = new Map<string, string>();
  let end = optionsStart;
  while (end < headEnd && FIELD.test(lines[end] ?? '')) {
    const [marker = '', name = ''] = FIELD.exec(lines[end] ?? '') ?? [];
    const optionEnd = findLine(lines, end + 1, (line) => !isIndented(line));
    const [value, valueEnd] = readAfterMarker(lines.slice(end, optionEnd), 0, marker.length);
    options.set(name, value.join(' ').trim());
    end += valueEnd;
  }

  return { argumentLines: lines.slice(0, optionsStart), options, content: dedent(lines.slice(end)) };
}

/**
 * Whether the argument of `raw` or `only`, which names output formats, includes HTML. `html` and `not latex` do.
 * `not html` and `html and draft` don't.
 */
const isForHtml = (formats: string): boolean =>
  /(?<!not )\bhtml|^not (?!html)/.test(formats) && !/\band (?!not |html)/.test(formats);

export interface RstOptions {
  /**
   * Whether a `toctree`, and a `:doc:` path from the site's root, become links. It is off for records, whose converted
   * text is stored and must not change.
   */
  readonly hasSiteLinks?: boolean;
}

/** Matches Markdown that is empty, or starts with a list, code, a table, an image or a quotation. */
const NEEDS_NO_QUOTE = /^(?:$|[-*+] |\d+[.)] |```|\||!\[|>)/;

/** The most common underlines of a title, such as `====`. */
const TITLE_UNDERLINE = /^([=~^-])\1{3,}$/;

/** Matches Markdown that must start its line: a list, a quotation, a table or code. */
const STARTS_WITH_BLOCK = /^(?:[-*+>|] |\d+\. |```)/;

class RstConverter {
  readonly comments: string[] = [];
  readonly settings: string[] = [];
  readonly includes: string[] = [];
  private readonly inline: RstInline;
  /** The kinds of underline, in the order of their first use, which gives each its heading level. */
  private readonly titleStyles: string[] = [];
  private titleCount = 0;
  private depth = 0;

  constructor(
    lines: Lines,
    private readonly options: RstOptions,
  ) {
    this.inline = new RstInline(lines, options.hasSiteLinks === true);
  }

  convert(lines: Lines): string {
    checkDepth(this.depth++);
    const blocks: string[] = [];
    for (let index = 0; index < lines.length;) {
      const [markdown, end] = lines[index] === '' ? ['', index + 1] : this.readBlock(lines, index);
      blocks.push(markdown);
      index = end;
    }
    this.depth--;
    return joinBlocks(blocks);
  }

  private readBlock(lines: Lines, start: number): Block {
    const line = lines[start] ?? '';
    if (isIndented(line)) {
      const end = findIndentedEnd(lines, start);
      const text = this.convert(dedent(lines.slice(start, end)));
      // People indent lists, code and tables without meaning a quotation.
      return [NEEDS_NO_QUOTE.test(text) ? text : writeQuote(text), end];
    }

    if (/^\.\.(?: |$)/.test(line) || isDefinition(line)) return this.readExplicitMarkup(lines, start);
    const fenceEnd = findFenceEnd(lines, start);
    if (fenceEnd !== undefined)
      return [writeCode(lines.slice(start + 1, fenceEnd - 1), line.slice(3).trim()), fenceEnd];

    const table = readRstTable(lines, start);
    if (table !== undefined) return [this.convertTable(table.rows, table.hasHeader), table.end];
    return (
      this.readTitle(lines, start) ??
      this.readList(lines, start) ??
      this.readFields(lines, start) ??
      this.readParagraph(lines, start)
    );
  }

  private convertTable(rows: readonly (readonly Lines[])[], hasHeader: boolean): string {
    return writeTable(
      rows.map((row) => row.map((cell) => this.convert(dedent(cell)))),
      hasHeader,
    );
  }

  /** Reads a title with an underline and perhaps an overline, or a horizontal rule. */
  private readTitle(lines: Lines, start: number): Block | undefined {
    const [line = '', nextLine = '', thirdLine = ''] = lines.slice(start, start + 3);
    const isRule = SECTION_RULE.test(line);
    if (isRule && line.length > 3 && nextLine === '') return ['***', start + 1];

    const hasOverline = isRule && SECTION_RULE.test(thirdLine) && thirdLine.startsWith(line.charAt(0));
    const [title, underline] = hasOverline ? [nextLine.trim(), thirdLine] : [line, nextLine];
    const isLongEnough = underline.length >= Math.min(title.length, 4) || (underline.length === 3 && title.length <= 6);
    if (title === '' || !SECTION_RULE.test(underline) || !isLongEnough || /^(?:::|```)$/.test(underline))
      return undefined;

    const end = start + (hasOverline ? 3 : 2);
    if (this.depth > 1) return [`**${this.inline.convert(title)}**`, end];

    const style = underline.charAt(0).repeat(hasOverline ? 2 : 1);
    if (!this.titleStyles.includes(style)) this.titleStyles.push(style);
    this.titleCount++;
    return [writeHeading(this.titleStyles.indexOf(style) + 1, this.inline.convert(title)), end];
  }

  private readList(lines: Lines, start: number): Block | undefined {
    const pattern = BULLET.test(lines[start] ?? '') ? BULLET : ENUMERATOR;
    const nextLine = lines[start + 1] ?? '';
    // A sentence can start like an item, as in "A. Smith wrote", but its next line isn't indented.
    if (pattern === ENUMERATOR && /^\S/.test(nextLine) && !ENUMERATOR.test(nextLine)) return undefined;

    let markdown = '';
    let end = start;
    let number = 0;
    for (let index = start; pattern.test(lines[index] ?? ''); index = findLine(lines, end, (line) => line !== '')) {
      const [marker = ''] = pattern.exec(lines[index] ?? '') ?? [];
      const gap = index > end ? '\n\n' : '\n';
      const separator = index === start ? '' : gap;

      const [itemLines, itemEnd] = readAfterMarker(lines, index, marker.length);
      const text = this.convert(itemLines);
      number = Number(/\d+/.exec(marker)?.[0] ?? number + 1);
      // Markdown has no lettered lists, and the text may refer to "option B".
      if (/[a-z]/i.test(marker)) markdown += separator + writeItem('-', `${marker.trim()} ${text}`);
      else markdown += separator + writeItem(pattern === BULLET ? marker.trim().replace('•', '-') : `${number}.`, text);
      end = itemEnd;
    }
    return end === start ? undefined : [markdown, end];
  }

  private readFields(lines: Lines, start: number): Block | undefined {
    const [marker, name = ''] = FIELD.exec(lines[start] ?? '') ?? [];
    if (marker === undefined) return undefined;
    const end = findIndentedEnd(lines, start + 1);
    const valueLines = [(lines[start] ?? '').slice(marker.length), ...dedent(lines.slice(start + 1, end))];
    const value = this.convert(valueLines);
    if (value === '' && /^(?:orphan|nosearch|nocomments)$/.test(name)) return ['', end];
    // Above the first section, fields are the record's properties.
    const label = this.titleCount < 2 && this.depth === 1 ? `**${name}**:` : `${name}:`;
    return [`${label}${STARTS_WITH_BLOCK.test(value) ? '\n' : ' '}${value}`.trimEnd(), end];
  }

  /** Reads a paragraph, with the code block or definition that is indented below it. */
  private readParagraph(lines: Lines, start: number): Block {
    const firstLine = lines[start] ?? '';
    // `>>> ` starts a Python session, and `| ` starts lines whose breaks are kept.
    if (firstLine.startsWith('>>> ') || /^\|(?: |$)/.test(firstLine)) {
      const end = findLine(lines, start, isBlank);
      const blockLines = lines.slice(start, end);
      if (firstLine.startsWith('>')) return [writeCode(blockLines), end];
      // A Markdown table isn't valid here, but its author meant a table.
      if (/^\|[-:| ]{3,}$/.test(blockLines[1] ?? '')) return [this.inline.convert(blockLines.join('\n')), end];
      const unmarkedLines = blockLines.map((line) => line.replace(/^\|? */, line.startsWith('|') ? '\n' : ''));
      return [writeParagraph(this.inline.convert(unmarkedLines.join('\n').trim())), end];
    }

    // Comments and titles that lack a blank line above them are still meant as such.
    const end = findLine(
      lines,
      start + 1,
      (line, index) =>
        line === '' ||
        isIndented(line) ||
        line.startsWith('.. ') ||
        (/^```\w*$/.test(line) && findFenceEnd(lines, index) !== undefined) ||
        TITLE_UNDERLINE.test(lines[index + 1] ?? ''),
    );
    const text = lines.slice(start, end).join('\n');

    const indentedEnd = findIndentedEnd(lines, end);
    if (text.endsWith('::')) {
      const introduction = /(?:^|\s)::$/.test(text) ? text.slice(0, -2).trimEnd() : text.slice(0, -1);
      const code = writeCode(skipBlankLines(dedent(lines.slice(end, indentedEnd))));
      return [joinBlocks([writeParagraph(this.inline.convert(introduction)), code]), indentedEnd];
    }

    const paragraph = writeParagraph(this.inline.convert(text));
    if (!isIndented(lines[end])) return [paragraph, end];
    const definition = this.convert(dedent(lines.slice(end, indentedEnd)));
    const isProperty = /^(?:status|date)$/.test(classifyFieldName(text) ?? '') && !definition.includes('\n');
    return [isProperty ? `${text.replace(/:$/, '')}: ${definition}` : joinBlocks([paragraph, definition]), indentedEnd];
  }

  /** Reads what starts with `..`: a footnote, a directive, a definition or a comment. */
  private readExplicitMarkup(lines: Lines, start: number): Block {
    const line = lines[start] ?? '';
    // An empty comment only separates blocks, so the indented text after it is visible.
    if (line === '..' && isBlank(lines[start + 1])) return ['', start + 1];
    const end = findIndentedEnd(lines, start + 1);
    const readAfter = ({ length }: string): Lines => [line.slice(length), ...dedent(lines.slice(start + 1, end))];

    const [footnoteMarker, label = ''] = FOOTNOTE.exec(line) ?? [];
    if (footnoteMarker !== undefined)
      return [`${this.inline.labelFootnote(label, 'note')} ${this.convert(readAfter(footnoteMarker))}`, end];

    const [marker, name = ''] = DIRECTIVE.exec(line) ?? [];
    if (marker !== undefined && !isDefinition(line))
      return [this.convertDirective(name.toLowerCase(), readAfter(marker)), end];

    if (!isDefinition(line)) this.comments.push(lines.slice(start, end).join('\n'));
    return ['', end];
  }

  private convertDirective(name: string, lines: Lines): string {
    const { argumentLines, options, content } = splitDirective(lines);
    const argument = argumentLines.join('\n').trim();
    const [firstLine = '', ...nextLines] = argumentLines;
    const convertAll = (): string => this.convert([...argumentLines, ...content]);
    const writeTitle = (title = argument): string => (title === '' ? '' : `*${this.inline.convert(title)}*`);

    if (CODE_DIRECTIVE.test(name))
      return joinBlocks([
        writeTitle(options.get('caption') ?? ''),
        writeCode(skipBlankLines([...nextLines, ...content]), firstLine),
      ]);
    if (VERBATIM_DIRECTIVE.test(name))
      return writeCode(skipBlankLines([...argumentLines, ...content]), name.replace('parsed-literal', ''));
    if (ADMONITION.test(name)) return writeAdmonition(name.replace('seealso', 'see also'), convertAll());
    if (VERSION_NOTE.test(name)) return writeAdmonition(name.replace(/^version-?(.*)/, '$1 in version'), convertAll());
    if (name === 'toctree' && this.options.hasSiteLinks === true && !options.has('hidden')) return writeToctree(lines);

    const isForOtherOutput = (name === 'raw' || name === 'only') && !isForHtml(argument);
    if (SETTING_DIRECTIVE.test(name) || isForOtherOutput) {
      this.settings.push(`${name}:: ${lines.join('\n')}`);
      return '';
    }

    if (WRAPPER_DIRECTIVE.test(name)) return this.convert(content);
    switch (name) {
      case 'admonition':
        return writeAdmonition(this.inline.convert(argument), this.convert(content));
      case 'raw':
        return content.join('\n').trim();
      case 'image':
      case 'figure': {
        const image = writeImage(options.get('alt') ?? '', argumentLines.map((line) => line.trim()).join(''));
        const target = options.get('target');
        return joinBlocks([target === undefined ? image : writeLink(image, target), this.convert(content)]);
      }
      case 'include':
      case 'literalinclude':
        this.includes.push(argument);
        return argument.startsWith('<') ? '' : writeLink(argument, argument);
      case 'list-table':
        return joinBlocks([
          writeTitle(),
          this.convertTable(splitItems(content).map(splitItems), Number(options.get('header-rows')) > 0),
        ]);
      case 'csv-table': {
        const [header = '', file, delimiter] = ['header', 'file', 'delim'].map((option) => options.get(option));
        if (file !== undefined) this.includes.push(file);
        const rows = [...parseCsvRows([header]), ...parseCsvRows(content, delimiter?.length === 1 ? delimiter : ',')];
        const cells = rows.map((row) => row.map((cell) => cell.trimEnd().split('\n')));
        const hasHeader = header !== '' || Number(options.get('header-rows')) > 0;
        return joinBlocks([writeTitle(), this.convertTable(cells, hasHeader)]);
      }
      case 'epigraph':
      case 'highlights':
      case 'pull-quote':
        return writeQuote(convertAll());
      case 'table':
      case 'topic':
      case 'sidebar':
      case 'rubric':
        return joinBlocks([writeTitle(), this.convert(content)]);
      default:
        // An extension's directive may keep the record's status in an option.
        return joinBlocks([
          this.convert(argumentLines),
          ...[...options].map(([option, value]) => `${option}: ${this.inline.convert(value)}`),
          this.convert(content),
        ]);
    }
  }
}

const TAB_WIDTH = 8;

const expandTabs = (line: string): string =>
  line.split('\t').reduce((text, part) => text + ' '.repeat(TAB_WIDTH - (text.length % TAB_WIDTH)) + part);

/** @throws HubError if the text exceeds a limit or has an invalid table */
export function convertRst(text: string, options: RstOptions = {}): ConvertedText {
  const lines = text.split('\n').map((line) => expandTabs(line.trimEnd()));
  const converter = new RstConverter(lines, options);
  const markdown = converter.convert(lines);
  const skippedTexts = [
    ...toSkippedText('comments', converter.comments),
    ...toSkippedText('settings for other tools', converter.settings),
    ...toSkippedText('the text of included files', converter.includes, false),
  ];
  return { markdown, skippedTexts };
}
