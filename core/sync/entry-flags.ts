/** Tracks the latest flag on each version of an entry. */

import { changesFlag, entryKey, type Flag, isFlagKind } from '../entry/entry';
import type { SequencedMark } from './validate-incoming';

export type EntryFlags = Readonly<Record<string, Flag>>;

const MAX_REASON_LENGTH = 200;

/** Whether a mark replaces or clears the current flag. Hiding an entry leaves its flag unchanged. */
export const replacesFlag = ({ kind }: SequencedMark): boolean => kind === 'redacted' || changesFlag(kind);

export const markToFlag = ({ kind, client, reason }: SequencedMark): Flag | undefined =>
  isFlagKind(kind) ? { kind, client, reason: reason === kind ? '' : reason.slice(0, MAX_REASON_LENGTH) } : undefined;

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
