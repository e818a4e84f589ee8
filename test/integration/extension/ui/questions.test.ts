/** A page opens at the question that waits for the user, and its reply box takes code. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { listAccessibilityViolations } from '../../../support/accessibility';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { answerQuestion, isInView, LONG_TEXT } from '../../../support/long-question';
import { invited, operate } from '../../../support/people';
import { removeTempDirs, until } from '../../../support/processes';
import { type CliProject, connect, newProject, projectAt } from '../../../support/projects';
import { story } from '../../../support/story';
import { output } from '../../../support/two-clones';
import { formatAdr } from '../../../support/upstream';
import { Driver } from '../support/driver';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

story('a question on a long ADR, in the editor', function () {
  this.timeout(300_000);
  let bench: Workbench;
  let hub: HubProcess;
  let ada: CliProject;
  let bob: Driver;
  const { shots, ...setup } = uiSetup();

  const look = (name: string): Promise<void> =>
    bob.screenshotThemes(`99-${name}`, async (theme) => {
      await bob.webviewHasTheme(theme);
      const frame = await (await bob.webview.locator('body').elementHandle()).ownerFrame();
      assert.deepEqual(await listAccessibilityViolations(frame ?? assert.fail()), [], theme);
    });

  async function openFirstCard(text: string): Promise<void> {
    await bob.palette('Close All Editors', 'View');
    await bob.page.locator('iframe.webview').waitFor({ state: 'detached' });
    await bob.palette("Show What's New");
    const card = bob.webview.locator('.for-you .item', { hasText: text });
    await card.locator('.open').focus();
    assert.match(await card.innerText(), new RegExp(`${text}[^]*Use a`), 'the card leads with the question');
    await look('card');
    await bob.page.keyboard.press('Enter');
  }

  before(async () => {
    [hub, ada, bench] = await Promise.all([startHub(), newProject('shop'), openWorkbench(setup)]);
    await connect(ada, hub, ['--client', 'ada@desk']);
    const project = projectAt(path.join(bench.dir, 'web'), bench.home);
    fs.mkdirSync(project.dir);
    await output(project, 'join', await invited(hub, 'bob'));
    await output(project, 'init', '--share');
    fs.mkdirSync(path.join(ada.dir, 'docs/adr'), { recursive: true });
    fs.writeFileSync(path.join(ada.dir, 'docs/adr/0001-queue.md'), `${formatAdr('Use a queue')}\n${LONG_TEXT}`);
    await output(ada, 'share', 'ADR-1');
    bob = new Driver(await bench.openWindow({ open: project.dir }), shots);
    await bob.ready();
    await bob.connected();
  });

  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await bob.saveScreenshot('failed-questions').catch(() => undefined);
  });

  after(async () => {
    await (bench as Workbench | undefined)?.close();
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it('is in view, and gets an answer with indented code while replies and flags arrive', async () => {
    await output(ada, 'reply', '1', '@bob is the walrus cleared?');
    await openFirstCard('walrus');
    await answerQuestion({
      keyboard: bob.page.keyboard,
      page: bob.webview,
      look,
      async disturb() {
        await output(ada, 'reply', '1', 'One more thing');
        await output(ada, 'flag', '1', 'outdated', 'It has moved');
      },
    });
  });

  it('opens at a mention in the text, with Done, and shows a retirement there', async () => {
    await output(
      ada,
      'add',
      'decision',
      'Use a bus',
      '-m',
      `${LONG_TEXT}Is that fine, @bob?`,
      '--id',
      'bus',
      '--share',
    );
    await openFirstCard('Is that fine');
    const mention = bob.webview.locator('article .mention.marked');
    await until('the mention is in view', () => isInView(mention));
    await bob.screenshot('99-text-question');
    await bob.webview.getByRole('button', { name: 'Done' }).click();
    await bob.webview.locator('.question').waitFor({ state: 'detached' });

    await output(ada, 'retire', 'bus');
    await until('the retirement is in view', () => isInView(bob.webview.locator('.notice', { hasText: 'Retired.' })));
    assert.ok(await isInView(mention));
  });

  it('says why a reader has no reply box', async () => {
    await operate(hub, 'role', 'bob', 'reader');
    await bob.webview.getByText('Your role is reader').waitFor();
    assert.equal(await bob.webview.locator('.reply-box').count(), 0);
  });
});
