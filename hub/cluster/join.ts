/**
 * Handles a node's first start. The node either founds a cluster (alone or with peers) or waits to be added to an
 * existing one.
 */

import { HubError } from '../../core/base/errors';
import { shellQuote } from '../../core/base/shell-quote';
import { getUnreachableHint } from '../config/cluster-config';
import { dataFiles, hasData, writeHubId } from '../data-dir/data-directory';
import type { Disk } from '../data-dir/disk';
import { removeIfExists } from '../data-dir/durable-file';
import { readMeta } from '../data-dir/meta-file';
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
const FOUNDING_POSITION = { term: 1, index: 1 } as const;

export async function joinCluster(options: JoinOptions): Promise<JoinedNode> {
  const { disk, folder, config } = options;
  const { advertise, peers } = config;
  const nodeFile = await readNodeFile(disk, folder);
  if (nodeFile?.lost !== undefined) throw createLostDataError(nodeFile.lost);

  if (nodeFile?.joined !== undefined) {
    const { address } = nodeFile;
    // Warn on every start, because the operator may have removed `--host` since the first start.
    const hint = getUnreachableHint(options.host, address, []);
    if (hint !== undefined) options.warn(`This node may be unreachable: ${hint}`);
    if (advertise === undefined || advertise === address) return toJoinedNode(nodeFile, nodeFile.joined);
    const message = `The cluster knows this node as ${address}, not ${advertise}. To change its address, remove the node and add it again.`;
    throw new HubError('config', message);
  }

  if (nodeFile === undefined) await assertNotLostNode(disk, folder);
  if (advertise === undefined || !peers.includes(advertise)) {
    const message =
      "On its first start, a node needs --advertise <this node's address> and --peers <all addresses, including this node's>.";
    throw new HubError('usage', message);
  }

  const files = dataFiles(folder);
  const meta = (await readMeta(disk, files))?.meta;
  const hasGaps = meta !== undefined && meta.gaps.length > 0;
  const hasEntries = meta !== undefined && meta.watermark.sequence > 0;
  if (!hasGaps && !hasEntries && !(await hasData(disk, files))) {
    // The directory is new or left over from an interrupted bootstrap.
    return becomeMember(options, nodeFile?.address === advertise ? nodeFile : createNodeFile(advertise));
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
      { advice: `Start a new cluster and import the entries: ctx hub import ${shellQuote(files.entries)}.` },
    );
  }

  await options.beforeConversion?.();
  const store = await openStore({ ...options, now: Date.now });
  // Convert a single hub to a one-node cluster with the same log. It is safe to generate a new UID, because no peer
  // knows the old one.
  const newNodeFile = createNodeFile(advertise);
  await writeNodeFile(disk, folder, newNodeFile);
  const members = [{ id: 1, uid: newNodeFile.uid, address: advertise }];
  const identity = { cluster: store.hubId, hub: store.hubId, hubKey: options.key().key, node: 1 };
  return completeJoin(options, newNodeFile, { ...identity, members, isFounder: true }, store);
}

const toJoinedNode = (
  { uid, address, former_clusters: formerClusters = [], replaced_by: replacedBy }: NodeFile,
  { cluster, node, contacts }: NonNullable<NodeFile['joined']>,
): JoinedNode => ({ identity: { cluster, node, uid, address }, contacts, formerClusters, replacedBy });

async function becomeMember(options: JoinOptions, nodeFile: NodeFile): Promise<JoinedNode> {
  const { disk, folder, config, bootstrapView } = options;
  const { uid, address } = nodeFile;
  await writeNodeFile(disk, folder, nodeFile);
  const info = { state: 'forming' as const, uid, address, peers: [...config.peers], hub_key: options.key().key };
  const closeServer = await openBootstrapServer(options, info);
  let bootstrap: Bootstrap;
  try {
    bootstrap = await bootstrapCluster(options, info);
  } finally {
    await closeServer();
    await bootstrapView?.close();
  }
  const files = dataFiles(folder);
  await removeIfExists(disk, files.meta);
  await writeHubId(disk, files, bootstrap.hub);
  return completeJoin(options, nodeFile, bootstrap, await openStore({ ...options, now: Date.now }));
}

/** Makes this node a member. The last write is the commit point, so an interrupted attempt restarts from scratch. */
async function completeJoin(
  options: JoinOptions,
  nodeFile: NodeFile,
  bootstrap: Bootstrap,
  store: Store,
): Promise<JoinedNode> {
  const { disk, folder, warn } = options;
  const { cluster, members, isFounder } = bootstrap;
  try {
    // Clear any Raft state left by another cluster's backup or an interrupted bootstrap.
    await removeOldLog(disk, raftLogFolder(folder));
    await store.forgetRaftLog();
    if (bootstrap.hubKey !== options.key().key) await options.replaceKey(bootstrap.hubKey);
    if (isFounder) await foundCluster(options, store, members);
  } finally {
    await store.close();
  }
  const membership = { cluster, node: bootstrap.node, contacts: [...members] };
  await writeNodeFile(disk, folder, { ...nodeFile, joined: membership });
  warn(`Node ${membership.node} (${nodeFile.address}) is now part of cluster ${cluster}.`);
  return toJoinedNode(nodeFile, membership);
}

async function foundCluster(
  { disk, folder, warn }: JoinOptions,
  store: Store,
  members: readonly Member[],
): Promise<void> {
  const { log } = await RaftLog.open({ disk, folder: raftLogFolder(folder), warn });
  const hardState = { term: FOUNDING_POSITION.term, vote: 0, commit: FOUNDING_POSITION.index };
  await log.write({ hardState, restore: FOUNDING_POSITION, entries: [], sync: true });
  await log.close();
  const voters = members.map(({ id }) => id);
  const watermark: RaftWatermark = {
    ...FOUNDING_POSITION,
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
