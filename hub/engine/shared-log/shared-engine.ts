/**
 * The engine for a log shared by several hub processes. The engine batches commands, plans the batch against the last
 * known head, appends it, and then commits, responds and notifies listeners. If another process appended first, or an
 * ID is already in the log, the engine waits for its turn (the write lock), reads the new entries, looks up the IDs and
 * plans again. The engine recovers from a lost connection the same way, because looking up the IDs reveals whether the
 * append succeeded.
 */

import { randomUUID } from 'node:crypto';
import { HubError } from '../../../core/base/errors';
import type { Clock } from '../../../core/base/program-io';
import { entryKey } from '../../../core/model/entry/entry';
import { type AlertCause, toAlertCause } from '../../monitoring/alerts';
import { NO_CLIENTS } from '../../state/client-table';
import { getEntryKeys } from '../../state/commands';
import { HubState } from '../../state/hub-state';
import { emptyLogEnd } from '../../store/integrity/hash-chain';
import { toIndexedEntry } from '../../store/log-ranges';
import { type LogLine, StoredLine } from '../../store/log-reader';
import { resolveBatch, EngineLoop, type QueuedCommand } from '../batch';
import { BEHIND_MESSAGE, Freshness } from '../freshness';
import type { EngineStatus, LogEngine, RunningNode } from '../log-engine';
import { recordErasures } from '../record-erasures';
import { type LogStatements, type SharedLog, LogUnreachableError, withChanges } from './shared-log';

/** The live hub processes that share the log. Only processes that accept clients have an address. */
export interface HubProcesses extends Pick<
  LogEngine,
  'addresses' | 'otherAddresses' | 'alerts' | 'handOver' | 'nodeId'
> {
  readonly describe: () => Pick<EngineStatus, 'engine' | 'database'>;
  readonly listRunningNodes: () => readonly RunningNode[];
}

export interface SharedEngineOptions {
  readonly log: SharedLog;
  readonly processes: HubProcesses;
  /** After this long behind the log, all client tokens are rejected, because they may have been revoked. */
  readonly maxAuthAgeMs: number;
  readonly clock: Clock & { readonly pause: (ms: number) => Promise<void> };
  /** Called when the log has been replaced or upgraded. The process must exit and be restarted. */
  readonly crash: (error: HubError) => void;
}

/** The maximum batch size. Larger batches would delay all other processes. */
const MAX_BATCH_BYTES = 1024 * 1024;
/** The page size for reading entries written by other processes. */
const PAGE_BYTES = 4 * 1024 * 1024;
/** How long a request waits while the log is unreachable, or while this process is behind. */
const TIMEOUT_MS = 10_000;
/** Even a process that is behind gets this long to catch up, because its database may just have come back. */
const MIN_CATCH_UP_WAIT_MS = 2_000;
const RETRY_MS = 100;

interface CatchUpWaiter {
  /** In monotonic milliseconds. */
  readonly deadline: number;
  readonly reject: (error: HubError) => void;
}

/**
 * Opens the engine.
 * @throws LogUnreachableError, HubError
 */
export async function openSharedEngine(
  options: SharedEngineOptions,
): Promise<Omit<LogEngine, 'positions' | 'addPositions'>> {
  const { log, processes } = options;
  const engine = new SharedEngine(options);
  const { state, loop } = engine;
  await engine.withRetries(() => engine.start());

  return {
    ...loop.engineMethods,
    hubId: log.hubId,
    clients: state.directory,
    status: () => ({
      ...processes.describe(),
      role: 'leader',
      writeFailure: engine.alerts[0]?.what,
      mayBeBehind: engine.mayBeBehind,
    }),
    nodeId: processes.nodeId,
    listRunningNodes: () => processes.listRunningNodes(),
    head: () => state.head,
    readAfter: (sequence, maxBytes): Promise<readonly LogLine[]> => {
      const lastSequence = state.head.sequence;
      if (sequence >= lastSequence) return Promise.resolve([]);
      return engine.withRetries(() => log.statements.readAfter(sequence, lastSequence, maxBytes));
    },
    readLines: (sequences) => {
      // Like `readAfter`, leave out the lines that this process hasn't applied, because it may have to withhold them.
      const appliedSequences = sequences.filter((sequence) => sequence <= state.head.sequence);
      return engine.withRetries(() => log.statements.readLines(appliedSequences));
    },
    hasCursor: async (cursor) => {
      const { sequence, digest } = cursor;
      if (sequence === 0) return digest === emptyLogEnd(log.hubId).digest;
      // Catch up first if necessary, because a client that was connected to another process may be ahead of this one.
      if (sequence > state.head.sequence) await engine.waitForCatchUp();
      if (sequence >= state.head.sequence) return sequence === state.head.sequence && digest === state.head.digest;
      return (await engine.withRetries(() => log.statements.readPosition(cursor))).isSameHistory;
    },
    find: async ({ origin, id }) => {
      const lines = await engine.withRetries(() => log.statements.findByIds([id]));
      return lines.find((line) => line.origin === origin);
    },
    marks: () => engine.withRetries(() => log.statements.marks()),
    catchUp: () => engine.waitForCatchUp(),
    refreshClients: () => engine.waitForCatchUp(0),
    getTokenTrustError: () => engine.getTokenTrustError(),
    addresses: () => processes.addresses(),
    otherAddresses: () => processes.otherAddresses(),
    alerts: () => [...engine.alerts, ...processes.alerts()],
    check: () => engine.checkSpace(),
    durableEnd: () => {
      throw new HubError(
        'usage',
        'This hub stores its entries in a database. Specify it with --engine-url-file <file>.',
      );
    },
    handOver: () => processes.handOver(),
  };
}

/** The engine implementation. Only its write loop modifies the state. */
class SharedEngine {
  readonly state: HubState;
  readonly loop = new EngineLoop({
    maxBatchBytes: MAX_BATCH_BYTES,
    write: (batch) => this.storeWithRetries(batch),
    finish: () => this.options.log.close(),
    monotonicNow: () => this.options.clock.monotonic(),
  });

  private pendingCatchUp: Promise<void> | undefined;
  private readonly catchUpWaiters = new Set<CatchUpWaiter>();
  private logAlert: AlertCause | undefined;
  /** The reason that the last write failed. Cleared by the next successful write. */
  private writeAlert: AlertCause | undefined;
  private readonly freshness: Freshness;

  constructor(private readonly options: SharedEngineOptions) {
    const { log, clock } = options;
    this.freshness = new Freshness(options.maxAuthAgeMs, () => clock.monotonic());
    const head = { sequence: 0, digest: emptyLogEnd(log.hubId).digest };
    this.state = new HubState({ head, clients: NO_CLIENTS });
    this.loop.on('lines', (lines) => recordErasures(this.state, lines));
  }

  /** Loads the log head and the clients, without reading any log lines. */
  async start(): Promise<void> {
    const { log } = this.options;
    const moment = this.freshness.tick();
    const { head, clientsVersion } = await log.statements.readPosition(this.state.head);
    const changes = await log.statements.readClientChanges(0);
    this.state.adopt(head, withChanges(NO_CLIENTS, clientsVersion, changes));
    this.freshness.confirmApplied(moment);
    log.onWake(() => {
      this.freshness.tick();
      if (this.freshness.isStalled) this.rejectOverdueRequests();
      // Failures are reported through `alerts`. Don't catch up during shutdown, so that busy peers can't delay the
      // exit.
      if (!this.loop.isClosing) this.catchUp().catch(() => undefined);
    });
  }

  get mayBeBehind(): boolean {
    return this.logAlert !== undefined || !this.freshness.isCurrent;
  }

  get alerts(): readonly AlertCause[] {
    return [this.logAlert ?? this.findLagAlert(), this.writeAlert].filter((alert) => alert !== undefined);
  }

  private findLagAlert(): AlertCause | undefined {
    if (!this.freshness.isStalled) return undefined;
    return { name: 'database', what: `${BEHIND_MESSAGE} Its database responds slowly, or not at all.` };
  }

  getTokenTrustError(): HubError | undefined {
    return this.freshness.getTokenTrustError('has been behind its database');
  }

  /** Checks whether a full database has free space again. */
  async checkSpace(): Promise<void> {
    if (this.writeAlert === undefined) return;
    try {
      await this.options.log.tryWriting();
      this.writeAlert = undefined;
    } catch (error) {
      if (!(error instanceof HubError || error instanceof LogUnreachableError)) throw error;
    }
  }

  /**
   * Catches up on behalf of a request. Unlike {@link catchUp}, this gives up after a deadline.
   * @param retryMs how long to retry while the log is unreachable
   * @throws HubError `no_leader` if this process is still behind after that time
   */
  async waitForCatchUp(retryMs = TIMEOUT_MS): Promise<void> {
    const deadline = this.options.clock.monotonic() + Math.max(retryMs, MIN_CATCH_UP_WAIT_MS);
    await new Promise<void>((resolve, reject) => {
      const waiter = { deadline, reject };
      this.catchUpWaiters.add(waiter);
      this.withRetries(() => this.catchUp(), retryMs)
        .finally(() => this.catchUpWaiters.delete(waiter))
        .then(resolve, reject);
    });
  }

  /** Rejects the requests that have waited too long. They can't time out in the write loop during a long catch-up. */
  private rejectOverdueRequests(): void {
    const now = this.options.clock.monotonic();
    const createError = (): HubError =>
      new HubError('no_leader', `${this.logAlert?.what ?? BEHIND_MESSAGE} Try again, or use another node.`);

    for (const waiter of this.catchUpWaiters) {
      if (waiter.deadline > now) continue;
      this.catchUpWaiters.delete(waiter);
      waiter.reject(createError());
    }
    this.loop.rejectQueued(now - TIMEOUT_MS, createError);
  }

  /**
   * Resolves when this process has read everything currently in the log. Calls that are waiting for the next read to
   * start all share that read.
   */
  private catchUp(): Promise<void> {
    this.pendingCatchUp ??= new Promise((resolve) => {
      this.loop.schedule(async () => {
        this.pendingCatchUp = undefined;
        const catchUpPromise = this.applyRemoteChanges(this.options.log.statements);
        resolve(catchUpPromise);
        await catchUpPromise.catch((error: unknown) => this.handleLogError(error));
      });
    });
    return this.pendingCatchUp;
  }

  /**
   * Retries an operation until the log is reachable or the timeout expires. Use this method only for read-only
   * operations.
   */
  async withRetries<T>(read: () => Promise<T>, timeoutMs = TIMEOUT_MS): Promise<T> {
    const { clock } = this.options;
    const deadline = clock.monotonic() + timeoutMs;
    for (;;) {
      try {
        return await read();
      } catch (error) {
        if (!(error instanceof LogUnreachableError)) throw error;
        if (clock.monotonic() >= deadline || this.loop.isClosing) throw createUnreachableError(error, false);
      }
      await clock.pause(RETRY_MS);
    }
  }

  /** Records why the log is unavailable. The process exits if the error is unexpected or the log has been replaced. */
  private handleLogError(error: unknown): void {
    if (error instanceof HubError && isFatal(error)) this.options.crash(error);
    else if (error instanceof HubError) this.logAlert = toAlertCause('database', error);
    else if (error instanceof LogUnreachableError) this.logAlert = { name: 'database', what: error.message };
    else throw error;
  }

  /** Applies the changes that other processes have written since the last read. */
  private async applyRemoteChanges(statements: LogStatements): Promise<void> {
    const { state } = this;
    const moment = this.freshness.tick();
    const { head, clientsVersion, isSameHistory } = await statements.readPosition(state.head);
    if (!isSameHistory || head.sequence < state.head.sequence || clientsVersion < state.clients.version)
      throw createDivergedError();

    if (clientsVersion > state.clients.version) {
      const changes = await statements.readClientChanges(state.clients.version);
      state.adopt(state.head, withChanges(state.clients, clientsVersion, changes));
      this.loop.emit('clients');
    }

    while (state.head.sequence < head.sequence) {
      const lines = await statements.readAfter(state.head.sequence, head.sequence, PAGE_BYTES);
      const lastLine = lines.at(-1);
      if (lastLine === undefined) throw createDivergedError();
      state.adopt({ sequence: lastLine.sequence, digest: lastLine.digest });
      this.loop.emit('lines', lines);
    }

    this.logAlert = undefined;
    this.freshness.confirmApplied(moment);
  }

  /** Gives every command its result, or an error if the log stays unreachable for too long. */
  private async storeWithRetries(commands: readonly QueuedCommand[]): Promise<void> {
    const { log, clock } = this.options;
    let batch = commands;
    let mayHaveSucceeded = false;
    // Publishing usually succeeds without the write lock. Marks, client changes and a mirror's epoch depend on the
    // current state.
    let needsLock = batch.some(({ command }) => command.kind !== 'publish' || command.epoch !== undefined);

    while (batch.length > 0) {
      try {
        const isStored = needsLock
          ? await log.withWriteLock((statements) => this.catchUpAndStore(statements, batch))
          : await this.tryStore(log.statements, batch, []);
        if (isStored) return;
      } catch (error) {
        if (!(error instanceof LogUnreachableError)) {
          this.rejectBatch(batch, error, mayHaveSucceeded);
          return;
        }
        this.handleLogError(error);
        mayHaveSucceeded ||= error.mayHaveSucceeded;
        const isExpired = ({ queuedAt }: QueuedCommand): boolean => clock.monotonic() - queuedAt >= TIMEOUT_MS;
        this.rejectBatch(batch.filter(isExpired), createUnreachableError(error, mayHaveSucceeded), mayHaveSucceeded);
        batch = batch.filter((command) => !isExpired(command));
        await clock.pause(RETRY_MS);
      }
      needsLock = true;
    }
  }

  private rejectBatch(batch: readonly QueuedCommand[], error: unknown, mayHaveSucceeded: boolean): void {
    if (!(error instanceof HubError)) {
      for (const { reject } of batch) reject(error);
      throw error;
    }
    if (isFatal(error)) this.options.crash(error);
    if (error.code === 'disk_full') this.writeAlert = toAlertCause('disk_full', error);
    if (error.code === 'store_failed') this.writeAlert = toAlertCause('database', error);
    // This attempt was rejected, but an earlier attempt may have succeeded.
    const outcome = mayHaveSucceeded ? 'unknown' : error.outcome;
    for (const { reject } of batch) reject(new HubError(error.code, error.message, { outcome, cause: error }));
  }

  private async catchUpAndStore(statements: LogStatements, batch: readonly QueuedCommand[]): Promise<boolean> {
    await this.applyRemoteChanges(statements);
    const ids = getEntryKeys(batch.map(({ command }) => command)).map((key) => key.slice(key.indexOf('/') + 1));
    return this.tryStore(statements, batch, ids.length === 0 ? [] : await statements.findByIds(ids));
  }

  /**
   * Attempts to write the batch once.
   * @param existingLines the existing log lines with the batch's IDs, if they were looked up
   */
  private async tryStore(
    statements: LogStatements,
    batch: readonly QueuedCommand[],
    existingLines: readonly LogLine[],
  ): Promise<boolean> {
    const commands = batch.map(({ command }) => command);
    const existingEntries = new Map(
      existingLines.map((line) => [entryKey(line), toIndexedEntry(new StoredLine(line.bytes))]),
    );
    const receivedAt = new Date(this.options.clock.now()).toISOString();
    const plan = this.state.plan(commands, receivedAt, (key) => existingEntries.get(key), randomUUID());
    const { lines, redactedSequences, clients } = plan;

    if (lines.length > 0) {
      if (!(await statements.append(this.state.head, lines, redactedSequences))) return false;
      // Only a successful append clears the alert, because a client change may succeed even when there is no room for
      // entries.
      this.writeAlert = undefined;
    } else if (clients === undefined) await statements.confirm();
    else if (!(await statements.changeClients(this.state.clients, clients))) return false;

    plan.commit();
    this.logAlert = undefined;
    resolveBatch(batch, plan.results);
    if (lines.length > 0) this.loop.emit('lines', lines);
    if (clients !== undefined) this.loop.emit('clients');
    return true;
  }
}

/** Whether the log was replaced, or a newer hub has taken it over. */
const isFatal = ({ code }: HubError): boolean => code === 'diverged' || code === 'unsupported_version';

function createUnreachableError(error: LogUnreachableError, mayHaveSucceeded: boolean): HubError {
  const outcomeWarning = mayHaveSucceeded ? 'The request may still take effect. ' : '';
  return new HubError('no_leader', `${error.message} ${outcomeWarning}Try again.`, { cause: error });
}

const createDivergedError = (): HubError =>
  new HubError(
    'diverged',
    'The log no longer matches what this hub last saw: the database was restored to an older state or replaced. The hub is ' +
      'exiting. Restart it, and clients will resend any missing entries.',
  );
