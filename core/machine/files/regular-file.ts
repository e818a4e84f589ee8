/**
 * Opens only regular files. A repository can plant something else in a file's place: a link out of the project, a pipe
 * that never ends, a device. We refuse those, and never follow or read them.
 */
import fs, { type Stats } from 'node:fs';
import fsp from 'node:fs/promises';
import { HubError } from '../../base/errors';
import { rethrowFileError, ignoreErrno, withFileErrors } from './file-errors';
import { NO_FOLLOW, NO_WAIT } from './platform';

/** Limits memory. Nobody writes files of this size by hand. */
const MAX_WHOLE_BYTES = 256 * 1024 * 1024;

function notAFile(file: string, stats: Stats): HubError {
  return stats.isDirectory()
    ? new HubError('cannot_create', `Cannot read ${file}: a folder is in the way. Move it.`)
    : new HubError('cannot_create', `${file} is not a file. Move what is there out of the way.`);
}

/** @param flags for open(2); the kind of file is checked before anything is read or written */
export async function openRegularFile(
  file: string,
  flags: number,
  mode?: number,
): Promise<{ readonly handle: fsp.FileHandle; readonly stats: Stats }> {
  const handle = await fsp.open(file, flags | NO_FOLLOW | NO_WAIT, mode);
  try {
    const stats = await handle.stat();
    if (stats.isFile()) return { handle, stats };
    throw notAFile(file, stats);
  } catch (error) {
    await handle.close();
    throw error;
  }
}

/** Blocks, because most files are small: handing four calls to other threads takes longer than making them. */
export function readChecked(file: string, flags = 0, check?: (stats: Stats) => void) {
  const fd = fs.openSync(file, fs.constants.O_RDONLY | NO_WAIT | flags);
  try {
    const stats = fs.fstatSync(fd);
    check?.(stats);
    return { stats, bytes: fs.readFileSync(fd) };
  } finally {
    fs.closeSync(fd);
  }
}

/** @returns `undefined` when there is no file. @throws HubError `cannot_create`, `too_large`, `io_failed` */
export function readRegularFile(file: string) {
  const check = (stats: Stats): void => {
    if (!stats.isFile()) throw notAFile(file, stats);
    const what = `${file} has ${stats.size} bytes, more than the limit of ${MAX_WHOLE_BYTES}`;
    if (stats.size > MAX_WHOLE_BYTES) throw new HubError('too_large', `${what}. Shorten it.`);
  };
  const read = Promise.resolve().then(() => readChecked(file, NO_FOLLOW, check));
  return read.catch(ignoreErrno('ENOENT')).catch(rethrowFileError('read', file));
}

/** Lists a directory. A directory that is missing or can't be read counts as empty. */
export function listDirectory(dir: string): readonly string[] {
  try {
    return fs.readdirSync(dir);
  } catch {
    return [];
  }
}

/** For files that one answer needs several times: their bytes are compared, and parsed only when they have changed. */
export function createParseCache<T>(): (key: string, bytes: Buffer, parse: () => T) => T {
  const known = new Map<string, { readonly bytes: Buffer; readonly parsed: T }>();
  return (key, bytes, parse) => {
    let last = known.get(key);
    if (last?.bytes.equals(bytes) !== true) known.set(key, (last = { bytes, parsed: parse() }));
    return last.parsed;
  };
}

const MAX_SMALL_BYTES = 1024 * 1024;

/** Reads a small file that a flag names, such as a token. Links are followed, a pipe or device is refused. */
export function readSmallFile(file: string): string {
  const check = (stats: Stats): void => {
    if (stats.isFile() && stats.size <= MAX_SMALL_BYTES) return;
    const large = `it has ${stats.size} bytes, more than the limit of ${MAX_SMALL_BYTES}`;
    const why = stats.isFile() ? large : 'it is not a regular file';
    throw new HubError('io_failed', `Cannot read ${file}: ${why}. Name another one.`);
  };
  return withFileErrors('read', file, () => readChecked(file, 0, check).bytes.toString('utf8'));
}
