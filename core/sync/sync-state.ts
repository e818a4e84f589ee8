/** What a sync client shows about itself: plain data for status lines, views and tests. */
import type { Cursor } from '../protocol/log-line';
import type { HubError } from '../base/errors';

export type SyncPhase = 'idle' | 'connecting' | 'replaying' | 'live' | 'waiting' | 'stopped';

export interface SyncSnapshot {
  /**
   * `waiting` = between two attempts; `stopped` = the hub refused it, or without an `address`, it could not start
   * because of its own files and tries again (`lastError` says why, if there was an error).
   */
  readonly phase: SyncPhase;
  readonly address: string | undefined;
  readonly cursor: Cursor | undefined;
  /** Last known end of the hub's log. The client is behind by `head.sequence - cursor.sequence`. */
  readonly head: Cursor | undefined;
  /** Of the hub's greeting; see `Hello`. */
  readonly etag?: string | undefined;
  readonly outbox: number;
  /** Why they still wait, according to the last attempt to send them. */
  readonly outboxError?: HubError | undefined;
  /** The operator has not approved this client yet: it sends its outbox, but receives nothing. */
  readonly waitsForApproval?: boolean | undefined;
  readonly lastError?: HubError | undefined;
  readonly retryInMs?: number | undefined;
}
