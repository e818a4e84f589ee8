/** The GitLab template, run by gitlab-ci-local. Gitea serves the repositories, so there is no GitLab API. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { assertJob, createCiToken, formatSqlRule } from '../support/code-host/hosted-project';
import type { JobResult } from '../support/code-host/job-machine';
import { startHub } from '../support/hub-process';
import { CTX, removeTempDirs, tempDir } from '../support/processes';
import { projectAt } from '../support/projects';
import { ForgeRepository, publishRelease, readRecordedJobs, RELEASE_TAG } from './forge-repository';
import { GiteaServer } from './gitea-server';
import { CONDA_BIN, createCleanEnv, FORGE_HINT, GITLAB_CI_LOCAL, hasForgePrograms, runProgram } from './programs';

const PIPELINE = `stages: [test, deploy]
unit: { stage: test, script: [echo tested] }
deploy: { stage: deploy, script: [echo "deployed $CI_COMMIT_BRANCH"] }
`;

describe(`the GitLab template${FORGE_HINT}`, function () {
  this.timeout(600_000);
  let gitea: GiteaServer;

  /** Runs a branch's pipeline in a shallow clone. */
  async function runPipeline(
    project: ForgeRepository,
    branch: string,
    given: Record<string, string>,
  ): Promise<JobResult> {
    const home = tempDir('ctx-runner');
    const cwd = path.join(home, project.name);
    const url = `${gitea.url}/acme/${project.name}`;
    await project.git('clone', '--quiet', '--depth=1', '--branch', branch, `${url}.git`, cwd);
    const variables = {
      GITLAB_CI: 'true',
      CI_SERVER_URL: gitea.url,
      CI_API_V4_URL: `${gitea.url}/api/v4`,
      CI_PROJECT_URL: url,
      CI_JOB_TOKEN: gitea.tokens.bot,
      CI_DEFAULT_BRANCH: 'main',
      ...given,
    };
    const args = [
      ...['--force-shell-executor', '--shell-isolation', '--no-color'],
      ...['--ignore-predefined-vars', Object.keys(variables).join(',')],
      ...Object.entries(variables).flatMap(([name, value]) => ['--variable', `${name}=${value}`]),
    ];
    const env = createCleanEnv(home);
    const command = [process.execPath, GITLAB_CI_LOCAL, ...args];
    const { code, stdout, stderr } = await runProgram(command, {
      cwd,
      env: { ...env, PATH: `${env['PATH'] ?? ''}:${CONDA_BIN}` },
    });
    return { code, log: stdout + stderr };
  }

  before(async function () {
    if (!hasForgePrograms) this.skip();
    gitea = await GiteaServer.start();
    await publishRelease(gitea);
  });
  after(async () => {
    await (gitea as GiteaServer | undefined)?.stop();
    removeTempDirs();
  });

  for (const [name, version] of [
    ['shop', 'this version'],
    ['legacy', '0.2.0'],
  ] as const) {
    it(`shares, checks, and deploys while the hub is down, with the files that ${version} writes`, async () => {
      const [hub, project] = await Promise.all([startHub(), ForgeRepository.create(gitea, name, false)]);
      const invite = (...args: readonly string[]): Promise<string> => createCiToken(hub, projectAt(tempDir()), ...args);
      const ctx = (...args: readonly string[]): Promise<string> => project.run(process.execPath, CTX, ...args);
      await project.commit({ ...formatSqlRule('Use TIMESTAMPTZ'), '.gitlab-ci.yml': PIPELINE });
      await ctx('join', await invite('ada'));
      await ctx('ci', 'setup', '--connect', '--from', `acme/ctx-hub@${RELEASE_TAG}`, '--runs-on', 'intranet');
      await project.push(
        name === 'legacy' ? await readRecordedJobs('gitlab', '.gitlab-ci.yml', '.gitlab/ctx.yml') : {},
      );
      const CTX_SHARE = await invite('--repository', name);
      const CTX_JOIN = await invite('reader', '--agent');
      assertJob(await runPipeline(project, 'main', { CTX_SHARE }), 0, /Shared 1 entry[^]*deployed main/);

      await hub.stop();
      const outage = await runPipeline(project, 'main', { CTX_SHARE, CI_PIPELINE_SOURCE: 'schedule' });
      assertJob(outage, 0, /> deployed main/);
      for (const job of ['ctx-share', 'ctx-update']) assert.match(outage.log, new RegExp(`WARN +${job}`));

      await project.switchTo('clean', 'main');
      await project.push({ 'orders.sql': 'at TIMESTAMPTZ\n' });
      assertJob(await runPipeline(project, 'clean', { CTX_JOIN }), 0, /No new violations in 1 changed file/);
      await project.push({ 'orders.sql': 'at TIMESTAMP\n' });
      assertJob(await runPipeline(project, 'clean', { CTX_JOIN }), 1, /orders\.sql:1:4 {2}error/);
    });
  }
});
