/** Decides what happens to the unfilled parts of an entry template when it is shared. This module has no side effects. */
import { isPlaceholder, toFieldKey } from '../../core/markdown/fields';
import { getTypeInfo } from '../../core/entry/entry-types';
import type { ContextEntry, ContextField, Span } from '../../core/markdown/model';
import { hasHeadingEntries } from '../../core/markdown/parse';
import { parseContent } from '../../core/markdown/draft';

/** Matches an empty value, or a question in brackets, as every template writes its prompts. */
const UNTOUCHED_VALUE = /^(?:\[[^[\]?]*\?[^[\]]*\])?$/;

const isUntouched = ({ value }: ContextField): boolean => UNTOUCHED_VALUE.test(value);

/** Returns the spans to delete: each field that the user left as it was, with the blank lines above it. */
export const findUntouchedFields = (text: string, { span, fields }: ContextEntry): Span[] =>
  fields.filter(isUntouched).map((field) => ({
    start: span.start + text.slice(span.start, field.span.start).trimEnd().length,
    end: field.span.end,
  }));

export interface Gap {
  readonly message: string;
  /** The text to replace. */
  readonly span: Span;
}

const getValueSpan = ({ value, span }: ContextField): Span => ({ start: span.end - value.length, end: span.end });

/** Finds the first thing that the user must still write before the entry can be shared. */
export function findGap(entry: ContextEntry): Gap | undefined {
  const { type, title, titleSpan, fields } = entry;
  if (isPlaceholder(title)) return { message: `Give this ${type} a title.`, span: titleSpan };
  const placeholder = fields.find((field) => isPlaceholder(field.value) && !isUntouched(field));
  if (placeholder !== undefined) {
    const message = `${placeholder.name} is a placeholder ("${placeholder.value}"). Write a sentence, or delete the field.`;
    return { message, span: getValueSpan(placeholder) };
  }
  if (!hasHeadingEntries(type) || hasSentence(entry)) return undefined;
  const firstPrompt = fields.find(isUntouched);
  const span = firstPrompt === undefined ? { start: entry.span.end, end: entry.span.end } : getValueSpan(firstPrompt);
  return { message: 'Add one sentence that says why.', span };
}

function hasSentence({ type, title, fields, content }: ContextEntry): boolean {
  const explains = (field: ContextField): boolean =>
    getTypeInfo(type).fields.includes(toFieldKey(field.name)) &&
    toFieldKey(field.name) !== 'status' &&
    !isUntouched(field) &&
    field.value !== title;
  return parseContent(type, content).body !== undefined || fields.some(explains);
}
