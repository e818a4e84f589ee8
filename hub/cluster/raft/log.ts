/**
 * The in-memory Raft log (thesis §3.5), which holds the entries after the last snapshot. Only one disk write is in
 * flight at a time, and entries are never read back from disk.
 *
 *     firstIndex                                 lastIndex
 *     ▼                                                  ▼
 *     ├─ applied ──┤                                     │   by the state machine
 *     ├─ applying ────────┤                              │   passed to the state machine
 *     ├─ committed ──────────────┤                       │   held by a majority
 *     ├─ stable ──────────────────────────┤              │   on this server's disk
 *
 * These indexes only move right, except `stable`, which moves back when a new leader overwrites entries.
 * applied ≤ applying ≤ committed. A majority may store an entry before this server's disk does, so `committed` and
 * `stable` can be in either order.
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
  stable: number;
  committed: number;
  applied: number;
  private applying: number;
  private entries: RaftEntry[];
  /** The position of the last entry removed by compaction. */
  private base: LogPosition;
  /** A snapshot that was received but isn't durable yet. */
  private pendingSnapshot: Snapshot | undefined;
  private replaced: readonly RaftEntry[] = [];

  constructor(base: LogPosition, entries: readonly RaftEntry[], committed: number) {
    this.base = base;
    this.entries = [...entries];
    this.stable = this.lastIndex;
    this.committed = Math.max(committed, base.index);
    this.applying = this.applied = base.index;
    invariant(
      entries.every((entry, at) => entry.index === base.index + 1 + at),
      () => `log entries do not follow index ${base.index} without a gap`,
    );
    invariant(this.committed <= this.lastIndex, () => `commit index ${committed} is beyond the log's end`);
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
   * Returns the entries from `from` through `through`, inclusive, or `undefined` if any of them were compacted away.
   */
  slice(from: number, through: number, maxBytes = Infinity): readonly RaftEntry[] | undefined {
    if (from < this.firstIndex) return undefined;
    const found = this.entries.slice(from - this.firstIndex, through - this.firstIndex + 1);
    let bytes = 0;
    const end = found.findIndex((entry) => {
      bytes += payloadBytes(entry) + ENTRY_OVERHEAD_BYTES;
      return bytes > maxBytes;
    });
    // Return at least one entry, so an oversized entry can't block the log.
    return end === -1 ? found : found.slice(0, Math.max(1, end));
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
    const firstNew = entries.findIndex((entry) => !this.matches(entry));
    if (firstNew !== -1) this.replaceFrom(previous.index + 1 + firstNew, entries.slice(firstNew));
    return previous.index + entries.length;
  }

  private replaceFrom(from: number, entries: readonly RaftEntry[]): void {
    invariant(from > this.committed, () => `entry ${from} conflicts with one committed at ${this.committed}`);
    this.replaced = [...this.replaced, ...this.entries.splice(from - this.firstIndex)];
    this.stable = Math.min(this.stable, from - 1);
    this.append(entries);
  }

  /**
   * Returns the highest position at or below `index` whose term is at most `term`. No later position can match a log
   * that has `term` at `index`, so the leader can skip whole terms after a rejected append (end of thesis §3.5). If the
   * returned term is 0, the entry was compacted and its term is unknown.
   */
  lastAtOrBelow(index: number, term: number): LogPosition {
    for (let at = index; at > 0; at -= 1) {
      const own = this.termAt(at);
      if (own === undefined) return { term: 0, index: at };
      if (own <= term) return { term: own, index: at };
    }
    return LOG_START;
  }

  /**
   * Advances the commit index, which never decreases. Passing an index past the end of the log is a bug in the caller.
   */
  commitTo(index: number): boolean {
    if (index <= this.committed) return false;
    invariant(index <= this.lastIndex, () => `commit index ${index} is beyond the log's end ${this.lastIndex}`);
    this.committed = index;
    return true;
  }

  restore(snapshot: Snapshot): void {
    const { term, index } = snapshot;
    invariant(index > this.committed, () => `snapshot ${index} is older than what is committed`);
    this.replaced = [...this.replaced, ...this.uncommitted()];
    this.base = { term, index };
    this.entries = [];
    this.stable = this.committed = index;
    this.pendingSnapshot = snapshot;
  }

  /** Removes entries up to and including `index`, which must be durable and applied (thesis §5.1). */
  compact(index: number): void {
    if (index <= this.base.index) return;
    const term = this.termAt(index);
    const allowed = Math.min(this.applied, this.stable);
    invariant(term !== undefined && index <= allowed, () => `cannot compact ${index}: only ${allowed} is applied`);
    this.entries.splice(0, index - this.base.index);
    this.base = { term, index };
  }

  get hasUnstable(): boolean {
    return this.snapshotPending || this.stable < this.lastIndex;
  }

  /** Returns the data for the next disk write. */
  takeUnstable(): UnstablePart {
    const { pendingSnapshot: snapshot, replaced } = this;
    this.replaced = [];
    return { snapshot, replaced, entries: this.entries.slice(this.stable + 1 - this.firstIndex) };
  }

  /**
   * Marks a write as durable. Entries that were overwritten after the write began remain unstable.
   * @returns the installed snapshot, if any
   */
  written({ snapshot, entries }: UnstablePart): Snapshot | undefined {
    const installed = snapshot === this.pendingSnapshot ? snapshot : undefined;
    if (installed !== undefined) {
      this.pendingSnapshot = undefined;
      this.appliedTo(installed.index);
    }
    // If the term at this index matches, the entries on disk equal those in memory (Log Matching Property).
    const last = entries.at(-1);
    if (last !== undefined && last.index > this.stable && this.matches(last)) this.stable = last.index;
    return installed;
  }

  /** Returns the next committed entries to apply, up to `through`. Returns no entries while a snapshot is pending. */
  nextToApply(through: number, maxBytes?: number): readonly RaftEntry[] {
    const to = Math.min(this.committed, through);
    if (this.snapshotPending || to <= this.applying) return [];
    return this.slice(this.applying + 1, to, maxBytes) ?? [];
  }

  handedOut(index: number): void {
    this.applying = Math.max(this.applying, index);
  }

  appliedTo(index: number): void {
    invariant(index <= this.committed, () => `applied ${index} before it was committed`);
    this.applied = Math.max(this.applied, index);
    this.handedOut(index);
  }

  unapplied(): readonly RaftEntry[] {
    return this.slice(Math.max(this.applied + 1, this.firstIndex), this.committed) ?? [];
  }

  uncommitted(): readonly RaftEntry[] {
    return this.slice(Math.max(this.committed + 1, this.firstIndex), this.lastIndex) ?? [];
  }
}

/** The approximate per-entry overhead on the wire. This estimate is used only to enforce size limits. */
const ENTRY_OVERHEAD_BYTES = 32;
const CHANGE_BYTES = 16;

/**
 * Returns an entry's payload size. A no-op counts as 0 bytes, so size limits never prevent a new leader from appending
 * its initial no-op.
 */
function payloadBytes(entry: EntryContent): number {
  if (entry.kind === 'data') return entry.data.length;
  if (entry.kind === 'no-op') return 0;
  return CHANGE_BYTES + (entry.change.context?.length ?? 0);
}

export const sumPayloadBytes = (entries: readonly EntryContent[]): number =>
  entries.reduce((sum, entry) => sum + payloadBytes(entry), 0);
