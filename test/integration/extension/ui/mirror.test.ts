/** From a fresh install to a hub, in a repository that has ADRs: reading them, mirroring them, and writing the next. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { Locator } from 'playwright-core';
import { git } from '../../../support/git';
import { until } from '../../../support/processes';
import { type CliProject, logOf, projectAt, succeeded } from '../../../support/projects';
import { story } from '../../../support/story';
import { formatAdr, newUpstream, type Upstream } from '../../../support/upstream';
import { Driver } from '../support/driver';
import { freePort, hubDataDir, readHub } from '../support/hub';
import { typeRecord } from '../support/new-decision';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

const CRON = 'Run jobs with cron';
const READ_DECORATIONS = `[...document.querySelectorAll('.view-line span')].map((span) => getComputedStyle(span, '::after').content).join()`;

story('a repository with ADRs', function () {
  this.timeout(300_000);
  const { shots, ...setup } = uiSetup();
  let bench: Workbench;
  let upstream: Upstream;
  let clone: CliProject;
  let window: Driver;

  const countPublished = (): number => logOf({ dataDir: hubDataDir(bench.home) }).length;
  const read = (file: string): string => fs.readFileSync(path.join(clone.dir, file), 'utf8');

  before(async () => {
    bench = await openWorkbench({ ...setup, machineSettings: { 'ctxHub.localHub.port': await freePort() } });
    upstream = newUpstream('shop', { 'docs/adr/0001-cron.md': formatAdr(CRON), 'jobs.txt': 'See ADR-0001\n' });
    clone = projectAt(path.join(bench.dir, 'shop'), bench.home);
    git(upstream, 'clone', '-q', upstream.dir, clone.dir);
    window = new Driver(await bench.openWindow({ open: clone.dir }), shots);
    await window.ready();
    await window.page.evaluate('globalThis.clicks = 0; addEventListener("pointerdown", () => clicks++, true)');
  });
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await window.saveScreenshot('mirror-failed');
  });
  after(() => bench.close());

  it("shows a cited record's title without a click, a hub, a notification or a new file", async () => {
    await window.openFile('jobs.txt');
    await until(
      'the title appears',
      async () => (await window.page.evaluate<string>(READ_DECORATIONS)).includes(CRON),
      60_000,
    );
    assert.equal(await window.page.evaluate('clicks'), 0);
    assert.equal(await window.toasts('').count(), 0);
    assert.equal(readHub(bench.home), undefined);
    assert.equal(git(clone, 'status', '--short', '--ignored').trim(), '');
  });

  const listLensActions = (): Promise<string[]> =>
    window.page.locator('.codelens-decoration a', { hasText: /…$/ }).allInnerTexts();

  it('shares them with three clicks, and creates only ignored files', async () => {
    await window.openFeed();
    await window.viewRow('ADRs', `ADR-1: ${CRON}`).waitFor();
    await window.screenshotThemes('records-first-open');
    await window.clickWelcome('Share These ADRs');
    await window.dialog('merged into main, which is now 1 ADR').waitFor();
    assert.equal(countPublished(), 0);
    await window.screenshot('mirror-preview');
    await window.clickDialog('Mirror');
    await window.viewRow('Feed', CRON).waitFor();
    await window.viewRow('Feed', 'Earlier').waitFor();
    assert.equal(await window.viewRow('Feed', 'Today').count(), 0, "an import isn't news");
    assert.equal(await window.page.evaluate('clicks'), 3);
    assert.equal(git(clone, 'status', '--short').trim(), '');
  });

  it('still calls the hub private, and follows merges', async () => {
    await window.palette('Mirror This Repository');
    await window.dialog('Only this machine can reach the hub').waitFor();
    await window.clickDialog('Cancel');
    upstream.merge({ 'docs/adr/0002-queue.md': formatAdr('Use a queue') });
    succeeded(await clone.ctx(['hub', 'mirror', '--now']));
    await window.unreadRow('Use a queue').waitFor();
    git(clone, 'pull', '-q');
    await window.viewRow('ADRs', 'ADR-2: Use a queue').waitFor();
  });

  it('writes the next ADR without losing a key or touching the selected code, and shares it as a draft', async () => {
    const { keyboard } = window.page;
    await window.openFile('jobs.txt');
    await keyboard.press('Control+A');
    git(clone, 'switch', '-qc', 'postgres');
    await window.clickViewAction('Feed', 'Share a New Entry');
    await window.choose('Decision');
    await typeRecord(window, 'Use Postgres', 'We need transactions for orders and refunds.');
    await window.viewRow('ADRs', 'Use Postgres').filter({ hasText: 'not shared' }).waitFor();
    await window.lens('Not shared · Share').click();
    await window.lens('Draft on postgres · Copy Link').waitFor();
    await window.status(/Shared as ADR-\d+: Use Postgres.*draft/);
    assert.match(
      read('docs/adr/0003-use-postgres.md'),
      /## Context\n\nWe need transactions for orders and refunds\.\n\n/,
    );
    await window.page.locator('.tab.dirty').waitFor({ state: 'detached' });
  });

  it('withdraws the draft from its row, and shares it again', async () => {
    const row = window.viewRow('Feed', 'Draft · Use Postgres');
    await window.remove(row, 'Withdraw Draft');
    await window.clickDialog('Withdraw');
    await row.waitFor({ state: 'detached' });
    await window.lens('Draft withdrawn · Share').click();
    await row.waitFor();
  });

  it('replaces a record from its page', async () => {
    await window.clickRow(window.viewRow('ADRs', CRON));
    await window.webview.getByText('Replace…').click();
    await window.answer([['Replace ADR-1', 'Use timers']]);
    await window.page.locator('.tab.active', { hasText: '0004-use-timers.md' }).waitFor();
    assert.match(read('docs/adr/0001-cron.md'), /Superseded by .*0004-use-timers\.md/);
  });

  it('names the draft replacement of a record that still applies', async () => {
    await window.page.locator('.editor-instance .monaco-editor.focused').waitFor();
    await window.fillIn('Cron skips runs.');
    await window.lens('Not shared · Share').click();
    await window.lens('Draft on postgres').waitFor();
    await window.openFile('0001-cron.md');
    await window.lens('Merged · Draft replacement: ADR-4').click();
    await window.webview.locator('.notice').getByRole('link', { name: 'ADR-4: Use timers' }).waitFor();
    assert.doesNotMatch(await window.webview.locator('body').innerText(), /Retired|Replaced|Restore/);
  });

  it('gives the feed most of the side bar, and says there what a merge has changed', async () => {
    const getHeight = async (part: Locator): Promise<number> => (await part.boundingBox())?.height ?? NaN;
    const sideBar = window.page.locator('.part.sidebar');
    assert.ok((await getHeight(window.viewHeader('Feed').locator('..'))) > (await getHeight(sideBar)) / 2);
    const files = ['docs/adr/0001-cron.md', 'docs/adr/0004-use-timers.md'];
    upstream.merge(Object.fromEntries(files.map((file) => [file, read(file)])));
    succeeded(await clone.ctx(['hub', 'mirror', '--now']));
    await window.openFile('0004-use-timers.md');
    await window.lens('Merged').waitFor();
    await window.viewRow('Feed', 'Use timers').filter({ hasNotText: 'Draft' }).waitFor();
    await window.viewRow('Feed', `Replaced · ${CRON}`).waitFor();
    await window.openFile('0001-cron.md');
    await window.lens('Replaced').waitFor();
    await until('the lens offers only Restore', async () => (await listLensActions()).join() === 'Restore…', 30_000);
  });

  it('says before it shares a retirement, calls it a draft, and then offers nothing that is impossible', async () => {
    await window.openFile('0004-use-timers.md');
    await window.lens('Retire…').click();
    await window.answer([
      ['will be shared with your projects on this machine, as a draft until postgres', 'It lost jobs'],
    ]);
    await window.viewRow('Feed', 'Draft retirement · Use timers').waitFor();
    await window.lens('Draft retirement on postgres').waitFor();
    await until('the lens offers no change of status', async () => (await listLensActions()).length === 0, 30_000);
    await window.screenshotThemes('records-draft-retirement');
    upstream.merge({ 'docs/adr/0004-use-timers.md': read('docs/adr/0004-use-timers.md') });
    succeeded(await clone.ctx(['hub', 'mirror', '--now']));
    await window.clickRow(window.viewRow('Feed', 'Retired · Use timers'));
    await window.webview.locator('article', { hasText: /Retired\.[^]*Reason: It lost jobs/ }).waitFor();
    assert.doesNotMatch(await window.webview.locator('body').innerText(), /obsolete/i);
    await window.screenshotThemes('records-retired', (theme) => window.webviewHasTheme(theme));
  });

  it('asks about guides once there is more than a README', async () => {
    upstream.merge({ 'docs/scans.md': '# Virus scans\n\nUploads wait in quarantine.\n' });
    await window.palette('Mirror This Repository');
    await window.clickDialog('Mirror');
    await window.dialog('Also publish 2 guides?').waitFor();
    await window.clickDialog('Publish Guides');
    await window.status(/Mirrored shop.* and 2 guides/);
  });

  it('labels its rows, pages, hovers and search results as soon as it is archived', async () => {
    succeeded(await clone.ctx(['hub', 'mirror', '--archive', 'shop']));
    for (const view of ['Feed', 'ADRs']) await window.viewRow(view, 'ADR-2').filter({ hasText: 'archived' }).waitFor();
    await window.openView('Projects');
    await window.viewRow('Projects', 'shop').filter({ hasText: 'archived' }).waitFor();
    await window.hover('ADR-2', 'Its project is archived');
    await window.palette('Search ADRs, Entries and Guides');
    await window.input.fill('queue');
    await window.page.locator('.quick-input-list .monaco-list-row', { hasText: /Use a queue.*archived/ }).waitFor();
    await window.page.keyboard.press('Enter');
    await window.webview.locator('.notice', { hasText: 'Its project is archived' }).waitFor();
    await window.screenshot('archived');
  });
});
