/**
 * Reduces a text to the lines, list items, paragraphs and sentences by which erased text is recognized. Each of these
 * is a "passage". For example, `- **Use** Redis for jobs.` is reduced to `useredisforjobs`.
 *
 * Hubs store hashes of the result, so after a change to `reduceLine`, they no longer recognize what was erased before.
 */

import { blankFencedCode } from '../../core/base/code-fence';
import { getTitle } from '../../core/model/entry/entry';
import { isBookkeepingField } from '../../core/model/fields/field-table';
import { readLabelKey } from '../../core/model/fields/labels';
import { parseRecordContent, splitDocument } from '../../core/model/fields/record-content';
import { REMOVED_STATUS } from '../../core/model/lifecycle/verdicts';
import { listSentences } from './sentences';

/** Shorter lines, such as "Accepted", occur in unrelated texts. Counting bytes suits Chinese and Japanese too. */
const MIN_LINE_BYTES = 12;

const HEADING = /^ {0,3}#{1,6}\s/;
const UNDERLINE = /^(?:={3,}|-{3,})\s*$/;
const FENCE = /^\s*(?:```|~~~)\S*\s*$/;
/**
 * Matches a line that opens or closes a callout or a block of HTML, such as `> [!NOTE]`, `:::tip`, `{% endnote %}` or
 * `<details>`. Such a line isn't part of the adjacent paragraph.
 */
const FRAME =
  /^[\s>]*(?:\[!\w+\]|(?:!!!|\?\?\?|:::).*|\{[%:][^{}]*\}|\{\{[<%][^{}]*\}\}|<\/?(?:aside|blockquote|details|div|p)(?: [^<>]*)?>)$/i;
/**
 * Matches a formatting tag such as `<b>` or `<br/>`. A tag with attributes stays, because they may contain a secret.
 */
const PLAIN_TAG = /<\/?(?:b|br|code|div|em|i|li|ol|p|span|strong|td|th|tr|ul) ?\/?>/gi;
const CELL_END = /<\/(?:li|p|td|th)>/gi;
/** Matches what precedes an item's text, such as `> - [x] ` or `2. `. */
const LIST_MARKERS = /^[\s>]*(?:(?:[-*+]|\d+[.)])\s+(?:\[.\]\s+)?)?/;
/**
 * Matches a field's label, such as `**status:`. Dropping it makes the value equal the same text as a paragraph of an
 * ADR. Only the usual labels are dropped, because any other may be a secret.
 */
const LABEL_PATTERN = String.raw`(?:status|date|context|decision|rationale|consequences?|lesson|application)\W{0,3}:`;
const USUAL_LABEL = new RegExp(String.raw`^\W*${LABEL_PATTERN}`);
const USUAL_LABELS = new RegExp(String.raw`\b${LABEL_PATTERN}`, 'gi');
/** The fields that ctx fills with paths, IDs and days. They are skipped, because unrelated entries have the same. */
const GENERATED_FIELDS: readonly string[] = ['about', 'confirmed', 'record', 'replaces', 'source'];

/** Keeps a line's letters and digits, so that spacing, letter case and markup make no difference. */
export const reduceLine = (line: string): string =>
  line
    .normalize('NFKC')
    .toLowerCase()
    .replace(LIST_MARKERS, '')
    .replace(USUAL_LABEL, '')
    .replaceAll(/[^\p{L}\p{N}]+/gu, '');

/** Drops the usual labels anywhere in a text, because wrapping can move any word to the start of a line. */
export const removeUsualLabels = (text: string): string => text.replaceAll(USUAL_LABELS, '');

const isGenerated = (line: string): boolean =>
  GENERATED_FIELDS.includes(readLabelKey(line)) || line.includes(REMOVED_STATUS) || line.includes('Superseded by (');

/** A passage: a line, a list item or a paragraph. Its reduced form is the same however it is wrapped. */
export interface ComparableText {
  readonly reduced: string;
  /** Its first line, as written. */
  readonly lineText: string;
  /** The smaller passages in it, such as the lines of a paragraph. */
  readonly parts: readonly ComparableText[];
  /** Its sentences, which can span lines. They still match after the paragraph is split or extended. */
  readonly sentences?: readonly ComparableText[];
}

const flatten = (passage: ComparableText): ComparableText[] => [
  ...passage.parts.flatMap(flatten),
  passage,
  ...(passage.sentences ?? []),
];

/** Matches the start of `- item`, `2. item` or `| cell |`. */
const ITEM_OR_ROW_START = /^(?:(?:[-*+]|\d+[.)])\s|\|)/;

/** Whether a line starts a list item, a table's row or a field. */
function startsItem(line: string): boolean {
  const text = line.replace(/^[\s>]+/, '');
  return ITEM_OR_ROW_START.test(text) || readLabelKey(text) !== '';
}

/** Wraps parts in a passage for their whole text, unless that is too short, or says the same as its only part. */
function enclose(parts: readonly ComparableText[], text: string, lineText: string): readonly ComparableText[] {
  const reduced = reduceLine(text);
  if (Buffer.byteLength(reduced) < MIN_LINE_BYTES) return parts;
  if (parts.length === 1 && parts[0]?.reduced === reduced) return parts;
  return [{ reduced, lineText, parts }];
}

/**
 * Turns lines into a passage. A text with HTML tags gets a second one without them, as `reduceLine` keeps their names.
 */
function toPassages(lines: readonly string[], parts: readonly ComparableText[] = []): readonly ComparableText[] {
  const [lineText = ''] = lines;
  const text = lines.join(' ');
  const passages = enclose(parts, text, lineText);
  const withoutTags = text.replaceAll(PLAIN_TAG, ' ');
  return withoutTags === text ? passages : enclose(passages, withoutTags, lineText);
}

const listLinePassages = (lines: readonly string[]): readonly ComparableText[] =>
  lines.flatMap((line) => toPassages([line]));

/** Returns the passage for one list item or paragraph, with its lines as parts, and with its sentences. */
function listItemPassages(lines: readonly string[]): readonly ComparableText[] {
  const linePassages = lines.length === 1 ? [] : listLinePassages(lines);
  const passages = toPassages(lines, linePassages);

  const prose = lines.join('\n').replaceAll(CELL_END, '|').replaceAll(PLAIN_TAG, ' ');
  const sentences = listSentences(prose).map(({ text, lineIndex }) => ({
    reduced: reduceLine(text),
    lineText: lines[lineIndex] ?? '',
    parts: [],
  }));

  return passages.map((passage) => {
    const alreadyListed = new Set(flatten(passage).map(({ reduced }) => reduced));
    return { ...passage, sentences: sentences.filter(({ reduced }) => !alreadyListed.has(reduced)) };
  });
}

/** Splits a run of prose lines into its items, and returns their passages. */
function listBlockPassages(lines: readonly string[]): readonly ComparableText[] {
  if (lines.length === 0) return [];

  const items: string[][] = [];
  for (const line of lines) {
    if (items.length === 0 || startsItem(line)) items.push([]);
    items.at(-1)?.push(line);
  }

  const passages = items.flatMap(listItemPassages);
  if (items.length === 1 || startsItem(lines[0] ?? '')) return passages;
  // A wrapped sentence can have a line that only looks like an item, such as "2024. Then".
  return toPassages(lines, passages);
}

/**
 * Splits a text into passages. Headings, code fences and generated fields are skipped.
 *
 * @param content an entry's content, or a document
 */
export function listPassages(content: string): readonly ComparableText[] {
  const record = parseRecordContent(content);
  const { frontMatter, body } = splitDocument(record?.document ?? content);
  // In code, `#` starts a comment.
  const proseLines = blankFencedCode(body).split('\n');

  const blocks = [listLinePassages(frontMatter.split('\n'))];
  let paragraph: string[] = [];
  for (const [index, line] of body.split('\n').entries()) {
    const prose = proseLines[index] ?? '';
    const isHeading = HEADING.test(prose) || UNDERLINE.test(proseLines[index + 1] ?? '');
    const isSkipped = isHeading || FENCE.test(line) || (record === undefined && isGenerated(prose));
    const isProse = /[^\s>]/.test(prose) && !FRAME.test(prose.trimEnd());
    if (isProse && !isSkipped) {
      paragraph.push(line);
      continue;
    }

    blocks.push(listBlockPassages(paragraph));
    paragraph = [];
    // Nothing wraps code, so each of its lines is a block.
    if (!isSkipped) blocks.push(toPassages([line]));
  }
  return [...blocks.flat(), ...listBlockPassages(paragraph)];
}

/** Lists the passages together with their parts and sentences. */
export const listAllPassages = (content: string): readonly ComparableText[] => listPassages(content).flatMap(flatten);

/** Lists the reduced form of every passage in a text, such as `useredisforjobs`. */
export const listComparableLines = (content: string): string[] =>
  listAllPassages(content).map(({ reduced }) => reduced);

/** Shorter lines are inside too many words. */
const MIN_PROSE_LENGTH = 4;

/** Lists what another text may quote of a version: its title and its passages, but not its date or status. */
export function listProseLines(content: string): string[] {
  const prose = content.split('\n').filter((line) => !isBookkeepingField(readLabelKey(line)));
  const lines = [reduceLine(getTitle(content)), ...listComparableLines(prose.join('\n'))];
  return lines.filter(({ length }) => length >= MIN_PROSE_LENGTH);
}

/**
 * Lists the lines to remember when a version is erased. Its title is skipped like a heading, unless the entry says
 * nothing else.
 */
export function listErasedLines(content: string): string[] {
  if (parseRecordContent(content) !== undefined) return listComparableLines(content);

  const body = content.replace(/^.*\n\n/, '');
  const prose = body.split('\n').filter((line) => !isBookkeepingField(readLabelKey(line)));
  const saysMoreThanTitle = listComparableLines(prose.join('\n')).length > 0;
  return listComparableLines(saysMoreThanTitle ? body : content);
}
