/** Searching guides: first in a repository without any setup, and then through a hub that mirrors another project. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { Locator } from 'playwright-core';
import { git } from '../../../support/git';
import { type CliProject, projectAt } from '../../../support/projects';
import { story } from '../../../support/story';
import { newUpstream } from '../../../support/upstream';
import { Driver } from '../support/driver';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

/** Puts what follows below the first screen. */
const FILLER = Array.from({ length: 40 }, (_, index) => `## Step ${index}\n\nCheck the dashboard.\n\n`).join('');
const SHOP_FILES = {
  'docs/jobs.md': `# Background jobs\n\n${FILLER}## Retries\n\nA failed job is retried five times.\n`,
  'docs/deploy.md': '# Deploying\n\nA failed deployment is rolled back.\n',
  ...Object.fromEntries(Array.from({ length: 200 }, (_, index) => [`docs/page-${index}.md`, `# Page\n\n${FILLER}`])),
};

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

  const findRow = (text: string): Locator => shop.page.locator('.quick-input-list .monaco-list-row', { hasText: text });
  const findTitle = (text: string): Locator => shop.page.locator('.quick-input-title:visible', { hasText: text });
  const findTab = (text: string): Locator => shop.page.locator('.tab.active', { hasText: text });
  const findInput = (): Locator => shop.page.locator('.quick-input-widget input[placeholder^="Search entries"]');

  async function search(text: string): Promise<void> {
    if (!(await findInput().isVisible())) await shop.palette('Search Entries and Guides');
    await findInput().fill(text);
  }

  async function leaveSearch(key: 'Enter' | 'Escape'): Promise<void> {
    await findInput().press(key);
    await findInput().waitFor({ state: 'hidden' });
  }

  before(async () => {
    bench = await openWorkbench(setup);
    const upstream = newUpstream('shop', SHOP_FILES);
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
      /guide · shop · docs\/jobs\.md:165\s+Retries: A failed job is retried five times\./,
    );
    assert.match(await shop.page.evaluate<string>('[...titles].join()'), /Indexing guides: \d+ of 203/);
    await shop.page.locator('.view-line', { hasText: /retried\sfive/ }).waitFor();
    await shop.screenshotThemes('guides-search');
    await leaveSearch('Escape');
    await findTab('jobs.md').waitFor({ state: 'detached' });
  });

  it("opens the file at the passage, and doesn't make the folder a project", async () => {
    await search('retried');
    await leaveSearch('Enter');
    await findTab('jobs.md').waitFor();
    await shop.status(/Ln 165, Col 1/);
    await shop.openFeed();
    await shop.welcome('Share a Decision').waitFor();
    assert.equal(git(clone, 'status', '--short', '--ignored').trim(), '');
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
});
