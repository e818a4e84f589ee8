/** What servers keep and send each other, as plain data: entries, snapshots and messages. */
import type { Configuration, ConfigurationChange, NodeId } from './configuration';

/** No server: no vote was cast, or no leader is known. */
export const NO_NODE: NodeId = 0;

/** Log indexes start at 1; 0 is the position before the first entry (thesis §3.5). */
export interface LogPosition {
  readonly term: number;
  readonly index: number;
}

export const LOG_START: LogPosition = { term: 0, index: 0 };

export type EntryContent =
  /** The first entry of a leader in its term (thesis §6.4, step 1). It also replaces a refused configuration change. */
  | { readonly kind: 'no-op' }
  | { readonly kind: 'data'; readonly data: Uint8Array }
  | { readonly kind: 'configuration'; readonly change: ConfigurationChange };

export type RaftEntry = LogPosition & EntryContent;

/** Everything that a state machine needs instead of the entries up to and including `index` (thesis §5). */
export interface Snapshot extends LogPosition {
  readonly configuration: Configuration;
  readonly data: Uint8Array;
}

/** What a server must know after a restart (thesis figure 3.1, "persistent state"). `commit` only saves time. */
export interface HardState {
  readonly term: number;
  readonly vote: NodeId;
  readonly commit: number;
}

interface Envelope {
  readonly from: NodeId;
  readonly to: NodeId;
  /** The sender's term. For a pre-vote, the term that it would start. 0 for forwarded reads, which have no term. */
  readonly term: number;
}

/** Each remote procedure call of the thesis consists of two messages. */
export type MessageBody =
  /** §3.5; without entries, it probes the follower or carries the commit index. */
  | {
      readonly kind: 'append';
      readonly previous: LogPosition;
      readonly entries: readonly RaftEntry[];
      readonly commit: number;
    }
  /** All entries up to `index` match. */
  | { readonly kind: 'append-accepted'; readonly index: number }
  /** The log does not hold the entry at `index`. `hint` is a position at which it may match the leader's log. */
  | { readonly kind: 'append-rejected'; readonly index: number; readonly hint: LogPosition }
  | { readonly kind: 'heartbeat'; readonly commit: number; readonly read?: string | undefined }
  | { readonly kind: 'heartbeat-response'; readonly read?: string | undefined }
  /** §5.3; answered by `append-accepted`. */
  | { readonly kind: 'snapshot'; readonly snapshot: Snapshot }
  /** §3.4 and, for `preVote`, §9.6. `transfer`: the leader asked for this election (§3.10). */
  | { readonly kind: 'request-vote'; readonly preVote: boolean; readonly last: LogPosition; readonly transfer: boolean }
  | { readonly kind: 'vote'; readonly preVote: boolean; readonly granted: boolean }
  /** The leader asks the receiver to start an election at once (§3.10). */
  | { readonly kind: 'timeout-now' }
  | { readonly kind: 'forward-read'; readonly read: string }
  | { readonly kind: 'read-answer'; readonly read: string; readonly index: number };

export type Message = Envelope & MessageBody;
export type MessageOf<Kind extends MessageBody['kind']> = Envelope & Extract<MessageBody, { readonly kind: Kind }>;

// Errors that must never happen in the consensus core. The node stops before it can do harm.

export class RaftInvariantError extends Error {
  override readonly name = 'RaftInvariantError';
}

/** This disk lost entries that it had acknowledged, and on which the leader relies (thesis §3.8). */
export class LostEntriesError extends Error {
  override readonly name = 'LostEntriesError';

  /** @param promised the last entry that this server acknowledged, according to the leader */
  constructor(
    readonly promised: number,
    readonly lastIndex: number,
  ) {
    super(`commit index ${promised} is beyond the log's end ${lastIndex}`);
  }
}

export function invariant(condition: boolean, message: () => string): asserts condition {
  if (!condition) throw new RaftInvariantError(message());
}
