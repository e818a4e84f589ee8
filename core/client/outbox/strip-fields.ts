/** Compares the texts of an entry apart from some of its fields. */

import { omitStatus } from '../../documents/records/writing/edit-status';
import { removeFormatting } from '../../model/context-files/formatting';
import type { MetadataFields } from '../../model/context-files/metadata-fields';
import { removeField } from '../../model/fields/edit';
import { parseRecordContent } from '../../model/fields/record-content';

/** Returns a form of shared text without these fields and its formatting. It is only for comparing. */
export function stripFields(text: string, fields: readonly (keyof MetadataFields)[]): string {
  const record = fields.includes('status') ? parseRecordContent(text) : undefined;
  if (record !== undefined) return `${record.title}\n${omitStatus(record.document)}`;
  let strippedText = text;
  for (const field of fields) strippedText = removeField(strippedText, field);
  // The after-merge job adds its warning without committing it.
  strippedText = removeField(strippedText, 'not confirmed');
  return removeFormatting(strippedText);
}
