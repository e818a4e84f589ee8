/** Finds what an entry still needs before it can be shared. This module has no side effects. */
import { hasExplanation } from '../../core/markdown/completeness';
import { parseContent } from '../../core/markdown/draft';
import { isPlaceholder, isUnfilled, toFieldKey } from '../../core/markdown/fields';
import type { ContextEntry, ContextField, Span } from '../../core/markdown/model';
import { FIELD_STEPS } from '../common/field-prompts';

export interface EntryGap {
  readonly message: string;
  /** The text to replace. */
  readonly span: Span;
}

const getValueSpan = ({ value, span }: ContextField): Span => ({ start: span.end - value.length, end: span.end });

type EntryText = Pick<ContextEntry, 'type' | 'content'>;

/** Looks only at the template's fields. An imported record stays as it was written. */
function listPlaceholderFields({ type, content }: EntryText): string[] {
  const { fields } = parseContent(type, content);
  const names = fields['source'] === undefined ? FIELD_STEPS[type].map(([name]) => name) : [];
  return names.filter((name) => fields[name] !== undefined && isPlaceholder(fields[name]));
}

/** Whether an entry can't be shared as it is. */
export function isDraft(entry: EntryText): boolean {
  const parts = { type: entry.type, ...parseContent(entry.type, entry.content) };
  return isPlaceholder(parts.title) || !hasExplanation(parts) || listPlaceholderFields(entry).length > 0;
}

/** Returns the first gap. A field that still shows its prompt isn't one, because Share removes it. */
export function findGap({ type, title, titleSpan, span, fields, content }: ContextEntry): EntryGap | undefined {
  if (isPlaceholder(title)) return { message: `Give this ${type} a title.`, span: titleSpan };
  const placeholderKeys = listPlaceholderFields({ type, content });
  const placeholder = fields.find(
    ({ name, value }) => placeholderKeys.includes(toFieldKey(name)) && isPlaceholder(value) && !isUnfilled(value),
  );
  if (placeholder !== undefined) {
    const message = `${placeholder.name} is a placeholder ("${placeholder.value}"). Write a sentence, or delete it.`;
    return { message, span: getValueSpan(placeholder) };
  }
  if (hasExplanation({ type, ...parseContent(type, content) })) return undefined;
  const prompt = fields.find(({ value }) => isUnfilled(value));
  const gapSpan = prompt === undefined ? { start: span.end, end: span.end } : getValueSpan(prompt);
  return { message: 'Add one sentence that explains it.', span: gapSpan };
}
