/** Version 0.8.0 misread some labels, dates and statuses, and its redactions have only a hash of the whole content. */

import assert from 'node:assert/strict';
import { commit } from '../support/git';
import { type HubProcess, startHub } from '../support/hub-process';
import { operate } from '../support/people';
import { freePort } from '../support/ports';
import { removeTempDirs } from '../support/processes';
import { writeFiles } from '../support/record-repository';
import { unpackReleasedProgram } from '../support/released';
import { joinTeam, openFolder, startProject } from '../support/team';
import { formatAdr, newUpstream } from '../support/upstream';

const CRON = 'docs/adr/SHOP-ADR-PAY-001-cron.md';
const REST = 'docs/adr/SHOP-ADR-PAY-002-rest.md';

const formatMisread = (title: string, decision: string): string =>
  `# ${title}\n\nDate: 6/9/23\n\nThis choice has been superseded by decision: [Queue](0003-queue.md)\n\n## Context\n\nReviewed on 6/22/23.\n\n## Decision\n\n${decision}\n`;

const LEAK = { [CRON]: formatMisread('Use cron', 'Vandelay asked for cron.') };
const CORRECTION = { [CRON]: formatAdr('Use cron', 'Run it nightly.') };
const FILES = {
  ...LEAK,
  [REST]: formatMisread('Use REST', 'Send JSON.'),
  'docs/adr/0003-queue.md': formatAdr('Use a queue'),
};

describe('records that 0.8.0 misread', function () {
  this.timeout(400_000);
  let hub: HubProcess;

  afterEach(() => hub.stop());
  after(removeTempDirs);

  it('are corrected by a mirror without becoming unread, and a redacted text stays held back', async () => {
    const args = ['--port', String(await freePort())];
    hub = await startHub({ args, program: unpackReleasedProgram('cfabd05') });
    const shop = newUpstream('shop', FILES);
    await operate(hub, 'mirror', shop.dir, '--yes');
    const user = await joinTeam(hub, 'ada');
    const [, number = ''] = /"number":(\d+)/.exec(await user.print('show', CRON, '--json')) ?? [];
    await operate(hub, 'redact', number);
    shop.merge(CORRECTION);
    await operate(hub, 'mirror', '--now');
    await operate(hub, 'mirror', '--allow', CRON);
    const reader = await startProject(user, 'web');
    assert.match(await reader.print('list'), /ADR-SHOP-PAY-2 +2023-09-06 +\[check status\]/);
    await reader.look('feed');

    await hub.stop();
    hub = await startHub({ dataDir: hub.dataDir, args });
    await operate(hub, 'mirror', '--now');
    assert.match(await reader.print('list'), /SHOP-ADR-PAY-2 +2023-06-09 +\[obsolete\]/);
    assert.match(await reader.print('show', 'ADR-SHOP-PAY-2'), /Send JSON/);
    assert.match(await reader.print('feed'), /^Nothing new/);

    shop.merge(LEAK);
    await operate(hub, 'mirror', '--now');
    const listed = await reader.print('list', '--json');
    assert.match(listed, /"held":"changed"/);
    assert.doesNotMatch(listed, /Vandelay/);
  });

  it("aren't edited in the checkout that shared them, which doesn't share a redacted text again", async () => {
    const program = unpackReleasedProgram('cfabd05');
    hub = await startHub({ program });
    const released = await startProject(await joinTeam(hub, 'ada', program), 'shop', program);
    writeFiles(released, FILES);
    commit(released);
    for (const path of Object.keys(FILES)) await released.print('share', path);
    await operate(hub, 'redact', '1');
    await released.print('sync');

    const shop = openFolder(released.cwd, released.env);
    assert.match(await shop.print('show', REST, '--json'), /"share_state":"shared"/);
    assert.doesNotMatch(await shop.print('status'), /edited/i);
    await shop.print('share', '--changed');
    const listed = await (await joinTeam(hub, 'bob')).print('list', '--json');
    assert.match(listed, /Send JSON/);
    assert.doesNotMatch(listed, /Vandelay/);
  });
});
