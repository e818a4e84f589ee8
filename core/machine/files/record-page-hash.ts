/** Names the text of an ADR that a page shows. A draft or an earlier version has another name. */

import { parseRecordContent } from '../../model/fields/record-content';
import { sha256Hex } from './sha256';

/** @returns undefined for any other entry */
export function hashRecordPage(content: string): string | undefined {
  const record = parseRecordContent(content);
  return record && sha256Hex(`${record.path}\n${record.document}`).slice(0, 32);
}
