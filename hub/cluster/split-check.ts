/**
 * Detects that both sides of a quorum recovery are running. They have the same hub ID and key, so clients can't tell
 * them apart, and each would accept writes and tokens that the other never sees. Only identities that were proved with
 * the cluster secret count.
 */

import { HubError, getErrorMessage } from '../../core/base/errors';
import { type AlertCause, toAlertCause } from '../monitoring/alerts';
import type { JoinedNode } from './member-directory';
import type { PeerIdentity } from './peers/handshake';

/** A node of the old cluster reconnects twice a second, so after this long it must have stopped. */
const SILENCE_MS = 5_000;

export class SplitCheck {
  /** The address of the node that replaced this node's cluster. */
  private replacedBy: string | undefined;
  /** When each node of a cluster that this one replaced last connected, by address. */
  private readonly oldNodes = new Map<string, number>();

  /** @param saveReplacement stores the replacement, so that it still applies after a restart without the other node */
  constructor(
    private readonly node: JoinedNode,
    private readonly saveReplacement: (address: string) => Promise<void>,
    private readonly warn: (message: string) => void,
  ) {
    this.replacedBy = node.replacedBy;
  }

  /** The reason that this node must neither write nor trust its tokens, if its cluster was replaced. */
  get error(): HubError | undefined {
    if (this.replacedBy === undefined) return undefined;
    const problem = `This cluster was replaced by "ctx hub recover --force" on ${this.replacedBy}, so this node rejects all clients.`;
    const advice = 'Use that node. To reuse this one, stop it, empty its data directory and add it there.';
    return new HubError('no_leader', problem, { advice });
  }

  listAlerts(): readonly AlertCause[] {
    const { error } = this;
    if (error !== undefined) return [toAlertCause('split_cluster', error)];

    const addresses: string[] = [];
    for (const [address, seenAt] of this.oldNodes) if (performance.now() - seenAt < SILENCE_MS) addresses.push(address);
    if (addresses.length === 0) return [];
    const what = `Nodes from before "ctx hub recover --force" are still running: ${addresses.join(', ')}.`;
    return [{ name: 'split_cluster', what }];
  }

  handleStranger({ cluster, address }: PeerIdentity): void {
    if (this.node.formerClusters.includes(cluster)) this.oldNodes.set(address, performance.now());
  }

  handleRecovery(address: string): void {
    if (this.replacedBy !== undefined) return;
    this.replacedBy = address;
    this.saveReplacement(address).catch((error: unknown) =>
      this.warn(
        `Could not record that the cluster was replaced (${getErrorMessage(error)}), so do not restart this node.`,
      ),
    );
  }
}
