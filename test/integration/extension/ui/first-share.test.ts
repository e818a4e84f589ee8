/** The main job, from a fresh install of the VSIX: sharing a decision, and reading it in another project's feed. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { Locator } from 'playwright-core';
import { markReadUpTo } from '../../../../core/client/catalog/user-feed';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { until, userEnv } from '../../../support/processes';
import { projectAt, succeeded } from '../../../support/projects';
import { writeFiles } from '../../../support/rule-project';
import { story } from '../../../support/story';
import { formatAdr } from '../../../support/upstream';
import { Driver, isIn } from '../support/driver';
import { freePort, readHub } from '../support/hub';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';
import { draftDecision, typeDecision } from '../support/new-decision';

const TITLE = 'Pin httpx below 1.0 until the transport rewrite lands';
const SHOP = { 'AGENTS.md': '# Shop\n\n## Conventions\n\n- Always store timestamps in UTC.\n' };

/** Runs in the window. A shortcut is any key that is pressed with Ctrl, Alt or Cmd. */
const COUNT_INPUT = `{
  const counts = (globalThis.inputCounts = { clicks: 0, shortcuts: 0 });
  addEventListener('pointerdown', () => counts.clicks++, true);
  addEventListener('keydown', (key) => (key.ctrlKey || key.altKey || key.metaKey) && counts.shortcuts++, true);
}`;

story('the first share', function () {
  this.timeout(600_000);
  const { shots, ...setup } = uiSetup();
  let bench: Workbench;
  let shop: Driver;
  let billing: Driver;

  const readDecisions = (): string => fs.readFileSync(path.join(bench.dir, 'shop/.context/DECISIONS.md'), 'utf8');

  const badge = ({ page }: Driver, count: number): Locator =>
    page
      .locator('.activitybar .action-item', { has: page.locator('a[aria-label^="ctx Hub"]') })
      .locator('.badge-content:visible', { hasText: new RegExp(`^${count}$`) });

  async function readFeed(
    project: string,
  ): Promise<{ entries: { title: string; unread: boolean }[]; flags: unknown[] }> {
    const output = succeeded(await projectAt(path.join(bench.dir, project), bench.home).ctx(['feed', '--json']));
    return JSON.parse(output.stdout) as Awaited<ReturnType<typeof readFeed>>;
  }

  async function open(name: string): Promise<Driver> {
    fs.mkdirSync(path.join(bench.dir, name), { recursive: true });
    const window = new Driver(await bench.openWindow({ open: path.join(bench.dir, name) }), shots);
    await window.ready();
    return window;
  }

  before(async () => {
    const keybindings = [{ key: 'f7', command: 'ctxHub.shareDecision' }];
    bench = await openWorkbench({
      ...setup,
      keybindings,
      machineSettings: { 'ctxHub.localHub.port': await freePort() },
    });
    writeFiles({ dir: path.join(bench.dir, 'shop') }, SHOP);
    [shop, billing] = await Promise.all([open('shop'), open('billing')]);
  });
  afterEach(async function () {
    if (this.currentTest?.state !== 'failed') return;
    await shop.saveScreenshot('first-share-failed-shop');
    await billing.saveScreenshot('first-share-failed-billing');
  });
  after(() => bench.close());

  it('asks before it sets anything up from a keybinding, which explains nothing', async () => {
    await billing.page.locator('a[aria-label^="ctx Hub"]').first().waitFor();
    await billing.page.keyboard.press('F7');
    await billing.dialog('Nothing leaves your machine').waitFor();
    await billing.screenshotThemes('first-share-confirm');
    await billing.clickDialog('Cancel');
    assert.deepEqual(fs.readdirSync(path.join(bench.dir, 'billing')), []);
  });

  it('shares a decision with three clicks and two fields, and shows it live in a second window', async () => {
    await shop.page.evaluate(COUNT_INPUT);
    await shop.openFeed();
    await shop.welcome('Share a Decision').waitFor();
    assert.equal(await shop.page.locator('.sidebar .monaco-button:visible').count(), 1);
    await shop.welcome('a hub that only this machine can reach').waitFor();
    assert.deepEqual(fs.readdirSync(path.join(bench.dir, 'shop')).sort(), ['AGENTS.md']);
    assert.equal(readHub(bench.home), undefined);
    await shop.screenshotThemes('first-share-welcome');
    await shop.clickWelcome('Share a Decision');
    await typeDecision(shop, TITLE, 'It removes the client that our tests use.');
    await shop.lens('Share').waitFor();
    await shop.screenshotThemes('first-share-draft');

    await billing.page.evaluate(COUNT_INPUT);
    await billing.openFeed();
    await billing.clickWelcome('Connect This Project');
    await billing.welcome('Nothing has been shared yet').waitFor();
    assert.equal(await shop.toasts('').count(), 0, 'nothing interrupts the first draft');

    await shop.lens('Share').click();
    await shop.status(/Shared as #1/);
    assert.deepEqual(await shop.page.evaluate('inputCounts'), { clicks: 3, shortcuts: 0 });
    assert.ok(readDecisions().endsWith('**Context**: It removes the client that our tests use.\n'), readDecisions());
    await billing.unreadRow(TITLE).waitFor();
    await badge(billing, 1).waitFor();
    assert.deepEqual(await billing.page.evaluate('inputCounts'), { clicks: 2, shortcuts: 0 });
    await billing.screenshotThemes('first-share-feed');
  });

  it('then only offers to import what the project has', async () => {
    await shop.toasts('shop already has').waitFor();
    assert.equal(await shop.toasts('').count(), 1);
    await shop.screenshot('first-share-offer');
    await shop.clickToast('shop already has 1 guideline', 'Not Now');
  });

  it('stops at every field, and puts the cursor where Share needs more', async () => {
    await draftDecision(shop, 'Weeks start on Monday', '', 'tbd', '', '', 'Proposed');
    await shop.page.keyboard.press('Shift+Alt+S');
    await shop.toasts('Fill in or delete the Decision field').waitFor();
    await shop.screenshot('first-share-refused');
    await shop.page.keyboard.press('Delete');
    await shop.page.keyboard.press('Shift+Alt+S');
    await shop.toasts('Add one sentence').waitFor();
    await shop.page.keyboard.insertText('Reports disagreed.');
    await shop.toasts('').first().waitFor({ state: 'detached' });
    const share = shop.page.locator('.action-widget .monaco-list-row.focused', { hasText: 'Share This Entry' });
    // VS Code closes the menu when the diagnostics change.
    const openLightbulb = async (): Promise<boolean> => {
      await shop.page.keyboard.press('Control+.');
      return isIn(share, 'visible', 3000);
    };
    await until('the lightbulb menu offers Share', openLightbulb, 60_000);
    await shop.page.keyboard.press('Enter');
    await shop.status(/Shared as #2/);
    assert.match(
      readDecisions(),
      /Monday\n\n.*\n\n\*\*Status\*\*: Proposed\n\n\*\*Context\*\*: Reports disagreed\.\n\n---\n/,
    );
  });

  it('agrees with ctx feed about unread entries and flags', async () => {
    const { entries } = await readFeed('billing');
    assert.deepEqual(
      entries.map(({ title }) => title),
      ['Weeks start on Monday', TITLE],
    );
    await badge(billing, 2).waitFor();
    await billing.clickRow(TITLE);
    await badge(billing, 1).waitFor();
    await until('ctx feed has one entry left', async () => (await readFeed('billing')).entries.length === 1);

    await billing.webview.locator('h1', { hasText: TITLE }).waitFor();
    await billing.contextMenu(billing.row(TITLE), 'Mark as Outdated');
    await billing.answer([['What changed?', 'The rewrite has landed']]);
    const flagged = shop.page.locator('.statusbar-item', { hasText: '1 flagged' });
    await shop.row('Needs you').waitFor();
    await shop.row(TITLE).filter({ hasText: 'The rewrite has landed' }).waitFor();
    await flagged.waitFor();
    assert.equal((await readFeed('shop')).flags.length, 1);
    await shop.screenshotThemes('first-share-flagged');
    await shop.contextMenu(shop.row(TITLE), 'Clear Flag');
    await flagged.waitFor({ state: 'detached' });

    await markReadUpTo(projectPaths(path.join(bench.dir, 'billing')), userEnv(bench.home), 2);
    await billing.unreadRow('Weeks start on Monday').waitFor({ state: 'detached' });
  });

  it('keeps a prompt open when a page takes the focus back', async () => {
    await billing.feedMenu('Choose Subscriptions');
    await billing.page.locator('.quick-input-list .monaco-list-row', { hasText: 'Learnings' }).waitFor();
    // On a busy machine, a webview answers the palette's request to focus it only after the next prompt has opened.
    await billing.webview.locator('h1').evaluate('window.focus()');
    await billing.page.locator('.quick-input-widget:visible:not(:focus-within)').waitFor();
    await billing.input.click();
    await billing.input.press('Escape');
  });

  it('edits, retires and then deletes an entry from its row', async () => {
    await shop.palette('Close All Editors', 'View');
    await shop.contextMenu(shop.row('Weeks start on Monday'), 'Edit');
    await shop.page.locator('.tab.active', { hasText: 'DECISIONS.md' }).waitFor();
    await shop.contextMenu(shop.row('Weeks start on Monday'), 'Retire…');
    await shop.answer([['Retire "Weeks start on Monday"', 'Finance uses Sunday']]);
    await shop.contextMenu(shop.row('Retired · Weeks start on Monday'), 'Show History');
    await shop.page
      .locator('.quick-input-list .monaco-list-row', { hasText: /retired.*Finance uses Sunday/ })
      .waitFor();
    await shop.page.keyboard.press('Escape');
    await shop.contextMenu(shop.row('Weeks start on Monday'), 'Delete');
    await shop.dialog('This removes the entry').waitFor();
    await shop.screenshot('first-share-delete');
    await shop.clickDialog('Delete');
    await shop.status(/Entry deleted/);
    assert.doesNotMatch(readDecisions(), /Weeks start/);
    assert.ok(readDecisions().includes(TITLE));
    await shop.row('Weeks start on Monday').locator('.codicon-archive').waitFor();
    await billing.palette('Close All Editors', 'View');
    await billing.page.keyboard.press('Control+Shift+E');
    await billing.title(/explorer/i).waitFor();
    await billing.openFeed();
    await billing.row('Weeks start on Monday').locator('.codicon-archive').waitFor();
  });

  it('shows new entries as soon as the reader has left for another window', async () => {
    await shop.newEntry('Task');
    await billing.clickRow('Weeks start on Monday');
    await billing.webview.locator('h1', { hasText: 'Weeks start on Monday' }).waitFor();
    await shop.answer([['What needs to be done?', 'Upgrade httpx']]);
    await billing.viewHeader('Feed').getByText('new entries').waitFor();
    // Playwright lets every page believe that it has the focus.
    await billing.page.evaluate(
      'document.hasFocus = () => false; document.dispatchEvent(new Event("visibilitychange"))',
    );
    // After a minute, the entry would appear anyway.
    await billing.row('Upgrade httpx').waitFor({ timeout: 30_000 });
  });

  it('keeps a sentence that is interrupted by the question of where decisions go', async () => {
    const { page } = shop;
    writeFiles({ dir: path.join(bench.dir, 'shop') }, { 'docs/adr/0001-cron.md': formatAdr('Run jobs with cron') });
    await shop.viewRow('Decision Records', 'ADR-1').waitFor();
    await shop.palette('New Decision');
    await page.locator('.quick-input-widget:visible', { hasText: 'Enter a title' }).waitFor();
    await shop.fillIn('Use timers', 'Cron skips');
    await shop.answer([['Where do new decisions go?', ' some runs.']]);
    await page.locator('.view-line', { hasText: /^Cron\sskips\ssome\sruns\.$/ }).waitFor();
  });
});
