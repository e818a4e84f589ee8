/** Decides when a sync client sends the outbox: on connecting, when entries are added, and after a backoff. */

import { setTimeout as delay } from 'node:timers/promises';
import type { HubError } from '../../base/errors';
import type { Random } from '../../base/program-io';
import { pluralize } from '../../base/units';
import { raceAbort } from '../../machine/deadline';
import { asHubError } from '../../machine/files/file-errors';
import type { BatchOutcome } from '../../model/sync/outbox-batches';
import { pickBackoffMs } from '../../model/sync/reconnect-backoff';
import type { HubSession } from '../transport/hub-session';
import { describeVersion } from './entry-versions';
import type { Outbox } from './outbox';
import { sendBatches } from './send-batches';

/** The longest delay that `setTimeout` supports. */
export const MAX_TIMER_MS = 2 ** 31 - 1;

interface SenderOptions {
  readonly outbox: Outbox;
  readonly random: Random;
  /** Receives messages for the user about rejected entries and delivery problems. */
  readonly log: (message: string) => void;
  readonly onShared: (outcome: BatchOutcome) => void;
  /**
   * Looks for another node after a `no_leader` error.
   * @returns whether the session is ending for that reason
   */
  readonly leaveNode: () => Promise<boolean>;
  /** Called when the number of queued entries or the last error changes. */
  readonly onChange: () => void;
}

export class BackgroundSender {
  /** As of the last call to {@link recount}. */
  pendingCount = 0;
  /** The error that prevented the last attempt from sending all queued entries. */
  lastError: HubError | undefined;
  /** Aborted when there is something to send. */
  private wakeController = new AbortController();
  /** Resolves after the session has closed and all of its responses are recorded in the ledger. */
  sendTask: Promise<void> = Promise.resolve();

  constructor(private readonly options: SenderOptions) {}

  /** @throws HubError if the outbox can't be read */
  async recount(): Promise<void> {
    const previousCount = this.pendingCount;
    this.pendingCount = await this.options.outbox.count();
    if (this.pendingCount !== previousCount) this.options.onChange();
  }

  wake(): void {
    this.wakeController.abort();
  }

  /** Starts sending. Stops when the session closes, or after the current batch when `stopSignal` is aborted. */
  start(session: HubSession, stopSignal: AbortSignal): void {
    this.sendTask = this.run(session, stopSignal);
  }

  private async run(session: HubSession, stopSignal: AbortSignal): Promise<void> {
    const { outbox, random } = this.options;

    // Stop waiting for another process's lock once the session has closed.
    const sessionEndController = new AbortController();
    void session.closed.then(({ error }) => sessionEndController.abort(error));
    const signal = AbortSignal.any([stopSignal, sessionEndController.signal]);

    const pause = (delayMs: number, ...wakeSignals: AbortSignal[]): Promise<void> =>
      delay(Math.min(delayMs, MAX_TIMER_MS), undefined, {
        signal: AbortSignal.any([signal, ...wakeSignals]),
        ref: false,
      }).catch(() => undefined);

    let consecutiveFailures = 0;
    const onBatch = (outcome: BatchOutcome): void => {
      if (outcome.sharedResults.length > 0) consecutiveFailures = 0;
      for (const { entry, error } of outcome.rejectedResults)
        this.options.log(`${describeVersion(entry)} was rejected and will not be retried: ${error.message}`);
      this.options.onShared(outcome);
    };

    while (!signal.aborted) {
      this.wakeController = new AbortController();
      const { signal: wakeSignal } = this.wakeController;
      // Sending a batch locks out other processes. First check that the node is responding, so that a hung node doesn't
      // block processes that are connected to a healthy node.
      const lastError = await raceAbort(signal, session.ping())
        .then(() => sendBatches(session, outbox, { signal, onBatch }))
        .catch(asHubError);
      await this.recount().catch(() => undefined);

      if (lastError === undefined || this.pendingCount === 0) {
        this.lastError = undefined;
        await pause(MAX_TIMER_MS, wakeSignal);
        continue;
      }

      if (lastError.code === 'no_leader' && (await this.options.leaveNode())) return;
      if (!stopSignal.aborted) this.reportError(lastError);

      // A new send request cuts the backoff short, unless the hub asked for the delay.
      const { retryAfterMs = 0 } = lastError;
      const wakeSignals = retryAfterMs > 0 ? [] : [wakeSignal];
      await pause(Math.max(1, retryAfterMs, pickBackoffMs(consecutiveFailures++, random)), ...wakeSignals);
    }
  }

  private reportError(error: HubError): void {
    const isRepeated = this.lastError?.code === error.code;
    this.lastError = error;
    if (isRepeated) return;
    const subject = pluralize(this.pendingCount, 'entry is', 'entries are');
    this.options.log(`${subject} still queued (${error.code}): ${error.message}`);
    this.options.onChange();
  }
}
