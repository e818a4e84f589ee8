/** Decodes character references, and the emoji names that records commonly use. */

import { characterEntities } from 'character-entities';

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

export const CHARACTER_REFERENCE = /&(?:(\w{2,32})|#(\d{1,7}|x[\da-f]{1,6}));/gi;

function findCharacter(name: string | undefined, number = ''): string | undefined {
  if (name !== undefined) return Object.hasOwn(characterEntities, name) ? characterEntities[name] : undefined;
  const code = Number(`0${number}`);
  return code <= 0x10_ff_ff ? String.fromCodePoint(code).toWellFormed() : undefined;
}

/** Decodes character references, except those of invisible characters, which could hide text from a reader. */
export const decodeEntities = (text: string): string =>
  text.replaceAll(CHARACTER_REFERENCE, (reference, name?: string, number?: string) => {
    // A soft hyphen only says where a word may break.
    if (reference === '&shy;') return '';
    const character = findCharacter(name, number) ?? reference;
    return INVISIBLE_CHARACTER.test(character) || character === '\n' ? reference : character;
  });

/** Returns a text token's text. The lexer has decoded the numeric references, also those of invisible characters. */
export const decodeText = ({ raw, text }: { readonly raw: string; readonly text: string }): string =>
  decodeEntities(raw.includes('&#') && INVISIBLE_CHARACTER.test(text) ? raw : text);
