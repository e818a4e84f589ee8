/** Decides whether a cluster node can accept writes and trust its tokens, and which alerts it raises. */

import { HubError } from '../../core/base/errors';
import { formatDuration } from '../config/cluster-config';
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

/** Long enough for an election with one split vote, so that a failover doesn't make every node unready. */
const ELECTION_GRACE_MS = 5 * ELECTION_TIMEOUT_MS;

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
}

export class NodeHealth {
  /** The monotonic time at which writes stopped reaching a leader. A node gets no grace before its first leader. */
  private cutOffSince: number | undefined = -Infinity;

  constructor(
    private readonly deps: NodeHealthDeps,
    private readonly maxAuthAgeMs: number,
  ) {}

  /** Call this when the leader or a connection changes. */
  update(): void {
    const { replica, directory } = this.deps;
    // A follower may hear from its leader and still be unable to forward writes to it.
    const reachesLeader = replica.role === 'leader' || directory.isOpen(replica.leader);
    this.cutOffSince = reachesLeader ? undefined : (this.cutOffSince ?? performance.now());
  }

  get isLeaderless(): boolean {
    return this.cutOffSince !== undefined;
  }

  findWriteFailure(): string | undefined {
    const { replica, splitCheck } = this.deps;
    const error = splitCheck.error ?? replica.writeError;
    if (error !== undefined) return error.message;
    const isCutOff = this.cutOffSince !== undefined && performance.now() - this.cutOffSince > ELECTION_GRACE_MS;
    return isCutOff ? 'This node cannot reach a leader.' : undefined;
  }

  getTokenTrustError(): HubError | undefined {
    const { replica, splitCheck } = this.deps;
    if (splitCheck.error !== undefined) return splitCheck.error;
    if (replica.leaderlessMs <= this.maxAuthAgeMs) return undefined;
    return new HubError(
      'no_leader',
      `This node has had no leader for more than ${formatDuration(this.maxAuthAgeMs)} (--max-auth-age). It may have missed token ` +
        'revocations, so it is rejecting all clients. Use another node.',
    );
  }

  listAlerts(): readonly AlertCause[] {
    const { store, replica, rejectedEntries, splitCheck } = this.deps;
    const alerts = [...store.alerts, ...splitCheck.listAlerts()];
    if (replica.writeError !== undefined) alerts.push(toAlertCause('disk_full', replica.writeError));
    if (rejectedEntries.errorMessage !== undefined)
      alerts.push({ name: 'disk_full', what: rejectedEntries.errorMessage });
    // The other alerts would advise the operator to revive the old cluster.
    if (splitCheck.error !== undefined) return alerts;
    return [...alerts, ...this.listVersionAlerts(), ...this.listPeerAlerts(), ...this.listMembershipAlerts()];
  }

  private listVersionAlerts(): readonly AlertCause[] {
    const { directory, replica, incomingCheck } = this.deps;
    const alerts = directory.listVersionProblems().map((problem): AlertCause => ({
      name: 'versions',
      what: `The node at ${problem}.`,
      next: 'Upgrade or remove it.',
    }));
    const what = incomingCheck.findError(replica.leader);
    return what === undefined
      ? alerts
      : [{ name: 'versions', what, next: 'Upgrade this node, or check the leader.' }, ...alerts];
  }

  private listPeerAlerts(): readonly AlertCause[] {
    const { directory, replica, peerMonitor } = this.deps;
    if (replica.leader !== NO_NODE) return peerMonitor.alerts;
    const unreachableNote = directory.describeUnreachable('. Currently ');
    const what = `There is no leader. Writes are rejected until a majority of the nodes is connected${unreachableNote}.`;
    const trustError = this.getTokenTrustError();
    // The usual advice is to remove a lost node, which needs a leader.
    const next = 'If a majority of the nodes is lost for good, see: ctx hub recover --help';
    return [
      { name: 'no_leader', what },
      ...(trustError === undefined ? [] : [toAlertCause('no_leader', trustError)]),
      ...peerMonitor.alerts.filter(({ name }) => name === 'node_unreachable').map((alert) => ({ ...alert, next })),
    ];
  }

  private listMembershipAlerts(): readonly AlertCause[] {
    const { directory, machine, removalCheck } = this.deps;
    const { configuration, index } = machine.clusterState;
    const name = 'membership';
    if (index === 0) return [{ name, what: "This node has just joined and is waiting for the cluster's data." }];
    if (removalCheck.isRemoved) {
      const next = 'Stop it, or empty its data directory and add it again.';
      return [{ name, what: 'This node was removed from the cluster.', next }];
    }
    const isVoter = configuration.voters.includes(directory.identity.node);
    return isVoter ? [] : [{ name, what: 'This node is catching up and cannot vote yet.' }];
  }
}
