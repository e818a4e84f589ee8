/** Decides whether an entry says enough to be saved or shared: a title and one sentence. No I/O. */
import { removeHtmlComments } from './comments';
import { isPlaceholder, toFieldKey } from './fields';
import type { Draft } from './model';
import { hasHeadingEntries } from './parse';

/** Fields that describe an entry instead of explaining it. */
const METADATA_KEYS: ReadonlySet<string> = new Set([
  'status',
  'date',
  'questions',
  'about',
  'replaces',
  'confirmed',
  'not confirmed',
]);

const isSentence = (text: string): boolean => !isPlaceholder(removeHtmlComments(text).text);

/** Whether the body or any field explains the title. A convention or task needs only its title. */
export function hasExplanation({
  type,
  title,
  body,
  fields,
}: Pick<Draft, 'type' | 'title' | 'body' | 'fields'>): boolean {
  if (!hasHeadingEntries(type) || isSentence(body ?? '')) return true;
  return Object.entries(fields).some(([name, value]) => {
    const key = toFieldKey(name);
    // Version 0.4.0 and earlier copied the title to this field.
    return !METADATA_KEYS.has(key) && !(key === 'decision' && value === title) && isSentence(value);
  });
}
