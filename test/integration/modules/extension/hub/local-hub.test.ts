/**
 * The local hub, with real processes: sharing it between windows, rediscovering it and falling back to another port.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import net from 'node:net';
import path from 'node:path';
import { registerWithAdminToken } from '../../../../../core/client/setup/registration';
import { readConnection } from '../../../../../core/client/state/connection-file';
import { isProcessAlive } from '../../../../../core/machine/files/platform';
import { planOpening } from '../../../../../core/machine/local-hub/private-hub';
import {
  ensureLocalHub,
  findRunningHub,
  readHubText,
  stopLocalHub,
  type LocalHubOptions,
  openLocalHub,
} from '../../../../../extension/hub/local-hub';
import { freePort } from '../../../../support/ports';
import { removeTempDirs, tempDir, until, userEnv } from '../../../../support/processes';
import { runCommand } from '../../../../support/run-command';
import { makeProject } from '../../../../support/test-project';

async function occupy(port = 0): Promise<{ readonly port: number; readonly free: () => Promise<void> }> {
  const server = net.createServer();
  await new Promise<void>((resolve) => server.listen({ host: '127.0.0.1', port }, resolve));
  const address = server.address();
  assert.ok(typeof address === 'object' && address !== null);
  return { port: address.port, free: () => new Promise((resolve) => server.close(() => resolve())) };
}

async function invite({ home, dataDir }: LocalHubOptions): Promise<void> {
  const { code } = await runCommand(['hub', 'invite', 'ada', '--data-dir', dataDir], { cwd: home, env: userEnv(home) });
  assert.equal(code, 0);
}

describe('the local hub', function () {
  this.timeout(60_000);
  const started: LocalHubOptions[] = [];

  function options(port: number): LocalHubOptions {
    const home = tempDir('ctx-local-hub');
    const made = {
      distDir: path.resolve('dist'),
      home,
      dataDir: path.join(home, 'hub-data'),
      port,
      version: '0.0.0-test',
      log: () => undefined,
    };
    started.push(made);
    return made;
  }

  afterEach(async () => {
    for (const hubOptions of started.splice(0)) await stopLocalHub(hubOptions);
  });
  after(removeTempDirs);

  it('uses the next free port when the configured one is taken', async () => {
    const taken = await occupy();
    try {
      const hub = await ensureLocalHub(options(taken.port));
      assert.ok(hub.port > taken.port && hub.port <= taken.port + 20, `port ${hub.port}`);
    } finally {
      await taken.free();
    }
  });

  it('ignores CTX_HUB_HOST for a hub that it promised would be private, also after an invitation', async () => {
    const here = options(await freePort());
    process.env['CTX_HUB_HOST'] = '0.0.0.0';
    try {
      assert.equal((await ensureLocalHub(here)).isPrivate, true);
      await invite(here);
      await stopLocalHub(here);
      assert.equal((await ensureLocalHub(here)).isPrivate, true);
      await stopLocalHub(here);
      // Without saved options, the hub may have had protections that the editor can't know about.
      fs.rmSync(path.join(here.dataDir, 'hub.start.json'));
      assert.equal((await ensureLocalHub(here)).isPrivate, true);
    } finally {
      delete process.env['CTX_HUB_HOST'];
    }
  });

  it("reopens a team's hub on its own port, and reports a conflict instead of moving", async () => {
    const here = options(await freePort());
    const plan = await planOpening(here.dataDir, await ensureLocalHub(here), {});
    await openLocalHub(plan ?? assert.fail('no plan'), here);
    await invite(here);
    await stopLocalHub(here);
    const changed = { ...here, port: await freePort() };
    const taken = await occupy(here.port);
    await assert.rejects(ensureLocalHub(changed).finally(taken.free), new RegExp(`using port ${here.port}`));
    const { isPrivate, address } = await ensureLocalHub(changed);
    assert.deepEqual([isPrivate, address], [false, `127.0.0.1:${here.port}`]);
  });

  it('starts only one hub when two windows race', async () => {
    const { port, free } = await occupy();
    await free();
    const here = options(port);
    const [one, other] = await Promise.all([ensureLocalHub(here), ensureLocalHub(here)]);
    assert.equal(one.pid, other.pid);
  });

  it('detects a killed hub and restarts it with the same port and data', async () => {
    const { port, free } = await occupy();
    await free();
    const here = options(port);
    const first = await ensureLocalHub(here);
    const token = await readHubText(here.dataDir, 'admin.token');
    process.kill(first.pid, 'SIGKILL');
    await until('it is dead', () => !isProcessAlive(first.pid));
    assert.equal(await findRunningHub(here.dataDir), undefined);
    // The hub keeps its port even if the setting has changed.
    const again = await ensureLocalHub({ ...here, port: port + 1 });
    assert.equal(again.port, first.port);
    assert.notEqual(again.pid, first.pid);
    assert.equal(await readHubText(here.dataDir, 'admin.token'), token);
  });

  it('does not mistake another process on the same port for the hub', async () => {
    const { port, free } = await occupy();
    await free();
    const here = options(port);
    const hub = await ensureLocalHub(here);
    const file = path.join(here.dataDir, 'hub.json');
    const honest = fs.readFileSync(file, 'utf8');
    fs.writeFileSync(file, honest.replace(hub.nonce, 'another-nonce'));
    const found = await findRunningHub(here.dataDir);
    fs.writeFileSync(file, honest);
    assert.equal(found, undefined);
    assert.equal((await findRunningHub(here.dataDir))?.pid, hub.pid);
  });

  it('is recognized by its key when a project connects', async () => {
    const here = options((await occupy().then(async (it) => (await it.free(), it))).port);
    const project = makeProject();
    const hub = await ensureLocalHub(here);
    const adminToken = (await readHubText(here.dataDir, 'admin.token')) ?? '';
    await registerWithAdminToken(project.paths, project.env, {
      address: hub.address,
      adminToken,
      project: 'alpha',
      client: 'ada@laptop',
    });
    assert.equal((await readConnection(project.paths, project.env))?.trust, hub.trust);
  });

  it('leaves launchers "ctx" and "ctx-hub" that need nothing but the editor’s own Node (needs a POSIX shell)', async function () {
    if (process.platform === 'win32') this.skip();
    const here = options((await occupy().then(async (it) => (await it.free(), it))).port);
    await ensureLocalHub(here);
    for (const name of ['ctx', 'ctx-hub']) {
      const launcher = path.join(here.home, 'bin', here.version, name);
      const version = execFileSync(launcher, ['--version'], { env: { PATH: '/usr/bin:/bin' }, encoding: 'utf8' });
      assert.match(version, /^\d+\.\d+\.\d+/);
    }
  });

  it('reports when there is no hub to stop', async () => {
    const here = options(9900);
    assert.equal(await stopLocalHub(here), false);
  });
});
