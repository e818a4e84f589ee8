/** Two users take a decision through its life in the workbench. Only Git runs outside it. */

import assert from 'node:assert/strict';
import type { Locator } from 'playwright-core';
import { commit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { removeTempDirs, until } from '../../../support/processes';
import { type CliProject, connect, logOf, newProject } from '../../../support/projects';
import { story } from '../../../support/story';
import { createTwoClones, json, output } from '../../../support/two-clones';
import { Driver } from '../support/driver';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

const FIRST = 'Payment timeout';
const SECOND = 'Wait a minute for banks';
const THIRD = 'Queue slow charges';

story('the life of a decision', function () {
  this.timeout(600_000);

  let bench: Workbench;
  let hub: HubProcess;
  let team: Awaited<ReturnType<typeof createTwoClones>>;
  let reader: CliProject;
  let ada: Driver;
  let bob: Driver;
  const { shots, ...setup } = uiSetup();

  async function open(folder: string): Promise<Driver> {
    const driver = new Driver(await bench.openWindow({ open: folder }), shots);
    await driver.ready();
    await driver.connected();
    await driver.openFeed();
    return driver;
  }

  const entryRow = ({ page }: Driver, title: string): Locator =>
    page
      .locator(`.sidebar .monaco-list-row[aria-label^="decision from"][aria-label*="${title}"]`, {
        hasNotText: 'Replaced',
      })
      .first();
  const diffLine = ({ page }: Driver, side: 'original' | 'modified', text: RegExp): Locator =>
    page.locator(`.monaco-diff-editor:visible .editor.${side} .view-line`, { hasText: text }).first();

  async function openPage(window: Driver, title: string, isReplaced = false): Promise<void> {
    const heading = window.webview.locator('h1', { hasText: title });
    await window.palette('Close All Editors', 'View');
    // The feed may be holding a replaced entry's row back.
    if (isReplaced) {
      await window.palette('Search ADRs, Entries and Guides');
      await window.page.locator('.quick-input-widget input[placeholder^="Search entries"]').fill('#1');
      await window.page.keyboard.press('Enter');
    } else {
      await window.clickRow(entryRow(window, title));
      // A teammate's edit can move the row to Unread just before the click, which then misses it.
      await heading.waitFor({ timeout: 15_000 }).catch(() => window.clickRow(entryRow(window, title)));
    }
    await heading.waitFor();
  }

  const clickLink = (window: Driver, name: string): Promise<void> =>
    window.webview.getByRole('link', { name, exact: true }).first().click();

  async function assertCurrent(title: string): Promise<void> {
    await until(`a reader in another repository gets only "${title}"`, async () => {
      await output(reader, 'sync');
      const { entries } = await json<{ entries: { title: string }[] }>(reader, 'list', '--status', 'current');
      return entries.map((entry) => entry.title).join() === title;
    });
  }

  function handOver(from: CliProject, to: CliProject): void {
    commit(from);
    git(from, 'push', '-q');
    git(to, 'pull', '-q');
  }

  async function writeReplacement(window: Driver, old: string, title: string, reason: string): Promise<void> {
    const { keyboard } = window.page;
    await openPage(window, old);
    await clickLink(window, 'Replace…');
    await window.writesIn('Replace - ');
    await window.page.locator('.codelens-decoration', { hasText: `Replaces "${old}"` }).waitFor();
    await keyboard.insertText(title);
    for (const key of ['ArrowDown', 'ArrowDown']) await keyboard.press(key);
    await keyboard.insertText(reason);
  }

  async function append({ page }: Driver, line: Locator, text: string): Promise<void> {
    await line.click();
    await page.keyboard.press('End');
    await page.keyboard.insertText(text);
    await page.keyboard.press('Control+S');
  }

  before(async () => {
    const settings = { 'diffEditor.useInlineViewWhenSpaceIsLimited': false, 'diffEditor.wordWrap': 'off' };
    [bench, hub, reader] = await Promise.all([openWorkbench({ ...setup, settings }), startHub(), newProject('web')]);
    team = await createTwoClones(hub, 'shop', bench.home);
    await connect(reader, hub);
    [ada, bob] = await Promise.all([open(team.ada.dir), open(team.bob.dir)]);
  });

  afterEach(async function () {
    if (this.currentTest?.state !== 'failed') return;
    await ada.saveScreenshot('failed-decisions-ada').catch(() => undefined);
    await bob.saveScreenshot('failed-decisions-bob').catch(() => undefined);
  });

  after(async () => {
    await (bench as Workbench | undefined)?.close();
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it('proposes a replacement, which changes nothing yet', async () => {
    await writeReplacement(bob, FIRST, SECOND, 'Some banks need longer.');
    for (const key of ['ArrowDown', 'ArrowDown', 'End', 'Control+Backspace']) await bob.page.keyboard.press(key);
    await bob.page.keyboard.insertText('Proposed');
    await bob.page.keyboard.press('Shift+Alt+S');
    await bob.clickDialog('Share');
    await entryRow(ada, SECOND).locator('.codicon-question').waitFor();
    await assertCurrent(FIRST);
  });

  it('compares the proposal with the decision, and accepts it', async () => {
    await openPage(ada, SECOND);
    await ada.webview.getByText('pull it before you accept').waitFor();
    assert.equal(await ada.webview.getByRole('link', { name: 'Accept…' }).count(), 0);
    handOver(team.bob, team.ada);
    await ada.webview.getByRole('link', { name: 'Accept…' }).waitFor();
    await ada.webview.locator('.notice', { hasText: "doesn't apply until it is accepted" }).waitFor();
    await ada.screenshot('80-proposal');
    await clickLink(ada, 'Compare');
    await diffLine(ada, 'original', /thirty\sseconds/).waitFor();
    await diffLine(ada, 'modified', /banks\sneed\slonger/).waitFor();
    await ada.screenshot('81-compare');
    await openPage(ada, SECOND);
    await clickLink(ada, 'Accept…');
    await ada.dialog(`This retires "${FIRST}"`).waitFor();
    await ada.clickDialog('Accept');
    await assertCurrent(SECOND);
  });

  it('shows the retired decision with a banner and a link to its successor', async () => {
    await openPage(bob, FIRST, true);
    const banner = bob.webview.locator('.notice', { hasText: 'Replaced' });
    await banner.waitFor();
    await bob.screenshotThemes('82-obsolete', (theme) => bob.webviewHasTheme(theme));
    await banner.getByRole('link', { name: SECOND }).click();
    await bob.webview.locator('h1', { hasText: SECOND }).waitFor();
  });

  it('replaces it again, and then restores the first decision', async () => {
    await writeReplacement(ada, SECOND, THIRD, 'Nobody should wait.');
    await ada.page.keyboard.press('Shift+Alt+S');
    await ada.clickDialog('Share');
    await assertCurrent(THIRD);
    assert.equal(team.ada.read('DECISIONS.md').match(/Superseded by/g)?.length, 2);
    await openPage(ada, FIRST, true);
    await clickLink(ada, 'Restore…');
    await ada.dialog(`This retires "${THIRD}"`).waitFor();
    await ada.clickDialog('Restore');
    await assertCurrent(FIRST);
  });

  it('resolves a conflicting edit in the diff editor, and keeps both texts', async () => {
    handOver(team.ada, team.bob);
    for (const [window, text] of [
      [ada, ' Then retry once.'],
      [bob, ' Tell the customer.'],
    ] as const) {
      await openPage(window, FIRST);
      await clickLink(window, 'Edit');
      await window.writesIn('Edit - ');
      await append(window, window.page.locator('.view-line', { hasText: /thirty\sseconds/ }), text);
    }
    await ada.page.keyboard.press('Shift+Alt+S');
    await until("Ada's edit is shared", () => logOf(hub).at(-1)?.content.includes('retry once'));
    await output(team.bob, 'sync');
    await bob.page.keyboard.press('Shift+Alt+S');
    await bob.dialog(`ada has shared another version of "${FIRST}"`).waitFor();
    await bob.screenshot('83-conflict');
    // The default button only compares.
    await bob.page.keyboard.press('Enter');
    await diffLine(bob, 'original', /retry\sonce/).waitFor();
    await diffLine(bob, 'modified', /Tell\sthe\scustomer/).waitFor();
    await bob.row('conflict with ada').waitFor();
    await bob.screenshot('84-conflict-diff');
    assert.doesNotMatch(logOf(hub).at(-1)?.content ?? '', /customer/);
    await append(bob, diffLine(bob, 'modified', /Tell\sthe\scustomer/), ' Then retry once.');
    // The text now contains Ada's change, so sharing it overwrites nothing.
    await bob.newEntry('This Decision');
    await bob.status(/Shared as #1/);
    await bob.row('For you').waitFor({ state: 'detached' });
    assert.match(logOf(hub).at(-1)?.content ?? '', /Tell the customer\. Then retry once/);
  });

  it('lists every version, and shows what one changed, with only the keyboard', async () => {
    await openPage(ada, FIRST);
    await ada.webview.locator('li', { hasText: 'bob edited' }).waitFor();
    await ada.screenshot('85-history');
    await ada.palette('Focus on Feed View');
    await ada.page.locator('.sidebar .monaco-list:focus').waitFor();
    await ada.page.keyboard.press('Shift+F10');
    const focusedItem = ada.page.locator('.monaco-menu .action-item.focused', { hasText: 'Show History' });
    await ada.page.locator('.monaco-menu').waitFor();
    await until('Show History has the focus', async () => {
      await ada.page.keyboard.press('ArrowDown');
      return focusedItem.isVisible();
    });
    await ada.page.keyboard.press('Enter');
    await ada.page.locator('.quick-input-list .monaco-list-row.focused', { hasText: 'bob edited' }).waitFor();
    await ada.screenshot('86-versions');
    await ada.page.keyboard.press('Enter');
    await diffLine(ada, 'modified', /Tell\sthe\scustomer/).waitFor();
  });

  it('empties an open diff when the text is retracted', async () => {
    await output(team.bob, 'retract', team.id);
    await diffLine(ada, 'modified', /no\slonger\savailable/).waitFor();
  });
});
