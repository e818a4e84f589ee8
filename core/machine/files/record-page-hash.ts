/** Names the text of an ADR or another entry that a page shows. A draft or an earlier version has another name. */

import type { EntryType } from '../../model/entry/entry';
import { parseRecordContent } from '../../model/fields/record-content';
import { sha256Hex } from './sha256';

/** @returns undefined for any other entry */
export function hashRecordPage(content: string): string | undefined {
  const record = parseRecordContent(content);
  return record && sha256Hex(`${record.path}\n${record.document}`).slice(0, 32);
}

/** The type is part of the name, because it decides who may read the page. */
export const hashEntryPage = (type: EntryType, content: string): string =>
  hashRecordPage(content) ?? sha256Hex(`\n${type}\n${content.trim()}`).slice(0, 32);
