/** Searching and reading guides: first in a repository without any setup, and then through a hub that mirrors another project. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { Locator } from 'playwright-core';
import { git } from '../../../support/git';
import { hubCommand } from '../../../support/hub-log';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { createPng, formatIllustratedEntry, formatSvg } from '../../../support/images';
import { preloading, until } from '../../../support/processes';
import { type CliProject, connect, projectAt, succeeded } from '../../../support/projects';
import { formatAdr } from '../../../support/record-repository';
import { story } from '../../../support/story';
import { newUpstream, type Upstream } from '../../../support/upstream';
import { Driver, isIn } from '../support/driver';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

/** Puts what follows below the first screen. */
const FILLER = Array.from({ length: 40 }, (_, index) => `## Step ${index}\n\nCheck the dashboard.\n\n`).join('');
const SHOP_FILES = {
  'docs/jobs.md': `# Background jobs\n\n${FILLER}## Retries\n\nA failed job is retried five times.\n`,
  'docs/deploy.md': '# Deploying\n\nA failed deployment is rolled back.\n',
  ...Object.fromEntries(Array.from({ length: 200 }, (_, index) => [`docs/page-${index}.md`, `# Page\n\n${FILLER}`])),
};

const HOSTILE_TITLE = 'Traps $(zap)';
const OFFER = "Search Other Projects' Guides";

/** @param trap an address that the page must not request */
const createPaymentsFiles = (trap: string) => ({
  'docs/load-tests.md': [
    '# Load tests',
    '```mermaid\ngraph TD\n  Runner --> Gateway --> Ledger\n```',
    `${FILLER}## Running them`,
    '- Book the staging cluster.\n- A failed soak test pages the `payments` team.\n- Save the report.',
    FILLER,
  ].join('\n\n'),
  'README.md':
    '# Payments\n\nStart with [the refunds](/ops/refunds/), or see [operations](docs/ops).\n\n![The form](docs/form.png)\n\n![Gone](gone.png)',
  '.context/LEARNINGS.md': formatIllustratedEntry('queue', 'images/queue.png'),
  '.context/images/queue.png': createPng(500, 200),
  'docs/form.png': createPng(1600, 300),
  'docs/flow.svg': formatSvg('<text y="25">Gateway → Ledger</text>'),
  'docs/ops/refunds.md': `# Refunds\n\n${FILLER}See [[Load tests#Running them|the tests]], and [why](../../adr/0001-ledger/#decision).`,
  'docs/adr/0001-ledger.md': formatAdr(
    '1. Keep a ledger',
    'Accepted',
    'See [the refunds](../ops/refunds.html).\n\n![The flow](../flow.svg)',
  ).replace('## Context', `${FILLER}## Context`),
  'docs/traps.md': [
    `---\ndeprecated: true\n---\n# ${HOSTILE_TITLE}`,
    '<script>document.body.dataset.ran = 1</script>',
    `<img src="${trap}" onerror="document.body.dataset.ran = 1"> ![chart](${trap})`,
    `<iframe src="${trap}"></iframe><link rel="stylesheet" href="${trap}"><style>@import "${trap}";</style>`,
    '[Run](command:ctxHub.openLog) <a href="javascript:document.body.dataset.ran = 1">this</a>',
    'The mousetrap is set.',
  ].join('\n\n'),
});

/** Runs in the window, because progress can be gone before a test looks. */
const NOTE_TITLES = `{
  globalThis.titles = new Set();
  new MutationObserver(() => titles.add(document.querySelector('.quick-input-title')?.textContent))
    .observe(document.body, { subtree: true, childList: true });
}`;

story('guides in the editor', function () {
  this.timeout(300_000);
  const { shots, ...setup } = uiSetup();
  let bench: Workbench;
  let clone: CliProject;
  let shop: Driver;
  let hub: HubProcess;
  let upstream: Upstream;

  const findRow = (text: string): Locator => shop.page.locator('.quick-input-list .monaco-list-row', { hasText: text });
  const findTitle = (text: string): Locator => shop.page.locator('.quick-input-title:visible', { hasText: text });
  const findTab = (text: string): Locator => shop.page.locator('.tab.active', { hasText: text });
  const findInput = (): Locator => shop.page.locator('.quick-input-widget input[placeholder^="Search entries"]');

  async function search(text: string): Promise<void> {
    if (!(await findInput().isVisible())) await shop.palette('Search ADRs, Entries and Guides');
    await findInput().fill(text);
  }

  async function leaveSearch(key: 'Enter' | 'Escape'): Promise<void> {
    await findInput().press(key);
    await findInput().waitFor({ state: 'hidden' });
  }

  /** A busy hub may not respond in time. */
  async function searchHub(text: string, title: string): Promise<void> {
    const isFound = async (): Promise<boolean> => {
      await search('');
      await search(text);
      return isIn(findRow(title), 'visible', 5_000);
    };
    await until(`the hub finds ${title}`, isFound, 60_000);
  }

  const findLink = (name: string): Locator => shop.webview.getByRole('link', { name, exact: true }).first();

  const waitForImage = (alt: string, width: number): Promise<unknown> =>
    until('the image is shown', async () => {
      const image = shop.webview.getByAltText(alt);
      return (await image.evaluate((img: { naturalWidth: number }) => img.naturalWidth).catch(() => 0)) === width;
    });

  async function waitUntilInView(target: Locator): Promise<void> {
    await until(
      'it is on the screen',
      async () => {
        const { y = 0 } = (await target.boundingBox({ timeout: 5_000 }).catch(() => undefined)) ?? {};
        return y > 0 && y < (shop.page.viewportSize()?.height ?? 0);
      },
      60_000,
    );
  }

  /** Each tab's name without an extension, after `*` if it is active, and `~` if it is a preview. */
  async function readTabs(): Promise<string> {
    return shop.page.evaluate<string>(`[...document.querySelectorAll('.tab')].map((tab) =>
      (tab.matches('.active') ? '*' : '') + (tab.querySelector('.italic') ? '~' : '') + tab.querySelector('.label-name').textContent
    ).join(', ').replaceAll('.md', '')`);
  }

  async function waitForTabs(tabs: string): Promise<void> {
    // The assertion shows the difference.
    await until('the tabs match', async () => (await readTabs()) === tabs).catch(() => undefined);
    assert.equal(await readTabs(), tabs);
  }

  /** Previews each result, and then cancels. */
  async function assertEscapeRestores(tabs: string, ...titles: readonly string[]): Promise<void> {
    await waitForTabs(tabs);
    for (const title of titles) {
      await search(`"${title}"`);
      const row = findRow('').filter({ has: shop.page.locator('.label-name', { hasText: new RegExp(`^${title}`) }) });
      await until(`"${title}" is highlighted`, async () => {
        if (await isIn(row.and(shop.page.locator('.focused')), 'visible', 500)) return true;
        await findInput().press('ArrowDown');
        return false;
      });
      await findTab(title).waitFor();
      await shop.webview.locator('h1', { hasText: title }).waitFor({ timeout: 30_000 });
      await findInput().and(shop.page.locator(':focus')).waitFor({ timeout: 10_000 });
    }
    await shop.page.keyboard.press('Escape');
    await findInput().waitFor({ state: 'hidden', timeout: 10_000 });
    await waitForTabs(tabs);
  }

  const readConsent = async (): Promise<string> =>
    succeeded(await clone.ctx(['connection', 'guide-search', '--json'])).stdout;

  before(async () => {
    const settings = { 'security.workspace.trust.startupPrompt': 'never' };
    bench = await openWorkbench({ ...setup, settings, workspaceTrust: true });
    hub = await startHub({ env: preloading('other-host.cjs') });
    upstream = newUpstream('shop', SHOP_FILES);
    clone = projectAt(path.join(bench.dir, 'shop'), bench.home);
    git(upstream, 'clone', '-q', upstream.dir, clone.dir);
    shop = new Driver(await bench.openWindow({ open: clone.dir }), shots);
    await shop.ready();
  });
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await shop.saveScreenshot('guides-failed');
  });
  after(() => bench.close());

  it('indexes a repository that has only guides, and previews the passage', async () => {
    await shop.page.evaluate(NOTE_TITLES);
    await search('how often is a failed job retried');
    assert.match(
      await findRow('Background jobs').innerText(),
      /Guide · docs\/jobs\.md\s+shop · Retries: A failed job is retried five times\./,
    );
    assert.match(await shop.page.evaluate<string>('[...titles].join()'), /Indexing guides: \d+ of 203/);
    await waitUntilInView(shop.webview.locator('.passage', { hasText: 'retried five' }));
    await shop.screenshot('guides-search');
    await leaveSearch('Escape');
    await findTab('Background jobs').waitFor({ state: 'detached' });
  });

  it("opens the page and then the file at the passage, and doesn't make the folder a project", async () => {
    await search('retried');
    await leaveSearch('Enter');
    await findLink('Edit').click();
    await findTab('jobs.md').waitFor();
    await shop.status(/Ln 165, Col 1/);
    await shop.openFeed();
    await shop.welcome('Share a Decision').waitFor();
    assert.equal(git(clone, 'status', '--short', '--ignored').trim(), '');
    await shop.palette('Close All Editors', 'View');
  });

  it('leaves the tabs as they were on Escape', async () => {
    await assertEscapeRestores('', 'Deploying', 'Background jobs');
    await search('"Deploying"');
    await leaveSearch('Enter');
    await shop.page.locator('.activitybar [aria-label^="Explorer"]').first().click();
    await shop.page.locator('.explorer-item', { hasText: 'deploy.md' }).click();
    await assertEscapeRestores('Deploying, *~deploy', 'Background jobs', 'Deploying');
    await shop.openFile('jobs.md');
    await shop.page.keyboard.press('Control+Home');
    await shop.page.keyboard.press('End');
    await assertEscapeRestores('Deploying, ~deploy, *jobs', 'Deploying', 'Background jobs');
    await shop.page.locator('.editor-instance .monaco-editor.focused').waitFor({ timeout: 10_000 });
    await shop.status(/Ln 1, Col 18/);
    await shop.openFeed();
    await shop.palette('Close All Editors', 'View');
  });

  it("warns about a guide that it can't read", async () => {
    fs.writeFileSync(path.join(clone.dir, 'docs/broken.md'), '# Zeppelins\n\0');
    await search('zeppelins');
    await findTitle('No results').waitFor();
    await shop.page.locator('.quick-input-widget [aria-label^="Skipped the guide docs/broken.md"]').click();
    await shop.toasts("It isn't text").waitFor();
    await shop.screenshot('guides-warning');
    await leaveSearch('Escape');
    await shop.clearToasts();
    fs.rmSync(path.join(clone.dir, 'docs/broken.md'));
  });

  it("offers a hub's first guides without reconnecting, and only once", async () => {
    succeeded(await clone.ctx(['init']));
    await connect(clone, hub);
    await shop.palette('Manage Workspace Trust', 'Workspaces');
    const trustButton = shop.trustPage.locator('.monaco-button', { hasText: /^Trust$/ });
    await trustButton.click();
    await trustButton.waitFor({ state: 'detached' });
    await shop.page.keyboard.press('Escape');
    await shop.connected();
    const payments = newUpstream('payments', createPaymentsFiles(`https://${hub.address}/trap`));
    succeeded(await hubCommand(hub.dataDir, 'mirror', `file://${payments.dir}`, '--guides', '--images', '--yes'));
    await search('failed soak');
    await findRow(OFFER).waitFor();
    assert.equal(await findRow('Load tests').count(), 0);
    await shop.screenshot('guides-offer');
    await findRow(OFFER).click();
    await shop.dialog("can also search other projects' guides").waitFor();
    await shop.clickDialog('Cancel');
    await until('the answer is saved', async () => /"state": ?"off"/.test(await readConsent()));
  });

  it("ranks another project's guide among the local ones, and opens its page at the passage", async () => {
    await shop.feedMenu('Set Up', "Turn Other Projects' Guides On or Off");
    await shop.clickDialog('Turn On');
    await shop.status(/now includes other projects' guides/);
    assert.match(await readConsent(), /"agents": ?"unanswered"/);
    await searchHub('failed soak', 'Load tests');
    assert.match(await findRow('Load tests').innerText(), /Guide · docs\/load-tests\.md\s+payments · /);
    assert.equal(await findRow('Background jobs').count(), 1);
    const passage = shop.webview.locator('.passage', { hasText: /^A failed soak test/ });
    await shop.screenshot('guides-hub-search');
    await findRow('Load tests').click();
    await passage.waitFor();
    await shop.webview.locator('.diagram img').waitFor();
    await waitUntilInView(passage);
    await shop.screenshotThemes('guides-page', (theme) => shop.webviewHasTheme(theme));
    await shop.palette('Close All Editors', 'View');
  });

  it("opens a project's README from its row, follows links to guides and records, and goes back", async () => {
    await shop.openView('Projects');
    await shop.enlargeView('Projects', 300);
    await shop.clickRow(shop.page.locator('.sidebar .monaco-list-row[aria-label^="payments, 4 guides"]'));
    await shop.clickRow('README.md');
    await waitForImage('The form', 1600);
    await shop.screenshotThemes('guides-images', (theme) => shop.webviewHasTheme(theme));
    await findLink('the refunds').click();
    await shop.webview.locator('.facts', { hasText: /docs\/ops\/refunds\.md · changed \w+ \d+, \d{4}/ }).waitFor();
    await shop.page.locator('.sidebar .monaco-list-row.selected', { hasText: 'Refunds' }).waitFor();
    await shop.page.locator('.sidebar .monaco-list-row', { hasText: /^Traps.*deprecated$/ }).waitFor();
    await shop.screenshotThemes('guides-tree', (theme) => shop.webviewHasTheme(theme));
    await findLink('the tests').click();
    await waitUntilInView(shop.webview.locator('#text-running-them'));
    await shop.page.keyboard.press('Control+Alt+-');
    await waitUntilInView(findLink('why'));
    await findLink('why').click();
    await waitUntilInView(shop.webview.locator('#text-decision'));
    await waitForImage('The flow', 320);
    await shop.screenshot('guides-record-image');
    await findLink('the refunds').click();
    await findTab('Refunds').waitFor();
  });

  it("shows the image that was pasted into another project's entry", async () => {
    await searchHub('watch the queue', 'Watch the queue');
    await findRow('Watch the queue').click();
    await waitForImage('The queue', 500);
    await shop.screenshot('guides-entry-image');
  });

  it('lists the guides of a folder that a page links to', async () => {
    await shop.clickRow('README.md');
    await findLink('operations').click();
    await findTitle('Guides in payments/docs/ops/').waitFor();
    await shop.screenshot('guides-folder');
    await shop.page.keyboard.press('Enter');
    await shop.webview.locator('.facts', { hasText: 'docs/ops/refunds.md' }).waitFor();
  });

  it('copies a link to a guide, and opens such a link at its section', async () => {
    await shop.page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await shop.page.locator('.editor-actions [aria-label^="Copy Link"]').click();
    await shop.status(/Link copied/);
    const [, link = ''] = (await shop.page.evaluate<string>('navigator.clipboard.readText()')).split('\n');
    await shop.palette('Close All Editors', 'View');
    await shop.openLink(`${link}?section=step-30`);
    await waitUntilInView(shop.webview.locator('#text-step-30'));
    await shop.palette('Close All Editors', 'View');
  });

  it("returns to a guide's or an entry's page on Escape, at the same place", async () => {
    await shop.clickRow('Refunds');
    await shop.webview.getByText('Step 39').click();
    await assertEscapeRestores('*~Refunds', 'Deploying', 'Refunds', 'Keep a ledger');
    await waitUntilInView(shop.webview.getByText('Step 39'));
    await shop.clickRow(shop.viewRow('Projects', 'Keep a ledger'));
    await assertEscapeRestores('*~Keep a ledger', 'Deploying');
    await shop.palette('Close All Editors', 'View');
  });

  it('gives every kind of result the same layout', async () => {
    succeeded(await clone.ctx(['add', 'learning', 'The ledger is slow at night', '-m', 'Backups lock it.']));
    succeeded(
      await clone.ctx([
        'add',
        'rule',
        'ledger',
        'Never edit the ledger',
        '--body',
        'Add a correction instead.',
        '--share',
      ]),
    );
    fs.writeFileSync(path.join(clone.dir, 'docs/audits.md'), '# Audits\n\nCompare the ledger with the bank.\n');
    await searchHub('ledger soak', 'Load tests');
    for (const layout of [
      /^The ledger is slow at night\s*Learning\s+shop · [\d-]{10} · .*Backups lock it\.$/,
      /^Never edit the ledger\s*Rule.*\s+shop · .*Add a correction instead\.$/,
      /^Keep a ledger\s*ADR-1\s+payments · 2025-01-05 · The old way is slow\.$/,
      /^Audits\s*Guide · docs\/audits\.md\s+shop · .*Compare the ledger with the bank\.$/,
      /^Load tests\s*Guide · docs\/load-tests\.md\s+payments · [\d-]{10} · /,
    ]) {
      const rows = await findRow('').allInnerTexts();
      assert.ok(
        rows.some((row) => layout.test(row.trim())),
        `${String(layout)} in ${JSON.stringify(rows)}`,
      );
    }
    await shop.screenshotThemes('search-rows', (theme) => shop.webviewHasTheme(theme));
    await leaveSearch('Escape');
  });

  it('says that the hub has a later version of a guide in the checkout, and shows that', async () => {
    upstream.merge({ 'docs/deploy.md': `${SHOP_FILES['docs/deploy.md']}\nNever on Fridays.\n` });
    succeeded(await hubCommand(hub.dataDir, 'mirror', `file://${upstream.dir}`, '--guides', '--yes'));
    await search('failed deployment rolled back');
    await findRow('Deploying').click();
    await shop.webview.locator('.notice', { hasText: 'The hub has a later version' }).waitFor();
    await shop.screenshot('guides-later');
    await findLink('Read that version').click();
    await shop.webview.getByText('Never on Fridays.').waitFor();
    await shop.palette('Close All Editors', 'View');
  });

  it('runs and loads nothing from a hostile guide', async () => {
    const requests: string[] = [];
    shop.page.context().on('request', (request) => requests.push(request.url()));
    await searchHub('mousetrap', HOSTILE_TITLE);
    await leaveSearch('Enter');
    await shop.webview.locator('.passage', { hasText: 'mousetrap' }).waitFor();
    await shop.screenshot('guides-hostile');
    const active = '[data-ran], main :is(script, img, iframe, link, style, a:not([href^="https:"]))';
    assert.equal(await shop.webview.locator(active).count(), 0);
    assert.deepEqual(
      requests.filter((url) => url.endsWith('/trap')),
      [],
    );
    await shop.palette('Close All Editors', 'View');
  });

  it("shows the local results while the hub hangs, and says what it couldn't search", async () => {
    hub.process.process.kill('SIGSTOP');
    try {
      await search('failed deployment');
      await findRow('Deploying').waitFor();
      await findTitle("Couldn't search other projects' guides").waitFor();
      await shop.screenshot('guides-offline');
      await leaveSearch('Escape');
    } finally {
      hub.process.process.kill('SIGCONT');
    }
  });

  it("doesn't ask the hub in Restricted Mode, even with consent", async () => {
    const { dir } = newUpstream('untrusted', { 'docs/deploy.md': SHOP_FILES['docs/deploy.md'] });
    const project = projectAt(dir, bench.home);
    succeeded(await project.ctx(['init']));
    await connect(project, hub);
    await shop.page.close();
    shop = new Driver(await bench.openWindow({ open: project.dir }), shots);
    await shop.ready();
    await shop.page.evaluate(NOTE_TITLES);
    await search('mousetrap');
    await findTitle('No results').waitFor();
    await search('failed soak');
    await findTab('Deploying').waitFor();
    assert.equal(await findRow('Load tests').count(), 0);
    assert.doesNotMatch(await shop.page.evaluate<string>('[...titles].join()'), /other projects/);
  });
});
