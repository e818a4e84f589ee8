/** Finds what an entry still needs before it can be shared. This module has no side effects. */

import { readBodyFields } from '../../core/model/context-files/body-fields';
import { hasExplanation, omitGroupLabels } from '../../core/model/context-files/completeness';
import { parseContent } from '../../core/model/context-files/entry-input';
import { isPlaceholder } from '../../core/model/context-files/fields';
import type { ContextEntry, EntryInput, Splice } from '../../core/model/context-files/model';
import type { Field } from '../../core/model/fields/fields';
import { toFieldKey } from '../../core/model/fields/labels';
import { FIELD_STEPS, QUESTIONS_PROMPT } from '../common/field-prompts';

/** @returns the text that a template puts in the field, or undefined if no template has the field */
function getPrompt(type: ContextEntry['type'], { name }: Field): string | undefined {
  const key = toFieldKey(name);
  const prompt = key === 'questions' ? QUESTIONS_PROMPT : FIELD_STEPS[type].find(([field]) => field === key)?.[1];
  return prompt && `[${prompt}]`;
}

/** Whether a template's field is empty or still shows its prompt. Anything else, even in brackets, is the user's text. */
function isUnfilled(type: ContextEntry['type'], field: Field): boolean {
  const prompt = getPrompt(type, field);
  return prompt !== undefined && (field.value === '' || field.value === prompt);
}

/** Returns an edit that removes a range of the text, along with the white space before it. */
const toRemoval = (text: string, start: number, end: number): Splice => ({
  span: { start: text.slice(0, start).trimEnd().length, end },
  text: '',
});

/** Returns the edits that remove the fields that the user left untouched, and a prompt that the user wrote below. */
export function removeUnfilledFields(text: string, { type, fields }: ContextEntry): Splice[] {
  const removals: Splice[] = [];
  for (const field of omitGroupLabels(type, fields)) {
    const { start, end } = field.span;
    const prompt = getPrompt(type, field);
    if (isUnfilled(type, field)) {
      removals.push(toRemoval(text, start, end));
    } else if (prompt !== undefined && field.value.startsWith(`${prompt}\n`)) {
      // Remove only the prompt. Without the label, the user's text would become part of the field above, which may be
      // the status.
      const promptStart = text.indexOf(prompt, start);
      removals.push(toRemoval(text, promptStart, promptStart + prompt.length));
    }
  }
  return removals;
}

type TypedContent = Pick<ContextEntry, 'type' | 'content'>;

/**
 * Lists the template's fields that still contain a placeholder. An imported record, which has a `source` field, has
 * none, because it stays as it was written.
 */
function listPlaceholderFields({ type, content }: TypedContent): string[] {
  const { fields } = parseContent(type, content);
  const names = fields['source'] === undefined ? FIELD_STEPS[type].map(([name]) => name) : [];
  const keys = omitGroupLabels(type, readBodyFields(type, content)).map(({ key }) => key);
  return names.filter((name) => keys.includes(name) && isPlaceholder(fields[name] ?? ''));
}

/** Says what an entry lacks to be shared, if anything. */
export function describeGap(parts: Pick<EntryInput, 'type' | 'title' | 'body' | 'fields'>): string | undefined {
  if (isPlaceholder(parts.title)) return `Give this ${parts.type} a title.`;
  return hasExplanation(parts) ? undefined : 'Add one sentence that explains it.';
}

const describeContentGap = ({ type, content }: TypedContent): string | undefined =>
  describeGap({ type, ...parseContent(type, content) });

/** Whether an entry in a file can't be shared as it is. */
export const isUnfinished = (entry: TypedContent): boolean =>
  describeContentGap(entry) !== undefined || listPlaceholderFields(entry).length > 0;

/** Like {@link describeGap}, for an entry in a file. A field that still shows its prompt isn't a gap, because Share removes it. */
export function describeGapInFile(entry: ContextEntry): string | undefined {
  const placeholderKeys = listPlaceholderFields(entry);
  const placeholder = entry.fields.find(
    (field) => placeholderKeys.includes(field.key) && isPlaceholder(field.value) && !isUnfilled(entry.type, field),
  );
  if (placeholder === undefined || isPlaceholder(entry.title)) return describeContentGap(entry);
  return `Fill in or delete the ${placeholder.name} field.`;
}
