/** Peers stop sending to a node as soon as it is removed, so the node may never receive its own removal (FM-34). */

import assert from 'node:assert/strict';
import { freePorts } from '../../support/cluster-processes';
import { LabNode } from '../../support/lab-node';
import { removeTempDirs, tempDir, until } from '../../support/processes';

describe('a node that missed its own removal', () => {
  const nodes: LabNode[] = [];
  after(async () => {
    await Promise.all(nodes.map((node) => node.close()));
    removeTempDirs();
  });

  it('learns of it from a peer, while a member that has no leader stays a member', async () => {
    const folder = tempDir('ctx-removed');
    nodes.push(...(await freePorts(3)).map((port) => new LabNode(folder, port)));
    const [first, second, removed] = nodes;
    assert.ok(first && second && removed);
    const addresses = nodes.map(({ address }) => address);
    const [opened] = await Promise.all(nodes.map((node) => node.open(addresses)));
    const findAlert = (node: LabNode, name: string) => node.engine.alerts().find((alert) => alert.name === name);
    await until('the cluster has formed', () => nodes.every(({ engine }) => engine.alerts().length === 0));
    await removed.close();
    await until('the node is removed', () =>
      opened?.cluster.admin.run({ action: 'remove', peer: removed.address }).catch(() => undefined),
    );
    await second.close();
    await until('the first node has no leader', () => findAlert(first, 'no_leader'));

    await removed.open([]);
    const alert = await until('the node knows', () => findAlert(removed, 'membership'));
    assert.equal(alert.what, 'This node was removed from the cluster.');
    assert.match(findAlert(removed, 'no_leader')?.what ?? '', /no longer a member/);
    assert.equal(findAlert(first, 'membership'), undefined);
  });
});
