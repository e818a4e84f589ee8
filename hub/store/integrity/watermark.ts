/** Truncates a cluster node's entry log to the watermark. The node then replays the Raft log from that point. */

import { readEntryKey, LF, splitLine } from '../../../core/protocol/log-line';
import { dataFiles } from '../../data-dir/data-directory';
import type { Disk } from '../../data-dir/disk';
import { closeAfter } from '../../data-dir/durable-file';
import { readMeta } from '../../data-dir/meta-file';
import { readChunks } from './read-chunks';

async function findRangeAfterWatermark(disk: Disk, folder: string) {
  const files = dataFiles(folder);
  const metaFile = await readMeta(disk, files);
  const fileSize = (await disk.stat(files.entries))?.size ?? 0;
  if (metaFile === undefined || fileSize <= metaFile.meta.watermark.length) return undefined;
  return { file: files.entries, from: metaFile.meta.watermark.length, to: fileSize };
}

/** @returns the `entryKey` and sequence number of the last complete line after the watermark */
export async function readLastAfterWatermark(disk: Disk, folder: string) {
  const range = await findRangeAfterWatermark(disk, folder);
  if (range === undefined) return undefined;
  return closeAfter(await disk.open(range.file, 'read'), async (log) => {
    let lastLine: { readonly key: string; readonly sequence: number } | undefined;
    for await (const { bytes, problem } of readChunks(log, range.from, range.to)) {
      if (problem !== undefined) break;
      for (let start = 0; start < bytes.length; start = bytes.indexOf(LF, start) + 1) {
        const parts = splitLine(bytes, start, bytes.indexOf(LF, start));
        // A power failure can leave garbage after the watermark, so stop at the first invalid line.
        if (typeof parts === 'string') return lastLine;
        lastLine = { key: readEntryKey(bytes, parts), sequence: parts.sequence };
      }
    }
    return lastLine;
  });
}

export async function truncateToWatermark(disk: Disk, folder: string): Promise<void> {
  const range = await findRangeAfterWatermark(disk, folder);
  if (range === undefined) return;
  await closeAfter(await disk.open(range.file, 'update'), async (log) => {
    await log.truncate(range.from);
    await log.sync();
  });
}
