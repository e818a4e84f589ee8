/**
 * Tests a cluster of three real processes: every node serves clients, a killed leader is replaced, and no acknowledged
 * entry is lost (FM-02, FM-19, FM-31, FM-36).
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openSession, type HubSession } from '../../../core/client/transport/hub-session';
import type { PublishedEntry } from '../../../core/model/entry/entry';
import { publishAnywhere, sameLogs, statusOf, whoLeads } from '../../support/cluster-clients';
import { logOf, startCluster, startNode, type ClusterNode, type TestCluster } from '../../support/cluster-processes';
import { expectHealthy } from '../../support/hub-health';
import { hubCommand, logEntries, published } from '../../support/hub-log';
import { registerClient } from '../../support/hub-process';
import { removeTempDirs, until } from '../../support/processes';
import { story } from '../../support/story';

const textIn = (folder: string): string =>
  fs
    .readdirSync(folder)
    .map((name) => fs.readFileSync(path.join(folder, name), 'latin1'))
    .join('');

story('a cluster of three', () => {
  let cluster: TestCluster;
  let token: string;
  const sessions: HubSession[] = [];
  const session = async (node: ClusterNode): Promise<HubSession> => {
    const opened = await openSession({ address: node.address, token });
    sessions.push(opened);
    return opened;
  };
  const node = (at: number): ClusterNode => {
    const found = cluster.nodes[at];
    if (found === undefined) throw new Error(`there is no node ${at}`);
    return found;
  };

  before(async () => {
    cluster = await startCluster(3);
    ({ token } = await registerClient(node(0).hub, 'alpha', 'ada@laptop'));
    for (const member of cluster.nodes) {
      await until('the token is known there', () => session(member).catch(() => undefined));
    }
  });
  after(async () => {
    for (const connection of sessions) connection.terminate();
    await Promise.all(cluster.nodes.map(({ hub }) => hub.stop()));
    removeTempDirs();
  });

  it('accepts entries on any node, and streams them from every node', async () => {
    const heard = cluster.nodes.map((): string[] => []);
    for (const [at, member] of cluster.nodes.entries()) {
      await (
        await session(member)
      ).listen(undefined, undefined, ({ entries }) => {
        heard[at]?.push(...entries.map(({ id }) => id));
      });
    }
    for (const [at, member] of cluster.nodes.entries()) {
      const [result] = await (await session(member)).publish([published(`any-${at}`)]);
      assert.deepEqual(result, { id: `any-${at}`, sequence: at + 1, duplicate: false });
    }
    for (const ids of heard) await until('every entry arrives', () => ids.length === 3);
    for (const ids of heard) assert.deepEqual(ids, ['any-0', 'any-1', 'any-2']);
  });

  it('stores one of several concurrent entries with the same ID, rejects the rest, and keeps the logs identical', async () => {
    const open = await Promise.all(cluster.nodes.map(session));
    for (let round = 0; round < 20; round++) {
      // Rotate which node goes first.
      const order = open.map((_, at) => (at + round) % open.length);
      const contested = (at: number): PublishedEntry => ({ ...published(`both-${round}`), content: `Of node ${at}` });
      const results = await Promise.all(
        order.map(async (at) => ({ at, result: (await open[at]?.publish([contested(at)]))?.[0] })),
      );
      const stored = results.filter(({ result }) => result !== undefined && 'sequence' in result);
      const refused = results.flatMap(({ result }) =>
        result !== undefined && 'error' in result ? [result.error.code] : [],
      );
      assert.equal(stored.length, 1, JSON.stringify(results));
      assert.deepEqual(refused, ['id_conflict', 'id_conflict']);
      const [winner] = stored;
      assert.ok(winner !== undefined);
      await sameLogs(cluster.nodes);
      assert.equal(logEntries(node(0).dataDir).at(-1)?.content, `Of node ${winner.at}`);
    }
  });

  it('rejects an invalid entry on the receiving node, before it reaches any Raft log', async () => {
    const open = await Promise.all(cluster.nodes.map(session));
    for (const [at, connection] of open.entries()) {
      const bad = { ...published(`wrong-${at}`), content: `Refused at node ${at}\n` };
      const results = await connection.publish([bad, published(`good-${at}`)]);
      assert.deepEqual(
        results.map((result) => ('error' in result ? result.error.code : result.id)),
        ['invalid', `good-${at}`],
      );
    }
    for (const { dataDir } of cluster.nodes) {
      const raftLog = (): string => textIn(path.join(dataDir, 'raft', 'log'));
      await until('what is good is there', () => raftLog().includes('good-2'));
      assert.ok(!raftLog().includes('wrong-'), `a refused entry is in the Raft log of ${dataDir}`);
    }
  });

  it('reports the leader and peer addresses in hello and status', async () => {
    const { hello } = await session(node(1));
    assert.deepEqual([...hello.cluster].sort(), cluster.nodes.map(({ address }) => address).sort());
    const roles = await Promise.all(cluster.nodes.map(async (member) => (await statusOf(member)).role));
    assert.equal(roles.filter((role) => role === 'leader').length, 1);
  });

  it('survives kill -9 of the leader under load, with each acknowledged entry stored once on every node (FM-31)', async () => {
    const acknowledged = new Map<string, number>();
    let stop = false;
    const publishers = [0, 1, 2, 3].map(async (publisher) => {
      for (let n = 0; !stop; n++) {
        const id = `load-${publisher}-${n}`;
        acknowledged.set(id, await publishAnywhere(cluster.nodes, token, published(id), publisher));
      }
    });
    await until('some are acknowledged', () => acknowledged.size > 40, 30_000);
    const leader = await whoLeads(cluster.nodes);
    const killed = await leader.hub.kill9();
    assert.equal(killed.signal, 'SIGKILL');
    const before = acknowledged.size;
    await until('writes go on', () => acknowledged.size > before + 40, 30_000);
    await leader.restart();
    stop = true;
    await Promise.all(publishers);
    await sameLogs(cluster.nodes);
    const entries = logEntries(leader.dataDir);
    const sequences = new Map(entries.map(({ id, sequence }) => [id, sequence]));
    assert.equal(sequences.size, entries.length, 'an id is there twice');
    for (const [id, sequence] of acknowledged) assert.equal(sequences.get(id), sequence, `${id} was acknowledged`);
    assert.deepEqual(
      entries.map(({ sequence }) => sequence),
      entries.map((_, at) => at + 1),
    );
    assert.ok(logOf(leader).length > 0);
  });

  it('applies a registration or revocation on one node to all nodes, including open sessions (FM-36)', async () => {
    const other = await registerClient(node(1).hub, 'gamma');
    for (const { address } of cluster.nodes) {
      await until('the token works everywhere', async () => {
        const opened = await openSession({ address, token: other.token }).catch(() => undefined);
        opened?.terminate();
        return opened !== undefined;
      });
    }
    const open = await openSession({ address: node(2).address, token: other.token });
    const admin = await openSession({ address: node(0).address, token: node(0).hub.adminToken });
    await admin.request({ kind: 'client_revoke', client_id: other.clientId }, 'revoked');
    admin.terminate();
    let isClosed = false;
    void open.closed.then(() => (isClosed = true));
    await until('the open session ends', () => isClosed, 30_000);
    await expectHealthy(...cluster.nodes.map(({ hub }) => hub));
    for (const { address } of cluster.nodes) {
      await until('the token works nowhere', async () => {
        const opened = await openSession({ address, token: other.token }).catch(() => undefined);
        opened?.terminate();
        return opened === undefined;
      });
    }
  });

  it('reports when an address belongs to a different node than expected', async () => {
    const one = node(0);
    const two = node(1);
    const three = node(2);
    const swapped = [
      [one, two],
      [two, one],
    ] as const;
    for (const member of [one, two]) await member.hub.stop();
    for (const [member, other] of swapped) {
      const port = Number(other.address.slice(other.address.lastIndexOf(':') + 1));
      member.hub = await startNode({ ...member, port, secretFile: cluster.secretFile });
    }
    for (const [member, other] of swapped) {
      const told = new RegExp(
        `${member.address} .*unreachable: node \\d is running at that address.*swapped data directories`,
      );
      await until(
        `${other.address} is told apart`,
        async () => told.test((await hubCommand(three.dataDir, 'status')).stdout),
        30_000,
      );
    }
    for (const member of [one, two]) await member.hub.stop();
    for (const member of [one, two]) await member.restart();
    await whoLeads(cluster.nodes);
  });
});
