/**
 * An operator follows docs/using/rollout.md on a real Gitea, changes one rule, and sees it merged in every repository.
 */

import assert from 'node:assert/strict';
import { GuideReader, readGuideCode } from '../support/code-host/guide-reader';
import { assertJob, formatSqlRule } from '../support/code-host/hosted-project';
import { type HubProcess, startHub } from '../support/hub-process';
import { removeTempDirs, tempDir } from '../support/processes';
import { projectAt, succeeded } from '../support/projects';
import { scaled } from '../support/scale';
import { story } from '../support/story';
import { ForgeRepository, publishRelease } from './forge-repository';
import { GiteaRunner, RUNNER_LABEL } from './gitea-runner';
import { type GiteaPull, GiteaServer } from './gitea-server';
import { FORGE_HINT, hasForgePrograms } from './programs';

const NAMES = Array.from({ length: scaled(1, 40) }, (_, index) =>
  index === 0 ? 'PaymentService' : `service-${index}`,
);
const IN_ACT = NAMES.slice(0, 3);
const PARALLEL_STEPS = 3;
/** In each repository, the developer's pull request comes first. */
const DEVELOPER_PULL = 1;
const SETUP_PULL = 2;
const UPDATE_PULL = 3;

async function forEachRepository(step: (name: string) => Promise<void>): Promise<void> {
  const queue = NAMES.values();
  const work = async (): Promise<void> => {
    for (const name of queue) await step(name);
  };
  await Promise.all(Array.from({ length: PARALLEL_STEPS }, work));
}

const summarize = ({ title, body, state, head }: GiteaPull): string[] => [title, body, state, head.sha];

story(`the rollout guide on Gitea, with ${NAMES.length + 1} repositories${FORGE_HINT}`, function () {
  this.timeout(600_000 + NAMES.length * 30_000);
  let gitea: GiteaServer;
  let hub: HubProcess;
  let runner: GiteaRunner;
  let operator: GuideReader;
  let platform: ForgeRepository;
  const developerPulls = new Map<string, GiteaPull>();

  async function assertAdoption(current: number, behind: number): Promise<void> {
    const output = await operator.type(`${readGuideCode('Track adoption')} --json | jq -c '.sources[0].counts'`);
    const counts = JSON.parse(/^\{.*\}$/m.exec(output)?.[0] ?? assert.fail(output)) as Record<string, number>;
    assert.deepEqual([counts['current'], counts['behind']], [current, behind]);
  }

  before(async function () {
    if (!hasForgePrograms) this.skip();
    [gitea, hub] = await Promise.all([GiteaServer.start(), startHub()]);
    const createFollowers = forEachRepository(async (name) => {
      const repository = await ForgeRepository.create(gitea, name);
      await repository.commit({ 'schema.sql': 'created TIMESTAMP\n' });
      await repository.git('switch', '--quiet', '--create', 'feature');
      await repository.commit({ 'feature.txt': 'Unfinished work\n' });
      await repository.git('push', '--quiet', 'origin', 'main', 'feature');
      developerPulls.set(name, await gitea.openPull(name, 'feature'));
    });
    const [actionPath] = await Promise.all([publishRelease(gitea), createFollowers]);
    platform = await ForgeRepository.create(gitea, 'platform');
    await platform.push(formatSqlRule('Use TIMESTAMPTZ', 'warning'));
    runner = await new GiteaRunner(gitea, { actionPath, usesAct: (name) => IN_ACT.includes(name) }).start();
    operator = new GuideReader(gitea.url, gitea.tokens.operator, { GITEA_TOKEN: gitea.tokens.operator });
  });
  after(async () => {
    await (runner as GiteaRunner | undefined)?.stop();
    await Promise.all([(gitea as GiteaServer | undefined)?.stop(), (hub as HubProcess | undefined)?.stop()]);
    removeTempDirs();
  });

  it('sets up the standards repository from another machine than the hub', async () => {
    const invite = ['hub', 'invite', 'pat', '--role', 'operator', '--data-dir', hub.dataDir, '--json'];
    const { line } = JSON.parse(succeeded(await projectAt(tempDir()).ctx(invite)).stdout) as { line: string };
    await operator.type(`ctx join '${line}'`);
    await operator.setVariables({
      server: gitea.url,
      repositories: `(${NAMES.join(' ')})`,
      runner: RUNNER_LABEL,
      update_token: gitea.tokens.bot,
    });
    for (const heading of ['Gitea', 'Set up the standards repository']) await operator.follow(heading);
    assertJob(await runner.waitForJob('platform', 'check'), 0);
    await gitea.merge('platform', 1);
    assertJob(await runner.waitForJob('platform', 'share'), 0, /Shared 1 entry/);
  });

  it('sets up the other repositories', async () => {
    await operator.follow('Set up the other repositories');
    await forEachRepository(async (name) => {
      assertJob(await runner.waitForJob(name, 'check'), 0);
      await gitea.merge(name, SETUP_PULL);
    });
    for (const name of NAMES) assertJob(await runner.waitForJob(name, 'share'), 0, /Shared 1 entry/);
    await assertAdoption(NAMES.length, 0);
  });

  it('shares a changed rule once it is merged', async () => {
    await platform.switchTo('main');
    await platform.push(formatSqlRule('Use TIMESTAMPTZ', 'error'));
    assertJob(await runner.waitForJob('platform', 'share'), 0, /Shared 1 entry/);
    await assertAdoption(0, NAMES.length);
  });

  it('merges the rule everywhere, with or without a required check', async () => {
    for (const name of IN_ACT) await gitea.requireCheck(name);
    await operator.follow('Change a rule');
    for (const name of NAMES) {
      const update = await runner.waitForJob(name, 'update');
      assertJob(update, 0, /(?:Opened|Merged) http/);
      assert.doesNotMatch(update.log, /Couldn't/);
    }
    for (const name of NAMES) {
      assertJob(await runner.waitForJob(name, 'share', 'push'), 0);
      assert.equal((await gitea.readPull(name, UPDATE_PULL)).merged, true);
      assert.match(await gitea.readFile(name, '.context/followed/platform.md'), /severity: error/);
    }
    await assertAdoption(NAMES.length, 0);
  });

  it("leaves the developers' pull requests open and untouched, and no job has failed", async () => {
    for (const [name, before] of developerPulls) {
      assert.deepEqual(summarize(await gitea.readPull(name, DEVELOPER_PULL)), summarize(before));
      assert.deepEqual(await gitea.readComments(name, DEVELOPER_PULL), []);
    }
    for (const job of runner.history) assertJob(job, 0);
    const inAct = runner.history
      .filter(({ ranInAct }) => ranInAct)
      .map(({ repository, job }) => `${repository} ${job}`);
    assert.equal(new Set(inAct).size, IN_ACT.length * ['check', 'share', 'update'].length);
  });
});
