/** Splits Markdown into plain sentences, each with the headings that it stands under. No I/O. */
import { type MarkdownBlock, scanBlocks } from '../base/blocks';
import { removeFenceLines } from '../base/code-fence';
import { stripInlineMarkup } from './plain-text';
import { splitSentences } from '../records/plain-text';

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
const LABEL = /^\*\*([^*\n]{1,120}?)(?::\*\*|\*\*:|\*\*[ \t]*(?=\n|$))/;

const toLine = (markdown: string): string => stripInlineMarkup(markdown.replaceAll(/\s+/g, ' ')).trim();

const isTableRule = (line: string): boolean => line.includes('|') && /^[\s|:-]+$/.test(line);

function splitParagraph(markdown: string): readonly string[] {
  const text = markdown.replaceAll(/^[ \t]*>[ >]*|^\[[^\][\n]+\]: .*/gm, '');
  const rows = text.split('\n');
  if (!text.startsWith('|') && !rows.some(isTableRule)) return splitSentences(toLine(text));
  return rows.map((row) => row.split('|').map(toLine).filter(Boolean).join(' | '));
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
    const [label = '', name] = (depth === 0 ? LABEL.exec(text) : null) ?? [];
    // A label such as "Pros:" stays under a bold line such as "Option 2".
    if (name !== undefined) this.startSection(LABEL_LEVEL + Number(/:\**$/.test(label)), name);
    const added = this.add(splitParagraph(text.slice(label.length).trim()), block, depth);
    const last = added.at(-1);
    this.leadIns = this.leadIns.slice(0, depth);
    this.leadIns[depth] = depth > 0 ? added[0] : last?.text.endsWith(':') === true ? last : undefined;
  }

  private startSection(level: number, heading: string): void {
    const name = toLine(heading.slice(0, MAX_HEADING_LENGTH)).replace(/:$/, '');
    this.sections = [...this.sections.filter((section) => section.level < level), { level, name }];
    this.headings = this.sections.map((section) => section.name);
    this.leadIns = [];
  }

  private add(texts: readonly string[], block: MarkdownBlock, depth: number): Sentence[] {
    const leadIns = this.leadIns.slice(0, depth).filter((sentence) => sentence !== undefined);
    const added = texts
      .filter((text) => /[^\s|:{}[\](),-]/.test(text))
      .map((text) => ({ text: text.trim(), headings: this.headings, leadIns, isCode: block.kind === 'code', block }));
    for (const sentence of added) this.sentences.push(sentence);
    return added;
  }
}

export function readSentences(
  markdown: string,
  blocks: readonly MarkdownBlock[] = scanBlocks(markdown),
): readonly Sentence[] {
  const reader = new SentenceReader();
  for (const block of blocks) reader.read(block, markdown);
  return reader.sentences;
}
