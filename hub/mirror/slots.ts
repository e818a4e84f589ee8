/** Limits how many jobs run concurrently. The others wait in order. */
export class Slots {
  private readonly waiting: (() => void)[] = [];

  /** @param maxHoldMs after this long, a job continues without its slot, so that it can't hold up the others */
  constructor(
    private freeCount: number,
    private readonly maxHoldMs?: number,
  ) {}

  async run<T>(job: () => Promise<T>): Promise<T> {
    if (this.freeCount > 0) this.freeCount--;
    else await new Promise<void>((resolve) => this.waiting.push(resolve));
    let isHeld = true;
    const release = (): void => {
      if (!isHeld) return;
      isHeld = false;
      const next = this.waiting.shift();
      if (next === undefined) this.freeCount++;
      else next();
    };
    const timer = this.maxHoldMs === undefined ? undefined : setTimeout(release, this.maxHoldMs);
    try {
      return await job();
    } finally {
      clearTimeout(timer);
      release();
    }
  }
}
