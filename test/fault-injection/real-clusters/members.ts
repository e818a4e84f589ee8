/** Scenarios in which nodes join and leave while others fail. */

import assert from 'node:assert/strict';
import type { Lab, LabNode } from '../../support/cluster-lab/lab';
import { until } from '../../support/processes';
import type { Scenario } from './scenario';

const GO_ON = 300;
const DEADLINE_MS = 60_000;

/** The other nodes acknowledge writes without a restarted node, so only its own list shows that it has caught up. */
async function untilKnowsMembers(lab: Lab, node: LabNode): Promise<void> {
  const expected = lab.members.map(({ number }) => lab.place(number).advertise).sort();
  const knowsMembers = async (): Promise<boolean> => (await lab.addresses(node)).toSorted().join() === expected.join();
  await until(`node ${node.number} lists ${expected.join(', ')}`, knowsMembers, DEADLINE_MS);
}

/** The leader is killed while it is adding a node. */
async function addedDuringFailover(lab: Lab): Promise<void> {
  const leader = await lab.leader();
  const rest = lab.others(leader);
  const joining = lab.join(lab.nodes.length + 1, () => rest);
  joining.catch(() => undefined); // An error is reported below.
  await lab.kill(leader);
  await joining;
  await lab.restart(leader);
  await lab.writers.more(GO_ON);
  await untilKnowsMembers(lab, leader);
}

/** The leader is killed while it is removing a node. */
async function removedDuringFailover(lab: Lab): Promise<void> {
  const leader = await lab.leader();
  const [victim, ...rest] = lab.others(leader);
  assert.ok(victim !== undefined);
  const removing = lab.remove(victim, () => rest);
  removing.catch(() => undefined); // An error is reported below.
  await lab.kill(leader);
  await removing;
  await lab.kill(victim);
  await lab.restart(leader);
  await lab.writers.more(GO_ON);
  await untilKnowsMembers(lab, leader);
}

/** Every node is replaced by a new one. */
async function allReplaced(lab: Lab): Promise<void> {
  const before = [...lab.nodes];
  for (const [at, node] of before.entries()) {
    await lab.join(before.length + at + 1);
    await lab.remove(node);
    await lab.stop(node);
    await lab.writers.more(GO_ON);
  }
  assert.ok(lab.members.every((node) => !before.includes(node)));
}

/** A node returns to a cluster whose other members are all new to it. */
async function othersReplacedWhileDown(lab: Lab): Promise<void> {
  const absent = await lab.follower();
  const rest = lab.others(absent);
  await lab.kill(absent);
  for (const node of rest) {
    const added = await lab.join(lab.nodes.length + 1, () => lab.others(absent));
    // Without the new node's vote, the removal would leave no majority.
    const isVoter = async (): Promise<boolean> => {
      const { troubles = [] } = await lab.status(added);
      return !troubles.some(({ name }) => name === 'membership');
    };
    await until('the new node votes', isVoter, DEADLINE_MS);
    await lab.remove(node, () => lab.others(absent, node));
    await lab.stop(node);
  }
  await lab.writers.more(GO_ON);
  await lab.restart(absent);
  await untilKnowsMembers(lab, absent);
}

export const members: readonly Scenario[] = [
  { title: '3 nodes: one is added while the leader is killed', nodes: 3, spare: 1, run: addedDuringFailover },
  { title: '5 nodes: one is removed while the leader is killed', nodes: 5, run: removedDuringFailover },
  { title: '3 nodes: each is replaced by a new one', nodes: 3, spare: 3, run: allReplaced },
  { title: '3 nodes: two are replaced while the third is down', nodes: 3, spare: 2, run: othersReplacedWhileDown },
];
