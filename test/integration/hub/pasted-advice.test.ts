/** The commands that `ctx hub` suggests work when they are pasted, whatever the data directory is called. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { followAdvice } from '../../support/advice';
import { freePort } from '../../support/ports';
import { removeTempDirs, tempDir, userEnv } from '../../support/processes';
import { runCommand } from '../../support/run-command';

describe('hub advice', () => {
  after(removeTempDirs);

  it('leads through permissions, a restore, a repair and a restart (needs a POSIX shell)', async function () {
    if (process.platform === 'win32') this.skip();
    const home = tempDir();
    const at = { cwd: home, env: userEnv(home) };
    const dataDir = path.join(home, "Bo's $hub (old)");
    const hub = async (...args: readonly string[]): Promise<string> => {
      const { stdout, stderr } = await runCommand(['hub', ...args, '--data-dir', dataDir], at);
      return stdout + stderr;
    };
    try {
      fs.mkdirSync(dataDir);
      fs.chmodSync(dataDir, 0o755);
      const start = ['start', '--daemon', '--port', String(await freePort())];
      await followAdvice(await hub(...start), 'chmod', at);
      await hub(...start);
      await followAdvice(await hub('repair', '--rebuild-meta'), 'ctx hub stop', at);
      const backedUp = await hub('backup', 'back up');
      const fill = { '--data-dir': '--yes --data-dir' };
      const restored = await followAdvice(backedUp, 'ctx hub restore', { ...at, fill });
      await followAdvice(restored.stdout, 'ctx hub start', at);
      await hub('stop');
      fs.writeFileSync(path.join(dataDir, 'meta.json'), '{');
      await followAdvice(await hub(...start), 'ctx hub repair', at);
      await followAdvice(await hub('status'), 'ctx hub start', at);
      assert.match(await hub('status'), /^Hub ID/m);
    } finally {
      await hub('stop');
    }
  });
});
