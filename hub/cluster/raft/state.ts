/** A Raft server's complete state, shared by the other modules in this directory. */

import { allMembers, type Configuration, type NodeId } from './configuration';
import { MemoryLog } from './log';
import {
  type RaftEntry,
  type HardState,
  type LogPosition,
  type Message,
  type MessageBody,
  NO_NODE,
  type Snapshot,
} from './message';
import { Progress } from './progress';

export type RaftRole = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

export const DEFAULT_RAFT_LIMITS = {
  /** The maximum size of the entries in one append. A larger entry is sent on its own. */
  maxAppendBytes: 1024 * 1024,
  maxInflightMessages: 64,
  maxInflightBytes: 16 * 1024 * 1024,
  maxUncommittedBytes: 32 * 1024 * 1024,
  maxApplyBytes: 16 * 1024 * 1024,
};
export type RaftLimits = Readonly<typeof DEFAULT_RAFT_LIMITS>;

/** Options for the consensus core. All durations are measured in ticks. */
export interface RaftOptions {
  readonly id: NodeId;
  /** The base election timeout. The actual timeout is randomized within [electionTicks, 2 × electionTicks). */
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  /**
   * Returns a uniform random value in [0, 1) for election timeouts (thesis §3.4). This function is the core's only
   * source of randomness.
   */
  readonly random: () => number;
  /** Whether to run a pre-vote before each election (thesis §9.6). */
  readonly preVote: boolean;
  /**
   * Whether to enable quorum checks. If enabled, a leader steps down when it loses its quorum, and servers withhold
   * their votes while they have a live leader (thesis §6.2, §4.2.3).
   */
  readonly checkQuorum: boolean;
  /** Whether a removed or demoted leader steps down immediately instead of waiting for a successor (thesis §4.2.2). */
  readonly stepDownOnRemoval: boolean;
  /**
   * Returns a state machine snapshot at or after the log's first index, or undefined to make the leader retry later.
   */
  readonly snapshot: () => Snapshot | undefined;
  readonly limits: RaftLimits;
}

export interface RecoveredLog {
  readonly hardState: HardState;
  /**
   * The position before the first stored entry. Founding members start from a snapshot, so a new member, which starts
   * at index 0, always receives a snapshot.
   */
  readonly base: LogPosition;
  readonly entries: readonly RaftEntry[];
}

export interface RestartState extends RecoveredLog {
  readonly configuration: Configuration;
  /** The last index that the state machine has applied. Never less than `base`. */
  readonly applied: number;
}

export interface ReadState {
  readonly read: string;
  /** The read can be served once this index is applied. */
  readonly index: number;
}

export class RaftState {
  readonly log: Readonly<MemoryLog>;
  readonly outbox: {
    readonly now: Message[];
    readonly afterPersist: Message[];
    /** Messages that this server sends to itself. They are delivered once the current write is durable. */
    readonly toSelf: Message[];
    readonly reads: ReadState[];
  } = { now: [], afterPersist: [], toSelf: [], reads: [] };

  term: number;
  vote: NodeId;
  leader = NO_NODE;
  role: RaftRole = 'follower';
  configuration: Configuration;
  progress = new Map<NodeId, Progress>();
  /** The votes received in the current election. */
  votes = new Map<NodeId, boolean>();
  ticksSinceElection = 0;
  ticksSinceHeartbeat = 0;
  /**
   * The election timeout in ticks. It is randomized again whenever the server becomes a follower or starts an election.
   */
  electionTimeout = 0;
  transferTarget = NO_NODE;
  /** No configuration change may be proposed before this index is applied (thesis §4.1). */
  pendingConfigurationIndex = 0;
  uncommittedBytes = 0;
  /** Reads waiting for a majority to confirm leadership, oldest first (thesis §6.4, steps 2 and 3). */
  reads = new Map<string, { from: NodeId; index: number; confirmedBy: Map<NodeId, boolean> }>();

  constructor(
    readonly options: RaftOptions,
    { hardState, configuration, base, entries, applied: appliedIndex }: RestartState,
  ) {
    this.log = new MemoryLog(base, entries, Math.max(hardState.commit, appliedIndex));
    this.log.appliedTo(appliedIndex);
    this.term = hardState.term;
    this.vote = hardState.vote;
    this.configuration = configuration;
    syncProgressWithMembers(this);
  }
}

export function syncProgressWithMembers(state: RaftState): void {
  const previousProgress = state.progress;
  state.progress = new Map(
    allMembers(state.configuration).map((id) => {
      const existingProgress = previousProgress.get(id);
      if (existingProgress !== undefined) return [id, existingProgress];
      const newProgress = new Progress(Math.max(state.log.lastIndex, 1), state.options.limits);
      // A new member hasn't had a chance to respond, so the next quorum check must not count it as inactive.
      newProgress.recentlyActive = true;
      return [id, newProgress];
    }),
  );
}

/** Whether the message must be held until the state that it depends on is durable (thesis §3.8). */
function mustWaitForDisk(body: MessageBody): boolean {
  // If vote requests were sent before the write finished, a candidate could crash, lose the end of its log, campaign
  // again in the same term, and count votes that were granted on the basis of its longer log.
  if (body.kind === 'request-vote') return !body.preVote;
  return body.kind === 'append-accepted' || body.kind === 'append-rejected' || body.kind === 'vote';
}

export function send(state: RaftState, recipientId: NodeId, body: MessageBody, term = state.term): void {
  const { options, outbox } = state;
  const message = { from: options.id, to: recipientId, term, ...body };
  if (recipientId === options.id) outbox.toSelf.push(message);
  else (mustWaitForDisk(body) ? outbox.afterPersist : outbox.now).push(message);
}

export const isMember = (state: RaftState, id: NodeId): boolean => state.progress.has(id);
export const isLearner = (state: RaftState, id: NodeId): boolean => state.configuration.learners.includes(id);
