/** A project's home page, and the records around a record, in a real browser. Skipped without Chromium or Chrome. */

import assert from 'node:assert/strict';
import type { Browser, Page } from 'playwright-core';
import { openSession } from '../../../core/client/transport/hub-session';
import type { DecisionRecord } from '../../../core/documents/records/record';
import type { PublishedEntry } from '../../../core/model/entry/entry';
import { changeAccess } from '../../support/access';
import { CHROME, launchChrome } from '../../support/chrome';
import { hubCommand } from '../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { removeTempDirs, until } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { recordContent } from '../../support/record-content';
import { shared } from '../../support/shared-entry';

const NOON = '2024-06-18T12:00:00.000Z';

function record(number: number, title: string, facts: Partial<DecisionRecord> = {}): PublishedEntry {
  const location = { label: `ADR-${number}`, path: `docs/adr/00${number}-record.md` };
  return shared(`adr-${number}`, {
    content: recordContent({ title, ...location, ...facts }),
    timestamp: NOON,
  });
}
const replacing = (number: number) => ({ replaces: [{ path: '', key: `adr-${number}` }] });

describe("a project's pages", () => {
  let hub: HubProcess;
  let browser: Browser;
  let visitorCount = 0;

  const connect = async (project: string) =>
    openSession({ address: hub.address, token: (await registerClient(hub, project, `${project}@desk`)).token });

  async function share(project: string, ...entries: PublishedEntry[]): Promise<number[]> {
    const session = await connect(project);
    const results = await session.publish(entries);
    await session.close();
    return results.map((result) => ('error' in result ? assert.fail(result.error.message) : result.sequence));
  }

  /** @param limits options of `ctx hub grant` */
  async function visit(url: string, ...limits: string[]): Promise<Page> {
    const { token, clientId } = await registerClient(hub, 'visitor', `reader${visitorCount++}@laptop`);
    if (limits.length > 0) await changeAccess(hub, 'grant', clientId, ...limits);
    const session = await openSession({ address: hub.address, token });
    const code = await session.requestSignInCode();
    await session.close();
    const page = await browser.newPage();
    await page.goto(`http://ctx-hub.localhost:${hub.port}${url}#${code}`);
    return page;
  }

  /** Waits until a section has these rows. */
  async function expectRows(page: Page, name: string, expected: readonly string[]): Promise<void> {
    const links = page.getByRole('region', { name, exact: true }).getByRole('listitem');
    const read = async () => (await links.allInnerTexts()).map((text) => text.replaceAll(/\s+/g, ' '));
    await until(name, async () => (await read()).join() === expected.join()).catch(async () =>
      assert.deepEqual(await read(), expected),
    );
  }

  before(async function () {
    if (CHROME === undefined) return this.skip();
    [hub, browser] = await Promise.all([startHub({ args: ['--no-rate-limit'] }), launchChrome()]);
    await share(
      'shop',
      record(10, 'Use queues', replacing(9)),
      record(2, 'Use cron'),
      record(9, 'Use timers', replacing(2)),
      record(11, 'Use streams', { status: 'Proposed', document: 'Unlike [queues](0010-record.md).' }),
      shared('case', { type: 'learning', content: String.raw`Spell it OFFER\_CASE`, timestamp: NOON }),
    );
  });
  afterEach(() => Promise.all(browser.contexts().map((context) => context.close())));
  after(async () => {
    if (CHROME === undefined) return;
    await browser.close();
    await hub.stop();
    removeTempDirs();
  });

  it('lists records by number with proposals apart, filters by stage, and works with the keyboard', async () => {
    const page = await visit('/');
    await page.locator('.side .facets a', { hasText: 'shop' }).click();
    await expectRows(page, 'Open proposals', ['ADR-11 Use streams Proposed Jun 18, 2024']);
    const obsolete = [
      'ADR-2 Use cron Replaced by ADR-10 Jun 18, 2024',
      'ADR-9 Use timers Replaced by ADR-10 Jun 18, 2024',
    ];
    await expectRows(page, 'ADRs', [...obsolete, 'ADR-10 Use queues Current Jun 18, 2024']);
    await expectRows(page, 'Learnings', ['#5 Spell it OFFER_CASE Current Jun 18, 2024']);
    await page.getByRole('link', { name: 'Retired 2' }).press('Enter');
    await page.waitForURL('**/projects/shop?stage=obsolete');
    await page.reload();
    await expectRows(page, 'ADRs', obsolete);
    for (const key of ['j', 'j', 'Enter']) await page.keyboard.press(key);
    await page.getByRole('heading', { level: 1, name: 'Use timers' }).waitFor();
    await expectRows(page, 'Replacements, oldest first', [
      'ADR-2 Use cron Replaced by ADR-9 Jun 18, 2024',
      'ADR-9 Use timers Replaced by ADR-10 Jun 18, 2024',
      'ADR-10 Use queues Current Jun 18, 2024',
    ]);
    await page.goBack();
    await page.locator(':focus', { hasText: 'Use timers' }).waitFor();
    await page.getByRole('link', { name: 'Entries' }).click();
    await page.getByRole('button', { name: 'Show 1 without recent activity' }).click();
    await expectRows(page, 'Open proposals', ['Use streams shop/ADR-11 · Jun 2024']);
  });

  it("shows each decision's sentence and any doubt, and keeps its order and filter while a record is open", async () => {
    await share(
      'depot',
      record(2, 'Use vans', { status: 'Accepted', document: 'This ADR is superseded by the fleet plan.' }),
      record(1, 'Use bikes', { summary: 'Couriers ride.' }),
      record(3, 'Use mules', { status: 'Rejected' }),
    );
    const page = await visit('/projects/depot?stage=current');
    const rows = [
      'ADR-1 Use bikes Current Jun 18, 2024 Couriers ride.',
      'ADR-2 Use vans (check status) Current Jun 18, 2024 This ADR is superseded by the fleet plan.',
    ];
    await expectRows(page, 'ADRs', rows);
    await page.getByRole('link', { name: 'Use bikes' }).click();
    await page.reload();
    await page.locator('.list [aria-current]', { hasText: 'Use bikes' }).waitFor();
    await expectRows(page, 'ADRs', ['ADR-1 Use bikes Current', 'ADR-2 Use vans (check status) Current']);
    await page.keyboard.press('j');
    await page.locator('article .notice', { hasText: 'the fleet plan' }).waitFor();
    assert.doesNotMatch(await page.locator('.facts').innerText(), /Accepted/);
    await page.keyboard.press('Escape');
    await page.waitForURL('**/projects/depot?stage=current');
    await page.locator('a:focus', { hasText: 'Use vans' }).waitFor();
  });

  it('starts with recent learnings too, as they are shared', async () => {
    await share('quay', record(1, 'Use pallets'));
    const page = await visit('/', '--origins', 'quay');
    await expectRows(page, 'Recent decisions', ['Use pallets Jun 2024 quay/ADR-1']);
    const learnings = page.getByRole('region', { name: 'Recent learnings' });
    assert.equal(await learnings.count(), 0);
    await share('quay', {
      id: 'wet',
      type: 'learning',
      content: 'Wet pallets slip',
      timestamp: new Date().toISOString(),
    });
    await learnings.getByRole('link', { name: /Wet pallets slip/ }).waitFor();
    await learnings.getByRole('link', { name: 'All learnings' }).click();
    await page.locator('.row', { hasText: 'Use pallets' }).waitFor({ state: 'detached' });
    await page.locator('.row', { hasText: 'Wet pallets slip' }).waitFor();
  });

  it('starts with search, projects and recent decisions, and says why one is retired', async () => {
    await share('yard', record(1, 'Use cranes'), record(2, 'Use ramps'));
    const page = await visit('/', '--origins', 'yard');
    await page.getByRole('region', { name: 'Projects' }).getByRole('link', { name: 'yard 2 entries' }).waitFor();
    assert.equal(await page.locator('article').count(), 0);
    const draft = { id: 'end', supersedes: 'adr-1', meta: { draft: 'no-cranes' }, timestamp: new Date().toISOString() };
    const retired = record(1, 'Use cranes', { status: 'Deprecated', document: '## Status\n\nDeprecated: Too tall' });
    await page.reload();
    await page.locator('.row').first().waitFor();
    await share('yard', { ...retired, ...draft });
    await expectRows(page, 'Recent decisions', ['Use ramps Jun 2024 yard/ADR-2']);
    await page.getByRole('link', { name: 'All activity' }).click();
    await page.locator('.row').getByText('Draft retirement').click();
    await page.locator('article').waitFor();
    await page.locator('.notice', { hasText: 'Reason: Too tall' }).waitFor();
    assert.deepEqual(await page.locator('.row .title').allInnerTexts(), ['Use cranes', 'Use ramps']);
    assert.match((await page.locator('.row time').allInnerTexts()).join(), /^\d\d:\d\d,Jun 2024$/);
    await share('yard', { ...retired, id: 'merged', supersedes: 'end', timestamp: draft.timestamp });
    await page.locator('.row', { hasText: 'retired Too tall' }).click();
    await page.locator('article', { hasText: /Retired\. It no longer applies\.\s*Reason: Too tall/ }).waitFor();
    // The last row moves to the top, and its earlier version must not stay behind.
    const steep = record(2, 'Use ramps', { status: 'Deprecated', document: '## Status\n\nDeprecated: Too steep' });
    await share('yard', { ...steep, id: 'steep', supersedes: 'adr-2', timestamp: new Date().toISOString() });
    await page.locator('.row', { hasText: 'retired Too steep' }).waitFor();
    assert.deepEqual(await page.locator('.row .title').allInnerTexts(), ['Use ramps', 'Use cranes']);
  });

  it('shows a passage in two lines with its match, and opens the record there', async () => {
    const items = `- First\n- ${'On and on, '.repeat(25)}a zeppelin ${'flies on '.repeat(20)}\n- Last`;
    const text = `## Decision\n\nGo.\n\n## Notes\n\n${'Filler.\n\n'.repeat(80)}## Options\n\n${items}`;
    const documents = [text, `---\nlayout: adr\ntags: air\n---\n<details>\n\n${text}\n\n</details>`];
    await share(
      'air',
      ...documents.map((document, index) => record(index + 1, `Fly ${index}`, { summary: 'Go.', document })),
    );
    const page = await visit('/?q=zeppelin');
    for (const title of ['Fly 0', 'Fly 1']) {
      const passage = page.locator('.row', { hasText: title }).locator('.quoted');
      const box = await passage.boundingBox();
      const match = await passage.locator('mark').boundingBox();
      assert.ok(box && match && box.height <= 36 && match.y < box.y + box.height);
      assert.match(await passage.innerText(), /^Options: /);
      await passage.click();
      const target = page.locator('article', { has: page.locator('h1', { hasText: title }) }).locator('.passage');
      await target.waitFor();
      assert.match(await target.innerText(), /zeppelin/);
      await until('the match is in view', () =>
        target.evaluate((part) => part.getBoundingClientRect().bottom < innerHeight),
      );
      assert.ok(await target.evaluate((part) => part.scrollWidth <= part.clientWidth), 'the text wraps');
    }
  });

  it('shows no trace of a restricted, hidden or retracted entry in the chain, the mentions or the index', async () => {
    const secret = { type: 'learning', timestamp: NOON } as const;
    const [target] = await share(
      'bank',
      record(1, 'Target'),
      record(2, 'Public', { document: 'See ADR-1.' }),
      record(3, 'Secret hidden', { document: 'See ADR-1.' }),
      record(4, 'Secret retracted', replacing(1)),
      shared('note', { ...secret, content: 'Secret note\n\nSee ADR-1.' }),
      shared('next', { ...secret, content: 'Secret successor\n\n**Replaces**: (adr-4)' }),
    );
    const page = await visit(`/e/${target}`);
    const limited = await visit(`/e/${target}`, '--types', 'decision');
    const titles = (tab: Page) => tab.locator('article .index bdi').allInnerTexts();
    await page.getByRole('heading', { name: 'Mentioned by' }).waitFor();
    await limited.getByRole('heading', { name: 'Mentioned by' }).waitFor();
    const decisions = ['Target', 'Secret retracted', 'Public', 'Secret hidden'];
    assert.deepEqual(await titles(page), [...decisions.toSpliced(2, 0, 'Secret successor'), 'Secret note']);
    assert.deepEqual(await titles(limited), decisions);

    succeeded(await hubCommand(hub.dataDir, 'hide', 'bank/adr-3'));
    const session = await connect('bank');
    await session.mark({ mark: 'redacted', reason: '', of: { origin: 'bank', id: 'adr-4' } });
    await session.close();
    await until('the open page is up to date', async () => (await titles(limited)).join() === 'Public');
    assert.doesNotMatch(await limited.locator('article').innerText(), /Secret|Replace|more/);
    const getJson = (tab: Page, url: string) => tab.evaluate(async (path) => (await fetch(path)).json() as object, url);
    for (const url of [`/v1/entries/${target}`, `/v1/entries/${target}/mentions`, '/v1/projects/bank'])
      assert.doesNotMatch(JSON.stringify(await getJson(limited, url)), /Secret|"omitted":[1-9]/, url);

    const outsider = await visit('/projects/bank', '--origins', 'shop', '--types', 'decision');
    await outsider.getByText('has no entries that you can read').waitFor();
    for (const [url, unknownUrl] of [
      ['/v1/projects/bank', '/v1/projects/nowhere'],
      [`/v1/entries/${target}/mentions`, '/v1/entries/9999/mentions'],
    ] as const)
      assert.deepEqual(await getJson(outsider, url), await getJson(outsider, unknownUrl));
  });

  it('lists a record that arrived today first, and invents no time for an old one', async () => {
    const day = new Date(Date.now() - 10 * 24 * 60 * 60 * 1_000).toISOString().slice(0, 10);
    await share('news', shared('earlier', { content: 'Earlier', timestamp: new Date().toISOString() }));
    await share('news', { ...record(2, 'Merged', { date: day }), timestamp: `${day}T12:00:00.000Z` }, record(1, 'Old'));
    const page = await visit('/?project=news');
    await page.locator('.row').first().waitFor();
    assert.deepEqual(await page.locator('.row .title').allInnerTexts(), ['Merged', 'Earlier', 'Old']);
    assert.match((await page.locator('.row time').allInnerTexts()).join(), /^\d\d:\d\d,\d\d:\d\d,Jun 2024$/);
    assert.equal(await page.locator('.list section h2').count(), 0);
    await page.locator('.row').last().click();
    await page.getByRole('heading', { level: 1, name: 'Old' }).waitFor();
    await page.getByText('Details').click();
    await page.getByText(/^written Jun 18, 2024$/).waitFor();
  });

  it("opens the search's first result if Enter is pressed before the results arrive", async () => {
    const page = await visit('/');
    await page.locator('.row').first().waitFor();
    let release = (): void => undefined;
    const released = new Promise<void>((resolve) => (release = resolve));
    await page.route('**/v1/entries?q=*', (route) => released.then(() => route.continue()));
    await page.fill('#search', 'streams');
    await page.keyboard.press('Enter');
    await page.locator('.rows', { has: page.locator('ul[aria-busy=true]'), hasText: 'Searching…' }).waitFor();
    await page.locator('body.loading').waitFor();
    release();
    await page.locator('body:not(.loading)').waitFor();
    await page.locator('.rows ul[aria-busy=false]').waitFor();
    await page.waitForURL(/\/e\/\d+/);
    assert.equal(new URL(page.url()).pathname, '/e/4');
    await page.locator('#title:focus', { hasText: 'Use streams' }).waitFor();
  });
});
