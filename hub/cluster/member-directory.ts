/** Tracks cluster members and keeps two connections to each member, so that heartbeats never queue behind entries. */

import { EventEmitter } from 'node:events';
import { HubError } from '../../core/base/errors';
import { type MemberResponse, type Member, type MemberInfo, parseNodeInfo } from './member-status';
import { encodeMessage, type Frame, isBulk } from './peers/frame';
import type { NodeVersion, PeerChannel, PeerIdentity } from './peers/handshake';
import { PeerLink } from './peers/peer-link';
import { type Message, NO_NODE } from './raft/message';

export interface JoinedNode {
  readonly identity: PeerIdentity;
  /** The members to contact until the first snapshot arrives. */
  readonly contacts: readonly Member[];
  /** The IDs of the clusters that were replaced by recoveries on this node. */
  readonly formerClusters: readonly string[];
  /** The address of the node whose recovery replaced this node's cluster. */
  readonly replacedBy: string | undefined;
}

interface Connections {
  readonly member: Member;
  readonly control: PeerLink;
  readonly bulk: PeerLink;
}

const INFO_TIMEOUT_MS = 1_000;
/** The maximum number of unreachable members whose addresses are listed in a message. */
const MAX_LISTED_MEMBERS = 3;

interface DirectoryEvents {
  readonly undelivered: [node: number];
  readonly opened: [];
  readonly closed: [node: number];
  /** Emitted when the members change, or when {@link MemberDirectory.isOpen} changes for one of them. */
  readonly changed: [];
  /** Emitted when a node of another cluster connects, and has proved that it knows the cluster secret. */
  readonly stranger: [peer: PeerIdentity];
  /** Emitted when a member proves that it was recovered into a new cluster. */
  readonly recovered: [address: string];
}

export class MemberDirectory extends EventEmitter<DirectoryEvents> {
  readonly identity: PeerIdentity;
  leader = NO_NODE;
  /** The membership as of the last applied change. Empty until the first snapshot arrives. */
  private members: readonly Member[] = [];
  /** The ID of the next node to be added, as of the last applied change. */
  private nextId = 1;
  /** Nodes that have sent a Raft message, and that were added by a change that this node hasn't applied yet. */
  private newcomers: readonly Member[] = [];
  private isClosed = false;
  private readonly connections = new Map<number, Connections>();

  constructor(
    private readonly node: JoinedNode,
    readonly secret: string,
    readonly commandVersion: number,
  ) {
    super();
    this.identity = node.identity;
  }

  update(members: readonly Member[], nextId: number): void {
    this.members = members;
    this.nextId = nextId;
    this.newcomers = this.newcomers.filter(({ id }) => id >= nextId);
    this.connect([...this.listMembers(), ...this.newcomers]);
    this.emit('changed');
  }

  /**
   * Connects to the sender of a Raft message if it was added while this node was away. A node learns of new members
   * only from the leader, so it would never catch up if it couldn't respond to a new member that leads or asks for its
   * vote.
   */
  connectIfNew({ cluster, node: id, uid, address }: PeerIdentity): void {
    if (this.isClosed || this.connections.has(id)) return;
    if (cluster !== this.identity.cluster || id === this.identity.node) return;
    // IDs are never reused, so an unknown node with a lower one was removed.
    if (id < this.nextId) return;

    this.newcomers = [...this.newcomers, { id, uid, address }];
    this.connect([...this.listMembers(), ...this.newcomers]);
  }

  close(): void {
    this.isClosed = true;
    this.connect([]);
  }

  private connect(members: readonly Member[]): void {
    const isSameMember = (a: Member, b: Member): boolean => a.id === b.id && a.address === b.address && a.uid === b.uid;
    for (const [id, { member, control, bulk }] of this.connections) {
      if (members.some((candidate) => isSameMember(candidate, member))) continue;
      control.close();
      bulk.close();
      this.connections.delete(id);
    }
    for (const member of members) {
      if (this.connections.has(member.id) || member.id === this.identity.node) continue;
      const control = this.createLink(member, 'control');
      const bulk = this.createLink(member, 'bulk');
      this.connections.set(member.id, { member, control, bulk });
    }
  }

  private createLink({ id, uid, address }: Member, channel: PeerChannel): PeerLink {
    const { identity, secret, commandVersion } = this;
    return new PeerLink({
      address,
      channel,
      secret,
      identity,
      commandVersion,
      findRejectionReason: (peer) => {
        if (peer.cluster === identity.cluster && peer.node !== id) {
          return `node ${peer.node} is running at that address; check for swapped data directories or addresses`;
        }
        if (peer.uid !== uid)
          return 'it has a different data directory; if it was wiped, remove the node and add it again';
        if (peer.cluster !== '' && peer.cluster !== identity.cluster) {
          return `it belongs to another cluster (${peer.cluster})`;
        }
        return undefined;
      },
      onRefusedBy: (peer) => {
        // A data directory keeps its UID and changes its cluster only in a recovery.
        if (peer.uid === uid && peer.cluster !== '' && peer.cluster !== identity.cluster)
          this.emit('recovered', address);
      },
      onOpen: () => {
        if (channel === 'control') return;
        this.emit('opened');
        this.emit('changed');
      },
      onClose: () => (channel === 'control' ? this.emit('closed', id) : this.emit('changed')),
    });
  }

  send(message: Message): void {
    const connections = this.connections.get(message.to);
    const usesBulkChannel = isBulk(message);
    const wasSent = (usesBulkChannel ? connections?.bulk : connections?.control)?.send(encodeMessage(message)) ?? false;
    if (!wasSent && usesBulkChannel) this.emit('undelivered', message.to);
  }

  async request(node: number, ...args: Parameters<PeerLink['request']>): Promise<Frame> {
    const bulk = this.connections.get(node)?.bulk;
    if (bulk === undefined) throw new HubError('unreachable', `There is no connection to node ${node}.`);
    return bulk.request(...args);
  }

  isOpen(node: number): boolean {
    return this.connections.get(node)?.bulk.isOpen ?? false;
  }

  /** Whether this node and those that it is connected to are a majority of the voters. */
  reachesMajority(voters: readonly number[]): boolean {
    return voters.filter((id) => id === this.identity.node || this.isOpen(id)).length > voters.length / 2;
  }

  listMembers(): readonly Member[] {
    return this.members.length === 0 ? this.node.contacts : this.members;
  }

  /** Returns the other members, leader first. */
  listOtherMembers(): readonly Member[] {
    return this.sortLeaderFirst(this.listMembers().filter(({ id }) => id !== this.identity.node));
  }

  /** Returns the nodes to fetch missing lines from. The members that this node knows may all have been replaced. */
  listLineSources(): readonly Member[] {
    return this.sortLeaderFirst([...this.listOtherMembers(), ...this.newcomers]);
  }

  private sortLeaderFirst(members: readonly Member[]): readonly Member[] {
    const getRank = ({ id }: Member): number => (id === this.leader ? 0 : 1);
    return members.toSorted((a, b) => getRank(a) - getRank(b));
  }

  /**
   * Returns a message suffix that lists the unreachable members and explains why each is unreachable. Returns '' if all
   * members are connected.
   */
  describeUnreachable(prefix = ', '): string {
    const descriptions: string[] = [];
    for (const { id, address } of this.listOtherMembers()) {
      const reason = this.connections.get(id)?.bulk.downReason;
      if (reason !== undefined) descriptions.push(`${address} (${reason})`);
    }
    if (descriptions.length === 0) return '';

    const omittedCount = descriptions.length - MAX_LISTED_MEMBERS;
    return `${prefix}unreachable: ${descriptions.slice(0, MAX_LISTED_MEMBERS).join(', ')}${omittedCount > 0 ? ` and ${omittedCount} more` : ''}`;
  }

  /** @returns the reason to reject a peer's connection, or undefined to accept it */
  findRejectionReason(peer: PeerIdentity): string | undefined {
    const { cluster } = this.identity;
    // A node that hasn't joined any cluster yet is allowed to connect, so that it can discover this cluster.
    if (peer.cluster === '') return undefined;
    if (peer.cluster !== cluster) {
      this.emit('stranger', peer);
      return `this node belongs to another cluster (${cluster})`;
    }
    const member = this.members.find(({ id }) => id === peer.node);
    if (member !== undefined && member.uid !== peer.uid) return `node ${peer.node} has a different data directory`;
    return undefined;
  }

  /** Lists the members that this node doesn't talk to, because they run another version. */
  listOtherVersions(): readonly NodeVersion[] {
    const nodes: NodeVersion[] = [];
    for (const { member, bulk } of this.connections.values()) {
      if (bulk.otherVersion !== undefined) nodes.push({ address: member.address, commandVersion: bulk.otherVersion });
    }
    return nodes;
  }

  requestMembers(localInfo: MemberInfo): Promise<readonly MemberResponse[]> {
    const request = async (member: Member): Promise<MemberResponse> => {
      const { id, address } = member;
      return id === localInfo.node
        ? { id, address, info: localInfo, clockOffsetMs: 0 }
        : this.requestMemberInfo(member);
    };
    return Promise.all(this.listMembers().map(request));
  }

  requestOtherMembers(): Promise<readonly MemberResponse[]> {
    return Promise.all(this.listOtherMembers().map((member) => this.requestMemberInfo(member)));
  }

  private async requestMemberInfo({ id, uid, address }: Member): Promise<MemberResponse> {
    const startMs = performance.now();
    try {
      const info = parseNodeInfo((await this.request(id, 'info', {}, [], INFO_TIMEOUT_MS)).head);
      if (info.state === 'member') {
        const clockOffsetMs = info.time_ms - Date.now();
        return { id, address, info, clockOffsetMs, roundTripMs: performance.now() - startMs };
      }
      const hasSameUid = info.uid === uid;
      const problem = hasSameUid ? 'it is about to join the cluster' : 'it lost its data; remove it and add it again';
      return { id, address, problem };
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      const link = this.connections.get(id)?.bulk;
      const hasOtherVersion = link?.otherVersion !== undefined;
      return { id, address, problem: link?.downReason ?? error.message, hasOtherVersion };
    }
  }
}
