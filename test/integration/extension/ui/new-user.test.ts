/** A user who joins a project that has a history: their first What's New, and the proposal that they accept. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { Locator } from 'playwright-core';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { removeTempDirs } from '../../../support/processes';
import { type CliProject, connect, newProject, projectAt } from '../../../support/projects';
import { story } from '../../../support/story';
import { output } from '../../../support/two-clones';
import { Driver } from '../support/driver';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

story('a new user', function () {
  this.timeout(300_000);

  let bench: Workbench;
  let hub: HubProcess;
  let shop: CliProject;
  let teammate: CliProject;
  let window: Driver;
  const { shots, ...setup } = uiSetup();

  const card = (text: string): Locator => window.webview.locator('.item', { hasText: text });

  before(async () => {
    [bench, hub, teammate] = await Promise.all([openWorkbench(setup), startHub(), newProject('shop')]);
    await connect(teammate, hub, ['--client', 'bob@desk']);
    await output(teammate, 'add', 'convention', 'Prices are integer cents', '--share');
    await output(teammate, 'add', 'decision', 'Paginate with cursors', '-m', 'Offsets are slow.', '--share');

    shop = projectAt(path.join(bench.dir, 'shop'), bench.home);
    fs.mkdirSync(shop.dir);
    await output(shop, 'init');
    await connect(shop, hub, ['--client', 'ada@laptop']);
    window = new Driver(await bench.openWindow({ open: shop.dir }), shots);
    await window.ready();
    await window.connected();
    await window.openFeed();
  });

  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await window.saveScreenshot('failed-new-user').catch(() => undefined);
  });

  after(async () => {
    await (bench as Workbench | undefined)?.close();
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it("starts with the project's conventions and decisions, below what is unread", async () => {
    await output(teammate, 'add', 'learning', 'Safari drops the cart cookie', '-m', 'After 7 days.', '--share');
    await window.unreadRow('Safari drops').waitFor();
    await window.palette("Show What's New");
    await card('Paginate with cursors').waitFor();
    assert.deepEqual(await window.webview.locator('h2').allInnerTexts(), [
      'shop',
      'Start here',
      'Conventions in shop',
      'Latest decisions in shop',
    ]);
    await window.screenshot('99-start-here');
  });

  it('drops a retracted entry from there, and the rest once the user dismisses it', async () => {
    await output(teammate, 'retract', '1');
    await card('Prices are integer cents').waitFor({ state: 'detached' });
    await window.webview.getByRole('button', { name: 'Dismiss' }).click();
    await card('Paginate with cursors').waitFor({ state: 'detached' });
  });

  it('shows an unread objection before accepting, and then lists the proposal as accepted', async () => {
    await output(
      shop,
      'add',
      'decision',
      'Sunset v1',
      '-m',
      'Few call it.',
      '--status',
      'Proposed',
      '--id',
      'v1',
      '--share',
    );
    await output(teammate, 'sync');
    await output(teammate, 'reply', 'v1', 'I object: a contract runs to June.');
    await window.row('bob replied').waitFor();
    await window.contextMenu(window.row('Sunset v1'), 'Accept');
    await window.dialog('bob replied: I object: a contract runs to June.').waitFor();
    await window.screenshot('99-accept-with-replies');
    await window.clickDialog('Accept Anyway');
    await window.page.locator('.quick-input-widget', { hasText: 'stay in Git' }).waitFor();
    await window.page.keyboard.press('Enter');
    await window.row('Sunset v1').filter({ hasText: 'accepted' }).waitFor();
  });
});
