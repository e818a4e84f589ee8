/** Drives one node's consensus core. This module deals only with Raft entries and messages, not with commands. */

import { randomUUID } from 'node:crypto';
import { EventEmitter } from 'node:events';
import { type HubError, getErrorMessage, onHubError } from '../../core/base/errors';
import type { CommandResult } from '../state/commands';
import { ApplyQueue, type ApplyQueueDeps } from './apply-queue';
import { DiskFullRetry } from './disk-full-retry';
import { ELECTION_TIMEOUT_MS, HEARTBEAT_MS, LeaderlessElection, TICK_MS } from './election-timeout';
import { type LogPosition, type RaftEntry, type Message, NO_NODE } from './raft/message';
import { type Output, type Persist, type RaftStatus, RawNode } from './raft/raw-node';
import { DEFAULT_RAFT_LIMITS, type RecoveredLog, type RaftRole } from './raft/state';

/**
 * If a tick is late by this much, the process must have been paused, and its peers may have elected a new leader in the
 * meantime.
 */
const PAUSE_WARNING_MS = 500;
/** Followers don't report when they have installed a snapshot, so the leader probes them again after this delay. */
const SNAPSHOT_REPORT_MS = 1_000;
/** The timeout for catching up before serving a query that needs all committed entries. */
const CATCH_UP_TIMEOUT_MS = 4_000;
/** A request for the read index is lost without notice during an election, or while a connection is down. */
const READ_RETRY_MS = 250;

export interface ReplicaDeps extends Pick<ApplyQueueDeps, 'machine' | 'log' | 'keepEntries' | 'warn'> {
  readonly id: number;
  readonly recoveredLog: RecoveredLog;
  readonly send: (message: Message) => void;
  /** Saves entries that are about to be removed from the Raft log. Resolves when they are durable. */
  readonly saveRejected: (entries: readonly RaftEntry[]) => Promise<void>;
  /** Stops the node because it may have lost acknowledged data. */
  readonly crash: (error: unknown) => void;
}

interface ReplicaEvents {
  readonly applied: [entry: RaftEntry, results: readonly CommandResult[]];
  /** Emitted when this node's role, the leader or the current write error changes. */
  readonly changed: [];
}

export class Replica extends EventEmitter<ReplicaEvents> {
  role: RaftRole = 'follower';
  leader = NO_NODE;
  /** The monotonic time at which the leader was lost. Undefined while there is a leader. */
  private leaderlessSince: number | undefined = performance.now();
  private readonly core: RawNode;
  private readonly diskFullRetry: DiskFullRetry;
  private readonly applyQueue: ApplyQueue;
  private readonly election: LeaderlessElection;
  private pendingPersist: Promise<void> | undefined;
  private ticker: NodeJS.Timeout | undefined;
  private lastTickAt = performance.now();
  /** Whether the node is draining: finishing its current work and accepting no more. */
  private isStopping = false;
  /** Aborted when nothing more may be written, applied or sent. */
  private readonly stopController = new AbortController();
  private readonly pendingReads = new Map<string, (index: number | undefined) => void>();

  constructor(private readonly deps: ReplicaDeps) {
    super();
    const { id, machine, recoveredLog, warn } = deps;
    const { index, configuration } = machine.clusterState;
    this.core = new RawNode(
      {
        id,
        electionTicks: ELECTION_TIMEOUT_MS / TICK_MS,
        heartbeatTicks: HEARTBEAT_MS / TICK_MS,
        random: Math.random,
        preVote: true,
        checkQuorum: true,
        stepDownOnRemoval: true,
        snapshot: () => machine.snapshot(),
        limits: DEFAULT_RAFT_LIMITS,
      },
      { ...recoveredLog, configuration, applied: index },
    );

    this.diskFullRetry = new DiskFullRetry(warn, () => this.emit('changed'));
    this.applyQueue = new ApplyQueue({
      ...deps,
      core: this.core,
      diskFullRetry: this.diskFullRetry,
      stopSignal: this.stopController.signal,
      onApplied: (entry, results) => void this.emit('applied', entry, results),
      onProgress: () => this.handleOutputs(),
      onError: (error) => this.fail(error),
    });
    this.election = new LeaderlessElection(
      () => !this.isStopping && this.leader === NO_NODE,
      () => this.act((core) => core.campaign()),
    );
  }

  start(): void {
    const { machine, id } = this.deps;
    const { voters } = machine.clusterState.configuration;
    this.lastTickAt = performance.now();
    this.ticker = setInterval(() => this.tick(), TICK_MS);
    // If this node is the only voter, it doesn't need to wait for an election timeout.
    if (voters.length === 1 && voters[0] === id) this.core.campaign();
    this.applyQueue.purgeSoon();
    this.handleOutputs();
  }

  get leaderlessMs(): number {
    return this.leaderlessSince === undefined ? 0 : performance.now() - this.leaderlessSince;
  }

  /** The current disk-full error, if any. All other write errors stop the node. */
  get writeError(): HubError | undefined {
    return this.diskFullRetry.error;
  }

  status(): RaftStatus {
    return this.core.status();
  }

  listUnapplied(position: LogPosition): readonly RaftEntry[] | undefined {
    return this.core.listUnapplied(position);
  }

  termAt(index: number): number | undefined {
    return this.core.termAt(index);
  }

  private isClosed(): boolean {
    return this.stopController.signal.aborted;
  }

  private tick(): void {
    const now = performance.now();
    const pausedMs = now - this.lastTickAt - TICK_MS;
    this.lastTickAt = now;
    if (pausedMs > PAUSE_WARNING_MS) this.deps.warn(`This process was paused for ${Math.round(pausedMs)} ms.`);
    this.act((core) => core.tick());
  }

  /** Calls into the consensus core and processes the resulting output. */
  act<T>(call: (core: RawNode) => T): T {
    const result = call(this.core);
    this.handleOutputs();
    return result;
  }

  step(message: Message): void {
    if (this.isStopping) return;
    try {
      this.act((core) => core.step(message));
    } catch (error) {
      this.fail(error);
    }
  }

  /**
   * Handles a closed peer connection. If the peer was the leader, the leader has probably exited, so this node starts
   * an election early.
   */
  handleDisconnect(node: number): void {
    if (this.isStopping || this.leader !== node || this.role !== 'follower') return;
    this.act((core) => core.forgetLeader());
    this.election.start();
  }

  waitApplied(index: number, timeoutMs: number): Promise<boolean> {
    return this.isStopping
      ? Promise.resolve(this.deps.machine.clusterState.index >= index)
      : this.applyQueue.waitApplied(index, timeoutMs);
  }

  /** @returns whether this node has applied every entry that was committed before the call */
  async catchUp(): Promise<boolean> {
    const index = await this.readCommitIndex();
    return index !== undefined && this.waitApplied(index, CATCH_UP_TIMEOUT_MS);
  }

  /** @returns an index that includes every entry that was committed before the call, if a leader responds in time */
  async readCommitIndex(): Promise<number | undefined> {
    if (this.isStopping) return undefined;
    const readIds: string[] = [];
    let retryTimer: NodeJS.Timeout | undefined;
    const index = await new Promise<number | undefined>((resolve) => {
      const ask = (): void => {
        const readId = randomUUID();
        readIds.push(readId);
        this.pendingReads.set(readId, resolve);
        retryTimer = setTimeout(ask, READ_RETRY_MS).unref();
        this.act((core) => core.requestReadIndex(readId));
      };
      setTimeout(() => resolve(undefined), CATCH_UP_TIMEOUT_MS).unref();
      ask();
    });
    clearTimeout(retryTimer);
    for (const readId of readIds) this.pendingReads.delete(readId);
    return index;
  }

  private handleOutputs(): void {
    while (!this.isClosed() && this.core.hasOutput()) this.handleOutput(this.core.takeOutput());
  }

  private handleOutput({ softState, now, persist, afterPersist }: Output): void {
    if (persist !== undefined) {
      const persistPromise = this.persist(persist, afterPersist).catch((error: unknown) => this.fail(error));
      this.pendingPersist = persistPromise;
      void persistPromise.then(() => {
        if (this.pendingPersist === persistPromise) this.pendingPersist = undefined;
      });
    }
    for (const message of now.messages) this.send(message);
    this.applyQueue.apply(now.apply);
    for (const { read: readId, index } of now.reads) this.pendingReads.get(readId)?.(index);
    if (softState === undefined) return;
    this.role = softState.role;
    this.leader = softState.leader;
    this.leaderlessSince = softState.leader === NO_NODE ? (this.leaderlessSince ?? performance.now()) : undefined;
    this.emit('changed');
  }

  /** Persists a write. Saves overwritten entries first, and sends acknowledgments only once the write is durable. */
  private async persist(persist: Persist, afterPersist: Output['afterPersist']): Promise<void> {
    const { hardState, snapshot, entries, replaced: replacedEntries, mustSync } = persist;
    if (replacedEntries.length > 0) await this.diskFullRetry.run(() => this.deps.saveRejected(replacedEntries));
    if (snapshot !== undefined) await this.applyQueue.install(snapshot);
    if (this.isClosed()) return;
    const restore = snapshot === undefined ? undefined : { term: snapshot.term, index: snapshot.index };
    await this.diskFullRetry.run(() => this.deps.log.write({ hardState, restore, entries, sync: mustSync }));
    if (this.isClosed()) return;
    if (snapshot !== undefined) this.applyQueue.purgeSoon();
    this.core.markPersisted(persist.number);
    for (const message of afterPersist.messages) this.send(message);
    this.applyQueue.apply(afterPersist.apply);
    this.handleOutputs();
  }

  private send(message: Message): void {
    if (message.kind === 'snapshot') {
      setTimeout(() => {
        if (!this.isClosed()) this.act((core) => core.reportSnapshot(message.to));
      }, SNAPSHOT_REPORT_MS);
    }
    this.deps.send(message);
  }

  /** Stops all writing, applying and sending after an error, because later steps would build on the failed one. */
  private fail(error: unknown): void {
    if (this.isClosed()) return;
    this.stopController.abort();
    if (!this.isStopping) return this.deps.crash(error);
    this.deps.warn(`An operation failed during shutdown: ${getErrorMessage(error)}`);
  }

  async close(): Promise<void> {
    const { machine, log, warn } = this.deps;
    clearInterval(this.ticker);
    this.election.stop();
    this.isStopping = true;
    this.diskFullRetry.stop();
    this.applyQueue.stop();
    for (const resolve of this.pendingReads.values()) resolve(undefined);
    while (this.pendingPersist !== undefined || this.applyQueue.whenIdle !== undefined) {
      await Promise.all([this.pendingPersist, this.applyQueue.whenIdle]);
    }
    this.stopController.abort();
    const warnAboutWatermark = ({ message }: HubError): void =>
      warn(`Could not write the watermark during shutdown: ${message}`);
    await machine.writeWatermark('closed').catch(onHubError(warnAboutWatermark));
    await log.close();
  }
}
