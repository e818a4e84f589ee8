/** Decodes character references, and the emoji names that records commonly use. */

import { decodeHTMLStrict } from 'entities/decode';

const EMOJI = new Map(
  `warning=⚠️ white_check_mark=✅ heavy_check_mark=✔️ x=❌ question=❓ exclamation=❗ +1=👍 -1=👎 thumbsup=👍 thumbsdown=👎
    heavy_plus_sign=➕ heavy_minus_sign=➖ no_entry=⛔ no_entry_sign=🚫 construction=🚧 bulb=💡 information_source=ℹ️
    memo=📝 star=⭐ rocket=🚀 tada=🎉 red_circle=🔴 yellow_circle=🟡 green_circle=🟢`
    .split(/\s+/)
    .map((pair) => pair.split('=') as [string, string]),
);

export const replaceSymbols = (text: string): string =>
  text.replaceAll(/(?<![\w:]):([\w+-]{1,20}):(?!\w)/g, (match, name: string) => EMOJI.get(name) ?? match);

const INVISIBLE_CHARACTER = /(?!\n)[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}\u2800]/u;

/**
 * Returns a text token's text, with named character references decoded. The lexer has decoded the numeric ones, which is
 * undone if one of them stands for an invisible character.
 */
export function decodeText({ raw, text }: { readonly raw: string; readonly text: string }): string {
  const visibleText = raw.includes('&#') && INVISIBLE_CHARACTER.test(text) ? raw : text;
  return visibleText.replaceAll(/&(?:\w{2,32}|#39);/g, (reference) => {
    const character = decodeHTMLStrict(reference);
    return INVISIBLE_CHARACTER.test(character) || character === '\n' ? reference : character;
  });
}
