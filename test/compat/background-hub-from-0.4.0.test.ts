/** Version 0.4.0 knows nothing about saved options, so it neither uses nor removes them. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { readHubFile } from '../../core/machine/local-hub/hub-file';
import { followAdvice } from '../support/advice';
import { freePort, NETWORK_ADDRESS } from '../support/ports';
import { CTX, removeTempDirs, tempDir, userEnv } from '../support/processes';
import { unpackReleasedProgram } from '../support/released';
import { runCommand } from '../support/run-command';

describe('a background hub that 0.4.0 started', () => {
  after(removeTempDirs);

  it('is reported as locking its users out, and never reopens with older options (skipped without a network address)', async function () {
    if (NETWORK_ADDRESS === undefined) this.skip();
    const home = tempDir();
    const old = unpackReleasedProgram('43802b8');
    const port = String(await freePort());
    const hub = (program: string, ...args: readonly string[]) =>
      runCommand(['hub', ...args], { cwd: home, env: userEnv(home), program });
    try {
      await hub(CTX, 'start', '--daemon', '--host', '0.0.0.0', '--port', port);
      const { stdout } = await hub(CTX, 'invite', 'ada', '--address', `${NETWORK_ADDRESS}:${port},localhost:1`);
      await followAdvice(stdout, 'ctx join', { cwd: home, env: userEnv(tempDir()), program: old });
      await hub(CTX, 'stop');

      await hub(old, 'start', '--daemon', '--port', port, '--approve-registrations');
      const status = await hub(CTX, 'status', '--exit-code');
      assert.match(status.stdout, /ada can't reach it/);
      assert.equal(status.code, 1);
      await hub(old, 'stop');

      const { stderr } = await hub(CTX, 'start', '--daemon', '--port', port);
      assert.match(stderr, /0\.4\.0 has started the hub since[^]*ada can't reach it/);
      assert.equal(readHubFile(path.join(home, '.ctx/hub-data'))?.address, `127.0.0.1:${port}`);
    } finally {
      await hub(CTX, 'stop');
    }
  });
});
