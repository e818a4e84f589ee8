/** Compares Markdown while ignoring what a formatter such as Prettier or markdownlint would change. */

import { type MarkdownBlock, type OpaqueBlock, scanBlocks } from '../../base/blocks';
import { BACKTICK_FENCE, splitFence } from '../../base/code-fence';
import { isTableRule } from '../../base/table-row';
import { parseRecordContent, splitDocument } from '../fields/record-content';
import { removeReferenceTitles } from '../fields/reference-titles';
import { toLf } from './fields';
import { findLinkDefinitions, findLinkReferences } from './link-definitions';
import { normalizeCode, YAML_LANGUAGE } from './normalize-code';
import { toYamlForm } from './yaml-form';

/** Matches an escape, or a code span. It captures the escaped character, the span's backticks, and its code. */
const ESCAPE_OR_CODE = /\\([!-/:-@[-`{-~])|(?<!`)(`{1,9})(?!`)(.{0,1000}?[^`])\2(?!`)/g;

/** Writes the markup between code spans in one fixed way. Formatters add and remove the spaces around it. */
const normalizeMarkup = (text: string): string =>
  text
    .replaceAll(/<((?:https?:|[\w.+-]{1,64}@|www\.)[^\s<>]{1,2000})>/g, '$1')
    .replaceAll(/(?:\]\(|\]: )#[^\s()]{1,200}/g, (linkToHeading) => linkToHeading.toLowerCase())
    .replaceAll('_', '*')
    .replaceAll("'", '"')
    .replaceAll(/ ?([*[\]()|#<>]) ?/g, '$1')
    .trim();

function normalizeInline(markdown: string): string {
  const text = markdown.replaceAll(/\s+/g, ' ');
  let result = '';
  let prose = '';
  let offset = 0;
  for (const { 0: match, 1: escapedCharacter = '', 3: code, index } of text.matchAll(ESCAPE_OR_CODE)) {
    prose += text.slice(offset, index) + escapedCharacter;
    offset = index + match.length;
    if (code === undefined) continue;
    result += `${normalizeMarkup(prose)}\`${code.trim()}\``;
    prose = '';
  }
  return result + normalizeMarkup(prose + text.slice(offset));
}

/** Joins blocks as words are joined within one, because a formatter may split a paragraph. */
function joinBlocks(blocks: readonly string[]): string {
  const texts = blocks.filter((block) => block !== '');
  const isNextToMarkup = (text: string, previous = '*'): boolean =>
    /[*[\]()|#<>`]/.test(previous.slice(-1) + text.charAt(0));
  return texts.map((text, index) => (isNextToMarkup(text, texts[index - 1]) ? text : ` ${text}`)).join('');
}

/** Writes a table's row without its padding, and without the optional pipes at its ends. */
function normalizeRow(line: string): string {
  const cells = line.split('|').map((cell) => cell.trim());
  if (cells[0] === '') cells.shift();
  while (cells.at(-1) === '') cells.pop();
  return isTableRule(line) ? '-' : `|${normalizeInline(cells.join('|'))}|`;
}

/** The scanner has no tables, so a paragraph may end with one. */
function normalizeParagraph(lines: readonly string[]): string {
  const delimiterIndex = lines.findIndex((line) => isTableRule(line));
  const tableStart = delimiterIndex < 1 ? lines.length : delimiterIndex - 1;
  const prose = lines.slice(0, tableStart).join(' ');
  return joinBlocks([normalizeInline(prose.replace(/^\[X\]/, '[x]')), ...lines.slice(tableStart).map(normalizeRow)]);
}

/** markdownlint removes the punctuation at the end of a heading. */
const removeEndPunctuation = (heading: string): string => heading.replace(/[ .,;:!。，；：！]{1,9}$/, '');

/** Lists a block's lines without the markers of the quotes around it. */
function listLines(text: string, { kind, start, end }: MarkdownBlock): string[] {
  const prefix = text.slice(text.lastIndexOf('\n', start) + 1, start);
  const quoteMarkers = new RegExp(String.raw`^(?:[ \t]*> ?){0,${prefix.split('>').length - 1}}`);
  // The first line of code keeps its indentation, which the other lines are compared with.
  const indentation = kind === 'code' ? prefix.replace(quoteMarkers, '').replaceAll(/\S/g, ' ') : '';
  const [firstLine = '', ...otherLines] = text.slice(start, end).split('\n');
  const lines = [indentation + firstLine, ...otherLines.map((line) => line.replace(quoteMarkers, ''))];
  return lines.map((line) => line.trimEnd());
}

/** Removes the indentation that all lines have, which depends on the list item around them. */
function dedent(lines: readonly string[]): string {
  const indents = lines.filter((line) => line !== '').map((line) => line.search(/\S/));
  const indent = indents.reduce((a, b) => Math.min(a, b), Infinity);
  return lines.map((line) => line.slice(indent)).join('\n');
}

/** @param isExample whether the block is in a Markdown example, in which another example is compared as it is */
function normalizeCodeBlock(lines: readonly string[], block: OpaqueBlock, isExample: boolean): string {
  const [firstLine = '', ...otherLines] = lines;
  const info = block.kind === 'code' && block.isFenced ? splitFence(firstLine.trimStart())?.info.trim() : undefined;
  if (info === undefined) return `${dedent(lines)}\n`;

  const opening = `${BACKTICK_FENCE}${info}\n`;
  const code = dedent(block.isClosed ? otherLines.slice(0, -1) : otherLines);
  let form: string | undefined;
  if (YAML_LANGUAGE.test(info)) form = toYamlForm(code);
  else if (!isExample && /^(?:md|markdown)(?![\w-])/i.test(info)) form = normalizeDocument(code, true);
  return `${form === undefined ? normalizeCode(opening + code) : opening + form}\n${BACKTICK_FENCE}`;
}

function normalizeBlock(text: string, block: MarkdownBlock, isExample: boolean): string {
  switch (block.kind) {
    case 'item':
      return block.isOrdered ? '1.' : '-';
    case 'rule':
      return '---';
    case 'heading': {
      const title = listLines(text, { ...block, start: block.textStart, end: block.textEnd }).join(' ');
      return '#'.repeat(block.level) + normalizeInline(removeEndPunctuation(title));
    }
    case 'code':
      return normalizeCodeBlock(listLines(text, block), block, isExample);
    case 'html':
    case 'paragraph':
      return normalizeParagraph(listLines(text, block));
  }
}

/** markdownlint removes a link definition that nothing uses, or that repeats a label. No reader sees either. */
function removeUnusedDefinitions(text: string): string {
  if (!text.includes(']:')) return text;
  const blocks = scanBlocks(text);
  const definitions = findLinkDefinitions(text, blocks);
  const neededLabels = new Set(findLinkReferences(text, blocks, definitions).map(({ label }) => label));
  let result = '';
  let offset = 0;
  for (const { label, start, end } of definitions) {
    if (neededLabels.delete(label)) continue;
    result += text.slice(offset, start);
    offset = end;
  }
  return result + text.slice(offset);
}

function normalizeDocument(document: string, isExample = false): string {
  const { frontMatter, body } = splitDocument(document);
  const text = removeUnusedDefinitions(body);
  const blocks = scanBlocks(text).map((block) => normalizeBlock(text, block, isExample));
  const settings = frontMatter === '' ? '' : (toYamlForm(frontMatter) ?? frontMatter);
  return joinBlocks([settings, ...blocks]);
}

/**
 * Returns a form of the text that is the same however it is formatted: list markers and numbers, emphasis markers,
 * escapes, line wrapping, blank lines, tables, headings and the layout of code that Prettier formats. The result is
 * only for comparing. It may change between releases, so it must never be stored.
 */
export function removeFormatting(markdown: string): string {
  // A shared text may have its references to other entries with their titles, or without.
  const text = removeReferenceTitles(toLf(markdown));
  // An entry's title is a heading in its file.
  const removeTitleEnd = (entry: string): string => entry.replace(/^.*?(?=\n\n|\n?$)/s, removeEndPunctuation);

  const record = parseRecordContent(text);
  if (record === undefined) return normalizeDocument(removeTitleEnd(text));
  const { start, end } = record.documentSpan;
  const parts = [removeTitleEnd(text.slice(0, start)), record.document, text.slice(end)];
  return parts.map((part) => normalizeDocument(part)).join('\n');
}
