/** A record's text and diagrams in a real browser. A server on this machine simulates an attacker's server. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import http from 'node:http';
import type { Browser, Page } from 'playwright-core';
import { openSession } from '../../../core/client/transport/hub-session';
import type { DecisionRecord } from '../../../core/documents/records/record';
import { DIAGRAM_TIMEOUT_MS } from '../../../core/reading/diagrams/limits';
import { changeAccess } from '../../support/access';
import { CHROME, launchChrome } from '../../support/chrome';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { freePort } from '../../support/ports';
import { removeTempDirs } from '../../support/processes';
import { recordContent } from '../../support/record-content';
import { shared } from '../../support/shared-entry';
import { visitPage } from '../../support/web-ui-client';

const fence = (source: string): string => `\`\`\`mermaid\n${source}\n\`\`\``;
const FLOWCHART = 'flowchart LR\n  Cart --> Queue';

describe("a record's text in the web UI", () => {
  let hub: HubProcess;
  let browser: Browser;
  let canary: http.Server;
  let canaryUrl: string;
  let canaryRequests: string[];
  let projectCount = 0;

  /**
   * Shares the records from a new project.
   * @returns their numbers, and a sign-in code
   */
  async function shareRecords(...records: readonly Partial<DecisionRecord>[]) {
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
    return { sequences, code };
  }

  /** Shares the records, and opens the last one. */
  async function openRecord(...records: readonly Partial<DecisionRecord>[]) {
    const { sequences, code } = await shareRecords(...records);
    const page = await browser.newPage();
    const requests: string[] = [];
    page.on('request', (request) => requests.push(request.url()));
    await page.goto(`http://ctx-hub.localhost:${hub.port}/e/${sequences.at(-1) ?? 0}`);
    await page.getByRole('textbox').fill(code);
    await page.keyboard.press('Enter');
    return { page, requests, sequences };
  }

  /**
   * Waits until the browser has decoded a diagram.
   * @returns its SVG text
   */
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

  it("shows a record's front matter, outline, HTML, alerts and footnotes, and loads no diagram renderer", async () => {
    const filler = 'Orders wait in line. '.repeat(150);
    const document = `---
deciders: [Ada, Bob]
---

## Context

> [!WARNING]
> Orders get lost.[^loss] See [the options](#whats-left).

${filler}

### Load

| Day | Orders |
| --- | -----: |
| Mon<br>Tue | 12 &mdash; 14 |

## Decision

- [x] Queue
- [ ] Retry

<details><summary>Benchmark</summary>

It is **fast**.

</details>

## What's left?

${filler}

[^loss]: Twice in May.`;
    const { page, requests } = await openRecord({ document });
    const record = page.locator('.record');
    await record.getByRole('row', { name: 'deciders Ada, Bob' }).waitFor();
    const sections = ['Context', 'Decision', "What's left?"];
    assert.deepEqual(await record.getByRole('heading', { level: 2 }).allTextContents(), sections);
    await record.getByRole('button', { name: 'On this page' }).click();
    assert.deepEqual(
      await record.getByRole('navigation').getByRole('link').allTextContents(),
      sections.toSpliced(1, 0, 'Load'),
    );
    await page.keyboard.press('Escape');
    assert.deepEqual(await record.getByRole('cell').allInnerTexts(), [
      'Ada, Bob',
      'docs/adr/0011-sessions.md',
      'Mon\nTue',
      '12 — 14',
    ]);
    assert.match(await record.getByRole('note').innerText(), /^Warning\s+Orders get lost\.1 See the options\.$/);
    assert.equal(await record.getByRole('checkbox', { checked: true }).count(), 1);
    assert.equal(await record.getByText('fast', { exact: true }).isVisible(), false);
    await record.getByText('Benchmark').click();
    await record.getByText('fast', { exact: true }).waitFor();

    const waitForView = (id: string): Promise<unknown> =>
      page.waitForFunction((selector) => {
        const { top = -1 } = window.document.querySelector(selector)?.getBoundingClientRect() ?? {};
        return top >= 0 && top < innerHeight;
      }, `#${id}`);
    await record.getByRole('link', { name: 'Footnote 1' }).click();
    await waitForView('text-fn-1');
    await record.getByRole('link', { name: 'the options' }).click();
    await waitForView('text-whats-left');
    await page.reload();
    await waitForView('text-whats-left');

    await page.getByText('Markdown source').click();
    await page.getByText('[the options](#whats-left)').waitFor();
    assert.deepEqual(
      requests.filter((url) => url.includes('diagrams')),
      [],
    );
  });

  it("links numbers and relative links to the project's records, and shows where a misleading link leads", async () => {
    const { page, sequences } = await openRecord(
      { path: 'docs/adr/0023-queue.md', label: 'ADR-23', title: 'Use a queue', document: 'Yes.' },
      {
        document: `See ADR-23, [the queue](0023-queue.md#load) and [its page](0023-queue.html), but not ADR-99,
billing/ADR-23 or ADR-11. Read [the manual](https://docs.example/a) at [docs.example](https://evil.example/).`,
      },
    );
    await page.getByRole('link', { name: 'the manual', exact: true }).waitFor();
    const queue = `/e/${sequences[0] ?? 0}`;
    assert.deepEqual(
      await page.locator('.record a').evaluateAll((links) => links.map((link) => link.getAttribute('href'))),
      [queue, `${queue}?section=load`, queue, 'https://docs.example/a', 'https://evil.example/'],
    );
    assert.match(
      await page.locator('.record p').innerText(),
      /the manual at docs.example \(https:..evil.example.\)\.$/,
    );
  });

  it('opens a link with a fragment at that section, whether or not the user has signed in yet', async () => {
    const titles = ['Context', 'Rollback', 'First steps', 'Übergabe'];
    const document = titles.map((title) => `## ${title}\n\n${'Wait.\n\n'.repeat(40)}`).join('');
    const { sequences, code } = await shareRecords({ document });
    const url = `http://ctx-hub.localhost:${hub.port}/e/${sequences[0] ?? 0}`;
    const page = await browser.newPage();
    const expectSection = (title: string): Promise<void> => page.locator('h2:focus', { hasText: title }).waitFor();
    await page.goto(`${url}#rollback`);
    await page.getByRole('textbox').fill(code);
    await page.keyboard.press('Enter');
    await expectSection('Rollback');
    // The second link looks much like a sign-in code, and the third doesn't load the page again.
    for (const [link, title] of [
      ['#rollback', 'Rollback'],
      ['#first-steps', 'First steps'],
      ['?section=first-steps#%C3%BCbergabe', 'Übergabe'],
    ] as const) {
      await page.goto(url + link);
      await expectSection(title);
    }
    await page.goto(`${url}#no-such-section`);
    await page.locator('#title:focus').waitFor();
    await page.goto(`http://ctx-hub.localhost:${hub.port}/projects#top`);
    await page.getByRole('heading', { name: 'Projects' }).waitFor();
  });

  it("shows all of a table's text in an entry's field, and no link definition", async () => {
    const { page } = await openRecord({ document: '## Summary\n[summary]: #summary\n\nBack up daily.' });
    await page.locator('.record').getByRole('heading', { name: 'Summary' }).waitFor();
    assert.doesNotMatch(await page.locator('.record').innerText(), /#summary/);
    const table = '| Command | Verdict |\n|-|-|\n| `dump | gzip` | [never] | at night |';
    const content = `Back up\n\n**Context**: Two ways.\n\n${table}\n\n**Decision**: None.\n\n[never]: https://a.example/`;
    const session = await openSession({ address: hub.address, token: (await registerClient(hub, 'tables')).token });
    const [result] = await session.publish([shared('table', { content })]);
    await session.close();
    await page.goto(`http://ctx-hub.localhost:${hub.port}/e/${result && 'sequence' in result ? result.sequence : 0}`);
    await page.getByRole('link', { name: 'never', exact: true }).waitFor();
    const cells = await page.getByRole('cell').allInnerTexts();
    assert.deepEqual(cells, ['dump | gzip', 'never (https://a.example/) | at night']);
    assert.doesNotMatch(await page.locator('.fields').innerText(), /\[never\]/);
  });

  it('says why an image or the formatting is missing', async () => {
    const images = `![Flow](../img/flow.png) ![][a]\n\n[a]: <data:image/png;base64,${'A'.repeat(210_000)}>`;
    const { page, sequences } = await openRecord(
      { path: 'docs/adr/0001-long.md', label: 'ADR-1', document: 'Orders wait in line. '.repeat(10_000) },
      { document: `${images}\n\n## Decision` },
    );
    await page.locator('.record').getByRole('heading', { name: 'Decision' }).waitFor();
    assert.equal(
      await page.locator('.record p').innerText(),
      'Image: Flow (../img/flow.png in the repository; the hub has no images) Image (embedded images aren’t shown)',
    );
    await page.goto(`http://ctx-hub.localhost:${hub.port}/e/${sequences[0] ?? 0}`);
    await page.getByText('too long to format').waitFor();
    assert.ok(await page.locator('.verbatim').evaluate((block) => block.scrollWidth <= block.clientWidth));
  });

  it('tells the browser where to wrap a very long word, which would otherwise freeze it', async () => {
    const word = 'A'.repeat(150_000);
    const { page } = await openRecord({ document: word });
    assert.equal(await page.locator('.record > p:has(wbr)').textContent(), word);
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

  it('stops a diagram that takes too long, and draws the next one', async () => {
    const { page } = await openRecord({ document: 'No diagram yet.' });
    await page.getByText('No diagram yet.').last().waitFor();
    const { sequences } = await shareRecords({ document: [FLOWCHART, FLOWCHART].map(fence).join('\n\n') });
    await page.clock.install();
    // The first worker gets its diagram and never responds.
    const body = "onmessage = () => console.log('stuck'); postMessage('ready')";
    await page
      .context()
      .route('**/diagrams-*.js', (route) => route.fulfill({ contentType: 'text/javascript', body }), { times: 1 });
    const isStuck = page.waitForEvent('console', (message) => message.text() === 'stuck');
    await page.goto(`http://ctx-hub.localhost:${hub.port}/e/${sequences[0] ?? 0}`);
    await isStuck;
    await page.clock.fastForward(DIAGRAM_TIMEOUT_MS);
    await page.getByText('It took more than 10 seconds.').waitFor();
    assert.match(await readDiagram(page), />Queue</);
  });

  it("resolves no citation for a reader who can't read decisions", async () => {
    const { token, clientId } = await registerClient(hub, 'limited', 'bob@laptop');
    const session = await openSession({ address: hub.address, token });
    const [, result] = await session.publish([
      shared('queue', { content: recordContent({ label: 'ADR-23', title: 'Secret plan' }) }),
      shared('note', { type: 'learning', content: 'Queues fill up\n\nSee ADR-23.' }),
    ]);
    await session.close();
    const url = `/v1/entries/${result && 'sequence' in result ? result.sequence : 0}`;
    const read = async (): Promise<string> => JSON.stringify(await (await visitPage(hub.address, token)).get(url));
    assert.match(await read(), /"citations":\[\["ADR-23",[^\]]*Secret plan/);
    await changeAccess(hub, 'grant', clientId, '--types', 'learning');
    const limited = await read();
    assert.match(limited, /"citations":\[\]/);
    assert.doesNotMatch(limited, /Secret plan/);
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
        .locator('.record :is(a, script, style, meta, iframe, [ontoggle], [onclick], :not(.diagram-frame) > img)')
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
      <script nonce="a" src="/diagrams.js"></script>`);
    const svg = await page.evaluate(`new Promise((resolve) => {
      const worker = new Worker(URL.createObjectURL(new Blob(['(' + runDiagramWorker + ')()'])));
      const request = { source: ${JSON.stringify(FLOWCHART)}, isDark: false };
      worker.onmessage = ({ data }) => (data === 'ready' ? worker.postMessage(request) : resolve(data.svg));
    })`);
    assert.match(String(svg), />Queue</);
  });
});
