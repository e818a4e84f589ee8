/** Runs jobs one after another: those of each person, so that nobody's questions hold up those of others. */
import { HubError } from '../../core/base/errors';
import { SerialQueue } from '../../core/base/serial-queue';

const RETRY_MS = 1_000;

export class PerUserQueue {
  private readonly queues = new Map<string, SerialQueue>();

  /** @param limit how many may wait for one person; more are refused */
  constructor(private readonly limit = Infinity) {}

  async run<T>(person: string, job: () => Promise<T>): Promise<T> {
    const queue = this.queues.get(person) ?? new SerialQueue();
    if (queue.size >= this.limit) {
      throw new HubError('rate_limited', `${person} asks for too much at once.`, { retryAfterMs: RETRY_MS });
    }
    this.queues.set(person, queue);
    try {
      return await queue.run(job);
    } finally {
      if (queue.size === 0) this.queues.delete(person);
    }
  }
}
