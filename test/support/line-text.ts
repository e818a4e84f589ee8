/** Serializes an entry with string content as a log line. */

import {
  encodeLine,
  encodeJsonString,
  type EncodedLine,
  type LineFields,
  type Sha256,
} from '../../core/model/protocol/log-line';

export type TextFields = Omit<LineFields, 'content'> & { readonly content: string };

export function lineText(
  sha256: Sha256,
  fields: TextFields,
  previous: string,
  batchFirst: number,
): Pick<EncodedLine, 'digest' | 'contentHash'> & { readonly text: string } {
  const content = encodeJsonString(fields.content);
  const { bytes, ...line } = encodeLine(sha256, { ...fields, content }, previous, batchFirst);
  return { ...line, text: Buffer.from(bytes).toString('utf8') };
}
