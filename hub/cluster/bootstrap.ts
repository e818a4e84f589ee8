/**
 * Bootstraps a cluster from new nodes. Each node waits until it has reached every peer, and then all of them derive the
 * same cluster ID and node IDs. A node that discovers an existing cluster waits to be added. Nodes don't vote until
 * they are members, and a wiped data directory gets a new UID, so no node can vote twice.
 */

import { once } from 'node:events';
import http, { type RequestListener } from 'node:http';
import type { Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { HubError, getErrorMessage, onHubError } from '../../core/base/errors';
import { shellQuote } from '../../core/base/shell-quote';
import { sha256Hex } from '../../core/machine/files/sha256';
import type { ClusterConfig } from '../config/cluster-config';
import type { Disk } from '../data-dir/disk';
import { addTls, type HubKey } from '../network/tls-certificate';
import { type Member, type NodeInfo, parseNodeInfo } from './member-status';
import type { PeerIdentity } from './peers/handshake';
import { PeerLink } from './peers/peer-link';
import { isPeerPath, PeerServer } from './peers/peer-server';

/** The status that a node reports while it waits for its peers. */
export interface BootstrapView {
  readonly handleRequest: RequestListener;
  readonly onWaiting: (message: string) => void;
  readonly close: () => Promise<void>;
}

export interface JoinOptions {
  readonly disk: Disk;
  readonly folder: string;
  readonly config: ClusterConfig;
  readonly host: string;
  readonly port: number;
  readonly key: () => HubKey;
  /** Replaces this node's hub key with the cluster's key. */
  readonly replaceKey: (pem: string) => Promise<void>;
  /** Called before a single hub's data becomes a cluster's, while it can still be opened as a single hub's. */
  readonly beforeConversion?: () => Promise<void>;
  readonly warn: (message: string) => void;
  readonly onProgress?: (doneBytes: number, totalBytes: number) => void;
  readonly bootstrapView?: BootstrapView;
  readonly crash: (error: unknown) => void;
  readonly signal: AbortSignal;
  /** Lets a test run a node as another version. */
  readonly commandVersion?: number;
}

type FormingNode = Extract<NodeInfo, { state: 'forming' }>;

export interface Bootstrap {
  readonly cluster: string;
  /** The hub ID, which seeds the log's hash chain. */
  readonly hub: string;
  /** The PEM-encoded hub key, taken from the first node or the existing cluster. */
  readonly hubKey: string;
  readonly node: number;
  readonly members: readonly Member[];
  /** Whether this node is founding a new cluster. If not, it receives its data from the existing cluster. */
  readonly isFounder: boolean;
}

const POLL_MS = 100;

/** Derives a UUID-formatted cluster ID from the member list. */
function deriveClusterId(members: readonly Member[]): string {
  const hex = sha256Hex(JSON.stringify(members.map(({ uid, address }) => [uid, address])));
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20, 32)].join('-');
}

function planBootstrap(info: FormingNode, peerInfos: readonly NodeInfo[]): Bootstrap | { readonly waitFor: string } {
  const { uid, address, peers } = info;
  const isLocalNode = (member: Member): boolean => member.uid === uid;

  const existingMembers = peerInfos.filter((peerInfo) => peerInfo.state === 'member');
  for (const { cluster, hub, hub_key: hubKey, members } of existingMembers) {
    const localMember = members.find(isLocalNode);
    if (localMember !== undefined) return { cluster, hub, hubKey, node: localMember.id, members, isFounder: false };
  }
  if (existingMembers.length > 0)
    return { waitFor: `this node to be added to the cluster: ctx hub peer add ${shellQuote(address)}` };

  const missingPeers = peers.filter(
    (peer) => peer !== address && !peerInfos.some((peerInfo) => peerInfo.address === peer),
  );
  if (missingPeers.length > 0) return { waitFor: `the other nodes: ${missingPeers.join(', ')}` };
  const mismatchedPeer = peerInfos.find(
    (peerInfo) => peerInfo.state === 'forming' && [...peerInfo.peers].sort().join() !== [...peers].sort().join(),
  );
  if (mismatchedPeer !== undefined)
    return { waitFor: `${mismatchedPeer.address}, which was started with a different --peers list` };

  const founders = [info, ...peerInfos].sort((a, b) => (a.address < b.address ? -1 : 1));
  const members = founders.map((founder, index) => ({ id: index + 1, uid: founder.uid, address: founder.address }));
  const cluster = deriveClusterId(members);
  const { hub_key: hubKey } = founders[0] ?? info;
  return { cluster, hub: cluster, hubKey, node: members.findIndex(isLocalNode) + 1, members, isFounder: true };
}

const toPeerIdentity = ({ uid, address }: FormingNode): PeerIdentity => ({ cluster: '', node: 0, uid, address });

export async function bootstrapCluster(options: JoinOptions, info: FormingNode) {
  const { config, signal, warn, bootstrapView, commandVersion } = options;
  const { secret } = config;
  const identity = toPeerIdentity(info);
  const links = info.peers
    .filter((peer) => peer !== info.address)
    .map(
      (peer) =>
        new PeerLink({
          address: peer,
          channel: 'bulk',
          secret,
          identity,
          commandVersion,
          findRejectionReason: () => undefined,
        }),
    );

  let lastMessage = '';
  try {
    for (;;) {
      if (signal.aborted) throw new HubError('going_away', 'Startup was canceled before the cluster formed.');
      const plan = planBootstrap(info, await requestPeerInfos(links));
      if ('cluster' in plan) return plan;

      const downReason = links.find((link) => !link.isOpen)?.downReason;
      const message = `Waiting for ${plan.waitFor}${downReason === undefined ? '' : ` (${downReason})`}`;
      if (message !== lastMessage) {
        warn(message);
        bootstrapView?.onWaiting(message);
      }
      lastMessage = message;
      await delay(POLL_MS);
    }
  } finally {
    for (const link of links) link.close();
  }
}

async function requestPeerInfos(links: readonly PeerLink[]): Promise<readonly NodeInfo[]> {
  const requests = links
    .filter((link) => link.isOpen)
    .map((link) =>
      link
        .request('info', {}, [], 1_000)
        .then(({ head }) => [parseNodeInfo(head)])
        .catch(onHubError(() => [])),
    );
  return (await Promise.all(requests)).flat();
}

export async function openBootstrapServer(options: JoinOptions, info: FormingNode): Promise<() => Promise<void>> {
  const { host, port, config, bootstrapView, warn, crash } = options;
  const key = options.key();
  const peerServer = new PeerServer({
    secret: config.secret,
    identity: toPeerIdentity(info),
    commandVersion: options.commandVersion,
    warn,
    crash,
    getTrust: () => key.trust,
    findRejectionReason: () => undefined,
    onMessage: () => undefined,
    handleRequest: (name) =>
      name === 'info'
        ? Promise.resolve({ body: info })
        : Promise.reject(new HubError('no_leader', 'This node has not joined the cluster yet.')),
    onClose: () => undefined,
  });

  const server = http.createServer();
  addTls(server, key);
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => {
    sockets.add(socket);
    socket.on('close', () => sockets.delete(socket));
  });

  if (bootstrapView !== undefined) server.on('request', bootstrapView.handleRequest);
  server.on('upgrade', (request, stream, head) => {
    if (isPeerPath(request.url)) peerServer.upgrade(request, stream, head, () => undefined);
    else stream.destroy();
  });

  await once(server.listen({ host, port }), 'listening').catch((error: unknown) => {
    throw new HubError('cannot_create', `Cannot listen on ${host}:${port}: ${getErrorMessage(error)}.`, {
      cause: error,
    });
  });

  return async () => {
    peerServer.close();
    const closePromise = new Promise((resolve) => server.close(resolve));
    for (const socket of sockets) socket.destroy();
    await closePromise;
  };
}
