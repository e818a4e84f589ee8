/** Reads and writes whole files, so that what is new is durable before it takes the place of what is old. */
import path from 'node:path';
import { getErrno } from '../../core/machine/files/file-errors';
import { getErrorMessage } from '../../core/base/errors';
import { type Disk, type DiskFile, ignoreMissing } from './disk';

/** @throws the disk's error if it accepts no more bytes */
export async function writeFully(file: DiskFile, bytes: Uint8Array, position: number): Promise<void> {
  for (let done = 0; done < bytes.length;) {
    const written = await file.write(bytes.subarray(done), position + done);
    if (written === 0) throw Object.assign(new Error('the disk accepted no bytes'), { code: 'ENOSPC' });
    done += written;
  }
}

/** Reads `length` bytes, or fewer if the file ends earlier. */
export async function readFully(file: DiskFile, position: number, length: number): Promise<Buffer> {
  const bytes = Buffer.allocUnsafe(length);
  let done = 0;
  for (let read = -1; read !== 0 && done < length; done += read) {
    read = await file.read(bytes.subarray(done), position + done);
  }
  return bytes.subarray(0, done);
}

const COPY_BYTES = 1024 * 1024;

/** Copies bytes from one open file to another. @throws if the source ends before `end` */
export async function copyRange(
  from: DiskFile,
  start: number,
  end: number,
  to: DiskFile,
  position: number,
  onProgress?: (doneBytes: number) => void,
): Promise<void> {
  for (let at = start; at < end;) {
    const bytes = await readFully(from, at, Math.min(COPY_BYTES, end - at));
    if (bytes.length === 0) throw new Error(`the file ends at byte ${at}, before byte ${end}`);
    await writeFully(to, bytes, position + at - start);
    at += bytes.length;
    onProgress?.(at - start);
  }
}

export async function closeAfter<T>(file: DiskFile, work: (file: DiskFile) => Promise<T>): Promise<T> {
  try {
    return await work(file);
  } finally {
    await file.close();
  }
}

export const readWholeFile = (disk: Disk, file: string): Promise<Buffer | undefined> =>
  ignoreMissing(
    disk.open(file, 'read').then((opened) => closeAfter(opened, async () => readFully(opened, 0, await opened.size()))),
  );

export const removeIfExists = (disk: Disk, file: string): Promise<void> => ignoreMissing(disk.remove(file));

/** Makes the bytes of a new file durable, but not yet its name. If that fails, there is no file. */
export async function createFile(disk: Disk, file: string, fill: (created: DiskFile) => Promise<void>): Promise<void> {
  const created = await disk.open(file, 'create');
  try {
    await closeAfter(created, async () => {
      await fill(created);
      await created.sync();
    });
  } catch (error) {
    await disk.remove(file).catch(() => undefined); // Report the first error.
    throw error;
  }
}

export const writeNewFile = (disk: Disk, file: string, bytes: Uint8Array): Promise<void> =>
  createFile(disk, file, (created) => writeFully(created, bytes, 0));

/** Why a replacement failed, and whether the new bytes may be in place anyway. */
export class ReplaceError extends Error {
  override readonly name = 'ReplaceError';
  /** The errno of the cause, as in a file system's own errors. */
  readonly code: string | undefined;
  constructor(
    file: string,
    readonly stage: 'before' | 'after',
    cause: unknown,
  ) {
    super(`${file} could not be replaced: ${getErrorMessage(cause)}`, { cause });
    this.code = getErrno(cause);
  }
}

/** @throws ReplaceError `before`: the old bytes are certainly in place; `after`: a power cut may bring them back */
export async function replaceWholeFile(disk: Disk, file: string, bytes: Uint8Array): Promise<void> {
  const temporary = `${file}.new`;
  try {
    await removeIfExists(disk, temporary);
    await writeNewFile(disk, temporary, bytes);
    await disk.rename(temporary, file);
  } catch (error) {
    await disk.remove(temporary).catch(() => undefined);
    throw new ReplaceError(file, 'before', error);
  }
  await disk.syncFolder(path.dirname(file)).catch((error: unknown) => {
    throw new ReplaceError(file, 'after', error);
  });
}
