/** `ctx list`, `ctx search` and `ctx show` present a rule as its own kind of entry. */

import assert from 'node:assert/strict';
import { newRepository, runJson, TIMESTAMP_RULE, writeRule } from '../../../support/followed-rules';
import { git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { removeTempDirs } from '../../../support/processes';
import { type CliProject, connect, succeeded } from '../../../support/projects';

interface Listing {
  readonly entries: readonly {
    readonly id: string;
    readonly type: string;
    readonly kind: string;
    readonly title: string;
  }[];
}

describe('rules among entries', () => {
  let hub: HubProcess;
  let platform: CliProject;
  let shop: CliProject;

  const print = async (project: CliProject, ...args: string[]): Promise<string> =>
    succeeded(await project.ctx(args)).stdout;
  const listIds = async (project: CliProject, ...args: string[]): Promise<string[]> =>
    (await runJson<Listing>(project, ...args)).entries.map(({ id }) => id).sort();

  before(async () => {
    hub = await startHub();
    platform = await newRepository('platform');
    shop = await newRepository('shop');
    for (const project of [platform, shop]) await connect(project, hub);
    writeRule(platform, 'timestamptz', TIMESTAMP_RULE);
    writeRule(platform, 'cents', '# Store money as cents\n');
    await print(platform, 'share', '--rules');
    await print(platform, 'add', 'convention', 'Name each timestamp column after its event', '--share');
    writeRule(shop, 'utc', '# Log every timestamp in UTC\n');
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('lists shared and unshared rules once each, apart from conventions', async () => {
    assert.deepEqual(await listIds(shop, 'list', 'rule'), ['rule:cents', 'rule:timestamptz', 'rule:utc']);
    assert.deepEqual(await listIds(shop, 'list', 'Rules', '--local'), ['rule:utc']);
    assert.deepEqual(await listIds(shop, 'list', 'rule', '--hub'), ['rule:cents', 'rule:timestamptz']);
    assert.deepEqual(await listIds(platform, 'list', 'rule'), ['rule:cents', 'rule:timestamptz']);
    assert.match(await print(shop, 'list', 'convention'), /^[^\n]*Name each timestamp column after its event\n$/);
    assert.match(await print(shop, 'list'), /^rule:cents +rule +\d/m);
  });

  it('keeps the type in JSON output, and adds the kind', async () => {
    const { entries } = await runJson<Listing>(shop, 'list', '--hub');
    assert.deepEqual(entries.map(({ type, kind }) => `${type} ${kind}`).sort(), [
      'convention convention',
      'convention rule',
      'convention rule',
    ]);
  });

  it('still returns shared rules to a program that asks for conventions', async () => {
    for (const args of [
      ['list', 'convention'],
      ['search', 'timestamptz', '--type', 'convention'],
    ])
      assert.ok((await listIds(shop, ...args)).includes('rule:timestamptz'), args[0]);
  });

  it("filters a search by kind, and doesn't preview a rule's settings", async () => {
    assert.deepEqual(await listIds(shop, 'search', 'timestamp', '--type', 'rule'), ['rule:timestamptz', 'rule:utc']);
    assert.doesNotMatch(await print(shop, 'search', 'timestamp', '--type', 'convention'), /rule:/);
    const output = await print(shop, 'search', 'timestamptz');
    assert.match(output, /rule +\d.*\n +Two regions disagreed/);
    assert.doesNotMatch(output, /rule: |file: /);
  });

  it('aligns the columns of entries whose IDs differ in length', async () => {
    const lines = (await print(shop, 'list')).trim().split('\n');
    assert.ok(new Set(lines.map((line) => line.indexOf(' '))).size > 1, 'the IDs differ in length');
    assert.equal(new Set(lines.map((line) => line.search(/(?<= )\S/))).size, 1, lines.join('\n'));
  });

  it('shows every rule that it lists', async () => {
    assert.match(await print(shop, 'show', 'rule:utc'), /^type: +rule$/m);
    assert.match(await print(shop, 'show', 'rule:cents'), /Rule \d+ · /);
  });

  it('reports a project that follows only some of the rules, without log positions', async () => {
    const { sources } = await runJson<{ sources: { source: string }[] }>(shop, 'rules', 'adoption');
    const name = sources[0]?.source ?? '';
    git(shop, 'add', '-A');
    git(shop, 'commit', '-qm', 'Set up ctx');
    await print(shop, 'rules', 'follow', name, '--only', 'cents');
    const report = await print(platform, 'rules', 'adoption', name);
    assert.match(report, /current, follows 1 of 2 rules \(reported \d{4}-\d\d-\d\d from a working copy\)/);
    assert.doesNotMatch(report, /#\d/);
    assert.deepEqual(await listIds(shop, 'list', 'rule'), ['rule:cents', 'rule:timestamptz', 'rule:utc']);
  });
});
