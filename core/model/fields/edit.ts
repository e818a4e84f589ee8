/** Changes the field that readers use, in a file or in shared text, and keeps all other text. */

import type { MetadataFieldName } from './field-table';
import { type Field, sharesLine, type Span } from './fields';
import { capitalize, renderLabel } from './labels';
import { STATUS_MARKER, mayHaveField } from './markers';
import { type EntryText, parseEntryText } from './parse';
import { removeReferenceTitles } from './reference-titles';

export interface FieldChange {
  readonly span: Span;
  readonly text: string;
  /** Whether other fields stay on its line. Otherwise, its span starts with the line's indentation. */
  readonly isWithinLine: boolean;
}

const skipIndent = (text: string, { span }: Field): number =>
  span.start + text.slice(span.start, span.end).search(/\S/);

/** Returns the end of the last line before an offset that isn't blank. */
function findEndBefore(text: string, offset: number): number {
  const end = text.slice(0, offset).trimEnd().length;
  return end + text.slice(end, offset).search(/[\r\n]|$/);
}

/** Lists what to cut to remove fields, in order. A field that shares its line takes one separator along. */
export function listCuts(text: string, fields: readonly Field[]): FieldChange[] {
  // Neighbors on a line go together, so that no separator is cut twice or left over.
  const runs: { first: Field; last: Field }[] = [];
  for (const field of fields.toSorted((a, b) => a.span.start - b.span.start)) {
    const run = runs.at(-1);
    if (run?.last.gapAfter?.end === field.span.start) run.last = field;
    else runs.push({ first: field, last: field });
  }

  return runs.map(({ first, last }) => {
    const { end } = last.span;
    if (first.gapBefore !== undefined)
      return { span: { start: first.gapBefore.start, end }, text: '', isWithinLine: true };
    if (last.gapAfter !== undefined)
      return { span: { start: skipIndent(text, first), end: last.gapAfter.end }, text: '', isWithinLine: true };
    return { span: { start: first.span.start, end }, text: '', isWithinLine: false };
  });
}

/** Returns the changes that remove fields, with the blank lines above them. */
export function planRemovals({ raw, findAll }: EntryText, keys: readonly MetadataFieldName[]): FieldChange[] {
  const fields = keys.flatMap((key) => findAll(key).slice(0, 1));
  return listCuts(raw, fields).map((cut) =>
    cut.isWithinLine ? cut : { ...cut, span: { start: findEndBefore(raw, cut.span.start), end: cut.span.end } },
  );
}

/** Sets a field that shares its line. Its label stays like its neighbors', if it has the standard name. */
function planValueChange(raw: string, field: Field, key: MetadataFieldName, value: string): FieldChange {
  const start = skipIndent(raw, field);
  const label = field.name === capitalize(key) ? raw.slice(start, field.valueStart).trimEnd() : renderLabel(key);
  const text = `${label} ${value.trim()}`;
  return {
    span: { start, end: field.span.end },
    // A reference's title is kept from the hub only at the start of a line.
    text: field.gapBefore === undefined ? text : removeReferenceTitles(text),
    isWithinLine: true,
  };
}

/** Returns the change that sets a field. On a line of its own, the label gets its standard spelling. */
export function planFieldChange(
  { raw, findAll, optionsStart }: EntryText,
  key: MetadataFieldName,
  value: string,
  indent = '',
): FieldChange {
  const [field] = findAll(key);
  const paragraph = `${indent}${renderLabel(key)} ${value.trim()}`;
  if (field === undefined) {
    // Above the options, the status can't be taken for one of theirs.
    const start = key === 'status' && optionsStart !== undefined ? findEndBefore(raw, optionsStart) : raw.length;
    return { span: { start, end: start }, text: `\n\n${paragraph}`, isWithinLine: false };
  }
  if (sharesLine(field)) return planValueChange(raw, field, key, value);
  return { span: field.span, text: paragraph, isWithinLine: false };
}

const replaceSpan = (content: string, { start, end }: Span, text: string): string =>
  content.slice(0, start) + text + content.slice(end);

function withField(entryText: EntryText, key: MetadataFieldName, value: string): string {
  if (value === '') return withoutField(entryText, key);
  const { span, text } = planFieldChange(entryText, key, value);
  return replaceSpan(entryText.raw, span, text);
}

function withoutField({ raw, findAll }: EntryText, key: MetadataFieldName): string {
  const [cut] = listCuts(raw, findAll(key).slice(0, 1));
  const text = cut === undefined ? raw : replaceSpan(raw, cut.span, '');
  return text.replaceAll(/\n{3,}/g, '\n\n').trimEnd();
}

/** Changes a field of shared text where it is. An empty value removes the field. */
export const setField = (content: string, key: MetadataFieldName, value: string): string =>
  withField(parseEntryText(content), key, value);

/** Removes a field. It also collapses blank lines, so that two texts that differ only in this field become equal. */
export const removeField = (content: string, key: MetadataFieldName): string =>
  withoutField(parseEntryText(content), key);

/**
 * Sets the status of an entry that has no file. It goes last, so that the text matches the versions that hubs have
 * stored, unless it shares its line, or readers would miss it there: below another status, or in a code block that is
 * never closed. Its label gets the standard spelling, by which a removal is recognized.
 */
export function setStatusField(content: string, status: string, parse = parseEntryText): string {
  const findStatus = (text: string): Field | undefined => parse(text).findAll('status')[0];
  const field = findStatus(content);
  if (field !== undefined && sharesLine(field)) return replaceSpan(content, field.span, STATUS_MARKER + status.trim());

  const text = withoutField(parse(content), 'status');
  const candidate = withField(parse(findStatus(text) === undefined ? text : content), 'status', status);
  return findStatus(candidate)?.value === status.trim()
    ? candidate
    : text.replace(/\n+|$/, () => `\n\n${STATUS_MARKER}${status}\n\n`).trimEnd();
}

/** Cuts fields out of their text, with the blank lines above them. */
export function omitFields(text: string, fields: readonly Field[]): string {
  let result = '';
  let offset = 0;
  for (const { span, isWithinLine } of listCuts(text, fields)) {
    const before = text.slice(offset, span.start);
    result += isWithinLine ? before : before.trimEnd();
    offset = span.end;
  }
  return result + text.slice(offset);
}

/** Removes the search questions, which help with ranking but add nothing for readers. */
export const removeQuestions = (content: string): string =>
  mayHaveField(content, 'questions') ? omitFields(content, parseEntryText(content).findAll('questions')) : content;

/** Removes a `**Decision**` field that only repeats the title, as existing entries may have it. */
export function removeTitleCopy(text: string, title: string): string {
  const copies = parseEntryText(text).fields.filter(({ key, value }) => key === 'decision' && value === title);
  return omitFields(text, copies);
}
