/**
 * The form of a text whose hash is committed in `imported.jsonl`. It must never change, or those hashes would stop
 * matching. To compare two texts, use `removeFormatting`, which ignores more.
 */

import { scanBlocks } from '../base/blocks';
import { toLf } from '../model/context-files/fields';
import { normalizeCode } from '../model/context-files/normalize-code';
import { removeReferenceTitles } from '../model/fields/reference-titles';

/** Writes each construct outside code blocks in one fixed way. */
const normalizeProse = (text: string): string =>
  text
    // Quote markers, which move when lines are wrapped.
    .replaceAll(/^(?:[ \t]*>)+/gm, '')
    // Horizontal rules, bullets and list numbers.
    .replaceAll(/^[ \t]*[-*_](?:[ \t]*[-*_]){2,}[ \t]*$/gm, '---')
    .replaceAll(/^[ \t]*[-*+][ \t]+/gm, '- ')
    .replaceAll(/^[ \t]*\d{1,9}[.)][ \t]+/gm, '1. ')
    // The angle brackets around a URL.
    .replaceAll(/<(https?:[^\s<>]+)>/g, '$1')
    // The quotes around a link's title.
    .replaceAll(/(?<=\s)'([^'\n]{0,200})'\)/g, '"$1")')
    // Escapes are dropped, and `_` becomes `*`. Code spans are matched first, so that their content stays as it is.
    .replaceAll(
      /(`[^`]+`)|\\([^\w\s]|_)|_/g,
      (_, code?: string, escapedCharacter?: string) => code ?? (escapedCharacter ?? '_').replace('_', '*'),
    )
    // Line wrapping, and then a table's padding and the dashes below its header.
    .replaceAll(/\s+/g, ' ')
    .replaceAll(/ ?\| ?/g, '|')
    .replaceAll(/\|:?-+:?(?=\|)/g, '|-')
    .trim();

/**
 * Returns a form of the text that is the same however it is formatted: list markers and numbers, emphasis markers,
 * escapes, line wrapping, blank lines, table padding and the style of code that Prettier formats.
 */
export function toHashedForm(markdown: string): string {
  // Version 0.6.0 and earlier shared references to other entries with their titles, and later ones without.
  const text = removeReferenceTitles(toLf(markdown));
  const parts: string[] = [];
  let offset = 0;
  for (const { kind, start, end } of scanBlocks(text)) {
    if (kind !== 'code' || start < offset) continue;
    parts.push(normalizeProse(text.slice(offset, start)), normalizeCode(text.slice(start, end)));
    offset = end;
  }
  return [...parts, normalizeProse(text.slice(offset))].join('\n');
}
