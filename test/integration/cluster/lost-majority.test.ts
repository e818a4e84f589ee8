/**
 * Tests how a cluster handles the loss of nodes: discarded entries are kept, and a surviving node can continue on its
 * own (FM-16, FM-32, FM-33).
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openSession } from '../../../core/client/transport/hub-session';
import { publishAnywhere, rejectedFile, rejectedIds, sameLogs, takenInVain } from '../../support/cluster-clients';
import {
  freePorts,
  logOf,
  startCluster,
  startNode,
  type ClusterNode,
  type TestCluster,
} from '../../support/cluster-processes';
import { expectHealth, expectHealthy } from '../../support/hub-health';
import { hubCommand, published } from '../../support/hub-log';
import { registerClient } from '../../support/hub-process';
import { removeTempDirs, until } from '../../support/processes';

describe('a cluster that loses nodes', () => {
  let cluster: TestCluster;
  let token = '';

  before(async () => {
    cluster = await startCluster(3);
    const [first] = cluster.nodes;
    assert.ok(first !== undefined);
    ({ token } = await registerClient(first.hub, 'alpha', 'ada@laptop'));
  });
  after(async () => {
    await Promise.all(cluster.nodes.map(({ hub }) => hub.stop()));
    removeTempDirs();
  });

  it('lists the entries that an isolated leader accepted and then discarded, and republishes them with their origin (FM-32, FM-33)', async () => {
    await publishAnywhere(cluster.nodes, token, published('kept-1'));
    const leader = await takenInVain(cluster.nodes, token, 'lost-1');
    await leader.restart();
    // The file may still be empty, because the hub creates it before writing to it.
    await until('it is noted as rejected', () => rejectedIds(leader).length > 0, 60_000);
    const listed = await hubCommand(leader.dataDir, 'rejected', '--json');
    const { entries } = JSON.parse(listed.stdout) as { entries: { id: string; origin: string; reason: string }[] };
    assert.deepEqual(
      entries.map(({ id, origin }) => [id, origin]),
      [['lost-1', 'alpha']],
    );
    assert.match(entries[0]?.reason ?? '', /majority/);
    assert.doesNotMatch(logOf(leader).toString(), /"id":"lost-1"/);
    const replayed = await hubCommand(leader.dataDir, 'rejected', '--replay');
    assert.match(replayed.stdout, /^Replayed 1 entry, 0 already present, 0 rejected\./);
    const again = await hubCommand(leader.dataDir, 'rejected', '--replay');
    assert.match(again.stdout, /^Replayed 0 entries, 1 already present,/);
    assert.match((await sameLogs(cluster.nodes)).toString(), /"id":"lost-1".*"origin":"alpha"/);
    for (const node of cluster.nodes) assert.equal(fs.existsSync(rejectedFile(node)), node === leader);
    await expectHealthy(...cluster.nodes.map(({ hub }) => hub));
  });

  it('recovers a single survivor after losing the majority, keeps every entry and the old state, stops the old nodes and accepts new ones', async () => {
    const [behind, ...others] = cluster.nodes;
    assert.ok(behind !== undefined);
    await behind.hub.kill9();
    await publishAnywhere(others, token, published('not-everywhere'));
    const before = await sameLogs(others);
    await Promise.all(others.map(({ hub }) => hub.kill9()));
    const [least, , kept] = (await Promise.all(cluster.nodes.map(reach))).toSorted(
      (a, b) => a.term - b.term || a.index - b.index,
    );
    assert.ok(least !== undefined && kept !== undefined);
    assert.equal(least.node, behind);
    assert.equal(kept.sequence, before.toString().split('\n').length - 1);
    assert.equal(least.sequence, kept.sequence - 1);
    await goesOnAlone(kept.node, before);
  });

  /** Checks that `ctx hub recover` prints the right report for a stopped node without changing anything. */
  async function reach(
    node: ClusterNode,
  ): Promise<{ node: ClusterNode; term: number; index: number; sequence: number }> {
    const files = (): readonly string[] =>
      fs
        .readdirSync(node.dataDir, { recursive: true, encoding: 'utf8' })
        .filter((name) => name !== 'hub.lock')
        .sort()
        .map((name) => {
          const { size, mtimeMs } = fs.statSync(path.join(node.dataDir, name));
          return `${name} ${size} ${mtimeMs}`;
        });
    const before = files();
    const asked = await hubCommand(node.dataDir, 'recover');
    assert.deepEqual([asked.code, asked.stdout], [64, '']);
    assert.match(asked.stderr, /highest term[\s\S]*highest index[\s\S]*are lost[\s\S]*--force/);
    assert.deepEqual(files(), before);
    const [, term, index, sequence] = /ends at term (\d+), index (\d+); .* sequence (\d+)\./.exec(asked.stderr) ?? [];
    return { node, term: Number(term), index: Number(index), sequence: Number(sequence) };
  }

  async function goesOnAlone(kept: ClusterNode, before: Buffer): Promise<void> {
    const done = await hubCommand(kept.dataDir, 'recover', '--force', '--json');
    assert.equal(done.code, 0, done.stderr);
    const { copy, node } = JSON.parse(done.stdout) as { copy: string; node: number };
    assert.ok(fs.existsSync(path.join(copy, 'raft', 'node.json')));
    await kept.restart();
    assert.ok(logOf(kept).equals(before));
    await publishAnywhere([kept], token, published('after'));
    await expectHealthy(kept.hub);
    await fencesOldNodes(kept);
    const fresh = await newcomer(kept);
    await sameLogs([kept, fresh]);
    await expectHealthy(kept.hub, fresh.hub);
    const rows = await hubCommand(kept.dataDir, 'peer', 'list', '--json');
    const { peers } = JSON.parse(rows.stdout) as { peers: { node: number }[] };
    assert.deepEqual(
      peers.map((peer) => peer.node),
      [node, 4],
    );
    await fresh.hub.stop();
  }

  /** The old nodes are a majority of their cluster, so they could elect a leader under the same hub ID. */
  async function fencesOldNodes(kept: ClusterNode): Promise<void> {
    const oldNodes = cluster.nodes.filter((node) => node !== kept);
    const restartAndExpectFenced = async (): Promise<void> => {
      await Promise.all(oldNodes.map((node) => node.restart()));
      for (const old of oldNodes) {
        await expectHealth(old.hub, { alerts: ['split_cluster'], ready: false });
        const invited = await hubCommand(old.dataDir, 'invite', 'mallory');
        assert.equal(invited.code, 69);
        assert.ok(invited.stderr.includes(`recover --force" on ${kept.address}`), invited.stderr);
        await assert.rejects(openSession({ address: old.address, token }), { code: 'no_leader' });
        assert.doesNotMatch(logOf(old).toString(), /"id":"after"/);
      }
    };
    const stopOldNodes = (): Promise<unknown> => Promise.all(oldNodes.map(({ hub }) => hub.kill9()));
    await restartAndExpectFenced();
    await expectHealth(kept.hub, { alerts: ['split_cluster'], ready: true });
    // They remember it, even if the recovered node isn't there to tell them again.
    await Promise.all([stopOldNodes(), kept.hub.stop()]);
    await restartAndExpectFenced();
    await stopOldNodes();
    await kept.restart();
  }

  async function newcomer(kept: ClusterNode): Promise<Pick<ClusterNode, 'dataDir' | 'hub'>> {
    const [port = 0] = await freePorts(1);
    const address = `127.0.0.1:${port}`;
    const dataDir = path.join(cluster.folder, 'fresh', 'data');
    fs.mkdirSync(path.dirname(dataDir));
    const peers = [address, kept.address];
    const serving = startNode({ dataDir, port, peers, secretFile: cluster.secretFile });
    await until('it is added', async () => (await hubCommand(kept.dataDir, 'peer', 'add', address)).code === 0, 30_000);
    return { dataDir, hub: await serving };
  }
});
