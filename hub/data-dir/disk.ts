/** The store's file system interface and its real implementation. Crash-point tests substitute a simulated disk. */

import fs from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { HubError } from '../../core/base/errors';
import { getErrno, ignoreErrno } from '../../core/machine/files/file-errors';
import { INODE_ADVICE, isOutOfInodes } from '../../core/machine/files/inodes';
import {
  NO_FOLLOW,
  NO_WAIT,
  PRIVATE_DIR_MODE,
  PRIVATE_FILE_MODE,
  replaceFile,
  syncDirectory,
} from '../../core/machine/files/platform';

export interface DiskFile {
  /**
   * Reads into the buffer from a byte offset.
   * @returns the number of bytes read; 0 at the end of the file
   */
  readonly read: (buffer: Uint8Array, position: number) => Promise<number>;
  /**
   * Writes at a byte offset. A nearly full disk may cause a short write.
   * @returns the number of bytes written
   */
  readonly write: (bytes: Uint8Array, position: number) => Promise<number>;
  /** Calls fdatasync. Once the call resolves, the written bytes and the file length will survive a power failure. */
  readonly sync: () => Promise<void>;
  readonly truncate: (length: number) => Promise<void>;
  readonly size: () => Promise<number>;
  /** Returns the size, or undefined if another process has deleted, moved or replaced the file at this path. */
  readonly sizeAt: (path: string) => Promise<number | undefined>;
  readonly close: () => Promise<void>;
}

/** `read` and `update` require an existing file. `create` fails if the file exists. */
export type OpenMode = 'read' | 'update' | 'create';

export interface FileInfo {
  readonly kind: 'file' | 'folder' | 'other';
  readonly size: number;
  readonly mode: number;
  /** The owner's user ID, or 0 on platforms without one. */
  readonly uid: number;
  readonly gid?: number;
  /** The inode number, which distinguishes a file from its copies on the same disk. */
  readonly inode?: number;
}

export interface Disk {
  /** Opens a regular file. Never follows a symbolic link in the last path component. */
  readonly open: (path: string, mode: OpenMode) => Promise<DiskFile>;
  readonly stat: (path: string) => Promise<FileInfo | undefined>;
  readonly list: (folder: string) => Promise<readonly string[]>;
  readonly makeFolder: (path: string) => Promise<void>;
  readonly rename: (from: string, to: string) => Promise<void>;
  readonly remove: (path: string) => Promise<void>;
  /** Fsyncs a directory, so that file creations, renames and deletions in it survive a power failure. */
  readonly syncFolder: (folder: string) => Promise<void>;
}

export const ignoreMissing = <T>(work: Promise<T>): Promise<T | undefined> => work.catch(ignoreErrno('ENOENT'));

/** Whether an error means that the disk is full. A full disk is the only write error that is treated as transient. */
export function isDiskFull(error: unknown): boolean {
  const errno = getErrno(error);
  return errno === 'ENOSPC' || errno === 'EDQUOT' || errno === 'EFBIG';
}

/** Converts a file system error to a user-facing error. Returns other errors unchanged. */
export function asIoError(error: unknown, failureMessage: string): unknown {
  const errno = getErrno(error);
  // Other errors, such as ERR_INVALID_ARG_TYPE, are bugs.
  if (error instanceof HubError || !(error instanceof Error) || errno === undefined || !/^E[A-Z0-9]+$/.test(errno)) {
    return error;
  }
  const { path: file } = error as NodeJS.ErrnoException;
  if (errno === 'ENOSPC' && file !== undefined && isOutOfInodes(dirname(file)))
    return new HubError('disk_full', `${failureMessage}: the disk has no free inodes. ${INODE_ADVICE}.`, {
      cause: error,
    });
  const [code, advice] = isDiskFull(error)
    ? (['disk_full', ' Free some space and try again.'] as const)
    : (['io_failed', ''] as const);
  return new HubError(code, `${failureMessage}: ${error.message}.${advice}`, { cause: error });
}

const { O_RDONLY, O_RDWR, O_CREAT, O_EXCL } = fs.constants;
const OPEN_FLAGS: Readonly<Record<OpenMode, number>> = {
  read: O_RDONLY | NO_FOLLOW | NO_WAIT,
  update: O_RDWR | NO_FOLLOW | NO_WAIT,
  create: O_RDWR | O_CREAT | O_EXCL | NO_FOLLOW,
};
/**
 * Writes up to this size run synchronously, because copying to the page cache is cheaper than using the thread pool.
 */
const MAX_SYNC_WRITE_BYTES = 64 * 1024;

const open = promisify(fs.open);
const close = promisify(fs.close);
const read = promisify(fs.read);
const write = promisify(fs.write);
const sync = promisify(fs.fdatasync);
const truncate = promisify(fs.ftruncate);

/**
 * Returns the open file's size if `path` still refers to it. The check is synchronous because it runs before every
 * append, and using the thread pool would cost ten times as much.
 */
function readSizeAt(fd: number, path: string): number | undefined {
  const pathStats = fs.lstatSync(path, { throwIfNoEntry: false });
  const { dev, ino, size } = fs.fstatSync(fd);
  return pathStats?.ino === ino && pathStats.dev === dev ? size : undefined;
}

function createDiskFile(fd: number): DiskFile {
  return {
    read: async (buffer, position) => (await read(fd, buffer, 0, buffer.length, position)).bytesRead,
    write: async (bytes, position) => {
      const { length } = bytes;
      if (length <= MAX_SYNC_WRITE_BYTES) return fs.writeSync(fd, bytes, 0, length, position);
      return (await write(fd, bytes, 0, length, position)).bytesWritten;
    },
    sync: () => sync(fd),
    truncate: (length) => truncate(fd, length),
    size: () => new Promise((resolve) => resolve(fs.fstatSync(fd).size)),
    sizeAt: (path) => new Promise((resolve) => resolve(readSizeAt(fd, path))),
    close: () => close(fd),
  };
}

async function openFile(path: string, mode: OpenMode): Promise<DiskFile> {
  const fd = await open(path, OPEN_FLAGS[mode], PRIVATE_FILE_MODE);
  if (fs.fstatSync(fd).isFile()) return createDiskFile(fd);
  await close(fd);
  throw Object.assign(new Error(`${path} is not a regular file`), { code: 'EINVAL' });
}

async function statFile(path: string): Promise<FileInfo | undefined> {
  const stats = await ignoreMissing(fs.promises.lstat(path));
  if (stats === undefined) return undefined;
  let kind: 'file' | 'folder' | 'other' = 'other';
  if (stats.isFile()) kind = 'file';
  else if (stats.isDirectory()) kind = 'folder';
  return { kind, size: stats.size, mode: stats.mode & 0o7777, uid: stats.uid, gid: stats.gid, inode: stats.ino };
}

/** Returns the free disk space, or 0 if the disk is unresponsive (which the `disk_silent` alert reports). */
export async function readFreeBytes(folder: string): Promise<number> {
  const { bavail, bsize } = await fs.promises.statfs(folder).catch(() => ({ bavail: 0, bsize: 0 }));
  return bavail * bsize;
}

/** The real file system implementation. Operations that may have to wait for the device don't block the event loop. */
export const nodeDisk: Disk = {
  open: openFile,
  stat: statFile,
  list: (folder) => fs.promises.readdir(folder),
  makeFolder: (path) => fs.promises.mkdir(path, { mode: PRIVATE_DIR_MODE }),
  rename: replaceFile,
  remove: (path) => fs.promises.rm(path),
  syncFolder: syncDirectory,
};
