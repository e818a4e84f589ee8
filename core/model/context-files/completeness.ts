/** Decides whether an entry says enough to be saved or shared: a title and one sentence. */

import { listTemplateFields, isBookkeepingField } from '../fields/field-table';
import type { Field } from '../fields/fields';
import { toFieldKey } from '../fields/labels';
import { removeHtmlComments } from './comments';
import { isPlaceholder } from './fields';
import type { EntryInput } from './model';
import { hasHeadingEntries } from './parse';

/**
 * Leaves out each empty label that only introduces the author's custom labels, as `**Consequences**:` does above
 * `**Good**:`.
 */
export function omitGroupLabels(type: EntryInput['type'], fields: readonly Field[]): Field[] {
  const isCustomLabel = (key: string): boolean => !isBookkeepingField(key) && !listTemplateFields(type).includes(key);
  return fields.filter(({ value }, index) => {
    const nextField = fields[index + 1];
    return value !== '' || nextField === undefined || !isCustomLabel(nextField.key);
  });
}

const isSentence = (text: string): boolean => !isPlaceholder(removeHtmlComments(text).text);

function isExplainingField(key: string, value: string, title: string): boolean {
  if (isBookkeepingField(key)) {
    // A date or a status explains nothing. But a field runs up to the next label, so prose may follow its first
    // paragraph.
    const firstParagraphEnd = value.search(/\n[ \t]*\n|\n#|$/);
    return key !== 'questions' && isSentence(value.slice(firstParagraphEnd));
  }

  // An existing entry's `Decision` field may be a copy of its title.
  const repeatsTitle = key === 'decision' && value === title;
  return !repeatsTitle && isSentence(value);
}

/** Whether the body or any field explains the title. A convention or task needs only its title. */
export function hasExplanation({
  type,
  title,
  body,
  fields,
}: Pick<EntryInput, 'type' | 'title' | 'body' | 'fields'>): boolean {
  if (!hasHeadingEntries(type) || isSentence(body ?? '')) return true;
  return Object.entries(fields).some(([name, value]) => isExplainingField(toFieldKey(name), value, title));
}
