/**
 * Simulates three hub processes on one shared log, with database and connection faults. Acknowledged entries must be
 * stored once, in one order, and reach every listener. `CTX_SHARED_SEEDS` sets the number of seeds, and
 * `CTX_SHARED_FROM` sets the first seed.
 */

import assert from 'node:assert/strict';
import { HubError } from '../../../core/base/errors';
import type { LogEngine } from '../../../hub/engine/log-engine';
import { openSharedEngine } from '../../../hub/engine/shared-log/shared-engine';
import { type LogStatements, LogUnreachableError } from '../../../hub/engine/shared-log/shared-log';
import type { Command } from '../../../hub/state/commands';
import { idOf } from '../../integration/conformance/engine/recorder';
import { entry, publish, record } from '../../support/entries';
import { checkHistory, type Listening, type Operation, type Told } from '../../support/history';
import { scaled } from '../../support/scale';
import { EventQueue } from './event-queue';
import { Random } from './random';
import { type Fault, SimulatedDatabase, SimulatedLog } from './simulated-log';

const SEEDS = Number(process.env['CTX_SHARED_SEEDS'] ?? scaled(150, 20_000));
const FROM = Number(process.env['CTX_SHARED_FROM'] ?? 1);
const PROCESSES = 3;
const PUBLISHERS = 4;
const ENTRIES_EACH = 12;
/** A safety limit that no healthy run reaches. */
const MAX_EVENTS = 200_000;
const SECRET = 'secret';

interface HubProcess {
  readonly name: string;
  readonly log: SimulatedLog;
  readonly engine: Omit<LogEngine, 'positions' | 'addPositions'>;
}

const isDead = ({ log }: HubProcess): boolean => log.isClosed;

const turn = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve));

class World {
  readonly queue = new EventQueue();
  readonly random: Random;
  readonly database: SimulatedDatabase;
  readonly processes: HubProcess[] = [];
  readonly listeners: Listening[] = [];
  operations: Operation[] = [];
  diverged = 0;
  private restores = 0;
  private opened = 0;
  private clock = 0;

  constructor(seed: number) {
    this.random = new Random(seed);
    this.database = new SimulatedDatabase(this.queue, this.random);
  }

  /** Advances virtual time until the work is done. */
  async until<T>(work: Promise<T>): Promise<T> {
    const state = { isOver: false };
    const over = (): void => {
      state.isOver = true;
    };
    work.then(over, over);
    for (let events = 0; ; events++) {
      await turn();
      if (state.isOver) return work;
      assert.ok(this.queue.step(), 'everybody waits, and nothing comes');
      assert.ok(events < MAX_EVENTS, 'the work does not come to an end');
    }
  }

  rest(ms: number): Promise<void> {
    return new Promise((resolve) => this.queue.after(ms, resolve));
  }

  /** @param through overrides methods of the database connection */
  async start(place: number, through: Partial<LogStatements> = {}): Promise<void> {
    const log = new SimulatedLog(this.database);
    const name = `hub-${place}.${this.opened++}`;
    const hub: HubProcess = {
      name,
      log,
      engine: await openSharedEngine({
        log: Object.assign(log, through),
        processes: {
          describe: () => ({ engine: 'simulated' }),
          addresses: () => [],
          otherAddresses: () => [],
          handOver: () => Promise.resolve(),
          listRunningNodes: () => [{ id: name, address: name, isLive: true }],
          alerts: () => [],
        },
        maxAuthAgeMs: Infinity,
        clock: {
          now: () => 1_769_850_000_000 + this.queue.now,
          monotonic: () => this.queue.now,
          pause: (ms) => this.rest(ms),
        },
        crash: (error) => {
          assert.equal(error.code, 'diverged');
          this.diverged++;
          this.kill(place);
        },
      }),
    };
    this.processes[place] = hub;
    const seen: { sequence: number; id: string }[] = [];
    this.listeners.push({ client: name, after: hub.engine.head().sequence, seen });
    hub.engine.onCommit((lines) => {
      if (!isDead(hub)) for (const { sequence, bytes } of lines) seen.push({ sequence, id: idOf(bytes) });
    });
  }

  /** Kills the process and restarts it immediately, like a service manager. */
  kill(place: number): void {
    const hub = this.processes[place];
    if (hub === undefined || isDead(hub)) return;
    hub.log.die();
    void this.startAgain(place);
  }

  private async startAgain(place: number): Promise<void> {
    for (let isUp = false; !isUp;) {
      isUp = await this.start(place).then(
        () => true,
        (error: unknown) => {
          assert.ok(error instanceof HubError && error.code === 'no_leader');
          return false;
        },
      );
    }
  }

  /** Sends a command. Responses from a dead process never arrive. */
  async ask(command: Command): Promise<readonly Told[]> {
    const hub = this.random.oneOf(this.processes);
    if (hub === undefined || isDead(hub)) return [];
    const dies = new Promise<void>((resolve) => {
      const look = (): void => (isDead(hub) ? resolve() : this.queue.after(500, look));
      look();
    });
    try {
      const result = await Promise.race([hub.engine.propose(command), dies]);
      if (isDead(hub) || result === undefined) return [];
      if (result.kind === 'marked') return [{ kind: 'ok', sequence: result.sequence }];
      if (result.kind === 'refused') return [{ kind: 'refused', code: result.error.code }];
      if (result.kind !== 'published') return [{ kind: 'ok', sequence: 0 }];
      return result.entries.map((outcome) =>
        outcome.kind === 'refused'
          ? { kind: 'refused', code: outcome.error.code }
          : { kind: 'ok', sequence: outcome.sequence },
      );
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      if (isDead(hub) || error.outcome === 'unknown' || command.kind !== 'publish') return [];
      return command.entries.map(() => ({ kind: 'refused', code: error.code }));
    }
  }

  /**
   * Retries publishing an entry, as a client with an outbox would, until the entry is acknowledged or the client gives
   * up after a rejection. A rejected entry must never appear in the log.
   */
  async publisher(
    client: string,
    ids: readonly string[],
    commandOf = (id: string): Command => publish(entry(id)),
  ): Promise<void> {
    for (const id of ids) {
      let told: Told | undefined;
      while (told?.kind !== 'ok' && (told?.kind !== 'refused' || this.random.chance(0.7))) {
        const invoked = this.clock++;
        const before = this.restores;
        [told] = await this.ask(commandOf(id));
        // After a restore, the response may be stale.
        if (this.restores !== before) told = undefined;
        this.operations.push({ client, id, invoked, completed: this.clock++, told: told ?? { kind: 'unknown' } });
        await this.rest(this.random.between(1, 400));
      }
    }
  }

  /** Publishes an entry and then redacts it. */
  async redactor(): Promise<void> {
    const { id, origin, type, client, timestamp } = entry(SECRET);
    const mark = { kind: 'redacted', origin, type, ids: [id] } as const;
    await this.publisher('redactor', [id]);
    await this.publisher('redactor', ['mark'], (own) => ({
      kind: 'mark',
      mark: { id: own, content: 'Why', origin, client, timestamp, mark },
    }));
  }

  async registrar(count: number): Promise<void> {
    for (let i = 0; i < count; i++) {
      while ((await this.ask({ kind: 'register', record: record(String(i), { client: `c-${i}` }) })).length === 0) {
        await this.rest(100);
      }
    }
  }

  async adversary(mayRestore: boolean): Promise<void> {
    for (let i = 0; i < 4; i++) {
      const backup = this.database.contents;
      await this.rest(this.random.between(200, 3_000));
      const what = this.random.between(0, 3);
      if (what === 0) this.database.fallSilent(this.random.between(100, 14_000));
      else if (what === 1) this.kill(this.random.between(0, PROCESSES - 1));
      else if (what === 2 && mayRestore) this.restore(backup);
    }
  }

  /**
   * Restores a backup. Entries acknowledged since the backup was taken are lost, and their clients publish them again.
   */
  private restore(backup: SimulatedDatabase['contents']): void {
    this.restores++;
    this.database.restore(backup);
    const kept = new Set(backup.lines.map(({ id }) => id));
    this.operations = this.operations.map((operation) =>
      operation.told.kind === 'ok' && !kept.has(operation.id) ? { ...operation, told: { kind: 'unknown' } } : operation,
    );
  }
}

async function run(seed: number): Promise<World> {
  const world = new World(seed);
  const { random, database } = world;
  const mayRestore = random.chance(0.3);
  await world.until(Promise.all(Array.from({ length: PROCESSES }, (_, place) => world.start(place))));
  const work = Array.from({ length: PUBLISHERS }, (_, publisher) => {
    // Two thirds of the entry IDs are shared between publishers.
    const ids = Array.from({ length: ENTRIES_EACH }, (_, i) => `p-${i % 3 === 0 ? publisher : 'both'}-${i}`);
    return world.publisher(`publisher-${publisher}`, ids);
  });
  await world.until(Promise.all([...work, world.redactor(), world.registrar(5), world.adversary(mayRestore)]));
  database.trouble = 0;
  // Pending writes from dead processes may still take effect. Wait until every live process has seen those writes.
  await world.until(world.rest(20_000));
  const texts = database.contents.lines.map(({ bytes }) => Buffer.from(bytes).toString('utf8'));
  const isMarked = texts.some((text) => text.includes('"type":"mark"'));
  assert.equal(
    texts.some((text) => text.includes(`Title of ${SECRET}`)),
    !isMarked && texts.some((text) => text.includes(`"id":"${SECRET}"`)),
    `seed ${seed}: the text that was taken back`,
  );
  const lines = database.contents.lines.map(({ sequence, id, digest }) => ({ sequence, id, text: digest }));
  const isRestored = (database.counts.get('restored') ?? 0) > 0;
  const history = {
    operations: world.operations,
    logs: [{ node: 'database', lines }],
    // Don't check listeners after a restore, because they saw entries that the restore removed.
    listeners: isRestored ? [] : world.listeners,
  };
  assert.deepEqual(checkHistory(history), [], `seed ${seed}`);
  for (const { engine, name } of world.processes) {
    assert.deepEqual(
      engine.head(),
      { sequence: database.head.sequence, digest: database.head.digest },
      `seed ${seed}: ${name}`,
    );
    if (!isRestored) assert.equal(engine.clients.list().length, 5, `seed ${seed}: clients of ${name}`);
  }
  return world;
}

describe('shared log simulation', () => {
  it('after a 10 s outage, reports a possibly written publish as unknown and rejects an unsent one', async () => {
    for (const isMaybeDone of [true, false]) {
      const world = new World(1);
      world.database.trouble = 0;
      const append = (): Promise<never> => {
        world.database.fallSilent(20_000);
        return Promise.reject(new LogUnreachableError('The connection was lost.', isMaybeDone));
      };
      await world.until(world.start(0, { append }));
      const [hub] = world.processes;
      assert.ok(hub !== undefined);
      await assert.rejects(world.until(hub.engine.propose(publish(entry('e-1')))), {
        code: 'no_leader',
        outcome: isMaybeDone ? 'unknown' : 'refused',
      });
      assert.ok(world.queue.now >= 10_000);
    }
  });

  it('keeps no request waiting for a long catch-up, and stores no publish that it has rejected', async () => {
    const world = new World(1);
    world.database.trouble = 0;
    await world.until(Promise.all([world.start(0), world.start(1)]));
    const [slow, other] = world.processes;
    assert.ok(slow !== undefined && other !== undefined);
    const { engine, log } = slow;
    const { readAfter } = log;
    const readSlowly: LogStatements['readAfter'] = (sequence, lastSequence) =>
      world.rest(60_000).then(() => readAfter(sequence, lastSequence));
    Object.assign(log, { readAfter: readSlowly });
    await world.until(other.engine.propose(publish(entry('e-1'))));
    await world.until(world.rest(6_000));

    const requests = [
      { send: () => engine.refreshClients?.(), maxMs: 3_000 },
      { send: () => engine.catchUp(), maxMs: 11_000 },
      { send: () => engine.hasCursor(other.engine.head()), maxMs: 11_000 },
      { send: () => engine.propose(publish(entry('e-2'))), maxMs: 11_000 },
    ];
    for (const { send, maxMs } of requests) {
      const sentAt = world.queue.now;
      await assert.rejects(world.until(Promise.resolve(send())), { code: 'no_leader', outcome: 'refused' });
      assert.ok(world.queue.now - sentAt <= maxMs, `it waited for ${world.queue.now - sentAt} ms`);
    }

    await world.until(world.rest(60_000));
    await world.until(engine.catchUp());
    assert.equal(engine.head().sequence, 1);
  });

  it('does not starve a publish or a shutdown while other processes keep writing', async () => {
    const world = new World(1);
    world.database.trouble = 0;
    await world.until(world.start(0));
    const [hub] = world.processes;
    assert.ok(hub !== undefined);
    const { engine, log } = hub;
    const { readPosition: position } = log;
    const wokenAgain: LogStatements['readPosition'] = (own) => {
      log.wake();
      return position(own);
    };
    Object.assign(log, { position: wokenAgain });
    const [, told] = await world.until(Promise.all([engine.catchUp(), engine.propose(publish(entry('e-1')))]));
    assert.equal(told.kind, 'published');
    await world.until(engine.close());
  });

  it(`${SEEDS} seeds from ${FROM}: keeps one consistent log across three processes under every fault`, async function () {
    this.timeout(SEEDS * 1_000);
    const injected = new Map<Fault, number>();
    let diverged = 0;
    let refused = 0;
    for (let seed = FROM; seed < FROM + SEEDS; seed++) {
      const world = await run(seed);
      diverged += world.diverged;
      refused += world.operations.filter(({ told }) => told.kind === 'refused').length;
      for (const [fault, count] of world.database.counts) injected.set(fault, (injected.get(fault) ?? 0) + count);
    }
    if (SEEDS < 100) return;
    assert.ok(refused > 0, 'some publishes were refused for certain');
    const faults = ['moved', 'known', 'lost before', 'lost after', 'late', 'no contact', 'restored'] as const;
    for (const fault of faults) assert.ok((injected.get(fault) ?? 0) > 0, `${fault} never happened`);
    assert.ok(diverged > 0, 'a process noticed that the log was restored');
  });
});
