/**
 * Writes whole files so that readers see all of the new text or none of it, even after a power cut: temporary file,
 * fsync, rename, fsync of the directory. Never writes through a symbolic link, or over a file that is marked read-only.
 */
import { randomBytes } from 'node:crypto';
import fs, { type Stats } from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import { HubError } from '../../base/errors';
import { getErrno, toFileError } from './file-errors';
import { isMarkedReadOnly, isWindows, PRIVATE_FILE_MODE, replaceFile, syncDirectory } from './platform';

interface AtomicWriteOptions {
  /** Mode of a new file (before umask), default 0o666. An existing file keeps its mode. */
  readonly mode?: number;
  /** Sets {@link mode} on an existing file too, for secrets. */
  readonly forceMode?: boolean;
  /** The caller holds a lock: the next write can replace what a killed process left behind. */
  readonly lockHeld?: boolean;
  /**
   * The file when it was read. If an editor has saved it since, nothing is written, and the error's code is `locked`.
   */
  readonly expected?: { readonly stats: Stats | undefined };
}

/** The current file, if there is one. @throws HubError `cannot_create` when it must not be replaced. */
async function existingFile(file: string): Promise<Stats | undefined> {
  const stats = fs.lstatSync(file, { throwIfNoEntry: false });
  if (stats === undefined) return undefined;
  const why = stats.isSymbolicLink()
    ? 'it is a symbolic link. Put a real file in its place.'
    : !stats.isFile()
      ? 'it is not a file. Move what is there out of the way.'
      : isMarkedReadOnly(stats.mode)
        ? 'it is marked read-only. Make it writable (chmod u+w) and try again.'
        : undefined;
  if (why !== undefined) throw new HubError('cannot_create', `Cannot write ${file}: ${why}`);
  await fsp.access(file, fs.constants.W_OK);
  return stats;
}

function isSame(a: Stats | undefined, b: Stats | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return a.ino === b.ino && a.size === b.size && a.mtimeMs === b.mtimeMs && a.ctimeMs === b.ctimeMs;
}

function checkExpected(file: string, options: AtomicWriteOptions): void {
  if (options.expected === undefined) return;
  const now = fs.lstatSync(file, { throwIfNoEntry: false });
  if (isSame(now, options.expected.stats)) return;
  throw new HubError('locked', `${file} was changed by another program at the same moment. Try again.`);
}

async function writeTemporary(
  temporary: string,
  data: string | Uint8Array,
  before: Stats | undefined,
  { mode = 0o666, forceMode = false }: AtomicWriteOptions,
): Promise<void> {
  // Exclusive, so that a link planted under the temporary name is never followed.
  const handle = await fsp.open(temporary, 'wx', mode);
  try {
    await handle.writeFile(data);
    if (before !== undefined && !isWindows) {
      // `sudo` must not lock anyone out.
      if (process.getuid?.() === 0 && (before.uid !== 0 || before.gid !== 0))
        await handle.chown(before.uid, before.gid);
      await handle.chmod(forceMode ? mode : before.mode & 0o7777);
    }
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** The new text is durable when this resolves, and the old text is unchanged when it rejects. */
export async function writeFileAtomic(
  file: string,
  data: string | Uint8Array,
  options: AtomicWriteOptions = {},
): Promise<void> {
  const dir = path.dirname(file);
  const tag = options.lockHeld === true ? 'ctx' : randomBytes(6).toString('hex');
  const temporary = path.join(dir, `.${path.basename(file)}.${tag}.tmp`);
  try {
    const before = await existingFile(file);
    if (options.lockHeld === true) await fsp.rm(temporary, { force: true });
    try {
      await writeTemporary(temporary, data, before, options);
      await replaceFile(temporary, file, () => checkExpected(file, options));
    } catch (error) {
      if (getErrno(error) !== 'EEXIST') await fsp.rm(temporary, { force: true }).catch(() => undefined);
      throw error;
    }
    await syncDirectory(dir);
  } catch (error) {
    throw toFileError(error, 'write', file);
  }
}

const NO_HARD_LINKS: ReadonlySet<string | undefined> = new Set(['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS', 'EMLINK']);

/** Creates a private file with its content, in one step. @returns false when it exists, and then changes nothing */
export function createOnce(file: string, content: string | Uint8Array, flush: boolean): boolean {
  const temporary = `${file}.${randomBytes(8).toString('hex')}.new`;
  // Such short calls take less time than handing them to other threads.
  const write = (name: string): void => fs.writeFileSync(name, content, { flag: 'wx', mode: PRIVATE_FILE_MODE, flush });
  try {
    write(temporary);
    try {
      fs.linkSync(temporary, file);
    } catch (error) {
      if (!NO_HARD_LINKS.has(getErrno(error))) throw error;
      // On FAT and some network drives, readers may find the file empty for a moment.
      write(file);
    }
    return true;
  } catch (error) {
    if (getErrno(error) === 'EEXIST') return false;
    throw error;
  } finally {
    fs.rmSync(temporary, { force: true });
  }
}
