/** Tells a title or file name that marks a draft from one that is about drafts. No I/O. */

import { getName } from '../records/paths';
import { removeExtension } from './page-names';

const IN_BRACKETS = /[[(]\s?draft\s?[\])]/i;
const SET_APART = /^[^\p{L}\p{N}]*draft[*_]*(?:\s?[:：–—]|\s[-|])|(?:\s[-|]|[–—])\s?[*_]*draft[*_]*$/iu;
const IN_CAPITALS = /^[^\p{L}\p{N}]*DRAFT(?:[\s*_-]|$)|[\s*_.-]DRAFT[*_]*$/u;
/** `pay-draft` is a draft, and `save-a-draft` isn't. */
const NAME_SUFFIX = /(?<!(?:^|[-_. ])(?:a|an|as|from|of|the|to|your))[-_. ]draft$/i;

/** Capitals mean nothing in a text that has no other letters. */
const isShouted = (text: string): boolean => IN_CAPITALS.test(text) && (text === 'DRAFT' || /\p{Ll}/u.test(text));

export const isDraftTitle = (title: string): boolean =>
  IN_BRACKETS.test(title) || SET_APART.test(title) || isShouted(title);

export function hasDraftName(page: string): boolean {
  const name = removeExtension(getName(page));
  return isDraftTitle(name) || NAME_SUFFIX.test(name);
}
