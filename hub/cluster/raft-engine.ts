/**
 * Runs commands through Raft. The leader proposes them in batches, and followers forward them to the leader. Commands
 * are idempotent, so the engine retries each one until it has a result or its deadline passes.
 */
import { HubError, onHubError } from '../../core/base/errors';
import {
  resolveBatch,
  MAX_QUEUED_BYTES,
  type PendingCommand,
  estimateCommandSize,
  takeBatch,
  createOverloadError,
  rejectUnsupported,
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
  readonly forwarded: boolean;
  /** The number of attempts whose outcome is unknown. */
  tries: number;
}

export class RaftEngine {
  /** All commands that have no result yet. */
  private readonly open = new Set<OpenCommand>();
  private openBytes = 0;
  /** Commands waiting to be proposed or forwarded, in arrival order. */
  private waiting: OpenCommand[] = [];
  /** Proposed batches, by Raft index. */
  private readonly proposed = new Map<number, { readonly term: number; readonly batch: readonly OpenCommand[] }>();
  /** Maps each forwarded batch to the leader that it was sent to. */
  private readonly forwarded = new Map<readonly OpenCommand[], number>();
  private stopping = false;
  private allAnswered: () => void = () => undefined;
  private retry: NodeJS.Timeout | undefined;

  constructor(
    private readonly replica: Readonly<Replica>,
    private readonly machine: Readonly<StateMachine>,
    private readonly directory: Pick<MemberDirectory, 'request' | 'isOpen' | 'running' | 'unreached'>,
  ) {}

  propose(command: Command): Promise<CommandResult> {
    return this.take(command, false);
  }

  async takeForwarded(batch: Uint8Array): Promise<PeerResponse> {
    const results = decodeBatch(batch).commands.map((command): Promise<ForwardedResult> =>
      this.take(command, true).catch(onHubError((error) => error)),
    );
    return { body: (await Promise.all(results)).map(encodeResult) };
  }

  private take(command: Command, forwarded: boolean): Promise<CommandResult> {
    if (this.stopping) return Promise.reject(new HubError('going_away', 'This node is stopping. Use another node.'));
    if (forwarded && this.replica.role !== 'leader') return Promise.reject(notLeader('refused'));
    if (this.openBytes > MAX_QUEUED_BYTES) return Promise.reject(createOverloadError('cluster'));
    return new Promise((resolve, reject) => {
      const once =
        <T>(settle: (value: T) => void) =>
        (value: T): void => {
          if (!this.open.delete(pending)) return;
          clearTimeout(deadline);
          this.openBytes -= pending.bytes;
          settle(value);
          if (this.open.size === 0) this.allAnswered();
        };
      const pending: OpenCommand = {
        command,
        bytes: estimateCommandSize(command),
        forwarded,
        tries: 0,
        resolve: once(resolve),
        reject: once(reject),
      };
      const deadline = setTimeout(() => this.expire(pending), PROPOSE_DEADLINE_MS);
      this.open.add(pending);
      this.openBytes += pending.bytes;
      this.waiting.push(pending);
      this.dispatchSoon();
    });
  }

  private expire(pending: OpenCommand): void {
    this.waiting = this.waiting.filter((each) => each !== pending);
    const [maybe, outcome] =
      pending.tries > 0
        ? (['The write may still take effect.', 'unknown'] as const)
        : (['Nothing was stored.', 'refused'] as const);
    const why = `There is no leader to commit the write: ${this.noLeaderReason()}. ${maybe} Try again.`;
    pending.reject(new HubError('no_leader', why, { outcome }));
  }

  private noLeaderReason(): string {
    if (this.replica.writeError !== undefined) return this.replica.writeError.message;
    if (this.replica.leader !== NO_NODE) return 'the leader is not responding';
    return `a majority of the nodes is not connected${this.directory.unreached()}`;
  }

  private requeue(batch: readonly OpenCommand[]): void {
    this.waiting.unshift(...batch.filter((each) => this.open.has(each)));
  }

  /** Dispatches in a microtask, so commands from the same event share a batch. */
  private dispatchSoon(): void {
    void Promise.resolve().then(() => {
      if (this.retry === undefined) this.dispatch();
    });
  }

  private dispatch(): void {
    while (this.waiting.length > 0) {
      if (this.replica.role === 'leader') {
        if (this.replica.writeError !== undefined || this.proposed.size >= MAX_BATCHES_IN_FLIGHT) return;
        if (!this.proposeBatch()) return this.dispatchLater();
      } else {
        const { leader } = this.replica;
        if (!this.directory.isOpen(leader)) return this.dispatchLater();
        if (this.forwarded.size >= MAX_BATCHES_IN_FLIGHT) return;
        void this.forward(leader, this.takeBatch());
      }
    }
  }

  private dispatchLater(): void {
    this.retry ??= setTimeout(() => {
      this.retry = undefined;
      this.dispatch();
    }, RETRY_MS);
  }

  private takeBatch(): readonly OpenCommand[] {
    return rejectUnsupported(takeBatch(this.waiting, MAX_BATCH_BYTES), this.directory.running());
  }

  private proposeBatch(): boolean {
    const batch = this.takeBatch();
    if (batch.length === 0) return true;
    const commands = asBatch(batch);
    const data = encodeBatch(commands);
    const result = this.replica.act((core) => core.propose(data));
    if (result === undefined) {
      this.requeue(batch);
      return false;
    }
    for (const pending of batch) pending.tries++;
    this.proposed.set(result.index, { term: result.term, batch });
    this.machine.remember(result.index, data, commands);
    return true;
  }

  private async forward(leader: number, batch: readonly OpenCommand[]): Promise<void> {
    if (batch.length === 0) return;
    this.forwarded.set(batch, leader);
    // The outcome is unknown until the leader responds.
    for (const pending of batch) pending.tries++;
    // `isCurrent` returns false once the batch has been resent to a new leader. From then on, results from the old
    // leader are still accepted, but errors from the old leader are ignored.
    const isCurrent = (): boolean => this.forwarded.has(batch);
    try {
      const body = [encodeBatch(asBatch(batch))];
      const { head } = await this.directory.request(leader, 'propose', {}, body, PROPOSE_DEADLINE_MS);
      const results = Array.isArray(head) ? head.map(decodeResult) : [];
      batch.forEach((pending, at) => {
        const result = results[at];
        if (result !== undefined && !(result instanceof HubError)) pending.resolve(result);
        else if (isCurrent()) this.forwardFailed(pending, result);
      });
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      if (!isCurrent()) return;
      if (error.outcome === 'refused') for (const pending of batch) pending.tries--;
      this.requeue(batch);
      this.dispatchLater();
    } finally {
      this.forwarded.delete(batch);
      this.dispatchSoon();
    }
  }

  private forwardFailed(
    pending: OpenCommand,
    error = new HubError('internal', 'The leader did not respond.', { outcome: 'unknown' }),
  ): void {
    const { code, message, outcome } = error;
    if (outcome === 'refused') pending.tries--;
    // The leader has lost leadership or is stopping, so retry with the next leader.
    if (code === 'no_leader' || code === 'going_away') {
      this.requeue([pending]);
      this.dispatchLater();
    } else if (pending.tries > 0 && outcome === 'refused') {
      // This attempt was rejected, but an earlier one may have succeeded.
      pending.reject(new HubError(code, message, { outcome: 'unknown', cause: error }));
    } else pending.reject(error);
  }

  applied(entry: RaftEntry, results: readonly CommandResult[]): void {
    const mine = this.proposed.get(entry.index);
    this.proposed.delete(entry.index);
    if (mine?.term === entry.term) resolveBatch(mine.batch, results);
    else if (mine !== undefined) this.retryOwn(mine.batch);
    if (this.waiting.length > 0) this.dispatchSoon();
  }

  /** Retries outstanding commands when this node's role, the leader or a peer connection changes. */
  changed(): void {
    const { role, leader } = this.replica;
    if (role !== 'leader') {
      const unanswered = [...this.proposed.values()];
      this.proposed.clear();
      for (const { batch } of unanswered) this.retryOwn(batch);
    }
    for (const [batch, asked] of this.forwarded) {
      if (leader === NO_NODE || asked === leader) continue;
      // Resend the batch to the new leader. Duplicate commands in the log take effect only once.
      this.forwarded.delete(batch);
      this.requeue(batch);
    }
    clearTimeout(this.retry);
    this.retry = undefined;
    this.dispatchSoon();
  }

  private retryOwn(batch: readonly OpenCommand[]): void {
    for (const pending of batch) if (pending.forwarded) pending.reject(notLeader('unknown'));
    this.requeue(batch);
  }

  /** Stops accepting commands, and resolves once all outstanding ones have completed. */
  async drain(): Promise<void> {
    this.stopping = true;
    if (this.open.size > 0) await new Promise<void>((resolve) => (this.allAnswered = resolve));
    clearTimeout(this.retry);
  }
}

const asBatch = (batch: readonly PendingCommand[]): CommandBatch => ({
  receivedAt: new Date().toISOString(),
  commands: batch.map(({ command }) => command),
});

const notLeader = (outcome: 'refused' | 'unknown'): HubError =>
  new HubError('no_leader', 'This node is not the leader.', { outcome });
