/** The user who hosts a hub invites others in the web UI. Skipped without Chromium or Chrome. */

import assert from 'node:assert/strict';
import type { Browser, Page } from 'playwright-core';
import { openSession } from '../../../core/client/transport/hub-session';
import { requestLocalHub } from '../../../core/machine/local-hub/control-client';
import { listAccessibilityViolations } from '../../support/accessibility';
import { CHROME, launchChrome } from '../../support/chrome';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { operate } from '../../support/people';
import { removeTempDirs } from '../../support/processes';

describe('operating a hub in the web UI', function () {
  this.timeout(120_000);
  let browser: Browser;
  let hub: HubProcess;
  let origin: string;

  const createOperatorCode = async (): Promise<string> =>
    ((await requestLocalHub(hub.dataDir, 'page_code')) as { code: string }).code;

  async function open(url: string, code: string): Promise<Page> {
    const page = await (await browser.newContext()).newPage();
    page.setDefaultTimeout(20_000);
    await page.goto(`${origin}${url}#${code}`);
    return page;
  }

  before(async function () {
    if (CHROME === undefined) return this.skip();
    [hub, browser] = await Promise.all([startHub({ args: ['--no-rate-limit'] }), launchChrome()]);
    origin = `http://ctx-hub.localhost:${hub.port}`;
    await operate(hub, 'invite', 'rit');
  });
  afterEach(() => Promise.all(browser.contexts().map((context) => context.close())));
  after(async () => {
    if (CHROME === undefined) return;
    await browser.close();
    await hub.kill9();
    removeTempDirs();
  });

  for (const way of ['link', 'code'])
    it(`says how to get Invite, and the ${way} of "ctx hub open" adds it to For you`, async () => {
      const { token } = await registerClient(hub, way, 'ada@laptop');
      const session = await openSession({ address: hub.address, token });
      const page = await open('/join', await session.requestSignInCode());
      await session.close();
      await page.getByRole('link', { name: 'Invite' }).click();
      await page.getByText('ctx hub open', { exact: true }).waitFor();
      assert.deepEqual(await listAccessibilityViolations(page), []);

      if (way === 'link') await (await page.context().newPage()).goto(`${origin}/join#${await createOperatorCode()}`);
      else {
        await page.getByRole('textbox').fill(await createOperatorCode());
        await page.keyboard.press('Enter');
      }
      await page.getByRole('button', { name: 'Invite…' }).waitFor();
      await page.getByRole('link', { name: 'For you' }).click();
      await page.getByText('Nothing is waiting').waitFor();
    });

  it('keeps the choices of an invitation after an error, and takes Rita for rita', async () => {
    const page = await open('/hub', await createOperatorCode());
    await page.getByRole('button', { name: 'Invite…' }).click();
    await page.getByLabel('Only a browser').check();
    await page.getByLabel('Read only').check();
    await page.getByLabel('Name').fill('Admin');
    await page.keyboard.press('Enter');
    await page.getByRole('alert').getByText('"admin" is reserved').waitFor();

    // On the way, the name is that of a user, whose role can't be chosen.
    await page.getByLabel('Name').fill('Rit');
    await page.getByText('rit is already').waitFor();
    await page.keyboard.type('a');
    await page.getByText('will be rita').waitFor();
    await page.keyboard.press('Enter');
    await page.getByText(/Send rita this link.*the reader role/).waitFor();
  });

  it('changes a role', async () => {
    const page = await open('/hub', await createOperatorCode());
    await page.getByRole('button', { name: 'Role… rit', exact: true }).click();
    await page.getByText('ctx hub role rit operator').waitFor();
    assert.deepEqual(await listAccessibilityViolations(page), []);
    await page.getByLabel('Read only').check();
    await page.keyboard.press('Enter');
    await page.getByRole('button', { name: 'Close' }).click();
    await page.getByRole('row', { name: /^rit reader/ }).waitFor();
    assert.match(JSON.stringify(await operate(hub, 'audit')), /"by":"admin","person":"rit","role":"reader"/);
  });
});
