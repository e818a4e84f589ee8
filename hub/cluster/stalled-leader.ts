/** Makes a leader that can't apply entries transfer leadership to a node that can. Until then, no write succeeds. */

import type { Freshness } from '../engine/freshness';
import type { ClusterAdmin } from './cluster-admin';
import type { PeerMonitor } from './peer-monitor';
import type { Replica } from './replica';

export class StalledLeaderCheck {
  private isRunning = false;

  constructor(
    private readonly replica: Pick<Replica, 'role' | 'writeError' | 'status'>,
    private readonly freshness: Pick<Freshness, 'isStalled'>,
    private readonly peerMonitor: Pick<PeerMonitor, 'requestOtherInfos'>,
    private readonly admin: Pick<ClusterAdmin, 'handOver'>,
    private readonly crash: (error: unknown) => void,
  ) {}

  run(): void {
    if (this.isRunning || !this.isStuck()) return;
    this.isRunning = true;
    this.handOver()
      .catch(this.crash)
      .finally(() => (this.isRunning = false));
  }

  /** Whether this node leads but can't apply entries. A newly elected leader may be stalled with nothing to apply. */
  private isStuck(): boolean {
    const { replica, freshness } = this;
    if (replica.role !== 'leader') return false;
    const { applied, commit } = replica.status();
    return replica.writeError !== undefined || (freshness.isStalled && applied < commit);
  }

  /**
   * Hands over only to a node that is up to date and can write. One with a full disk couldn't store its own vote, and
   * the cluster would be left without a leader.
   */
  private async handOver(): Promise<void> {
    const { commit } = this.replica.status();
    const infos = await this.peerMonitor.requestOtherInfos();
    const successors = infos.filter(({ applied, write_fault }) => applied >= commit && write_fault === undefined);
    if (successors.length > 0 && this.isStuck()) await this.admin.handOver(successors.map(({ node }) => node));
  }
}
