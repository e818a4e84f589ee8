/**
 * Tracks the latest flag on each version of an entry, as marks arrive. A flag is a reader's report that the entry is
 * outdated or wrong, and a mark is the log line that sets or clears it. The mark's text is its "note".
 */

import { MAX_REASON_LENGTH } from '../../base/limits';
import { changesFlag, entryKey, type Flag, isFlagKind } from '../entry/entry';
import type { SequencedMark } from './validate-incoming';

export type EntryFlags = Readonly<Record<string, Flag>>;

/** Agents and lists get only the start of the current flag's note. */
const MAX_FLAG_REASON_LENGTH = 200;

/** Whether a mark replaces or clears the current flag. Hiding an entry leaves its flag unchanged. */
export const replacesFlag = ({ kind, resent }: SequencedMark): boolean =>
  kind === 'redacted' || (changesFlag(kind) && resent?.overtaken !== true);

/** A line can't be empty, so a mark without a note has its kind as its content. */
export const getNoteText = ({ kind, reason }: SequencedMark): string =>
  reason === kind || reason.trim() === '' ? '' : reason.slice(0, MAX_REASON_LENGTH);

export function markToFlag(mark: SequencedMark): Flag | undefined {
  const { kind, client } = mark;
  if (!isFlagKind(kind) || !replacesFlag(mark)) return undefined;
  return { kind, client, reason: getNoteText(mark).slice(0, MAX_FLAG_REASON_LENGTH) };
}

/** Applies marks to the flags of individual versions. */
export function applyMarks(flags: EntryFlags, marks: readonly SequencedMark[]): EntryFlags {
  const flagsByKey = new Map(Object.entries(flags));
  for (const mark of marks) {
    const flag = markToFlag(mark);
    for (const key of mark.ids.map((id) => entryKey({ origin: mark.origin, id }))) {
      if (replacesFlag(mark)) flagsByKey.delete(key);
      if (flag !== undefined) flagsByKey.set(key, flag);
    }
  }
  return Object.fromEntries(flagsByKey);
}
