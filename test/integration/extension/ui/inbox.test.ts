/** What's New as an inbox, with only the keyboard: flags, answers, mentions and edits, and a window that isn't connected. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { Locator } from 'playwright-core';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { invited } from '../../../support/people';
import { removeTempDirs, until } from '../../../support/processes';
import { type CliProject, connect, projectAt } from '../../../support/projects';
import { story } from '../../../support/story';
import { output } from '../../../support/two-clones';
import { Driver } from '../support/driver';
import { shareAs } from '../support/team-hub';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

const TITLE = 'Retry failed jobs forever';
const LONG_NOTE = `${'A poison message blocks the queue for everyone. '.repeat(6)}We lost a night to it.`;
const MARKUP_NOTE = 'The <b>queue</b> has had a [limit](command:ctxHub.markAllRead) since May.';
const ANSWER = 'Jobs move to the dead letter queue after a day.';

const card = (window: Driver, text: string): Locator => window.webview.locator('.item', { hasText: text });
const forYouCard = (window: Driver, text: string): Locator =>
  window.webview.locator('.for-you .item', { hasText: text });

async function press(window: Driver, ...keys: readonly string[]): Promise<void> {
  for (const key of keys) await window.page.keyboard.press(key);
}

/** Opens What's New, and moves to its first card, which must have the text. */
async function goToFirstCard(window: Driver, text: string): Promise<void> {
  await window.page.bringToFront();
  // An open page has the card before the command has run, and loses a key while the command reveals it.
  await window.palette('Close All Editors', 'View');
  await window.page.locator('iframe.webview').waitFor({ state: 'detached' });
  await window.palette("Show What's New");
  await card(window, text).waitFor();
  await until(`"${text}" has the focus`, async () => {
    await press(window, 'k');
    return (await card(window, text).locator('.open:focus').count()) === 1;
  });
}

const showsForYou = (window: Driver, count: number): Promise<void> =>
  window.page.locator(`.statusbar-item[aria-label^="ctx Hub:"][aria-label*=", ${count} for you"]`).waitFor();

story('the inbox', function () {
  this.timeout(300_000);

  let bench: Workbench;
  let hub: HubProcess;
  let shop: CliProject;
  let billing: CliProject;
  let ada: Driver;
  let bob: Driver;
  let cy: Driver;
  const { shots, ...setup } = uiSetup();

  function createFolder(name: string): CliProject {
    const dir = path.join(bench.dir, name);
    fs.mkdirSync(dir);
    return projectAt(dir, bench.home);
  }

  async function createProject(name: string, user: string): Promise<CliProject> {
    const project = createFolder(name);
    await output(project, 'init');
    await connect(project, hub, ['--client', `${user}@desk`]);
    await output(project, 'sync');
    return project;
  }

  async function openWindow({ dir }: CliProject): Promise<Driver> {
    const window = new Driver(await bench.openWindow({ open: dir }), shots);
    await window.ready();
    return window;
  }

  before(async () => {
    [bench, hub] = await Promise.all([openWorkbench(setup), startHub()]);
    shop = await createProject('shop', 'ada');
    billing = await createProject('billing', 'bob');
    const kiosk = await createProject('kiosk', 'cy');
    await output(shop, 'add', 'decision', TITLE, '-m', 'Losing an order is worse than load.', '--share');
    ada = await openWindow(shop);
    bob = await openWindow(billing);
    cy = await openWindow(kiosk);
    for (const window of [ada, bob, cy]) await window.connected();
  });

  afterEach(async function () {
    if (this.currentTest?.state !== 'failed') return;
    for (const [name, window] of Object.entries({ ada, bob, cy }))
      await window.saveScreenshot(`failed-inbox-${name}`).catch(() => undefined);
  });

  after(async () => {
    await (bench as Workbench | undefined)?.close();
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it('shows the owner the whole notes of two readers, even after Mark All as Read', async () => {
    for (const [reader, kind, prompt, note] of [
      [bob, 'Wrong', "What's wrong?", LONG_NOTE],
      [cy, 'Outdated', 'What changed?', MARKUP_NOTE],
    ] as const) {
      await goToFirstCard(reader, TITLE);
      await press(reader, 'f');
      await reader.choose(kind);
      await reader.answer([[prompt, note]]);
      await card(reader, note).waitFor();
    }
    await ada.openFeed();
    await shareAs(hub, 'platform', [{ type: 'learning', content: 'Clocks drift\n\nBy a minute a week.' }]);
    await goToFirstCard(ada, TITLE);
    await forYouCard(ada, LONG_NOTE).filter({ hasText: MARKUP_NOTE }).waitFor();
    await ada.screenshotThemes('98-for-you', (theme) => ada.webviewHasTheme(theme));
    await ada.palette('Mark All as Read');
    await ada.page.locator('.statusbar-item', { hasText: /ctx Hub · 1 for you\s*$/ }).waitFor();
    await forYouCard(ada, LONG_NOTE).waitFor();
  });

  it('keeps an answer while the hub is offline, and then brings it to both readers', async () => {
    await hub.stop();
    await goToFirstCard(ada, TITLE);
    await press(ada, 'a');
    await ada.answer([['tells bob and cy', ANSWER]]);
    await ada.toasts("The hub is offline, so your note wasn't sent. Your text is kept.").waitFor();
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });
    await ada.clearToasts();
    await goToFirstCard(ada, TITLE);
    await press(ada, 'a');
    await ada.page.locator('.quick-input-widget:visible', { hasText: 'tells bob and cy' }).waitFor();
    await press(ada, 'Enter');
    await showsForYou(ada, 0);
    for (const reader of [bob, cy]) {
      await showsForYou(reader, 1);
      await forYouCard(reader, ANSWER).waitFor();
    }
    await until('the entry has one card', async () => (await card(bob, TITLE).count()) === 1);
    await bob.screenshot('98-answer');
  });

  it("lists the flags and their answer on the entry's page, which reads the answer", async () => {
    await cy.page.close();
    await goToFirstCard(bob, ANSWER);
    await press(bob, 'Enter');
    const notes = await bob.webview.locator('section', { hasText: 'Flags and answers' }).innerText();
    assert.match(
      notes,
      /bob marked this wrong · \w+ \d+[^]*night[^]*cy marked this outdated[^]*ada answered[^]*dead letter/,
    );
    await showsForYou(bob, 0);
    await bob.screenshot('98-notes');
    await bob.page.close();
  });

  it('puts the one of 60 unread entries that mentions the user on the first screen', async () => {
    const question = `Move the export\n\n**Decision**: Run it at noon.\n\n${'It is slow. '.repeat(120)}\n\n@ada, is noon fine?`;
    const others = Array.from({ length: 59 }, (_, index) => `Note ${index}\n\nWe use \`@ada\` and @ada/cli.`);
    await shareAs(hub, 'platform', [
      ...[question, ...others].map((content) => ({ type: 'decision', content }) as const),
      ...['Upgrade Node', 'Rotate keys'].map((content) => ({ type: 'task', content }) as const),
    ]);
    await ada.page.locator('.statusbar-item', { hasText: '1 for you · 59 unread' }).waitFor();
    await goToFirstCard(ada, '@ada, is noon fine?');
    await ada.webview.getByRole('status').filter({ hasText: '1 for you · 59 unread' }).waitFor();
    assert.ok(((await forYouCard(ada, 'Move the export').boundingBox())?.y ?? Infinity) < 250);
    await ada.page.locator('.sidebar .monaco-list-row[data-index="1"]', { hasText: 'mentions you' }).waitFor();
    await ada.screenshotThemes('98-mention', (theme) => ada.webviewHasTheme(theme));
    await press(ada, 'd');
    await showsForYou(ada, 0);
    await card(ada, 'Note 58').locator('.open:focus').waitFor();
    await ada.palette('Mark All as Read');
  });

  it('shows only what an edit has changed, and has the actions of the row', async () => {
    await output(
      billing,
      'add',
      'learning',
      'Webhooks repeat',
      '-m',
      'We recieve some twice.\n\nUse the ID.',
      '--share',
    );
    await ada.row('Webhooks repeat').waitFor();
    await ada.palette('Mark All as Read');
    await ada.unreadRow('Webhooks repeat').waitFor({ state: 'detached' });
    const file = path.join(billing.dir, '.context', 'LEARNINGS.md');
    fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace('recieve', 'receive'));
    await output(billing, 'publish', '--changed');
    await ada.unreadRow('Webhooks repeat').waitFor();
    await goToFirstCard(ada, 'Webhooks repeat');
    assert.deepEqual(await card(ada, 'Webhooks').locator('mark').allInnerTexts(), ['recieve', 'receive']);
    assert.doesNotMatch(await card(ada, 'Webhooks').innerText(), /Use the ID/);
    await press(ada, '.');
    await ada.page.locator('.quick-input-list .monaco-list-row', { hasText: 'Copy Link' }).waitFor();
    await ada.screenshot('98-edit');
    await ada.choose('Copy into This Project');
    await ada.page.locator('.quick-input-list .monaco-list-row', { hasText: 'Copy into LEARNINGS.md' }).click();
    await ada.status(/Copied into/);
  });

  it("doesn't ask about an entry that the user has copied, or has chosen to keep", async () => {
    await output(shop, 'add', 'learning', 'My own note', '-m', 'Only for this project.');
    await ada.row('My own note').waitFor();
    await showsForYou(ada, 1);
    await goToFirstCard(ada, 'My own note');
    await ada.screenshot('98-unshared');
    await press(ada, 'Tab', 'Tab', 'Enter');
    await ada.status(/Kept without sharing/);
    await showsForYou(ada, 0);
  });

  it('offers each way to remove an entry, with its effect', async () => {
    await ada.page.locator('.sidebar .monaco-list').first().press('End');
    await ada.row('2 tasks in other projects').waitFor();
    await ada.contextMenu(ada.row(TITLE), 'Remove…');
    const ways = ada.page.locator('.quick-input-list .monaco-list-row');
    await ways.filter({ hasText: 'leaked secret' }).waitFor();
    assert.deepEqual(
      (await ways.allInnerTexts()).map((text) => /\w+/.exec(text)?.[0]),
      ['Retire', 'Delete', 'Retract'],
    );
    await ada.screenshot('98-remove');
    await ada.page.close();
  });

  it("shows a joined hub's feed in a folder that isn't connected, and connects it for a flag", async () => {
    const notes = createFolder('notes');
    await output(notes, 'join', await invited(hub, 'dan'));
    await output(notes, 'feed');
    ada = await openWindow(notes);
    await ada.openFeed();
    await ada.row('Connect This Project').waitFor();
    await shareAs(hub, 'platform', [{ type: 'decision', content: 'Deploy on Fridays\n\n@dan, any objection?' }]);
    await showsForYou(ada, 1);
    await goToFirstCard(ada, 'any objection?');
    await ada.screenshot('98-unconnected');
    assert.deepEqual(fs.readdirSync(notes.dir), []);
    await press(ada, 'f');
    await ada.choose('Connect notes');
    await ada.clickDialog(`Connect to ${hub.address}`);
    await ada.choose('Wrong');
    await ada.answer([["What's wrong?", 'Nobody is on call.']]);
    await ada.status(/Flagged as wrong/);
    // The flag answers the mention, so the entry leaves "For you".
    await showsForYou(ada, 0);
    await ada.webview.getByRole('button', { name: 'Show 1 New' }).click();
    await card(ada, 'Nobody is on call.').waitFor();
    await ada.row('Connect This Project').waitFor({ state: 'detached' });
  });

  it('shows a flag that was cached before the window connected', async () => {
    await output(billing, 'add', 'learning', 'Logs rotate', '-m', 'Every night.', '--id', 'logs', '--share');
    await ada.webview.getByRole('button', { name: 'Show 1 New' }).click();
    await card(ada, 'Logs rotate').waitFor();
    // The window can't reach the hub at its new address until the last step, but it shares the terminal's cache.
    await hub.stop();
    hub = await startHub({ dataDir: hub.dataDir });
    await output(await createProject('depot', 'eve'), 'flag', 'billing/logs', 'outdated', 'Now every hour.');
    await output(billing, 'join', hub.address);
    await card(ada, 'Now every hour.').waitFor();
  });
});
