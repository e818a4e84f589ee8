/** Sends a project's outbox over an open session. Does not open connections. */
import { setTimeout as delay } from 'node:timers/promises';
import { HubError, onHubError } from '../../base/errors';
import type { Random } from '../../base/program-io';
import { pluralize } from '../../base/units';
import { backoffMs } from '../../sync/reconnect-backoff';
import { type BatchOutcome, classifyFailure, classifyResults, selectNextBatch } from '../../sync/outbox-batches';
import { raceAbort } from '../../machine/deadline';
import { asHubError } from '../../machine/files/file-errors';
import { withLock } from '../../machine/files/file-lock';
import { endBackfill, isBackfilling } from './backfill-marker';
import type { HubSession } from '../transport/hub-session';
import type { Outbox } from './outbox';
import { OutdatedVersions } from './outdated-versions';

const LOCK_DEADLINE_MS = 6_000;
/** The longest time of a timer. */
export const MAX_TIMER_MS = 2 ** 31 - 1;

/** Sends until the outbox is empty or the hub accepts no more for now. @returns why entries still wait */
export async function drainOutbox(
  session: HubSession,
  outbox: Outbox,
  signal: AbortSignal,
  onBatch: (outcome: BatchOutcome) => void,
): Promise<HubError | undefined> {
  const { limits } = session.hello;
  const wait = { deadlineMs: LOCK_DEADLINE_MS, signal, what: 'sending the outbox' };
  /** So many entries are sent one by one. */
  let single = 0;
  const outdated = new OutdatedVersions(session, outbox);
  for (;;) {
    signal.throwIfAborted();
    const outcome = await withLock(outbox.folder.drainLock, wait, async () => {
      const waiting = await outbox.pending();
      if (waiting.length === 0) return undefined;
      const batch = single > 0 ? waiting.slice(0, 1) : selectNextBatch(waiting, limits);
      const wasBackFilling = isBackfilling(outbox.folder);
      const rejected = await outdated.check(waiting).catch(onHubError((error) => error));
      if (rejected instanceof HubError) return { shared: [], rejected: [], next: rejected };
      const judged: BatchOutcome =
        rejected.length > 0
          ? { shared: [], rejected, next: 'go on' }
          : await session.publish(batch).then(
              (results) => classifyResults(batch, results),
              onHubError((error) => classifyFailure(batch, error)),
            );
      await outbox.settle(judged);
      if (wasBackFilling && (await outbox.count()) === 0) endBackfill(outbox.folder);
      return judged;
    });
    if (outcome === undefined) return undefined;
    onBatch(outcome);
    if (outcome.next instanceof HubError) return outcome.next;
    single = outcome.next === 'one by one' ? limits.batch_entries : Math.max(0, single - 1);
  }
}

interface SenderOptions {
  readonly outbox: Outbox;
  readonly random: Random;
  /** Gets messages for the user: which entries were refused, and why the others wait. */
  readonly log: (message: string) => void;
  readonly onShared: (outcome: BatchOutcome) => void;
  /** The number of waiting entries has changed, or the reason why they wait. */
  readonly onChange: () => void;
}

/** Sends while there is a session: again if entries were added meanwhile, and later if the hub accepts no more for now. */
export class OutboxSender {
  /** When last counted. */
  waiting = 0;
  /** Why they still wait, according to the last attempt to send them. */
  lastError: HubError | undefined;
  /** Aborted when there is something to send. */
  private wakeController = new AbortController();
  /** When this resolves, the ledger has all answers that an ended session received. */
  settled: Promise<void> = Promise.resolve();

  constructor(private readonly options: SenderOptions) {}

  /** @throws HubError when the outbox cannot be read */
  async count(): Promise<void> {
    const before = this.waiting;
    this.waiting = await this.options.outbox.count();
    if (this.waiting !== before) this.options.onChange();
  }

  wake(): void {
    this.wakeController.abort();
  }

  /** Ends with the session, or after the current batch when `closing` is aborted. */
  begin(session: HubSession, closing: AbortSignal): void {
    this.settled = this.send(session, closing);
  }

  private async send(session: HubSession, closing: AbortSignal): Promise<void> {
    const { outbox, random } = this.options;
    // Once the session has ended, there is no need to wait for another process's lock.
    const gone = new AbortController();
    void session.closed.then(({ error }) => gone.abort(error));
    const signal = AbortSignal.any([closing, gone.signal]);
    const pause = (ms: number, ...ends: AbortSignal[]): Promise<void> =>
      delay(Math.min(ms, MAX_TIMER_MS), undefined, { signal: AbortSignal.any([signal, ...ends]), ref: false }).catch(
        () => undefined,
      );
    /** Consecutive attempts that delivered no entry. */
    let failures = 0;
    const onBatch = (outcome: BatchOutcome): void => {
      if (outcome.shared.length > 0) failures = 0;
      for (const { entry, error } of outcome.rejected)
        this.options.log(`Entry ${entry.id} was refused and will not be sent again: ${error.message}`);
      this.options.onShared(outcome);
    };
    while (!signal.aborted) {
      this.wakeController = new AbortController();
      const { signal: woken } = this.wakeController;
      // While a batch is on its way, no other process sends. A hub that hangs must not keep those waiting that reach
      // another of its nodes.
      const lastError = await raceAbort(signal, session.answers())
        .then(() => drainOutbox(session, outbox, signal, onBatch))
        .catch(asHubError);
      await this.count().catch(() => undefined);
      if (lastError === undefined || this.waiting === 0) {
        this.lastError = undefined;
        await pause(MAX_TIMER_MS, woken);
        continue;
      }
      if (!closing.aborted) this.note(lastError);
      // Somebody who wants to send does not wait, unless the hub has asked for a pause.
      const { retryAfterMs = 0 } = lastError;
      const ends = retryAfterMs > 0 ? [] : [woken];
      await pause(Math.max(1, retryAfterMs, backoffMs(failures++, random)), ...ends);
    }
  }

  private note(error: HubError): void {
    const isKnown = this.lastError?.code === error.code;
    this.lastError = error;
    if (isKnown) return;
    const what = pluralize(this.waiting, 'entry waits', 'entries wait');
    this.options.log(`${what} to be shared (${error.code}): ${error.message}`);
    this.options.onChange();
  }
}
