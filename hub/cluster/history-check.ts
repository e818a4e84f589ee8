/**
 * Detects that nodes have committed different changes. Raft rules that out, unless a majority forgets what it had
 * acknowledged, as it does when its disks are reverted to snapshots. The intact node then looks like the one that lags.
 */

import { onHubError } from '../../core/base/errors';
import { sha256Hex } from '../../core/machine/files/sha256';
import type { AlertCause } from '../monitoring/alerts';
import type { ClientTable } from '../state/client-table';
import type { Store } from '../store/store';
import type { MemberInfo } from './member-status';
import { NO_NODE } from './raft/message';
import type { Replica } from './replica';

const accessDigests = new WeakMap<ClientTable, string>();

/** Returns a digest of who has access. It uses only fields that every version of ctx stores in the same way. */
export function digestAccess(table: ClientTable): string {
  let digest = accessDigests.get(table);
  if (digest === undefined) {
    const clients = table.records.map(({ id, revoked_at = '' }) => `${id} ${revoked_at}`);
    const users = table.people.map(({ name, removed_at = '' }) => `${name} ${removed_at}`);
    digest = sha256Hex([...clients, ...users].sort().join('\n'));
    accessDigests.set(table, digest);
  }
  return digest;
}

/** Whether a node's state is exactly that at its applied index. While it applies or replays entries, it may be ahead. */
const isSettled = ({ applied, last, leader }: MemberInfo): boolean => last.index === applied && leader !== NO_NODE;

export class HistoryCheck {
  /** The nodes whose history contradicts this one's. Only the node that is further ahead can tell. */
  differingNodes: readonly number[] = [];

  constructor(
    private readonly replica: Pick<Replica, 'termAt'>,
    private readonly store: Pick<Store, 'digestAt'>,
  ) {}

  /** @param local this node's state from before it asked for `infos` */
  async update(local: MemberInfo, infos: readonly MemberInfo[]): Promise<void> {
    const nodes: number[] = [];
    for (const peer of infos) if (peer.node !== local.node && (await this.differs(local, peer))) nodes.push(peer.node);
    this.differingNodes = nodes;
  }

  private async differs(local: MemberInfo, peer: MemberInfo): Promise<boolean> {
    if (peer.applied === 0) return false;

    // A leader has every entry that was committed in its term or before.
    const isLaterLeader = peer.role === 'leader' && peer.term >= local.history.term;
    if (isLaterLeader && peer.last.index < local.applied) return true;

    if (peer.applied <= local.applied) {
      const term = this.replica.termAt(peer.applied);
      // The term of a compacted entry is unknown, but terms never decrease along a log.
      if (term === undefined ? peer.history.term > local.history.term : peer.history.term !== term) return true;
    }

    // Both sides may have reached the same term, so compare the content too.
    const isSamePosition = peer.applied === local.applied && isSettled(local) && isSettled(peer);
    if (isSamePosition && peer.history.access !== local.history.access) return true;
    if (peer.sequence > local.sequence) return false;
    // An unreadable line has its own alert.
    const digest = await this.store.digestAt(peer.sequence).catch(onHubError(() => undefined));
    return digest !== undefined && digest !== peer.history.digest;
  }
}

/** Lists the nodes whose history differs from this node's, whichever side has noticed. */
export function listDifferingNodes(node: MemberInfo, infos: readonly MemberInfo[]): readonly MemberInfo[] {
  const hasNoticed = (a: MemberInfo, b: MemberInfo): boolean => a.history.differs_from.includes(b.node);
  return infos.filter((other) => hasNoticed(node, other) || hasNoticed(other, node));
}

export function findHistoryAlert(infos: readonly MemberInfo[]): AlertCause | undefined {
  const describe = ({ node, address }: MemberInfo): string => `node ${node} (${address})`;
  const conflicts = infos.map((node) => ({ node, others: listDifferingNodes(node, infos) }));
  const [widest] = conflicts.sort((a, b) => b.others.length - a.others.length);
  if (widest === undefined || widest.others.length === 0) return undefined;
  return {
    name: 'histories_differ',
    what:
      `The history of ${describe(widest.node)} differs from that of ${widest.others.map(describe).join(' and ')}. ` +
      'Nodes that were restored from older disks or snapshots have lost acknowledged changes, which may include removals of users.',
  };
}
