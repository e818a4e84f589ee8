/** The complete state of a server, which the functions in the neighbouring files read and change. */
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
  /** Limit for the entries of one append. A larger entry is sent alone. */
  maxAppendBytes: 1024 * 1024,
  maxInflightMessages: 64,
  maxInflightBytes: 16 * 1024 * 1024,
  maxUncommittedBytes: 32 * 1024 * 1024,
  maxApplyBytes: 16 * 1024 * 1024,
};
export type RaftLimits = Readonly<typeof DEFAULT_RAFT_LIMITS>;

/** Times are in ticks. */
export interface RaftOptions {
  readonly id: NodeId;
  /** A server starts an election after a random number of ticks without a leader, in [electionTicks, 2 × electionTicks). */
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  /** Uniform in [0, 1). It spreads the election timeouts (thesis §3.4) and is the only source of randomness. */
  readonly random: () => number;
  /** Ask first whether an election could be won (thesis §9.6). */
  readonly preVote: boolean;
  /** A leader without a majority steps down, and servers that hear a leader refuse to vote (thesis §6.2, §4.2.3). */
  readonly checkQuorum: boolean;
  /** A leader that is removed or demoted steps down at once, not only when its successor appears (thesis §4.2.2). */
  readonly stepDownOnRemoval: boolean;
  /** Of the state machine, at or after the log's first index. `undefined`: not ready; the leader asks again later. */
  readonly snapshot: () => Snapshot | undefined;
  readonly limits: RaftLimits;
}

export interface Recovered {
  readonly hardState: HardState;
  /** Before the first entry on disk. Founders start with a snapshot, new members at 0, so that they always get one. */
  readonly base: LogPosition;
  readonly entries: readonly RaftEntry[];
}

export interface RestartState extends Recovered {
  readonly configuration: Configuration;
  /** The last index that the state machine has applied; not before `base`. */
  readonly applied: number;
}

export interface ReadState {
  readonly read: string;
  /** The read may be answered after this index is applied. */
  readonly index: number;
}

export class RaftState {
  readonly log: Readonly<MemoryLog>;
  readonly outbox: {
    readonly now: Message[];
    readonly afterPersist: Message[];
    /** To this server itself, which takes them once the current write is durable. */
    readonly own: Message[];
    readonly reads: ReadState[];
  } = { now: [], afterPersist: [], own: [], reads: [] };

  term: number;
  vote: NodeId;
  leader = NO_NODE;
  role: RaftRole = 'follower';
  configuration: Configuration;
  progress = new Map<NodeId, Progress>();
  /** Answers in the current election. */
  votes = new Map<NodeId, boolean>();
  ticksSinceElection = 0;
  ticksSinceHeartbeat = 0;
  /** Ticks. Drawn again each time the server becomes a follower or starts an election. */
  electionTimeout = 0;
  transferTarget = NO_NODE;
  /** No configuration change may be proposed before this index is applied (thesis §4.1). */
  pendingConfigurationIndex = 0;
  uncommittedBytes = 0;
  /** They wait until a majority confirms that this leader still leads (thesis §6.4, steps 2 and 3). The oldest first. */
  reads = new Map<string, { from: NodeId; index: number; confirmedBy: Map<NodeId, boolean> }>();

  constructor(
    readonly options: RaftOptions,
    { hardState, configuration, base, entries, applied }: RestartState,
  ) {
    this.log = new MemoryLog(base, entries, Math.max(hardState.commit, applied));
    this.log.appliedTo(applied);
    this.term = hardState.term;
    this.vote = hardState.vote;
    this.configuration = configuration;
    syncProgressWithMembers(this);
  }
}

export function syncProgressWithMembers(state: RaftState): void {
  const known = state.progress;
  state.progress = new Map(
    allMembers(state.configuration).map((id) => {
      const kept = known.get(id);
      if (kept !== undefined) return [id, kept];
      const fresh = new Progress(Math.max(state.log.lastIndex, 1), state.options.limits);
      // It could not answer yet, so the next check of the quorum must not count it as silent.
      fresh.recentlyActive = true;
      return [id, fresh];
    }),
  );
}

/** Whether the message makes a promise that must be durable before it is sent (thesis §3.8). */
function mustWaitForDisk(body: MessageBody): boolean {
  // If a request for votes did not wait, a candidate could crash, lose the end of its log, start another election in the
  // same term, and count votes that were granted to the longer log.
  if (body.kind === 'request-vote') return !body.preVote;
  return body.kind === 'append-accepted' || body.kind === 'append-rejected' || body.kind === 'vote';
}

export function send(state: RaftState, to: NodeId, body: MessageBody, term = state.term): void {
  const { options, outbox } = state;
  const message = { from: options.id, to, term, ...body };
  if (to === options.id) outbox.own.push(message);
  else (mustWaitForDisk(body) ? outbox.afterPersist : outbox.now).push(message);
}

export const isMember = (state: RaftState, id: NodeId): boolean => state.progress.has(id);
export const isLearner = (state: RaftState, id: NodeId): boolean => state.configuration.learners.includes(id);
