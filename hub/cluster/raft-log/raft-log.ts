/**
 * Persists a node's Raft log and hard state as numbered segments of checksummed records. On startup, a torn last write
 * is truncated, and corruption anywhere else is an error. After a failed fsync the on-disk state is unknown, so the
 * node must exit.
 */

import type { HubError } from '../../../core/base/errors';
import { SerialQueue } from '../../../core/base/serial-queue';
import { createDataFolders } from '../../data-dir/data-directory';
import { isDiskFull } from '../../data-dir/disk';
import { readFully, writeFully } from '../../data-dir/durable-file';
import { createDiskFullError, LogFile } from '../../store/log-file';
import type { RaftEntry, HardState, LogPosition } from '../raft/message';
import type { RecoveredLog } from '../raft/state';
import {
  encodeEntry,
  encodeJsonPayload,
  encodeRecord,
  type LogRecord,
  RAFT_LOG_FORMAT,
  type Segment,
  segmentPath,
} from './record';
import { recoverSegments, type RecoverSegmentsOptions } from './recover';

export interface RaftWrite {
  readonly hardState?: HardState | undefined;
  /** The position of an installed snapshot, which replaces the whole log. */
  readonly restore?: LogPosition | undefined;
  /** The new entries, which overwrite any existing entries from the first new index onward. */
  readonly entries: readonly RaftEntry[];
  /** Whether to fsync the write. */
  readonly sync: boolean;
}

export interface RaftLogOptions extends Omit<RecoverSegmentsOptions, 'readOnly'> {
  readonly segmentBytes?: number;
  /** Creates the error to throw if the log is missing. By default, a new log is created. */
  readonly createMissingError?: (() => HubError) | undefined;
}

const SEGMENT_BYTES = 16 * 1024 * 1024;
/** Compaction is due once the log has grown by this many bytes, regardless of the entry count. */
const COMPACT_BYTES = 32 * 1024 * 1024;

export type OpenedRaftLog = Awaited<ReturnType<typeof RaftLog.open>>;

export class RaftLog {
  private readonly writeQueue = new SerialQueue();
  private hardState: HardState;
  private base: LogPosition;
  /** The number of durable bytes in the last segment. */
  private durableBytes: number;
  private bytesSinceCompaction = 0;
  private lastSyncMs = 0;
  private syncStartMs: number | undefined;

  private constructor(
    private readonly options: RaftLogOptions,
    private readonly segments: Segment[],
    private file: LogFile,
    { hardState, base }: RecoveredLog,
  ) {
    this.hardState = hardState;
    this.base = base;
    this.durableBytes = file.length;
  }

  /**
   * @throws HubError `bad_data` for a corrupt log, or the error from `createMissingError`. Nothing is changed in either
   * case.
   */
  static async open(options: RaftLogOptions) {
    const { disk, folder, createMissingError } = options;
    if (createMissingError !== undefined && (await disk.stat(folder)) === undefined) throw createMissingError();
    await createDataFolders(disk, folder);

    const { segments, recoveredLog, durableBytes } = await recoverSegments(options);
    const lastSegment = segments.at(-1);
    if (lastSegment === undefined) {
      if (createMissingError !== undefined) throw createMissingError();
      segments.push({ number: 1, lastIndex: 0 });
      const file = await createSegment(options, 1, recoveredLog);
      return { log: new RaftLog(options, segments, file, recoveredLog), recoveredLog };
    }

    const segmentFile = segmentPath(folder, lastSegment.number);
    const file = await disk.open(segmentFile, 'update');
    const end = await file.size();
    // The previous run may have exited after a failed fsync, which leaves unwritten pages marked clean in the page
    // cache. Rewrite those pages so that the next fsync actually flushes them.
    if (end > durableBytes)
      await writeFully(file, await readFully(file, durableBytes, end - durableBytes), durableBytes);
    await file.sync();

    return {
      log: new RaftLog(options, segments, new LogFile(file, segmentFile, end), recoveredLog),
      recoveredLog,
    };
  }

  /** The latency of the last durable write, or the time spent on the current write so far, whichever is longer. */
  get syncMs(): number {
    const { lastSyncMs, syncStartMs } = this;
    return syncStartMs === undefined ? lastSyncMs : Math.max(lastSyncMs, performance.now() - syncStartMs);
  }

  get isLarge(): boolean {
    return this.bytesSinceCompaction > COMPACT_BYTES;
  }

  /** @throws HubError `disk_full` (nothing was written, so retry) or `store_failed` (the node must exit) */
  write(write: RaftWrite): Promise<void> {
    return this.writeQueue.run(async () => {
      if (this.file.length > (this.options.segmentBytes ?? SEGMENT_BYTES)) await this.rotate(this.base);
      await this.append(toRecords(write, this.hardState), write.sync);
      const { hardState = this.hardState, restore, entries } = write;
      this.hardState = hardState;
      if (restore !== undefined) {
        this.base = restore;
        for (const segment of this.segments) segment.lastIndex = 0;
      }
      const lastIndex = entries.at(-1)?.index;
      if (lastIndex === undefined) return;
      // This write discarded all entries after `lastIndex`, so no segment can end after that index.
      this.segments.forEach((segment, index) => {
        segment.lastIndex = index === this.segments.length - 1 ? lastIndex : Math.min(segment.lastIndex, lastIndex);
      });
    });
  }

  private async append(records: readonly LogRecord[], shouldSync: boolean): Promise<void> {
    const bytes = Buffer.concat(records.map((record) => encodeRecord(this.durableBytes, record)));
    const startMs = performance.now();
    if (shouldSync) this.syncStartMs = startMs;
    await this.file.append(bytes, shouldSync ? undefined : 'lazily').finally(() => (this.syncStartMs = undefined));
    this.bytesSinceCompaction += bytes.length;
    if (!shouldSync) return;
    this.durableBytes = this.file.length;
    this.lastSyncMs = performance.now() - startMs;
  }

  /**
   * Removes entries up to `base`. The state machine must already have made those entries durable.
   * @returns the last index in the old segments that couldn't be deleted yet, or 0 if none remain
   * @throws HubError the same errors as {@link write}
   */
  compact(base: LogPosition): Promise<number> {
    return this.writeQueue.run(async () => {
      await this.rotate(base);
      this.base = base;
      this.bytesSinceCompaction = 0;
      const { disk, folder } = this.options;
      const lastSegmentIndex = this.segments.length - 1;
      const removableCount = this.segments.findIndex(
        ({ lastIndex }, index) => lastIndex > base.index || index === lastSegmentIndex,
      );
      for (const { number: segmentNumber } of this.segments.slice(0, removableCount)) {
        await disk.remove(segmentPath(folder, segmentNumber));
        this.segments.shift();
      }
      // A deleted segment may reappear after a power failure, which is harmless.
      if (removableCount > 0) await disk.syncFolder(folder);
      return Math.max(0, ...this.segments.slice(0, -1).map(({ lastIndex }) => lastIndex));
    });
  }

  private async rotate(base: LogPosition): Promise<void> {
    // Flush first, because only the last segment may end in a torn write.
    await this.file.flush();
    const segmentNumber = (this.segments.at(-1)?.number ?? 0) + 1;
    const segmentPromise = createSegment(this.options, segmentNumber, { hardState: this.hardState, base });
    const file = await segmentPromise.catch((cause: unknown) => {
      throw isDiskFull(cause) ? createDiskFullError(cause) : this.file.fail('cannot create a new segment', cause);
    });
    await this.file.close();
    this.file = file;
    this.durableBytes = file.length;
    this.segments.push({ number: segmentNumber, lastIndex: 0 });
  }

  async close(): Promise<void> {
    if (this.file.failure === undefined) await this.file.flush();
    await this.file.close();
  }
}

/**
 * Orders a write's records so that the log is valid even if a crash interrupts the write partway through. A new term is
 * written before its entries, and a commit index is written after the entries that it covers.
 */
function toRecords({ hardState, restore, entries }: RaftWrite, storedState: HardState): readonly LogRecord[] {
  const contentRecords = entries.map((entry): LogRecord => ({ type: 'entry', payload: encodeEntry(entry) }));
  if (restore !== undefined) contentRecords.unshift({ type: 'restore', payload: encodeJsonPayload(restore) });
  if (hardState === undefined) return contentRecords;

  // The first record may only commit entries that are already on disk, and that this write doesn't replace.
  const lastRetainedIndex = restore === undefined ? (entries[0]?.index ?? Infinity) - 1 : storedState.commit;
  const commit = Math.min(hardState.commit, lastRetainedIndex);
  const firstRecord = toHardStateRecord({ ...hardState, commit });
  return commit === hardState.commit
    ? [firstRecord, ...contentRecords]
    : [firstRecord, ...contentRecords, toHardStateRecord(hardState)];
}

const toHardStateRecord = (hardState: HardState): LogRecord => ({
  type: 'hard-state',
  payload: encodeJsonPayload(hardState),
});

async function createSegment(
  { disk, folder }: RaftLogOptions,
  segmentNumber: number,
  { hardState, base }: Omit<RecoveredLog, 'entries'>,
): Promise<LogFile> {
  const records: readonly LogRecord[] = [
    { type: 'header', payload: encodeJsonPayload({ format: RAFT_LOG_FORMAT }) },
    { type: 'base', payload: encodeJsonPayload(base) },
    toHardStateRecord(hardState),
  ];
  const bytes = Buffer.concat(records.map((record) => encodeRecord(0, record)));

  const segmentFile = segmentPath(folder, segmentNumber);
  const file = await disk.open(segmentFile, 'create');
  try {
    await writeFully(file, bytes, 0);
    await file.sync();
    await disk.syncFolder(folder);
    return new LogFile(file, segmentFile, bytes.length);
  } catch (error) {
    await file.close();
    await disk.remove(segmentFile).catch(() => undefined); // The next start removes an empty segment.
    throw error;
  }
}
