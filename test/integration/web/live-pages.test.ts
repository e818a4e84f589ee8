/** An open page while others change things, and while the hub is down. Skipped without Chromium or Chrome. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { Browser, Locator, Page, Route } from 'playwright-core';
import { type HubSession, openSession } from '../../../core/client/transport/hub-session';
import { MAX_SHOWN_NOTES } from '../../../core/model/entry/notes';
import { listAccessibilityViolations } from '../../support/accessibility';
import { CHROME, launchChrome } from '../../support/chrome';
import { commit } from '../../support/git';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { operate } from '../../support/people';
import { removeTempDirs, until } from '../../support/processes';
import { createRepository, writeFiles } from '../../support/record-repository';
import { shared } from '../../support/shared-entry';

const PARAGRAPHS = Array.from({ length: 60 }, (_, index) => `Paragraph ${index} has a detail.`).join('\n\n');
const OUTAGE = /The hub isn’t responding/;

const getText = (page: Page, text: string | RegExp): Locator => page.locator('article').getByText(text).first();
const toName = (id: string) => ({ origin: 'depot', type: 'decision', id }) as const;

describe('an open page in the web UI', function () {
  this.timeout(120_000);
  let browser: Browser;
  let hub: HubProcess;
  let token: string;
  let session: HubSession;
  let repository: ReturnType<typeof createRepository>;

  async function open(url: string, user = session, tab?: Page): Promise<Page> {
    const page = tab ?? (await browser.newPage());
    page.setDefaultTimeout(20_000);
    await page.goto(`http://ctx-hub.localhost:${hub.port}${url}#${await user.requestSignInCode()}`);
    await page.locator('.live').waitFor();
    return page;
  }

  /** Opens a page as a link within the web UI does. */
  const go = (page: Page, url: string): Promise<void> =>
    page.evaluate((href) => {
      history.pushState(null, '', href);
      dispatchEvent(new PopStateEvent('popstate'));
    }, url);

  /** @returns the path of the version's page */
  async function share(id: string, content: string, supersedes?: string): Promise<string> {
    const [result] = await session.publish([shared(id, { content, ...(supersedes && { supersedes }) })]);
    assert.ok(result !== undefined && 'sequence' in result);
    return `/e/${result.sequence}`;
  }

  const redact = (id: string) => session.mark({ mark: 'redacted', reason: '', of: toName(id) });

  /** Scrolls to a text, and returns a check that the same element is still at the same place. */
  async function scrollTo(text: Locator): Promise<() => Promise<void>> {
    await text.scrollIntoViewIfNeeded();
    const element = await text.elementHandle();
    const place = await element.boundingBox();
    return async () => assert.deepEqual(await element.boundingBox(), place);
  }

  async function pushGuides(): Promise<void> {
    commit(repository);
    await operate(hub, 'mirror', '--now');
  }

  before(async function () {
    if (CHROME === undefined) return this.skip();
    [hub, browser] = await Promise.all([startHub({ args: ['--no-rate-limit'] }), launchChrome()]);
    repository = createRepository({ 'README.md': '# Shop\n\nHello.', 'docs/workers.md': `# Workers\n\n${PARAGRAPHS}` });
    await operate(hub, 'mirror', repository.dir, '--guides', '--yes');
    ({ token } = await registerClient(hub, 'depot', 'ada@laptop'));
    session = await openSession({ address: hub.address, token });
  });
  afterEach(() => Promise.all(browser.contexts().map((context) => context.close())));
  after(async () => {
    if (CHROME === undefined) return;
    await browser.close();
    await session.close();
    await hub.kill9();
    removeTempDirs();
  });

  it('keeps its place, its earlier notes and a draft through a flag, an erasure and an edit', async () => {
    const url = await share('long', `Use a queue\n\n${PARAGRAPHS}`);
    await share('ice', 'Ice melts');
    const { sequence } = await session.reply(toName('long'), 'A slip of the pen');
    for (let index = 0; index <= MAX_SHOWN_NOTES; index++) await session.reply(toName('long'), `Thought ${index}.`);
    const page = await open(`${url}?latest`);
    await page.getByRole('button', { name: /earlier/ }).click();
    await getText(page, 'A slip of the pen').waitFor();
    await page.getByRole('textbox', { name: 'Your reply' }).pressSequentially('Half a th');
    const assertInPlace = await scrollTo(getText(page, 'Paragraph 40 '));

    await session.mark({ mark: 'outdated', reason: 'It froze', of: toName('ice') });
    await page.locator('.row', { hasText: 'It froze' }).waitFor();
    await assertInPlace();
    await session.eraseNote(sequence);
    await getText(page, 'A slip of the pen').waitFor({ state: 'detached' });
    await assertInPlace();
    assert.equal(await getText(page, 'Thought 0.').count(), 1);

    await share('longer', `Use a queue\n\n${PARAGRAPHS}\n\nOne more.`, 'long');
    await getText(page, 'One more.').waitFor();
    assert.equal(await getText(page, 'Thought 0.').count(), 1);
    await page.keyboard.type('ought');
    assert.equal(await page.getByRole('textbox', { name: 'Your reply' }).inputValue(), 'Half a thought');
  });

  it('keeps the rows that were scrolled into a list, without a redacted one', async () => {
    await session.publish(Array.from({ length: 60 }, (_, index) => shared(`row-${index}.`)));
    const page = await open('/?list=all');
    await until('all rows are listed', async () => {
      await page.locator('.list').evaluate((list) => list.scrollTo(0, list.scrollHeight));
      return (await page.locator('.row', { hasText: 'row-0.' }).count()) > 0;
    });
    const assertInPlace = await scrollTo(page.locator('.row', { hasText: 'row-25.' }));
    await redact('row-1.');
    await page.locator('.row', { hasText: 'row-1.' }).waitFor({ state: 'detached' });
    await assertInPlace();
  });

  const CHANGES: Readonly<Record<string, () => Promise<unknown>>> = {
    share: () => share('newcomer', 'The newcomer'),
    flag: () => session.mark({ mark: 'outdated', reason: 'The newcomer is better', of: toName('flag-59.') }),
  };
  for (const [prefix, change] of Object.entries(CHANGES))
    it(`loads the rows that the reader scrolled to, also if a ${prefix} arrives first`, async () => {
      await session.publish(Array.from({ length: 60 }, (_, index) => shared(`${prefix}-${index}.`)));
      const page = await open('/?list=all');
      await page.locator('.row', { hasText: `${prefix}-59.` }).waitFor();
      const held = Promise.withResolvers<Route>();
      await page.route(/after=/, (route) => held.resolve(route), { times: 1 });
      await page.locator('.list').evaluate((list) => list.scrollTo(0, list.scrollHeight));
      const route = await held.promise;

      await change();
      await page.locator('.row', { hasText: 'The newcomer' }).first().waitFor();
      await route.continue();
      await page.locator('.row', { hasText: `${prefix}-30.` }).waitFor();
    });

  const FAULTS: Readonly<Record<string, (route: Route) => unknown>> = {
    fails: (route) => route.abort(),
    hangs: () => undefined,
  };
  for (const [name, fault] of Object.entries(FAULTS))
    it(`drops redacted text if the reload ${name}`, async () => {
      const secret = `Its door ${name}`;
      const page = await open(await share(name, `The vault that ${name}\n\n${secret}`));
      await getText(page, secret).waitFor();
      await page.route('**/v1/**', fault);
      await redact(name);
      await until('it is gone', async () => !(await page.content()).includes(secret), 15_000);
    });

  it('gets no redacted text from a response that was on its way, or from a list that it has left', async () => {
    const url = await share('late', 'The safe\n\nIts key is under the mat.');
    const page = await open('/?q=safe');
    await getText(page, 'under the mat').waitFor();
    const other = await share('other', 'The shed\n\nIts key is under the pot.');
    await go(page, '/projects');

    const held = Promise.withResolvers<() => Promise<void>>();
    const json: unknown = await page.evaluate(
      async (entry) => (await fetch(entry)).json() as unknown,
      other.replace('/e/', '/v1/entries/'),
    );
    await page.route(/\/v1\/entries(?:\?|$)/, () => undefined);
    await page.route(/\/v1\/entries\/\d+$/, (route) => held.resolve(() => route.fulfill({ json })), { times: 1 });
    await page.locator('tr', { hasText: 'depot' }).waitFor();
    await Promise.all([page.waitForResponse('**/v1/projects'), redact('late')]);
    await go(page, other);
    const release = await held.promise;
    assert.doesNotMatch(await page.content(), /under the mat/);

    await redact('other');
    await page.getByText('doesn’t exist').waitFor();
    await release();
    await until('only the list is awaited', async () => {
      await go(page, url);
      return (await page.getByText(`Entry #${url.slice(3)} doesn’t exist`).count()) > 0;
    });
    await go(page, other);
    assert.doesNotMatch(await page.content(), /under the pot/);
  });

  it('follows its entry after a reload, and stays on a version that was old when it was opened', async () => {
    const url = await share('rail', 'Ship by rail\n\nOn Mondays.');
    const page = await open(`${url}?latest`);
    await page.waitForURL((address) => address.search === '');
    await page.reload();
    await getText(page, 'On Mondays').waitFor();
    await share('rail-2', 'Ship by rail\n\nOn Fridays.', 'rail');
    await page.waitForURL((address) => address.pathname !== url);

    await page.goto(new URL(url, page.url()).href);
    await page.reload();
    await session.reply(toName('rail-2'), 'Fine by me');
    await getText(page, 'Fine by me').waitFor();
    assert.equal(new URL(page.url()).pathname, url);
  });

  it('shows that its guide has changed, in place, or was deleted', async () => {
    const page = await open('/g/shop/docs/workers.md');
    await page.locator('.record p', { hasText: 'Paragraph 40 ' }).last().waitFor();
    const assertInPlace = await scrollTo(getText(page, /^Paragraph 40 has a detail.$/));
    writeFiles(repository, { 'docs/workers.md': `# Workers\n\n${PARAGRAPHS}\n\nJobs are parked.` });
    await pushGuides();
    await getText(page, 'Jobs are parked').waitFor();
    await assertInPlace();

    fs.rmSync(path.join(repository.dir, 'docs/workers.md'));
    await pushGuides();
    await page.getByText('This guide doesn’t exist').waitFor();
    await page.getByRole('link', { name: 'Workers' }).waitFor({ state: 'detached' });
  });

  it("isn't told of a guide that its reader can't read", async () => {
    const client = await registerClient(hub, 'depot', 'otto@desk');
    await operate(hub, 'client', 'grant', client.clientId, '--origins', 'depot');
    const limited = await openSession({ address: hub.address, token: client.token });
    const page = await browser.newPage();
    let frames = '';
    page.on('websocket', (socket) => socket.on('framereceived', ({ payload }) => (frames += String(payload))));
    await open('/', limited, page);
    await limited.close();
    await until('it listens', () => frames.includes('"listening"'));

    writeFiles(repository, { 'README.md': '# Shop\n\nWelcome.' });
    await pushGuides();
    await share('after', 'Sweep the yard');
    await until('a later message is there', () => frames.includes('Sweep the yard'));
    assert.doesNotMatch(frames, /guides_changed/);
  });

  it("takes a proxy's error for an outage, and recovers while its socket stays open", async () => {
    const page = await open('/?list=all');
    await page.route('**/v1/**', (route) => route.fulfill({ status: 502, body: 'Bad Gateway' }));
    await go(page, '/projects');
    await page.locator('main').getByText(OUTAGE).waitFor();
    assert.equal(await page.locator('.live').count(), 0);
    await page.unrouteAll();
    await page.locator('tr', { hasText: 'depot' }).waitFor();
  });

  it('still states an outage after the late answer to an earlier request', async () => {
    const page = await open('/?list=all');
    const earlier = Promise.withResolvers<Route>();
    await page.route('**/v1/**', (route) => route.fulfill({ status: 502, body: 'Bad Gateway' }));
    // The page would otherwise check on the hub, and state the outage again.
    await page.route('**/v1/page/sign-in', () => undefined);
    await page.route('**/v1/projects/depot', earlier.resolve);
    await go(page, '/projects/depot');
    const route = await earlier.promise;
    await go(page, '/projects');
    await page.getByText(OUTAGE).waitFor();

    await route.continue();
    await (await route.request().response())?.finished();
    await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))));
    assert.equal(await page.getByText(OUTAGE).count(), 1);
  });

  it('says once that the hub is down, on any page, and loads when it is back', async () => {
    const shownUrl = await share('shown', 'Keep the lights on\n\nAll night.');
    const url = await share('unseen', 'Buy candles\n\nJust in case.');
    await share('newest', 'Buy matches');
    const page = await open(shownUrl);
    await getText(page, 'All night').waitFor();
    await hub.stop();
    await page.getByRole('alert').getByText(OUTAGE).waitFor();
    assert.equal(await getText(page, 'All night').count(), 1);

    for (const other of ['/g/shop/README.md', '/projects', '/projects/depot', '/rules', '/hub', url]) {
      await go(page, other);
      if (other !== '/hub') await page.locator('main').getByText(OUTAGE).waitFor();
      const statements = (await page.locator('body').innerText()).match(/responding|offline|can’t show|Live/gi);
      assert.deepEqual(statements, ['responding'], other);
    }
    assert.deepEqual(await listAccessibilityViolations(page), []);

    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });
    await getText(page, 'Just in case').waitFor();
    await page.locator('.live').waitFor();
    assert.equal(await page.getByText(OUTAGE).count(), 0);
  });
});
