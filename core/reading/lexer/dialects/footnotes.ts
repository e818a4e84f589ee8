/** GitHub's footnotes. */

import type { Dialect, Rule } from '../base/dialect';
import type { FootnoteToken } from '../base/tokens';

const LABEL = String.raw`\[\^([^\s[\]]{1,100})\]`;

/** A footnote includes the lines directly below it, and any indented paragraphs that follow. */
const definition: Rule = {
  pattern: new RegExp(
    String.raw`^ {0,3}${LABEL}:[ \t]*(.*(?:\n(?! {0,3}\[\^|[#>\x60]|[-*+] )[ \t]*\S.*|\n{2,9}(?: {4}|\t).*)*)`,
  ),
  read([raw, label = '', text = ''], lexer) {
    const tokens = lexer.readBlocks(text.replaceAll(/^(?: {1,4}|\t)/gm, ''));
    return { type: 'footnote', raw, label: label.toLowerCase(), tokens } satisfies FootnoteToken;
  },
};

const use: Rule = {
  pattern: new RegExp(`^${LABEL}`),
  read: ([raw, label = '']) => ({ type: 'footnoteUse', raw, label: label.toLowerCase() }) satisfies FootnoteToken,
};

export const footnotes: Dialect = { blocks: [definition], inlines: [use] };
