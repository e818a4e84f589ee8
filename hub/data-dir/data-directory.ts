/**
 * The hub's data directory (docs/reference/protocol/hub-storage.md#data-directory): file names, permissions, locking
 * and the hub ID.
 */

import { randomUUID } from 'node:crypto';
import path from 'node:path';
import { HubError, getErrorMessage } from '../../core/base/errors';
import { shellQuote } from '../../core/base/shell-quote';
import { ignoreErrno } from '../../core/machine/files/file-errors';
import { acquireLock, findOriginalLockPath, type FileLock } from '../../core/machine/files/file-lock';
import { isOpenToOthers } from '../../core/machine/files/platform';
import { hubLockPath } from '../../core/machine/local-hub/hub-file';
import type { Disk, FileInfo } from './disk';
import { readWholeFile, replaceWholeFile } from './durable-file';

export type DataFiles = Readonly<ReturnType<typeof dataFiles>>;

export const dataFiles = (folder: string) => ({
  folder,
  hubId: path.join(folder, 'hub.id'),
  entries: path.join(folder, 'entries.jsonl'),
  index: path.join(folder, 'entries.index'),
  meta: path.join(folder, 'meta.json'),
  clients: path.join(folder, 'clients.json'),
  /** A copy of `clients.json` as the hub last wrote it. The copy is used to detect and describe manual edits. */
  knownClients: path.join(folder, 'clients.known.json'),
  positions: path.join(folder, 'positions.jsonl'),
  quarantine: path.join(folder, 'entries.jsonl.quarantine'),
  redactionJournal: path.join(folder, 'entries.redacting'),
  searchIndex: path.join(folder, 'entries.db'),
  vectors: path.join(folder, 'entries.vectors'),
  adminToken: path.join(folder, 'admin.token'),
  hubKey: path.join(folder, 'hub.key'),
});

/**
 * An error whose message ends with a `ctx hub repair` command that fixes the problem. Cluster nodes replace the repair
 * advice with their own.
 */
export class RepairableError extends HubError {
  constructor(problem: string, mode: 'quarantine' | 'rebuild-meta', { folder }: DataFiles, cause?: unknown) {
    super('bad_data', `${problem} ctx hub repair --${mode} --data-dir ${shellQuote(folder)}`, { cause });
  }
}

/** Matches the files that other users must not be able to read, such as `hub.key` and `entries.jsonl`. */
const PRIVATE_NAMES = /^(hub\.|admin\.token|clients|meta|entries|audit|positions)/;

const SETGID = 0o2000;
const GROUP_ACCESS = 0o070;
const OTHERS_WRITE = 0o002;

/**
 * Whether the directory is a volume that was prepared for the hub's group. Kubernetes does this for a pod's `fsGroup`:
 * root owns the directory, which has the setgid bit, and the group is given access to every file at each mount.
 */
function isGroupVolume({ mode, uid, gid = -1 }: FileInfo): boolean {
  const isOurGroup = process.getgroups?.().includes(gid) === true;
  const isTrustedOwner = uid === 0 || uid === process.getuid?.();
  return (mode & SETGID) !== 0 && (mode & OTHERS_WRITE) === 0 && isOurGroup && isTrustedOwner;
}

/** @param volumeGroup a group that may have access to the file. See {@link isGroupVolume}. */
async function checkPrivate(disk: Disk, file: string, kind: 'file' | 'folder', volumeGroup?: number): Promise<void> {
  const info = await disk.stat(file);
  if (info === undefined) return;
  if (info.kind !== kind) {
    throw new HubError(
      'config',
      `${file} is not a ${kind === 'file' ? 'regular file' : 'directory'}. Remove it, or choose another --data-dir.`,
    );
  }

  const userId = process.getuid?.();
  if (userId !== undefined && info.uid !== userId) {
    const advice = `Run the hub as that user${kind === 'folder' ? ', or use a new subdirectory as --data-dir' : ''}.`;
    throw new HubError('config', `${file} belongs to another user (uid ${info.uid}). ${advice}`);
  }

  const isGroupAllowed = volumeGroup !== undefined && info.gid === volumeGroup;
  if (isOpenToOthers(isGroupAllowed ? info.mode & ~GROUP_ACCESS : info.mode)) {
    const requiredMode = kind === 'folder' ? '700' : '600';
    const actualMode = info.mode.toString(8);
    throw new HubError(
      'config',
      `${file} is accessible to other users (mode ${actualMode}). Run: chmod ${requiredMode} ${shellQuote(file)}`,
    );
  }
}

export async function createDataFolders(disk: Disk, folder: string): Promise<void> {
  if ((await disk.stat(folder)) !== undefined) return;
  const parent = path.dirname(folder);
  if (parent !== folder) await createDataFolders(disk, parent);
  await disk.makeFolder(folder).catch(ignoreErrno('EEXIST'));
  await disk.syncFolder(parent);
}

/**
 * Patterns that identify the original `ctx` hub's files. The original hub uses the same default directory as this hub,
 * but has no `hub.id`.
 */
const ORIGINAL_FILES = [
  ['meta', /^\s*\{\s*"sequence_counter"/],
  ['clients', /^\s*\[/],
  ['adminToken', /^ctx_adm_[0-9a-f]{64}\s*$/],
] as const;

/**
 * Protects the original ctx hub's data, which may be in use or be the only copy.
 * @throws HubError `config`
 */
export async function assertNotOriginalHub(disk: Disk, files: DataFiles): Promise<void> {
  if ((await disk.stat(files.hubId)) !== undefined) return;
  for (const [name, pattern] of ORIGINAL_FILES) {
    if ((await disk.stat(files[name]))?.kind !== 'file') continue; // `checkPrivate` rejects anything else.
    if (!pattern.test((await readWholeFile(disk, files[name]))?.toString() ?? '')) continue;
    throw new HubError(
      'config',
      `${files.folder} belongs to the original ctx hub (no files were changed). Choose another --data-dir, or move ` +
        `that directory first. Then import its entries: ctx hub import ${shellQuote(files.entries)}`,
    );
  }
}

/**
 * Creates the data directory if needed. Checks that it is private and doesn't belong to the original ctx hub.
 * @throws HubError `config`, `cannot_create`
 */
export async function prepareDataDirectory(disk: Disk, folder: string): Promise<DataFiles> {
  const files = dataFiles(folder);
  await createDataFolders(disk, folder).catch((error: unknown) => {
    const problem = `Cannot create the data directory ${folder}: ${getErrorMessage(error)}`;
    throw new HubError('cannot_create', problem, { cause: error });
  });
  const info = await disk.stat(folder);
  if (info?.kind !== 'folder') {
    throw new HubError('cannot_create', `${folder} is not a directory. Choose another --data-dir.`);
  }
  await assertNotOriginalHub(disk, files);
  const volumeGroup = isGroupVolume(info) ? info.gid : undefined;
  if (volumeGroup === undefined) await checkPrivate(disk, folder, 'folder');
  for (const name of await disk.list(folder)) {
    if (PRIVATE_NAMES.test(name)) await checkPrivate(disk, path.join(folder, name), 'file', volumeGroup);
  }
  return files;
}

/** Whether the directory contains anything other than a new hub's initial files. */
export async function hasData(disk: Disk, files: DataFiles): Promise<boolean> {
  const stateFiles = [files.clients, files.knownClients, files.index, files.quarantine];
  const fileInfos = await Promise.all(stateFiles.map((file) => disk.stat(file)));
  return fileInfos.some((info) => info !== undefined) || ((await disk.stat(files.entries))?.size ?? 0) > 0;
}

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

export async function readHubId(disk: Disk, files: DataFiles): Promise<string | undefined> {
  const text = (await readWholeFile(disk, files.hubId))?.toString().trim();
  if (text === undefined || UUID.test(text)) return text;
  const problem = `${files.hubId} does not contain a valid hub ID (a lowercase UUID)`;
  throw new RepairableError(`${problem}. Restore it from a backup, or delete it and run:`, 'rebuild-meta', files);
}

export async function writeHubId(disk: Disk, files: DataFiles, hubId: string = randomUUID()): Promise<string> {
  await replaceWholeFile(disk, files.hubId, Buffer.from(`${hubId}\n`));
  return hubId;
}

/** @param onLost called if another process takes over the lock, after which all writing must stop */
export async function lockDataDirectory(dataDir: string, onLost?: (error: HubError) => void): Promise<FileLock> {
  // Create all files as private. Otherwise, the next start would reject any files left behind by a killed command.
  process.umask(0o077);
  const lockFile = hubLockPath(dataDir);
  const takeoverMessage =
    `Another process took over ${lockFile}. This hub may have been suspended, or the lock was replaced manually. ` +
    'This hub has stopped writing and is exiting. All acknowledged entries are on disk. Run only one hub per data directory. To see which one is running: ' +
    `ctx hub status --data-dir ${shellQuote(dataDir)}`;
  try {
    return await acquireLock(lockFile, {
      timeoutMs: 0,
      resourceName: `the data directory ${dataDir}`,
      survivesPowerCut: true,
      onLost: () => onLost?.(new HubError('locked', takeoverMessage)),
    });
  } catch (error) {
    if (!(error instanceof HubError) || error.code !== 'locked') throw error;
    const originalLockFile = await findOriginalLockPath(lockFile);
    if (originalLockFile === undefined) {
      throw new HubError('locked', `${error.problem} Stop it first: ctx hub stop --data-dir ${shellQuote(dataDir)}`, {
        cause: error,
      });
    }
    // The lock file was copied, so don't suggest `ctx hub stop`, which would stop the hub in the source directory.
    const originalDir = path.dirname(originalLockFile);
    throw new HubError(
      'locked',
      `${dataDir} was copied from ${originalDir} while a hub was running there. The copy may be incomplete, and two hubs with the same ` +
        `ID must not run at the same time. To make a complete copy, run: ctx hub backup <dir> --data-dir ${shellQuote(originalDir)}. If that hub is ` +
        'permanently shut down, you can delete hub.lock and hub.json from the copy and start it.',
      { cause: error },
    );
  }
}
