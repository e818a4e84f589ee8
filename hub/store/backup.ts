/**
 * Backs up a running hub's data up to a fixed log position. meta.json is written last, after the copy has been
 * verified.
 */

import path from 'node:path';
import { HubError, getErrorMessage } from '../../core/base/errors';
import { shellQuote } from '../../core/base/shell-quote';
import { sha256Hex } from '../../core/machine/files/sha256';
import { checkClients, decodeClients, encodeClients, withoutClusterFields } from '../data-dir/clients-file';
import { COPY_INODE } from '../data-dir/copied-directory';
import { dataFiles, type DataFiles, writeHubId } from '../data-dir/data-directory';
import { type Disk, type DiskFile, isDiskFull } from '../data-dir/disk';
import { closeAfter, copyRange, createFile, readWholeFile, writeFully, writeNewFile } from '../data-dir/durable-file';
import { type Gap, type Meta, requireMeta, type Watermark, writeMeta } from '../data-dir/meta-file';
import { writeProtectionsFile } from '../data-dir/protections-file';
import { listSavedChatItems } from '../state/chats';
import { type ClientTable, NO_CLIENTS } from '../state/client-table';
import { readProtections } from '../upgrade/files/logged-protections';
import { examineLog } from './integrity/diagnose';
import { emptyLogEnd, toWatermark } from './integrity/hash-chain';
import { openRecoveredLog } from './integrity/interrupted-writes';
import { concatLines, type LogLine, parseMark } from './log-reader';
import { copyPositions, writePositions } from './position-file';
import type { PositionTable } from './position-table';
import { redactCopy, getRedactedSequences, readRedactedSequences } from './redaction';
import { readSavedMirrors, writeSavedMirrors } from './saved-mirrors';

const AUDIT_FILE_PATTERN = /^audit\.jsonl(\.\d)?$/;
const BACKUP_FILE_PATTERN =
  /^(hub\.(id|key)|(clients|meta|mirrors|organizations|guide-holds|protections)\.json|(entries|positions)\.jsonl(\.new)?|audit\.jsonl(\.\d)?)$/;

interface BackupTarget {
  readonly disk: Disk;
  /** The destination directory, which must be empty or not exist yet. */
  readonly target: string;
  readonly onProgress?: ((doneBytes: number, totalBytes: number) => void) | undefined;
}

export type BackupReport = Readonly<Record<'entries' | 'bytes' | 'sequence', number>>;

async function createTargetDir({ disk, target }: BackupTarget): Promise<void> {
  const info = await disk.stat(target);
  if (info === undefined) {
    const parent = path.dirname(target);
    // A missing parent directory may mean that a disk isn't mounted. Creating the directory would put the backup on the
    // wrong disk.
    const message = `The directory ${parent} does not exist. Create it first, or choose another backup location.`;
    if ((await disk.stat(parent)) === undefined) throw new HubError('cannot_create', message);
    await disk.makeFolder(target);
    await disk.syncFolder(parent);
    return;
  }
  if (info.kind === 'folder' && (await disk.list(target)).length === 0) return;
  throw new HubError(
    'cannot_create',
    `${target} already exists and is not empty. Choose a new directory for the backup.`,
  );
}

/**
 * Copies the audit log. If the data directory is lost, a restore needs the audit log to find out which users were
 * removed.
 */
async function copyAudit(disk: Disk, sourceDir: string, targetDir: string): Promise<void> {
  for (const name of (await disk.list(sourceDir)).filter((fileName) => AUDIT_FILE_PATTERN.test(fileName))) {
    const bytes = await readWholeFile(disk, path.join(sourceDir, name));
    if (bytes !== undefined) await writeNewFile(disk, path.join(targetDir, name), bytes);
  }
}

/** A hub that is restored on another machine must not come back without its approval or sign-in. */
async function copyProtections(disk: Disk, sourceDir: string, targetDir: string): Promise<void> {
  const protections = await readProtections(disk, sourceDir);
  if (protections !== undefined) await writeProtectionsFile(disk, targetDir, { ...protections, isCopy: true });
}

/**
 * Writes a backup, verifies it, and deletes the partial copy if anything fails.
 * @param writeFiles writes everything except meta.json
 * @throws HubError `bad_data` if the log is corrupt
 */
async function backUp(
  options: BackupTarget,
  writeFiles: (targetFiles: DataFiles) => Promise<Meta>,
  loadRedactedSequences: () => Promise<ReadonlySet<number>>,
  advice = '',
): Promise<BackupReport> {
  const { disk, target } = options;
  const targetFiles = dataFiles(target);
  await createTargetDir(options);
  try {
    const meta = await writeFiles(targetFiles);
    await redactCopy(disk, targetFiles, await loadRedactedSequences());
    // Copying was the first half of the progress, and verifying is the second.
    const onProgress = (doneBytes: number, totalBytes: number): void =>
      options.onProgress?.((totalBytes + doneBytes) / 2, totalBytes);
    const { state, end } = await examineLog(disk, targetFiles, meta, { onProgress });
    if (state.kind !== 'sound') {
      throw new HubError('bad_data', `The hub's log is corrupt, so no backup was made.${advice}`);
    }
    // More entries may have been redacted during the copy.
    await redactCopy(disk, targetFiles, await loadRedactedSequences());
    await writeMeta(disk, targetFiles, meta);
    return { entries: end.lines, bytes: end.length, sequence: end.sequence };
  } catch (error) {
    // Delete the partial copy so that it can't be mistaken for a complete backup.
    const partialFiles = (await disk.list(target).catch(() => [])).filter((name) => BACKUP_FILE_PATTERN.test(name));
    for (const name of partialFiles) await disk.remove(path.join(target, name)).catch(() => undefined);
    if (error instanceof HubError) throw error;
    const code = isDiskFull(error) ? 'disk_full' : 'io_failed';
    const message = `The backup to ${target} failed: ${getErrorMessage(error)}. No files were left behind.`;
    throw new HubError(code, message, { cause: error });
  }
}

/**
 * Backs up a data directory up to `options.watermark`.
 * @throws HubError `bad_data` if the log is corrupt
 */
export async function backUpData(
  options: BackupTarget & { readonly folder: string; readonly watermark: Watermark; readonly key?: Buffer | undefined },
): Promise<BackupReport> {
  const { disk, folder, watermark, key, onProgress } = options;
  const sourceFiles = dataFiles(folder);
  // Drop the Raft position, which is meaningless without the Raft log.
  const meta = {
    ...(await requireMeta(disk, sourceFiles)),
    raft: undefined,
    closed: true,
    watermark,
    log_inode: COPY_INODE,
  };

  const writeFiles = async (targetFiles: DataFiles): Promise<Meta> => {
    await closeAfter(await openRecoveredLog(disk, sourceFiles), (log) =>
      createFile(disk, targetFiles.entries, (copy) =>
        copyRange(log, 0, watermark.length, copy, 0, (doneBytes) => onProgress?.(doneBytes / 2, watermark.length)),
      ),
    );

    const hubId = await readWholeFile(disk, sourceFiles.hubId);
    if (hubId === undefined)
      throw new HubError('bad_data', `${sourceFiles.hubId} is missing. Restore it from a backup.`);
    await writeNewFile(disk, targetFiles.hubId, hubId);

    // Copy the audit log first, because a restore assumes that the client table reflects every change in the audit log.
    await copyAudit(disk, folder, targetFiles.folder);
    await copyProtections(disk, folder, targetFiles.folder);
    await copyPositions(disk, sourceFiles, targetFiles);
    await checkClients(disk, sourceFiles);
    const clients = await readWholeFile(disk, sourceFiles.clients);
    const clientsBytes =
      clients === undefined ? encodeClients(NO_CLIENTS) : withoutClusterFields(sourceFiles.clients, clients);
    await writeNewFile(disk, targetFiles.clients, clientsBytes);
    const table = clients === undefined ? NO_CLIENTS : decodeClients(sourceFiles.clients, clients).table;
    await writeSavedMirrors(disk, targetFiles.folder, await readSavedMirrors(disk, meta.hub_id, table, folder));

    // Back up the hub key, because clients use it to recognize the restored hub.
    if (key !== undefined) await writeNewFile(disk, targetFiles.hubKey, key);
    return meta;
  };

  const advice = ` For details, run: ctx hub verify --data-dir ${shellQuote(folder)}`;
  return backUp(options, writeFiles, () => readRedactedSequences(disk, sourceFiles), advice);
}

/**
 * Options for backing up a database-backed hub. The backup is a data directory that a hub can use without a database.
 */
interface LinesBackup extends BackupTarget {
  readonly format: number;
  readonly hubId: string;
  readonly key: Uint8Array | undefined;
  /** The data directory to copy the audit log from. The directory must belong to a hub that uses the database. */
  readonly folder?: string;
  readonly clients: ClientTable;
  readonly positions?: PositionTable;
  readonly lines: AsyncIterable<readonly LogLine[]>;
  readonly marks: () => Promise<readonly LogLine[]>;
  readonly now: Date;
}

export function backUpLines(options: LinesBackup): Promise<BackupReport> {
  const { disk, format, hubId, key, folder, clients, positions, lines, now } = options;
  const created_at = now.toISOString();
  const gaps: Gap[] = [];
  let end = toWatermark(emptyLogEnd(hubId));

  const writeLines = async (file: DiskFile): Promise<void> => {
    for await (const page of lines) {
      for (const { sequence, digest, bytes } of page) {
        // Record any sequence numbers that were lost in a repair.
        const gap = { first: end.sequence + 1, last: sequence - 1, recorded_at: created_at };
        if (gap.first <= gap.last) gaps.push({ ...gap, next_sha256: sha256Hex(bytes) });
        end = { ...end, sequence, digest };
      }
      const bytes = concatLines(page);
      await writeFully(file, bytes, end.length);
      end = { ...end, length: end.length + bytes.length };
    }
  };

  const writeFiles = async (targetFiles: DataFiles): Promise<Meta> => {
    await createFile(disk, targetFiles.entries, writeLines);
    await writeHubId(disk, targetFiles, hubId);
    if (key !== undefined) await writeNewFile(disk, targetFiles.hubKey, key);
    await writeNewFile(
      disk,
      targetFiles.clients,
      encodeClients({ ...clients, sharedItems: listSavedChatItems(clients) }),
    );
    if (positions !== undefined && positions.names.length > 0)
      await writePositions(disk, targetFiles.positions, positions);
    if (folder !== undefined) {
      await copyAudit(disk, folder, targetFiles.folder);
      await copyProtections(disk, folder, targetFiles.folder);
    }
    await writeSavedMirrors(disk, targetFiles.folder, await readSavedMirrors(disk, hubId, clients, folder));
    return { format, hub_id: hubId, created_at, closed: true, log_inode: COPY_INODE, watermark: end, gaps };
  };

  return backUp(options, writeFiles, async () => new Set(getRedactedSequences((await options.marks()).map(parseMark))));
}
