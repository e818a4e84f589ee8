/** Reverts two of a cluster's three nodes to earlier copies of their disks, as restoring VM snapshots does. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { whoLeads } from './cluster-clients';
import { type ClusterNode, startCluster } from './cluster-processes';
import { expectHealthy } from './hub-health';
import type { HubProcess } from './hub-process';
import { operate } from './people';
import { copyWithModes } from './processes';

interface Changes {
  /** Runs before the copies are made. */
  readonly before: (hub: HubProcess) => Promise<unknown>;
  /** Makes a change that only the intact node keeps. */
  readonly lost: (hub: HubProcess) => Promise<unknown>;
}

async function readTerm(nodes: readonly ClusterNode[]): Promise<number> {
  const { peers } = await operate<{ peers: { term?: number }[] }>((await whoLeads(nodes)).hub, 'peer', 'list');
  return Math.max(...peers.map(({ term = 0 }) => term));
}

/** @returns the intact node, which is stopped, and the reverted nodes, which have elected a leader */
export async function revertMajority(
  cleanups: (() => unknown)[],
  changes: Changes,
): Promise<{ intact: ClusterNode; reverted: readonly ClusterNode[] }> {
  const { nodes } = await startCluster(3);
  const [intact = assert.fail(), ...reverted] = nodes;
  const killAll = (): Promise<unknown> => Promise.all(nodes.map(({ hub }) => hub.kill9()));
  cleanups.push(killAll);
  const restart = async (chosen: readonly ClusterNode[]): Promise<void> => {
    await Promise.all(chosen.map((node) => node.restart()));
    await whoLeads(chosen);
  };

  await changes.before(intact.hub);
  // A node of a new cluster may not know the members yet.
  await expectHealthy(...nodes.map(({ hub }) => hub));
  await killAll();
  for (const { dataDir } of reverted) copyWithModes(dataDir, `${dataDir}.old`);
  await restart(nodes);
  await changes.lost(intact.hub);
  await intact.hub.stop();
  const lostTerm = await readTerm(reverted);
  await killAll();

  for (const { dataDir } of reverted) {
    fs.rmSync(dataDir, { recursive: true });
    fs.renameSync(`${dataDir}.old`, dataDir);
  }
  await restart(reverted);
  // With a later term, the intact node would win the next election, and repair the others.
  while ((await readTerm(reverted)) < lostTerm) {
    await killAll();
    await restart(reverted);
  }
  return { intact, reverted };
}
