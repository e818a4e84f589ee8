/**
 * The leader's replication progress and flow control for one follower. In `probe` mode, the leader sends one append at
 * a time until one is accepted. In `replicate` mode, it pipelines appends. In `snapshot` mode, it sends nothing until
 * the follower acknowledges the snapshot.
 */

export type ProgressMode = 'probe' | 'replicate' | 'snapshot';

export interface WindowLimits {
  readonly maxInflightMessages: number;
  readonly maxInflightBytes: number;
}

export class Progress {
  /**
   * The highest index at which the follower's log is known to match the leader's ("matchIndex", thesis figure 3.1).
   * This index never decreases within a term.
   */
  match = 0;
  mode: ProgressMode = 'probe';
  /** Whether the follower has responded since the last quorum check (thesis §6.2). */
  recentlyActive = false;
  /** The index of the snapshot in flight, or 0. */
  pendingSnapshot = 0;
  /**
   * The last index and size of each unacknowledged append. Both the number of appends and their total size are limited
   * (thesis §10.2.1, pipelining).
   */
  inflight: readonly { readonly lastIndex: number; readonly bytes: number }[] = [];
  /** Whether sending waits for a response: after a probe, or while the in-flight window is full. */
  isFlowPaused = false;
  /** The highest commit index sent to this follower, capped at the last entry sent to it. */
  sentCommit = 0;

  /** @param nextIndex the index of the next entry to send ("nextIndex"); always above `match` */
  constructor(
    public nextIndex: number,
    private readonly limits: WindowLimits,
  ) {}

  get isPaused(): boolean {
    return this.mode === 'snapshot' || this.isFlowPaused;
  }

  /** Whether the in-flight window is full. One message may exceed the byte limit, so oversized entries can be sent. */
  get isFull(): boolean {
    const { maxInflightMessages, maxInflightBytes } = this.limits;
    const bytes = this.inflight.reduce((sum, append) => sum + append.bytes, 0);
    return this.inflight.length >= maxInflightMessages || bytes >= maxInflightBytes;
  }

  /** Switches to probe mode. If a snapshot was sent, probing starts at the entry after the snapshot. */
  becomeProbe(): void {
    this.enter('probe', Math.max(this.match, this.pendingSnapshot) + 1);
    this.regressSentCommit();
  }

  becomeReplicate(): void {
    this.enter('replicate', this.match + 1);
  }

  becomeSnapshot(index: number): void {
    this.enter('snapshot', index + 1);
    this.pendingSnapshot = index;
    this.sentCommit = index;
  }

  private enter(mode: ProgressMode, nextIndex: number): void {
    this.mode = mode;
    this.nextIndex = nextIndex;
    this.isFlowPaused = false;
    this.pendingSnapshot = 0;
    this.inflight = [];
  }

  recordSentEntries(count: number, bytes: number): void {
    if (this.mode === 'probe') {
      if (count > 0) this.isFlowPaused = true;
      return;
    }
    if (count > 0) {
      // Advance `nextIndex` optimistically. If this append is lost, the next append will fail its consistency check
      // (thesis §10.2.1).
      this.nextIndex += count;
      this.inflight = [...this.inflight, { lastIndex: this.nextIndex - 1, bytes }];
    }
    this.isFlowPaused = this.isFull;
  }

  /** Whether sending this commit index would let the follower commit more of the entries that it was sent. */
  canUseCommit(commit: number): boolean {
    return commit > this.sentCommit && this.sentCommit < this.nextIndex - 1;
  }

  private regressSentCommit(): void {
    this.sentCommit = Math.min(this.sentCommit, this.nextIndex - 1);
  }

  /** Records that the follower has all entries up to `index`. Returns whether that is more than was known. */
  acknowledge(index: number): boolean {
    if (index <= this.match) return false;
    this.match = index;
    this.nextIndex = Math.max(this.nextIndex, index + 1);
    // Acknowledgments are cumulative.
    this.inflight = this.inflight.filter(({ lastIndex }) => lastIndex > index);
    this.isFlowPaused = false;
    return true;
  }

  /**
   * Handles a rejection. Rejections can arrive out of order, so `nextIndex` never drops to `match` or below (thesis
   * §3.5).
   */
  reject(rejectedIndex: number, hintIndex: number): boolean {
    if (this.mode === 'replicate') {
      if (rejectedIndex <= this.match) return false;
      this.nextIndex = this.match + 1;
    } else {
      if (this.nextIndex - 1 !== rejectedIndex) return false;
      this.nextIndex = Math.max(Math.min(rejectedIndex, hintIndex + 1), this.match + 1);
      this.isFlowPaused = false;
    }
    this.regressSentCommit();
    return true;
  }
}
