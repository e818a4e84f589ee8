/** Reduces a page's heading or stated title to one line of plain text. `**Setup** {#setup}` becomes `Setup`. */

import { decodeEntities } from '../../model/entry/text-symbols';
import { toPlainText } from '../records/plain-text';

export const MAX_TITLE_LENGTH = 200;

const CODE_SPAN = /(?<!\\)(`{1,3})([^`]+)\1/g;
/** Matches the placeholder that protects a code span while the markup around it is removed: its index between NULs. */
const CODE_PLACEHOLDER = /\0(\d+)\0/g;

const IMAGE = /!\[[^[\]]*\](?:\([^()]*\)|\[[^[\]]*\])/g;
const EMPTY_LINK = /\[\](?:\([^()]*\)|\[[^[\]]+\])/g;
/** An ID or other attributes, as in `{#setup}`, `{: .no_toc}` and `{ #setup .wide lang="en" }`. */
const ATTRIBUTES =
  /\{(?=[:#]| #| ?\.):?(?: ?(?:[#.][^\s{}]+|[\w-]+=(?:"[^"{}]*"|[^\s"{}]+))(?=[ }]))+ ?\}(?= ?(?:$|\{))/g;
/** Matches ERB, and a site's variables such as `{{ site.name }}`. Other words in braces may be the page's subject. */
const TEMPLATE_CODE =
  /<%[^%]*%>|\{\{-? ?(?:[<%]|(?:site|page|config|\$frontmatter|\.Site|\.Page|\.Params)\.)[^{}]*\}\}/g;
const ONLY_VARIABLE = /^\{\{[^{}]*\}\}$/;

/** Leaves out badges, anchors and template code. Code keeps every character. */
export function toTitle(markdown: string): string {
  const codes: string[] = [];
  const withPlaceholders = markdown
    .slice(0, 10 * MAX_TITLE_LENGTH)
    .replaceAll('\0', '')
    .replaceAll(CODE_SPAN, (_span, _ticks, code: string) => `\0${codes.push(code.trim()) - 1}\0`);
  const plain = toPlainText(withPlaceholders.replaceAll(IMAGE, ''))
    .replaceAll(EMPTY_LINK, '')
    .replaceAll(TEMPLATE_CODE, '')
    .trim()
    .replaceAll(ATTRIBUTES, '')
    .replace(ONLY_VARIABLE, '')
    .replaceAll('`', '');
  return decodeEntities(plain)
    .replaceAll(CODE_PLACEHOLDER, (_placeholder, index: string) => codes[Number(index)] ?? '')
    .replaceAll(/\s+/g, ' ')
    .trim()
    .replace(/ [·|–—-]$/, '')
    .slice(0, MAX_TITLE_LENGTH)
    .toWellFormed();
}
