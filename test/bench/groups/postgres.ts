/**
 * Benchmarks two hubs sharing one PostgreSQL server: publish throughput compared with the same SQL without a hub,
 * cross-hub delivery latency, startup time, and the cost of thousands of listeners.
 */

import fs from 'node:fs';
import path from 'node:path';
import { isPostgresHere, PostgresServer } from '../../support/postgres-server';
import { Closer, race, roundsWanted, type Bench } from '../bench';
import { pause, startChild } from '../children';
import { driveFrames } from '../floors/bare-log';
import { launchHub, startHub, type Hub } from '../hub';
import { publishLoop, warmUp } from '../loops';
import { cpuSeconds, residentBytes } from '../machine';
import { atLeast, atMost, comparisonRow, figureRow, missingRow, type Row } from '../report';
import { median, quantile } from '../statistics';

const GROUP = 'postgres';
const HUB = 'hub on PostgreSQL';
const BARE = 'bare SQL loop';
const DURABILITY = 'PostgreSQL commits before each acknowledgment';
const IN_FLIGHT = 64;
/** The length of a benchmark entry's line in entries.jsonl. */
const LINE_BYTES = 800;
const START_DEADLINE_MS = 60_000;
/** The time allowed for a hub to catch up with entries published through other hubs. */
const SETTLED_MS = 1_500;
const LISTENERS = 10_000;

export async function postgresGroup(bench: Bench): Promise<readonly Row[]> {
  if (!isPostgresHere) {
    const note = 'PostgreSQL is not installed';
    return [missingRow({ group: GROUP, name: `${IN_FLIGHT} in flight`, against: BARE, note })];
  }
  const closer = new Closer();
  try {
    const server = await PostgresServer.start();
    closer.add({ close: () => server.stop() });
    const urlFile = path.join(bench.place.dir('url'), 'database.url');
    fs.writeFileSync(urlFile, server.url('bench'), { mode: 0o600 });
    const flags = [
      '--engine',
      'postgres',
      '--engine-url-file',
      urlFile,
      // Hubs on one database must have the same key.
      '--secrets',
      path.join(bench.place.dir('secrets'), 'shared'),
      '--max-sessions',
      '20000',
      '--max-sessions-per-token',
      '20000',
    ];
    const start = async (): Promise<Hub> =>
      closer.add(await startHub(path.join(bench.place.dir('hub'), 'data'), [], flags));
    const first = await start();
    // Take this measurement before starting the second hub, which would compete for CPU by reading every entry.
    const published = await publishRow(bench, closer, server, first);
    const second = await start();
    return [
      published,
      ...(await seenRows(bench, first, second)),
      await readyRow(bench, first, flags),
      ...(await listenerRows(bench, first, second)),
    ];
  } finally {
    await closer.closeAll();
  }
}

async function publishRow(bench: Bench, closer: Closer, server: PostgresServer, hub: Hub): Promise<Row> {
  const script = path.join(__dirname, 'floors', 'bare-sql-server.js');
  const args = [script, String(LINE_BYTES), server.url('bare')];
  const child = await startChild(BARE, process.execPath, args, { cwd: bench.place.dir('bare') });
  closer.add({ close: () => child.stop() });
  const bare = closer.add(
    await driveFrames(Number((await child.says(/port (\d+)/, START_DEADLINE_MS))[1]), LINE_BYTES),
  );
  const { publish } = await hub.openSession();
  bench.say(`postgres, ${IN_FLIGHT} in flight`);
  for (const publisher of [publish, bare.publish]) await warmUp(publisher);
  const finished = await race(bench, [
    { name: HUB, slice: (ms) => publishLoop(publish, IN_FLIGHT, ms) },
    { name: BARE, slice: (ms) => publishLoop(bare.publish, IN_FLIGHT, ms) },
  ]);
  const facts = { group: GROUP, name: `${IN_FLIGHT} in flight`, ours: HUB, other: BARE, unit: 'entries/s' };
  return comparisonRow(finished, roundsWanted(bench), { ...facts, goal: atLeast(0.8), durability: DURABILITY });
}

/** Publishes one entry at a time to one hub, and measures when a listener on the other hub receives it. */
async function seenRows(bench: Bench, at: Hub, elsewhere: Hub): Promise<readonly Row[]> {
  const count = bench.quick ? 100 : 1_000;
  bench.say(`postgres, delivering ${count} entries to the other hub`);
  const session = await at.openSession();
  // Wait, so that the listener starts at the end of the log.
  await pause(SETTLED_MS);
  const fanOut = await elsewhere.fanOut(1);
  const times: number[] = [];
  for (let sent = 1; sent <= count; sent++) {
    const began = performance.now();
    await Promise.all([session.publish(), fanOut.reached(sent)]);
    times.push(performance.now() - began);
  }
  const facts = { group: GROUP, unit: 'ms', durability: DURABILITY };
  return [
    figureRow({ ...facts, name: 'cross-hub delivery latency, p50', ours: quantile(times, 0.5), goal: atMost(10) }),
    figureRow({ ...facts, name: '… p99', ours: quantile(times, 0.99) }),
  ];
}

/** Measures how long a process with no local data takes to start listening. */
async function readyRow(bench: Bench, hub: Hub, flags: readonly string[]): Promise<Row> {
  const starts = bench.quick ? 3 : 11;
  const { hello } = await hub.openSession();
  bench.say(`postgres, ${starts} starts`);
  const dataDir = path.join(bench.place.dir('new'), 'data');
  const times: number[] = [];
  for (let start = 0; start < starts; start++) {
    const began = performance.now();
    const { child } = await launchHub(dataDir, [], flags);
    times.push(performance.now() - began);
    await child.stop();
  }
  const name = `new process ready, ${hello.head.sequence} entries`;
  return figureRow({ group: GROUP, unit: 'ms', durability: DURABILITY, name, ours: median(times), goal: atMost(500) });
}

async function listenerRows(bench: Bench, ...hubs: readonly Hub[]): Promise<readonly Row[]> {
  const listeners = bench.quick ? 200 : LISTENERS;
  const entries = 50;
  bench.say(`postgres, ${listeners} listeners`);
  const memory = (): number => hubs.reduce((sum, { child }) => sum + residentBytes(child.pid), 0);
  const cpu = (): number => hubs.reduce((sum, { child }) => sum + cpuSeconds(child.pid), 0);
  const session = await hubs[0]?.openSession();
  await pause(SETTLED_MS);
  const before = memory();
  const fanOuts = await Promise.all(hubs.map((hub) => hub.fanOut(listeners / hubs.length)));
  const kibPerListener = (memory() - before) / listeners / 1024;
  const cpuBefore = cpu();
  const began = performance.now();
  for (let sent = 1; sent <= entries; sent++) {
    await Promise.all([session?.publish(), ...fanOuts.map((fanOut) => fanOut.reached(sent))]);
  }
  const delivered = performance.now() - began;
  const facts = { group: GROUP, durability: DURABILITY };
  const name = `${listeners} listeners on ${hubs.length} hubs`;
  return [
    figureRow({ ...facts, unit: 'KiB', name: `${name}: memory per listener`, ours: kibPerListener }),
    figureRow({
      ...facts,
      unit: 'µs',
      name: '… CPU time per entry per listener',
      ours: ((cpu() - cpuBefore) * 1e6) / entries / listeners,
    }),
    figureRow({ ...facts, unit: 'ms', name: '… latency to all listeners', ours: delivered / entries }),
  ];
}
