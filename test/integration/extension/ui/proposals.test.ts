/** A user agrees, objects, accepts with an outcome and finishes another project's task, in the editor. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { listAccessibilityViolations } from '../../../support/accessibility';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { invited } from '../../../support/people';
import { removeTempDirs, until } from '../../../support/processes';
import { type CliProject, connect, newProject, projectAt } from '../../../support/projects';
import { story } from '../../../support/story';
import { json, output } from '../../../support/two-clones';
import { Driver } from '../support/driver';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

story('making a decision, in the editor', function () {
  this.timeout(300_000);
  let bench: Workbench;
  let hub: HubProcess;
  let ada: CliProject;
  let web: CliProject;
  let bob: Driver;
  const { shots, ...setup } = uiSetup();

  const tally = (text: string | RegExp): Promise<void> => bob.webview.locator('.tally', { hasText: text }).waitFor();
  const propose = (project: CliProject, id: string, title: string, text: string): Promise<string> =>
    output(project, 'add', 'decision', title, '-m', text, '--status', 'Proposed', '--id', id, '--share');

  async function closeEditors(): Promise<void> {
    await bob.palette('Close All Editors', 'View');
    await bob.page.locator('iframe.webview').waitFor({ state: 'detached' });
  }

  before(async () => {
    [hub, ada, bench] = await Promise.all([startHub(), newProject('shop'), openWorkbench(setup)]);
    await connect(ada, hub, ['--client', 'ada@desk']);
    web = projectAt(path.join(bench.dir, 'web'), bench.home);
    fs.mkdirSync(web.dir);
    await output(web, 'join', await invited(hub, 'bob'));
    await output(web, 'init', '--share', '--one-file-per-type');
    await invited(hub, 'cleo');
    bob = new Driver(await bench.openWindow({ open: web.dir }), shots);
    await bob.ready();
    await bob.connected();
    await bob.openFeed();
  });

  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await bob.saveScreenshot('failed-proposals').catch(() => undefined);
  });

  after(async () => {
    await (bench as Workbench | undefined)?.close();
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it('objects from a card, agrees on the page, and is told the result', async () => {
    await propose(ada, 'carrier', 'Add a second carrier', 'One strike stops us. @bob and @cleo, do you agree?');
    await bob.palette("Show What's New");
    const object = bob.webview.locator('.for-you .item').getByRole('button', { name: 'Object…' });
    await object.waitFor();
    await bob.clearToasts();
    await bob.screenshot('98-proposal-card');
    await object.click();
    await bob.page.locator('.tab.active', { hasText: 'Add a second' }).waitFor();
    await bob.webview.locator('textarea[aria-label="Your objection"]:focus').waitFor();
    await tally('Waiting for: bob, cleo');
    await bob.page.keyboard.type('It doubles the label formats.');
    await bob.screenshot('98-objection');
    await bob.page.keyboard.press('Control+Enter');
    await tally('Objects: bob · Waiting for: cleo');

    await bob.webview.getByRole('region', { name: 'Replies' }).getByRole('button', { name: 'Agree' }).click();
    await tally('Agreed: bob · Waiting for: cleo');
    await bob.row('Add a second').filter({ hasText: '1 agreed' }).waitFor();
    await bob.screenshotThemes('98-agreed', async (theme) => {
      await bob.webviewHasTheme(theme);
      const frame = await (await bob.webview.locator('body').elementHandle()).ownerFrame();
      assert.deepEqual(await listAccessibilityViolations(frame ?? assert.fail()), [], theme);
    });

    await closeEditors();
    await output(ada, 'accept', 'carrier', '-m', 'Billing moves last.');
    await bob.palette("Show What's New");
    await bob.webview.locator('.for-you .item', { hasText: /Accepted by ada[^]*Billing moves last/ }).waitFor();
    await bob.screenshot('98-result');
    await bob.webview.getByRole('button', { name: 'Mark as Read' }).first().click();
    await bob.webview.locator('.for-you .item').waitFor({ state: 'detached' });
  });

  it('accepts over an objection, with an outcome', async () => {
    await closeEditors();
    await propose(web, 'fonts', 'Host our fonts', '@ada, is that fine?');
    await output(ada, 'reply', 'web/fonts', '--object', 'The license is unclear.');
    await bob.clickRow(bob.row('Host our fonts').filter({ hasText: 'ada objected' }));
    await bob.webview.getByRole('link', { name: 'Accept…' }).click();
    await bob.dialog('ada objected: The license is unclear.').waitFor();
    await bob.clickDialog('Accept Anyway');
    await bob.page.locator('.quick-input-widget', { hasText: 'Objects: ada' }).waitFor();
    await bob.screenshot('98-outcome');
    await bob.answer([['stay in Git', 'Legal has agreed']]);

    const readOutcome = async () =>
      (await json<{ entry: { outcome?: string } }>(ada, 'show', 'web/fonts')).entry.outcome;
    await until('the outcome arrives', async () => (await readOutcome()) === 'Legal has agreed. Objected: ada.');
  });

  it("lists the user's tasks, and finishes another project's", async () => {
    await closeEditors();
    await output(ada, 'add', 'task', 'Renew the domain', '--share');
    await output(ada, 'add', 'task', '@bob rotate the key', '--id', 'key', '--share');
    await bob.row('rotate the key').waitFor();
    await bob.palette('Filter Feed…');
    await bob.toggle('My tasks');
    await bob.row('My tasks').waitFor();
    assert.equal(await bob.row('Host our fonts').count(), 0);
    await bob.clearToasts();
    await bob.screenshot('98-my-tasks');
    await bob.contextMenu(bob.row('rotate the key'), 'Mark as Done');
    await bob.row('No matches').waitFor();
    assert.match(await output(ada, 'list', 'task'), /Done by bob/);
  });
});
