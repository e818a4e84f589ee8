/**
 * Recovers the log on startup (docs/reference/protocol/hub-storage.md#recovery). Truncates a torn tail, and fails on
 * other damage.
 */

import { HubError, getErrorMessage } from '../../../core/base/errors';
import { type DataFiles, RepairableError } from '../../data-dir/data-directory';
import { type Disk, type DiskFile, isDiskFull } from '../../data-dir/disk';
import { copyRange, createFile } from '../../data-dir/durable-file';
import type { Meta } from '../../data-dir/meta-file';
import { type LogExamination, examineLog } from './diagnose';
import type { ScanOptions } from './find-corruption';
import type { LogEnd } from './hash-chain';
import { appendMissingNewline } from './interrupted-writes';

interface RecoverOptions extends ScanOptions {
  readonly disk: Disk;
  readonly files: DataFiles;
  readonly meta: Meta;
  readonly now: Date;
  readonly warn: (message: string) => void;
}

function assertRecoverable(files: DataFiles, { state }: LogExamination): void {
  if (state.kind === 'damaged') {
    const { lineNumber, offset, reason } = state.badLine;
    const hint = lineNumber === 1 ? ' The log and hub.id may belong to different hubs.' : '';
    throw new RepairableError(
      `${files.entries} is corrupt: line ${lineNumber} at byte ${offset}: ${reason}.${hint}\n` +
        'Nothing was changed. Restore the file from a backup, or quarantine the corrupt lines (add --dry-run to preview ' +
        'what would be lost):\n ',
      'quarantine',
      files,
    );
  }
  if (state.kind !== 'mismatch') return;
  throw new RepairableError(
    `${files.folder} contains inconsistent files: ${state.reason}.\n` +
      'Nothing was changed. Restore both files from the same backup, or accept entries.jsonl as is:\n ',
    state.endsMidLine ? 'quarantine' : 'rebuild-meta',
    files,
  );
}

/**
 * Truncates a torn tail after saving it to a separate file.
 * @returns that file's path
 */
export async function cutTornTail(
  { disk, files, now }: Pick<RecoverOptions, 'disk' | 'files' | 'now'>,
  file: DiskFile,
  tailOffset: number,
  fileBytes: number,
): Promise<string> {
  const length = fileBytes - tailOffset;
  const baseName = `${files.entries}.partial-${now.toISOString().replaceAll(/[-:]/g, '')}`;
  let savedFile = baseName;
  try {
    for (let suffix = 2; (await disk.stat(savedFile)) !== undefined; suffix++) savedFile = `${baseName}-${suffix}`;
    await createFile(disk, savedFile, (copy) => copyRange(file, tailOffset, fileBytes, copy, 0));
    await disk.syncFolder(files.folder);
    await file.truncate(tailOffset);
    await file.sync();
    return savedFile;
  } catch (error) {
    const isFull = isDiskFull(error);
    throw new HubError(
      isFull ? 'disk_full' : 'io_failed',
      `Cannot save the ${length} unacknowledged bytes at the end of ${files.entries} (from byte ${tailOffset}): ` +
        `${getErrorMessage(error)}. ${isFull ? `Free at least ${length} bytes` : 'Check the disk'} and restart the hub.`,
      { cause: error },
    );
  }
}

/** @throws HubError `bad_data`, or `disk_full` or `io_failed` when a torn tail cannot be saved */
export async function recoverLog(options: RecoverOptions): Promise<{ readonly file: DiskFile; readonly end: LogEnd }> {
  const { disk, files, meta, warn } = options;
  const examination = await examineLog(disk, files, meta, options);
  const { state, end, fileBytes } = examination;
  assertRecoverable(files, examination);

  const file = await disk.open(files.entries, 'update');
  try {
    if (await appendMissingNewline(file, fileBytes)) {
      warn(`${files.entries}: added a missing newline at the end of the file.`);
    }
    if (state.kind === 'torn') {
      const { lineNumber, reason } = state.badLine;
      const savedFile = await cutTornTail(options, file, end.length, fileBytes);
      warn(
        `${files.entries}: truncated ${fileBytes - end.length} bytes at byte ${end.length} (line ${lineNumber}: ${reason}). ` +
          `They were never acknowledged, and have been saved to ${savedFile}.`,
      );
    }

    if (!meta.closed) {
      // After a failed fsync and a crash, data past the watermark may be marked clean in the page cache without ever
      // reaching the disk. Rewrite that data so that the next fdatasync actually flushes it.
      const { length } = meta.watermark;
      await copyRange(file, length, end.length, file, length);
      await file.sync();
    }
    return { file, end };
  } catch (error) {
    await file.close();
    throw error;
  }
}
