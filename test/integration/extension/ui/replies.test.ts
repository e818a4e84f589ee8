/** A question and its replies, between two editors and a terminal, with only the keyboard. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { Locator } from 'playwright-core';
import { openSession } from '../../../../core/client/transport/hub-session';
import { logEntries } from '../../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { removeTempDirs, until } from '../../../support/processes';
import { type CliProject, connect, newProject, projectAt } from '../../../support/projects';
import { story } from '../../../support/story';
import { json, output } from '../../../support/two-clones';
import { formatAdr } from '../../../support/upstream';
import { Driver } from '../support/driver';
import { shareEntry } from '../support/new-decision';
import { writeReply } from '../support/reply-box';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

const TITLE = 'Key rotation breaks old reset links';
const QUESTION = '@bob can you confirm that billing has the old key as a fallback?';
const REPLY = 'Yes, since Monday. <b>No</b> link is needed.';
const TERMINAL_REPLY = 'The kiosk has it too.';

const forYouCard = (window: Driver, text: string): Locator =>
  window.webview.locator('.for-you .item', { hasText: text });
const conversation = (window: Driver): Locator => window.webview.locator('section.conversation');
const prompt = (window: Driver, text: string): Locator =>
  window.page.locator('.quick-input-widget:visible', { hasText: text });

/** Waits until the status bar has these counts. */
const showsCounts = (window: Driver, counts: string): Promise<void> =>
  window.page.locator('.statusbar-item', { hasText: new RegExp(`ctx Hub${counts && ` · ${counts}`}\\s*$`) }).waitFor();

async function openWhatsNew(window: Driver, firstText: string): Promise<void> {
  await window.palette('Close All Editors', 'View');
  await window.page.locator('iframe.webview').waitFor({ state: 'detached' });
  await window.palette("Show What's New");
  await forYouCard(window, firstText).locator('.open:focus').waitFor();
}

/** Presses Tab until a button of the page has the focus, and selects it. */
async function pressButton(window: Driver, name: string): Promise<void> {
  const link = window.webview.getByRole('button', { name }).first();
  await link.waitFor();
  await until(`"${name}" has the focus`, async () => {
    await window.page.keyboard.press('Tab');
    return (await link.and(window.webview.locator(':focus')).count()) === 1;
  });
  await window.page.keyboard.press('Enter');
}

story('replies in the editor', function () {
  this.timeout(300_000);

  // Each user has their own machine, because a machine's projects share what was read.
  const benches: Workbench[] = [];
  let hub: HubProcess;
  let ada: Driver;
  let adasFolder: string;
  let bob: Driver;
  let cy: CliProject;
  let dan: CliProject;
  const { shots, ...setup } = uiSetup();

  async function openEditor(name: string, user: string): Promise<Driver> {
    const bench = await openWorkbench(setup);
    benches.push(bench);
    const project = projectAt(path.join(bench.dir, name), bench.home);
    fs.mkdirSync(project.dir);
    await output(project, 'init');
    await connect(project, hub, ['--client', `${user}@desk`]);
    const window = new Driver(await bench.openWindow({ open: project.dir }), shots);
    await window.ready();
    await window.connected();
    return window;
  }

  before(async () => {
    [hub, cy, dan] = await Promise.all([startHub(), newProject('kiosk'), newProject('web')]);
    await connect(cy, hub, ['--client', 'cy@desk']);
    await connect(dan, hub, ['--client', 'dan@desk']);
    ada = await openEditor('shop', 'ada');
    adasFolder = path.join(benches[0]?.dir ?? assert.fail(), 'shop');
    bob = await openEditor('billing', 'bob');
  });

  afterEach(async function () {
    if (this.currentTest?.state !== 'failed') return;
    for (const [name, window] of Object.entries({ ada, bob }))
      await window.saveScreenshot(`failed-replies-${name}`).catch(() => undefined);
  });

  after(async () => {
    for (const bench of benches) await bench.close();
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it("takes a question to a teammate, who replies with the first key in What's New", async () => {
    await ada.newEntry('Learning');
    await shareEntry(ada, TITLE, QUESTION);
    await showsCounts(bob, '1 for you');

    await openWhatsNew(bob, QUESTION);
    assert.equal(await forYouCard(bob, QUESTION).locator('.item-tools button').first().innerText(), 'Reply…');
    await bob.page.keyboard.press('r');
    await writeReply(bob, REPLY);
    await bob.status(/Replied/);
    await showsCounts(bob, '');
    await showsCounts(ada, '1 for you');
  });

  it("tells the author and the earlier replier of a terminal's reply once, and nobody else", async () => {
    await output(cy, 'reply', '1', TERMINAL_REPLY);
    await openWhatsNew(ada, TERMINAL_REPLY);
    assert.deepEqual(await forYouCard(ada, TITLE).locator('.remark-text').allInnerTexts(), [REPLY, TERMINAL_REPLY]);
    assert.match(await forYouCard(ada, TITLE).innerText(), /bob replied[^]*cy replied[^]*2 replies/);
    await ada.screenshotThemes('99-reply-card', (theme) => ada.webviewHasTheme(theme));
    await showsCounts(ada, '1 for you');
    await ada.page.keyboard.press('m');
    await showsCounts(ada, '');

    await showsCounts(bob, '1 for you');
    await openWhatsNew(bob, TERMINAL_REPLY);
    assert.equal(await forYouCard(bob, REPLY).count(), 0);
    await bob.page.keyboard.press('Enter');
    await conversation(bob).filter({ hasText: REPLY }).filter({ hasText: TERMINAL_REPLY }).waitFor();
    await showsCounts(bob, '');

    assert.equal((await json<{ unread: number }>(dan, 'status')).unread, 1, 'only the entry itself');
    for (const project of [cy, dan]) assert.doesNotMatch(await output(project, 'feed'), /replied/);
  });

  it('has Reply, Flag, Copy Link and History in the palette while the entry is open', async () => {
    assert.equal(await bob.webview.locator('.entry-actions a').first().innerText(), 'Reply…');
    await bob.screenshotThemes('99-conversation', (theme) => bob.webviewHasTheme(theme));
    await bob.palette('Copy Link');
    await bob.status(/Link copied/);
    for (const [command, text] of [
      ['Flag…', 'Flag: '],
      ['Show History', 'History: '],
    ] as const) {
      await bob.palette(command);
      await prompt(bob, text).waitFor();
      await bob.page.keyboard.press('Escape');
      await prompt(bob, text).waitFor({ state: 'detached' });
    }
    await bob.palette('Reply…');
    await writeReply(bob, 'Sent by mistake');
    await conversation(bob).getByText('Sent by mistake').waitFor();
    await forYouCard(ada, 'Sent by mistake').waitFor();
  });

  it("erases the user's own reply everywhere, and offers no other", async () => {
    assert.equal(await conversation(bob).getByRole('button', { name: 'Erase your reply' }).count(), 2);
    await bob.palette('Erase Your Reply or Flag…');
    await bob.choose('Sent by mistake');
    await bob.dialog('Erase your reply?').waitFor();
    await bob.page.keyboard.press('Enter');
    await conversation(bob).filter({ hasNotText: 'Sent by mistake' }).waitFor();
    await showsCounts(ada, '');
    assert.doesNotMatch(await output(cy, 'show', '1'), /Sent by mistake/);

    await pressButton(bob, 'Erase your reply');
    await bob.dialog('since Monday').waitFor();
    await bob.page.keyboard.press('Escape');
  });

  it('shows the newest 20 notes and an older open flag, and the rest on request', async () => {
    // A page keeps the reply that it opened at, and so all later ones.
    await bob.palette('Close All Editors', 'View');
    await bob.palette('Focus on Feed View');
    await bob.row(TITLE).click();
    await conversation(bob).getByText(TERMINAL_REPLY).waitFor();
    await output(dan, 'flag', '1', 'outdated', 'We rotate weekly now.');
    const { origin, type, id } = logEntries(hub.dataDir)[0] ?? assert.fail();
    const session = await openSession({ address: hub.address, token: (await registerClient(hub, 'api')).token });
    for (let count = 1; count <= 20; count++) await session.reply({ origin, type, id }, `Remark ${count}.`);
    await session.close();

    await conversation(bob).getByText('Remark 20.').waitFor();
    assert.match(await conversation(bob).innerText(), /Show 2 earlier notes[^]*dan marked this outdated/);
    assert.equal(await conversation(bob).locator('.remark').count(), 21);
    await pressButton(bob, 'Show 2 earlier notes');
    await conversation(bob).getByText(TERMINAL_REPLY).waitFor();
    await bob.palette('Mark All as Read');
    await showsCounts(bob, '');
  });

  it("replies to the feed's focused row with R, and counts the replies on it", async () => {
    await ada.palette('Close All Editors', 'View');
    await ada.palette('Focus on Feed View');
    await ada.row(TITLE).filter({ hasText: '22 replies' }).waitFor();
    // A view that is still loading doesn't take the focus.
    await ada.palette('Focus on Feed View');
    await until('the row has the focus', async () => {
      await ada.page.keyboard.press('End');
      return (await ada.row(TITLE).and(ada.page.locator('.focused')).count()) === 1;
    });
    await ada.page.keyboard.press('r');
    await writeReply(ada, 'Thanks, @bob and @nobody.');
    await ada.row(TITLE).filter({ hasText: '23 replies' }).waitFor();
    await ada.status(/Replied.*bob/);
  });

  it('opens an entry at its first unread reply', async () => {
    await ada.palette('Close All Editors', 'View');
    const longText = 'More on that.\n\n'.repeat(40);
    for (const start of ['First', 'Second']) await output(cy, 'reply', '1', `${start} answer.\n\n${longText}`);
    await ada.clickRow(ada.row(TITLE).filter({ hasText: 'Second answer' }));
    const reply = conversation(ada).getByText('First answer.');
    await until('the reply is at the top', async () => {
      const { y = Infinity } = (await reply.boundingBox()) ?? {};
      return y > 0 && y < 250;
    });
  });

  it("replies to the feed's row although another view's selection has changed since", async () => {
    fs.mkdirSync(path.join(adasFolder, 'docs/adr'), { recursive: true });
    fs.writeFileSync(path.join(adasFolder, 'docs/adr/0001-cron.md'), formatAdr('Use cron'));
    await ada.viewRow('ADRs', 'Use cron').waitFor();
    await ada.clickRow(TITLE);
    await ada.openFile('0001-cron.md');
    await ada.viewRow('ADRs', 'Use cron').and(ada.page.locator('.selected')).waitFor();

    await ada.clickRow(TITLE);
    await ada.page.keyboard.press('r');
    await writeReply(ada, 'This is about the keys.');
    await conversation(ada).locator('.remark', { hasText: 'about the keys' }).waitFor();
    assert.match(await output(cy, 'show', '1'), /about the keys/);
  });
});
