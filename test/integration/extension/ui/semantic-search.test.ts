/** A user turns on semantic search for the local hub from an empty search, with the real model. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { Locator } from 'playwright-core';
import { MODEL_DIR, requireModel, serveModel } from '../../../support/model';
import { until } from '../../../support/processes';
import { story } from '../../../support/story';
import { Driver, isIn } from '../support/driver';
import { freePort } from '../support/hub';
import { shareEntry } from '../support/new-decision';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

const UTC = 'Store timestamps in UTC';

story('semantic search in the editor (not run if the model cannot be downloaded)', function () {
  this.timeout(300_000);
  const { shots, ...setup } = uiSetup();
  let bench: Workbench;
  let shop: Driver;

  const findRow = (text: string | RegExp): Locator =>
    shop.page.locator('.quick-input-list .monaco-list-row', { hasText: text });
  const findTitle = (text: string): Locator => shop.page.locator('.quick-input-title:visible', { hasText: text });

  async function search(text: string): Promise<void> {
    const input = shop.page.locator('.quick-input-widget input[placeholder^="Search entries"]');
    if (!(await input.isVisible())) await shop.palette('Search ADRs, Entries and Guides');
    await input.clear();
    await findRow(UTC).waitFor({ state: 'detached' });
    await input.fill(text);
  }

  before(requireModel);
  before(async () => {
    const env = { HF_ENDPOINT: (await serveModel(MODEL_DIR)).endpoint };
    bench = await openWorkbench({ ...setup, env, machineSettings: { 'ctxHub.localHub.port': await freePort() } });
    const folder = path.join(bench.dir, 'shop');
    fs.mkdirSync(folder);
    shop = new Driver(await bench.openWindow({ open: folder }), shots);
    await shop.ready();
    await shop.openFeed();
    await shop.clickWelcome('Share a Decision');
    await shareEntry(shop, UTC, 'Two services disagreed by an hour.');
    await shop.toasts('only on this machine').waitFor();
    // Closing the search would focus the editor, which could then receive the next command's name.
    await shop.palette('Close All Editors', 'View');
  });

  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await shop.saveScreenshot('failed-semantic').catch(() => undefined);
  });

  after(() => (bench as Workbench | undefined)?.close());

  it('corrects a typo without the model, and says so', async () => {
    await search('timestmaps');
    await findRow(UTC).waitFor();
    await findTitle('Including results for "timestamps"').waitFor();
    await shop.screenshot('43-search-typo');
  });

  it('offers the model when nothing is found', async () => {
    await search('daylight saving');
    await findRow('Turn On Semantic Search').waitFor();
    assert.equal(await findRow(UTC).count(), 0);
    await shop.screenshot('44-search-offer');
    await shop.page.keyboard.press('Enter');
    await shop.dialog('Turn on semantic search?').waitFor();
    await shop.screenshot('45-search-confirm');
    await shop.clickDialog('Turn On');
    await shop.status(/Semantic search is on/);
  });

  it('finds the decision by other words', async () => {
    // The hub may still be indexing, or too busy to answer in time.
    const isFound = async (): Promise<boolean> => {
      await search('daylight saving');
      return isIn(findRow(new RegExp(`${UTC}.*related`)), 'visible', 5_000);
    };
    await until('the related entry is shown', isFound, 120_000);
    await shop.screenshot('46-search-related');
    await search('time zones');
    await findRow(UTC).waitFor();
  });

  it('turns it off again', async () => {
    await shop.page.keyboard.press('Escape');
    await shop.feedMenu('Set Up', 'Turn Semantic Search On or Off');
    await shop.clickDialog('Turn Off');
    await shop.status(/Semantic search is off/);
    await search('daylight saving');
    await findRow('Turn On Semantic Search').waitFor();
  });
});
