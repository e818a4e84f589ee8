/** Tests the hub under the conditions that Kubernetes and other container platforms create. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import http from 'node:http';
import path from 'node:path';
import { type HubProcess, startHub } from '../../support/hub-process';
import { ctx, removeTempDirs, tempDir, userEnv } from '../../support/processes';

/** Gives a group access to everything in a volume, as Kubernetes does for `fsGroup` each time it mounts one. */
function applyFsGroup(volume: string, gid: number): void {
  for (const name of ['.', ...fs.readdirSync(volume, { recursive: true, encoding: 'utf8' })]) {
    const file = path.join(volume, name);
    const stats = fs.statSync(file);
    fs.chownSync(file, stats.uid, gid);
    fs.chmodSync(file, stats.mode | (stats.isDirectory() ? 0o2770 : 0o660));
  }
}

function createVolume(mode: number, gid: number): string {
  const volume = tempDir('ctx-volume');
  fs.mkdirSync(path.join(volume, 'lost+found'));
  fs.chmodSync(volume, mode);
  applyFsGroup(volume, gid);
  return volume;
}

const getReadiness = ({ port }: HubProcess, headers: Record<string, string>) =>
  new Promise<number | undefined>((resolve, reject) => {
    const options = { host: '127.0.0.1', port, path: '/readyz', headers, agent: false };
    http.get(options, (response) => resolve(response.resume().statusCode)).once('error', reject);
  });

describe('a hub in a container (containers run Linux)', () => {
  const ownGroup = process.getgid?.() ?? 0;
  const startRefused = async (dataDir: string): Promise<string> => {
    const home = tempDir();
    const { code, stderr } = await ctx(['hub', 'start', '--port', '0', '--data-dir', dataDir], {
      cwd: home,
      env: userEnv(home),
    });
    assert.equal(code, 78, stderr);
    return stderr;
  };

  before(function () {
    if (process.platform === 'win32') this.skip();
  });
  after(removeTempDirs);

  for (const mode of [0o700, 0o755]) {
    it(`starts and restarts on a volume that had mode ${mode.toString(8)} before fsGroup was applied`, async () => {
      const dataDir = createVolume(mode, ownGroup);
      await (await startHub({ dataDir })).stop();
      assert.equal(fs.statSync(path.join(dataDir, 'admin.token')).mode & 0o777, 0o600);
      applyFsGroup(dataDir, ownGroup);
      await (await startHub({ dataDir })).stop();
      fs.chmodSync(path.join(dataDir, 'admin.token'), 0o664);
      assert.match(await startRefused(dataDir), /admin\.token is accessible to other users/);
    });
  }

  it("rejects a volume that everyone can write to, or that belongs to someone else's group", async () => {
    assert.match(await startRefused(createVolume(0o777, ownGroup)), /mode 2777/);
    if (process.getuid?.() === 0) assert.match(await startRefused(createVolume(0o700, 12_345)), /mode 2770/);
  });

  it("warns in a dev container if the data isn't on a volume (needs /var/tmp on the root file system)", async function () {
    if (fs.statSync('/var/tmp').dev !== fs.statSync('/').dev) this.skip();
    const home = fs.mkdtempSync('/var/tmp/ctx-container-');
    try {
      const hub = await startHub({ dataDir: path.join(home, 'data'), env: { REMOTE_CONTAINERS: 'true' } });
      assert.match((await hub.kill9()).stderr, /warning: Rebuilding this dev container will delete the hub's data/);
    } finally {
      fs.rmSync(home, { recursive: true });
    }
  });

  it('creates a missing --secrets folder, and answers a readiness probe that has no token', async () => {
    const secrets = path.join(tempDir(), 'missing', 'secrets');
    const dataDir = tempDir();
    const hub = await startHub({ dataDir, args: ['--secrets', secrets] });
    try {
      assert.equal(fs.statSync(secrets).mode & 0o777, 0o700);
      assert.deepEqual(fs.readdirSync(secrets).sort(), ['admin.token', 'hub.key']);
      assert.equal(await getReadiness(hub, { host: '10.244.0.7:9900', 'user-agent': 'kube-probe/1.33' }), 200);
      assert.equal(await getReadiness(hub, { authorization: 'Bearer wrong' }), 401);
      assert.equal(await getReadiness(hub, { origin: 'https://example.org' }), 403);
    } finally {
      await hub.stop();
    }
  });
});
