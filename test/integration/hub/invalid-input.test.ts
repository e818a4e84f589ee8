/**
 * When given invalid arguments, each hub command prints a clear message and exits with the right code instead of
 * hanging.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { freePorts, secretFileIn, startNode } from '../../support/cluster-processes';
import { startHub, type HubProcess } from '../../support/hub-process';
import { removeTempDirs, until } from '../../support/processes';
import { connect, newProject, type CliProject } from '../../support/projects';

describe('invalid input to hub commands', () => {
  let hub: HubProcess;
  let project: CliProject;
  let pipe = '';

  before(async () => {
    hub = await startHub({ args: ['--max-sessions-per-token', '1'] });
    project = await newProject('alpha');
    await connect(project, hub);
    pipe = path.join(project.dir, 'pipe');
    if (process.platform !== 'win32') execFileSync('mkfifo', [pipe]);
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  const register = (address: string, ...more: string[]): string[] => ['connection', 'register', address, ...more];
  const token = (): string[] => ['--token-file', path.join(hub.dataDir, 'admin.token')];
  const start = (...more: string[]): string[] => ['hub', 'start', '--data-dir', 'none', '--port', '0', ...more];

  async function fails(args: readonly string[], exit: number, says: RegExp): Promise<void> {
    const { code, stdout, stderr } = await project.ctx(args);
    assert.deepEqual([code, stdout], [exit, ''], `${args.join(' ')}\n${stderr}`);
    assert.match(stderr, says);
    assert.doesNotMatch(stderr, /\n {4}at |SSL routines|[0-9a-f]{8}:error/i);
  }

  it('rejects a pipe, device or huge file as a token, secret or certificate, without hanging (needs POSIX devices)', async function () {
    if (process.platform === 'win32') this.skip();
    const huge = path.join(project.dir, 'huge');
    fs.writeFileSync(huge, '');
    fs.truncateSync(huge, 1 << 30);
    const [unused = 0] = await freePorts(1);
    for (const [file, says] of [
      [pipe, /pipe: it is not a regular file/],
      ['/dev/zero', /zero: it is not a regular file/],
      [huge, /huge: it is 1073741824 bytes/],
    ] as const) {
      await fails(register(hub.address, '--token-file', file), 74, says);
      await fails(['hub', 'status', '--addr', hub.address, '--token-file', file], 74, says);
      await fails(['hub', 'client', 'list', '--addr', hub.address, '--token-file', file], 74, says);
      await fails(start('--tls-cert', file, '--tls-key', file), 74, says);
      await fails(start('--cluster-secret-file', file, '--peers', `127.0.0.1:${unused}`), 74, says);
    }
  });

  it('treats an invalid port, or a wildcard address for a node, as a usage error', async () => {
    const secret = secretFileIn(project.dir);
    const cluster = (...more: string[]): string[] => start('--cluster-secret-file', secret, ...more);
    for (const port of ['0', '65536', '99999']) {
      const at = `127.0.0.1:${port}`;
      await fails(register(at, ...token()), 64, /port must be a number from 1 to 65535/);
      await fails(cluster('--peers', at, '--advertise', '127.0.0.1:1'), 64, /port must be a number from 1 to 65535/);
    }
    for (const all of ['0.0.0.0:9900', '[::]:9900']) {
      await fails(cluster('--peers', all, '--advertise', '127.0.0.1:1'), 64, /Other nodes cannot connect to/);
      await fails(cluster('--advertise', all), 64, /Other nodes cannot connect to/);
    }
  });

  it("reports the hub's kind when a cluster command is run on another kind of hub", async () => {
    for (const args of [['peer', 'list'], ['peer', 'add', hub.address], ['peer', 'remove', '2'], ['stepdown']]) {
      await fails(['hub', ...args, '--data-dir', hub.dataDir], 65, /not part of a cluster.*--peers/);
      await fails(['hub', ...args, '--data-dir', hub.dataDir, '--json'], 65, /not part of a cluster/);
    }
    await fails(['hub', 'recover', '--force', '--data-dir', hub.dataDir], 73, /ctx hub stop/);
    await fails(['hub', 'rejected', '--data-dir', 'nowhere'], 64, /There is no data directory .*nowhere\./);
    const [port = 0] = await freePorts(1);
    const secretFile = secretFileIn(project.dir);
    fs.chmodSync(secretFile, 0o644);
    const dataDir = path.join(project.dir, 'node');
    const node = await startNode({ dataDir, port, peers: [`127.0.0.1:${port}`], secretFile });
    try {
      // File modes have no meaning on Windows.
      if (process.platform !== 'win32')
        assert.match(node.process.stderr(), /warning: other users.*cluster\.secret.*chmod 600/);
      await fails(['hub', 'peer', 'add', hub.address, '--data-dir', dataDir], 69, /not a cluster node \(HTTP 404\)/);
      await fails(['hub', 'stepdown', '--data-dir', dataDir], 69, /Cannot transfer leadership/);
    } finally {
      await node.stop();
    }
  });

  it('reports too many sessions for a token with a retry delay, and not as a hub error', async () => {
    const listener = project.start(['connection', 'listen']);
    await listener.says(/Listening|live|#0|up to date/i).catch(() => undefined);
    await until('the session is refused', async () => (await project.ctx(['connection', 'status'])).code !== 0);
    const { code, stdout } = await project.ctx(['connection', 'status', '--json']);
    assert.equal(code, 69, stdout);
    const { hub: side } = JSON.parse(stdout) as { hub: { code: string; reason: string } };
    assert.equal(side.code, 'rate_limited');
    assert.match(side.reason, /too many open sessions.*again in 1 s/);
    listener.process.kill('SIGTERM');
    await listener.finished;
  });
});
