/**
 * The in-memory Raft log (thesis §3.5), which has the entries after the last snapshot. Only one disk write is in
 * flight at a time, and entries are never read back from disk.
 *
 *     firstIndex                                 lastIndex
 *     ▼                                                  ▼
 *     ├─ applied ──┤                                     │   by the state machine
 *     ├─ applying ────────┤                              │   passed to the state machine
 *     ├─ committed ──────────────┤                       │   held by a majority
 *     ├─ stable ──────────────────────────┤              │   on this server's disk
 *
 * These indexes only move right, except `stableIndex`, which moves back when a new leader overwrites entries.
 * applied ≤ applying ≤ committed. A majority may store an entry before this server's disk does, so `commitIndex` and
 * `stableIndex` can be in either order.
 */

import { type RaftEntry, type EntryContent, invariant, LOG_START, type LogPosition, type Snapshot } from './message';

/**
 * The part of the log that isn't on disk yet. Writing this part overwrites any stored entries at or after its first
 * index.
 */
export interface UnstablePart {
  readonly snapshot: Snapshot | undefined;
  readonly entries: readonly RaftEntry[];
  /** The entries on disk that this write may overwrite. This server doesn't know whether they were committed. */
  readonly replaced: readonly RaftEntry[];
}

export class MemoryLog {
  stableIndex: number;
  commitIndex: number;
  appliedIndex: number;
  private applyingIndex: number;
  private entries: RaftEntry[];
  /** The position of the last entry removed by compaction. */
  private base: LogPosition;
  /** A snapshot that was received but isn't durable yet. */
  private pendingSnapshot: Snapshot | undefined;
  private replacedEntries: readonly RaftEntry[] = [];

  constructor(base: LogPosition, entries: readonly RaftEntry[], commitIndex: number) {
    this.base = base;
    this.entries = [...entries];
    this.stableIndex = this.lastIndex;
    this.commitIndex = Math.max(commitIndex, base.index);
    this.applyingIndex = base.index;
    this.appliedIndex = base.index;
    invariant(
      entries.every((entry, offset) => entry.index === base.index + 1 + offset),
      () => `log entries do not follow index ${base.index} without a gap`,
    );
    invariant(this.commitIndex <= this.lastIndex, () => `commit index ${commitIndex} is beyond the log's end`);
  }

  get firstIndex(): number {
    return this.base.index + 1;
  }

  get lastIndex(): number {
    return this.base.index + this.entries.length;
  }

  get last(): LogPosition {
    const { term, index } = this.entries.at(-1) ?? this.base;
    return { term, index };
  }

  get snapshotPending(): boolean {
    return this.pendingSnapshot !== undefined;
  }

  /** @returns undefined if the entry was removed by compaction or the index is past the end of the log */
  termAt(index: number): number | undefined {
    return index === this.base.index ? this.base.term : this.entries[index - this.firstIndex]?.term;
  }

  /**
   * Whether this log contains `position`. If it does, it matches the other server's log up to that point (Log Matching
   * Property, thesis §3.5).
   */
  matches(position: LogPosition): boolean {
    return this.termAt(position.index) === position.term;
  }

  /**
   * Whether a candidate's log is at least as up to date as this log. Logs are compared by last term and then by length
   * (thesis §3.6.1).
   */
  allowsCandidate({ term, index }: LogPosition): boolean {
    const { last } = this;
    return term > last.term || (term === last.term && index >= last.index);
  }

  /**
   * Returns the entries in an inclusive index range, or `undefined` if any of them were compacted away.
   */
  slice(firstIndex: number, lastIndex: number, maxBytes = Infinity): readonly RaftEntry[] | undefined {
    if (firstIndex < this.firstIndex) return undefined;
    const entries = this.entries.slice(firstIndex - this.firstIndex, lastIndex - this.firstIndex + 1);
    let bytes = 0;
    const end = entries.findIndex((entry) => {
      bytes += getPayloadBytes(entry) + ENTRY_OVERHEAD_BYTES;
      return bytes > maxBytes;
    });
    // Return at least one entry, so an oversized entry can't block the log.
    return end === -1 ? entries : entries.slice(0, Math.max(1, end));
  }

  /** Appends entries. A leader never overwrites its own log (Leader Append-Only, thesis figure 3.2). */
  append(entries: readonly RaftEntry[]): void {
    for (const entry of entries) {
      invariant(entry.index === this.lastIndex + 1, () => `entry ${entry.index} does not follow ${this.lastIndex}`);
      this.entries.push(entry);
    }
  }

  /** @returns the last index known to match the leader's log, or undefined if `previous` doesn't match (thesis §3.5) */
  tryAppend(previous: LogPosition, entries: readonly RaftEntry[]): number | undefined {
    if (!this.matches(previous)) return undefined;
    // Truncate only on a conflict. A delayed append must not remove entries that a newer append added (thesis §3.5).
    const firstNewOffset = entries.findIndex((entry) => !this.matches(entry));
    if (firstNewOffset !== -1) this.replaceFrom(previous.index + 1 + firstNewOffset, entries.slice(firstNewOffset));
    return previous.index + entries.length;
  }

  private replaceFrom(firstIndex: number, entries: readonly RaftEntry[]): void {
    invariant(
      firstIndex > this.commitIndex,
      () => `entry ${firstIndex} conflicts with one committed at ${this.commitIndex}`,
    );
    this.replacedEntries = [...this.replacedEntries, ...this.entries.splice(firstIndex - this.firstIndex)];
    this.stableIndex = Math.min(this.stableIndex, firstIndex - 1);
    this.append(entries);
  }

  /**
   * Returns the highest position at or below `index` whose term is at most `term`. No later position can match a log
   * that has `term` at `index`, so the leader can skip whole terms after a rejected append (end of thesis §3.5). If the
   * returned term is 0, the entry was compacted and its term is unknown.
   */
  lastAtOrBelow(index: number, term: number): LogPosition {
    for (let candidateIndex = index; candidateIndex > 0; candidateIndex -= 1) {
      const localTerm = this.termAt(candidateIndex);
      if (localTerm === undefined) return { term: 0, index: candidateIndex };
      if (localTerm <= term) return { term: localTerm, index: candidateIndex };
    }
    return LOG_START;
  }

  /**
   * Advances the commit index, which never decreases. Passing an index past the end of the log is a bug in the caller.
   */
  commitTo(index: number): boolean {
    if (index <= this.commitIndex) return false;
    invariant(index <= this.lastIndex, () => `commit index ${index} is beyond the log's end ${this.lastIndex}`);
    this.commitIndex = index;
    return true;
  }

  restore(snapshot: Snapshot): void {
    const { term, index } = snapshot;
    invariant(index > this.commitIndex, () => `snapshot ${index} is older than what is committed`);
    this.replacedEntries = [...this.replacedEntries, ...this.getUncommittedEntries()];
    this.base = { term, index };
    this.entries = [];
    this.stableIndex = index;
    this.commitIndex = index;
    this.pendingSnapshot = snapshot;
  }

  /** Removes entries up to and including `index`, which must be durable and applied (thesis §5.1). */
  compact(index: number): void {
    if (index <= this.base.index) return;
    const term = this.termAt(index);
    const maxIndex = Math.min(this.appliedIndex, this.stableIndex);
    invariant(term !== undefined && index <= maxIndex, () => `cannot compact ${index}: only ${maxIndex} is applied`);
    this.entries.splice(0, index - this.base.index);
    this.base = { term, index };
  }

  get hasUnstable(): boolean {
    return this.snapshotPending || this.stableIndex < this.lastIndex;
  }

  /** Returns the data for the next disk write. */
  takeUnstable(): UnstablePart {
    const { pendingSnapshot: snapshot, replacedEntries } = this;
    this.replacedEntries = [];
    return { snapshot, replaced: replacedEntries, entries: this.entries.slice(this.stableIndex + 1 - this.firstIndex) };
  }

  /**
   * Marks a write as durable. Entries that were overwritten after the write began remain unstable.
   * @returns the installed snapshot, if any
   */
  markWritten({ snapshot, entries }: UnstablePart): Snapshot | undefined {
    const installedSnapshot = snapshot === this.pendingSnapshot ? snapshot : undefined;
    if (installedSnapshot !== undefined) {
      this.pendingSnapshot = undefined;
      this.appliedTo(installedSnapshot.index);
    }
    // If the term at this index matches, the entries on disk equal those in memory (Log Matching Property).
    const lastEntry = entries.at(-1);
    if (lastEntry !== undefined && lastEntry.index > this.stableIndex && this.matches(lastEntry))
      this.stableIndex = lastEntry.index;
    return installedSnapshot;
  }

  /** Returns the next committed entries to apply, up to `lastIndex`. Returns no entries while a snapshot is pending. */
  nextToApply(lastIndex: number, maxBytes?: number): readonly RaftEntry[] {
    const endIndex = Math.min(this.commitIndex, lastIndex);
    if (this.snapshotPending || endIndex <= this.applyingIndex) return [];
    return this.slice(this.applyingIndex + 1, endIndex, maxBytes) ?? [];
  }

  markApplying(index: number): void {
    this.applyingIndex = Math.max(this.applyingIndex, index);
  }

  appliedTo(index: number): void {
    invariant(index <= this.commitIndex, () => `applied ${index} before it was committed`);
    this.appliedIndex = Math.max(this.appliedIndex, index);
    this.markApplying(index);
  }

  getUnappliedEntries(): readonly RaftEntry[] {
    return this.slice(Math.max(this.appliedIndex + 1, this.firstIndex), this.commitIndex) ?? [];
  }

  getUncommittedEntries(): readonly RaftEntry[] {
    return this.slice(Math.max(this.commitIndex + 1, this.firstIndex), this.lastIndex) ?? [];
  }
}

/** The approximate per-entry overhead on the wire. This estimate is used only to enforce size limits. */
const ENTRY_OVERHEAD_BYTES = 32;
const CHANGE_BYTES = 16;

/**
 * Returns an entry's payload size. A no-op counts as 0 bytes, so size limits never prevent a new leader from appending
 * its initial no-op.
 */
function getPayloadBytes(entry: EntryContent): number {
  if (entry.kind === 'data') return entry.data.length;
  if (entry.kind === 'no-op') return 0;
  return CHANGE_BYTES + (entry.change.context?.length ?? 0);
}

export const sumPayloadBytes = (entries: readonly EntryContent[]): number =>
  entries.reduce((sum, entry) => sum + getPayloadBytes(entry), 0);
