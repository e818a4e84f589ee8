/** A sync client's observable state, as plain data for status lines, views and tests. */

import type { HubError } from '../../base/errors';
import type { Cursor } from '../protocol/log-line';

export type SyncPhase = 'idle' | 'connecting' | 'replaying' | 'live' | 'waiting' | 'stopped';

export interface SyncSnapshot {
  /**
   * `waiting` means that the client is between connection attempts. `stopped` means that the hub rejected the client.
   * If there is no `address`, `stopped` instead means that a local file problem prevented startup, and the client will
   * retry. See `lastError` for the cause.
   */
  readonly phase: SyncPhase;
  readonly address: string | undefined;
  readonly cursor: Cursor | undefined;
  /** The last known end of the hub's log. The client is behind by `head.sequence - cursor.sequence`. */
  readonly head: Cursor | undefined;
  /** The ETag from the hub's `Hello` message. */
  readonly etag?: string | undefined;
  /** Whether the node can't reach a leader, and no better node has been found. `head` may be outdated then. */
  readonly isLeaderless?: boolean | undefined;
  /** Whether the user's role lets them only read. */
  readonly isReader?: boolean | undefined;
  readonly outbox: number;
  /** The error from the last attempt to send the outbox. */
  readonly outboxError?: HubError | undefined;
  /**
   * Whether the client is awaiting operator approval. Until it is approved, the client can send entries but can't
   * receive any.
   */
  readonly isAwaitingApproval?: boolean | undefined;
  readonly lastError?: HubError | undefined;
  readonly retryInMs?: number | undefined;
}

/** Whether the client has everything that the hub has accepted. */
export const isUpToDate = ({ phase, isLeaderless }: Pick<SyncSnapshot, 'phase' | 'isLeaderless'>): boolean =>
  phase === 'live' && isLeaderless !== true;

export const LEADERLESS_WARNING =
  'Every hub node within reach has no leader or has fallen behind, so newer entries may be missing.';
