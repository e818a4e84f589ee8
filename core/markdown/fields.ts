/** Finds the `**Name**: value` paragraphs of decisions and learnings, and recognizes placeholders. */
import { startsWithFence } from '../base/code-fence';
import { ENTRY_TYPES, getTypeInfo } from '../entry/entry-types';
import { findLineSpans } from '../base/blocks';
import type { ContextField, Span } from './model';

export const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

export const toLf = (text: string): string => text.replaceAll(/\r\n?/g, '\n');

/** Compares by code unit, so that the sort order is the same on every machine. */
export const compareStrings = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

export const removeAccents = (text: string): string => text.normalize('NFD').replaceAll(/\p{M}/gu, '');

/** Normalizes a field name to lowercase singular, so that `Consequences` matches `Consequence`. */
export function toFieldKey(name: string): string {
  const key = name.trim().toLowerCase();
  return /^(?:consequence|lesson|application|rationale|decision|context)s$/.test(key) ? key.slice(0, -1) : key;
}

/**
 * Returns the name used for a field in a draft. The name is lowercase, like `context`, unless it has custom
 * capitalization.
 */
export function toDraftFieldName(name: string): string {
  const key = toFieldKey(name);
  const capitalizedName = capitalize(name.trim());
  const isStandardField = ENTRY_TYPES.some((type) => getTypeInfo(type).fields.includes(key));
  return isStandardField || capitalizedName === capitalize(capitalizedName.toLowerCase()) ? key : capitalizedName;
}

const FIELD = /^\*\*([^*\s](?:[^*\n]{0,60}[^*\s])?)(?:\*\*[ \t]*:|:[ \t]*\*\*)[ \t]*/;

/**
 * Finds the fields in a span. Each field extends to the start of the next field.
 * @param opaqueBlocks sorted code and HTML blocks, which are skipped
 */
export function findFields(text: string, span: Span, opaqueBlocks: readonly Span[]): ContextField[] {
  const fieldStarts: { readonly name: string; readonly start: number; readonly valueStart: number }[] = [];
  let blockIndex = 0;
  for (const [start, end] of findLineSpans(text, span.start, span.end)) {
    while ((opaqueBlocks[blockIndex]?.end ?? Infinity) < start) blockIndex++;
    if ((opaqueBlocks[blockIndex]?.start ?? Infinity) <= start || !text.startsWith('**', start)) continue;
    const [label = '', name] = FIELD.exec(text.slice(start, end)) ?? [];
    if (name !== undefined) fieldStarts.push({ name: name.replace(/:$/, ''), start, valueStart: start + label.length });
  }
  return fieldStarts.map(({ name, start, valueStart }, index) => {
    const end = start + text.slice(start, fieldStarts[index + 1]?.start ?? span.end).trimEnd().length;
    return { name, value: toLf(text.slice(valueStart, end)).trim(), span: { start, end } };
  });
}

/**
 * Matches values that must start on a new line: lists, quotes and tables. So must code. Other values go on the same
 * line as the field name.
 */
const BLOCK_START = /^(?:[-*+>|]|#{3,6}[ \t]|\d{1,9}[.)]|<|[^\n|]*\|[^\n]*\n[ \t]*:?-[-:| \t]*(?:\n|$))/;

export const renderField = (name: string, value: string): string =>
  `**${capitalize(name)}**:${startsWithFence(value) || BLOCK_START.test(value) ? '\n' : ' '}${value}`;

const PLACEHOLDERS: ReadonlySet<string> = new Set(
  (
    '|tbd|tba|tbc|todo|fixme|n/a|na|none|nil|null|undefined|pending|placeholder|unknown|later|x|xx|xxx' +
    '|to be determined|to be defined|to be done|to do|fill in|fill me in|fill this in|not applicable|lorem ipsum'
  ).split('|'),
);

/**
 * Matches unfilled template text in brackets, such as `[why]`, `<context>` or `{{x}}`. Links and checkboxes don't
 * count.
 */
const TEMPLATE_TEXT = /^(?:\[[^[\]]+\]|<[^<>]+>|\{+[^{}]+\}+)$/;

/** Whether a value is a placeholder: `tbd`, `n/a`, `…`, punctuation alone, or unfilled template text. */
export function isPlaceholder(value: string): boolean {
  const normalizedValue = value.trim().toLowerCase();
  return (
    TEMPLATE_TEXT.test(normalizedValue) ||
    !/[\p{L}\p{N}\p{Extended_Pictographic}]/u.test(normalizedValue) ||
    PLACEHOLDERS.has(normalizedValue.replaceAll(/[\s"'`*_~.,;:!?…–—-]+/gu, ' ').trim())
  );
}
