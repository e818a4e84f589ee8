/** A token bucket rate limiter, keyed by user or address. Times are in monotonic milliseconds. */

import { HubError } from '../../../core/base/errors';
import type { SessionIdentity } from './authenticator';

/** The maximum number of buckets. When this limit is exceeded, all buckets are cleared. */
const MAX_BUCKETS = 10_000;

export class RateLimiter {
  private readonly buckets = new Map<string, { tokens: number; refilledAt: number }>();

  /** @param burst the bucket capacity, or 0 for no limit */
  constructor(
    private readonly burst: number,
    private readonly perSecond: number,
  ) {}

  /**
   * Deducts a request's cost, measured in entries, from the caller's bucket.
   * @throws HubError `rate_limited`
   */
  spend({ id, person }: SessionIdentity, cost: number, nowMs: number): void {
    const retryAfterMs = cost === 0 ? 0 : this.tryConsume(person ?? `token ${id}`, cost, nowMs);
    if (retryAfterMs === 0) return;
    const message = `${person ?? 'This token'} has exceeded the rate limit. Try again in ${retryAfterMs} ms.`;
    throw new HubError('rate_limited', message, { retryAfterMs });
  }

  /**
   * Takes `count` tokens from the bucket if available.
   * @returns 0 on success, or the milliseconds to wait before retrying
   */
  tryConsume(id: string, count: number, nowMs: number): number {
    const { burst, perSecond } = this;
    if (burst === 0) return 0;
    if (this.buckets.size >= MAX_BUCKETS) this.buckets.clear();
    const bucket = this.buckets.get(id) ?? { tokens: burst, refilledAt: nowMs };
    this.buckets.set(id, bucket);
    bucket.tokens = Math.min(burst, bucket.tokens + ((nowMs - bucket.refilledAt) / 1_000) * perSecond);
    bucket.refilledAt = nowMs;
    // A request larger than the capacity is allowed when the bucket is full.
    const requiredTokens = Math.min(count, burst);
    if (bucket.tokens < requiredTokens) {
      return Math.max(1, Math.ceil(((requiredTokens - bucket.tokens) / Math.max(perSecond, 0.001)) * 1_000));
    }
    bucket.tokens -= count;
    return 0;
  }
}
