/** Connects to a project's hub to send its outbox, and moves on to another node if that one fails. */

import { HubError, onHubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import { raceAbort, withTimeout } from '../../machine/deadline';
import { withSalt } from '../../model/entry/salts';
import type { BatchOutcome } from '../../model/sync/outbox-batches';
import { type Connection, requireConnection, updateConnection } from '../state/connection-file';
import { listAddresses, openProjectSession } from '../transport/address-failover';
import { type HubSession, withSession } from '../transport/hub-session';
import type { Outbox } from './outbox';
import { type BatchOptions, sendBatches } from './send-batches';

/** Several nodes may go down in a row while entries are being sent. */
export const MAX_CONNECTION_ATTEMPTS = 3;
const DEADLINE_MARGIN_MS = 100;

/** Whether another node of the same hub may do better. A node that hangs causes a timeout. */
export const isNodeFailure = ({ code }: HubError): boolean =>
  code === 'going_away' || code === 'unreachable' || code === 'no_leader' || code === 'timeout';

interface SendOptions extends BatchOptions {
  /** The time until `signal` is aborted, if there is a limit. */
  readonly timeoutMs?: number | undefined;
  readonly onNotice?: ((message: string) => void) | undefined;
}

/** How sending to one node has ended. */
interface Attempt {
  readonly error: HubError | undefined;
  readonly hasOtherNode: boolean;
}

/**
 * Connects to the project's hub, sends the outbox and disconnects. Continues on another node if its node goes down or
 * is cut off from the leader.
 * @returns the error that prevented the remaining entries from being sent, if any
 * @throws HubError if no session can be opened
 */
export const sendOutbox = (outbox: Outbox, options: SendOptions): Promise<HubError | undefined> =>
  new OutboxSender(outbox, options).send();

class OutboxSender {
  /** Undefined if sending has no time limit. */
  private readonly deadlineMs: number | undefined;
  private lastAddress: string | undefined;
  /** The address and instance ID of the last node. Behind a load balancer, all nodes have the same address. */
  private lastNode: string | undefined;
  /** The nodes that have failed since an entry was last accepted. */
  private failureCount = 0;
  private hasShared = false;
  /** A node's response after it has waited for an election in vain. Cleared once another node accepts entries. */
  private noLeaderError: HubError | undefined;

  constructor(
    private readonly outbox: Outbox,
    private readonly options: SendOptions,
  ) {
    const { timeoutMs } = options;
    this.deadlineMs = timeoutMs === undefined ? undefined : performance.now() + timeoutMs;
  }

  async send(): Promise<HubError | undefined> {
    for (;;) {
      const { error, hasOtherNode } = await this.attempt();
      if (error === undefined || !isNodeFailure(error)) return error;
      if (error.code === 'no_leader' && !this.hasShared) this.noLeaderError ??= error;
      this.failureCount++;
      const canRetry = hasOtherNode && !this.options.signal.aborted && this.failureCount < MAX_CONNECTION_ATTEMPTS;
      if (!canRetry) return this.noLeaderError ?? error;
    }
  }

  private async attempt(): Promise<Attempt> {
    const { noLeaderError } = this;
    if (noLeaderError === undefined) return this.sendToNode(this.options.signal);
    // The first node's error explains the failure better than a later node's.
    const giveUp = (error: HubError): Attempt => ({
      error: isNodeFailure(error) ? noLeaderError : error,
      hasOtherNode: false,
    });
    return this.sendBeforeDeadline(noLeaderError).catch(onHubError(giveUp));
  }

  /** Ends just before the deadline, so that a timeout doesn't replace the error that explains the failure. */
  private sendBeforeDeadline(firstError: HubError): Promise<Attempt> {
    const remainingMs = this.getRemainingMs();
    if (remainingMs === undefined) return this.sendToNode(this.options.signal);
    const send = (signal: AbortSignal): Promise<Attempt> => raceAbort(signal, this.sendToNode(signal));
    return withTimeout(remainingMs - DEADLINE_MARGIN_MS, () => firstError, this.options.signal, send);
  }

  private async sendToNode(signal: AbortSignal): Promise<Attempt> {
    const { project: paths, env } = this.outbox.folder;
    // The file is read each time, because the first session may have added the other nodes' addresses.
    const connection = await requireConnection(paths, env);
    return withSession(this.connect(connection, signal), (session) => this.sendInSession(session, connection, signal));
  }

  private connect(connection: Connection, signal: AbortSignal): Promise<HubSession> {
    const { project: paths, env } = this.outbox.folder;
    const remainingMs = this.getRemainingMs();
    // Connecting gives up just before the deadline, because its error says which step hung, and what to do.
    const timeoutMs = remainingMs === undefined ? REQUEST_TIMEOUT_MS : remainingMs - DEADLINE_MARGIN_MS;
    const project = { paths, env, warn: this.options.onNotice, hasDeadline: remainingMs !== undefined };
    const opening = openProjectSession(project, connection, timeoutMs, signal, this.lastAddress);
    return opening.catch(onHubError((error) => this.reportUnreachable(error), 'unreachable'));
  }

  /** Rethrows a connection error, as a timeout if the hub couldn't be reached until the deadline. */
  private reportUnreachable(error: HubError): never {
    const remainingMs = this.getRemainingMs();
    if (remainingMs === undefined || remainingMs > 2 * DEADLINE_MARGIN_MS) throw error;
    const { problem, advice = '' } = error;
    throw new HubError('timeout', problem, { cause: error, advice });
  }

  private async sendInSession(session: HubSession, connection: Connection, signal: AbortSignal): Promise<Attempt> {
    const node = `${session.address} ${session.hello.instance}`;
    const wouldWaitAgain = session.isLeaderless || node === this.lastNode;
    // Don't wait for an election twice.
    if (this.noLeaderError !== undefined && wouldWaitAgain) return { error: this.noLeaderError, hasOtherNode: false };

    if (this.deadlineMs !== undefined) signal.addEventListener('abort', () => session.terminate(), { once: true });
    this.lastAddress = session.address;
    this.lastNode = node;
    const hasOtherNode = listAddresses(connection).length > 1 || session.hello.cluster.length > 1;

    // The next share must name its branch, even if no sync comes before it.
    const { project: paths, env } = this.outbox.folder;
    if (session.hello.mirrored === true && connection.mirrored !== true)
      await updateConnection(paths, env, connection, { mirrored: true });
    const salts = withSalt(connection.salts, session.hello.salt);
    if (salts !== connection.salts) await updateConnection(paths, env, connection, { salts });

    const onBatch = (outcome: BatchOutcome): void => this.handleBatch(outcome);
    const error = await sendBatches(session, this.outbox, { ...this.options, signal, onBatch });
    return { error, hasOtherNode };
  }

  private handleBatch(outcome: BatchOutcome): void {
    if (outcome.sharedResults.length > 0) {
      this.failureCount = 0;
      this.hasShared = true;
      this.noLeaderError = undefined;
    }
    this.options.onBatch(outcome);
  }

  private getRemainingMs(): number | undefined {
    return this.deadlineMs === undefined ? undefined : this.deadlineMs - performance.now();
  }
}
