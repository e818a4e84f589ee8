/** The first start of a node: it founds a cluster, alone or with others, or waits to be added to one. */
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

/** A founder's log begins with a snapshot, because new nodes learn the members from it. */
const FOUNDING = { term: 1, index: 1 } as const;

export async function joinCluster(options: JoinOptions): Promise<JoinedNode> {
  const { disk, folder, config } = options;
  const { advertise, peers } = config;
  const found = await readNodeFile(disk, folder);
  if (found?.lost !== undefined) throw createLostDataError(found.lost);
  if (found?.joined !== undefined) {
    const { address } = found;
    // The first start warned too, but the operator may have dropped `--host` since.
    const hint = getUnreachableHint(options.host, address, []);
    if (hint !== undefined) options.warn(`This node may be unreachable: ${hint}`);
    if (advertise === undefined || advertise === address) return joinedNode(found, found.joined);
    const why = `The cluster knows this node as ${address}, not ${advertise}. Remove it and add it again to change that.`;
    throw new HubError('config', why);
  }
  if (found === undefined) await assertNotLostNode(disk, folder);
  if (advertise === undefined || !peers.includes(advertise)) {
    const why =
      'The first start of a node needs --advertise <own address> and --peers <all addresses, including its own>.';
    throw new HubError('usage', why);
  }
  const files = dataFiles(folder);
  const meta = (await readMeta(disk, files))?.meta;
  const hasGaps = meta !== undefined && meta.gaps.length > 0;
  const isWritten = meta !== undefined && meta.watermark.sequence > 0;
  if (!hasGaps && !isWritten && !(await hasData(disk, files))) {
    // The directory is new, or left from an interrupted founding.
    return becomeMember(options, found?.address === advertise ? found : createNodeFile(advertise));
  }
  if (peers.length > 1) {
    throw new HubError(
      'config',
      `${folder} already contains the log of a hub. To turn that hub into a cluster, start it with only --peers ${advertise}, ` +
        'then add the others: ctx hub peer add <address>. To start from scratch, choose an empty --data-dir.',
    );
  }
  // Only `meta.json` of this machine records which entries a repair lost, and other nodes would miss them.
  if (hasGaps) {
    throw new HubError(
      'config',
      `The log in ${folder} lost entries in a repair, so it cannot become that of a cluster. Nothing was changed.`,
      { advice: `Start a new cluster, and copy the entries into it: ctx hub import ${files.entries}.` },
    );
  }
  const store = await openStore({ ...options, now: Date.now });
  // A single hub becomes a cluster of one node and continues its log. No other node knows an earlier uid of it.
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

/** Makes this node a member. The last write completes this; after an interruption, the next start repeats all of it. */
async function begin(options: JoinOptions, node: NodeFile, formation: Bootstrap, store: Store): Promise<JoinedNode> {
  const { disk, folder, warn } = options;
  const { cluster, members, isFounder } = formation;
  try {
    // A backup of another cluster or an interrupted founding may have left these.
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
