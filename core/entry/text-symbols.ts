/** Decodes the character references and emoji names that records commonly use. Any other stays as written. */

const toSymbols = (pairs: string, format: (name: string) => string): (readonly [string, string])[] =>
  pairs.split(/\s+/).map((pair) => [format(pair.slice(0, pair.indexOf('='))), pair.slice(pair.indexOf('=') + 1)]);

const SYMBOLS = new Map([
  ...toSymbols(
    `mdash=— ndash=– hellip=… larr=← rarr=→ uarr=↑ darr=↓ harr=↔ rArr=⇒ lsquo=‘ rsquo=’ ldquo=“ rdquo=” laquo=« raquo=»
    apos=' le=≤ ge=≥ ne=≠ times=× plusmn=± deg=° middot=· bull=• check=✓ cross=✗ copy=© reg=® trade=™ euro=€ sect=§
    vert=| auml=ä ouml=ö uuml=ü Auml=Ä Ouml=Ö Uuml=Ü szlig=ß eacute=é egrave=è agrave=à ccedil=ç`,
    (name) => `&${name};`,
  ),
  ...toSymbols(
    `warning=⚠️ white_check_mark=✅ heavy_check_mark=✔️ x=❌ question=❓ exclamation=❗ +1=👍 -1=👎 thumbsup=👍 thumbsdown=👎
    heavy_plus_sign=➕ heavy_minus_sign=➖ no_entry=⛔ no_entry_sign=🚫 construction=🚧 bulb=💡 information_source=ℹ️
    memo=📝 star=⭐ rocket=🚀 tada=🎉 red_circle=🔴 yellow_circle=🟡 green_circle=🟢`,
    (name) => `:${name}:`,
  ),
]);

export const replaceSymbols = (text: string): string =>
  text.replaceAll(/&\w{2,6};|(?<![\w:]):[\w+-]{1,20}:(?!\w)/g, (name) => SYMBOLS.get(name) ?? name);
