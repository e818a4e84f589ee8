/** A record's page in the workbench, and the ways that lead to it from the code. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import path from 'node:path';
import type { Locator } from 'playwright-core';
import { removeTempDirs, until } from '../../../support/processes';
import { formatAdr, newUpstream } from '../../../support/upstream';
import { Driver } from '../support/driver';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

const SECTIONS = ['Options', 'Risks', 'Rollout'].map((name) => `## ${name}\n\n${'Some text.\n\n'.repeat(100)}`);
const toDiagram = (source: string): string => `\`\`\`mermaid\n${source}\n\`\`\``;
const toSvg = (content = ''): string =>
  `<svg xmlns="http://www.w3.org/2000/svg" width="40" height="20">${content}</svg>`;

const QUEUE = `Unlike ADR-1, jobs wait. See [the rollout](#rollout).

![The flow](flow.svg) ![A secret](secret.svg) ![Another secret](../../../secret.svg)

${SECTIONS.join('')}`;

/** Everything that runs or loads reaches the canary, or marks the page. */
function toHostileText(canary: string): string {
  const code = `document.body.dataset.ran=1;fetch('${canary}/script')`;
  return [
    toDiagram(
      `%%{init: {"securityLevel": "loose", "themeCSS": "@import url(${canary}/theme);"}}%%\nflowchart LR\n` +
        `A["<img src='${canary}/label' onerror='document.body.dataset.ran=1'>"] --> B\n` +
        `click A "${canary}/click"\nclick B "command:ctxHub.feed.editEntry"`,
    ),
    toDiagram(`flowchart LR\nA@{ img: "${canary}/shape" } --> B`),
    toDiagram('flowchart LR\nA --> ((('),
    `<script>${code}</script>\n<img src="${canary}/img" onerror="${code}">\n<img src="${canary}/plain">`,
    `<iframe src="${canary}/frame"></iframe><link rel="stylesheet" href="${canary}/css"><style>@import "${canary}/css";</style>`,
    `<meta http-equiv="refresh" content="0;url=${canary}/refresh"><p style="background: url(${canary}/p)">Styled</p>`,
    `[Script](javascript:document.body.dataset.ran=1) <a href="command:ctxHub.feed.editEntry">Command</a>`,
    `![Pixel](${canary}/pixel) ![Pixel](${canary.replace('http', 'https')}/pixel) ![Hostile](hostile.svg)`,
  ].join('\n\n');
}

describe("a record's page", function () {
  this.timeout(300_000);
  const { shots, ...setup } = uiSetup();
  let bench: Workbench;
  let window: Driver;
  let canaryUrl: string;
  let connectionCount = 0;
  const canary = net.createServer((socket) => {
    connectionCount++;
    socket.on('error', () => undefined).end('HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n');
  });

  const heading = (title: string): Locator => window.webview.locator('h1', { hasText: title });
  const section = (title: string): Locator => window.webview.locator('section', { hasText: title });
  const isLoaded = (image: Locator): Promise<boolean> =>
    image.evaluate((element: { readonly naturalWidth: number }) => element.naturalWidth > 0);

  async function openRecord(title: string): Promise<void> {
    await window.palette('Close All Editors', 'View');
    await window.clickRow(window.viewRow('ADRs', title));
    await heading(title).waitFor();
  }

  before(async () => {
    await once(canary.listen(0, '127.0.0.1'), 'listening');
    canaryUrl = `http://127.0.0.1:${(canary.address() as net.AddressInfo).port}`;
    const { dir } = newUpstream('shop', {
      'docs/adr/0001-cron.md': formatAdr('Run jobs with cron', 'Every minute.', 'Superseded by ADR-2'),
      'docs/adr/0002-queue.md': formatAdr('Use a queue', QUEUE),
      'docs/adr/0003-retry.md': formatAdr('Retry jobs', toDiagram('flowchart LR\nJob --> Retry') + '\n\nSee ADR-2.'),
      'docs/adr/0004-hostile.md': formatAdr('Trust nothing', toHostileText(canaryUrl)),
      'docs/adr/0005-releases.md': `---\nsidebar_position: 5\n---\n${formatAdr('Release process', 'We ship every Tuesday.')}\n## Notes\n\nA release took a week.\n`,
      'docs/adr/0006-logs.md': formatAdr('Keep logs', 'For a month.'),
      'docs/adr/0006-traces.md': formatAdr('Keep traces', 'For a day.'),
      'ship.go': '// ADR-5\npackage jobs\n',
      'docs/adr/flow.svg': toSvg(),
      'docs/adr/secret.svg': { link: '../../../secret.svg' },
      'docs/adr/hostile.svg': toSvg(`<script>fetch('${canaryUrl}/svg')</script><image href="${canaryUrl}/svg"/>`),
      'jobs.go': '// ADR-0001\npackage jobs\n\n// ADR-2\n// ADR-2\n',
    });
    fs.writeFileSync(path.join(dir, '../secret.svg'), toSvg());
    bench = await openWorkbench(setup);
    window = new Driver(await bench.openWindow({ open: dir }), shots);
    await window.ready();
    await window.openFeed();
  });

  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await window.saveScreenshot('failed-record-page').catch(() => undefined);
  });

  after(async () => {
    await (bench as Workbench | undefined)?.close();
    canary.close();
    removeTempDirs();
  });

  it("shows only the checkout's images, and leads to sections, records and code", async () => {
    await openRecord('Use a queue');
    const { webview } = window;
    await section('Cited in code').waitFor();
    assert.equal(await webview.locator('img').count(), 1);
    await until('the image is shown', () => isLoaded(webview.getByAltText('The flow')));
    assert.equal(await webview.locator('script[src]').count(), 0, 'there is no diagram');
    assert.match(
      await section('Replacements').innerText(),
      /ADR-1: Run jobs with cron · replaced.*\nADR-2: Use a queue/,
    );
    await section('Mentioned in').getByRole('link', { name: 'ADR-3: Retry jobs' }).waitFor();
    await webview.getByRole('link', { name: 'the rollout' }).click();
    const getTop = async (): Promise<number> => (await webview.locator('h2#text-rollout').boundingBox())?.y ?? Infinity;
    await until('the section is in view', async () => (await getTop()) < 200);
    await webview.getByRole('link', { name: 'ADR-1', exact: true }).click();
    await heading('Run jobs with cron').waitFor();
    await section('Cited in code').getByRole('link', { name: 'jobs.go' }).click();
    await window.page.locator('.tab.active', { hasText: 'jobs.go' }).waitFor();
  });

  it('starts with the answer, and its row is selected however it was opened', async () => {
    const { page, webview } = window;
    const selectedRow = (title: string): Locator => window.viewRow('ADRs', title).and(page.locator('.selected'));
    await window.palette('Close All Editors', 'View');
    await window.openFile('0003-retry.md');
    await selectedRow('Retry jobs').waitFor();
    await window.palette('Search ADRs, Entries and Guides');
    await window.input.fill('releases');
    await page.locator('.quick-input-list .monaco-list-row', { hasText: /Release process.*We ship every/ }).waitFor();
    await page.keyboard.press('Enter');
    await selectedRow('Release process').waitFor();
    await webview.getByRole('link', { name: 'Cited in 1 file' }).waitFor();
    const text = await webview.locator('main').innerText();
    assert.match(text, /^Release process\s+Accepted ADR-5 .*Cited in 1 file\s+We ship every Tuesday\./);
    assert.doesNotMatch(text, /sidebar_position/);
  });

  it("has no label that another ADR has too, because that wouldn't open it", async () => {
    await openRecord('Keep traces');
    const text = await window.webview.locator('main').innerText();
    assert.match(text, /^Keep traces\s+Accepted Decision /);
    assert.doesNotMatch(text, /ADR-6/);
  });

  it('is cited by its title in a comment, but not in code', async () => {
    const { page } = window;
    const suggestions = page.locator('.suggest-widget.visible');
    await window.palette('Close All Editors', 'View');
    await window.openFile('ship.go');
    await page.keyboard.press('Control+End');
    await page.keyboard.type('// See ADR-');
    await suggestions.getByText('Run jobs with cron').waitFor();
    await page.keyboard.type('retry');
    await suggestions.locator('.focused', { hasText: 'Retry jobs' }).waitFor();
    await page.keyboard.press('Enter');
    await page.locator('.view-line', { hasText: /See\sADR-3$/ }).waitFor();
    await page.keyboard.type('\nvar total = ADR-');
    await page.keyboard.press('Control+Space');
    await suggestions.waitFor();
    await suggestions.getByText('Loading').waitFor({ state: 'hidden' });
    assert.doesNotMatch(await suggestions.innerText(), /cron/);
    await window.palette('Revert File', 'File');
  });

  it('is first in the lens of a file that cites it most, and one click from an obsolete citation', async () => {
    const { page } = window;
    await window.palette('Close All Editors', 'View');
    await window.openFile('jobs.go');
    await window.lens('replaced: ADR-1').waitFor();
    assert.match(await window.lens('ADR').innerText(), /ADR-2: Use a queue/);
    await page.locator('.view-line').getByText('ADR-0001').click();
    for (const key of ['Control+K', 'Control+I']) await page.keyboard.press(key);
    await page.locator('.monaco-hover:visible a', { hasText: 'Use a queue' }).click();
    await heading('Use a queue').waitFor();
  });

  it('draws a diagram, and runs and loads nothing for a hostile diagram, link or HTML block', async () => {
    const { webview, page } = window;
    await openRecord('Retry jobs');
    await until('the diagram is drawn', () => isLoaded(webview.locator('.diagram img')));
    await openRecord('Trust nothing');
    await webview.locator('.diagram').last().locator('.diagram-error').waitFor();
    await until('the hostile diagram is drawn', () => isLoaded(webview.locator('.diagram img').first()));
    await webview.getByAltText('Hostile').scrollIntoViewIfNeeded();
    await until('the hostile image is shown', () => isLoaded(webview.getByAltText('Hostile')));
    await webview.locator('.diagram img').first().click();
    for (const text of [/^Script/, /Command/])
      await webview.locator('.text p', { hasText: text }).click({ position: { x: 5, y: 5 } });
    assert.equal(await webview.locator('article :is(script, iframe, link, style, meta, svg, p[style])').count(), 0);
    const links = await webview
      .locator('article .text a:not(.front-matter a)')
      .evaluateAll((all: { href: string }[]) => all.map(({ href }) => href));
    assert.deepEqual(
      links.map((href) => href.replace(/(?<=^https:).*|\?.*/, '')),
      ['https:', 'command:ctxHub.feed.openFile'],
    );
    assert.equal(await webview.locator('body').getAttribute('data-ran'), null);
    assert.equal(connectionCount, 0);
    const otherPage = await page.context().newPage();
    await otherPage.goto(canaryUrl);
    await otherPage.close();
    assert.notEqual(connectionCount, 0, 'the browser can reach the canary');
  });
});
