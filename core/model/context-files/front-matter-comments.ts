/**
 * Removes the comments from front matter. It goes by lines, because front matter is often invalid. Runs in linear time.
 *
 * Front matter is the YAML or TOML block at the top of a page. For example, `owner: ada # ask first` becomes
 * `owner: ada`, while `title: Fix #31` stays as it is.
 */

import { LEADING_COMMENTS, splitFrontMatter } from './front-matter';

/** Matches what precedes a line's value: its indent and dashes, and its name. */
const VALUE_START = /^(\s*(?:- +)*)((?:"[^"]*"|'[^']*'|[^\s"'#:=[{][^#:=]{0,100}?) *[:=：](?!\/\/))?\s*/;
/** Matches a value such as `|` or `>-`, which starts a block of text on the next line. */
const BLOCK_TEXT = /^(?:[&!]\S+ +)?[|>][-+\d]{0,2}$/;
/**
 * Matches a `#` or an opening quote. A quote opens a string only at the start of a value, or of an item in brackets.
 */
const STRING_OR_HASH = /(?<=^|[[{,:=] {0,9})(?:"""|'''|["'])|#/g;

/** Returns the offset after a string's closing quote, or -1. Single quotes are escaped by doubling them. */
function findStringEnd(text: string, start: number, quote: string): number {
  for (let offset = start; offset < text.length; offset++) {
    const isEscape = quote === "'" ? text.startsWith("''", offset) : quote.startsWith('"') && text[offset] === '\\';
    if (isEscape) offset++;
    else if (text.startsWith(quote, offset)) return offset + quote.length;
  }
  return -1;
}

/**
 * Whether the `#` at an offset starts a comment. To YAML, it does after any space. But authors mean `#31` as an issue's
 * number, and `#word` in a title or description as text, so those stay, as they do in `protectHashes`.
 */
function startsYamlComment(value: string, offset: number, name: string): boolean {
  if (!/\s/.test(value[offset - 1] ?? ' ')) return false;
  const textStart = /^(?:title|description)\b/i.test(name) ? /[^\s#]/ : /\d/;
  return !textStart.test(value.charAt(offset + 1));
}

/** Finds where a value's comment starts, or else the quote that is still open at the end of the line. */
function scanValue(value: string, name: string, isToml: boolean): { end: number; openQuote?: string } {
  const hasStrings = /^["'[{]/.test(value);
  let stringEnd = 0;
  for (const { 0: token, index } of value.matchAll(STRING_OR_HASH)) {
    if (index < stringEnd) continue;
    if (token === '#') {
      if (isToml || startsYamlComment(value, index, hasStrings ? '' : name)) return { end: index };
    } else if (hasStrings) {
      const quote = isToml ? token : token.charAt(0);
      stringEnd = findStringEnd(value, index + quote.length, quote);
      if (stringEnd === -1) return { end: value.length, openQuote: quote };
    }
  }
  return { end: value.length };
}

/** Drops the lines that are comments, and cuts the comments off the others. */
function removeComments(lines: readonly string[], isToml: boolean): string[] {
  /** The quote of a string that continues from the previous line, or an empty string. */
  let quote = '';
  /** In a block of text, the indent that its lines have at least. */
  let textIndent = Infinity;

  const keptLines: string[] = [];
  for (const line of lines) {
    const indent = line.search(/\S/);
    if (indent === -1 || indent >= textIndent) {
      keptLines.push(line);
      continue;
    }

    // A YAML string continues only on indented lines, so a missing quote doesn't protect the comments below it.
    if (indent === 0 && quote.length === 1) quote = '';
    textIndent = Infinity;
    if (quote === '' && line[indent] === '#') continue;

    const [start = '', dashes = '', name = ''] = (quote === '' ? VALUE_START.exec(line) : null) ?? [];
    const value = quote + line.slice(start.length);
    const { end, openQuote = '' } = scanValue(value, name, isToml);
    quote = openQuote;
    if (BLOCK_TEXT.test(value.slice(0, end).trimEnd())) textIndent = (name === '' ? indent : dashes.length) + 1;

    const commentLength = value.length - end;
    keptLines.push(commentLength === 0 ? line : line.slice(0, -commentLength).trimEnd());
  }
  return keptLines;
}

/** Whether the lines are Markdown between two horizontal rules, where `#` starts a heading. */
function isProse(lines: readonly string[], body: string): boolean {
  const hasName = (line: string): boolean => VALUE_START.exec(line)?.[2] !== undefined;
  const hasSettings = lines.some(hasName);
  // A sentence is an unindented line that has no name, and isn't a comment, a list item or a bracket.
  const hasSentence = lines.some((line) => /^[^\s#[\]{}-]/.test(line) && !hasName(line));
  if (hasSentence) return !hasSettings || lines.includes('');

  const hasTitle = /^\s*(?:[#=] |\S.*\n=+$)/my.test(body) || lines.some((line) => /^title:/i.test(line));
  return !hasTitle && (!hasSettings || lines[0] === '');
}

/**
 * Returns the page without the comments in its front matter. If that has nothing else, it is removed as a whole.
 * @param text with LF line endings
 */
export function removeFrontMatterComments(text: string): string {
  const [header = ''] = LEADING_COMMENTS.exec(text) ?? [];
  const { frontMatter = '', isToml = false, body = '' } = splitFrontMatter(text.slice(header.length)) ?? {};
  const lines = frontMatter.split('\n');
  if (!frontMatter.includes('#') || (!isToml && isProse(lines, body))) return text;

  const settings = removeComments(lines, isToml).join('\n');
  if (settings === frontMatter) return text;
  if (settings.trim() === '') return header === '' ? body : `${header}\n${body}`;

  const start = text.indexOf(frontMatter, header.length);
  // Drop blank lines at the top, because a `---` with a blank line below it would be shown as a horizontal rule.
  return text.slice(0, start) + settings.replace(/^\s*\n/, '') + text.slice(start + frontMatter.length);
}
