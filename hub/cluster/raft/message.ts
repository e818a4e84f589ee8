/** The plain data types that Raft servers store and exchange: entries, snapshots and messages. */

import type { Configuration, ConfigurationChange, NodeId } from './configuration';

/** The node ID that means "no vote" or "no known leader". */
export const NO_NODE: NodeId = 0;

/** Log indexes start at 1; 0 is the position before the first entry (thesis §3.5). */
export interface LogPosition {
  readonly term: number;
  readonly index: number;
}

export const LOG_START: LogPosition = { term: 0, index: 0 };

export type EntryContent =
  /** A leader's first entry in its term (thesis §6.4, step 1). A rejected configuration change also becomes a no-op. */
  | { readonly kind: 'no-op' }
  | { readonly kind: 'data'; readonly data: Uint8Array }
  | { readonly kind: 'configuration'; readonly change: ConfigurationChange };

export type RaftEntry = LogPosition & EntryContent;

/** A snapshot of the state machine, which replaces all entries up to and including `index` (thesis §5). */
export interface Snapshot extends LogPosition {
  readonly configuration: Configuration;
  readonly data: Uint8Array;
}

/** The state that must survive a restart (thesis figure 3.1, "persistent state"). `commit` is only an optimization. */
export interface HardState {
  readonly term: number;
  readonly vote: NodeId;
  readonly commit: number;
}

interface Envelope {
  readonly from: NodeId;
  readonly to: NodeId;
  /** The sender's term. A pre-vote carries the prospective term, and a forwarded read carries 0. */
  readonly term: number;
}

/** Each RPC in the thesis is modeled as a request message and a response message. */
export type MessageBody =
  /** AppendEntries (§3.5). An empty append probes the follower or delivers the commit index. */
  | {
      readonly kind: 'append';
      readonly previous: LogPosition;
      readonly entries: readonly RaftEntry[];
      readonly commit: number;
    }
  /** The follower's log matches the leader's up to `index`. */
  | { readonly kind: 'append-accepted'; readonly index: number }
  /** The follower has no matching entry at `index`. `hint` is a position where the logs may match. */
  | { readonly kind: 'append-rejected'; readonly index: number; readonly hint: LogPosition }
  | { readonly kind: 'heartbeat'; readonly commit: number; readonly read?: string | undefined }
  | { readonly kind: 'heartbeat-response'; readonly read?: string | undefined }
  /** InstallSnapshot (§5.3). The response is `append-accepted`. */
  | { readonly kind: 'snapshot'; readonly snapshot: Snapshot }
  /** RequestVote (§3.4) or PreVote (§9.6). `transfer` means that the leader requested this election (§3.10). */
  | { readonly kind: 'request-vote'; readonly preVote: boolean; readonly last: LogPosition; readonly transfer: boolean }
  | { readonly kind: 'vote'; readonly preVote: boolean; readonly granted: boolean }
  /** Tells the receiver to start an election immediately (§3.10). */
  | { readonly kind: 'timeout-now' }
  | { readonly kind: 'forward-read'; readonly read: string }
  | { readonly kind: 'read-answer'; readonly read: string; readonly index: number };

export type Message = Envelope & MessageBody;
export type MessageOf<Kind extends MessageBody['kind']> = Envelope & Extract<MessageBody, { readonly kind: Kind }>;

// Errors for invariant violations in the consensus core. These errors stop the node before it can do any damage.

export class RaftInvariantError extends Error {
  override readonly name = 'RaftInvariantError';
}

/** Thrown when this server has lost entries that it had already acknowledged to the leader (thesis §3.8). */
export class LostEntriesError extends Error {
  override readonly name = 'LostEntriesError';

  /** @param acknowledgedIndex the last entry that this server acknowledged, according to the leader */
  constructor(
    readonly acknowledgedIndex: number,
    readonly lastIndex: number,
  ) {
    super(`commit index ${acknowledgedIndex} is beyond the log's end ${lastIndex}`);
  }
}

export function invariant(condition: boolean, message: () => string): asserts condition {
  if (!condition) throw new RaftInvariantError(message());
}
