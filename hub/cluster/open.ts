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
  const nodeData = await openNodeData(options).catch((error: unknown) => {
    throw withoutRepairAdvice(error);
  });
  try {
    const parts = buildNode(options, node, nodeData);
    const { admin, directory, machine, rejectedEntries, replica } = parts;
    connectEvents(parts);
    const peerServer = openPeerServer(parts);
    directory.update(machine.clusterState.members);
    replica.start();
    rejectedEntries.start(() => replica.catchUp());
    await replica.waitApplied(replica.status().commit, START_TIMEOUT_MS);
    const listPeers = async (): Promise<readonly PeerRow[]> => directory.status(await getMemberInfo(parts));
    const cluster: ClusterNode = { identity: node.identity, peerServer, admin, members: listPeers };
    return { engine: createLogEngine(parts, peerServer), cluster };
  } catch (error) {
    await nodeData.store.close();
    throw error;
  }
}

type NodeParts = ReturnType<typeof buildNode>;

function buildNode(options: RaftEngineOptions, node: JoinedNode, nodeData: NodeData) {
  const { store, state: clusterState, isRedacting } = nodeData;
  const { log, recoveredLog } = nodeData.raft;
  const { config, folder, warn, crash, commandVersion = COMMAND_VERSION } = options;
  const state = store.createState();
  const closeController = new AbortController();
  const directory = new MemberDirectory(node, config.secret, commandVersion, () => getMinNodeVersion(state.clients));
  const fetchLines = createLineFetcher(directory, warn, closeController.signal);
  const machine = new StateMachine({ store, state, cluster: clusterState, isRedacting, fetchLines });
  const rejectedEntries = new RejectedEntries(folder, (keys) => store.findEntries(keys), warn, crash);
  const replica = new Replica({
    id: node.identity.node,
    log,
    recoveredLog,
    machine,
    keepEntries: config.keepEntries,
    warn,
    send: (message) => directory.send(message),
    saveRejected: (entries) => rejectedEntries.save(entries, new Date()),
    // The replica has already stopped, so this node acknowledges nothing while the error is being recorded.
    crash: (error) => {
      if (error instanceof LostEntriesError) recordLostEntries(options.disk, folder, error).then(crash, crash);
      else crash(error);
    },
  });
  const engine = new RaftEngine(replica, machine, directory);
  const admin = new ClusterAdmin(replica, machine, directory);
  const incomingCheck = new IncomingEntryCheck(machine, warn);
  const removalCheck = new RemovalCheck(directory, machine, crash);
  const services = { engine, admin, incomingCheck, removalCheck };
  return {
    options,
    store,
    state,
    log,
    closeController,
    directory,
    machine,
    rejectedEntries,
    replica,
    ...services,
  };
}

function connectEvents({ options, directory, machine, replica, engine, admin }: NodeParts): void {
  machine.on('members', (members) => directory.update(members));
  directory.on('undelivered', (node) => replica.act((core) => core.reportUnreachable(node)));
  directory.on('closed', (node) => replica.handleDisconnect(node));
  directory.on('opened', () => engine.handleClusterChange());
  replica.on('applied', (entry, results) => engine.handleApplied(entry, results));
  replica.on('changed', () => {
    directory.leader = replica.leader;
    engine.handleClusterChange();
    // A leader that can't write transfers leadership to a node that can.
    if (replica.role === 'leader' && replica.writeError !== undefined) admin.handOver().catch(options.crash);
  });
}

function openPeerServer(parts: NodeParts): PeerServer {
  const { options, store, directory, replica, engine, admin, incomingCheck } = parts;
  const { key, commandVersion = COMMAND_VERSION, warn, crash } = options;
  const getInfo = (): Promise<MemberInfo> => getMemberInfo(parts);
  return new PeerServer({
    secret: directory.secret,
    identity: directory.identity,
    commandVersion,
    warn,
    crash,
    getTrust: () => key().trust,
    findRejectionReason: (peer, version) => directory.findRejectionReason(peer, version),
    onMessage: (message, { node }) => {
      if (incomingCheck.accepts(message, node)) replica.step(message);
    },
    handleRequest: (name, body, frameParts) =>
      handlePeerRequest({ store, engine, admin, getInfo }, name, body, frameParts),
    onClose: (peer) => replica.handleDisconnect(peer.node),
  });
}

function createLogEngine(parts: NodeParts, peerServer: PeerServer): LogEngine {
  const { store, state, directory, machine, replica, engine, admin } = parts;
  let closePromise: Promise<void> | undefined;
  return {
    ...createStoreAccessors(store, state),
    hasCursor: async (cursor) => {
      // If the cursor is ahead of this node, either the cursor came from another hub or this node is lagging.
      if (cursor.sequence <= state.head.sequence || (await replica.catchUp())) return store.hasCursor(cursor);
      const message = `This node has not caught up to sequence ${cursor.sequence} yet. Try again, or use another node.`;
      throw new HubError('no_leader', message);
    },
    catchUp: async () => {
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
      writeFailure: replica.writeError?.message,
    }),
    onCommit: (listener) => {
      machine.on('lines', listener);
      return () => void machine.off('lines', listener);
    },
    onClients: (listener) => void machine.on('clients', listener),
    getTokenTrustError: () => getTokenTrustError(parts),
    addresses: () => directory.listMembers().map(({ address }) => address),
    otherAddresses: () => directory.listOtherMembers().map(({ address }) => address),
    alerts: () => getAlerts(parts),
    handOver: () => admin.handOver(),
    close: () => (closePromise ??= closeNode(parts, peerServer)),
  };
}

async function closeNode(parts: NodeParts, peerServer: PeerServer): Promise<void> {
  const { store, closeController, directory, rejectedEntries, replica, engine, admin, removalCheck } = parts;
  await engine.drain();
  closeController.abort();
  admin.close();
  removalCheck.close();
  try {
    await replica.close();
  } finally {
    // Clean up even after a failed write, so peers don't keep waiting for this node.
    await rejectedEntries.close();
    peerServer.close();
    directory.close();
    await store.close();
  }
}

function getTokenTrustError({ options, replica }: NodeParts): HubError | undefined {
  const { maxAuthAgeMs } = options.config;
  if (replica.leaderlessMs <= maxAuthAgeMs) return undefined;
  return new HubError(
    'no_leader',
    `This node has had no leader for more than ${formatDuration(maxAuthAgeMs)} (--max-auth-age). It may have missed token ` +
      'revocations, so it is rejecting all clients. Use another node.',
  );
}

function getAlerts(parts: NodeParts): readonly AlertCause[] {
  const { store, directory, machine, rejectedEntries, replica, incomingCheck, removalCheck } = parts;
  const { node } = directory.identity;
  const { configuration, index } = machine.clusterState;
  const { writeError } = replica;
  const alerts = [...store.alerts];
  const addAlert = (name: AlertCause['name'], message: string, advice?: string): void =>
    void alerts.push({ name, what: message, next: advice });
  if (writeError !== undefined) alerts.push(toAlertCause('disk_full', writeError));
  if (rejectedEntries.errorMessage !== undefined) addAlert('disk_full', rejectedEntries.errorMessage);
  const rejectionReason = incomingCheck.findError(replica.leader);
  if (rejectionReason !== undefined) addAlert('versions', rejectionReason, 'Upgrade this node, or check the leader.');
  for (const problem of directory.listVersionProblems())
    addAlert('versions', `The node at ${problem}.`, 'Upgrade or remove it.');
  if (replica.leader === NO_NODE) {
    const unreachableNote = directory.describeUnreachable('. Currently ');
    addAlert(
      'no_leader',
      `There is no leader. Writes are rejected until a majority of the nodes is connected${unreachableNote}.`,
    );
  }
  const trustError = getTokenTrustError(parts);
  if (trustError !== undefined) alerts.push(toAlertCause('no_leader', trustError));
  if (index === 0) addAlert('membership', "This node has just joined and is waiting for the cluster's data.");
  else if (removalCheck.isRemoved) {
    const advice = 'Stop it, or empty its data directory and add it again.';
    addAlert('membership', 'This node was removed from the cluster.', advice);
  } else if (!configuration.voters.includes(node))
    addAlert('membership', 'This node is catching up and cannot vote yet.');
  return alerts;
}

async function getMemberInfo({
  options,
  store,
  state,
  log,
  directory,
  machine,
  replica,
}: NodeParts): Promise<MemberInfo> {
  const { term, commit, followers } = replica.status();
  const { index: appliedIndex, configuration } = machine.clusterState;
  return {
    state: 'member',
    ...directory.identity,
    hub: store.hubId,
    hub_key: options.key().key,
    version: options.version,
    members: [...directory.listMembers()],
    voters: [...configuration.voters],
    role: replica.role === 'leader' ? 'leader' : 'follower',
    leader: replica.leader,
    term,
    commit,
    applied: appliedIndex,
    sequence: state.head.sequence,
    free_bytes: await readFreeBytes(options.folder),
    sync_ms: log.syncMs,
    write_fault: replica.writeError?.message,
    matches: [...followers].map(([id, { match, recentlyActive }]) => ({ id, match, active: recentlyActive })),
  };
}
