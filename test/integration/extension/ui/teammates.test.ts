/** What a share means for teammates: whom it mentions, that it leaks no secret by accident, and that they see its images. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { commit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { invited } from '../../../support/people';
import { removeTempDirs, until, userEnv } from '../../../support/processes';
import { logOf } from '../../../support/projects';
import { secretSamples } from '../../../support/secret-samples';
import { type Folder, joinTeam, openFolder, startProject } from '../../../support/team';
import { Driver } from '../support/driver';
import { continueInEditor, shareEntry, typeEntry } from '../support/new-decision';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

const CHART =
  '<svg xmlns="http://www.w3.org/2000/svg" width="160" height="60"><rect width="160" height="60" fill="teal"/></svg>';

describe('sharing with teammates', function () {
  this.timeout(600_000);

  let bench: Workbench;
  let hub: HubProcess;
  let carol: Folder;
  let ada: Driver;
  const { shots, ...setup } = uiSetup();

  async function open(folder: string): Promise<Driver> {
    const window = new Driver(await bench.openWindow({ open: folder }), shots);
    await window.ready();
    await window.openFeed();
    return window;
  }

  before(async () => {
    [bench, hub] = await Promise.all([openWorkbench(setup), startHub()]);
    carol = await joinTeam(hub, 'carol-diaz');
    const user = openFolder(path.join(bench.dir, 'elsewhere'), userEnv(bench.home));
    await user.print('join', await invited(hub, 'ada'));
    ada = await open((await startProject(user, 'shop')).cwd);
    await ada.connected();
    // The first share from a document would ask to confirm the hub.
    await ada.palette('Share a Learning');
    await shareEntry(ada, 'Mail servers stall', 'Ours took a minute.');
    await ada.toasts('Shared as #1').waitFor();
  });

  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await ada.saveScreenshot('failed-teammates').catch(() => undefined);
  });

  after(async () => {
    await (bench as Workbench | undefined)?.close();
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it('lists matching names below a prompt, completes one in a document, and says whom the text mentions', async () => {
    await ada.palette('Share a Learning');
    await typeEntry(ada, 'Keys rotate weekly', 'Says @bobb. Ask');
    await ada.page.keyboard.type(' @di', { delay: 30 });
    await ada.page.getByText('Matching users: @carol-diaz').waitFor();
    await ada.screenshot('share-mention-hint');
    for (const key of ['Backspace', 'Backspace', 'Backspace']) await ada.page.keyboard.press(key);
    await continueInEditor(ada);
    await ada.page.keyboard.type(' @car', { delay: 30 });
    await ada.page.locator('.suggest-widget .monaco-list-row.focused', { hasText: '@carol-diaz' }).waitFor();
    await ada.screenshot('share-mention-completion');
    await ada.page.keyboard.press('Enter');
    await ada.page.locator('.view-line', { hasText: /Ask\s+@carol-diaz/ }).waitFor();
    await ada.lens('Share with').click();
    await ada.toasts('Keys rotate weekly · Mentions carol-diaz.').waitFor();
    await ada.toasts('@bobb matches no user on this hub.').waitFor();
    await ada.screenshot('share-mention-notice');
    await ada.clearToasts();
  });

  it('completes an unfinished mention with Enter in both prompts, and shares with the next Enter', async () => {
    const { keyboard } = ada.page;
    const hint = ada.page.getByText('Press Enter to complete @carol-diaz');
    const hasText = (text: string) =>
      until(`the prompt has "${text}"`, async () => (await ada.input.inputValue()) === text);
    await ada.palette('Share a Learning');
    await ada.page.getByText('Enter a title').waitFor();
    await keyboard.type('Tokens go to @ca');
    await hint.waitFor();
    await keyboard.press('Enter');
    await hasText('Tokens go to @carol-diaz ');
    await keyboard.press('Enter');

    await ada.page.locator('.quick-input-title', { hasText: 'Tokens go to' }).waitFor();
    await keyboard.type('She rotates them. Ask @di');
    await keyboard.press('Enter');
    await hasText('She rotates them. Ask @carol-diaz ');
    await keyboard.type('first.');
    await keyboard.press('Enter');
    await until('it is shared whole', () =>
      logOf(hub).some(({ content }) => content.includes('Ask @carol-diaz first.')),
    );
    await ada.clearToasts();
  });

  it('opens the file at a secret if Enter is pressed once more, and shares nothing', async () => {
    const count = logOf(hub).length;
    await ada.palette('Share a Learning');
    await shareEntry(ada, 'Staging needs sslmode', `Use ${secretSamples(7)[0]?.text ?? ''}`);
    await ada.dialog('appears to contain a secret').waitFor();
    await ada.screenshot('share-secret');
    await ada.page.keyboard.press('Enter');
    await ada.toasts('LEARNINGS.md still has the secret').waitFor();
    await ada.writesIn('LEARNINGS.md');
    await ada.screenshot('share-secret-in-file');
    assert.equal(logOf(hub).length, count);

    await ada.page.keyboard.press('Shift+Home');
    await ada.page.keyboard.insertText('**Context**: The vault has the address.');
    await ada.lens('Share').click();
    await until('the corrected entry is shared', () => logOf(hub).at(-1)?.content.includes('The vault has'), 60_000);
    await ada.palette('Close All Editors', 'View');
  });

  it("shows an entry's image in a clone that isn't connected yet, whatever its folder is called", async () => {
    const web = await startProject(carol, 'web');
    fs.mkdirSync(path.join(web.cwd, '.context/images'));
    fs.writeFileSync(path.join(web.cwd, '.context/images/chart.svg'), CHART);
    await web.print(
      'add',
      'learning',
      'Arrays are faster',
      '-m',
      'See ![Chart](/.context/images/chart.svg)',
      '--share',
    );
    commit(web);
    git(bench.dir, 'clone', '-q', web.cwd, 'copy');

    const clone = await open(path.join(bench.dir, 'copy'));
    await clone.row('Connect This Project').waitFor();
    await clone.clickRow('Arrays are faster');
    await clone.webview.locator('img[src^="data:"]').waitFor();
    await clone.screenshot('share-image-in-unconnected-clone');
    await clone.page.close();
  });
});
