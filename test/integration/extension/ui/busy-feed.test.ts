/** The feed's tree after two busy weeks, at the side bar's default width. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { DAY_MS } from '../../../../core/base/units';
import { Catalog } from '../../../../core/client/catalog/catalog';
import { markAsRead, markReadUpTo } from '../../../../core/client/catalog/user-feed';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { openSession } from '../../../../core/client/transport/hub-session';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { preloading, removeTempDirs, tempDir, until } from '../../../support/processes';
import { type CliProject, connect, projectAt } from '../../../support/projects';
import { story } from '../../../support/story';
import { output } from '../../../support/two-clones';
import { Driver } from '../support/driver';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

const AUTHORS = { billing: 'bob', mobile: 'eve', platform: 'ida', search: 'max', web: 'uma' };
const DAYS_AGO = [13, 9, 5, 2, 0];
const ENTRIES_PER_BATCH = 12;
const ENTRY_COUNT = DAYS_AGO.length * Object.keys(AUTHORS).length * ENTRIES_PER_BATCH;
/** From all projects and days, newest first. */
const UNREAD = [290, 277, 245, 230, 190, 150, 125, 85, 40, 3];
const UNREAD_BY_PROJECT = 'Unread10 web2 290 230 search2 277 40 billing4 245 190 125 3 platform2 150 85';

story('a feed of 300 entries from five projects', function () {
  this.timeout(300_000);

  let bench: Workbench;
  let hub: HubProcess;
  let shop: CliProject;
  let window: Driver;
  const { shots, ...setup } = uiSetup();

  /** Lists the rows that fit into the feed without scrolling, from the top. */
  const listFirstScreen = (): Promise<string[]> =>
    window.page.evaluate(`{
      const list = document.querySelector('.sidebar .monaco-list');
      [...list.querySelectorAll('.monaco-list-row')]
        .filter((row) => row.getBoundingClientRect().bottom <= list.getBoundingClientRect().bottom)
        .sort((a, b) => a.dataset.index - b.dataset.index)
        .map((row) => row.innerText.replaceAll(/\\s+/g, ' ').trim());
    }`);
  const listNumbers = (rows: readonly string[]): number[] => rows.map((row) => Number(/Note (\d+)/.exec(row)?.[1]));
  /** Lists the headings, and the entries' numbers, above "Today". */
  async function listUnread(): Promise<string> {
    const rows = await listFirstScreen();
    return rows
      .slice(0, rows.indexOf('Today'))
      .map((row) => /Note (\d+)/.exec(row)?.[1] ?? row)
      .join(' ');
  }

  async function shareForTwoWeeks(clockFile: string): Promise<void> {
    const tokens: string[] = [];
    for (const [project, author] of Object.entries(AUTHORS))
      tokens.push((await registerClient(hub, project, `${author}@desk`)).token);

    let count = 0;
    for (const daysAgo of DAYS_AGO) {
      fs.writeFileSync(clockFile, String(-daysAgo * DAY_MS));
      const timeMs = Date.now() - daysAgo * DAY_MS;
      for (const token of tokens) {
        const session = await until("the hub's clock has moved", async () => {
          const opened = await openSession({ address: hub.address, token });
          if (Date.parse(opened.hello.time) >= timeMs) return opened;
          await opened.close();
          return undefined;
        });
        const timestamp = new Date(timeMs).toISOString();
        const numbers = Array.from({ length: ENTRIES_PER_BATCH }, () => ++count);
        await session.publish(
          numbers.map((number) => ({
            id: `note-${number}`,
            type: 'learning',
            timestamp,
            content: `Note ${number}\n\nIt helps.`,
          })),
        );
        await session.close();
      }
    }
  }

  before(async () => {
    const clockFile = path.join(tempDir('ctx-clock'), 'offset');
    fs.writeFileSync(clockFile, String(-14 * DAY_MS));
    const env = { ...preloading('faults/clock-jump.cjs'), CTX_TEST_CLOCK: clockFile };
    [bench, hub] = await Promise.all([openWorkbench(setup), startHub({ env })]);
    shop = projectAt(path.join(bench.dir, 'shop'), bench.home);
    fs.mkdirSync(shop.dir);
    await output(shop, 'init');
    await connect(shop, hub, ['--client', 'ada@laptop']);
    await shareForTwoWeeks(clockFile);

    // The user's own entry, from another project and machine.
    const session = await openSession({
      address: hub.address,
      token: (await registerClient(hub, 'api', 'ada@desk')).token,
    });
    await session.publish([{ id: 'own', type: 'learning', timestamp: new Date().toISOString(), content: 'My own' }]);
    await session.close();

    await output(shop, 'sync');
    const paths = projectPaths(shop.dir);
    const { entries } = await new Catalog({ paths, project: 'shop', env: shop.env }).scanFeed({ limit: Infinity });
    assert.equal(entries.length, ENTRY_COUNT + 1);
    const readEntries = entries.filter(({ id, sequence }) => id !== 'own' && !UNREAD.includes(sequence));
    await markAsRead(paths, shop.env, readEntries);

    window = new Driver(await bench.openWindow({ open: shop.dir }), shots);
    await window.ready();
    await window.connected();
    await window.openFeed();
  });

  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await window.saveScreenshot('failed-busy-feed').catch(() => undefined);
  });

  after(async () => {
    await (bench as Workbench | undefined)?.close();
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it("has all ten unread entries on the first screen, and lists the user's own without counting it", async () => {
    await window.viewHeader('Feed').getByText('10 unread').waitFor();
    await window.unreadRow('Note 85').waitFor();
    await window.screenshot('98-busy-feed');
    const rows = await listFirstScreen();
    assert.deepEqual(await listUnread(), UNREAD_BY_PROJECT);
    assert.match(rows[2] ?? '', /^Note 290 ?uma/);
    assert.match(
      rows.slice(15, 24).join('|'),
      /^Today\|My own ?api · ada[^|]+(\|Note \d+ ?web · uma[^|]+){5}\|6 more from web\|Note \d+ ?search[^|]+$/,
    );
  });

  it("shows an unread row in the color of a read one, under the product's name as it is spelled", async () => {
    const getColor = (title: string): Promise<string> =>
      window.page.evaluate(`getComputedStyle([...document.querySelectorAll('.sidebar .label-name')]
        .find((label) => label.innerText === '${title}')).color`);
    assert.equal(await getColor('Note 290'), await getColor('My own'));
    assert.equal((await window.page.locator('.sidebar .title-label h2').innerText()).trim(), 'ctx Hub');
    await window.palette('Focus on Feed View');
  });

  it('unfolds a burst in its place', async () => {
    await window.clickRow('6 more from web');
    await window.row('6 more from web').waitFor({ state: 'detached' });
    assert.deepEqual(listNumbers((await listFirstScreen()).slice(21, 24)), [296, 295, 294]);
  });

  it('keeps a row in place while the user reads, and moves it once they open a file', async () => {
    await window.clickRow('Note 277');
    await window.viewHeader('Feed').getByText('9 unread').waitFor();
    await window.unreadRow('Note 277').waitFor({ state: 'detached' });
    assert.equal(await listUnread(), UNREAD_BY_PROJECT.replace('Unread10', 'Unread9').replace('search2', 'search1'));
    await window.openFile('TASKS.md');
    await until('the row has left', async () => !(await listUnread()).includes('277'));
  });

  it('follows what the user reads in a terminal', async () => {
    await markReadUpTo(projectPaths(shop.dir), shop.env, 200);
    await window.page.locator('.activitybar .badge-content', { hasText: /^3$/ }).waitFor();
    await window.unreadRow('Note 190').waitFor({ state: 'detached' });
  });

  it("states an outage once, in the user's words", async () => {
    await hub.kill9();
    const sideBar = window.page.locator('.sidebar', { hasText: 'The hub is unreachable. Showing cached entries.' });
    await sideBar.waitFor();
    await window.newEntry('Convention');
    await window.answer([['What is the convention?', 'Hubs can stop']]);
    await window.toasts('queued until the hub is back').waitFor();
    await window.status(/1 queued/);
    await window.screenshot('98-outage');
    assert.doesNotMatch(await window.viewHeader('Feed').innerText(), /127\.0\.0\.1|hub/i);
    assert.doesNotMatch(await window.page.locator('.part.statusbar').innerText(), /Saved/);
  });
});
