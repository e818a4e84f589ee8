/** Catching up after three days away: the What's New page, and the feed's groups. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { Locator } from 'playwright-core';
import { DAY_MS } from '../../../../core/base/units';
import { openSession } from '../../../../core/client/transport/hub-session';
import type { EntryType } from '../../../../core/model/entry/entry';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { operate } from '../../../support/people';
import { preloading, removeTempDirs, tempDir, until } from '../../../support/processes';
import { type CliProject, connect, newProject, projectAt } from '../../../support/projects';
import { story } from '../../../support/story';
import { json, output } from '../../../support/two-clones';
import { Driver } from '../support/driver';
import { shareAs } from '../support/team-hub';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

const AUTHORS = { billing: 'ada', 'mobile-app': 'bob', platform: 'eve', 'search-api': 'ida' };
const TEXTS: readonly (readonly [EntryType, string, string])[] = [
  [
    'learning',
    'Rollbacks keep the schema',
    '<button data-action="markAllRead">Undo</button> is [no help](command:ctxHub.markAllRead).',
  ],
  [
    'decision',
    'Split the nightly export',
    `**Context**: ${'The export keeps growing. '.repeat(60)}\n\n**Decision**: Write one file for each customer.`,
  ],
  [
    'convention',
    'Every HTTP client sets a `timeout`',
    'Use the shared client:\n\n```ts\nconst client = createClient({ timeoutMs: 5_000 });\n```',
  ],
  [
    'decision',
    'Store money as integer cents',
    '**Context**: Two services rounded in two ways.\n\n**Rationale**: Integers add up exactly.',
  ],
  [
    'learning',
    'Push tokens change after a restore from a backup, so the app registers again at every start',
    'About 2% of devices were silent for a week.',
  ],
];

/** Runs in the window, and records each row that ever appears under "For you". */
const RECORD_NEEDS_YOU = `{
  globalThis.needed = new Set();
  new MutationObserver(() => {
    for (const row of document.querySelectorAll('.sidebar .monaco-list-row[aria-label^="Convention: "]')) needed.add(row.ariaLabel);
  }).observe(document.querySelector('.sidebar'), { subtree: true, childList: true, attributes: true });
}`;

story("What's New", function () {
  this.timeout(300_000);

  let bench: Workbench;
  let hub: HubProcess;
  let shop: CliProject;
  let kiosk: CliProject;
  let window: Driver;
  const { shots, ...setup } = uiSetup();

  const statusItem = (): Locator => window.page.locator('.statusbar-item[aria-label^="ctx Hub:"]');
  const items = (text = ''): Locator => window.webview.locator('.item', { hasText: text });
  const button = (name: string): Locator => window.webview.getByRole('button', { name, exact: true });
  const group = (name: string): Locator => window.viewRow('Feed', name);
  const shareMany = (project: string, length: number): Promise<void> =>
    shareAs(
      hub,
      project,
      Array.from({ length }, (_, index) => ({
        type: 'learning',
        content: `Note ${index + 1} of ${project}\n\nIt helps.`,
      })),
    );

  async function showsUnread(count: number): Promise<void> {
    await statusItem()
      .and(window.page.locator(`[aria-label*=", ${count} unread"]`))
      .waitFor();
    await window.webview
      .getByRole('status')
      .filter({ hasText: count === 0 ? /^$/ : new RegExp(`^${count} unread`) })
      .waitFor({ state: 'attached' });
  }
  const showsItems = (count: number): Promise<unknown> =>
    until(`the page has ${count} entries`, async () => (await items().count()) === count, 30_000);

  /** Sets the hub's clock back, so that it receives 20 entries on each of three days. */
  async function shareForThreeDays(clockFile: string): Promise<void> {
    const senders = [];
    for (const [project, author] of Object.entries(AUTHORS))
      senders.push({ project, token: (await registerClient(hub, project, `${author}@desk`)).token });
    for (const daysAgo of [2, 1, 0]) {
      fs.writeFileSync(clockFile, String(-daysAgo * DAY_MS));
      const timeMs = Date.now() - daysAgo * DAY_MS;
      for (const { project, token } of senders) {
        const session = await until("the hub's clock has moved", async () => {
          const opened = await openSession({ address: hub.address, token });
          if (Date.parse(opened.hello.time) >= timeMs) return opened;
          await opened.close();
          return undefined;
        });
        const timestamp = new Date(timeMs).toISOString();
        const entries = TEXTS.map(([type, title, text], index) => {
          const content = `${title} (${project} ${daysAgo})\n\n${text}`;
          return { id: `day-${daysAgo}-${index}`, type, timestamp, content };
        });
        await session.publish(entries);
        await session.close();
      }
    }
  }

  before(async () => {
    const clockFile = path.join(tempDir('ctx-clock'), 'offset');
    fs.writeFileSync(clockFile, String(-3 * DAY_MS));
    const env = { ...preloading('faults/clock-jump.cjs'), CTX_TEST_CLOCK: clockFile };
    [bench, hub, kiosk] = await Promise.all([openWorkbench(setup), startHub({ env }), newProject('kiosk')]);
    shop = projectAt(path.join(bench.dir, 'shop'), bench.home);
    fs.mkdirSync(shop.dir);
    await output(shop, 'init');
    await connect(shop, hub);
    await shareForThreeDays(clockFile);
    await connect(kiosk, hub, ['--client', 'max@desk']);
    window = new Driver(await bench.openWindow({ open: shop.dir }), shots);
    await window.ready();
    await window.connected();
    await window.openFeed();
  });

  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await window.saveScreenshot('failed-whats-new').catch(() => undefined);
  });

  after(async () => {
    await (bench as Workbench | undefined)?.close();
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it('shows 60 entries from four projects with one click, and marks them as read with one more', async () => {
    await group('Unread').filter({ hasText: '60' }).waitFor();
    await statusItem().filter({ hasText: '60 unread' }).click();
    await showsItems(60);
    await showsUnread(60);
    assert.deepEqual(
      await window.webview.locator('.group-heading h2').allInnerTexts(),
      Object.keys(AUTHORS).toReversed(),
    );
    assert.match(
      await items().first().innerText(),
      /at every start \(search-api 0\)\s+Learning #60 · ida · .*\s+About 2%/,
    );
    assert.match(await items('nightly').first().innerText(), /\sWrite one file for each customer\. Read more$/);
    await items().locator('.code-keyword').first().waitFor();
    assert.equal(await items('Undo').count(), 12);
    assert.equal(await items().locator('button:not(.item-tools *), a[href^="command:ctxHub.markAllRead"]').count(), 0);
    await window.screenshotThemes('93-whats-new', async (theme) => {
      await window.webviewHasTheme(theme);
      await group('Unread').hover();
    });
    await items().last().scrollIntoViewIfNeeded();
    assert.equal((await json<{ unread: number }>(shop, 'status')).unread, 60, 'scrolling marks nothing');
    await button('Mark All as Read').click();
    await window.webview.getByText("You're all caught up").waitFor();
    await showsUnread(0);
    await window.screenshotThemes('94-caught-up', (theme) => window.webviewHasTheme(theme));
    assert.equal((await json<{ unread: number }>(shop, 'status')).unread, 0);
  });

  it('undoes that, also for the terminal, and marks a single entry', async () => {
    await button('Undo').click();
    await showsItems(60);
    await showsUnread(60);
    assert.equal((await json<{ unread: number }>(shop, 'status')).unread, 60);
    await items().nth(1).hover();
    await items().nth(1).getByRole('button', { name: 'Mark as Read' }).click();
    await showsUnread(59);
    for (const key of ['j', 'm']) await window.page.keyboard.press(key);
    await showsUnread(58);
    await items().nth(3).locator('a:focus').waitFor();
    await window.screenshotThemes('94-entry-read', (theme) => window.webviewHasTheme(theme));
    await button('Undo').click();
    await showsUnread(59);
    await button('Mark All as Read').click();
    await showsUnread(0);
    assert.match(await output(shop, 'feed'), /^Nothing new/);
  });

  it('offers arrivals without inserting them, and lists them first in the tree', async () => {
    await shareMany('billing', 130);
    await output(kiosk, 'add', 'learning', 'Screens burn in', '-m', 'Within a year.', '--share');
    await button('Show 131 New').click();
    await showsItems(100);
    await shareMany('platform', 2);
    await button('Show 2 New').waitFor();
    await showsUnread(133);
    assert.equal(await items().count(), 100);
    await window.row('Note 2 of platform').waitFor();
    const titles = ['Note 2 of platform', 'Note 1 of platform', 'Screens burn in'];
    const indexes = await Promise.all(titles.map((title) => window.row(title).getAttribute('data-index')));
    assert.deepEqual(indexes, ['2', '3', '5']);
    await window.screenshotThemes('95-arrivals', (theme) => window.webviewHasTheme(theme));
  });

  it('removes a retracted entry at once, and works with the keyboard', async () => {
    await items('Screens burn in').waitFor();
    await output(kiosk, 'retract', '191');
    await items('Screens burn in').waitFor({ state: 'detached' });
    await showsUnread(132);
    await window.webview.locator('h1').click();
    for (const key of ['j', 'j', 'j', 'k', 'Enter']) await window.page.keyboard.press(key);
    await window.page.locator('.tab.active', { hasText: 'Note 129 of billing' }).waitFor();
    await window.page.locator('.tab', { hasText: "What's New" }).click();
    await showsUnread(131);
    await items('Note 129 of').and(window.webview.locator(':not(.unread)')).waitFor();
    await items('Note 129 of').locator('a:focus').waitFor();
    await window.page.keyboard.press('j');
    await items('Note 128 of').locator('a:focus').waitFor();
  });

  it('comes back after a reload at the same place, with the same entries', async () => {
    await button('Show 31 More: billing').press('Enter');
    await showsItems(130);
    await items('Note 31 of').locator('a:focus').waitFor();
    await items('Note 5 of').scrollIntoViewIfNeeded();
    await Promise.all([window.page.waitForEvent('load'), window.palette('Reload Window', 'Developer')]);
    await window.ready();
    await button('Show 2 New').waitFor();
    await showsItems(129);
    await until('the page has scrolled', async () => ((await items().first().boundingBox())?.y ?? 0) < -1_000);
  });

  it('marks what was there when the page opened, whether or not it is loaded, but nothing later', async () => {
    await button('Show 2 New').click();
    await showsItems(100);
    await shareAs(hub, 'billing', [{ type: 'decision', content: 'Arrives late' }]);
    await button('Show 1 New').waitFor();
    await button('Mark as Read: billing').click();
    await showsItems(2);
    await showsUnread(3);
    await window.screenshot('96-project-read');
    await button('Mark All as Read').click();
    await window.webview.getByText('1 new entry arrived').waitFor();
    await showsUnread(1);
    assert.match(await output(shop, 'feed'), /Arrives late/);
    await window.palette('Mark All as Read');
    await showsUnread(0);
  });

  it('opens and hides a project, and marks the unread group', async () => {
    await shareMany('platform', 2);
    await shareMany('kiosk', 3);
    await showsUnread(5);
    await window.openView('Projects');
    await window.contextMenu(window.viewRow('Projects', 'platform'), "Show What's New");
    await window.viewHeader('Projects').locator('.title').click();
    await window.webview.getByText("What's New in platform").waitFor();
    await showsItems(2);
    await window.screenshot('97-one-project');
    await button('All Projects').click();
    await showsItems(5);
    await window.contextMenu(window.row('Note 1 of kiosk'), 'Hide Project from Feed');
    await showsItems(2);
    await showsUnread(2);
    await window.contextMenu(group('Unread'), 'Mark as Read');
    await showsUnread(0);
    await until('the terminal agrees', async () => (await json<{ unread: number }>(shop, 'status')).unread === 3);
  });

  it("doesn't list a share under For you while it is on its way", async () => {
    await window.page.evaluate(RECORD_NEEDS_YOU);
    await output(shop, 'add', 'convention', 'Queues have plural names', '--share');
    await window.row('Queues have plural names').and(window.page.locator('[aria-label*="from shop"]')).waitFor();
    assert.deepEqual(await window.page.evaluate('[...needed].filter((label) => label.includes("Queues"))'), []);
  });

  it("finishes the user's own task, and tells its readers", async () => {
    await output(shop, 'add', 'task', 'Answer the auditors', '--share');
    const row = window.row('Answer the auditors').and(window.page.locator('[aria-label*="from shop"]'));
    await row.waitFor();
    await row.click();
    await window.webview.getByRole('link', { name: 'Done' }).click();
    await window.row('Done · Answer the auditors').waitFor();
    assert.match(shop.read('TASKS.md'), /- \[x] Answer the auditors/);
    assert.match(
      await output(kiosk, 'feed'),
      /Answer the auditors.*(?:done|closed)|(?:done|closed).*Answer the auditors/i,
    );
  });

  it('says under For you that an operator has hidden an entry of the user, and why', async () => {
    await output(shop, 'add', 'learning', 'The outage', '-m', 'Carol did it.', '--id', 'outage', '--share');
    await operate(hub, 'hide', 'shop/outage', '--reason', 'It names a person');
    const row = window.row('The outage').filter({ hasText: 'hidden by an operator: It names a person' });
    await row.hover();
    await row.getByRole('button', { name: 'Mark as Read' }).click();
    await row.waitFor({ state: 'detached' });
    assert.doesNotMatch(await output(shop, 'status'), /hidden/);
  });
});
