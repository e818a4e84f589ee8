/** Recognizes an entry that 0.4.0 or earlier wrote from the same input, so that adding it again changes nothing. */

import { readBodyFields } from '../model/context-files/body-fields';
import { parseContent } from '../model/context-files/entry-input';
import type { EntryInput } from '../model/context-files/model';
import { toFieldKey } from '../model/fields/labels';

/**
 * Those versions sorted a text's fields, and copied a decision's title to `**Decision**`. They also merged repeated
 * labels, which changed the meaning, so such an entry isn't treated as the same.
 */
export function toLegacyInput(input: EntryInput): EntryInput {
  const { type, title, body = '', isWholeText } = input;
  const keys = isWholeText === true ? readBodyFields(type, body).map(({ name }) => toFieldKey(name)) : [];
  if (new Set(keys).size < keys.length) return input;
  const parts = isWholeText === true ? parseContent(type, `${title}\n\n${body}`) : input;
  const bodyFields = Object.fromEntries(Object.entries(parts.fields).filter(([, value]) => value !== ''));
  const defaults = type === 'decision' ? { status: 'Accepted', decision: title } : {};
  return { ...input, body: parts.body, fields: { ...defaults, ...bodyFields, ...input.fields } };
}
