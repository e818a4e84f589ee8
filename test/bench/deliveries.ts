/** Counts deliveries per listener, and wakes callers that are waiting for the slowest listener. */
export class Deliveries {
  private readonly counts: number[];
  private behind: number;
  private currentMinimum = 0;
  private waiting: { readonly count: number; readonly resolve: () => void }[] = [];

  constructor(readonly listeners: number) {
    this.counts = new Array<number>(listeners).fill(0);
    this.behind = listeners;
  }

  /** The number of deliveries to the slowest listener. */
  get minimum(): number {
    return this.currentMinimum;
  }

  /** Records that the listener has received `total` entries. */
  update(listener: number, total: number): void {
    const before = this.counts[listener] ?? 0;
    this.counts[listener] = total;
    if (before > this.currentMinimum || total <= before) return;
    this.behind -= 1;
    if (this.behind > 0) return;
    this.currentMinimum = Math.min(...this.counts);
    this.behind = this.counts.reduce((sum, count) => (count === this.currentMinimum ? sum + 1 : sum), 0);
    const ready = this.waiting.filter(({ count }) => count <= this.currentMinimum);
    this.waiting = this.waiting.filter(({ count }) => count > this.currentMinimum);
    for (const { resolve } of ready) resolve();
  }

  add(listener: number, more: number): void {
    this.update(listener, (this.counts[listener] ?? 0) + more);
  }

  /** Resolves when every listener has received `count` entries. */
  reached(count: number): Promise<void> {
    if (this.currentMinimum >= count) return Promise.resolve();
    return new Promise((resolve) => this.waiting.push({ count, resolve }));
  }
}
