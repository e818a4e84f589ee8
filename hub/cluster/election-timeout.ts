/** Election timing, including the fast election that starts when the connection to the leader closes. */

export const TICK_MS = 50;
export const HEARTBEAT_MS = 100;
/** The base election timeout. The actual timeout is randomized between this value and twice this value. */
export const ELECTION_TIMEOUT_MS = 1_000;
/** The bounds of the random delay before an election when the leader's connection closes. */
export const CLOSED_LEADER_MIN_MS = 50;
export const CLOSED_LEADER_MAX_MS = 150;
/** The number of fast election attempts, with exponential backoff, before the normal election timeout applies. */
export const CLOSED_LEADER_TRIES = 4;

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
    this.wait(0);
  }

  stop(): void {
    clearTimeout(this.timer);
  }

  /** Schedules the next attempt. The delay doubles so that a slow election isn't interrupted repeatedly. */
  private wait(tries: number): void {
    const delayMs = CLOSED_LEADER_MIN_MS + this.random() * (CLOSED_LEADER_MAX_MS - CLOSED_LEADER_MIN_MS);
    this.timer = setTimeout(
      () => {
        if (!this.isLeaderless()) return;
        this.campaign();
        if (tries + 1 < CLOSED_LEADER_TRIES) this.wait(tries + 1);
      },
      delayMs * 2 ** tries,
    );
  }
}
