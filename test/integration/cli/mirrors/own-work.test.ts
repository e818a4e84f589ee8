/** What authors see of their own work in a mirrored project, from the first draft to the merge. */

import assert from 'node:assert/strict';
import { git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { MirroredRepository, replaceText } from '../../../support/mirrored-repository';
import { removeTempDirs } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { type Folder, joinTeam } from '../../../support/team';

describe("an author's own work in a mirrored project", () => {
  let hub: HubProcess;
  let adaHome: Folder;
  let bobHome: Folder;

  before(async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    adaHome = await joinTeam(hub, 'ada');
    bobHome = await joinTeam(hub, 'bob');
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  async function mirror(name: string) {
    const repository = await MirroredRepository.create(name);
    succeeded(await repository.add(hub));
    return {
      repository,
      ada: await repository.connect(adaHome),
      bob: await repository.connect(bobHome),
    };
  }

  async function listUnread(folder: Folder, project: string): Promise<string[]> {
    const feed = await folder.json<{ entries: { title: string }[] }>('feed', '--project', project);
    return feed.entries.map(({ title }) => title).toSorted();
  }

  it('is unread for teammates once it is merged, but not for the author', async () => {
    const { repository, ada, bob } = await mirror('merges');
    git(ada, 'switch', '-qc', 'rail');
    await ada.print('add', 'decision', 'Rail', '-m', 'Use trains.', '--replaces', 'road', '--share');
    await ada.print('add', 'learning', 'Jitter', '-m', 'Add it.', '--share');
    await ada.print('add', 'learning', 'Logs', '-m', 'Keep them.', '--share');
    replaceText(ada, '.context/LEARNINGS.md', 'Keep them.', 'A reviewer rewrote this.');
    await repository.merge(hub, ada);

    assert.deepEqual(await listUnread(bob, 'merges'), ['Jitter', 'Logs', 'Rail', 'Road']);
    assert.deepEqual(await listUnread(ada, 'merges'), ['Logs']);
    assert.match(await ada.print('status'), /Unread: .*\n {2}1 learning from merges\n/);
  });

  it('stays one draft when it moves to a branch, and is withdrawn as one', async () => {
    const { ada, bob } = await mirror('moves');
    await ada.print('add', 'decision', 'Air', '-m', 'Use planes.', '--id', 'air', '--share');
    git(ada, 'switch', '-qc', 'air');
    replaceText(ada, '.context/DECISIONS.md', 'planes', 'drones');
    await ada.print('share', '--changed');

    const { drafts } = await ada.json<{ drafts: { branch: string }[] }>('status');
    assert.deepEqual(
      drafts.map(({ branch }) => branch),
      ['air'],
    );
    await ada.print('withdraw', 'air');
    assert.doesNotMatch(await ada.print('status'), /Your drafts/);
    assert.deepEqual(await listUnread(bob, 'moves'), []);
  });

  it('names its branch as soon as a share has shown that the project is mirrored', async () => {
    const repository = await MirroredRepository.create('late');
    const ada = await repository.connect(adaHome);
    succeeded(await repository.add(hub));
    git(ada, 'switch', '-qc', 'retries');
    await ada.print('add', 'learning', 'Jitter', '-m', 'Add it.', '--share');
    assert.match(await ada.print('add', 'task', 'Add jitter', '--share'), /until retries is merged/);
  });

  it('calls a finished task done in the feed, like its page', async () => {
    const { repository, ada, bob } = await mirror('tasks');
    await ada.print('add', 'task', 'Sell the trucks', '--share');
    await ada.print('task', 'done', 'trucks');
    await repository.merge(hub, ada);
    assert.match(await bob.print('feed'), /\[done\] Sell the trucks/);
  });
});
