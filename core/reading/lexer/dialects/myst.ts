/** The directives, roles and targets of MyST, which Sphinx and Jupyter Book read. */

import type { Token } from 'marked';
import { DOC_ROLE } from '../../../model/context-files/site-links';
import type { Argument } from '../base/arguments';
import { type Body, readBody, readFencedBody } from '../base/body';
import type { Dialect, DialectLexer, Rule } from '../base/dialect';
import { findKind, formatArguments, isNoteOrLayoutName, toNote } from '../base/note';
import { toCode, toSetting, toSpan, toText } from '../base/tokens';

/** The argument of such a directive is a language. */
const CODE_NAME = /^(?:code(?:-block|-cell)?|sourcecode)$/;
const VERBATIM_NAME = /^(?:math|mermaid|graphviz|eval-rst|raw|csv-table)$/;
const PROSE_NAME = /^(?:version(?:added|changed|removed)|epigraph|topic|rubric|only|(?:literal)?include|contents)$/;
/** A directive's options are `key: value` lines between two rules, or lines such as `:key: value`. */
const YAML_OPTIONS = /---\n((?:[\w-]{1,30}:.*\n)+)---(?=\n|$)/;
const FIELD_OPTIONS = /((?::[\w-]{1,30}:(?: .*)?(?:\n|$))+)/;
const OPTIONS = new RegExp(`^\n(?:${YAML_OPTIONS.source}|${FIELD_OPTIONS.source})`);

function splitOptions(text: string): readonly [options: Argument[], markdown: string] {
  const [source = '', yaml, lines = yaml ?? ''] = OPTIONS.exec(text) ?? [];
  const options = Array.from(lines.matchAll(/^:?([\w-]+):(.*)/gm), ([, key = '', value = '']): Argument => [
    key === 'name' || key === 'label' ? 'id' : key,
    value.trim(),
  ]);
  return [options, text.slice(source.length)];
}

function readDirective(name: string, title: string, { raw, text }: Body, lexer: DialectLexer): Token {
  const [options, markdown] = splitOptions(text);
  if (CODE_NAME.test(name) || VERBATIM_NAME.test(name)) {
    const label = [CODE_NAME.test(name) ? '' : name, title, formatArguments(options)].filter(Boolean).join(' ');
    return toCode(raw, markdown, label);
  }
  if (name === 'image' || name === 'figure')
    return toNote({ raw, name, options, markdown: `![](<${title}>)\n\n${markdown}` }, lexer);
  // Only a note of no special kind has a title. The others may start their text on the first line.
  if (findKind(name) !== undefined) return toNote({ raw, name, options, markdown: `${title}\n${markdown}` }, lexer);
  return toNote({ raw, name, title, options, markdown }, lexer);
}

/** A fenced block such as `:::{note}` or `:::{code-block} python`. Backticks and tildes can fence it too. */
const directive: Rule = {
  pattern: /^ {0,3}(:{3,9}|`{3,9}|~{3,9}) ?\{([a-z][\w:-]{0,30})\}(.*)/,
  read(match, lexer) {
    const [, fence = '', name = '', title = ''] = match;
    if (fence.startsWith(':')) return readDirective(name, title.trim(), readFencedBody(match, fence, lexer), lexer);
    // Any other name may be a language, as in Quarto's `{python}`.
    if (!isNoteOrLayoutName(name) && ![CODE_NAME, VERBATIM_NAME, PROSE_NAME].some((names) => names.test(name)))
      return undefined;
    const end = new RegExp(String.raw`^ {0,3}${fence}+[ \t]*$`, 'gm');
    return readDirective(name, title.trim(), readBody(match, lexer, end), lexer);
  },
};

/** `(retries)=`, which gives the next block an anchor. */
const target: Rule = {
  pattern: /^ {0,3}\(([\w/:.-]{1,100}|\w{1,30} \w{1,30})\)=[ \t]*(?=\n|$)/,
  read: ([raw, anchor]) => toSetting(raw, anchor),
};

/** The `{tableofcontents}` directive. It is hidden, because only the site knows which pages it lists. */
const contents: Rule = {
  pattern: /^ {0,3}(```|:::)\{tableofcontents\}(?:\n:(?:context|depth): \w{1,10}){0,2}\n\1(?=\n|$)/,
  read: ([raw]) => toSetting(raw),
};

/** `[](setup.md)`, for which the site fills in a title. The address is shown instead, so the sentence has no gap. */
const unlabeledLink: Rule = {
  pattern: /^\[\]\((#[\w:.-]{1,100}|[\w./-]{1,200}\.md(?:#[\w:.-]{1,100})?)\)/,
  read: ([raw, href = '']) => ({ type: 'link', raw, href, text: href, tokens: [toText(href)] }),
};

/** The `{doc}` role, which links to another page. */
const pageLink: Rule = {
  pattern: new RegExp(`^${DOC_ROLE}`),
  read([raw, label, labeledHref, bareHref]) {
    const href = labeledHref ?? bareHref ?? '';
    const text = label ?? href;
    return { type: 'link', raw, href, text, tokens: [toText(text)] };
  },
};

/** Any other role, such as {term}`queue`. It becomes a link if it has an address, and otherwise text or code. */
const role: Rule = {
  pattern: /^\{([a-z][a-z:+-]{1,30})\}`([^`]{1,500})`/,
  read([raw, name = '', text = '']) {
    const [, label, href] = /^([^<>]*\S)\s<([^<>]+)>$/.exec(text) ?? [];
    if (label !== undefined) return { type: 'link', raw, href, text: label, tokens: [toText(label)] };
    const isProse = /^(?:term|abbr|su[bp]|guilabel|menuselection)$/.test(name);
    return isProse ? toSpan(raw, [toText(text)]) : { type: 'codespan', raw, text };
  },
};

export const myst: Dialect = { blocks: [contents, directive, target], inlines: [pageLink, role, unlabeledLink] };
