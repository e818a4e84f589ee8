/** Mirrored guides in a real browser. A local server simulates the attacker's site. */

import assert from 'node:assert/strict';
import http from 'node:http';
import type { Browser, Page } from 'playwright-core';
import { openSession } from '../../../core/client/transport/hub-session';
import { CHROME, launchChrome } from '../../support/chrome';
import { hubCommand } from '../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { freePort } from '../../support/ports';
import { removeTempDirs } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { createRepository, formatAdr } from '../../support/record-repository';

const ANSWER = 'A failed job is parked.';
const HOSTILE_PATH = 'docs/a b&c#d+%.md';

const formatHostile = (url: string, run = `fetch('${url}/script')`): string =>
  [
    `# Hostile <iframe src="${url}/title">`,
    `<script>${run}</script>`,
    `<img src="${url}/img" onerror="${run}"><iframe src="${url}/frame"></iframe>`,
    `<style>@import url(${url}/style);</style><meta http-equiv="refresh" content="0;url=${url}/go">`,
    `<details open ontoggle="${run}"><summary onclick="${run}">More</summary>\n\nText\n\n</details>`,
    `[one](javascript:alert(1)) <a href="javascript:alert(1)">two</a> ![three](${url}/image) [four](//other/README.md)`,
  ].join('\n\n');

describe('guides in the web UI', () => {
  let hub: HubProcess;
  let browser: Browser;
  let canary: http.Server;
  let token: string;
  const canaryRequests: string[] = [];

  async function open(path: string): Promise<Page> {
    const session = await openSession({ address: hub.address, token });
    const code = await session.requestSignInCode();
    await session.close();
    const page = await browser.newPage();
    await page.goto(`http://ctx-hub.localhost:${hub.port}${path}`);
    await page.getByRole('textbox').fill(code);
    await page.keyboard.press('Enter');
    return page;
  }

  const waitForTitle = (page: Page, title: string) => page.locator('#title', { hasText: title }).waitFor();

  before(async function () {
    if (CHROME === undefined) return this.skip();
    const port = await freePort();
    canary = http.createServer((request, response) => {
      canaryRequests.push(request.url ?? '');
      response.end();
    });
    await new Promise<void>((resolve) => canary.listen(port, '127.0.0.1', resolve));
    [hub, browser] = await Promise.all([startHub({ args: ['--no-rate-limit'] }), launchChrome()]);
    const { dir } = createRepository({
      'README.md': '# Shop\n\nSee [the workers](docs/workers#retries).',
      'docs/workers.md': `# Workers\n\n${'Wait.\n\n'.repeat(40)}## Retries\n\n${ANSWER}\n`,
      'docs/tape.md': '---\nstatus: deprecated\nowner: <b>Ops\nstale_after: 2020-01-05\n---\n# Tapes\n\nRestore.',
      'docs/adr/0001-queue.md': formatAdr('1. Use a queue', 'Accepted', 'Each job waits.'),
      [HOSTILE_PATH]: formatHostile(`http://127.0.0.1:${port}`),
    });
    succeeded(await hubCommand(hub.dataDir, 'mirror', dir, '--guides', '--yes'));
    ({ token } = await registerClient(hub, 'web', 'ada@laptop'));
  });
  afterEach(() => Promise.all(browser.contexts().map((context) => context.close())));
  after(async () => {
    if (CHROME === undefined) return;
    await browser.close();
    canary.close();
    await hub.kill9();
    removeTempDirs();
  });

  it('lists a guide among the entries, and opens it at its passage', async () => {
    const page = await open('/');
    await page.locator('#search').fill('failed job parked');
    await page.locator('.record .passage', { hasText: ANSWER }).waitFor();
    await page.waitForFunction(() => (document.querySelector('.entry')?.scrollTop ?? 0) > 0);
    assert.deepEqual(await page.locator('.row .title').allTextContents(), ['Workers', 'Use a queue']);
    assert.match(await page.locator('.row[aria-current]').innerText(), /\nshop\s+Retries: A failed/);
    await page.keyboard.press('ArrowDown');
    await waitForTitle(page, 'Use a queue');
    await page.keyboard.press('ArrowUp');
    await waitForTitle(page, 'Workers');
    await page.locator('.side').getByRole('link', { name: 'Guides' }).click();
    await page.getByText('1 guide, most relevant first', { exact: true }).waitFor();
  });

  it('opens the first result at its passage on a phone, which lays it out unseen', async () => {
    const page = await open('/');
    await page.setViewportSize({ width: 390, height: 780 });
    await page.locator('#search').fill('failed job parked');
    await page.locator('.record .passage', { hasText: ANSWER }).waitFor({ state: 'attached' });
    await page.locator('.row').first().click();
    await page.waitForFunction(() => (document.querySelector('.entry')?.scrollTop ?? 0) > 0);
  });

  it('opens a project with its README, and follows a link to another guide', async () => {
    const page = await open('/projects/shop');
    await page.getByText('1 entry and 4 guides').waitFor();
    await page.getByRole('link', { name: 'the workers' }).click();
    await waitForTitle(page, 'Workers');
    await page.goto(new URL('/g/shop/docs/missing.md', page.url()).href);
    await page.getByText('This guide doesn’t exist').waitFor();
  });

  it('says that a guide is deprecated, who owns it and when its review was due', async () => {
    const page = await open('/?q=tapes');
    await page.locator('.row.past', { hasText: /deprecated.*owner: <b>Ops.*overdue since 2020-01-05/ }).waitFor();
    await page.locator('article .notice', { hasText: 'This guide is deprecated' }).waitFor();
    assert.match(await page.locator('article .facts').innerText(), /Owner: <b>Ops[^]*Review overdue since .*2020/);
    await page.goto(new URL('/g/shop/docs/workers.md', page.url()).href);
    await page.locator('.tree a', { hasText: /^Tapes\s*deprecated$/ }).waitFor();
  });

  it('runs and loads nothing for a hostile guide', async () => {
    const page = await open(`/g/shop/${HOSTILE_PATH.split('/').map(encodeURIComponent).join('/')}?q=hostile`);
    await page.getByText('Markdown source').click();
    await page.locator('.row', { hasText: '<iframe' }).waitFor();
    assert.equal(
      await page.locator('main :is(.record a, script, style, meta, iframe, img, [ontoggle], [onclick])').count(),
      0,
    );
    assert.deepEqual(canaryRequests, []);
  });
});
