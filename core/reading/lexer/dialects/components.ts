/** MDX components, such as `<Aside type="caution">` and `<TabItem label="npm">`, and HTML that holds Markdown. */

import type { Tokens } from 'marked';
import { findValue, parseArguments } from '../base/arguments';
import { outsideCode, readBody } from '../base/body';
import type { Dialect, Rule } from '../base/dialect';
import { formatArguments, isKnownName, toNote } from '../base/note';
import { toSpan, toTag } from '../base/tokens';

/** Matches a component's name, such as `TabItem`. One in capitals is more likely a placeholder, as in `<TOKEN>`. */
const NAME = String.raw`(?<name>(?=[A-Z]{1,9}[a-z])[\w.]{2,30})`;
/** Matches a tag's attributes, whose quoted values and `{code}` may contain `>`. */
const LIST = String.raw`(?<list>(?:\s(?:[^<>"{}]|"[^"]{0,1000}"|\{(?:[^{}]|\{[^{}]{0,300}\}){0,1000}\}){0,300}?)?)`;
const START = String.raw`<${NAME}${LIST}(?<slash>\/?)>`;
const TAGS = outsideCode(new RegExp(String.raw`<(?<end>\/?)${NAME}(?:>|(?=\s)(?![^<>]{0,1000}\/>))`));

const toHtml = (raw: string, block: boolean): Tokens.HTML => ({ type: 'html', raw, text: raw, block, pre: false });

/** A component on lines of its own becomes a note, with the Markdown up to its end tag as its body. */
const component: Rule = {
  pattern: new RegExp(`^ {0,3}${START}`),
  read(match, lexer) {
    const { 0: start, input } = match;
    const { name = '', list = '', slash = '' } = match.groups ?? {};
    const getStep = ({ groups }: RegExpExecArray): number => {
      if (groups?.['name'] !== name) return 0;
      return groups['end'] === '' ? 1 : -1;
    };
    const body = slash === '' ? readBody(match, lexer, TAGS, getStep) : undefined;
    const [raw, markdown] = body?.isClosed === true ? [body.raw, body.text] : [start, ''];
    if (!/^[ \t]*(?:\n|$)/.test(input.slice(raw.length))) return undefined;
    // Without an end or arguments, `<File>` may be a placeholder.
    if (raw === start && (!isKnownName(name) || list.trim() === '')) return slash === '' ? undefined : toTag(raw, true);
    return toNote({ raw, name, options: parseArguments(list) ?? [['', list.trim()]], markdown }, lexer);
  },
};

/** `<Badge text="New" />` */
const labeled: Rule = {
  pattern: new RegExp(`^${START}`),
  read({ 0: raw, groups }, lexer) {
    const { name = '', list = '', slash = '' } = groups ?? {};
    const options = slash === '' || !isKnownName(name) ? undefined : parseArguments(list);
    if (options === undefined || findValue(options, /^(?:text|label|title)$/) === undefined) return undefined;
    return toSpan(raw, lexer.inlineTokens(formatArguments(options)));
  },
};

/** Only the tag is HTML in `<div markdown>`, so the lines below it are read as Markdown. */
const markdownElement: Rule = {
  pattern: /^ {0,3}<[a-z]{1,10} (?=[^<>\n]{0,200}\bmarkdown\b)[^<>\n]{1,300}>/,
  read: ([raw]) => toHtml(raw, true),
};

/** A site's HTML goes on after a blank line, where Markdown would take its indented tags for code. */
const indentedElement: Rule = {
  pattern: /^(?: {4}|\t)[ \t]*<\/?(?:li|[ou]l|t[dhr]|tbody|div|p|a|img|summary)\b.*(?:\n[ \t]*\S.*)*/,
  read([raw], _lexer, siblings) {
    const above = siblings.slice(-2).findLast(({ type }) => type !== 'space');
    return above?.type === 'html' ? toHtml(raw, true) : undefined;
  },
};

/** MDX allows code as a value, as in `<span style={{ color: 'red' }}>`, which Markdown doesn't take for a tag. */
const elementWithCode: Rule = {
  pattern: /^<[a-z]{1,10}\s(?=[^<>]{0,500}=\{)[^<>]{1,1000}>/i,
  read: ([raw]) => toHtml(raw, false),
};

export const components: Dialect = {
  blocks: [component, markdownElement, indentedElement],
  inlines: [labeled, elementWithCode],
};
