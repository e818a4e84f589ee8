/** What a user is told who shares erased or hidden text under another name, and how the correction gets through. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { logEntries } from '../../../support/hub-log';
import { operate } from '../../../support/people';
import { hasGit, removeTempDirs } from '../../../support/processes';
import { RestorableHub } from '../../../support/restorable-hub';
import { type Folder, joinTeam, startProject } from '../../../support/team';

const LESSON = 'Export their data before they leave.';

describe('text under another name (needs Git)', function () {
  this.timeout(120_000);
  let hub: RestorableHub;
  let ada: Folder;

  const writeLearning = (heading: string): void =>
    fs.writeFileSync(
      path.join(ada.cwd, '.context/LEARNINGS.md'),
      `# Learnings\n\n## [2026-03-14-093000] ${heading}\n\n**Lesson**: ${LESSON}\n`,
    );
  const listVersions = () => logEntries(hub.dataDir).filter(({ content }) => content.includes(LESSON));

  before(async function () {
    if (!hasGit) this.skip();
    hub = await RestorableHub.start('a single hub', undefined);
    ada = await startProject(await joinTeam(hub.first, 'ada'), 'shop');
  });
  after(async () => {
    await (hub as RestorableHub | undefined)?.stop('kill9');
    removeTempDirs();
  });

  it('is rejected, also after a restore, and the advice corrects a title', async () => {
    const backup = await hub.backUp();
    writeLearning('Walrus Bank laeves');
    await ada.print('share', '--type', 'learning');
    const id = listVersions()[0]?.id ?? '';
    await operate(hub.first, 'redact', `shop/${id}`);
    await hub.restore(backup, { auditFile: hub.copyAuditLog() });
    await ada.print('sync');

    writeLearning('Walrus Bank leaves');
    assert.equal((await ada.run('share', '--type', 'learning')).code, 65);
    assert.deepEqual(listVersions(), []);
    const status = await ada.print('status');
    assert.match(status, /Rejected: \S+, "Walrus Bank leaves": /);
    const [, comment, command = ''] = /put (<!--.*?-->) .* run: ctx (.*)/.exec(status) ?? assert.fail(status);

    writeLearning(`A customer leaves ${comment}`);
    await ada.print(...command.split(' '));
    assert.deepEqual(
      listVersions().map(({ supersedes }) => supersedes),
      [id],
    );
  });

  it('is rejected without a reason for a user who may not read the project', async () => {
    const machine = await joinTeam(hub.first, 'eve');
    await operate(hub.first, 'client', 'grant', 'eve', '--origins', 'web');
    await ada.print('add', 'learning', 'The outage', '-m', 'Carol did it.', '--id', 'outage', '--share');
    await operate(hub.first, 'hide', 'shop/outage');
    const eve = await startProject(machine, 'shop');
    const { stderr } = await eve.run('add', 'learning', 'A guess', '-m', 'Carol did it.', '--share');
    assert.match(stderr, /doesn't accept this entry/);
    assert.doesNotMatch(stderr, /outage|hidden/);
  });
});
