/** Turns the bytes of an ADR, a guide or an imported file into text, and evens out how different editors save it. */

import { stripVTControlCharacters } from 'node:util';
import { normalizeMarkerSpaces } from '../../../base/blocks';
import { decodeStrictly } from '../../../base/decode';
import { HubError } from '../../../base/errors';
import { MAX_CONTENT_BYTES } from '../../../base/limits';
import { toLf } from '../../../model/context-files/fields';

/** @throws HubError if the file is too large, or isn't UTF-8 or UTF-16 */
export function decodeSource(bytes: Uint8Array): string {
  if (bytes.length > MAX_CONTENT_BYTES)
    throw new HubError('too_large', `The file is larger than ${MAX_CONTENT_BYTES} bytes.`);
  // Text that was copied from a terminal may contain color codes.
  return stripVTControlCharacters(decodeStrictly(bytes));
}

/** Normalizes insignificant differences in how editors save text. */
export const normalizeText = (text: string): string =>
  normalizeMarkerSpaces(toLf(text.replace(/^\uFEFF/, '')).replaceAll(/[\u2028\u2029]/g, '\n'));

const INCLUDE_START = [
  // reStructuredText: .. include:: ../README.rst
  String.raw`\.\. (?:md)?include::`,
  // AsciiDoc: include::setup.adoc[]
  'include::',
  // MkDocs snippets: --8<-- "README.md"
  '--8<--',
  // Templates: {% include setup.md %} or {{#include setup.md}}
  String.raw`\{[%{][# ]?include`,
].join('|');
const MARKDOWN_PATH = String.raw`[\w./-]+\.md`;
/** Matches `.. include:: ../README.rst`, `{% include setup.md %}`, or just a path such as `../README.md`. */
const ONLY_POINTER = new RegExp(`^(?:(?:${INCLUDE_START}).*|${MARKDOWN_PATH})$`);

/** Whether a page only includes another file, or is a symlink that was checked out as text. */
export const isOnlyPointer = (text: string): boolean => ONLY_POINTER.test(text.trim());
