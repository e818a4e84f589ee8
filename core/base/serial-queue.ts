/** Runs asynchronous jobs one at a time, in the order they were added. A failed job doesn't block the ones after it. */
export class SerialQueue {
  private tail: Promise<void> = Promise.resolve();
  private pendingCount = 0;
  private readonly markFinished = (): void => {
    this.pendingCount--;
  };

  /** The number of jobs that are running or waiting. */
  get size(): number {
    return this.pendingCount;
  }

  /** Queues a job and returns a promise for its result. */
  async run<T>(job: () => Promise<T>): Promise<T> {
    this.pendingCount++;
    const result = this.tail.then(job);
    this.tail = result.then(this.markFinished, this.markFinished);
    return await result;
  }

  /**
   * Resolves when the jobs added so far have finished, whether or not they succeeded. Returns the same promise until
   * another job is added.
   */
  settled(): Promise<void> {
    return this.tail;
  }
}
