/** Writing a reply on an entry's page, with only the keyboard. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { Locator } from 'playwright-core';
import type { EntryDetail } from '../../../../core/model/protocol/web-api';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { removeTempDirs, until } from '../../../support/processes';
import { type CliProject, connect, newProject, projectAt } from '../../../support/projects';
import { story } from '../../../support/story';
import { output } from '../../../support/two-clones';
import { visitPage } from '../../../support/web-ui-client';
import { Driver } from '../support/driver';
import { focusedReplyBox, writeReply } from '../support/reply-box';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

const TITLE = 'Paginate orders with cursors';
const START = '@ada-king or rather, return these:\n\n- `has_more`\n- `next_cursor`\n\n';
const CODE = '```json\n{\n  "has_more": true\n}\n```';
const HOSTILE = [
  '</div></section></main><script>document.body.dataset.ran = 1</script><div id="reply-box"></div>',
  '# bob replied',
  '![a](https://x.test/a.png) [b](command:ctxHub.markAllRead) \u001b[2J',
  '```mermaid\nnever closed',
].join('\n\n');

story('the reply box', function () {
  this.timeout(300_000);
  let bench: Workbench;
  let hub: HubProcess;
  let ada: CliProject;
  let bob: Driver;
  const { shots, ...setup } = uiSetup();

  const remark = (text: string): Locator => bob.webview.locator('.remark', { hasText: text });
  const press = (key: string): Promise<void> => bob.page.keyboard.press(key);
  const type = (text: string): Promise<void> => bob.page.keyboard.type(text);
  const boxHas = (text: string): Promise<unknown> =>
    until(`the box has ${JSON.stringify(text)}`, async () => (await focusedReplyBox(bob).inputValue()) === text);

  async function replyToRow(title: string): Promise<void> {
    await bob.palette('Close All Editors', 'View');
    await bob.palette('Focus on Feed View');
    await bob.row(title).first().waitFor();
    // A view that is still loading doesn't take the focus.
    await bob.palette('Focus on Feed View');
    await press('Home');
    await until('the row has the focus', async () => {
      if ((await bob.row(title).and(bob.page.locator('.focused')).count()) === 1) return true;
      await press('ArrowDown');
      return false;
    });
    await press('r');
    await focusedReplyBox(bob).waitFor();
  }

  before(async () => {
    [hub, ada, bench] = await Promise.all([startHub(), newProject('api'), openWorkbench(setup)]);
    await connect(ada, hub, ['--client', 'ada-king@desk']);
    const project = projectAt(path.join(bench.dir, 'web'), bench.home);
    fs.mkdirSync(project.dir);
    await output(project, 'init');
    await connect(project, hub, ['--client', 'bob@desk']);
    await output(ada, 'add', 'decision', TITLE, '-m', 'Offsets are slow. What does the web need?', '--share');
    bob = new Driver(await bench.openWindow({ open: project.dir }), shots);
    await bob.ready();
    await bob.connected();
  });

  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await bob.saveScreenshot('failed-reply-box').catch(() => undefined);
  });

  after(async () => {
    await (bench as Workbench | undefined)?.close();
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it('opens with R on a row, and completes a mention with Enter, which Undo takes back', async () => {
    await replyToRow(TITLE);
    await type('@ki');
    await bob.webview.getByRole('option', { name: '@ada-king' }).waitFor();
    await bob.screenshotThemes('99-reply-box-mention', (theme) => bob.webviewHasTheme(theme));
    await press('Enter');
    await boxHas('@ada-king ');
    await press('Control+z');
    await boxHas('@ki');
    await press('Control+Shift+z');
    await boxHas('@ada-king ');
  });

  it('keeps its text, cursor and focus when a reply and a flag arrive', async () => {
    await type(`${START.slice('@ada-king '.length)}\`\`\`json\n\n\`\`\``);
    await press('ArrowUp');
    await type('{\n  "has_');
    await focusedReplyBox(bob).evaluate((box: { id: string }) => (box.id = 'same-box'));

    await output(ada, 'reply', '1', 'Any **total** is slow, too.');
    await output(ada, 'flag', '1', 'outdated', 'The date has moved.');
    await remark('The date has moved.').waitFor();
    assert.equal(await remark('is slow, too').locator('.remark-text strong').innerText(), 'total');
    assert.match(await remark('is slow, too').innerText(), /ada-king replied · .*\d:\d\d/);

    await type('more": true\n}');
    await boxHas(START + CODE);
    assert.equal(await focusedReplyBox(bob).getAttribute('id'), 'same-box', 'the page was not loaded again');
  });

  it('keeps them while the hub is offline, and while its tab is hidden', async () => {
    await hub.stop();
    await press('Control+Enter');
    await bob.webview.getByRole('alert').getByText("The hub is offline, so your reply wasn't sent.").waitFor();
    await bob.screenshot('99-reply-box-offline');
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });

    await bob.palette('New Untitled Text File', 'File');
    await bob.page.locator('iframe.webview:visible').waitFor({ state: 'detached' });
    await bob.palette('Revert and Close Editor', 'View');
    await boxHas(START + CODE);
    await type(',');
    await boxHas((START + CODE).replace('}', '},'));
    await press('Backspace');
  });

  it('sends a list and a code block intact to the page, the terminal and the web UI', async () => {
    await press('Control+Enter');
    await boxHas('');
    await bob.status(/Replied.*ada-king/);
    assert.deepEqual(await remark('return these').locator('li').allInnerTexts(), ['has_more', 'next_cursor']);
    assert.equal(await remark('return these').locator('pre').innerText(), '{\n  "has_more": true\n}');
    await bob.screenshotThemes('99-reply-box', (theme) => bob.webviewHasTheme(theme));

    const indented = (START + CODE).replaceAll(/^(?=.)/gm, '    ');
    assert.ok((await output(ada, 'show', '1')).includes(`bob replied:\n${indented}\n`));
    const browser = await visitPage(hub.address, (await registerClient(hub, 'visitor')).token);
    await until('the web UI has it', async () => {
      const { conversation = [] } = (await browser.get('/v1/entries/1')).body as Partial<EntryDetail>;
      return conversation.some(({ text, format }) => text === START + CODE && format === 'markdown');
    });
  });

  it('still works below a hostile reply, which stays in its frame', async () => {
    await output(ada, 'reply', '1', HOSTILE);
    await output(ada, 'reply', '1', '['.repeat(10_000));
    await remark('[[[[').waitFor();
    const text = remark('never closed').locator('.remark-text');
    assert.match(await text.innerText(), /<script>[^]*# bob replied[^]*never closed/);
    assert.doesNotMatch(await text.innerText(), /\[2J/);
    assert.equal(await text.locator('script, img, h1, h2, h3, h4, [id], a[href^="command"]').count(), 0);

    await press('Tab');
    await bob.webview.locator('.reply-box button:focus').waitFor();
    await press('r');
    await writeReply(bob, 'Still here');
    await remark('Still here').waitFor();
  });

  it("is on a shared rule's page too", async () => {
    await output(ada, 'add', 'rule', 'no-offset', 'Avoid offsets', '--forbid', 'OFFSET', '--share');
    await replyToRow('Avoid offsets');
    await writeReply(bob, 'Even in reports?');
    await remark('Even in reports?').waitFor();
  });
});
