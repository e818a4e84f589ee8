/**
 * UI tests of the main workflow, using the packaged VSIX: starting a local hub, sharing a decision in one window,
 * reading it in another, and recovering from a crash and a reload.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { ctx, until, userEnv } from '../../../support/processes';
import { secretSamples } from '../../../support/secret-samples';
import { story } from '../../../support/story';
import { Driver } from '../support/driver';
import { makeProject } from '../support/fixture';
import { freePort, killHub, readHub } from '../support/hub';
import { draftDecision } from '../support/new-decision';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

const STEP_DEADLINE_MS = 300_000;

/** Shows the task "Look at the hub", which another project's window folds into one row with its other tasks. */
const unfoldTask = (window: Driver): Promise<void> => window.expandRow('in other projects', 'Look at the hub');

story('two windows', function () {
  this.timeout(STEP_DEADLINE_MS);

  let bench: Workbench;
  let alpha: Driver;
  let beta: Driver;
  const windows: Driver[] = [];
  /** The time of the user's first click. */
  let began = 0;
  const { shots, ...setup } = uiSetup();

  async function open(folder: string, trusted: boolean): Promise<Driver> {
    const driver = new Driver(await bench.openWindow({ open: folder }), shots);
    windows.push(driver);
    await driver.ready();
    await driver.trust(trusted);
    return driver;
  }

  /** The number of open sessions, according to the hub. */
  async function openSessions(): Promise<unknown> {
    const env = userEnv(bench.home);
    const { stdout, stderr } = await ctx(['hub', 'status', '--json'], { cwd: bench.dir, env });
    assert.match(stdout, /"sessions":\d+/, stderr);
    return /"sessions":(\d+)/.exec(stdout)?.[1];
  }

  const textOf = (project: string, file: string): string =>
    fs.readFileSync(path.join(bench.dir, project, '.context', file), 'utf8');

  before(async () => {
    bench = await openWorkbench({
      ...setup,
      workspaceTrust: true,
      machineSettings: { 'ctxHub.localHub.port': await freePort() },
    });
    fs.mkdirSync(path.join(bench.dir, 'alpha'));
    makeProject(path.join(bench.dir, 'beta'));
    // Quick Open caches the list of files, so create them now.
    fs.writeFileSync(path.join(bench.dir, 'alpha/schema.sql'), 'TIMESTAMP');
    fs.writeFileSync(path.join(bench.dir, 'beta/orders.sql'), '');
    // New folders open in Restricted Mode.
    const folders = ['alpha', 'beta'].map((name) => open(path.join(bench.dir, name), name === 'beta'));
    [alpha, beta] = (await Promise.all(folders)) as [Driver, Driver];
  });

  afterEach(async function () {
    if (this.currentTest?.state !== 'failed') return;
    for (const [at, driver] of windows.entries()) await driver.saveScreenshot(`failed-${at}`).catch(() => undefined);
  });

  after(() => (bench as Workbench | undefined)?.close());

  it('asks for trust, and connects both projects to the local hub', async () => {
    await alpha.openFeed();
    await alpha.welcome('Share a Decision').waitFor();
    await alpha.screenshot('01-welcome');
    began = performance.now();
    await alpha.palette('Start Sharing on This Machine');
    await alpha.trustPage.waitFor();
    await alpha.screenshot('01-trust');
    await alpha.trustPage.locator('.monaco-button', { hasText: /^Trust$/ }).click();
    await alpha.trustPage.waitFor({ state: 'detached' });
    await alpha.connected();
    await alpha.welcome('Nothing has been shared yet').waitFor();
    assert.ok(readHub(bench.home));
    await alpha.screenshot('02-connected-empty');
    await beta.openFeed();
    await beta.clickWelcome('Connect This Project');
    await beta.connected();
  });

  it('shows a decision shared from its CodeLens in the other window', async () => {
    await draftDecision(alpha, 'Prefer boring technology', 'Three services run on three databases');
    await alpha.screenshot('03-new-decision');
    await alpha.page.keyboard.insertText('\n\n**Rationale**: One that we know well has fewer surprises');
    await alpha.page.evaluate(`new MutationObserver(() => {
      globalThis.spokeOfFilter ||= document.querySelector('.sidebar').textContent.includes('No matches');
    }).observe(document.querySelector('.sidebar'), { subtree: true, childList: true })`);
    const shared = performance.now();
    await alpha.lens('Share').click();
    await beta.row('Prefer boring technology').waitFor();
    const [first, last] = [began, shared].map((from) => Math.round(performance.now() - from));
    console.log(`      from the first click to an entry in the second project: ${first} ms; from "Share": ${last} ms`);
    await alpha.toasts('Shared as #1').waitFor();
    await alpha.row('Prefer boring technology').waitFor();
    assert.notEqual(await alpha.page.evaluate('globalThis.spokeOfFilter'), true);
    assert.match(textOf('alpha', 'DECISIONS.md'), /^\*\*Rationale\*\*: One that we know/m);
    // One user has both windows, so the entry isn't unread.
    const label = await beta.row('Prefer boring technology').getAttribute('aria-label');
    assert.match(label ?? '', /^decision from alpha, now, [^:]+: Prefer boring technology/);
  });

  it("opens an entry's page on click", async () => {
    await beta.clickRow('Prefer boring technology');
    await beta.page.locator('.tab', { hasText: 'Prefer boring technology' }).waitFor();
    const preview = beta.page.frameLocator('iframe.webview').frameLocator('#active-frame');
    await preview.locator('p', { hasText: 'Decision #1 · alpha' }).waitFor();
    await preview.locator('h1', { hasText: 'Prefer boring technology' }).waitFor();
    await beta.screenshot('04-entry');
  });

  it('restarts a crashed hub automatically and sends the pending entry', async () => {
    const killed = killHub(bench.home);
    await alpha.newEntry('Task');
    await alpha.page.locator('.quick-input-widget:visible', { hasText: 'What needs to be done?' }).waitFor();
    await alpha.page.keyboard.insertText('Look at the hub #priority:high');
    await alpha.page.keyboard.press('Escape');
    await alpha.page.locator('.quick-input-widget:visible').waitFor({ state: 'detached' });
    // The typed text is still there.
    await alpha.newEntry('Task');
    await alpha.page.locator('.quick-input-widget:visible', { hasText: 'What needs to be done?' }).waitFor();
    assert.equal(await alpha.input.inputValue(), 'Look at the hub #priority:high');
    // Each new selection defers entries for a minute, so keep browsing for as long as the hub takes to restart.
    const browse = async (): Promise<boolean> => {
      for (const title of ['For you', 'For you', 'Prefer boring technology']) await beta.clickRow(title);
      return beta.viewHeader('Feed').getByText('new entries').isVisible();
    };
    await browse();
    await alpha.page.keyboard.press('Enter');
    // The user is browsing the feed, so new entries are announced but not shown until requested.
    await until('the feed announces the entry', browse, STEP_DEADLINE_MS / 2);
    assert.equal(await beta.row('in other projects').count(), 0);
    await beta.screenshot('06-held');
    await beta.clickViewAction('Feed', 'Show New Entries');
    await beta.expandRow('1 task in other projects', 'Look at the hub');
    assert.match(textOf('alpha', 'TASKS.md'), /Look at the hub #priority:high/);
    const hub = readHub(bench.home);
    assert.equal(hub?.port, killed.port);
    assert.notEqual(hub.pid, killed.pid);
    assert.equal(await alpha.toasts('Saved').count(), 0, 'no outage warning is shown');
  });

  it('restores the connection and feed after a window reload', async () => {
    const hub = readHub(bench.home);
    // Unlike the browser's reload, this command waits until VS Code has stored its tabs.
    const reloaded = beta.page.waitForEvent('domcontentloaded');
    await beta.palette('Reload Window', 'Developer');
    await reloaded;
    await beta.ready();
    await beta.connected();
    await unfoldTask(beta);
    await beta.webview.locator('h1', { hasText: 'Prefer boring technology' }).waitFor();
    assert.deepEqual(readHub(bench.home), hub);
  });

  it('shows the share state of each entry in its file', async () => {
    await alpha.openFile('DECISIONS.md');
    await alpha.page.locator('.codelens-decoration', { hasText: 'Shared as #1' }).first().waitFor();
    await alpha.screenshot('09-lenses');
  });

  it('lists existing ADRs and rules, imports the selected ones and offers to share them', async () => {
    const dir = path.join(bench.dir, 'alpha');
    fs.mkdirSync(path.join(dir, 'docs/adr'), { recursive: true });
    fs.writeFileSync(
      path.join(dir, 'docs/adr/0001-utc.md'),
      '# 1. Use UTC\n\nDate: 4 May 2020\n\n## Decision\n\nWe do.\n',
    );
    fs.writeFileSync(path.join(dir, '.clinerules'), '- Ask before you delete\n');
    // The first ADR adds a view to the side bar, which would close an open menu.
    await alpha.page.locator('.sidebar .monaco-list-row', { hasText: 'ADR-1: Use UTC' }).waitFor();
    await alpha.feedMenu('Import Decisions and Guidelines');
    await alpha.page.locator('.quick-input-list .monaco-list-row', { hasText: 'docs/adr/0001-utc.md' }).waitFor();
    await alpha.screenshot('11-import');
    await alpha.page.locator('.quick-input-list .monaco-list-row', { hasText: '.clinerules' }).click();
    await alpha.page.locator('.quick-input-widget:visible .monaco-button', { hasText: 'OK' }).click();
    await alpha.page.locator('.quick-input-widget:visible', { hasText: 'Imported 1 decision into alpha' }).waitFor();
    await alpha.screenshotThemes('11-checklist');
    await alpha.page.keyboard.press('Escape');
    await alpha.row('not shared').waitFor();
    assert.match(textOf('alpha', 'DECISIONS.md'), /^## \[2020-05-04\] Use UTC$/m);
    assert.doesNotMatch(textOf('alpha', 'CONVENTIONS.md'), /Ask before you delete/);
  });

  it('shares a suspected secret only after confirmation (T15)', async () => {
    const [sample] = secretSamples(7);
    await alpha.newEntry('Task');
    await alpha.answer([['What needs to be done?', `Retire ${sample?.text ?? ''}`]]);
    await alpha.dialog('This entry appears to contain a secret').waitFor();
    await alpha.clickDialog('Share Anyway');
    await alpha.toasts('Shared as #3').waitFor();
  });

  it('creates a rule from the selection, and shares it after a preview', async () => {
    await alpha.openFile('schema.sql');
    await alpha.page.keyboard.press('Control+A');
    await alpha.palette('New Rule');
    await alpha.answer([['What is the rule?', 'Use TIMESTAMPTZ, never TIMESTAMP']]);
    for (const prompt of ['Which files', 'Which text']) {
      await alpha.page.locator('.quick-input-widget:visible', { hasText: prompt }).waitFor();
      await alpha.page.keyboard.press('Enter');
    }
    await alpha.webview.getByText('1 match in this project').waitFor();
    await alpha.webview.getByRole('button', { name: 'Create Rule' }).click();
    await alpha.status(/Rule created/);
    assert.match(
      textOf('alpha', 'rules/use-timestamptz.md'),
      /^globs: \['\*\*\/\*\.sql'\]\nforbid: '\\bTIMESTAMP\\b'$/m,
    );
    await alpha.lens('Share').click();
    await alpha.webview.getByText('Forbids TIMESTAMP').waitFor();
    await alpha.webview.getByText('Everyone on the hub').waitFor();
    assert.equal(await alpha.toasts('Everyone on the hub').count(), 0, 'the question is asked once');
    await alpha.screenshotThemes('12-share-rule', (theme) => alpha.webviewHasTheme(theme));
    await alpha.webview.getByRole('button', { name: 'Share Rule' }).click();
    await alpha.status(/Shared as #\d+: Use TIMESTAMPTZ/);
  });

  it('follows the rule in the other window in two clicks, and underlines a violation', async () => {
    await beta.clickRowAction('Use TIMESTAMPTZ', 'Follow', () =>
      beta.page.locator('.tab', { hasText: '1 rule from alpha' }).isVisible(),
    );
    assert.ok(!fs.existsSync(path.join(bench.dir, 'beta/.context/rules.yml')), 'nothing is written before the review');
    await beta.webview.getByRole('button', { name: 'Follow 1 Rule' }).click();
    await beta.status(/Following alpha/);
    assert.match(textOf('beta', '../AGENTS.md'), /`\*\*\/\*\.sql`: 1 rule/);
    await beta.openFile('orders.sql');
    await beta.page.keyboard.insertText('at TIMESTAMP');
    await beta.page.locator('.squiggly-warning').waitFor();
    await beta.page.locator('.statusbar-item[aria-label^="1 rule for this file"]').click();
    await beta.clickRow(beta.viewRow('Rules', 'Use TIMESTAMPTZ'));
    await beta.webview.getByText(/Hub project alpha, pinned at version \d+/).waitFor();
    // The violation hasn't been saved.
    await beta.webview.getByText('No matches in this project').waitFor();
  });

  it('opens a rule in the feed on the same page', async () => {
    await beta.clickRow(beta.viewRow('Feed', 'Use TIMESTAMPTZ'));
    await beta.webview.getByText(/Hub project alpha, shared by/).waitFor();
    await beta.webview.getByText(/match(es)? in this project/).waitFor();
    await beta.page.locator('.editor-actions .action-label[aria-label^="Follow"]').waitFor();
    await beta.screenshotThemes('12-feed-rule', (theme) => beta.webviewHasTheme(theme));
  });

  it('shows a changed rule as a pending update, and writes it on one click', async () => {
    await alpha.openFile('use-timestamptz.md');
    await alpha.page.keyboard.press('Control+End');
    await alpha.page.keyboard.insertText('\nTwo regions disagreed by an hour.\n');
    await alpha.palette('Share Rule');
    await alpha.webview.locator('ins', { hasText: 'Two regions' }).waitFor();
    await alpha.screenshotThemes('12-share-changes', (theme) => alpha.webviewHasTheme(theme));
    await alpha.webview.getByRole('button', { name: 'Share Rule' }).click();
    await beta.viewRow('Rules', 'alpha updated 1 rule').waitFor();
    const pending = beta.page.locator('.statusbar-item', { hasText: 'alpha updated 1 rule' });
    await beta.viewRow('Feed', 'Use TIMESTAMPTZ').filter({ hasText: 'update available' }).waitFor();
    await pending.click();
    await beta.webview.locator('ins', { hasText: 'Two regions' }).waitFor();
    assert.equal(await beta.toasts('alpha updated 1 rule').count(), 0, 'no notification asks for the open review');
    await beta.screenshotThemes('12-rule-update', (theme) => beta.webviewHasTheme(theme));
    assert.doesNotMatch(textOf('beta', 'followed/alpha.md'), /Two regions/);
    await beta.webview.getByRole('button', { name: 'Accept Update' }).click();
    await pending.waitFor({ state: 'detached' });
    assert.match(textOf('beta', 'followed/alpha.md'), /Two regions/);
  });

  it("turns another project's entry into a rule after a preview", async () => {
    await beta.contextMenu(beta.row('Prefer boring technology'), 'Turn into Rule');
    await beta.answer([
      ['Which files', 'services/'],
      ['Which text', ''],
    ]);
    await beta.page.locator('.tab.active', { hasText: 'Create Rule' }).waitFor();
    await beta.webview.locator('p', { hasText: 'three databases' }).waitFor();
    await beta.screenshotThemes('12-create-rule', (theme) => beta.webviewHasTheme(theme));
    await beta.webview.getByRole('button', { name: 'Create Rule' }).click();
    await beta.status(/Rule created/);
    assert.match(textOf('beta', 'rules/prefer-boring-technology.md'), /services\/[^]*# Prefer boring technology/);
  });

  it('shows cached entries without connecting in an untrusted workspace', async () => {
    const copy = path.join(bench.dir, 'gamma');
    // Use a symlink instead of a copy, because ctx trusts the files that it wrote in a project only if they are still
    // at their original path.
    fs.symlinkSync(path.join(bench.dir, 'beta'), copy);
    const before = await openSessions();
    const gamma = await open(copy, false);
    await gamma.openFeed();
    await unfoldTask(gamma);
    await gamma.openFile('orders.sql');
    await gamma.openView('Rules');
    await gamma.viewRow('Rules', 'Use TIMESTAMPTZ').waitFor();
    await gamma.palette('Start Sharing on This Machine');
    await gamma.trustPage.waitFor();
    await gamma.screenshot('10-untrusted');
    assert.equal(await openSessions(), before, 'no session was opened');
    await gamma.page.close();
  });

  it("explains in a rule's tooltip why the rule is off", async () => {
    const exception = 'exceptions:\n  - rule: use-timestamptz\n    reason: The orders schema is frozen\n';
    fs.appendFileSync(path.join(bench.dir, 'beta/.context/rules.yml'), exception);
    await beta.openFile('orders.sql');
    await beta.hover('Off: The orders', 'Off: The orders schema is frozen');
    await beta.screenshot('13-rule-off');
  });

  it('offers only the commands that apply in the Command Palette', async () => {
    await beta.openFile('orders.sql');
    await beta.screenshotThemes('14-views');
    await beta.page.keyboard.press('F1');
    await beta.page.keyboard.insertText('ctx Hub: ');
    const rows = beta.page.locator('.quick-input-list .monaco-list-row', { hasText: 'ctx Hub: ' });
    await beta.page.locator('.quick-input-list .monaco-list-row.focused', { hasText: 'ctx Hub: ' }).waitFor();
    // The list renders only the rows in view, so scroll through it.
    const titles = new Set<string>();
    for (let pages = 0; pages < 4; pages++) {
      for (const title of await rows.locator('.label-name').allTextContents()) titles.add(title);
      await beta.page.keyboard.press('PageDown');
    }
    await beta.page.keyboard.press('Escape');
    const listed = [...titles].join('\n');
    // VS Code adds a command for each view.
    assert.ok([...titles].filter((title) => !title.includes('Focus on')).length <= 19, listed);
    assert.match(listed, /Filter Feed/);
    assert.match(listed, /What's New/);
    assert.match(listed, /Stop Local Hub/);
    assert.match(listed, /Share a Learning/);
    assert.doesNotMatch(listed, /More Commands|Start Local Hub|Start Sharing|Share Rule/);
  });

  it('deletes a shared rule, and offers its removal to the follower', async () => {
    await alpha.openView('Rules');
    await alpha.contextMenu(alpha.viewRow('Rules', 'Use TIMESTAMPTZ'), 'Delete');
    await alpha.dialog('Projects that follow the rule').waitFor();
    await alpha.screenshot('15-delete-shared-rule');
    await alpha.clickDialog('Delete and Tell Followers');
    await beta.status(/alpha removed 1 rule/);
    assert.ok(!fs.existsSync(path.join(bench.dir, 'alpha/.context/rules/use-timestamptz.md')));
  });

  it('empties an open page when its entry is retracted (T16)', async () => {
    await unfoldTask(beta);
    await beta.clickRow('Look at the hub');
    await beta.webview.locator('h1', { hasText: 'Look at the hub' }).waitFor();
    await alpha.contextMenu(alpha.viewRow('Feed', 'Look at the hub'), 'Retract');
    await alpha.clickDialog('Retract');
    await beta.webview.getByText('no longer available').waitFor();
  });

  it('unfollows a source', async () => {
    // The source is the last row of Rules, which needs the room.
    await beta.viewHeader('Feed').locator('.title').click();
    await beta.contextMenu(beta.page.locator('.sidebar .monaco-list-row:has(.codicon-broadcast)'), 'Unfollow Rules');
    await beta.clickDialog('Unfollow');
    await beta.status(/Stopped following alpha/);
    assert.doesNotMatch(textOf('beta', '../AGENTS.md'), /followed/);
  });
});
