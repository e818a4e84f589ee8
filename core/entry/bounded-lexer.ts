/** A Markdown lexer for untrusted text. No I/O. */
import { Lexer, type Token } from 'marked';

/** The lexer reads to the end of a paragraph for each unmatched mark, so 64 KB of them would take minutes. */
const MAX_INLINE_MARKS = 500;

export class BoundedLexer extends Lexer {
  override inlineTokens(source: string, tokens: Token[] = []): Token[] {
    if ((source.match(/\*+|_+|~+|`+/g)?.length ?? 0) <= MAX_INLINE_MARKS) return super.inlineTokens(source, tokens);
    tokens.push({ type: 'text', raw: source, text: source });
    return tokens;
  }
}
