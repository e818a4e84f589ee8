/** Reading a handbook with only a browser. */

import assert from 'node:assert/strict';
import type { Browser, BrowserContextOptions, Locator, Page } from 'playwright-core';
import { listAccessibilityViolations } from '../../support/accessibility';
import { CHROME, launchChrome } from '../../support/chrome';
import { HANDBOOK_FILES, startHandbookHub } from '../../support/handbook';
import type { HubProcess } from '../../support/hub-process';
import { operate } from '../../support/people';
import { removeTempDirs, until } from '../../support/processes';

const STEPS = ['Prepare', 'Deploy', 'Verify'].map((step) => `## ${step}\n\n${'Watch the graphs.\n\n'.repeat(60)}`);
const WIDE_SECTIONS = `## Tracks

|${' Track |'.repeat(5)}\n|${' --- |'.repeat(5)}\n|${' Users who have asked for early builds get these first. |'.repeat(5)}

## Review

\`\`\`mermaid\nflowchart LR\n${['Build', 'Sign', 'Upload', 'Review', 'Stage', 'Watch', 'Widen', 'Finish'].join(' --> ')}\n\`\`\`

## Limits

| Size |\n| --- |\n| 4 GB |

${'Ask the store before you go above that size. '.repeat(100)}`;
const MORE_GUIDES = {
  'docs/release-steps/deploy.md': `# Deploying\n\n${STEPS.join('')}## Celebrate\n\nHave cake.`,
  'docs/release-steps/mobile/stores.md': `# App stores\n\nUpload the bundle, after [the other steps](/release-steps).\n\n${WIDE_SECTIONS}`,
};

describe('a handbook in the web UI', () => {
  let hub: HubProcess;
  let browser: Browser;

  async function open(path: string, options: BrowserContextOptions = {}): Promise<Page> {
    const { link } = await operate<{ link: string }>(hub, 'invite', 'lena', '--browser');
    const page = await browser.newPage({ permissions: ['clipboard-read', 'clipboard-write'], ...options });
    await page.goto(`http://ctx-hub.localhost:${hub.port}/join${new URL(link).hash}`);
    await page.getByRole('button', { name: 'Sign in' }).click();
    await page.locator('.side').waitFor();
    await page.goto(new URL(path, page.url()).href);
    return page;
  }

  const findLink = (page: Page, name: string): Locator => page.locator('.text').getByRole('link', { name });
  const waitForFocus = (page: Page, text: string) => page.locator(':focus:is(h1, h2)', { hasText: text }).waitFor();
  const waitUntilInView = (target: Locator) =>
    until('it is on the screen', async () => {
      const { y = -1 } = (await target.boundingBox()) ?? {};
      return y >= 0 && y < 720;
    });

  before(async function () {
    if (CHROME === undefined) return this.skip();
    [{ hub }, browser] = await Promise.all([startHandbookHub(MORE_GUIDES), launchChrome()]);
  });
  afterEach(() => Promise.all(browser.contexts().map((context) => context.close())));
  after(async () => {
    if (CHROME === undefined) return;
    await browser.close();
    await hub.kill9();
    removeTempDirs();
  });

  it('counts guides on the first screen, lists them by a filter, and has no Rules without rules', async () => {
    const page = await open('/');
    await page.getByRole('link', { name: 'shop 1 entry and 7 guides' }).waitFor();
    await page.locator('#search:focus[placeholder="Search 1 entry and 7 guides"]').waitFor();
    assert.deepEqual(await page.locator('.screens a').allInnerTexts(), ['Entries', 'For you', 'Projects', 'Invite']);
    assert.deepEqual(await page.locator('.list section h2').allInnerTexts(), ['Projects', 'Recent decisions']);
    await page.locator('.side').getByRole('link', { name: 'Guides 7' }).click();
    await page.getByText('Guides, last changed first').waitFor();
    assert.equal(await page.locator('.row').count(), 7);
    await page.goto(new URL('/rules', page.url()).href);
    await page.getByRole('heading', { name: 'Rules', exact: true }).waitFor();
  });

  it('gives an opened result the focus, by keyboard or mouse', async () => {
    const page = await open('/');
    await page.locator('#search:focus').waitFor();
    await page.keyboard.type('night shifts start');
    await page.keyboard.press('Enter');
    await waitForFocus(page, 'On call');
    await page.locator('.row', { hasText: 'Incidents' }).click();
    await waitForFocus(page, 'Incidents');
  });

  it("leads from the project's README to one step of a process, and copies a link to that", async () => {
    const page = await open('/projects/shop');
    await page.locator('.index a', { hasText: 'Use a queue' }).waitFor();
    await findLink(page, 'the incident process').click();
    await waitForFocus(page, 'Incidents');
    assert.deepEqual(await page.locator('.tree a').allInnerTexts(), [
      'Shop',
      'Overview (docs)',
      'Overview (ops)',
      'Incidents',
      'On call',
    ]);
    assert.equal(await page.locator('.tree [aria-current]').innerText(), 'Incidents');
    assert.match(await page.locator('.facts').innerText(), /Changed \w+ \d+, \d{4}/);
    const source = await page.getByRole('link', { name: 'Source on gitlab.example' }).getAttribute('href');
    assert.equal(source, `${HANDBOOK_FILES}docs/ops/incidents.md`);
    assert.equal(await findLink(page, 'Image: Chart').getAttribute('href'), `${HANDBOOK_FILES}docs/ops/chart.png`);
    await page.locator('.heading', { hasText: 'Write it down' }).getByRole('button').click();
    const copied = await until('the link is copied', () => page.evaluate(() => navigator.clipboard.readText()));
    assert.equal(copied, new URL('/g/shop/docs/ops/incidents.md?section=write-it-down', page.url()).href);
    assert.equal(page.url(), copied);
    await page.getByText('This link works only on this computer.').waitFor();
  });

  it('shows the link if the browser refuses to copy it', async () => {
    const page = await open('/g/shop/docs/index.md');
    await page.evaluate(() => {
      navigator.clipboard.writeText = () => Promise.reject(new Error('Denied'));
    });
    await page.getByRole('button', { name: 'Copy link' }).click();
    await page.getByRole('status').getByText(page.url()).waitFor();
  });

  it('stays on the project, and opens only the folders above the current page', async () => {
    const page = await open('/g/shop/docs/ops/on-call.md');
    const listOpenFolders = () => page.locator('.tree [aria-expanded=true]').allInnerTexts();
    await page.locator('.tree [aria-current]').waitFor();
    assert.deepEqual(await page.locator('.tree button').allInnerTexts(), ['Ops', 'Release steps']);
    assert.deepEqual(await listOpenFolders(), ['Ops']);
    await page.getByRole('link', { name: 'Next App stores' }).click();
    await waitForFocus(page, 'App stores');
    assert.deepEqual(await listOpenFolders(), ['Release steps', 'Mobile']);
    assert.deepEqual(await page.locator('.side [aria-current]').allInnerTexts(), ['Projects']);
    await page.locator('#search').fill('upload bundle');
    await page.locator('.row', { hasText: 'shop › Release steps › Mobile' }).waitFor();
    await page.keyboard.press('Escape');
    await page.waitForURL('**/projects/shop');
    await page.locator('#search:focus').waitFor();
  });

  it("lists a folder's guides at its own address, which the trail above a search result leads to", async () => {
    const page = await open('/?q=upload+bundle');
    await page.getByRole('navigation', { name: 'Breadcrumb' }).getByRole('link', { name: 'Release steps' }).click();
    await page.waitForURL('**/g/shop/docs/release-steps/');
    await page.reload();
    await waitForFocus(page, 'Release steps');
    assert.deepEqual(await page.locator('article a').allTextContents(), ['Mobile 1 guide', 'Deploying']);
    await page.locator('article').getByRole('link', { name: 'Mobile' }).click();
    await page.locator('article').getByRole('link', { name: 'App stores' }).click();
    await findLink(page, 'the other steps').click();
    await waitForFocus(page, 'Release steps');
    await page.goto(new URL('/g/shop/hr/', page.url()).href);
    await page.getByText('This folder has no guides').waitFor();
  });

  it("keeps a long page's outline in view, and marks the section that is being read", async () => {
    const page = await open('/g/shop/docs/release-steps/deploy.md');
    const outline = page.getByRole('navigation', { name: 'Outline' });
    const waitForMark = (text: string) => outline.locator('[aria-current]', { hasText: text }).waitFor();
    await page.getByRole('heading', { name: 'Verify' }).evaluate((heading) => heading.scrollIntoView());
    await waitForMark('Verify');
    await waitUntilInView(outline.getByRole('link', { name: 'Prepare' }));
    await outline.getByRole('link', { name: 'Celebrate' }).click();
    await waitForMark('Celebrate');
    await page.waitForURL('**/deploy.md?section=celebrate');
    assert.deepEqual(await listAccessibilityViolations(page), []);
    await page.setViewportSize({ width: 390, height: 720 });
    await outline.getByRole('button', { name: 'On this page' }).click();
    await page.getByText('Have cake.').dispatchEvent('pointerdown');
    await outline.getByRole('button', { expanded: false }).click();
    await outline.getByRole('link', { name: 'Deploy' }).click();
    await waitForFocus(page, 'Deploy');
    await waitUntilInView(outline.getByRole('button', { name: 'On this page Deploy', expanded: false }));
  });

  it('lets a wide table or diagram use the free width, and keeps the outline clear of it', async () => {
    const page = await open('/g/shop/docs/release-steps/mobile/stores.md', { viewport: { width: 1360, height: 900 } });
    const outline = page.getByRole('navigation', { name: 'Outline' });
    const getBox = async (target: Locator) => (await target.boundingBox()) ?? assert.fail();
    const table = page.getByRole('group', { name: 'Table' }).first();
    const diagram = page.getByRole('group', { name: 'Diagram' });
    const getOverflow = (target: Locator) => target.evaluate((element) => element.scrollWidth - element.clientWidth);
    await until('the table fits', async () => (await getOverflow(table)) === 0);
    await until('the diagram is wider than the text', async () => (await getBox(diagram)).width > 800, 60_000);
    await outline.getByRole('button', { name: 'On this page' }).waitFor();
    assert.ok((await getBox(page.getByRole('group', { name: 'Table' }).last())).width <= 700);

    await page.setViewportSize({ width: 1920, height: 900 });
    await outline.getByRole('link', { name: 'Limits' }).waitFor();
    const { x, width } = await getBox(table);
    assert.ok(width > 900 && x + width < (await getBox(outline)).x);
    await page.setViewportSize({ width: 390, height: 720 });
    assert.equal(await getOverflow(page.locator('.entry')), 0);
  });

  it('follows links to the headings of guides and records, and returns to each place', async () => {
    const page = await open('/g/shop/docs/ops/incidents.md');
    await findLink(page, 'the rota').click();
    await waitForFocus(page, 'Night shifts');
    await page.goBack();
    await waitUntilInView(findLink(page, 'the rota'));
    await findLink(page, 'ADR-1').waitFor();
    await findLink(page, 'why we queue').click();
    await waitForFocus(page, 'Decision');
    await page.locator('.tree').waitFor();
    await findLink(page, 'the rota').click();
    await waitForFocus(page, 'On call');
    await page.goBack();
    await waitUntilInView(page.getByRole('heading', { name: 'Decision', exact: true }));
    await page.goBack();
    await waitUntilInView(findLink(page, 'why we queue'));
    await page.reload();
    await waitUntilInView(findLink(page, 'why we queue'));
  });

  it('has the tree in a menu on a phone', async () => {
    const page = await open('/projects/shop', { viewport: { width: 390, height: 720 } });
    await page.getByText('7 guides in shop').click();
    await page.getByRole('button', { name: 'Ops' }).click();
    await page.getByRole('link', { name: 'On call' }).click();
    await waitForFocus(page, 'On call');
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
  });

  it('says that a guide is held back', async () => {
    await (await open('/g/shop/docs/ops/keys.md')).getByText('held back until an operator').waitFor();
  });
});
