/** `ctx hub recover --force` saves the node's Raft log in its data directory, where an erasure must reach it. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { publishAnywhere } from '../../support/cluster-clients';
import { startCluster } from '../../support/cluster-processes';
import { hubCommand, published } from '../../support/hub-log';
import { registerClient } from '../../support/hub-process';
import { removeTempDirs } from '../../support/processes';
import { succeeded } from '../../support/projects';

describe('the state that a recovery has saved', () => {
  after(removeTempDirs);

  it('loses a text that is redacted later', async () => {
    const [node = assert.fail()] = (await startCluster(1)).nodes;
    const { token } = await registerClient(node.hub, 'alpha');
    await publishAnywhere([node], token, published('door', 'The code is walrus-seven.'));
    await node.hub.stop();
    const { stdout } = succeeded(await hubCommand(node.dataDir, 'recover', '--force', '--json'));
    const logFolder = path.join((JSON.parse(stdout) as { copy: string }).copy, 'raft', 'log');
    const hasText = (): boolean =>
      fs.readdirSync(logFolder).some((name) => fs.readFileSync(path.join(logFolder, name)).includes('walrus-seven'));

    const hub = await node.restart();
    try {
      assert.ok(hasText());
      succeeded(await hubCommand(node.dataDir, 'redact', 'alpha/door'));
      assert.ok(!hasText());
    } finally {
      await hub.kill9();
    }
  });
});
