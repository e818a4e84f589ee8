/** Crashes the production store at every point of a fixed workload (P1, P5, P8, FM-02, FM-20, FM-21, FM-22, FM-26). */

import assert from 'node:assert/strict';
import type { ClientRecord } from '../../../hub/state/records';
import { checkHistory } from '../../support/history';
import { noteFigures } from '../../support/reliability';
import { scaled } from '../../support/scale';
import { seeded, SimulatedDisk, type Crash, type Fault, type Plan } from '../../support/simulated-disk';
import { clientRecord, FOLDER, SimulatedHub } from '../../support/simulated-hub';

const LOG = `${FOLDER}/entries.jsonl`;
const CRASHES: readonly Crash[] = ['kill', 'lost', 'torn', 'nul', 'kept'];
const FAULTS: readonly Fault[] = ['eio', 'enospc', 'short'];

/** The expected client state after any crash. */
interface Expected {
  readonly clients: Map<string, ClientRecord>;
  /**
   * Clients for which a change was requested but never answered. Both the old and the new state are valid for these
   * clients.
   */
  readonly uncertain: Set<string>;
}

async function register(hub: SimulatedHub, expected: Expected, id: string): Promise<void> {
  const wanted = clientRecord(id, { client: `client-${id}` });
  if (await hub.change({ kind: 'register', record: wanted })) expected.clients.set(wanted.id, wanted);
  else expected.uncertain.add(wanted.id);
}

async function revoke(hub: SimulatedHub, expected: Expected, id: string): Promise<void> {
  const { id: clientId } = clientRecord(id);
  const known = expected.clients.get(clientId);
  if (await hub.change({ kind: 'revoke', clientId, at: '2026-02-01T00:00:00.000Z' })) {
    if (known !== undefined) expected.clients.set(clientId, { ...known, revoked_at: '2026-02-01T00:00:00.000Z' });
  } else expected.uncertain.add(clientId);
}

/** Acts as the operator: restarts the hub if the store failed, and frees space if the disk is full. */
async function attend(hub: SimulatedHub): Promise<void> {
  if (hub.disk.isFull) hub.disk.freeSpace();
  if (hub.opened.status().writeFailure === undefined) return;
  await hub.opened.close();
  await hub.open();
}

async function publish(hub: SimulatedHub, client: string, ...ids: string[]): Promise<void> {
  const told = await hub.publish(client, ...ids);
  const full = told.some((outcome) => outcome.kind === 'refused' && outcome.code === 'disk_full');
  await attend(hub);
  if (!full) return;
  // Once space has been freed, the next append succeeds without a restart.
  const again = await hub.publish(client, ...ids);
  assert.ok(
    again.every((outcome) => outcome.kind === 'ok'),
    'the publish after space was freed',
  );
}

async function openAgain(hub: SimulatedHub): Promise<void> {
  try {
    await hub.open();
  } catch (error) {
    // Retry if an injected disk fault makes startup fail.
    if (hub.disk.isDead || hub.disk.happened.length === 0) throw error;
    hub.disk.freeSpace();
    await hub.open();
  }
}

/**
 * A workload of about 350 disk operations: starts, stops, single publishes, bursts, duplicates, client changes and idle
 * periods.
 */
async function workload(hub: SimulatedHub, expected: Expected): Promise<void> {
  let next = 0;
  for (let round = 0; round < 5; round++) {
    await openAgain(hub);
    await register(hub, expected, `${round}1`);
    await attend(hub);
    for (let i = 0; i < 9; i++) await publish(hub, 'ada@laptop', `e-${next++}`);
    await hub.opened.idle();
    for (let i = 0; i < 4; i++) {
      await publish(hub, 'bob@server', `e-${next++}`, `e-${next++}`, `e-${next - 2}`, 'e-0');
      const burst = Array.from({ length: 3 }, () => publish(hub, 'ada@laptop', `e-${next++}`));
      await Promise.all(burst);
    }
    if (round % 2 === 0) await revoke(hub, expected, `${round}1`);
    await attend(hub);
    await hub.opened.close();
  }
}

/** Checks that every acknowledged entry is present and every rejected entry is absent. */
async function verify(hub: SimulatedHub, expected: Expected): Promise<void> {
  const lines = await hub.log();
  assert.deepEqual(checkHistory({ operations: hub.operations, logs: [{ node: 'hub', lines }] }), []);
  for (const [id, wanted] of expected.clients) {
    if (!expected.uncertain.has(id)) assert.deepEqual(hub.opened.clients.find(id), wanted);
  }
}

/** Retries all unacknowledged entries like a client would, then checks that each is stored exactly once. */
async function carryOn(hub: SimulatedHub, expected: Expected): Promise<void> {
  const ids = [...new Set(hub.operations.map(({ id }) => id))];
  const told = await hub.publish('ada@laptop', ...ids);
  ids.forEach((id, i) => assert.equal(told[i]?.kind, 'ok', `${id} after the recovery`));
  await verify(hub, expected);
  await hub.opened.close();
  await hub.open();
  await verify(hub, expected);
  await hub.opened.close();
}

async function run(plan: Plan, seed: number): Promise<{ happened: boolean }> {
  const disk = new SimulatedDisk(plan, seeded(seed));
  disk.poke('/srv', 'folder');
  const hub = new SimulatedHub(disk);
  const expected: Expected = { clients: new Map(), uncertain: new Set() };
  try {
    await workload(hub, expected);
  } catch (error) {
    if (!disk.isDead) throw error;
  }
  if (!disk.isDead) disk.crash('lost');
  disk.restart();
  await hub.open();
  await verify(hub, expected);
  await carryOn(hub, expected);
  return { happened: disk.happened.length > 0 };
}

async function countOperations(): Promise<SimulatedDisk> {
  const disk = new SimulatedDisk(undefined, seeded(1));
  disk.poke('/srv', 'folder');
  await workload(new SimulatedHub(disk), { clients: new Map(), uncertain: new Set() });
  return disk;
}

describe('store crash points', () => {
  let operations = 0;
  let allRecoveries = 0;
  before(async () => {
    operations = (await countOperations()).operations.length;
    console.log(`    ${operations} disk operations`);
    assert.ok(operations >= 300, `the workload has only ${operations} disk operations`);
  });
  after(() => noteFigures('crash-points', { disk_operations: operations, recoveries: allRecoveries }));

  for (const what of [...CRASHES, ...FAULTS]) {
    it(`${what} at each operation: keeps acknowledged entries, omits rejected ones, and always restarts`, async () => {
      let happened = 0;
      // At small scale, test every eighth crash point. Each kind of fault starts at a different offset, so every
      // operation is still tested with some fault.
      const step = scaled(8, 1);
      const first = [...CRASHES, ...FAULTS].indexOf(what) % step;
      let recoveries = 0;
      for (let at = first; at < operations; at += step) {
        recoveries++;
        const seed = at * 8 + 1;
        try {
          if ((await run({ at, what }, seed)).happened) happened++;
        } catch (error) {
          throw new Error(`${what} at operation ${at} (seed ${seed}): ${String(error)}`, { cause: error });
        }
      }
      const least = what === 'short' || what === 'enospc' ? recoveries / 8 : recoveries;
      assert.ok(happened >= least, `the fault happened only ${happened} times`);
      console.log(`      ${happened} faults, ${recoveries} recoveries`);
      allRecoveries += recoveries;
    });
  }

  it('never stores a batch rejected for a full disk, even if power fails right afterward', async () => {
    let halfWritten = 0;
    for (let seed = 0; seed < scaled(30, 400); seed++) {
      const disk = new SimulatedDisk(undefined, seeded(seed));
      disk.poke('/srv', 'folder');
      const hub = new SimulatedHub(disk);
      await hub.open();
      await hub.publish('ada@laptop', 'e-0');
      const size = disk.peek(LOG)?.length ?? 0;
      // Half of the write succeeds, so the first lines of the batch are complete.
      disk.failNext('enospc');
      const told = await hub.publish('ada@laptop', 'r-1', 'r-2', 'r-3', 'r-4');
      assert.deepEqual(new Set(told.map((outcome) => outcome.kind)), new Set(['refused']));
      disk.crash('torn');
      if ((disk.peek(LOG)?.length ?? 0) !== size) halfWritten++;
      disk.restart();
      await hub.open();
      assert.deepEqual(
        checkHistory({ operations: hub.operations, logs: [{ node: 'hub', lines: await hub.log() }] }),
        [],
      );
    }
    assert.equal(halfWritten, 0, 'the cut was durable before the refusal');
  });
});
