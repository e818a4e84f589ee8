/** Command batching and watermark scheduling, shared by all engines. */
import { EventEmitter } from 'node:events';
import { HubError } from '../../core/base/errors';
import { type Command, type CommandResult, getCommandVersion } from '../state/commands';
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

/** Estimates how many bytes the command adds to the log. */
export function estimateCommandSize(command: Command): number {
  if (command.kind !== 'publish') return 0;
  return command.entries.reduce((sum, entry) => sum + entry.content.length, 0);
}

export const createOverloadError = (what: 'disk' | 'cluster'): HubError =>
  new HubError('rate_limited', `The ${what} cannot keep up with the request rate. Try again in a moment.`, {
    retryAfterMs: 200,
  });

const sortOf = ({ command: { kind } }: PendingCommand): string =>
  kind === 'publish' || kind === 'mark' ? kind : 'clients';

/**
 * Dequeues the next batch to write in one durable step. A batch contains only one kind of command: entries, marks or
 * client changes. A batch with a single command may exceed `maxBytes`.
 */
export function takeBatch<T extends PendingCommand>(queue: T[], maxBytes: number): readonly T[] {
  let bytes = 0;
  let count = 0;
  for (const next of queue) {
    bytes += next.bytes;
    if (count === MAX_BATCH_COMMANDS || sortOf(next) !== sortOf(queue[0] ?? next)) break;
    if (count > 0 && bytes > maxBytes) break;
    count++;
  }
  return queue.splice(0, count);
}

export interface RunningNode {
  readonly address: string;
  /** The newest command version that the node supports. */
  readonly commandVersion: number;
  /**
   * Whether the node's version is unknown. If so, `commandVersion` is the oldest version that the node could be
   * running.
   */
  readonly isUnknown?: boolean;
}

function unsupportedBy(nodes: readonly RunningNode[]): HubError {
  const old = nodes.filter(({ isUnknown }) => isUnknown !== true).map(({ address }) => address);
  const unknown = nodes.filter(({ isUnknown }) => isUnknown === true).map(({ address }) => address);
  const sentences = [
    old.length === 1 && `The node at ${old.join()} runs an older ctx, which does not support this. Upgrade it.`,
    old.length > 1 && `The nodes at ${old.join(', ')} run an older ctx, which does not support this. Upgrade them.`,
    unknown.length > 0 &&
      `Cannot check the ctx version of ${unknown.join(', ')}: not connected. Start or remove each unreachable node.`,
    'Then try again.',
  ];
  return new HubError('unsupported_version', sentences.filter((sentence) => sentence !== false).join(' '));
}

/** Rejects a command if any node is too old to apply it. @returns the remaining commands */
export function rejectUnsupported<T extends PendingCommand>(batch: readonly T[], nodes: readonly RunningNode[]) {
  return batch.filter(({ command, reject }) => {
    const old = nodes.filter(({ commandVersion }) => commandVersion < getCommandVersion(command));
    if (old.length === 0) return true;
    reject(unsupportedBy(old));
    return false;
  });
}

export function resolveBatch(batch: readonly PendingCommand[], results: readonly CommandResult[]): void {
  batch.forEach((pending, i) => {
    const result = results[i];
    if (result === undefined) throw new Error('the plan has no result for a command');
    pending.resolve(result);
  });
}

export interface QueuedCommand extends PendingCommand {
  /** The arrival time in monotonic milliseconds. */
  readonly since: number;
}

export interface EngineLoopDeps {
  readonly maxBatchBytes: number;
  /** Makes a batch durable and settles its commands. */
  readonly write: (batch: readonly QueuedCommand[]) => Promise<void>;
  /** Called after {@link EngineLoop.close}, once all commands have settled. */
  readonly finish: () => Promise<void>;
  readonly elapsed?: () => number;
}

/**
 * An engine's write loop. It writes one batch at a time, and commands that arrive during a write form the next batch.
 */
export class EngineLoop extends EventEmitter<{ lines: [lines: readonly LogLine[]]; clients: [] }> {
  private readonly waiting: QueuedCommand[] = [];
  private bytes = 0;
  private readonly jobs = new Set<() => Promise<void>>();
  private running: Promise<void> | undefined;
  private closing: Promise<void> | undefined;

  constructor(private readonly parts: EngineLoopDeps) {
    super();
  }

  get isClosing(): boolean {
    return this.closing !== undefined;
  }

  readonly members = {
    propose: (command: Command): Promise<CommandResult> => {
      if (this.isClosing) {
        return Promise.reject(new HubError('going_away', 'The hub is stopping. Try again after it restarts.'));
      }
      if (this.bytes > MAX_QUEUED_BYTES) return Promise.reject(createOverloadError('disk'));
      const since = this.parts.elapsed?.() ?? performance.now();
      const bytes = estimateCommandSize(command);
      this.bytes += bytes;
      return new Promise((resolve, reject) => {
        this.waiting.push({ command, bytes, since, resolve, reject });
        this.start();
      });
    },
    onCommit: (listener: (lines: readonly LogLine[]) => void): (() => void) => {
      this.on('lines', listener);
      return () => void this.off('lines', listener);
    },
    onClients: (listener: () => void): void => void this.on('clients', listener),
    close: (): Promise<void> => (this.closing ??= this.drain()),
  };

  /**
   * Schedules a job to run before the next batch or the one after it. Repeated calls with the same job are coalesced.
   */
  soon(job: () => Promise<void>): void {
    this.jobs.add(job);
    this.start();
  }

  private async drain(): Promise<void> {
    while (this.running !== undefined) await this.running;
    await this.parts.finish();
  }

  /** Starts the loop after one microtask, so that commands from the same event share a batch. */
  private start(): void {
    this.running ??= Promise.resolve().then(() => this.run());
  }

  private async run(): Promise<void> {
    while (this.jobs.size > 0 || this.waiting.length > 0) {
      // If these jobs schedule more jobs, the new ones run after the batch. Otherwise, activity in other hub processes
      // could delay the batch indefinitely.
      const jobs = [...this.jobs];
      this.jobs.clear();
      for (const job of jobs) await job();
      const batch = takeBatch(this.waiting, this.parts.maxBatchBytes);
      for (const { bytes } of batch) this.bytes -= bytes;
      if (batch.length > 0) await this.parts.write(batch);
    }
    this.running = undefined;
  }
}

/** How long the engine must be idle after a batch before it writes the watermark. */
const WATERMARK_IDLE_MS = 1_000;
/** The maximum delay between writing a batch and advancing the watermark past it. */
const WATERMARK_MAX_AGE_MS = 30_000;

/** Runs a function after a delay, without keeping the process alive. @returns a function that cancels the timer */
const afterDelay = (run: () => void, delayMs: number): (() => void) => {
  const timer = setTimeout(run, delayMs).unref();
  return () => clearTimeout(timer);
};
export type Scheduler = typeof afterDelay;

export class WatermarkTimer {
  private cancel: () => void = () => undefined;
  private firstAt: number | undefined;
  private isClosed = false;

  constructor(
    private readonly due: () => void,
    private readonly later = afterDelay,
  ) {}

  restart(): void {
    if (this.isClosed) return;
    const now = performance.now();
    this.firstAt ??= now;
    this.cancel();
    const delayMs = Math.max(0, Math.min(WATERMARK_IDLE_MS, this.firstAt + WATERMARK_MAX_AGE_MS - now));
    this.cancel = this.later(() => {
      this.firstAt = undefined;
      this.due();
    }, delayMs);
  }

  close(): void {
    this.isClosed = true;
    this.cancel();
  }
}
