/** A virtual-time event queue. Events run in time order, with ties broken by insertion order. */

interface Event {
  readonly at: number;
  readonly order: number;
  readonly run: () => void;
}

const before = (a: Event, b: Event): boolean => a.at < b.at || (a.at === b.at && a.order < b.order);

export class EventQueue {
  now = 0;
  private order = 0;
  private readonly heap: Event[] = [];

  after(ms: number, run: () => void): void {
    this.heap.push({ at: this.now + ms, order: ++this.order, run });
    this.rise(this.heap.length - 1);
  }

  /**
   * Runs the next event.
   * @returns whether there was one
   */
  step(): boolean {
    const next = this.heap[0];
    if (next === undefined) return false;
    this.take();
    this.now = next.at;
    next.run();
    return true;
  }

  runUntil(end: number): void {
    while ((this.heap[0]?.at ?? Infinity) <= end) this.step();
    this.now = end;
  }

  private rise(from: number): void {
    let at = from;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (!this.swapIfBefore(at, parent)) return;
      at = parent;
    }
  }

  private swapIfBefore(lower: number, upper: number): boolean {
    const a = this.heap[lower];
    const b = this.heap[upper];
    if (a === undefined || b === undefined || !before(a, b)) return false;
    this.heap[lower] = b;
    this.heap[upper] = a;
    return true;
  }

  private take(): void {
    const last = this.heap.pop();
    if (last === undefined || this.heap.length === 0) return;
    this.heap[0] = last;
    let at = 0;
    for (;;) {
      const left = 2 * at + 1;
      const right = left + 1;
      const a = this.heap[left];
      const b = this.heap[right];
      const child = a !== undefined && b !== undefined && before(b, a) ? right : left;
      if (!this.swapIfBefore(child, at)) return;
      at = child;
    }
  }
}
