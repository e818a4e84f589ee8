/**
 * Converts a guide's file to text as versions 0.9.0 and 0.10.0 did. A `Reading` is the set of steps that `parseGuide`
 * uses for that.
 *
 * Hubs store hashes of the text that those versions erased or released. `hold-guide.ts` can recognize that text only by
 * producing it again, so the results here must not change.
 */

import { toSearchableText } from '../../core/documents/guides/guide';
import { isTemplatedPage } from '../../core/documents/guides/page-names';
import { MAX_TITLE_LENGTH } from '../../core/documents/guides/page-title';
import { parseGuide, type Reading } from '../../core/documents/guides/parse-guide';
import { removeErb, removeSiteComments } from '../../core/documents/guides/site-code';
import { convertToMarkdown } from '../../core/documents/records/formats/markup-to-markdown';
import { toPlainText } from '../../core/documents/records/plain-text';
import { removeDocumentComments } from '../../core/model/context-files/comments';
import { splitPageByLines } from '../../core/stored-forms/front-matter-lines';

/** Matches the code of the ERB tag `<%= link_to "Label", "url" %>`. */
const LINK_HELPER = /^=\s*link_to[ (]\s*(["'])([^"'\n]*)\1,\s*(["'])([^"'\s]*)\3/;

/** Turns the code of a `link_to` tag into a Markdown link, and any other ERB code into nothing. */
function printLink(code: string): string {
  const [, , label, , url] = LINK_HELPER.exec(code) ?? [];
  return label === undefined ? '' : `[${label}](${url})`;
}

function toMarkdownWithSiteComments(path: string, text: string): string {
  const isMdx = /\.mdx$/i.test(path);
  const markup = isTemplatedPage(path) ? removeErb(text, printLink) : text;
  return removeDocumentComments(isMdx ? markup : convertToMarkdown(path, markup).markdown, isMdx);
}

/** Reduces a heading to its words, without images, empty links, attribute lists and template tags. */
const toTitle = (markdown: string): string =>
  toPlainText(markdown.slice(0, 10 * MAX_TITLE_LENGTH).replaceAll(/!\[[^[\]]*\](?:\([^()]*\)|\[[^[\]]*\])/g, ''))
    .replaceAll(/\[\](?:\([^()]*\)|\[[^[\]]*\])|\{ ?[#:][^{}]*\}|<%[^%]*%>|\{\{[^{}]*\}\}|`/g, '')
    .trim()
    .replace(/ [·|–—-]$/, '')
    .slice(0, MAX_TITLE_LENGTH)
    .toWellFormed();

/** The reading of 0.10.0, in which a hub may have hashed the lines that it erased. */
export const ERASED_READING: Reading = {
  toMarkdown: (path, text) => removeSiteComments(toMarkdownWithSiteComments(path, text)),
  splitPage: splitPageByLines,
  toTitle,
  readFacts: () => undefined,
};

/** Of the front matter, 0.9.0 read only the title. */
const READING_0_9: Reading = {
  ...ERASED_READING,
  toMarkdown: toMarkdownWithSiteComments,
  splitPage(markdown) {
    const { fields, body } = splitPageByLines(markdown);
    return { fields: new Map([...fields].filter(([name]) => name === 'title')), body };
  },
};

/** Returns a guide's text as 0.9.0 read it, which is what a release under that version covers. */
export function readReleasedText(path: string, bytes: Buffer): string {
  const guide = parseGuide(path, bytes, READING_0_9);
  return guide === undefined ? '' : toSearchableText(guide).content;
}
