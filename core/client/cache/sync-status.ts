/** Tracks a sync client's phase and log position, and announces changes. */

import type { Cursor } from '../../model/protocol/log-line';
import type { SyncSnapshot } from '../../model/sync/sync-state';

type ReceiveState = Omit<SyncSnapshot, 'outbox' | 'outboxError'>;

/** Positions within one log only increase, so the earlier cursor is stale. */
const pickLaterCursor = (a: Cursor | undefined, b: Cursor | undefined): Cursor | undefined =>
  (b?.sequence ?? -1) > (a?.sequence ?? -1) ? b : a;

export class SyncStatus {
  state: ReceiveState = { phase: 'idle', address: undefined, cursor: undefined, head: undefined };

  constructor(
    private readonly onChange: () => void,
    private readonly onLive: () => void,
  ) {}

  update(changes: Partial<ReceiveState>): void {
    this.updateSilently(changes);
    this.onChange();
  }

  /** For changes that the next {@link update} announces. */
  updateSilently(changes: Partial<ReceiveState>): void {
    this.state = { ...this.state, ...changes };
  }

  /** Moves the positions forward. The client is live once its cursor has reached the head. */
  advance(newCursor: Cursor | undefined, newHead: Cursor | undefined): void {
    const cursor = pickLaterCursor(this.state.cursor, newCursor);
    const head = pickLaterCursor(this.state.head, newHead);
    const hasCaughtUp = this.state.phase === 'replaying' && (head?.sequence ?? 0) <= (cursor?.sequence ?? 0);
    this.update(hasCaughtUp ? { cursor, head, phase: 'live', lastError: undefined } : { cursor, head });
    if (hasCaughtUp) this.onLive();
  }
}
