/**
 * Parses an entry's text into its fields, such as `**Status**: Accepted`. Code that reads a field and code that edits
 * one both find it here, so that they agree on where it is.
 */

import { lazy } from '../../base/lazy';
import type { MetadataFieldName } from './field-table';
import { type Field, findFields } from './fields';
import { STATUS_NAME } from './labels';
import { blankSpans, findLiteralText, type LiteralText } from './literal-text';
import { SOURCE_MARKER, mayHaveField } from './markers';
import { findOptionStatuses } from './option-statuses';
import { parseRecordContent } from './record-content';
import { type DeclaredStage, classifyField, classifyEntry } from './status';

export interface EntryText {
  readonly raw: string;
  /** In order. The key of the entry's status is `status`, even if its label is `State` or `Statut`. */
  readonly fields: readonly Field[];
  /** Where the options that the entry compares start, if they have statuses of their own. */
  readonly optionsStart: number | undefined;
  /** Finds a key's fields, of which the first applies. Each ends with its first paragraph, because prose may follow. */
  readonly findAll: (key: string) => readonly Field[];
  readonly getStage: () => DeclaredStage;
}

/** Matches up to a blank line, a bold line, a heading, a code block, an ID comment or the end of an HTML block. */
const PARAGRAPH = /^.*(?:\r?\n(?![ \t]*(?:\*\*|#{1,6} |```|~~~|<!-- ?ctx:|-->|<\/|\r?\n|$)).+)*/;

function toFirstParagraph(text: string, field: Field, commentStarts: ReadonlySet<number>): Field {
  const [lines = ''] = PARAGRAPH.exec(text.slice(field.valueStart)) ?? [];
  // Replacing the start of a comment would reveal the rest of it.
  const opening = lines.indexOf('<!--', lines.lastIndexOf('-->'));
  const paragraph = commentStarts.has(field.valueStart + opening) ? lines.slice(0, opening).trimEnd() : lines;
  return { ...field, value: paragraph.trim(), span: { ...field.span, end: field.valueStart + paragraph.length } };
}

/**
 * Finds an entry's fields, and picks the one that is its status. Of several candidates, such as `State` and `Status`,
 * that is the first whose value is a known status, or else the one named `Status`.
 */
export function readEntryText(raw: string, { spans: skippedBlocks, comments }: LiteralText): EntryText {
  const visibleText = blankSpans(raw, comments);
  const commentStarts = new Set(comments.map(({ start }) => start));
  const span = { start: 0, end: raw.length };
  const fields = findFields(raw, span, skippedBlocks);

  const { optionStatuses, optionsStart } = findOptionStatuses(visibleText, fields);
  const candidates = fields.filter((field) => STATUS_NAME.test(field.name) && !optionStatuses.has(field));
  const labeledStatus = candidates.find(({ key }) => key === 'status');
  // Classifying is slow, and most entries leave no choice.
  const isAmbiguous = candidates.some((field) => field !== labeledStatus);
  const statusField =
    (isAmbiguous ? candidates.find((field) => classifyField(visibleText, field)) : undefined) ?? labeledStatus;

  const getNestedFields = lazy(() => findFields(raw, span, skippedBlocks, true));
  const findAll = (key: string): Field[] => {
    const found = key === 'status' ? [statusField] : getNestedFields().filter((field) => field.key === key);
    return found.filter((field) => field !== undefined).map((field) => toFirstParagraph(raw, field, commentStarts));
  };

  const keyedFields = fields.map((field) => (field === statusField ? { ...field, key: 'status' } : field));
  return {
    raw,
    fields: keyedFields,
    optionsStart,
    findAll,
    getStage: lazy(() => classifyEntry(visibleText, fields, statusField)),
  };
}

/** The last result, cached because describing an entry asks about the same text many times in a row. */
let lastParsed: EntryText | undefined;

export function parseEntryText(content: string): EntryText {
  if (lastParsed?.raw === content) return lastParsed;
  const record = parseRecordContent(content);
  // The title is a heading in its file, so it can't open an HTML block.
  const literalText = record
    ? { spans: [record.documentSpan], comments: [] }
    : findLiteralText(content.replace(/^</, '_'));
  lastParsed = readEntryText(content, literalText);
  return lastParsed;
}

/** Returns the first paragraph of a field, if the entry has it. */
export const getField = (content: string, key: MetadataFieldName): string | undefined =>
  mayHaveField(content, key) ? parseEntryText(content).findAll(key)[0]?.value : undefined;

/** Returns the note that a project adds when an entry refers to deleted code. */
export const getStaleNote = (content: string): string | undefined =>
  getField(content, 'not confirmed')?.match(/.+/)?.[0];

/** Lists the first lines of the fields that are spelled as ctx writes them. An author's `**source:**` is only prose. */
export function listWrittenLines(content: string, marker: string): string[] {
  if (!content.includes(marker)) return [];

  const lines: string[] = [];
  for (const { span, value } of parseEntryText(content).fields) {
    if (!content.startsWith(marker, span.start)) continue;
    const firstLine = /^.*\S/.exec(value)?.[0];
    if (firstLine !== undefined) lines.push(firstLine);
  }
  return lines;
}

/** Returns a record's file, or the file that an entry was imported from. Import writes this field last. */
export const getSourcePath = (content: string): string | undefined =>
  parseRecordContent(content)?.path ?? listWrittenLines(content, SOURCE_MARKER).at(-1);
