/** Version 0.12.0 took some of a template's choices for a status. */

import assert from 'node:assert/strict';
import { commit } from '../support/git';
import { type HubProcess, startHub } from '../support/hub-process';
import { operate } from '../support/people';
import { freePort } from '../support/ports';
import { removeTempDirs } from '../support/processes';
import { formatAdr, writeFiles } from '../support/record-repository';
import { adr } from '../support/record-trees';
import { unpackReleasedProgram } from '../support/released';
import { joinTeam, openFolder, startProject } from '../support/team';
import { newUpstream } from '../support/upstream';

const MENU = '{proposed | rejected | accepted | superseded by ADR-0123}';
const FILES = {
  'docs/adr/0001-cron.md': adr('Use cron', MENU),
  'docs/adr/0002-fax.md': adr('Use fax', '![Badge](img/4.svg)'),
  'docs/adr/0003-tape.md': adr('Use tape', 'Mothballed'),
  'docs/adr/0004-disk.md': adr('Use disks'),
};

describe('statuses that 0.12.0 has published (needs Git history)', function () {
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

  it("aren't edited in the checkout that shared them, which doesn't share a redacted text again", async () => {
    const program = unpackReleasedProgram('f6ba083');
    hub = await startHub({ program });
    const released = await startProject(await joinTeam(hub, 'ada', program), 'shop', program);
    const records = {
      'docs/adr/0001-cron.md': formatAdr('Use cron', MENU, 'Ask Vandelay.'),
      'docs/adr/0002-fax.md': formatAdr('Use fax', MENU),
    };
    writeFiles(released, records);
    commit(released);
    for (const path of Object.keys(records)) await released.print('share', path);
    await operate(hub, 'redact', '1');
    await released.print('sync');

    const shop = openFolder(released.cwd, released.env);
    assert.doesNotMatch(await shop.print('status'), /edited|changed/i);
    await shop.print('share', '--changed');
    const listed = await (await joinTeam(hub, 'bob')).print('list', '--json');
    assert.match(listed, /Use fax/);
    assert.doesNotMatch(listed, /Vandelay/);
  });
});
