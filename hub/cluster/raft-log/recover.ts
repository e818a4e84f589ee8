/** Reads the Raft log segments on startup. Truncates a torn last write, and fails on corruption anywhere else. */

import { HubError } from '../../../core/base/errors';
import type { Disk } from '../../data-dir/disk';
import { closeAfter, readWholeFile } from '../../data-dir/durable-file';
import { type RaftEntry, type HardState, LOG_START, type LogPosition } from '../raft/message';
import type { RecoveredLog } from '../raft/state';
import {
  decodeEntry,
  decodeJsonPayload,
  findRecord,
  type LogRecord,
  RAFT_LOG_FORMAT,
  readRecord,
  type ReadRecord,
  type Segment,
  parseSegmentNumbers,
  segmentPath,
} from './record';

/** Every segment starts with three records: header, base and hard state. */
const INITIAL_RECORD_COUNT = 3;

export interface RecoverSegmentsOptions {
  readonly disk: Disk;
  readonly folder: string;
  readonly warn: (message: string) => void;
  /** Whether to ignore a torn last write instead of truncating it. */
  readonly readOnly?: boolean;
}

/** @throws HubError `bad_data` */
export async function recoverSegments(options: RecoverSegmentsOptions) {
  const { disk, folder, readOnly = false } = options;
  const replay = new Replay();
  const segments: Segment[] = [];
  /** The number of bytes in the last segment that are known to be durable. */
  let durableBytes = 0;

  const segmentNumbers = parseSegmentNumbers(await disk.list(folder));
  for (const segmentNumber of segmentNumbers) {
    const file = segmentPath(folder, segmentNumber);
    const bytes = (await readWholeFile(disk, file)) ?? Buffer.alloc(0);
    const records = readRecords(bytes);
    const end = records.at(-1)?.end ?? 0;

    if (segmentNumber !== segmentNumbers.at(-1)) {
      if (end < bytes.length) throwCorrupt(file, end);
    } else if (records.length < INITIAL_RECORD_COUNT && findRecord(bytes, end) === undefined) {
      // A crash interrupted the creation of this segment, so it has no entries.
      if (readOnly) break;
      await disk.remove(file);
      await disk.syncFolder(folder);
      break;
    } else await truncateTornWrite(options, file, bytes, end);

    checkFormat(file, records[0]);
    const entryIndexes = records
      .filter(({ type }) => type === 'entry')
      .map(({ payload }) => decodeEntry(payload).index);
    for (const record of records) replay.add(record);
    durableBytes = records.at(-1)?.durableBytes ?? 0;
    segments.push({ number: segmentNumber, lastIndex: entryIndexes.reduce((a, b) => Math.max(a, b), 0) });
  }

  // A segment's last index may belong to an entry that was later overwritten, so cap it at the end of the log.
  for (const segment of segments) segment.lastIndex = Math.min(segment.lastIndex, replay.lastIndex);
  return { segments, durableBytes, recoveredLog: replay.result(folder) };
}

function readRecords(bytes: Buffer): readonly ReadRecord[] {
  const records: ReadRecord[] = [];
  for (let record = readRecord(bytes, 0); record !== undefined; record = readRecord(bytes, record.end))
    records.push(record);
  return records;
}

function checkFormat(file: string, firstRecord: ReadRecord | undefined): void {
  if (firstRecord?.type !== 'header') return throwCorrupt(file, 0);
  if ((decodeJsonPayload(firstRecord.payload) as { format?: unknown }).format === RAFT_LOG_FORMAT) return;
  throw new HubError('unsupported_version', `${file} was written by a newer hub. Upgrade ctx.`);
}

/**
 * Truncates a torn write. If a later record shows that the invalid bytes were already durable, this function reports
 * corruption instead.
 */
async function truncateTornWrite(
  options: RecoverSegmentsOptions,
  file: string,
  bytes: Buffer,
  end: number,
): Promise<void> {
  const { disk, readOnly = false, warn } = options;
  for (let record = findRecord(bytes, end); record !== undefined; record = findRecord(bytes, record.end)) {
    if (record.durableBytes > end) throwCorrupt(file, end);
  }
  if (end === bytes.length || readOnly) return;
  await closeAfter(await disk.open(file, 'update'), async (handle) => {
    await handle.truncate(end);
    await handle.sync();
  });
  warn(
    `${file}: truncated ${bytes.length - end} bytes at byte ${end} (an incomplete write that was never acknowledged).`,
  );
}

function throwCorrupt(file: string, offset: number): never {
  throw createUnreadableError(`${file} is corrupt at byte ${offset}`);
}

const createUnreadableError = (problem: string): HubError =>
  new HubError(
    'bad_data',
    `${problem}. Data that this node acknowledged is no longer readable. Nothing was changed. ` +
      'Remove this node (ctx hub peer remove), empty its data directory and add it again (ctx hub peer add).',
  );

/** Rebuilds the log and the hard state from the records, in the order in which they were written. */
class Replay {
  private hardState: HardState = { term: 0, vote: 0, commit: 0 };
  private base: LogPosition = LOG_START;
  private entries: RaftEntry[] = [];

  get lastIndex(): number {
    return this.entries.at(-1)?.index ?? this.base.index;
  }

  add({ type, payload }: LogRecord): void {
    if (type === 'hard-state') this.hardState = decodeJsonPayload(payload) as HardState;
    if (type === 'entry') {
      // An entry overwrites the existing entry at its index and all later ones (thesis §3.5).
      const entry = decodeEntry(payload);
      const firstIndex = this.entries[0]?.index ?? entry.index;
      this.entries.length = Math.max(0, Math.min(this.entries.length, entry.index - firstIndex));
      this.entries.push(entry);
    }
    if (type !== 'base' && type !== 'restore') return;
    this.base = decodeJsonPayload(payload) as LogPosition;
    // Segments before a base record may have been deleted, so entries up to the base may be missing.
    this.entries = type === 'restore' ? [] : this.entries.filter(({ index }) => index > this.base.index);
  }

  /** @throws HubError `bad_data` if committed entries are missing or the log has a gap */
  result(folder: string): RecoveredLog {
    const { base, entries } = this;
    const commit = Math.max(base.index, this.hardState.commit);
    const lastRequiredIndex = Math.max(commit, this.lastIndex);
    for (let index = base.index + 1; index <= lastRequiredIndex; index += 1) {
      if (entries[index - base.index - 1]?.index === index) continue;
      throw createUnreadableError(`The Raft log in ${folder} is missing entry ${index}`);
    }
    return { hardState: { ...this.hardState, commit }, base, entries };
  }
}
