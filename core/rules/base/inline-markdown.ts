/**
 * Escapes untrusted titles, globs and paths for the Markdown files that ctx generates for agents. Each escaped value
 * fits on one line.
 */

import { escapeLine } from '../../model/entry/untrusted-text';

/**
 * Neutralizes comment markers and `@path`, which tools search for without parsing Markdown. Comment markers delimit the
 * ctx block, and `@path` imports a file.
 */
const neutralizeMarkers = (text: string): string =>
  escapeLine(text)
    .replaceAll('<!--', '<! --')
    .replaceAll('-->', '-- >')
    .replaceAll(/(?<=\s)@/g, '\\@');

export const measureBacktickRun = (text: string): number =>
  (text.match(/`+/g) ?? []).reduce((maxLength, run) => Math.max(maxLength, run.length), 0);

export function toCodeSpan(text: string): string {
  const delimiter = '`'.repeat(measureBacktickRun(text) + 1);
  const safeText = /^`|`$/.test(text) ? neutralizeMarkers(` ${text} `) : neutralizeMarkers(text);
  return delimiter + safeText + delimiter;
}

/** Captures a span in single backticks, so splitting at it puts the spans at the odd indexes. */
const SIMPLE_CODE_SPAN = /((?<![`\\])`[^`]+`(?!`))/;

/**
 * Matches the start of a text that Markdown would read as a block, as in `1. Step`, `# Title` or `- item`. The second
 * group is the character to escape.
 */
const BLOCK_START = /^(\d*)((?<=\d)[.)](?= )|(?<!\d)(?:[#>~+=|-]|[*_](?=[ *_]*$| )))/;

/** Escapes anything that could start HTML, a link, an import or a block. Simple code spans are preserved. */
export function toInlineText(text: string): string {
  const parts = neutralizeMarkers(text).split(SIMPLE_CODE_SPAN);
  const escapePart = (part: string): string => part.replaceAll(/\\@|[\\`<[@]/g, (match) => `\\${match.slice(-1)}`);
  return parts
    .map((part, index) => (index % 2 === 0 ? escapePart(part) : part))
    .join('')
    .replace(BLOCK_START, '$1\\$2');
}

export const formatGlobs = (globs: readonly string[]): string => globs.map(toCodeSpan).join(', ');
