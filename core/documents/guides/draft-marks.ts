/**
 * Recognizes a page that its author calls a draft, so that a mirror doesn't publish it. "Pricing (draft)" does that,
 * whereas "Save a draft" is only about drafts. `page-marks.ts` calls this.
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
