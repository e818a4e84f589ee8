/** Limits how many jobs run concurrently. The others wait in order. */
export class Slots {
  private readonly waiting: (() => void)[] = [];

  /** @param maxSlotMs after this long, a job continues without its slot, so that it can't block the others */
  constructor(
    private freeCount: number,
    private readonly maxSlotMs?: number,
  ) {}

  async run<T>(job: () => Promise<T>): Promise<T> {
    if (this.freeCount > 0) this.freeCount--;
    else await new Promise<void>((resolve) => this.waiting.push(resolve));
    let hasSlot = true;
    const release = (): void => {
      if (!hasSlot) return;
      hasSlot = false;
      const next = this.waiting.shift();
      if (next === undefined) this.freeCount++;
      else next();
    };
    const timer = this.maxSlotMs === undefined ? undefined : setTimeout(release, this.maxSlotMs);
    try {
      return await job();
    } finally {
      clearTimeout(timer);
      release();
    }
  }
}
