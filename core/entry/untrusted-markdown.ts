/** Helpers for rendering untrusted Markdown, shared by the web UI, the extension and the CLI. No I/O. */

/**
 * The maximum nesting depth to render. Tokens nested more deeply are shown as source text, since real documents never
 * reach this depth.
 */
export const MAX_MARKDOWN_DEPTH = 12;

const HTML_ENTITIES: Readonly<Record<string, string>> = {
  amp: '&',
  lt: '<',
  gt: '>',
  quot: '"',
  '#39': "'",
  nbsp: ' ',
};
const INVISIBLE_CHARACTER = /(?!\n)[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}\u2800]/u;

/**
 * Returns a text token's text, with named character references decoded. The lexer has decoded the numeric ones, which is
 * undone if one of them stands for an invisible character.
 */
export function decodeText({ raw, text }: { readonly raw: string; readonly text: string }): string {
  const visibleText = raw.includes('&#') && INVISIBLE_CHARACTER.test(text) ? raw : text;
  return visibleText.replaceAll(
    /&(amp|lt|gt|quot|#39|nbsp);/g,
    (entity, name: string) => HTML_ENTITIES[name] ?? entity,
  );
}

/**
 * Validates a link. Relative links are rejected because they point to files in the project that shared the entry.
 * @returns `undefined` if the link shouldn't be followed
 */
export function toSafeLink(href: string): URL | undefined {
  const url = URL.canParse(href) ? new URL(href) : undefined;
  return url?.protocol === 'https:' && url.username + url.password === '' ? url : undefined;
}
