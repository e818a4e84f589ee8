/** Election timing, including the fast election that starts when the connection to the leader closes. */

export const TICK_MS = 50;
export const HEARTBEAT_MS = 100;
/** The base election timeout. The actual timeout is a random value between one and two times the base. */
export const ELECTION_TIMEOUT_MS = 1_000;
/** The minimum and maximum random delay between losing the connection to the leader and starting an election. */
export const FAST_ELECTION_MIN_MS = 50;
export const FAST_ELECTION_MAX_MS = 150;
/** The number of fast election attempts before the normal election timeout applies. Attempts back off exponentially. */
export const FAST_ELECTION_ATTEMPTS = 4;

/** Starts elections after a random delay, because simultaneous candidates could split the vote. */
export class LeaderlessElection {
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly isLeaderless: () => boolean,
    private readonly campaign: () => void,
    private readonly random = Math.random,
  ) {}

  start(): void {
    this.stop();
    this.scheduleAttempt(0);
  }

  stop(): void {
    clearTimeout(this.timer);
  }

  /** Schedules the next attempt. The delay doubles so that a slow election isn't interrupted repeatedly. */
  private scheduleAttempt(attempt: number): void {
    const delayMs = FAST_ELECTION_MIN_MS + this.random() * (FAST_ELECTION_MAX_MS - FAST_ELECTION_MIN_MS);
    this.timer = setTimeout(
      () => {
        if (!this.isLeaderless()) return;
        this.campaign();
        if (attempt + 1 < FAST_ELECTION_ATTEMPTS) this.scheduleAttempt(attempt + 1);
      },
      delayMs * 2 ** attempt,
    );
  }
}
