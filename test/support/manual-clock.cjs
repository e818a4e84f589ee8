// A monotonic clock that a test can stop and advance, so that it never waits for a long timeout or interval. Timers
// shorter than a second keep running in real time, because polling and file locks depend on them.
const SHORTEST_MANUAL_MS = 1_000;

exports.ManualClock = class ManualClock {
  #real = { setTimeout, setInterval, clearTimeout, clearInterval };
  #realNow = performance.now.bind(performance);
  /** Maps each long timer to its callback and due time. */
  #timers = new Map();
  #offset = 0;
  #stoppedAt;

  /** Replaces the global timer functions and `performance.now`. The clock keeps running until it is stopped. */
  constructor() {
    const clear = (timer) => {
      this.#timers.delete(timer);
      this.#real.clearTimeout(timer);
    };
    Object.assign(globalThis, {
      setTimeout: this.#wrap(setTimeout, false),
      setInterval: this.#wrap(setInterval, true),
      clearTimeout: clear,
      clearInterval: clear,
    });
    performance.now = () => this.#stoppedAt ?? this.#realNow() + this.#offset;
  }

  #wrap(create, repeats) {
    return (callback, ms, ...args) => {
      if (!(ms >= SHORTEST_MANUAL_MS)) return create(callback, ms, ...args);
      const run = () => {
        if (repeats) this.#timers.set(timer, { run, due: performance.now() + ms });
        else clearTimeout(timer);
        callback(...args);
      };
      const timer = create(() => (this.#stoppedAt === undefined ? run() : timer.refresh()), ms);
      this.#timers.set(timer, { run, due: performance.now() + ms });
      return timer;
    };
  }

  stop() {
    this.#stoppedAt = performance.now();
  }

  /** Stops the clock, moves it forward and runs the timers that come due, in order. */
  async advance(ms) {
    this.stop();
    const end = this.#stoppedAt + ms;
    for (;;) {
      const [next] = [...this.#timers.values()].sort((a, b) => a.due - b.due);
      if (next === undefined || next.due > end) break;
      this.#stoppedAt = Math.max(this.#stoppedAt, next.due);
      next.run();
      await new Promise(setImmediate);
    }
    this.#stoppedAt = end;
  }

  /** Moves the clock forward in one step, as after a suspend, so that no new timeout expires in between. */
  jump(ms) {
    this.stop();
    this.#stoppedAt += ms;
    this.resume();
    for (const { run } of [...this.#timers.values()].filter(({ due }) => due <= performance.now())) run();
  }

  resume() {
    this.#offset = performance.now() - this.#realNow();
    this.#stoppedAt = undefined;
  }

  uninstall() {
    this.resume();
    Object.assign(globalThis, this.#real);
    delete performance.now;
  }
};
