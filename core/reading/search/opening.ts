/**
 * Finds the paragraph with which a document opens, for display. Nothing here is stored or hashed, so it may change
 * freely, unlike the summary in an ADR's entry. It never looks for the end of a sentence, because the period of an
 * abbreviation looks the same, and stopping there can cut off a "not".
 */

import { type MarkdownBlock, scanBlocks } from '../../base/blocks';
import { isTableRule } from '../../base/table-row';
import { PROPERTY_SECTION } from '../../documents/records/formats/decision-record';
import { classifyFieldName, normalizeFieldName } from '../../documents/records/formats/field-names';
import { toPlainText } from '../../documents/records/plain-text';
import { BOILERPLATE } from '../../documents/records/summary';
import { isPlaceholder } from '../../model/context-files/fields';
import { isBookkeepingField } from '../../model/fields/field-table';
import { MAX_CONVERTED_CHARS } from '../../model/fields/plain';

/** Up to three words. More before a colon are the start of a sentence. */
const LABEL_NAME = String.raw`([\p{L}\p{N}()/&'-]{1,20}(?: [\p{L}\p{N}()/&'-]{1,20}){0,2})`;
/** Matches a label that starts a line, such as `Owner:` or `**Owner**`, and captures its name in either form. */
const LABEL = new RegExp(
  String.raw`^(?:[*_]{0,2}${LABEL_NAME}[*_]{0,2} ?[:：](?!/)[*_]{0,2}|\*\*${LABEL_NAME}\*\*(?! \p{Ll}))`,
  'u',
);
const SENTENCE_END = /[.!?…。！？]["”’)]?$/;
const LINK = /\[[^[\]]{0,300}\](?:\([^()]{0,500}\)|\[[^[\]]{0,99}\])|<?https?:\S+/g;
/** How many words make a sentence of a text that lacks a period, or that follows a label. */
const MIN_STATEMENT_WORDS = 6;

/** Whether a text has this many words outside its links, and isn't mostly names, dates or addresses. */
function hasWords(markdown: string, minCount: number): boolean {
  const text = toPlainText(markdown.replaceAll(LINK, ''));
  if ((text.match(/[\u3040-\u9FFF]/g)?.length ?? 0) >= 3 * minCount) return true;
  const words = text.split(' ').filter((word) => /[\p{L}\p{N}]/u.test(word));
  const lowercaseCount = words.filter((word) => /^[\p{Ll}\p{Lo}][\p{L}\p{M}'’-]*[.,:;!?]?$/u.test(word)).length;
  return words.length >= minCount && 3 * lowercaseCount >= words.length;
}

function isProse(markdown: string): boolean {
  const text = toPlainText(markdown);
  return (
    hasWords(markdown, SENTENCE_END.test(text) ? 2 : MIN_STATEMENT_WORDS) ||
    (text.endsWith(':') && hasWords(markdown, 3))
  );
}

/** Matches the parts with which minutes and long documents start. */
const FRONT_SECTION =
  /^(?:attendees|attendance|participants|present|agenda(?: .*)?|links|(?:table of )?contents|(?:author|owner|approver|reviewer|decider)s?)$/;

/** Whether a heading or label introduces facts about the document, such as its status. */
function isMetadataName(name: string): boolean {
  const normalizedName = normalizeFieldName(name);
  const field = classifyFieldName(name) ?? normalizedName;
  if (isBookkeepingField(field) || field === 'updated' || field === 'history') return true;
  return PROPERTY_SECTION.test(normalizedName) || FRONT_SECTION.test(normalizedName);
}

/** Each line is tried as the start of the prose, which takes quadratic time. */
const MAX_PARAGRAPH_LINES = 30;

/** Returns a paragraph from its first line of prose on, which may follow lines such as "Owner: Kim". */
function dropMetadata(paragraph: string): string | undefined {
  const lines = paragraph.split('\n', MAX_PARAGRAPH_LINES).map((line) => line.trim());
  if (lines.some((line) => isTableRule(line)) || /^\[[^[\]]+\]: /.test(paragraph)) return undefined;

  const labels = lines.map((line) => LABEL.exec(line) ?? undefined);
  for (const [index, line] of lines.entries()) {
    const label = labels[index];
    // Wrapped prose may have a colon in any line, so only a label in bold ends the text of an unlabeled line.
    const endsText = (other: string, otherIndex: number): boolean =>
      otherIndex > index && labels[otherIndex] !== undefined && (label !== undefined || other.startsWith('**'));
    const endIndex = lines.findIndex(endsText);
    const text = lines.slice(index, endIndex === -1 ? undefined : endIndex).join('\n');
    if (label === undefined) {
      // A line in lowercase continues the value above it.
      if (isProse(text) && (index === 0 || !/^\p{Ll}/u.test(line))) return text;
      continue;
    }

    const name = label[1] ?? label[2] ?? '';
    const value = text.slice(label[0].length);
    // A value continues on the next line only if that starts in the middle of a sentence.
    const isOnOneLine = !SENTENCE_END.test(line) && /^\p{Lu}/u.test(lines[index + 1] ?? '');
    const minLineWords = isOnOneLine ? 2 * MIN_STATEMENT_WORDS : 2;
    if (isMetadataName(name) || !hasWords(line.slice(label[0].length), minLineWords)) continue;
    const isStandardField = classifyFieldName(name) !== undefined;
    const isStatement =
      SENTENCE_END.test(toPlainText(value)) && hasWords(value, isStandardField ? 2 : MIN_STATEMENT_WORDS);
    if (isStatement || hasWords(line, 2 * MIN_STATEMENT_WORDS)) return isStandardField ? value : text;
  }
  return undefined;
}

/** Lists the plain text of the list items that start at a block. */
function listItems(source: string, blocks: readonly MarkdownBlock[], start: number): string[] {
  const items: string[] = [];
  for (const block of blocks.slice(start)) {
    if (block.depth === 0 && block.kind !== 'item') break;
    if (block.kind === 'paragraph' && block.depth === 1) items.push(toPlainText(source.slice(block.start, block.end)));
  }
  return items;
}

/** Returns a paragraph's text, with the list that it introduces, unless it is a cross-reference or a template's hint. */
function readParagraph(prose: string, listFollowingItems: () => readonly string[]): string | undefined {
  const text = toPlainText(prose);
  if (BOILERPLATE.test(text) || isPlaceholder(text)) return undefined;
  if (!/[:：]$/.test(text)) return text;
  const items = listFollowingItems().map((item) => item.replace(/[.,;]$/, ''));
  // The paragraph continues with an example or a table, which a summary has no room for.
  return items.length === 0 ? `${text.slice(0, -1)}…` : `${text} ${items.join('; ')}`;
}

/** How many sections belong to a document's opening. A paragraph further down is about a detail. */
const MAX_OPENING_SECTIONS = 2;

/** Lists the blocks of a document's opening, without the sections that have only metadata. */
function listOpeningBlocks(source: string): MarkdownBlock[] {
  const blocks: MarkdownBlock[] = [];
  let metadataLevel = Infinity;
  let sectionCount = 0;
  let startsSection = false;
  for (const block of scanBlocks(source)) {
    if (block.kind === 'heading') {
      const isMetadata = isMetadataName(source.slice(block.textStart, block.textEnd));
      if (block.level <= metadataLevel) metadataLevel = isMetadata ? block.level : Infinity;
      startsSection = !isMetadata;
    } else if (startsSection) {
      startsSection = false;
      // The topics under an agenda are past the opening. What follows them is the footer of the minutes.
      if (++sectionCount > MAX_OPENING_SECTIONS || metadataLevel !== Infinity) break;
    }
    if (metadataLevel === Infinity) blocks.push(block);
  }
  return blocks;
}

/** Matches a line of a timeline, such as "08:33 Alerts fire". */
const TIMED_LINE = /^\W{0,3}\d{1,2}[:.]\d\d\b/;
/** Matches a paragraph in italics, which is a remark about the document. */
const REMARK = /^([*_])[^\s*_].*[^*_]\1\.?$/s;

/**
 * Returns a document's first paragraph of prose, after any metadata. There is none if the document goes straight
 * into a list of statements or a timeline, whose first line doesn't speak for the rest.
 * @param markdown the text below the title
 */
export function findOpening(markdown: string): string | undefined {
  const source = markdown.slice(0, MAX_CONVERTED_CHARS);
  const blocks = listOpeningBlocks(source);
  let listEnd = 0;
  for (const [index, block] of blocks.entries()) {
    if (block.kind === 'item') listEnd = Math.max(listEnd, block.end);
    const prose = block.kind === 'paragraph' ? dropMetadata(source.slice(block.start, block.end)) : undefined;
    if (prose === undefined) continue;

    const isListedStatement = block.start < listEnd && hasWords(prose, MIN_STATEMENT_WORDS);
    if (isListedStatement || TIMED_LINE.test(prose)) return undefined;
    // A quote at the top is a notice.
    if (block.depth > 0 || REMARK.test(prose)) continue;
    const text = readParagraph(prose, () => listItems(source, blocks, index + 1));
    if (text !== undefined) return text;
  }
  return undefined;
}

/** Whether a text starts with a line such as "Owner: Kim". */
export const startsWithLabel = (markdown: string): boolean => LABEL.test(markdown.trimStart());
