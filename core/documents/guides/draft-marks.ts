/**
 * Recognizes a page that its author calls a draft, so that a mirror doesn't publish it. "Pricing (draft)" and
 * `draft: true` do that, whereas "Save a draft" is only about drafts. `page-marks.ts` calls this.
 */

import { getName } from '../records/paths';
import { removeExtension } from './page-names';

/** "Pricing (draft)" */
const IN_BRACKETS = /[[(]\s?draft\s?[\])]/i;
/** "Draft: Pricing" or "Pricing - draft" */
const SET_APART = /^[^\p{L}\p{N}]*draft[*_]*(?:\s?[:：–—]|\s[-|])|(?:\s[-|]|[–—])\s?[*_]*draft[*_]*$/iu;
/** "DRAFT Pricing" or "Pricing DRAFT" */
const IN_CAPITALS = /^[^\p{L}\p{N}]*DRAFT(?:[\s*_-]|$)|[\s*_.-]DRAFT[*_]*$/u;
/** `pay-draft` is a draft, and `save-a-draft` isn't. */
const NAME_SUFFIX = /(?<!(?:^|[-_. ])(?:a|an|as|from|of|the|to|your))[-_. ]draft$/i;

/** Whether DRAFT stands out by its capitals. It doesn't in a title that is all capitals. */
const isShouted = (text: string): boolean => IN_CAPITALS.test(text) && (text === 'DRAFT' || /\p{Ll}/u.test(text));

export const isDraftTitle = (title: string): boolean =>
  IN_BRACKETS.test(title) || SET_APART.test(title) || isShouted(title);

export function hasDraftName(page: string): boolean {
  const name = removeExtension(getName(page));
  return isDraftTitle(name) || NAME_SUFFIX.test(name);
}

/** Jekyll and Hugo read YAML 1.1, which has all of these. */
const YES = /^(?:true|yes|y|on|1)$/i;
const NO = /^(?:false|no|n|off|0)$/i;
const UNPUBLISHED_VALUES: ReadonlyMap<string, RegExp> = new Map([
  ['draft', YES],
  ['private', YES],
  ['hidden', YES],
  ['unlisted', YES],
  ['published', NO],
  ['publish', NO],
  ['status', /^draft$/i],
  ['visibility', /^private$/i],
]);

const isUnpublishedValue = (name: string, value: string): boolean =>
  UNPUBLISHED_VALUES.get(name.toLowerCase())?.test(value) === true;

export const hasUnpublishedField = (fields: ReadonlyMap<string, string>): boolean =>
  [...fields].some(([name, value]) => value.split(', ').some((item) => isUnpublishedValue(name, item)));

/** Matches a field with a value of one word, at the top level or in braces, whatever its spacing, quotes and tags. */
const LOOSE_FIELD =
  /(?:^|[{,]\s{0,99})["']?(\w{1,20})["']?[ \t]{0,99}[:=]\s{0,99}(?:[-!&>|]\S{0,99}\s{1,99}){0,2}\[?["']{0,3}(\w{1,9})["']{0,3}(?=[ \t]{0,99}(?:[#,}\]]|$))/gm;

/**
 * Looks for a field such as `draft: true` in front matter that couldn't be parsed, so that a mistake in another field
 * can't publish a draft.
 */
export function hasUnpublishedLine(frontMatter: string): boolean {
  const [indent = ''] = /^[ \t]*(?=[^\s#])/m.exec(frontMatter) ?? [];
  const text = `\n${frontMatter}`.replaceAll(`\n${indent}`, '\n');
  return [...text.matchAll(LOOSE_FIELD)].some(([, name = '', value = '']) => isUnpublishedValue(name, value));
}
