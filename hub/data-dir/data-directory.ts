/** The hub's data directory (PROTOCOL.md, section "Data directory"): file names, permissions, lock, and the hub's id. */
import { randomUUID } from 'node:crypto';
import path from 'node:path';
import { HubError, getErrorMessage } from '../../core/base/errors';
import { ignoreErrno } from '../../core/machine/files/file-errors';
import { acquireLock, findOriginalLockPath, type FileLock } from '../../core/machine/files/file-lock';
import { isOpenToOthers } from '../../core/machine/files/platform';
import { hubLockPath } from '../../core/machine/local-hub/hub-file';
import type { Disk } from './disk';
import { readWholeFile, replaceWholeFile } from './durable-file';

export type DataFiles = Readonly<ReturnType<typeof dataFiles>>;

export const dataFiles = (folder: string) => ({
  folder,
  hubId: path.join(folder, 'hub.id'),
  entries: path.join(folder, 'entries.jsonl'),
  index: path.join(folder, 'entries.index'),
  meta: path.join(folder, 'meta.json'),
  clients: path.join(folder, 'clients.json'),
  /** The hub's own last version of `clients.json`. It shows whether and how the file was edited by hand. */
  knownClients: path.join(folder, 'clients.known.json'),
  quarantine: path.join(folder, 'entries.jsonl.quarantine'),
  /** Texts that are being taken back. */
  redacting: path.join(folder, 'entries.redacting'),
  pageIndex: path.join(folder, 'entries.db'),
  adminToken: path.join(folder, 'admin.token'),
  hubKey: path.join(folder, 'hub.key'),
});

/** Ends with the `ctx hub repair` command that fixes it. A cluster node cannot be repaired, and says something else. */
export class RepairableError extends HubError {
  constructor(what: string, mode: 'quarantine' | 'rebuild-meta', { folder }: DataFiles, cause?: unknown) {
    super('bad_data', `${what} ctx hub repair --${mode} --data-dir ${folder}`, { cause });
  }
}

const PRIVATE_NAMES = /^(hub\.|admin\.token|clients|meta|entries|audit)/;

async function checkPrivate(disk: Disk, file: string, kind: 'file' | 'folder'): Promise<void> {
  const info = await disk.stat(file);
  if (info === undefined) return;
  if (info.kind !== kind) {
    throw new HubError('config', `${file} is not a plain ${kind}. Remove it, or choose another --data-dir.`);
  }
  const user = process.getuid?.();
  if (user !== undefined && info.uid !== user) {
    throw new HubError('config', `${file} belongs to another user (uid ${info.uid}). Run the hub as that user.`);
  }
  if (isOpenToOthers(info.mode)) {
    const want = kind === 'folder' ? '700' : '600';
    const have = info.mode.toString(8);
    throw new HubError('config', `${file} has mode ${have}, open to other users. Run: chmod ${want} ${file}`);
  }
}

export async function createDataFolders(disk: Disk, folder: string): Promise<void> {
  if ((await disk.stat(folder)) !== undefined) return;
  const parent = path.dirname(folder);
  if (parent !== folder) await createDataFolders(disk, parent);
  await disk.makeFolder(folder).catch(ignoreErrno('EEXIST'));
  await disk.syncFolder(parent);
}

/** How files of the original `ctx` hub begin. By default it uses the same folder, but it has no `hub.id`. */
const ORIGINAL_FILES = [
  ['meta', /^\s*\{\s*"sequence_counter"/],
  ['clients', /^\s*\[/],
  ['adminToken', /^ctx_adm_[0-9a-f]{64}\s*$/],
] as const;

/** The original hub may be running, and its data may be the only copy. @throws HubError `config` */
export async function assertNotOriginalHub(disk: Disk, files: DataFiles): Promise<void> {
  if ((await disk.stat(files.hubId)) !== undefined) return;
  for (const [name, beginning] of ORIGINAL_FILES) {
    if ((await disk.stat(files[name]))?.kind !== 'file') continue; // `checkPrivate` refuses anything else.
    if (!beginning.test((await readWholeFile(disk, files[name]))?.toString() ?? '')) continue;
    throw new HubError(
      'config',
      `${files.folder} belongs to the original ctx hub, and was not changed. Start this hub on another folder with --data-dir, or move ` +
        `that one away first. Then import its entries: ctx hub import ${files.entries}`,
    );
  }
}

/** Refuses a folder that others can read, and that of the original hub. @throws HubError `config`, `cannot_create` */
export async function prepareDataDirectory(disk: Disk, folder: string): Promise<DataFiles> {
  const files = dataFiles(folder);
  await createDataFolders(disk, folder).catch((error: unknown) => {
    const what = `The data directory ${folder} cannot be created: ${getErrorMessage(error)}`;
    throw new HubError('cannot_create', what, { cause: error });
  });
  if ((await disk.stat(folder))?.kind !== 'folder') {
    throw new HubError('cannot_create', `${folder} is not a folder. Choose another --data-dir.`);
  }
  await assertNotOriginalHub(disk, files);
  await checkPrivate(disk, folder, 'folder');
  for (const name of await disk.list(folder)) {
    if (PRIVATE_NAMES.test(name)) await checkPrivate(disk, path.join(folder, name), 'file');
  }
  return files;
}

/** Whether the directory contains more than the first files of a new hub. */
export async function hasData(disk: Disk, files: DataFiles): Promise<boolean> {
  const others = [files.clients, files.knownClients, files.index, files.quarantine];
  const left = await Promise.all(others.map((file) => disk.stat(file)));
  return left.some((info) => info !== undefined) || ((await disk.stat(files.entries))?.size ?? 0) > 0;
}

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

export async function readHubId(disk: Disk, files: DataFiles): Promise<string | undefined> {
  const text = (await readWholeFile(disk, files.hubId))?.toString().trim();
  if (text === undefined || UUID.test(text)) return text;
  const what = `${files.hubId} does not contain a hub id (a UUID in lower case)`;
  throw new RepairableError(`${what}. Copy it back from a backup, or remove it and run:`, 'rebuild-meta', files);
}

export async function writeHubId(disk: Disk, files: DataFiles, hubId: string = randomUUID()): Promise<string> {
  await replaceWholeFile(disk, files.hubId, Buffer.from(`${hubId}\n`));
  return hubId;
}

/** @param onLost called when another process has taken over the lock: then nothing more may be written */
export async function lockDataDirectory(dataDir: string, onLost?: (error: HubError) => void): Promise<FileLock> {
  // If the command is killed, it leaves files. They must be private, or the next start would refuse them.
  process.umask(0o077);
  const lock = hubLockPath(dataDir);
  const takenOver =
    `${lock} was taken over by another process, because this hub seemed dead: it may have been suspended, or its lock was ` +
    'replaced by hand. This hub has stopped writing and ends; what it acknowledged is on disk. Run only one hub on a data directory: ' +
    `ctx hub status --data-dir ${dataDir}`;
  try {
    return await acquireLock(lock, {
      deadlineMs: 0,
      what: `the data directory ${dataDir}`,
      survivesPowerCut: true,
      onLost: () => onLost?.(new HubError('locked', takenOver)),
    });
  } catch (error) {
    if (!(error instanceof HubError) || error.code !== 'locked') throw error;
    const copied = await findOriginalLockPath(lock);
    if (copied === undefined) {
      throw new HubError('locked', `${error.fact} Stop it first: ctx hub stop --data-dir ${dataDir}`, { cause: error });
    }
    // That would stop the hub of the original folder.
    const original = path.dirname(copied);
    throw new HubError(
      'locked',
      `${dataDir} is a copy of ${original}, made while a hub ran there: it may be incomplete, and no second hub with that ` +
        `id may run beside the first. Make a complete copy with: ctx hub backup <dir> --data-dir ${original}. Only if that hub has ` +
        'ended for good, remove hub.lock and hub.json from the copy and start it.',
      { cause: error },
    );
  }
}
