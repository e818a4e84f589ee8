/** Compares Markdown while ignoring what a formatter such as Prettier or markdownlint would change. */

import { scanBlocks } from '../../base/blocks';
import { BACKTICK_FENCE, splitFence } from '../../base/code-fence';
import { removeReferenceTitles } from '../fields/reference-titles';
import { toLf } from './fields';

const normalizeProse = (text: string): string =>
  text
    .replaceAll(/^(?:[ \t]*>)+/gm, '')
    .replaceAll(/^[ \t]*[-*_](?:[ \t]*[-*_]){2,}[ \t]*$/gm, '---')
    .replaceAll(/^[ \t]*[-*+][ \t]+/gm, '- ')
    .replaceAll(/^[ \t]*\d{1,9}[.)][ \t]+/gm, '1. ')
    .replaceAll(/<(https?:[^\s<>]+)>/g, '$1')
    // The title of a link.
    .replaceAll(/(?<=\s)'([^'\n]{0,200})'\)/g, '"$1")')
    // Code spans are matched first, so that their content stays as it is.
    .replaceAll(
      /(`[^`]+`)|\\([^\w\s]|_)|_/g,
      (_, code?: string, escapedCharacter?: string) => code ?? (escapedCharacter ?? '_').replace('_', '*'),
    )
    .replaceAll(/\s+/g, ' ')
    .replaceAll(/ ?\| ?/g, '|')
    .replaceAll(/\|:?-+:?(?=\|)/g, '|-')
    .trim();

/** Matches the languages that Prettier also formats inside Markdown, except for YAML. */
const FORMATTED_LANGUAGE = /^(?:[cm]?[jt]sx?|(?:java|type)script|json[c5]?|s?css|less|graphql)(?![\w-])/i;
const YAML_LANGUAGE = /^ya?ml(?![\w-])/i;

function normalizeFenceLine(line: string): string {
  const info = splitFence(line.trimStart())?.info;
  return info === undefined ? line : BACKTICK_FENCE + info.trimStart();
}

/** In other languages, indentation can be significant, so only the fence and trailing spaces count as formatting. */
function normalizeCode(text: string): string {
  const lines = text.split('\n').map((line) => normalizeFenceLine(line.trimEnd()));
  const [firstLine = ''] = lines;
  const language = firstLine.startsWith(BACKTICK_FENCE) ? firstLine.slice(BACKTICK_FENCE.length) : '';
  if (FORMATTED_LANGUAGE.test(language)) return lines.join('').replaceAll(/[\s'";,()]/g, '');
  return (YAML_LANGUAGE.test(language) ? lines.map((line) => line.replaceAll(/(?<=\S) +|['"]/g, '')) : lines).join(
    '\n',
  );
}

/**
 * Returns a form of the text that is the same however it is formatted: list markers and numbers, emphasis markers,
 * escapes, line wrapping, blank lines, table padding and the style of code that Prettier formats. The result is only
 * for comparing and hashing.
 */
export function removeFormatting(markdown: string): string {
  // Version 0.6.0 and earlier share the titles.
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
