/** Turns Sphinx's `toctree` into the list of links that its site shows. */

import { findFencedCode } from '../../../base/code-fence';
import { joinBlocks, writeCodeSpan, writeItem, writeLink } from './markdown-writer';

/** Matches `:caption: Guides`, and MyST's `caption: Guides`. */
const OPTION = /^:?([\w-]+):(?: (.*))?$/;

/** Writes an entry, `setup` or `Setting up <setup>`, as a link. */
function writeEntry(entry: string): string {
  const start = entry.endsWith('>') ? entry.lastIndexOf('<') : -1;
  const target = start === -1 ? entry : entry.slice(start + 1, -1);
  const label = entry.slice(0, Math.max(0, start)).trim() || target;
  // A glob refers to pages that only the site generator knows.
  const isGlob = /[*?[]/.test(target) && !target.includes('://');
  return isGlob ? writeCodeSpan(entry) : writeLink(label.replaceAll(/[[\]]/g, '\\$&'), target);
}

/** @param lines the directive's options and entries */
export function writeToctree(lines: readonly string[]): string {
  const texts = lines.map((line) => line.trim()).filter((line) => !/^(?:$|---$|self$|\.\. |%)/.test(line));
  const isOption = (line: string): boolean => OPTION.test(line) && !line.endsWith('>');
  const caption = texts.map((line) => OPTION.exec(line)).find((option) => option?.[1] === 'caption')?.[2];
  const items = texts.filter((line) => !isOption(line)).map((entry) => writeItem('-', writeEntry(entry)));
  return joinBlocks([caption === undefined ? '' : `**${caption.trim()}**`, items.join('\n')]);
}

/** MyST fences a directive with backticks, tildes or colons. */
const FENCED_TOCTREE = /^( {0,3})(`{3,9}|~{3,9}|:{3,9}) ?\{toctree\} *\n((?:(?! {0,3}[`~:]{3}).*\n)*) {0,3}\2 *$/gm;

/** Replaces each `{toctree}` block of a MyST page with its links. One inside another code block stays as it is. */
export function expandToctrees(markdown: string): string {
  if (!markdown.includes('{toctree}')) return markdown;
  const code = findFencedCode(markdown);
  let codeIndex = 0;
  return markdown.replaceAll(FENCED_TOCTREE, (match, indent: string, _fence, content: string, offset: number) => {
    while ((code[codeIndex]?.end ?? Infinity) < offset) codeIndex++;
    if ((code[codeIndex]?.start ?? Infinity) < offset) return match;
    return `${writeToctree(content.split('\n')).replaceAll(/^(?=.)/gm, indent)}\n`;
  });
}
