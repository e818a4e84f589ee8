/** Runs jobs serially per user, so that one user's requests can't delay another's. */

import { HubError } from '../../../core/base/errors';
import { SerialQueue } from '../../../core/base/serial-queue';

const RETRY_MS = 1_000;

export class PerUserQueue {
  private readonly queues = new Map<string, SerialQueue>();

  /** @param limit the maximum number of queued jobs per user; further jobs are rejected */
  constructor(private readonly limit = Infinity) {}

  async run<T>(person: string, job: () => Promise<T>): Promise<T> {
    const queue = this.queues.get(person) ?? new SerialQueue();
    if (queue.size >= this.limit) {
      throw new HubError('rate_limited', `Too many concurrent requests from ${person}.`, { retryAfterMs: RETRY_MS });
    }
    this.queues.set(person, queue);
    try {
      return await queue.run(job);
    } finally {
      if (queue.size === 0) this.queues.delete(person);
    }
  }
}
