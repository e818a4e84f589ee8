/** ADRs that a released version read differently when it shared them don't count as edited, and stay erased. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { logEntries } from '../support/hub-log';
import { startHub } from '../support/hub-process';
import { projectSession } from '../support/people';
import { removeTempDirs } from '../support/processes';
import { logOf } from '../support/projects';
import { Recording } from '../support/recording';
import { joinTeam, startProject } from '../support/team';

describe('recorded checkouts that have shared ADRs', () => {
  afterEach(removeTempDirs);

  for (const [name, keptFile, keptText] of [
    ['shared-labels', 'docs/adr/SHOP-ADR-PAY-002-rest.md', /Send JSON/],
    ['shared-replacements', 'docs/adr/0002-receipts.md', /Send receipts/],
    ['shared-status-menus', 'docs/adr/0002-fax.md', /Use fax/],
  ] as const)
    it(`have no edits, and don't share a redacted text again: ${name}`, async () => {
      const recording = await Recording.unpack(name);
      await recording.startHub();
      const shop = recording.openFolder('ada', 'shop');
      assert.match(await shop.print('show', keptFile, '--json'), /"share_state":"shared"/);
      assert.doesNotMatch(await shop.print('status'), /edited|changed/i);

      await shop.print('share', '--changed');
      const listed = await (await recording.join('bob')).print('list', '--json');
      assert.match(listed, keptText);
      assert.doesNotMatch(listed, /Vandelay/);
    });

  it('show the opening instead of a stray sentence that was hashed as the summary, and keep a retraction', async () => {
    const recording = await Recording.unpack('shared-summaries');
    const logLength = logOf(recording).length;
    await recording.startHub();
    const shop = recording.openFolder('ada', 'shop');
    await shop.print('share', '--changed');
    const { stdout, stderr } = await shop.run('share', 'docs/adr/0002-tapes.md');
    assert.match(stdout + stderr, /retracted/);
    assert.equal(logOf(recording).length, logLength);

    const reader = await recording.join('bob');
    const digest = await reader.print('feed', '--markdown', '--since', '7d');
    assert.match(digest, /Old photos move to cheaper disks/);
    assert.doesNotMatch(digest, /banner|Vandelay/);
    assert.match(await reader.print('show', '1', '--json'), /\*\*Decision\*\*: There is a banner/);
  });
});

describe('a proposal that was shared as current, because its status was misread', () => {
  after(removeTempDirs);

  it('can be accepted', async () => {
    const hub = await startHub();
    try {
      const shop = await startProject(await joinTeam(hub, 'ada'), 'shop');
      const file = path.join(shop.cwd, 'docs/adr/0001-cron.md');
      fs.mkdirSync(path.dirname(file), { recursive: true });
      fs.writeFileSync(file, '# Cron\n\n*Status: Proposed · Date: 2026-04-03*\n\n## Decision\n\nUse cron.\n');
      await shop.print('share', 'ADR-1');
      const { id, type, timestamp, content } = logEntries(hub.dataDir).at(-1) ?? assert.fail();
      const misread = content.replace('**Status**: Proposed\n\n', '');
      const session = await projectSession(shop, 'shop');
      await session.publish([{ id: `${id}.old`, type, timestamp, content: misread, supersedes: id }]);
      await session.close();
      await shop.print('sync');

      assert.match(await shop.print('accept', 'ADR-1'), /^Accepted: Cron/);
      assert.match(fs.readFileSync(file, 'utf8'), /\*Status: Accepted · Date/);
      assert.match(logEntries(hub.dataDir).at(-1)?.content ?? '', /\*Status: Accepted · Date/);
    } finally {
      await hub.stop();
    }
  });
});
