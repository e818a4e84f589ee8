/**
 * Handles a node's first start. The node either founds a cluster (alone or with peers) or waits to be added to an
 * existing one.
 */
import { HubError } from '../../core/base/errors';
import { getUnreachableHint } from '../config/cluster-config';
import { dataFiles, hasData, writeHubId } from '../data-dir/data-directory';
import type { Disk } from '../data-dir/disk';
import { readMeta } from '../data-dir/meta-file';
import { removeIfExists } from '../data-dir/durable-file';
import { openStore } from '../store/open';
import type { Store } from '../store/store';
import { bootstrapCluster, type Bootstrap, type JoinOptions, openBootstrapServer } from './bootstrap';
import type { JoinedNode } from './member-directory';
import type { Member } from './member-status';
import {
  createLostDataError,
  createNodeFile,
  type NodeFile,
  raftLogFolder,
  readNodeFile,
  assertNotLostNode,
  writeNodeFile,
} from './node-data';
import { RaftLog } from './raft-log/raft-log';
import { EMPTY_CONFIGURATION } from './raft/configuration';
import type { RaftWatermark } from './state-machine';

/** A founder's log starts with a snapshot, because new nodes learn the membership from a snapshot. */
const FOUNDING = { term: 1, index: 1 } as const;

export async function joinCluster(options: JoinOptions): Promise<JoinedNode> {
  const { disk, folder, config } = options;
  const { advertise, peers } = config;
  const found = await readNodeFile(disk, folder);
  if (found?.lost !== undefined) throw createLostDataError(found.lost);
  if (found?.joined !== undefined) {
    const { address } = found;
    // Warn on every start, because the operator may have removed `--host` since the first start.
    const hint = getUnreachableHint(options.host, address, []);
    if (hint !== undefined) options.warn(`This node may be unreachable: ${hint}`);
    if (advertise === undefined || advertise === address) return joinedNode(found, found.joined);
    const why = `The cluster knows this node as ${address}, not ${advertise}. To change its address, remove the node and add it again.`;
    throw new HubError('config', why);
  }
  if (found === undefined) await assertNotLostNode(disk, folder);
  if (advertise === undefined || !peers.includes(advertise)) {
    const why =
      "On its first start, a node needs --advertise <this node's address> and --peers <all addresses, including this node's>.";
    throw new HubError('usage', why);
  }
  const files = dataFiles(folder);
  const meta = (await readMeta(disk, files))?.meta;
  const hasGaps = meta !== undefined && meta.gaps.length > 0;
  const isWritten = meta !== undefined && meta.watermark.sequence > 0;
  if (!hasGaps && !isWritten && !(await hasData(disk, files))) {
    // The directory is new or left over from an interrupted bootstrap.
    return becomeMember(options, found?.address === advertise ? found : createNodeFile(advertise));
  }
  if (peers.length > 1) {
    throw new HubError(
      'config',
      `${folder} already contains a hub's log. To convert that hub to a cluster, start it with only --peers ${advertise}, ` +
        'then add the other nodes: ctx hub peer add <address>. To start from scratch, choose an empty --data-dir.',
    );
  }
  // Sequence gaps left by a repair are recorded only in the local `meta.json`, so other nodes wouldn't know about them.
  if (hasGaps) {
    throw new HubError(
      'config',
      `Cannot convert ${folder} to a cluster because its log lost entries in a repair. Nothing was changed.`,
      { advice: `Start a new cluster and import the entries: ctx hub import ${files.entries}.` },
    );
  }
  const store = await openStore({ ...options, now: Date.now });
  // Convert a single hub to a one-node cluster with the same log. It is safe to generate a new UID, because no peer
  // knows the old one.
  const node = createNodeFile(advertise);
  await writeNodeFile(disk, folder, node);
  const members = [{ id: 1, uid: node.uid, address: advertise }];
  const identity = { cluster: store.hubId, hub: store.hubId, hubKey: options.key().key, node: 1 };
  return begin(options, node, { ...identity, members, isFounder: true }, store);
}

const joinedNode = (
  { uid, address }: NodeFile,
  { cluster, node, contacts }: NonNullable<NodeFile['joined']>,
): JoinedNode => ({ identity: { cluster, node, uid, address }, contacts });

async function becomeMember(options: JoinOptions, node: NodeFile): Promise<JoinedNode> {
  const { disk, folder, config, forming } = options;
  const { uid, address } = node;
  await writeNodeFile(disk, folder, node);
  const info = { state: 'forming' as const, uid, address, peers: [...config.peers], hub_key: options.key().key };
  const close = await openBootstrapServer(options, info);
  let formation: Bootstrap;
  try {
    formation = await bootstrapCluster(options, info);
  } finally {
    await close();
    await forming?.done();
  }
  const files = dataFiles(folder);
  await removeIfExists(disk, files.meta);
  await writeHubId(disk, files, formation.hub);
  return begin(options, node, formation, await openStore({ ...options, now: Date.now }));
}

/** Makes this node a member. The last write is the commit point, so an interrupted attempt restarts from scratch. */
async function begin(options: JoinOptions, node: NodeFile, formation: Bootstrap, store: Store): Promise<JoinedNode> {
  const { disk, folder, warn } = options;
  const { cluster, members, isFounder } = formation;
  try {
    // Clear any Raft state left by another cluster's backup or an interrupted bootstrap.
    await removeOldLog(disk, raftLogFolder(folder));
    await store.forgetRaftLog();
    if (formation.hubKey !== options.key().key) await options.takeKey(formation.hubKey);
    if (isFounder) await found(options, store, members);
  } finally {
    await store.close();
  }
  const joined = { cluster, node: formation.node, contacts: [...members] };
  await writeNodeFile(disk, folder, { ...node, joined });
  warn(`Node ${joined.node} (${node.address}) is now part of cluster ${cluster}.`);
  return joinedNode(node, joined);
}

async function found({ disk, folder, warn }: JoinOptions, store: Store, members: readonly Member[]): Promise<void> {
  const { log } = await RaftLog.open({ disk, folder: raftLogFolder(folder), warn });
  const hardState = { term: FOUNDING.term, vote: 0, commit: FOUNDING.index };
  await log.write({ hardState, restore: FOUNDING, entries: [], sync: true });
  await log.close();
  const voters = members.map(({ id }) => id);
  const watermark: RaftWatermark = {
    ...FOUNDING,
    configuration: { ...EMPTY_CONFIGURATION, voters },
    members,
    nextId: Math.max(...voters) + 1,
    clients: store.initialClients.version,
  };
  await store.writeWatermark('in use', watermark);
}

async function removeOldLog(disk: Disk, logFolder: string): Promise<void> {
  if ((await disk.stat(logFolder)) === undefined) return;
  for (const name of await disk.list(logFolder)) await disk.remove(`${logFolder}/${name}`);
  await disk.syncFolder(logFolder);
}
