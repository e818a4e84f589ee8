/** Drafts and a mirror's marks reach every node of a cluster. */

import assert from 'node:assert/strict';
import { getAt } from '../../../core/base/get-at';
import { whoLeads } from '../../support/cluster-clients';
import { type ClusterNode, logOf, sharedCluster } from '../../support/cluster-processes';
import { backupTarget, hubCommand } from '../../support/hub-log';
import { MirroredRepository } from '../../support/mirrored-repository';
import { until } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { type Folder, joinTeam, mergeBranch, readDecisions, startBranch, startProject } from '../../support/team';

async function readSettled(nodes: readonly ClusterNode[], reader: Folder, project: string): Promise<string[]> {
  await until('the nodes have the same log', () => new Set(nodes.map((node) => logOf(node).toString())).size === 1);
  await reader.print('sync');
  return readDecisions(reader, project);
}

describe('drafts in a cluster', () => {
  const cluster = sharedCluster(3);

  it('are in a backup, and count after their merge for a reader on another node', async () => {
    const { nodes } = cluster;
    const first = getAt(nodes, 0);
    const web = await startProject(await joinTeam(first.hub, 'ada'), 'web');
    const reader = await startProject(await joinTeam(getAt(nodes, 2).hub, 'bob'), 'app');
    await web.print('add', 'decision', 'Road', '-m', 'Use trucks.', '--id', 'road', '--share');
    startBranch(web, 'try-rail');
    await web.print('add', 'decision', 'Rail', '-m', 'Use trains.', '--replaces', 'road', '--share');
    assert.deepEqual(await readSettled(nodes, reader, 'web'), ['current: Use trucks.', 'draft: Use trains.']);
    const backup = backupTarget();
    succeeded(await hubCommand(first.dataDir, 'backup', backup));
    assert.match(logOf({ dataDir: backup }).toString(), /"draft":"try-rail"/);

    mergeBranch(web);
    await web.print('sync');
    assert.deepEqual(await readSettled(nodes, reader, 'web'), ['current: Use trains.', 'obsolete: Use trucks.']);
  });

  it("are all that a laptop can share in a mirrored project, also after the leader's crash", async () => {
    const { address } = await whoLeads(cluster.nodes);
    const leader = cluster.nodes.find((node) => node.address === address) ?? assert.fail('There is no leader');
    const others = cluster.nodes.filter((node) => node !== leader);
    const publisher = getAt(others, 0).hub;
    const repository = await MirroredRepository.create('shop');
    succeeded(await repository.add(publisher));
    const laptop = await repository.connect(await joinTeam(publisher, 'cy'));
    const reader = await startProject(await joinTeam(getAt(others, 1).hub, 'dan'), 'docs');

    await leader.hub.kill9();
    await whoLeads(others);
    await laptop.print('add', 'decision', 'Rail', '-m', 'Use trains.', '--share');
    assert.deepEqual(await readSettled(others, reader, 'shop'), ['current: Use trucks.', 'draft: Use trains.']);
    await repository.merge(publisher, laptop);
    await leader.restart();
    assert.deepEqual(await readSettled(cluster.nodes, reader, 'shop'), [
      'current: Use trains.',
      'current: Use trucks.',
    ]);
  });
});
