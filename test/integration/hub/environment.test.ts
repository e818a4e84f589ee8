/** Tests setting `ctx hub` flags through environment variables, as containers and service managers do. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { ctx, removeTempDirs, start, tempDir, userEnv } from '../../support/processes';

describe('ctx hub with $CTX_HUB_…', () => {
  after(removeTempDirs);

  it('starts, shows and stops a hub configured only by the environment', async () => {
    const home = tempDir();
    const dataDir = path.join(home, 'somewhere');
    const env = userEnv(home, {
      CTX_HUB_DATA_DIR: dataDir,
      CTX_HUB_PORT: '0',
      CTX_HUB_RATE_LIMIT: 'ignored',
      CTX_HUB_ALLOW_ORIGIN: 'https://one.example.org, https://two.example.org',
      CTX_HUB_APPROVE_REGISTRATIONS: '0',
    });
    const hub = start(['hub', 'start'], { cwd: home, env });
    await hub.says(/^Data directory: (.*)$/m);
    assert.ok(hub.stdout().includes(`Data directory: ${dataDir}\n`));
    const status = await ctx(['hub', 'status'], { cwd: home, env });
    assert.match(status.stdout, /^Hub: +127\.0\.0\.1:\d+ +healthy$/m);
    const elsewhere = await ctx(['hub', 'status', '--data-dir', path.join(home, 'other')], { cwd: home, env });
    assert.equal(elsewhere.code, 69, 'a flag wins');
    await ctx(['hub', 'stop'], { cwd: home, env });
    assert.equal((await hub.finished).code, 0);
  });

  it('starts exactly one daemon, without respawning recursively', async () => {
    const home = tempDir();
    const env = userEnv(home, { CTX_HUB_DAEMON: '1', CTX_HUB_PORT: '0' });
    const started = await ctx(['hub', 'start'], { cwd: home, env });
    assert.equal(started.code, 0, started.stderr);
    assert.match((await ctx(['hub', 'stop'], { cwd: home, env })).stdout, /has stopped/);
  });

  it('restores a backup when the hub writes its audit log to standard output', async () => {
    const home = tempDir();
    const env = userEnv(home, { CTX_HUB_AUDIT: 'stdout', CTX_HUB_PORT: '0' });
    const hub = start(['hub', 'start'], { cwd: home, env });
    await hub.says(/^Data directory: /m);
    for (const args of [['backup', 'kept'], ['stop'], ['restore', 'kept', '--yes']]) {
      const { code, stderr } = await ctx(['hub', ...args], { cwd: home, env });
      assert.equal(code, 0, stderr);
    }
  });

  it('rejects an invalid value, and identifies the variable or flag', async () => {
    const home = tempDir();
    const refused = async (more: Record<string, string>): Promise<string> => {
      const { code, stderr } = await ctx(['hub', 'start'], { cwd: home, env: userEnv(home, more) });
      assert.equal(code, 64);
      return stderr;
    };
    assert.match(
      await refused({ CTX_HUB_APPROVE_REGISTRATIONS: 'maybe' }),
      /CTX_HUB_APPROVE_REGISTRATIONS must be 1 or 0, not "maybe"/,
    );
    assert.match(await refused({ CTX_HUB_PORT: 'http' }), /--port/);
    // Kubernetes sets this variable automatically if a service has a matching name. The value that it sets is not a
    // port number.
    const linked = { CTX_HUB_PORT: 'tcp://10.0.0.7:9900', CTX_HUB_MAX_SESSIONS: 'x' };
    assert.match(await refused(linked), /--max-sessions/);
  });
});
