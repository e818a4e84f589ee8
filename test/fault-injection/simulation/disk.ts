/**
 * A simulated disk with one journal per server. Each record is durable, cached or in flight. Killing the process
 * preserves the cache. After a power failure, unsynced data may be lost, torn or intact, and any rename is undone
 * unless its directory was synced.
 */

import { EMPTY_CONFIGURATION } from '../../../hub/cluster/raft/configuration';
import { LOG_START, type RaftEntry, type HardState, type Snapshot } from '../../../hub/cluster/raft/message';
import type { Random } from './random';

export type DiskRecord =
  | { readonly kind: 'hard-state'; readonly hardState: HardState }
  | { readonly kind: 'truncate'; readonly from: number }
  | { readonly kind: 'entry'; readonly entry: RaftEntry }
  | { readonly kind: 'snapshot'; readonly snapshot: Snapshot }
  /** A record that is torn or filled with zeros, so its checksum is wrong. */
  | { readonly kind: 'garbage' };

export interface DiskState {
  readonly hardState: HardState;
  readonly snapshot: Snapshot;
  readonly entries: readonly RaftEntry[];
  /** Number of valid records. */
  readonly valid: number;
}

export const NO_SNAPSHOT: Snapshot = { ...LOG_START, configuration: EMPTY_CONFIGURATION, data: new Uint8Array() };

/** Returns the state that a restarted server finds, which is everything before the first incomplete record. */
export function replay(records: readonly DiskRecord[], count = records.length): DiskState {
  let hardState: HardState = { term: 0, vote: 0, commit: 0 };
  let snapshot = NO_SNAPSHOT;
  const entries: RaftEntry[] = [];
  let valid = 0;
  for (; valid < count; valid += 1) {
    const record = records[valid];
    if (record === undefined || record.kind === 'garbage') break;
    if (record.kind === 'hard-state') hardState = record.hardState;
    else if (record.kind === 'snapshot') {
      snapshot = record.snapshot;
      entries.length = 0;
    } else if (record.kind === 'truncate') entries.length = Math.max(0, record.from - snapshot.index - 1);
    else if (record.entry.index === snapshot.index + entries.length + 1) entries.push(record.entry);
  }
  const commit = Math.max(hardState.commit, snapshot.index);
  return { hardState: { ...hardState, commit }, snapshot, entries, valid };
}

class JournalFile {
  /** The number of records at the start of the file that would survive a power failure. */
  durable = 0;
  /**
   * The state computed from the durable records read so far. The state is cached because recomputing it would dominate
   * the time of a long run.
   */
  private state: DiskState | undefined;
  private read = 0;
  constructor(readonly records: DiskRecord[]) {}

  durableState(): DiskState {
    if (this.state === undefined || this.read !== this.durable) this.state = replay(this.records, this.durable);
    this.read = this.durable;
    return this.state;
  }

  /** Truncates the file to `length` records. */
  cut(length: number): void {
    this.records.length = Math.min(length, this.records.length);
    this.durable = Math.min(this.durable, this.records.length);
    this.state = undefined;
  }
}

export class SimulatedDisk {
  private current = new JournalFile([]);
  /** The file that the directory points to after a power failure. */
  private linked = this.current;

  get records(): readonly DiskRecord[] {
    return this.current.records;
  }

  get length(): number {
    return this.current.records.length;
  }

  /** Returns the state that is guaranteed to survive a power failure. */
  durableState(): DiskState {
    return this.linked.durableState();
  }

  write(records: readonly DiskRecord[]): void {
    this.current.records.push(...records);
  }

  /** Simulates a process that dies mid-write. Part of the write is cached, and its last record may be torn. */
  writePart(records: readonly DiskRecord[], random: Random): void {
    const whole = random.between(0, records.length);
    this.write(records.slice(0, whole));
    if (whole < records.length && random.chance(0.5)) this.write([{ kind: 'garbage' }]);
  }

  /** Makes the file's new length and all records up to `length` durable. */
  sync(length = this.length): void {
    this.current.durable = Math.max(this.current.durable, length);
  }

  /** Silently drops all unsynced data, which can happen after a failed fsync. */
  loseUnsynced(goesOn: boolean): void {
    const { records, durable } = this.current;
    if (goesOn) for (let at = durable; at < records.length; at += 1) records[at] = { kind: 'garbage' };
    else this.cut(durable);
  }

  cut(length: number): void {
    this.current.cut(length);
  }

  /** Replaces the file. Without `syncFolder`, a power failure restores the old one. */
  replace(records: readonly DiskRecord[]): void {
    this.current = new JournalFile([...records]);
    this.current.durable = records.length;
  }

  syncFolder(): void {
    this.linked = this.current;
  }

  powerCut(random: Random): void {
    if (random.chance(0.5)) this.current = this.linked;
    else this.linked = this.current;
    const { records, durable } = this.current;
    const kept = random.between(durable, records.length);
    const torn = kept < records.length && random.chance(0.5);
    this.current.cut(kept);
    if (torn) records.push({ kind: 'garbage' });
    this.current.durable = Math.min(durable, records.length);
    this.linked = this.current;
  }
}
