/** Command batching and watermark scheduling, shared by all engines. */

import { EventEmitter } from 'node:events';
import { HubError } from '../../core/base/errors';
import type { Hello } from '../../core/protocol/responses';
import type { ClientTable } from '../state/client-table';
import { type Command, type CommandResult, DRAFT_VERSION, getCommandVersion, SHARING_VERSION } from '../state/commands';
import type { LogLine } from '../state/hub-state';
import { getSharingMode, MODE_KEY } from '../state/shared-items';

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

export const createOverloadError = (bottleneck: 'disk' | 'cluster'): HubError =>
  new HubError('rate_limited', `The ${bottleneck} cannot keep up with the request rate. Try again in a moment.`, {
    retryAfterMs: 200,
  });

const getBatchKind = ({ command: { kind } }: PendingCommand): string =>
  kind === 'publish' || kind === 'mark' ? kind : 'clients';

/**
 * Dequeues the next batch to write in one durable step. A batch contains only one kind of command: entries, marks or
 * client changes. A batch with a single command may exceed `maxBytes`.
 */
export function takeBatch<T extends PendingCommand>(queue: T[], maxBytes: number): readonly T[] {
  let bytes = 0;
  let count = 0;
  for (const pendingCommand of queue) {
    bytes += pendingCommand.bytes;
    if (count === MAX_BATCH_COMMANDS || getBatchKind(pendingCommand) !== getBatchKind(queue[0] ?? pendingCommand))
      break;
    if (count > 0 && bytes > maxBytes) break;
    count++;
  }
  return queue.splice(0, count);
}

export interface RunningNode {
  /** Its `nodeId`. */
  readonly id?: string;
  /** Whether it has been heard from in the last moments. */
  readonly isLive?: boolean;
  readonly address: string;
  /** The newest command version that the node supports. */
  readonly commandVersion: number;
  /**
   * Whether the node's version is unknown. If so, `commandVersion` is the oldest version that the node could be
   * running.
   */
  readonly isUnknown?: boolean;
}

function createUnsupportedError(nodes: readonly RunningNode[]): HubError {
  const outdatedAddresses = nodes.filter(({ isUnknown }) => isUnknown !== true).map(({ address }) => address);
  const uncheckedAddresses = nodes.filter(({ isUnknown }) => isUnknown === true).map(({ address }) => address);
  const sentences = [
    outdatedAddresses.length === 1 &&
      `The node at ${outdatedAddresses.join()} runs an older ctx, which does not support this. Upgrade it.`,
    outdatedAddresses.length > 1 &&
      `The nodes at ${outdatedAddresses.join(', ')} run an older ctx, which does not support this. Upgrade them.`,
    uncheckedAddresses.length > 0 &&
      `Cannot check the ctx version of ${uncheckedAddresses.join(', ')}: not connected. Start or remove each unreachable node.`,
    'Then try again.',
  ];
  return new HubError('unsupported_version', sentences.filter((sentence) => sentence !== false).join(' '));
}

/** Once all nodes have shared their mirrors, a silent one still counts as upgraded, or nothing could take over from it. */
export const assumeVersions = (nodes: readonly RunningNode[], table: ClientTable): readonly RunningNode[] =>
  nodes.map((node) =>
    node.isUnknown === true && getSharingMode(table) === 'shared' ? { ...node, commandVersion: SHARING_VERSION } : node,
  );

/** An older node can decode a `publish` that has an epoch, but would store what the others refuse. */
export const getRequiredVersion = (command: Command): number =>
  command.kind === 'publish' && command.epoch !== undefined ? SHARING_VERSION : getCommandVersion(command);

function findVersionError(command: Command, nodes: readonly RunningNode[], table: ClientTable): HubError | undefined {
  const version = getRequiredVersion(command);
  const isNewest = version >= SHARING_VERSION;
  const outdatedNodes = nodes.filter((node) => node.commandVersion < version);
  if (outdatedNodes.length > 0) return createUnsupportedError(outdatedNodes);
  if (!isNewest || getSharingMode(table) !== 'rollback' || (command.kind === 'share' && command.item.key === MODE_KEY))
    return undefined;
  const message = "The hub is prepared for a rollback to a version that doesn't support this.";
  return new HubError('unsupported_version', message, { advice: 'To undo that: ctx hub prepare-rollback --cancel' });
}

/**
 * Rejects a command if any node is too old to apply it, or is about to be.
 * @returns the remaining commands
 */
export function rejectUnsupported<T extends PendingCommand>(
  batch: readonly T[],
  nodes: readonly RunningNode[],
  table: ClientTable,
): T[] {
  const assumedNodes = assumeVersions(nodes, table);
  return batch.filter(({ command, reject }) => {
    const error = findVersionError(command, assumedNodes, table);
    if (error !== undefined) reject(error);
    return error === undefined;
  });
}

/** Returns the `drafts` field of `hello`. */
export function getDraftSupport(nodes: readonly RunningNode[]): Hello['drafts'] {
  const olderNodes = nodes.filter(({ commandVersion }) => commandVersion < DRAFT_VERSION);
  if (olderNodes.length === 0) return 'supported';
  return olderNodes.every(({ isUnknown }) => isUnknown === true) ? 'unknown' : undefined;
}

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
  /** Makes a batch durable and settles its commands. */
  readonly write: (batch: readonly QueuedCommand[]) => Promise<void>;
  /** Called after {@link EngineLoop.close}, once all commands have settled. */
  readonly finish: () => Promise<void>;
  readonly monotonicNow?: () => number;
}

/**
 * An engine's write loop. It writes one batch at a time, and commands that arrive during a write form the next batch.
 */
export class EngineLoop extends EventEmitter<{ lines: [lines: readonly LogLine[]]; clients: [] }> {
  private readonly queuedCommands: QueuedCommand[] = [];
  private queuedBytes = 0;
  private readonly jobs = new Set<() => Promise<void>>();
  private runPromise: Promise<void> | undefined;
  private closePromise: Promise<void> | undefined;

  constructor(private readonly deps: EngineLoopDeps) {
    super();
  }

  get isClosing(): boolean {
    return this.closePromise !== undefined;
  }

  readonly engineMethods = {
    propose: (command: Command): Promise<CommandResult> => {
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
    },
    onCommit: (listener: (lines: readonly LogLine[]) => void): (() => void) => {
      this.on('lines', listener);
      return () => void this.off('lines', listener);
    },
    onClients: (listener: () => void): void => void this.on('clients', listener),
    close: (): Promise<void> => (this.closePromise ??= this.drain()),
  };

  /**
   * Schedules a job to run before the next batch or the one after it. Repeated calls with the same job are coalesced.
   */
  schedule(job: () => Promise<void>): void {
    this.jobs.add(job);
    this.start();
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

/** How long the engine must be idle after a batch before it writes the watermark. */
const WATERMARK_IDLE_MS = 1_000;
/** The maximum delay between writing a batch and advancing the watermark past it. */
const WATERMARK_MAX_AGE_MS = 30_000;

/**
 * Runs a function after a delay, without keeping the process alive.
 * @returns a function that cancels the timer
 */
const runAfterDelay = (run: () => void, delayMs: number): (() => void) => {
  const timer = setTimeout(run, delayMs).unref();
  return () => clearTimeout(timer);
};
export type Scheduler = typeof runAfterDelay;

export class WatermarkTimer {
  private cancelTimer: () => void = () => undefined;
  private firstRestartAt: number | undefined;
  private isClosed = false;

  constructor(
    private readonly onDue: () => void,
    private readonly schedule = runAfterDelay,
  ) {}

  restart(): void {
    if (this.isClosed) return;
    const now = performance.now();
    this.firstRestartAt ??= now;
    this.cancelTimer();
    const delayMs = Math.max(0, Math.min(WATERMARK_IDLE_MS, this.firstRestartAt + WATERMARK_MAX_AGE_MS - now));
    this.cancelTimer = this.schedule(() => {
      this.firstRestartAt = undefined;
      this.onDue();
    }, delayMs);
  }

  close(): void {
    this.isClosed = true;
    this.cancelTimer();
  }
}
