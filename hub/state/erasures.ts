/**
 * The redactions in the log, for the state machine's own check of a new version. The entrance
 * (`hub/engine/entrance.ts`) knows only the marks that its node has applied, and another may be committed before the
 * version is.
 */

import { HubError } from '../../core/base/errors';
import { entryKey } from '../../core/model/entry/entry';
import type { AcceptedEntry } from './commands';

export interface Erasure {
  readonly markSequence: number;
  /** The lines that the mark has blanked. */
  readonly erasedSequences: readonly number[];
  /** An edit that was written by this time may have the erased text. */
  readonly countsFromMs: number;
}

/** Each erased version's last erasure, by entry key. */
export type Erasures = ReadonlyMap<string, Erasure>;

/**
 * Finds the edits that were written before an erasure that has overtaken them, and the edits of those.
 * @param checkedAt the sequence number of the last mark that the entrance knew
 * @returns the erasure for each such edit, by entry key
 */
export function findOvertakenEdits(erasures: Erasures, entries: readonly AcceptedEntry[], checkedAt: number): Erasures {
  const overtakenEdits = new Map<string, Erasure>();
  if (erasures.size === 0) return overtakenEdits;
  for (const { origin, id, supersedes, timestamp } of entries) {
    if (supersedes === undefined) continue;
    const previousKey = entryKey({ origin, id: supersedes });
    const erasure = erasures.get(previousKey) ?? overtakenEdits.get(previousKey);
    if (erasure === undefined || erasure.markSequence <= checkedAt) continue;
    if (Date.parse(timestamp) <= erasure.countsFromMs) overtakenEdits.set(entryKey({ origin, id }), erasure);
  }
  return overtakenEdits;
}

export const SHARE_AGAIN_ADVICE = 'Check that it contains no secrets, then share it again.';

export function createEarlyEditError({ id, supersedes }: Pick<AcceptedEntry, 'id' | 'supersedes'>): HubError {
  const problem = `Entry ${id} was written before its previous version ${supersedes} was retracted.`;
  return new HubError('invalid', `${problem} ${SHARE_AGAIN_ADVICE}`);
}
