/** Finds the part of a page that a line of its Markdown becomes. This module has no side effects. */

import type { Token, Tokens } from 'marked';

/** A block, a list item or a table row. */
export type PageBlock = Token | readonly Tokens.TableCell[];

/** These aren't rendered in place as a single element, so the previous block is used instead. */
const TYPES_WITHOUT_ELEMENT: readonly string[] = ['space', 'html', 'def', 'footnote', 'verbatim', 'setting'];
const TABLE_HEADER_LINES = 2;

/** @param line counts from 1 */
export function findBlockAt(tokens: readonly Token[], text: string, line: number): PageBlock | undefined {
  const lines = text.split('\n', line).map((content) => content.trim());
  const blocks = tokens.flatMap((token): Token[] => (token.type === 'list' ? (token as Tokens.List).items : [token]));
  let found: PageBlock | undefined;
  let nextIndex = 0;
  for (const block of blocks.filter(({ type }) => !TYPES_WITHOUT_ELEMENT.includes(type))) {
    // Tokens have no positions, and their lengths don't add up, because the lexer drops link definitions.
    const blockLines = block.raw.trim().split('\n');
    const index = lines.indexOf(blockLines[0]?.trim() ?? '', nextIndex);
    if (index === -1) continue;
    const rows = block.type === 'table' ? (block as Tokens.Table).rows : [];
    found = rows[line - 1 - index - TABLE_HEADER_LINES] ?? block;
    nextIndex = index + blockLines.length;
  }
  return found;
}
