/** Splits Markdown into plain sentences, each with the headings that it stands under. No I/O. */

import { getLineNumberAt, type ItemBlock, type MarkdownBlock, scanBlocks } from '../base/blocks';
import { removeFenceLines, splitFence } from '../base/code-fence';
import { toLetters } from '../guides/line-map';
import { buildLabelPattern } from '../text/labels';
import { splitSentences } from '../text/plain';
import {
  createShortcutRemover,
  decodeEntities,
  isDiagram,
  removeNoteMarkers,
  splitHtml,
  toReadableLine,
} from './readable-text';

export interface Sentence {
  /** A list item, a table row and a line of code count as sentences too. */
  readonly text: string;
  /** Outermost first. The sentences of one section share the same array. */
  readonly headings: readonly string[];
  /** Whether the innermost of them is only a bold label. */
  readonly isInField: boolean;
  /** For a list item, the sentences that introduce it, such as "We rejected:". */
  readonly leadIns: readonly Sentence[];
  /** For a table's row, its first row. */
  readonly header?: Sentence | undefined;
  readonly isCode: boolean;
  readonly block: MarkdownBlock;
  /** False if it continues a paragraph. */
  readonly startsLine: boolean;
  /** In columns. */
  readonly indent: number;
  /** Such as `- ` or `2. `, for the first sentence of a list item. */
  readonly marker: string;
}

/** A bold label or line is a heading below all real ones. */
const LABEL_LEVEL = 7;
/** A heading is weighed with each of its sentences, and a whole paragraph above `---` is one too. */
const MAX_HEADING_LENGTH = 400;
const LIST_INDENT = 2;
const MAX_INDENT = 24;
const LABEL = new RegExp(
  String.raw`^(?:${buildLabelPattern('([^*\\n]{1,120}?)')}|\*\*([^*\n]{1,120})\*\*[ \t]*(?=\n|$))`,
);

const RELATION = String.raw`\b(?:super[sc]ede|replace|amend|extend|deprecate|obsolete|clarifie|revert)(?:s|e?d by)\b`;
const ENDS_WITH_RELATION = new RegExp(`${RELATION}:?$`, 'i');
const endsWithRelation = (sentence?: Sentence): boolean => ENDS_WITH_RELATION.test(sentence?.text ?? '');
/** Matches the text of a link, and the records after a word such as "Supersedes", whose numbers end with a period. */
const NAME = new RegExp(String.raw`\[[^[\]]{1,300}\]|${RELATION}[^.\n[]{1,12}\d\. .{1,300}`, 'gi');

/** Never splits within a record's name. Its second half would lack the words that say how the record relates. */
function splitProse(markdown: string): readonly string[] {
  const joined = markdown.replaceAll(NAME, (name) => name.replaceAll(/[.!?]/g, '$&\0'));
  return splitSentences(toReadableLine(joined)).map((sentence) => sentence.replaceAll('\0', ''));
}

const isTableRule = (line: string): boolean => line.includes('|') && /^[\s|:-]+$/.test(line);

/** A cell may have an escaped `|`. */
const toTableRow = (line: string): string =>
  line
    .trim()
    .replaceAll(/^\||(?<!\\)\|$/g, '')
    .split(/(?<!\\)\|/)
    .map((cell) => toReadableLine(cell.replaceAll('\\|', '|')))
    .join(' | ');

const hasWords = (text: string): boolean => /[^\s|:{}[\](),-]/.test(text);

const expandTabs = (text: string): string => text.replaceAll('\t', '    ');

const getColumn = (text: string, offset: number): number =>
  expandTabs(text.slice(text.lastIndexOf('\n', offset - 1) + 1, offset)).length;

/** Lists the lines of a code block that aren't blank, without the indentation and the quote marks around the block. */
function splitCode(markdown: string, { depth }: MarkdownBlock, isFenced: boolean, column = 0): string[] {
  // The block starts at a column of its first line, but later lines still have their indentation.
  const [first = '', ...otherLines] = expandTabs(markdown).split('\n');
  const getIndent = (line: string): number =>
    /^[ >]*$/.test(line) ? column : line.search(depth > 0 ? /[^ >]|$/ : /\S/);
  const margin = otherLines.reduce((least, line) => Math.min(least, getIndent(line)), column);
  const text = [first, ...otherLines.map((line) => line.slice(margin))].join('\n');
  const code = isFenced ? removeFenceLines(text) : text;
  if (isDiagram(splitFence(first)?.info ?? '', code)) return [];
  return code.split('\n').flatMap((line) => line.trimEnd() || []);
}

class SentenceReader {
  readonly sentences: Sentence[] = [];
  private sections: readonly { readonly level: number; readonly name: string }[] = [];
  private headings: readonly string[] = [];
  /** The sentence that introduces the list below each depth. */
  private leadIns: (Sentence | undefined)[] = [];
  /** The marker of a list item whose text comes next. */
  private marker = '';
  /** The number of the last item in the open list at each depth. */
  private itemNumbers: (number | undefined)[] = [];

  constructor(
    private readonly areLabelsHeadings: boolean,
    private readonly removeShortcuts: (markdown: string) => string,
  ) {}

  read(block: MarkdownBlock, markdown: string): void {
    const text = markdown.slice(block.start, block.end);
    if (block.kind !== 'item') this.itemNumbers = this.itemNumbers.slice(0, block.depth);
    if (block.kind === 'heading') this.startSection(block.level, markdown.slice(block.textStart, block.textEnd));
    else if (block.kind === 'item') this.startItem(block, text);
    else if (block.kind === 'code')
      this.add(splitCode(text, block, block.isFenced, getColumn(markdown, block.start)), block, block.depth, 'code');
    else if (block.kind === 'html' && !block.isComment) this.readHtml(text, block);
    else if (block.kind === 'paragraph')
      for (const part of text.split(/\n(?=\*\*)/)) this.readParagraph(part, block, block.depth);
  }

  /** Markdown numbers a list itself, so every item may be written as `1.`. */
  private startItem({ depth, isOrdered }: ItemBlock, text: string): void {
    const number = isOrdered ? (this.itemNumbers[depth] ?? Number.parseInt(text, 10) - 1) + 1 : undefined;
    this.itemNumbers = this.itemNumbers.slice(0, depth);
    this.itemNumbers[depth] = number;
    this.marker = number === undefined ? '- ' : `${number}. `;
  }

  private readHtml(html: string, block: MarkdownBlock): void {
    if (!/^<pre(?:>| (?![^<>]*mermaid))/i.test(html))
      for (const part of splitHtml(html)) this.readParagraph(part, block, 1);
    else
      this.add(splitCode(decodeEntities(html.replaceAll(/<[^<>]*>/g, '')), block, false), block, block.depth, 'code');
  }

  private readParagraph(markdown: string, block: MarkdownBlock, depth: number): void {
    const [label = '', fieldName, name = fieldName] =
      (depth === 0 && this.areLabelsHeadings ? LABEL.exec(markdown) : null) ?? [];
    // A label such as "Pros:" stays under a bold line such as "Option 2".
    if (name !== undefined) this.startSection(LABEL_LEVEL + Number(fieldName !== undefined), name);
    const unquoted = markdown.slice(label.length).replaceAll(/^[ \t]*>[ >]*|^\[[^\][\n]+\]: .*/gm, '');
    const text = this.removeShortcuts(removeNoteMarkers(unquoted.trim()));
    const rows = text.split('\n');
    const added =
      text.startsWith('|') || rows.some(isTableRule)
        ? this.add(rows.map(toTableRow).filter(hasWords), block, depth, rows.some(isTableRule) ? 'table' : 'rows')
        : this.add(splitProse(text).filter(hasWords), block, depth, 'prose');
    const last = added.at(-1);
    this.leadIns = this.leadIns.slice(0, depth);
    this.leadIns[depth] =
      depth > 0 ? added[0] : last?.text.endsWith(':') === true || endsWithRelation(last) ? last : undefined;
  }

  private startSection(level: number, heading: string): void {
    const name = toReadableLine(heading.slice(0, MAX_HEADING_LENGTH)).replace(/:$/, '');
    this.sections = [...this.sections.filter((section) => section.level < level), { level, name }];
    this.headings = this.sections.map((section) => section.name);
    this.leadIns = [];
    this.marker = '';
  }

  /** @param form `rows` for a table without a header */
  private add(
    texts: readonly string[],
    block: MarkdownBlock,
    depth: number,
    form: 'prose' | 'code' | 'table' | 'rows',
  ): Sentence[] {
    const leadInCount = depth === 0 && endsWithRelation(this.leadIns[0]) ? 1 : depth;
    const leadIns = this.leadIns.slice(0, leadInCount).filter((sentence) => sentence !== undefined);
    const margin = LIST_INDENT * Math.max(0, block.depth - Number(this.marker !== ''));
    const added: Sentence[] = [];
    for (const text of texts) {
      const sentence = {
        text: text.trim(),
        headings: this.headings,
        isInField: (this.sections.at(-1)?.level ?? 0) >= LABEL_LEVEL,
        leadIns,
        header: form === 'table' ? added[0] : undefined,
        isCode: form === 'code',
        block,
        startsLine: form !== 'prose' || added.length === 0,
        indent: Math.min(margin + (form === 'code' ? text.search(/\S/) : 0), MAX_INDENT),
        marker: added.length === 0 ? this.marker : '',
      };
      added.push(sentence);
      this.sentences.push(sentence);
    }
    this.marker = '';
    return added;
  }
}

/** Returns the line of the document on which a sentence starts. */
export function findLine(document: string, { text, block }: Sentence): number {
  const lines = document.slice(block.start, block.end).split('\n').map(toReadableLine).map(toLetters);
  let offset = lines.join('').indexOf(toLetters(text));
  const index = lines.findIndex(({ length }) => (offset -= length) < 0);
  return getLineNumberAt(document, block.start) + Math.max(0, index);
}

/** @param areLabelsHeadings whether a bold label starts a section, as it does in an entry */
export function readSentences(
  markdown: string,
  blocks: readonly MarkdownBlock[] = scanBlocks(markdown),
  areLabelsHeadings = true,
): readonly Sentence[] {
  const reader = new SentenceReader(areLabelsHeadings, createShortcutRemover(markdown));
  for (const block of blocks) reader.read(block, markdown);
  return reader.sentences;
}
