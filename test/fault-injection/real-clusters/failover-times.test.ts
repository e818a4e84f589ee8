/**
 * Measures how long a real three-node cluster can't accept writes after its leader is killed, partitioned or stopped
 * cleanly. Also measures how long a partitioned node takes to catch up. The times are printed and recorded, but never
 * cause a test to fail. `npm run campaign` runs this file as root.
 */

import assert from 'node:assert/strict';
import { Lab, type LabNode } from '../../support/cluster-lab/lab';
import { namespaceNetwork, namespacesImpossible } from '../../support/cluster-lab/namespaces';
import { logOf } from '../../support/cluster-processes';
import { removeTempDirs, until } from '../../support/processes';
import { noteFigures, percentile, type Figures } from '../../support/reliability';
import { scaled } from '../../support/scale';

const MAX_MS = 600_000;
const KILLS = scaled(3, 30);
const LOSSES = scaled(2, 10);
const STOPS = scaled(2, 10);
const HEALS = scaled(2, 8);
const DEADLINE_MS = 60_000;
/** A light load, so that the results measure the cluster rather than CPU contention. */
const LOAD = { writers: 4, pauseMs: 10 };

describe('write downtime of a three-node cluster', function () {
  this.timeout(MAX_MS);
  let why: string | undefined;
  const figures: Record<string, number> = {};

  before(async () => {
    why = await namespacesImpossible();
    if (why !== undefined) console.log(`      NOT RUN: ${why}`);
  });
  after(() => {
    if (why === undefined) noteFigures('failover', figures);
    removeTempDirs();
  });

  function note(what: string, goal: string, times: readonly number[]): void {
    const measured: Figures = {
      count: times.length,
      median_ms: Math.round(percentile(times, 50)),
      p99_ms: Math.round(percentile(times, 99)),
    };
    for (const [name, value] of Object.entries(measured))
      figures[`${what} ${name}`.replaceAll(' ', '_')] = Number(value);
    console.log(
      `      ${what}: median ${measured['median_ms']} ms, p99 ${measured['p99_ms']} ms of ${times.length} (goal: ${goal})`,
    );
  }

  /** Runs a measurement on a lightly loaded cluster, then checks the history. */
  async function measured(run: (lab: Lab) => Promise<void>): Promise<void> {
    const lab = await Lab.open({ nodes: 3, network: namespaceNetwork, ...LOAD });
    try {
      await run(lab);
      await lab.conclude();
    } finally {
      await lab.close();
    }
  }

  /** Measures the time from `since` to the first acknowledgment of an entry that was sent after `since`. */
  async function nextWrite(lab: Lab, since: number): Promise<number> {
    return (await until('a write is acknowledged', () => lab.writers.firstAfter(since), DEADLINE_MS)) - since;
  }

  async function allAtWork(lab: Lab): Promise<LabNode> {
    let problems: readonly string[] = [];
    const areHealthy = async (): Promise<boolean> => {
      const statuses = await Promise.all(lab.nodes.map((node) => lab.status(node)));
      problems = statuses.flatMap((status, at) => status.problems.map((problem) => `Node ${at + 1}: ${problem}`));
      return problems.length === 0;
    };
    await until('all nodes are in contact', areHealthy, DEADLINE_MS).catch((error: unknown) => {
      throw new Error(`the last problems were:\n${problems.join('\n')}`, { cause: error });
    });
    await lab.writers.more(60);
    return lab.leader();
  }

  it(`kill -9 of the leader, ${KILLS} times (root)`, async function () {
    if (why !== undefined) this.skip();
    await measured(async (lab) => {
      const times: number[] = [];
      for (let kill = 0; kill < KILLS; kill++) {
        const leader = await allAtWork(lab);
        const since = performance.now();
        await lab.kill(leader);
        times.push(await nextWrite(lab, since));
        await lab.restart(leader);
      }
      note('kill -9 to next write', 'median 600 ms, p99 2 s', times);
    });
  });

  it(`silent partition of the leader, ${LOSSES} times (root)`, async function () {
    if (why !== undefined) this.skip();
    await measured(async (lab) => {
      const times: number[] = [];
      for (let loss = 0; loss < LOSSES; loss++) {
        const leader = await allAtWork(lab);
        const others = lab.others(leader);
        await lab.part([leader], others);
        const since = performance.now();
        times.push(await nextWrite(lab, since));
        const [first] = others;
        assert.ok(first !== undefined);
        await lab.faultSeen(leader, first);
        await lab.heal();
      }
      note('silent loss to next write', 'p99 3 s', times);
    });
  });

  it(`clean stop of the leader, ${STOPS} times, with no failed publish on other nodes (root)`, async function () {
    if (why !== undefined) this.skip();
    await measured(async (lab) => {
      const pauses: number[] = [];
      for (let stop = 0; stop < STOPS; stop++) {
        const leader = await allAtWork(lab);
        const since = performance.now();
        await lab.stop(leader);
        await lab.writers.more(60);
        const during = lab.writers.operations.filter(({ completed = 0 }) => completed > since);
        assert.deepEqual(
          during.filter(({ node, told }) => node !== leader.address && told.kind !== 'ok'),
          [],
        );
        pauses.push(
          longestPause(
            since,
            during.flatMap(({ completed, told }) => (told.kind === 'ok' ? (completed ?? []) : [])),
          ),
        );
        await lab.restart(leader);
      }
      note('longest pause at a clean stop', '500 ms', pauses);
    });
  });

  it(`partition and recovery of a follower, ${HEALS} times (root)`, async function () {
    if (why !== undefined) this.skip();
    await measured(async (lab) => {
      const times: number[] = [];
      for (let heal = 0; heal < HEALS; heal++) {
        const leader = await allAtWork(lab);
        const [cutOff, other] = lab.others(leader);
        assert.ok(cutOff !== undefined && other !== undefined);
        await lab.part([cutOff], [leader, other]);
        await lab.faultSeen(leader, cutOff);
        await lab.writers.more(300);
        await lab.writers.stop();
        const whole = logOf(leader);
        assert.ok(logOf(cutOff).length < whole.length, 'it was cut off');
        const since = performance.now();
        await lab.heal();
        await until('it is in sync', () => logOf(cutOff).length >= whole.length, DEADLINE_MS);
        times.push(performance.now() - since);
        lab.writers.start();
      }
      note('heal to in sync', '5 s', times);
    });
  });
});

function longestPause(since: number, acknowledged: readonly number[]): number {
  const times = [since, ...acknowledged.toSorted((a, b) => a - b)];
  return Math.max(...times.slice(1).map((time, at) => time - (times[at] ?? time)));
}
