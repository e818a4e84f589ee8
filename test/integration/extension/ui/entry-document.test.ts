/** Share and an entry's own document, with only the keyboard and with Auto Save on. A reader watches in another project. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { Locator } from 'playwright-core';
import { filesWith } from '../../../support/files-with';
import { writeProjectFile } from '../../../support/followed-rules';
import { commit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { removeTempDirs, until } from '../../../support/processes';
import { connect, logOf, newProject, projectAt } from '../../../support/projects';
import { story } from '../../../support/story';
import { createTwoClones, output } from '../../../support/two-clones';
import { Driver } from '../support/driver';
import { continueInEditor, draftDecision, lastPrompt, shareEntry, typeEntry } from '../support/new-decision';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

const TITLE = 'Queue order emails';
const SECTIONS = `

## Rollout

Start with the staging warehouse.

---

## Rollback

\`\`\`sh
## drain first
queuectl drain
\`\`\``;

story("Share and an entry's own document", function () {
  this.timeout(600_000);

  let bench: Workbench;
  let hub: HubProcess;
  let team: Awaited<ReturnType<typeof createTwoClones>>;
  let ada: Driver;
  let reader: Driver;
  const { shots, ...setup } = uiSetup();

  const line = (text: RegExp): Locator => ada.page.locator('.editor-instance .view-line', { hasText: text }).first();
  const tab = (name: string): Locator => ada.page.locator('.tab', { hasText: name });
  const listRows = (): Promise<string[]> => ada.page.locator('.quick-input-list .label-name').allInnerTexts();
  const readHints = (): Promise<string> =>
    ada.page.evaluate(
      '[...document.querySelectorAll(".view-line span")].map((span) => getComputedStyle(span, "::after").content).join()',
    );
  const readDecisions = (): string => team.ada.read('DECISIONS.md');
  /** The documents that are on disk with this text. */
  const findDocuments = (text: string): string[] =>
    filesWith(path.join(bench.dir, 'user'), text).filter((file) => file.includes('ctx-hub.ctx-hub'));

  /** VS Code notices in a timer that the palette has lost the focus. Until then, the shortcut opens the Selection menu. */
  async function pressShareAfterPalette(): Promise<void> {
    await ada.page.locator('.quick-input-widget:visible').waitFor({ state: 'detached' });
    await ada.page.evaluate('new Promise((resolve) => setTimeout(resolve))');
    await ada.page.keyboard.press('Shift+Alt+S');
  }

  async function openEdit(title: string): Promise<void> {
    await ada.contextMenu(ada.row(title), 'Edit');
    await ada.writesIn(`Edit - ${title}.md`);
  }

  before(async () => {
    const settings = { 'files.autoSave': 'afterDelay', 'files.autoSaveDelay': 50 };
    [bench, hub] = await Promise.all([openWorkbench({ ...setup, settings }), startHub()]);
    team = await createTwoClones(hub, 'shop', bench.home);
    writeProjectFile(team.ada, 'mail.go', 'package mail\n');
    const web = projectAt((await newProject('web')).dir, bench.home);
    await connect(web, hub);
    const open = async (folder: string): Promise<Driver> => {
      const window = new Driver(await bench.openWindow({ open: folder }), shots);
      await window.ready();
      await window.connected();
      await window.openFeed();
      return window;
    };
    [ada, reader] = await Promise.all([open(team.ada.dir), open(web.dir)]);
    await ada.page.evaluate('globalThis.clicks = 0; addEventListener("pointerdown", () => clicks++, true)');
  });

  afterEach(async function () {
    if (this.currentTest?.state !== 'failed') return;
    await ada.saveScreenshot('failed-document-ada').catch(() => undefined);
    await reader.saveScreenshot('failed-document-reader').catch(() => undefined);
  });

  after(async () => {
    await (bench as Workbench | undefined)?.close();
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it('lists Share first for "ctx share", with no file open, and shares a learning in two prompts', async () => {
    await ada.page.keyboard.press('F1');
    await ada.page.keyboard.insertText('ctx share');
    await until('the palette is filtered', async () => (await listRows())[0]?.startsWith('ctx Hub'));
    await ada.screenshotThemes('share-palette');
    assert.deepEqual((await listRows()).slice(0, 5), [
      'ctx Hub: Share',
      'ctx Hub: Share a Convention…',
      'ctx Hub: Share a Decision (ADR)…',
      'ctx Hub: Share a Learning…',
      'ctx Hub: Share a Task…',
    ]);
    await ada.page.keyboard.press('Escape');
    await ada.palette('Share a Learning');
    await shareEntry(ada, 'Mail servers stall', 'Ours took a minute to answer.');
    await ada.toasts('Shared as #2').waitFor();
    assert.doesNotMatch(await ada.page.evaluate<string>('[...said].join()'), /Shared as/, 'it is reported once');
    assert.match(logOf(hub).at(-1)?.content ?? '', /Ours took a minute to answer\./);
    await reader.clickRow('Mail servers stall');
    await reader.webview.getByText('Ours took a minute to answer.').waitFor();
  });

  it('saves only the document while a decision is written, and keeps it through a reload', async () => {
    const before = [readDecisions(), logOf(hub).length];
    await ada.openFile('mail.go');
    await ada.newEntry('Decision');
    await typeEntry(ada, TITLE, 'Checkout waited for the mail server.');
    assert.match(await lastPrompt(ada).innerText(), /Shift\+Enter/);
    await continueInEditor(ada);
    await ada.page.keyboard.insertText(SECTIONS);
    await until('Auto Save has saved it', () => findDocuments('queuectl drain').length === 1, 60_000);
    await ada.lens('Share with everyone on the hub').waitFor();
    await ada.viewRow('Feed', TITLE).filter({ hasText: 'unfinished' }).waitFor();
    await ada.screenshotThemes('share-document');
    assert.equal(await ada.page.evaluate('clicks'), 0);
    await ada.page.reload();
    await ada.ready();
    await ada.viewRow('Feed', TITLE).filter({ hasText: 'unfinished' }).waitFor();
    assert.deepEqual([readDecisions(), logOf(hub).length], before);
    assert.deepEqual(filesWith(team.ada.dir, 'staging warehouse'), []);
  });

  it('offers the unfinished document again, shares it whole with the shortcut, and then deletes it', async () => {
    await ada.palette('Close All Editors', 'View');
    await ada.newEntry(TITLE);
    await line(/queuectl\sdrain/).waitFor();
    await ada.writesIn(`New - ${TITLE}.md`);
    // Outside the document, the shortcut may be meant for another entry.
    await ada.palette('Focus on Feed View');
    await ada.page.locator('.sidebar .monaco-list:focus').waitFor();
    await pressShareAfterPalette();
    await ada.page.locator('.quick-input-list .focused', { hasText: 'This Document' }).waitFor();
    for (const key of ['Escape', 'Control+1']) await ada.page.keyboard.press(key);
    await ada.writesIn(`New - ${TITLE}.md`);
    await ada.page.keyboard.press('Shift+Alt+S');
    await ada.toasts(`Shared as #3: ${TITLE}`).waitFor();
    // The feed holds new entries back until its reader opens a file.
    await reader.openFile('DECISIONS.md');
    await reader.row('Today').waitFor();
    await reader.clickRow(TITLE);
    for (const text of ['waited for the mail server', 'staging warehouse', '## drain first'])
      await reader.webview.getByText(text).first().waitFor();
    for (const name of ['Rollout', 'Rollback']) await reader.webview.getByRole('heading', { name }).waitFor();
    await reader.screenshot('share-document-received');
    assert.equal(await tab(TITLE).count(), 0);
    assert.deepEqual(findDocuments(TITLE), []);
    await ada.row('For you').waitFor({ state: 'detached' });
  });

  it('changes no byte if an entry is opened and kept, and leaves no copy if it is only closed', async () => {
    const before = readDecisions();
    await openEdit(TITLE);
    await line(/^#\sQueue\sorder\semails$/).waitFor();
    assert.equal(await line(/ctx:id|Payment/).count(), 0);
    await ada.palette('Keep Without Sharing');
    await ada.status(/Saved in \.context, not shared/);
    assert.equal(readDecisions(), before);
    await openEdit(TITLE);
    await ada.palette('Close All Editors', 'View');
    await until('the document is deleted', () => findDocuments(TITLE).length === 0);
  });

  it("keeps both texts if a teammate's edit arrives in the file meanwhile, until the user has merged them", async () => {
    commit(team.ada);
    git(team.ada, 'push', '-q');
    git(team.bob, 'pull', '-q');
    await openEdit('Payment timeout');
    for (const key of ['ArrowDown', 'ArrowDown', 'End']) await ada.page.keyboard.press(key);
    await ada.page.keyboard.insertText(' Then retry once.');
    const file = path.join(team.bob.dir, '.context/DECISIONS.md');
    fs.writeFileSync(file, team.bob.read('DECISIONS.md').replace('thirty seconds', 'forty seconds'));
    await output(team.bob, 'share', '--changed');
    commit(team.bob);
    git(team.bob, 'push', '-q');
    git(team.ada, 'pull', '-q');
    await ada.page.keyboard.press('Shift+Alt+S');
    await ada.dialog('has changed in its file since you opened it').waitFor();
    await ada.page.keyboard.press('Enter');
    const diff = ada.page.locator('.monaco-diff-editor:visible');
    for (const text of [/forty\sseconds/, /Then\sretry/])
      await diff.locator('.view-line', { hasText: text }).first().waitFor();
    await ada.screenshot('share-document-changed');
    assert.doesNotMatch(readDecisions(), /retry once/);
    await ada.page.keyboard.press('Control+A');
    await ada.page.keyboard.insertText('# Payment timeout\n\nGive up after forty seconds. Then retry once.\n');
    await ada.page.keyboard.press('Shift+Alt+S');
    await ada.clickDialog('Overwrite with My Version');
    await ada.toasts('Shared as #1').waitFor();
    assert.match(logOf(hub).at(-1)?.content ?? '', /forty seconds\. Then retry once\./);
    assert.match(readDecisions(), /staging warehouse/);
    assert.equal(await ada.page.locator('.tab').count(), 0);
  });

  it('says what a document lacks, writes nothing, and asks before it discards text', async () => {
    const before = readDecisions();
    await ada.newEntry('Decision');
    await typeEntry(ada, 'Send mail at night', '');
    await continueInEditor(ada);
    await until('it asks for the reason', async () => (await readHints()).includes('Why?'));
    await ada.screenshotThemes('share-document-hint');
    await ada.page.keyboard.press('Shift+Alt+S');
    await ada.toasts('Not shared yet. Add one sentence').waitFor();
    await ada.page.keyboard.insertText('It is quiet then.\n\n```sh\nsend');
    await until('the question is gone', async () => !(await readHints()).includes('Why?'));
    // It would also go away after half a minute.
    await ada.toasts('Add one sentence').waitFor({ state: 'detached', timeout: 15_000 });
    await ada.page.keyboard.press('Shift+Alt+S');
    await ada.toasts('unclosed code fence').waitFor();
    await ada.screenshot('share-document-refused');
    await ada.page.locator('.editor-actions [aria-label^="Discard"]').click();
    await ada.clickDialog('Discard');
    await until('the document is deleted', () => findDocuments('Send mail at night').length === 0);
    assert.equal(readDecisions(), before);
  });

  it('shares a kept edit from its page, with its link or the shortcut, and shows a reader the change', async () => {
    const keepEdit = async (text: string): Promise<void> => {
      await openEdit('Mail servers stall');
      await ada.page.keyboard.press('Control+End');
      await ada.page.keyboard.insertText(` ${text}`);
      await ada.palette('Keep Without Sharing');
      await ada.viewRow('Feed', 'Mail servers stall').filter({ hasText: 'edited' }).click();
      await ada.webview.getByText(text).waitFor();
    };
    await keepEdit('Wait longer.');
    await ada.webview.getByRole('link', { name: 'Share…' }).click();
    const question = ada.page.locator('.quick-input-list .focused', {
      hasText: /Share Your Edit.*everyone on the hub/,
    });
    await question.waitFor();
    await ada.screenshot('share-from-page');
    await question.click();
    await until('it is shared', () => logOf(hub).at(-1)?.content.includes('Wait longer'), 60_000);
    await ada.row('For you').waitFor({ state: 'detached' });
    await keepEdit('Then give up.');
    await ada.page.keyboard.press('Shift+Alt+S');
    await ada.page.locator('.quick-input-list .focused', { hasText: /This Learning.*Mail servers stall/ }).waitFor();
    await ada.page.keyboard.press('Enter');
    await until('it is shared', () => logOf(hub).at(-1)?.content.includes('Then give up'), 60_000);
    await reader.row('Mail servers stall').waitFor();
    await reader.palette("Show What's New");
    const card = reader.webview.locator('.item', { hasText: 'Mail servers stall' });
    await card.getByRole('link', { name: 'Show change' }).waitFor();
    await reader.screenshot('share-edit-received');
    await card.getByRole('link', { name: 'Show change' }).click();
    await reader.page.locator('.monaco-diff-editor:visible').waitFor();
    await ada.palette('Close All Editors', 'View');
  });

  it('takes a typed title, and keeps a pasted image through a share and an edit, for a second clone', async () => {
    const pasteImage = async (color: string): Promise<void> => {
      await ada.page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
      await ada.page.evaluate(`(async () => {
        const canvas = new OffscreenCanvas(160, 60);
        Object.assign(canvas.getContext('2d'), { fillStyle: '${color}' }).fillRect(0, 0, 160, 60);
        await navigator.clipboard.write([new ClipboardItem({ 'image/png': await canvas.convertToBlob() })]);
      })()`);
      for (const key of ['Control+End', 'Enter', 'Enter', 'Control+V']) await ada.page.keyboard.press(key);
      await line(/\(image\.png\)/).waitFor();
      const isPasted = (file: string): boolean => path.basename(file) === 'image.png';
      await until('the image is saved', () => findDocuments('IHDR').some(isPasted), 60_000);
    };
    const listImages = (): string[] =>
      logOf(hub)
        .at(-1)
        ?.content.match(/\/\.context\/images\/[\w-]+\.png/g) ?? [];

    await pressShareAfterPalette();
    await ada.page.locator('.quick-input-widget input[placeholder^="What do you want to share"]').waitFor();
    await ada.page.keyboard.insertText('Keep the sorted array');
    await ada.page.getByText('Choose a Type for This Title').waitFor();
    await ada.screenshot('share-typed-title');
    await ada.page.keyboard.press('Enter');
    await ada.page.getByText('Enter a title').waitFor();
    await ada.page.keyboard.press('Enter');
    await lastPrompt(ada).waitFor();
    await continueInEditor(ada);
    await ada.page.keyboard.insertText('It is faster. ![Chart](late.png)');
    await pasteImage('teal');
    await ada.page.keyboard.press('Shift+Alt+S');
    await ada.dialog('Continue without these files?').getByText('late.png').waitFor();
    await ada.page.keyboard.press('Enter');
    await ada.writesIn('New - Keep the sorted array.md');
    await ada.page.keyboard.press('Shift+Alt+S');
    await ada.clickDialog('Continue');
    await ada.toasts('Readers get the images from the code host').waitFor();
    assert.equal(listImages().length, 1);

    await ada.row('For you').waitFor({ state: 'detached' });
    await ada.clickRow('Keep the sorted array');
    await ada.webview.locator('img').waitFor();
    await ada.page.keyboard.press('Control+K');
    await ada.page.keyboard.press('Enter');
    await openEdit('Keep the sorted array');
    await ada.page.keyboard.insertText(' for now');
    await pasteImage('orange');
    await ada.page.keyboard.press('Control+Shift+V');
    const preview = ada.page.frameLocator('iframe.webview:visible').frameLocator('#active-frame');
    const countLoaded = (): Promise<number> =>
      preview
        .locator('img')
        .evaluateAll((images) => images.filter((image) => Reflect.get(image, 'naturalWidth') > 0).length);
    await until('the preview shows the old and the new image', async () => (await countLoaded()) === 2, 60_000);
    await ada.screenshot('share-images-in-preview');
    // Some versions show the preview in the document's own tab.
    await ada.page.locator('.tab.active').click({ button: 'middle' });
    await ada.clickRow(ada.viewRow('Feed', 'array for now').filter({ hasText: 'unfinished' }));
    await ada.writesIn('Edit - Keep the sorted array.md');
    await ada.page.keyboard.press('Shift+Alt+S');
    await until('the edit is shared', () => new Set(listImages()).size === 2, 60_000);
    await tab('Keep the sorted array for now').waitFor();

    commit(team.ada);
    git(team.ada, 'push', '-q');
    git(team.bob, 'pull', '-q');
    const bob = new Driver(await bench.openWindow({ open: team.bob.dir }), shots);
    await bob.ready();
    await bob.openFeed();
    await bob.clickRow('Keep the sorted array for now');
    await until('both images show', async () => (await bob.webview.locator('img[src^="data:"]').count()) === 2, 60_000);
    await bob.screenshot('share-images-in-second-clone');
    await bob.page.close();
    await ada.palette('Close All Editors', 'View');
  });

  it('only offers the entry at the cursor, also from a section that was typed into it, and starts an entry about selected code', async () => {
    const count = logOf(hub).length;
    await output(team.ada, 'add', 'learning', 'Bounces arrive late', '-m', 'Some take a day.');
    await ada.openFile('LEARNINGS.md');
    await line(/Some\stake\sa\sday/).click();
    await ada.page.keyboard.press('End');
    await ada.page.keyboard.insertText('\n\n## Remedy\n\nWait before you count.');
    await ada.page.keyboard.press('Shift+Alt+S');
    await ada.page.locator('.quick-input-list .focused', { hasText: /This Learning.*Bounces arrive late/ }).waitFor();
    await ada.screenshotThemes('share-picker');
    assert.equal(logOf(hub).length, count);
    await ada.page.keyboard.press('Enter');
    await ada.clickDialog('Join and Share');
    await until('it is shared', () => /^Bounces[^]*Wait before/.test(logOf(hub).at(-1)?.content ?? ''), 60_000);
    await ada.openFile('mail.go');
    await ada.page.keyboard.press('Control+A');
    await ada.newEntry('Convention');
    // No key may reach the selected code on the way to the next prompt.
    await ada.page.keyboard.type('Name packages after their job', { delay: 10 });
    await lastPrompt(ada).getByText('The selected code goes with it: mail.go, line 1.').waitFor();
    await continueInEditor(ada);
    await ada.page.keyboard.press('Shift+Alt+S');
    await until('it is shared', () => logOf(hub).at(-1)?.type === 'convention', 60_000);
    assert.match(logOf(hub).at(-1)?.content ?? '', /^Name packages after their job\n[^]*```go\npackage mail\n```/);
    await ada.openFile('mail.go');
    await ada.page.keyboard.press('Control+A');
    await ada.newEntry('Learning');
    await ada.page.keyboard.type('Short names are easier to read\nNobody finds the long ones.', { delay: 30 });
    await lastPrompt(ada).waitFor();
    await ada.page.keyboard.press('Enter');
    await until('it is shared', () => logOf(hub).at(-1)?.type === 'learning', 60_000);
    assert.match(
      logOf(hub).at(-1)?.content ?? '',
      /^Short names are easier to read\n\n\S+ Nobody finds the long ones\./,
    );
    assert.equal(fs.readFileSync(path.join(team.ada.dir, 'mail.go'), 'utf8'), 'package mail\n');
  });

  it('says that it has removed the color codes from a pasted log', async () => {
    await ada.palette('Close All Editors', 'View');
    await draftDecision(ada, 'Retry failed builds', 'The log said \u001B[31mFAILED\u001B[0m twice.');
    await ada.page.keyboard.press('Shift+Alt+S');
    await ada.toasts('Color codes were removed').waitFor();
    await until('it is shared', () => logOf(hub).at(-1)?.content.includes('The log said FAILED twice.'), 60_000);
  });
});
