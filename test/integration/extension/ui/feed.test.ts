/** UI tests of the feed and search with entries from many projects, using the packaged VSIX. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { v7 as uuid } from 'uuid';
import { ENTRY_TYPES } from '../../../../core/model/entry/entry';
import { publishProjects } from '../../../support/adoption-entries';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { removeTempDirs, until } from '../../../support/processes';
import { connect, projectAt } from '../../../support/projects';
import { story } from '../../../support/story';
import { Driver } from '../support/driver';
import { makeProject } from '../support/fixture';
import { freePort } from '../support/hub';
import { shareAs } from '../support/team-hub';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

const STEP_DEADLINE_MS = 300_000;
const PROJECTS = [
  'billing',
  'catalog',
  'identity',
  'mobile-app',
  'payments',
  'warehouse',
  'web',
  'acme-commerce-gateway',
  'acme-commerce-admin',
  'notification-service',
];
const TOPICS = [
  'Store money as integer cents, never as floating point numbers',
  'Retry webhooks with exponential backoff and a dead letter queue',
  'Feature flags are removed within two sprints',
  'يتم تخزين التواريخ بالتوقيت العالمي',
  'Use cursor pagination 📄 for every list endpoint',
  'Postgres advisory locks guard the nightly export',
  'Log request ids in every service',
  'A title that goes on and on, because whoever wrote it had a lot to say and did not want to stop before everything was said',
  'Rotate signing keys every 90 days',
  'Images are served from the edge cache',
  'Users see `$(zap)` prices in their own currency',
  'The build must not depend on the network',
  'Prefer small pull requests',
];

/** `many-entries` tests 10,000 entries. */
const ENTRIES_OF_EACH = 13;
const getType = (project: number, index: number) => ENTRY_TYPES[(project + index) % ENTRY_TYPES.length] ?? 'decision';
/** Other projects' tasks don't count. */
const UNREAD_COUNT = PROJECTS.flatMap((_, at) => TOPICS.filter((__, index) => getType(at, index) !== 'task')).length;

/** Runs in the window. Returns the part of each entry's row that is visible before the ellipsis. */
const VISIBLE_LABELS = `[...document.querySelectorAll('.sidebar [aria-label*=", unread"] .label-name')].map((label) => {
  // The focused row also shows its buttons.
  const edge = label.closest('.focused.monaco-list-row') ? Infinity : label.closest('.monaco-icon-label-container').getBoundingClientRect().right - 13;
  const text = document.createTreeWalker(label, NodeFilter.SHOW_TEXT).nextNode();
  const range = document.createRange();
  const visible = text.data.split('').filter((_, at) => {
    range.setStart(text, at);
    range.setEnd(text, at + 1);
    return range.getBoundingClientRect().right <= edge;
  });
  return [label.closest('.monaco-list-row').dataset.index, visible.join('')];
})`;

const bodyOf = (title: string): string =>
  [
    title,
    '',
    '**Context**: Two teams had solved this in two ways, and customers noticed the difference',
    '',
    '**Rationale**: One way is easier to explain, [click](command:workbench.action.terminal.new)',
    '',
    '**Consequence**: New services follow it, old ones when they are touched',
  ].join('\n');

story('a feed with many projects', function () {
  this.timeout(STEP_DEADLINE_MS);

  let hub: HubProcess;
  let bench: Workbench;
  let shop: Driver;
  const { shots, ...setup } = uiSetup();

  before(async () => {
    hub = await startHub();
    const machineSettings = { 'ctxHub.localHub.port': await freePort() };
    const opening = openWorkbench({ ...setup, machineSettings, settings: { 'ctxHub.feed.pageSize': 500 } });
    bench = await opening;
    const dir = makeProject(path.join(bench.dir, 'shop'));
    // Connect first, so that every entry is unread.
    await connect(projectAt(dir, bench.home), hub);
    const records = TOPICS.map((topic) => ({
      ...({ id: uuid(), type: 'decision', timestamp: '2020-05-04T12:00:00Z' } as const),
      content: `Record ${topic.length}\n\nWe did.`,
    }));
    await publishProjects(hub, [['archive', records]]);
    for (const [at, project] of PROJECTS.entries()) {
      const entries = Array.from({ length: ENTRIES_OF_EACH }, (_, index) => ({
        type: getType(at, index),
        content: bodyOf(`${TOPICS[index % TOPICS.length] ?? ''} (${project} ${index})`),
      }));
      await shareAs(hub, project, entries);
    }
    shop = new Driver(await bench.openWindow({ open: dir }), shots);
    await shop.ready();
    await shop.connected();
    await shop.openFeed();
    await shop.row('(notification-service ').waitFor();
  });

  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await shop.saveScreenshot('failed-feed').catch(() => undefined);
  });

  after(async () => {
    await (bench as Workbench | undefined)?.close();
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  it('starts with what needs the user, and shows unread titles and their projects without a click', async () => {
    const { page } = shop;
    await shop.resizeSideBar(300);
    assert.ok(((await page.locator('.part.sidebar').boundingBox())?.width ?? Infinity) <= 300);
    await page.mouse.move(600, 400);
    await page.locator('.sidebar .monaco-list-row[data-index="0"]', { hasText: 'For you' }).waitFor();
    await shop.viewHeader('Feed').getByText(`${UNREAD_COUNT} unread`).waitFor();
    await shop.status(new RegExp(`${UNREAD_COUNT} unread`));
    await shop.screenshotThemes('43-feed');
    await shop.palette('Focus on Feed View');
    await page.locator('.sidebar .monaco-list:focus').waitFor();
    await page.keyboard.press('Home');
    const labels = new Map<string, string>();
    // The list renders only the rows in view.
    const readPage = async (): Promise<boolean> => {
      for (const [index, label] of await page.evaluate<[string, string][]>(VISIBLE_LABELS)) labels.set(index, label);
      await page.keyboard.press('PageDown');
      return labels.size >= UNREAD_COUNT;
    };
    await until('every row was seen', readPage, 120_000);
    // A right-to-left title is shortened before it is shown.
    const titles = [...labels.values()].slice(0, UNREAD_COUNT).filter((title) => /^\w/.test(title));
    const shortestTitle = titles.reduce((a, b) => (b.length < a.length ? b : a));
    console.log(`      the shortest visible title has ${shortestTitle.length} characters`);
    assert.ok(shortestTitle.length >= 27, shortestTitle);
    await page.keyboard.press('Home');
    await shop.palette('Mark All as Read');
    await shop.unreadRow('').waitFor({ state: 'detached' });
  });

  it('shows an import as one row, which has its entries and leads to its project', async () => {
    // VS Code renders only the rows that fit.
    await shop.page.setViewportSize({ width: 1280, height: 1_400 });
    await shop.page.locator('.sidebar .monaco-list').first().focus();
    await shop.page.keyboard.press('End');
    await shop.viewRow('Feed', 'Record 26').waitFor();
    await shop.clickRow(`${TOPICS.length} entries imported`);
    const importRow = shop.row(`${TOPICS.length} entries · `);
    await until('the import is the last row', async () => {
      await shop.page.keyboard.press('End');
      return importRow.isVisible();
    });
    await importRow.click();
    await until('its first entry is the last row', async () => {
      await shop.page.keyboard.press('End');
      return shop.viewRow('Feed', `Record ${TOPICS[0]?.length}`).isVisible();
    });
    await shop.contextMenu(importRow, 'Open Project');
    await shop.viewRow('Projects', 'Record 26').waitFor();
    await shop.enlargeView('Projects', 400);
    await shop.screenshotThemes('44-projects');
    await shop.clickViewAction('Projects', 'Collapse All');
    await shop.clickRow(shop.viewRow('Projects', 'billing'));
    await shop.viewRow('Projects', '(billing 0)').waitFor();
    assert.equal(await shop.viewRow('Projects', '(billing 1)').count(), 0, 'that one is a learning');
    await shop.clickRow(shop.viewRow('Projects', 'billing'));
    await shop.viewRow('Projects', '(billing 0)').waitFor({ state: 'detached' });
    await shop.clickRow(shop.viewRow('Projects', 'billing'));
    await shop.viewRow('Projects', 'Learnings').waitFor();
    await shop.page.locator('.sidebar .monaco-list').first().focus();
    await shop.page.keyboard.press('Home');
  });

  it('lists a new entry once, and expands its group', async () => {
    await shareAs(hub, 'kiosk', [{ type: 'learning', content: bodyOf('Screens burn in') }]);
    await shop.openFile('TASKS.md');
    await shop.clickRow('Screens burn in');
    await shop.clickRow('Unread');
    await shop.page.locator('.sidebar .monaco-list-row[aria-expanded="false"]', { hasText: 'Unread' }).waitFor();
    await shareAs(hub, 'kiosk', [{ type: 'decision', content: bodyOf('Crash reports need consent') }]);
    // The feed holds new entries back while the user is browsing it.
    await shop.clickViewAction('Feed', 'Show New Entries');
    await shop.unreadRow('Crash reports need consent').waitFor();
    const feed = shop.viewHeader('Feed').locator('..');
    assert.equal(await feed.locator('.monaco-list-row', { hasText: 'Crash reports' }).count(), 1);
  });

  it("lists the user's own project first, with the entries that need review", async () => {
    await shop.newEntry('Task');
    await shop.answer([['What needs to be done?', 'Answer the auditors']]);
    await shop.row('Answer the auditors').and(shop.page.locator('[aria-label*="from shop"]')).waitFor();
    await shop.clickViewAction('Projects', 'Collapse All');
    await shop.viewHeader('Projects').locator('..').locator('.monaco-list').press('Home');
    await shop.clickRow(shop.viewRow('Projects', 'shop').filter({ hasText: 'this project' }));
    await shop.clickRow(shop.viewRow('Projects', 'Needs review'));
    await shop.viewRow('Projects', 'Write the manual').filter({ hasText: 'Open since' }).waitFor();
    await shop.screenshot('44-projects-own');
    // Projects selects each entry that is opened, so it would have the rows that the next steps look for.
    await shop.viewHeader('Projects').locator('.title').click();
  });

  it('shows a sanitized preview on hover, and opens the entry on a click', async () => {
    const { page } = shop;
    const hover = await shop.hover('Crash reports need consent', 'Two teams had solved this');
    assert.deepEqual(await hover.filter({ hasText: 'kiosk' }).locator('a').allTextContents(), []);
    await shop.screenshot('47-hover');
    await shop.clickRow('Crash reports need consent');
    await page.locator('.tab.active', { hasText: 'Crash reports need consent' }).waitFor();
    await shop.unreadRow('Crash reports').waitFor({ state: 'detached' });
    await shop.palette('Close All Editors', 'View');
    await page.locator('.tab').first().waitFor({ state: 'detached' });
  });

  it('marks a received entry as outdated and retracts a local one', async () => {
    const { page } = shop;
    await shop.contextMenu(shop.row('Crash reports need consent'), 'Flag…');
    await shop.choose('Outdated');
    await shop.answer([['What changed?', 'The app store asks for it now']]);
    await shop.status(/Flagged as outdated/);
    await shop.row('Crash reports need consent').filter({ hasText: 'outdated' }).waitFor();
    await shop.row('Crash reports need consent').locator('.codicon-warning').waitFor();
    await shop.hover('Crash reports need consent', 'The app store asks for it now');
    await shop.screenshot('48-outdated');
    await shop.contextMenu(shop.row('Crash reports need consent'), 'Clear Flag');
    await shop.row('Crash reports need consent').filter({ hasNotText: 'outdated' }).waitFor();
    await shop.newEntry('Task');
    await shop.answer([['What needs to be done?', 'Shared by mistake']]);
    await shop.row('Shared by mistake').and(shop.page.locator('[aria-label*="from shop"]')).waitFor();
    await shop.contextMenu(shop.row('Shared by mistake'), 'Retract');
    await shop.dialog('Your local copy is kept').waitFor();
    await shop.clickDialog('Retract');
    await shop.toasts('Entry retracted').waitFor();
    assert.equal(
      await shop
        .toasts('Entry retracted')
        .filter({ hasText: /secret/i })
        .count(),
      0,
    );
    await shop.row('Shared by mistake').waitFor({ state: 'detached' });
    await shop.clearToasts();
    await page.keyboard.press('Escape');
  });

  it('restores the typed text after the file could not be written', async () => {
    const file = path.join(bench.dir, 'shop', '.context', 'CONVENTIONS.md');
    const prompt = 'What is the convention?';
    fs.renameSync(file, `${file}.aside`);
    fs.mkdirSync(file);
    await shop.newEntry('Convention');
    await shop.answer([[prompt, 'Type it only once']]);
    await shop.toasts('it is a folder').waitFor();
    fs.rmdirSync(file);
    fs.renameSync(`${file}.aside`, file);
    await shop.newEntry('Convention');
    await shop.page.locator('.quick-input-widget:visible', { hasText: prompt }).waitFor();
    await shop.page.keyboard.press('Enter');
    await shop.row('Type it only once').and(shop.page.locator('[aria-label*="from shop"]')).waitFor();
    assert.match(fs.readFileSync(file, 'utf8'), /^- Type it only once/m);
    await shop.clearToasts();
  });

  it('shows a filter or a hidden project in the title bar, and clears it with one click', async () => {
    await shop.contextMenu(shop.row('Crash reports'), 'Hide Project from Feed');
    await shop.row('Crash reports').waitFor({ state: 'detached' });
    await shop.viewHeader('Feed').getByText('hiding kiosk').waitFor();
    await shop.clickViewAction('Feed', 'Show All Entries');
    await shop.row('Crash reports').waitFor();
    await shop.clickViewAction('Feed', 'Filter Feed');
    await shop.toggle('Learnings', 'billing');
    await shop.row('(billing 1)').waitFor();
    await shop.row('Crash reports').waitFor({ state: 'detached' });
    await shop.viewHeader('Feed').getByText('only learnings, billing').waitFor();
    await shop.screenshot('45-filter');
    await shop.palette('Filter Feed');
    await shop.toggle('Unread only');
    await shop.clickRow('No matches');
    await shop.row('Crash reports').waitFor();
  });

  it('opens an entry by its number, and remembers the last query', async () => {
    const search = shop.page.locator('.quick-input-widget input[placeholder^="Search entries"]');
    await shop.palette('Search ADRs, Entries and Guides');
    await search.fill(`#${TOPICS.length + 3}`);
    await shop.page.keyboard.press('Enter');
    await shop.webview.locator('h1', { hasText: '(billing 2)' }).waitFor();
    await shop.palette('Search ADRs, Entries and Guides');
    await until('the query is there', async () => (await search.inputValue()) === `#${TOPICS.length + 3}`);
    await shop.page.keyboard.press('Escape');
    await shop.palette('Close All Editors', 'View');
  });

  it('searches as the user types, previews the highlighted result and opens it on Enter', async () => {
    const { page } = shop;
    const hits = page.locator('.quick-input-list .monaco-list-row');
    const tab = (title: string): ReturnType<typeof page.locator> => page.locator('.tab.active', { hasText: title });
    await shop.clickViewAction('Feed', 'Search ADRs, Entries and Guides');
    // The command palette has its own input, which may still be open.
    const search = page.locator('.quick-input-widget input[placeholder^="Search entries"]');
    await search.waitFor();
    await page.keyboard.insertText('zeppelin');
    await page.locator('.quick-input-widget', { hasText: 'No results' }).waitFor();
    await page.keyboard.press('Control+A');
    await page.keyboard.insertText('advis');
    await hits
      .filter({ hasText: /Postgres advisory locks/i })
      .first()
      .waitFor();
    await page.keyboard.press('Control+A');
    const began = performance.now();
    await page.keyboard.insertText('which backoff for a webhook');
    await hits.filter({ hasText: 'Retry webhooks' }).first().waitFor();
    console.log(`      first hits on the screen after ${Math.round(performance.now() - began)} ms`);
    await shop.screenshot('40-search');
    await tab('Retry webhooks').waitFor();
    const second = (await hits.nth(1).locator('.label-name').first().textContent()) ?? '';
    await page.keyboard.press('ArrowDown');
    await tab('Retry webhooks').waitFor();
    await shop.screenshot('41-search-preview');
    assert.ok(second.startsWith('Retry webhooks'), second);
    await page.keyboard.press('Escape');
    await tab('Retry webhooks').waitFor({ state: 'detached' });
    await shop.palette('Search ADRs, Entries and Guides');
    await search.waitFor();
    await page.keyboard.insertText('UTC everywhere');
    await hits.filter({ hasText: 'Use UTC everywhere' }).first().waitFor();
    await page.keyboard.press('Enter');
    await shop.webview.getByRole('link', { name: 'Edit' }).waitFor();
    await shop.screenshot('42-search-own');
    // Even if the user presses Enter before the results update, the top result for the full query opens.
    await shop.palette('Search ADRs, Entries and Guides');
    await search.waitFor();
    await page.keyboard.insertText('UTC everywhere');
    await hits.filter({ hasText: 'Use UTC everywhere' }).first().waitFor();
    await page.keyboard.press('Control+A');
    await page.keyboard.insertText('postgres advisory locks');
    await page.keyboard.press('Enter');
    await tab('Postgres advisory locks').waitFor();
  });

  it('searches for the word at the cursor with a shortcut', async () => {
    const { page } = shop;
    await shop.openFile('CONVENTIONS.md');
    await page.keyboard.press('Control+Home');
    await page.keyboard.press('End');
    await page.keyboard.press('Shift+Alt+K');
    await page.locator('.quick-input-widget input[placeholder^="Search entries"]').waitFor();
    assert.equal(await shop.input.inputValue(), 'Conventions');
    // The word is selected, so typing replaces it.
    await page.keyboard.insertText('postgres advisory locks');
    assert.equal(await shop.input.inputValue(), 'postgres advisory locks');
    await page.keyboard.press('Enter');
    await page.locator('.tab.active', { hasText: 'Postgres advisory locks' }).waitFor();
  });

  it('flags a search result from its document, regardless of the selected row', async () => {
    const { page } = shop;
    await page.locator('.editor-actions .action-label[aria-label^="Flag…"]').click();
    await page.locator('.quick-input-widget:visible', { hasText: /Flag: Postgres advisory locks/i }).waitFor();
    await page.keyboard.press('Escape');
  });
});
