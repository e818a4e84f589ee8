/** Recognizes an entry that 0.4.0 or earlier wrote from the same input, so that adding it again changes nothing. */

import { toFieldKey } from '../fields/labels';
import { readBodyFields } from './body-fields';
import { parseContent } from './draft';
import type { Draft } from './model';

/**
 * Those versions sorted a text's fields, and copied a decision's title to `**Decision**`. They also merged repeated
 * labels, which changed the meaning, so such an entry doesn't count as the same.
 */
export function toLegacyDraft(draft: Draft): Draft {
  const { type, title, body = '', isWholeText } = draft;
  const keys = isWholeText === true ? readBodyFields(type, body).map(({ name }) => toFieldKey(name)) : [];
  if (new Set(keys).size < keys.length) return draft;
  const parts = isWholeText === true ? parseContent(type, `${title}\n\n${body}`) : draft;
  const bodyFields = Object.fromEntries(Object.entries(parts.fields).filter(([, value]) => value !== ''));
  const defaults = type === 'decision' ? { status: 'Accepted', decision: title } : {};
  return { ...draft, body: parts.body, fields: { ...defaults, ...bodyFields, ...draft.fields } };
}
