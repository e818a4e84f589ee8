/**
 * Decides up to where the log may be posted. It measures for how long this node has had each line, on its monotonic
 * clock, because the times in the log may come from a node whose clock is wrong.
 */

import type { Cursor } from '../../core/model/protocol/log-line';

/** A chat can't be erased, so a line waits this long for a retraction. */
const HOLD_MS = 30_000;
/** While more lines follow, the first one waits up to this long, so that a burst becomes one message. */
const MAX_HOLD_MS = 45_000;

export class HoldingTime {
  /** When each end of the log was first seen, oldest first. */
  private heads: { readonly cursor: Cursor; readonly seenAtMs: number }[] = [];

  /** Call this every second or so. */
  observe(cursor: Cursor, nowMs: number): void {
    if (cursor.sequence !== this.heads.at(-1)?.cursor.sequence) this.heads.push({ cursor, seenAtMs: nowMs });
    // Of the lines that have waited for the longest time, only the last one matters.
    const lastOverdue = this.heads.findLastIndex(({ seenAtMs }) => nowMs - seenAtMs >= MAX_HOLD_MS);
    if (lastOverdue > 0) this.heads = this.heads.slice(lastOverdue);
  }

  /** @returns the end of the next post, or undefined if none is due */
  findEnd(afterSequence: number, nowMs: number): Cursor | undefined {
    const pending = this.heads.filter(({ cursor }) => cursor.sequence > afterSequence);
    const ready = pending.filter(({ seenAtMs }) => nowMs - seenAtMs >= HOLD_MS);
    const isOverdue = pending.some(({ seenAtMs }) => nowMs - seenAtMs >= MAX_HOLD_MS);
    return ready.length === pending.length || isOverdue ? ready.at(-1)?.cursor : undefined;
  }
}
