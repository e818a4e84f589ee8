/**
 * Benchmarks publishing with 1, 16 and 64 entries in flight on one connection. Entries are acknowledged only after they
 * are durable. To compare with another build, set CTX_BASELINE to its `ctx.js`.
 */

import path from 'node:path';
import { Closer, race, roundsWanted, type Bench } from '../bench';
import { BARE_LOG, BARE_LOG_DURABILITY, startBareLog } from '../floors/bare-log';
import { SYNC_LOOP, SYNC_LOOP_DURABILITY, syncLoop } from '../floors/sync-loop';
import { HUB_DURABILITY, startHub } from '../hub';
import { warmUp, type PublishOne } from '../loops';
import { ETCD, ETCD_DURABILITY, startEtcd } from '../peers/etcd';
import { JETSTREAM, JETSTREAM_DURABILITY, startNats } from '../peers/nats';
import { NO_ETCD, NO_REDIS, noJetStream } from '../peers/peers';
import { REDIS, REDIS_DURABILITY, startRedis } from '../peers/redis';
import { cpuRows, JETSTREAM_CPU_GOAL, type Publisher, startPublisher, toContender } from '../publishers';
import { atLeast, comparisonRow, missingRow, type Row } from '../report';
import type { Contender, Finished } from '../rounds';

const GROUP = 'publish';
const HUB = 'hub';
const NO_SYNC = 'hub without sync';
const BASELINE = 'baseline hub';
/** The length of a benchmark entry's line in entries.jsonl. */
const LINE_BYTES = 800;

interface Opponent {
  readonly name: string;
  readonly durability: string;
  /** The reason that the server was skipped. */
  readonly missing?: string | undefined;
}

/** The servers that the hub is compared with, by the number of entries in flight. */
const COMPARISONS: ReadonlyMap<number, readonly string[]> = new Map([
  [1, [SYNC_LOOP, BARE_LOG, JETSTREAM, ETCD, REDIS, BASELINE]],
  [16, [BARE_LOG, JETSTREAM, REDIS, ETCD]],
  [64, [BARE_LOG, JETSTREAM, ETCD, REDIS, NO_SYNC, BASELINE]],
]);

/** With one entry in flight, the hub should be as fast as JetStream. */
const THROUGHPUT_GOAL = atLeast(1);

export async function publishGroup(bench: Bench): Promise<readonly Row[]> {
  const closer = new Closer();
  try {
    const { publishers, opponents } = await open(bench, closer);
    const floor = closer.add(syncLoop(bench.place.dir('floor'), LINE_BYTES));
    const rows: Row[] = [];
    bench.say('publish, warming up');
    for (const { publish } of publishers.values()) await warmUp(publish);
    for (const [inFlight, names] of COMPARISONS) {
      bench.say(`publish, ${inFlight} in flight`);
      const contenders = [HUB, ...names].flatMap((name): Contender[] => {
        const publisher = publishers.get(name);
        return publisher === undefined ? [] : [toContender(name, publisher, inFlight)];
      });
      const finished = await race(bench, names.includes(SYNC_LOOP) ? [...contenders, floor] : contenders);
      for (const name of names) rows.push(...buildRows(bench, opponents.get(name), finished, inFlight));
    }
    return rows;
  } finally {
    await closer.closeAll();
  }
}

async function open(
  bench: Bench,
  closer: Closer,
): Promise<{ publishers: Map<string, Publisher>; opponents: Map<string, Opponent> }> {
  const { place, peers } = bench;
  const publishers = new Map<string, Publisher>();
  const add = async (name: string, start: () => Promise<PublishOne>): Promise<void> => {
    publishers.set(name, await startPublisher(start));
  };
  const opponents: Opponent[] = [
    { name: SYNC_LOOP, durability: SYNC_LOOP_DURABILITY },
    { name: BARE_LOG, durability: BARE_LOG_DURABILITY },
    { name: JETSTREAM, durability: JETSTREAM_DURABILITY, missing: noJetStream(peers) },
    { name: ETCD, durability: ETCD_DURABILITY, missing: peers.etcd === undefined ? NO_ETCD : undefined },
    { name: REDIS, durability: REDIS_DURABILITY, missing: peers.redis === undefined ? NO_REDIS : undefined },
  ];
  await add(BARE_LOG, async () => closer.add(await startBareLog(place.dir('bare'), LINE_BYTES)).publish);
  await add(HUB, () => hubPublisher(place.dir('hub'), closer));
  const memory = place.memoryDir('hub');
  if (memory !== undefined) await add(NO_SYNC, () => hubPublisher(memory, closer));
  opponents.push({
    name: NO_SYNC,
    durability: 'hub without sync: the same hub with its data directory in memory',
    missing: memory === undefined ? 'no in-memory file system is available' : undefined,
  });
  const baseline = process.env['CTX_BASELINE'];
  if (baseline !== undefined) {
    await add(BASELINE, () => hubPublisher(place.dir('baseline'), closer, path.resolve(baseline)));
  }
  opponents.push({
    name: BASELINE,
    durability: 'baseline hub: another build of ctx with the same settings',
    missing: baseline === undefined ? 'set $CTX_BASELINE to the ctx.js of another build' : undefined,
  });
  const { redis, etcd, nats } = peers;
  if (redis !== undefined)
    await add(REDIS, async () => closer.add(await startRedis(redis, place.dir('redis'))).publish);
  if (etcd !== undefined) await add(ETCD, async () => closer.add(await startEtcd(etcd, place.dir('etcd'))).publish);
  if (nats?.syncsAlways === true)
    await add(JETSTREAM, async () => closer.add(await startNats(nats.command, place.dir('nats'), true)).publish);
  return { publishers, opponents: new Map(opponents.map((opponent) => [opponent.name, opponent])) };
}

async function hubPublisher(dataDir: string, closer: Closer, program?: string): Promise<PublishOne> {
  const session = await closer.add(await startHub(dataDir, [], [], program)).openSession();
  return session.publish;
}

function buildRows(bench: Bench, opponent: Opponent | undefined, finished: Finished, inFlight: number): Row[] {
  if (opponent === undefined) throw new Error('a comparison has no matching opponent');
  const isJetStream = opponent.name === JETSTREAM;
  const goal = isJetStream && inFlight === 1 ? THROUGHPUT_GOAL : undefined;
  // With one entry in flight, even a bare log server misses that goal.
  const cpuGoal = isJetStream && inFlight > 1 ? JETSTREAM_CPU_GOAL : undefined;
  const facts = { group: GROUP, name: `${inFlight} in flight`, ...(goal && { goal }) };
  if (opponent.missing !== undefined) return [missingRow({ ...facts, against: opponent.name, note: opponent.missing })];
  const spec = {
    ...facts,
    ours: HUB,
    other: opponent.name,
    unit: 'entries/s',
    durability: `${HUB_DURABILITY}; ${opponent.durability}`,
  };
  return [comparisonRow(finished, roundsWanted(bench), spec), ...cpuRows(finished, roundsWanted(bench), spec, cpuGoal)];
}
