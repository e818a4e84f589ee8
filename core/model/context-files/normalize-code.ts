/**
 * Removes the formatting from a code block. `toHashedForm` uses this for hashes that are committed, so the result must
 * never change.
 */

import { BACKTICK_FENCE, splitFence } from '../../base/code-fence';

/** Matches the languages that Prettier also formats inside Markdown, except for YAML. */
const FORMATTED_LANGUAGE = /^(?:[cm]?[jt]sx?|(?:java|type)script|json[c5]?|s?css|less|graphql)(?![\w-])/i;
export const YAML_LANGUAGE = /^ya?ml(?![\w-])/i;

function normalizeFenceLine(line: string): string {
  const info = splitFence(line.trimStart())?.info;
  return info === undefined ? line : BACKTICK_FENCE + info.trimStart();
}

/** Removes what a formatter would change in a code block, which depends on its language. */
export function normalizeCode(text: string): string {
  const lines = text.split('\n').map((line) => normalizeFenceLine(line.trimEnd()));
  const [firstLine = ''] = lines;
  const language = firstLine.startsWith(BACKTICK_FENCE) ? firstLine.slice(BACKTICK_FENCE.length) : '';

  if (FORMATTED_LANGUAGE.test(language)) return lines.join('').replaceAll(/[\s'";,()]/g, '');
  // In YAML, quotes and the spaces within a line are formatting, but indentation isn't.
  if (YAML_LANGUAGE.test(language)) return lines.map((line) => line.replaceAll(/(?<=\S) +|['"]/g, '')).join('\n');
  // In other languages, any space may be significant, except at the end of a line.
  return lines.join('\n');
}
