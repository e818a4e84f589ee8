/** Every name that ctx prints for people is accepted by the commands, and means that entry. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { Catalog } from '../../../../core/client/catalog/catalog';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { isGuideHit } from '../../../../core/reading/search/guide-hits';
import { parseQuery } from '../../../../core/reading/search/query';
import { WindowSearch } from '../../../../extension/commands/search/window-search';
import type { Project } from '../../../../extension/project/project';
import { commit, git } from '../../../support/git';
import { startHub } from '../../../support/hub-process';
import { removeTempDirs } from '../../../support/processes';
import { adr } from '../../../support/record-trees';
import { story } from '../../../support/story';
import { type Folder, joinTeam, openFolder, startProject } from '../../../support/team';
import { hasTerminal, onTerminal } from '../../../support/terminal';

const RECORDS = {
  'pay/docs/adr/0001-cents.md': adr('Count cents'),
  'pay/docs/adr/0002-cards.md': adr('Take cards', 'Superseded by [ADR-3](0003-wires.md)'),
  'pay/docs/adr/0003-wires.md': adr('Take wires', 'Accepted', '@bob, is that fine?'),
  'pay/docs/adr/0004-refunds.md': adr('Refund daily'),
  'ship/docs/adr/0001-boxes.md': adr('Use boxes'),
  'ship/docs/adr/0002-vans.md': adr('Use vans'),
  'ship/docs/adr/0003-rail.md': adr('Use rail'),
};

const NAME = /(?:\w+\/)?ADR-\d+|#\d+/;

const findTitle = async (folder: Folder, name: string): Promise<string> =>
  (await folder.json<{ entry: { title: string } }>('show', name)).entry.title;

/** Returns the name in the first line that has the text, after checking that it opens the entry. */
async function checkName(folder: Folder, output: string, text: string, title = text): Promise<string> {
  const line = output.split('\n').find((candidate) => candidate.includes(text) && NAME.test(candidate));
  const name = NAME.exec(line ?? '')?.[0] ?? assert.fail(`No name for "${text}" in:\n${output}`);
  assert.equal(await findTitle(folder, name), title);
  return name;
}

story('the names that ctx prints, where two series of ADRs share numbers (needs a terminal)', () => {
  let ada: Folder;
  let bob: Folder;

  before(async function () {
    if (!hasTerminal) this.skip();
    const hub = await startHub();
    ada = await startProject(await joinTeam(hub, 'ada'), 'shop');
    bob = await startProject(await joinTeam(hub, 'bob'), 'web');
    for (const [file, text] of Object.entries(RECORDS)) {
      fs.mkdirSync(path.dirname(path.join(ada.cwd, file)), { recursive: true });
      fs.writeFileSync(path.join(ada.cwd, file), text);
    }
    commit(ada);
    for (const file of Object.keys(RECORDS)) await ada.print('share', '--id', file);
  });
  after(removeTempDirs);

  it('work in a search and a feed that list only one of the two', async () => {
    const name = await checkName(bob, await bob.look('search', 'cents'), '· decision', 'Count cents');
    await checkName(bob, await bob.print('reply', name, 'Why?'), 'Count cents');
    await checkName(ada, await ada.look('feed'), 'Count cents');
    await checkName(bob, await bob.print('flag', name, 'wrong', 'No.'), 'Count cents');
    await checkName(ada, await ada.look('status'), 'Count cents');
  });

  it("are left out of the editor's search, unless they open the ADR", async () => {
    const paths = projectPaths(bob.cwd);
    const project = { origin: 'web', paths, openCatalog: () => new Catalog({ paths, project: 'web', env: bob.env }) };
    const labels = [];
    for (const text of ['cents', 'refund']) {
      const [found] = await new WindowSearch([project as unknown as Project], {}).search(parseQuery(text));
      assert.ok(found !== undefined && !isGuideHit(found.hit));
      labels.push(found.hit.entry.label);
    }
    assert.deepEqual(labels, [undefined, 'ADR-4']);
  });

  it("work for an ADR's replacement", async () => {
    const cards = 'shop/pay/docs/adr/0002-cards.md';
    await checkName(bob, await bob.look('show', cards), 'Replaced by', 'Take wires');
    await checkName(bob, await bob.look('history', cards), 'Replaced by', 'Take wires');
  });

  it('work in headings, and in what an ADR says that it replaces', async () => {
    const wires = 'shop/pay/docs/adr/0003-wires.md';
    for (const command of ['show', 'history'])
      await checkName(bob, await bob.look(command, wires), 'from shop', 'Take wires');
    for (const command of ['show', 'history']) assert.match(await bob.look(command, 'shop/ADR-4'), /^shop\/ADR-4 · /);

    const cards = await bob.look('show', 'shop/pay/docs/adr/0002-cards.md');
    await checkName(bob, cards, 'Status', 'Take wires');
  });

  it('work for an edit that is listed, and then shared', async () => {
    const file = 'ship/docs/adr/0002-vans.md';
    fs.appendFileSync(path.join(ada.cwd, file), '\nElectric ones.\n');
    await checkName(ada, await ada.look('status'), 'Use vans');
    await checkName(ada, await ada.look('share', '--id', file), 'Shared as', 'Use vans');
  });

  it('are still the name of an ADR that no other has', async () => {
    assert.equal(await checkName(bob, await bob.look('search', 'refund'), '· decision', 'Refund daily'), 'shop/ADR-4');
  });

  it('work in the advice to share a replacement', async () => {
    const replacement = ['Use drones', '-m', 'They are fast.', '--adr-folder', 'ship/docs/adr'];
    const { stdout, stderr } = await ada.run(
      'add',
      'decision',
      ...replacement,
      '--replaces',
      'ship/docs/adr/0003-rail.md',
    );
    const name = /its replacement: ctx share --id (\S+)/.exec(stdout + stderr)?.[1] ?? assert.fail(stdout + stderr);
    assert.equal(await findTitle(ada, name), 'Use drones');
    assert.ok((await ada.look('status')).includes(`    ctx share --id ${name}\n`));
  });

  it("don't include a new ADR's label that another has", async () => {
    const add = (title: string) => ada.look('add', 'decision', title, '-m', 'Why not.', '--adr-folder', 'pay/docs/adr');
    assert.match(await add('Take coins'), /^Added ADR-5 in pay/);
    const output = await ada.look('add', 'decision', 'Use bikes', '-m', 'Quiet.', '--adr-folder', 'ship/docs/adr');
    assert.match(output, /^Added decision in ship\/docs\/adr\/0005-use-bikes.md/);
  });

  it("don't include the hash of a replaced ADR that the reader lacks", async () => {
    const replacement = ['Take notes', '-m', 'Lighter.', '--adr-folder', 'pay/docs/adr', '--replaces'];
    await ada.print('add', 'decision', ...replacement, 'pay/docs/adr/0005-take-coins.md');
    await ada.print('share', '--id', 'pay/docs/adr/0006-take-notes.md');
    const page = await bob.look('show', 'shop/ADR-6');
    assert.match(page, /Replaces: an unavailable entry/);
    assert.doesNotMatch(page, /h1-/);
  });

  it('are whole IDs for unshared entries whose IDs start alike', async () => {
    for (const region of ['eu', 'us'])
      await ada.print(
        'add',
        'learning',
        `Ship to ${region}`,
        '-m',
        'It takes a week.',
        '--id',
        `deploy-policy-${region}`,
      );
    const rows = await ada.look('share', '--type', 'learning', '--dry-run');
    const name = /(\S+) +Ship to us/.exec(rows)?.[1] ?? assert.fail(rows);
    assert.equal(await findTitle(ada, name), 'Ship to us');
  });

  it('are numbers in the advice about a shared ADR that became private', async () => {
    const file = 'pay/docs/adr/0004-refunds.md';
    fs.writeFileSync(path.join(ada.cwd, file), `---\nconfidential: true\n---\n${RECORDS[file]}`);
    for (const args of [['status'], ['sync'], ['share', '--changed'], ['share', '--id', file]]) {
      const { stdout } = await onTerminal(args, { cwd: ada.cwd, env: ada.env });
      const number = /ctx\s+retract\s+(\d+)\s/.exec(stdout)?.[1] ?? assert.fail(stdout);
      assert.equal(await findTitle(bob, number), 'Refund daily');
    }
  });

  it("are numbers in an error's advice, and IDs in a pipe", async () => {
    await ada.print('add', 'task', 'Paint the door', '--id', 'door', '--share');
    const { stdout } = await onTerminal(['accept', 'door'], { cwd: ada.cwd, env: ada.env });
    const number = /ctx task reopen (\d+)/.exec(stdout)?.[1] ?? assert.fail(stdout);
    assert.equal(await findTitle(ada, number), 'Paint the door');
    assert.match((await ada.run('accept', 'door')).stderr, /ctx task reopen door/);
  });
});

describe('the names that ctx prints, where two drafts have the same ADR number (needs a terminal)', function () {
  this.timeout(120_000);
  let ada: Folder;
  let bob: Folder;
  let cy: Folder;

  async function shareDraft(folder: Folder, branch: string, title: string, digits = '0002'): Promise<void> {
    const file = `docs/adr/${digits}-${branch}.md`;
    git(folder, 'switch', '-qc', branch);
    fs.writeFileSync(
      path.join(folder.cwd, file),
      adr(title, 'Proposed', `We run ${branch}.`).replace('It is slow.', title),
    );
    commit(folder);
    await folder.print('share', '--id', file);
  }

  before(async function () {
    if (!hasTerminal) this.skip();
    const hub = await startHub();
    ada = await startProject(await joinTeam(hub, 'ada'), 'infra');
    cy = await startProject(await joinTeam(hub, 'cy'), 'web');
    fs.mkdirSync(path.join(ada.cwd, 'docs/adr'), { recursive: true });
    fs.writeFileSync(path.join(ada.cwd, 'docs/adr/0001-cents.md'), adr('Count cents'));
    commit(ada);

    const user = await joinTeam(hub, 'bob');
    bob = openFolder(path.join(user.cwd, '..', 'infra'), user.env);
    git(bob, 'clone', '-q', ada.cwd, '.');
    await bob.print('connection', 'register', '--project', 'infra', '--no-input');

    await shareDraft(bob, 'karpenter', 'Use Karpenter');
    await shareDraft(ada, 'valkey', 'Use Valkey');
    git(bob, 'switch', '-q', 'main');
    await bob.print('accept', 'docs/adr/0002-valkey.md');
  });
  after(removeTempDirs);

  it("work for the user's draft on another branch", async () => {
    await checkName(bob, await bob.look('status'), 'Use Karpenter');
    await checkName(bob, await bob.print('status'), 'Use Karpenter');
  });

  it('are the same in a list of both, and in advice', async () => {
    const feed = await cy.look('feed');
    await checkName(cy, feed, 'Use Karpenter');
    const name = await checkName(cy, feed, 'Use Valkey');
    assert.equal(await checkName(cy, await cy.print('reply', name, 'Fine.'), 'Use Valkey'), name);
  });

  it("don't include the number of a teammate's draft for a new ADR", async () => {
    await shareDraft(ada, 'kafka', 'Use Kafka', '0003');
    await bob.print('sync');
    const added = await bob.json<{ label: string }>('add', 'decision', 'Use Nomad', '-m', 'It is small.', '--adr');
    fs.rmSync(path.join(bob.cwd, 'docs/adr/0004-use-nomad.md'), { force: true });
    assert.equal(added.label, 'ADR-4');
  });

  it('are the same in all of a status, for a draft that was renumbered', async () => {
    git(ada, 'mv', 'docs/adr/0003-kafka.md', 'docs/adr/0005-kafka.md');
    commit(ada);
    const status = await ada.look('status');
    git(ada, 'reset', '-q', '--hard', 'HEAD~');
    assert.deepEqual(status.match(/\S+(?= +Use Kafka)/g), ['ADR-5', 'ADR-5']);
  });

  it("don't call an ADR deleted because the project doesn't receive its newest version", async () => {
    await ada.print('sync');
    await ada.print('connection', 'unsubscribe', 'decision');
    assert.doesNotMatch(await ada.look('status'), /Deleted locally|ctx delete|share --changed/);
  });

  it('work for a draft that is withdrawn', async () => {
    await checkName(bob, await bob.look('withdraw', 'docs/adr/0002-karpenter.md'), 'Use Karpenter');
  });
});
