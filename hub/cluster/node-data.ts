/**
 * The data directory of a node: `raft/node.json` says which node of which cluster it is, and its log, clients and Raft
 * log must match. A node that lost confirmed data must not start: it would vote, and count for a majority, as if it
 * still had them (thesis §3.8).
 */
import { randomUUID } from 'node:crypto';
import path from 'node:path';
import * as z from 'zod';
import { entryKey, type StampedEntry } from '../../core/entry/entry';
import { HubError, getErrorMessage, onHubError } from '../../core/base/errors';
import { describeSchemaError } from '../../core/protocol/schemas';
import { dataFiles, createDataFolders, RepairableError } from '../data-dir/data-directory';
import type { Disk } from '../data-dir/disk';
import { encodeJsonFile, readMeta } from '../data-dir/meta-file';
import { readWholeFile, replaceWholeFile } from '../data-dir/durable-file';
import { truncateToWatermark, readLastAfterWatermark } from '../store/integrity/watermark';
import { openStore } from '../store/open';
import type { Store } from '../store/store';
import { decodeBatch } from './command-batch';
import type { JoinOptions } from './bootstrap';
import { memberSchema } from './member-status';
import { type OpenedRaftLog, RaftLog } from './raft-log/raft-log';
import { EMPTY_CONFIGURATION } from './raft/configuration';
import type { RaftEntry, LostEntriesError } from './raft/message';
import { type ClusterState, parseRaftWatermark, type RaftWatermark } from './state-machine';

const schema = z.object({
  format: z.literal(1),
  uid: z.string(),
  address: z.string(),
  /** Present once the node belongs to a cluster. Without it, the node does not vote. */
  joined: z.object({ cluster: z.string(), node: z.int().min(1), contacts: z.array(memberSchema) }).optional(),
  /** Why this node must not vote again, as a message: a leader found that it had lost entries. */
  lost: z.string().optional(),
});
export type NodeFile = z.infer<typeof schema>;

export const raftFolder = (dataDir: string): string => path.join(dataDir, 'raft');
export const raftLogFolder = (dataDir: string): string => path.join(dataDir, 'raft', 'log');
const nodeFilePath = (dataDir: string): string => path.join(raftFolder(dataDir), 'node.json');

export async function readNodeFile(disk: Disk, dataDir: string): Promise<NodeFile | undefined> {
  const file = nodeFilePath(dataDir);
  const bytes = await readWholeFile(disk, file);
  if (bytes === undefined) {
    const log = raftLogFolder(dataDir);
    if ((await disk.stat(log)) === undefined) return undefined;
    throw unknownNode(`${file} is missing beside ${log}`);
  }
  try {
    return schema.parse(JSON.parse(bytes.toString()));
  } catch (error) {
    const why = error instanceof z.ZodError ? describeSchemaError(error) : 'it is not valid JSON';
    throw unknownNode(`${file} is damaged (${why})`, error);
  }
}

const unknownNode = (what: string, cause?: unknown): HubError =>
  new HubError(
    'bad_data',
    `${what}: ctx no longer knows which node this is. Copy the file back; or remove this node ` +
      '(ctx hub peer remove), empty its data directory and add it again (ctx hub peer add).',
    { cause },
  );

export async function writeNodeFile(disk: Disk, dataDir: string, node: NodeFile): Promise<void> {
  await createDataFolders(disk, raftFolder(dataDir));
  await replaceWholeFile(disk, nodeFilePath(dataDir), encodeJsonFile(node));
}

export const createNodeFile = (address: string): NodeFile => ({ format: 1, uid: randomUUID(), address });

const REPLACE = 'Remove it (ctx hub peer remove), empty its data directory, and add it again (ctx hub peer add).';

export const createLostDataError = (how: string): HubError =>
  new HubError('bad_data', `${how}: this node lost acknowledged data, and must not vote again. ${REPLACE}`);

/** After the `ctx hub repair` that the store advises, the log of this node would differ from those of the others. */
export function withoutRepairAdvice(error: unknown): unknown {
  if (!(error instanceof RepairableError)) return error;
  const instead = `But this is a node of a cluster, which you cannot repair. If you cannot copy the files back: ${REPLACE}`;
  return new HubError(error.code, `${error.message}\n${instead}`, { cause: error });
}

const endsAt = (folder: string, end: number, sign: string): string =>
  `The Raft log in ${raftLogFolder(folder)} ends at entry ${end}, but ${sign}`;

/** Refuses every later start: only the current leader knows that entries are missing. */
export async function recordLostEntries(disk: Disk, folder: string, error: LostEntriesError): Promise<HubError> {
  const lost = endsAt(folder, error.lastIndex, `this node had acknowledged entry ${error.promised}`);
  const result = createLostDataError(lost);
  try {
    const node = await readNodeFile(disk, folder);
    if (node !== undefined) await writeNodeFile(disk, folder, { ...node, lost });
    return result;
  } catch (cause) {
    const message = `${result.message} ctx could not record this (${getErrorMessage(cause)}): do not start it again.`;
    return new HubError(result.code, message, { cause });
  }
}

/** For a directory without `raft/node.json`. @throws HubError `bad_data` if a node has lost its `raft/` */
export async function assertNotLostNode(disk: Disk, folder: string): Promise<void> {
  const files = dataFiles(folder);
  // The store reports a damaged meta.json.
  const watermark = await readMeta(disk, files)
    .then((found) => parseRaftWatermark(found?.meta.raft))
    .catch(onHubError(() => undefined, 'bad_data'));
  if (watermark === undefined) return;
  // A backup has no `clients.known.json`; every directory in which a hub has run does.
  if ((await disk.stat(files.clients)) !== undefined && (await disk.stat(files.knownClients)) === undefined) return;
  const lost = createLostDataError(
    `${raftFolder(folder)} is gone, but entry ${watermark.index} of its log was applied here`,
  );
  const why = `${lost.message} If no other node is left, create a single hub from its entries: ctx hub backup <dir> --data-dir ${folder}`;
  throw new HubError(lost.code, why);
}

/** For commands on the data of a single hub. @param instead what to do with a node @throws HubError `config` */
export async function assertNotClusterNode(disk: Disk, folder: string, instead: string): Promise<void> {
  const node = await readNodeFile(disk, folder);
  if (node === undefined) return assertNotLostNode(disk, folder);
  // The node never joined a cluster, so its data are those of a single hub.
  if (node.joined === undefined) return;
  throw new HubError('config', `${folder} belongs to a node of a cluster. ${instead}`);
}

/** The state of a new node that waits for its first snapshot. */
const NO_STATE: ClusterState = { term: 0, index: 0, configuration: EMPTY_CONFIGURATION, members: [], nextId: 1 };

export type NodeData = Awaited<ReturnType<typeof openNodeData>>;

const endOf = ({ recovered }: OpenedRaftLog): number => recovered.entries.at(-1)?.index ?? recovered.base.index;

/** If something is missing, it throws before it changes anything, so that the next start finds the same state. */
export async function openNodeData(options: Pick<JoinOptions, 'disk' | 'folder' | 'warn' | 'onProgress'>) {
  const { disk, folder, warn } = options;
  const found = await readMeta(disk, dataFiles(folder));
  if (found === undefined) throw createLostDataError(`${dataFiles(folder).meta} is missing`);
  const watermark = parseRaftWatermark(found.meta.raft);
  const logFolder = raftLogFolder(folder);
  const gone = `The Raft log in ${logFolder} is gone, but entry ${watermark?.index ?? 0} of it was applied here`;
  const missing = watermark === undefined ? undefined : (): HubError => createLostDataError(gone);
  const raft = await RaftLog.open({ disk, folder: logFolder, warn, missing });
  let store: Store | undefined;
  try {
    if (watermark !== undefined && watermark.snapshot !== 'begun') {
      requireEntries(folder, raft, watermark);
      await requireLines(disk, folder, raft, watermark.index);
    }
    // Before the first snapshot, the Raft log still begins with its first entry.
    if (watermark === undefined && raft.recovered.base.index > 0) {
      throw createLostDataError(`${dataFiles(folder).meta} does not say how far ${logFolder} was applied`);
    }
    await truncateToWatermark(disk, folder);
    store = await openStore({ ...options, now: Date.now, refuseClientEdits: true });
    await store.redactMarked();
    const isRedacting = await store.isRedacting();
    if (watermark === undefined) return { store, raft, state: NO_STATE, isRedacting };
    requireClients(folder, raft, watermark, store);
    const { term, index, configuration, members, nextId } = watermark;
    const state = { term, index, configuration, members, nextId };
    return { store, raft: await withSnapshot(raft, watermark), state, isRedacting };
  } catch (error) {
    await store?.close();
    await raft.log.close();
    throw error;
  }
}

/** Whether the node stopped after it installed the snapshot, but before the Raft log recorded that. */
const isBehindSnapshot = (raft: OpenedRaftLog, watermark: RaftWatermark): boolean =>
  watermark.snapshot === 'installed' && endOf(raft) < watermark.index;

function requireEntries(folder: string, raft: OpenedRaftLog, watermark: RaftWatermark): void {
  const end = endOf(raft);
  if (end >= watermark.index || isBehindSnapshot(raft, watermark)) return;
  throw createLostDataError(endsAt(folder, end, `${watermark.index} was applied here`));
}

/** A power cut may remove lines, but never the Raft entry of a line that is still there. */
async function requireLines(disk: Disk, folder: string, raft: OpenedRaftLog, from: number): Promise<void> {
  const last = await readLastAfterWatermark(disk, folder);
  if (last === undefined) return;
  const isLast = (each: Pick<StampedEntry, 'origin' | 'id'>): boolean => entryKey(each) === last.key;
  const publishes = (entry: RaftEntry): boolean =>
    entry.kind === 'data' &&
    decodeBatch(entry.data).commands.some((command) => {
      if (command.kind === 'mark') return isLast(command.mark);
      return command.kind === 'publish' && command.entries.some(isLast);
    });
  if (raft.recovered.entries.some((entry) => entry.index > from && publishes(entry))) return;
  throw createLostDataError(endsAt(folder, endOf(raft), `it lacks "${last.key}", which was applied here`));
}

/** The clients are written before the watermark, so they are never older. They are never newer than the Raft log either. */
function requireClients(folder: string, raft: OpenedRaftLog, watermark: RaftWatermark, store: Store): void {
  const { version, appliedIndex = 0 } = store.initialClients;
  const { clients: applied = 0, snapshot, index } = watermark;
  if (version < applied) {
    throw createLostDataError(`${store.files.clients} is of version ${version}, but ${applied} was applied here`);
  }
  if (snapshot === 'begun' || appliedIndex <= Math.max(endOf(raft), index)) return;
  throw createLostDataError(endsAt(folder, endOf(raft), `clients.json was written at ${appliedIndex}`));
}

async function withSnapshot(raft: OpenedRaftLog, watermark: RaftWatermark): Promise<OpenedRaftLog> {
  if (!isBehindSnapshot(raft, watermark)) return raft;
  const { log, recovered } = raft;
  const base = { term: watermark.term, index: watermark.index };
  const hardState = { ...recovered.hardState, commit: base.index };
  await log.write({ hardState, restore: base, entries: [], sync: true });
  return { log, recovered: { hardState, base, entries: [] } };
}
