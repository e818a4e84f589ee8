/** A restore changes no entry's stage: a draft that is resent stays a draft, and one that was merged counts again. */

import assert from 'node:assert/strict';
import { commit, edit, git } from '../../support/git';
import { backupTarget, hubCommand, logEntries } from '../../support/hub-log';
import { type HubProcess, startHub } from '../../support/hub-process';
import { hasGit, removeTempDirs } from '../../support/processes';
import { type CliProject, succeeded } from '../../support/projects';
import { story } from '../../support/story';
import { type Folder, joinTeam, readDecisions, startProject } from '../../support/team';
import { createTwoClones, output } from '../../support/two-clones';

const UNMERGED = ['current: Give up after thirty seconds.', 'current: Retry twice.', 'draft: Give up at once.'];
const MERGED = ['current: Give up at once.', 'current: Retry once.', 'obsolete: Give up after thirty seconds.'];

story('drafts after a restore (needs Git)', () => {
  let hub: HubProcess;
  let ada: CliProject;
  let bob: CliProject;
  let reader: Folder;
  let beforeDrafts = '';
  let beforeMerge = '';

  async function backUp(): Promise<string> {
    const backup = backupTarget();
    succeeded(await hubCommand(hub.dataDir, 'backup', backup));
    return backup;
  }

  async function restore(backup: string): Promise<void> {
    await hub.stop();
    succeeded(await hubCommand(hub.dataDir, 'restore', backup, '--yes'));
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });
  }

  async function read(): Promise<string[]> {
    await reader.print('sync');
    return readDecisions(reader, 'shop');
  }

  before(async function () {
    if (!hasGit) this.skip();
    hub = await startHub();
    reader = await startProject(await joinTeam(hub, 'cy'), 'web');
    const team = await createTwoClones(hub, 'shop');
    ({ ada, bob } = team);
    await output(ada, 'add', 'decision', 'Retries', '-m', 'Retry twice.', '--share');
    commit(ada);
    git(ada, 'push', '-q');
    beforeDrafts = await backUp();
    git(ada, 'switch', '-qc', 'try');
    await output(ada, 'add', 'decision', 'No waiting', '-m', 'Give up at once.', '--replaces', team.id, '--share');
    edit(ada, 'DECISIONS.md', 'twice', 'once');
    await output(ada, 'share', '--changed');
    commit(ada);
    git(ada, 'push', '-q', 'origin', 'try');
    git(ada, 'switch', '-q', 'main');
    git(bob, 'pull', '-q');
    await output(bob, 'sync');
    assert.deepEqual(await read(), UNMERGED);
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  it('resends a new entry, a retirement and an edit as drafts, even from the default branch', async () => {
    const listVersions = () => logEntries(hub.dataDir).map(({ id, meta }) => [id, meta?.draft]);
    const versions = listVersions();
    await restore(beforeDrafts);
    assert.equal(listVersions().length, 2);
    for (const clone of [bob, ada]) await output(clone, 'sync');
    assert.deepEqual(listVersions(), versions);
    assert.deepEqual(await read(), UNMERGED);
  });

  it('makes them count after their merge', async () => {
    beforeMerge = await backUp();
    git(bob, 'merge', '-q', '--squash', 'origin/try');
    commit(bob);
    git(bob, 'push', '-q');
    await output(bob, 'sync');
    assert.deepEqual(await read(), MERGED);
  });

  it('keeps the drafts of a backup, until a clone other than the first finds them merged', async () => {
    git(ada, 'pull', '-q');
    await output(ada, 'sync');
    const lineCount = logEntries(hub.dataDir).length;
    await restore(beforeMerge);
    assert.deepEqual(await read(), UNMERGED);
    await output(ada, 'sync');
    assert.deepEqual(await read(), MERGED);
    await output(bob, 'sync');
    assert.equal(logEntries(hub.dataDir).length, lineCount);
  });

  for (const first of ['their author', 'the clone that found the merge']) {
    it(`makes them count again if the hub lost both them and their merge, and ${first} syncs first`, async () => {
      await restore(beforeDrafts);
      for (const clone of first === 'their author' ? [ada, bob] : [bob, ada, bob]) await output(clone, 'sync');
      assert.deepEqual(await read(), MERGED);
    });
  }
});
