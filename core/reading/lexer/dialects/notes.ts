/** Notes and tabs in the Markdown of MkDocs, Docusaurus, VitePress, Starlight, Quarto, GitHub and Obsidian. */

import { type Argument, parseArguments, parseAttributeList } from '../base/arguments';
import { dedent, readFencedBody } from '../base/body';
import type { Dialect, Rule } from '../base/dialect';
import { isNoteOrLayoutName, toNote } from '../base/note';
import { toSetting } from '../base/tokens';

const unquote = (title: string): string => title.trim().replace(/^"(.*)"$|^\[(.*)\]$/, '$1$2');

/** `!!! warning "Title"` and `=== "Tab"`, whose text is indented. */
const indented: Rule = {
  pattern:
    /^ {0,3}(?:(?:!!!|\?\?\?\+?) ?([a-z][\w-]{0,30})(?: inline(?: end)?)?|===[+!]? (?="))(.*)((?:\n(?:[ \t]*\n){0,9}(?: {4}|\t).*)*)/i,
  read([raw, name = 'tab', title = '', text = ''], lexer) {
    // "!!! Do not deploy" is only a sentence.
    if (text === '' && !isNoteOrLayoutName(name)) return undefined;
    const markdown = text.replaceAll(/^(?: {4}|\t)/gm, '');
    // A word before a quoted title is a second class.
    return toNote({ raw, name, title: unquote(title.replace(/^ [a-z-]{1,30} (?=".*" *$)/, '')), markdown }, lexer);
  },
};

/** Separates `{open}` or `{title="Title"}` from the end of a title. */
function splitOptions(text: string): readonly [title: string, options: readonly Argument[]] {
  const [suffix = '', list = ''] = /\{([^{}]{1,300})\}$/.exec(text) ?? [];
  const options = parseAttributeList(list) ?? parseArguments(list.replaceAll(/(?<!\S)\./g, 'class='));
  return options === undefined ? [text, []] : [text.slice(0, text.length - suffix.length), options];
}

/** `:::tip[Title]`, `::: details Title`, `::: {.callout-tip}` and `/// note | Title`. */
const fenced: Rule = {
  pattern: /^ {0,3}(:{3,9}|\/{3,9}) {0,9}(?:([a-z][\w-]{0,30})(?![^\s[{])|(?=\{[.#]))(.*)/i,
  read(match, lexer) {
    const [start, fence = '', name = 'div', rest = ''] = match;
    // Three slashes also start a comment in some languages.
    if (fence.startsWith('/') && !isNoteOrLayoutName(name)) return undefined;
    // The whole note may be on one line: `:::tip Text :::`.
    const [, text] = /^(.*)(?<!:):{3,9}$/.exec(rest.trim()) ?? [];
    if (text !== undefined) return toNote({ raw: start, name, markdown: text.trim() }, lexer);
    const [title, options] = splitOptions(rest.replace(/^ \|/, '').trim());
    const body = readFencedBody(match, fence, lexer);
    return toNote({ raw: body.raw, name, title: unquote(title), options, markdown: body.text }, lexer);
  },
};

/** A closing `:::` without its start, as in a passage that begins inside a note. It is hidden. */
const strayFence: Rule = { pattern: /^ {0,3}:{3,9}[ \t]*(?=\n|$)/, read: ([raw]) => toSetting(raw) };

/** A quote that starts with `[!NOTE]`. */
const quoted: Rule = {
  pattern: /^ {0,3}> {0,3}\[!([a-z][\w-]{0,30})\][-+]?(?![([])(.*)((?:\n {0,3}>.*|(?<![>\s])\n\w.*)*)/i,
  read([raw, name = '', title = '', text = ''], lexer) {
    const markdown = dedent(text.replaceAll(/^ {0,3}> ?/gm, ''));
    // Without more lines, the words after `[!NOTE]` are the note's text.
    return toNote(text === '' ? { raw, name, markdown: title.trim() } : { raw, name, title, markdown }, lexer);
  },
};

export const notes: Dialect = { blocks: [indented, fenced, strayFence, quoted] };
