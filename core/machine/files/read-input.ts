/** Reads the file or pipe that a user gives a command, and stops as soon as it exceeds its limit. */

import fs from 'node:fs';
import path from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { normalizeNewlines, requireText } from '../../base/decode';
import { HubError } from '../../base/errors';
import { createTooLargeError, ENTRY_INPUT, type InputLimit } from '../../base/input-limits';
import { MAX_CONTENT_BYTES } from '../../base/limits';
import type { ProgramIo } from '../../base/program-io';
import { toFileError } from './file-errors';

export const STDIN_NAME = 'Standard input';

/** @throws HubError `too_large` in place of the chunk that exceeds the limit */
export async function* limitChunks(
  chunks: AsyncIterable<Buffer>,
  subject: string,
  limit: InputLimit,
): AsyncGenerator<Buffer> {
  let byteCount = 0;
  for await (const chunk of chunks) {
    byteCount += chunk.length;
    if (byteCount > limit.maxBytes) throw createTooLargeError(subject, limit);
    yield chunk;
  }
}

/** The file may be a pipe or a device, such as `/dev/stdin`, whose size shows only while it is read. */
export async function readInputFile(file: string, limit: InputLimit): Promise<Buffer> {
  try {
    if (fs.statSync(file).size > limit.maxBytes) throw createTooLargeError(file, limit);
    return Buffer.concat(await Array.fromAsync(limitChunks(fs.createReadStream(file), file, limit)));
  } catch (error) {
    throw toFileError(error, 'read', file);
  }
}

/**
 * @param source a path, or `-` for standard input
 * @param decode applies to a file. Standard input must be valid text.
 */
export async function readFileOrStdin(
  source: string,
  limit: InputLimit,
  io: ProgramIo,
  decode: (bytes: Uint8Array, subject: string) => string = requireText,
): Promise<string> {
  if (source === '-') {
    if (io.stdinIsTty)
      throw new HubError('usage', 'Standard input is a terminal. Pipe the text in, or specify a file.');
    return io.readStdin({ limit });
  }
  const file = path.resolve(io.cwd, source);
  return decode(await readInputFile(file, limit), file);
}

/**
 * Refuses a text that can't fit in an entry. Call this before parsing it, which takes seconds for each MiB.
 * @throws HubError `too_large`
 */
export function checkEntrySize(text: string, subject: string): void {
  const content = normalizeNewlines(stripVTControlCharacters(text));
  if (Buffer.byteLength(content) > MAX_CONTENT_BYTES) throw createTooLargeError(subject, ENTRY_INPUT);
}
