/** A page opens at what the reader came for, and its reply box takes code. Skipped without Chromium or Chrome. */

import assert from 'node:assert/strict';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { MAX_REPLY_LENGTH } from '../../../core/base/limits';
import { listAccessibilityViolations } from '../../support/accessibility';
import { CHROME, launchChrome } from '../../support/chrome';
import { type HubProcess, startHub } from '../../support/hub-process';
import { answerQuestion, isInView, LONG_TEXT } from '../../support/long-question';
import { operate } from '../../support/people';
import { removeTempDirs, until } from '../../support/processes';
import { type Folder, joinTeam, startProject } from '../../support/team';

const PHONE = { viewport: { width: 390, height: 780 }, hasTouch: true, isMobile: true };
const LOOKS = {
  light: {},
  dark: { colorScheme: 'dark' },
  contrast: { forcedColors: 'active' },
  phone: PHONE,
} as const;

describe('a question on a long entry, in a browser', function () {
  this.timeout(180_000);
  let browser: Browser;
  let hub: HubProcess;
  let ada: Folder;
  let entryCount = 0;

  async function signIn(name: string, options: BrowserContextOptions = {}): Promise<Page> {
    const page = await (await browser.newContext({ viewport: { width: 1280, height: 800 }, ...options })).newPage();
    await page.goto((await operate<{ link: string }>(hub, 'invite', name, '--browser')).link);
    await page.getByRole('button', { name: 'Sign in' }).click();
    await page.getByRole('link', { name: 'For you' }).waitFor();
    return page;
  }

  async function share(ending = ''): Promise<string> {
    const id = `queue-${++entryCount}`;
    await ada.print('add', 'decision', `Use queue ${entryCount}`, '-m', LONG_TEXT + ending, '--id', id, '--share');
    return id;
  }

  const look = async (page: Page, name: string): Promise<void> => {
    await page.screenshot({ path: `test-output/web-${name}.png` });
    assert.deepEqual(await listAccessibilityViolations(page), []);
  };

  before(async function () {
    if (CHROME === undefined) return this.skip();
    browser = await launchChrome();
    hub = await startHub({ args: ['--no-rate-limit'] });
    ada = await startProject(await joinTeam(hub, 'ada'), 'shop');
  });
  after(async () => {
    await (browser as Browser | undefined)?.close();
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  for (const [name, options] of Object.entries(LOOKS))
    it(`is in view, and gets an answer with indented code while replies and flags arrive (${name})`, async () => {
      const page = await signIn(name, options);
      const id = await share();
      await ada.print('reply', id, `@${name} is the walrus cleared?`);
      await page.locator('.item .quote', { hasText: 'walrus' }).waitFor();
      await look(page, `${name}-card`);
      await page.locator('.item .open').press('Enter');
      await answerQuestion({
        keyboard: page.keyboard,
        page,
        look: (step) => look(page, `${name}-${step}`),
        async disturb() {
          await ada.print('reply', id, 'One more thing');
          await ada.print('flag', id, 'outdated', 'It has moved');
        },
      });
      assert.equal((await page.locator('#reply-hint').innerText()).includes('Enter'), name !== 'phone');
      await page.context().close();
    });

  it('opens at a mention in the text, with Done, and shows a retirement there', async () => {
    const page = await signIn('noor');
    const id = await share('Is that fine, @noor?');
    await page.getByText('Is that fine').click();
    await until('the mention is in view', () => isInView(page.locator('article .mention.marked')));
    await page.locator('article').getByRole('button', { name: 'Done' }).click();
    await page.getByRole('button', { name: 'Undo Done' }).click();

    await ada.print('retire', id);
    await until('the retirement is in view', () => isInView(page.locator('.notice', { hasText: 'Retired.' })));
    assert.ok(await isInView(page.locator('article .mention.marked')));
    await look(page, 'retired');
  });

  it('takes an agreement and an objection on a phone, and shows the tally and the outcome', async () => {
    const page = await signIn('pia', PHONE);
    const fields = ['--status', 'Proposed', '--id', 'carrier', '--share'];
    await ada.print('add', 'decision', 'Add a carrier', '-m', `${LONG_TEXT}Agreed, @pia?`, ...fields);
    await page.getByText('Agreed, @pia').click();
    await page.locator('.tally', { hasText: 'Waiting for: pia' }).waitFor();
    await look(page, 'proposal');
    await page.locator('.question').getByRole('button', { name: 'Object…' }).click();
    await page.getByRole('textbox', { name: 'Your objection' }).fill('It doubles the formats.');
    await look(page, 'objection');
    await page.getByRole('button', { name: 'Send Objection' }).click();
    await page.locator('.tally', { hasText: /^Objects: pia$/ }).waitFor();
    await page.getByRole('region', { name: 'Replies' }).getByRole('button', { name: 'Agree' }).click();
    await page.locator('.tally', { hasText: /^Agreed: pia$/ }).waitFor();
    await look(page, 'agreed');

    await page.goto(new URL('/for-you', page.url()).href);
    await ada.print('accept', 'carrier', '-m', 'Billing moves last.');
    await page.locator('.item', { hasText: 'Accepted by ada: Billing moves last. Agreed: pia.' }).waitFor();
    await look(page, 'result');
    await page.context().close();
  });

  it("lists the user's tasks, and finishes one", async () => {
    const page = await signIn('quin');
    await ada.print('add', 'task', '@quin rotate the key', '--share');
    await page.getByRole('link', { name: 'My tasks' }).click();
    await page.getByRole('heading', { name: 'My tasks' }).waitFor();
    await look(page, 'tasks');
    await page.getByRole('link', { name: 'rotate the key' }).click();
    await page.getByRole('button', { name: 'Mark as Done' }).click();
    await page.locator('.notice', { hasText: 'Done by quin, not ticked in shop yet.' }).waitFor();
    await page.getByRole('button', { name: 'Reopen' }).waitFor();
    await page.goBack();
    await page.getByText('No open task mentions you.').waitFor();
    await page.context().close();
  });

  it('opens a search result at its reply, and states the limit before sending', async () => {
    const page = await signIn('ola');
    await ada.print('reply', await share(), 'The ocelot team objects.');
    await page.getByRole('searchbox').fill('ocelot');
    await page.locator('.row.hit', { hasText: 'ocelot' }).click();
    await until('the reply is in view', () => isInView(page.locator('.remark.marked', { hasText: 'ocelot' })));

    await page.getByRole('textbox', { name: 'Your reply' }).fill('a'.repeat(MAX_REPLY_LENGTH + 1));
    await page.getByRole('alert').getByText(`the limit is ${MAX_REPLY_LENGTH}`).waitFor();
  });
});
