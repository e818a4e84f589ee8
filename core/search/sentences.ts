/** Splits Markdown into plain sentences, each with the headings that it stands under. No I/O. */
import { getLineNumberAt, type MarkdownBlock, scanBlocks } from '../base/blocks';
import { removeFenceLines } from '../base/code-fence';
import { toLetters } from '../guides/line-map';
import { splitSentences, toPlainLine } from '../text/plain';
import { buildLabelPattern } from '../text/labels';

export interface Sentence {
  /** A list item, a table row and a line of code count as sentences too. */
  readonly text: string;
  /** Outermost first. The sentences of one section share the same array. */
  readonly headings: readonly string[];
  /** For a list item, the sentences that introduce it, such as "We rejected:". */
  readonly leadIns: readonly Sentence[];
  readonly isCode: boolean;
  readonly block: MarkdownBlock;
}

/** A bold label or line is a heading below all real ones. */
const LABEL_LEVEL = 7;
/** A heading is weighed with each of its sentences, and a whole paragraph above `---` is one too. */
const MAX_HEADING_LENGTH = 400;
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
  return splitSentences(toPlainLine(joined)).map((sentence) => sentence.replaceAll('\0', ''));
}

const isTableRule = (line: string): boolean => line.includes('|') && /^[\s|:-]+$/.test(line);

function splitParagraph(markdown: string): readonly string[] {
  const text = markdown.replaceAll(/^[ \t]*>[ >]*|^\[[^\][\n]+\]: .*/gm, '');
  const rows = text.split('\n');
  if (!text.startsWith('|') && !rows.some(isTableRule)) return splitProse(text);
  return rows.map((row) => row.split('|').map(toPlainLine).filter(Boolean).join(' | '));
}

class SentenceReader {
  readonly sentences: Sentence[] = [];
  private sections: readonly { readonly level: number; readonly name: string }[] = [];
  private headings: readonly string[] = [];
  /** The sentence that introduces the list below each depth. */
  private leadIns: (Sentence | undefined)[] = [];

  read(block: MarkdownBlock, markdown: string): void {
    const text = markdown.slice(block.start, block.end);
    if (block.kind === 'heading') this.startSection(block.level, markdown.slice(block.textStart, block.textEnd));
    else if (block.kind === 'code') this.add(removeFenceLines(text).split('\n'), block, block.depth);
    else if (block.kind === 'html' && !block.isComment) this.readParagraph(text.replaceAll(/<[^<>]*>/g, ' '), block, 1);
    else if (block.kind === 'paragraph')
      for (const part of text.split(/\n(?=\*\*)/)) this.readParagraph(part, block, block.depth);
  }

  private readParagraph(text: string, block: MarkdownBlock, depth: number): void {
    const [label = '', fieldName, name = fieldName] = (depth === 0 ? LABEL.exec(text) : null) ?? [];
    // A label such as "Pros:" stays under a bold line such as "Option 2".
    if (name !== undefined) this.startSection(LABEL_LEVEL + Number(fieldName !== undefined), name);
    const added = this.add(splitParagraph(text.slice(label.length).trim()), block, depth);
    const last = added.at(-1);
    this.leadIns = this.leadIns.slice(0, depth);
    this.leadIns[depth] =
      depth > 0 ? added[0] : last?.text.endsWith(':') === true || endsWithRelation(last) ? last : undefined;
  }

  private startSection(level: number, heading: string): void {
    const name = toPlainLine(heading.slice(0, MAX_HEADING_LENGTH)).replace(/:$/, '');
    this.sections = [...this.sections.filter((section) => section.level < level), { level, name }];
    this.headings = this.sections.map((section) => section.name);
    this.leadIns = [];
  }

  private add(texts: readonly string[], block: MarkdownBlock, depth: number): Sentence[] {
    const leadInCount = depth === 0 && endsWithRelation(this.leadIns[0]) ? 1 : depth;
    const leadIns = this.leadIns.slice(0, leadInCount).filter((sentence) => sentence !== undefined);
    const added = texts
      .filter((text) => /[^\s|:{}[\](),-]/.test(text))
      .map((text) => ({ text: text.trim(), headings: this.headings, leadIns, isCode: block.kind === 'code', block }));
    for (const sentence of added) this.sentences.push(sentence);
    return added;
  }
}

/** Returns the line of the document on which a sentence starts. */
export function findLine(document: string, { text, block }: Sentence): number {
  const lines = document.slice(block.start, block.end).split('\n').map(toPlainLine).map(toLetters);
  let offset = lines.join('').indexOf(toLetters(text));
  const index = lines.findIndex(({ length }) => (offset -= length) < 0);
  return getLineNumberAt(document, block.start) + Math.max(0, index);
}

export function readSentences(
  markdown: string,
  blocks: readonly MarkdownBlock[] = scanBlocks(markdown),
): readonly Sentence[] {
  const reader = new SentenceReader();
  for (const block of blocks) reader.read(block, markdown);
  return reader.sentences;
}
