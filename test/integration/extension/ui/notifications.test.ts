/** A user with two windows is notified of a question once, and it waits for them until they are done with it. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { Locator } from 'playwright-core';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { removeTempDirs, until } from '../../../support/processes';
import { type CliProject, connect, newProject, projectAt } from '../../../support/projects';
import { story } from '../../../support/story';
import { json, output } from '../../../support/two-clones';
import { Driver } from '../support/driver';
import { writeReply } from '../support/reply-box';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

const showsCount = (window: Driver, count: number): Promise<void> =>
  window.page
    .locator('.statusbar-item', { hasText: count === 0 ? /ctx Hub(?!.*for you)/ : `${count} for you` })
    .waitFor();

/** A test browser gives every page the focus, so tell the workbench itself. */
async function setFocus({ page }: Driver, hasFocus: boolean): Promise<void> {
  await page.evaluate(
    `document.hasFocus = () => ${hasFocus}; dispatchEvent(new Event('${hasFocus ? 'focus' : 'blur'}'))`,
  );
}

story('notifications', function () {
  this.timeout(300_000);

  let bench: Workbench;
  let hub: HubProcess;
  let ada: CliProject;
  let bobsTerminal: CliProject;
  let billing: Driver;
  /** Its project subscribes only to decisions. */
  let kiosk: Driver;
  const { shots, ...setup } = uiSetup();

  const ask = (id: string, title: string, text: string): Promise<string> =>
    output(ada, 'add', 'learning', title, '-m', text, '--id', id, '--share');

  async function openWindow(project: CliProject): Promise<Driver> {
    fs.writeFileSync(path.join(project.dir, 'main.txt'), '');
    const window = new Driver(await bench.openWindow({ open: project.dir }), shots);
    await window.ready();
    await window.connected();
    return window;
  }

  async function connectBob(name: string): Promise<CliProject> {
    const project = projectAt(path.join(bench.dir, name), bench.home);
    fs.mkdirSync(project.dir);
    await output(project, 'init');
    await connect(project, hub, ['--client', 'bob@desk']);
    return project;
  }

  /** Lists and clears a window's notifications, including those whose toast has gone. */
  async function takeNotifications(window: Driver): Promise<string[]> {
    await window.palette('Show Notifications', 'Notifications');
    const center: Locator = window.page.locator('.notifications-center.visible');
    await center.waitFor();
    const texts = await center.locator('.notification-list-item-message').allTextContents();
    await window.palette('Clear All Notifications', 'Notifications');
    return texts.filter((text) => /you|replied/.test(text));
  }

  before(async () => {
    [hub, ada, bench] = await Promise.all([startHub(), newProject('shop'), openWorkbench(setup)]);
    await connect(ada, hub, ['--client', 'ada@desk']);
    bobsTerminal = await connectBob('billing');
    const narrow = await connectBob('kiosk');
    await output(narrow, 'connection', 'subscribe', 'decision');
    billing = await openWindow(bobsTerminal);
    kiosk = await openWindow(narrow);
  });

  afterEach(async function () {
    if (this.currentTest?.state !== 'failed') return;
    for (const [name, window] of Object.entries({ billing, kiosk }))
      await window.saveScreenshot(`failed-notifications-${name}`).catch(() => undefined);
  });

  after(async () => {
    await (bench as Workbench | undefined)?.close();
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it('appears once, even if two windows think that they have the focus', async () => {
    await ask('logs', 'Logs rotate', '@bob, is [weekly](command:ctxHub.markAllRead) enough?');
    for (const window of [billing, kiosk]) await showsCount(window, 1);
    const texts: string[] = [];
    await until('a window has notified', async () => {
      for (const window of [billing, kiosk]) texts.push(...(await takeNotifications(window)));
      return texts.length > 0;
    });
    assert.equal(texts.length, 1);
    assert.match(texts[0] ?? '', /^ada mentioned you in "Logs rotate": @bob, is weekly enough\?$/);
  });

  it('keeps a mention that was read, until D in any window', async () => {
    await kiosk.palette('Focus on Feed View');
    await kiosk.unreadRow('Logs rotate').waitFor();
    await kiosk.clickRow('Logs rotate');
    await kiosk.webview.getByText('enough?').waitFor();
    await kiosk.unreadRow('Logs rotate').waitFor({ state: 'detached' });
    await kiosk.row('mentions you').hover();
    await kiosk.screenshot('99-read-mention');
    for (const window of [billing, kiosk]) await showsCount(window, 1);

    await kiosk.palette('Close All Editors', 'View');
    await kiosk.palette('Focus on Feed View');
    await kiosk.row('Logs rotate').and(kiosk.page.locator('.focused')).waitFor();
    await kiosk.page.keyboard.press('d');
    await showsCount(kiosk, 0);
    await kiosk.toasts('Done with "Logs rotate"').waitFor();
    await kiosk.screenshot('99-undo-done');
    await kiosk.page.getByRole('button', { name: 'Undo' }).click();
    await showsCount(kiosk, 1);

    await kiosk.row('Logs rotate').click();
    await kiosk.palette('Close All Editors', 'View');
    await kiosk.palette('Focus on Feed View');
    await kiosk.row('Logs rotate').and(kiosk.page.locator('.focused')).waitFor();
    await kiosk.page.keyboard.press('d');
    for (const window of [billing, kiosk]) await showsCount(window, 0);
    assert.deepEqual((await json<{ mentions: unknown[] }>(bobsTerminal, 'feed')).mentions, []);
  });

  it("doesn't interrupt typing, and leads to a reply with only the keyboard", async () => {
    await setFocus(kiosk, false);
    await billing.openFile('main.txt');
    await billing.page.keyboard.type('before');
    await ask('keys', 'Keys rotate', '@bob, does billing have the old key?');
    await billing.toasts('ada mentioned you in "Keys rotate"').waitFor();
    await billing.page.keyboard.type('after');
    await billing.page.locator('.view-line', { hasText: 'beforeafter' }).waitFor();
    await billing.screenshot('99-notification');

    await billing.palette('Accept Notification Primary Action', 'Notifications');
    await writeReply(billing, 'Yes, since Monday.');
    for (const window of [billing, kiosk]) await showsCount(window, 0);
    assert.match(await output(ada, 'feed'), /bob replied: Yes, since Monday/);
    await billing.page.locator('.tab', { hasText: 'main.txt' }).click();
  });

  it('is one for everything that arrived while no window had the focus', async () => {
    // What arrives on the page that is open isn't announced.
    await kiosk.palette('Close All Editors', 'View');
    await setFocus(billing, false);
    await output(ada, 'reply', 'keys', 'Thanks.');
    await ask('mail', 'Mail bounces', '@bob, is that known?');
    await output(ada, 'flag', 'logs', 'outdated', '@bob, it is daily now.');
    for (const window of [billing, kiosk]) await showsCount(window, 3);

    await setFocus(kiosk, true);
    await kiosk.toasts('2 mentions and 1 reply for you, from ada.').waitFor();
    await kiosk.palette('Accept Notification Primary Action', 'Notifications');
    await kiosk.webview.locator('.for-you .item', { hasText: 'it is daily now' }).waitFor();
    await kiosk.screenshot('99-mention-cards');
    await setFocus(billing, true);
    for (const window of [billing, kiosk]) assert.deepEqual(await takeNotifications(window), []);
  });

  it("shows the user's own reply on an entry that the subscription leaves out", async () => {
    await kiosk.webview.locator('.for-you .item', { hasText: 'is that known' }).locator('.open').focus();
    await kiosk.page.keyboard.press('r');
    await writeReply(kiosk, 'It is the kiosk.');
    await kiosk.webview.locator('.remark', { hasText: 'It is the kiosk.' }).waitFor();
    await showsCount(billing, 2);
  });

  it('stops when the setting is off', async () => {
    await setFocus(kiosk, false);
    await billing.palette('Open User Settings', 'Preferences');
    await billing.page.locator('.settings-editor .suggest-input-container .monaco-editor.focused').waitFor();
    await billing.page.keyboard.insertText('@id:ctxHub.feed.notify');
    const setting = billing.page.locator('.setting-item-contents[data-key="ctxHub.feed.notify"]');
    await setting.getByRole('checkbox').click();
    await setting.and(billing.page.locator('.is-configured')).waitFor();
    await billing.page.keyboard.press('Escape');

    await ask('quiet', 'Builds are cached', '@bob, did you know?');
    await showsCount(billing, 3);
    assert.deepEqual(await takeNotifications(billing), []);
  });
});
