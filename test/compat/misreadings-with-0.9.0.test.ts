/** Version 0.9.0 took some partial replacements for whole ones, a template for a record, and a comment for a status. */

import assert from 'node:assert/strict';
import { commit } from '../support/git';
import { type HubProcess, startHub } from '../support/hub-process';
import { operate } from '../support/people';
import { freePort } from '../support/ports';
import { removeTempDirs } from '../support/processes';
import { formatAdr, writeFiles } from '../support/record-repository';
import { unpackReleasedProgram } from '../support/released';
import { joinTeam, openFolder, startProject } from '../support/team';
import { newUpstream } from '../support/upstream';

const MAIL = 'docs/adr/0001-mail.md';
const RECEIPTS = 'docs/adr/0002-receipts.md';
const CRON = 'docs/adr/0003-cron.md';
const LEAK = { [CRON]: formatAdr('Use cron', 'Superseded by ADR-2, but only where jobs overlap', 'Ask Vandelay.') };
const RECORDS = {
  ...LEAK,
  [MAIL]: formatAdr('Send mail'),
  [RECEIPTS]: formatAdr('Send receipts', 'Accepted\n\nSupersedes [ADR 1](0001-mail.md)\nOption B'),
};
const OTHER_FILES = {
  'docs/adr/adr_0000.md': formatAdr('Name the choice', 'Proposed or Accepted or Rejected'),
  '.context/DECISIONS.md':
    '# Decisions\n\n## [2025-01-05-101500] Print labels\n\n<!--\n**Status**: Rejected\n-->\n\n**Status**: Accepted\n\n**Context**: Ink fades.\n',
};

describe('records that 0.9.0 misread', function () {
  this.timeout(400_000);
  let hub: HubProcess;

  afterEach(() => hub.stop());
  after(removeTempDirs);

  it('are corrected in a mirror and a cache without becoming unread, and a redacted text stays held back', async () => {
    const program = unpackReleasedProgram('19596d6');
    const args = ['--port', String(await freePort())];
    hub = await startHub({ args, program });
    const shop = newUpstream('shop', { ...RECORDS, ...OTHER_FILES });
    await operate(hub, 'mirror', shop.dir, '--yes');
    const released = await startProject(await joinTeam(hub, 'ada', program), 'web', program);
    const [, number = ''] = /"number":(\d+)/.exec(await released.print('show', `shop/ADR-3`, '--json')) ?? [];
    await operate(hub, 'redact', number);
    shop.merge({ [CRON]: formatAdr('Use cron') });
    await operate(hub, 'mirror', '--now');
    await operate(hub, 'mirror', '--allow', CRON);
    await released.print('sync');
    const before = await released.print('list', '--status', 'current');
    assert.match(before, /Name the choice/);
    assert.doesNotMatch(before, /Send mail|Print labels/);
    const reader = openFolder(released.cwd, released.env);
    await reader.look('feed');

    await hub.stop();
    hub = await startHub({ dataDir: hub.dataDir, args });
    await operate(hub, 'mirror', '--now');
    await reader.print('sync');
    const current = await reader.print('list', '--status', 'current');
    for (const title of [/Send mail/, /Print labels/]) assert.match(current, title);
    assert.doesNotMatch(current, /Name the choice/);
    assert.match(await reader.print('feed'), /^Nothing new/);

    shop.merge(LEAK);
    await operate(hub, 'mirror', '--now');
    await reader.print('sync');
    const listed = await reader.print('list', '--json');
    assert.match(listed, /"held":"changed"/);
    assert.doesNotMatch(listed, /Vandelay/);
  });

  it("aren't edited in the checkout that shared them, which doesn't share a redacted text again", async () => {
    const program = unpackReleasedProgram('19596d6');
    hub = await startHub({ program });
    const released = await startProject(await joinTeam(hub, 'ada', program), 'shop', program);
    writeFiles(released, RECORDS);
    commit(released);
    for (const path of Object.keys(RECORDS)) await released.print('share', path);
    await operate(hub, 'redact', '1');
    await released.print('sync');

    const shop = openFolder(released.cwd, released.env);
    assert.doesNotMatch(await shop.print('status'), /edited/i);
    await shop.print('share', '--changed');
    const listed = await (await joinTeam(hub, 'bob')).print('list', '--json');
    assert.match(listed, /Send receipts/);
    assert.doesNotMatch(listed, /Vandelay/);
  });
});
