/**
 * User-visible cluster failure modes, on three real processes: FM-12, FM-13, FM-15, FM-19, FM-20, FM-30, FM-47, FM-52,
 * FM-61. Tests that need a network partition are in test/fault-injection/real-clusters.
 */

import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import type { HubError } from '../../../core/base/errors';
import { openSession } from '../../../core/client/transport/hub-session';
import type { Hello } from '../../../core/model/protocol/responses';
import { PEER_SILENCE_MS } from '../../../hub/cluster/peers/frame';
import { RemoteClock, useManualClock } from '../../support/clocks';
import { publishAnywhere, sameLogs, statusOf, whoLeads } from '../../support/cluster-clients';
import { logOf, startCluster, type ClusterNode, type TestCluster } from '../../support/cluster-processes';
import { changeConnection, connectionOf } from '../../support/connection';
import { expectDown, expectHealth, expectHealthy } from '../../support/hub-health';
import { hubCommand, logEntries, published } from '../../support/hub-log';
import { registerClient } from '../../support/hub-process';
import { preloading, removeTempDirs, start, until, type Finished } from '../../support/processes';
import { connect, DECISION_FIELDS, mirroredIds, newProject, succeeded, type CliProject } from '../../support/projects';

const MAX_AUTH_AGE_S = 8;
/** Matches errors caused by a closed connection, but not those caused by a slow response. */
const GIVEN_UP = /stopped responding|not responding|connection was lost/;
const HOUR_MS = 3_600_000;

interface Row {
  readonly address: string;
  readonly role?: string;
  readonly term?: number;
  readonly sequence?: number;
  readonly lag?: number;
  readonly reachable: boolean;
  readonly why?: string;
}

describe('cluster failure modes', () => {
  let cluster: TestCluster;
  let token = '';
  let count = 0;
  const stopClock = useManualClock();

  before(async () => {
    cluster = await startCluster(3, ['--max-auth-age', `${MAX_AUTH_AGE_S}s`], (folder) => ({
      ...preloading('faults/clock-jump.cjs'),
      CTX_TEST_CLOCK: path.join(folder, 'clock'),
    }));
    const leader = await whoLeads(cluster.nodes);
    ({ token } = await registerClient(leader.hub, 'alpha', 'ada@laptop'));
    await publishOne();
  });
  after(async () => {
    await Promise.all(cluster.nodes.map(({ hub }) => hub.kill9()));
    removeTempDirs();
  });

  const othersThan = (node: ClusterNode): readonly [ClusterNode, ClusterNode] => {
    const [first, second] = cluster.nodes.filter((candidate) => candidate !== node);
    assert.ok(first !== undefined && second !== undefined);
    return [first, second];
  };
  const publishOne = (at: readonly ClusterNode[] = cluster.nodes): Promise<number> =>
    publishAnywhere(at, token, published(`e-${++count}`));
  /** Keeps publishing for longer than the idle timeout of peer connections. */
  async function publishPastPeerTimeout(nodes: readonly ClusterNode[]): Promise<void> {
    const end = performance.now() + 2 * PEER_SILENCE_MS;
    await until('the timeout has passed', () => publishOne(nodes).then(() => performance.now() > end), 60_000);
  }
  const rows = async (node: ClusterNode): Promise<readonly Row[]> => {
    const { stdout } = await hubCommand(node.dataDir, 'status', '--json');
    return (JSON.parse(stdout) as { peers: readonly Row[] }).peers;
  };

  const expectAllHealthy = (): Promise<void> => expectHealthy(...cluster.nodes.map(({ hub }) => hub));
  async function expectOnlyLost(node: ClusterNode): Promise<void> {
    await expectDown(node);
    for (const { hub } of othersThan(node))
      await expectHealth(hub, { alerts: ['node_unreachable'], ready: true, metrics: { nodes: 3, nodes_reachable: 2 } });
  }

  /** Returns the Raft term that the node reports. */
  const termAt = async (node: ClusterNode): Promise<number | undefined> =>
    (await rows(node)).find(({ address }) => address === node.address)?.term;

  describe('FM-12, FM-19, FM-30: a project configured with one address', () => {
    let writer: CliProject;
    let reader: CliProject;
    let given: ClusterNode;
    let notes = 0;

    const publishNote = async (): Promise<Finished> =>
      writer.ctx(['connection', 'publish', 'learning', `Note ${++notes}`]);
    const fromWriter = (): readonly string[] =>
      logEntries(cluster.nodes[0]?.dataDir ?? '').flatMap(({ id, origin }) => (origin === 'writer' ? [id] : []));
    const readerHasAll = (): Promise<unknown> =>
      until(
        'the listener has every note, once, in order',
        () => {
          const sent = fromWriter();
          const received = mirroredIds(reader, 'hub/learnings.jsonl');
          // Compare only this writer's entries, because other tests also share learnings.
          return sent.length > 0 && received.filter((id) => sent.includes(id)).join() === sent.join();
        },
        60_000,
      );

    before(async () => {
      given = await whoLeads(cluster.nodes);
      writer = await newProject('writer');
      reader = await newProject('reader');
      await connect(writer, given.hub);
      await connect(reader, given.hub);
    });

    it('keeps publishing and listening during `ctx hub stop` of that node, without failures, gaps or duplicates', async () => {
      const leader = await whoLeads(cluster.nodes);
      const others = othersThan(leader);
      const { peers = [] } = await connectionOf(writer);
      assert.deepEqual(
        [...peers].sort(),
        othersThan(given)
          .map(({ address }) => address)
          .sort(),
      );
      const listener = reader.start(['connection', 'listen']);
      const session = await openSession({ address: leader.address, token });
      succeeded(await publishNote());
      let stopped: Finished | undefined;
      const stopping = hubCommand(leader.dataDir, 'stop').then((finished) => (stopped = finished));
      for (let after = 0; after < 2; after += stopped === undefined ? 0 : 1) succeeded(await publishNote());
      succeeded(await stopping);
      // The node's last message lists the other two nodes, leader first.
      const { error, addresses } = await session.closed;
      const next = await whoLeads(others);
      assert.equal(error.code, 'going_away');
      assert.deepEqual(addresses, [
        next.address,
        ...others.filter((candidate) => candidate !== next).map((peer) => peer.address),
      ]);
      assert.equal((await leader.hub.process.finished).code, 0);
      await expectOnlyLost(leader);
      await leader.restart();
      await sameLogs(cluster.nodes);
      await expectAllHealthy();
      assert.equal(fromWriter().length, notes);
      await readerHasAll();
      listener.process.kill('SIGTERM');
      assert.equal((await listener.finished).code, 0);
    });

    it('acknowledges or queues every publish once during a kill -9 of the leader, and fails over', async () => {
      const leader = await whoLeads(cluster.nodes);
      const listener = reader.start(['connection', 'listen']);
      const killed = leader.hub.kill9();
      const codes: (number | null)[] = [];
      while (codes.length < 3 || (!codes.includes(0) && codes.length < 12)) codes.push((await publishNote()).code);
      assert.equal((await killed).signal, 'SIGKILL');
      for (const code of codes) assert.ok(code === 0 || code === 75, `exit code ${String(code)}`);
      assert.ok(codes.includes(0), 'one is acknowledged while that node is gone');
      await expectOnlyLost(leader);
      await leader.restart();
      await expectAllHealthy();
      succeeded(await writer.ctx(['connection', 'publish']));
      await sameLogs(cluster.nodes);
      assert.equal(fromWriter().length, notes);
      assert.equal(new Set(fromWriter()).size, notes);
      await readerHasAll();
      listener.process.kill('SIGTERM');
      assert.equal((await listener.finished).code, 0);
    });
  });

  it('FM-12: a listener attached to a hung node does not slow down publishing', async () => {
    const [hung, other] = othersThan(await whoLeads(cluster.nodes));
    const project = await newProject('listens');
    await connect(project, hung.hub, ['--peers', other.address]);
    const listenerClock = new RemoteClock();
    const env = { ...project.env, ...listenerClock.env };
    const listener = start(['connection', 'listen'], { cwd: project.dir, env });
    await listener.says(new RegExp(`Connected to ${hung.address}`));
    // Both clocks stand still, so a command that waited for the listener to give up would never finish.
    await listenerClock.advance(0);
    const clock = stopClock();
    hung.hub.process.process.kill('SIGSTOP');
    try {
      for (const text of ['Beside', 'Again']) succeeded(await project.ctx(['connection', 'publish', 'learning', text]));
    } finally {
      hung.hub.process.process.kill('SIGCONT');
    }
    clock.resume();
    await listenerClock.resume();
    listener.process.kill('SIGTERM');
    assert.equal((await listener.finished).code, 0);
  });

  it('FM-15: a frozen follower catches up automatically, byte for byte', async () => {
    const leader = await whoLeads(cluster.nodes);
    const [still, other] = othersThan(leader);
    const before = await sameLogs(cluster.nodes);
    still.hub.process.process.kill('SIGSTOP');
    try {
      // Keep the node frozen long enough for all of its connections to close, including outgoing ones.
      await publishPastPeerTimeout([leader, other]);
      assert.ok(logOf(still).equals(before), 'it stood still');
      await until(
        'its connections were given up',
        async () =>
          (await rows(leader)).some(({ address, why = '' }) => address === still.address && GIVEN_UP.test(why)),
        30_000,
      );
      await expectHealth(leader.hub, { alerts: ['node_unreachable'], ready: true, metrics: { nodes_reachable: 2 } });
    } finally {
      still.hub.process.process.kill('SIGCONT');
    }
    assert.ok((await sameLogs(cluster.nodes)).length > before.length);
    await expectAllHealthy();
  });

  it('FM-14: if a majority hangs, every command reports “no leader” in time, whichever address it tries first', async () => {
    const leader = await whoLeads(cluster.nodes);
    const silent = othersThan(leader);
    const project = await newProject('hung');
    await connect(project, leader.hub);
    const [first, second] = silent.map(({ address }) => address);
    await changeConnection(project, { hub_addr: first ?? '', peers: [second ?? '', leader.address] });
    for (const { hub } of silent) hub.process.process.kill('SIGSTOP');
    try {
      const shared = await project.ctx(['add', 'decision', 'Kept', ...DECISION_FIELDS, '--share']);
      const published = await project.ctx(['connection', 'publish']);
      assert.deepEqual([shared.code, published.code], [75, 69]);
      for (const { stderr } of [shared, published]) assert.match(stderr, /\(no_leader\): .* no leader/);
      await expectHealth(leader.hub, {
        alerts: ['no_leader', 'node_unreachable'],
        ready: false,
        metrics: { nodes_reachable: 1 },
      });
    } finally {
      for (const { hub } of silent) hub.process.process.kill('SIGCONT');
    }
    assert.match(project.read('DECISIONS.md'), /Kept/);
    await whoLeads(cluster.nodes);
    succeeded(await project.ctx(['connection', 'publish']));
  });

  it('FM-30: `ctx hub stop` transfers leadership while the leader can still vote, which is required if the third node is frozen', async () => {
    const leader = await whoLeads(cluster.nodes);
    const [next, frozen] = othersThan(leader);
    const before = await termAt(next);
    assert.ok(before !== undefined);
    frozen.hub.process.process.kill('SIGSTOP');
    try {
      await publishOne([leader]);
      succeeded(await hubCommand(leader.dataDir, 'stop'));
      assert.equal((await leader.hub.process.finished).code, 0);
      // A new term requires votes from a majority, so the election must have happened before the leader stopped.
      assert.ok(((await termAt(next)) ?? 0) > before, 'it was elected');
    } finally {
      frozen.hub.process.process.kill('SIGCONT');
    }
    await leader.restart();
    await publishOne();
    await sameLogs(cluster.nodes);
  });

  it('FM-52: moving the leader’s clock an hour forward and back does not affect the leader, the term or writes', async () => {
    for (const jump of [HOUR_MS, -HOUR_MS]) {
      // Retry, because on a busy machine the leader may change for unrelated reasons. If the cluster depended on the
      // clock, the leader would change on every attempt.
      await until('a jump changes nothing', () => changesNothing(jump), 90_000);
    }
    await sameLogs(cluster.nodes);
  });

  async function changesNothing(jump: number): Promise<boolean> {
    const leader = await whoLeads(cluster.nodes);
    const term = await termAt(leader);
    const clock = path.join(path.dirname(leader.dataDir), 'clock');
    fs.writeFileSync(clock, String(jump));
    try {
      await until(
        'its clock has jumped',
        async () => {
          const { time } = await helloOf(leader);
          return Math.abs(Date.parse(time) - Date.now() - jump) < HOUR_MS / 10;
        },
        30_000,
      );
      await publishPastPeerTimeout([leader]);
      await expectHealthy(leader.hub);
      return (await statusOf(leader)).role === 'leader' && (await termAt(leader)) === term;
    } finally {
      fs.writeFileSync(clock, '0');
    }
  }

  async function helloOf(node: ClusterNode): Promise<Hello> {
    const session = await openSession({ address: node.address, token: node.hub.adminToken });
    session.terminate();
    return session.hello;
  }

  it('FM-20: a leader with a full disk transfers leadership, and resumes as a follower once there is space', async function () {
    if (process.platform !== 'linux' || spawnSync('prlimit', ['--version']).error !== undefined) {
      console.log('      NOT RUN: needs Linux and prlimit');
      this.skip();
    }
    const leader = await whoLeads(cluster.nodes);
    const others = othersThan(leader);
    const limit = (bytes: string): unknown =>
      execFileSync('prlimit', ['--pid', String(leader.hub.process.process.pid), `--fsize=${bytes}:`]);
    limit('1');
    try {
      await publishOne(others);
      assert.notEqual(await whoLeads(others), leader);
      await until(
        'it says what is wrong',
        async () => (await statusOf(leader)).problems.some((problem) => /full|space/i.test(problem)),
        30_000,
      );
      assert.ok((await rows(others[0])).some(({ address, why }) => address === leader.address && why !== undefined));
      await expectHealth(leader.hub, { alerts: ['disk_full'], ready: false });
      await expectHealth(others[0].hub, { alerts: ['node_lagging'], ready: true });
    } finally {
      limit('unlimited');
    }
    await sameLogs(cluster.nodes);
    await expectAllHealthy();
  });

  it('FM-47: a node refuses to start with an edited clients.json and suggests a command, and revoked clients stay revoked', async () => {
    const leader = await whoLeads(cluster.nodes);
    const [node] = othersThan(leader);
    const revoked = await registerClient(leader.hub, 'revoked');
    succeeded(await hubCommand(leader.dataDir, 'client', 'revoke', revoked.clientId));
    await sameLogs(cluster.nodes);
    const file = path.join(node.dataDir, 'clients.json');
    await until('it is revoked there', () => fs.readFileSync(file, 'utf8').includes('revoked_at'));
    assert.equal((await node.hub.stop()).code, 0);
    const before = fs.readFileSync(file, 'utf8');
    const edited = JSON.parse(before) as { clients: { revoked_at?: string }[] };
    for (const client of edited.clients) delete client.revoked_at;
    fs.writeFileSync(file, JSON.stringify(edited));
    const flags = ['--daemon', '--port', String(node.hub.port), '--cluster-secret-file', cluster.secretFile];
    const refused = await hubCommand(node.dataDir, 'start', ...flags);
    if (refused.code === 0) await hubCommand(node.dataDir, 'stop');
    assert.equal(refused.code, 78, refused.stderr);
    assert.match(refused.stderr, /revoked tester@here .* no longer revoked[\s\S]*ctx hub client revoke/);
    await expectOnlyLost(node);
    fs.writeFileSync(file, before);
    await node.restart();
    await expectAllHealthy();
    await assert.rejects(openSession({ address: node.address, token: revoked.token }), { code: 'unauthenticated' });
  });

  it('FM-13, FM-61: a node without a majority serves reads with a warning, and rejects all clients after --max-auth-age', async () => {
    const kept = await whoLeads(cluster.nodes);
    const lost = othersThan(kept);
    const session = await openSession({ address: kept.address, token });
    const watching = start(['hub', 'status', '--watch', '--data-dir', kept.dataDir], { cwd: cluster.folder });
    await watching.says(/leader(.*\n)*.*follower(.*\n)*.*follower/, 30_000);
    await Promise.all(lost.map(({ hub }) => hub.kill9()));
    let ended: HubError | undefined;
    void session.closed.then(({ error }) => (ended = error));
    await assert.rejects(session.publish([published('nobody')]), { code: 'no_leader' });
    const page = await session.syncPage({}).catch((error: unknown) => error);
    assert.ok('entries' in (page as object), 'reads go on at first');
    const table = await rows(kept);
    assert.deepEqual(
      table.map(({ address, reachable }) => [address, reachable]).sort(),
      cluster.nodes.map((node) => [node.address, node === kept]).sort(),
    );
    for (const row of table) {
      if (row.reachable) assert.ok(row.role === 'follower' && row.term !== undefined && row.sequence !== undefined);
      else assert.match(row.why ?? '', /ECONNREFUSED|silent|connect/);
    }
    const why = await until('the session is ended', () => ended, 30_000);
    assert.equal(why.code, 'no_leader');
    assert.match(why.message, /no leader for more than 8s \(--max-auth-age\)/);
    await assert.rejects(openSession({ address: kept.address, token }), { code: 'no_leader' });
    await watching.says(/Problem: +There is no leader(.*\n)*.*unreachable: /, 30_000);
    watching.process.kill('SIGINT');
    await watching.finished;
    const { problems } = await statusOf(kept);
    assert.ok(problems.some((problem) => problem.startsWith('There is no leader')));
    assert.ok(problems.some((problem) => problem.includes('--max-auth-age')));
    await expectHealth(kept.hub, {
      alerts: ['no_leader', 'node_unreachable'],
      ready: false,
      metrics: { nodes: 3, nodes_reachable: 1 },
    });
    await kept.hub.kill9();
    await kept.restart();
    await assert.rejects(openSession({ address: kept.address, token }), { message: /--max-auth-age/ });
    await Promise.all(lost.map((node) => node.restart()));
    await expectAllHealthy();
    await publishOne([kept]);
    await sameLogs(cluster.nodes);
  });
});
