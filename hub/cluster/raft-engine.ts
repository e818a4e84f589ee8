/**
 * Runs commands through Raft. The leader proposes them in batches, and followers forward them to the leader. Commands
 * are idempotent, so the engine retries each one until it has a result or its deadline passes.
 */

import { randomUUID } from 'node:crypto';
import { HubError, onHubError } from '../../core/base/errors';
import {
  resolveBatch,
  MAX_QUEUED_BYTES,
  type PendingCommand,
  estimateCommandSize,
  takeBatch,
  createOverloadError,
} from '../engine/batch';
import type { Command, CommandResult } from '../state/commands';
import {
  type CommandBatch,
  decodeBatch,
  decodeResult,
  encodeBatch,
  encodeResult,
  type ForwardedResult,
} from './command-batch';
import type { MemberDirectory } from './member-directory';
import type { PeerResponse } from './peers/peer-server';
import { type RaftEntry, NO_NODE } from './raft/message';
import type { Replica } from './replica';
import type { StateMachine } from './state-machine';

/** A command that is not committed within this time fails with `no_leader`. */
export const PROPOSE_DEADLINE_MS = 2_800;
export const RETRY_MS = 50;
/** The maximum number of batches proposed but not yet applied. Later commands accumulate into the next batch. */
const MAX_BATCHES_IN_FLIGHT = 16;
const MAX_BATCH_BYTES = 1024 * 1024;

interface OpenCommand extends PendingCommand {
  /** Whether another node forwarded this command. A command is never forwarded a second time. */
  readonly isForwarded: boolean;
  /** The number of attempts whose outcome is unknown. */
  unconfirmedAttempts: number;
}

export class RaftEngine {
  /** All commands that have no result yet. */
  private readonly openCommands = new Set<OpenCommand>();
  private openBytes = 0;
  /** Commands waiting to be proposed or forwarded, in arrival order. */
  private queuedCommands: OpenCommand[] = [];
  /** Proposed batches, by Raft index. */
  private readonly proposedBatches = new Map<
    number,
    { readonly term: number; readonly batch: readonly OpenCommand[] }
  >();
  /** Maps each forwarded batch to the leader that it was sent to. */
  private readonly forwardedBatches = new Map<readonly OpenCommand[], number>();
  private isStopping = false;
  private onDrained: () => void = () => undefined;
  private retryTimer: NodeJS.Timeout | undefined;

  constructor(
    private readonly replica: Readonly<Replica>,
    private readonly machine: Readonly<StateMachine>,
    private readonly directory: Pick<MemberDirectory, 'request' | 'isOpen' | 'describeUnreachable'>,
  ) {}

  propose(command: Command): Promise<CommandResult> {
    return this.enqueue(command, false);
  }

  async proposeForwarded(encodedBatch: Uint8Array): Promise<PeerResponse> {
    const resultPromises = decodeBatch(encodedBatch).commands.map((command): Promise<ForwardedResult> =>
      this.enqueue(command, true).catch(onHubError((error) => error)),
    );
    return { body: (await Promise.all(resultPromises)).map(encodeResult) };
  }

  private enqueue(command: Command, isForwarded: boolean): Promise<CommandResult> {
    if (this.isStopping) return Promise.reject(new HubError('going_away', 'This node is stopping. Use another node.'));
    if (isForwarded && this.replica.role !== 'leader') return Promise.reject(createNotLeaderError('refused'));
    if (this.openBytes > MAX_QUEUED_BYTES) return Promise.reject(createOverloadError('cluster'));
    return new Promise((resolve, reject) => {
      const settleOnce =
        <T>(settle: (value: T) => void) =>
        (value: T): void => {
          if (!this.openCommands.delete(openCommand)) return;
          clearTimeout(deadlineTimer);
          this.openBytes -= openCommand.bytes;
          settle(value);
          if (this.openCommands.size === 0) this.onDrained();
        };

      const openCommand: OpenCommand = {
        command,
        bytes: estimateCommandSize(command),
        isForwarded,
        unconfirmedAttempts: 0,
        resolve: settleOnce(resolve),
        reject: settleOnce(reject),
      };
      const deadlineTimer = setTimeout(() => this.expire(openCommand), PROPOSE_DEADLINE_MS);

      this.openCommands.add(openCommand);
      this.openBytes += openCommand.bytes;
      this.queuedCommands.push(openCommand);
      this.dispatchSoon();
    });
  }

  private expire(openCommand: OpenCommand): void {
    this.queuedCommands = this.queuedCommands.filter((queuedCommand) => queuedCommand !== openCommand);
    const [outcomeNote, outcome] =
      openCommand.unconfirmedAttempts > 0
        ? (['The write may still take effect.', 'unknown'] as const)
        : (['Nothing was stored.', 'refused'] as const);
    const message = `There is no leader to commit the write: ${this.describeMissingLeader()}. ${outcomeNote} Try again.`;
    openCommand.reject(new HubError('no_leader', message, { outcome }));
  }

  private describeMissingLeader(): string {
    if (this.replica.writeError !== undefined) return this.replica.writeError.message;
    if (this.replica.leader !== NO_NODE) return 'the leader is not responding';
    return `this node is not connected to one${this.directory.describeUnreachable()}`;
  }

  private requeue(batch: readonly OpenCommand[]): void {
    this.queuedCommands.unshift(...batch.filter((queuedCommand) => this.openCommands.has(queuedCommand)));
  }

  /** Dispatches in a microtask, so commands from the same event share a batch. */
  private dispatchSoon(): void {
    void Promise.resolve().then(() => {
      if (this.retryTimer === undefined) this.dispatch();
    });
  }

  private dispatch(): void {
    while (this.queuedCommands.length > 0) {
      if (this.replica.role === 'leader') {
        if (this.replica.writeError !== undefined || this.proposedBatches.size >= MAX_BATCHES_IN_FLIGHT) return;
        if (!this.proposeBatch()) return this.dispatchLater();
      } else {
        const { leader } = this.replica;
        if (!this.directory.isOpen(leader)) return this.dispatchLater();
        if (this.forwardedBatches.size >= MAX_BATCHES_IN_FLIGHT) return;
        void this.forward(leader, this.takeBatch());
      }
    }
  }

  private dispatchLater(): void {
    this.retryTimer ??= setTimeout(() => {
      this.retryTimer = undefined;
      this.dispatch();
    }, RETRY_MS);
  }

  private takeBatch(): readonly OpenCommand[] {
    return takeBatch(this.queuedCommands, MAX_BATCH_BYTES);
  }

  private proposeBatch(): boolean {
    const batch = this.takeBatch();
    if (batch.length === 0) return true;
    const commandBatch = toCommandBatch(batch);
    const data = encodeBatch(commandBatch);
    const position = this.replica.act((core) => core.propose(data));
    if (position === undefined) {
      this.requeue(batch);
      return false;
    }
    for (const openCommand of batch) openCommand.unconfirmedAttempts++;
    this.proposedBatches.set(position.index, { term: position.term, batch });
    this.machine.cacheBatch(position.index, data, commandBatch);
    return true;
  }

  private async forward(leader: number, batch: readonly OpenCommand[]): Promise<void> {
    if (batch.length === 0) return;
    this.forwardedBatches.set(batch, leader);
    // The outcome is unknown until the leader responds.
    for (const openCommand of batch) openCommand.unconfirmedAttempts++;

    // `isCurrent` returns false once the batch has been resent to a new leader. From then on, results from the old
    // leader are still accepted, but errors from the old leader are ignored.
    const isCurrent = (): boolean => this.forwardedBatches.has(batch);
    try {
      const parts = [encodeBatch(toCommandBatch(batch))];
      const { head } = await this.directory.request(leader, 'propose', {}, parts, PROPOSE_DEADLINE_MS);
      const results = Array.isArray(head) ? head.map(decodeResult) : [];
      batch.forEach((openCommand, index) => {
        const result = results[index];
        if (result !== undefined && !(result instanceof HubError)) openCommand.resolve(result);
        else if (isCurrent()) this.handleForwardFailure(openCommand, result);
      });
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      if (!isCurrent()) return;
      if (error.outcome === 'refused') for (const openCommand of batch) openCommand.unconfirmedAttempts--;
      this.requeue(batch);
      this.dispatchLater();
    } finally {
      this.forwardedBatches.delete(batch);
      this.dispatchSoon();
    }
  }

  private handleForwardFailure(
    openCommand: OpenCommand,
    error = new HubError('internal', 'The leader did not respond.', { outcome: 'unknown' }),
  ): void {
    const { code, message, outcome } = error;
    if (outcome === 'refused') openCommand.unconfirmedAttempts--;
    // The leader has lost leadership or is stopping, so retry with the next leader.
    if (code === 'no_leader' || code === 'going_away') {
      this.requeue([openCommand]);
      this.dispatchLater();
    } else if (openCommand.unconfirmedAttempts > 0 && outcome === 'refused') {
      // This attempt was rejected, but an earlier one may have succeeded.
      openCommand.reject(new HubError(code, message, { outcome: 'unknown', cause: error }));
    } else openCommand.reject(error);
  }

  handleApplied(entry: RaftEntry, results: readonly CommandResult[]): void {
    const proposal = this.proposedBatches.get(entry.index);
    this.proposedBatches.delete(entry.index);
    if (proposal?.term === entry.term) resolveBatch(proposal.batch, results);
    else if (proposal !== undefined) this.retryProposal(proposal.batch);
    if (this.queuedCommands.length > 0) this.dispatchSoon();
  }

  /** Retries outstanding commands when this node's role, the leader or a peer connection changes. */
  handleClusterChange(): void {
    const { role, leader } = this.replica;
    if (role !== 'leader') {
      const proposals = [...this.proposedBatches.values()];
      this.proposedBatches.clear();
      for (const { batch } of proposals) this.retryProposal(batch);
    }
    for (const [batch, previousLeader] of this.forwardedBatches) {
      if (leader === NO_NODE || previousLeader === leader) continue;
      // Resend the batch to the new leader. Duplicate commands in the log take effect only once.
      this.forwardedBatches.delete(batch);
      this.requeue(batch);
    }
    clearTimeout(this.retryTimer);
    this.retryTimer = undefined;
    this.dispatchSoon();
  }

  private retryProposal(batch: readonly OpenCommand[]): void {
    for (const openCommand of batch) if (openCommand.isForwarded) openCommand.reject(createNotLeaderError('unknown'));
    this.requeue(batch);
  }

  /** Stops accepting commands, and resolves once all outstanding ones have completed. */
  async drain(): Promise<void> {
    this.isStopping = true;
    if (this.openCommands.size > 0) await new Promise<void>((resolve) => (this.onDrained = resolve));
    clearTimeout(this.retryTimer);
  }
}

const toCommandBatch = (batch: readonly PendingCommand[]): CommandBatch => ({
  receivedAt: new Date().toISOString(),
  seed: randomUUID(),
  commands: batch.map(({ command }) => command),
});

const createNotLeaderError = (outcome: 'refused' | 'unknown'): HubError =>
  new HubError('no_leader', 'This node is not the leader.', { outcome });
