/** Formulas, which are shown as written, in a code font. */

import type { Dialect, Rule } from '../base/dialect';
import { toCode } from '../base/tokens';

/** Matches `$$x^2$$` or `\[x^2\]`, with no blank line inside, and captures the formula. */
const DISPLAYED_FORMULA =
  /^ *(?:\$\$((?:[^$\n]|\n(?!\n)){1,5000})\$\$|\\\[((?:.|\n(?!\n)){1,5000}?)\\\])[ \t]*(?=\n|$)/;

const block: Rule = {
  pattern: /^ {0,3}(?:\$\$|\\\[(?= *\n))/,
  read({ input }) {
    const [raw, dollars, text = dollars] = DISPLAYED_FORMULA.exec(input) ?? [];
    return raw === undefined || text === undefined ? undefined : toCode(raw, text, 'math');
  },
};

/** As in Pandoc, so that `$5 or $6` and `$HOME/$USER` are no formulas. */
const dollars: Rule = {
  pattern: /^(?:\$\$[^$`]{1,1000}\$\$|\$`[^`\n]{1,500}`\$|\$[^\s$`][^$`\n]{0,500}(?<![\s\\])\$(?![\w{(]))/,
  read([raw], _lexer, siblings) {
    const isInWord = /\w/.test(siblings.at(-1)?.raw.at(-1) ?? '');
    return isInWord || raw.includes('](') ? undefined : { type: 'codespan', raw, text: raw.replaceAll('`', '') };
  },
};

/** Some editors escape every parenthesis, so only a command or an operator makes these a formula. */
const parentheses: Rule = {
  pattern: /^\\\(.{1,300}?\\\)/,
  read: ([raw]) => (/\\[a-z]{2}|[_^]\{|\w[*^]\w/.test(raw) ? { type: 'codespan', raw, text: raw } : undefined),
};

export const math: Dialect = { blocks: [block], inlines: [dollars, parentheses] };
