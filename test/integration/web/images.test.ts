/** A mirrored guide's images in a real browser. A local server stands for another site. */

import assert from 'node:assert/strict';
import http from 'node:http';
import type { Browser, Locator, Page } from 'playwright-core';
import { openSession } from '../../../core/client/transport/hub-session';
import { CHROME, launchChrome } from '../../support/chrome';
import { hubCommand } from '../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { createPng, formatIllustratedEntry, formatSvg } from '../../support/images';
import { freePort } from '../../support/ports';
import { removeTempDirs, until } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { newUpstream } from '../../support/upstream';

const SAFARI =
  'Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/18.5 Safari/605.1.15';

const formatHostileSvg = (url: string, run = `document.documentElement.id = 'ran'; fetch('${url}/script')`): string =>
  formatSvg(
    [
      `<script>${run}</script><image href="${url}/image" onerror="${run}"/>`,
      `<style>@import url(${url}/style);</style>`,
      `<foreignObject><iframe xmlns="http://www.w3.org/1999/xhtml" src="${url}/frame"/></foreignObject>`,
    ].join('\n'),
  );

const readWidth = (image: Locator): Promise<number> => image.evaluate((img: HTMLImageElement) => img.naturalWidth);
const waitForWidth = (image: Locator, width: number): Promise<unknown> =>
  until('the image is shown', async () => (await readWidth(image)) === width);

describe('images in the web UI', () => {
  let hub: HubProcess;
  let browser: Browser;
  let otherSite: http.Server;
  let token: string;
  const otherRequests: string[] = [];

  async function open(userAgent?: string, address = '/g/shop/docs/steps.md'): Promise<Page> {
    const session = await openSession({ address: hub.address, token });
    const code = await session.requestSignInCode();
    await session.close();
    const page = await browser.newPage(userAgent === undefined ? {} : { userAgent });
    await page.goto(`http://localhost:${hub.port}${address}`);
    await page.getByRole('textbox').fill(code);
    await page.keyboard.press('Enter');
    return page;
  }

  before(async function () {
    if (CHROME === undefined) return this.skip();
    const port = await freePort();
    otherSite = http.createServer((request, response) => {
      otherRequests.push(request.url ?? '');
      response.end();
    });
    await new Promise<void>((resolve) => otherSite.listen(port, '127.0.0.1', resolve));
    [hub, browser] = await Promise.all([startHub({ args: ['--no-rate-limit'] }), launchChrome()]);
    const url = `http://127.0.0.1:${port}`;
    const { dir } = newUpstream('shop', {
      'docs/steps.md': `# Steps\n\n![Wide](wide.png)\n\n![Hostile](hostile.svg) ![Pixel](${url}/pixel.png) ![Gone](gone.png)\n\n${'Wait.\n\n'.repeat(400)}![Last](last.png)`,
      '.context/LEARNINGS.md': formatIllustratedEntry('queue', 'images/queue.png'),
      '.context/images/queue.png': createPng(2000, 300),
      'docs/wide.png': createPng(3000, 300),
      'docs/last.png': createPng(20, 20),
      'docs/hostile.svg': formatHostileSvg(url),
    });
    succeeded(await hubCommand(hub.dataDir, 'mirror', dir, '--guides', '--images', '--yes'));
    ({ token } = await registerClient(hub, 'web'));
  });
  afterEach(() => Promise.all(browser.contexts().map((context) => context.close())));
  after(async () => {
    if (CHROME === undefined) return;
    await browser.close();
    otherSite.close();
    await hub.kill9();
    removeTempDirs();
  });

  it('appear in an entry, and fit its column', async () => {
    const page = await open(undefined, '/e/1');
    const image = page.getByAltText('The queue');
    await waitForWidth(image, 2000);
    assert.equal(
      (await image.boundingBox())?.width,
      (await page.locator('.fields > p', { has: image }).boundingBox())?.width,
    );
  });

  for (const [way, userAgent] of [['a cookie'], ["Safari's header", SAFARI]]) {
    it(`load lazily with ${way ?? ''}, fit the column, and open at full size`, async () => {
      const page = await open(userAgent);
      const wide = page.getByAltText('Wide');
      const last = page.getByAltText('Last');
      await waitForWidth(wide, 3000);
      await waitForWidth(page.getByAltText('Hostile'), 320);
      assert.equal((await page.context().cookies()).length, userAgent === undefined ? 1 : 0);
      assert.equal((await wide.boundingBox())?.width, (await page.locator('.record').boundingBox())?.width);
      await page.getByText("(gone.png isn’t shown: not among the project's files)").waitFor();
      assert.notEqual(await readWidth(last), 20);
      await wide.click();
      await waitForWidth(page.locator('dialog img'), 3000);
      assert.equal((await page.locator('dialog img').boundingBox())?.width, 3000);
      await page.keyboard.press('Escape');
      await page.locator('dialog').waitFor({ state: 'detached' });
      await last.scrollIntoViewIfNeeded();
      await waitForWidth(last, 20);
      assert.deepEqual(otherRequests, []);
    });
  }

  it("run and load nothing for an SVG, also when the image's address is opened", async () => {
    const page = await open();
    const src = (await page.getByAltText('Hostile').getAttribute('src')) ?? '';
    // The hub accepts its cookie only from its own pages.
    await page.evaluate((address) => location.assign(address), src);
    await page.waitForURL(/\/v1\/image/);
    const facts = await page.evaluate(() => [document.documentElement.localName, document.documentElement.id, origin]);
    assert.deepEqual(facts, ['svg', '', 'null']);
    assert.deepEqual(otherRequests, []);
  });
});
