/**
 * Reads MDX components, such as `<Aside type="caution">` and `<TabItem label="npm">`, and HTML around Markdown.
 *
 * The bounds in the patterns, such as `{0,1000}`, aren't part of MDX. They limit how far a pattern searches in a tag
 * that never ends, so that such a page can't make the lexer slow.
 */

import type { Tokens } from 'marked';
import { findValue, parseArguments } from '../base/arguments';
import { outsideCode, readBody } from '../base/body';
import type { Dialect, Rule } from '../base/dialect';
import { formatArguments, isNoteOrLayoutName, toNote } from '../base/note';
import { toSpan, toTag } from '../base/tokens';

/** Matches a component's name, such as `TabItem`. One in capitals is more likely a placeholder, as in `<TOKEN>`. */
const NAME = String.raw`(?<name>(?=[A-Z]{1,9}[a-z])[\w.]{2,30})`;
/** Matches a quoted value, such as `"a > b"`. */
const QUOTED = String.raw`"[^"]{0,1000}"`;
/** Matches code in braces, which may contain one more level of them, as in `{{ color: 'red' }}`. */
const CODE = String.raw`\{(?:[^{}]|\{[^{}]{0,300}\}){0,1000}\}`;
/** Matches a tag's attributes, if it has any. Only their quoted values and code may contain `>`. */
const LIST = String.raw`(?<list>(?:\s(?:[^<>"{}]|${QUOTED}|${CODE}){0,300}?)?)`;
/** Matches a start tag, such as `<TabItem label="npm">`. `slash` is `/` if the tag closes itself, as in `<Badge />`. */
const START = String.raw`<${NAME}${LIST}(?<slash>\/?)>`;
/** Finds start and end tags, such as `<Tabs>` and `</Tabs>`, but no tag that closes itself. */
const TAGS = outsideCode(new RegExp(String.raw`<(?<end>\/?)${NAME}(?:>|(?=\s)(?![^<>]{0,1000}\/>))`));
/** Matches a text whose first line is blank. */
const BLANK_LINE = /^[ \t]*(?:\n|$)/;

const toHtml = (raw: string, block: boolean): Tokens.HTML => ({ type: 'html', raw, text: raw, block, pre: false });

/** Says how a tag changes the nesting of the components with this name: 1 if it opens one, and -1 if it closes one. */
function getDepthChange({ groups }: RegExpExecArray, name: string): number {
  if (groups?.['name'] !== name) return 0;
  return groups['end'] === '' ? 1 : -1;
}

/** A component on lines of its own becomes a note, with the Markdown up to its end tag as its body. */
const component: Rule = {
  pattern: new RegExp(`^ {0,3}${START}`),
  read(match, lexer) {
    const { 0: start, input } = match;
    const { name = '', list = '', slash = '' } = match.groups ?? {};
    const isSelfClosing = slash !== '';

    const body = isSelfClosing ? undefined : readBody(match, lexer, TAGS, (tag) => getDepthChange(tag, name));
    const [raw, markdown] = body?.isClosed === true ? [body.raw, body.text] : [start, ''];
    const endsItsLine = BLANK_LINE.test(input.slice(raw.length));
    if (!endsItsLine) return undefined;

    // A tag without an end tag is a note only if it has a known name and arguments. Otherwise, `<File />` is shown as
    // written, and `<File>` is left to the other rules, because it may be a placeholder.
    const isLoneTag = raw === start;
    if (isLoneTag && (!isNoteOrLayoutName(name) || list.trim() === ''))
      return isSelfClosing ? toTag(raw, true) : undefined;

    // Attributes that can't be parsed become one argument without a name.
    return toNote({ raw, name, options: parseArguments(list) ?? [['', list.trim()]], markdown }, lexer);
  },
};

/** Within a line, a known component that closes itself and has a label, as in `<Badge text="New" />`, becomes text. */
const labeled: Rule = {
  pattern: new RegExp(`^${START}`),
  read({ 0: raw, groups }, lexer) {
    const { name = '', list = '', slash = '' } = groups ?? {};
    const isSelfClosing = slash !== '';
    if (!isSelfClosing || !isNoteOrLayoutName(name)) return undefined;

    const options = parseArguments(list);
    if (options === undefined || findValue(options, /^(?:text|label|title)$/) === undefined) return undefined;
    return toSpan(raw, lexer.inlineTokens(formatArguments(options)));
  },
};

/** Only the tag is HTML in `<div markdown>`, so the lines below it are read as Markdown. */
const markdownElement: Rule = {
  // A start tag on one line, with the word `markdown` among its attributes.
  pattern: /^ {0,3}<[a-z]{1,10} (?=[^<>\n]{0,200}\bmarkdown\b)[^<>\n]{1,300}>/,
  read: ([raw]) => toHtml(raw, true),
};

/** A site's HTML goes on after a blank line, where Markdown would take its indented tags for code. */
const indentedElement: Rule = {
  // An indented line that starts with a common tag, such as `<li>` or `</td>`, and the lines up to the next blank one.
  pattern: /^(?: {4}|\t)[ \t]*<\/?(?:li|[ou]l|t[dhr]|tbody|div|p|a|img|summary)\b.*(?:\n[ \t]*\S.*)*/,
  read([raw], _lexer, siblings) {
    const above = siblings.slice(-2).findLast(({ type }) => type !== 'space');
    return above?.type === 'html' ? toHtml(raw, true) : undefined;
  },
};

/** MDX allows code as a value, as in `<span style={{ color: 'red' }}>`, which Markdown doesn't take for a tag. */
const elementWithCode: Rule = {
  // A start tag with `={` among its attributes.
  pattern: /^<[a-z]{1,10}\s(?=[^<>]{0,500}=\{)[^<>]{1,1000}>/i,
  read: ([raw]) => toHtml(raw, false),
};

export const components: Dialect = {
  blocks: [component, markdownElement, indentedElement],
  inlines: [labeled, elementWithCode],
};
