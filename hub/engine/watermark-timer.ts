/** Decides when an engine advances its watermark, which marks the part of the log that recovery must not truncate. */

/** How long the engine must be idle after a batch before it writes the watermark. */
const WATERMARK_IDLE_MS = 1_000;
/** The maximum delay between writing a batch and advancing the watermark past it. */
const WATERMARK_MAX_AGE_MS = 30_000;
/** A timer that was set this recently is kept, because replacing it for each small batch slows down publishing. */
const TIMER_TOLERANCE_MS = 100;

/**
 * Runs a function after a delay, without keeping the process alive.
 * @returns a function that cancels the timer
 */
const runAfterDelay = (run: () => void, delayMs: number): (() => void) => {
  const timer = setTimeout(run, delayMs).unref();
  return () => clearTimeout(timer);
};
export type Scheduler = typeof runAfterDelay;

export class WatermarkTimer {
  private cancelTimer: () => void = () => undefined;
  private firstRestartAt: number | undefined;
  private lastRestartAt = 0;
  private isClosed = false;

  constructor(
    private readonly onDue: () => void,
    private readonly schedule = runAfterDelay,
  ) {}

  /** Postpones the watermark until the engine is idle, but not past the maximum age. Call this for each batch. */
  restart(): void {
    if (this.isClosed) return;
    const now = performance.now();
    if (this.firstRestartAt !== undefined && now - this.lastRestartAt < TIMER_TOLERANCE_MS) return;
    this.firstRestartAt ??= now;
    this.lastRestartAt = now;
    this.cancelTimer();
    const untilMaxAgeMs = Math.max(0, this.firstRestartAt + WATERMARK_MAX_AGE_MS - now);
    const delayMs = Math.min(WATERMARK_IDLE_MS, untilMaxAgeMs);
    this.cancelTimer = this.schedule(() => {
      this.firstRestartAt = undefined;
      this.onDue();
    }, delayMs);
  }

  close(): void {
    this.isClosed = true;
    this.cancelTimer();
  }
}
