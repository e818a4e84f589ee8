/**
 * A summary of a mark for use in restores. The summary lists the entries that the mark redacts, hides or unhides, and
 * contains no entry content.
 */

import { entryKey, type EntryType, type Mark, type StoredEntry } from '../../core/model/entry/entry';
import { type HideDetails, readHideDetails, REAPPLIED_REASON } from './hide-details';
import { type LogLine, parseMark, parseStoredEntry } from './log-reader';

export interface MarkRecord
  extends Pick<Mark, 'origin' | 'ids' | 'parents'>, Pick<LogLine, 'id' | 'sequence'>, HideDetails {
  /** For `erased_note`, `ids` has the key of each note's line, which may be of any project. For `hidden_note` and
   * `shown_note`, it has their IDs. */
  readonly kind: 'redacted' | 'hidden' | 'shown' | 'erased_note' | 'hidden_note' | 'shown_note';
  readonly received_at: string;
  /** An older audit record lacks the remaining fields. */
  readonly type?: EntryType;
  /** For a hide, an unhide or a mark that was repeated after a restore, the time from which it counts. */
  readonly counts_from?: string;
}

/** @returns undefined for an entry or a flag */
export function toMarkRecord(line: LogLine): MarkRecord | undefined {
  return line.type === 'mark' ? summarizeMark(parseMark(line), parseStoredEntry(line)) : undefined;
}

/** @returns undefined for a note */
export function summarizeMark(
  mark: Mark,
  line: Pick<StoredEntry, 'id' | 'sequence' | 'content' | 'timestamp' | 'received_at'>,
): MarkRecord | undefined {
  const { kind, origin, type, ids, notes, parents, note_ids, awaited = [] } = mark;
  if (kind !== 'redacted' && kind !== 'hidden' && kind !== 'shown') return undefined;
  // A recovery never unhides, and moving notes doesn't end a hide of the notes themselves.
  if (mark.moved_to !== undefined) return undefined;
  const stamp = { id: line.id, sequence: line.sequence, received_at: line.received_at };
  if (notes !== undefined) return { ...stamp, kind: 'erased_note', origin, ids: notes.map(entryKey) };
  const details = kind === 'redacted' ? {} : readHideDetails(mark, line.content);
  if (note_ids !== undefined)
    return { ...stamp, ...details, kind: kind === 'shown' ? 'shown_note' : 'hidden_note', origin, type, ids: note_ids };
  const record = { ...stamp, ...details, kind, origin, type, ids: [...ids, ...awaited], ...(parents && { parents }) };
  const isDated = parents !== undefined || line.content === REAPPLIED_REASON;
  return isDated ? { ...record, counts_from: line.timestamp } : record;
}
