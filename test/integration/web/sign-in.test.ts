/** A real browser signs in through `ctx join`. Skipped if Chromium or Chrome isn't installed. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { DAY_MS } from '../../../core/base/units';
import { CHROME, launchChrome } from '../../support/chrome';
import { hubCommand } from '../../support/hub-log';
import { type HubProcess, startHub } from '../../support/hub-process';
import { type Machine, newMachine, projectSession } from '../../support/people';
import { removeTempDirs, type Running, tempDir, until } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { CompanyProvider, submitSignInForm } from '../../support/sign-in/company-provider';
import { joinByPasting, MovableClock, startJoin } from '../../support/sign-in/joining';

describe('signing in with a browser', () => {
  let provider: CompanyProvider;
  let hub: HubProcess;
  let browser: Browser;
  let clock: MovableClock;

  before(async function () {
    if (CHROME === undefined || process.platform !== 'linux') return this.skip();
    provider = await CompanyProvider.start();
    clock = new MovableClock();
    [hub, browser] = await Promise.all([startHub({ args: provider.hubFlags, env: clock.env }), launchChrome()]);
  });
  after(async () => {
    await Promise.all([(browser as Browser | undefined)?.close(), (hub as HubProcess | undefined)?.stop()]);
    (provider as CompanyProvider | undefined)?.close();
    removeTempDirs();
  });

  /** Runs `ctx join` on a desktop, and loads whatever it asks the desktop to open. */
  async function openSignInPage({ env }: Machine): Promise<{ joining: Running; page: Page }> {
    const bin = tempDir('ctx-desktop');
    const record = path.join(bin, 'opened');
    const script = `#!/bin/sh\nprintf %s "$1" > "${record}.new" && mv "${record}.new" "${record}"\n`;
    fs.writeFileSync(path.join(bin, 'xdg-open'), script, { mode: 0o755 });
    const joining = startJoin(hub, { ...env, DISPLAY: ':0', PATH: `${bin}:${env['PATH'] ?? ''}` });
    await joining.says(/If your browser doesn't open/, 60_000);
    await until('the desktop is asked to open a page', () => fs.existsSync(record), 60_000);
    const page = await browser.newPage();
    await page.goto(pathToFileURL(fs.readFileSync(record, 'utf8')).href, { waitUntil: 'commit' });
    return { joining, page };
  }

  it('opens the provider, receives its redirect, and joins the hub', async () => {
    const ada = newMachine();
    const { joining, page } = await openSignInPage(ada);
    await submitSignInForm(page, 'ada');
    await page.getByRole('heading', { name: 'You can close this tab' }).waitFor();
    const { stdout, stderr } = succeeded(await joining.finished);
    assert.match(stdout, /^Joined the hub at \S+ as ada@/);
    assert.ok(stderr.startsWith(`Signing in to the hub at ${hub.address} with ${provider.url}\n`), stderr);
    succeeded(await ada.run('shop', 'init', '--share'));
    assert.match(succeeded(await ada.run('shop', 'add', 'convention', 'Prices are in cents', '--share')).stdout, /#1/);
  });

  it('says in the browser and in the terminal that the provider refused', async () => {
    provider.disabledUsers.add('eve');
    const { joining, page } = await openSignInPage(newMachine());
    await submitSignInForm(page, 'eve');
    await page.getByRole('heading', { name: "You weren't signed in" }).waitFor();
    const { code, stderr } = await joining.finished;
    assert.match(stderr, /access_denied: This account is disabled/);
    assert.equal(code, 77);
  });

  it('offers no invitation in the web UI if sign-in is required', async () => {
    const strictHub = await startHub({ args: [...provider.hubFlags, '--sso-required'] });
    const { stderr } = await hubCommand(strictHub.dataDir, 'open', '--no-browser');
    const page = await browser.newPage();
    await page.goto(`http://ctx-hub.localhost:${strictHub.port}/hub#${/\w{5}-\w{5}/.exec(stderr)?.[0] ?? ''}`);
    await page.getByRole('heading', { name: 'Users' }).waitFor();
    const count = await page.getByRole('button', { name: 'Invite' }).count();
    await Promise.all([page.close(), strictHub.stop()]);
    assert.equal(count, 0);
  });

  it('says in the web UI why a session has ended', async () => {
    const grace = newMachine();
    succeeded(await joinByPasting(hub, grace.env, 'grace'));
    succeeded(await grace.run('shop', 'init', '--share'));
    const session = await projectSession(grace, 'shop');
    const code = await session.requestSignInCode();
    await session.close();
    const page = await browser.newPage();
    await page.goto(`http://ctx-hub.localhost:${hub.port}/join#${code}`);
    await page.getByRole('link', { name: 'Projects', exact: true }).waitFor();
    await clock.move(hub, 8 * DAY_MS);
    await page
      .getByRole('status')
      .getByText(/^Your sign-in expired on .*ctx join/)
      .waitFor();
  });
});
