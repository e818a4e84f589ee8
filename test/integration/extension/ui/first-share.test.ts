/**
 * The main job, from a fresh install of the VSIX on a machine without Node.js: sharing a decision, and reading it in
 * another project's feed.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { until } from '../../../support/processes';
import { projectAt, succeeded } from '../../../support/projects';
import { writeFiles } from '../../../support/rule-project';
import { secretSamples } from '../../../support/secret-samples';
import { story } from '../../../support/story';
import { formatAdr } from '../../../support/upstream';
import { Driver, isIn } from '../support/driver';
import { freePort, readHub } from '../support/hub';
import { continueInEditor, draftDecision, lastPrompt, shareEntry, typeEntry } from '../support/new-decision';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

const TITLE = 'Pin httpx below 1.0 until the transport rewrite lands';
const SHOP = {
  'AGENTS.md': '# Shop\n\n## Conventions\n\n- Always store timestamps in UTC.\n',
  'retry.ts': 'await charge(order, { retries: 0 });\n',
};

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

  const readFile = (file: string): string => fs.readFileSync(path.join(bench.dir, 'shop', file), 'utf8');
  const readDecisions = (): string => readFile('.context/DECISIONS.md');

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

  let port: number;

  before(async () => {
    port = await freePort();
    const keybindings = [{ key: 'f7', command: 'ctxHub.shareDecision' }];
    bench = await openWorkbench({
      ...setup,
      keybindings,
      env: { CTX_HUB_PORT: String(await freePort()) },
      withoutNode: true,
      machineSettings: { 'ctxHub.localHub.port': port },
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
    await billing.page.locator('a[aria-label^="\u202Fctx Hub"]').first().waitFor();
    await billing.page.keyboard.press('F7');
    await billing.dialog('Nothing leaves your machine').waitFor();
    await billing.screenshotThemes('first-share-confirm');
    await billing.clickDialog('Cancel');
    assert.deepEqual(fs.readdirSync(path.join(bench.dir, 'billing')), []);
  });

  it('shares a decision with two clicks and two prompts, and shows it live in a second window', async () => {
    await shop.page.evaluate(COUNT_INPUT);
    await shop.openFeed();
    await shop.welcome('Share a Decision').waitFor();
    assert.equal(await shop.page.locator('.sidebar .monaco-button:visible').count(), 1);
    await shop.welcome('a hub that only this machine can reach').waitFor();
    assert.deepEqual(fs.readdirSync(path.join(bench.dir, 'shop')).sort(), ['AGENTS.md', 'retry.ts']);
    assert.equal(readHub(bench.home), undefined);
    await shop.screenshotThemes('first-share-welcome');
    await shop.clickWelcome('Share a Decision');
    await typeEntry(shop, TITLE, 'It removes the client that our tests use.');
    await lastPrompt(shop).getByText('shared with your projects on this machine.').waitFor();
    assert.equal(readHub(bench.home)?.port, port, 'the setting wins over CTX_HUB_PORT');
    await shop.screenshotThemes('first-share-prompt');

    await billing.page.evaluate(COUNT_INPUT);
    await billing.openFeed();
    await billing.clickWelcome('Connect This Project');
    await billing.welcome('Nothing has been shared yet').waitFor();
    assert.equal(await shop.toasts('').count(), 0, 'nothing interrupts the first draft');

    await shop.page.keyboard.press('Enter');
    await shop.toasts('Shared as #1').waitFor();
    assert.deepEqual(await shop.page.evaluate('inputCounts'), { clicks: 2, shortcuts: 0 });
    assert.ok(readDecisions().includes('**Context**: It removes the client that our tests use.\n'), readDecisions());
    assert.equal(await shop.page.locator('.tab', { hasText: 'DECISIONS.md' }).count(), 0);
    await shop.screenshotThemes('first-share-message');
    await shop.clickToast('Shared as #1', 'Copy Link');
    await shop.status(/Link copied/);
    assert.match(await shop.page.evaluate<string>('navigator.clipboard.readText()'), /Pin httpx/);
    await billing.row(TITLE).waitFor();
    assert.equal(await billing.unreadRow(TITLE).count(), 0, "the user's own share isn't unread");
    assert.deepEqual(await billing.page.evaluate('inputCounts'), { clicks: 2, shortcuts: 0 });
    await billing.screenshotThemes('first-share-feed');
  });

  it('then only offers to import what the project has', async () => {
    await shop.toasts('shop already has').waitFor();
    assert.equal(await shop.toasts('').count(), 1);
    await shop.screenshot('first-share-offer');
    await shop.clickToast('shop already has 1 guideline', 'Not Now');
  });

  it('keeps a proposal without sharing it, says what it lacks in its file, and shares it from the lightbulb', async () => {
    const { page } = shop;
    await draftDecision(shop, 'Weeks start on Monday', '**Status**: Proposed\n\n**Context**: Reports disagreed.');
    await shop.lens('Keep Without Sharing').click();
    await shop.status(/Saved in \.context, not shared/);
    await shop.openFile('DECISIONS.md');
    await page.locator('.view-line', { hasText: /Reports\sdisagreed/ }).click();
    await page.keyboard.press('End');
    await page.keyboard.insertText('\n\n**Rationale**: tbd');
    await shop.newEntry('This Decision');
    await shop.toasts('Fill in or delete the Rationale field').waitFor();
    await shop.screenshot('first-share-refused');
    for (const key of ['Backspace', 'Backspace', 'Backspace']) await page.keyboard.press(key);
    await page.keyboard.insertText('ISO 8601 says so.');
    await shop.toasts('').first().waitFor({ state: 'detached' });
    const share = page.locator('.action-widget .monaco-list-row.focused', { hasText: 'Share This Entry' });
    // VS Code closes the menu when the diagnostics change.
    const openLightbulb = async (): Promise<boolean> => {
      await page.keyboard.press('Control+.');
      return isIn(share, 'visible', 3000);
    };
    await until('the lightbulb menu offers Share', openLightbulb, 60_000);
    await page.keyboard.press('Enter');
    await shop.status(/Shared as #2/);
    assert.match(readDecisions(), /Monday\n\n.*\n\n\*\*Status\*\*: Proposed\n\n\*\*Context\*\*: Reports disagreed\.\n/);
  });

  it('agrees with ctx feed about what was opened, and about flags', async () => {
    const { entries } = await readFeed('billing');
    assert.deepEqual(
      entries.map(({ title }) => title),
      ['Weeks start on Monday', TITLE],
    );
    await billing.clickRow(TITLE);
    await until('ctx feed has one entry left', async () => (await readFeed('billing')).entries.length === 1);

    await billing.webview.locator('h1', { hasText: TITLE }).waitFor();
    await billing.contextMenu(billing.row(TITLE), 'Flag…');
    await billing.choose('Outdated');
    await billing.answer([['What changed?', 'The rewrite has landed']]);
    const flagged = shop.page.locator('.statusbar-item', { hasText: '1 for you' });
    await shop.row('For you').waitFor();
    await shop.row(TITLE).filter({ hasText: 'The rewrite has landed' }).waitFor();
    await flagged.waitFor();
    assert.equal((await readFeed('shop')).flags.length, 1);
    await shop.screenshotThemes('first-share-flagged');
    await shop.contextMenu(shop.row(TITLE), 'Answer…');
    await shop.answer([['This clears the flag', '']]);
    await flagged.waitFor({ state: 'detached' });
  });

  it('keeps a prompt open when a page takes the focus back', async () => {
    await billing.feedMenu('Set Up', 'Choose Subscriptions');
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
    await shop.writesIn('Edit - ');
    await shop.remove(shop.row('Weeks start on Monday'), 'Retire');
    await shop.answer([['The change will be shared with your projects on this machine', 'Finance uses Sunday']]);
    await billing.row('Rejected · Weeks start on Monday').filter({ hasText: 'Finance uses Sunday' }).waitFor();
    await billing.hover('Weeks start on Monday', 'Reason: Finance uses Sunday');
    await billing.screenshot('first-share-retired');
    await shop.contextMenu(shop.row('Rejected · Weeks start on Monday'), 'Show History');
    await shop.page
      .locator('.quick-input-list .monaco-list-row', { hasText: /rejected.*Finance uses Sunday/ })
      .waitFor();
    await shop.page.keyboard.press('Escape');
    await shop.remove(shop.row('Weeks start on Monday'), 'Delete');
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
    await billing.row('1 task in other projects').waitFor({ timeout: 30_000 });
  });

  it('shares with the keyboard alone, with the selected code, and leaves the user in that code', async () => {
    const { page } = shop;
    await shop.clearToasts();
    await shop.openFile('retry.ts');
    await page.evaluate('inputCounts.clicks = 0');
    await page.keyboard.press('Control+A');
    await shop.newEntry('Learning');
    await typeEntry(shop, 'A declined card must not be retried', 'Five retries got the card blocked.');
    await lastPrompt(shop).getByText('The selected code goes with it: retry.ts, line 1.').waitFor();
    await shop.screenshotThemes('first-share-code');
    await page.keyboard.press('Enter');
    await billing.row('A declined card must not be retried').waitFor();
    await page.locator('.editor-instance .monaco-editor.focused', { hasText: 'charge' }).waitFor();
    assert.equal(await page.evaluate('inputCounts.clicks'), 0);
    assert.match(
      readFile('.context/LEARNINGS.md'),
      /\*\*Context\*\*: Five retries got the card blocked\.\n\n\*\*About\*\*: `retry.ts`[^]*await charge/,
    );
    assert.equal(readFile('retry.ts'), SHOP['retry.ts']);
    await shop.clickToast('A declined card', 'Open');
    await shop.webview.locator('h1', { hasText: 'A declined card' }).waitFor();
  });

  it('keeps the text after Escape, a click elsewhere and Back, and can leave out the code', async () => {
    const { page } = shop;
    const hasText = (text: string) =>
      until(`the prompt has "${text}"`, async () => (await shop.input.inputValue()) === text);
    await shop.openFile('retry.ts');
    await page.keyboard.press('Control+A');
    await shop.newEntry('Learning');
    await typeEntry(shop, 'Refunds take days', 'Banks are slow.');
    await page.keyboard.press('Escape');
    await shop.status(/Your text is kept/);
    await shop.newEntry('Learning');
    await hasText('Refunds take days');
    await page.keyboard.press('Enter');
    await hasText('Banks are slow.');
    await page.locator('.statusbar').click({ position: { x: 600, y: 8 } });
    await lastPrompt(shop).locator('[aria-label^="Back"]').click();
    await hasText('Refunds take days');
    await shop.answer([['Enter a title', 'Refunds take a week']]);
    await lastPrompt(shop).locator('[aria-label="Leave Out the Selected Code"]').click();
    await lastPrompt(shop).getByText('No code goes with it').waitFor();
    await hasText('Banks are slow.');
    await continueInEditor(shop);
    await shop.lens('Share with your projects on this machine').click();
    await billing.row('Refunds take a week').waitFor();
    assert.match(readFile('.context/LEARNINGS.md'), /a week\n\n.*\n\nBanks are slow\.\n\n---/);
  });

  it('keeps an entry that is refused, or shared while the hub is stopped, in its file', async () => {
    const secret = secretSamples(7)[0]?.text ?? '';
    await shop.palette('Close All Editors', 'View');
    await shop.newEntry('Learning');
    await shop.answer([
      ['Enter a title', `Keys leak, such as ${secret}`],
      ['It will be shared with', ''],
      ['Add one sentence', 'We found it in a log.'],
    ]);
    await shop.dialog('appears to contain a secret').waitFor();
    const line =
      readFile('.context/LEARNINGS.md')
        .split('\n')
        .findIndex((text) => text.includes(secret)) + 1;
    await shop.dialog(`on line ${line} of LEARNINGS.md`).waitFor();
    await shop.clickDialog('Cancel');
    await shop.toasts('Saved in .context, not shared: (a title that contains a secret)').waitFor();
    await shop.palette('Stop Local Hub');
    await shop.clickDialog('Stop');
    await shop.status(/stopped/);
    await shop.newEntry('Learning');
    await shop.page.locator('.quick-input-widget:visible', { hasText: 'Enter a title' }).waitFor();
    assert.equal(await shop.input.inputValue(), '');
    await shareEntry(shop, 'Hubs can stop', 'This one has.');
    await shop.clickToast('queued until the hub is back', 'Start Hub');
    await billing.row('Hubs can stop').waitFor();
    assert.ok(readFile('.context/LEARNINGS.md').includes(secret));
    assert.equal(await billing.row('Keys leak').count(), 0);
  });

  it('offers to replace a similar entry once the new one is shared', async () => {
    await shop.newEntry('Learning');
    await shareEntry(shop, 'Refunds take a week or two', 'Banks are slow.');
    await shop.clickToast('Does the new entry replace "Refunds take a week"?', 'Replace…');
    await shop.toggle('Refunds take a week');
    await billing.row('Replaced · Refunds take a week').waitFor();
    await billing.screenshotThemes('first-share-day');
  });

  it('keeps all of a reason that is typed right after a restored title', async () => {
    const { page } = shop;
    const reason = 'Payouts wait for the bank.';
    await shop.newEntry('Learning');
    await typeEntry(shop, 'Payouts are weekly', '');
    await page.keyboard.press('Escape');
    await shop.status(/Your text is kept/);
    await shop.newEntry('Learning');
    await page.locator('.quick-input-widget:visible', { hasText: 'Enter a title' }).waitFor();
    // The title is still selected, so the first keys replace it.
    await page.keyboard.type(`\n${reason}`);
    await lastPrompt(shop).getByText('Payouts are weekly').waitFor();
    await until('the prompt has the whole reason', async () => (await shop.input.inputValue()) === reason);
    await page.keyboard.press('Escape');
  });

  it('keeps a sentence that is interrupted by the question of where decisions go', async () => {
    const { page } = shop;
    writeFiles({ dir: path.join(bench.dir, 'shop') }, { 'docs/adr/0001-cron.md': formatAdr('Run jobs with cron') });
    await shop.viewRow('ADRs', 'ADR-1').waitFor();
    await shop.palette('Share a Decision');
    await page.locator('.quick-input-widget:visible', { hasText: 'Enter a title' }).waitFor();
    await shop.fillIn('Use timers', 'Cron skips');
    await shop.answer([['Where do new decisions go?', ' some runs.']]);
    await page.locator('.view-line', { hasText: /^Cron\sskips\ssome\sruns\.$/ }).waitFor();
  });
});
