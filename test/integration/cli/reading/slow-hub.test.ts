/** What commands say, and how long they are willing to wait, while the hub doesn't respond. */

import assert from 'node:assert/strict';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { removeTempDirs } from '../../../support/processes';
import { type Folder, joinTeam, openFolder, startProject } from '../../../support/team';

describe('a frozen hub (not run on Windows)', () => {
  let hub: HubProcess | undefined;
  let web: Folder;

  const withWait = (seconds: string): Folder => openFolder(web.cwd, { ...web.env, CTX_WAIT_SECONDS: seconds });

  before(async function () {
    if (process.platform === 'win32') this.skip();
    hub = await startHub();
    web = await startProject(await joinTeam(hub, 'lena'), 'web');
    await web.print('sync');
    delete web.env['CTX_WAIT_SECONDS'];
    hub.process.process.kill('SIGSTOP');
  });
  after(async () => {
    hub?.process.process.kill('SIGCONT');
    await hub?.stop();
    removeTempDirs();
  });

  it('gets the time that CTX_WAIT_SECONDS allows from every command, even after a hook has given up', async () => {
    const patient = withWait('5.5');
    assert.match((await patient.run('agent', '--hook', '--format', 'text')).stderr, /within 400 ms/);
    const commands = [['feed'], ['status'], ['add', 'decision', 'Use Stripe', '-m', 'It is cheaper.', '--share']];
    for (const { stdout, stderr } of await Promise.all(commands.map((args) => patient.run(...args))))
      assert.match(stdout + stderr, /(?:within|after) 5\.[1-5] s/);
  });

  it("isn't taken for a hub without news", async () => {
    // After this timeout, the feed doesn't wait again.
    await web.run('list');
    for (const args of [[], ['--since', '1d'], ['--markdown']]) {
      const { stdout, stderr } = await web.run('feed', ...args);
      assert.match(stdout + stderr, /Couldn't check for new entries/);
      assert.doesNotMatch(stdout + stderr, /Nothing (?:new|unread)/);
    }
  });

  it("isn't said to have been waited for when it was skipped", async () => {
    await web.run('list');
    const { stderr } = await web.run('list');
    assert.match(stderr, /Didn't ask the hub/);
    assert.doesNotMatch(stderr, /within/);
  });

  it('is asked again after a timeout, if CTX_WAIT_SECONDS is set', async () => {
    const patient = withWait('4');
    assert.match((await patient.run('feed')).stderr, /warning/);
    hub?.process.process.kill('SIGCONT');
    assert.doesNotMatch((await patient.run('feed')).stderr, /warning/);
  });
});
