/**
 * FM-68: a hub that has lost its key refuses to start instead of generating a new key, which every client would reject.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { expectDown, expectHealthy } from '../../support/hub-health';
import { refusedStart } from '../../support/hub-log';
import { startHub } from '../../support/hub-process';
import { removeTempDirs } from '../../support/processes';
import { connect, newProject, succeeded } from '../../support/projects';

describe('FM-68: hub.key is lost', () => {
  after(removeTempDirs);

  it('suggests where to find the key, and starts once it is restored or with --new-key', async () => {
    const hub = await startHub();
    const project = await newProject('alpha');
    await connect(project, hub);
    assert.equal((await hub.stop()).code, 0);
    const file = path.join(hub.dataDir, 'hub.key');
    const key = fs.readFileSync(file);
    fs.rmSync(file);
    for (const attempt of [1, 2]) {
      const refused = await refusedStart(hub.dataDir);
      assert.equal(refused.code, 78, `${attempt}: ${refused.stderr}`);
      assert.match(refused.stderr, /hub\.key is missing.*from a backup.*--new-key/);
    }
    await expectDown(hub);
    fs.writeFileSync(file, key, { mode: 0o600 });
    const args = ['--port', String(hub.port)];
    const again = await startHub({ dataDir: hub.dataDir, args });
    succeeded(await project.ctx(['connection', 'publish', 'learning', 'It is still the same hub']));
    await expectHealthy(again);
    assert.equal((await again.stop()).code, 0);

    fs.rmSync(file);
    const other = await startHub({ dataDir: hub.dataDir, args: [...args, '--new-key'] });
    const { code, stderr } = await project.ctx(['connection', 'status']);
    assert.notEqual(code, 0, stderr);
    await connect(project, other);
    assert.equal((await other.stop()).code, 0);
  });
});
