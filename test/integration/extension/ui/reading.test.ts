/** UI tests of links to an entry, links in an entry, the entries about a file, and typing into a draft. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import type { Locator } from 'playwright-core';
import { writeProjectFile } from '../../../support/followed-rules';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { FILES_URL, shareEdit, shareLinkedRecords } from '../../../support/linked-records';
import { removeTempDirs, until } from '../../../support/processes';
import { type CliProject, connect, newProject, projectAt, succeeded } from '../../../support/projects';
import { story } from '../../../support/story';
import { Driver } from '../support/driver';
import { lastPrompt } from '../support/new-decision';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

story('reading an entry', function () {
  this.timeout(300_000);

  let bench: Workbench;
  let hub: HubProcess;
  /** Another user's project. */
  let orders: CliProject;
  let shop: CliProject;
  let window: Driver;
  let link: string;
  const requests: string[] = [];
  const { shots, ...setup } = uiSetup();

  const entryLink = (name: string): Locator => window.webview.getByRole('link', { name });
  const activeTab = (name: string): Locator => window.page.locator('.tab.active', { hasText: name });
  const ownProject = async (name: string): Promise<CliProject> => projectAt((await newProject(name)).dir, bench.home);

  async function openLink(text: string): Promise<void> {
    await window.palette('Close All Editors', 'View');
    await window.openLink(text);
  }

  before(async () => {
    [bench, hub, orders] = await Promise.all([openWorkbench(setup), startHub(), newProject('orders')]);
    await shareLinkedRecords(orders, hub);
    shop = await ownProject('shop');
    writeProjectFile(shop, 'cart.go', 'package cart\n');
    // A path in another project's record never means this file.
    writeProjectFile(shop, 'docs/adr/flow.svg', '<svg xmlns="http://www.w3.org/2000/svg"/>');
    await connect(shop, hub);
    window = new Driver(await bench.openWindow({ open: shop.dir }), shots);
    window.page.on('request', (request) => requests.push(request.url()));
    await window.ready();
    await window.connected();
    await window.openFeed();
  });

  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await window.saveScreenshot('failed-reading').catch(() => undefined);
  });

  after(async () => {
    await (bench as Workbench | undefined)?.close();
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it("copies the link that the author's terminal prints, and opens the current version after two edits", async () => {
    const message = succeeded(await orders.ctx(['show', '2', '--link'])).stdout.trim();
    await window.contextMenu(window.row('Retry failed orders'), 'Copy Link');
    await window.status(/Link copied/);
    assert.equal(await window.page.evaluate('navigator.clipboard.readText()'), message);
    await shareEdit(orders, 'three times', 'four times');
    await shareEdit(orders, 'four times', 'five times');
    link = message.split('\n')[1] ?? '';
    await openLink(link);
    await window.webview.getByText('five times').waitFor();
    await window.screenshotThemes('70-links', (theme) => window.webviewHasTheme(theme));
  });

  it("links to the other record and the code host, and to no command of the author's", async () => {
    assert.equal(await entryLink('flow.svg').getAttribute('href'), `${FILES_URL}docs/adr/flow.svg`);
    assert.equal(await entryLink('a backoff').getAttribute('title'), 'https://docs.example.org/backoff');
    const foreignCommands = 'a[href^=command]:not([href^="command:ctxHub.feed."])';
    assert.equal(await window.webview.locator(`body img, ${foreignCommands}`).count(), 0);
    await entryLink('Queue every order').click();
    await window.webview.getByText('Orders go through a queue').waitFor();
    assert.deepEqual(
      requests.filter((url) => /example|github/.test(new URL(url).hostname)),
      [],
    );
  });

  it('opens a file of a project on this machine, unless a symbolic link leads out of it', async () => {
    await connect(projectAt(orders.dir, bench.home), hub);
    await openLink(link);
    await window.webview.locator('a[title^="Open src/worker.go"]').waitFor();
    assert.equal(await entryLink('key.txt').getAttribute('href'), `${FILES_URL}src/key.txt`);
    await entryLink('worker.go').click();
    await window.page.locator('.view-line', { hasText: 'func Retry' }).waitFor();
    await window.screenshot('71-linked-file');
  });

  it("opens a link for another project's hub, and reveals nothing for a missing entry or an unknown hub", async () => {
    await openLink(link.replace(/\d+(?=\?)/, '99'));
    await window.toasts("Entry #99 doesn't exist").waitFor();
    await openLink('vscode://ctx-hub.ctx-hub/entry/another-hub/2');
    await window.toasts('none of your projects').waitFor();
    await window.clearToasts();
    const otherHub = await startHub();
    const blog = await ownProject('blog');
    try {
      await connect(blog, otherHub);
      succeeded(await blog.ctx(['add', 'learning', 'Slugs collide', '-m', 'Add the year.', '--share']));
      await openLink(succeeded(await blog.ctx(['show', '1', '--link'])).stdout.split('\n')[1] ?? '');
      await window.webview.getByText('Add the year.').waitFor();
    } finally {
      await otherHub.kill9();
    }
  });

  it("shows a file's entries above it, including a teammate's that isn't pulled yet", async () => {
    const clone = await newProject('shop');
    await connect(clone, hub, ['--project', 'shop']);
    await window.openFile('cart.go');
    const about = ['--about', 'cart.go'];
    succeeded(await shop.ctx(['add', 'learning', 'Carts expire', '-m', 'After a day.', ...about]));
    await window.lens('Carts expire').waitFor();
    succeeded(await clone.ctx(['add', 'learning', 'Prices change', '-m', 'Read them again.', ...about, '--share']));
    await window.lens('Prices change').waitFor();
    succeeded(await shop.ctx(['add', 'convention', 'Count in cents', ...about]));
    await window.lens('1 more').click();
    await window.page.locator('.quick-input-list', { hasText: 'Carts expire' }).waitFor();
    await window.screenshot('72-file-entries');
    await window.choose('Prices change');
    await window.webview.getByText('Read them again.').waitFor();
    await window.openFile('cart.go');
    await window.lens('Carts expire').click();
    await window.webview.getByText('After a day.').waitFor();
    await window.openFile('cart.go');
    await window.lens('Carts expire').waitFor();
    writeProjectFile(shop, '.vscode/settings.json', '{ "ctxHub.editor.showFileEntries": false }');
    await window.lens('Carts expire').waitFor({ state: 'detached' });
  });

  it('types nothing into the code on the way from the prompts to a document', async () => {
    const { page } = window;
    await window.palette('Share a Decision');
    await page.locator('.quick-input-widget input[placeholder^="What was decided"]').waitFor({ state: 'attached' });
    await page.keyboard.type('Keep carts for a day\n', { delay: 30 });
    await lastPrompt(window).locator('[aria-label^="Continue in the Editor"]').click();
    await lastPrompt(window).waitFor({ state: 'detached' });
    await page.keyboard.type('Carts pile up.', { delay: 30 });
    await activeTab('New - Keep carts for a day.md').waitFor();
    await page.locator('.view-line', { hasText: /^Carts\spile\sup\.$/ }).waitFor();
    await window.palette('Keep Without Sharing');
    await until('the entry is saved', () => shop.read('DECISIONS.md').includes('Carts pile up.'), 30_000);
    assert.equal(fs.readFileSync(`${shop.dir}/cart.go`, 'utf8'), 'package cart\n');
  });
});
