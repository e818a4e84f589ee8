/** Turns Markdown into the plain text of a list or a search result. No I/O. */
import { removeFenceLines } from '../base/code-fence';
import { toVisibleText } from '../entry/untrusted-text';

/** The number of characters at the start of a text that are converted. */
export const MAX_SCANNED_CHARS = 16 * 1024;

/** Strips links, emphasis and code spans, and keeps their text. */
export const stripInlineMarkup = (text: string): string =>
  toVisibleText(
    text.replaceAll(/!?\[([^\][]*)\]\([^()]*\)/g, '$1').replaceAll(/(?<![\w\]`])!?\[([^\][]+)\]\[[^\][]*\]/g, '$1'),
  );

/** Strips Markdown syntax and field labels. */
export function toPlainText(markdown: string): string {
  const unlabeledText = markdown.slice(0, MAX_SCANNED_CHARS).replaceAll(/^\*\*[^*\n]{1,60}(?::\*\*|\*\*:)/gm, '');
  const text = removeFenceLines(unlabeledText).replaceAll(/^[ \t]*(?:[-*+>]|#{1,6}|\d{1,9}[.)])[ \t]+/gm, '');
  return stripInlineMarkup(text).replace(/^[\s:]+/, '');
}
