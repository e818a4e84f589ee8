/** A hub with mirrored guides serves a client of 0.8.0, is rolled back to that version, and is upgraded again. */

import assert from 'node:assert/strict';
import { filesWith } from '../support/files-with';
import { hubCommand } from '../support/hub-log';
import { type HubProcess, startHub } from '../support/hub-process';
import { operate } from '../support/people';
import { freePort } from '../support/ports';
import { removeTempDirs } from '../support/processes';
import { unpackReleasedProgram } from '../support/released';
import { formatGuide, listServedGuides } from '../support/served-guides';
import { joinTeam, startProject } from '../support/team';
import { formatAdr, newUpstream } from '../support/upstream';

describe('mirrored guides and 0.8.0', () => {
  let hub: HubProcess;

  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('a client notices nothing, and a rollback drops the opt-in but not the holds', async function () {
    this.timeout(400_000);
    const program = unpackReleasedProgram('cfabd05');
    const args = ['--port', String(await freePort())];
    const shop = newUpstream('shop', {
      'docs/adr/0001-cron.md': formatAdr('Use cron'),
      'docs/a.md': formatGuide('Apples'),
      'docs/b.md': formatGuide('Bananas'),
    });
    hub = await startHub({ args });
    const { dataDir } = hub;
    await operate(hub, 'mirror', shop.dir, '--yes');
    const reader = await startProject(await joinTeam(hub, 'ada', program), 'web', program);
    const read = async (): Promise<unknown> => {
      const { code, stderr } = await reader.run('sync');
      return [code, stderr, (await reader.json<{ entries: unknown }>('search', 'cron', 'quarantine')).entries];
    };
    const before = await read();
    assert.match(JSON.stringify(before), /Use cron/);
    await operate(hub, 'mirror', shop.dir, '--guides', '--yes');
    await operate(hub, 'redact', 'shop/docs/a.md');
    assert.equal(await listServedGuides(hub), 'shop/docs/b.md');
    assert.deepEqual(await read(), before);

    await hub.stop();
    hub = await startHub({ dataDir, args, program });
    await operate(hub, 'mirror', '--now');
    assert.match((await hubCommand(dataDir, 'mirror', shop.dir, '--guides', '--yes')).stderr, /older version/);
    assert.deepEqual(await read(), before);

    await hub.stop();
    hub = await startHub({ dataDir, args });
    await operate(hub, 'mirror', '--now');
    assert.deepEqual([await listServedGuides(hub), filesWith(dataDir, 'Bananas')], ['', []]);
    await operate(hub, 'mirror', shop.dir, '--guides', '--yes');
    assert.equal(await listServedGuides(hub), 'shop/docs/b.md');
  });
});
