/** A user who has only a browser is asked, answers, and sees pages change. Skipped without Chromium or Chrome. */

import assert from 'node:assert/strict';
import type { Browser, BrowserContextOptions, Locator, Page } from 'playwright-core';
import { openSession } from '../../../core/client/transport/hub-session';
import { requestLocalHub } from '../../../core/machine/local-hub/control-client';
import { listAccessibilityViolations } from '../../support/accessibility';
import { CHROME, launchChrome } from '../../support/chrome';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { operate } from '../../support/people';
import { removeTempDirs, until } from '../../support/processes';
import { shared } from '../../support/shared-entry';
import { type Folder, joinTeam, startBranch, startProject } from '../../support/team';

const SIZES = {
  desktop: { viewport: { width: 1280, height: 800 } },
  phone: { viewport: { width: 390, height: 780 }, hasTouch: true, isMobile: true },
} as const;

const getBox = (page: Page): Locator => page.getByRole('textbox', { name: 'Your reply' });
const getText = (page: Page, text: string | RegExp): Locator => page.locator('article').getByText(text).first();

describe('taking part with only a browser', function () {
  this.timeout(180_000);
  let browser: Browser;
  let hub: HubProcess;
  let origin: string;
  let ada: Folder;
  let operator: Page;

  const openTab = async (options: BrowserContextOptions = SIZES.desktop): Promise<Page> =>
    (await browser.newContext(options)).newPage();
  const invite = async (name: string, ...args: string[]): Promise<string> =>
    (await operate<{ link: string }>(hub, 'invite', name, '--browser', ...args)).link;

  async function signIn(link: string, page?: Page): Promise<Page> {
    const tab = page ?? (await openTab());
    await tab.goto(link);
    await tab.getByRole('button', { name: 'Sign in' }).click();
    await tab.getByRole('link', { name: 'For you' }).waitFor();
    return tab;
  }

  async function share(title: string, text: string, ...args: string[]): Promise<string> {
    await ada.print('add', 'decision', title, '-m', text, '--share', ...args);
    const { entries } = await ada.json<{ entries: { number: number }[] }>('search', title);
    return String(entries[0]?.number);
  }

  before(async function () {
    if (CHROME === undefined) return this.skip();
    browser = await launchChrome();
    hub = await startHub({ args: ['--no-rate-limit'] });
    origin = `http://ctx-hub.localhost:${hub.port}`;
    ada = await startProject(await joinTeam(hub, 'ada'), 'shop');
    const { code } = (await requestLocalHub(hub.dataDir, 'page_code')) as { code: string };
    operator = await openTab();
    await operator.goto(`${origin}/hub#${code}`);
  });
  after(async () => {
    await (browser as Browser | undefined)?.close();
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  for (const [size, options] of Object.entries(SIZES))
    it(`on a ${size}, a user is invited, finds a question, and answers it`, async () => {
      const name = `lena-${size}`;
      await operator.getByRole('button', { name: 'Invite…' }).click();
      await operator.getByLabel('Name').fill(name);
      await operator.getByLabel('Only a browser').check();
      await operator.keyboard.press('Enter');
      const link = await operator.locator('dialog code').first().innerText();
      await operator.getByRole('button', { name: 'Close' }).click();
      const page = await signIn(link, await openTab(options));

      await share(`Sunset the ${size} app`, `@${name}, can you sign off?`);
      await until('the tab has a count', async () => (await page.title()).startsWith('(1) '));
      await page.getByRole('link', { name: 'For you 1' }).click();
      const row = page.getByRole('link', { name: /ada mentioned you.*can you sign off/ });
      await row.waitFor();
      assert.deepEqual(await listAccessibilityViolations(page), []);
      await row.press('Enter');

      await getBox(page).waitFor();
      await page.keyboard.press('r');
      await page.keyboard.type('Yes, @a');
      await page.getByRole('option', { name: '@ada' }).waitFor();
      assert.deepEqual(await listAccessibilityViolations(page), []);
      await page.keyboard.type(`\njust go\n\n- ${size} first`);
      await page.keyboard.press('Control+Enter');
      await page.locator('.remark li', { hasText: `${size} first` }).waitFor();
      await getText(page, 'Mentions ada.').waitFor();
      await until('the question is answered', async () => !(await page.title()).startsWith('('));
      assert.match(
        await ada.print('feed'),
        new RegExp(String.raw`${name} replied:\s+Yes, @ada just go\s+- ${size} first`),
      );
    });

  it('Done and reading take items off the list, and a reply can be erased', async () => {
    const page = await signIn(await invite('noor'));
    const number = await share('Rotate keys', 'On Thursday.');
    await page.goto(`${origin}/e/${number}`);
    await getBox(page).fill(`The key is ghp_${'aB3dE5gH7jK9'.repeat(3)}`);
    await getBox(page).press('Control+Enter');
    await page.getByRole('alert').getByText('Nothing was sent').waitFor();
    await getBox(page).fill('Why Thursday?');
    await getBox(page).press('Control+Enter');
    await getText(page, 'noor replied').waitFor();

    await page.getByRole('link', { name: 'For you' }).click();
    await ada.print('reply', number, 'Nobody works then.');
    await share('Drop the fax', '@noor, do you mind?');
    await page.getByRole('link', { name: /ada mentioned you/ }).click();
    await getText(page, 'do you mind').waitFor();
    await page.getByRole('link', { name: 'For you 2' }).click();
    for (const [button, count] of [
      ['Done', 1],
      ['Undo Done', 2],
      ['Done', 1],
    ] as const) {
      await page.getByRole('button', { name: new RegExp(`^${button}\\s+with Drop the fax`) }).click();
      await page.getByRole('link', { name: `For you ${count}` }).waitFor();
    }
    // Leaving the page sends it at once.
    await until('the hub has it', async () => {
      await page.reload();
      await page.getByRole('link', { name: /ada replied/ }).waitFor();
      return (await page.getByRole('link', { name: /ada mentioned you/ }).count()) === 0;
    });
    await page.getByRole('link', { name: /ada replied.*Nobody works/ }).click();
    await page.getByRole('link', { name: 'For you', exact: true }).waitFor();

    await page.getByRole('button', { name: 'Erase your reply' }).click();
    await page.getByRole('button', { name: 'Erase', exact: true }).click();
    await getText(page, 'Why Thursday?').waitFor({ state: 'detached' });
    assert.doesNotMatch(await ada.print('show', number), /Why Thursday/);
  });

  it("lists a flag on the user's own entry until it is answered, as the terminal does", async () => {
    const tom = await startProject(await joinTeam(hub, 'tom'), 'ledger');
    const number = await share('Cache prices', 'For a day.');
    await tom.print('flag', number, 'outdated', 'It is an hour now');
    const own = await signIn(await invite('ada'));
    const other = await signIn(await invite('tom'));
    const card = own.locator('.item', { hasText: /tom marked this outdated.*It is an hour now/ });

    await own.goto(`${origin}/for-you`);
    await card.getByRole('link', { name: 'Cache prices' }).click();
    await getText(own, 'For a day.').waitFor();
    await own.keyboard.press('Escape');
    await own.waitForURL(`${origin}/for-you`);
    await card.waitFor();
    assert.equal(await card.getByRole('button').count(), 0);

    // Questions don't hide the flag, and Done says that it covers them all.
    for (const question of ['@ada, really?', '@ada, since when?']) await tom.print('reply', number, question);
    await card.getByRole('link', { name: /since when/ }).click();
    await own.getByRole('button', { name: 'Done with all 2' }).first().waitFor();

    await ada.print('reply', number, 'Since today');
    await own.goto(`${origin}/for-you`);
    await card.waitFor();
    await other.goto(`${origin}/for-you`);
    await other.getByText('Since today').waitFor();
    assert.equal(await other.getByText('It is an hour now').count(), 0);

    await ada.print('flag', number, 'none', 'It is still a day');
    await card.waitFor({ state: 'detached' });
  });

  it('says why a reader and a session without a user have no reply box', async () => {
    const reader = await signIn(await invite('remy', '--role', 'reader'));
    const anonymous = await operator.context().newPage();
    for (const [page, reason] of [
      [reader, /Your role is reader/],
      [anonymous, /To reply, sign in as yourself/],
    ] as const) {
      await page.goto(`${origin}/e/1`);
      await getText(page, reason).waitFor();
      assert.equal(await getBox(page).count(), 0);
    }
    assert.equal(await anonymous.getByRole('link', { name: 'For you' }).count(), 0);
    await anonymous.close();
  });

  it('an open page follows its entry without disturbing a reply, and a link to one version gets a notice', async () => {
    const number = await share('Use cron for exports', 'It is simple.');
    const page = await signIn(await invite('liv'));
    const pinned = await page.context().newPage();
    await pinned.goto(`${origin}/e/${number}`);
    await getText(pinned, 'It is simple').waitFor();
    await page.goto(`${origin}/e/${number}?latest`);
    await getBox(page).pressSequentially('Half a th');

    await ada.print('reply', number, 'One more thing');
    await getText(page, 'One more thing').waitFor();
    await share('Use a queue', 'Cron jobs overlap.', '--replaces', number);
    for (const tab of [page, pinned])
      await tab.locator('.notice', { hasText: 'Replaced.' }).getByRole('link', { name: 'Use a queue' }).waitFor();
    await getText(pinned, 'There is a newer version').waitFor();
    await until('the page follows', async () => (await page.getByText('There is a newer version').count()) === 0);
    await page.keyboard.type('ought');
    assert.equal(await getBox(page).inputValue(), 'Half a thought');

    await page.goto(`${origin}/?q=cron`);
    await page.locator('.row', { hasText: /Use cron for exports.*replaced.*Replaced by.*Use a queue/s }).waitFor();
  });

  it('an open page follows an edit whose author had not seen the version that it shows', async () => {
    const page = await signIn(await invite('kai'));
    const session = await openSession({ address: hub.address, token: (await registerClient(hub, 'depot')).token });
    await session.publish([shared('first', { content: 'Ship by rail\n\nOn Mondays.' })]);
    await session.publish([shared('second', { content: 'Ship by rail\n\nOn Tuesdays.', supersedes: 'first' })]);
    await page.getByRole('link', { name: /Ship by rail.*On Tuesdays/ }).click();
    await getText(page, 'On Tuesdays').waitFor();

    await session.publish([shared('third', { content: 'Ship by rail\n\nOn Fridays.', supersedes: 'first' })]);
    await session.close();
    await page.locator('article').getByText('On Fridays').filter({ visible: true }).waitFor({ timeout: 15_000 });
  });

  it('a page that changed while the user was searching is current when they go back', async () => {
    const number = await share('Keep the mainframe', 'It is paid for.');
    const page = await signIn(await invite('bo'));
    await page.goto(`${origin}/e/${number}`);
    await getText(page, 'It is paid for').waitFor();
    await page.getByRole('searchbox').fill('zeppelin');
    await ada.print('retire', number);
    await share('Rent a zeppelin', 'It flies.');
    await getText(page, 'It flies').waitFor();
    await page.goBack();
    await getText(page, /retired/i).waitFor();
  });

  it('keeps the box and its warning on screen after a long reply is sent', async () => {
    const number = await share('Number the invoices', 'Auditors ask.');
    const page = await signIn(await invite('ola'));
    await page.goto(`${origin}/e/${number}`);
    await getBox(page).fill(`@nobody, in this order:\n${'- a step\n'.repeat(60)}`);
    await getBox(page).press('Control+Enter');
    await getText(page, 'ola replied').waitFor();
    await until('the warning is on screen', async () => {
      const box = await getText(page, 'matches no user').boundingBox();
      return box !== null && box.y > 0 && Math.floor(box.y + box.height) <= SIZES.desktop.viewport.height;
    });
  });

  it('on a phone, the unread dot stands before the title', async () => {
    const page = await signIn(await invite('uma'), await openTab(SIZES.phone));
    await share('Close Berlin', '@uma, when?');
    const dot = page.getByRole('img', { name: 'unread' });
    const overlap = await dot.evaluate((element) => {
      const title = document.createRange();
      title.selectNode(element.nextSibling ?? element);
      return element.getBoundingClientRect().right - title.getBoundingClientRect().left;
    });
    assert.ok(overlap < 0, `The dot covers ${overlap} pixels of the title`);
  });

  it('on a phone, one tap signs nobody out', async () => {
    const page = await signIn(await invite('pia'), await openTab(SIZES.phone));
    await page.getByRole('button', { name: 'Sign out' }).tap();
    await page.getByText('you’ll need a new link').waitFor();
    await page.getByRole('button', { name: 'Cancel' }).tap();
    await page.reload();
    await page.getByRole('link', { name: 'For you' }).waitFor();
  });

  it('an invitation survives a reload, signs a waiting tab in, and is harmless once used', async () => {
    const waiting = await openTab();
    await waiting.goto(`${origin}/e/1`);
    await waiting.getByRole('heading', { name: 'Sign in to' }).waitFor();
    const link = await invite('ines');
    const page = await waiting.context().newPage();
    await page.goto(link);
    await page.getByRole('heading', { name: 'You’re invited' }).waitFor();
    await page.reload();
    await page.getByRole('heading', { name: 'You’re invited' }).waitFor();
    await page.getByRole('button', { name: 'Sign in' }).click();
    await getBox(waiting).waitFor();

    await signIn(link, await waiting.context().newPage());
    // In another browser, the warning is true.
    const stranger = await signIn(await invite('ines'));
    await stranger.goto(link);
    await stranger.getByRole('button', { name: 'Sign in' }).click();
    await stranger.getByText('someone else has your link').waitFor();
  });

  it('the first page has new conventions and no drafts, and actions need no hovering', async () => {
    await ada.print('add', 'convention', 'Write dates as YYYY-MM-DD', '--share');
    await share('Try streams', 'They may help.', '--status', 'proposed');
    startBranch(ada, 'idea');
    await share('Try pigeons', 'Only an idea.');
    await operator.mouse.move(0, 0);
    const remove = operator.getByRole('button', { name: 'Remove… ada' });
    assert.equal(await remove.evaluate((button) => getComputedStyle(button).opacity), '1');

    await operator.goto(origin);
    await operator.getByRole('region', { name: 'Recent conventions' }).getByText('Write dates').waitFor();
    const proposals = operator.getByRole('region', { name: 'Open proposals' });
    await proposals.getByText('Try streams').waitFor();
    assert.doesNotMatch(await proposals.innerText(), /pigeons/);
  });
});
