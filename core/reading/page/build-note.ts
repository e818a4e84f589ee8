/** Builds the text of a reply, a flag or an answer. Its line breaks stay in the text, so show it with `pre-wrap`. */

import type { ReplyText } from '../../model/entry/notes';
import { escapeInvisible } from '../../model/entry/untrusted-text';
import { buildPage } from './build-page';
import { element, type PageNode } from './tree';

export function buildNoteText({ text, format }: ReplyText): PageNode {
  const visibleText = escapeInvisible(text);
  if (format !== 'markdown') return element('p', {}, visibleText);
  // Without links to files, an image is only its name.
  return buildPage({ form: 'reply', text: visibleText }, {}).body;
}
