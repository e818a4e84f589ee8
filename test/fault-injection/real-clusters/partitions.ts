/** Scenarios with network partitions, packet loss and delays. */

import assert from 'node:assert/strict';
import { sendHttpRequest } from '../../../core/machine/local-hub/control-client';
import type { AlertName } from '../../../hub/monitoring/alerts';
import type { Lab, LabNode } from '../../support/cluster-lab/lab';
import { CUT, FREE } from '../../support/cluster-lab/network';
import { until } from '../../support/processes';
import { scaled } from '../../support/scale';
import { nothingAcknowledged, type Scenario } from './scenario';

const GO_ON = scaled(80, 600);
/** Lost packets are retransmitted with exponential backoff. */
const LOSSY = scaled(40, 100);

/** Splits the nodes into two groups: the leader with `withLeader` followers, and all the other nodes. */
async function sides(lab: Lab, withLeader: number): Promise<{ leader: LabNode; here: LabNode[]; there: LabNode[] }> {
  const leader = await lab.leader();
  const others = lab.others(leader);
  return { leader, here: [leader, ...others.slice(0, withLeader - 1)], there: others.slice(withLeader - 1) };
}

function untilReported(lab: Lab, node: LabNode, alert: AlertName, readyStatus: number): Promise<unknown> {
  const isReported = async (): Promise<boolean> =>
    (await lab.status(node)).troubles?.some(({ name }) => name === alert) === true &&
    (await sendHttpRequest(node.address, '/readyz', { timeoutMs: 10_000 })).status === readyStatus;
  return until(`node ${node.number} reports ${alert}`, isReported, 60_000);
}

async function halves(lab: Lab, withLeader: number): Promise<void> {
  const { leader, here, there } = await sides(lab, withLeader);
  await lab.part(here, there);
  const [first] = there;
  assert.ok(first !== undefined);
  await lab.faultSeen(leader, first);
  const majority = here.length > there.length ? here : there;
  const next = await lab.leader(majority);
  await lab.writers.more(GO_ON);
  if (majority === there) assert.notEqual(next, leader);
  const [cutOff = leader] = majority === here ? there : here;
  await untilReported(lab, cutOff, 'no_leader', 503);
  await untilReported(lab, next, 'node_unreachable', 200);
}

/** The two sides of a partition can't reach each other, but one node can reach both. */
async function bridge(lab: Lab): Promise<void> {
  const leader = await lab.leader();
  const [middle, a, b, c] = lab.others(leader);
  assert.ok(middle !== undefined && a !== undefined && b !== undefined && c !== undefined);
  await lab.part([leader, a], [b, c]);
  await lab.faultSeen(leader, b);
  await lab.writers.more(GO_ON);
  await lab.heal();
  // Now only the middle node can reach the leader.
  const now = await lab.leader();
  const rest = lab.others(now, middle);
  if (now !== middle) {
    await lab.part([now], rest);
    const [one] = rest;
    assert.ok(one !== undefined);
    await lab.faultSeen(now, one);
  }
  await lab.writers.more(GO_ON);
}

async function oneWay(lab: Lab, direction: 'from the leader' | 'to the leader'): Promise<void> {
  const leader = await lab.leader();
  const others = lab.others(leader);
  for (const other of others) {
    if (direction === 'from the leader') await lab.link(leader, other, CUT);
    else await lab.link(other, leader, CUT);
  }
  const [first] = others;
  assert.ok(first !== undefined);
  await (direction === 'from the leader' ? lab.faultSeen(leader, first) : lab.faultSeen(first, leader));
  await lab.leader(others);
  await lab.writers.more(GO_ON);
}

async function loss(lab: Lab, lossPercent: number): Promise<void> {
  await lab.everyLink({ lossPercent, delayMs: 0 });
  const leader = await lab.leader();
  const follower = await lab.follower();
  await lab.faultSeen(leader, follower, 20);
  await lab.writers.more(LOSSY, 120_000);
}

async function delay(lab: Lab, delayMs: number): Promise<void> {
  await lab.everyLink({ lossPercent: 0, delayMs });
  await lab.faultSeen(await lab.leader(), await lab.follower(), 20);
  await lab.writers.more(GO_ON);
}

/** The link between the leader and one follower fails repeatedly. */
async function flapping(lab: Lab): Promise<void> {
  const leader = await lab.leader();
  const [follower] = lab.others(leader);
  assert.ok(follower !== undefined);
  for (let round = 0; round < 4; round++) {
    await lab.part([leader], [follower]);
    await lab.faultSeen(leader, follower);
    await lab.writers.more(80);
    await lab.link(leader, follower, FREE);
    await lab.link(follower, leader, FREE);
    await lab.writers.more(80);
  }
}

/** Cuts off each new leader while the previous leader rejoins the cluster. */
async function wandering(lab: Lab): Promise<void> {
  for (let round = 0; round < 3; round++) {
    const leader = await lab.leader();
    const others = lab.others(leader);
    const [first] = others;
    assert.ok(first !== undefined);
    await lab.part([leader], others);
    await lab.faultSeen(leader, first);
    await lab.leader(others);
    await lab.writers.more(80);
    await lab.heal();
  }
}

/** Neither side has a majority, so nothing is acknowledged until the partition heals. */
async function noMajority(lab: Lab): Promise<void> {
  const [a, b, c, d, e] = lab.nodes;
  assert.ok(a !== undefined && b !== undefined && c !== undefined && d !== undefined && e !== undefined);
  await lab.part([a, b], [c, d], [e]);
  await lab.faultSeen(a, c);
  await nothingAcknowledged(lab);
  await lab.heal();
  await lab.writers.more(GO_ON);
}

export const partitions: readonly Scenario[] = [
  { title: '3 nodes: the leader is isolated', nodes: 3, run: (lab) => halves(lab, 1) },
  { title: '3 nodes: a follower is isolated', nodes: 3, run: (lab) => halves(lab, 2) },
  { title: '3 nodes: all packets from the leader are dropped', nodes: 3, run: (lab) => oneWay(lab, 'from the leader') },
  { title: '3 nodes: all packets to the leader are dropped', nodes: 3, run: (lab) => oneWay(lab, 'to the leader') },
  { title: '3 nodes: 30% packet loss', nodes: 3, run: (lab) => loss(lab, 30) },
  { title: '3 nodes: 100 ms latency each way', nodes: 3, run: (lab) => delay(lab, 100) },
  { title: '3 nodes: a flapping link between the leader and a follower', nodes: 3, run: flapping },
  { title: '5 nodes: a partition with the leader in the minority', nodes: 5, run: (lab) => halves(lab, 2) },
  { title: '5 nodes: a partition with the leader in the majority', nodes: 5, run: (lab) => halves(lab, 3) },
  { title: '5 nodes: a partition bridged by one node', nodes: 5, run: bridge },
  { title: '5 nodes: a three-way partition with no majority', nodes: 5, run: noMajority },
  { title: '5 nodes: each successive leader is isolated', nodes: 5, run: wandering },
  { title: '7 nodes: a partition with the leader in the minority', nodes: 7, run: (lab) => halves(lab, 3) },
  { title: '7 nodes: 30% packet loss', nodes: 7, run: (lab) => loss(lab, 30) },
];
