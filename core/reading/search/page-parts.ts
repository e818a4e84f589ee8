/**
 * Finds the part of a page that matches a search best. Lexing is slow, so the page is first split into parts, which are
 * only skimmed. Just the best part is then lexed into exact sentences.
 */

import { createLineCounter, getLineNumberAt, type HeadingBlock, type MarkdownBlock } from '../../base/blocks';
import { splitFence } from '../../base/code-fence';
import { isTableRule } from '../../base/table-row';
import { toLetters } from '../../documents/guides/line-map';
import { splitSentences } from '../../model/fields/plain';
import { dedent } from '../lexer/base/body';
import { scanPage } from '../lexer/lex-page';
import { createHeadingTest, isDiagram, isNavigation, listHeadingLines, skimText } from './landmarks';
import { PHRASE_WEIGHT, weighTerms } from './passage';
import type { Match } from './rank';
import { readSentences, type Sentence } from './sentences';
import { GAP } from './table-rows';

/** A section without its subsections, or a piece of a long one. */
interface Part {
  /** The headings above it, outermost first and ending with its own. */
  readonly headings: readonly HeadingBlock[];
  readonly blocks: Piece[];
}

/** A block, or a piece of a long one. A later piece of a code block has that block's fence as its `openingLine`. */
type Piece = MarkdownBlock & { readonly openingLine?: string | undefined };

export interface PartSearch {
  readonly match: Match;
  readonly isGuide: boolean;
  /** About how many characters the passage shows. A shorter section may only introduce its subsections. */
  readonly room: number;
  readonly isWanted?: (sentence: Sentence) => boolean;
  /** Whether a passage can start with a sentence if none matches. */
  readonly isOpening: ((sentence: Sentence) => boolean) | undefined;
  readonly findBest: (sentences: readonly Sentence[], startsPage: boolean) => readonly Sentence[] | undefined;
}

export interface ReadPart {
  readonly sentences: readonly Sentence[];
  /** Empty if none matches. */
  readonly matching: readonly Sentence[];
  /** Returns the line of the document on which one of the sentences starts. */
  readonly findLine: (sentence: Sentence) => number;
}

/** Only the most promising parts are split into sentences. */
const MAX_SKIMMED_PARTS = 4;
const MAX_OPENING_PARTS = 10;
const MAX_PART_LENGTH = 8 * 1024;
const MAX_HEADING_LENGTH = 400;
/** How many letters from a sentence's start or end are looked up if its source doesn't have the whole sentence. */
const EDGE_LENGTH = 20;

const isTable = (text: string): boolean => isTableRule(text.slice(0, MAX_PART_LENGTH).split('\n', 2)[1]);

/** Cuts a long paragraph or code block into pieces, at line ends if it has any. */
function splitBlock(document: string, block: MarkdownBlock): Piece[] {
  const isDivisible = block.kind !== 'heading' && block.kind !== 'item' && block.end - block.start > MAX_PART_LENGTH;
  if (!isDivisible || isTable(document.slice(block.start, block.end))) return [block];
  const isFenced = block.kind === 'code' && block.isFenced;
  const fence = isFenced
    ? (splitFence(document.slice(block.start, block.start + MAX_HEADING_LENGTH))?.fence ?? '~~~')
    : undefined;
  const pieces: Piece[] = [];
  for (let { start } = block; start < block.end;) {
    const text = document.slice(start, Math.min(start + MAX_PART_LENGTH, block.end));
    const lastLineEnd = text.length === MAX_PART_LENGTH ? text.lastIndexOf('\n') + 1 : 0;
    const length = lastLineEnd === 0 ? text.length : lastLineEnd;
    pieces.push({ ...block, start, end: start + length, openingLine: pieces.length === 0 ? undefined : fence });
    start += length;
  }
  return pieces;
}

function splitParts(document: string): Part[] {
  const parts: Part[] = [];
  let headings: readonly HeadingBlock[] = [];
  let open: Part | undefined;
  for (const block of scanPage(document).flatMap((whole) => splitBlock(document, whole))) {
    if (block.kind === 'heading') {
      headings = [...headings.filter(({ level }) => level < block.level), block];
      open = undefined;
      continue;
    }

    const start = open?.blocks[0]?.start ?? 0;
    const isFull = block.start - start >= MAX_PART_LENGTH / 2 && block.end - start > MAX_PART_LENGTH;
    if (open === undefined || isFull || block.openingLine !== undefined) {
      open = { headings, blocks: [] };
      parts.push(open);
    }
    open.blocks.push(block);
  }
  return parts;
}

/** Keeps the header of a long table, and the rows that have a word of the query. */
function condenseTable(table: string, { findTerms }: Match): string {
  const [header = '', rule = '', ...rows] = table.split('\n');
  const lines = [header, rule];
  const counts = new Map<string, number>();
  const gap = `| ${GAP} |`;
  // Each term gets about as many rows as fill a quarter of a part.
  const maxCount = Math.ceil(MAX_PART_LENGTH / 4 / (table.length / rows.length));
  for (const [index, row] of rows.entries()) {
    const terms = [...new Set(findTerms(row))];
    for (const term of terms) counts.set(term, (counts.get(term) ?? 0) + 1);
    if (index === 0 || terms.some((term) => (counts.get(term) ?? 0) <= maxCount)) lines.push(row);
    else if (lines.at(-1) !== gap) lines.push(gap);
  }
  return lines.join('\n');
}

class PartReader {
  readonly parts: readonly Part[];

  constructor(
    private readonly document: string,
    private readonly search: PartSearch,
  ) {
    this.parts = splitParts(document);
  }

  /** Lists the first part and the most promising ones, with their rough sentences. */
  skim(): Map<Sentence, Part> {
    const { parts, search } = this;
    const { findTerms, phrases } = search.match;
    const weigh = weighTerms(search.match);

    const termsByHeading = new Map<HeadingBlock, readonly string[]>();
    const getHeadingTerms = (heading: HeadingBlock): readonly string[] => {
      const terms = termsByHeading.get(heading) ?? [...new Set(findTerms(this.getHeading(heading)))];
      termsByHeading.set(heading, terms);
      return terms;
    };

    const weights = new Map<Part, number>();
    for (const part of parts) {
      const headingTerms = part.headings.flatMap(getHeadingTerms);
      const text = this.listTexts(part)
        .map(([, blockText]) => blockText)
        .join('\n');
      const phraseCount = phrases.filter((phrase) => phrase.test(text)).length;
      const textTerms = findTerms(text);
      // Every part inherits the words of the page's title, so those that have such a word themselves must stand out.
      const ownWeight = weigh(part.headings.slice(-1).flatMap(getHeadingTerms)) / 4 + weigh(textTerms) / 8;
      const termWeight = weigh([...headingTerms, ...textTerms]) + weigh(headingTerms) + ownWeight;
      weights.set(part, termWeight + PHRASE_WEIGHT * phraseCount);
    }

    // The sections of a record differ too much in what they are worth to choose among them by words alone.
    const count = search.isGuide ? MAX_SKIMMED_PARTS : parts.length;
    const best = parts.toSorted((a, b) => (weights.get(b) ?? 0) - (weights.get(a) ?? 0)).slice(0, count);
    const skimmed = parts.filter((part, index) => index === 0 || (best.includes(part) && weights.get(part) !== 0));
    return new Map(skimmed.flatMap((part) => this.skimPart(part).map((sentence) => [sentence, part] as const)));
  }

  /** Lexes a part, and the next one if the part may only introduce it. */
  read(part: Part): ReadPart {
    const { document, parts, search } = this;
    const { isGuide, isWanted = () => true } = search;
    const [start, end] = this.getRange(part);
    const next = parts[parts.indexOf(part) + 1];
    const continues = next !== undefined && part.headings.every((heading, level) => next.headings[level] === heading);

    const blocks = [...this.printPart(part, 0)];
    if (continues && end - start < search.room) blocks.push(...this.printPart(next, part.headings.length));
    const sentences = readSentences(blocks.join('\n\n'), { isGuide, context: document }).filter(isWanted);

    return {
      sentences,
      matching: search.findBest(sentences, part === parts[0]) ?? [],
      findLine: (sentence) => {
        const source = document.slice(start, continues ? this.getRange(next)[1] : end);
        return getLineNumberAt(document, start) + countLinesAbove(source, sentences, sentence);
      },
    };
  }

  /** Reads the start of the section below a heading. Without a sentence there, the heading is all there is to show. */
  readSection(heading: HeadingBlock): ReadPart {
    for (const part of this.parts.filter(({ headings }) => headings.includes(heading)).slice(0, MAX_OPENING_PARTS)) {
      const read = this.read(part);
      if (read.sentences.length > 0) return { ...read, matching: read.sentences.slice(0, 1) };
    }
    const sentences = readSentences(this.getHeading(heading), { context: this.document });
    return { sentences, matching: sentences, findLine: () => getLineNumberAt(this.document, heading.start) };
  }

  getHeading({ textStart, textEnd }: HeadingBlock): string {
    return this.document.slice(textStart, Math.min(textEnd, textStart + MAX_HEADING_LENGTH)).replaceAll('\n', ' ');
  }

  /** Returns a part's offsets in the document, including the indentation or quote marks of its first line. */
  private getRange({ blocks }: Part): readonly [start: number, end: number] {
    const start = blocks[0]?.start ?? 0;
    const lineStart = this.document.lastIndexOf('\n', start - 1) + 1;
    const isIndentation = /^[\s>]*$/.test(this.document.slice(lineStart, start));
    const last = blocks.at(-1);
    return [
      isIndentation && lineStart <= start ? lineStart : start,
      last?.kind === 'item' ? last.start : (last?.end ?? start),
    ];
  }

  /**
   * Returns a part as Markdown that can be lexed by itself: its headings, and then its text.
   * @param firstHeading how many of its outer headings to leave out, because they were printed already
   */
  private printPart(part: Part, firstHeading: number): string[] {
    const [first] = part.blocks;
    let text = this.document.slice(...this.getRange(part));
    for (const [{ kind }, table] of this.listTexts(part))
      if (kind === 'paragraph' && table.length > MAX_PART_LENGTH)
        text = text.replace(table, () => condenseTable(table, this.search.match));
    if (first?.openingLine !== undefined) text = `${first.openingLine}\n${dedent(text)}`;
    else if (first !== undefined && first.depth > 0) text = removeMargin(text);
    const headings = part.headings.slice(firstHeading);
    return [...headings.map((heading) => `${'#'.repeat(heading.level)} ${this.getHeading(heading)}`), text];
  }

  private listTexts({ blocks }: Part): (readonly [Piece, string])[] {
    const texts: (readonly [Piece, string])[] = [];
    for (const block of blocks) {
      const text = this.document.slice(block.start, block.end);
      const isSkipped = block.kind === 'item' || (this.search.isGuide && isNavigation(text));
      if (!isSkipped) texts.push([block, text]);
    }
    return texts;
  }

  /** Splits a part roughly into sentences, without lexing it. Code and tables are split into lines. */
  private skimPart(part: Part): Sentence[] {
    const headings = part.headings.map((heading) => skimText(this.getHeading(heading)).trim());
    const sentences: Sentence[] = [];
    for (const [block, source] of this.listTexts(part)) {
      const info = splitFence(source)?.info;
      // A site may indent or fence the text of a note.
      const isCode = block.kind === 'code' && info?.startsWith('{') !== true;
      if (isCode && isDiagram(info ?? '', source.slice(source.indexOf('\n') + 1))) continue;

      const prose = isCode ? '' : skimText(source);
      const texts =
        isCode || isTable(source) ? (prose || source).split('\n') : splitSentences(prose.replaceAll(/\s+/g, ' '));
      const layout = {
        headings,
        isInField: false,
        leadIns: [],
        isCode,
        block,
        startsLine: true,
        indent: 0,
        marker: '',
      };
      for (const text of texts) sentences.push({ ...layout, text: text.trim().replaceAll(/ {2,}/g, ' ') });
    }
    return sentences.filter(this.search.isWanted ?? (() => true));
  }
}

/** Removes the first line's indentation from all lines. A part inside a list would otherwise be read as code. */
function removeMargin(text: string): string {
  const margin = text.search(/\S/);
  return text.replaceAll(/^ +/gm, (indent) => indent.slice(margin));
}

/** Finds a sentence's line in the source. Tokens have no positions, so the sentences are looked up by their letters. */
function countLinesAbove(source: string, sentences: readonly Sentence[], sentence: Sentence): number {
  const lines = source.split('\n').map((line) => toLetters(skimText(line)));
  const letters = lines.join('');

  let offset = 0;
  let end = 0;
  for (const { text } of sentences.slice(0, sentences.indexOf(sentence) + 1)) {
    const sentenceLetters = toLetters(text);
    const searchTexts = [sentenceLetters, sentenceLetters.slice(0, EDGE_LENGTH), sentenceLetters.slice(-EDGE_LENGTH)];
    const found = searchTexts.find((candidate) => letters.includes(candidate, end));
    if (found === undefined) continue;
    offset = letters.indexOf(found, end);
    end = offset + found.length;
  }

  let lineEnd = 0;
  for (const [index, line] of lines.entries()) {
    lineEnd += line.length;
    if (offset < lineEnd) return index;
  }
  return 0;
}

/**
 * Reads the part that matches best, or else the first one that has a sentence to open a passage with.
 * @returns undefined if there is neither
 */
export function readBestPart(document: string, search: PartSearch): ReadPart | undefined {
  const reader = new PartReader(document, search);
  const skimmed = reader.parts.length > 1 ? reader.skim() : new Map<Sentence, Part>();
  for (let attempt = 0; attempt < MAX_SKIMMED_PARTS; attempt++) {
    const [first] = search.findBest([...skimmed.keys()], true) ?? [];
    const part = first && skimmed.get(first);
    if (part === undefined) break;
    const read = reader.read(part);
    if (read.matching.length > 0) return read;
    // The words were only in markup.
    for (const [sentence, owner] of skimmed) if (owner === part) skimmed.delete(sentence);
  }

  // No skimmed part matches, so fall back to the start of the page.
  if (reader.parts.length > 1 && search.isOpening === undefined) return undefined;
  for (const part of reader.parts.slice(0, MAX_OPENING_PARTS)) {
    const read = reader.read(part);
    if (read.matching.length > 0 || read.sentences.some((sentence) => search.isOpening?.(sentence))) return read;
  }
  return undefined;
}

/** Reads the first section whose heading is the query, if there is one. */
export function readNamedSection(document: string, search: PartSearch): ReadPart | undefined {
  const isQuery = createHeadingTest(search.match.queryText);
  // Skimming spares most pages the exact scan.
  if (!listHeadingLines(document).some(isQuery)) return undefined;
  const reader = new PartReader(document, search);
  const headings = new Set(reader.parts.flatMap((part) => part.headings));
  const heading = [...headings].find((candidate) => isQuery(reader.getHeading(candidate)));
  return heading && reader.readSection(heading);
}

/** Reads the first part that starts on or below a line of the document, whatever words it has. */
export function readPartAt(document: string, line: number, search: PartSearch): ReadPart | undefined {
  const reader = new PartReader(document, search);
  const countLines = createLineCounter(document);
  const part = reader.parts.find(({ blocks }) => countLines(blocks[0]?.start ?? 0) >= line);
  return part && reader.read(part);
}
