/** Opens a data directory. Initializes the directory if it is new, rejects inconsistent files, and recovers the log. */

import { crc32 } from 'node:zlib';
import { readEntryKey, splitLine } from '../../core/model/protocol/log-line';
import { openClients, describeActiveClients, suspendAccess } from '../data-dir/clients-file';
import { isCopiedDirectory } from '../data-dir/copied-directory';
import {
  type DataFiles,
  hasData,
  prepareDataDirectory,
  readHubId,
  RepairableError,
  writeHubId,
} from '../data-dir/data-directory';
import type { Disk } from '../data-dir/disk';
import type { DiskReserve } from '../data-dir/disk-reserve';
import { closeAfter, readFully, writeNewFile } from '../data-dir/durable-file';
import {
  CONSENTS_DATA_FORMAT,
  DATA_FORMAT,
  findIdentityMismatch,
  type Meta,
  type MetaFile,
  readMeta,
  writeMeta,
} from '../data-dir/meta-file';
import type { ClientTable } from '../state/client-table';
import { dropLostConsents } from '../upgrade/files/organization-guides';
import { type Checkpoint, createEmptyTables, readCheckpoint } from './checkpoint';
import type { ScanOptions } from './integrity/find-corruption';
import { readDigest, emptyLogEnd, readLineType, toWatermark } from './integrity/hash-chain';
import { recoverLog } from './integrity/startup-recovery';
import { LogFile } from './log-file';
import { openPositionFile } from './position-file';
import { resumeRedaction } from './redaction';
import { Store } from './store';

export interface StoreOptions extends Pick<ScanOptions, 'onProgress'> {
  readonly folder: string;
  readonly disk: Disk;
  readonly now: () => number;
  readonly warn: (message: string) => void;
  /**
   * The size of the largest log that is fully verified on startup. For larger logs, verification starts at the
   * checkpoint.
   */
  readonly fullVerifyBytes?: number;
  /** Whether to reject a manually edited `clients.json`. Set in a cluster, where the Raft log controls access. */
  readonly rejectClientEdits?: boolean | undefined;
  /** Set by commands that edit a stopped hub or a backup, so that the version that wrote it can still open it. */
  readonly keepsFormat?: boolean;
  readonly reserve?: DiskReserve | undefined;
}

/** A log of this size takes about half a second to verify. */
const FULL_VERIFY_BYTES = 64 * 1024 * 1024;

async function createFiles(disk: Disk, files: DataFiles, now: Date): Promise<Meta> {
  const hubId = (await readHubId(disk, files)) ?? (await writeHubId(disk, files));
  if ((await disk.stat(files.entries)) === undefined) {
    await writeNewFile(disk, files.entries, new Uint8Array(0));
    await disk.syncFolder(files.folder);
  }
  const watermark = toWatermark(emptyLogEnd(hubId));
  const created_at = now.toISOString();
  const meta: Meta = { format: DATA_FORMAT, hub_id: hubId, created_at, closed: true, watermark, gaps: [] };
  // Write meta.json last, so its presence means that the directory is fully initialized.
  await writeMeta(disk, files, meta);
  return meta;
}

async function openMeta({ disk, now }: StoreOptions, files: DataFiles): Promise<MetaFile> {
  const metaFile = await readMeta(disk, files);
  const logInfo = await disk.stat(files.entries);
  if (metaFile === undefined) {
    if (!(await hasData(disk, files))) {
      return { meta: await createFiles(disk, files, new Date(now())), isEdited: false };
    }
    const problem = `${files.folder} has been in use (entries.jsonl has ${logInfo?.size ?? 0} bytes)`;
    throw new RepairableError(
      `${files.meta} is missing, but ${problem}. Restore it from a backup, or rebuild it with:`,
      'rebuild-meta',
      files,
    );
  }

  const mismatch = await findIdentityMismatch(disk, files, metaFile.meta);
  if (mismatch !== undefined) throw mismatch;
  if (logInfo === undefined) {
    const { sequence, length } = metaFile.meta.watermark;
    const problem = `${files.entries} is missing, but meta.json records ${sequence} entries (${length} bytes)`;
    throw new RepairableError(
      `${problem}. Restore it from a backup. To continue without those entries, run:`,
      'rebuild-meta',
      files,
    );
  }
  return metaFile;
}

/** @returns undefined if the log is short or no checkpoint matches it */
async function loadUsableCheckpoint(
  { disk, fullVerifyBytes = FULL_VERIFY_BYTES }: StoreOptions,
  files: DataFiles,
  { hub_id }: Meta,
): Promise<Checkpoint | undefined> {
  const logBytes = (await disk.stat(files.entries))?.size ?? 0;
  const checkpoint = logBytes <= fullVerifyBytes ? undefined : await readCheckpoint(disk, files, hub_id);
  if (checkpoint === undefined || checkpoint.end.length > logBytes) return undefined;
  const { lines, end } = checkpoint;
  const block = lines.blocks.at(-1);
  if (block === undefined) return checkpoint;
  // The checkpoint's last block must still match the log byte for byte.
  const bytes = await closeAfter(await disk.open(files.entries, 'read'), (file) =>
    readFully(file, block.offset, block.endOffset - block.offset),
  );
  const parts = splitLine(bytes, lines.getOffset(lines.count - 1) - block.offset, bytes.length - 1);
  const matchesLog = crc32(bytes) === block.crc && typeof parts !== 'string' && readDigest(bytes, parts) === end.digest;
  return matchesLog ? checkpoint : undefined;
}

/**
 * Returns the warning for a log that was replaced in a directory that isn't known to be a copy. If it is one, it may
 * restore permissions that were revoked since.
 */
function formatCopyWarning({ entries }: DataFiles, clients: ClientTable): string {
  return (
    `${entries} is a copy, possibly from a backup. Users and clients with access: ${describeActiveClients(clients)}. Anyone removed after the copy was made ` +
    'has access again, so remove them (ctx hub remove <name>, ctx hub client revoke <id>). Repeat any redactions made after the copy. ' +
    '"ctx hub restore" does this automatically.'
  );
}

export async function openStore(options: StoreOptions): Promise<Store> {
  const { disk, folder, now, warn, onProgress, reserve, rejectClientEdits = false } = options;
  const files = await prepareDataDirectory(disk, folder);
  const { meta, isEdited } = await openMeta(options, files);
  await resumeRedaction(disk, files);

  const checkpoint = await loadUsableCheckpoint(options, files, meta);
  const { lines, ids, marks } = checkpoint ?? createEmptyTables();
  const { file, end } = await recoverLog({
    disk,
    files,
    meta,
    now: new Date(now()),
    warn,
    onProgress,
    from: checkpoint?.end,
    onLines: (bytes, lineParts) => {
      lineParts.forEach((parts, index) => {
        ids.add(readEntryKey(bytes, parts), lines.count + index);
        if (readLineType(bytes, parts) === 'mark') marks.push(lines.count + index);
      });
      lines.append(
        bytes,
        lineParts.map((parts, index) => (lineParts[index + 1]?.start ?? bytes.length) - parts.start),
      );
    },
  });

  try {
    if (isEdited) {
      warn(`${files.meta} was modified outside the hub. It still matches the log, so the hub is using it.`);
    }
    let clients = await openClients(disk, files, rejectClientEdits ? 'raft' : (meta.clients ?? 0), warn);
    // In a cluster, the Raft log controls access, so a copied directory is harmless.
    const logInode = rejectClientEdits ? meta.log_inode : (await disk.stat(files.entries))?.inode;
    if (meta.log_inode !== undefined && meta.log_inode !== logInode) {
      if (await isCopiedDirectory(disk, files, meta)) clients = await suspendAccess(disk, files, clients);
      else warn(formatCopyWarning(files, clients));
    }

    const log = new LogFile(file, files.entries, end.length);
    const tables = { lines, ids, marks };
    const positions = await openPositionFile(disk, files, warn);
    const store = new Store({
      disk,
      files,
      meta,
      logInode,
      log,
      tables,
      end,
      clients,
      positions,
      warn,
      checkpoint,
      reserve,
    });
    if (meta.format < DATA_FORMAT && options.keepsFormat !== true) {
      // A node's lists are migrated when it shares them.
      if (!rejectClientEdits && meta.format < CONSENTS_DATA_FORMAT) await dropLostConsents(disk, files.folder, clients);
      await store.raiseFormat();
    }
    return store;
  } catch (error) {
    await file.close();
    throw error;
  }
}
