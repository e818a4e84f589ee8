/** Tells the state machine of the redactions in the log. See `hub/state/erasures.ts`. */

import { entryKey } from '../../core/model/entry/entry';
import type { HubState } from '../state/hub-state';
import { type LogLine, parseMark } from '../store/log-reader';
import { toMarkRecord } from '../store/mark-record';

/** Call this with all lines that are committed, before the next batch is planned. */
export function recordErasures({ erasures }: HubState, lines: readonly LogLine[]): void {
  for (const line of lines) {
    const mark = toMarkRecord(line);
    if (mark?.kind !== 'redacted') continue;
    const erasure = {
      markSequence: line.sequence,
      erasedSequences: parseMark(line).sequences ?? [],
      countsFromMs: Date.parse(mark.counts_from ?? mark.received_at),
    };
    for (const id of mark.ids) erasures.set(entryKey({ origin: mark.origin, id }), erasure);
  }
}
