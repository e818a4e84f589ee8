/** How engines collect commands into batches, and when they write the watermark. */
import { EventEmitter } from 'node:events';
import { HubError } from '../../core/base/errors';
import { type Command, type CommandResult, getCommandVersion } from '../state/commands';
import type { LogLine } from '../state/hub-state';

const MAX_BATCH_COMMANDS = 1_024;
/** Limits the sum of all sessions' pending requests. Above it, commands are refused with `rate_limited`. */
export const MAX_QUEUED_BYTES = 64 * 1024 * 1024;

export interface PendingCommand {
  readonly command: Command;
  readonly bytes: number;
  readonly resolve: (result: CommandResult) => void;
  readonly reject: (error: unknown) => void;
}

/** About how many bytes the command adds to the log. */
export function estimateCommandSize(command: Command): number {
  if (command.kind !== 'publish') return 0;
  return command.entries.reduce((sum, entry) => sum + entry.content.length, 0);
}

export const createOverloadError = (what: 'disk' | 'cluster'): HubError =>
  new HubError('rate_limited', `The ${what} is too slow for the number of requests. Try again in a moment.`, {
    retryAfterMs: 200,
  });

const sortOf = ({ command: { kind } }: PendingCommand): string =>
  kind === 'publish' || kind === 'mark' ? kind : 'clients';

/** A batch has entries, marks or client changes: a single durable step. One command may exceed `maxBytes`. */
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
  /** The newest version of commands that it understands. */
  readonly commandVersion: number;
  /** The node has not reported its version, so `commandVersion` is the oldest one that it could take part with. */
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

/** Refuses the commands that one of these nodes is too old to understand. @returns the others */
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
    if (result === undefined) throw new Error('a plan answers every command');
    pending.resolve(result);
  });
}

export interface QueuedCommand extends PendingCommand {
  /** When it arrived; monotonic, ms. */
  readonly since: number;
}

export interface EngineLoopDeps {
  readonly maxBatchBytes: number;
  /** Makes a batch durable and answers its commands. */
  readonly write: (batch: readonly QueuedCommand[]) => Promise<void>;
  /** Called when all commands are answered after {@link EngineLoop.close}. */
  readonly finish: () => Promise<void>;
  readonly elapsed?: () => number;
}

/** The loop of an engine that writes one batch at a time. Commands that arrive meanwhile share the next one. */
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
        return Promise.reject(new HubError('going_away', 'The hub is stopping. Try again when it is back.'));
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

  /** Does this job before the next batch, or the one after it; once, however often it is asked for meanwhile. */
  soon(job: () => Promise<void>): void {
    this.jobs.add(job);
    this.start();
  }

  private async drain(): Promise<void> {
    while (this.running !== undefined) await this.running;
    await this.parts.finish();
  }

  /** Waits for one microtask, so that commands that arrive in the same event share a batch. */
  private start(): void {
    this.running ??= Promise.resolve().then(() => this.run());
  }

  private async run(): Promise<void> {
    while (this.jobs.size > 0 || this.waiting.length > 0) {
      // What these jobs ask for waits until after the batch. Otherwise busy neighbours could hold it up for ever.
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

/** The watermark is written this long after the last batch. */
const WATERMARK_IDLE_MS = 1_000;
/** It is written at the latest this long after the first batch that it does not cover. */
const WATERMARK_MAX_AGE_MS = 30_000;

/** Runs a function once after a delay, if the process still runs. @returns a function that cancels it */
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
