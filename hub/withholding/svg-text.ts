/** The text of an SVG image that the check for secrets and withheld lines sees. */

import { decodeEntities } from '../../core/model/entry/text-symbols';

/**
 * Matches the base64 data of an embedded font or bitmap. It is left out, because some of it would look like a secret.
 */
const EMBEDDED_DATA = /(?<=[;,]base64,|data:image\/\w{1,9},)[\w+/=]+/g;
const BLOCK_END = /^<\/(?:text|title|desc|div|p|li|td|foreignObject)>/i;
const LINE_END = /^<(?:\/tspan|br)\b/i;

/** Replaces a tag with the break that it causes in the image's text, if any. */
function replaceTag(tag: string): string {
  if (BLOCK_END.test(tag)) return '\n\n';
  return LINE_END.test(tag) ? '\n' : '';
}

/** Returns the text that the image shows, followed by its source, because readers get that too. */
export function toSvgText(svg: string): string {
  const source = svg.replaceAll(EMBEDDED_DATA, '');
  const shown = source.replaceAll(/<!\[CDATA\[|\]\]>/g, '').replaceAll(/<[^<>]*>/g, replaceTag);
  return decodeEntities(`${shown.replaceAll(/^[ \t]+/gm, '')}\n\n${source}`);
}
