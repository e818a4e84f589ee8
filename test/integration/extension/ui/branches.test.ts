/** Branches that each share from the editor merge on a code host, which runs no merge driver. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { commit, git, tryGit } from '../../../support/git';
import { removeTempDirs, until } from '../../../support/processes';
import { type CliProject, projectAt, succeeded } from '../../../support/projects';
import { story } from '../../../support/story';
import { newUpstream } from '../../../support/upstream';
import { Driver } from '../support/driver';
import { freePort } from '../support/hub';
import { shareEntry } from '../support/new-decision';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

story('sharing from branches', function () {
  this.timeout(300_000);
  const { shots, ...setup } = uiSetup();
  let bench: Workbench;
  let window: Driver | undefined;

  function clone(name: string): CliProject {
    const upstream = newUpstream(name, { 'README.md': name });
    const project = projectAt(path.join(bench.dir, name), bench.home);
    git(upstream, 'clone', '-q', upstream.dir, project.dir);
    return project;
  }

  async function open({ dir }: CliProject): Promise<Driver> {
    await window?.page.close();
    window = new Driver(await bench.openWindow({ open: dir }), shots);
    await window.ready();
    await window.openFeed();
    return window;
  }

  async function share(driver: Driver, title: string): Promise<void> {
    await driver.palette('Share a Decision');
    await shareEntry(driver, title, 'We tried the alternative.');
    await driver.row(title).waitFor();
  }

  before(async () => {
    bench = await openWorkbench({ ...setup, machineSettings: { 'ctxHub.localHub.port': await freePort() } });
  });
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await window?.saveScreenshot('branches-failed');
  });
  after(async () => {
    await bench.close();
    removeTempDirs();
  });

  it('gives a new project one file per entry, so that two branches merge without the driver', async () => {
    const shop = clone('shop');
    git(shop, 'switch', '-qc', 'one');
    const driver = await open(shop);
    await driver.clickWelcome('Share a Decision');
    await shareEntry(driver, 'Store timestamps in UTC', 'We tried the alternative.');
    await driver.row('Store timestamps in UTC').waitFor();
    commit(shop);
    git(shop, 'switch', '-qc', 'two', 'main');
    await share(driver, 'Store prices in cents');
    commit(shop);

    const host = path.join(bench.dir, 'host.git');
    git(shop, 'clone', '-q', '--bare', shop.dir, host);
    const { status, stdout } = tryGit(host, 'merge-tree', '--write-tree', 'one', 'two');
    assert.equal(status, 0, stdout);
    const files = git(host, 'ls-tree', '-r', '--name-only', stdout.trim(), '.context');
    assert.equal(files.match(/^\.context\/entries\/decisions\//gm)?.length, 2, files);
    assert.doesNotMatch(files, /^\.context\/\w+\.md$/m);
  });

  it('offers an existing project the switch once, at the first share from a branch', async () => {
    const billing = clone('billing');
    succeeded(await billing.ctx(['init', '--share', '--one-file-per-type']));
    commit(billing);
    const driver = await open(billing);
    await driver.connected();
    await share(driver, 'Round half to even');
    assert.equal(await driver.toasts('two pull requests').count(), 0);

    git(billing, 'switch', '-qc', 'retries');
    await share(driver, 'Retry payments twice');
    await driver.toasts('two pull requests').waitFor();
    await driver.screenshot('branch-one-file');
    await driver.clickToast('two pull requests', 'Use One File per Entry');
    const readme = billing.file('entries/README.md');
    await until('the layout is on', () => fs.existsSync(readme));

    fs.rmSync(readme);
    await share(driver, 'Bill monthly');
    await share(driver, 'Bill in euros');
    assert.equal(await driver.toasts('two pull requests').count(), 0);
  });
});
