/** A real browser signs in without ctx, by link and by single sign-on. Skipped if Chromium or Chrome isn't installed. */

import assert from 'node:assert/strict';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import { openSession } from '../../../core/client/transport/hub-session';
import { requestLocalHub } from '../../../core/machine/local-hub/control-client';
import { listAccessibilityViolations } from '../../support/accessibility';
import { CHROME, launchChrome } from '../../support/chrome';
import { type Layout, onLayout, OVER_POSTGRES, untilNodesKnowEachOther } from '../../support/deployments';
import { filesWith } from '../../support/files-with';
import { published } from '../../support/hub-log';
import { type HubProcess, registerClient } from '../../support/hub-process';
import { operate } from '../../support/people';
import { until } from '../../support/processes';
import { CompanyProvider, signInWithFetch, submitSignInForm } from '../../support/sign-in/company-provider';

const getOrigin = ({ port }: HubProcess): string => `http://ctx-hub.localhost:${port}`;
const fetchStatus = (page: Page, path: string): Promise<number> =>
  page.evaluate(async (url) => (await fetch(url)).status, path);

async function expectPage(page: Page, heading: string, text: RegExp): Promise<void> {
  await page.getByRole('heading', { name: heading }).waitFor();
  await page.getByText(text).waitFor();
}

describe('signing in with only a browser', () => {
  let browser: Browser;

  before(async function () {
    if (CHROME === undefined) return this.skip();
    browser = await launchChrome();
  });
  after(() => (browser as Browser | undefined)?.close());

  function defineCases(getLayout: () => Layout): void {
    let provider: CompanyProvider | undefined;
    /** Every sign-in starts on the first node, and ends on the last. */
    let first: HubProcess;
    let last: HubProcess;
    let context: BrowserContext;
    let page: Page;

    before(async () => {
      const { hubs, restart } = getLayout();
      const redirectUri = `${getOrigin(hubs.at(-1) ?? hubs[0])}/sign-in/callback`;
      provider = await CompanyProvider.start(undefined, redirectUri);
      provider.groups.set('sam', ['sales']);
      await restart([...provider.hubFlags, '--sso-web-redirect-uri', redirectUri]);
      first = hubs[0];
      last = hubs.at(-1) ?? first;
      await untilNodesKnowEachOther(first);
      const session = await openSession({ address: last.address, token: (await registerClient(last, 'shop')).token });
      await session.publish([published('cents', 'Prices are in cents')]);
      await session.close();
    });
    after(() => provider?.close());
    beforeEach(async () => {
      context = await browser.newContext();
      page = await context.newPage();
    });
    afterEach(() => context.close());

    const invite = async (...args: readonly string[]): Promise<string> =>
      (await operate<{ link: string }>(first, 'invite', ...args, '--browser', '--address', last.address)).link;

    async function useLink(link: string): Promise<void> {
      await page.goto(link);
      await page.getByRole('button', { name: 'Sign in' }).click();
    }

    function assertNotLogged(secret: string): void {
      for (const hub of getLayout().hubs) {
        assert.deepEqual(filesWith(hub.dataDir, secret), []);
        assert.ok(!(hub.process.stdout() + hub.process.stderr()).includes(secret));
      }
    }

    it('a link survives a preview, opens the requested page, and gives the role until the user is removed', async () => {
      await page.goto(`${getOrigin(last)}/e/1`);
      await page.getByRole('button', { name: 'single sign-on' }).waitFor();
      const link = await invite('lena', '--role', 'operator');
      await page.goto(link);
      await expectPage(page, 'You’re invited', /works once/);
      assert.equal(page.url(), `${getOrigin(last)}/join`);
      assert.deepEqual(await listAccessibilityViolations(page), []);

      await useLink(link);
      await page.getByRole('heading', { name: 'Prices are in cents' }).waitFor();
      assert.equal(page.url(), `${getOrigin(last)}/e/1`);
      assert.equal(await fetchStatus(page, '/v1/hub'), 200);
      await operate(first, 'client', 'grant', 'lena', '--origins', 'billing');
      await until('the read limit applies', async () => (await fetchStatus(page, '/v1/entries/1')) === 404);
      await operate(first, 'remove', 'lena');
      await expectPage(page, 'Sign in to', /access was revoked/);
      await page.reload();
      await expectPage(page, 'Sign in to', /access was revoked/);
    });

    it('explains a used, expired or revoked link, and logs no secret', async () => {
      const request = { name: 'eli', browser: true, valid_ms: 1, addresses: [last.address] };
      const expired = (await requestLocalHub(first.dataDir, 'person_invite', request)) as { line: string };
      const used = await invite('uma');
      await useLink(getOrigin(first) + '/join' + new URL(used).hash);
      await page.getByRole('button', { name: 'Sign out' }).waitFor();
      await context.clearCookies();
      const revoked = await invite('rex');
      await operate(first, 'remove', 'rex');
      for (const [link, reason] of [
        [used, /This link was used on/],
        [expired.line, /This link expired on/],
        [revoked, /your access was revoked/],
      ] as const) {
        await useLink(link);
        await expectPage(page, 'This link didn’t work', reason);
        assert.deepEqual(await context.cookies(), []);
        assertNotLogged(link.slice(-32));
      }
    });

    it('single sign-on opens the requested page, and keeps a removed user out', async () => {
      await page.goto(`${getOrigin(first)}/e/1?q=cents`);
      await page.getByRole('button', { name: 'single sign-on' }).click();
      await submitSignInForm(page, 'ada');
      await page.getByRole('heading', { name: 'Prices are in cents' }).waitFor();
      assert.equal(page.url(), `${getOrigin(last)}/e/1?q=cents`);
      await operate(first, 'remove', 'ada');
      await expectPage(page, 'Sign in to', /access was revoked/);
      await page.getByRole('button', { name: 'single sign-on' }).click();
      await expectPage(page, 'You weren’t signed in', /ada was removed from this hub/);
    });

    it('finishes on another node, but only once and with the right state', async () => {
      const request = page.waitForRequest(/\/auth\?/);
      await page.goto(`${getOrigin(first)}/sign-in`);
      const callback = await signInWithFetch((await request).url(), 'grace');
      await page.goto(callback.replace('state=', 'state=x'));
      await expectPage(page, 'You weren’t signed in', /wasn't started in this browser/);
      await page.goto(callback);
      await page.getByTitle('Signed in as grace@browser').waitFor();
      await page.goto(callback);
      await expectPage(page, 'You weren’t signed in', /out of date/);
      assertNotLogged(new URL(callback).searchParams.get('code') ?? '');
    });

    it('finishes two sign-ins that are open at once, and signs both tabs out', async () => {
      const tabs = [page, await context.newPage()];
      const callbacks: string[] = [];
      for (const [index, tab] of tabs.entries()) {
        const request = tab.waitForRequest(/\/auth\?/);
        await tab.goto(`${getOrigin(first)}/e/1?q=tab${index}#context`);
        await tab.getByRole('button', { name: 'single sign-on' }).click();
        callbacks.push(await signInWithFetch((await request).url(), 'tim'));
      }
      for (const [index, tab] of tabs.entries()) {
        await tab.goto(callbacks[index] ?? '');
        await tab.getByRole('heading', { name: 'Prices are in cents' }).waitFor();
        assert.equal(tab.url(), `${getOrigin(last)}/e/1?q=tab${index}&section=context`);
      }
      await page.getByRole('button', { name: 'Sign out' }).click();
      await expectPage(page, 'Sign in to', /You’re signed out/);
      await expectPage(tabs[1] ?? page, 'Sign in to', /session has ended/);
    });

    it("says so if signing out didn't reach the hub, or didn't end the session", async () => {
      await useLink(await invite('noa'));
      const confirmButton = page.getByRole('dialog').getByRole('button', { name: 'Sign out' });
      await page.getByRole('button', { name: 'Sign out' }).click();
      await page.route('**/v1/page/sign-in', (route) => route.abort(), { times: 1 });
      await confirmButton.click();
      await expectPage(page, 'You’re still signed in', /isn’t responding/);
      await page.getByRole('button', { name: 'Close' }).click();
      const json = { ended: false, reason: 'The cluster has no leader.' };
      await page.route('**/v1/page/sign-in', (route) => route.fulfill({ json }), { times: 1 });
      await page.getByRole('navigation').getByRole('button', { name: 'Sign out' }).click();
      await confirmButton.click();
      await expectPage(page, 'Sign in to', /session wasn’t ended.*no leader/);
    });

    it('explains a redirect to another site, and a missing claim', async () => {
      await page.goto(`${getOrigin(first)}/sign-in?next=${provider?.url ?? ''}`);
      await expectPage(page, 'You weren’t signed in', /isn't a page of this hub/);
      await page.goto(`${getOrigin(first)}/sign-in`);
      await submitSignInForm(page, 'sam');
      await expectPage(page, 'You weren’t signed in', /doesn't have groups=engineering/);
    });
  }

  onLayout('in a cluster', 'three nodes', defineCases);
  onLayout('in a cluster', OVER_POSTGRES, defineCases);
});
