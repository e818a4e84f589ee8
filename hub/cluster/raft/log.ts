/**
 * The log in memory (thesis §3.5): the entries after the last snapshot. It is written to disk in one write at a time, and
 * never read from there.
 *
 *     firstIndex                                 lastIndex
 *     ▼                                                  ▼
 *     ├─ applied ──┤                                     │   by the state machine
 *     ├─ applying ────────┤                              │   handed out to it
 *     ├─ committed ──────────────┤                       │   held by a majority
 *     ├─ stable ──────────────────────────┤              │   on this server's disk
 *
 * Each is an index that only moves right, but for `stable`, which moves back when another leader's entries replace some.
 * applied ≤ applying ≤ committed. A majority may hold an entry before this server's disk does, so committed and stable
 * may stand in either order.
 */
import { type RaftEntry, type EntryContent, invariant, LOG_START, type LogPosition, type Snapshot } from './message';

/** What is not on disk yet. The entries replace all entries there from the index of the first one on. */
export interface UnstablePart {
  readonly snapshot: Snapshot | undefined;
  readonly entries: readonly RaftEntry[];
  /** What the disk may still have, and loses with this write. Nobody knows whether it was committed. */
  readonly replaced: readonly RaftEntry[];
}

export class MemoryLog {
  stable: number;
  committed: number;
  applied: number;
  private applying: number;
  private entries: RaftEntry[];
  /** The last position that was compacted away. */
  private base: LogPosition;
  /** Received, but not yet durable. */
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

  /** @returns undefined when the entry was compacted away, or is beyond the end */
  termAt(index: number): number | undefined {
    return index === this.base.index ? this.base.term : this.entries[index - this.firstIndex]?.term;
  }

  /** Logs with the same term at an index are the same up to there (Log Matching Property, thesis §3.5). */
  matches(position: LogPosition): boolean {
    return this.termAt(position.index) === position.term;
  }

  /** For a vote: the later term wins, then the longer log (thesis §3.6.1). */
  allowsCandidate({ term, index }: LogPosition): boolean {
    const { last } = this;
    return term > last.term || (term === last.term && index >= last.index);
  }

  /** Entries from `from` up to and including `through`; `undefined` if some were compacted away. */
  slice(from: number, through: number, maxBytes = Infinity): readonly RaftEntry[] | undefined {
    if (from < this.firstIndex) return undefined;
    const found = this.entries.slice(from - this.firstIndex, through - this.firstIndex + 1);
    let bytes = 0;
    const end = found.findIndex((entry) => {
      bytes += payloadBytes(entry) + ENTRY_OVERHEAD_BYTES;
      return bytes > maxBytes;
    });
    // At least one, so that a large entry cannot block the log.
    return end === -1 ? found : found.slice(0, Math.max(1, end));
  }

  /** A leader only appends to its own log (Leader Append-Only, thesis figure 3.2). */
  append(entries: readonly RaftEntry[]): void {
    for (const entry of entries) {
      invariant(entry.index === this.lastIndex + 1, () => `entry ${entry.index} does not follow ${this.lastIndex}`);
      this.entries.push(entry);
    }
  }

  /** @returns the last index known to match the leader's log; undefined if this one lacks `previous` (thesis §3.5) */
  tryAppend(previous: LogPosition, entries: readonly RaftEntry[]): number | undefined {
    if (!this.matches(previous)) return undefined;
    // Only a conflict truncates the log: a late append must not remove the entries of a newer one (thesis §3.5).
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
   * The highest position at or below `index` whose term is at most `term`. No position between can match a log that has
   * `term` there, so a refused append can skip whole terms at once (thesis §3.5, end). Term 0: unknown, because the entry
   * was compacted away.
   */
  lastAtOrBelow(index: number, term: number): LogPosition {
    for (let at = index; at > 0; at -= 1) {
      const own = this.termAt(at);
      if (own === undefined) return { term: 0, index: at };
      if (own <= term) return { term: own, index: at };
    }
    return LOG_START;
  }

  /** Never moves back. An index beyond the end is a bug of the caller. */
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

  /** For the next write. */
  takeUnstable(): UnstablePart {
    const { pendingSnapshot: snapshot, replaced } = this;
    this.replaced = [];
    return { snapshot, replaced, entries: this.entries.slice(this.stable + 1 - this.firstIndex) };
  }

  /** Entries that were replaced in the meantime stay unstable. @returns the snapshot that this write installed */
  written({ snapshot, entries }: UnstablePart): Snapshot | undefined {
    const installed = snapshot === this.pendingSnapshot ? snapshot : undefined;
    if (installed !== undefined) {
      this.pendingSnapshot = undefined;
      this.appliedTo(installed.index);
    }
    // With the same term at this index, the entries on disk are those in memory (Log Matching Property).
    const last = entries.at(-1);
    if (last !== undefined && last.index > this.stable && this.matches(last)) this.stable = last.index;
    return installed;
  }

  /** Committed entries up to `through` that were not handed out yet. None while a snapshot is not durable. */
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

/** About how much an entry adds to its payload on the wire. Used only for limits. */
const ENTRY_OVERHEAD_BYTES = 32;
const CHANGE_BYTES = 16;

/** A no-op has none, so that limits never prevent a leader from starting its term. */
function payloadBytes(entry: EntryContent): number {
  if (entry.kind === 'data') return entry.data.length;
  if (entry.kind === 'no-op') return 0;
  return CHANGE_BYTES + (entry.change.context?.length ?? 0);
}

export const sumPayloadBytes = (entries: readonly EntryContent[]): number =>
  entries.reduce((sum, entry) => sum + payloadBytes(entry), 0);
