/**
 * A tokenizer that tries a cheap pattern before each of four large ones in `marked`. Compiling the large patterns takes
 * longer than lexing all of a search's passages, so they run only if the text could start such a block.
 */

import { Tokenizer, type Tokens } from 'marked';

const MAY_BE_QUOTE = /^ {0,3}>/;
const MAY_BE_HTML = /^ {0,3}</;
const MAY_BE_TABLE = /^[^\n]*\n[ \t|:]*-[ \t|:-]*(?:\n|$)/;
/** A heading with `===` or `---` below it. After 50 lines without an underline, it leaves the answer to `marked`. */
const MAY_BE_UNDERLINED = /^(?:[^\n]+\n){1,50}? {0,3}[=-]+[ \t]*(?:\n|$)|^(?:[^\n]+\n){51}/;

export class QuickTokenizer extends Tokenizer {
  override blockquote(source: string): Tokens.Blockquote | undefined {
    return MAY_BE_QUOTE.test(source) ? super.blockquote(source) : undefined;
  }

  override html(source: string): Tokens.HTML | undefined {
    return MAY_BE_HTML.test(source) ? super.html(source) : undefined;
  }

  override table(source: string): Tokens.Table | undefined {
    return MAY_BE_TABLE.test(source) ? super.table(source) : undefined;
  }

  override lheading(source: string): Tokens.Heading | undefined {
    return MAY_BE_UNDERLINED.test(source) ? super.lheading(source) : undefined;
  }
}
