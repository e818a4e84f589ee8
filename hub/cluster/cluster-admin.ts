/** Changes of membership and leadership that the operator requests (thesis chapter 4). Any node takes them. */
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

/** For a whole change, with all its attempts. */
const CHANGE_TIMEOUT_MS = 10_000;
/** A request fails if there has been no leader for this long, which is more than an election takes. */
const NO_LEADER_TIMEOUT_MS = 4_000;
const TRANSFER_TIMEOUT_MS = 3_000;
const INFO_TIMEOUT_MS = 1_000;
const POLL_MS = 20;
const PROMOTE_CHECK_MS = 100;
/** A new node becomes a voter when it lacks at most this many entries. */
const PROMOTE_LAG = 16;

export const adminRequestSchema = z.discriminatedUnion('action', [
  z.object({ action: z.literal('add'), address: z.string() }),
  z.object({ action: z.literal('remove'), peer: z.string() }),
  z.object({ action: z.literal('stepdown') }),
]);
export type AdminRequest = Readonly<z.infer<typeof adminRequestSchema>>;

const RECOVER_HINT = 'If a majority of the nodes is lost for good, stop the others and run: ctx hub recover --force';

const invalid = (message: string): HubError => new HubError('invalid', message);

export class ClusterAdmin {
  private readonly promoting = setInterval(() => this.promote(), PROMOTE_CHECK_MS);
  private handingOver: Promise<boolean> | undefined;

  constructor(
    private readonly replica: Readonly<Replica>,
    private readonly machine: Readonly<StateMachine>,
    private readonly directory: MemberDirectory,
  ) {}

  close(): void {
    clearInterval(this.promoting);
  }

  /** @returns what was done, for the operator @throws HubError `no_leader`, `invalid`, `unreachable` */
  async run(request: AdminRequest): Promise<string> {
    const deadline = performance.now() + CHANGE_TIMEOUT_MS;
    const wasMember = request.action === 'remove' && this.memberAt(request.peer) !== undefined;
    for (;;) {
      // The other nodes disconnect from a removed node, perhaps before it has the leader's answer.
      if (wasMember && this.memberAt(request.peer) === undefined) return `${request.peer} is no longer a member.`;
      const isLeader = this.replica.role === 'leader';
      const message = await (isLeader ? this.runAsLeader(request, deadline) : this.forward(request));
      if (message !== undefined) return message;
      if (performance.now() > deadline || this.replica.leaderlessMs > NO_LEADER_TIMEOUT_MS) {
        throw new HubError('no_leader', `The cluster has no leader${this.directory.unreached()}. ${RECOVER_HINT}`);
      }
      await delay(POLL_MS);
    }
  }

  /** @returns undefined if there was no answer; the caller asks again */
  private forward(request: AdminRequest): Promise<string | undefined> {
    return this.directory.request(this.replica.leader, 'admin', request, [], CHANGE_TIMEOUT_MS).then(
      ({ head }) => (typeof head === 'string' ? head : undefined),
      onHubError(() => undefined, 'unreachable'),
    );
  }

  private memberAt(peer: string): Member | undefined {
    return this.machine.now.members.find(({ id, address }) => String(id) === peer || address === peer);
  }

  /** @returns undefined if another change was in progress, or this node stopped leading; the caller tries again */
  private async runAsLeader(request: AdminRequest, deadline: number): Promise<string | undefined> {
    if (request.action === 'add') return this.add(request.address, deadline);
    return request.action === 'remove' ? this.remove(request.peer, deadline) : this.stepDown();
  }

  private async add(address: string, deadline: number): Promise<string | undefined> {
    // Check before contacting the node, which may not even answer.
    if (this.memberAt(address) === undefined) this.requireRoom();
    const info = await this.nodeAt(address);
    const member = (): Member | undefined => this.machine.now.members.find(({ uid }) => uid === info.uid);
    const before = member();
    if (before !== undefined) return `${address} is already node ${before.id}.`;
    // It would get a new number, but still have the data of its old number.
    if (info.state === 'member' && info.node < this.machine.now.nextId) {
      throw invalid(
        `The node at ${address} was removed from this cluster. Stop it and empty its data directory, start it again, then add it.`,
      );
    }
    const previous = this.memberAt(address);
    if (previous !== undefined) {
      throw invalid(
        `Node ${previous.id} had that address and lost its data. First run: ctx hub peer remove ${previous.id}`,
      );
    }
    this.requireRoom();
    const id = this.machine.now.nextId;
    const context = Buffer.from(JSON.stringify({ id, uid: info.uid, address } satisfies Member));
    await this.change({ kind: 'add-learner', node: id, context }, deadline);
    const added = member();
    return added && `${address} is node ${added.id}. It can vote once it has caught up.`;
  }

  private requireRoom(): void {
    if (this.machine.now.members.length < MAX_NODES) return;
    throw invalid(
      `A cluster has at most ${MAX_NODES} nodes, and this one has as many. First remove one: ctx hub peer remove <node>`,
    );
  }

  private async nodeAt(address: string): Promise<NodeInfo> {
    const { secret, identity, commandVersion } = this.directory;
    const link = new PeerLink({ address, channel: 'bulk', secret, identity, commandVersion, check: () => undefined });
    try {
      const deadline = performance.now() + INFO_TIMEOUT_MS * 3;
      while (!link.isOpen && performance.now() < deadline) await delay(POLL_MS);
      if (!link.isOpen) {
        const why = `No node answers at ${address}: ${link.downReason ?? 'it stopped answering'}. Start it there first, with --peers and --cluster-secret-file.`;
        throw new HubError('unreachable', why);
      }
      const tooOld = this.directory.versionProblem(address, link.peerVersion ?? 1);
      if (tooOld !== undefined)
        throw new HubError('unsupported_version', `The node at ${tooOld}. Nothing was changed.`);
      const info = parseNodeInfo((await link.request('info', {}, [], INFO_TIMEOUT_MS)).head);
      if (info.address !== address) {
        throw invalid(`The node at ${address} has the --advertise address ${info.address}. Use that one.`);
      }
      if (info.state === 'forming' || info.cluster === identity.cluster) return info;
      throw invalid(`The node at ${address} belongs to another cluster (${info.cluster}).`);
    } finally {
      link.close();
    }
  }

  private async remove(peer: string, deadline: number): Promise<string | undefined> {
    const member = this.memberAt(peer);
    if (member === undefined) throw invalid(`There is no node ${peer}. "ctx hub peer list" shows all nodes.`);
    const { id, address } = member;
    const { voters } = this.machine.now.configuration;
    if (voters.length === 1 && voters.includes(id)) {
      throw invalid('It is the only node of the cluster that can vote. Stop it instead: ctx hub stop');
    }
    if (id === this.directory.identity.node) {
      await this.handOver();
      return undefined;
    }
    await this.change({ kind: 'remove', node: id }, deadline);
    return this.memberAt(String(id)) === undefined ? `Node ${id} (${address}) is no longer a member.` : undefined;
  }

  /** While another change is in progress, the core appends a no-op instead of this one. */
  private async change(change: ConfigurationChange, deadline: number): Promise<void> {
    const entry = this.replica.act((core) => core.proposeChange(change));
    if (entry === undefined || (await this.replica.waitApplied(entry.index, deadline - performance.now()))) return;
    const why = `No majority of the cluster agreed in time. ${RECOVER_HINT}`;
    throw new HubError('no_leader', why, { outcome: 'unknown' });
  }

  private async stepDown(): Promise<string> {
    if (!(await this.handOver())) {
      throw new HubError('no_leader', 'No other node could take over: none that can vote is connected and up to date.');
    }
    return `Node ${this.replica.leader} (${this.memberAt(String(this.replica.leader))?.address ?? '?'}) leads now.`;
  }

  /** Makes the most advanced voter the leader. @returns whether another node leads now */
  handOver(): Promise<boolean> {
    this.handingOver ??= this.transferLeadership().finally(() => (this.handingOver = undefined));
    return this.handingOver;
  }

  /** Other voters that are connected, the most advanced first. */
  private successors() {
    const { followers, configuration } = this.replica.status();
    return [...followers]
      .filter(
        ([id]) => id !== this.directory.identity.node && configuration.voters.includes(id) && this.directory.isOpen(id),
      )
      .sort(([, a], [, b]) => b.match - a.match);
  }

  private async transferLeadership(): Promise<boolean> {
    const own = this.directory.identity.node;
    if (this.replica.role !== 'leader') return true;
    const active = () => this.successors().filter(([, { recentlyActive }]) => recentlyActive);
    // Once in each election timeout, a leader forgets who has answered, until the next heartbeat.
    const heardBy = performance.now() + ELECTION_TIMEOUT_MS;
    while (active().length === 0 && this.successors().length > 0 && performance.now() < heardBy) await delay(POLL_MS);
    const deadline = performance.now() + TRANSFER_TIMEOUT_MS;
    for (const [id] of active()) {
      this.replica.act((core) => core.transferLeadership(id));
      const until = Math.min(deadline, performance.now() + TRANSFER_TIMEOUT_MS / 2);
      while (performance.now() < until) {
        if (this.replica.leader !== own && this.replica.leader !== NO_NODE) return true;
        await delay(POLL_MS);
      }
    }
    return false;
  }

  private promote(): void {
    const { learners } = this.machine.now.configuration;
    if (this.replica.role !== 'leader' || learners.length === 0) return;
    const { followers, last } = this.replica.status();
    const ready = learners.find((id) => {
      const follower = followers.get(id);
      return follower?.mode === 'replicate' && follower.recentlyActive && follower.match + PROMOTE_LAG >= last.index;
    });
    if (ready !== undefined) this.replica.act((core) => core.proposeChange({ kind: 'add-voter', node: ready }));
  }
}
