/**
 * A file of JSON lines that only grows: lines are appended and fsynced under the caller's lock. An incomplete last line
 * (kill, power cut) was never confirmed, and the next append removes it.
 */
import type { FileHandle } from 'node:fs/promises';
import path from 'node:path';
import fs from 'node:fs';
import { LF } from '../../protocol/log-line';
import { tryParseJson } from '../../base/try-parse-json';
import { toFileError } from './file-errors';
import { openRegularFile, readRegularFile } from './regular-file';
import { PRIVATE_FILE_MODE, syncDirectory } from './platform';

const TAIL_BYTES = 64 * 1024;

async function lengthOfWholeLines(handle: FileHandle, size: number): Promise<number> {
  for (let end = size; end > 0; end -= TAIL_BYTES) {
    const start = Math.max(0, end - TAIL_BYTES);
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(end - start), 0, end - start, start);
    const at = buffer.subarray(0, bytesRead).lastIndexOf(LF);
    if (at !== -1) return start + at + 1;
  }
  return 0;
}

/** After a failure, the incomplete part is removed; if that fails too, by the next append. */
async function writeAt(handle: FileHandle, bytes: Uint8Array, position: number): Promise<void> {
  try {
    // If the disk becomes full, one write stores only a part, and the next one fails with the reason.
    for (let done = 0; done < bytes.length;) {
      done += (await handle.write(bytes, done, bytes.length - done, position + done)).bytesWritten;
    }
    await handle.datasync();
  } catch (error) {
    await handle.truncate(position).catch(() => undefined);
    throw error;
  }
}

/** Durable when it resolves. */
export async function appendLines(file: string, lines: readonly string[]): Promise<void> {
  if (lines.length === 0) return;
  try {
    const flags = fs.constants.O_RDWR | fs.constants.O_CREAT;
    const { handle, stats } = await openRegularFile(file, flags, PRIVATE_FILE_MODE);
    try {
      const whole = await lengthOfWholeLines(handle, stats.size);
      if (whole < stats.size) await handle.truncate(whole);
      await writeAt(handle, Buffer.from(`${lines.join('\n')}\n`), whole);
      // Also when an earlier attempt left only an incomplete line.
      if (whole === 0) await syncDirectory(path.dirname(file));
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
