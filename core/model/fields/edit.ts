/** Changes the field that readers use, in a file or in shared text, and keeps all other text. */

import type { MetadataFieldName } from './field-table';
import type { Field } from './fields';
import { renderLabel } from './labels';
import { STATUS_MARKER, mayHaveField } from './markers';
import { type EntryText, parseEntryText, getField } from './parse';

/**
 * Returns the splice that sets a field. An empty value removes it. The label gets its standard spelling.
 */
export function planFieldChange(
  { raw, findAll, optionsStart }: EntryText,
  key: MetadataFieldName,
  value: string,
  indent = '',
) {
  const [field] = findAll(key);
  const paragraph = `${indent}${renderLabel(key)} ${value.trim()}`;
  // Returns the end of the last line before an offset that isn't blank.
  const findEndBefore = (offset: number): number => {
    const end = raw.slice(0, offset).trimEnd().length;
    return end + raw.slice(end, offset).search(/[\r\n]|$/);
  };
  if (field === undefined) {
    // Above the options, the status can't be taken for one of theirs.
    const start = key === 'status' && optionsStart !== undefined ? findEndBefore(optionsStart) : raw.length;
    return { span: { start, end: start }, text: value === '' ? '' : `\n\n${paragraph}` };
  }
  if (value === '') return { span: { ...field.span, start: findEndBefore(field.span.start) }, text: '' };
  return { span: field.span, text: paragraph };
}

/** Changes a field of shared text where it is. An empty value removes the field. */
export function setField(content: string, key: MetadataFieldName, value: string): string {
  if (value === '') return removeField(content, key);
  const { span, text } = planFieldChange(parseEntryText(content), key, value);
  return content.slice(0, span.start) + text + content.slice(span.end);
}

/** Removes a field. It also collapses blank lines, so that two texts that differ only in this field become equal. */
export function removeField(content: string, key: MetadataFieldName): string {
  const { start = 0, end = 0 } = parseEntryText(content).findAll(key)[0]?.span ?? {};
  return (content.slice(0, start) + content.slice(end)).replaceAll(/\n{3,}/g, '\n\n').trimEnd();
}

/**
 * Sets the status of an entry that has no file. It goes last, so that the text matches the versions
 * that hubs have stored, unless readers would miss it there: below another status, or in a code block that is never closed.
 */
export function setStatusField(content: string, status: string): string {
  const text = removeField(content, 'status');
  const candidate = setField(getField(text, 'status') === undefined ? text : content, 'status', status);
  return getField(candidate, 'status') === status.trim()
    ? candidate
    : text.replace(/\n+|$/, () => `\n\n${STATUS_MARKER}${status}\n\n`).trimEnd();
}

/** Cuts fields out of their text, with the blank lines above them. */
export const omitFields = (text: string, fields: readonly Field[]): string =>
  fields.map(({ span }, index) => text.slice(fields[index - 1]?.span.end, span.start).trimEnd()).join('') +
  text.slice(fields.at(-1)?.span.end);

/** Removes the search questions, which help with ranking but add nothing for readers. */
export const removeQuestions = (content: string): string =>
  mayHaveField(content, 'questions') ? omitFields(content, parseEntryText(content).findAll('questions')) : content;

/** Removes a `**Decision**` field that only repeats the title, as existing entries may have it. */
export function removeTitleCopy(text: string, title: string): string {
  const copies = parseEntryText(text).fields.filter(({ key, value }) => key === 'decision' && value === title);
  return omitFields(text, copies);
}
