/**
 * The engine over a log that several hub processes share: collect commands → plan them for the head that this process
 * knows → append → commit, answer, feed. If another process appended first, or an id is already in the log, it waits for
 * its turn, reads the new entries, looks up the ids and plans again. It does the same after a lost connection: the ids
 * show whether the append had succeeded.
 */
import { entryKey } from '../../../core/entry/entry';
import { HubError } from '../../../core/base/errors';
import type { Clock } from '../../../core/base/program-io';
import { type AlertCause, toAlertCause } from '../../monitoring/alerts';
import { NO_CLIENTS } from '../../state/client-table';
import { getCommandVersion, getEntryKeys } from '../../state/commands';
import { HubState } from '../../state/hub-state';
import { emptyLogEnd } from '../../store/integrity/hash-chain';
import { toIndexedEntry } from '../../store/log-ranges';
import { type LogLine, StoredLine } from '../../store/log-reader';
import { resolveBatch, EngineLoop, type RunningNode, type QueuedCommand, rejectUnsupported } from '../batch';
import type { EngineStatus, LogEngine } from '../log-engine';
import { type LogStatements, type SharedLog, LogUnreachableError, withChanges } from './shared-log';

/** All live hub processes over the log. The addresses are of those that accept clients. */
export interface HubProcesses extends Pick<LogEngine, 'addresses' | 'otherAddresses' | 'alerts' | 'handOver'> {
  readonly describe: () => Pick<EngineStatus, 'engine' | 'database'>;
  readonly running: () => readonly RunningNode[];
  /** Reloads the process list, which may be a few seconds old. Never rejects. */
  readonly refresh: () => Promise<void>;
}

export interface SharedEngineOptions {
  readonly log: SharedLog;
  readonly processes: HubProcesses;
  /** If there is no contact for this long, no client's token is trusted, because it may have been revoked. */
  readonly maxAuthAgeMs: number;
  readonly clock: Clock & { readonly pause: (ms: number) => Promise<void> };
  /** Called when the log has been replaced by another one. The process must end and start again. */
  readonly crash: (error: HubError) => void;
}

/** Larger batches would delay all other processes. */
const MAX_BATCH_BYTES = 1024 * 1024;
/** The page size for reading entries of other processes. */
const PAGE_BYTES = 4 * 1024 * 1024;
/** How long a command waits while the log is unreachable. */
const TIMEOUT_MS = 10_000;
const RETRY_MS = 100;

/** @throws Unreached, HubError */
export async function openSharedEngine(options: SharedEngineOptions): Promise<LogEngine> {
  const { log, processes, clock } = options;
  const engine = new SharedEngine(options);
  const { state, loop } = engine;
  await engine.withRetries(() => engine.start());
  return {
    ...loop.members,
    hubId: log.hubId,
    clients: state.directory,
    status: () => ({ ...processes.describe(), role: 'leader', writeFault: engine.alerts[0]?.what }),
    head: () => state.head,
    readAfter: (sequence, maxBytes): Promise<readonly LogLine[]> => {
      const last = state.head.sequence;
      if (sequence >= last) return Promise.resolve([]);
      return engine.withRetries(() => log.statements.readAfter(sequence, last, maxBytes));
    },
    knows: async (cursor) => {
      const { sequence, digest } = cursor;
      if (sequence === 0) return digest === emptyLogEnd(log.hubId).digest;
      // A client that was connected to another process may have seen more entries than this one.
      if (sequence > state.head.sequence) await engine.withRetries(() => engine.catchUp());
      if (sequence >= state.head.sequence) return sequence === state.head.sequence && digest === state.head.digest;
      return (await engine.withRetries(() => log.statements.position(cursor))).isSameHistory;
    },
    find: async ({ origin, id }) => {
      const lines = await engine.withRetries(() => log.statements.withIds([id]));
      return lines.find((line) => line.origin === origin);
    },
    marks: () => engine.withRetries(() => log.statements.marks()),
    caughtUp: () => engine.withRetries(() => engine.catchUp()),
    refreshClients: () => engine.withRetries(() => engine.catchUp(), 0),
    tokensUntrustedBecause: () => {
      if (clock.monotonic() - engine.lastContact <= options.maxAuthAgeMs) return undefined;
      return new HubError('no_leader', 'This hub has not reached its database for too long to know who may connect.');
    },
    addresses: () => processes.addresses(),
    otherAddresses: () => processes.otherAddresses(),
    alerts: () => [...engine.alerts, ...processes.alerts()],
    check: () => engine.checkSpace(),
    durableEnd: () => {
      throw new HubError('usage', 'The entries of this hub are in a database. Say which: --engine-url-file <file>.');
    },
    handOver: () => processes.handOver(),
  };
}

/** Only its loop changes the state. */
class SharedEngine {
  readonly state: HubState;
  readonly loop = new EngineLoop({
    maxBatchBytes: MAX_BATCH_BYTES,
    write: (batch) => this.write(batch),
    finish: () => this.options.log.close(),
    elapsed: () => this.options.clock.monotonic(),
  });

  private following: Promise<void> | undefined;
  private fault: AlertCause | undefined;
  /** Why the last write was refused, until one succeeds. */
  private refusal: AlertCause | undefined;
  lastContact: number;

  constructor(private readonly options: SharedEngineOptions) {
    const { log, clock } = options;
    this.lastContact = clock.monotonic();
    const head = { sequence: 0, digest: emptyLogEnd(log.hubId).digest };
    this.state = new HubState({ head, clients: NO_CLIENTS });
  }

  /** Reads the end of the log and the clients, but no lines. */
  async start(): Promise<void> {
    const { log } = this.options;
    const { head, clients } = await log.statements.position(this.state.head);
    const changes = await log.statements.clientsAfter(0);
    this.state.adopt(head, withChanges(NO_CLIENTS, clients, changes));
    log.onWake(() => {
      // If it fails, `alerts` says why. Busy neighbours must not hold up a stop.
      if (!this.loop.isClosing) this.catchUp().catch(() => undefined);
    });
  }

  get alerts(): readonly AlertCause[] {
    return [this.fault, this.refusal].filter((fault) => fault !== undefined);
  }

  /** Whether a database that had no space has some again. */
  async checkSpace(): Promise<void> {
    if (this.refusal === undefined) return;
    try {
      await this.options.log.tryWriting();
      this.refusal = undefined;
    } catch (error) {
      if (!(error instanceof HubError || error instanceof LogUnreachableError)) throw error;
    }
  }

  /** Resolves when everything that is in the log now was read here. All who ask before that begins share it. */
  catchUp(): Promise<void> {
    return (this.following ??= new Promise((resolve) => {
      this.loop.soon(async () => {
        this.following = undefined;
        const taken = this.takeIn(this.options.log.statements);
        resolve(taken);
        await taken.catch((error: unknown) => this.failed(error));
      });
    }));
  }

  /** Retries for a while when the log is unreachable. Only for operations that change nothing. */
  async withRetries<T>(read: () => Promise<T>, timeoutMs = TIMEOUT_MS): Promise<T> {
    const { clock } = this.options;
    const deadline = clock.monotonic() + timeoutMs;
    for (;;) {
      try {
        return await read();
      } catch (error) {
        if (!(error instanceof LogUnreachableError)) throw error;
        if (clock.monotonic() >= deadline || this.loop.isClosing) throw unreached(error, false);
      }
      await clock.pause(RETRY_MS);
    }
  }

  /** Records why the log cannot be used now. Unexpected errors, and a log that was replaced, end the process. */
  private failed(error: unknown): void {
    if (error instanceof HubError && error.code === 'diverged') this.options.crash(error);
    else if (error instanceof HubError) this.fault = toAlertCause('database', error);
    else if (error instanceof LogUnreachableError) this.fault = { name: 'database', what: error.message };
    else throw error;
  }

  private reached(): void {
    this.fault = undefined;
    this.lastContact = this.options.clock.monotonic();
  }

  /** Reads what other processes have written since the last time. */
  private async takeIn(log: LogStatements): Promise<void> {
    const { state } = this;
    const { head, clients, isSameHistory } = await log.position(state.head);
    if (!isSameHistory || head.sequence < state.head.sequence || clients < state.clients.version) throw otherHistory();
    if (clients > state.clients.version) {
      const changes = await log.clientsAfter(state.clients.version);
      state.adopt(state.head, withChanges(state.clients, clients, changes));
      this.loop.emit('clients');
    }
    while (state.head.sequence < head.sequence) {
      const lines = await log.readAfter(state.head.sequence, head.sequence, PAGE_BYTES);
      const last = lines.at(-1);
      if (last === undefined) throw otherHistory();
      state.adopt({ sequence: last.sequence, digest: last.digest });
      this.loop.emit('lines', lines);
    }
    this.reached();
  }

  private async write(batch: readonly QueuedCommand[]): Promise<void> {
    const { processes } = this.options;
    // An older hub may have started or stopped a moment ago.
    if (batch.some(({ command }) => getCommandVersion(command) > 1)) await processes.refresh();
    await this.settle(rejectUnsupported(batch, processes.running()));
  }

  /** Answers every command, either with its result or, if the log was unreachable for too long, with an error. */
  private async settle(commands: readonly QueuedCommand[]): Promise<void> {
    const { log, clock } = this.options;
    let batch = commands;
    let isMaybeDone = false;
    // Most new entries need not wait for other processes. Marks and changes of clients depend on what the log has.
    let needsTurn = batch[0]?.command.kind !== 'publish';
    while (batch.length > 0) {
      try {
        const isStored = needsTurn
          ? await log.exclusively((turn) => this.catchUpAndStore(turn, batch))
          : await this.store(log.statements, batch, []);
        if (isStored) return;
      } catch (error) {
        if (!(error instanceof LogUnreachableError)) {
          this.refuse(batch, error, isMaybeDone);
          return;
        }
        this.failed(error);
        isMaybeDone ||= error.isMaybeDone;
        const isLate = ({ since }: QueuedCommand): boolean => clock.monotonic() - since >= TIMEOUT_MS;
        this.refuse(batch.filter(isLate), unreached(error, isMaybeDone), isMaybeDone);
        batch = batch.filter((waiting) => !isLate(waiting));
        await clock.pause(RETRY_MS);
      }
      needsTurn = true;
    }
  }

  private refuse(batch: readonly QueuedCommand[], error: unknown, isMaybeDone: boolean): void {
    if (!(error instanceof HubError)) {
      for (const { reject } of batch) reject(error);
      throw error;
    }
    if (error.code === 'diverged') this.options.crash(error);
    if (error.code === 'disk_full') this.refusal = toAlertCause('disk_full', error);
    if (error.code === 'store_failed') this.refusal = toAlertCause('database', error);
    // This attempt was refused, but an earlier one may have succeeded.
    const outcome = isMaybeDone ? 'unknown' : error.outcome;
    for (const { reject } of batch) reject(new HubError(error.code, error.message, { outcome, cause: error }));
  }

  private async catchUpAndStore(turn: LogStatements, batch: readonly QueuedCommand[]): Promise<boolean> {
    await this.takeIn(turn);
    const ids = getEntryKeys(batch.map(({ command }) => command)).map((key) => key.slice(key.indexOf('/') + 1));
    return this.store(turn, batch, ids.length === 0 ? [] : await turn.withIds(ids));
  }

  /** Makes one attempt. @param there the log's lines with the ids of the batch, if they were looked up */
  private async store(
    log: LogStatements,
    batch: readonly QueuedCommand[],
    there: readonly LogLine[],
  ): Promise<boolean> {
    const commands = batch.map(({ command }) => command);
    const known = new Map(there.map((line) => [entryKey(line), toIndexedEntry(new StoredLine(line.bytes))]));
    const receivedAt = new Date(this.options.clock.now()).toISOString();
    const plan = this.state.plan(commands, receivedAt, (key) => known.get(key));
    const { lines, redacted, clients } = plan;
    if (lines.length > 0) {
      if (!(await log.append(this.state.head, lines, redacted))) return false;
      // A change of clients may fit where entries do not.
      this.refusal = undefined;
    } else if (clients === undefined) await log.confirm();
    else if (!(await log.changeClients(this.state.clients, clients))) return false;
    plan.commit();
    this.reached();
    resolveBatch(batch, plan.results);
    if (lines.length > 0) this.loop.emit('lines', lines);
    if (clients !== undefined) this.loop.emit('clients');
    return true;
  }
}

function unreached(error: LogUnreachableError, isMaybeDone: boolean): HubError {
  const maybe = isMaybeDone ? 'It may still take effect. ' : '';
  return new HubError('no_leader', `${error.message} ${maybe}Try again.`, { cause: error });
}

const otherHistory = (): HubError =>
  new HubError(
    'diverged',
    'The log is not the one that this hub has seen: its database was restored to an older state, or is another one. The hub ends, and ' +
      'must be started again; clients then offer again what is missing.',
  );
