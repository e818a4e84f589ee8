/** Version 0.12.0 took some of a template's choices for a status. */

import assert from 'node:assert/strict';
import { type HubProcess, startHub } from '../support/hub-process';
import { operate } from '../support/people';
import { freePort } from '../support/ports';
import { removeTempDirs } from '../support/processes';
import { adr } from '../support/record-trees';
import { unpackReleasedProgram } from '../support/released';
import { joinTeam, startProject } from '../support/team';
import { newUpstream } from '../support/upstream';

const FILES = {
  'docs/adr/0001-cron.md': adr('Use cron', '{proposed | rejected | accepted | superseded by ADR-0123}'),
  'docs/adr/0002-fax.md': adr('Use fax', '![Badge](img/4.svg)'),
  'docs/adr/0003-tape.md': adr('Use tape', 'Mothballed'),
  'docs/adr/0004-disk.md': adr('Use disks'),
};

describe('statuses that 0.12.0 has mirrored (needs Git history)', function () {
  this.timeout(400_000);
  let hub: HubProcess;

  afterEach(() => hub.stop());
  after(removeTempDirs);

  it('are published again only if they were misread, and without becoming unread', async () => {
    const args = ['--port', String(await freePort())];
    hub = await startHub({ args, program: unpackReleasedProgram('f6ba083') });
    await operate(hub, 'mirror', newUpstream('shop', FILES).dir, '--yes');
    const reader = await startProject(await joinTeam(hub, 'ada'), 'web');
    assert.match(await reader.print('list'), /\[rejected\] Use cron/);
    await reader.look('feed');

    await hub.stop();
    hub = await startHub({ dataDir: hub.dataDir, args });
    await operate(hub, 'mirror', '--now');
    assert.equal((await reader.print('list')).match(/\[check status\] Use (?:cron|fax|tape)/g)?.length, 3);
    assert.match(await reader.print('feed'), /^Nothing new/);
    const { entries } = await reader.json<{ entries: { title: string; sequence: number }[] }>('list');
    const republished = entries.filter(({ sequence }) => sequence > Object.keys(FILES).length);
    assert.deepEqual(
      republished.map(({ title }) => title),
      ['Use cron'],
    );
  });
});
