/** Highlights the mentions in a text. */

import { foldLetters } from '../../model/entry/mentions';
import { element, type PageNode } from './tree';

export interface PageMentions {
  /** The names that the whole text mentions, from `listMentions`. Any other word with an `@` stays plain. */
  readonly mentions?: ReadonlySet<string> | undefined;
  /** The name by which a question waits for the reader. A page opens at its first mention. */
  readonly askedName?: string | undefined;
}

/** Takes a path along, so that `@ada/cli` isn't `@ada`. */
const AT_WORD = /((?<![\w.])[@\uFF20\uFE6B][\p{L}\p{M}\p{N}](?:[\p{L}\p{M}\p{N}._/-]{0,98}[\p{L}\p{M}\p{N}])?)/u;

export function markMentions(text: string, { mentions, askedName }: PageMentions): PageNode {
  if (mentions === undefined || mentions.size === 0) return text;
  return text.split(AT_WORD).map((part, index) => {
    const name = foldLetters(part).slice(1);
    if (index % 2 === 0 || !mentions.has(name)) return part;
    return element('span', { class: name === askedName ? 'mention marked' : 'mention' }, part);
  });
}
