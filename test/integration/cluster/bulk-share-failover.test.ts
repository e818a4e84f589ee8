/** A share of many entries continues on another node when its own node goes down. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { sameLogs, whoLeads } from '../../support/cluster-clients';
import { type ClusterNode, sharedCluster } from '../../support/cluster-processes';
import { until } from '../../support/processes';
import { connect, logOf, newProject } from '../../support/projects';
import { scaled } from '../../support/scale';

const COUNT = scaled(1_000, 3_000);

describe('a bulk share during failover', () => {
  const cluster = sharedCluster(3);

  /** @param stop stops the node that the share uses */
  async function shareWhileStopping(name: string, node: ClusterNode, stop: () => Promise<unknown>): Promise<void> {
    const project = await newProject(name);
    await connect(project, node.hub);
    const titles = Array.from({ length: COUNT }, (_, index) => `Convention ${index} of ${name}`);
    fs.writeFileSync(project.file('CONVENTIONS.md'), `## All\n\n${titles.map((title) => `- ${title}\n`).join('')}`);
    const listStored = ({ dataDir }: ClusterNode): string[] =>
      logOf({ dataDir }).flatMap(({ origin, content }) => (origin === name ? [content] : []));

    const sharing = project.start(['share', '--merged']);
    await until('the first batch is stored', () => listStored(node).length > 0);
    await stop();
    assert.ok(listStored(node).length < COUNT, 'the node stopped before the share was done');
    const { code, stderr } = await sharing.finished;
    assert.equal(code, 0, stderr);
    await node.restart();
    await sameLogs(cluster.nodes);
    assert.deepEqual(listStored(node), titles);
  }

  it('stores every entry once and in order when its node, the leader, is killed', async () => {
    const leader = await whoLeads(cluster.nodes);
    await shareWhileStopping('killed', leader, () => leader.hub.kill9());
  });

  it('stores every entry once and in order when its node, a follower, stops cleanly', async () => {
    const leader = await whoLeads(cluster.nodes);
    const follower = cluster.nodes.find((node) => node !== leader);
    assert.ok(follower);
    await shareWhileStopping('stopped', follower, () => follower.hub.stop());
  });
});
