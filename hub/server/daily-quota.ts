/**
 * Limits how many bytes a user can publish per UTC day. Usage is computed from the log, so the quota applies across all
 * nodes and survives restarts.
 */
import { HubError, onHubError } from '../../core/base/errors';
import { getPersonName } from '../../core/protocol/roles';
import { DAY_MS } from '../../core/base/units';
import type { LogEngine } from '../engine/log-engine';
import { type LogLine, readPages, parseLineTail } from '../store/log-reader';
import { findLastBefore } from './line-filter';

const MIB = 1024 * 1024;

export class DailyQuota {
  private day: string;
  private readonly bytes = new Map<string, number>();
  /** Settles once the entries written before startup have been counted. */
  private readonly counted: Promise<void>;
  readonly close: () => void;

  /** @param limit the quota in bytes per user per day */
  constructor(
    private readonly source: Pick<LogEngine, 'head' | 'readAfter' | 'onCommit' | 'clients'>,
    private readonly limit: number,
    private readonly now = Date.now,
  ) {
    this.day = this.today();
    const last = source.head().sequence;
    this.close = source.onCommit((lines) => this.count(lines));
    // Unreadable lines are not counted. Ignore the error here, because the store reports it.
    this.counted = this.countUpTo(last).catch(onHubError(() => undefined));
  }

  /**
   * @param owner a user, or a client that has no user
   * @throws HubError `rate_limited` if the bytes exceed the limit
   */
  async require(owner: string, bytes: number): Promise<void> {
    await this.counted;
    this.turn();
    if ((this.bytes.get(owner) ?? 0) + bytes <= this.limit) return;
    const retryAfterMs = DAY_MS - (this.now() % DAY_MS);
    const limit = `${Math.round(this.limit / MIB)} MiB per day`;
    const what = `${owner} has reached the publishing limit of ${limit}. Try again tomorrow (UTC).`;
    throw new HubError('rate_limited', what, { retryAfterMs });
  }

  private today(): string {
    return new Date(this.now()).toISOString().slice(0, 10);
  }

  private turn(): void {
    const today = this.today();
    if (today !== this.day) this.bytes.clear();
    this.day = today;
  }

  private count(lines: readonly LogLine[]): void {
    this.turn();
    for (const line of lines) {
      const { client, received_at } = parseLineTail(line);
      // Skip entries from earlier days, which a new cluster node receives while it catches up.
      if (!received_at.startsWith(this.day)) continue;
      const person = getPersonName(client);
      const owner = this.source.clients.person(person) === undefined ? client : person;
      this.bytes.set(owner, (this.bytes.get(owner) ?? 0) + line.bytes.length);
    }
  }

  private async countUpTo(last: number): Promise<void> {
    const { day } = this;
    const after = (await findLastBefore(this.source, `${day}T00:00:00Z`))?.sequence ?? 0;
    for await (const lines of readPages(this.source, { after, last })) {
      if (day !== this.day) return;
      this.count(lines);
    }
  }
}
