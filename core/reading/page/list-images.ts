/** Lists the images that a page shows. It lays the page out, so that one in a comment or in code is left out. */

import { escapeInvisible } from '../../model/entry/untrusted-text';
import { splitDocument } from '../../model/fields/record-content';
import { buildPage } from './build-page';

/** Matches the start of every image that the lexer knows: in Markdown, HTML, MyST (`{image}`) and Hugo (`{{< figure`). */
const IMAGE_START = /!\[|<img\b|\{[<% ]*(?:image|figure)\b/i;

/** Most pages have none, and this test is far quicker. */
export const mayHaveImage = (text: string): boolean => IMAGE_START.test(text);

/** @returns the destinations of those that may be files in the repository */
export function listImages(document: string): readonly string[] {
  if (!mayHaveImage(document)) return [];
  const sources = new Set<string>();
  const { frontMatter, body: text } = splitDocument(escapeInvisible(document));
  buildPage({ form: 'document', text, frontMatter }, { findImage: (src) => void sources.add(src) });
  return [...sources];
}
