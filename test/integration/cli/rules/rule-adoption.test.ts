/** Tests when a project reports the rules that it follows, and what `ctx rules adoption` shows. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import type { AdoptionReport, Follower } from '../../../../core/model/protocol/adoption-api';
import { newRepository, runJson, TIMESTAMP_RULE, writeRule } from '../../../support/followed-rules';
import { clone, commit, edit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { operate } from '../../../support/people';
import { hasGit, removeTempDirs } from '../../../support/processes';
import { type CliProject, connect, logOf, succeeded } from '../../../support/projects';

describe('rule adoption (needs Git)', function () {
  this.timeout(120_000);
  let hub: HubProcess;
  let count = 0;
  let platform: CliProject;
  let shop: CliProject;
  let source: string;
  let follower: string;

  const run = async (project: CliProject, ...args: readonly string[]): Promise<string> => {
    const { stdout, stderr } = succeeded(await project.ctx(args));
    return stdout + stderr;
  };
  const readFollower = async (name = source): Promise<Follower | undefined> =>
    (await runJson<AdoptionReport>(platform, 'rules', 'adoption', name)).sources[0]?.projects[0];
  const readReasons = async (): Promise<string[] | undefined> =>
    (await readFollower())?.exceptions.map(({ reason }) => reason);
  const countReports = (): number => logOf(hub).filter(({ origin }) => origin === follower).length;
  const changeRule = async (): Promise<void> => {
    edit(platform, 'rules/timestamptz.md', 'an hour', 'two hours');
    await run(platform, 'share', '--changed');
  };
  /** Returns a function that clones the main branch and joins with the repository token, as a CI job does. */
  const createJob = async (): Promise<() => Promise<CliProject>> => {
    const { line } = await operate<{ line: string }>(hub, 'invite', '--repository', follower);
    return async () => {
      const job = clone(shop, { words: ['--branch', 'main'] });
      await run(job, 'join', line);
      return job;
    };
  };
  const shareMerged = async (job: CliProject): Promise<number> =>
    (await runJson<{ shared: number }>(job, 'share', '--merged')).shared;

  before(async function () {
    if (!hasGit) this.skip();
    hub = await startHub();
  });
  beforeEach(async () => {
    source = `platform${++count}`;
    follower = `shop${count}`;
    platform = await newRepository(source);
    shop = await newRepository(follower);
    for (const project of [platform, shop]) await connect(project, hub);
    writeRule(platform, 'timestamptz', TIMESTAMP_RULE);
    writeRule(platform, 'changelog', '# Describe every change\n');
    await run(platform, 'share', '--rules');
    commit(shop);
    await run(shop, 'rules', 'follow', source);
  });
  after(async () => {
    if (hasGit) await hub.stop();
    removeTempDirs();
  });

  it('follows a project from its first pin to unfollowing, with one entry for each change', async () => {
    assert.equal((await readFollower())?.state, 'current');
    await run(shop, 'rules', 'update');
    await changeRule();
    assert.match(await run(platform, 'rules', 'adoption', source), /shop\d+ +behind on 1 rule/);
    assert.equal(countReports(), 1);

    await run(shop, 'rules', 'off', 'timestamptz', 'Frozen schema', '--path', 'db/', '--until', '2099-01-31');
    writeRule(shop, 'changelog', '# No changelog here\n');
    await run(shop, 'rules', 'update');
    const byRule = await run(platform, 'rules', 'adoption', `${source}/timestamptz`);
    assert.match(byRule, /shop\d+ +current\n +off for db\/ until 2099-01-31: Frozen schema\n/);
    assert.match(
      await run(shop, 'rules', 'adoption', '--project', follower),
      /changelog +overridden: .*No changelog here/,
    );
    await run(shop, 'rules', 'on', 'timestamptz');
    assert.equal((await readReasons())?.length, 1);

    await run(shop, 'rules', 'unfollow', source);
    assert.equal(await readFollower(), undefined);
    assert.equal(countReports(), 5);
    assert.equal((await shop.ctx(['rules', 'adoption', 'no-such-rule'])).code, 65);
  });

  it('stays out of lists, searches, exports, agent context and the status', async () => {
    await run(shop, 'rules', 'off', 'changelog', 'Zebras have no customers');
    for (const project of [platform, shop]) {
      const commands = [
        ['sync'],
        ['list', '--hub'],
        ['search', 'zebras customers'],
        ['agent', '--include-hub'],
        ['status'],
      ];
      for (const args of commands) {
        const { stdout } = await project.ctx([...args, '--json']);
        assert.doesNotMatch(stdout, /Zebras|adoption:|follows the rules/, args.join(' '));
      }
    }
    assert.match(shop.read('hub/conventions.md'), /Describe every change/);
    const exported = platform.file('hub/conventions.md');
    assert.doesNotMatch(fs.existsSync(exported) ? fs.readFileSync(exported, 'utf8') : '', /Zebras/);
  });

  it("isn't changed by a branch, or by a clone that lacks a teammate's change", async () => {
    commit(shop);
    const teammate = clone(shop);
    await connect(teammate, hub, ['--client', 'bob@desk']);
    git(teammate, 'switch', '-qc', 'experiment');
    assert.match(await run(teammate, 'rules', 'off', 'changelog', 'Just trying'), /default branch/);
    git(teammate, 'switch', '-q', '--discard-changes', 'main');
    assert.deepEqual(await readReasons(), []);

    await run(shop, 'rules', 'off', 'changelog', 'No customers');
    for (const project of [teammate, shop, teammate]) await run(project, 'rules', 'update');
    commit(shop);
    git(teammate, 'fetch', '-q');
    assert.match(await run(teammate, 'rules', 'off', 'timestamptz', 'Stale'), /out of date/);
    assert.deepEqual(await readReasons(), ['No customers']);
    assert.equal(countReports(), 2);
  });

  it('comes only from merges once a repository token has published', async () => {
    commit(shop);
    const startJob = await createJob();
    const job = await startJob();
    assert.deepEqual([await shareMerged(job), await shareMerged(job)], [1, 0]);
    assert.equal((await readFollower())?.reviewed, true);

    await changeRule();
    await run(shop, 'rules', 'update');
    await run(job, 'rules', 'off', 'changelog', 'Not merged');
    assert.equal(countReports(), 2);
    commit(shop);
    assert.equal(await shareMerged(await startJob()), 1);
    assert.equal((await readFollower())?.state, 'current');
    git(job, 'fetch', '-q');
    assert.equal(await shareMerged(job), 0, 'an old job');

    git(shop, 'rm', '-rq', '.context/rules.yml', '.context/followed');
    commit(shop);
    assert.equal(await shareMerged(await startJob()), 1);
    assert.equal(await readFollower(), undefined);
  });

  it('never sends a secret, or text that was retracted', async () => {
    const secret = ['ghp', 'a1B2c3D4e5F6g7H8i9J0k1L2m3N4o5P6q7R8'].join('_');
    assert.match(await run(shop, 'rules', 'off', 'changelog', `See ${secret}`), /wasn't reported/);
    await run(shop, 'rules', 'off', 'changelog', 'A private reason');
    await run(shop, 'retract', String((await readFollower())?.sequence));
    await run(shop, 'rules', 'off', 'changelog', 'A private reason');
    assert.equal(await readFollower(), undefined);
    await run(shop, 'rules', 'off', 'changelog', 'A public reason');
    assert.deepEqual(await readReasons(), ['A public reason']);
  });

  it('shows the pinned commit of a Git source, and never fails a command while the hub is down', async () => {
    commit(platform);
    await run(shop, 'rules', 'follow', platform.dir, '--name', 'standards');
    const { state, version } = (await readFollower(platform.dir)) ?? {};
    assert.deepEqual([state, version], ['pinned', git(platform, 'rev-parse', 'HEAD').slice(0, 12)]);

    const { dataDir, address } = hub;
    await hub.stop();
    const output = await run(shop, 'rules', 'off', `${source}/changelog`, 'Offline').finally(async () => {
      hub = await startHub({ dataDir, args: ['--port', address.split(':').at(-1) ?? ''] });
    });
    assert.match(output, /Turned off[^]*wasn't reported/);
    await run(shop, 'rules', 'update');
    assert.deepEqual(await readReasons(), ['Offline']);
  });
});
