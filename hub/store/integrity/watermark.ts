/**
 * Truncates a cluster node's entry log to the watermark: the position in `meta.json` up to which the log is known to be
 * on disk. The node then replays the Raft log from that point.
 */

import { HubError } from '../../../core/base/errors';
import { readEntryKey, LF, splitLine } from '../../../core/model/protocol/log-line';
import { dataFiles } from '../../data-dir/data-directory';
import type { Disk, DiskFile } from '../../data-dir/disk';
import { closeAfter } from '../../data-dir/durable-file';
import { readMeta } from '../../data-dir/meta-file';
import { readChunks } from './read-chunks';
import { cutTornTail } from './startup-recovery';

async function findRangeAfterWatermark(disk: Disk, folder: string) {
  const files = dataFiles(folder);
  const metaFile = await readMeta(disk, files);
  const fileSize = (await disk.stat(files.entries))?.size ?? 0;
  if (metaFile === undefined || fileSize <= metaFile.meta.watermark.length) return undefined;
  return { file: files.entries, from: metaFile.meta.watermark.length, to: fileSize };
}

interface Tail {
  /** The `entryKey` and sequence number of the last complete line. */
  readonly lastLine: { readonly key: string; readonly sequence: number } | undefined;
  /** Where the first incomplete or invalid line starts, and what is wrong with it. */
  readonly torn?: { readonly offset: number; readonly reason: string };
}

async function readTail(log: DiskFile, from: number, to: number): Promise<Tail> {
  let lastLine: Tail['lastLine'];
  for await (const { bytes, offset, problem } of readChunks(log, from, to)) {
    if (problem !== undefined) return { lastLine, torn: { offset, reason: problem } };
    for (let start = 0; start < bytes.length; start = bytes.indexOf(LF, start) + 1) {
      const parts = splitLine(bytes, start, bytes.indexOf(LF, start));
      // A power failure can leave garbage after the watermark, so stop at the first invalid line.
      if (typeof parts === 'string') return { lastLine, torn: { offset: offset + start, reason: parts } };
      lastLine = { key: readEntryKey(bytes, parts), sequence: parts.sequence };
    }
  }
  return { lastLine };
}

export async function readLastAfterWatermark(disk: Disk, folder: string): Promise<Tail['lastLine']> {
  const range = await findRangeAfterWatermark(disk, folder);
  if (range === undefined) return undefined;
  const tail = await closeAfter(await disk.open(range.file, 'read'), (log) => readTail(log, range.from, range.to));
  return tail.lastLine;
}

/**
 * Saves a torn tail to a file, and returns the start of a sentence that says so. A full disk is not an error here,
 * because the Raft log has every entry that matters.
 */
async function saveTornTail(disk: Disk, folder: string, log: DiskFile, from: number, to: number): Promise<string> {
  try {
    const savedFile = await cutTornTail({ disk, files: dataFiles(folder), now: new Date() }, log, from, to);
    return `They have been saved to ${savedFile}, and`;
  } catch (error) {
    if (!(error instanceof HubError) || error.code !== 'disk_full') throw error;
    return 'They were not saved, because the disk is full, but';
  }
}

/** Truncates the log to the watermark. A torn last line is saved and reported first, as on a single hub. */
export async function truncateToWatermark(disk: Disk, folder: string, warn: (message: string) => void): Promise<void> {
  const range = await findRangeAfterWatermark(disk, folder);
  if (range === undefined) return;
  await closeAfter(await disk.open(range.file, 'update'), async (log) => {
    const { torn } = await readTail(log, range.from, range.to);
    if (torn !== undefined) {
      const { offset, reason } = torn;
      const outcome = await saveTornTail(disk, folder, log, offset, range.to);
      warn(
        `${range.file}: truncated ${range.to - offset} bytes at byte ${offset} (${reason}). ` +
          `${outcome} the Raft log restores every acknowledged entry.`,
      );
    }
    await log.truncate(range.from);
    await log.sync();
  });
}
