/**
 * Opens regular files only. A repository could replace a file with a device, a pipe that never closes, or a link that
 * points outside the project. Such files are rejected without being followed or read.
 */

import fs, { type Stats } from 'node:fs';
import fsp from 'node:fs/promises';
import { HubError } from '../../base/errors';
import { rethrowFileError, ignoreErrno, withFileErrors } from './file-errors';
import { NO_FOLLOW, NO_WAIT } from './platform';

/** The maximum size of a file that is read into memory. Handwritten files never get this large. */
const MAX_FILE_BYTES = 256 * 1024 * 1024;

function createNotAFileError(file: string, stats: Stats): HubError {
  return stats.isDirectory()
    ? new HubError('cannot_create', `Cannot read ${file}: it is a folder. Move or delete it.`)
    : new HubError('cannot_create', `${file} is not a regular file. Move or delete it.`);
}

/**
 * Opens a file and checks its type before any read or write.
 * @param flags the flags to pass to open(2)
 */
export async function openRegularFile(
  file: string,
  flags: number,
  mode?: number,
): Promise<{ readonly handle: fsp.FileHandle; readonly stats: Stats }> {
  const handle = await fsp.open(file, flags | NO_FOLLOW | NO_WAIT, mode);
  try {
    const stats = await handle.stat();
    if (stats.isFile()) return { handle, stats };
    throw createNotAFileError(file, stats);
  } catch (error) {
    await handle.close();
    throw error;
  }
}

/**
 * Reads a file synchronously. Most files are small, so the four thread pool calls of an asynchronous read would take
 * longer than the I/O itself.
 */
export function readChecked(file: string, flags = 0, validateStats?: (stats: Stats) => void) {
  const fd = fs.openSync(file, fs.constants.O_RDONLY | NO_WAIT | flags);
  try {
    const stats = fs.fstatSync(fd);
    validateStats?.(stats);
    return { stats, bytes: fs.readFileSync(fd) };
  } finally {
    fs.closeSync(fd);
  }
}

/**
 * Returns `undefined` if the file is missing.
 * @throws HubError `cannot_create`, `too_large` or `io_failed`
 */
export function readRegularFile(file: string, maxBytes = MAX_FILE_BYTES) {
  const validateStats = (stats: Stats): void => {
    if (!stats.isFile()) throw createNotAFileError(file, stats);
    const problem = `${file} is ${stats.size} bytes, which exceeds the limit of ${maxBytes}`;
    if (stats.size > maxBytes) throw new HubError('too_large', `${problem}. Shorten it.`);
  };
  const readPromise = Promise.resolve().then(() => readChecked(file, NO_FOLLOW, validateStats));
  return readPromise.catch(ignoreErrno('ENOENT')).catch(rethrowFileError('read', file));
}

/** Lists a directory. A directory that is missing or can't be read is treated as empty. */
export function listDirectory(dir: string): readonly string[] {
  try {
    return fs.readdirSync(dir);
  } catch {
    return [];
  }
}

export interface ParsedBytes<T> {
  readonly bytes: Buffer;
  readonly value: T;
}

/**
 * Creates a cache for files that are read several times during one query. A file is parsed again only if its content
 * changes. `parse` then gets the previous content and its result.
 */
export function createParseCache<T>(): (key: string, bytes: Buffer, parse: (previous?: ParsedBytes<T>) => T) => T {
  const cache = new Map<string, ParsedBytes<T>>();
  return (key, bytes, parse) => {
    const cachedFile = cache.get(key);
    if (cachedFile?.bytes.equals(bytes) === true) return cachedFile.value;
    const value = parse(cachedFile);
    cache.set(key, { bytes, value });
    return value;
  };
}

const MAX_SMALL_FILE_BYTES = 1024 * 1024;

/** Reads a small file passed as an option, such as a token file. Follows links, but rejects pipes and devices. */
export function readSmallFileBytes(file: string): Buffer {
  const validateStats = (stats: Stats): void => {
    if (stats.isFile() && stats.size <= MAX_SMALL_FILE_BYTES) return;
    const sizeProblem = `it is ${stats.size} bytes, which exceeds the limit of ${MAX_SMALL_FILE_BYTES}`;
    const reason = stats.isFile() ? sizeProblem : 'it is not a regular file';
    throw new HubError('io_failed', `Cannot read ${file}: ${reason}. Choose a different file.`);
  };
  return withFileErrors('read', file, () => readChecked(file, 0, validateStats).bytes);
}

export const readSmallFile = (file: string): string => readSmallFileBytes(file).toString('utf8');
