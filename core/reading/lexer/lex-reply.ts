/** Reads the Markdown of a reply. */

import { type Token, walkTokens } from 'marked';
import { lexPage } from './lex-page';

/** A heading or a rule could pass for the start of another reply. HTML and unused link definitions could hide text. */
const BLOCKS_SHOWN_AS_WRITTEN: ReadonlySet<string> = new Set(['heading', 'hr', 'html', 'def']);

export function lexReply(text: string): Token[] {
  const tokens = lexPage(text, { hasDialects: false });
  void walkTokens(tokens, (token) => {
    const isInlineHtml = token.type === 'html' && token.block !== true;
    if (isInlineHtml || !BLOCKS_SHOWN_AS_WRITTEN.has(token.type)) return;
    const raw = token.raw.trim();
    Object.assign(token, { type: 'paragraph', text: raw, tokens: [{ type: 'html', raw, text: raw }] });
  });
  return tokens;
}
