/** `ctx init --json`, as a script would use it. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { removeTempDirs, tempDir } from '../../../support/processes';
import { projectAt, succeeded } from '../../../support/projects';

describe('ctx init', () => {
  after(removeTempDirs);

  it('init --json lists the files it created, and none on a second run', async () => {
    const project = projectAt(tempDir('ctx-init'));
    const first = succeeded(await project.ctx(['init', '--json'])).stdout;
    const made = JSON.parse(first) as { schemaVersion: number; kind: string; created: string[] };
    assert.deepEqual([made.schemaVersion, made.kind, made.created.length], [1, 'initialized', 4]);
    for (const file of made.created) assert.ok(fs.existsSync(file));
    const again = JSON.parse(succeeded(await project.ctx(['init', '--json'])).stdout) as typeof made;
    assert.deepEqual(again.created, []);
  });
});
