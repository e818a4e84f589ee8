/**
 * Decides whether a node is current: whether it has applied what was committed a moment ago. Hearing from a leader or a
 * database doesn't prove that, because the node may be unable to write, or far behind.
 *
 * An engine regularly takes a {@link Moment}, then asks what is committed, and confirms the moment once it has all of
 * that. The cause of a missing confirmation doesn't matter.
 */

import { formatDuration } from '../../core/base/duration';
import { HubError } from '../../core/base/errors';

/**
 * How far a node may fall behind before it is considered stalled. The limit is generous, because a busy node is always
 * a little behind. Also, no node can confirm anything during an election, which lasts almost this long if the first
 * vote is split and has to be repeated.
 */
const MAX_LAG_MS = 5_000;
/** The most that the time between two ticks adds to the lag. */
const MAX_TICK_MS = 1_000;
/**
 * How long a revocation waits for the other nodes to apply it. After that, the response lists the nodes that haven't
 * confirmed it. This must be less than the 5 seconds that a client waits for the response.
 */
export const CONFIRM_TIMEOUT_MS = 2_000;

/** A point in time, on two clocks. */
export interface Moment {
  readonly monotonicMs: number;
  /**
   * How long the process has been running, without the time for which it was suspended. If that time were included, a
   * node on an overloaded machine would send its clients away before it had a chance to catch up.
   */
  readonly runningMs: number;
}

export class Freshness {
  private lastTick: Moment;
  /** The running time of the newest moment whose commits are all applied. */
  private appliedAtMs: number | undefined;
  /** The monotonic time up to which this node knows that it has missed no change to access. */
  private trustedAtMs: number;
  /** While this is false, {@link trustedAtMs} is from before the start, or only assumed. */
  private hasConfirmedAccess = false;

  constructor(
    private readonly maxAuthAgeMs: number,
    private readonly monotonicNow: () => number,
  ) {
    this.lastTick = { monotonicMs: monotonicNow(), runningMs: 0 };
    this.trustedAtMs = this.lastTick.monotonicMs;
  }

  /** How long ago this node last knew that it had missed no change to access. */
  get authAgeMs(): number {
    return this.monotonicNow() - this.trustedAtMs;
  }

  /** Continues with the {@link authAgeMs} from before a restart. Call this before any confirmation. */
  resume(authAgeMs: number): void {
    this.trustedAtMs = this.monotonicNow() - authAgeMs;
  }

  /** Call this at least once a second, and before asking what is committed. */
  tick(): Moment {
    const monotonicMs = this.monotonicNow();
    const elapsedMs = Math.min(monotonicMs - this.lastTick.monotonicMs, MAX_TICK_MS);
    this.lastTick = { monotonicMs, runningMs: this.lastTick.runningMs + elapsedMs };
    return this.lastTick;
  }

  /** Records that everything that was committed at that moment is applied. */
  confirmApplied(moment: Moment): void {
    this.appliedAtMs = Math.max(this.appliedAtMs ?? 0, moment.runningMs);
    this.confirmAccess(moment);
  }

  /**
   * Records that the node knows every change to access, and every withholding of text, that was committed at that moment.
   * Other changes may still be waiting to be applied.
   */
  confirmAccess({ monotonicMs }: Moment): void {
    this.trustedAtMs = Math.max(this.trustedAtMs, monotonicMs);
    this.hasConfirmedAccess = true;
  }

  /**
   * Call this when the node can't catch up. If it has confirmed nothing since it started, nothing says how old its data
   * is, so it stops trusting tokens at once.
   */
  distrustStart(): void {
    if (!this.hasConfirmedAccess) this.trustedAtMs = -Infinity;
  }

  /** A node that has just started may have missed anything, so it isn't current until its first confirmation. */
  get isCurrent(): boolean {
    return this.appliedAtMs !== undefined && !this.isStalled;
  }

  /** Whether the node has had time to become current, and isn't. */
  get isStalled(): boolean {
    return this.lastTick.runningMs - (this.appliedAtMs ?? 0) > MAX_LAG_MS;
  }

  /**
   * Returns an error if the node has been behind for so long that it may have missed a token's revocation.
   *
   * @param state what is wrong with the node, such as "has had no leader"
   */
  getTokenTrustError(state: string): HubError | undefined {
    if (this.authAgeMs <= Math.max(this.maxAuthAgeMs, MAX_LAG_MS)) return undefined;
    const cause =
      this.trustedAtMs === -Infinity
        ? 'has been behind since it started'
        : `${state} for more than ${formatDuration(this.maxAuthAgeMs)} (--max-auth-age)`;
    return new HubError(
      'no_leader',
      `This node ${cause}. It may have missed token revocations, so it is rejecting all clients. Use another node.`,
    );
  }
}

export const BEHIND_MESSAGE = 'This node has fallen behind: it has not applied the newest changes.';
