/** Helpers for rendering untrusted Markdown, shared by the web UI, the extension and the CLI. */

/**
 * The maximum nesting depth to render. Tokens nested more deeply are shown as source text, since real documents never
 * reach this depth.
 */
export const MAX_MARKDOWN_DEPTH = 12;

/**
 * Validates a link. Relative links are rejected because they point to files in the project that shared the entry.
 * @returns `undefined` if the link shouldn't be followed
 */
export function toSafeLink(href: string): URL | undefined {
  const url = URL.canParse(href) ? new URL(href) : undefined;
  return url?.protocol === 'https:' && url.username + url.password === '' ? url : undefined;
}
