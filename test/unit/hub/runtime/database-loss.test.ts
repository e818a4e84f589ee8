/** Tests the repair after a database loss. A simulated store allows sequences that are hard to arrange with real hubs. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { mock } from 'node:test';
import type { Role } from '../../../../core/model/protocol/roles';
import { nodeDisk } from '../../../../hub/data-dir/disk';
import { SEEN_POSITION } from '../../../../hub/data-dir/seen-database';
import { recordAccess } from '../../../../hub/engine/access-recorder';
import type { LogEngine } from '../../../../hub/engine/log-engine';
import { RestoreWatch } from '../../../../hub/mirror/sharing/restore-watch';
import type { SharedState } from '../../../../hub/mirror/sharing/shared-state';
import { auditPath, openAuditLog } from '../../../../hub/monitoring/audit-log';
import { recover } from '../../../../hub/runtime/recovery';
import type { TurnOptions } from '../../../../hub/runtime/repair-turn';
import type { Command } from '../../../../hub/state/commands';
import { diskWith, type Files, NO_BYTES, openOn } from '../../../fault-injection/simulation/stopped-stores';
import { removeTempDirs, tempDir, until } from '../../../support/processes';
import type { SimulatedDisk } from '../../../support/simulated-disk';

const repair = (engine: LogEngine, dataDir: string, options?: Partial<TurnOptions>) =>
  recover(engine, {
    dataDir,
    hubKeys: [],
    hasDatabase: true,
    signal: new AbortController().signal,
    warn: (message) => assert.fail(message),
    ...options,
  }).then(({ loss }) => loss);

describe('repairing an older database', () => {
  let disk: SimulatedDisk;
  let engine: LogEngine;
  let first: string;
  let second: string;

  const copyDatabase = (): Files => new Map(disk.files.map((name) => [name, disk.peek(name) ?? NO_BYTES]));
  const getRole = (user: string) => engine.clients.table.people.find(({ name }) => name === user)?.role;
  const setRole = (name: string, role: Role): Command => ({ kind: 'role', name, role });

  async function goBack(copy: Files): Promise<void> {
    await engine.close();
    disk = diskWith(copy);
    engine = await openOn(disk);
  }

  /** Starts hubs in this order, lets an operator make changes, and stops them. Returns the loss that the last reports. */
  async function runHubs(dataDirs: readonly string[], ...commands: readonly Command[]) {
    let loss;
    const stops: (() => Promise<void>)[] = [];
    for (const dataDir of dataDirs) {
      mock.timers.tick(1000);
      loss = await repair(engine, dataDir);
      mock.timers.tick(1000);
      const audit = openAuditLog(dataDir, () => undefined);
      await recordAccess(engine, audit, 'pin');
      audit.note('hub_start');
      const state = { engine: { ...engine, status: () => ({ ...engine.status(), database: 'stand-in' }) }, dataDir };
      const watch = new RestoreWatch(state as SharedState, () => Promise.resolve());
      await watch.compare();
      await watch.pauseIfRestored();
      stops.push(() => watch.save().finally(() => audit.close()));
    }
    for (const command of commands) {
      mock.timers.tick(1000);
      await engine.propose(command).then((result) => assert.notEqual(result.kind, 'refused'));
    }
    for (const stop of stops) await stop();
    // A new engine has none of the stopped hubs' listeners.
    await goBack(copyDatabase());
    return loss;
  }

  beforeEach(async () => {
    mock.timers.enable({ apis: ['Date'], now: Date.now() });
    first = tempDir();
    second = tempDir();
    disk = diskWith(new Map());
    engine = await openOn(disk);
    for (const [digit, name] of ['ada', 'bob'].entries()) {
      const at = new Date().toISOString();
      const token = { id: `${digit + 1}`.repeat(16), token_digest: `${digit + 1}`.repeat(64) };
      const invitation = { ...token, created_at: at, expires_at: at };
      await engine.propose({ kind: 'invite', name, role: 'operator', invitation });
    }
  });
  afterEach(() => {
    mock.timers.reset();
    return engine.close();
  });
  after(removeTempDirs);

  it('keeps a promotion between losses if a hub was stopped through all of them', async () => {
    const copy = copyDatabase();
    await runHubs([first, second], setRole('ada', 'reader'));
    await goBack(copy);
    await runHubs([first], setRole('ada', 'operator'));
    for (let count = 0; count < 2; count++) {
      const laterCopy = copyDatabase();
      await runHubs([first], setRole('bob', 'reader'));
      await goBack(laterCopy);
      await runHubs([first], setRole('bob', 'operator'));
    }

    assert.notEqual(await runHubs([second]), undefined);
    assert.equal(getRole('ada'), 'operator');
  });

  it('repeats a demotion that only a hub knows which was stopped through two losses', async () => {
    await runHubs([first]);
    const copy = copyDatabase();
    await runHubs([second], setRole('ada', 'reader'));
    await goBack(copy);
    for (const role of ['writer', 'reader'] as const) {
      const laterCopy = copyDatabase();
      await runHubs([first], setRole('bob', role));
      await goBack(laterCopy);
      await runHubs([first]);
    }

    await runHubs([second]);
    assert.equal(getRole('ada'), 'reader');
  });

  for (const kind of ['share', 'role'])
    it(`reports the loss after a crash that follows the repair's "${kind}" command`, async () => {
      const copy = copyDatabase();
      await runHubs([first], setRole('ada', 'reader'));
      await goBack(copy);
      const propose: LogEngine['propose'] = async (command) => {
        const result = await engine.propose(command);
        if (command.kind === kind) throw new Error('crashed');
        return result;
      };
      await assert.rejects(repair({ ...engine, propose }, first), /crashed/);

      assert.notEqual(await runHubs([first]), undefined);
      assert.equal(getRole('ada'), 'reader');
    });

  it("still reports what it couldn't repeat after a second loss", async () => {
    const limit = (origin: string): Command => ({
      kind: 'grant',
      clientId: 'ada',
      access: { limits: { origins: [origin] } },
    });
    await engine.propose(limit('lobby'));
    const copy = copyDatabase();
    await runHubs([first], limit('vault'));
    await goBack(copy);
    await runHubs([first]);
    const laterCopy = copyDatabase();
    await runHubs([first], setRole('bob', 'reader'));
    await goBack(laterCopy);

    assert.match((await runHubs([first]))?.failed.join() ?? '', /^limited what ada reads/);
  });

  for (const most of ['first', 'last'])
    it(`promotes nobody and reports no failure if hubs start at once, and the one that knows most writes ${most}`, async () => {
      const copy = copyDatabase();
      const removal: Command = { kind: 'remove', name: 'bob', at: new Date().toISOString() };
      await runHubs([first, second], setRole('ada', 'writer'), removal);
      await runHubs([first], setRole('ada', 'reader'));
      await goBack(copy);
      const [quick, slow] = most === 'first' ? [first, second] : [second, first];

      // The slow hub has found the loss, but writes only once the other has finished.
      let quickRepair: ReturnType<typeof repair> | undefined;
      const propose: LogEngine['propose'] = async (command) => {
        quickRepair ??= repair(engine, quick);
        await quickRepair;
        return engine.propose(command);
      };
      const loss = await repair({ ...engine, propose }, slow);
      assert.equal(getRole('ada'), 'reader');
      assert.deepEqual(loss?.failed, []);
    });

  /** Leaves a hub in the middle of its repair. Returns a function that lets it finish. */
  async function pauseRepair(): Promise<() => Promise<unknown>> {
    const copy = copyDatabase();
    await runHubs([first, second], setRole('ada', 'reader'));
    await goBack(copy);
    let resume: (() => void) | undefined;
    const propose: LogEngine['propose'] = async (command) => {
      if (command.kind === 'role') await new Promise<void>((resolve) => (resume = resolve));
      return engine.propose(command);
    };
    const paused = repair({ ...engine, propose }, first);
    await until('the first hub repairs', () => resume !== undefined);
    return () => {
      resume?.();
      return paused;
    };
  }

  it("waits for another hub's repair, and can be stopped meanwhile", async () => {
    const finish = await pauseRepair();
    await assert.rejects(repair(engine, second, { signal: AbortSignal.abort() }), { code: 'going_away' });
    assert.equal(getRole('ada'), 'operator');
    await finish();
    assert.deepEqual((await repair(engine, second, { signal: AbortSignal.abort() }))?.repeated, []);
  });

  it('takes over from a hub that hangs in its repair, and says so', async () => {
    const finish = await pauseRepair();
    const warnings: string[] = [];
    const loss = await repair(engine, second, { maxTurnMs: 1, warn: (message) => void warnings.push(message) });
    assert.deepEqual(loss?.repeated, ['made ada a reader']);
    assert.match(warnings.join(), /takes over/);
    await finish();
  });

  it('notices a loss that another hub has repaired', async () => {
    const copy = copyDatabase();
    await runHubs([first, second], setRole('ada', 'reader'));
    await goBack(copy);
    await runHubs([first]);
    assert.notEqual(await runHubs([second]), undefined);
  });

  it('finds no loss on a hub that has run 0.12.0 since the last one', async () => {
    const copy = copyDatabase();
    await runHubs([first], setRole('ada', 'reader'));
    await goBack(copy);
    await runHubs([first, second]);
    const { sequence, digest } = engine.head();
    const position = { sequence, digest, clientsVersion: engine.clients.table.version };
    await SEEN_POSITION.write(nodeDisk, second, engine.hubId, position);

    assert.equal(await runHubs([second]), undefined);
  });

  it('repeats a removal that the saved position lacks, also from a rotated audit log', async () => {
    await runHubs([first]);
    const position = await SEEN_POSITION.read(nodeDisk, first, engine.hubId);
    assert.ok(position);
    const copy = copyDatabase();
    await runHubs([first], { kind: 'remove', name: 'bob', at: new Date().toISOString() });
    await SEEN_POSITION.write(nodeDisk, first, engine.hubId, position);
    fs.renameSync(auditPath(first), `${auditPath(first)}.1`);
    fs.writeFileSync(auditPath(first), '');
    await goBack(copy);

    assert.deepEqual((await runHubs([first]))?.repeated, ['removed bob']);
  });
});
