/** The check and update jobs on a real Gitea, in situations that the rollout doesn't reach. */

import assert from 'node:assert/strict';
import { assertJob, createCiToken, formatSqlRule } from '../support/code-host/hosted-project';
import { type HubProcess, startHub } from '../support/hub-process';
import { CTX, removeTempDirs, tempDir, until } from '../support/processes';
import { projectAt } from '../support/projects';
import { story } from '../support/story';
import { ForgeRepository, publishRelease, readRecordedJobs, RELEASE_TAG } from './forge-repository';
import { GiteaRunner } from './gitea-runner';
import { type GiteaPull, GiteaServer } from './gitea-server';
import { FORGE_HINT, hasForgePrograms } from './programs';

const BRANCH = 'ctx/update-rules';
const SETUP = ['ci', 'setup', '--from', `acme/ctx-hub@${RELEASE_TAG}`];

describe(`the jobs on Gitea${FORGE_HINT}`, function () {
  this.timeout(600_000);
  let gitea: GiteaServer;
  let hub: HubProcess;
  let runner: GiteaRunner;

  const saveSecret = (name: string, secret: string, data: string): Promise<unknown> =>
    gitea.api('operator', `PUT /repos/acme/${name}/actions/secrets/${secret}`, { data });
  const invite = (to: HubProcess, ...args: readonly string[]): Promise<string> =>
    createCiToken(to, projectAt(tempDir()), ...args);

  before(async function () {
    if (!hasForgePrograms) this.skip();
    [gitea, hub] = await Promise.all([GiteaServer.start(), startHub()]);
    const actionPath = await publishRelease(gitea);
    runner = await new GiteaRunner(gitea, { actionPath, usesAct: (name) => name === 'legacy' }).start();
  });
  after(async () => {
    await (runner as GiteaRunner | undefined)?.stop();
    await Promise.all([(gitea as GiteaServer | undefined)?.stop(), (hub as HubProcess | undefined)?.stop()]);
    removeTempDirs();
  });

  it("keeps one comment with the job's own token, from a workflow that 0.2.0 wrote, while the hub is down", async () => {
    const legacy = await ForgeRepository.create(gitea, 'legacy');
    await legacy.commit({ ...formatSqlRule('Use TIMESTAMPTZ'), 'old.sql': 'at TIMESTAMP\n' });
    await legacy.run(process.execPath, CTX, ...SETUP, '--host', 'github');
    await legacy.push(await readRecordedJobs('github', '.github/workflows/ctx.yml'));
    const stopped = await startHub();
    await saveSecret('legacy', 'CTX_JOIN', await invite(stopped, 'reader', '--agent'));
    await stopped.stop();

    await legacy.switchTo('orders', 'main');
    await legacy.push({ 'orders.sql': 'at TIMESTAMP\n' });
    const { number } = await gitea.openPull('legacy', 'orders');
    assertJob(await runner.waitForJob('legacy', 'check'), 1, /orders\.sql:1:4 {2}error/);
    const lookalike = '<!-- ctx review -->\nCopied from another pull request';
    await gitea.api('developer', `POST /repos/acme/legacy/issues/${number}/comments`, { body: lookalike });

    await legacy.push({ 'orders.sql': 'at TIMESTAMP\nuntil TIMESTAMP\n' });
    assertJob(await runner.waitForJob('legacy', 'check'), 1);
    const [comment, ...others] = await gitea.readComments('legacy', number);
    assert.match(comment ?? '', /Rule check: 2 errors/);
    assert.deepEqual(others, [lookalike]);

    await legacy.push({ 'orders.sql': 'at TIMESTAMPTZ\n' });
    assertJob(await runner.waitForJob('legacy', 'check'), 0, /Skipped entries from other projects/);
    assert.deepEqual(await gitea.readComments('legacy', number), [lookalike]);
  });

  story('the update job', () => {
    let platform: ForgeRepository;
    let shop: ForgeRepository;
    const unrelated: GiteaPull[] = [];
    let number = 0;

    async function changeRule(title: string): Promise<void> {
      await platform.push(formatSqlRule(title));
      assertJob(await runner.waitForJob('platform', 'share'), 0);
    }

    async function update(pattern: RegExp, code = 0): Promise<void> {
      await gitea.api('operator', 'POST /repos/acme/shop/actions/workflows/ctx.yml/dispatches', { ref: 'main' });
      const job = await runner.waitForJob('shop', 'update');
      assertJob(job, code, pattern);
      assert.doesNotMatch(job.log, /Couldn't/);
      number = Number(/pulls\/(\d+)/.exec(job.log)?.[1]);
    }

    async function isMergeScheduled(): Promise<boolean> {
      // Gitea rejects a second request to schedule a merge.
      const route = `/repos/acme/shop/pulls/${number}/merge`;
      const body = { Do: 'merge', merge_when_checks_succeed: true };
      // After a push, it returns 405 until it has checked the branch for conflicts.
      const { status } = await until('Gitea has checked the branch', async () => {
        const response = await gitea.request('developer', `POST ${route}`, body);
        return response.status !== 405 && response;
      });
      if (status === 201) await gitea.api('developer', `DELETE ${route}`);
      assert.ok(status === 201 || status === 409, `status ${status}`);
      return status === 409;
    }

    before(async () => {
      platform = await ForgeRepository.create(gitea, 'platform');
      await platform.run(process.execPath, CTX, 'join', await invite(hub, 'ada'));
      await platform.run(process.execPath, CTX, ...SETUP, '--host', 'gitea', '--connect');
      await saveSecret('platform', 'CTX_SHARE', await invite(hub, '--repository', 'platform'));
      await changeRule('First');

      shop = await ForgeRepository.create(gitea, 'shop');
      await shop.run(process.execPath, CTX, 'join', await invite(hub, 'bob'));
      await shop.run(process.execPath, CTX, ...SETUP, '--host', 'gitea', '--follow', 'platform', '--auto-merge');
      await saveSecret('shop', 'CTX_JOIN', await invite(hub, 'reader', '--agent'));
      await saveSecret('shop', 'CTX_SHARE', await invite(hub, '--repository', 'shop'));
      await shop.push();
      // No job reports this check, so a scheduled merge stays scheduled.
      const rule = { rule_name: 'main', enable_status_check: true, status_check_contexts: ['tests'] };
      await gitea.api('operator', 'POST /repos/acme/shop/branch_protections', rule);
      await gitea.api('developer', 'POST /repos/acme/shop/forks', {});
      await shop.commit({ 'feature.txt': 'Unfinished work\n' });
      await shop.git('push', '--quiet', 'origin', ...['a', 'b', 'c'].map((name) => `HEAD:refs/heads/${name}`));
      await shop.git(
        'push',
        '--quiet',
        gitea.getGitUrl('developer', 'shop').replace('/acme/', '/developer/'),
        `HEAD:refs/heads/${BRANCH}`,
      );
      unrelated.push(await gitea.openPull('shop', `developer:${BRANCH}`));
    });

    it('ignores a pull request from a fork with the same branch name', async () => {
      await update(/^The followed rules are up to date$/m);
    });

    it("asks for an access token, because the job's own token can't open a pull request", async () => {
      await changeRule('Second');
      await update(/Set CTX_UPDATE_TOKEN/, 77);
      await saveSecret('shop', 'CTX_UPDATE_TOKEN', gitea.tokens.bot);
    });

    it('schedules the merge, and finds its pull request behind a page of newer ones', async () => {
      await update(/^Opened /m);
      assert.equal(await isMergeScheduled(), true);
      for (const name of ['a', 'b', 'c']) unrelated.push(await gitea.openPull('shop', name));
      await update(/^Already up to date: .*\/2$/m);
      await changeRule('Third');
      await update(/^Updated .*\/2$/m);
      assert.match((await gitea.readPull('shop', number)).body, /`Third`/);
      assert.equal(await isMergeScheduled(), true);
    });

    it('closes its pull request when the update is no longer needed', async () => {
      await changeRule('First');
      await update(/Closed .*\/2$/m);
      assert.equal((await gitea.readPull('shop', number)).state, 'closed');
      assert.equal(await shop.git('ls-remote', 'origin', BRANCH), '');
    });

    it("doesn't reopen a declined update, even after its branch is deleted", async () => {
      await changeRule('Fourth');
      await update(/^Opened /m);
      await gitea.api('developer', `PATCH /repos/acme/shop/pulls/${number}`, { state: 'closed' });
      await gitea.api('developer', `DELETE /repos/acme/shop/branches/${BRANCH}`);
      await update(/^Skipped this update/m);
    });

    it('cancels the merge when someone adds a commit', async () => {
      await changeRule('Fifth');
      await update(/^Opened /m);
      await shop.switchTo(BRANCH);
      await shop.push({ 'fix.sql': 'at TIMESTAMPTZ\n' });
      await update(/^Left unchanged/m);
      assert.equal(await isMergeScheduled(), false);
    });

    it("has left the developers' pull requests alone", async () => {
      for (const before of unrelated) {
        const { title, body, state } = await gitea.readPull('shop', before.number);
        assert.deepEqual([title, body, state], [before.title, before.body, 'open']);
      }
    });

    it('merges once nothing is required', async () => {
      await gitea.api('developer', `DELETE /repos/acme/shop/branches/${BRANCH}`);
      await gitea.api('operator', 'DELETE /repos/acme/shop/branch_protections/main');
      await changeRule('Sixth');
      await update(/^(?:Opened|Merged) /m);
      await until('the merge', async () => (await gitea.readPull('shop', number)).merged, 60_000);
    });
  });
});
