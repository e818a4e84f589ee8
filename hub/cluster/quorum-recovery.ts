/**
 * Recovers a cluster that has permanently lost quorum. `ctx hub recover` shows how much data a stopped node has, so the
 * operator can compare the surviving nodes. With `--force`, the command turns the node into a new cluster. There is no
 * way to tell which of the node's entries were committed, so all of them are treated as committed. The cluster gets a
 * new ID so that nodes from the old cluster can't rejoin.
 */

import { randomUUID } from 'node:crypto';
import fsp from 'node:fs/promises';
import path from 'node:path';
import { HubError } from '../../core/base/errors';
import { dataFiles } from '../data-dir/data-directory';
import { type Disk, nodeDisk } from '../data-dir/disk';
import { readMeta } from '../data-dir/meta-file';
import { readLastAfterWatermark } from '../store/integrity/watermark';
import { RECOVERED_FOLDER_PREFIX } from '../store/log-copies';
import { type NodeFile, openNodeData, type NodeData, raftLogFolder, readNodeFile, writeNodeFile } from './node-data';
import { recoverSegments } from './raft-log/recover';
import { EMPTY_CONFIGURATION } from './raft/configuration';
import { LOG_START } from './raft/message';
import { type RaftWatermark, StateMachine } from './state-machine';

type JoinedFile = NodeFile & { readonly joined: NonNullable<NodeFile['joined']> };

export type DataExtent = Awaited<ReturnType<typeof readDataExtent>>;

async function readJoinedFile(disk: Disk, folder: string): Promise<JoinedFile> {
  const nodeFile = await readNodeFile(disk, folder);
  if (nodeFile?.joined !== undefined) return { ...nodeFile, joined: nodeFile.joined };
  throw new HubError('invalid', `Nothing to recover: ${folder} does not belong to a cluster node.`);
}

/**
 * Reports how much data a node has, without modifying it.
 * @throws HubError `bad_data` if the Raft log is corrupt
 */
export async function readDataExtent(disk: Disk, folder: string) {
  const nodeFile = await readJoinedFile(disk, folder);
  const options = { disk, folder: raftLogFolder(folder), warn: () => undefined, readOnly: true };
  const recovery = (await disk.stat(options.folder)) === undefined ? undefined : await recoverSegments(options);
  const watermarkSequence = (await readMeta(disk, dataFiles(folder)))?.meta.watermark.sequence ?? 0;
  return {
    file: nodeFile,
    raftPosition: recovery?.recoveredLog.entries.at(-1) ?? recovery?.recoveredLog.base ?? LOG_START,
    sequence: (await readLastAfterWatermark(disk, folder))?.sequence ?? watermarkSequence,
  };
}

async function copyState(folder: string, now: Date): Promise<string> {
  const copyDir = path.join(folder, `${RECOVERED_FOLDER_PREFIX}${now.toISOString().replaceAll(/[-:]/g, '')}`);
  await fsp.mkdir(copyDir, { mode: 0o700 });
  for (const name of ['raft', 'meta.json', 'clients.json', 'clients.known.json']) {
    if ((await nodeDisk.stat(path.join(folder, name))) === undefined) continue;
    await fsp.cp(path.join(folder, name), path.join(copyDir, name), { recursive: true, preserveTimestamps: true });
  }
  await nodeDisk.syncFolder(copyDir);
  return copyDir;
}

/** @param folder a data directory that the caller has locked */
export async function recoverCluster(folder: string, warn: (message: string) => void, now: Date) {
  const nodeFile = await readJoinedFile(nodeDisk, folder);
  const copyDir = await copyState(folder, now);
  const nodeData = await openNodeData({ disk: nodeDisk, folder, warn });
  try {
    return { ...(await recoverFrom(nodeData, nodeFile, folder)), copy: copyDir };
  } finally {
    await nodeData.store.close();
  }
}

async function recoverFrom({ store, raft, state: clusterState }: NodeData, nodeFile: JoinedFile, folder: string) {
  const { format, uid, address } = nodeFile;
  const { node } = nodeFile.joined;
  const { log, recoveredLog } = raft;

  const state = store.createState();
  const previousSequence = state.head.sequence;
  const pendingEntries = recoveredLog.entries.filter(({ index }) => index > clusterState.index);
  const rejectFetch = (): Promise<never> =>
    Promise.reject(new HubError('no_leader', 'There are no peers to read from.'));
  const machine = new StateMachine({
    store,
    state,
    cluster: clusterState,
    fetchLines: rejectFetch,
    fetchPositions: rejectFetch,
  });
  for (const entry of pendingEntries) await machine.apply(entry);

  const lastPosition = pendingEntries.at(-1) ?? clusterState;
  const changedNodeIds = pendingEntries
    .filter((entry) => entry.kind === 'configuration')
    .map(({ change }) => change.node);
  const base = { term: Math.max(recoveredLog.hardState.term, lastPosition.term) + 1, index: lastPosition.index + 1 };
  const contacts = [{ id: node, uid, address }];
  const watermark: RaftWatermark = {
    index: base.index,
    term: base.term,
    configuration: { ...EMPTY_CONFIGURATION, voters: [node] },
    members: contacts,
    nextId: Math.max(clusterState.nextId, ...[node, ...changedNodeIds].map((id) => id + 1)),
    snapshot: 'installed',
    clients: state.clients.version,
  };

  await store.writeWatermark('in use', watermark);
  const hardState = { term: base.term, vote: 0, commit: base.index };
  await log.write({ restore: base, hardState, entries: [], sync: true });
  await log.close();

  const joined = { cluster: randomUUID(), node, contacts };
  const former_clusters = [...(nodeFile.former_clusters ?? []), nodeFile.joined.cluster];
  // Clear `lost` and `replaced_by`, which are only about the old cluster.
  await writeNodeFile(nodeDisk, folder, { format, uid, address, joined, former_clusters });

  const { sequence } = state.head;
  // These entries were only in this node's Raft log, and may or may not have been committed.
  const rescuedCount = sequence - previousSequence;
  return { node, address, sequence, rescued: rescuedCount };
}
