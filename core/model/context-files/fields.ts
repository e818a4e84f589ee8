/** Helpers for the names and values of an input's fields. */

import { ENTRY_TYPES } from '../entry/entry-types';
import { listTemplateFields } from '../fields/field-table';
import { toFieldKey, capitalize } from '../fields/labels';

export const toLf = (text: string): string => (text.includes('\r') ? text.replaceAll(/\r\n?/g, '\n') : text);

/** Compares by code unit, so that the sort order is the same on every machine. */
export function compareStrings(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}

export const removeAccents = (text: string): string => text.normalize('NFD').replaceAll(/\p{M}/gu, '');

/**
 * Returns the name used for a field in an input. The name is lowercase, like `context`, unless it has custom
 * capitalization.
 */
export function toInputFieldName(name: string): string {
  const key = toFieldKey(name);
  const capitalizedName = capitalize(name.trim());
  const isStandardField = ENTRY_TYPES.some((type) => listTemplateFields(type).includes(key));
  return isStandardField || capitalizedName === capitalize(capitalizedName.toLowerCase()) ? key : capitalizedName;
}

const PLACEHOLDERS: ReadonlySet<string> = new Set(
  (
    '|tbd|tba|tbc|todo|fixme|n/a|na|none|nil|null|undefined|pending|placeholder|unknown|later|x|xx|xxx' +
    '|to be determined|to be defined|to be done|to do|fill in|fill me in|fill this in|not applicable|lorem ipsum'
  ).split('|'),
);

/**
 * Matches unfilled template text in brackets, such as `[why]`, `<context>` or `{{x}}`. It doesn't match a link, or a
 * checkbox with text after it.
 */
const TEMPLATE_TEXT = /^(?:\[[^[\]]+\]|<[^<>]+>|\{+[^{}]+\}+)$/;

/** Whether a value is punctuation alone, or unfilled template text. */
export const isUnfilled = (value: string): boolean =>
  TEMPLATE_TEXT.test(value.trim()) || !/[\p{L}\p{N}\p{Extended_Pictographic}]/u.test(value);

/** Whether a value is only a placeholder for a sentence: it is unfilled, or only a word such as `tbd` or `n/a`. */
export function isPlaceholder(value: string): boolean {
  const words = value.toLowerCase().replaceAll(/[\s"'`*_~.,;:!?…–—-]+/gu, ' ');
  return isUnfilled(value) || PLACEHOLDERS.has(words.trim());
}
