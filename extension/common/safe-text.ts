/** Sanitizes entry text for the VS Code UI by removing invisible characters, command links and Markdown formatting. */
import { splitFence } from '../../core/base/code-fence';
import { findCodeSpans } from '../../core/markdown/code-spans';
import { toSingleLine, toPlainTitle } from '../../core/entry/untrusted-text';

/**
 * Converts text to a single line and disables `[text](command:…)` links, which would otherwise be clickable in
 * notifications and input boxes.
 */
export function toMessageText(text: string, maxLength = 200): string {
  return toSingleLine(text.replaceAll('](', '] ('), maxLength);
}

/** Escapes text like `$(zap)`, which VS Code would render as an icon. */
export const withoutIcons = (text: string): string => text.replaceAll(/\$\([a-z\d~-]+\)/gi, String.raw`\$&`);

/** Only this much of a text is converted, because a row shows only its start. */
const MAX_CONVERTED_LENGTH = 1_000;

/** Inline Markdown that {@link toPlainTitle} leaves in place, and the text to show instead. */
const INLINE_MARKUP: readonly (readonly [RegExp, string])[] = [
  [/<!--.*?(?:-->|$)/g, ''],
  [/!?\[([^[\]]*)\](?:\([^()]*(?:\([^()]*\)[^()]*)?\)|(?<!\w\[[^[\]]*\])\[[^[\]]*\])/g, '$1'],
  [/<(https?:[^<>\s]+)>/g, '$1'],
  [/~~(?=\S)([^~]+)~~/g, '$1'],
  [/(?<!\w)_([^_\s](?:[^_]*[^_\s])?)_(?!\w)/g, '$1'],
  // Require two words, so that `__init__` stays.
  [/(?<!\w)__([^_\s]+ [^_]*)__(?!\w)/g, '$1'],
];

/** Placeholders in the private use area, which protect the characters of code spans while markup is removed. */
const PROTECTED_CHARACTERS = '_*~<[';
const protect = (code: string): string =>
  code.replaceAll(/[_*~<[]/g, (character) => String.fromCharCode(0xf8f0 + PROTECTED_CHARACTERS.indexOf(character)));
const unprotect = (text: string): string =>
  text.replaceAll(/[\uF8F0-\uF8F4]/g, (character) => PROTECTED_CHARACTERS.charAt(character.charCodeAt(0) - 0xf8f0));

/** Formats a title or a line of an entry for a quick pick, without its inline Markdown. */
export function toQuickPickText(markdown: string): string {
  let text = markdown.slice(0, MAX_CONVERTED_LENGTH);
  for (const { start, end } of findCodeSpans(text).toReversed())
    text = text.slice(0, start) + protect(text.slice(start, end).replaceAll(/^`+|(?<!`)`+$/g, '')) + text.slice(end);
  for (const [markup, replacement] of INLINE_MARKUP) text = text.replaceAll(markup, replacement);
  return withoutIcons(unprotect(toPlainTitle(text)));
}

/** Whether a line is a code fence, a horizontal rule or the line below a table's header. */
const isMarkupOnly = (line: string): boolean =>
  /^[-:|=*_\s]*$/.test(line) || splitFence(line.trimStart())?.info.includes('`') === false;

/** Matches the markers of quotes, headings, list items and checkboxes. */
const LINE_MARKERS = /^\s*(?:>\s*|(?:#{1,6}|[-*+]|\d{1,9}[.)]|\[[ x-]\])\s+)*/i;

/** Formats lines of an entry's body for a quick pick. Skips a `**Decision**` field that only repeats the title. */
export function toExcerpt(markdown: string, title: string): string {
  const lines = markdown
    .slice(0, MAX_CONVERTED_LENGTH)
    .split('\n')
    .filter((line) => !isMarkupOnly(line) && line !== `**Decision**: ${title}`)
    .map((line) => line.replace(LINE_MARKERS, ''))
    .map((line) => (line.startsWith('|') ? line.replaceAll(/^\||\|\s*$/g, '').replaceAll('|', '·') : line));
  return toQuickPickText(lines.join(' '));
}

/** Converts a title to the name of an editor tab. Slashes become lookalikes, because the name is a URI path segment. */
export const toTabName = (title: string): string =>
  toPlainTitle(title, 60).replaceAll('/', '\u2215').replaceAll('\\', '\u29F5');
