/** The update and share jobs, run from the action and the template against stand-ins for GitHub and GitLab. */

import assert from 'node:assert/strict';
import { FakeHost, type FakePull } from '../../../support/code-host/fake-host';
import { GITHUB_API } from '../../../support/code-host/github-api';
import { type GitHubRun, runGitHubJob } from '../../../support/code-host/github-runner';
import { GITLAB_API } from '../../../support/code-host/gitlab-api';
import { addCtxRepository, runGitLabJob } from '../../../support/code-host/gitlab-runner';
import {
  assertJob,
  createCiToken,
  createHostedProject,
  formatSqlRule,
  type HostedProject,
} from '../../../support/code-host/hosted-project';
import type { JobResult } from '../../../support/code-host/job-machine';
import { startHub } from '../../../support/hub-process';
import { hasGit, removeTempDirs } from '../../../support/processes';
import { connect, succeeded } from '../../../support/projects';
import { story } from '../../../support/story';

const BRANCH = 'ctx/update-rules';

describe('the update job (needs Git and a POSIX shell)', function () {
  this.timeout(240_000);
  let host: FakeHost;
  let platform: HostedProject;
  let shop: HostedProject;
  let secrets: Record<string, string>;
  let update: () => Promise<JobResult>;

  const setUpArgs = (kind: string): string[] => [
    'ci',
    'setup',
    '--host',
    kind,
    '--from',
    'acme/ctx-hub@v1',
    '--auto-merge',
  ];
  const getLatestPull = (): FakePull => shop.repository.pulls.at(-1) ?? assert.fail('there is no pull request');
  const readPinned = (branch: string): string => shop.repository.git('show', `${branch}:.context/followed/platform.md`);

  async function assertChangesNothing(pattern: RegExp): Promise<void> {
    host.writes.length = 0;
    assertJob(await update(), 0, pattern);
    assert.deepEqual(host.writes, []);
  }

  /** Sets up `shop` to follow the private Git repository `platform`, without a hub. */
  async function setUp(kind: 'github' | 'gitlab'): Promise<void> {
    host = await new FakeHost(kind === 'github' ? GITHUB_API : GITLAB_API).start(true);
    platform = createHostedProject(host, 'platform');
    platform.push(formatSqlRule('First'));
    shop = createHostedProject(host, 'shop');
    platform.repository.isPublic = true;
    succeeded(await shop.ctx([...setUpArgs(kind), '--follow', `${host.serverUrl}/acme/platform.git`]));
    platform.repository.isPublic = false;
    shop.push();
    // A pull request from a fork can have the same branch name.
    shop.repository.openPull({ branch: BRANCH, isFork: true });
    const reader = { user: 'reader', repositories: ['acme/platform'], canPush: false, canPost: false };
    secrets = { CTX_SOURCE_TOKEN: host.createToken(reader) };
  }

  function itKeepsOnePullRequest(): void {
    it('opens one pull request, and then changes nothing until a rule changes', async () => {
      platform.push(formatSqlRule('Second, fixes #1 for @all'));
      assertJob(await update(), 0, /^Opened https:/m);
      const { number, branch, body, hasAutoMerge } = getLatestPull();
      assert.deepEqual([number, branch, hasAutoMerge], [2, BRANCH, true]);
      assert.match(body, /^- Changed `platform\/timestamptz`: `Second, fixes\u00A0#1 for @\u200Ball` by `ada`$/m);
      assert.equal(shop.repository.git('diff', '--name-only', 'main', BRANCH), '.context/followed/platform.md');
      platform.push({ 'README.md': 'This commit changes no rule.\n' });
      await assertChangesNothing(/^Already up to date: /m);
    });

    it('updates the same pull request, on top of the default branch', async () => {
      platform.push(formatSqlRule('Third'));
      shop.push({ 'a.txt': 'a\n' });
      assertJob(await update(), 0, /^Updated https:/m);
      assert.equal(getLatestPull().number, 2);
      assert.match(getLatestPull().body, /`Third`/);
      assert.match(readPinned(BRANCH), /Third/);
      assert.equal(shop.repository.git('rev-parse', `${BRANCH}^`), shop.repository.readBranch('main'));
    });

    it('closes the pull request and deletes the branch when the update is no longer needed', async () => {
      platform.push(formatSqlRule('First'));
      assertJob(await update(), 0, /Closed https:/);
      assert.deepEqual(
        shop.repository.pulls.map(({ state }) => state),
        ['open', 'closed'],
      );
      assert.equal(shop.repository.readBranch(BRANCH), undefined);
    });

    it("keeps other people's commits, says so on the pull request, and turns auto-merge off", async () => {
      platform.push(formatSqlRule('Third'));
      assertJob(await update(), 0, /^Opened /m);
      shop.switchTo(BRANCH);
      shop.push({ 'fix.sql': 'at TIMESTAMPTZ\n' });
      const tip = shop.repository.readBranch(BRANCH);
      platform.push(formatSqlRule('Fourth'));
      assertJob(await update(), 0, /someone else added commits/);
      const { comments, hasAutoMerge } = getLatestPull();
      assert.deepEqual([shop.repository.readBranch(BRANCH), hasAutoMerge, comments.length], [tip, false, 1]);
    });
  }

  before(function () {
    if (!hasGit || process.platform === 'win32') this.skip();
  });
  after(removeTempDirs);

  story('on GitHub', () => {
    const updateWith = (options: Partial<GitHubRun>) =>
      runGitHubJob(host, shop.repository, { job: 'update', event: 'schedule', secrets, ...options });

    before(async () => {
      await setUp('github');
      update = () => updateWith({});
    });
    after(() => host.stop());

    itKeepsOnePullRequest();

    it('removes its comment once those people have updated the branch themselves', async () => {
      platform.repository.isPublic = true;
      succeeded(await shop.ctx(['rules', 'update']));
      platform.repository.isPublic = false;
      shop.push();
      assertJob(await update(), 0, /^Left unchanged/m);
      assert.deepEqual(getLatestPull().comments, []);
      platform.push(formatSqlRule('Fourth, revised'));
    });

    it("changes nothing if it can't read the source, or runs on another branch", async () => {
      host.writes.length = 0;
      assertJob(await updateWith({ secrets: {} }), 69, /Couldn't get the rules of platform/);
      assertJob(await updateWith({ event: 'workflow_dispatch', branch: BRANCH }), 78, /only on the default branch/);
      assert.deepEqual(host.writes, []);
    });

    it("keeps other people's commits after their pull request is closed, until it's merged", async () => {
      getLatestPull().state = 'closed';
      assertJob(await update(), 78, /has unmerged commits by someone else/);
      shop.repository.merge(getLatestPull());
      shop.repository.jobsMayOpenPulls = false;
      assertJob(await update(), 77, /Allow GitHub Actions to create and approve pull requests/);
      shop.repository.jobsMayOpenPulls = true;
      assertJob(await update(), 0, /^Opened /m);
      assert.match(readPinned(BRANCH), /Fourth, revised/);
    });

    it("doesn't reopen an update that someone declined", async () => {
      getLatestPull().state = 'closed';
      await assertChangesNothing(/^Skipped this update/m);
    });

    it('merges immediately if no check is required, and a rerun of that job proposes nothing', async () => {
      const revision = shop.repository.readBranch('main') ?? '';
      shop.repository.hasRequiredChecks = false;
      platform.push(formatSqlRule('Fifth'));
      assertJob(await update(), 0, /^Merged /m);
      assert.match(readPinned('main'), /Fifth/);
      assertJob(await updateWith({ revision }), 0, /^The followed rules are up to date$/m);
    });

    it('keeps the description of a pull request that a person opened from its branch', async () => {
      shop.repository.hasRequiredChecks = true;
      shop.repository.jobsMayOpenPulls = false;
      platform.push(formatSqlRule('Sixth'));
      assertJob(await update(), 77);
      shop.repository.jobsMayOpenPulls = true;
      const pull = shop.repository.openPull({ branch: BRANCH, body: 'Opened by hand' });
      assertJob(await update(), 0, /^Updated /m);
      assert.match(pull.comments[0]?.body ?? '', /`Sixth`/);
      assert.equal(pull.body, 'Opened by hand');
    });

    it('updates a project in a subfolder on its own branch, and adds and removes generated files', async () => {
      shop.switchTo('main');
      platform.repository.isPublic = true;
      succeeded(await shop.ctx([...setUpArgs('github'), 'api', '--follow', `${host.serverUrl}/acme/platform.git`]));
      shop.push({
        'api/.context/rules.yml': `sources:\n  - { name: renamed, git: '${host.serverUrl}/acme/platform.git' }\n`,
      });
      assertJob(await updateWith({ workflow: 'ctx-api.yml', inputs: { 'auto-merge': 'false' } }), 0, /^Opened /m);
      assert.deepEqual(
        shop.repository.git('diff', '--name-status', '--no-renames', 'main', `${BRANCH}-api`).split('\n'),
        ['D\tapi/.context/followed/platform.md', 'A\tapi/.context/followed/renamed.md', 'M\tapi/AGENTS.md'],
      );
    });
  });

  story('on GitLab', () => {
    const runJob = (project: HostedProject, job: string, variables: Record<string, string>) =>
      runGitLabJob(host, project.repository, job, { source: 'schedule', branch: 'main', secrets: variables });

    before(async () => {
      await setUp('gitlab');
      addCtxRepository(host);
      const repositories = ['acme/shop', 'acme/billing'];
      secrets['CTX_UPDATE_TOKEN'] = host.createToken({ user: 'bot', repositories, canPush: true, canPost: true });
      update = () => runJob(shop, 'ctx-update', secrets);
    });
    after(() => host.stop());

    itKeepsOnePullRequest();

    it('merges rules from a hub automatically only after the share job has published them', async () => {
      const hub = await startHub();
      shop = createHostedProject(host, 'billing');
      succeeded(await shop.ctx(['init']));
      for (const project of [platform, shop]) await connect(project, hub);
      succeeded(await platform.ctx(['share', '--rules']));
      succeeded(await shop.ctx([...setUpArgs('gitlab'), '--follow', 'platform']));
      shop.push();
      succeeded(await platform.ctx(setUpArgs('gitlab')));
      platform.push(formatSqlRule('From a working copy'));
      succeeded(await platform.ctx(['share', '--rules']));

      assertJob(await update(), 78, /Save it as the CI\/CD variable CTX_JOIN/);
      secrets['CTX_JOIN'] = await createCiToken(hub, shop, 'reader', '--agent');
      assertJob(await update(), 0, /^Opened /m);
      assert.match(getLatestPull().body, /Needs review[^]*without a review/);
      assert.equal(getLatestPull().hasAutoMerge, false);

      const CTX_SHARE = await createCiToken(hub, shop, '--repository', 'platform');
      assertJob(await runJob(platform, 'ctx-share', { CTX_SHARE }), 0, /^Shared 1 entry/m);
      assertJob(await update(), 0, /^Updated /m);
      assert.equal(getLatestPull().hasAutoMerge, true);

      // With this token, a project in a subfolder would delete the rules of the project at the root.
      const include = `${platform.repository.git('show', 'main:.gitlab/ctx.yml')}\n      directory: api\n`;
      platform.push({ '.gitlab/ctx.yml': include, 'api/.context/CONVENTIONS.md': '# Conventions\n' });
      assertJob(await runJob(platform, 'ctx-share', { CTX_SHARE }), 78, /CTX_SHARE_API/);
      await hub.stop();
    });
  });
});
