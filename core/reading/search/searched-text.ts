/** Decodes HTML's character references before a text is searched, so that "Geräte" finds `Ger&auml;te`. */

import { CHARACTER_REFERENCE, decodeEntities } from '../../model/entry/text-symbols';

/** Decodes `Ger&auml;te`. The references follow on a line of their own, because code shows them as they are written. */
export function toSearchedText(text: string): string {
  const references = text.includes('&') ? text.match(CHARACTER_REFERENCE) : null;
  return references === null ? text : `${decodeEntities(text)}\n${references.join(' ')}`;
}
