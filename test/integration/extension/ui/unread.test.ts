/** A teammate's changes reach a reader's window: what counts as unread, what each page says, and what writing shows. */

import assert from 'node:assert/strict';
import { writeProjectFile, writeRule } from '../../../support/followed-rules';
import { commit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { removeTempDirs, until } from '../../../support/processes';
import { story } from '../../../support/story';
import { createTwoClones, output } from '../../../support/two-clones';
import { Driver } from '../support/driver';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

story("a reader's window", function () {
  this.timeout(300_000);

  let bench: Workbench;
  let hub: HubProcess;
  let team: Awaited<ReturnType<typeof createTwoClones>>;
  let bob: Driver;
  const { shots, ...setup } = uiSetup();

  const share = (title: string, ...args: string[]): Promise<string> =>
    output(team.ada, 'add', 'decision', title, '-m', 'We measured it.', '--share', ...args);

  /** Waits until the badge, the view's title and the status bar all show the number. The badge adds "For you". */
  async function showsUnread(count: number, forYouCount = 0): Promise<void> {
    const places = [
      bob.page.locator('.activitybar .action-item', { has: bob.page.locator('a[aria-label^="\u202Fctx Hub"]') }),
      bob.viewHeader('Feed'),
      bob.page.locator('.statusbar-item[aria-label^="ctx Hub:"]'),
    ];
    const readNumbers = async (): Promise<string> =>
      (await Promise.all(places.map((place) => place.innerText())))
        .map((text) => /^\s*(\d+)\s*$|(\d+) unread/i.exec(text)?.findLast(Boolean) ?? 0)
        .join();
    await until(
      `all show ${count}`,
      async () => (await readNumbers()) === [count + forYouCount, count, count].join(),
      60_000,
    );
  }

  function pull(): void {
    commit(team.ada);
    git(team.ada, 'push', '-q');
    git(team.bob, 'pull', '-q');
  }

  before(async () => {
    [bench, hub] = await Promise.all([openWorkbench(setup), startHub()]);
    team = await createTwoClones(hub, 'shop', bench.home);
    writeProjectFile(team.ada, 'cart.go', 'package cart\n');
    pull();
    bob = new Driver(await bench.openWindow({ open: team.bob.dir }), shots);
    await bob.ready();
    await bob.connected();
    await bob.openFeed();
    await bob.row('Payment timeout').waitFor();
    await bob.palette('Mark All as Read');
  });

  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await bob.saveScreenshot('failed-unread').catch(() => undefined);
  });

  after(async () => {
    await (bench as Workbench | undefined)?.close();
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it('marks an entry as read when a search opens it, but not when the search only previews it', async () => {
    await share('Zeppelins carry the mail');
    await share('Walruses guard the door');
    await showsUnread(2);
    await bob.palette('Search ADRs, Entries and Guides');
    const search = bob.page.locator('.quick-input-widget input[placeholder^="Search entries"]');
    await search.fill('zeppelins');
    await bob.webview.locator('h1', { hasText: 'Zeppelins' }).waitFor();
    await search.fill('walruses');
    await bob.webview.locator('h1', { hasText: 'Walruses' }).waitFor();
    await search.press('Enter');
    await bob.unreadRow('Walruses').waitFor({ state: 'detached' });
    await showsUnread(1);
  });

  it("marks it as read from a lens and from another page's link", async () => {
    await share('Carts expire', '--about', 'cart.go');
    await showsUnread(2);
    await bob.openFile('cart.go');
    await bob.lens('Carts expire').click();
    await showsUnread(1);
    await share('Airships carry the mail', '--replaces', '2', '--status', 'Proposed');
    await bob.row('For you').waitFor();
    await showsUnread(1, 1);
    await bob.clickRow('Airships');
    await bob.webview.getByRole('link', { name: 'Zeppelins carry the mail' }).click();
    await showsUnread(0, 1);
    await bob.webview.locator('h1', { hasText: 'Zeppelins' }).click();
    await bob.page.keyboard.press('Control+Alt+-');
    await bob.webview.locator('h1', { hasText: 'Airships' }).waitFor();
    await bob.webview.getByRole('link', { name: 'Zeppelins carry the mail' }).click();
  });

  it("says everything once on a replaced entry's page, whose row isn't unread", async () => {
    await output(team.ada, 'accept', '5');
    pull();
    await bob.webview.locator('.notice', { hasText: 'Replaced' }).waitFor();
    await bob.row('For you').waitFor({ state: 'detached' });
    await bob.webview.getByRole('link', { name: 'Restore…' }).waitFor();
    const text = await bob.webview.locator('body').innerText();
    assert.deepEqual(text.match(/Airships|#\d+|Status|Superseded|Replaced/g), ['#2', 'Replaced', 'Airships']);
    assert.equal(await bob.page.locator('.tab.active .label-name').innerText(), 'Zeppelins carry the mail');
    await bob.screenshotThemes('90-page', (theme) => bob.webviewHasTheme(theme));
    await bob.palette('Close All Editors', 'View');
    await bob.row('Replaced · Zeppelins').waitFor();
    assert.equal(await bob.unreadRow('Zeppelins').count(), 0);
    await showsUnread(1);
  });

  it('starts a replacement in a document without an ID or a neighbor, and asks for its title', async () => {
    // Closing the editors lets the feed move the updated row up, which would shift the row under the mouse.
    await bob.page.locator('.sidebar .monaco-list-row[data-index="2"]', { hasText: 'Airships' }).waitFor();
    await bob.clickRow('Carts expire');
    await bob.webview.getByRole('link', { name: 'Replace…' }).click();
    await bob.writesIn('Replace - ');
    await bob.page.locator('.codelens-decoration', { hasText: /Replaces "Carts expire/ }).waitFor();
    assert.equal(
      (await bob.page.locator('.view-lines').innerText()).replaceAll(/\s+/g, ' ').trim(),
      '# **Status**: Accepted **About**: cart.go',
    );
    await bob.screenshotThemes('91-writing');
    await bob.page.keyboard.press('Shift+Alt+S');
    await bob.toasts('Give this decision a title').waitFor();
    await bob.palette('Close All Editors', 'View');
  });

  it('shows the entries that it has held back when the user opens a file', async () => {
    // VS Code doesn't report a selection for a click during a redraw.
    for (const title of ['Carts expire', 'Walruses']) await bob.clickRow(title);
    await share('Kites carry the news');
    await bob.viewHeader('Feed').getByText('new entries').waitFor();
    await bob.openFile('cart.go');
    // After a minute, the entry would appear anyway.
    await bob.row('Kites').waitFor({ timeout: 30_000 });
  });

  it('keeps most of the room for the feed when Rules appears', async () => {
    const getHeight = async () => (await bob.viewHeader('Feed').locator('..').boundingBox())?.height ?? 0;
    const height = await getHeight();
    writeRule(team.bob, 'no-todo', "---\nforbid: 'TODO'\n---\n# No TODO\n");
    await bob.viewHeader('Rules').waitFor();
    // The new header takes some room, but an expanded view would take half.
    assert.ok((await getHeight()) > 0.75 * height, `${await getHeight()} of ${height} pixels`);
  });

  it('shows a changed import in the status bar until its entry is updated', async () => {
    const write = (text: string): void =>
      writeProjectFile(team.bob, 'docs/adr/0001-queue.md', `# Use one queue\n\n## Decision\n\n${text}\n`);
    write('One is enough.');
    await output(team.bob, 'import', 'docs/adr', '--yes');
    write('One is plenty.');
    const item = bob.page.locator('.statusbar-item', { hasText: '1 imported file changed' });
    await item.click();
    await item.waitFor({ state: 'detached' });
    assert.match(team.bob.read('DECISIONS.md'), /One is plenty/);
  });
});
