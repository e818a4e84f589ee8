/** UI tests for single sign-on in a remote window, using the packaged VSIX and a real OpenID provider. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { Page } from 'playwright-core';
import { DAY_MS } from '../../../../core/base/units';
import { updateSavedHubs } from '../../../../core/client/state/joined-hubs';
import { buildInvitationLink } from '../../../../core/model/protocol/invitation-link';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { removeTempDirs, until } from '../../../support/processes';
import { logOf } from '../../../support/projects';
import { CompanyProvider, signInWithFetch, submitSignInForm } from '../../../support/sign-in/company-provider';
import { getAddress, MovableClock } from '../../../support/sign-in/joining';
import { story } from '../../../support/story';
import { Driver } from '../support/driver';
import { makeProject } from '../support/fixture';
import { shareAs } from '../support/team-hub';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

story('single sign-on', function () {
  this.timeout(300_000);
  const { shots, ...setup } = uiSetup();
  let provider: CompanyProvider;
  let clock: MovableClock;
  let restoreClock: (() => void) | undefined;
  let hub: HubProcess;
  let bench: Workbench;
  let editor: Driver;

  const getWaitingBox = () => editor.page.locator('.quick-input-widget:visible', { hasText: 'Finish Signing In' });

  /**
   * Confirms the hub and the provider.
   * @returns the provider's page
   */
  async function openProvider(): Promise<Page> {
    await editor.dialog(`Sign in to the hub at ${hub.address}?`).filter({ hasText: provider.url }).waitFor();
    await editor.page.context().clearCookies({ name: /^_session/ });
    const opened = editor.page.context().waitForEvent('page', { timeout: 120_000 });
    await editor.dialog('Sign in to the hub').locator('.monaco-button', { hasText: 'Sign In' }).click();
    await editor.dialog('open the external website').waitFor();
    await editor.clickDialog('Open');
    const page = await opened;
    await page.waitForURL(`${provider.url}/interaction/*`);
    await getWaitingBox().waitFor();
    return page;
  }

  async function finishInBrowser(page: Page): Promise<void> {
    await submitSignInForm(page, 'ada');
    await page.getByRole('heading', { name: 'You can close this tab' }).waitFor();
    await new Driver(page, shots).screenshot('42-loopback-page');
    await page.close();
    await getWaitingBox().waitFor({ state: 'detached' });
    await editor.connected();
  }

  async function expire(): Promise<void> {
    provider.disabledUsers.add('ada');
    await clock.move(hub, 8 * DAY_MS);
    await editor.page.locator('.statusbar-item', { hasText: 'sign-in expired' }).waitFor();
    provider.disabledUsers.delete('ada');
  }

  before(async () => {
    clock = new MovableClock();
    // A remote window would treat 127.0.0.1 as a port to forward.
    provider = await CompanyProvider.start('127.0.0.2');
    hub = await startHub({ args: [...provider.hubFlags, '--host', '127.0.0.2'], env: clock.env });
    bench = await openWorkbench(setup);
    restoreClock = clock.includeThisProcess();
    makeProject(path.join(bench.dir, 'shop'));
    editor = new Driver(await bench.openWindow({ open: path.join(bench.dir, 'shop') }), shots);
    await editor.ready();
  });

  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await editor.saveScreenshot('failed-sign-in').catch(() => undefined);
  });

  after(async () => {
    restoreClock?.();
    await (bench as Workbench | undefined)?.close();
    await (hub as HubProcess | undefined)?.stop();
    (provider as CompanyProvider | undefined)?.close();
    removeTempDirs();
  });

  it('signs in through Connect to a Hub', async () => {
    await editor.openFeed();
    await editor.clickWelcomeLink("join your team's hub");
    await editor.answer([['Connect to a Hub', getAddress(hub)]]);
    await editor.dialog('Sign in to the hub').waitFor();
    await editor.screenshot('40-confirm-sign-in');
    const page = await openProvider();
    await editor.screenshot('41-waiting-for-browser');
    await finishInBrowser(page);
  });

  it("asks before it connects another project to the team's hub", async () => {
    const folder = path.join(bench.dir, 'diary');
    fs.mkdirSync(folder);
    const window = new Driver(await bench.openWindow({ open: folder }), shots);
    await window.ready();
    await window.openFeed();
    await window.clickWelcome('Connect This Project');
    await window.dialog('Everyone on the hub can read').waitFor();
    assert.deepEqual(fs.readdirSync(folder), []);
    await window.page.close();
  });

  it('warns about a refused renewal while the sign-in still works, and signs in again from there', async () => {
    provider.disabledUsers.add('ada');
    await updateSavedHubs({ CTX_HOME: path.join(bench.home, '.ctx') }, (hubs) =>
      hubs.map((known) => (known.sign_in ? { ...known, sign_in: { ...known.sign_in, renew_at: 0 } } : known)),
    );
    await editor.page.reload({ waitUntil: 'commit' });
    await editor.ready();
    await editor.toasts('Your sign-in was not renewed, and ends on').filter({ hasText: 'invalid_grant' }).waitFor();
    provider.disabledUsers.delete('ada');
    await editor.clickToast('was not renewed', 'Sign In');
    await finishInBrowser(await openProvider());
  });

  it('shows an expired sign-in in the status bar, the feed and one notification', async () => {
    await expire();
    await editor.welcome('Your sign-in has expired').waitFor();
    await editor.toasts('Your sign-in to the hub has expired').waitFor();
    await editor.screenshot('43-expired');
    assert.equal(await editor.toasts('has expired').count(), 1);
  });

  it("signs in again with the notification's link, by pasting the address", async () => {
    const requested = editor.page.context().waitForEvent('request', {
      predicate: (request) => request.url().startsWith(`${provider.url}/auth?`),
      timeout: 120_000,
    });
    await editor.clickToast('has expired', 'Sign In');
    await (await openProvider()).close();
    await editor.input.fill(await signInWithFetch((await requested).url(), 'ada'));
    await editor.connected();
    await editor.toasts('has expired').waitFor({ state: 'detached' });
    await shareAs(hub, 'billing', [{ type: 'decision', content: 'Invoices are immutable' }]);
    await editor.row('Invoices are immutable').waitFor();
  });

  it('keeps cached entries and queues new ones after the next expiry', async () => {
    await expire();
    await editor.page.locator('.sidebar', { hasText: 'Your sign-in has expired. Showing cached entries.' }).waitFor();
    await editor.toasts('has expired').waitFor();
    await editor.newEntry('Task');
    await editor.answer([['What needs to be done?', 'Written while signed out']]);
    await editor.toasts('queued until you sign in').waitFor();
    await editor.status(/1 queued/);
    await editor.screenshot('44-queued');
  });

  it('signs in through a link, and sends the queued entry', async () => {
    await editor.openLink(buildInvitationLink(getAddress(hub)));
    await finishInBrowser(await openProvider());
    const isShared = (): boolean => logOf(hub).some(({ content }) => content.startsWith('Written while signed out'));
    await until('the entry is shared', isShared, 60_000);
  });
});
