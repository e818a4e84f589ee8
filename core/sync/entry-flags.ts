/** What others say about entries: the latest flag of each. */
import { changesFlag, entryKey, type Flag, isFlagKind } from '../entry/entry';
import type { PlacedMark } from './validate-incoming';

export type Flags = Readonly<Record<string, Flag>>;

const MAX_REASON = 200;

/** An entry keeps its flag while it is hidden. */
export const replacesFlag = ({ kind }: PlacedMark): boolean => kind === 'redacted' || changesFlag(kind);

export const flagOf = ({ kind, client, reason }: PlacedMark): Flag | undefined =>
  isFlagKind(kind) ? { kind, client, reason: reason === kind ? '' : reason.slice(0, MAX_REASON) } : undefined;

export function withMarks(flags: Flags, marks: readonly PlacedMark[]): Flags {
  const all = new Map(Object.entries(flags));
  for (const mark of marks) {
    const flag = flagOf(mark);
    for (const key of mark.ids.map((id) => entryKey({ origin: mark.origin, id }))) {
      if (replacesFlag(mark)) all.delete(key);
      if (flag !== undefined) all.set(key, flag);
    }
  }
  return Object.fromEntries(all);
}
