/** Keeps a part of a page that is too slow to look up for every redraw, such as the files that cite a record. */

import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';

export class SlowLookup<T> {
  /** The result is out of date while `changeCount` is ahead of `seenCount`, which is its value at the last lookup. */
  private changeCount = 1;
  private seenCount = 0;
  private isRunning = false;
  private result: T | undefined;

  /**
   * @param waitMs how long a page waits, so that it usually appears in one piece
   * @param redraw is called when a lookup has a new result, or is already out of date
   */
  constructor(
    private readonly waitMs: number,
    private readonly redraw: () => void,
  ) {}

  /** Makes the next draw look again. */
  invalidate(): void {
    this.changeCount++;
  }

  /**
   * @param lookUp must not reject
   * @returns the last result, if the lookup takes longer than a page should wait
   */
  async get(lookUp: () => Promise<T>): Promise<T | undefined> {
    if (this.isStale() && !this.isRunning) await Promise.race([this.run(lookUp), delay(this.waitMs)]);
    return this.result;
  }

  private isStale(): boolean {
    return this.seenCount < this.changeCount;
  }

  private async run(lookUp: () => Promise<T>): Promise<void> {
    this.seenCount = this.changeCount;
    this.isRunning = true;
    const lastResult = this.result;
    this.result = await lookUp();
    this.isRunning = false;
    if (this.isStale() || !isDeepStrictEqual(this.result, lastResult)) this.redraw();
  }
}
