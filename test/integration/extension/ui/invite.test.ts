/** An owner invites a second user without a terminal, and the hub comes back for that user after a reboot. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { isProcessAlive } from '../../../../core/machine/files/platform';
import { findAdvice } from '../../../support/advice';
import { commit, git } from '../../../support/git';
import { NETWORK_ADDRESS } from '../../../support/ports';
import { until } from '../../../support/processes';
import { projectAt, succeeded } from '../../../support/projects';
import { story } from '../../../support/story';
import { Driver } from '../support/driver';
import { freePort, killHub, readHub } from '../support/hub';
import { shareEntry } from '../support/new-decision';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

const START_DEADLINE_MS = 60_000;

story('inviting a teammate (skipped without a network address)', function () {
  this.timeout(300_000);
  const { shots, ...setup } = uiSetup();
  const benches: Workbench[] = [];
  let ownerBench: Workbench;
  let owner: Driver;
  let ada: Driver;
  let port: number;
  let message: string;

  const shopOf = ({ dir }: Workbench): string => path.join(dir, 'shop');

  async function startBench(): Promise<Workbench> {
    // The editor takes the port, but the host must not open the hub that the editor promises is private.
    const env = { CTX_HUB_HOST: '0.0.0.0', CTX_HUB_PORT: String(port) };
    const bench = await openWorkbench({ ...setup, env });
    benches.push(bench);
    return bench;
  }

  async function open(bench: Workbench): Promise<Driver> {
    const window = new Driver(await bench.openWindow({ open: shopOf(bench) }), shots);
    await window.ready();
    await window.openFeed();
    return window;
  }

  const writeAndShare = (window: Driver, title: string): Promise<void> =>
    shareEntry(window, title, 'We tried the alternative.');

  before(async function () {
    if (NETWORK_ADDRESS === undefined) this.skip();
    port = await freePort();
    ownerBench = await startBench();
    git(ownerBench.dir, 'init', 'shop');
    owner = await open(ownerBench);
  });

  afterEach(async function () {
    if (this.currentTest?.state !== 'failed') return;
    for (const [index, window] of ([owner, ada] as (Driver | undefined)[]).entries())
      await window?.saveScreenshot(`failed-invite-${index}`).catch(() => undefined);
  });

  after(async () => {
    for (const bench of benches) await bench.close();
  });

  it('keeps the hub private unless the owner agrees and names a teammate', async () => {
    await owner.clickWelcome('Share a Decision');
    await writeAndShare(owner, 'Store timestamps in UTC');
    await owner.toasts('only on this machine').waitFor();
    await owner.palette('Invite a Teammate');
    await owner.dialog('Open your hub to the network?').waitFor();
    await owner.screenshotThemes('invite-open');
    await owner.clickDialog('Open to Network');
    await owner.page.locator('.quick-input-widget:visible', { hasText: 'Their name' }).waitFor();
    await owner.page.keyboard.insertText('Ada Lovelace');
    await owner.page.locator('.quick-input-widget:visible', { hasText: 'as ada-lovelace' }).waitFor();
    await owner.screenshot('invite-name');
    await owner.page.keyboard.press('Escape');
    assert.equal(readHub(ownerBench.home)?.address, `127.0.0.1:${port}`);
  });

  it('opens the hub, copies the invitation, and offers one file per entry', async () => {
    await owner.palette('Invite a Teammate');
    await owner.clickDialog('Open to Network');
    await owner.answer([['Their name', 'Ada']]);
    await owner.toasts('Copied an invitation for ada').waitFor({ timeout: START_DEADLINE_MS });
    await owner.screenshot('invite-copied');
    assert.equal(readHub(ownerBench.home)?.address, `0.0.0.0:${port}`);
    message = await owner.page.evaluate<string>('navigator.clipboard.readText()');
    assert.ok(findAdvice(message, 'ctx join').includes(`${NETWORK_ADDRESS}:${port}`), message);
    await owner.clickToast('Copied an invitation for ada', 'Copy Again');
    await owner.toasts('two pull requests').waitFor();
    await owner.screenshot('invite-one-file');
    await owner.clickToast('two pull requests', 'Use One File per Entry');
    await until('the layout is on', () => fs.existsSync(path.join(shopOf(ownerBench), '.context/entries/README.md')));
  });

  it('asks before it invites the same name again', async () => {
    await owner.palette('Invite a Teammate');
    await owner.answer([['Their name', 'Ada']]);
    await owner.dialog('Is this for the same ada?').waitFor();
    await owner.clickDialog('Add a Machine');
    await until(
      'another invitation is copied',
      async () => (await owner.page.evaluate<string>('navigator.clipboard.readText()')) !== message,
    );
  });

  it('says who can read before Start Sharing on This Machine connects another project to the open hub', async () => {
    const folder = path.join(ownerBench.dir, 'diary');
    fs.mkdirSync(folder);
    const window = new Driver(await ownerBench.openWindow({ open: folder }), shots);
    await window.ready();
    await window.palette('Start Sharing on This Machine');
    await window.dialog('Other users can reach your local hub').waitFor();
    await window.clickDialog('Cancel');
    assert.deepEqual(fs.readdirSync(folder), []);
    await window.page.close();
  });

  it("leads the teammate's fresh clone to the hub, where she pastes the whole message", async () => {
    commit(shopOf(ownerBench), 'Share decisions');
    const adaBench = await startBench();
    git(adaBench.dir, 'clone', shopOf(ownerBench), 'shop');
    ada = await open(adaBench);
    await ada.welcome('ask a teammate for an invitation').waitFor();
    await ada.palette('Share a Decision');
    await writeAndShare(ada, 'Retry payments twice');
    await ada.dialog("Join your team's hub?").waitFor();
    await ada.screenshot('invite-new-hire');
    await ada.clickDialog('Paste Invitation…');
    await ada.answer([['Paste your invitation', message]]);
    await ada.clickDialog('Join');
    await owner.row('Retry payments twice').waitFor();
    assert.equal(readHub(adaBench.home), undefined);
  });

  it('serves her again after the hub is killed and the window is reopened', async () => {
    await owner.page.close({ runBeforeUnload: true });
    await until('the window is closed', () => owner.page.isClosed());
    const { pid } = killHub(ownerBench.home);
    await until('the hub is dead', () => !isProcessAlive(pid));
    await ada.palette('Share a Decision');
    await writeAndShare(ada, 'Round half to even');
    await ada.toasts('queued until the hub is back').waitFor();
    owner = await open(ownerBench);
    await owner.row('Round half to even').waitFor({ timeout: 2 * START_DEADLINE_MS });
    assert.equal(readHub(ownerBench.home)?.address, `0.0.0.0:${port}`);
  });

  it('warns when she is locked out, and lets her in again', async () => {
    const terminal = projectAt(shopOf(ownerBench), ownerBench.home);
    succeeded(await terminal.ctx(['hub', 'stop']));
    succeeded(await terminal.ctx(['hub', 'start', '--daemon', '--host', '127.0.0.1', '--port', String(port)]));
    await owner.toasts("ada can't reach it").waitFor();
    await owner.screenshot('invite-lockout');
    await owner.clickToast("ada can't reach it", 'Open to Network…');
    await owner.clickDialog('Open to Network');
    await until('the hub is open', () => readHub(ownerBench.home)?.address === `0.0.0.0:${port}`, START_DEADLINE_MS);
  });
});
