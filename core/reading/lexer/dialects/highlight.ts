/** Code between the `highlight` tags of Jekyll and Hugo, and the options after a code fence. */

import { readBody } from '../base/body';
import type { Dialect, Rule } from '../base/dialect';
import { toCode } from '../base/tokens';

/** Matches an option about line numbers, such as `linenos` or `hl_lines="2 3"`. */
const LINE_OPTION = String.raw`(?:linenos|linenums|linenostart|hl_lines|mark_lines|showLineNumbers)(?:=(?:table|inline|true|false|[\d"[\] -]{1,40}(?<! )))?`;
/** Matches `{% highlight ruby %}`, `{{< highlight go >}}` or `{{< mermaid >}}`, and captures the language. */
const START = String.raw`\{(?:%-?|\{[<%]) {0,9}(?:highlight {1,9}"?([\w+#-]{1,20})"?(?:[ ,"]{1,3}${LINE_OPTION}){0,4}"?|(mermaid)) {0,9}(?:-?%|[>%]\})\}`;
const END = /\{(?:%-? {0,9}end|\{[<%] {0,9}\/ ?)(?:highlight|mermaid) {0,9}(?:-?%|[>%]\})\}/g;
const TAG_LINE = new RegExp(String.raw`^( {0,9})(?:${START}|${END.source})(?=[ \t]*$)`, 'gm');
/** Liquid would otherwise run the tags in the code. */
const RAW_TAGS = /^\s*\{% ?raw ?%\}|\{% ?endraw ?%\}$/g;

const tags: Rule = {
  pattern: new RegExp(`^ {0,3}${START}`),
  read(match, lexer) {
    const { raw, text } = readBody(match, lexer, END);
    return toCode(raw, text.trimEnd().replaceAll(RAW_TAGS, ''), match[1] ?? match[2]);
  },
};

/** These only tell a site's tools how to check the code. */
const TOOL_OPTION = String.raw`(?:, ?| )(?:twoslash|no-transpile|ignore|no_run|edition\d{4})(?=$|,| [[{]| title=)`;
const FENCE_OPTION = new RegExp(
  String.raw`[ :]${LINE_OPTION}(?!\S)|(?: \w{1,9}=)?\{[\d, -]{1,40}\}|:(?:no-)?line-numbers|${TOOL_OPTION}`,
  'g',
);
/** Matches `title="app.js"` or `[app.js]`. A lone word keeps its brackets, or it would pass for the language. */
const FENCE_TITLE = /\btitle="([^"]*)"|(?<= |^(?=.{0,200}\.))\[([^[\]]+)\]$/;

/** Leaves the language and the title of a fence such as `js title="app.js" {1,3}`. */
const fenceOptions: Rule = {
  pattern: /^ {0,3}(?:```|~~~).{1,200}(?=\n)/,
  read({ input }, lexer) {
    const code = lexer.tokenizer.fences(input);
    const label = code?.lang?.replaceAll(FENCE_OPTION, '').replace(FENCE_TITLE, '$1$2');
    return code && { ...code, lang: label?.trim() };
  },
};

export const highlight: Dialect = { blocks: [tags, fenceOptions] };

/** Overwrites the tags with fences of the same length, so that `scanBlocks` takes no comment for a heading. */
export const fenceHighlightTags = (text: string): string =>
  text.includes('highlight')
    ? text.replaceAll(TAG_LINE, (line, indent: string) => `${indent}~~~~`.padEnd(line.length))
    : text;
