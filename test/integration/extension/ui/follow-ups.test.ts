/** In a linked worktree: the offers after correcting a flagged entry and deleting a replacement, and a flag's answer. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { commit, edit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { until } from '../../../support/processes';
import { type CliProject, connect, logOf, newProject, projectAt, succeeded } from '../../../support/projects';
import { story } from '../../../support/story';
import { Driver } from '../support/driver';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

story('follow-ups in a worktree', function () {
  this.timeout(600_000);
  const { shots, ...setup } = uiSetup();
  let bench: Workbench;
  let hub: HubProcess;
  let tree: CliProject;
  let billing: CliProject;
  let window: Driver;

  const run = async (project: CliProject, ...args: string[]): Promise<unknown> => succeeded(await project.ctx(args));
  const add = (project: CliProject, id: string, ...args: string[]): Promise<unknown> =>
    run(project, 'add', 'decision', `Use ${id}`, '-m', `We run ${id} 18.`, '--id', id, '--share', ...args);

  before(async () => {
    [bench, hub, billing] = await Promise.all([openWorkbench(setup), startHub(), newProject('billing')]);
    const shop = projectAt(path.join(bench.dir, 'shop'), bench.home);
    fs.mkdirSync(shop.dir, { recursive: true });
    git(shop, 'init', '-q');
    await run(shop, 'init');
    await connect(shop, hub, ['--client', 'ada@laptop']);
    await connect(billing, hub, ['--client', 'bob@desk']);
    await add(shop, 'postgres');
    await add(shop, 'mongo', '--replaces', 'postgres');
    await add(shop, 'node');
    await add(billing, 'ruby');
    await run(billing, 'sync');
    await run(billing, 'flag', 'shop/node', 'outdated', 'Production has moved on');
    commit(shop);
    tree = projectAt(path.join(bench.dir, 'task'), bench.home);
    git(shop, 'worktree', 'add', '-q', tree.dir);
    edit(tree, 'DECISIONS.md', 'node 18', 'node 22');
    window = new Driver(await bench.openWindow({ open: tree.dir }), shots);
    await window.ready();
    await window.openFeed();
    await window.connected();
  });
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await window.saveScreenshot('follow-ups-failed');
  });
  after(() => Promise.all([bench.close(), hub.stop()]));

  it('offers to clear the flag when a correction is shared', async () => {
    await window.openFile('DECISIONS.md');
    await window.page
      .locator('.codelens-decoration a', { hasText: /^Share(?!d)/ })
      .first()
      .click();
    await window.clickDialog('Share');
    await window.clickToast('"Use node" is still flagged', 'Clear Flag');
    await until('the flag is cleared', () => logOf(hub).at(-1)?.mark?.kind === 'unflagged');
  });

  it('offers to restore what a retired entry replaced', async () => {
    // VS Code's menu loses its row if the feed is redrawn meanwhile.
    await window.row('For you').waitFor({ state: 'detached' });
    await window.remove(window.row('Use mongo'), 'Retire');
    await window.answer([['Why does it no longer apply?', 'It lost data']]);
    await window.clickToast('"Use postgres"', 'Restore');
    await until('readers get it back', () => /^Use postgres[^]*Accepted/.test(logOf(hub).at(-1)?.content ?? ''));
    assert.doesNotMatch(tree.read('DECISIONS.md'), /Superseded/);
  });

  it('makes that offer for a replacement that was never shared, too', async () => {
    await run(tree, 'add', 'decision', 'Use deno', '-m', 'It has types.', '--replaces', 'node');
    await window.remove(window.row('Use deno'), 'Retire');
    await window.answer([['Why does it no longer apply?', 'Too new']]);
    await window.clickToast('no longer applies: "Use node"', 'Restore');
    await until('the file has it back', () => !tree.read('DECISIONS.md').includes('Superseded'));
  });

  it('offers to join a section that was typed below an entry, when sharing and as a quick fix', async () => {
    edit(tree, 'DECISIONS.md', 'It has types.', 'It has types.\n\n## Rollout\n\nStaging first.');
    await window.openFile('DECISIONS.md');
    const heading = (text: string) => window.page.locator('.view-line', { hasText: text });
    await heading('Rollout').waitFor();
    await window.page
      .locator('.codelens-decoration a', { hasText: /^Share$/ })
      .first()
      .click();
    await window.page.getByText('The section "Rollout" isn\'t part of "Use deno".').waitFor();
    await window.screenshot('join-question');
    await window.clickDialog('Join and Share');
    await until('readers get it', () => logOf(hub).some(({ content }) => /### Rollout\s+Staging first/.test(content)));

    edit(tree, 'DECISIONS.md', '(node) "Use node"', '(node) "Use node"\n\n## Risks\n\nFew packages.');
    await window.page.locator('.codelens-decoration a', { hasText: 'a section is left out' }).waitFor();
    // A diagnostic that arrives later would cancel the request for quick fixes.
    await window.page.locator('.squiggly-warning').waitFor();
    await heading('Risks').getByText('Risks').click();
    await window.page.keyboard.press('Control+Period');
    await window.page.getByText('Join Section to the Decision Above').waitFor();
    await window.screenshot('join-quick-fix');
    await window.page.keyboard.press('Enter');
    await window.page.locator('.view-line', { hasText: /^###\sRisks/ }).waitFor();
  });

  it("shows the answer to the user's own flag", async () => {
    await run(tree, 'flag', 'billing/ruby', 'wrong', 'It is 19');
    await run(billing, 'flag', 'ruby', 'none');
    await window.row('Use ruby').filter({ hasText: 'bob cleared the flag' }).waitFor();
  });
});
