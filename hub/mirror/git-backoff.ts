/** Stops all mirrors from calling a Git server for a while, after one of them has reached its rate limit. */

import { HubError, onHubError } from '../../core/base/errors';
import { pluralize } from '../../core/base/units';
import { MAX_BACKOFF_MS, MIN_BACKOFF_MS } from './limits';
import type { Remote } from './messages';

interface Backoff {
  readonly durationMs: number;
  readonly endsAtMs: number;
}

/** Matches the start of `https://github.com/acme/shop.git`, up to the path. */
const URL_ORIGIN = /^\w+:\/\/[^/]+/;

/** Identifies a server and an account on it, because a server limits each account separately. */
const identifyAccount = ({ url, token }: Remote): string => JSON.stringify([URL_ORIGIN.exec(url)?.[0] ?? url, token]);

function createLimitError({ endsAtMs }: Backoff): HubError {
  const minutes = Math.max(1, Math.round((endsAtMs - performance.now()) / 60_000));
  return new HubError('rate_limited', "Git has reached the server's rate limit.", {
    advice: `The hub waits ${pluralize(minutes, 'minute')} before it fetches from that server again.`,
  });
}

export class GitBackoff {
  private readonly backoffs = new Map<string, Backoff>();

  /** @throws HubError `rate_limited` during a backoff, without running `work` */
  async run<T>(remote: Remote, work: () => Promise<T>): Promise<T> {
    const account = identifyAccount(remote);
    const previous = this.backoffs.get(account);
    if (previous !== undefined && performance.now() < previous.endsAtMs) throw createLimitError(previous);
    const backOff = (): never => {
      // Git doesn't report the Retry-After header, so the wait doubles for as long as the limit keeps coming back.
      const isRepeated = previous !== undefined && performance.now() < previous.endsAtMs + 2 * previous.durationMs;
      const durationMs = isRepeated ? Math.min(MAX_BACKOFF_MS, 2 * previous.durationMs) : MIN_BACKOFF_MS;
      const backoff = { durationMs, endsAtMs: performance.now() + durationMs };
      this.backoffs.set(account, backoff);
      throw createLimitError(backoff);
    };
    return work().catch(onHubError(backOff, 'rate_limited'));
  }

  /** Ends all waits, so that an operator's command tries again immediately. */
  reset(): void {
    this.backoffs.clear();
  }
}
