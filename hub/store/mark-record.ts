/**
 * A summary of a mark for use in restores. The summary lists the entries that the mark redacts, hides or unhides, and
 * contains no entry content.
 */

import type { Mark } from '../../core/entry/entry';
import { type LogLine, parseMark, parseLineTail } from './log-reader';

export interface MarkRecord extends Pick<Mark, 'origin' | 'ids'>, Pick<LogLine, 'id' | 'sequence'> {
  readonly kind: 'redacted' | 'hidden' | 'shown';
  readonly received_at: string;
}

/** @returns undefined for an entry or a flag */
export function toMarkRecord(line: LogLine): MarkRecord | undefined {
  if (line.type !== 'mark') return undefined;
  const { kind, origin, ids } = parseMark(line);
  if (kind !== 'redacted' && kind !== 'hidden' && kind !== 'shown') return undefined;
  return { id: line.id, sequence: line.sequence, received_at: parseLineTail(line).received_at, kind, origin, ids };
}
