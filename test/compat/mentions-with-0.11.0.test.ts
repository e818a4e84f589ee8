/** Mentions on a hub that doesn't give the names of its users. */

import assert from 'node:assert/strict';
import { startHub } from '../support/hub-process';
import { removeTempDirs } from '../support/processes';
import { succeeded } from '../support/projects';
import { unpackReleasedProgram } from '../support/released';
import { joinTeam, startProject } from '../support/team';

describe('mentions on a hub of 0.11.0 (needs Git history)', function () {
  this.timeout(300_000);
  after(removeTempDirs);

  it('a share names the users in the cache, and gives no warning', async () => {
    const hub = await startHub({ program: unpackReleasedProgram('be4bf72') });
    try {
      const ada = await startProject(await joinTeam(hub, 'ada-king'), 'shop');
      const bob = await startProject(await joinTeam(hub, 'bob'), 'web');
      await ada.print('add', 'learning', 'Keys rotate weekly', '-m', 'The vault does it.', '--share');
      await bob.print('sync');
      const shared = await bob.run('add', 'learning', 'Logs are kept', '-m', 'Ask @ada or @zed.', '--share');
      assert.equal(succeeded(shared).stderr, 'Mentions ada-king.\n');
    } finally {
      await hub.stop();
    }
  });
});
