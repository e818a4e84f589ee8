/** Converts Markdown to the plain text of titles, lists and excerpts, in linear time. */

import { splitFence } from '../../base/code-fence';

/** The number of characters at the start of a text that are converted. */
export const MAX_CONVERTED_CHARS = 16 * 1024;

/**
 * Matches a code span or an escape such as `\_`. A doubled backslash is matched but kept, because it is more often part
 * of a Windows path than an escape.
 */
const CODE_OR_ESCAPE = /(?<!`)(`{1,3})(?!`)(.{0,199}?[^`\n])\1(?!`)|\\\\|\\([!-/:-@[\]-`{-~])/g;
/** Matches `*text*` and `**text**`, but not the asterisks in `2 * 3` or in a glob. */
const EMPHASIS = /(?<![\w*/])(?<stars>\*{1,3})(?![\s*/])([^*\n]{0,400}[^\s*/])\k<stars>(?![\w*/])/;
const MARKERS = new RegExp(`${CODE_OR_ESCAPE.source}|${EMPHASIS.source}`, 'g');

const INLINE_LINK = /!?\[([^[\]]*)\]\([^()]*(?:\([^()]*\)[^()]*)?\)/;
const LINK_OUTSIDE_CODE = new RegExp(`${CODE_OR_ESCAPE.source}|${INLINE_LINK.source}`, 'g');

/** Replaces each link in a title with its words. */
export function removeLinks(title: string): string {
  if (!title.includes('](')) return title;
  const start = title.slice(0, MAX_CONVERTED_CHARS);
  return start.replaceAll(LINK_OUTSIDE_CODE, (match, _ticks, _code, _escaped, words?: string) =>
    words === undefined || words === '' ? match : words,
  );
}

/**
 * Comments, inline links, reference links, `<https://…>`, `_emphasis_` and `__strong text__`. Each pattern captures the
 * text to keep. Strikethrough stays, because the text would say the opposite without it.
 */
const OTHER_MARKUP = [
  /<!--.*?(?:-->|$)()/,
  INLINE_LINK,
  /(?<![\w\]`])!?\[([^[\]]+)\]\[[^[\]]*\]/,
  /<(https?:[^<>\s]+)>/,
  /(?<![\w/.*-])_([^_\s](?:[^_]*[^_\s])?)_(?![\w*])/,
  // Require two words, so that `__init__` stays.
  /(?<!\w)__([^_\s]+ [^_]*)__(?!\w)/,
].map((markup) => ({ markup, outsideCode: new RegExp(`${CODE_OR_ESCAPE.source}|${markup.source}`, 'g') }));

export const removeEscapes = (text: string): string =>
  text.replaceAll(CODE_OR_ESCAPE, (match, _ticks, _code, escaped?: string) => escaped ?? match);

/** Removes code span markers, emphasis markers and escapes, and no other character. */
export const toVisibleText = (text: string): string =>
  text.replaceAll(MARKERS, (match, ...[, code, escaped, , emphasized]: (string | undefined)[]) =>
    emphasized === undefined ? (code ?? escaped ?? match) : toVisibleText(emphasized),
  );

/** Converts a paragraph to one line. Links keep only their text, and comments are dropped. */
export function toPlainLine(markdown: string): string {
  let line = markdown.replaceAll(/\s+/g, ' ');
  for (const { markup, outsideCode } of OTHER_MARKUP)
    if (markup.test(line))
      line = line.replaceAll(outsideCode, (match, _ticks, _code, _escaped, text?: string) => text ?? match);
  return toVisibleText(line).trim();
}

/** Whether a line is a code fence, a horizontal rule or the line below a table's header. */
const isMarkupOnly = (line: string): boolean =>
  /^[-:|=*_\s]*$/.test(line) || splitFence(line.trimStart())?.info.includes('`') === false;

/** Matches the markers of quotes, headings, list items and checkboxes. */
const LINE_MARKERS = /^\s*(?:>\s*|(?:#{1,6}|[-*+]|\d{1,9}[.)]|\[[ x-]\])\s+)*/i;

/** Converts the start of a text, with any kinds of block, to one line. */
export function toPlainText(markdown: string): string {
  const lines = markdown
    .slice(0, MAX_CONVERTED_CHARS)
    .split('\n')
    .filter((line) => !isMarkupOnly(line))
    .map((line) => line.replace(LINE_MARKERS, ''))
    .map((line) => (line.startsWith('|') ? line.replaceAll(/^\||\|\s*$/g, '').replaceAll('|', '·') : line));
  return toPlainLine(lines.join(' '));
}

/** Matches the gap between two sentences, but not the space after an abbreviation such as "e.g." or a list's number. */
const SENTENCE_END =
  /(?<=[.!?]["”)]?)(?<!\b(?:e\.g|i\.e|vs|cf|incl|approx|bzw|No|[A-Za-z])\.|(?:^|by |\[)\d{1,4}\.) (?=[^\p{Ll}])|(?<=。)/u;

export const splitSentences = (line: string): readonly string[] => line.split(SENTENCE_END);
