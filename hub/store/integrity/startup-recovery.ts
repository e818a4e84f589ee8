/** Recovers the log at a start (PROTOCOL.md, section "Recovery"): cuts off a torn tail, and refuses other faults. */
import { HubError, getErrorMessage } from '../../../core/base/errors';
import { type DataFiles, RepairableError } from '../../data-dir/data-directory';
import { type Disk, type DiskFile, isDiskFull } from '../../data-dir/disk';
import type { Meta } from '../../data-dir/meta-file';
import { copyRange, createFile } from '../../data-dir/durable-file';
import type { LogEnd } from './hash-chain';
import { type LogExamination, examineLog } from './diagnose';
import type { BadLine, SurveyOptions } from './find-corruption';
import { appendMissingNewline } from './interrupted-writes';

interface RecoverOptions extends SurveyOptions {
  readonly disk: Disk;
  readonly files: DataFiles;
  readonly meta: Meta;
  readonly now: Date;
  readonly warn: (message: string) => void;
}

function refuse(files: DataFiles, { state }: LogExamination): void {
  if (state.kind === 'damaged') {
    const { lineNumber, offset, reason } = state.bad;
    const hint = lineNumber === 1 ? ' Is it the log of another hub than hub.id says?' : '';
    throw new RepairableError(
      `${files.entries} is damaged: line ${lineNumber} at byte ${offset}: ${reason}.${hint}\n` +
        'Nothing was changed. Copy the file back from a backup, or move the damaged lines away (add --dry-run to see first ' +
        'what would be lost):\n ',
      'quarantine',
      files,
    );
  }
  if (state.kind !== 'mismatch') return;
  throw new RepairableError(
    `${files.folder} contains files that do not belong together: ${state.reason}.\n` +
      'Nothing was changed. Restore both from the same backup, or accept entries.jsonl as it is with:\n ',
    state.halfLine ? 'quarantine' : 'rebuild-meta',
    files,
  );
}

/** Cuts the tail only when its bytes are safe in a new file. */
async function cutTail(options: RecoverOptions, file: DiskFile, found: LogExamination, bad: BadLine): Promise<void> {
  const { disk, files, now, warn } = options;
  const from = found.end.length;
  const length = found.fileBytes - from;
  const wanted = `${files.entries}.partial-${now.toISOString().replaceAll(/[-:]/g, '')}`;
  let saved = wanted;
  try {
    for (let n = 2; (await disk.stat(saved)) !== undefined; n++) saved = `${wanted}-${n}`;
    await createFile(disk, saved, (copy) => copyRange(file, from, found.fileBytes, copy, 0));
    await disk.syncFolder(files.folder);
    await file.truncate(from);
    await file.sync();
    warn(
      `${files.entries}: cut ${length} bytes at byte ${from} (line ${bad.lineNumber}: ${bad.reason}). ` +
        `They were never acknowledged and are kept in ${saved}.`,
    );
  } catch (error) {
    const full = isDiskFull(error);
    throw new HubError(
      full ? 'disk_full' : 'io_failed',
      `${files.entries} ends with ${length} bytes that were never acknowledged, at byte ${from}, and they ` +
        `cannot be saved: ${getErrorMessage(error)}. ${full ? `Free at least ${length} bytes` : 'Check the disk'} and start again.`,
      { cause: error },
    );
  }
}

/** @throws HubError `bad_data`, or `disk_full` or `io_failed` when a torn tail cannot be saved */
export async function recoverLog(options: RecoverOptions): Promise<{ readonly file: DiskFile; readonly end: LogEnd }> {
  const { disk, files, meta, warn } = options;
  const found = await examineLog(disk, files, meta, options);
  const { state, end, fileBytes } = found;
  refuse(files, found);
  const file = await disk.open(files.entries, 'update');
  try {
    if (await appendMissingNewline(file, fileBytes)) {
      warn(`${files.entries}: the line feed of the last line was missing. It is there again.`);
    }
    if (state.kind === 'torn') await cutTail(options, file, found, state.bad);
    if (!meta.closed) {
      // After a failed fsync and a crash, what follows the watermark may never have reached the disk, although the system
      // has marked these pages clean. Written again, the next fdatasync really covers them.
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
