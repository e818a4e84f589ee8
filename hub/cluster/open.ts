/**
 * Assembles a cluster node's engine. Each component depends only on components that were created earlier, and
 * communicates with later components through events.
 */
import { HubError } from '../../core/base/errors';
import { formatDuration } from '../config/cluster-config';
import { type AlertCause, toAlertCause } from '../monitoring/alerts';
import { readFreeBytes } from '../data-dir/disk';
import { type LogEngine, createStoreAccessors } from '../engine/log-engine';
import { COMMAND_VERSION, getMinNodeVersion } from '../state/commands';
import { ClusterAdmin } from './cluster-admin';
import type { JoinOptions } from './bootstrap';
import { joinCluster } from './join';
import { type JoinedNode, MemberDirectory } from './member-directory';
import type { MemberInfo, PeerRow } from './member-status';
import { openNodeData, type NodeData, recordLostEntries, withoutRepairAdvice } from './node-data';
import { handlePeerRequest, IncomingEntryCheck, createLineFetcher } from './peer-requests';
import { PeerServer } from './peers/peer-server';
import type { PeerIdentity } from './peers/handshake';
import { RaftEngine } from './raft-engine';
import { LostEntriesError, NO_NODE } from './raft/message';
import { RejectedEntries } from './discarded-entries';
import { RemovalCheck } from './removal-check';
import { Replica } from './replica';
import { StateMachine } from './state-machine';

/** The maximum time that startup waits for previously committed entries to be applied. */
const START_TIMEOUT_MS = 60_000;

export interface RaftEngineOptions extends JoinOptions {
  readonly version: string;
  readonly commandVersion?: number;
}

export interface ClusterNode {
  readonly identity: PeerIdentity;
  readonly peerServer: PeerServer;
  readonly admin: ClusterAdmin;
  readonly members: () => Promise<readonly PeerRow[]>;
}

export async function openRaftEngine(options: RaftEngineOptions) {
  const node = await joinCluster(options);
  const data = await openNodeData(options).catch((error: unknown) => {
    throw withoutRepairAdvice(error);
  });
  try {
    const parts = buildNode(options, node, data);
    const { admin, directory, machine, rejected, replica } = parts;
    connectEvents(parts);
    const peerServer = openPeerServer(parts);
    directory.update(machine.now.members);
    replica.start();
    rejected.start(() => replica.catchUp());
    await replica.waitApplied(replica.status().commit, START_TIMEOUT_MS);
    const members = async (): Promise<readonly PeerRow[]> => directory.status(await memberInfo(parts));
    const cluster: ClusterNode = { identity: node.identity, peerServer, admin, members };
    return { engine: logEngineOf(parts, peerServer), cluster };
  } catch (error) {
    await data.store.close();
    throw error;
  }
}

type NodeParts = ReturnType<typeof buildNode>;

function buildNode(options: RaftEngineOptions, node: JoinedNode, data: NodeData) {
  const { store, state: cluster, isRedacting } = data;
  const { log, recovered } = data.raft;
  const { config, folder, warn, crash, commandVersion = COMMAND_VERSION } = options;
  const state = store.newState();
  const closing = new AbortController();
  const directory = new MemberDirectory(node, config.secret, commandVersion, () => getMinNodeVersion(state.clients));
  const fetchLines = createLineFetcher(directory, warn, closing.signal);
  const machine = new StateMachine({ store, state, cluster, isRedacting, fetchLines });
  const rejected = new RejectedEntries(folder, (keys) => store.known(keys), warn, crash);
  const replica = new Replica({
    id: node.identity.node,
    log,
    recovered,
    machine,
    keepEntries: config.keepEntries,
    warn,
    send: (message) => directory.send(message),
    saveRejected: (entries) => rejected.save(entries, new Date()),
    // The replica has already stopped, so this node acknowledges nothing while the error is being recorded.
    crash: (error) => {
      if (error instanceof LostEntriesError) recordLostEntries(options.disk, folder, error).then(crash, crash);
      else crash(error);
    },
  });
  const engine = new RaftEngine(replica, machine, directory);
  const admin = new ClusterAdmin(replica, machine, directory);
  const incoming = new IncomingEntryCheck(machine, warn);
  const removal = new RemovalCheck(directory, machine, crash);
  const services = { engine, admin, incoming, removal };
  return { options, store, state, log, closing, directory, machine, rejected, replica, ...services };
}

function connectEvents({ options, directory, machine, replica, engine, admin }: NodeParts): void {
  machine.on('members', (members) => directory.update(members));
  directory.on('undelivered', (node) => replica.act((core) => core.reportUnreachable(node)));
  directory.on('closed', (node) => replica.disconnected(node));
  directory.on('opened', () => engine.changed());
  replica.on('applied', (entry, results) => engine.applied(entry, results));
  replica.on('changed', () => {
    directory.leader = replica.leader;
    engine.changed();
    // A leader that can't write transfers leadership to a node that can.
    if (replica.role === 'leader' && replica.writeError !== undefined) admin.handOver().catch(options.crash);
  });
}

function openPeerServer(parts: NodeParts): PeerServer {
  const { options, store, directory, replica, engine, admin, incoming } = parts;
  const { key, commandVersion = COMMAND_VERSION, warn, crash } = options;
  const info = (): Promise<MemberInfo> => memberInfo(parts);
  return new PeerServer({
    secret: directory.secret,
    identity: directory.identity,
    commandVersion,
    warn,
    crash,
    trust: () => key().trust,
    refusal: (peer, version) => directory.refusal(peer, version),
    message: (message, { node }) => {
      if (incoming.accepts(message, node)) replica.step(message);
    },
    request: (name, body, given) => handlePeerRequest({ store, engine, admin, info }, name, body, given),
    closed: (peer) => replica.disconnected(peer.node),
  });
}

function logEngineOf(parts: NodeParts, peerServer: PeerServer): LogEngine {
  const { store, state, directory, machine, replica, engine, admin } = parts;
  let closed: Promise<void> | undefined;
  return {
    ...createStoreAccessors(store, state),
    knows: async (cursor) => {
      // If the cursor is ahead of this node, either the cursor came from another hub or this node is lagging.
      if (cursor.sequence <= state.head.sequence || (await replica.catchUp())) return store.knows(cursor);
      const message = `This node has not caught up to sequence ${cursor.sequence} yet. Try again, or use another node.`;
      throw new HubError('no_leader', message);
    },
    caughtUp: async () => {
      if (!(await replica.catchUp())) throw new HubError('no_leader', 'This node has not caught up yet. Try again.');
    },
    // Another node may have just registered the client, so catch up first. Catching up requires a leader.
    refreshClients: async () => {
      if (replica.leader !== NO_NODE) await replica.catchUp();
    },
    propose: (command) => engine.propose(command),
    status: () => ({
      engine: 'raft',
      role: replica.role === 'leader' ? 'leader' : 'follower',
      writeFault: replica.writeError?.message,
    }),
    onCommit: (listener) => {
      machine.on('lines', listener);
      return () => void machine.off('lines', listener);
    },
    onClients: (listener) => void machine.on('clients', listener),
    tokensUntrustedBecause: () => tokensUntrustedBecause(parts),
    addresses: () => directory.all().map(({ address }) => address),
    otherAddresses: () => directory.others().map(({ address }) => address),
    alerts: () => getAlerts(parts),
    handOver: () => admin.handOver(),
    close: () => (closed ??= closeNode(parts, peerServer)),
  };
}

async function closeNode(parts: NodeParts, peerServer: PeerServer): Promise<void> {
  const { store, closing, directory, rejected, replica, engine, admin, removal } = parts;
  await engine.drain();
  closing.abort();
  admin.close();
  removal.close();
  try {
    await replica.close();
  } finally {
    // Clean up even after a failed write, so peers don't keep waiting for this node.
    await rejected.close();
    peerServer.close();
    directory.close();
    await store.close();
  }
}

function tokensUntrustedBecause({ options, replica }: NodeParts): HubError | undefined {
  const { maxAuthAgeMs } = options.config;
  if (replica.leaderlessMs <= maxAuthAgeMs) return undefined;
  return new HubError(
    'no_leader',
    `This node has had no leader for more than ${formatDuration(maxAuthAgeMs)} (--max-auth-age). It may have missed token ` +
      'revocations, so it is rejecting all clients. Use another node.',
  );
}

function getAlerts(parts: NodeParts): readonly AlertCause[] {
  const { store, directory, machine, rejected, replica, incoming, removal } = parts;
  const { node } = directory.identity;
  const { configuration, index } = machine.now;
  const { writeError } = replica;
  const found = [...store.alerts];
  const add = (name: AlertCause['name'], what: string, next?: string): void => void found.push({ name, what, next });
  if (writeError !== undefined) found.push(toAlertCause('disk_full', writeError));
  if (rejected.fault !== undefined) add('disk_full', rejected.fault);
  const refused = incoming.findError(replica.leader);
  if (refused !== undefined) add('versions', refused, 'Upgrade this node, or check the leader.');
  for (const problem of directory.versionProblems())
    add('versions', `The node at ${problem}.`, 'Upgrade or remove it.');
  if (replica.leader === NO_NODE) {
    const unreached = directory.unreached('. Currently ');
    add('no_leader', `There is no leader. Writes are rejected until a majority of the nodes is connected${unreached}.`);
  }
  const untrusted = tokensUntrustedBecause(parts);
  if (untrusted !== undefined) found.push(toAlertCause('no_leader', untrusted));
  if (index === 0) add('membership', "This node has just joined and is waiting for the cluster's data.");
  else if (removal.isRemoved) {
    const next = 'Stop it, or empty its data directory and add it again.';
    add('membership', 'This node was removed from the cluster.', next);
  } else if (!configuration.voters.includes(node)) add('membership', 'This node is catching up and cannot vote yet.');
  return found;
}

async function memberInfo({ options, store, state, log, directory, machine, replica }: NodeParts): Promise<MemberInfo> {
  const { term, commit, followers } = replica.status();
  const { index: applied, configuration } = machine.now;
  return {
    state: 'member',
    ...directory.identity,
    hub: store.hubId,
    hub_key: options.key().key,
    version: options.version,
    members: [...directory.all()],
    voters: [...configuration.voters],
    role: replica.role === 'leader' ? 'leader' : 'follower',
    leader: replica.leader,
    term,
    commit,
    applied,
    sequence: state.head.sequence,
    free_bytes: await readFreeBytes(options.folder),
    sync_ms: log.syncMs,
    write_fault: replica.writeError?.message,
    matches: [...followers].map(([id, { match, recentlyActive }]) => ({ id, match, active: recentlyActive })),
  };
}
