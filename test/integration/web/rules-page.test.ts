/** The Rules page in a real browser with a real hub. Skipped if Chromium or Chrome isn't installed. */

import assert from 'node:assert/strict';
import type { Browser, Page } from 'playwright-core';
import { openSession } from '../../../core/client/transport/hub-session';
import { listAccessibilityViolations } from '../../support/accessibility';
import {
  createAdoption,
  createAdoptionEntry,
  createException,
  createOrganization,
  createRuleEntry,
  publishProjects,
} from '../../support/adoption-entries';
import { CHROME, launchChrome } from '../../support/chrome';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { operate } from '../../support/people';
import { removeTempDirs } from '../../support/processes';

const HOSTILE_REASON = `<img src=x onerror=alert(1)> [link](https://example.org) ${'w'.repeat(300)}`;

describe('the Rules page', () => {
  let hub: HubProcess;
  let browser: Browser;
  let page: Page;
  let home: string;
  const errors: string[] = [];

  const countRows = (): Promise<number> => page.locator('.adoption-list li').count();
  const waitForStatus = (text: string): Promise<void> => page.locator('.list-end').getByText(text).waitFor();
  const readFocus = (): Promise<string> => page.evaluate(() => document.activeElement?.textContent ?? '');

  before(async function () {
    if (CHROME === undefined) return this.skip();
    hub = await startHub({ args: ['--no-rate-limit'], deadlineMs: 50_000 });
    home = `http://ctx-hub.localhost:${hub.port}`;
    const exceptions = [createException('sql', HOSTILE_REASON)];
    const git = createAdoption('example.org/standards', [], { kind: 'git', rules: ['sql'], exceptions });
    await publishProjects(hub, [...createOrganization(10, 60), ['rogue', [createAdoptionEntry('rogue', git)]]]);
    const session = await openSession({
      address: hub.address,
      token: (await registerClient(hub, 'platform', 'ada@desk')).token,
    });
    const code = await session.requestSignInCode();
    await session.close();
    browser = await launchChrome();
    page = await browser.newPage();
    page.on('pageerror', (error) => errors.push(error.message));
    await page.goto(`${home}/join#${code}`);
    await page.locator('.row').first().waitFor();
  });
  after(async () => {
    if (CHROME === undefined) return;
    await browser.close();
    await hub.stop();
    removeTempDirs();
    assert.deepEqual(errors, []);
  });

  it('leads from the summary to the reason for an exception, using only the keyboard', async () => {
    await page.locator('.screens').getByRole('link', { name: 'Rules' }).waitFor();
    await page.keyboard.press('Escape');
    await page.keyboard.type('gr');
    await waitForStatus('Showing 50 of 60');
    assert.match(await page.locator('.totals').innerText(), /7 current\s+2 behind\s+2 not following/);
    await page.getByRole('button', { name: 'Show more' }).press('Enter');
    await waitForStatus('Showing 60 of 60');
    assert.equal(await readFocus(), await page.locator('.adoption-list a').nth(50).innerText());

    await page.keyboard.type('/no such rule');
    await waitForStatus('No rules match');
    await page.keyboard.press('Escape');
    await page.keyboard.type('SQL timestamps-0');
    await waitForStatus('Showing 1 of 1');
    await page.locator('.adoption-list a').press('Enter');
    await waitForStatus('Showing 11 of 11');
    assert.match(await readFocus(), /Follow the sql guidelines/);
    assert.match(
      await page.locator('.adoption-list li').first().innerText(),
      /identity-service-3\s+off\s+The schema is frozen/,
    );
    await page.getByRole('navigation', { name: 'States' }).getByText('behind').click();
    await waitForStatus('Showing 2 of 2');
    await page.reload();
    await waitForStatus('Showing 2 of 2');
    assert.equal(await countRows(), 2);
  });

  it('fits both widths, passes axe in both themes, and shows reasons as plain text', async () => {
    const views = [
      ['', 1440, 'light'],
      ['', 375, 'dark'],
      ['?source=platform&view=projects', 375, 'light'],
      ['?source=platform&follower=identity-service-3', 1440, 'dark'],
      ['?source=example.org/standards&rule=sql', 375, 'light'],
    ] as const;
    for (const [query, width, colorScheme] of views) {
      await page.setViewportSize({ width, height: 800 });
      await page.emulateMedia({ colorScheme });
      await page.goto(`${home}/rules${query}`);
      await waitForStatus('Showing');
      assert.deepEqual(await listAccessibilityViolations(page), [], query);
      const overflow = await page.locator('main').evaluate(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth);
      assert.equal(overflow, 0, query);
    }
    assert.equal(await page.locator('.detail').first().innerText(), HOSTILE_REASON);
    assert.equal(await page.locator('.detail :is(img, a)').count(), 0);
  });

  it('lists rules as their own type, and shows each on a readable page', async () => {
    const first = createRuleEntry('timestamptz', 'Use TIMESTAMPTZ');
    const second = createRuleEntry('timestamptz', `Use TIMESTAMPTZ\n\nTwo regions disagreed. ${HOSTILE_REASON}`, first);
    const settings = "globs: ['**/*.sql']\nforbid: '<b>TIMESTAMP'\nseverity: error\n```";
    const rule = { ...second, content: second.content.replace(/```$/, settings) };
    const convention = { ...createRuleEntry('tabs', ''), id: 'tabs', content: 'Indent TIMESTAMPTZ columns with tabs' };
    const exceptions = [createException('timestamptz', 'The schema is frozen')];
    const adoption = createAdoptionEntry('shop', createAdoption('db', [rule], { exceptions }));
    await publishProjects(hub, [
      ['db', [first, rule, convention]],
      ['shop', [adoption]],
    ]);
    const rows = page.locator('.row');
    await page.setViewportSize({ width: 1280, height: 800 });
    for (const query of ['project=db', 'project=db&q=timestamptz']) {
      await page.goto(`${home}/?${query}`);
      await page.getByRole('link', { name: 'Conventions 1' }).click();
      await rows.filter({ hasText: 'Two regions' }).waitFor({ state: 'detached' });
      assert.equal(await rows.count(), 1);
      await page.getByRole('link', { name: 'Rules 1' }).click();
      await rows.getByRole('img', { name: 'Rule' }).waitFor();
      assert.match(await rows.innerText(), /updated/);
      assert.doesNotMatch(await rows.innerText(), /rule: |file: /);
    }
    const fields = page.locator('.fields');
    await fields.getByText('The schema is frozen').waitFor();
    assert.match(
      await fields.innerText(),
      /Two regions[^]*Checks\s+Forbids <b>TIMESTAMP\s+Files\s+\*\*\/\*\.sql\s+Severity\s+Error[^]*Followers\s+1 project\s+Exceptions\s+shop, off: The schema/,
    );
    assert.equal(await fields.locator('img').count(), 0);
    assert.deepEqual(await listAccessibilityViolations(page), []);
  });

  it('removes a hidden report without a reload', async () => {
    await page.goto(`${home}/rules?source=example.org/standards&rule=sql`);
    await waitForStatus('Showing');
    await operate(hub, 'hide', '--project', 'rogue');
    await page.getByRole('heading', { name: 'Not found' }).waitFor();
  });
});
