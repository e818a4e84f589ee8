/** Version 0.11.0 doesn't know `--add-guides`, and an upgrade must not publish a page that it left out. */

import assert from 'node:assert/strict';
import { hubCommand } from '../support/hub-log';
import { type HubProcess, startHub } from '../support/hub-process';
import { MirrorNodes } from '../support/mirror-nodes';
import { freePort } from '../support/ports';
import { removeTempDirs, tempDir } from '../support/processes';
import { succeeded } from '../support/projects';
import { unpackReleasedProgram } from '../support/released';
import { runCommand } from '../support/run-command';
import { formatGuide, listServedGuides } from '../support/served-guides';
import { newUpstream } from '../support/upstream';

const RELEASE = 'be4bf72';

describe('added guides and 0.11.0 (needs Git history)', () => {
  let hub: HubProcess | undefined;
  let nodes: MirrorNodes | undefined;

  after(async () => {
    await hub?.kill9();
    await nodes?.close();
    removeTempDirs();
  });

  it('are dropped by a rollback, and the next upgrade publishes nothing new', async function () {
    this.timeout(300_000);
    const program = unpackReleasedProgram(RELEASE);
    const args = ['--port', String(await freePort())];
    const shop = newUpstream('shop', {
      'docs/start.md': formatGuide('Start'),
      'docs/contracts/basket.md': formatGuide('Basket'),
      'app/public/docs/stuck.md': formatGuide('Stuck'),
    });
    hub = await startHub({ args });
    const { dataDir } = hub;
    succeeded(await hubCommand(dataDir, 'mirror', shop.dir, '--guides', '--add-guides', 'docs/contracts', '--yes'));
    assert.equal(await listServedGuides(hub), 'shop/docs/contracts/basket.md shop/docs/start.md');

    await hub.stop();
    hub = await startHub({ dataDir, args, program });
    const update = ['hub', 'mirror', '--now', '--data-dir', dataDir];
    succeeded(await runCommand(update, { cwd: tempDir(), env: shop.env, program }));
    assert.equal(await listServedGuides(hub), 'shop/docs/start.md');

    await hub.stop();
    hub = await startHub({ dataDir, args });
    succeeded(await hubCommand(dataDir, 'mirror', '--now'));
    assert.equal(await listServedGuides(hub), 'shop/docs/start.md');
  });

  it("are dropped by a cluster's rollback too", async function () {
    this.timeout(600_000);
    const shop = newUpstream('shop', {
      'docs/start.md': formatGuide('Start'),
      'docs/contracts/basket.md': formatGuide('Basket'),
    });
    nodes = await MirrorNodes.start('Raft');
    const [runner] = nodes.all;
    await runner.run('mirror', shop.dir, '--guides', '--add-guides', 'docs/contracts', '--yes');
    await nodes.waitForGuides('shop/basket shop/start');

    for (const program of [unpackReleasedProgram(RELEASE), undefined]) {
      for (const node of nodes.all) {
        await node.restart(program);
        await nodes.waitUntilHealthy();
      }
      await runner.run('mirror', '--now');
      await nodes.waitForGuides('shop/start', [runner]);
    }
    await nodes.waitForGuides('shop/start');
  });
});
