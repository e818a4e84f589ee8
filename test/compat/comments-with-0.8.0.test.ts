/** Version 0.8.0 published the comments in a record's front matter. */

import assert from 'node:assert/strict';
import { type HubProcess, startHub } from '../support/hub-process';
import { operate } from '../support/people';
import { freePort } from '../support/ports';
import { removeTempDirs } from '../support/processes';
import { unpackReleasedProgram } from '../support/released';
import { joinTeam, openFolder, startProject } from '../support/team';
import { formatAdr, newUpstream } from '../support/upstream';

const withComments = (record: string): string => `---\n# haggle\nteam: a: b\ndeciders: Ada # haggle\n---\n\n${record}`;

describe('records that 0.8.0 mirrored with comments', () => {
  let hub: HubProcess;

  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('lose them without becoming unread, and a redacted text stays held back', async function () {
    this.timeout(400_000);
    const args = ['--port', String(await freePort())];
    const program = unpackReleasedProgram('cfabd05');
    hub = await startHub({ args, program });
    const leak = { 'docs/adr/0001-cron.md': withComments(formatAdr('Use cron', 'Vandelay asked for cron.')) };
    const shop = newUpstream('shop', leak);
    await operate(hub, 'mirror', shop.dir, '--yes');
    await operate(hub, 'redact', '1');
    shop.merge({
      'docs/adr/0001-cron.md': formatAdr('Use cron', 'Run it nightly.'),
      'docs/adr/0002-rest.md': withComments(formatAdr('Use REST')),
    });
    await operate(hub, 'mirror', '--now');
    await operate(hub, 'mirror', '--allow', 'docs/adr/0001-cron.md');
    const reader = await startProject(await joinTeam(hub, 'ada'), 'web');
    assert.match(await reader.print('list', '--json'), /haggle/);
    assert.match(await reader.print('feed'), /^Nothing unread/);

    await hub.stop();
    hub = await startHub({ dataDir: hub.dataDir, args });
    shop.merge(leak);
    await operate(hub, 'mirror', '--now');
    const listed = await reader.print('list', '--json');
    assert.match(listed, /Use REST/);
    assert.match(listed, /nightly/);
    assert.doesNotMatch(listed, /haggle|Vandelay/);
    assert.match(await reader.print('feed'), /^Nothing unread/);

    // The note on that hold harms neither a client of 0.8.0 that shares the cache, nor a hub that is rolled back.
    assert.match(listed, /"held":"changed"/);
    const released = openFolder(reader.cwd, reader.env, program);
    await released.print('sync');
    assert.match(await released.print('list'), /Use cron/);
    assert.match(await reader.print('list'), /file has changed/);
    await hub.stop();
    hub = await startHub({ dataDir: hub.dataDir, args, program });
    await reader.print('sync');
    assert.doesNotMatch(await reader.print('list'), /file has changed/);
  });
});
