/**
 * Parses an entry's text into its fields, such as `**Status**: Accepted`. Code that reads a field and code that edits
 * one both find it here, so that they agree on where it is.
 */

import { lazy } from '../../base/lazy';
import type { MetadataFieldName } from './field-table';
import { type Field, type FieldOptions, findFields, sharesLine } from './fields';
import { STATUS_NAME } from './labels';
import { blankSpans, findLiteralText, type LiteralText } from './literal-text';
import { SOURCE_MARKER, mayHaveField } from './markers';
import { findOptionStatuses } from './option-statuses';
import { parseRecordContent } from './record-content';
import { findUnlabeledFacts } from './shared-line';
import { type DeclaredStage, classifyField, classifyEntry, classifyStatusText } from './status';

export interface EntryText {
  readonly raw: string;
  /** In order. The key of the entry's status is `status`, even if its label is `State` or `Statut`. */
  readonly fields: readonly Field[];
  /** Where the options that the entry compares start, if they have statuses of their own. */
  readonly optionsStart: number | undefined;
  /**
   * Finds a key's fields, of which the first applies. Each ends with its first paragraph, because prose may follow, or
   * where the rest of its line starts.
   */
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

const isStatusText = (text: string): boolean => classifyStatusText(text) !== undefined;

/** Ends a paragraph's field before whatever else its line has. */
function toOwnValue(text: string, field: Field): Field {
  const endAt = (end: number): Field => ({
    ...field,
    value: text.slice(field.valueStart, end).trim(),
    span: { start: field.span.start, end },
  });
  const gapAfter = field.gapInValue ?? field.gapAfter;
  const value = text.slice(field.valueStart, gapAfter?.start ?? field.span.end).trimEnd();

  const gap = STATUS_NAME.test(field.name) ? findUnlabeledFacts(value, isStatusText) : undefined;
  if (gap !== undefined) {
    const start = field.valueStart + gap.start;
    return { ...endAt(start), gapAfter: { start, end: field.valueStart + gap.end } };
  }
  if (gapAfter !== undefined) return { ...endAt(gapAfter.start), gapAfter };
  // Spaces or a backslash at the end of the line are a line break.
  return sharesLine(field) ? endAt(field.valueStart + value.replace(/\\$/, '').length) : field;
}

/** Of candidates such as `State` and `Status`, picks the first whose value is a known status, or else `Status`. */
function chooseStatus(text: string, candidates: readonly Field[]): Field | undefined {
  const labeledStatus = candidates.find(({ key }) => key === 'status');
  // Classifying is slow, and most entries leave no choice.
  const isAmbiguous = candidates.some((field) => field !== labeledStatus);
  return (isAmbiguous ? candidates.find((field) => classifyField(text, field)) : undefined) ?? labeledStatus;
}

const startsLine = ({ gapBefore }: Field): boolean => gapBefore === undefined;
const followsField = (field: Field): boolean => !startsLine(field);

/**
 * Finds an entry's fields, and picks the one that is its status. A field that starts a line wins over one that follows
 * another field. Stored entries have both where ctx has added a verdict below an outdated status.
 */
export function readEntryText(
  raw: string,
  { spans: skippedBlocks, comments }: LiteralText,
  { isOnePerLine = false }: Pick<FieldOptions, 'isOnePerLine'> = {},
): EntryText {
  const visibleText = blankSpans(raw, comments);
  const commentStarts = new Set(comments.map(({ start }) => start));
  const span = { start: 0, end: raw.length };
  const fields = findFields(raw, span, skippedBlocks, { isOnePerLine });

  const { optionStatuses, optionsStart } = findOptionStatuses(visibleText, fields);
  const candidates = fields.filter((field) => STATUS_NAME.test(field.name) && !optionStatuses.has(field));
  const statusField =
    chooseStatus(visibleText, candidates.filter(startsLine)) ??
    chooseStatus(visibleText, candidates.filter(followsField));

  const getNestedFields = lazy(() => findFields(raw, span, skippedBlocks, { mayBeIndented: true, isOnePerLine }));
  const findAll = (key: string): Field[] => {
    const named = key === 'status' ? [statusField] : getNestedFields().filter((field) => field.key === key);
    const found = named.filter((field) => field !== undefined);
    return [...found.filter(startsLine), ...found.filter(followsField)].map((field) => {
      const paragraph = toFirstParagraph(raw, field, commentStarts);
      return isOnePerLine ? paragraph : toOwnValue(raw, paragraph);
    });
  };

  const keyedFields = fields.map((field) => (field === statusField ? { ...field, key: 'status' } : field));
  return {
    raw,
    fields: keyedFields,
    optionsStart,
    findAll,
    getStage: lazy(() => {
      // What follows on its line can hide a status word, as in `Proposed · Date: 2026`.
      const [ownValue] = findAll('status');
      const isHidden = statusField && ownValue?.gapAfter && classifyField(visibleText, statusField) === undefined;
      return classifyEntry(visibleText, fields, isHidden ? ownValue : statusField);
    }),
  };
}

/** Parses shared text. Each of a record's facts is one field, whatever it has quoted from the document. */
export function readSharedText(content: string, { isOnePerLine = false }: FieldOptions = {}): EntryText {
  const record = parseRecordContent(content);
  // The title is a heading in its file, so it can't open an HTML block.
  const literalText = record
    ? { spans: [record.documentSpan], comments: [] }
    : findLiteralText(content.replace(/^</, '_'));
  return readEntryText(content, literalText, { isOnePerLine: isOnePerLine || record !== undefined });
}

/** The last result, cached because describing an entry asks about the same text many times in a row. */
let lastParsed: EntryText | undefined;

export function parseEntryText(content: string): EntryText {
  if (lastParsed?.raw !== content) lastParsed = readSharedText(content);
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
  for (const { key, span, value, gapBefore } of parseEntryText(content).fields) {
    // ctx writes only a status into a line of other fields.
    if (!content.startsWith(marker, span.start) || (gapBefore !== undefined && key !== 'status')) continue;
    const firstLine = /^.*\S/.exec(value)?.[0];
    if (firstLine !== undefined) lines.push(firstLine);
  }
  return lines;
}

/** Returns a record's file, or the file that an entry was imported from. Import writes this field last. */
export const getSourcePath = (content: string): string | undefined =>
  parseRecordContent(content)?.path ?? listWrittenLines(content, SOURCE_MARKER).at(-1);
