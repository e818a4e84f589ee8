/**
 * Scenarios in which a leader is cut off while holding entries that no other node has, and writers keep publishing to
 * the other nodes. Afterward, the old leader's `entries.jsonl.rejected` must contain exactly the entries that were
 * never committed. The other nodes must not have rejected any entries.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { rejectedIds } from '../../support/cluster-clients';
import type { Lab, LabNode } from '../../support/cluster-lab/lab';
import { logEntries } from '../../support/hub-log';
import { until } from '../../support/processes';
import type { Scenario } from './scenario';

const GO_ON = 300;
const IN_VAIN = 12;

/** Cuts the leader off from the other nodes, then publishes entries that the leader accepts but cannot replicate. */
async function takenInVain(lab: Lab): Promise<{ cutOff: LabNode; others: readonly LabNode[]; ids: readonly string[] }> {
  const cutOff = await lab.leader();
  const others = lab.others(cutOff);
  const [first] = others;
  assert.ok(first !== undefined);
  await lab.part([cutOff], others);
  const ids = Array.from({ length: IN_VAIN }, (_, at) => `vain-${at + 1}`);
  // Publish immediately, because the leader steps down as soon as it notices that it has no followers.
  const told = await lab.writers.once(cutOff.address, ids);
  assert.deepEqual(new Set(told.map(({ kind }) => kind)), new Set(['unknown']), 'it took them in');
  await lab.faultSeen(cutOff, first);
  await lab.leader(others);
  await lab.writers.more(GO_ON);
  return { cutOff, others, ids };
}

/** Checks that the node has resolved its discarded entries, and rejected exactly the given IDs. */
async function rejectedAre(lab: Lab, node: LabNode, ids: readonly string[]): Promise<void> {
  const waiting = path.join(node.dataDir, 'raft', 'discarded.jsonl');
  await until('the verdict has come', () => rejectedIds(node).length > 0 && !fs.existsSync(waiting), 60_000);
  assert.deepEqual(rejectedIds(node).toSorted(), ids.toSorted());
  for (const other of lab.others(node)) assert.deepEqual(rejectedIds(other), []);
  const logged = new Set(logEntries(node.dataDir).map(({ id }) => id));
  for (const id of ids) assert.ok(!logged.has(id), `${id} was rejected and is in the log`);
}

async function healed(lab: Lab): Promise<void> {
  const { cutOff, ids } = await takenInVain(lab);
  await lab.heal();
  await rejectedAre(lab, cutOff, ids);
  await lab.writers.more(GO_ON);
}

/**
 * A restarted node finds that it must discard entries from its Raft log, but is killed again before it can resolve
 * them.
 */
async function restarted(lab: Lab): Promise<void> {
  const { cutOff, ids } = await takenInVain(lab);
  await lab.kill(cutOff);
  await lab.heal();
  await lab.restart(cutOff);
  const waiting = path.join(cutOff.dataDir, 'raft', 'discarded.jsonl');
  await until('it discards them', () => fs.existsSync(waiting), 30_000);
  await lab.kill(cutOff);
  assert.deepEqual(rejectedIds(cutOff), []);
  await lab.restart(cutOff);
  await rejectedAre(lab, cutOff, ids);
  await lab.writers.more(GO_ON);
}

/** A client that got no definite result resends half of the entries to another node. */
async function committedElsewhere(lab: Lab): Promise<void> {
  const { cutOff, others, ids } = await takenInVain(lab);
  const again = ids.slice(0, IN_VAIN / 2);
  const never = ids.slice(IN_VAIN / 2);
  const told = await lab.writers.once((await lab.leader(others)).address, again);
  assert.deepEqual(new Set(told.map(({ kind }) => kind)), new Set(['ok']));
  await lab.heal();
  await rejectedAre(lab, cutOff, never);
  await lab.writers.more(GO_ON);
}

export const discards: readonly Scenario[] = [
  { title: '3 nodes: a partitioned leader discards its unreplicated entries', nodes: 3, run: healed },
  { title: '3 nodes: a partitioned leader is killed twice before it finishes discarding', nodes: 3, run: restarted },
  {
    title: '5 nodes: some of a leader’s discarded entries were committed elsewhere',
    nodes: 5,
    run: committedElsewhere,
  },
];
