/** Builds the text of a reply, a flag or an answer. Its line breaks stay in the text, so show it with `pre-wrap`. */

import type { ReplyText } from '../../model/entry/notes';
import { escapeInvisible } from '../../model/entry/untrusted-text';
import { buildPage } from './build-page';
import { type TextLinks, withoutImage } from './links';
import { element, type PageNode } from './tree';

/** @param links those of the note's entry */
export function buildNoteText({ text, format }: ReplyText, { paths, findTarget }: TextLinks = {}): PageNode {
  const visibleText = escapeInvisible(text);
  if (format !== 'markdown') return element('p', {}, visibleText);
  // A reply's image is only its name.
  const withoutImages = new Map(Array.from(paths ?? [], ([name, target]) => [name, withoutImage(target)]));
  return buildPage({ form: 'reply', text: visibleText }, { paths: withoutImages, ...(findTarget && { findTarget }) })
    .body;
}
