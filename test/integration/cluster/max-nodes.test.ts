/** A cluster accepts at most seven nodes, even with concurrent requests, and gives each node a unique ID. */

import assert from 'node:assert/strict';
import { onHubError } from '../../../core/base/errors';
import { freePorts } from '../../support/cluster-processes';
import { LabNode, type OpenedRaftEngine } from '../../support/lab-node';
import { ManualClock } from '../../support/manual-clock.cjs';
import { removeTempDirs, tempDir, until } from '../../support/processes';
import { story } from '../../support/story';

const FOUNDERS = 5;
const MOST = 7;

story('the maximum cluster size', () => {
  const callOff = new AbortController();
  const nodes: LabNode[] = [];
  const founders: OpenedRaftEngine[] = [];
  let waiting: Promise<PromiseSettledResult<OpenedRaftEngine>[]> = Promise.resolve([]);
  let clock: ManualClock;

  before(async () => {
    // Eight nodes share this process. On a busy machine their connections would time out, and the TLS handshakes to
    // replace them would leave no time for anything else.
    clock = new ManualClock();
    clock.stop();
    const folder = tempDir('ctx-most');
    nodes.push(...(await freePorts(FOUNDERS + 3)).map((port) => new LabNode(folder, port)));
    const addresses = nodes.slice(0, FOUNDERS).map(({ address }) => address);
    founders.push(...(await Promise.all(nodes.slice(0, FOUNDERS).map((node) => node.open(addresses)))));
    // The nodes wait to be added.
    const opening = nodes
      .slice(FOUNDERS)
      .map((node) => node.open([...addresses, node.address], { signal: callOff.signal }));
    waiting = Promise.allSettled(opening);
  });
  after(async () => {
    clock.uninstall();
    callOff.abort();
    await waiting;
    await Promise.all(nodes.map((node) => node.close()));
    removeTempDirs();
  });

  /**
   * Repeats the request until the cluster has decided on it. A node doesn't respond while it starts or joins, and on a
   * busy machine the cluster can lose its leader.
   */
  const add = (at: number, address: string): Promise<string> => {
    const asked = founders[at];
    assert.ok(asked !== undefined);
    const retry = onHubError(() => undefined, 'unreachable', 'no_leader', 'timeout');
    return until(`the cluster decides on ${address}`, () =>
      asked.cluster.admin.run({ action: 'add', address }).catch(retry),
    );
  };
  const members = async (): Promise<readonly { node: number; address: string }[]> =>
    (await founders[0]?.cluster.members()) ?? [];

  it('accepts two nodes and rejects one when three operators add nodes concurrently', async () => {
    const newcomers = nodes.slice(FOUNDERS);
    const answers = await Promise.allSettled(newcomers.map(({ address }, at) => add(at, address)));
    const refused = answers.flatMap((answer) => (answer.status === 'rejected' ? [answer.reason as Error] : []));
    assert.equal(refused.length, 1);
    assert.match(refused[0]?.message ?? '', /maximum of 7 nodes.*ctx hub peer remove/);
    const now = await until('they are members', async () => {
      const all = await members();
      return all.length === MOST ? all : undefined;
    });
    assert.deepEqual(
      now.map(({ node }) => node),
      [1, 2, 3, 4, 5, 6, 7],
    );
    assert.equal(new Set(now.map(({ address }) => address)).size, MOST);
  });

  it('rejects an eighth node whether or not it responds, but not an existing member', async () => {
    const known = await members();
    const eighth = nodes.find(({ address }) => !known.some((peer) => peer.address === address));
    for (const address of [eighth?.address ?? '', '127.0.0.1:1']) {
      await assert.rejects(add(1, address), { code: 'invalid', message: /maximum of 7 nodes/ });
    }
    assert.match(await add(1, known[6]?.address ?? ''), /is already node 7/);
    assert.equal((await members()).length, MOST);
  });
});
