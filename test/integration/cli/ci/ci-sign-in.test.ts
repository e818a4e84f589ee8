/**
 * The rollout with no hub secret in any repository. The hosts and their ID token issuer are stand-ins that follow
 * GitHub's and GitLab's references. After each job, the runner checks that no token was logged or left behind.
 */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { FakeHost, type FakePull } from '../../../support/code-host/fake-host';
import { GITHUB_API } from '../../../support/code-host/github-api';
import { type GitHubRun, runGitHubJob } from '../../../support/code-host/github-runner';
import { GITLAB_API, toGitLabProject } from '../../../support/code-host/gitlab-api';
import { addCtxRepository, type GitLabRun, runGitLabJob } from '../../../support/code-host/gitlab-runner';
import { GuideReader } from '../../../support/code-host/guide-reader';
import {
  assertJob,
  createHostedProject,
  formatSqlRule,
  type HostedProject,
} from '../../../support/code-host/hosted-project';
import type { JobResult } from '../../../support/code-host/job-machine';
import { commit } from '../../../support/git';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { invited, operate } from '../../../support/people';
import { hasGit, removeTempDirs, tempDir } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { writeFiles } from '../../../support/rule-project';
import { runCommand } from '../../../support/run-command';
import { TestIssuer } from '../../../support/sign-in/issuer';
import { story } from '../../../support/story';

const REPOSITORIES = ['acme/platform', 'acme/shop'];
const STANDARDS = {
  ...formatSqlRule('Use TIMESTAMPTZ', 'warning'),
  '.context/CONVENTIONS.md': '# Conventions\n\n- Gemfile versions are exact\n',
};
const PRIVATE_ENTRY = /convention `Gemfile versions are exact/;
const FORBIDDEN = 77;

const canRun = hasGit && process.platform !== 'win32' && spawnSync('curl', ['--version']).status === 0;

/** Opens a pull request that breaks the followed rule, and relates to one of the platform's conventions. */
function openRelatedPull(shop: HostedProject): FakePull {
  shop.switchTo('gems', 'main');
  writeFiles(shop, { Gemfile: 'Gemfile versions are exact\n' });
  commit(shop, 'Make the Gemfile versions exact');
  shop.push({ 'orders.sql': 'at TIMESTAMP\n' });
  return shop.repository.openPull({ branch: 'gems' });
}

function assertCheckedWithoutEntries(result: JobResult, reason: RegExp): void {
  assertJob(result, 1, reason);
  assert.match(result.log, /orders\.sql/);
  assert.doesNotMatch(result.log, PRIVATE_ENTRY);
}

story('the rollout guide on GitHub, without hub secrets (needs Git, curl and a POSIX shell)', function () {
  this.timeout(300_000);
  let issuer: TestIssuer;
  let host: FakeHost;
  let hub: HubProcess;
  let operator: GuideReader;
  let platform: HostedProject;
  let shop: HostedProject;
  let updateToken: string;
  let pull: FakePull;

  const runJob = ({ repository }: HostedProject, job: string, event: string, options: Partial<GitHubRun> = {}) =>
    runGitHubJob(host, repository, { job, event, secrets: { CTX_UPDATE_TOKEN: updateToken }, ...options });
  const mergeLastPull = ({ repository }: HostedProject): void =>
    repository.merge(repository.pulls.at(-1) ?? assert.fail('no pull request'));

  before(async function () {
    if (!canRun) this.skip();
    issuer = await TestIssuer.start();
    [host, hub] = await Promise.all([new FakeHost(GITHUB_API, issuer).start(false), startHub()]);
    const createToken = (user: string): string =>
      host.createToken({ user, repositories: REPOSITORIES, canPush: true, canPost: true });
    const token = createToken('pat');
    updateToken = createToken('bot');
    operator = new GuideReader(host.serverUrl, token, { GH_API_URL: host.apiUrl, GH_TOKEN: token });
    platform = createHostedProject(host, 'platform', operator.home);
    shop = createHostedProject(host, 'shop', operator.home);
    platform.push(STANDARDS);
    shop.push({ 'README.md': '# Shop\n' });
    succeeded(await platform.ctx(['join', await invited(hub, 'pat', '--role', 'operator')]));
    await operator.type(fs.readFileSync('test/support/code-host/gh.sh', 'utf8'));
    // The hub fetches a linked issuer's keys, so every link must name ours.
    await operator.type(
      `ctx() { if [ "$1 $2" = 'hub link' ]; then set -- "$@" --issuer ${issuer.url}; fi; command ctx "$@"; }`,
    );
  });
  after(async () => {
    await (operator as GuideReader | undefined)?.close();
    (host as FakeHost | undefined)?.stop();
    (issuer as TestIssuer | undefined)?.close();
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  it("links both repositories at once, from the operator's own machine", async () => {
    await operator.setVariables({ server: host.serverUrl, repositories: '(shop)', update_token: updateToken });
    await operator.follow('GitHub');
    assert.match(await operator.follow('Link the repositories'), /^Linked platform to [^]*^Linked shop to /m);
  });

  it('sets up both repositories, and saves no hub secret', async () => {
    await operator.follow('Set up the standards repository');
    mergeLastPull(platform);
    assertJob(await runJob(platform, 'share', 'push'), 0, /^Shared 2 entries/m);
    await operator.follow('Set up the other repositories');
    mergeLastPull(shop);
    assert.deepEqual(
      fs.readFileSync(path.join(operator.home, 'gh.log'), 'utf8').trim().split('\n'),
      REPOSITORIES.map((name) => `${name} secret CTX_UPDATE_TOKEN ${updateToken}`),
    );
  });

  it('shares nothing from another branch, or from an unprotected one', async () => {
    platform.switchTo('enforce', 'main');
    platform.push(formatSqlRule('Use TIMESTAMPTZ', 'error'));
    assertJob(await runJob(platform, 'share', 'workflow_dispatch', { branch: 'enforce' }), 78, /default branch/);
    platform.repository.merge(platform.repository.openPull({ branch: 'enforce' }));
    platform.repository.isProtected = false;
    assertJob(await runJob(platform, 'share', 'push'), FORBIDDEN, /main is not protected[^]*Protect it/);
    platform.repository.isProtected = true;
  });

  it('shares a merged rule as reviewed, so that the follower can merge its update automatically', async () => {
    assertJob(await runJob(platform, 'share', 'push'), 0, /^Shared 1 entry/m);
    await operator.follow('Change a rule');
    assertJob(await runJob(shop, 'update', 'workflow_dispatch'), 0, /^Opened /m);
    assert.equal(shop.repository.pulls.at(-1)?.hasAutoMerge, true);
    mergeLastPull(shop);
    assertJob(await runJob(shop, 'share', 'push'), 0);
    assert.match(await operator.follow('Track adoption'), /\b1 current/);
  });

  it("checks a pull request, and quotes another project's entry", async () => {
    pull = openRelatedPull(shop);
    const result = await runJob(shop, 'check', 'pull_request', { pull });
    assertJob(result, 1, /^::error file=orders\.sql,/m);
    assert.doesNotMatch(result.log, /warning/);
    assert.match(pull.comments[0]?.body ?? '', PRIVATE_ENTRY);
  });

  it('still checks a fork and a public repository, and says why they get no entries', async () => {
    const fromFork = await runJob(shop, 'check', 'pull_request', { pull: { ...pull, isFork: true } });
    assertCheckedWithoutEntries(fromFork, /::warning.*from a fork/);
    shop.repository.isPublic = true;
    const inPublic = await runJob(shop, 'check', 'pull_request', { pull });
    shop.repository.isPublic = false;
    assertCheckedWithoutEntries(inPublic, /::warning.*is public.*--allow-public-reads/);
    assert.doesNotMatch(pull.comments[0]?.body ?? '', PRIVATE_ENTRY);
  });

  it("links a monorepo's folder with the command that its job prints", async () => {
    const folder = "team's services/API";
    shop.switchTo('main');
    const address = succeeded(await shop.ctx(['hub', 'address'])).stdout;
    const setup = ['ci', 'setup', '--host', 'github', '--from', 'acme/ctx-hub@v1', '--connect', folder];
    const { stdout, stderr } = succeeded(await shop.ctx([...setup, '--hub', address]));
    assert.ok(stderr.includes(`| ctx hub link api --from - --folder "team's services/API"`), stderr);
    assert.match(succeeded(await shop.ctx(setup)).stdout, /CI configuration is up to date/);
    shop.push(Object.fromEntries(Object.entries(STANDARDS).map(([file, text]) => [`${folder}/${file}`, text])));
    const workflow = /^Wrote \.github\/workflows\/(\S+)/m.exec(stdout)?.[1] ?? assert.fail(stdout);

    const unlinked = await runJob(shop, 'share', 'push', { workflow });
    assertJob(unlinked, FORBIDDEN, /is not linked/);
    const command = /ctx hub link .*/.exec(unlinked.log)?.[0] ?? '';
    assert.ok(command.includes(` --issuer ${issuer.url} `), command);
    await operator.type(`command ${command}`);
    assertJob(await runJob(shop, 'share', 'push', { workflow }), 0, /^Shared 2 entries/m);
    const { sources } = JSON.parse(succeeded(await shop.ctx(['rules', 'adoption', 'api', '--json'])).stdout) as {
      sources: unknown[];
    };
    assert.equal(sources.length, 1);
  });
});

story('the rollout on GitLab, without hub secrets (needs Git, curl and a POSIX shell)', function () {
  this.timeout(300_000);
  let issuer: TestIssuer;
  let host: FakeHost;
  let hub: HubProcess;
  let platform: HostedProject;
  let shop: HostedProject;
  let secrets: Record<string, string>;

  const runJob = ({ repository }: HostedProject, job: string, options: Partial<GitLabRun> = {}) =>
    runGitLabJob(host, repository, `ctx-${job}`, { source: 'push', branch: 'main', secrets, ...options });

  async function setUp(project: HostedProject, ...args: readonly string[]): Promise<void> {
    const address = succeeded(await project.ctx(['hub', 'address'])).stdout;
    succeeded(await project.ctx(['ci', 'setup', '--from', 'acme/ctx-hub@v1', '--connect', '--hub', address, ...args]));
    project.push();
  }

  before(async function () {
    if (!canRun) this.skip();
    issuer = await TestIssuer.start();
    [host, hub] = await Promise.all([new FakeHost(GITLAB_API, issuer).start(false), startHub()]);
    addCtxRepository(host);
    const home = tempDir('ctx-user');
    platform = createHostedProject(host, 'platform', home);
    shop = createHostedProject(host, 'shop', home);
    const pipeline = { '.gitlab-ci.yml': 'test:\n  script: [npm test]\n  rules: [{ if: $CI_PIPELINE_SOURCE }]\n' };
    platform.push({ ...pipeline, ...STANDARDS });
    shop.push(pipeline);
    const token = host.createToken({ user: 'bot', repositories: REPOSITORIES, canPush: true, canPost: true });
    secrets = { CTX_UPDATE_TOKEN: token, CTX_COMMENT_TOKEN: token };
    succeeded(await platform.ctx(['join', await invited(hub, 'pat', '--role', 'operator')]));
  });
  after(async () => {
    (host as FakeHost | undefined)?.stop();
    (issuer as TestIssuer | undefined)?.close();
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  it('links both projects at once, and shares the rules', async () => {
    const projects = [platform, shop].map(({ repository }) => JSON.stringify(toGitLabProject(repository, host)));
    const file = path.join(tempDir(), 'projects.json');
    fs.writeFileSync(file, projects.join(''));
    succeeded(await platform.ctx(['hub', 'link', '--from', file, '--issuer', issuer.url]));
    await setUp(platform);
    assertJob(await runJob(platform, 'share'), 0, /^Shared 2 entries/m);
    await setUp(shop, '--follow', 'platform');
  });

  it("says which projects it can't link and why, and links the rest", async () => {
    const describeProject = (id: number, name: string, fields: object = {}): object => ({
      ...toGitLabProject(shop.repository, host),
      id,
      path_with_namespace: name,
      web_url: `${host.serverUrl}/${name}`,
      ...fields,
    });
    const link = (...projects: readonly object[]) =>
      runCommand(['hub', 'link', '--from', '-', '--issuer', issuer.url], {
        cwd: shop.dir,
        env: shop.env,
        stdin: JSON.stringify(projects),
      });
    const namesakes = await link(describeProject(1, 'acme/web/api'), describeProject(2, 'acme/mobile/API'));
    assert.match(namesakes.stderr, /acme\/web\/api .* and acme\/mobile\/API .* would both be named api/);
    const { code, stdout, stderr } = await link(
      describeProject(3, 'sandbox/platform'),
      describeProject(4, 'acme/search', { ci_config_path: 'pipeline.yml@acme/templates' }),
      describeProject(5, 'acme/website', { visibility: 'public' }),
    );
    assert.notEqual(code, 0);
    assert.deepEqual(stdout.match(/^Linked \w+/gm), ['Linked website']);
    assert.match(stderr, /platform was not linked.*already linked to acme\/platform/);
    assert.match(stderr, /search was not linked.*outside the repository/);
    assert.match(stderr, /website is public.*--allow-public-reads/);
  });

  it('takes over an existing project from a list only on request, and changes nothing in a dry run', async () => {
    await registerClient(hub, 'payroll');
    await operate(hub, 'invite', '--repository', 'billing');
    const describeProject = (name: string, index: number): object => ({
      ...toGitLabProject(shop.repository, host),
      id: 10 + index,
      path_with_namespace: `sandbox/${name}`,
      web_url: `${host.serverUrl}/sandbox/${name}`,
    });
    const projects = ['payroll', 'billing', 'fresh'].map(describeProject);
    const link = (input: unknown, ...flags: readonly string[]) =>
      runCommand(['hub', 'link', '--from', '-', '--issuer', issuer.url, ...flags], {
        cwd: shop.dir,
        env: shop.env,
        stdin: JSON.stringify(input),
      });
    const linksBefore = await operate(hub, 'link');
    const dryRun = succeeded(await link(projects, '--dry-run', '--take-over'));
    assert.match(
      dryRun.stdout,
      /^Would link payroll .*\nWould link billing .* token would be revoked\.\nWould link fresh /,
    );
    // A list with one item is still a list.
    assert.equal((await link(projects.slice(0, 1))).code, 65);
    assert.deepEqual(await operate(hub, 'link'), linksBefore);

    const { code, stdout, stderr } = await link(projects);
    assert.deepEqual([code, stdout.match(/^Linked \w+/gm)], [65, ['Linked fresh']]);
    assert.match(stderr, /payroll was not linked.*--take-over[^]*billing was not linked.*revoke its repository token/);
    assert.match(succeeded(await link(projects[0])).stdout, /^Linked payroll /);
    assert.match(succeeded(await link(projects, '--take-over')).stdout, /^Linked billing .* token is revoked/m);
    const unnamed = ['hub', 'link', 'docs', '--repository-id', '74', '--owner-id', '65', '--issuer', issuer.url];
    assert.match(succeeded(await shop.ctx(unnamed)).stdout, /^Linked docs to the repository with ID 74\. /);
  });

  it("opens the follower's merge request after a rule changes", async () => {
    platform.push(formatSqlRule('Use TIMESTAMPTZ', 'error'));
    assertJob(await runJob(platform, 'share'), 0, /^Shared 1 entry/m);
    assertJob(await runJob(shop, 'update', { source: 'schedule' }), 0, /^Opened /m);
    shop.repository.merge(shop.repository.pulls[0] ?? assert.fail());
  });

  it("reads in a branch pipeline, but not in a fork's merge request", async () => {
    const pull = openRelatedPull(shop);
    assertJob(await runJob(shop, 'check', { branch: pull.branch }), 1, PRIVATE_ENTRY);
    const source = 'merge_request_event';
    const fromFork = await runJob(shop, 'check', { source, branch: pull.branch, pull: { ...pull, isFork: true } });
    assertCheckedWithoutEntries(fromFork, /warning.*from a fork/);
    assert.doesNotMatch(fromFork.log, /ctx hub link/);
  });

  it("doesn't let a branch share by calling itself the default branch", async () => {
    platform.switchTo('unreviewed', 'main');
    const job = 'share-early:\n  extends: .ctx-job\n  script: [node "$ctx_dir/dist/ctx.js" ci share]\n';
    fs.appendFileSync(path.join(platform.dir, '.gitlab-ci.yml'), job);
    platform.push(formatSqlRule('Anything goes', 'warning'));
    const branch = 'unreviewed';
    const result = await runGitLabJob(host, platform.repository, 'share-early', {
      source: 'push',
      branch,
      variables: { CI_DEFAULT_BRANCH: branch },
    });
    assertJob(result, FORBIDDEN, /but the linked branch is main/);
  });
});
