/**
 * Handles two kinds of unfinished writes that a crash or an editor can leave in the log: a partial redaction and a
 * missing final newline. Integrity checks read the log as if both were finished, so the digests can be verified.
 *
 * `entries.redacting` records the locations being redacted (docs/reference/protocol/entries.md#redaction). Until the
 * redaction finishes, any of those locations may be partly blanked.
 */

import * as z from 'zod';
import { HubError } from '../../../core/base/errors';
import { LF, SPACE } from '../../../core/model/protocol/log-line';
import type { DataFiles } from '../../data-dir/data-directory';
import type { Disk, DiskFile } from '../../data-dir/disk';
import { readFully, readWholeFile, writeFully } from '../../data-dir/durable-file';

export const CONTENT_PREFIX = Buffer.from('"content":"');

const locationSchema = z.object({
  id: z.string(),
  origin: z.string(),
  supersedes: z.string().optional(),
  /** The offset of the content's first byte, after the opening quote. */
  offset: z.int().min(0),
  length: z.int().min(0),
  content_sha256: z.string(),
});
export type TextLocation = z.infer<typeof locationSchema>;

/** @returns undefined if no redaction is in progress */
export async function readPendingRedaction(disk: Disk, files: DataFiles): Promise<readonly TextLocation[] | undefined> {
  const bytes = await readWholeFile(disk, files.redactionJournal);
  if (bytes === undefined) return undefined;
  try {
    return z.array(locationSchema).parse(JSON.parse(bytes.toString()));
  } catch (error) {
    const message = `${files.redactionJournal} is corrupt. Delete it, start the hub, and redact the same entries again.`;
    throw new HubError('bad_data', message, { cause: error });
  }
}

/**
 * Drops locations that no longer match the log. A location can become stale when a cluster node truncates its log on
 * startup, or when an operator restores a different log.
 */
export async function filterValidLocations(
  log: DiskFile,
  locations: readonly TextLocation[],
): Promise<readonly TextLocation[]> {
  const hasTextAt = async (text: string, position: number): Promise<boolean> =>
    position >= 0 && Buffer.from(text).equals(await readFully(log, position, text.length));
  const validLocations: TextLocation[] = [];
  for (const location of locations) {
    const { offset, length, content_sha256 } = location;
    const isValid =
      (await hasTextAt(CONTENT_PREFIX.toString(), offset - CONTENT_PREFIX.length)) &&
      (await hasTextAt(`","content_sha256":"${content_sha256}"`, offset + length));
    if (isValid) validLocations.push(location);
  }
  return validLocations;
}

/**
 * Opens a view that shows the log as if all unfinished writes had completed.
 * @param length the watermark offset. A partial line after this offset was never acknowledged, so it isn't completed.
 */
export async function openRecoveredLog(disk: Disk, files: DataFiles, length?: number): Promise<DiskFile> {
  const pendingLocations = (await readPendingRedaction(disk, files)) ?? [];
  const log = await disk.open(files.entries, 'read');
  const locations = await filterValidLocations(log, pendingLocations);
  const size = await log.size();
  const lacksFinalNewline = size > 0 && size + 1 === length && (await readFully(log, size - 1, 1))[0] !== LF;

  return {
    ...log,
    size: async () => (lacksFinalNewline ? size + 1 : log.size()),
    read: async (buffer, position) => {
      const count = await log.read(buffer, position);
      const toBufferOffset = (fileOffset: number): number => Math.min(Math.max(0, fileOffset - position), count);
      for (const { offset, length } of locations)
        buffer.fill(SPACE, toBufferOffset(offset), toBufferOffset(offset + length));

      if (!lacksFinalNewline || position + count !== size || count === buffer.length) return count;
      buffer[count] = LF;
      return count + 1;
    },
  };
}

/**
 * Appends the final newline if it is missing.
 * @param length the expected log length
 * @returns whether it was missing
 */
export async function appendMissingNewline(log: DiskFile, length: number): Promise<boolean> {
  if ((await log.size()) !== length - 1) return false;
  await writeFully(log, Uint8Array.of(LF), length - 1);
  await log.sync();
  return true;
}
