/**
 * Opens and validates a cluster node's data directory. `raft/node.json` identifies the node and its cluster. The entry
 * log, client table and Raft log must be consistent. A node that lost acknowledged data must not start, because it
 * would vote and count toward a quorum as if it still had that data (thesis §3.8).
 */

import { randomUUID } from 'node:crypto';
import path from 'node:path';
import * as z from 'zod';
import { HubError, getErrorMessage, onHubError } from '../../core/base/errors';
import { shellQuote } from '../../core/base/shell-quote';
import { entryKey, type StampedEntry } from '../../core/model/entry/entry';
import { describeSchemaError } from '../../core/model/protocol/schemas';
import { dataFiles, createDataFolders, RepairableError } from '../data-dir/data-directory';
import type { Disk } from '../data-dir/disk';
import { readWholeFile, replaceWholeFile } from '../data-dir/durable-file';
import { encodeJsonFile, readMeta } from '../data-dir/meta-file';
import { truncateToWatermark, readLastAfterWatermark } from '../store/integrity/watermark';
import { openStore } from '../store/open';
import type { Store } from '../store/store';
import type { JoinOptions } from './bootstrap';
import { decodeBatch } from './command-batch';
import { memberSchema } from './member-status';
import { type OpenedRaftLog, RaftLog } from './raft-log/raft-log';
import { EMPTY_CONFIGURATION } from './raft/configuration';
import type { RaftEntry, LostEntriesError } from './raft/message';
import { type ClusterState, parseRaftWatermark, type RaftWatermark } from './state-machine';

export const nodeFileSchema = z.object({
  format: z.literal(1),
  uid: z.string(),
  address: z.string(),
  /** Set once the node has joined a cluster. Until then, the node doesn't vote. */
  joined: z.object({ cluster: z.string(), node: z.int().min(1), contacts: z.array(memberSchema) }).optional(),
  /**
   * Set if a leader discovered that this node had lost entries. The text explains why the node must never vote again.
   */
  lost: z.string().optional(),
  /** The IDs of the clusters that were replaced by recoveries on this node. */
  former_clusters: z.array(z.string()).optional(),
  /** The address of the node whose recovery replaced this node's cluster. */
  replaced_by: z.string().optional(),
});
export type NodeFile = z.infer<typeof nodeFileSchema>;

export const raftFolder = (dataDir: string): string => path.join(dataDir, 'raft');
export const raftLogFolder = (dataDir: string): string => path.join(dataDir, 'raft', 'log');
const nodeFilePath = (dataDir: string): string => path.join(raftFolder(dataDir), 'node.json');

export async function readNodeFile(disk: Disk, dataDir: string): Promise<NodeFile | undefined> {
  const file = nodeFilePath(dataDir);
  const bytes = await readWholeFile(disk, file);
  if (bytes === undefined) {
    const logFolder = raftLogFolder(dataDir);
    if ((await disk.stat(logFolder)) === undefined) return undefined;
    throw createUnknownNodeError(`${file} is missing, but ${logFolder} exists`);
  }
  try {
    return nodeFileSchema.parse(JSON.parse(bytes.toString()));
  } catch (error) {
    const reason = error instanceof z.ZodError ? describeSchemaError(error) : 'it is not valid JSON';
    throw createUnknownNodeError(`${file} is corrupt (${reason})`, error);
  }
}

const createUnknownNodeError = (problem: string, cause?: unknown): HubError =>
  new HubError(
    'bad_data',
    `${problem}. Cannot determine this node's identity. Restore the file, or remove this node ` +
      '(ctx hub peer remove), empty its data directory and add it again (ctx hub peer add).',
    { cause },
  );

export async function writeNodeFile(disk: Disk, dataDir: string, nodeFile: NodeFile): Promise<void> {
  await createDataFolders(disk, raftFolder(dataDir));
  await replaceWholeFile(disk, nodeFilePath(dataDir), encodeJsonFile(nodeFile));
}

export async function updateNodeFile(disk: Disk, dataDir: string, change: Partial<NodeFile>): Promise<void> {
  const nodeFile = await readNodeFile(disk, dataDir);
  if (nodeFile !== undefined) await writeNodeFile(disk, dataDir, { ...nodeFile, ...change });
}

export const createNodeFile = (address: string): NodeFile => ({ format: 1, uid: randomUUID(), address });

const REPLACE_NODE_ADVICE =
  'Remove it (ctx hub peer remove), empty its data directory, and add it again (ctx hub peer add).';

export const createLostDataError = (reason: string): HubError =>
  new HubError(
    'bad_data',
    `${reason}. This node lost acknowledged data and must not vote again. ${REPLACE_NODE_ADVICE}`,
  );

/** Overrides the store's advice to run `ctx hub repair`, which would make this node's log diverge from its peers'. */
export function withoutRepairAdvice(error: unknown): unknown {
  if (!(error instanceof RepairableError)) return error;
  const advice = `However, a cluster node cannot be repaired. If you cannot restore the files, replace the node. ${REPLACE_NODE_ADVICE}`;
  return new HubError(error.code, `${error.message}\n${advice}`, { cause: error });
}

const describeLogEnd = (folder: string, lastIndex: number, evidence: string): string =>
  `The Raft log in ${raftLogFolder(folder)} ends at entry ${lastIndex}, but ${evidence}`;

/**
 * Records the data loss on disk so that future starts fail. Without this record, only the current leader would know
 * that entries are missing.
 */
export async function recordLostEntries(disk: Disk, folder: string, error: LostEntriesError): Promise<HubError> {
  const lossReason = describeLogEnd(
    folder,
    error.lastIndex,
    `this node had acknowledged entry ${error.acknowledgedIndex}`,
  );
  const lostDataError = createLostDataError(lossReason);
  try {
    await updateNodeFile(disk, folder, { lost: lossReason });
    return lostDataError;
  } catch (cause) {
    const message = `${lostDataError.message} Could not record the data loss (${getErrorMessage(cause)}), so do not restart this node.`;
    return new HubError(lostDataError.code, message, { cause });
  }
}

/**
 * Checks a directory that has no `raft/node.json`.
 * @throws HubError `bad_data` if the directory belongs to a cluster node whose `raft/` folder is missing
 */
export async function assertNotLostNode(disk: Disk, folder: string): Promise<void> {
  const files = dataFiles(folder);
  // Ignore a corrupt meta.json here. The store reports it.
  const watermark = await readMeta(disk, files)
    .then((metaFile) => parseRaftWatermark(metaFile?.meta.raft))
    .catch(onHubError(() => undefined, 'bad_data'));
  if (watermark === undefined) return;
  // Backups don't include `clients.known.json`, but the file exists in every directory where a hub has run.
  if ((await disk.stat(files.clients)) !== undefined && (await disk.stat(files.knownClients)) === undefined) return;
  const lostDataError = createLostDataError(
    `${raftFolder(folder)} is missing, but this node had applied Raft entry ${watermark.index}`,
  );
  const message = `${lostDataError.message} If no other node is left, create a single hub from its entries: ctx hub backup <dir> --data-dir ${shellQuote(folder)}`;
  throw new HubError(lostDataError.code, message);
}

/**
 * Prevents a single-hub command from running on a cluster node.
 * @param advice the advice to show on a cluster node
 * @throws HubError `config`
 */
export async function assertNotClusterNode(disk: Disk, folder: string, advice: string): Promise<void> {
  const nodeFile = await readNodeFile(disk, folder);
  if (nodeFile === undefined) return assertNotLostNode(disk, folder);
  // The node never joined a cluster, so the directory still has a single hub's data.
  if (nodeFile.joined === undefined) return;
  throw new HubError('config', `${folder} belongs to a cluster node. ${advice}`);
}

/** The state of a new node before its first snapshot. */
const NO_STATE: ClusterState = { term: 0, index: 0, configuration: EMPTY_CONFIGURATION, members: [], nextId: 1 };

export type NodeData = Awaited<ReturnType<typeof openNodeData>>;

const getLastIndex = ({ recoveredLog }: OpenedRaftLog): number =>
  recoveredLog.entries.at(-1)?.index ?? recoveredLog.base.index;

/**
 * Opens the node's data. The checks for missing data run before anything is modified, so if they fail, they will also
 * fail on the next start.
 */
export async function openNodeData(options: Pick<JoinOptions, 'disk' | 'folder' | 'warn' | 'onProgress'>) {
  const { disk, folder, warn } = options;
  const metaFile = await readMeta(disk, dataFiles(folder));
  if (metaFile === undefined) throw createLostDataError(`${dataFiles(folder).meta} is missing`);
  const watermark = parseRaftWatermark(metaFile.meta.raft);

  const logFolder = raftLogFolder(folder);
  const missingLogReason = `The Raft log in ${logFolder} is missing, but this node had applied entry ${watermark?.index ?? 0}`;
  const createMissingError =
    watermark === undefined ? undefined : (): HubError => createLostDataError(missingLogReason);
  const raftLog = await RaftLog.open({ disk, folder: logFolder, warn, createMissingError });

  let store: Store | undefined;
  try {
    if (watermark !== undefined && watermark.snapshot !== 'begun') {
      requireEntries(folder, raftLog, watermark);
      await requireLines(disk, folder, raftLog, watermark.index);
    }
    // Without a watermark, the node has no snapshot yet, so its Raft log must start at the first entry.
    if (watermark === undefined && raftLog.recoveredLog.base.index > 0) {
      throw createLostDataError(`${dataFiles(folder).meta} does not record the applied index of ${logFolder}`);
    }

    await truncateToWatermark(disk, folder, warn);
    store = await openStore({ ...options, now: Date.now, rejectClientEdits: true });
    await store.redactMarked();
    const isRedacting = await store.isRedacting();
    if (watermark === undefined) return { store, raft: raftLog, state: NO_STATE, isRedacting };

    requireClients(folder, raftLog, watermark, store);
    const { term, index, configuration, members, nextId } = watermark;
    const state = { term, index, configuration, members, nextId };
    return { store, raft: await withSnapshot(raftLog, watermark), state, isRedacting };
  } catch (error) {
    await store?.close();
    await raftLog.log.close();
    throw error;
  }
}

/** Whether the node stopped after installing a snapshot but before recording it in the Raft log. */
const isBehindSnapshot = (raftLog: OpenedRaftLog, watermark: RaftWatermark): boolean =>
  watermark.snapshot === 'installed' && getLastIndex(raftLog) < watermark.index;

function requireEntries(folder: string, raftLog: OpenedRaftLog, watermark: RaftWatermark): void {
  const lastIndex = getLastIndex(raftLog);
  if (lastIndex >= watermark.index || isBehindSnapshot(raftLog, watermark)) return;
  throw createLostDataError(describeLogEnd(folder, lastIndex, `this node had applied entry ${watermark.index}`));
}

/**
 * Checks that the Raft log still contains the entry that produced the last log line. A power failure can wipe out the
 * log line but never the Raft entry, so a missing Raft entry indicates data loss.
 */
async function requireLines(disk: Disk, folder: string, raftLog: OpenedRaftLog, afterIndex: number): Promise<void> {
  const lastLine = await readLastAfterWatermark(disk, folder);
  if (lastLine === undefined) return;
  const isLastLine = (entry: Pick<StampedEntry, 'origin' | 'id'>): boolean => entryKey(entry) === lastLine.key;
  const containsLastLine = (entry: RaftEntry): boolean =>
    entry.kind === 'data' &&
    decodeBatch(entry.data).commands.some((command) => {
      if (command.kind === 'mark') return isLastLine(command.mark);
      return command.kind === 'publish' && command.entries.some(isLastLine);
    });
  if (raftLog.recoveredLog.entries.some((entry) => entry.index > afterIndex && containsLastLine(entry))) return;
  throw createLostDataError(
    describeLogEnd(folder, getLastIndex(raftLog), `does not contain "${lastLine.key}", which this node had applied`),
  );
}

/**
 * Checks that the client table is no older than the watermark and no newer than the Raft log. The table is always
 * written before the watermark.
 */
function requireClients(folder: string, raftLog: OpenedRaftLog, watermark: RaftWatermark, store: Store): void {
  const { version, appliedIndex = 0 } = store.initialClients;
  const { clients: appliedVersion = 0, snapshot, index } = watermark;
  if (version < appliedVersion) {
    throw createLostDataError(
      `${store.files.clients} is at version ${version}, but this node had applied version ${appliedVersion}`,
    );
  }
  if (snapshot === 'begun' || appliedIndex <= Math.max(getLastIndex(raftLog), index)) return;
  throw createLostDataError(
    describeLogEnd(folder, getLastIndex(raftLog), `clients.json was written at entry ${appliedIndex}`),
  );
}

async function withSnapshot(raftLog: OpenedRaftLog, watermark: RaftWatermark): Promise<OpenedRaftLog> {
  if (!isBehindSnapshot(raftLog, watermark)) return raftLog;
  const { log, recoveredLog } = raftLog;
  const base = { term: watermark.term, index: watermark.index };
  const hardState = { ...recoveredLog.hardState, commit: base.index };
  await log.write({ hardState, restore: base, entries: [], sync: true });
  return { log, recoveredLog: { hardState, base, entries: [] } };
}
