/**
 * Handles operator requests for membership changes and leadership transfers (thesis chapter 4). Any node can accept
 * these requests.
 */

import { setTimeout as delay } from 'node:timers/promises';
import * as z from 'zod';
import { HubError, onHubError } from '../../core/base/errors';
import { MAX_NODES } from '../config/cluster-config';
import { ELECTION_TIMEOUT_MS } from './election-timeout';
import type { MemberDirectory } from './member-directory';
import { type Member, type NodeInfo, parseNodeInfo } from './member-status';
import { PeerLink } from './peers/peer-link';
import type { ConfigurationChange } from './raft/configuration';
import { NO_NODE } from './raft/message';
import type { Replica } from './replica';
import type { StateMachine } from './state-machine';

/** The timeout for a membership or leadership change, including retries. */
const CHANGE_TIMEOUT_MS = 10_000;
/** A request fails if the cluster has no leader for this long. A normal election takes less time. */
const NO_LEADER_TIMEOUT_MS = 4_000;
const TRANSFER_TIMEOUT_MS = 3_000;
const INFO_TIMEOUT_MS = 1_000;
const POLL_MS = 20;
const PROMOTE_CHECK_MS = 100;
/** A learner is promoted to voter once it lags by at most this many entries. */
const MAX_PROMOTION_LAG = 16;

export const adminRequestSchema = z.discriminatedUnion('action', [
  z.object({ action: z.literal('add'), address: z.string() }),
  z.object({ action: z.literal('remove'), peer: z.string() }),
  z.object({ action: z.literal('stepdown') }),
]);
export type AdminRequest = Readonly<z.infer<typeof adminRequestSchema>>;

const RECOVER_HINT =
  'If a majority of the nodes is permanently lost, stop the remaining nodes and run: ctx hub recover --force';

const STATUS_HINT = 'To see why, run: ctx hub status';

const createInvalidError = (message: string): HubError => new HubError('invalid', message);

export class ClusterAdmin {
  private readonly promotionTimer = setInterval(() => this.promoteLearner(), PROMOTE_CHECK_MS);
  private pendingHandOver: Promise<boolean> | undefined;

  constructor(
    private readonly replica: Readonly<Replica>,
    private readonly machine: Readonly<StateMachine>,
    private readonly directory: MemberDirectory,
  ) {}

  close(): void {
    clearInterval(this.promotionTimer);
  }

  /**
   * @returns a result message for the operator
   * @throws HubError `no_leader`, `invalid`, `unreachable`
   */
  async run(request: AdminRequest): Promise<string> {
    const deadline = performance.now() + CHANGE_TIMEOUT_MS;
    const wasMember = request.action === 'remove' && this.findMember(request.peer) !== undefined;
    for (;;) {
      // Peers disconnect from a removed node, so that node may never receive the leader's response.
      if (wasMember && this.findMember(request.peer) === undefined) return `${request.peer} is no longer a member.`;
      const isLeader = this.replica.role === 'leader';
      const message = await (isLeader ? this.runAsLeader(request, deadline) : this.forward(request));
      if (message !== undefined) return message;
      if (performance.now() > deadline || this.replica.leaderlessMs > NO_LEADER_TIMEOUT_MS) {
        const unreachableNote = this.directory.describeUnreachable();
        const message = this.reachesMajority()
          ? `This node reaches a majority of the nodes, but no leader${unreachableNote}. ${STATUS_HINT}`
          : `The cluster has no leader${unreachableNote}. ${RECOVER_HINT}`;
        throw new HubError('no_leader', message);
      }
      await delay(POLL_MS);
    }
  }

  /** Whether this node reaches a majority. If so, no error may suggest a recovery, which would split the cluster. */
  private reachesMajority(): boolean {
    return this.directory.reachesMajority(this.machine.clusterState.configuration.voters);
  }

  /** @returns undefined if the leader didn't respond, in which case the caller retries */
  private forward(request: AdminRequest): Promise<string | undefined> {
    return this.directory.request(this.replica.leader, 'admin', request, [], CHANGE_TIMEOUT_MS).then(
      ({ head }) => (typeof head === 'string' ? head : undefined),
      onHubError(() => undefined, 'unreachable'),
    );
  }

  private findMember(peer: string): Member | undefined {
    return this.machine.clusterState.members.find(({ id, address }) => String(id) === peer || address === peer);
  }

  /** @returns undefined if another change was pending or this node lost leadership, in which case the caller retries */
  private async runAsLeader(request: AdminRequest, deadline: number): Promise<string | undefined> {
    if (request.action === 'add') return this.add(request.address, deadline);
    return request.action === 'remove' ? this.remove(request.peer, deadline) : this.stepDown();
  }

  private async add(address: string, deadline: number): Promise<string | undefined> {
    // Check the cluster size limit before contacting the node, which may be unreachable.
    if (this.findMember(address) === undefined) this.assertBelowNodeLimit();
    const info = await this.requestNodeInfo(address);
    const findAddedMember = (): Member | undefined =>
      this.machine.clusterState.members.find(({ uid }) => uid === info.uid);
    const existingMember = findAddedMember();
    if (existingMember !== undefined) return `${address} is already node ${existingMember.id}.`;

    // Reject a previously removed node, because it would get a new ID but still have the state from its old membership.
    if (info.state === 'member' && info.node < this.machine.clusterState.nextId) {
      throw createInvalidError(
        `The node at ${address} was removed from this cluster. Stop it, empty its data directory and restart it before you add it again.`,
      );
    }
    const previousMember = this.findMember(address);
    if (previousMember !== undefined) {
      throw createInvalidError(
        `That address belongs to node ${previousMember.id}, which lost its data. Remove that node first: ctx hub peer remove ${previousMember.id}`,
      );
    }
    this.assertBelowNodeLimit();

    const id = this.machine.clusterState.nextId;
    const context = Buffer.from(JSON.stringify({ id, uid: info.uid, address } satisfies Member));
    await this.proposeChange({ kind: 'add-learner', node: id, context }, deadline);
    const addedMember = findAddedMember();
    return addedMember && `Added ${address} as node ${addedMember.id}. It becomes a voter once it has caught up.`;
  }

  private assertBelowNodeLimit(): void {
    if (this.machine.clusterState.members.length < MAX_NODES) return;
    throw createInvalidError(
      `The cluster already has the maximum of ${MAX_NODES} nodes. Remove one first: ctx hub peer remove <node>`,
    );
  }

  private async requestNodeInfo(address: string): Promise<NodeInfo> {
    const { secret, identity, commandVersion } = this.directory;
    const link = new PeerLink({
      address,
      channel: 'bulk',
      secret,
      identity,
      commandVersion,
      findRejectionReason: () => undefined,
    });
    try {
      const deadline = performance.now() + INFO_TIMEOUT_MS * 3;
      while (!link.isOpen && link.otherVersion === undefined && performance.now() < deadline) await delay(POLL_MS);
      if (link.otherVersion !== undefined)
        throw new HubError('unsupported_version', `Cannot add ${address}: ${link.downReason}. Nothing was changed.`);
      if (!link.isOpen) {
        const message = `No node answers at ${address}: ${link.downReason ?? 'it stopped responding'}. Start the node with --peers and --cluster-secret-file first.`;
        throw new HubError('unreachable', message);
      }
      const info = parseNodeInfo((await link.request('info', {}, [], INFO_TIMEOUT_MS)).head);
      if (info.address !== address) {
        throw createInvalidError(
          `The node at ${address} advertises itself as ${info.address} (--advertise). Use that address.`,
        );
      }
      if (info.state === 'forming' || info.cluster === identity.cluster) return info;
      throw createInvalidError(`The node at ${address} belongs to another cluster (${info.cluster}).`);
    } finally {
      link.close();
    }
  }

  private async remove(peer: string, deadline: number): Promise<string | undefined> {
    const member = this.findMember(peer);
    if (member === undefined)
      throw createInvalidError(`Node ${peer} not found. Run "ctx hub peer list" to see all nodes.`);
    const { id, address } = member;
    const { voters } = this.machine.clusterState.configuration;
    if (voters.length === 1 && voters.includes(id)) {
      throw createInvalidError('Cannot remove the only voter in the cluster. Stop it instead: ctx hub stop');
    }
    if (id === this.directory.identity.node) {
      await this.handOver();
      return undefined;
    }
    await this.proposeChange({ kind: 'remove', node: id }, deadline);
    return this.findMember(String(id)) === undefined ? `Node ${id} (${address}) is no longer a member.` : undefined;
  }

  /** Proposes a configuration change. If another change is pending, the consensus core appends a no-op instead. */
  private async proposeChange(change: ConfigurationChange, deadline: number): Promise<void> {
    const entry = this.replica.act((core) => core.proposeChange(change));
    if (entry === undefined || (await this.replica.waitApplied(entry.index, deadline - performance.now()))) return;
    const hint = this.reachesMajority() ? STATUS_HINT : RECOVER_HINT;
    const message = `Timed out waiting for a majority to accept the change. ${hint}`;
    throw new HubError('no_leader', message, { outcome: 'unknown' });
  }

  private async stepDown(): Promise<string> {
    if (!(await this.handOver())) {
      throw new HubError('no_leader', 'Cannot transfer leadership: no other voter is connected and up to date.');
    }
    return `Node ${this.replica.leader} (${this.findMember(String(this.replica.leader))?.address ?? '?'}) is now the leader.`;
  }

  /**
   * Transfers leadership to the most up-to-date voter.
   * @param candidates the only nodes that may take over
   * @returns whether another node is now the leader
   */
  handOver(candidates?: readonly number[]): Promise<boolean> {
    this.pendingHandOver ??= this.transferLeadership(candidates).finally(() => (this.pendingHandOver = undefined));
    return this.pendingHandOver;
  }

  /** Returns the other connected voters, most up to date first. */
  private listSuccessors() {
    const { followers, configuration } = this.replica.status();
    return [...followers]
      .filter(
        ([id]) => id !== this.directory.identity.node && configuration.voters.includes(id) && this.directory.isOpen(id),
      )
      .sort(([, a], [, b]) => b.match - a.match);
  }

  private async transferLeadership(candidates: readonly number[] | undefined): Promise<boolean> {
    const localNodeId = this.directory.identity.node;
    if (this.replica.role !== 'leader') return true;

    const listActiveSuccessors = () => this.listSuccessors().filter(([, { recentlyActive }]) => recentlyActive);
    // The leader resets `recentlyActive` once per election timeout, so wait for the next heartbeat response.
    const heartbeatDeadline = performance.now() + ELECTION_TIMEOUT_MS;
    while (
      listActiveSuccessors().length === 0 &&
      this.listSuccessors().length > 0 &&
      performance.now() < heartbeatDeadline
    )
      await delay(POLL_MS);

    const deadline = performance.now() + TRANSFER_TIMEOUT_MS;
    for (const [id] of listActiveSuccessors()) {
      if (candidates !== undefined && !candidates.includes(id)) continue;
      this.replica.act((core) => core.transferLeadership(id));
      const attemptDeadline = Math.min(deadline, performance.now() + TRANSFER_TIMEOUT_MS / 2);
      while (performance.now() < attemptDeadline) {
        if (this.replica.leader !== localNodeId && this.replica.leader !== NO_NODE) return true;
        await delay(POLL_MS);
      }
    }
    return false;
  }

  private promoteLearner(): void {
    const { learners } = this.machine.clusterState.configuration;
    if (this.replica.role !== 'leader' || learners.length === 0) return;
    const { followers, last: lastPosition } = this.replica.status();
    const readyLearner = learners.find((id) => {
      const follower = followers.get(id);
      return (
        follower?.mode === 'replicate' &&
        follower.recentlyActive &&
        follower.match + MAX_PROMOTION_LAG >= lastPosition.index
      );
    });
    if (readyLearner !== undefined)
      this.replica.act((core) => core.proposeChange({ kind: 'add-voter', node: readyLearner }));
  }
}
