/**
 * FM-60: when connecting to the hub fails, `ctx connection status` and `ctx doctor` report which step failed and what
 * to check next.
 */

import assert from 'node:assert/strict';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { REQUEST_TIMEOUT_MS } from '../../../core/base/limits';
import { useManualClock } from '../../support/clocks';
import { changeConnection, connectionOf, makeConnection } from '../../support/connection';
import { FakeHub } from '../../support/fake-hub';
import { startHub, type HubProcess } from '../../support/hub-process';
import { removeTempDirs, until } from '../../support/processes';
import { connect, newProject, succeeded, type CliProject } from '../../support/projects';
import { TcpProxy } from '../../support/tcp-proxy';

interface Doctor {
  readonly ok: boolean;
  readonly first: string | null;
  readonly next: string | null;
  readonly checks: readonly { name: string; status: string; message: string; next: string | null }[];
}

interface Status {
  readonly hub: { reached: boolean; step: string | null; code: string; reason: string };
}

describe('FM-60: connection diagnostics identify the failing step', () => {
  let hub: HubProcess;
  let project: CliProject;
  const stopClock = useManualClock();

  before(async () => {
    hub = await startHub();
  });
  beforeEach(async () => {
    project = await newProject('alpha');
    await connect(project, hub);
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  /** Checks the text output, JSON output and exit code of both commands. */
  async function names(step: string, exit: number, next: RegExp): Promise<void> {
    const doctor = await project.ctx(['doctor', '--json']);
    assert.equal(doctor.code, exit, doctor.stdout + doctor.stderr);
    const found = JSON.parse(doctor.stdout) as Doctor;
    assert.deepEqual([found.ok, found.first], [false, step]);
    assert.match(found.next ?? '', next);
    const at = found.checks.findIndex(({ name }) => name === step);
    assert.equal(found.checks[at]?.status, 'failed');
    for (const check of found.checks.slice(0, at)) assert.notEqual(check.status, 'failed', check.name);
    const status = await project.ctx(['connection', 'status', '--json']);
    assert.equal(status.code, exit, status.stderr);
    const { hub: side } = JSON.parse(status.stdout) as Status;
    assert.deepEqual([side.reached, side.step], [false, step]);
    assert.match(side.reason, next);
    const text = (await project.ctx(['doctor'])).stdout;
    assert.match(text, new RegExp(`^FAIL  ${step} `, 'm'));
    assert.match(text, new RegExp(`^The ${step} check failed\\. \\S`, 'm'));
  }

  it('healthy: every step passes and the exit code is 0', async () => {
    const { code, stdout } = await project.ctx(['doctor', '--json']);
    assert.equal(code, 0, stdout);
    const { ok, first, checks } = JSON.parse(stdout) as Doctor;
    assert.deepEqual([ok, first], [true, null]);
    for (const name of ['dns', 'tcp', 'http', 'auth', 'protocol', 'role', 'history', 'clock']) {
      assert.equal(checks.find((check) => check.name === name)?.status, 'ok', name);
    }
  });

  it('DNS: unknown host name', async () => {
    await changeConnection(project, { hub_addr: 'no-such-host.invalid:9900' });
    await names('dns', 69, /host name/);
  });

  it('TCP: connection refused', async () => {
    const proxy = await TcpProxy.listen(hub.port);
    const { address } = proxy;
    await proxy.close();
    await changeConnection(project, { hub_addr: address });
    await names('tcp', 69, /ctx hub start --daemon/);
  });

  it('TLS: another program is on the port', async () => {
    const other = http.createServer((_request, response) => response.end('hello'));
    await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve));
    try {
      await changeConnection(project, { hub_addr: `127.0.0.1:${(other.address() as AddressInfo).port}` });
      await names('tls', 77, /Another program/);
    } finally {
      other.closeAllConnections();
      await new Promise((resolve) => other.close(resolve));
    }
  });

  it('TLS: times out if the server accepts but never responds', async () => {
    const proxy = await TcpProxy.listen(hub.port);
    proxy.mute = true;
    try {
      await changeConnection(project, { hub_addr: proxy.address });
      const clock = stopClock();
      let isDone = false;
      const checking = names('tls', 69, /address and port/).finally(() => (isDone = true));
      // Skip the timeout of each connection as soon as the proxy has accepted it.
      const skipTimeouts = async (): Promise<void> => {
        for (let skipped = 0; ; skipped++) {
          await until('a command connects, or all are done', () => isDone || proxy.faults > skipped);
          if (proxy.faults === skipped) return;
          await clock.advance(REQUEST_TIMEOUT_MS);
        }
      };
      await Promise.all([checking, skipTimeouts()]);
      assert.ok(proxy.faults >= 3);
    } finally {
      await proxy.close();
    }
  });

  it('HTTP: the hub key is valid, but the response is from another service', async () => {
    const fake = new FakeHub();
    fake.refuseUpgrade = 200;
    try {
      await makeConnection(project, { hub_addr: await fake.listen() });
      await names('http', 69, /another service/);
    } finally {
      await fake.close();
    }
  });

  it('HTTP: a proxy has no hub behind it', async () => {
    const fake = new FakeHub();
    try {
      await makeConnection(project, { hub_addr: await fake.listen() });
      for (const status of [502, 503, 504]) {
        fake.refuseUpgrade = status;
        assert.match((await project.ctx(['doctor'])).stdout, new RegExp(`load balancer returned HTTP ${status}`));
      }
    } finally {
      await fake.close();
    }
  });

  it('authentication: the token was revoked', async () => {
    const { client, project: name } = await connectionOf(project);
    const list = succeeded(await project.ctx(['hub', 'client', 'list', '--json', '--data-dir', hub.dataDir])).stdout;
    const { clients } = JSON.parse(list) as {
      clients: { client_id: string; project: string; revoked_at?: string | null }[];
    };
    assert.ok(client !== '' && name === 'alpha');
    for (const { client_id, revoked_at } of clients.filter((candidate) => candidate.project === 'alpha')) {
      if ((revoked_at ?? null) === null)
        succeeded(await project.ctx(['hub', 'client', 'revoke', client_id, '--data-dir', hub.dataDir]));
    }
    await names('auth', 77, /ctx connection register.*new invitation/);
  });

  it('protocol: the hub uses another version', async () => {
    const fake = new FakeHub();
    fake.versions = [9];
    try {
      await makeConnection(project, { hub_addr: await fake.listen() });
      await names('protocol', 76, /protocol version/);
    } finally {
      await fake.close();
    }
  });

  it('protocol: the hub never sends hello', async () => {
    const fake = new FakeHub();
    fake.mute = true;
    try {
      await makeConnection(project, { hub_addr: await fake.listen() });
      const clock = stopClock();
      const doctor = project.ctx(['doctor', '--json']);
      await until('doctor has opened a session', () => fake.sessions > 0);
      await fake.pingAll();
      await clock.advance(REQUEST_TIMEOUT_MS);
      assert.equal((JSON.parse((await doctor).stdout) as Doctor).first, 'protocol');
    } finally {
      await fake.close();
    }
  });

  it('succeeds if one of several addresses is unreachable, and reports which', async () => {
    const proxy = await TcpProxy.listen(hub.port);
    const { address } = proxy;
    await proxy.close();
    await changeConnection(project, { hub_addr: address, peers: [hub.address] });
    const { code, stdout } = await project.ctx(['doctor', '--json']);
    assert.equal(code, 0, stdout);
    const { checks } = JSON.parse(stdout) as Doctor;
    const found = checks.find(({ name }) => name === 'address');
    assert.equal(found?.status, 'warning');
    assert.ok(found.message.includes(address), found.message);
  });
});
