/**
 * Assembles a cluster node's engine. Each component depends only on components that were created earlier, and
 * communicates with later components through events.
 */

import { HubError, onHubError } from '../../core/base/errors';
import { isOutOfInodes } from '../../core/machine/files/inodes';
import { readFreeBytes } from '../data-dir/disk';
import { BEHIND_MESSAGE, Freshness } from '../engine/freshness';
import { type LogEngine, createStoreAccessors, executeCommand } from '../engine/log-engine';
import { COMMAND_VERSION } from '../state/commands';
import type { HubState } from '../state/hub-state';
import type { JoinOptions } from './bootstrap';
import { ClusterAdmin } from './cluster-admin';
import { CommitWatch } from './commit-watch';
import { RejectedEntries } from './discarded-entries';
import { digestAccess, HistoryCheck } from './history-check';
import { joinCluster } from './join';
import { type JoinedNode, MemberDirectory } from './member-directory';
import type { MemberInfo, PeerRow } from './member-status';
import { openNodeData, type NodeData, recordLostEntries, updateNodeFile, withoutRepairAdvice } from './node-data';
import { NodeHealth } from './node-health';
import { PeerMonitor } from './peer-monitor';
import { handlePeerRequest, IncomingEntryCheck, createSnapshotFetchers } from './peer-requests';
import type { PeerIdentity } from './peers/handshake';
import { PeerServer } from './peers/peer-server';
import { RaftEngine } from './raft-engine';
import { LostEntriesError, NO_NODE } from './raft/message';
import { RemovalCheck } from './removal-check';
import { Replica } from './replica';
import { SplitCheck } from './split-check';
import { StalledLeaderCheck } from './stalled-leader';
import { StateMachine } from './state-machine';
import { TrustFile } from './trust-file';
import { findUnconfirmedNodes } from './unconfirmed-nodes';

/** The maximum time that startup waits for previously committed entries to be applied. */
const START_TIMEOUT_MS = 60_000;

export interface RaftEngineOptions extends JoinOptions {
  readonly version: string;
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
    const { admin, directory, machine, rejectedEntries, replica, peerMonitor } = parts;
    connectEvents(parts);
    const peerServer = openPeerServer(parts);
    directory.update(machine.clusterState.members, machine.clusterState.nextId);
    parts.trustFile.load();
    replica.start();
    parts.commitWatch.start(() => {
      parts.stalledLeaderCheck.run();
      parts.trustFile.saveIfDue();
    });
    rejectedEntries.start(() => replica.catchUp());
    await replica.waitApplied(replica.status().commit, START_TIMEOUT_MS);
    peerMonitor.start();
    const cluster: ClusterNode = { identity: node.identity, peerServer, admin, members: () => peerMonitor.poll() };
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
  const directory = new MemberDirectory(node, config.secret, commandVersion);
  const fetchers = createSnapshotFetchers(directory, warn, closeController.signal);
  const machine = new StateMachine({ store, state, cluster: clusterState, isRedacting, ...fetchers });
  const rejectedEntries = new RejectedEntries(folder, (keys) => store.findEntries(keys), warn, crash);
  const saveReplacement = (address: string): Promise<void> =>
    updateNodeFile(options.disk, folder, { replaced_by: address });
  const splitCheck = new SplitCheck(node, saveReplacement, warn);

  const replica = new Replica({
    id: node.identity.node,
    log,
    recoveredLog,
    machine,
    keepEntries: config.keepEntries,
    warn,
    // A node of a replaced cluster falls silent, so that it can't give a majority to nodes that don't know yet.
    send: (message) => {
      if (splitCheck.error === undefined) directory.send(message);
    },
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
  const freshness = new Freshness(config.maxAuthAgeMs, () => performance.now());
  const historyCheck = new HistoryCheck(replica, store);
  const components = { store, directory, machine, replica, rejectedEntries, freshness, historyCheck };

  const getInfo = (): Promise<MemberInfo> => getMemberInfo({ options, state, log, ...components });
  const peerMonitor = new PeerMonitor(directory, getInfo, historyCheck, crash);
  const checks = { incomingCheck, removalCheck, splitCheck, peerMonitor };
  const health = new NodeHealth({ ...components, ...checks });
  const watches = {
    trustFile: new TrustFile(folder, freshness, config.maxAuthAgeMs),
    commitWatch: new CommitWatch(freshness, replica, peerMonitor, state.directory, crash),
    stalledLeaderCheck: new StalledLeaderCheck(replica, freshness, peerMonitor, admin, crash),
  };
  return { options, state, closeController, engine, admin, getInfo, health, ...components, ...checks, ...watches };
}

function connectEvents(parts: NodeParts): void {
  const { directory, machine, replica, engine, health, peerMonitor, splitCheck, commitWatch } = parts;
  machine.on('members', (members) => directory.update(members, machine.clusterState.nextId));

  directory.on('changed', () => {
    health.update();
    peerMonitor.pollInBackground();
  });
  directory.on('stranger', (peer) => splitCheck.handleStranger(peer));
  directory.on('recovered', (address) => splitCheck.handleRecovery(address));
  directory.on('undelivered', (node) => replica.act((core) => core.reportUnreachable(node)));
  directory.on('closed', (node) => replica.handleDisconnect(node));
  directory.on('opened', () => engine.handleClusterChange());

  replica.on('applied', (entry, results) => engine.handleApplied(entry, results));
  replica.on('applied', () => commitWatch.confirmApplied());
  replica.on('changed', () => {
    const hasNewLeader = replica.leader !== directory.leader && replica.leader !== NO_NODE;
    directory.leader = replica.leader;
    health.update();
    engine.handleClusterChange();
    parts.stalledLeaderCheck.run();
    // Wait until the replica has handled its output, because a check calls into it.
    if (hasNewLeader) queueMicrotask(() => commitWatch.checkInBackground());
  });
}

function openPeerServer(parts: NodeParts): PeerServer {
  const { options, store, directory, replica, engine, admin, incomingCheck, getInfo } = parts;
  const { key, commandVersion, warn, crash } = options;
  return new PeerServer({
    secret: directory.secret,
    identity: directory.identity,
    commandVersion,
    warn,
    crash,
    getTrust: () => key().trust,
    findRejectionReason: (peer) => directory.findRejectionReason(peer),
    onMessage: (message, peer) => {
      directory.connectIfNew(peer);
      if (incomingCheck.accepts(message, peer.node)) replica.step(message);
    },
    handleRequest: (name, body, frameParts) =>
      handlePeerRequest({ store, engine, admin, getInfo }, name, body, frameParts),
    onClose: (peer) => replica.handleDisconnect(peer.node),
  });
}

function createLogEngine(parts: NodeParts, peerServer: PeerServer): LogEngine {
  const { store, state, directory, machine, replica, engine, admin, health, splitCheck, peerMonitor } = parts;
  let closePromise: Promise<void> | undefined;
  const propose: LogEngine['propose'] = (command) =>
    splitCheck.error === undefined ? engine.propose(command) : Promise.reject(splitCheck.error);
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
      if (replica.leader !== NO_NODE && (await replica.catchUp())) return;
      // Report a stall instead of an invalid token, because this node may just lack the token, and the client would
      // give up.
      if (parts.freshness.isStalled) throw new HubError('no_leader', BEHIND_MESSAGE);
    },
    propose,
    addPositions: async (change) => {
      await executeCommand({ propose }, { kind: 'positions', ...change }, 'applied');
      // A follower gets the leader's result before it applies the command, and its user may ask at once.
      store.positions.record(change);
    },
    status: () => ({
      engine: 'raft',
      role: replica.role === 'leader' ? 'leader' : 'follower',
      writeFailure: health.findWriteFailure(),
      mayBeBehind: health.mayBeBehind,
    }),
    nodeId: directory.identity.uid,
    listRunningNodes: () =>
      directory.listMembers().map(({ uid, address }) => ({ id: uid, address, isLive: peerMonitor.isLive(uid) })),
    findUnconfirmedNodes: () => findUnconfirmedNodes(replica, directory),
    onCommit: (listener) => {
      machine.on('lines', listener);
      return () => void machine.off('lines', listener);
    },
    onClients: (listener) => void machine.on('clients', listener),
    getTokenTrustError: () => health.getTokenTrustError(),
    addresses: () => directory.listMembers().map(({ address }) => address),
    otherAddresses: () => directory.listOtherMembers().map(({ address }) => address),
    alerts: () => health.listAlerts(),
    notes: () => peerMonitor.listNotes(),
    handOver: () => admin.handOver(),
    close: () => (closePromise ??= closeNode(parts, peerServer)),
  };
}

async function closeNode(parts: NodeParts, peerServer: PeerServer): Promise<void> {
  const { store, closeController, directory, rejectedEntries, replica, engine, admin, removalCheck } = parts;

  parts.peerMonitor.close();
  parts.commitWatch.close();
  parts.trustFile.save();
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
    // A node with a full disk must still stop cleanly, and release its lock.
    const warn = ({ message }: HubError): void => parts.options.warn(`Could not close the log cleanly: ${message}`);
    await store.close().catch(onHubError(warn));
  }
}

interface MemberInfoSources {
  readonly options: RaftEngineOptions;
  readonly store: NodeData['store'];
  readonly state: HubState;
  readonly log: NodeData['raft']['log'];
  readonly directory: MemberDirectory;
  readonly machine: StateMachine;
  readonly replica: Replica;
  readonly rejectedEntries: RejectedEntries;
  readonly freshness: Freshness;
  readonly historyCheck: HistoryCheck;
}

const describeFullDisk = (folder: string): string =>
  isOutOfInodes(folder) ? 'its disk has no free inodes' : 'its disk is full';

async function getMemberInfo({
  options,
  store,
  state,
  log,
  directory,
  machine,
  replica,
  rejectedEntries,
  freshness,
  historyCheck,
}: MemberInfoSources): Promise<MemberInfo> {
  const { term, commit, last, followers } = replica.status();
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
    history: {
      term: machine.clusterState.term,
      digest: state.head.digest,
      access: digestAccess(state.clients),
      differs_from: historyCheck.differingNodes,
    },
    free_bytes: await readFreeBytes(options.folder),
    sync_ms: log.syncMs,
    write_fault: replica.writeError === undefined ? undefined : describeFullDisk(options.folder),
    last,
    stalled: freshness.isStalled,
    // An unreadable file must not make the node look unreachable. `ctx hub rejected` reports the error.
    rejected: await rejectedEntries.count().catch(() => undefined),
    time_ms: Date.now(),
    matches: [...followers].map(([id, { match, recentlyActive }]) => ({ id, match, active: recentlyActive })),
  };
}
