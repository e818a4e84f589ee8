/** Truncates a cluster node's entry log to the watermark. The node then replays the Raft log from that point. */
import { readEntryKey, LF, splitLine } from '../../../core/protocol/log-line';
import { dataFiles } from '../../data-dir/data-directory';
import type { Disk } from '../../data-dir/disk';
import { readMeta } from '../../data-dir/meta-file';
import { closeAfter } from '../../data-dir/durable-file';
import { readChunks } from './read-chunks';

async function findBehind(disk: Disk, folder: string) {
  const files = dataFiles(folder);
  const found = await readMeta(disk, files);
  const to = (await disk.stat(files.entries))?.size ?? 0;
  if (found === undefined || to <= found.meta.watermark.length) return undefined;
  return { file: files.entries, from: found.meta.watermark.length, to };
}

/** @returns the `entryKey` and sequence number of the last complete line after the watermark */
export async function readLastAfterWatermark(disk: Disk, folder: string) {
  const behind = await findBehind(disk, folder);
  if (behind === undefined) return undefined;
  return closeAfter(await disk.open(behind.file, 'read'), async (log) => {
    let last: { readonly key: string; readonly sequence: number } | undefined;
    for await (const { bytes, fault } of readChunks(log, behind.from, behind.to)) {
      if (fault !== undefined) break;
      for (let start = 0; start < bytes.length; start = bytes.indexOf(LF, start) + 1) {
        const parts = splitLine(bytes, start, bytes.indexOf(LF, start));
        // A power failure can leave garbage after the watermark, so stop at the first invalid line.
        if (typeof parts === 'string') return last;
        last = { key: readEntryKey(bytes, parts), sequence: parts.sequence };
      }
    }
    return last;
  });
}

export async function truncateToWatermark(disk: Disk, folder: string): Promise<void> {
  const behind = await findBehind(disk, folder);
  if (behind === undefined) return;
  await closeAfter(await disk.open(behind.file, 'update'), async (log) => {
    await log.truncate(behind.from);
    await log.sync();
  });
}
