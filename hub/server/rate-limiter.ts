/** Limits how fast each person or address may do something, with a token bucket. Times are monotonic milliseconds. */
import { HubError } from '../../core/base/errors';
import type { SessionIdentity } from './authenticator';

/** Above this number of buckets, all are removed. */
const MAX_BUCKETS = 10_000;

export class RateLimiter {
  private readonly buckets = new Map<string, { filled: number; filledAt: number }>();

  /** @param burst what may happen at once. 0 means no limit. */
  constructor(
    private readonly burst: number,
    private readonly perSecond: number,
  ) {}

  /** Whatever somebody sends counts as that many entries. @throws HubError `rate_limited` */
  spend({ id, person }: SessionIdentity, entries: number, nowMs: number): void {
    const retryAfterMs = entries === 0 ? 0 : this.take(person ?? id, entries, nowMs);
    if (retryAfterMs === 0) return;
    const message = `${person ?? 'This token'} sends too much at once. Try again in ${retryAfterMs} ms.`;
    throw new HubError('rate_limited', message, { retryAfterMs });
  }

  /** Takes that much from the bucket if it has enough. @returns 0, or the ms to wait before the next attempt */
  take(id: string, count: number, nowMs: number): number {
    const { burst, perSecond } = this;
    if (burst === 0) return 0;
    if (this.buckets.size >= MAX_BUCKETS) this.buckets.clear();
    const bucket = this.buckets.get(id) ?? { filled: burst, filledAt: nowMs };
    this.buckets.set(id, bucket);
    bucket.filled = Math.min(burst, bucket.filled + ((nowMs - bucket.filledAt) / 1_000) * perSecond);
    bucket.filledAt = nowMs;
    // More than a whole bucket may pass when the bucket is full.
    const needed = Math.min(count, burst);
    if (bucket.filled < needed) {
      return Math.max(1, Math.ceil(((needed - bucket.filled) / Math.max(perSecond, 0.001)) * 1_000));
    }
    bucket.filled -= count;
    return 0;
  }
}
