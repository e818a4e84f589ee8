/** Queues commands and groups them into batches, so that many commands share one durable write. Used by all engines. */

import { EventEmitter } from 'node:events';
import { HubError } from '../../core/base/errors';
import type { Command, CommandResult } from '../state/commands';
import type { LogLine } from '../state/hub-state';

const MAX_BATCH_COMMANDS = 1_024;
/**
 * The maximum total size of pending requests across all sessions. Commands that exceed the limit are rejected with
 * `rate_limited`.
 */
export const MAX_QUEUED_BYTES = 64 * 1024 * 1024;

export interface PendingCommand {
  readonly command: Command;
  readonly bytes: number;
  readonly resolve: (result: CommandResult) => void;
  readonly reject: (error: unknown) => void;
}

/** The most that one conversation's positions take. */
const POSITIONS_BYTES = 400;

/** Estimates how many bytes the command adds to the log. */
export function estimateCommandSize(command: Command): number {
  if (command.kind === 'positions') return command.positions.length * POSITIONS_BYTES;
  if (command.kind !== 'publish') return 0;
  return command.entries.reduce((sum, entry) => sum + entry.content.length, 0);
}

export const createOverloadError = (bottleneck: 'disk' | 'cluster'): HubError =>
  new HubError('rate_limited', `The ${bottleneck} cannot keep up with the request rate. Try again in a moment.`, {
    retryAfterMs: 200,
  });

function getBatchKind({ command }: PendingCommand): 'publish' | 'mark' | 'clients' {
  if (command.kind === 'publish' || command.kind === 'mark') return command.kind;
  return 'clients';
}

/**
 * Dequeues the next batch to write in one durable step. A batch contains only one kind of command: entries, marks or
 * client changes. A batch with a single command may exceed `maxBytes`.
 */
export function takeBatch<T extends PendingCommand>(queue: T[], maxBytes: number): readonly T[] {
  const [firstCommand] = queue;
  if (firstCommand === undefined) return [];
  const batchKind = getBatchKind(firstCommand);
  let bytes = 0;
  let count = 0;
  for (const pendingCommand of queue) {
    if (count === MAX_BATCH_COMMANDS) break;
    if (getBatchKind(pendingCommand) !== batchKind) break;
    bytes += pendingCommand.bytes;
    if (count > 0 && bytes > maxBytes) break;
    count++;
  }
  return queue.splice(0, count);
}

/** Gives each command of the batch its result. */
export function resolveBatch(batch: readonly PendingCommand[], results: readonly CommandResult[]): void {
  batch.forEach((pendingCommand, index) => {
    const result = results[index];
    if (result === undefined) throw new Error('the plan has no result for a command');
    pendingCommand.resolve(result);
  });
}

export interface QueuedCommand extends PendingCommand {
  /** The arrival time in monotonic milliseconds. */
  readonly queuedAt: number;
}

export interface EngineLoopDeps {
  readonly maxBatchBytes: number;
  /** Makes a batch durable and resolves or rejects each of its commands. */
  readonly write: (batch: readonly QueuedCommand[]) => Promise<void>;
  /** Called after {@link EngineLoop.close}, once every command has its result or error. */
  readonly finish: () => Promise<void>;
  readonly monotonicNow?: () => number;
}

/**
 * An engine's write loop, which writes one batch at a time. Commands that arrive during a write form the next batch.
 */
export class EngineLoop extends EventEmitter<{ lines: [lines: readonly LogLine[]]; clients: [] }> {
  private readonly queuedCommands: QueuedCommand[] = [];
  private queuedBytes = 0;
  private readonly jobs = new Set<() => Promise<void>>();
  /** Undefined while the loop is idle. */
  private runPromise: Promise<void> | undefined;
  private closePromise: Promise<void> | undefined;

  constructor(private readonly deps: EngineLoopDeps) {
    super();
    // More than ten parts of a hub listen, which Node.js would report as a leak.
    this.setMaxListeners(0);
  }

  get isClosing(): boolean {
    return this.closePromise !== undefined;
  }

  /** The part of the `LogEngine` interface that the loop implements. */
  readonly engineMethods = {
    propose: (command: Command): Promise<CommandResult> => this.propose(command),
    onCommit: (listener: (lines: readonly LogLine[]) => void): (() => void) => {
      this.on('lines', listener);
      return () => void this.off('lines', listener);
    },
    onClients: (listener: () => void): void => void this.on('clients', listener),
    close: (): Promise<void> => this.close(),
  };

  /** Queues a command. The promise settles once the command's batch has been written or has failed. */
  private propose(command: Command): Promise<CommandResult> {
    if (this.isClosing) {
      return Promise.reject(new HubError('going_away', 'The hub is stopping. Try again after it restarts.'));
    }
    if (this.queuedBytes > MAX_QUEUED_BYTES) return Promise.reject(createOverloadError('disk'));
    const queuedAt = this.deps.monotonicNow?.() ?? performance.now();
    const bytes = estimateCommandSize(command);
    this.queuedBytes += bytes;
    return new Promise((resolve, reject) => {
      this.queuedCommands.push({ command, bytes, queuedAt, resolve, reject });
      this.start();
    });
  }

  /**
   * Schedules a job to run before the next batch or the one after it. Repeated calls with the same job are coalesced.
   */
  schedule(job: () => Promise<void>): void {
    this.jobs.add(job);
    this.start();
  }

  /** Rejects the commands that were queued by that time and whose write hasn't started. */
  rejectQueued(latestQueuedAt: number, createError: () => HubError): void {
    const expiredCount = this.queuedCommands.findLastIndex(({ queuedAt }) => queuedAt <= latestQueuedAt) + 1;
    for (const { bytes, reject } of this.queuedCommands.splice(0, expiredCount)) {
      this.queuedBytes -= bytes;
      reject(createError());
    }
  }

  private close(): Promise<void> {
    this.closePromise ??= this.drain();
    return this.closePromise;
  }

  private async drain(): Promise<void> {
    while (this.runPromise !== undefined) await this.runPromise;
    await this.deps.finish();
  }

  /** Starts the loop after one microtask, so that commands from the same event share a batch. */
  private start(): void {
    this.runPromise ??= Promise.resolve().then(() => this.run());
  }

  private async run(): Promise<void> {
    while (this.jobs.size > 0 || this.queuedCommands.length > 0) {
      // If these jobs schedule more jobs, the new ones run after the batch. Otherwise, activity in other hub processes
      // could delay the batch indefinitely.
      const jobs = [...this.jobs];
      this.jobs.clear();
      for (const job of jobs) await job();
      const batch = takeBatch(this.queuedCommands, this.deps.maxBatchBytes);
      for (const { bytes } of batch) this.queuedBytes -= bytes;
      if (batch.length > 0) await this.deps.write(batch);
    }
    this.runPromise = undefined;
  }
}
