/**
 * Handles two kinds of unfinished writes that a crash or an editor can leave in the log: a partial redaction and a
 * missing final newline. Integrity checks read the log as if both were finished, so the digests can be verified.
 *
 * `entries.redacting` records the locations being redacted (PROTOCOL.md, section "Redaction"). Until the redaction
 * finishes, any of those locations may be partly blanked.
 */
import * as z from 'zod';
import { HubError } from '../../../core/base/errors';
import { LF, SPACE } from '../../../core/protocol/log-line';
import type { DataFiles } from '../../data-dir/data-directory';
import type { Disk, DiskFile } from '../../data-dir/disk';
import { readFully, readWholeFile, writeFully } from '../../data-dir/durable-file';

export const CONTENT_PREFIX = Buffer.from('"content":"');

const placeSchema = z.object({
  id: z.string(),
  origin: z.string(),
  /** The offset of the content's first byte, after the opening quote. */
  offset: z.int().min(0),
  length: z.int().min(0),
  content_sha256: z.string(),
});
export type TextLocation = z.infer<typeof placeSchema>;

/** @returns undefined if no redaction is in progress */
export async function readPendingRedaction(disk: Disk, files: DataFiles): Promise<readonly TextLocation[] | undefined> {
  const bytes = await readWholeFile(disk, files.redacting);
  if (bytes === undefined) return undefined;
  try {
    return z.array(placeSchema).parse(JSON.parse(bytes.toString()));
  } catch (error) {
    const what = `${files.redacting} is corrupt. Delete it, start the hub, and redact the same entries again.`;
    throw new HubError('bad_data', what, { cause: error });
  }
}

/**
 * Drops locations that no longer match the log. A location can become stale when a cluster node truncates its log on
 * startup, or when an operator restores a different log.
 */
export async function filterValidLocations(
  log: DiskFile,
  places: readonly TextLocation[],
): Promise<readonly TextLocation[]> {
  const has = async (text: string, at: number): Promise<boolean> =>
    at >= 0 && Buffer.from(text).equals(await readFully(log, at, text.length));
  const found: TextLocation[] = [];
  for (const place of places) {
    const { offset, length, content_sha256 } = place;
    const isThere =
      (await has(CONTENT_PREFIX.toString(), offset - CONTENT_PREFIX.length)) &&
      (await has(`","content_sha256":"${content_sha256}"`, offset + length));
    if (isThere) found.push(place);
  }
  return found;
}

/**
 * Opens a view that shows the log as if all unfinished writes had completed.
 * @param length the watermark offset. A partial line after this offset was never acknowledged, so it isn't completed.
 */
export async function openRecoveredLog(disk: Disk, files: DataFiles, length?: number): Promise<DiskFile> {
  const redacting = (await readPendingRedaction(disk, files)) ?? [];
  const log = await disk.open(files.entries, 'read');
  const places = await filterValidLocations(log, redacting);
  const size = await log.size();
  const lacksEnd = size > 0 && size + 1 === length && (await readFully(log, size - 1, 1))[0] !== LF;
  return {
    ...log,
    size: async () => (lacksEnd ? size + 1 : log.size()),
    read: async (into, position) => {
      const count = await log.read(into, position);
      const within = (at: number): number => Math.min(Math.max(0, at - position), count);
      for (const { offset, length } of places) into.fill(SPACE, within(offset), within(offset + length));
      if (!lacksEnd || position + count !== size || count === into.length) return count;
      into[count] = LF;
      return count + 1;
    },
  };
}

/** Appends the final newline if it is missing. @param length the expected log length @returns whether it was missing */
export async function appendMissingNewline(log: DiskFile, length: number): Promise<boolean> {
  if ((await log.size()) !== length - 1) return false;
  await writeFully(log, Uint8Array.of(LF), length - 1);
  await log.sync();
  return true;
}
