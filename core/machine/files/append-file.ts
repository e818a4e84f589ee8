/**
 * An append-only JSON Lines file. Lines are appended and fsynced under the caller's lock. A crash or power loss may
 * leave a partial last line. That write was never acknowledged, so the next append removes the partial line.
 */

import fs from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import path from 'node:path';
import { tryParseJson } from '../../base/try-parse-json';
import { LF } from '../../model/protocol/log-line';
import { toFileError } from './file-errors';
import { PRIVATE_FILE_MODE, syncDirectory } from './platform';
import { openRegularFile, readRegularFile } from './regular-file';

const TAIL_BYTES = 64 * 1024;

/** Returns the file's length up to and including its last newline, reading backward in chunks. */
async function findCompleteLength(handle: FileHandle, size: number): Promise<number> {
  for (let end = size; end > 0; end -= TAIL_BYTES) {
    const start = Math.max(0, end - TAIL_BYTES);
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(end - start), 0, end - start, start);
    const newlineIndex = buffer.subarray(0, bytesRead).lastIndexOf(LF);
    if (newlineIndex !== -1) return start + newlineIndex + 1;
  }
  return 0;
}

/**
 * Writes all bytes at an offset. If the write fails, the partial data is truncated. If truncating also fails, the next
 * append removes the partial data.
 */
async function writeAt(handle: FileHandle, bytes: Uint8Array, position: number): Promise<void> {
  try {
    // When the disk fills up, one write stores only some of its bytes, and the error isn't reported until the next
    // write.
    for (let writtenBytes = 0; writtenBytes < bytes.length;) {
      writtenBytes += (await handle.write(bytes, writtenBytes, bytes.length - writtenBytes, position + writtenBytes))
        .bytesWritten;
    }
    await handle.datasync();
  } catch (error) {
    await handle.truncate(position).catch(() => undefined);
    throw error;
  }
}

/** Appends lines, which are safely on disk by the time the promise resolves. */
export async function appendLines(file: string, lines: readonly string[]): Promise<void> {
  if (lines.length === 0) return;
  try {
    const flags = fs.constants.O_RDWR | fs.constants.O_CREAT;
    const { handle, stats } = await openRegularFile(file, flags, PRIVATE_FILE_MODE);
    try {
      const completeLength = await findCompleteLength(handle, stats.size);
      if (completeLength < stats.size) await handle.truncate(completeLength);
      await writeAt(handle, Buffer.from(`${lines.join('\n')}\n`), completeLength);
      // Sync the directory if the file is new. A file with only a partial line from an earlier attempt is treated as
      // new too.
      if (completeLength === 0) await syncDirectory(path.dirname(file));
    } finally {
      await handle.close();
    }
  } catch (error) {
    throw toFileError(error, 'write', file);
  }
}

export const appendValues = (file: string, values: readonly unknown[]): Promise<void> =>
  appendLines(
    file,
    values.map((value) => JSON.stringify(value)),
  );

export function splitCompleteLines(bytes: Buffer | undefined): readonly string[] {
  const lines = (bytes?.toString('utf8') ?? '').split('\n');
  return lines.slice(0, -1).filter((line) => line !== '');
}

export async function readValues(file: string): Promise<readonly unknown[]> {
  const values = splitCompleteLines((await readRegularFile(file))?.bytes).map(tryParseJson);
  return values.filter((value) => value !== undefined);
}
