/** A record's text and diagrams in a real browser. A server on this machine stands in for an attacker's. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import http from 'node:http';
import type { Browser, Page } from 'playwright-core';
import { openSession } from '../../../core/client/transport/hub-session';
import type { DecisionRecord } from '../../../core/records/record';
import { CHROME, launchChrome } from '../../support/chrome';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { freePort } from '../../support/ports';
import { removeTempDirs } from '../../support/processes';
import { recordContent } from '../../support/record-content';
import { shared } from '../../support/shared-entry';

const fence = (source: string): string => `\`\`\`mermaid\n${source}\n\`\`\``;
const FLOWCHART = 'flowchart LR\n  Cart --> Queue';

describe("a record's text in the web UI", () => {
  let hub: HubProcess;
  let browser: Browser;
  let canary: http.Server;
  let canaryUrl: string;
  let canaryRequests: string[];
  let projectCount = 0;

  /** Shares the records from a new project, and opens the last one. */
  async function openRecord(...records: readonly Partial<DecisionRecord>[]) {
    const { token } = await registerClient(hub, `project-${++projectCount}`, 'ada@laptop');
    const session = await openSession({ address: hub.address, token });
    const results = await session.publish(
      records.map((record, index) => shared(`record-${index}`, { content: recordContent(record) })),
    );
    const code = await session.requestSignInCode();
    await session.close();
    const sequences = results.map((result) =>
      'sequence' in result ? result.sequence : assert.fail(JSON.stringify(result)),
    );
    const page = await browser.newPage();
    const requests: string[] = [];
    page.on('request', (request) => requests.push(request.url()));
    await page.goto(`http://ctx-hub.localhost:${hub.port}/e/${sequences.at(-1) ?? 0}`);
    await page.getByRole('textbox').fill(code);
    await page.keyboard.press('Enter');
    return { page, requests, sequences };
  }

  /** Waits until the browser has decoded a diagram. @returns its SVG text */
  const readDiagram = (page: Page, index = 0): Promise<string> =>
    page
      .locator('.diagram img')
      .nth(index)
      .evaluate(async (image: HTMLImageElement) => {
        await image.decode();
        return decodeURIComponent(image.src);
      });

  before(async function () {
    if (CHROME === undefined) return this.skip();
    const port = await freePort();
    canaryUrl = `http://127.0.0.1:${port}`;
    canary = http.createServer((request, response) => {
      canaryRequests.push(request.url ?? '');
      response.end();
    });
    await new Promise<void>((resolve) => canary.listen(port, '127.0.0.1', resolve));
    [hub, browser] = await Promise.all([startHub({ args: ['--no-rate-limit'] }), launchChrome()]);
  });
  beforeEach(() => (canaryRequests = []));
  afterEach(() => Promise.all(browser.contexts().map((context) => context.close())));
  after(async () => {
    if (CHROME === undefined) return;
    await browser.close();
    canary.close();
    await hub.kill9();
    removeTempDirs();
  });

  it('draws a diagram in the current theme, and shows the source and the reason if it is invalid or too large', async () => {
    const tooLarge = `flowchart LR\n${Array.from({ length: 501 }, (_, index) => `a --> n${index}`).join('\n')}`;
    const { page } = await openRecord({
      document: ['flowchart LR\n  A --> -->', tooLarge, FLOWCHART].map(fence).join('\n\n'),
    });
    const light = await readDiagram(page);
    assert.match(light, />Queue</);
    const [invalid = '', oversized = ''] = await page.locator('.diagram').allInnerTexts();
    assert.match(invalid, /can’t be drawn.*line 2[^]*A --> -->/);
    assert.match(oversized, /too large[^]*a --> n500/);
    const lightImage = await page.locator('.diagram img').elementHandle();
    await page.emulateMedia({ colorScheme: 'dark' });
    await lightImage.waitForElementState('hidden');
    assert.notEqual(await readDiagram(page), light);
  });

  it('runs and loads nothing for a hostile diagram, link or HTML block', async () => {
    const run = `fetch('${canaryUrl}/script')`;
    const diagrams = [
      `%%{init: {"securityLevel": "loose", "themeCSS": "@import url(${canaryUrl}/css); g { fill: url(${canaryUrl}/fill) }"}}%%
flowchart LR
  A["<img src='${canaryUrl}/label' onerror='alert(1)'>"] --> B["<a href='${canaryUrl}/anchor'>B</a>"]
  click A "${canaryUrl}/click"
  click B "javascript:alert(1)"`,
      `flowchart LR\n  A@{ img: "${canaryUrl}/shape", label: "Shape" } --> B`,
    ];
    const { page, requests } = await openRecord({
      document: [
        ...diagrams.map(fence),
        `<script>${run}</script>`,
        `<img src="${canaryUrl}/img" onerror="${run}"><iframe src="${canaryUrl}/frame"></iframe>`,
        `<style>@import url(${canaryUrl}/style);</style><meta http-equiv="refresh" content="0;url=${canaryUrl}/go">`,
        `<details open ontoggle="${run}"><summary onclick="${run}">More</summary>\n\nText\n\n</details>`,
        `[one](javascript:alert(1)) <a href="javascript:alert(1)">two</a> ![three](${canaryUrl}/image)`,
      ].join('\n\n'),
    });
    const dialogs: string[] = [];
    page.on('dialog', (dialog) => {
      dialogs.push(dialog.message());
      void dialog.dismiss();
    });
    const address = page.url();
    for (const index of diagrams.keys()) {
      await readDiagram(page, index);
      const image = page.locator('.diagram img').nth(index);
      const { width = 0, height = 0 } = (await image.boundingBox()) ?? {};
      for (const share of [0.2, 0.8]) await image.click({ position: { x: width * share, y: height / 2 } });
    }
    assert.equal(
      await page
        .locator('.fields :is(a, script, style, meta, iframe, [ontoggle], [onclick], :not(.diagram-frame) > img)')
        .count(),
      0,
    );
    // Even code that took over Mermaid could reach neither the hub nor another server.
    const outcomes = await page.workers()[0]?.evaluate(
      (urls) =>
        Promise.all(
          urls.map((url) =>
            fetch(url, { mode: 'no-cors' }).then(
              () => 'sent',
              () => 'blocked',
            ),
          ),
        ),
      ['/v1/entries', `${canaryUrl}/worker`],
    );
    assert.deepEqual(outcomes, ['blocked', 'blocked']);
    assert.deepEqual([page.url(), page.context().pages().length, dialogs], [address, 1, []]);
    assert.deepEqual(
      requests.filter((url) => url.startsWith(canaryUrl)),
      [],
    );
    // The browser can reach the canary, so its silence means something.
    await page.goto(`${canaryUrl}/control`);
    assert.deepEqual(
      canaryRequests.filter((url) => url !== '/favicon.ico'),
      ['/control'],
    );
  });

  it("draws a diagram under a VS Code webview's policy, from the same file", async () => {
    const page = await browser.newPage();
    await page.route('**/diagrams.js', (route) =>
      route.fulfill({ contentType: 'text/javascript', body: fs.readFileSync('dist/diagrams.js') }),
    );
    await page.goto(canaryUrl);
    await page.setContent(`<meta http-equiv="Content-Security-Policy"
      content="default-src 'none'; script-src 'nonce-a'; worker-src blob:; img-src data:">
      <pre><code class="language-mermaid">${FLOWCHART}</code></pre><script nonce="a" src="/diagrams.js"></script>`);
    assert.match(await readDiagram(page), />Queue</);
  });
});
