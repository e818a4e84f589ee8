/** Highlights the mentions in a text. */

import { foldLetters } from '../../model/entry/mentions';
import { element, type PageNode } from './tree';

export interface PageMentions {
  /** The names that the whole text mentions, from `listMentions`. Any other word with an `@` stays plain. */
  readonly mentions?: ReadonlySet<string> | undefined;
  /** The name by which a question waits for the reader. A page opens at its first mention. */
  readonly askedName?: string | undefined;
}

/** An `@`, or its wide or small form, that isn't inside a word or an email address. */
const AT_SIGN = String.raw`(?<![\w.])[@\uFF20\uFE6B]`;
const LETTER_OR_DIGIT = String.raw`\p{L}\p{M}\p{N}`;
/** Includes a path, so that `@ada/cli` isn't `@ada`, but no punctuation at its end. */
const NAME = `[${LETTER_OR_DIGIT}](?:[${LETTER_OR_DIGIT}._/-]{0,98}[${LETTER_OR_DIGIT}])?`;
const AT_WORD = new RegExp(`(${AT_SIGN}${NAME})`, 'u');

export function markMentions(text: string, { mentions, askedName }: PageMentions): PageNode {
  if (mentions === undefined || mentions.size === 0) return text;
  return text.split(AT_WORD).map((part, index) => {
    const name = foldLetters(part).slice(1);
    if (index % 2 === 0 || !mentions.has(name)) return part;
    return element('span', { class: name === askedName ? 'mention marked' : 'mention' }, part);
  });
}
