/** UI tests of two clones of one repository: each window shows the state that `ctx status` reports. */

import assert from 'node:assert/strict';
import { commit, edit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { removeTempDirs } from '../../../support/processes';
import { logOf } from '../../../support/projects';
import { story } from '../../../support/story';
import { createTwoClones, output } from '../../../support/two-clones';
import { Driver } from '../support/driver';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

story('two clones', function () {
  this.timeout(600_000);

  let bench: Workbench;
  let hub: HubProcess;
  let team: Awaited<ReturnType<typeof createTwoClones>>;
  let adaWindow: Driver;
  let bobWindow: Driver;
  const { shots, ...setup } = uiSetup();

  async function open(folder: string): Promise<Driver> {
    const driver = new Driver(await bench.openWindow({ open: folder }), shots);
    await driver.ready();
    await driver.connected();
    await driver.openFeed();
    await driver.openFile('DECISIONS.md');
    return driver;
  }

  before(async () => {
    [bench, hub] = await Promise.all([openWorkbench(setup), startHub()]);
    team = await createTwoClones(hub, 'shop', bench.home);
    [adaWindow, bobWindow] = await Promise.all([open(team.ada.dir), open(team.bob.dir)]);
  });

  afterEach(async function () {
    if (this.currentTest?.state !== 'failed') return;
    await adaWindow.saveScreenshot('failed-ada').catch(() => undefined);
    await bobWindow.saveScreenshot('failed-bob').catch(() => undefined);
  });

  after(async () => {
    await (bench as Workbench | undefined)?.close();
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it("shows a teammate's edit as a newer version, and doesn't offer to share the older one", async () => {
    await bobWindow.page.locator('.codelens-decoration', { hasText: 'Shared as #1' }).first().waitFor();
    edit(team.ada, 'DECISIONS.md', 'thirty', 'ninety');
    await adaWindow.lens('Share again · changed since #1').waitFor();
    assert.equal(await team.stateOf(team.ada), 'edited');
    await output(team.ada, 'share', '--changed');
    await adaWindow.page.locator('.codelens-decoration', { hasText: 'Shared as #1' }).first().waitFor();
    await bobWindow.lens("'s edit · not in your files yet").waitFor();
    assert.deepEqual([await team.stateOf(team.ada), await team.stateOf(team.bob)], ['shared', 'behind']);
    assert.equal(await bobWindow.lens('Share again').count(), 0);
    await bobWindow.screenshot('60-behind');
  });

  it('keeps an open tab up to date through an edit and a retirement', async () => {
    await bobWindow.lens('Newer version: ').click();
    await bobWindow.webview.getByText('ninety seconds').waitFor();
    await bobWindow.webview.getByText('The new text arrives through Git').waitFor();
    await bobWindow.page.locator('.editor-actions .action-label[aria-label^="Edit"]').waitFor();
    assert.equal(await bobWindow.page.locator('.editor-actions [aria-label^="Copy into"]').count(), 0);
    edit(team.ada, 'DECISIONS.md', 'ninety', 'sixty');
    await output(team.ada, 'share', '--changed');
    await bobWindow.webview.getByText('sixty seconds').waitFor();
    await output(team.ada, 'review', 'retire', team.id, 'It charged customers twice');
    await bobWindow.webview.getByText('retired this.').waitFor();
    await bobWindow.screenshot('61-open-tab');
  });

  it('says to pull after a fetch, and shows the entry as shared after the pull', async () => {
    await bobWindow.openFile('DECISIONS.md');
    commit(team.ada);
    git(team.ada, 'push', '-q');
    git(team.bob, 'fetch', '-q');
    await bobWindow.lens("'s retirement · pull to update").waitFor();
    git(team.bob, 'pull', '-q');
    await bobWindow.page.locator('.codelens-decoration', { hasText: 'Shared as #1' }).first().waitFor();
    assert.equal(await team.stateOf(team.bob), 'shared');
  });

  it('lists an entry from an abandoned branch, and retires it on request', async () => {
    git(team.ada, 'checkout', '-qb', 'spike');
    await output(team.ada, 'add', 'learning', 'Move to GraphQL', '-m', 'Fewer round trips.', '--share');
    commit(team.ada);
    await bobWindow.clickRow('Move to GraphQL');
    await bobWindow.webview.getByText('Fewer round trips').waitFor();
    git(team.ada, 'checkout', '-q', 'main');
    git(team.ada, 'branch', '-qD', 'spike');
    await adaWindow.row('never merged').waitFor();
    assert.equal(await team.stateOf(team.ada, 'Move to GraphQL'), 'unmerged');
    const row = adaWindow.page.locator('.sidebar .monaco-list-row[aria-label*="never merged into"]');
    await adaWindow.contextMenu(row, 'Resolve');
    await adaWindow.dialog('was never merged').waitFor();
    await adaWindow.screenshot('62-never-merged');
    await adaWindow.dialog('was never merged').getByRole('button', { name: 'Retire' }).click();
    await adaWindow.dialog('Share with the hub').waitFor();
    await adaWindow.clickDialog('Share');
    await adaWindow.row('never merged').waitFor({ state: 'detached' });
    await bobWindow.webview.getByText('its project has removed it').waitFor();
  });

  it('labels a decision from a branch as a draft, until it is accepted', async () => {
    git(team.ada, 'checkout', '-qb', 'queues');
    await output(team.ada, 'add', 'decision', 'Queue payments', '-m', 'Queues absorb peaks.', '--share');
    await adaWindow.page.locator('.codelens-decoration', { hasText: '· draft' }).first().waitFor();
    // Bob is still browsing the feed, which holds new entries back.
    await bobWindow.clickViewAction('Feed', 'Show New Entries');
    await bobWindow.clickRow('Queue payments');
    await bobWindow.webview.getByText("It isn't current until it is merged").waitFor();
    await bobWindow.screenshot('63-draft');
    await adaWindow.contextMenu(adaWindow.row('Queue payments'), 'Accept');
    await adaWindow.dialog('Queue payments').waitFor();
    await adaWindow.screenshot('64-accept');
    await adaWindow.clickDialog('Accept');
    await bobWindow.webview.getByText("It isn't current until it is merged").waitFor({ state: 'detached' });
    await adaWindow.page.locator('.codelens-decoration', { hasText: '· draft' }).first().waitFor({ state: 'detached' });
  });

  it('takes a retracted entry out of an open tab', async () => {
    await output(team.ada, 'retract', String(logOf(hub).at(-1)?.sequence));
    await bobWindow.webview.getByText('no longer available').waitFor();
  });
});
