/**
 * Clients that continuously publish to a cluster, retrying as an outbox would, and record the responses for the history
 * checker.
 */

import { HubError } from '../../../core/base/errors';
import { openSession, type HubSession } from '../../../core/client/transport/hub-session';
import type { Operation, Told } from '../history';
import { published } from '../hub-log';
import { until } from '../processes';

export interface WritersOptions {
  /** Returns the nodes' current addresses. */
  readonly addresses: () => readonly string[];
  readonly tokens: readonly string[];
  /** The delay between a writer's publish requests. */
  readonly pauseMs: number;
  /** The maximum number of entries per publish request. */
  readonly mostEntries: number;
}

/** The publish timeout. A live node responds within 2.8 s (P9), and a frozen node never does. */
const TIMEOUT_MS = 4_000;
const OTHER_NODE_MS = 20;
/**
 * How often the writers give up on a rejected entry: N means one entry in N. An abandoned entry must never appear in a
 * log (I11).
 */
const GIVES_UP_EACH = 7;

const rest = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

export class Writers {
  readonly operations: Operation[] = [];
  acknowledged = 0;
  private next = 0;
  private stopped = false;
  private running: Promise<unknown> = Promise.resolve();

  constructor(private readonly options: WritersOptions) {}

  start(): void {
    this.stopped = false;
    this.running = Promise.all(this.options.tokens.map((token, at) => this.one(token, at)));
  }

  /** Waits until each writer has finished its current publish. */
  async stop(): Promise<void> {
    this.stopped = true;
    await this.running;
  }

  /** Waits until the given number of additional entries have been acknowledged. */
  async more(count: number, deadlineMs = 60_000): Promise<void> {
    const enough = this.acknowledged + count;
    await until(`${count} more entries are acknowledged`, () => this.acknowledged >= enough, deadlineMs);
  }

  /**
   * Makes the first writer send one publish request to a node.
   * @returns the result for each entry
   */
  async once(address: string, ids: readonly string[]): Promise<readonly Told[]> {
    const session = await openSession({ address, token: this.options.tokens[0] ?? '', timeoutMs: TIMEOUT_MS });
    try {
      return await this.publish(session, ids, 'once');
    } finally {
      session.terminate();
    }
  }

  /** The number of publish attempts that were not acknowledged. */
  get failed(): number {
    return this.operations.length - this.acknowledged;
  }

  /** Returns the time of the first acknowledgment for an entry sent after `sent`. */
  firstAfter(sent: number): number | undefined {
    const times = this.operations
      .filter(({ told, invoked }) => told.kind === 'ok' && invoked > sent)
      .map(({ completed = Infinity }) => completed);
    return times.length === 0 ? undefined : Math.min(...times);
  }

  private async one(token: string, writer: number): Promise<void> {
    let session: HubSession | undefined;
    let at = writer;
    let batch: readonly string[] = [];
    for (let round = 0; !this.stopped; round++) {
      const addresses = this.options.addresses();
      const address = addresses[at % addresses.length] ?? '';
      session ??= await openSession({ address, token, timeoutMs: TIMEOUT_MS }).catch(() => undefined);
      if (batch.length === 0) {
        const size = 1 + (round % this.options.mostEntries);
        batch = Array.from({ length: size }, () => `w-${this.next++}`);
      }
      const told = session === undefined ? undefined : await this.publish(session, batch, `writer-${writer}`);
      batch = batch.filter((_, i) => !isSettled(told?.[i], this.next));
      if (batch.length === 0) {
        await rest(this.options.pauseMs);
        continue;
      }
      session?.terminate();
      session = undefined;
      at++;
      await rest(OTHER_NODE_MS);
    }
    session?.terminate();
  }

  private async publish(session: HubSession, ids: readonly string[], client: string): Promise<readonly Told[]> {
    const invoked = performance.now();
    const told = await ask(session, ids);
    const completed = performance.now();
    ids.forEach((id, i) => {
      const outcome = told[i] ?? { kind: 'unknown' };
      if (outcome.kind === 'ok') this.acknowledged++;
      this.operations.push({ client, id, invoked, completed, told: outcome, node: session.address });
    });
    return told;
  }
}

function isSettled(told: Told | undefined, next: number): boolean {
  return told?.kind === 'ok' || (told?.kind === 'refused' && next % GIVES_UP_EACH === 0);
}

async function ask(session: HubSession, ids: readonly string[]): Promise<readonly Told[]> {
  try {
    const results = await session.publish(ids.map((id) => published(id, `Title of ${id}\n\n${'text '.repeat(40)}end`)));
    return results.map((result): Told => {
      if (!('error' in result)) return { kind: 'ok', sequence: result.sequence };
      return result.error.outcome === 'refused' ? { kind: 'refused', code: result.error.code } : { kind: 'unknown' };
    });
  } catch (error) {
    if (!(error instanceof HubError)) throw error;
    const { code, outcome } = error;
    return ids.map((): Told => (outcome === 'refused' ? { kind: 'refused', code } : { kind: 'unknown' }));
  }
}
