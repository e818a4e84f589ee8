/** Reads and changes labeled paragraphs in a body where they are, and leaves the text around them as it is. No I/O. */

import { HubError } from '../base/errors';
import type { EntryType } from '../entry/entry';
import { getTypeInfo } from '../entry/entry-types';
import type { Field } from '../text/fields';
import { renderField } from '../text/labels';
import { findLiteralText } from '../text/literal-text';
import { readEntryText } from '../text/parse';
import { omitGroupLabels } from './completeness';
import type { Draft } from './model';

export const readBodyFields = (type: EntryType, body = ''): readonly Field[] =>
  getTypeInfo(type).form === 'heading' && body.includes('**') ? readEntryText(body, findLiteralText(body)).fields : [];

/** @param replace returns a field's new text, `''` to remove the field, or undefined to keep it */
export function replaceBodyFields(
  type: EntryType,
  body: string,
  replace: (field: Field) => string | undefined,
): string {
  const fields = readBodyFields(type, body);
  let text = '';
  let offset = 0;
  for (const [index, field] of fields.entries()) {
    const newText = replace(field);
    if (newText === undefined) continue;
    text += body.slice(offset, field.span.start) + newText;
    offset = newText === '' ? (fields[index + 1]?.span.start ?? body.length) : field.span.end;
  }
  return text + body.slice(offset);
}

/**
 * Removes the standard fields that the author left empty.
 * @param templateLabels the labels that ctx wrote, which are removed even if the author's own labels follow
 */
export function removeEmptyFields(type: EntryType, body: string, templateLabels: readonly string[]): string {
  const fieldStarts = new Set(omitGroupLabels(type, readBodyFields(type, body)).map(({ span }) => span.start));
  return replaceBodyFields(type, body, ({ key, name, value, span }) => {
    const isEmpty = value === '' && getTypeInfo(type).fields.includes(key);
    return isEmpty && (fieldStarts.has(span.start) || templateLabels.includes(name)) ? '' : undefined;
  });
}

/**
 * Lets separately given fields override those in a whole text.
 * @throws HubError `invalid` if the text has such a field more than once
 */
export function overrideBodyFields<D extends Pick<Draft, 'type' | 'fields' | 'body' | 'isWholeText'>>(draft: D): D {
  if (draft.isWholeText !== true || draft.body === undefined) return draft;
  const values = new Map(Object.entries(draft.fields));
  const overriddenKeys = new Set<string>();
  const body = replaceBodyFields(draft.type, draft.body, ({ key, name }) => {
    const value = values.get(key)?.trim();
    if (value === undefined) return undefined;
    if (overriddenKeys.has(key))
      throw new HubError('invalid', `The text has **${name}** more than once, so an option can't replace it.`);
    overriddenKeys.add(key);
    return value === '' ? '' : renderField(name, value);
  });
  return { ...draft, body, fields: Object.fromEntries([...values].filter(([key]) => !overriddenKeys.has(key))) };
}
