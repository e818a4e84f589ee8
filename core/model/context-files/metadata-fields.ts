/**
 * Optional metadata fields for any entry type: search questions, related files, replaced entries, the last confirmation
 * date, and the reason that the entry needs review. These fields are part of the content, so every version of ctx
 * preserves and displays them.
 */

import type { EntryType } from '../entry/entry';
import { type FieldChange, planFieldChange, planRemovals } from '../fields/edit';
import type { MetadataFieldName } from '../fields/field-table';
import type { Span } from '../fields/fields';
import { removeLabel, renderLabel } from '../fields/labels';
import { findLiteralText } from '../fields/literal-text';
import { readEntryText } from '../fields/parse';
import { toLf } from './fields';
import { detectLineEnding } from './insert';
import type { ContextEntry, EntryInput, Splice } from './model';
import { hasHeadingEntries } from './parse';

export type MetadataFields = Readonly<Partial<Record<MetadataFieldName, string>>>;

/** Adds metadata to an input. List items have no fields, so their metadata is added as paragraphs in the body. */
export function addMetadataFields(input: EntryInput, metadata: MetadataFields): EntryInput {
  const nonEmptyFields = Object.entries(metadata).filter(([, value]) => value.trim() !== '');
  if (hasHeadingEntries(input.type))
    return { ...input, fields: { ...input.fields, ...Object.fromEntries(nonEmptyFields) } };

  const paragraphs = [
    input.body ?? '',
    ...nonEmptyFields.map(([name, value]) => `${renderLabel(name)} ${toLf(value).trim()}`),
  ];
  const body = paragraphs.filter((text) => text !== '').join('\n\n');
  return body === '' ? { ...input } : { ...input, body };
}

/** Returns the indentation of the text below an entry's first line. */
export function getBodyIndent(type: EntryType, text: string, { span }: ContextEntry): string {
  if (hasHeadingEntries(type)) return '';
  const lineStart = Math.max(text.lastIndexOf('\n', span.start), text.lastIndexOf('\r', span.start)) + 1;
  const [marker = '- '] = /^\S+ {1,4}(?=\S)/.exec(text.slice(span.start, span.end)) ?? [];
  return (text.slice(lineStart, span.start) + marker).replaceAll(/\S/g, ' ');
}

/** Converts an offset within a line whose indentation was moved to its end. */
function toFileOffset(fileText: string, dedentedText: string, offset: number): number {
  const lineStart = dedentedText.lastIndexOf('\n', offset - 1) + 1;
  const measureIndent = (text: string): number => text.slice(lineStart).search(/[^ \t]|$/);
  return offset + measureIndent(fileText) - measureIndent(dedentedText);
}

/** Returns splices that set metadata fields. An empty value removes the field. All other text is preserved. */
export function setMetadataFields(text: string, entry: ContextEntry, metadata: MetadataFields): Splice[] {
  const { type, span } = entry;
  const indent = getBodyIndent(type, text, entry);
  const fileText = text.slice(span.start, span.end);

  // Readers get a list item without its indentation. Moving that to the end of each line keeps the lines' offsets.
  const indentedLine = new RegExp(String.raw`^( {0,3}\t| {0,${indent.length}})(.*)`, 'gm');
  const dedentedText = indent === '' ? fileText : fileText.replaceAll(indentedLine, '$2$1');
  const title = { start: 0, end: entry.titleSpan.end - span.start };
  const { spans, comments } = findLiteralText(fileText);
  const entryText = readEntryText(dedentedText, { spans: [title, ...spans], comments });

  const values = Object.entries(metadata) as [MetadataFieldName, string][];
  const removedKeys = values.filter(([, value]) => value === '').map(([key]) => key);
  const toSpan = ({ span: { start, end }, isWithinLine }: FieldChange): Span =>
    isWithinLine
      ? { start: toFileOffset(fileText, dedentedText, start), end: toFileOffset(fileText, dedentedText, end) }
      : { start, end };
  const changes = planRemovals(entryText, removedKeys).map((cut) => ({ span: toSpan(cut), text: '' }));

  for (const [key, value] of values) {
    if (value === '') continue;
    const change = planFieldChange(entryText, key, value, indent);
    const { start, end } = toSpan(change);
    const oldValue = removeLabel(fileText.slice(start, end)).replace(/^[ \t]+/, '');
    // A status of several lines is a history, which stays below the new one. Before another field, it is only wrapped.
    const keepsHistory =
      key === 'status' && /[\r\n]/.test(oldValue.trim()) && entryText.findAll(key)[0]?.gapAfter === undefined;
    const history = keepsHistory ? `\n\n${indent}${oldValue}` : '';
    changes.push({ span: { start, end }, text: change.text + history });
  }

  return changes.map((change) => ({
    span: { start: span.start + change.span.start, end: span.start + change.span.end },
    text: toLf(change.text).replaceAll('\n', detectLineEnding(text)),
  }));
}
