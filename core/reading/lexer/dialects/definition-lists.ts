/** The definition lists of MyST, Kramdown, Hugo and MkDocs: a term, and below it lines that start with a colon. */

import { dedent } from '../base/body';
import type { Dialect, Rule } from '../base/dialect';
import type { NoteToken } from '../base/tokens';

/** A list item, a code fence or a link's definition can't be a term. */
const TERM = String.raw`(?!\* |\d{1,9}[.)] |\x60{3}|\[[^\]\n]{1,200}\]:)[\p{L}\d\x60*_[].{0,200}`;
const DEFINITION = String.raw`\n\n?: {1,3}\S.*(?:\n{1,3}(?: {2}|\t).*)*`;

const definitions: Rule = {
  pattern: new RegExp(`^(${TERM})((?:${DEFINITION})+)`, 'u'),
  read([raw, term = '', text = ''], lexer) {
    const tokens = text.split(/\n:/).flatMap((definition) => lexer.readBlocks(dedent(` ${definition}`)));
    return { type: 'note', raw, alert: undefined, title: lexer.inline(term.trim()), tokens } satisfies NoteToken;
  },
};

export const definitionLists: Dialect = { blocks: [definitions] };
