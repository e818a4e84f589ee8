/** Recognizes a file directly in `.context` that has entries, but a name under which ctx doesn't read it. */

import { parseText } from '../../model/context-files/add-inputs';
import { ENTRY_TYPES, type EntryType } from '../../model/entry/entry';
import { getTypeInfo } from '../../model/entry/entry-types';
import { findTypoOf } from '../../rules/base/misspellings';

export const MAX_STRAY_FILE_BYTES = 4 * 1024 * 1024;

/** Matches a dated heading, an ID comment or a task's date, at least one of which every entry that ctx writes has. */
const ENTRY_MARK = /^#{1,6} +\[\d{4}-\d\d-\d\d|<!-- ctx:id=|#added:\d{4}/m;

function isNamedAfter(name: string, type: EntryType): boolean {
  const words = name.toLowerCase().match(/\p{L}+/gu) ?? [];
  const typeNames = [type, getTypeInfo(type).plural.toLowerCase()];
  return words.some((word) => typeNames.includes(word) || findTypoOf(word, typeNames) !== undefined);
}

/**
 * Any list reads as conventions, so a file counts only if its name or its marks show that it is meant for ctx.
 * @returns advice that follows the file's name, or undefined if the file has no entries
 */
export function adviseOnStrayFile(name: string, text: string): string | undefined {
  const hasEntries = (type: EntryType): boolean => parseText(type, text).document.entries.length > 0;
  const namedType = ENTRY_TYPES.find((type) => isNamedAfter(name, type) && hasEntries(type));
  if (namedType !== undefined) return `is not read. Move its entries to ${getTypeInfo(namedType).file}.`;

  if (!ENTRY_MARK.test(text) || !ENTRY_TYPES.some(hasEntries)) return undefined;
  const mainFiles = ENTRY_TYPES.map((type) => getTypeInfo(type).file).join(', ');
  return `is not read. Move its entries to one of ${mainFiles}.`;
}
