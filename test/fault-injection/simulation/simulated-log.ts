/**
 * An in-memory shared log that runs in virtual time. It simulates outages, restores from a backup, statements that take
 * effect after their client disconnects, and connections that are lost before, during or after a write.
 */

import { sha256 } from '../../../core/machine/files/sha256';
import { entryKey } from '../../../core/model/entry/entry';
import { type Cursor, computeEmptyLogDigest, SPACE, splitLine } from '../../../core/model/protocol/log-line';
import {
  diffClientTables,
  type ClientChange,
  type LogStatements,
  type Position,
  type SharedLog,
  LogUnreachableError,
} from '../../../hub/engine/shared-log/shared-log';
import type { ClientTable } from '../../../hub/state/client-table';
import type { LogLine } from '../../../hub/state/hub-state';
import type { EventQueue } from './event-queue';
import type { Random } from './random';

const HUB_ID = '5e9f0c1a-0000-4000-8000-000000000001';
const EMPTY: Cursor = { sequence: 0, digest: computeEmptyLogDigest(HUB_ID, sha256) };

function blank(line: LogLine): LogLine {
  const parts = splitLine(line.bytes);
  if (typeof parts === 'string') throw new Error(parts);
  return { ...line, bytes: Buffer.from(line.bytes).fill(SPACE, parts.contentStart, parts.contentEnd) };
}

interface VersionedClient extends ClientChange {
  readonly version: number;
}

/** The database's content. Arrays are never changed in place, so a shallow copy is a backup. */
interface Contents {
  readonly lines: readonly LogLine[];
  readonly clientVersion: number;
  readonly clients: readonly VersionedClient[];
}

export type Fault = 'moved' | 'known' | 'lost before' | 'lost after' | 'late' | 'no contact' | 'restored';

export class SimulatedDatabase {
  contents: Contents = { lines: [], clientVersion: 0, clients: [] };
  readonly counts = new Map<Fault, number>();
  /** The probability that a connection fails. */
  trouble = 0.1;
  /** The time at which the current outage ends. */
  private silentUntil = 0;
  /** The process that holds the write lock. Other processes wait in a queue for the lock. */
  private holder: SimulatedLog | undefined;
  private waiting: (() => void)[] = [];

  constructor(
    readonly queue: EventQueue,
    readonly random: Random,
  ) {}

  note(fault: Fault): void {
    this.counts.set(fault, (this.counts.get(fault) ?? 0) + 1);
  }

  get head(): Cursor {
    return this.contents.lines.at(-1) ?? EMPTY;
  }

  get isSilent(): boolean {
    return this.queue.now < this.silentUntil;
  }

  fallSilent(ms: number): void {
    this.note('no contact');
    this.silentUntil = this.queue.now + ms;
  }

  restore(backup: Contents): void {
    this.note('restored');
    this.contents = backup;
  }

  /** Runs the work as soon as no other process holds the write lock. */
  async whenFree<T>(caller: SimulatedLog, run: () => T): Promise<T> {
    while (this.holder !== undefined && this.holder !== caller) await new Promise<void>((go) => this.waiting.push(go));
    return run();
  }

  take(caller: SimulatedLog): Promise<void> {
    return this.whenFree(caller, () => {
      // A disconnected caller doesn't acquire the lock.
      if (!caller.isClosed) this.holder = caller;
    });
  }

  release(caller: SimulatedLog): void {
    if (this.holder !== caller) return;
    this.holder = undefined;
    for (const go of this.waiting.splice(0)) go();
  }
}

/** One hub process's database connection. */
export class SimulatedLog implements SharedLog, LogStatements {
  readonly hubId = HUB_ID;
  readonly statements = this;
  wake: () => void = () => undefined;
  isClosed = false;

  constructor(private readonly database: SimulatedDatabase) {
    this.poll();
  }

  /** Kills the process, so that it stops sending requests and releases its lock. */
  die(): void {
    this.isClosed = true;
    this.database.release(this);
  }

  private poll(): void {
    if (this.isClosed) return;
    this.wake();
    this.database.queue.after(1_000, () => this.poll());
  }

  private travel(): Promise<void> {
    const { queue, random } = this.database;
    return new Promise((resolve) => queue.after(random.between(1, 8), resolve));
  }

  private fail(fault: Fault, isMaybeDone: boolean): never {
    this.database.note(fault);
    // A process that loses its connection also loses its lock.
    this.database.release(this);
    throw new LogUnreachableError(`simulated: ${fault}.`, isMaybeDone);
  }

  private async read<T>(look: (contents: Contents) => T): Promise<T> {
    const { database } = this;
    // Requests from a dead process never complete.
    if (this.isClosed) await new Promise(() => undefined);
    await this.travel();
    if (database.isSilent) throw new LogUnreachableError('simulated: no contact.');
    if (database.random.chance(database.trouble / 4)) this.fail('lost before', false);
    const found = look(database.contents);
    await this.travel();
    return found;
  }

  /** @param change returns the new contents, or the reason that nothing changed */
  private async write(change: (contents: Contents) => Contents | 'moved' | 'known'): Promise<boolean> {
    const { database } = this;
    const { random, queue } = database;
    if (this.isClosed) await new Promise(() => undefined);
    await this.travel();
    if (database.isSilent) throw new LogUnreachableError('simulated: no contact.');
    if (random.chance(database.trouble)) this.fail('lost before', random.chance(0.5));
    if (random.chance(database.trouble)) {
      // The server finishes a statement even if its client has disconnected.
      queue.after(random.between(1, 3_000), () => void database.whenFree(this, () => this.apply(change)));
      this.fail('late', true);
    }
    const done = await database.whenFree(this, () => this.apply(change));
    if (done !== 'done') database.note(done);
    else database.release(this);
    if (random.chance(database.trouble)) this.fail('lost after', true);
    await this.travel();
    return done === 'done';
  }

  private apply(change: (contents: Contents) => Contents | 'moved' | 'known'): 'done' | 'moved' | 'known' {
    const next = change(this.database.contents);
    if (typeof next === 'string') return next;
    this.database.contents = next;
    return 'done';
  }

  readonly readPosition = (own: Cursor): Promise<Position> =>
    this.read(({ lines, clientVersion }) => {
      const { sequence, digest } = lines.at(-1) ?? EMPTY;
      const isSameHistory = own.sequence === 0 || lines[own.sequence - 1]?.digest === own.digest;
      return { head: { sequence, digest }, clientsVersion: clientVersion, isSameHistory };
    });

  readonly append = (after: Cursor, planned: readonly LogLine[], redacted: readonly number[]): Promise<boolean> =>
    this.write((contents) => {
      if ((contents.lines.at(-1) ?? EMPTY).digest !== after.digest) return 'moved';
      const there = new Set(contents.lines.map(entryKey));
      if (planned.some((line) => there.has(entryKey(line)))) return 'known';
      const before = contents.lines.map((line) => (redacted.includes(line.sequence) ? blank(line) : line));
      return { ...contents, lines: [...before, ...planned] };
    });

  readonly changeClients = (before: ClientTable, after: ClientTable): Promise<boolean> => {
    const changes = diffClientTables(before, after);
    const changed = new Set(changes.map(({ id }) => id));
    return this.write((contents) => {
      if (contents.clientVersion !== before.version) return 'moved';
      const kept = contents.clients.filter(({ id }) => !changed.has(id));
      const clients = [...kept, ...changes.map((change) => ({ ...change, version: after.version }))];
      return { ...contents, clients, clientVersion: after.version };
    });
  };

  readonly withWriteLock = async <T>(work: (turn: LogStatements) => Promise<T>): Promise<T> => {
    const { database } = this;
    await this.read(() => undefined);
    await database.take(this);
    try {
      return await work(this);
    } finally {
      database.release(this);
    }
  };

  readonly confirm = (): Promise<void> => this.read(() => undefined);

  readonly findByIds = (ids: readonly string[]): Promise<readonly LogLine[]> =>
    this.read(({ lines }) => lines.filter(({ id }) => ids.includes(id)));

  readonly readLines = (sequences: readonly number[]): Promise<readonly LogLine[]> =>
    this.read(({ lines }) => lines.filter(({ sequence }) => sequences.includes(sequence)));

  readonly marks = (): Promise<readonly LogLine[]> =>
    this.read(({ lines }) => lines.filter(({ type }) => type === 'mark'));

  readonly readAfter = (sequence: number, last: number): Promise<readonly LogLine[]> =>
    this.read(({ lines }) => lines.slice(sequence, Math.min(last, sequence + this.database.random.between(1, 20))));

  readonly readClientChanges = (version: number): Promise<readonly ClientChange[]> =>
    this.read(({ clients }) => clients.filter((client) => client.version > version));

  readonly tryWriting = (): Promise<void> => Promise.resolve();
  readonly onWake = (listener: () => void): void => {
    this.wake = listener;
  };

  readonly close = (): Promise<void> => {
    this.die();
    return Promise.resolve();
  };
}
