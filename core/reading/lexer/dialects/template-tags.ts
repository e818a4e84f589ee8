/** Hugo's shortcodes, and the Liquid tags of GitBook, Markdoc and Jekyll, such as `{% hint style="warning" %}`. */

import { findValue, parseArguments } from '../base/arguments';
import { outsideCode, readBody } from '../base/body';
import type { Dialect, Rule } from '../base/dialect';
import { isNoteOrLayoutName, toNote } from '../base/note';
import { toSetting, toTag } from '../base/tokens';

/** Matches `{% name list %}`, `{{< name list >}}` and `{{% name list %}}`, and their end tags. */
const TAG = String.raw`\{(?:%-?|(?<hugo>\{[<%])) {0,9}(?<end>\/ ?|end)?(?<name>[\w/-]{1,30})(?<list>(?:\s[^{}]{0,1000}?)?)\/?(?:-?%|[>%]\})\}`;
const TAGS = outsideCode(new RegExp(TAG));

/** `{% raw %}` and `{% endraw %}`, which only tell Liquid to leave a text alone. They are hidden. */
const rawTag: Rule = { pattern: /^\{%-? ?(?:end)?raw ?-?%\}/, read: ([raw]) => toSetting(raw) };

/** A tag at the start of a line. If it only lays out the page, it becomes a note. Otherwise, it is shown as written. */
const block: Rule = {
  pattern: new RegExp(`^ {0,3}${TAG}`),
  read(match, lexer) {
    const { 0: start, input } = match;
    const { hugo, end, name = '', list = '' } = match.groups ?? {};
    const options = parseArguments(list);

    const src = hugo !== undefined && name === 'figure' && options ? findValue(options, /^src$/) : undefined;
    if (options && src !== undefined)
      return toNote(
        { raw: start, name, options: options.filter(([key]) => key !== 'src'), markdown: `![](<${src}>)` },
        lexer,
      );

    // A reader needs to see a tag such as `{% if %}`, whose text doesn't always apply.
    const isLayout = end === undefined && options !== undefined && (hugo !== undefined || isNoteOrLayoutName(name));
    const getDepthChange = ({ groups }: RegExpExecArray): number => {
      if (groups?.['name'] !== name) return 0;
      if (groups['end'] === undefined) return 1;
      return groups['list']?.trim() === '' ? -1 : 0;
    };
    const body = isLayout ? readBody(match, lexer, TAGS, getDepthChange) : undefined;
    if (options && body?.isClosed) return toNote({ raw: body.raw, name, options, markdown: body.text }, lexer);

    if (!/^[ \t]*(?:\n|$)/.test(input.slice(start.length))) return undefined;
    if (!isNoteOrLayoutName(name)) return toTag(start, true);
    if (isLayout) return toNote({ raw: start, name, options, markdown: '' }, lexer);
    // A passage may start inside a block, and then has only its end.
    return list.trim() === '' ? toSetting(start) : toTag(start, true);
  },
};

const inline: Rule = { pattern: new RegExp(`^${TAG}`), read: ([raw]) => toTag(raw) };

/** A link such as `[Code]({{ site.repository }}/src)`. Markdown rejects its spaces, but a site replaces them first. */
const link: Rule = {
  pattern: /^(!?)\[([^[\]]{0,300})\]\(([^\s(){}]{0,200}\{\{[^{}\n]{1,200}\}\}[^\s()]{0,300})\)/,
  read([raw, exclamationMark, text = '', href], lexer) {
    return { type: exclamationMark === '' ? 'link' : 'image', raw, href, text, tokens: lexer.inlineTokens(text) };
  },
};

/** `{{#include setup.md}}`, which mdBook replaces with another file's text. */
const include: Rule = { pattern: /^\{\{ ?#\w[^{}\n]{1,300}\}\}/, read: ([raw]) => toTag(raw) };

export const templateTags: Dialect = { blocks: [block], inlines: [rawTag, inline, link, include] };
