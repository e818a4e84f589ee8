/** Signing out of the web UI ends that session everywhere, and nothing else. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import { WebSocket } from 'ws';
import { openSession } from '../../core/client/transport/hub-session';
import { secretFileIn, startCluster, startNode } from '../support/cluster-processes';
import { type Layout, onEachLayout, untilNodesKnowEachOther } from '../support/deployments';
import { hubCommand } from '../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../support/hub-process';
import { operate } from '../support/people';
import { freePort } from '../support/ports';
import { removeTempDirs, tempDir, until } from '../support/processes';
import { MovableClock } from '../support/sign-in/joining';
import { readStatus, requestPage, SIGN_IN_WAYS, signInWithToken, signOut } from '../support/web-ui-client';

const DAY_MS = 86_400_000;

async function listen({ address }: HubProcess, cookie: string): Promise<WebSocket> {
  const socket = new WebSocket(`ws://${address}`, 'ctx-hub.v1', { headers: { cookie, origin: `http://${address}` } });
  await once(socket, 'message');
  return socket;
}

/** Other secrets would end all sessions. */
async function startWithSameSecrets(dataDir: string, hubs: Layout['hubs']): Promise<HubProcess> {
  fs.copyFileSync(hubs[0].adminTokenFile, path.join(dataDir, 'admin.token'));
  if (hubs.length < 3) return startHub({ dataDir });
  const port = await freePort();
  return startNode({ dataDir, port, peers: [`127.0.0.1:${port}`], secretFile: secretFileIn(tempDir('ctx-secret')) });
}

onEachLayout('signing out', (getLayout) => {
  it('ends only that session, on every node, and still after a restart and a restore', async () => {
    const { hubs, restart, backupFlags } = getLayout();
    const [first] = hubs;
    const ended: string[] = [];
    const kept: string[] = [];
    const backup = path.join(tempDir('ctx-backup'), 'backup');
    await untilNodesKnowEachOther(first);
    const { token } = await registerClient(first, 'shop');
    for (const signIn of Object.values(SIGN_IN_WAYS)) {
      const [one = '', other = ''] = await signIn(first, 2);
      ended.push(one);
      kept.push(other);
    }
    ended.push(await signInWithToken(first.address, token));
    await operate(first, 'backup', backup, ...backupFlags);

    for (const cookie of ended) {
      // In a cluster, each node has an admin token of its own.
      const nodes = cookie.includes('=admin.') && hubs.length === 3 ? [first] : hubs;
      const last = nodes.at(-1) ?? first;
      await until('the session works', async () => (await readStatus(last, cookie)) === 200);
      const closed = once(await listen(last, cookie), 'close');
      assert.deepEqual(await signOut(first, cookie), { ended: true });
      assert.equal(await readStatus(first, cookie), 401);
      await closed;
      for (const hub of nodes)
        await until('the session has ended', async () => (await readStatus(hub, cookie)) === 401);
      assert.deepEqual(await signOut(first, cookie), { ended: true });
    }
    await (await openSession({ address: first.address, token })).close();
    const people = JSON.stringify(await operate(first, 'people'));
    assert.deepEqual([...new Set(people.match(/browser(?:-\d)?(?=")/g))], ['browser-2']);
    const { lines } = await operate<{ lines: { event: string }[] }>(first, 'audit');
    assert.equal(lines.filter(({ event }) => /sign_out|session/.test(event)).length, ended.length);

    async function assertOnlyEnded(hub: HubProcess): Promise<void> {
      for (const cookie of kept) await until('the session works', async () => (await readStatus(hub, cookie)) === 200);
      for (const cookie of ended) assert.equal(await readStatus(hub, cookie), 401, cookie);
    }
    await restart();
    await assertOnlyEnded(hubs[0]);

    const dataDir = path.join(tempDir('ctx-restored'), 'data');
    const auditFile = path.join((hubs.at(-1) ?? first).dataDir, 'audit.jsonl');
    assert.equal(
      (await hubCommand(dataDir, 'restore', backup, '--yes', '--confirm-access', '--audit-file', auditFile)).code,
      0,
    );
    const restored = await startWithSameSecrets(dataDir, hubs);
    await assertOnlyEnded(restored).finally(restored.stop);

    // A surviving table is enough, without an audit log.
    if (hubs.length > 1) return;
    await hubs[0].stop();
    fs.rmSync(auditFile);
    assert.equal((await hubCommand(first.dataDir, 'restore', backup, '--yes', '--confirm-access')).code, 0);
    await restart();
    await assertOnlyEnded(hubs[0]);
  });
});

describe('signing out on one node', () => {
  let clock: MovableClock;
  let hub: HubProcess;
  let token: string;

  before(async () => {
    clock = new MovableClock();
    hub = await startHub({ env: clock.env });
    ({ token } = await registerClient(hub, 'shop'));
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('ends a tab session, but nothing for another site or a forged cookie', async () => {
    const cookie = await signInWithToken(hub.address, token);
    const send = (headers: Record<string, string>): Promise<Response> =>
      fetch(`http://${hub.address}/v1/page/sign-in`, { method: 'DELETE', headers });
    assert.equal((await send({ cookie, 'sec-fetch-site': 'cross-site' })).status, 403);
    await signOut(hub, cookie.replace(/[\w-]{43}$/, 'a'.repeat(43)));
    assert.equal(await readStatus(hub, cookie), 200);
    await send({ 'ctx-session': cookie.split('=')[1] ?? '', 'sec-fetch-site': 'same-origin' });
    assert.equal(await readStatus(hub, cookie), 401);
  });

  it('also ends the copies of a cookie from before and after its renewal', async () => {
    const cookie = await signInWithToken(hub.address, token);
    await clock.move(hub, 20 * DAY_MS);
    const { cookie: renewed } = await requestPage(hub.address, '/v1/page/sign-in', { cookie });
    assert.equal(await readStatus(hub, renewed), 200);
    await signOut(hub, cookie);
    assert.equal(await readStatus(hub, cookie), 401);
    await clock.move(hub, 29 * DAY_MS);
    // Each sign-out drops the records that have expired.
    await signOut(hub, await signInWithToken(hub.address, token));
    assert.equal(await readStatus(hub, renewed), 401);
  });
});

describe('signing out while a node is stopped', () => {
  let hubs: HubProcess[] = [];

  after(async () => {
    await Promise.all(hubs.map((hub) => hub.kill9()));
    removeTempDirs();
  });

  it('reaches that node in a snapshot, and is reported as unfinished without a majority', async () => {
    const args = ['--raft-keep-entries', '1'];
    const { nodes, secretFile } = await startCluster(3, args);
    hubs = nodes.map(({ hub }) => hub);
    const [first, second, late] = hubs as [HubProcess, HubProcess, HubProcess];
    const { token } = await registerClient(first, 'shop');
    const signIn = (): Promise<string> => signInWithToken(first.address, token);
    await until('all nodes know each other', async () => (await signOut(first, await signIn())).ended);
    const cookie = await signIn();
    const other = await signIn();
    await late.stop();
    await until('the session has ended', async () => (await signOut(first, cookie)).ended, 60_000);
    for (const project of ['a', 'b', 'c', 'd']) await registerClient(first, project);
    hubs = [first, second, await startNode({ dataDir: late.dataDir, port: late.port, secretFile, args })];
    await until('the node has caught up', async () => (await readStatus(late, cookie)) === 401, 60_000);
    await until('the other session works', async () => (await readStatus(late, other)) === 200);

    await Promise.all(hubs.slice(0, 2).map((hub) => hub.kill9()));
    const { ended, reason = '' } = await signOut(late, other);
    assert.equal(ended, false);
    assert.match(reason, /leader/);
  });
});
