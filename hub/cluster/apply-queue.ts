/** Applies committed entries to the state machine in order, and compacts the Raft log afterward. */

import { HubError } from '../../core/base/errors';
import { SerialQueue } from '../../core/base/serial-queue';
import { WatermarkTimer } from '../engine/watermark-timer';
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
  readonly diskFullRetry: DiskFullRetry;
  /** The number of applied entries that the Raft log retains for lagging followers. */
  readonly keepEntries: number;
  readonly warn: (message: string) => void;
  readonly stopSignal: AbortSignal;
  readonly onApplied: (entry: RaftEntry, results: readonly CommandResult[]) => void;
  readonly onProgress: () => void;
  readonly onError: (error: unknown) => void;
}

export class ApplyQueue {
  private readonly tasks = new SerialQueue();
  /** Maps each waiting callback to the index that it waits for. */
  private readonly waiters = new Map<(isApplied: boolean) => void, number>();
  /** A pending purge: the old Raft log segments can be deleted once the entry at `index` is applied. */
  private pendingPurge: { readonly redactionCount: number; readonly index: number } | undefined;
  private readonly watermarkTimer = new WatermarkTimer(() => void this.enqueue(() => this.writeWatermark()));

  constructor(private readonly deps: ApplyQueueDeps) {}

  get whenIdle(): Promise<void> | undefined {
    return this.tasks.size === 0 ? undefined : this.tasks.settled();
  }

  private get appliedIndex(): number {
    return this.deps.machine.clusterState.index;
  }

  /** Queues a task. Resolves when the task finishes or the node has stopped. */
  private enqueue(task: () => Promise<void>): Promise<void> {
    const { stopSignal, onError } = this.deps;
    return this.tasks.run(async () => {
      try {
        if (!stopSignal.aborted) await task();
      } catch (error) {
        // Report the error inside the job, so the node stops before the next task starts.
        onError(error);
      }
    });
  }

  apply(entries: readonly RaftEntry[]): void {
    for (const entry of entries) void this.enqueue(() => this.applyEntry(entry));
  }

  private async applyEntry(entry: RaftEntry): Promise<void> {
    const { core, machine, diskFullRetry, stopSignal, onApplied, onProgress } = this.deps;
    if (entry.kind === 'configuration') machine.changeMembers(entry, entry.change, core.applyChange(entry.change));
    const results = await diskFullRetry.run(() => machine.apply(entry));
    await diskFullRetry.run(() => machine.redact());
    if (stopSignal.aborted) return;
    core.markApplied(entry.index);
    onApplied(entry, results);
    this.notifyWaiters();
    this.watermarkTimer.restart();
    onProgress();
    if (this.isPurgeDue()) await this.purge();
    else if (this.isCompactionDue()) await this.writeWatermark();
  }

  install(snapshot: Snapshot): Promise<void> {
    const { machine, diskFullRetry } = this.deps;
    return this.enqueue(async () => {
      await diskFullRetry.run(() => machine.install(snapshot));
      await diskFullRetry.run(() => machine.redact());
      this.notifyWaiters();
    });
  }

  waitApplied(index: number, timeoutMs: number): Promise<boolean> {
    if (this.appliedIndex >= index) return Promise.resolve(true);
    return new Promise((resolve) => {
      const settle = (isApplied: boolean): void => {
        this.waiters.delete(settle);
        resolve(isApplied);
      };
      this.waiters.set(settle, index);
      setTimeout(() => settle(false), timeoutMs).unref();
    });
  }

  private notifyWaiters(): void {
    for (const [settle, index] of this.waiters) if (index <= this.appliedIndex) settle(true);
  }

  /**
   * Schedules {@link purge} if a redaction is unfinished. An unfinished redaction may be left over from the previous
   * run, or it may have arrived in a snapshot.
   */
  purgeSoon(): void {
    if (this.deps.machine.isRedacting) void this.enqueue(() => this.purge());
  }

  /** Drops redacted content from the Raft log. Runs again later if a segment still contains unapplied entries. */
  private async purge(): Promise<void> {
    const { machine, diskFullRetry } = this.deps;
    const { redactionCount } = machine;
    await diskFullRetry.run(() => machine.writeWatermark('in use'));
    const retainedIndex = await diskFullRetry.run(() => this.compact(machine.durableIndex));
    if (retainedIndex === undefined) return;
    // If a kept segment may still have the text, wait for its entries and purge once more. Only then is the redaction
    // done.
    const isRepeated = this.pendingPurge?.redactionCount === redactionCount;
    this.pendingPurge = retainedIndex > 0 && !isRepeated ? { redactionCount, index: retainedIndex } : undefined;
    if (this.pendingPurge === undefined) await diskFullRetry.run(() => machine.endRedaction());
  }

  private isPurgeDue(): boolean {
    const { core, machine } = this.deps;
    // Wait only up to the end of the log. A new leader may have shortened it, and an idle cluster would never reach the
    // awaited index again.
    return (
      machine.isRedacting && this.appliedIndex >= Math.min(this.pendingPurge?.index ?? 0, core.status().last.index)
    );
  }

  private isCompactionDue(): boolean {
    const { core, log, keepEntries } = this.deps;
    return log.isLarge || this.appliedIndex - core.status().firstIndex > 2 * keepEntries;
  }

  /** Makes the state machine durable, which allows the Raft log to drop the applied entries. */
  private async writeWatermark(): Promise<void> {
    const { machine, log, keepEntries, warn } = this.deps;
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
    const { core, log, onProgress } = this.deps;
    const term = core.termAt(index);
    if (term === undefined) return undefined;
    const retainedIndex = await log.compact({ term, index });
    core.compact(index);
    onProgress();
    return retainedIndex;
  }

  stop(): void {
    this.watermarkTimer.close();
    for (const settle of this.waiters.keys()) settle(false);
  }
}
