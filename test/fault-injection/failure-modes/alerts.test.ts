/**
 * FM-67: a hub reports each alert through four channels: `ctx hub status --exit-code`, /healthz, a metric and its log.
 * The hub also notifies the next client that connects. These tests trigger each problem on a real hub, and check that
 * each channel suggests a fix.
 */

import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { openSession } from '../../../core/client/transport/hub-session';
import { ALERTS, type AlertName } from '../../../hub/monitoring/alerts';
import { connectAgent } from '../../support/agent-client';
import { makeAuthority, makePair } from '../../support/certificates';
import { addChat, fresh, skipWait } from '../../support/chat-hub';
import { ChatStandIn } from '../../support/chat-stand-in';
import { RemoteClock } from '../../support/clocks';
import { whoLeads } from '../../support/cluster-clients';
import { type ClusterNode, startCluster } from '../../support/cluster-processes';
import { hubCommand, logFile, published, publishEach } from '../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { MirrorNodes } from '../../support/mirror-nodes';
import { joined, operate } from '../../support/people';
import { NETWORK_ADDRESS } from '../../support/ports';
import { isPostgresHere, PostgresServer } from '../../support/postgres-server';
import { removeTempDirs, tempDir, until } from '../../support/processes';
import { connect, newProject, type CliProject } from '../../support/projects';
import { revertMajority } from '../../support/reverted-majority';
import { newUpstream } from '../../support/upstream';

interface Made {
  readonly hub: HubProcess;
  /** The data directory's current path. */
  readonly dataDir?: string;
  readonly staysReady?: true;
  /** Fixes the problem. Absent if the only fix is a restart. */
  readonly mend?: () => unknown;
}

/** Triggers the problem. Calls `meet` first to connect the project that should receive the alert. */
type Fault = (meet: (hub: HubProcess) => Promise<void>) => Promise<Made>;

const MIB = 1024 * 1024;
const cleanups: (() => unknown)[] = [];
const isRoot = process.platform === 'linux' && process.getuid?.() === 0;
const needsRoot = isRoot ? undefined : 'needs Linux and root, to mount a small disk';

function smallDisk(mib: number): string {
  const folder = tempDir('ctx-small-disk');
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${mib}m,mode=0777`, 'tmpfs', folder]);
  cleanups.push(() => spawnSync('umount', ['-l', folder]));
  return folder;
}

/**
 * Fills the disk.
 * @returns a function that frees the space
 */
function fillUp(folder: string): () => void {
  const ballast = path.join(folder, 'ballast');
  const file = fs.openSync(ballast, 'w');
  for (let bytes = MIB; bytes >= 512; bytes /= 2) {
    try {
      for (;;) if (fs.writeSync(file, Buffer.alloc(bytes)) < bytes) break;
    } catch {
      // The disk may still have room for smaller writes.
    }
  }
  fs.closeSync(file);
  return () => fs.rmSync(ballast);
}

async function publishSome(hub: HubProcess): Promise<void> {
  const { token } = await registerClient(hub, 'writer');
  const session = await openSession({ address: hub.address, token });
  await session.publish([published('e-1'), published('e-2')]);
  await session.close();
}

/** Generates text that neither a file system nor a database can compress. */
const words = (count: number): string =>
  Array.from(
    randomBytes(3 * count)
      .toString('hex')
      .matchAll(/.{6}/g),
    ([word]) => word,
  ).join(' ');

async function refusedWrite({ address }: HubProcess, token: string): Promise<void> {
  const session = await openSession({ address, token });
  const [result] = await session
    .publish([published('big', `Big\n\n${words(10_000)}`)])
    .catch((error: unknown) => [{ error }]);
  assert.equal((result as { error?: { code?: string } }).error?.code, 'disk_full', JSON.stringify(result));
  session.terminate();
}

/** @param disk a separate location for the database's entries, if any */
async function withDatabase(disk?: string): Promise<{ server: PostgresServer; hub: HubProcess }> {
  const server = await PostgresServer.start();
  cleanups.push(() => server.stop());
  if (disk !== undefined) {
    const { uid, gid } = fs.statSync(server.folder);
    fs.chownSync(disk, uid, gid);
    await server.ask(`create tablespace small location '${disk}'`);
    await server.ask('alter role ctx set default_tablespace = small');
  }
  const env = { CTX_HUB_ENGINE: 'postgres', CTX_HUB_ENGINE_URL: server.url('alarms') };
  return { server, hub: await startHub({ env }) };
}
const noPostgres = isPostgresHere ? undefined : 'needs PostgreSQL: install the package postgresql';

async function startLeaderAndFollower(nodeCount = 3): Promise<Record<'leader' | 'follower', ClusterNode>> {
  const { nodes } = await startCluster(nodeCount);
  cleanups.push(() => Promise.all(nodes.map(({ hub }) => hub.kill9())));
  const leader = await whoLeads(nodes);
  return { leader, follower: nodes.find((node) => node !== leader) ?? assert.fail('no follower') };
}

/** The alerts that mean that a hub can't accept entries. */
const UNREADY_ALERTS: readonly AlertName[] = ['disk_full', 'write_failed', 'database', 'no_leader'];

const FAULTS: Readonly<Record<AlertName, { readonly impossible?: string | undefined; readonly make: Fault }[]>> = {
  disk_full: [
    {
      impossible: needsRoot,
      make: async (meet) => {
        const disk = smallDisk(2);
        const hub = await startHub({ dataDir: path.join(disk, 'data') });
        await meet(hub);
        const { token } = await registerClient(hub, 'writer');
        const mend = fillUp(disk);
        await refusedWrite(hub, token);
        // A single hub is the only one that can serve reads and revoke clients, so it must keep getting requests.
        return { hub, mend, staysReady: true };
      },
    },
    {
      impossible: needsRoot ?? noPostgres,
      make: async (meet) => {
        const disk = smallDisk(4);
        const { hub } = await withDatabase(disk);
        await meet(hub);
        const { token } = await registerClient(hub, 'writer');
        const mend = fillUp(disk);
        await refusedWrite(hub, token);
        return { hub, mend };
      },
    },
  ],
  disk_low: [
    {
      impossible: needsRoot,
      make: async (meet) => {
        const hub = await startHub({ dataDir: path.join(smallDisk(8), 'data') });
        await meet(hub);
        return { hub };
      },
    },
  ],
  disk_silent: [
    {
      make: async (meet) => {
        const hub = await startHub();
        await meet(hub);
        const dataDir = `${hub.dataDir}-moved`;
        fs.renameSync(hub.dataDir, dataDir);
        return { hub, dataDir };
      },
    },
  ],
  loopback_only: [
    {
      impossible: NETWORK_ADDRESS === undefined ? 'needs a network address' : undefined,
      make: async (meet) => {
        const openHub = await startHub({ args: ['--host', '0.0.0.0'] });
        await joined({ ...openHub, address: `${NETWORK_ADDRESS}:${openHub.port}` }, 'ada');
        await openHub.stop();
        const hub = await startHub({ dataDir: openHub.dataDir });
        await meet(hub);
        return { hub, mend: () => operate(hub, 'remove', 'ada') };
      },
    },
  ],
  node_deleted: [
    {
      impossible: process.platform === 'win32' ? "Windows doesn't delete a running program" : undefined,
      make: async (meet) => {
        const node = path.join(tempDir('ctx-server'), 'node');
        fs.copyFileSync(process.execPath, node);
        const hub = await startHub({ wrap: ['sh', '-c', 'shift; exec "$0" "$@"', node] });
        await meet(hub);
        fs.renameSync(node, `${node}.old`);
        const { code, stderr } = await hubCommand(hub.dataDir, 'mirror', newUpstream('shop').dir, '--dry-run');
        assert.equal(code, 0, stderr);
        return { hub, mend: () => fs.renameSync(`${node}.old`, node) };
      },
    },
  ],
  search_index: [
    {
      make: async (meet) => {
        const hub = await startHub();
        await meet(hub);
        const { token } = await registerClient(hub, 'reader');
        const agent = await connectAgent(hub.address, token);
        const index = path.join(hub.dataDir, 'entries.db');
        fs.mkdirSync(index);
        assert.match(await agent.refusal('search_team_knowledge', { query: 'dates' }), /entries\.db/);
        const mend = async (): Promise<void> => {
          fs.rmdirSync(index);
          await agent.call('search_team_knowledge', { query: 'dates' });
        };
        return { hub, mend };
      },
    },
  ],
  semantic_search: [
    {
      make: async (meet) => {
        const hub = await startHub({ args: ['--semantic-search', '--semantic-model', tempDir('ctx-no-model')] });
        await meet(hub);
        return { hub };
      },
    },
  ],
  mirror: [
    {
      make: async (meet) => {
        const hub = await startHub();
        const { dir } = newUpstream('shop');
        await meet(hub);
        await hubCommand(hub.dataDir, 'mirror', dir, '--yes');
        const move = (from: string, to: string): Promise<unknown> => {
          fs.renameSync(from, to);
          return hubCommand(hub.dataDir, 'mirror', '--now');
        };
        await move(dir, `${dir}.away`);
        return { hub, mend: () => move(`${dir}.away`, dir) };
      },
    },
  ],
  chat: [
    {
      make: async (meet) => {
        const clock = new RemoteClock();
        const hub = await startHub({ env: clock.env });
        const chat = await ChatStandIn.start();
        cleanups.push(() => chat.close());
        await meet(hub);
        await addChat(hub, chat, 'team');
        chat.failure = { status: 404 };
        await publishEach(hub, (await registerClient(hub, 'shop')).token, [fresh('news')]);
        await skipWait(clock);
        return { hub, mend: () => operate(hub, 'chat', 'remove', 'team') };
      },
    },
  ],
  write_failed: [
    {
      make: async (meet) => {
        const hub = await startHub();
        await meet(hub);
        fs.renameSync(logFile(hub.dataDir), `${logFile(hub.dataDir)}.away`);
        return { hub };
      },
    },
  ],
  log_damaged: [
    {
      make: async (meet) => {
        const hub = await startHub();
        await meet(hub);
        await publishSome(hub);
        const file = fs.openSync(logFile(hub.dataDir), 'r+');
        fs.writeSync(file, 'X', 20);
        fs.closeSync(file);
        const { token } = await registerClient(hub, 'reader');
        const session = await openSession({ address: hub.address, token });
        await session.syncPage({}).catch(() => undefined);
        session.terminate();
        return { hub };
      },
    },
  ],
  hub_log: [
    {
      impossible: needsRoot,
      make: async (meet) => {
        const disk = smallDisk(2);
        const hub = await startHub({ dataDir: path.join(disk, 'data') });
        await meet(hub);
        const mend = fillUp(disk);
        // The audit log's last disk block still has room for a few lines.
        for (let at = 0; !(await textAt(hub, '/healthz')).includes('hub_log'); at++) {
          assert.ok(at < 100);
          await registerClient(hub, `p-${at}`);
        }
        return { hub, mend };
      },
    },
  ],
  certificate: [
    {
      make: async (meet) => {
        const folder = tempDir('ctx-expired');
        const authority = await makeAuthority(folder, 'ours');
        const files = await makePair(folder, 'expired', { authority, fromDays: -10, toDays: -1 });
        const hub = await startHub({ args: ['--tls-cert', files.certFile, '--tls-key', files.keyFile] });
        await meet(hub);
        return { hub };
      },
    },
  ],
  sessions: [
    {
      make: async (meet) => {
        const hub = await startHub({ args: ['--max-sessions', '2'] });
        await meet(hub);
        const { token } = await registerClient(hub, 'writer');
        const open = [1, 2].map(() => openSession({ address: hub.address, token }));
        const sessions = await Promise.all(open);
        return { hub, mend: () => Promise.all(sessions.map((session) => session.close())) };
      },
    },
  ],
  database: [
    {
      impossible: noPostgres,
      make: async (meet) => {
        const { server, hub } = await withDatabase();
        await meet(hub);
        await server.stop();
        return { hub, mend: () => server.restart() };
      },
    },
  ],
  database_older: [
    {
      impossible: noPostgres,
      make: async (meet) => {
        const nodes = await MirrorNodes.start('PostgreSQL');
        cleanups.push(() => nodes.close());
        const [node] = nodes.all;
        await meet(node.hub);
        const restoreDatabase = await nodes.copyDatabase();
        await operate(node.hub, 'invite', 'ada');
        await Promise.all(nodes.all.map((running) => running.stop()));
        await restoreDatabase();
        await node.restart();
        return { hub: node.hub, mend: () => node.run('status', '--dismiss') };
      },
    },
  ],
  access_unconfirmed: [
    {
      make: async (meet) => {
        const original = await startHub();
        await meet(original);
        const dataDir = path.join(tempDir('ctx-copy'), 'data');
        await operate(original, 'backup', dataDir);
        await original.stop();
        const hub = await startHub({ dataDir, args: ['--port', String(original.port)] });
        return { hub, mend: () => operate(hub, 'confirm-access') };
      },
    },
  ],
  versions: [
    {
      impossible: noPostgres,
      make: async (meet) => {
        const { server, hub } = await withDatabase();
        await meet(hub);
        const later = `now() + interval '1 hour'`;
        await server.ask(`insert into alarms.nodes values ('old', '0.0.1', 1000, '10.0.0.9:9900', ${later})`);
        return { hub, mend: () => server.ask(`delete from alarms.nodes where id = 'old'`) };
      },
    },
  ],
  no_leader: [
    {
      make: async (meet) => {
        const { nodes } = await startCluster(3);
        const [first, ...others] = nodes;
        assert.ok(first !== undefined);
        await meet(first.hub);
        await Promise.all(others.map(({ hub }) => hub.kill9()));
        return { hub: first.hub, mend: () => Promise.all(others.map((node) => node.restart())) };
      },
    },
  ],
  node_unreachable: [
    {
      make: async (meet) => {
        const { leader, follower } = await startLeaderAndFollower();
        await meet(leader.hub);
        await follower.hub.kill9();
        return { hub: leader.hub, mend: follower.restart };
      },
    },
  ],
  node_lagging: [
    {
      impossible: spawnSync('prlimit', ['--version']).error === undefined ? undefined : 'needs Linux and prlimit',
      make: async (meet) => {
        const { leader, follower } = await startLeaderAndFollower();
        await meet(leader.hub);
        const limitFileSize = (bytes: string): unknown =>
          execFileSync('prlimit', ['--pid', String(follower.hub.process.process.pid), `--fsize=${bytes}:`]);
        limitFileSize('1');
        await publishSome(leader.hub);
        return { hub: leader.hub, mend: () => limitFileSize('unlimited') };
      },
    },
  ],
  split_cluster: [
    {
      make: async (meet) => {
        const { leader, follower } = await startLeaderAndFollower(2);
        await meet(leader.hub);
        await leader.hub.stop();
        assert.equal((await hubCommand(leader.dataDir, 'recover', '--force')).code, 0);
        return { hub: await leader.restart(), mend: follower.hub.kill9 };
      },
    },
  ],
  histories_differ: [
    {
      make: async (meet) => {
        const { intact, reverted } = await revertMajority(cleanups, {
          before: () => Promise.resolve(),
          lost: (hub) => operate(hub, 'invite', 'ada'),
        });
        const { hub } = await whoLeads(reverted);
        await meet(hub);
        await intact.restart();
        return { hub };
      },
    },
  ],
  membership: [
    {
      make: async (meet) => {
        const { nodes } = await startCluster(3);
        const [first, , last] = nodes;
        assert.ok(first !== undefined && last !== undefined);
        await meet(last.hub);
        const { stdout } = await hubCommand(first.dataDir, 'peer', 'list', '--json');
        const { peers } = JSON.parse(stdout) as { peers: { node: number; address: string }[] };
        const number = peers.find(({ address }) => address === last.address)?.node;
        assert.equal((await hubCommand(first.dataDir, 'peer', 'remove', String(number))).code, 0);
        return { hub: last.hub };
      },
    },
  ],
};

async function textAt({ port, adminToken }: HubProcess, route: string): Promise<string> {
  const answer = await fetch(`http://127.0.0.1:${port}${route}`, {
    headers: { authorization: `Bearer ${adminToken}` },
  });
  return answer.text();
}

const untilReadyIs = (hub: HubProcess, ready: boolean): Promise<unknown> =>
  until(`/readyz says ${ready}`, async () => (await textAt(hub, '/readyz')) === `{"ready":${ready}}\n`, 30_000);

interface Told {
  readonly status: { readonly troubles: readonly { name: string; what: string; next: string; since: string }[] };
}

async function isToldEverywhere(name: AlertName, made: Made, project: CliProject): Promise<void> {
  const { hub, dataDir = hub.dataDir } = made;
  const { trouble, code } = await until(`${name} is in the status`, async () => {
    const finished = await hubCommand(dataDir, 'status', '--exit-code', '--json');
    const { status } = JSON.parse(finished.stdout) as Told;
    const found = status.troubles.find((alert) => alert.name === name);
    return found === undefined ? undefined : { trouble: found, code: finished.code };
  });
  assert.equal(code, 1);
  assert.ok(trouble.next.length > 10 && Date.parse(trouble.since) <= Date.now());
  const health = JSON.parse(await textAt(hub, '/healthz')) as { degraded: boolean; troubles: string[] };
  assert.ok(health.degraded && health.troubles.includes(name));
  assert.match(await textAt(hub, '/metrics'), new RegExp(`^ctx_hub_trouble{name="${name}"} 1$`, 'm'));
  // These faults may or may not have made a write fail yet.
  if (!['disk_silent', 'hub_log', 'membership'].includes(name))
    await untilReadyIs(hub, made.staysReady ?? !UNREADY_ALERTS.includes(name));
  const lines = hub.process.stderr().split('\n');
  const said = lines.filter((line) => line.includes(`"trouble":"${name}"`));
  const next = JSON.stringify(trouble.next).slice(1, -1);
  assert.ok(
    said.some((line) => line.includes(next)),
    `the log does not say what to do: ${said.join('\n')}`,
  );
  const client = await project.ctx(['connection', 'status']);
  // A removed node has no leader, so its clients move to the other nodes.
  if (name === 'membership')
    assert.match(client.stdout, new RegExp(`^Hub: +(?!${hub.address},)\\S+, (leader|follower)`, 'm'));
  // A client that isn't let in gets the command without the hub's path.
  else if (name === 'access_unconfirmed') assert.match(client.stdout + client.stderr, /ctx hub confirm-access/);
  else assert.ok(client.stdout.includes(trouble.next), `the next client is not told: ${client.stdout}`);
}

describe('FM-67: a hub reports alerts on every channel', () => {
  afterEach(async () => {
    for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
    removeTempDirs();
  });

  for (const name of Object.keys(ALERTS) as AlertName[]) {
    for (const [at, { impossible, make }] of FAULTS[name].entries()) {
      it(`${name}${at === 0 ? '' : ', in the database'}`, async function () {
        if (impossible !== undefined) {
          console.log(`      NOT RUN: ${impossible}`);
          this.skip();
        }
        const project = await newProject('alpha');
        const made = await make((hub) => connect(project, hub));
        await isToldEverywhere(name, made, project);
        if (made.mend !== undefined) {
          await made.mend();
          await until('it is over', async () => !(await textAt(made.hub, '/healthz')).includes(`"${name}"`));
          assert.match(made.hub.process.stderr(), new RegExp(`"trouble":"${name}".*"over: `));
          assert.match(await textAt(made.hub, '/metrics'), new RegExp(`^ctx_hub_trouble{name="${name}"} 0$`, 'm'));
          await untilReadyIs(made.hub, true);
        }
        await made.hub.kill9();
      });
    }
  }
});
