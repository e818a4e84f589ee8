/** Applies committed entries to the state machine in order, and compacts the Raft log afterward. */
import { HubError } from '../../core/base/errors';
import { SerialQueue } from '../../core/base/serial-queue';
import { WatermarkTimer } from '../engine/batch';
import type { CommandResult } from '../state/commands';
import type { DiskFullRetry } from './disk-full-retry';
import type { RaftLog } from './raft-log/raft-log';
import type { RaftEntry, Snapshot } from './raft/message';
import type { RawNode } from './raft/raw-node';
import type { StateMachine } from './state-machine';

export interface ApplyQueueDeps {
  readonly core: RawNode;
  readonly machine: Readonly<StateMachine>;
  readonly log: RaftLog;
  readonly diskFull: DiskFullRetry;
  /** The number of applied entries that the Raft log retains for lagging followers. */
  readonly keepEntries: number;
  readonly warn: (message: string) => void;
  readonly ended: AbortSignal;
  readonly applied: (entry: RaftEntry, results: readonly CommandResult[]) => void;
  readonly progressed: () => void;
  readonly failed: (error: unknown) => void;
}

export class ApplyQueue {
  private readonly tasks = new SerialQueue();
  private readonly waiters = new Map<(isApplied: boolean) => void, number>();
  /** A pending purge: the old Raft log segments can be deleted once the entry at index `at` is applied. */
  private purging: { readonly redactions: number; readonly at: number } | undefined;
  private readonly watermark = new WatermarkTimer(() => void this.enqueue(() => this.writeWatermark()));

  constructor(private readonly parts: ApplyQueueDeps) {}

  get idle(): Promise<void> | undefined {
    return this.tasks.size === 0 ? undefined : this.tasks.settled();
  }

  private get appliedIndex(): number {
    return this.parts.machine.now.index;
  }

  /** Queues a task. Resolves when the task finishes or the node has stopped. */
  private enqueue(task: () => Promise<void>): Promise<void> {
    const { ended, failed } = this.parts;
    return this.tasks.run(async () => {
      try {
        if (!ended.aborted) await task();
      } catch (error) {
        // Report the error inside the job, so the node stops before the next task starts.
        failed(error);
      }
    });
  }

  apply(entries: readonly RaftEntry[]): void {
    for (const entry of entries) void this.enqueue(() => this.applyOne(entry));
  }

  private async applyOne(entry: RaftEntry): Promise<void> {
    const { core, machine, diskFull, ended, applied, progressed } = this.parts;
    if (entry.kind === 'configuration') machine.changeMembers(entry, entry.change, core.applyChange(entry.change));
    const results = await diskFull.run(() => machine.apply(entry));
    await diskFull.run(() => machine.redact());
    if (ended.aborted) return;
    core.applied(entry.index);
    applied(entry, results);
    this.tellWaiters();
    this.watermark.restart();
    progressed();
    if (machine.isRedacting && this.appliedIndex >= (this.purging?.at ?? 0)) await this.purge();
    else if (this.isCompactionDue()) await this.writeWatermark();
  }

  install(snapshot: Snapshot): Promise<void> {
    const { machine, diskFull } = this.parts;
    return this.enqueue(async () => {
      await diskFull.run(() => machine.install(snapshot));
      await diskFull.run(() => machine.redact());
      this.tellWaiters();
    });
  }

  waitApplied(index: number, timeoutMs: number): Promise<boolean> {
    if (this.appliedIndex >= index) return Promise.resolve(true);
    return new Promise((resolve) => {
      const done = (isApplied: boolean): void => {
        this.waiters.delete(done);
        resolve(isApplied);
      };
      this.waiters.set(done, index);
      setTimeout(() => done(false), timeoutMs).unref();
    });
  }

  private tellWaiters(): void {
    for (const [done, index] of this.waiters) if (index <= this.appliedIndex) done(true);
  }

  /**
   * Schedules {@link purge} if a redaction is unfinished. An unfinished redaction may be left over from the previous
   * run, or it may have arrived in a snapshot.
   */
  purgeSoon(): void {
    if (this.parts.machine.isRedacting) void this.enqueue(() => this.purge());
  }

  /** Drops redacted content from the Raft log. Runs again later if a segment still contains unapplied entries. */
  private async purge(): Promise<void> {
    const { machine, diskFull } = this.parts;
    const { redactions } = machine;
    await diskFull.run(() => machine.writeWatermark('in use'));
    const at = await diskFull.run(() => this.compact(machine.durableIndex));
    if (at === undefined) return;
    const isAgain = this.purging?.redactions === redactions;
    this.purging = at > 0 && !isAgain ? { redactions, at } : undefined;
    if (this.purging === undefined) await diskFull.run(() => machine.endRedaction());
  }

  private isCompactionDue(): boolean {
    const { core, log, keepEntries } = this.parts;
    return log.isLarge || this.appliedIndex - core.status().firstIndex > 2 * keepEntries;
  }

  /** Makes the state machine durable, which allows the Raft log to drop the applied entries. */
  private async writeWatermark(): Promise<void> {
    const { machine, log, keepEntries, warn } = this.parts;
    try {
      await machine.writeWatermark('in use');
      if (this.isCompactionDue()) await this.compact(machine.durableIndex - (log.isLarge ? 0 : keepEntries));
    } catch (error) {
      if (!(error instanceof HubError) || error.code !== 'disk_full') throw error;
      warn(`Could not write the watermark: ${error.message}`);
    }
  }

  /** @returns the result of {@link RaftLog.compact}, or undefined if the Raft log has no entry at `index` */
  private async compact(index: number): Promise<number | undefined> {
    const { core, log, progressed } = this.parts;
    const term = core.termAt(index);
    if (term === undefined) return undefined;
    const rest = await log.compact({ term, index });
    core.compact(index);
    progressed();
    return rest;
  }

  stop(): void {
    this.watermark.close();
    for (const done of this.waiters.keys()) done(false);
  }
}
