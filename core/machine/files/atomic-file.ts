/**
 * Writes files atomically, even if the machine loses power. Each write creates a temporary file, fsyncs it, renames it,
 * then fsyncs the directory. A write never follows a symbolic link or replaces a read-only file.
 */

import { randomBytes } from 'node:crypto';
import fs, { type Stats } from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import { HubError } from '../../base/errors';
import { getErrno, toFileError } from './file-errors';
import { isMarkedReadOnly, isWindows, PRIVATE_FILE_MODE, replaceFile, syncDirectory } from './platform';

interface AtomicWriteOptions {
  /** The mode of a new file, before the umask. Defaults to 0o666. An existing file keeps its mode. */
  readonly mode?: number;
  /** Also apply {@link mode} to an existing file. Use this for secrets. */
  readonly forceMode?: boolean;
  /**
   * Whether the caller holds a lock. If so, this write can safely replace a temporary file left by a killed process.
   */
  readonly lockHeld?: boolean;
  /**
   * The file's stats at the time it was read. If the file has changed since then, the write fails with the error code
   * `locked`.
   */
  readonly expected?: { readonly stats: Stats | undefined };
}

function explainUnwritable(stats: Stats): string | undefined {
  if (stats.isSymbolicLink()) return 'it is a symbolic link. Replace it with a regular file.';
  if (!stats.isFile()) return 'it is not a regular file. Move or delete it.';
  if (isMarkedReadOnly(stats.mode)) return 'it is read-only. Make it writable (chmod u+w) and try again.';
  return undefined;
}

/**
 * Returns the existing file's stats, if any.
 * @throws HubError `cannot_create` if the file must not be replaced
 */
async function statReplaceableFile(file: string): Promise<Stats | undefined> {
  const stats = fs.lstatSync(file, { throwIfNoEntry: false });
  if (stats === undefined) return undefined;
  const reason = explainUnwritable(stats);
  if (reason !== undefined) throw new HubError('cannot_create', `Cannot write ${file}: ${reason}`);
  await fsp.access(file, fs.constants.W_OK);
  return stats;
}

function hasSameStats(a: Stats | undefined, b: Stats | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return a.ino === b.ino && a.size === b.size && a.mtimeMs === b.mtimeMs && a.ctimeMs === b.ctimeMs;
}

function assertUnchanged(file: string, options: AtomicWriteOptions): void {
  if (options.expected === undefined) return;
  const currentStats = fs.lstatSync(file, { throwIfNoEntry: false });
  if (hasSameStats(currentStats, options.expected.stats)) return;
  throw new HubError('locked', `${file} was changed by another program while ctx was updating it. Try again.`);
}

async function writeTemporaryFile(
  temporaryFile: string,
  data: string | Uint8Array,
  previousStats: Stats | undefined,
  { mode = 0o666, forceMode = false }: AtomicWriteOptions,
): Promise<void> {
  // Create the temporary file exclusively, so that a link planted at its path is never followed.
  const handle = await fsp.open(temporaryFile, 'wx', mode);
  try {
    await handle.writeFile(data);
    if (previousStats !== undefined && !isWindows) {
      // Preserve the file's owner, so that running ctx with `sudo` doesn't lock the user out of the file.
      if (process.getuid?.() === 0 && (previousStats.uid !== 0 || previousStats.gid !== 0))
        await handle.chown(previousStats.uid, previousStats.gid);
      await handle.chmod(forceMode ? mode : previousStats.mode & 0o7777);
    }
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** Lists the temporary files of other writes to a file. A process that was killed leaves its temporary file behind. */
async function listOtherTemporaryFiles(file: string): Promise<string[]> {
  const dir = path.dirname(file);
  const prefix = `.${path.basename(file)}.`;
  const names = await fsp.readdir(dir).catch(() => []);
  return names
    .filter((name) => name.startsWith(prefix) && /^[0-9a-f]{12}\.tmp$/.test(name.slice(prefix.length)))
    .map((name) => path.join(dir, name));
}

/** Replaces a file atomically. On success, the new content is safely on disk. On failure, the old content is intact. */
export async function writeFileAtomic(
  file: string,
  data: string | Uint8Array,
  options: AtomicWriteOptions = {},
): Promise<void> {
  const dir = path.dirname(file);
  const tag = options.lockHeld === true ? 'ctx' : randomBytes(6).toString('hex');
  const temporaryFile = path.join(dir, `.${path.basename(file)}.${tag}.tmp`);
  try {
    const previousStats = await statReplaceableFile(file);
    if (options.lockHeld === true) await fsp.rm(temporaryFile, { force: true });
    // Any other write that expects the old content can't succeed after this one, so its file is safe to remove.
    const leftoverFiles =
      options.expected === undefined || options.lockHeld === true ? [] : await listOtherTemporaryFiles(file);
    try {
      await writeTemporaryFile(temporaryFile, data, previousStats, options);
      await replaceFile(temporaryFile, file, () => assertUnchanged(file, options));
    } catch (error) {
      if (getErrno(error) !== 'EEXIST') await fsp.rm(temporaryFile, { force: true }).catch(() => undefined);
      throw error;
    }
    for (const leftoverFile of leftoverFiles) await fsp.rm(leftoverFile, { force: true }).catch(() => undefined);
    await syncDirectory(dir);
  } catch (error) {
    throw toFileError(error, 'write', file);
  }
}

const NO_HARD_LINK_ERRORS: ReadonlySet<string | undefined> = new Set([
  'EPERM',
  'ENOTSUP',
  'EOPNOTSUPP',
  'ENOSYS',
  'EMLINK',
]);

/**
 * Atomically creates a private file with the given content.
 * @returns false if the file already exists, in which case it isn't changed
 */
export function createOnce(file: string, content: string | Uint8Array, shouldFlush: boolean): boolean {
  const temporaryFile = `${file}.${randomBytes(8).toString('hex')}.new`;
  // Synchronous calls are faster than the thread pool for writes this small.
  const write = (name: string): void =>
    fs.writeFileSync(name, content, { flag: 'wx', mode: PRIVATE_FILE_MODE, flush: shouldFlush });
  try {
    write(temporaryFile);
    try {
      fs.linkSync(temporaryFile, file);
    } catch (error) {
      if (!NO_HARD_LINK_ERRORS.has(getErrno(error))) throw error;
      // On file systems without hard links (FAT and some network drives), readers may briefly see an empty file.
      write(file);
    }
    return true;
  } catch (error) {
    if (getErrno(error) === 'EEXIST') return false;
    throw error;
  } finally {
    fs.rmSync(temporaryFile, { force: true });
  }
}
