/** Helpers for rendering untrusted Markdown, shared by the web UI, the extension and the CLI. No I/O. */
import { escapeInvisible } from './untrusted-text';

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
/**
 * Decodes named character references, which the lexer leaves unchanged. The lexer does decode numeric ones, so its text
 * can have invisible characters that the source didn't.
 */
export const decodeEntities = (text: string): string =>
  escapeInvisible(
    text.replaceAll(/&(amp|lt|gt|quot|#39|nbsp);/g, (entity, name: string) => HTML_ENTITIES[name] ?? entity),
  );

/**
 * Validates a link. Relative links are rejected because they point to files in the project that shared the entry.
 * @returns `undefined` if the link shouldn't be followed
 */
export function toSafeLink(href: string): URL | undefined {
  const url = URL.canParse(href) ? new URL(href) : undefined;
  return url?.protocol === 'https:' && url.username + url.password === '' ? url : undefined;
}
