/** Whole-file reads and atomic, durable file replacement. */

import path from 'node:path';
import { getErrorMessage } from '../../core/base/errors';
import { getErrno } from '../../core/machine/files/file-errors';
import { type Disk, type DiskFile, ignoreMissing } from './disk';

/**
 * Writes all bytes, continuing after short writes.
 * @throws the file system error if a write fails
 */
export async function writeFully(file: DiskFile, bytes: Uint8Array, position: number): Promise<void> {
  for (let doneBytes = 0; doneBytes < bytes.length;) {
    const writtenBytes = await file.write(bytes.subarray(doneBytes), position + doneBytes);
    if (writtenBytes === 0) throw Object.assign(new Error('the disk accepted no bytes'), { code: 'ENOSPC' });
    doneBytes += writtenBytes;
  }
}

/** Reads `length` bytes, or fewer if the file ends earlier. */
export async function readFully(file: DiskFile, position: number, length: number): Promise<Buffer> {
  const bytes = Buffer.allocUnsafe(length);
  let doneBytes = 0;
  while (doneBytes < length) {
    const bytesRead = await file.read(bytes.subarray(doneBytes), position + doneBytes);
    if (bytesRead === 0) break;
    doneBytes += bytesRead;
  }
  return bytes.subarray(0, doneBytes);
}

const COPY_BYTES = 1024 * 1024;

/**
 * Copies bytes from one open file to another.
 * @throws if the source ends before `end`
 */
export async function copyRange(
  source: DiskFile,
  start: number,
  end: number,
  target: DiskFile,
  position: number,
  onProgress?: (doneBytes: number) => void,
): Promise<void> {
  for (let offset = start; offset < end;) {
    const bytes = await readFully(source, offset, Math.min(COPY_BYTES, end - offset));
    if (bytes.length === 0) throw new Error(`the file ends at byte ${offset}, before byte ${end}`);
    await writeFully(target, bytes, position + offset - start);
    offset += bytes.length;
    onProgress?.(offset - start);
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
    disk.open(file, 'read').then((handle) => closeAfter(handle, async () => readFully(handle, 0, await handle.size()))),
  );

export const removeIfExists = (disk: Disk, file: string): Promise<void> => ignoreMissing(disk.remove(file));

/** Creates and fsyncs a file, but doesn't fsync its directory. Deletes the file on failure. */
export async function createFile(
  disk: Disk,
  file: string,
  writeContent: (newFile: DiskFile) => Promise<void>,
): Promise<void> {
  const newFile = await disk.open(file, 'create');
  try {
    await closeAfter(newFile, async () => {
      await writeContent(newFile);
      await newFile.sync();
    });
  } catch (error) {
    await disk.remove(file).catch(() => undefined); // Report the first error.
    throw error;
  }
}

export const writeNewFile = (disk: Disk, file: string, bytes: Uint8Array): Promise<void> =>
  createFile(disk, file, (newFile) => writeFully(newFile, bytes, 0));

/**
 * Thrown when a file replacement fails. `stage` indicates whether the new content may be in place despite the error.
 */
export class ReplaceError extends Error {
  override readonly name = 'ReplaceError';
  /** The underlying error's code, in the same format as `code` in Node's file system errors. */
  readonly code: string | undefined;
  constructor(
    file: string,
    readonly stage: 'before' | 'after',
    cause: unknown,
  ) {
    super(`Could not replace ${file}: ${getErrorMessage(cause)}`, { cause });
    this.code = getErrno(cause);
  }
}

/**
 * Replaces a file atomically.
 * @throws ReplaceError with stage `before` if the old content is still in place, or `after` if the rename succeeded but
 * a power failure could undo it
 */
export async function replaceWholeFile(disk: Disk, file: string, bytes: Uint8Array): Promise<void> {
  const temporaryFile = `${file}.new`;
  try {
    await removeIfExists(disk, temporaryFile);
    await writeNewFile(disk, temporaryFile, bytes);
    await disk.rename(temporaryFile, file);
  } catch (error) {
    await disk.remove(temporaryFile).catch(() => undefined);
    throw new ReplaceError(file, 'before', error);
  }
  await disk.syncFolder(path.dirname(file)).catch((error: unknown) => {
    throw new ReplaceError(file, 'after', error);
  });
}
