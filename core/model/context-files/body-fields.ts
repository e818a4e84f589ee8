/**
 * Reads and changes an entry's fields, which are labeled paragraphs such as `**Context**: …`, without moving them or
 * changing the text around them. The "body" is the text below the entry's title. A field's `key` is its normalized
 * label, such as `context`.
 */

import { HubError } from '../../base/errors';
import type { EntryType } from '../entry/entry';
import { getTypeInfo } from '../entry/entry-types';
import { type FieldChange, listCuts } from '../fields/edit';
import { listTemplateFields } from '../fields/field-table';
import { type Field, sharesLine } from '../fields/fields';
import { renderField } from '../fields/labels';
import { findLiteralText } from '../fields/literal-text';
import { readEntryText } from '../fields/parse';
import { omitGroupLabels } from './completeness';
import type { EntryInput } from './model';
import { buildOutline, filterWithinSpan } from './outline';

/** Reads the fields in the text below a title. Conventions and tasks have none. */
export const readBodyFields = (type: EntryType, body = ''): readonly Field[] =>
  getTypeInfo(type).form === 'heading' && body.includes('**') ? readEntryText(body, findLiteralText(body)).fields : [];

/** Ends each field above the next heading, because the section there is more than the field's value. */
function endAtHeadings(body: string, fields: readonly Field[], maxLevel: number): Field[] {
  const headings = fields.length === 0 ? [] : buildOutline(body).headings.filter(({ level }) => level <= maxLevel);
  return fields.map((field) => {
    const [heading] = filterWithinSpan(headings, field.span);
    if (heading === undefined) return field;
    const { start } = field.span;
    const end = start + body.slice(start, heading.start).trimEnd().length;
    return { ...field, value: body.slice(field.valueStart, end).trim(), span: { start, end } };
  });
}

/**
 * Replaces or removes some of a body's fields.
 * @param replace returns a field's new text, `''` to remove the field, or undefined to keep it
 */
export function replaceFields(
  body: string,
  fields: readonly Field[],
  replace: (field: Field) => string | undefined,
): string {
  const changes: FieldChange[] = [];
  const removedFields: Field[] = [];
  for (const field of fields) {
    const newText = replace(field);
    if (newText === '') removedFields.push(field);
    else if (newText !== undefined) changes.push({ span: field.span, text: newText, isWithinLine: sharesLine(field) });
  }

  let text = '';
  let offset = 0;
  for (const change of [...changes, ...listCuts(body, removedFields)].sort((a, b) => a.span.start - b.span.start)) {
    text += body.slice(offset, change.span.start) + change.text;
    offset = change.span.end;
    // A removed paragraph takes the whitespace below it along.
    if (change.text === '' && !change.isWithinLine) offset += body.slice(offset).search(/\S|$/);
  }
  return text + body.slice(offset);
}

/**
 * Removes the standard fields that the author left empty.
 * @param templateLabels the labels that ctx wrote, which are removed even if the author's own labels follow
 */
export function removeEmptyFields(type: EntryType, body: string, templateLabels: readonly string[]): string {
  // A `###` heading below a label belongs to that field. A `#` or `##` heading starts a section, and ends the field.
  const fields = endAtHeadings(body, readBodyFields(type, body), 2);
  const fieldStarts = new Set(omitGroupLabels(type, fields).map(({ span }) => span.start));
  return replaceFields(body, fields, ({ key, name, value, span }) => {
    const isEmpty = value === '' && listTemplateFields(type).includes(key);
    return isEmpty && (fieldStarts.has(span.start) || templateLabels.includes(name)) ? '' : undefined;
  });
}

/**
 * Lets separately given fields override those in a whole text.
 * @throws HubError `invalid` if the text has such a field more than once
 */
export function overrideBodyFields<D extends Pick<EntryInput, 'type' | 'fields' | 'body' | 'isWholeText'>>(
  input: D,
): D {
  if (input.isWholeText !== true || input.body === undefined) return input;
  const values = new Map(Object.entries(input.fields));
  const overriddenKeys = new Set<string>();
  // Whatever follows the status on its line stays.
  const [status] = readEntryText(input.body, findLiteralText(input.body)).findAll('status');
  const fields = endAtHeadings(input.body, readBodyFields(input.type, input.body), Infinity).map((field) =>
    field.span.start === status?.span.start && sharesLine(status) ? { ...status, key: field.key } : field,
  );

  const body = replaceFields(input.body, fields, ({ key, name, value: oldValue }) => {
    const value = values.get(key)?.trim();
    if (value === undefined) return undefined;
    if (overriddenKeys.has(key))
      throw new HubError('invalid', `The text has **${name}** more than once, so an option can't replace it.`);
    overriddenKeys.add(key);

    // A status is one paragraph, and the author's prose may follow it. The prose starts at the first blank line.
    const prose = key === 'status' ? oldValue.slice(oldValue.search(/\n[ \t]*\n|$/)) : '';
    return value === '' ? prose.trimStart() : renderField(name, value) + prose;
  });

  return { ...input, body, fields: Object.fromEntries([...values].filter(([key]) => !overriddenKeys.has(key))) };
}
