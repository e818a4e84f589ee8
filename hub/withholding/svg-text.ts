/** The text of an SVG image that the check for secrets and withheld lines sees. */

import { decodeEntities } from '../../core/model/entry/text-symbols';

/** Embedded fonts and bitmaps are random letters, some of which look like a key. */
const EMBEDDED_DATA = /(?<=[;,]base64,|data:image\/\w{1,9},)[\w+/=]+/g;
const BLOCK_END = /^<\/(?:text|title|desc|div|p|li|td|foreignObject)>/i;
const LINE_END = /^<(?:\/tspan|br)\b/i;

function replaceTag(tag: string): string {
  if (BLOCK_END.test(tag)) return '\n\n';
  return LINE_END.test(tag) ? '\n' : '';
}

/** Has what the image shows, and then its source, which readers get too. */
export function toSvgText(svg: string): string {
  const source = svg.replaceAll(EMBEDDED_DATA, '');
  const shown = source.replaceAll(/<!\[CDATA\[|\]\]>/g, '').replaceAll(/<[^<>]*>/g, replaceTag);
  return decodeEntities(`${shown.replaceAll(/^[ \t]+/gm, '')}\n\n${source}`);
}
