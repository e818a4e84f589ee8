/**
 * Finds out whether this node was removed from the cluster. The leader stops sending to a node as soon as it applies
 * the removal, so a node that is slow or offline at that moment never finds the removal in its own log.
 */

import { onHubError } from '../../core/base/errors';
import type { MemberDirectory } from './member-directory';
import { parseNodeInfo } from './member-status';
import { NO_NODE } from './raft/message';
import type { StateMachine } from './state-machine';

const CHECK_INTERVAL_MS = 1_000;

export class RemovalCheck {
  private isConfirmedByPeer = false;
  private readonly timer: NodeJS.Timeout;

  constructor(
    private readonly directory: MemberDirectory,
    private readonly machine: Pick<StateMachine, 'clusterState'>,
    crash: (error: unknown) => void,
  ) {
    this.timer = setInterval(() => void this.checkPeers().catch(crash), CHECK_INTERVAL_MS).unref();
  }

  get isRemoved(): boolean {
    const { index, members } = this.machine.clusterState;
    return this.isConfirmedByPeer || (index > 0 && !members.some(({ id }) => id === this.directory.identity.node));
  }

  close(): void {
    clearInterval(this.timer);
  }

  private async checkPeers(): Promise<void> {
    // A node that hears from a leader is still a member, and a node without any data has yet to join.
    if (this.directory.leader !== NO_NODE || this.machine.clusterState.index === 0 || this.isRemoved) return;
    await Promise.all(
      this.directory.listOtherMembers().map(({ id }) => this.checkPeer(id).catch(onHubError(() => undefined))),
    );
  }

  private async checkPeer(peer: number): Promise<void> {
    const info = parseNodeInfo((await this.directory.request(peer, 'info', {}, [], CHECK_INTERVAL_MS)).head);
    // A peer that is behind this node may not know yet that this node was added.
    if (info.state !== 'member' || info.applied <= this.machine.clusterState.index) return;
    if (!info.members.some(({ id }) => id === this.directory.identity.node)) this.isConfirmedByPeer = true;
  }
}
