/**
 * Benchmarks three nodes on one machine: publish throughput at the leader with 64 entries in flight, and failover time
 * after `kill -9` of the leader. To compare with another build, set CTX_BASELINE to its `ctx.js`.
 */

import path from 'node:path';
import { Closer, race, roundsWanted, type Bench } from '../bench';
import { BARE_REPLICA, BARE_REPLICA_DURABILITY, startBareReplica } from '../floors/bare-replica';
import { HubCluster } from '../hub-cluster';
import type { PublishOne } from '../loops';
import { ETCD_CLUSTER, ETCD_CLUSTER_DURABILITY, EtcdCluster } from '../peers/etcd-cluster';
import { JETSTREAM_CLUSTER, JETSTREAM_CLUSTER_DURABILITY, startNatsCluster } from '../peers/nats-cluster';
import { NO_ETCD, noJetStream } from '../peers/peers';
import { cpuRows, JETSTREAM_CPU_GOAL, type Publisher, startPublisher, toContender } from '../publishers';
import { comparisonRow, figureRow, missingRow, type Row } from '../report';
import { median, quantile } from '../statistics';

const GROUP = 'cluster';
const HUB = 'hub, 3 nodes';
const BASELINE = 'baseline hub, 3 nodes';
const HUB_DURABILITY = 'hub: fdatasync on two of three nodes before acknowledging';
const IN_FLIGHT = 64;
/** The length of a benchmark entry's line in entries.jsonl. */
const LINE_BYTES = 800;
const KILLS = 11;
/** Half of etcd's defaults, which are a 1 s election timeout and a 100 ms heartbeat. */
const ETCD_TUNED = ['--heartbeat-interval', '50', '--election-timeout', '500'];

export async function clusterGroup(bench: Bench): Promise<readonly Row[]> {
  return [...(await publishRows(bench)), ...(await failoverRows(bench))];
}

async function startPublishers({ place, peers }: Bench, closer: Closer): Promise<Map<string, Publisher>> {
  const publishers = new Map<string, Publisher>();
  const add = async (name: string, start: () => Promise<PublishOne>): Promise<void> => {
    publishers.set(name, await startPublisher(start));
  };
  const startHubs = async (program?: string): Promise<PublishOne> => {
    const cluster = closer.add(await HubCluster.start(place.dir('cluster'), program));
    return closer.add(await cluster.openSession()).publish;
  };

  await add(HUB, startHubs);
  const dirs = [place.dir('bare'), place.dir('bare'), place.dir('bare')] as const;
  await add(BARE_REPLICA, async () => closer.add(await startBareReplica(dirs, LINE_BYTES)).publish);
  const baseline = process.env['CTX_BASELINE'];
  if (baseline !== undefined) await add(BASELINE, () => startHubs(path.resolve(baseline)));

  const { etcd, nats } = peers;
  if (etcd !== undefined)
    await add(ETCD_CLUSTER, async () => closer.add(await EtcdCluster.start(etcd, place.dir('etcd'))).publisher());
  if (nats?.syncsAlways === true)
    await add(
      JETSTREAM_CLUSTER,
      async () => closer.add(await startNatsCluster(nats.command, place.dir('nats'))).publish,
    );
  return publishers;
}

async function publishRows(bench: Bench): Promise<readonly Row[]> {
  const { peers } = bench;
  const closer = new Closer();
  try {
    const publishers = await startPublishers(bench, closer);
    bench.say(`cluster, ${IN_FLIGHT} in flight`);
    const finished = await race(
      bench,
      [...publishers].map(([name, publisher]) => toContender(name, publisher, IN_FLIGHT)),
    );
    const buildRows = (other: string, durability: string, missing?: string): Row[] => {
      const facts = { group: GROUP, name: `3 nodes, ${IN_FLIGHT} in flight` };
      if (missing !== undefined) return [missingRow({ ...facts, against: other, note: missing })];
      const spec = { ...facts, ours: HUB, other, unit: 'entries/s', durability: `${HUB_DURABILITY}; ${durability}` };
      const cpuGoal = other === JETSTREAM_CLUSTER ? JETSTREAM_CPU_GOAL : undefined;
      const wanted = roundsWanted(bench);
      return [comparisonRow(finished, wanted, spec), ...cpuRows(finished, wanted, spec, cpuGoal)];
    };
    return [
      ...buildRows(BARE_REPLICA, BARE_REPLICA_DURABILITY),
      ...buildRows(JETSTREAM_CLUSTER, JETSTREAM_CLUSTER_DURABILITY, noJetStream(peers)),
      ...buildRows(ETCD_CLUSTER, ETCD_CLUSTER_DURABILITY, peers.etcd === undefined ? NO_ETCD : undefined),
      ...(publishers.has(BASELINE) ? buildRows(BASELINE, 'baseline: the same') : []),
    ];
  } finally {
    await closer.closeAll();
  }
}

interface Failing {
  readonly failover: () => Promise<number>;
}

/** Measures failover time. Contenders alternate, so that background load affects them equally. */
async function failoverRows(bench: Bench): Promise<readonly Row[]> {
  const { place, peers } = bench;
  const closer = new Closer();
  const kills = bench.quick ? 3 : KILLS;
  try {
    const hub = closer.add(await HubCluster.start(place.dir('cluster')));
    const others = new Map<string, Failing>();
    if (peers.etcd !== undefined) {
      others.set('etcd, default timeouts', closer.add(await EtcdCluster.start(peers.etcd, place.dir('etcd'))));
      others.set(
        'etcd, halved timeouts',
        closer.add(await EtcdCluster.start(peers.etcd, place.dir('etcd'), ETCD_TUNED)),
      );
    }
    bench.say(`cluster, killing the leader ${kills} times`);
    const times = new Map<string, number[]>();
    for (let kill = 0; kill < kills; kill++) {
      for (const [name, cluster] of new Map<string, Failing>([[HUB, hub], ...others])) {
        times.set(name, [...(times.get(name) ?? []), (await cluster.failover()) * 1000]);
      }
    }
    return failoverTable(times, kills, peers.etcd === undefined);
  } finally {
    await closer.closeAll();
  }
}

function failoverTable(times: ReadonlyMap<string, readonly number[]>, kills: number, noEtcd: boolean): readonly Row[] {
  const base = { group: GROUP, unit: 'ms', durability: `${kills} kills, publishing at another node; median` };
  const name = 'leader kill -9 to next acknowledged write';
  const ours = times.get(HUB) ?? [];
  const row = (other: string): Row => {
    const facts = { ...base, name, against: other };
    const theirs = times.get(other);
    if (theirs === undefined) return missingRow({ ...facts, note: noEtcd ? NO_ETCD : 'not measured' });
    const ratio = median(ours) / median(theirs);
    return { ...facts, ours: median(ours), other: median(theirs), ratio };
  };
  return [
    row('etcd, default timeouts'),
    row('etcd, halved timeouts'),
    figureRow({ ...base, name: `${name}, median`, ours: median(ours) }),
    figureRow({ ...base, name: `${name}, p90`, ours: quantile(ours, 0.9) }),
  ];
}
