/** What the hub's page and the editor have in common when they show Markdown that others wrote. Pure. */

/** Deeper tokens are shown as they were written, because nobody writes them for readers. */
export const MAX_MARKDOWN_DEPTH = 12;

const REFERENCES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', '#39': "'", nbsp: ' ' };
/** The lexer leaves character references unchanged. References that could be invisible stay visible. */
export const decodeEntities = (text: string): string =>
  text.replaceAll(/&(amp|lt|gt|quot|#39|nbsp);/g, (whole, name: string) => REFERENCES[name] ?? whole);

/** Relative addresses refer to the project of the entry. @returns `undefined` if nobody should follow the link here */
export function toSafeLink(href: string): URL | undefined {
  const url = URL.canParse(href) ? new URL(href) : undefined;
  return url?.protocol === 'https:' && url.username === '' ? url : undefined;
}
