/** Tests sharing and following rules through a hub. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { onEachLayout } from '../../../support/deployments';
import {
  assertNoChange,
  listRuleTitles,
  newRepository,
  runJson,
  summarizeChanges,
  TIMESTAMP_RULE,
  updateSource,
  writeProjectFile,
  writeRule,
} from '../../../support/followed-rules';
import { clone, commit, edit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { operate } from '../../../support/people';
import { hasGit, removeTempDirs, until } from '../../../support/processes';
import { type CliProject, connect, succeeded } from '../../../support/projects';

onEachLayout('shared rules', (layout) => {
  it('reach a follower when they are added, edited, renamed and deleted (needs Git)', async function () {
    if (!hasGit) this.skip();
    const { hubs } = layout();
    const platform = await newRepository('platform');
    const shop = await newRepository('shop');
    await connect(platform, hubs[0]);
    await connect(shop, hubs.at(-1) ?? hubs[0]);
    succeeded(await shop.ctx(['connection', 'subscribe', 'task']));
    const pattern = ['--globs', '**/*.sql', '--forbid', 'TIMESTAMP\\b', '--severity', 'error'];
    succeeded(await platform.ctx(['add', 'rule', 'timestamptz', 'Use TIMESTAMPTZ', ...pattern, '--share']));
    // Another node may lag behind.
    await until('the rule is offered', async () => (await shop.ctx(['rules', 'follow', 'platform'])).code === 0);
    writeProjectFile(shop, 'a.sql', 'at TIMESTAMP\n');
    assert.match(await assertNoChange(shop, 1, 'check'), /platform\/timestamptz/);
    const expectTitles = async (flag: string, expected: Record<string, string>): Promise<void> => {
      succeeded(await platform.ctx(['share', flag]));
      await until(JSON.stringify(expected), async () => {
        await shop.ctx(['rules', 'update']);
        return JSON.stringify(await listRuleTitles(shop)) === JSON.stringify(expected);
      });
    };
    writeProjectFile(platform, '.context/rules.yml', 'folders: [.cursor/rules]\n');
    writeProjectFile(platform, '.cursor/rules/größe.mdc', '---\nglobs: *.css\n---\nUse rem\n');
    await expectTitles('--rules', { 'platform/timestamptz': 'Use TIMESTAMPTZ', 'platform/größe': 'Use rem' });
    commit(platform);
    edit(platform, 'rules/timestamptz.md', '# Use', '# Always use');
    git(platform, 'mv', '.cursor/rules/größe.mdc', '.cursor/rules/units.mdc');
    await expectTitles('--changed', { 'platform/timestamptz': 'Always use TIMESTAMPTZ', 'platform/units': 'Use rem' });
    fs.rmSync(path.join(platform.dir, '.cursor/rules/units.mdc'));
    await expectTitles('--changed', { 'platform/timestamptz': 'Always use TIMESTAMPTZ' });
  });
});

describe('rules on a hub (needs Git)', () => {
  let hub: HubProcess;
  let count = 0;
  let name: string;
  let source: CliProject;
  let shop: CliProject;
  const readTitles = async (): Promise<string[]> =>
    updateSource(shop).then(async () => Object.values(await listRuleTitles(shop)).sort());
  const retitle = (project: CliProject, title: string): void => writeRule(project, 'changelog', `# ${title}\n`);
  const TIMESTAMP = 'Use TIMESTAMPTZ, never TIMESTAMP';
  /** Returns a function that runs the CI job in a fresh clone with a fresh home directory. */
  const createJob = async (): Promise<(...cloneOptions: string[]) => Promise<number>> => {
    const { line } = await operate<{ line: string }>(hub, 'invite', '--repository', name);
    return async (...words) => {
      const job = clone(source, { words: ['--branch', 'main', ...words] });
      succeeded(await job.ctx(['join', line]));
      return (await runJson<{ shared: number }>(job, 'share', '--merged')).shared;
    };
  };

  before(async function () {
    if (!hasGit) this.skip();
    hub = await startHub();
  });
  beforeEach(async () => {
    name = `platform${++count}`;
    source = await newRepository(name);
    shop = await newRepository(`shop${count}`);
    await connect(source, hub, ['--client', 'ada@desk']);
    await connect(shop, hub);
    writeRule(source, 'timestamptz', TIMESTAMP_RULE);
    retitle(source, 'First');
    commit(source);
    succeeded(await source.ctx(['share', '--rules']));
    succeeded(await shop.ctx(['rules', 'follow', name]));
  });
  after(async () => {
    if (hasGit) await hub.stop();
    removeTempDirs();
  });

  it('are listed, searched and flagged like other entries', async () => {
    const { projects } = await runJson<{ projects: object[] }>(shop, 'rules', 'follow');
    assert.deepEqual(projects, [{ project: name, rules: 2, reviewed: false, followed: true }]);
    for (const project of [shop, source]) {
      assert.match(succeeded(await project.ctx(['search', 'timestamptz'])).stdout, /never TIMESTAMP/);
    }
    assert.doesNotMatch(succeeded(await shop.ctx(['status'])).stdout, /Unread:/, 'the followed rules are pinned');
    assert.doesNotMatch(succeeded(await source.ctx(['status'])).stdout, /Unread:/);
    succeeded(await shop.ctx(['flag', `${name}/rule:changelog`, 'outdated', 'We use release notes']));
    assert.deepEqual(
      (await updateSource(shop)).flags.map(({ rule, kind }) => [rule, kind]),
      [[`${name}/changelog`, 'outdated']],
    );
    retitle(source, 'Second');
    writeRule(source, 'private', '# Only for us\n');
    assert.match((await source.ctx(['flag', 'rule:private', 'outdated', 'Old'])).stderr, /rule isn't on the hub/);
    const status = await runJson<{ changes: Record<string, { id: string }[]> }>(source, 'status');
    const ids = ['changed', 'unshared_entries', 'removed'].map((key) => status.changes[key]?.map(({ id }) => id));
    assert.deepEqual(ids, [['rule:changelog'], ['rule:private'], []]);
    succeeded(await source.ctx(['share', '--changed']));
    assert.deepEqual(await readTitles(), ['Second', TIMESTAMP]);
    succeeded(await source.ctx(['share', '--id', 'rule:private']));
    assert.deepEqual(await readTitles(), ['Only for us', 'Second', TIMESTAMP]);
    assert.doesNotMatch(succeeded(await source.ctx(['status'])).stdout, /Unread:/);
    await assertNoChange(shop, 65, 'rules', 'follow', 'no-such-project');
    await assertNoChange(shop, 64, 'rules', 'follow', name, '--only', '');
  });

  it('can be limited to a folder, and come back after an operator unhides them', async () => {
    writeRule(source, 'api/errors', '# Return problem details\n');
    succeeded(await source.ctx(['share', '--rules']));
    succeeded(await shop.ctx(['rules', 'follow', name, '--folder', '.context/rules/api']));
    assert.deepEqual(await readTitles(), ['Return problem details']);
    await operate(hub, 'hide', '--project', name);
    assert.deepEqual(
      (await updateSource(shop)).changes.map(({ reason }) => reason),
      ['hidden'],
    );
    await operate(hub, 'unhide', '--project', name);
    assert.deepEqual(await readTitles(), ['Return problem details']);
  });

  it('are shared again after a revert, but not when they contain a secret', async () => {
    fs.rmSync(source.file('rules/changelog.md'));
    commit(source);
    succeeded(await source.ctx(['share', '--changed']));
    assert.deepEqual(await readTitles(), [TIMESTAMP]);
    git(source, 'revert', '--no-edit', 'HEAD');
    succeeded(await source.ctx(['share', '--changed']));
    retitle(source, `Log in with ghp_${'aB3dE6gH9'.repeat(4)}`);
    assert.equal((await source.ctx(['share', '--changed'])).code, 65);
    assert.deepEqual(await readTitles(), ['First', TIMESTAMP]);
  });

  it('are not deleted or rolled back by a typo, another branch or an outdated clone', async () => {
    const outdated = clone(source);
    await connect(outdated, hub, ['--client', 'bob@desk']);
    retitle(source, 'Second');
    writeRule(source, 'new', '# New\n');
    commit(source);
    succeeded(await source.ctx(['share', '--merged']));
    git(source, 'branch', 'feature');
    git(source, 'reset', '-q', '--hard', 'HEAD~1');
    succeeded(await source.ctx(['share', '--changed']));
    retitle(outdated, 'Based on the first');
    succeeded(await outdated.ctx(['share', '--changed']));
    assert.equal((await outdated.ctx(['share', '--id', 'rule:changelog'])).code, 65);
    edit(source, 'rules/timestamptz.md', '(?i)', '(?i)(');
    assert.match((await source.ctx(['share', '--changed'])).stderr, /timestamptz\.md:3/);
    assert.deepEqual(await readTitles(), ['New', 'Second', TIMESTAMP]);
    succeeded(await outdated.ctx(['share', '--id', 'rule:changelog', '--replace']));
    assert.deepEqual(await readTitles(), ['Based on the first', 'New', TIMESTAMP]);
  });

  it('count only as the main branch has them, once a repository token publishes', async () => {
    const runJob = await createJob();
    assert.deepEqual([await runJob(), await runJob()], [2, 0]);
    assert.equal((await updateSource(shop)).reviewed, true);
    git(source, 'checkout', '-qb', 'feature');
    retitle(source, 'Draft');
    writeRule(source, 'new', '# New\n');
    git(source, 'rm', '-q', '.context/rules/timestamptz.md');
    commit(source);
    assert.equal((await runJson<{ entries: object[] }>(source, 'share', '--rules')).entries.length, 3);
    assert.match(await assertNoChange(shop, 0, 'rules', 'update', '--check'), /draft of "changelog" by ada@desk/);
    git(source, 'checkout', '-q', 'main');
    assert.equal(await runJob(), 0, 'the job leaves the drafts open');
    await assertNoChange(shop, 0, 'rules', 'update');
    git(source, 'merge', '-q', 'feature');
    assert.equal(await runJob('--depth', '1'), 3);
    assert.deepEqual(await readTitles(), ['Draft', 'New']);
  });

  it('are not rolled back when an old job runs again, with or without history', async () => {
    const runJob = await createJob();
    git(source, 'tag', 'old');
    retitle(source, 'Second');
    commit({ dir: source.dir, env: { ...source.env, GIT_COMMITTER_DATE: new Date(Date.now() + 5000).toISOString() } });
    await runJob();
    assert.deepEqual([await runJob('--branch', 'old'), await runJob('--branch', 'old', '--depth', '1')], [0, 0]);
    assert.deepEqual(await readTitles(), ['Second', TIMESTAMP]);
  });

  it('warn followers after a retraction until they update, and are not sent again', async () => {
    const { stdout } = succeeded(await source.ctx(['retract', 'rule:timestamptz']));
    assert.match(stdout, /rules.timestamptz\.md/);
    assert.match(stdout, /follow this rule.*Git history/s);
    assert.match(await assertNoChange(shop, 0, 'status'), /timestamptz was retracted/);
    assert.match(await assertNoChange(shop, 0, 'check'), /timestamptz was retracted/);
    assert.doesNotMatch(await assertNoChange(shop, 1, 'rules', 'update', '--check'), /never TIMESTAMP/);
    assert.deepEqual(
      (await updateSource(shop)).changes.map(({ reason }) => reason),
      ['retracted'],
    );
    assert.doesNotMatch(JSON.stringify(await shop.ctx(['status'])) + shop.read(`followed/${name}.md`), /timestamptz/i);
    succeeded(await source.ctx(['share', '--rules']));
    assert.equal((await source.ctx(['share', '--id', 'rule:timestamptz'])).code, 65);
    assert.equal(await (await createJob())(), 1);
    assert.deepEqual(await readTitles(), ['First']);
  });

  it('stay pinned when the follower loses access, or the hub is another one or offline', async () => {
    const { clients } = await operate<{ clients: { client_id: string; project: string }[] }>(hub, 'client', 'list');
    const id = clients.find(({ project }) => project === `shop${count}`)?.client_id ?? '';
    for (const limit of [
      ['--origins', 'other'],
      ['--types', 'task'],
    ]) {
      await operate(hub, 'client', 'grant', id, ...limit);
      await assertNoChange(shop, 77, 'rules', 'update');
    }
    const empty = await startHub();
    try {
      await connect(shop, empty);
      assert.match(await assertNoChange(shop, 65, 'rules', 'update'), /pinned version/);
    } finally {
      await empty.stop();
    }
    await assertNoChange(shop, 69, 'rules', 'update');
  });

  it('can be updated with a read-only token, in a clone that is not connected', async () => {
    commit(shop);
    retitle(source, 'Second');
    succeeded(await source.ctx(['share', '--changed']));
    const job = clone(shop);
    await assertNoChange(job, 78, 'rules', 'update');
    succeeded(await job.ctx(['join', (await operate<{ line: string }>(hub, 'invite', 'updater', '--agent')).line]));
    assert.deepEqual(summarizeChanges(await updateSource(job)), [`changed ${name}/changelog`]);
  });
});
