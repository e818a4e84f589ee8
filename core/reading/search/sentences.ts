/** Splits Markdown into plain sentences, each with the headings above it. */

import type { Token, Tokens } from 'marked';
import { splitTableRow } from '../../base/table-row';
import { MAX_MARKDOWN_DEPTH } from '../../model/entry/untrusted-markdown';
import { buildLabelPattern } from '../../model/fields/labels';
import { splitSentences } from '../../model/fields/plain';
import { type AnyToken, type NoteToken, toText } from '../lexer/base/tokens';
import { lexLine, lexPage } from '../lexer/lex-page';
import { toPlainBlocks } from '../lexer/plain-blocks';
import { toReadableLine } from '../lexer/shown-text';
import { isDiagram, isNavigation } from './landmarks';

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
  /** The same for the sentences of one paragraph, table or code block. */
  readonly block: object;
  /** False if it continues a paragraph. */
  readonly startsLine: boolean;
  /** In columns. */
  readonly indent: number;
  /** Such as `- ` or `2. `, for the first sentence of a list item. */
  readonly marker: string;
}

export interface ReadingOptions {
  /** In a guide, a bold label starts no section, and a table of contents is left out. */
  readonly isGuide?: boolean;
  /** The whole page, which may define the text's links. */
  readonly context?: string;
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

const FENCE = /^[ \t]*(?:```[^`]*|~~~.*)$/;
/** Captures consecutive rows of a table, or a fenced block, which ends with the text if it isn't closed. */
const STRAY_BLOCK =
  /((?:^[ \t]*\|[^|\n]*\|.*\n?)+|^[ \t]*(?:```[^`\n]*|~~~.*)\n[^]*?(?:^[ \t]*(?:```+|~~~+)$|(?![^])))/m;

const RELATION = String.raw`\b(?:super[sc]ede|replace|amend|extend|deprecate|obsolete|clarifie|revert)(?:s|e?d by)\b`;
const ENDS_WITH_RELATION = new RegExp(`${RELATION}:?$`, 'i');
const endsWithRelation = (sentence?: Sentence): boolean => ENDS_WITH_RELATION.test(sentence?.text ?? '');
/** Matches a name in brackets, and the records after a word such as "Supersedes", whose numbers end with a period. */
const NAME = new RegExp(String.raw`\[[^[\]]{1,300}\]|${RELATION}[^.\n[]{1,12}\d\. .{1,300}`, 'gi');

/** Puts a NUL after each stop in a name, so that no sentence ends there. `splitProse` removes it again. */
const joinName = (name: string): string => name.replaceAll(/[.!?](?= )/g, '$&\0');

/** Splits prose into sentences, but never within a link or a name such as "Supersedes 12. Use a queue". */
function splitProse(tokens: readonly Token[]): readonly string[] {
  const joined = tokens.map((token): Token => {
    if (token.type !== 'link' || !/[.!?] /.test(token.raw)) return token;
    return { type: 'codespan', raw: token.raw, text: joinName(toReadableLine([token])) };
  });
  const line = toReadableLine(joined).replaceAll(NAME, joinName);
  return splitSentences(line).map((sentence) => sentence.replaceAll('\0', ''));
}

/** Splits a paragraph before each line that starts with a bold label. */
function splitAtLabels(tokens: readonly Token[]): Token[][] {
  const parts: Token[][] = [];
  for (const [index, token] of tokens.entries()) {
    const startsLine = tokens[index - 1]?.raw.endsWith('\n') === true;
    if (index === 0 || (startsLine && LABEL.test(token.raw + (tokens[index + 1]?.raw ?? '')))) parts.push([]);
    parts.at(-1)?.push(token);
  }
  return parts;
}

export const CELL_SEPARATOR = ' · ';

/** An empty cell gets a dash if others follow, so that those stay under their headers. */
function joinCells(cells: readonly (readonly Token[])[]): string {
  const texts = cells.map((cell) => toReadableLine(cell).trim());
  const filled = texts.slice(0, texts.findLastIndex((text) => text !== '') + 1);
  return filled.map((text) => text || '-').join(CELL_SEPARATOR);
}

const hasWords = (text: string): boolean => /[^\s|·:{}[\](),\\-]/.test(text);

const splitCode = (code: string): string[] =>
  code
    .replaceAll('\t', '    ')
    .split('\n')
    .map((line) => line.trimEnd())
    .filter((line) => line !== '');

const dropFences = (lines: readonly string[]): string[] => lines.filter((line) => !FENCE.test(line));

/** Makes a title introduce the text that follows it. */
export const toLabel = (title: string): string => (/[?!]$/.test(title) ? title : `${title.replace(/[.:]$/, '')}:`);

class SentenceReader {
  readonly sentences: Sentence[] = [];
  private sections: readonly { readonly level: number; readonly name: string }[] = [];
  private headings: readonly string[] = [];
  /** The sentence that introduces the list below each depth. */
  private leadIns: (Sentence | undefined)[] = [];
  /** The marker of a list item whose text comes next. */
  private marker = '';
  /** The title of a note whose text comes next. */
  private title = '';
  /** The number of list items around the current block. */
  private depth = 0;
  /** A link among a list's other items is a step, and not a line in a table of contents. */
  private isInSteps = false;

  constructor(private readonly isGuide: boolean) {}

  /** @param nesting the number of blocks of any kind around the tokens */
  readBlocks(tokens: readonly Token[], nesting: number): void {
    for (const token of toPlainBlocks(tokens)) this.readBlock(token, nesting);
  }

  /** Adds a note's title that is still waiting for its text as a sentence of its own. */
  finish(): void {
    if (this.title !== '') this.addProse([], {});
  }

  private readBlock(token: AnyToken, nesting: number): void {
    const { type, raw, tokens = [], text = '' } = token;
    if (type === 'heading') this.startSection((token as Tokens.Heading).depth, toReadableLine(tokens));
    else if (type === 'paragraph' || type === 'text') this.readParagraph(token, nesting);
    else if (type === 'code') this.readCode(token as Tokens.Code);
    else if (type === 'table') this.readTable(token as Tokens.Table);
    else if (type === 'tag') this.addProse([toText(text)], token);
    else if (type === 'verbatim' || nesting > 2 * MAX_MARKDOWN_DEPTH) this.addProse([toText(raw)], token);
    else if (type === 'list') this.readList(token as Tokens.List, nesting);
    else {
      const title = type === 'note' ? toReadableLine((token as NoteToken).title) : '';
      if (title !== '') this.title += `${toLabel(title)} `;
      this.readBlocks(tokens, nesting + 1);
    }
  }

  /** Reads a list's items, and numbers them itself, because every item may be written as `1.`. */
  private readList({ ordered, start, items }: Tokens.List, nesting: number): void {
    this.finish();
    this.depth++;
    const wasInSteps = this.isInSteps;
    const links = items.filter(({ tokens: [first] }) => isNavigation((first as AnyToken | undefined)?.text ?? ''));
    this.isInSteps = links.length <= items.length / 2;
    for (const [index, { tokens, task, checked }] of items.entries()) {
      const checkbox = checked === true ? '[x] ' : '[ ] ';
      this.marker = (ordered ? `${(start === '' ? 1 : start) + index}. ` : '- ') + (task ? checkbox : '');
      this.readBlocks(tokens, nesting + 1);
    }
    this.marker = '';
    this.depth--;
    this.isInSteps = wasInSteps;
  }

  private readCode(code: Tokens.Code): void {
    if (isDiagram(code.lang ?? '', code.text)) return;
    this.finish();
    // A fenced block that is indented too far becomes indented code, with its fences as lines.
    const lines = splitCode(code.text);
    this.add(code.codeBlockStyle === 'indented' ? dropFences(lines) : lines, code, 'code');
  }

  private readTable(table: Tokens.Table): void {
    const [header = '', ...rows] = [table.header, ...table.rows].map((row) =>
      joinCells(row.map(({ tokens }) => tokens)),
    );
    this.finish();
    this.add([header, ...rows].filter(hasWords), table, 'table');
    this.leadIns = this.leadIns.slice(0, this.depth);
  }

  private readParagraph(paragraph: AnyToken, nesting: number): void {
    const { text = '', tokens = [] } = paragraph;
    if (this.isGuide && !this.isInSteps && isNavigation(text)) return;
    // A paragraph that was made from HTML has only tokens.
    const source = text || tokens.map(({ raw }) => raw).join('');
    if (STRAY_BLOCK.test(source)) return this.readStrayBlocks(source);
    for (const part of splitAtLabels(tokens))
      this.addProse(nesting === 0 && !this.isGuide ? this.readLabel(part) : part, paragraph);
  }

  /**
   * Reads a paragraph that has rows or a fence. Markdown takes them for text if they lack a header, as in the excerpt of
   * a long page, or if they follow an HTML tag without a blank line.
   */
  private readStrayBlocks(text: string): void {
    for (const [index, piece] of text.split(STRAY_BLOCK).entries()) {
      if (index % 2 === 0) {
        if (piece.trim() !== '') this.addProse(lexLine(piece.trim()), {});
        continue;
      }
      this.finish();
      if (piece.trimStart().startsWith('|')) {
        const rows = piece.split('\n').map((row) => joinCells(splitTableRow(row.trim(), true).map(lexLine)));
        this.add(rows.filter(hasWords), {}, 'rows');
      } else this.add(dropFences(splitCode(piece)), {}, 'code');
    }
  }

  /**
   * Starts a section if a paragraph opens with a bold label.
   * @returns the tokens after the label, or all of them if there is none
   */
  private readLabel(tokens: readonly Token[]): readonly Token[] {
    const [first, next, ...rest] = tokens as readonly AnyToken[];
    const [, fieldName, name = fieldName] =
      (first?.type === 'strong' ? LABEL.exec(first.raw + (next?.raw ?? '')) : null) ?? [];
    if (name === undefined) return tokens;
    // A label such as "Pros:" stays under a bold line such as "Option 2".
    const level = fieldName === undefined ? LABEL_LEVEL : LABEL_LEVEL + 1;
    this.startSection(level, toReadableLine(first?.tokens ?? []));
    if (next === undefined) return [];
    return [next.type === 'text' ? { ...next, text: next.text?.replace(/^\s*:/, '') } : next, ...rest];
  }

  private addProse(tokens: readonly Token[], block: object): void {
    const { depth, title } = this;
    const [first = '', ...others] = splitProse(tokens).filter(hasWords);
    if (first === '' && tokens.length > 0) return;
    this.title = '';
    const added = this.add([title + first, ...others].filter(hasWords), block, 'prose');
    const last = added.at(-1);

    // Remember what introduces a list below: an item's first sentence, or a paragraph's last if it leads on.
    this.leadIns = this.leadIns.slice(0, depth);
    if (depth > 0) this.leadIns[depth] = added[0];
    else this.leadIns[depth] = last?.text.endsWith(':') === true || endsWithRelation(last) ? last : undefined;
  }

  private startSection(level: number, heading: string): void {
    const name = heading.slice(0, MAX_HEADING_LENGTH).replace(/:$/, '');
    this.finish();
    this.sections = [...this.sections.filter((section) => section.level < level), { level, name }];
    this.headings = this.sections.map((section) => section.name);
    this.leadIns = [];
    this.marker = '';
  }

  /** @param form `rows` for a table without a header */
  private add(texts: readonly string[], block: object, form: 'prose' | 'code' | 'table' | 'rows'): Sentence[] {
    const { depth } = this;
    const leadInCount = depth === 0 && endsWithRelation(this.leadIns[0]) ? 1 : depth;
    const leadIns = this.leadIns.slice(0, leadInCount).filter((sentence) => sentence !== undefined);
    const indentDepth = this.marker === '' ? depth : depth - 1;
    const margin = LIST_INDENT * Math.max(0, indentDepth);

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

const REFERENCE = /(?<![\w\]`])\[[^[\]]{1,300}\]\[([^[\]\n]{1,100})\]/g;
const DEFINITION = /^ {0,3}(\[[^[\]\n]+\]): .*/gm;

/** Writes dummy definitions for a text's reference links. An excerpt may lack them, and no address is shown. */
function defineLinks(markdown: string, context: string): string {
  const lowercase = markdown.toLowerCase();
  const defined = Array.from(context.matchAll(DEFINITION), ([, label = '']) => label.toLowerCase());
  const used = Array.from(markdown.matchAll(REFERENCE), ([, label = '']) => `[${label}]`);
  return [...defined.filter((label) => lowercase.includes(label)), ...used].map((label) => `${label}: #`).join('\n');
}

export function readSentences(markdown: string, { isGuide = false, context = '' }: ReadingOptions = {}): Sentence[] {
  const reader = new SentenceReader(isGuide);
  reader.readBlocks(lexPage(markdown, { context: markdown.includes('[') ? defineLinks(markdown, context) : '' }), 0);
  reader.finish();
  return reader.sentences;
}
