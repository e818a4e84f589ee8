/** Decides whether a cluster node can accept writes, and which alerts it raises. */

import type { HubError } from '../../core/base/errors';
import { BEHIND_MESSAGE, type Freshness } from '../engine/freshness';
import { type AlertCause, toAlertCause } from '../monitoring/alerts';
import type { Store } from '../store/store';
import type { RejectedEntries } from './discarded-entries';
import { ELECTION_TIMEOUT_MS } from './election-timeout';
import type { MemberDirectory } from './member-directory';
import type { PeerMonitor } from './peer-monitor';
import type { IncomingEntryCheck } from './peer-requests';
import { NO_NODE } from './raft/message';
import type { RemovalCheck } from './removal-check';
import type { Replica } from './replica';
import type { SplitCheck } from './split-check';
import type { StateMachine } from './state-machine';

/** How long a node without a leader stays ready. It covers a repeated election, so a failover leaves nodes ready. */
const ELECTION_GRACE_MS = 5 * ELECTION_TIMEOUT_MS;

const REMOVED_ADVICE = 'Stop it, or empty its data directory and add it again.';

interface NodeHealthDeps {
  readonly store: Store;
  readonly directory: MemberDirectory;
  readonly machine: StateMachine;
  readonly replica: Replica;
  readonly rejectedEntries: RejectedEntries;
  readonly incomingCheck: IncomingEntryCheck;
  readonly removalCheck: RemovalCheck;
  readonly splitCheck: SplitCheck;
  readonly peerMonitor: PeerMonitor;
  readonly freshness: Freshness;
}

export class NodeHealth {
  /**
   * The monotonic time at which writes stopped reaching a leader, or undefined while they do. It starts at -Infinity,
   * so that a node isn't ready before it has had its first leader.
   */
  private cutOffSince: number | undefined = -Infinity;
  /** Until this time, a node that was current when it lost its leader stays ready, although it can confirm nothing. */
  private graceEndsAt = -Infinity;

  constructor(private readonly deps: NodeHealthDeps) {}

  /** Call this when the leader, a connection or the write error changes. */
  update(): void {
    const { replica, directory, freshness } = this.deps;
    // A follower may hear from its leader and still be unable to forward writes to it.
    const reachesLeader = replica.role === 'leader' || directory.isOpen(replica.leader);
    const hasLostLeader = !reachesLeader && this.cutOffSince === undefined;
    if (hasLostLeader && freshness.isCurrent) this.graceEndsAt = performance.now() + ELECTION_GRACE_MS;
    this.cutOffSince = reachesLeader ? undefined : (this.cutOffSince ?? performance.now());

    // A node that restarts with a full disk can't catch up, and may have missed revocations, so it must not trust its
    // tokens. Without a leader it keeps trusting them, because it may be the last node that serves reads.
    if (reachesLeader && replica.writeError !== undefined) freshness.distrustStart();
  }

  get mayBeBehind(): boolean {
    return this.cutOffSince !== undefined || !this.deps.freshness.isCurrent;
  }

  findWriteFailure(): string | undefined {
    const { replica, splitCheck, freshness } = this.deps;
    const error = splitCheck.error ?? replica.writeError;
    if (error !== undefined) return error.message;
    const isCutOff = this.cutOffSince !== undefined && performance.now() - this.cutOffSince > ELECTION_GRACE_MS;
    if (isCutOff) return 'This node cannot reach a leader.';
    return freshness.isCurrent || performance.now() <= this.graceEndsAt ? undefined : BEHIND_MESSAGE;
  }

  getTokenTrustError(): HubError | undefined {
    const { replica, splitCheck, freshness } = this.deps;
    const state = replica.leader === NO_NODE ? 'has had no leader' : 'has been behind';
    return splitCheck.error ?? freshness.getTokenTrustError(state);
  }

  listAlerts(): readonly AlertCause[] {
    const { store, replica, rejectedEntries, splitCheck } = this.deps;
    // Replace the store's disk alert. It says that nothing was stored, but the other nodes may have stored the entry.
    const storeAlerts = store.alerts.filter(({ name }) => name !== 'disk_full' || replica.writeError === undefined);
    const alerts = [...storeAlerts, ...splitCheck.listAlerts()];
    if (replica.writeError !== undefined)
      alerts.push({ ...toAlertCause('disk_full', replica.writeError), what: "This node's disk is full." });
    if (rejectedEntries.errorMessage !== undefined)
      alerts.push({ name: 'disk_full', what: rejectedEntries.errorMessage });
    // The other alerts would advise the operator to revive the old cluster.
    if (splitCheck.error !== undefined) return alerts;
    // They would also blame this node for lagging, although it may be the only one that has everything.
    const peerAlerts = this.deps.peerMonitor.alerts;
    if (peerAlerts.some(({ name }) => name === 'histories_differ')) return [...alerts, ...peerAlerts];
    return [...alerts, ...this.listVersionAlerts(), ...this.listPeerAlerts(), ...this.listMembershipAlerts()];
  }

  private listVersionAlerts(): readonly AlertCause[] {
    const { directory, replica, incomingCheck } = this.deps;
    const older: string[] = [];
    const newer: string[] = [];
    for (const { address, commandVersion } of directory.listOtherVersions()) {
      if (commandVersion < directory.commandVersion) older.push(address);
      else newer.push(address);
    }

    const alerts: AlertCause[] = [];
    const describe = (age: string, addresses: readonly string[]): string =>
      `This node doesn't talk to nodes that run ${age} ctx: ${addresses.toSorted().join(', ')}.`;
    if (older.length > 0)
      alerts.push({ name: 'versions', what: describe('an older', older), next: 'Upgrade each of them.' });
    if (newer.length > 0)
      alerts.push({ name: 'versions', what: describe('a newer', newer), next: 'Upgrade this node.' });

    const what = incomingCheck.findError(replica.leader);
    if (what !== undefined) alerts.push({ name: 'versions', what, next: 'Upgrade this node, or check the leader.' });
    return alerts;
  }

  private listPeerAlerts(): readonly AlertCause[] {
    const { replica, peerMonitor, freshness } = this.deps;
    const trustError = this.getTokenTrustError();
    if (replica.leader !== NO_NODE) {
      if (!freshness.isStalled) return peerMonitor.alerts;
      const what = trustError?.problem ?? `${BEHIND_MESSAGE} Clients use other nodes, or are warned.`;
      // If a full disk is the cause, report the lag as part of that alert, instead of as a second one.
      const alert: AlertCause =
        replica.writeError === undefined
          ? { name: 'node_lagging', what, next: "Check this node's disk and network." }
          : { ...toAlertCause('disk_full', replica.writeError), what };
      return [...peerMonitor.alerts, alert];
    }

    // Replace the usual advice for an unreachable node, which is to remove it. That needs a leader.
    const { what, next, unreachableNext = next } = this.explainMissingLeader();
    const alerts: AlertCause[] = [{ name: 'no_leader', what, next }];
    if (trustError !== undefined) alerts.push({ name: 'no_leader', what: trustError.problem, next });
    for (const alert of peerMonitor.alerts)
      if (alert.name === 'node_unreachable') alerts.push({ ...alert, next: unreachableNext });
    return alerts;
  }

  /** Explains why there is no leader. It suggests a recovery only without a majority, which a recovery would split. */
  private explainMissingLeader(): { what: string; next?: string; unreachableNext?: string } {
    const { directory, machine, peerMonitor, removalCheck } = this.deps;
    if (removalCheck.isRemoved)
      return { what: 'There is no leader for this node, because it is no longer a member.', next: REMOVED_ADVICE };

    // The other nodes may still be storing entries, so a recovery would lose those.
    if (directory.listOtherVersions().length > 0) {
      return {
        what: 'This node has no leader. It rejects writes until a majority of the nodes runs its version.',
        next: 'Finish the upgrade.',
        unreachableNext: 'Start it with the new version.',
      };
    }

    const { node, address } = directory.identity;
    const infos = peerMonitor.latestInfos;
    const { voters } = machine.clusterState.configuration;
    const unreachableNote = directory.describeUnreachable('. Currently ');
    if (infos.filter((info) => voters.includes(info.node)).length <= voters.length / 2) {
      return {
        what: `There is no leader. Writes are rejected until a majority of the nodes is connected${unreachableNote}.`,
        unreachableNext: 'If a majority of the nodes is lost for good, see: ctx hub recover --help',
      };
    }

    // Look for another node that still has a leader.
    const witness = infos.find((info) => info.node !== node && info.leader !== NO_NODE && info.leader !== node);
    const leader = directory.listMembers().find(({ id }) => id === witness?.leader);
    if (leader === undefined) {
      return {
        what: `There is no leader, although this node reaches a majority of the nodes${unreachableNote}.`,
        next: "If an election doesn't finish within seconds, check the nodes' disks and the network between them.",
      };
    }
    return {
      what: `This node has no leader, because its link to node ${leader.id} (${leader.address}) is broken. That node still leads the cluster.`,
      next: `Check the network between ${address} and ${leader.address}, in both directions.`,
    };
  }

  private listMembershipAlerts(): readonly AlertCause[] {
    const { directory, machine, removalCheck } = this.deps;
    const { configuration, index } = machine.clusterState;
    const name = 'membership';
    if (index === 0) return [{ name, what: "This node has just joined and is waiting for the cluster's data." }];
    if (removalCheck.isRemoved)
      return [{ name, what: 'This node was removed from the cluster.', next: REMOVED_ADVICE }];
    const isVoter = configuration.voters.includes(directory.identity.node);
    return isVoter ? [] : [{ name, what: 'This node is catching up and cannot vote yet.' }];
  }
}
