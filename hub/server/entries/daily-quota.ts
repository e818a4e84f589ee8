/**
 * Limits how many bytes a user can publish per UTC day. Usage is computed from the log, so the quota applies across all
 * nodes and survives restarts.
 */

import { HubError, onHubError } from '../../../core/base/errors';
import { DAY_MS } from '../../../core/base/units';
import { getPersonName } from '../../../core/model/protocol/roles';
import type { LogEngine } from '../../engine/log-engine';
import { type LogLine, readPages, parseLineTail } from '../../store/log-reader';
import { findLastBefore } from './line-filter';

const MIB = 1024 * 1024;

export class DailyQuota {
  private day: string;
  private readonly bytesByOwner = new Map<string, number>();
  /** Settles once the entries written before startup have been counted. */
  private readonly initialCountPromise: Promise<void>;
  readonly close: () => void;

  /** @param limitBytes the quota in bytes per user per day */
  constructor(
    private readonly engine: Pick<LogEngine, 'head' | 'readAfter' | 'onCommit' | 'clients'>,
    private readonly limitBytes: number,
    private readonly now = Date.now,
  ) {
    this.day = this.getToday();
    const lastSequence = engine.head().sequence;
    this.close = engine.onCommit((lines) => this.countLines(lines));
    // Unreadable lines are not counted. Ignore the error here, because the store reports it.
    this.initialCountPromise = this.countUpTo(lastSequence).catch(onHubError(() => undefined));
  }

  /**
   * @param owner a user, or a client that has no user
   * @throws HubError `rate_limited` if the bytes exceed the limit
   */
  async assertAvailable(owner: string, bytes: number): Promise<void> {
    await this.initialCountPromise;
    this.resetIfNewDay();
    if ((this.bytesByOwner.get(owner) ?? 0) + bytes <= this.limitBytes) return;
    const retryAfterMs = DAY_MS - (this.now() % DAY_MS);
    const limitText = `${Math.round(this.limitBytes / MIB)} MiB per day`;
    const message = `${owner} has reached the publishing limit of ${limitText}. Try again tomorrow (UTC).`;
    throw new HubError('rate_limited', message, { retryAfterMs });
  }

  private getToday(): string {
    return new Date(this.now()).toISOString().slice(0, 10);
  }

  private resetIfNewDay(): void {
    const today = this.getToday();
    if (today !== this.day) this.bytesByOwner.clear();
    this.day = today;
  }

  private countLines(lines: readonly LogLine[]): void {
    this.resetIfNewDay();
    for (const line of lines) {
      const { client, received_at } = parseLineTail(line);
      // Skip entries from earlier days, which a new cluster node receives while it catches up.
      if (!received_at.startsWith(this.day)) continue;
      const person = getPersonName(client);
      const owner = this.engine.clients.person(person) === undefined ? client : person;
      this.bytesByOwner.set(owner, (this.bytesByOwner.get(owner) ?? 0) + line.bytes.length);
    }
  }

  private async countUpTo(lastSequence: number): Promise<void> {
    const { day } = this;
    const afterSequence = (await findLastBefore(this.engine, `${day}T00:00:00Z`))?.sequence ?? 0;
    for await (const lines of readPages(this.engine, { afterSequence, lastSequence })) {
      if (day !== this.day) return;
      this.countLines(lines);
    }
  }
}
