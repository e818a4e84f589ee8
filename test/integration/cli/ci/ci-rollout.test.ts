/** A platform team rolls ctx out to its repositories, changes one rule, and watches every repository catch up. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { AdoptionReport } from '../../../../core/model/protocol/adoption-api';
import { FakeHost } from '../../../support/code-host/fake-host';
import { GITHUB_API } from '../../../support/code-host/github-api';
import { runGitHubJob } from '../../../support/code-host/github-runner';
import {
  assertJob,
  createCiToken,
  createHostedProject,
  formatSqlRule,
  type HostedProject,
} from '../../../support/code-host/hosted-project';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { hasGit, removeTempDirs, tempDir } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { scaled } from '../../../support/scale';
import { story } from '../../../support/story';
import { type PageVisitor, visitPage } from '../../../support/web-ui-client';

const REPOSITORIES = scaled(2, 40);
const PARALLEL_JOBS = 5;
const SETUP = ['ci', 'setup', '--connect', '--host', 'github', '--from', 'acme/ctx-hub@v1'];

story(`rolling out to ${REPOSITORIES} repositories (needs Git and a POSIX shell)`, function () {
  this.timeout(60_000 + REPOSITORIES * 30_000);
  let host: FakeHost;
  let hub: HubProcess;
  let platform: HostedProject;
  let readToken: string;
  let visitor: PageVisitor;
  const followers: HostedProject[] = [];
  const shareTokens = new Map<HostedProject, string>();

  const runJob = (project: HostedProject, job: 'check' | 'share' | 'update', options: object = {}) =>
    runGitHubJob(host, project.repository, {
      job,
      event: job === 'share' ? 'push' : 'schedule',
      secrets: { CTX_JOIN: readToken, CTX_SHARE: shareTokens.get(project) ?? '' },
      ...options,
    });

  async function setUp(project: HostedProject, ...args: readonly string[]): Promise<void> {
    succeeded(await project.ctx([...SETUP, ...args]));
    const name = project.repository.name.replace('acme/', '');
    shareTokens.set(project, await createCiToken(hub, project, '--repository', name));
    project.push();
  }

  async function runEverywhere(job: 'share' | 'update', pattern: RegExp): Promise<void> {
    for (let start = 0; start < followers.length; start += PARALLEL_JOBS) {
      const jobs = followers.slice(start, start + PARALLEL_JOBS).map((project) => runJob(project, job));
      for (const result of await Promise.all(jobs)) assertJob(result, 0, pattern);
    }
  }

  /** Checks the data on the web UI's Rules page. */
  async function assertAdoption(current: number, behind: number): Promise<void> {
    const { sources } = (await visitor.get('/v1/rules?source=platform')).body as AdoptionReport;
    assert.deepEqual([sources[0]?.counts.current, sources[0]?.counts.behind], [current, behind]);
  }

  before(async function () {
    if (!hasGit || process.platform === 'win32') this.skip();
    [host, hub] = await Promise.all([new FakeHost(GITHUB_API).start(false), startHub()]);
    const home = tempDir('ctx-user');
    platform = createHostedProject(host, 'platform', home);
    for (let index = 1; index <= REPOSITORIES; index++)
      followers.push(createHostedProject(host, `service-${index}`, home));
    succeeded(await platform.ctx(['join', await createCiToken(hub, platform, 'ada')]));
    readToken = await createCiToken(hub, platform, 'reader', '--agent');
    visitor = await visitPage(hub.address, (await registerClient(hub, 'platform')).token);
  });
  after(async () => {
    (host as FakeHost | undefined)?.stop();
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  it('sets up each repository with one command line', async () => {
    platform.push(formatSqlRule('Use TIMESTAMPTZ', 'warning'));
    await setUp(platform);
    assertJob(await runJob(platform, 'share'), 0);
    for (const project of followers) await setUp(project, '--follow', 'platform');
    await runEverywhere('share', /^Shared 1 entry/m);
    await assertAdoption(REPOSITORIES, 0);
  });

  it("doesn't share a rule before it's merged", async () => {
    platform.switchTo('enforce', 'main');
    platform.push(formatSqlRule('Use TIMESTAMPTZ', 'error'));
    assertJob(await runJob(platform, 'share', { event: 'workflow_dispatch', branch: 'enforce' }), 78, /default branch/);
    assertJob(await runJob(platform, 'share', { revision: 'enforce' }), 78, /aren't on the default branch/);
    await assertAdoption(REPOSITORIES, 0);
  });

  it('opens one pull request per repository when the rule changes', async () => {
    platform.repository.merge(platform.repository.openPull({ branch: 'enforce' }));
    assertJob(await runJob(platform, 'share'), 0, /^Shared 1 entry/m);
    await assertAdoption(0, REPOSITORIES);
    await runEverywhere('update', /^Opened /m);
    for (const { repository } of followers) {
      assert.equal(repository.git('branch', '--format=%(refname:short)'), 'ctx/update-rules\nmain');
      assert.deepEqual(
        repository.pulls.map(({ state, hasAutoMerge }) => [state, hasAutoMerge]),
        [['open', false]],
      );
    }
  });

  it('changes nothing on a second run', async () => {
    host.writes.length = 0;
    await runEverywhere('update', /^Already up to date/m);
    assert.deepEqual(host.writes, []);
    await assertAdoption(0, REPOSITORIES);
  });

  it('shows each repository as current once its pull request is merged', async () => {
    for (const { repository } of followers) for (const pull of repository.pulls) repository.merge(pull);
    await runEverywhere('share', /^Shared 1 entry/m);
    await assertAdoption(REPOSITORIES, 0);
  });

  it('then fails a pull request that breaks the changed rule', async () => {
    const project = followers[0] ?? assert.fail();
    project.switchTo('orders', 'main');
    project.push({ 'orders.sql': 'at TIMESTAMP\n' });
    const pull = project.repository.openPull({ branch: 'orders' });
    const result = await runJob(project, 'check', { event: 'pull_request', pull });
    assertJob(result, 1, /^::error file=orders\.sql,.*title=platform\/timestamptz::/m);
    assert.doesNotMatch(result.log, /warning/);
  });

  it('gives a project in a subfolder its own repository token', async () => {
    assert.match(
      succeeded(await platform.ctx([...SETUP, 'services/api'])).stderr,
      /^ {2}CTX_SHARE_SERVICES_API: .*ctx hub invite --repository api\b/m,
    );
    const workflow = fs.readFileSync(path.join(platform.dir, '.github/workflows/ctx-services-api.yml'), 'utf8');
    assert.deepEqual(workflow.match(/CTX_SHARE\w*/g), ['CTX_SHARE_SERVICES_API']);
  });

  it("doesn't share from the host's default branch if the project names another one", async () => {
    platform.switchTo('main');
    platform.push({ '.context/project.yml': 'name: platform\ndefaultBranch: develop\n' });
    assertJob(await runJob(platform, 'share'), 78, /only from the code host's default branch, main, .* develop/);
  });
});
