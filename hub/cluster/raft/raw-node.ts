/**
 * The consensus core's public interface. It takes messages, ticks and proposals, and produces `Output` values. The core
 * has no clock, randomness or I/O of its own. The driver must process outputs in order, and make `output.persist`
 * durable before it calls `markPersisted` or acts on `output.afterPersist`. It reports applied entries with
 * `markApplied`, and passes committed configuration entries to `applyChange`. See ADR-6.
 */

import { applyConfigurationChange, type Configuration, type ConfigurationChange, type NodeId } from './configuration';
import { checkQuorum, propose, startTransfer, switchConfiguration } from './leader';
import type { UnstablePart } from './log';
import { type RaftEntry, type HardState, invariant, type LogPosition, type Message, NO_NODE } from './message';
import type { Progress } from './progress';
import { broadcastHeartbeat, handleReadIndex } from './replication';
import { becomeFollower, isPromotable, startElection } from './roles';
import { type RaftOptions, RaftState, type ReadState, type RestartState, send } from './state';
import { step } from './step';

type SoftState = Readonly<Pick<RaftState, 'leader' | 'role'>>;

/**
 * A disk write. The next write starts only after `markPersisted(number)` is called. If the write includes a snapshot,
 * the snapshot replaces the log and the state machine.
 */
export interface Persist extends UnstablePart {
  readonly number: number;
  /**
   * The hard state, which must be written before the entries. A server that stores a configuration entry must also know
   * what the commit index was when it received that entry.
   */
  readonly hardState: HardState | undefined;
  /**
   * Whether the write needs an fsync. False if only the commit index changed, because the commit index can safely be
   * lost in a power failure.
   */
  readonly mustSync: boolean;
}

export interface Output {
  /** Set only if the soft state has changed. */
  readonly softState: SoftState | undefined;
  readonly persist: Persist | undefined;
  /** Work that the driver can do immediately. */
  readonly now: {
    readonly messages: readonly Message[];
    /** Entries that are both committed and durable on this server. */
    readonly apply: readonly RaftEntry[];
    readonly reads: readonly ReadState[];
  };
  /** Work that must wait until `persist` is durable. Empty if there is no write. */
  readonly afterPersist: {
    readonly messages: readonly Message[];
    /** Committed entries, some of which are in this write. */
    readonly apply: readonly RaftEntry[];
  };
}

export type RaftStatus = ReturnType<RawNode['status']>;

export class RawNode {
  private readonly state: RaftState;
  private lastHardState: HardState;
  private lastSoftState: SoftState;
  private writeCount = 0;
  /** The write in progress, and the messages that this server will deliver to itself once the write is durable. */
  private activeWrite: { readonly persist: Persist; readonly selfMessages: readonly Message[] } | undefined;

  constructor(options: RaftOptions, restart: RestartState) {
    this.state = new RaftState(options, restart);
    becomeFollower(this.state, this.state.term, NO_NODE);
    this.lastHardState = this.hardState;
    this.lastSoftState = this.softState;
  }

  private get hardState(): HardState {
    return { term: this.state.term, vote: this.state.vote, commit: this.state.log.commitIndex };
  }

  private get softState(): SoftState {
    return { leader: this.state.leader, role: this.state.role };
  }

  tick(): void {
    const { state } = this;
    const { options } = state;
    state.ticksSinceElection += 1;
    if (state.role !== 'leader') {
      if (!isPromotable(state) || state.ticksSinceElection < state.electionTimeout) return;
      state.ticksSinceElection = 0;
      startElection(state);
      return;
    }

    state.ticksSinceHeartbeat += 1;
    if (state.ticksSinceElection >= options.electionTicks) {
      state.ticksSinceElection = 0;
      if (options.checkQuorum) checkQuorum(state);
      // Abort a transfer that timed out, so clients aren't blocked any longer (thesis §3.10).
      state.transferTarget = NO_NODE;
    }

    if (!this.isLeader || state.ticksSinceHeartbeat < options.heartbeatTicks) return;
    state.ticksSinceHeartbeat = 0;
    broadcastHeartbeat(state);
  }

  private get isLeader(): boolean {
    return this.state.role === 'leader';
  }

  step(message: Message): void {
    step(this.state, message);
  }

  campaign(): boolean {
    return startElection(this.state);
  }

  propose(data: Uint8Array): LogPosition | undefined {
    return propose(this.state, { kind: 'data', data });
  }

  proposeChange(change: ConfigurationChange): LogPosition | undefined {
    return propose(this.state, { kind: 'configuration', change });
  }

  /**
   * Requests a read index, which is returned in `now.reads` unless the request is lost. `readId` must be a unique ID.
   */
  requestReadIndex(readId: string): void {
    const { leader, options } = this.state;
    if (this.isLeader) handleReadIndex(this.state, options.id, readId);
    else if (leader !== NO_NODE) send(this.state, leader, { kind: 'forward-read', read: readId }, 0);
  }

  transferLeadership(target: NodeId): void {
    if (this.isLeader) startTransfer(this.state, target);
  }

  /** Reports that messages to follower `id` were lost. The leader falls back to probing until the follower responds. */
  reportUnreachable(id: NodeId): void {
    const progress = this.isLeader ? this.state.progress.get(id) : undefined;
    if (progress?.mode === 'replicate') progress.becomeProbe();
  }

  /**
   * Reports that some time has passed since a snapshot was sent to follower `id`. The leader resumes probing to find
   * out whether the snapshot arrived.
   */
  reportSnapshot(id: NodeId): void {
    const progress = this.isLeader ? this.state.progress.get(id) : undefined;
    if (progress?.mode !== 'snapshot') return;
    progress.becomeProbe();
    progress.isFlowPaused = true;
  }

  /**
   * Forgets a disconnected leader so that an election can start early. If another message arrives from that leader,
   * this server follows it again.
   */
  forgetLeader(): void {
    if (this.state.role === 'follower') this.state.leader = NO_NODE;
  }

  hasOutput(): boolean {
    const { outbox, log } = this.state;
    if (this.hasSoftStateChanged || outbox.now.length > 0 || outbox.reads.length > 0) return true;
    const hasPendingWork = this.needsWrite || outbox.afterPersist.length > 0 || outbox.toSelf.length > 0;
    return (this.activeWrite === undefined && hasPendingWork) || log.nextToApply(log.stableIndex).length > 0;
  }

  private get hasSoftStateChanged(): boolean {
    return this.lastSoftState.leader !== this.state.leader || this.lastSoftState.role !== this.state.role;
  }

  private get hasHardStateChanged(): boolean {
    const { term, vote, commit } = this.lastHardState;
    return term !== this.state.term || vote !== this.state.vote || commit !== this.state.log.commitIndex;
  }

  private get needsWrite(): boolean {
    return this.hasHardStateChanged || this.state.log.hasUnstable;
  }

  /** Returns all pending output. Each output is returned only once, except after a restart. */
  takeOutput(): Output {
    const { outbox, log, options } = this.state;
    const softState = this.hasSoftStateChanged ? this.softState : undefined;
    this.lastSoftState = this.softState;

    const { stableIndex } = log;
    const persist = this.activeWrite === undefined && this.needsWrite ? this.startWrite() : undefined;
    // If the output includes a write, that write's entries can be applied too. Otherwise, only durable entries can be
    // applied.
    const entriesToApply = log.nextToApply(
      persist === undefined ? stableIndex : log.lastIndex,
      options.limits.maxApplyBytes,
    );
    log.markApplying(entriesToApply.at(-1)?.index ?? 0);

    const messages = outbox.now.splice(0);
    const reads = outbox.reads.splice(0);
    const now = { messages, reads, apply: entriesToApply.filter(({ index }) => index <= stableIndex) };
    if (persist !== undefined) {
      const afterPersist = { messages: outbox.afterPersist.splice(0), apply: entriesToApply.slice(now.apply.length) };
      return { softState, persist, now, afterPersist };
    }

    if (this.activeWrite === undefined) {
      // Nothing is left to write, so send the messages that were waiting for a write to finish.
      messages.push(...outbox.afterPersist.splice(0));
      for (const message of outbox.toSelf.splice(0)) this.step(message);
    }
    return { softState, persist, now, afterPersist: { messages: [], apply: [] } };
  }

  private startWrite(): Persist {
    const previousHardState = this.lastHardState;
    const hardState = this.hasHardStateChanged ? this.hardState : undefined;
    this.lastHardState = this.hardState;
    const unstablePart = this.state.log.takeUnstable();
    // The term and vote must be durable (thesis §3.8). The commit index can be relearned from peers.
    const hasTermOrVoteChanged =
      previousHardState.term !== this.state.term || previousHardState.vote !== this.state.vote;
    const mustSync = hasTermOrVoteChanged || unstablePart.entries.length > 0 || unstablePart.snapshot !== undefined;
    this.writeCount += 1;
    const persist = { ...unstablePart, number: this.writeCount, hardState, mustSync };
    this.activeWrite = { persist, selfMessages: this.state.outbox.toSelf.splice(0) };
    return persist;
  }

  markPersisted(writeNumber: number): void {
    const { activeWrite } = this;
    invariant(activeWrite?.persist.number === writeNumber, () => `write ${writeNumber} is not the write in progress`);
    this.activeWrite = undefined;
    const snapshot = this.state.log.markWritten(activeWrite.persist);
    if (snapshot !== undefined) {
      this.state.progress = new Map();
      switchConfiguration(this.state, snapshot.configuration);
    }
    for (const message of activeWrite.selfMessages) this.step(message);
  }

  /**
   * Applies a committed configuration change. Call this before passing the entry to the state machine. If a snapshot is
   * taken after this call but before the state machine receives the entry, the snapshot must not include the entry.
   */
  applyChange(change: ConfigurationChange): Configuration {
    switchConfiguration(this.state, applyConfigurationChange(this.state.configuration, change));
    return this.state.configuration;
  }

  markApplied(index: number): void {
    this.state.log.appliedTo(index);
  }

  /**
   * Removes log entries up to `index`. After this call, `options.snapshot` must return a snapshot at `index` or later
   * (thesis §5.1).
   */
  compact(index: number): void {
    this.state.log.compact(index);
  }

  termAt(index: number): number | undefined {
    return this.state.log.termAt(index);
  }

  /** @returns the entries up to `position` that aren't applied, or undefined if this server doesn't hold them all */
  listUnapplied(position: LogPosition): readonly RaftEntry[] | undefined {
    const { log } = this.state;
    if (position.index > log.commitIndex && !log.matches(position)) return undefined;
    return position.index <= log.appliedIndex ? [] : log.slice(log.appliedIndex + 1, position.index);
  }

  status() {
    const { log, configuration, progress } = this.state;
    const { firstIndex, last, appliedIndex: applied } = log;
    const followers: ReadonlyMap<NodeId, Readonly<Progress>> = this.isLeader ? progress : new Map();
    return { ...this.hardState, ...this.softState, firstIndex, last, applied, configuration, followers };
  }
}
