/** From a fresh install to a hub, in a repository that has ADRs: reading them, mirroring them, and writing the next. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { git } from '../../../support/git';
import { until } from '../../../support/processes';
import { type CliProject, logOf, projectAt, succeeded } from '../../../support/projects';
import { story } from '../../../support/story';
import { formatAdr, newUpstream, type Upstream } from '../../../support/upstream';
import { Driver } from '../support/driver';
import { freePort, hubDataDir, readHub } from '../support/hub';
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

  it('shares them with three clicks, and creates only ignored files', async () => {
    await window.openFeed();
    await window.viewRow('Decision Records', `ADR-1: ${CRON}`).waitFor();
    await window.screenshotThemes('records-first-open');
    await window.clickWelcome('Share These ADRs');
    await window.dialog('merged into main, which is now 1 decision record').waitFor();
    assert.equal(countPublished(), 0);
    await window.screenshot('mirror-preview');
    await window.clickDialog('Mirror');
    await window.viewRow('Feed', `ADR-1: ${CRON}`).waitFor();
    assert.equal(await window.viewRow('Feed', 'Today').count(), 0, 'a single row needs no heading');
    assert.equal(await window.page.evaluate('clicks'), 3);
    assert.equal(git(clone, 'status', '--short').trim(), '');
  });

  it('still calls the hub private, and follows merges', async () => {
    await window.palette('Mirror This Repository');
    await window.dialog('Only this machine can reach the hub').waitFor();
    await window.clickDialog('Cancel');
    upstream.merge({ 'docs/adr/0002-queue.md': formatAdr('Use a queue') });
    succeeded(await clone.ctx(['hub', 'mirror', '--now']));
    await window.viewRow('Feed', 'ADR-2: Use a queue').waitFor();
    git(clone, 'pull', '-q');
    await window.viewRow('Decision Records', 'ADR-2: Use a queue').waitFor();
  });

  it('writes the next ADR without losing a key or touching the selected code, and shares it as a draft', async () => {
    const { keyboard } = window.page;
    await window.openFile('jobs.txt');
    await keyboard.press('Control+A');
    await window.palette('New Decision');
    await window.answer([['Enter a title', 'Use Postgres']]);
    await keyboard.type('We need transactions for orders and refunds.', { delay: 30 });
    await window.page.locator('.view-line', { hasText: /We\sneed/ }).waitFor();
    await window.lens('Share').click();
    await window.status(/Shared as #3.*draft/);
    assert.match(
      read('docs/adr/0003-use-postgres.md'),
      /## Context\n\nWe need transactions for orders and refunds\.\n\n/,
    );
    await window.page.locator('.tab.dirty').waitFor({ state: 'detached' });
  });

  it('replaces a record from its page', async () => {
    await window.clickRow(window.viewRow('Decision Records', CRON));
    await window.webview.getByText('Replace…').click();
    await window.answer([['Replace ADR-1', 'Use timers']]);
    await window.page.locator('.tab.active', { hasText: '0004-use-timers.md' }).waitFor();
    assert.match(read('docs/adr/0001-cron.md'), /Superseded by .*0004-use-timers\.md/);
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
    for (const view of ['Feed', 'Decision Records'])
      await window.viewRow(view, 'ADR-2').filter({ hasText: 'archived' }).waitFor();
    await window.viewRow('Projects', 'shop').filter({ hasText: 'archived' }).waitFor();
    await window.hover('ADR-2', 'Its project is archived');
    await window.palette('Search Entries and Guides');
    await window.input.fill('queue');
    await window.page.locator('.quick-input-list .monaco-list-row', { hasText: /Use a queue.*archived/ }).waitFor();
    await window.page.keyboard.press('Enter');
    await window.webview.locator('.note', { hasText: 'Its project is archived' }).waitFor();
    await window.screenshot('archived');
  });
});
