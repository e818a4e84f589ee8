/** Finds what an entry still needs before it can be shared. This module has no side effects. */

import { readBodyFields } from '../../core/markdown/body-fields';
import { hasExplanation, omitGroupLabels } from '../../core/markdown/completeness';
import { parseContent } from '../../core/markdown/draft';
import { isPlaceholder } from '../../core/markdown/fields';
import type { ContextEntry, Splice } from '../../core/markdown/model';
import type { Field, Span } from '../../core/text/fields';
import { toFieldKey } from '../../core/text/labels';
import { FIELD_STEPS, QUESTIONS_PROMPT } from '../common/field-prompts';

export interface EntryGap {
  readonly message: string;
  /** The text to replace. */
  readonly span: Span;
}

const getValueSpan = ({ value, span }: Field): Span => ({ start: span.end - value.length, end: span.end });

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

/** Returns the edits that remove the fields that the user left untouched, and a prompt that the user wrote below. */
export const removeUnfilledFields = (text: string, { type, fields }: ContextEntry): Splice[] =>
  omitGroupLabels(type, fields).flatMap((field) => {
    const { start, end } = field.span;
    if (isUnfilled(type, field)) return { span: { start: text.slice(0, start).trimEnd().length, end }, text: '' };
    const prompt = getPrompt(type, field);
    if (prompt === undefined || !field.value.startsWith(`${prompt}\n`)) return [];
    const promptStart = text.indexOf(prompt, start);
    // Without the label, the text below would become part of the field above, which may be the status.
    return { span: { start: text.slice(0, promptStart).trimEnd().length, end: promptStart + prompt.length }, text: '' };
  });

/** Lists the places that Tab should visit after a refused share: the gap, and the prompts below it. */
export const listTabStops = ({ type, fields }: ContextEntry, gap: EntryGap): Span[] => [
  gap.span,
  ...fields
    .filter((field) => isUnfilled(type, field))
    .map(getValueSpan)
    .filter(({ start }) => start > gap.span.end),
];

type TypedContent = Pick<ContextEntry, 'type' | 'content'>;

/** Looks only at the template's fields. An imported record stays as it was written. */
function listPlaceholderFields({ type, content }: TypedContent): string[] {
  const { fields } = parseContent(type, content);
  const names = fields['source'] === undefined ? FIELD_STEPS[type].map(([name]) => name) : [];
  const keys = omitGroupLabels(type, readBodyFields(type, content)).map(({ key }) => key);
  return names.filter((name) => keys.includes(name) && isPlaceholder(fields[name] ?? ''));
}

/** Whether an entry can't be shared as it is. */
export function isUnfinished(entry: TypedContent): boolean {
  const parts = { type: entry.type, ...parseContent(entry.type, entry.content) };
  return isPlaceholder(parts.title) || !hasExplanation(parts) || listPlaceholderFields(entry).length > 0;
}

/** Returns the first gap. A field that still shows its prompt isn't one, because Share removes it. */
export function findGap({ type, title, titleSpan, span, fields, content }: ContextEntry): EntryGap | undefined {
  if (isPlaceholder(title)) return { message: `Give this ${type} a title.`, span: titleSpan };
  const placeholderKeys = listPlaceholderFields({ type, content });
  const placeholder = fields.find(
    (field) => placeholderKeys.includes(field.key) && isPlaceholder(field.value) && !isUnfilled(type, field),
  );
  if (placeholder !== undefined) {
    const message = `Fill in or delete the ${placeholder.name} field.`;
    return { message, span: getValueSpan(placeholder) };
  }
  if (hasExplanation({ type, ...parseContent(type, content) })) return undefined;
  const prompt = fields.find((field) => isUnfilled(type, field));
  const gapSpan = prompt === undefined ? { start: span.end, end: span.end } : getValueSpan(prompt);
  return { message: 'Add one sentence that explains it.', span: gapSpan };
}
