/** The Rules view and rule pages in a multi-root window, before and after it is trusted, and in a window without a folder. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { TIMESTAMP_RULE } from '../../../support/followed-rules';
import { commit, git } from '../../../support/git';
import { ctx, userEnv } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { writeFiles } from '../../../support/rule-project';
import { story } from '../../../support/story';
import { Driver } from '../support/driver';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

const NO_DROP = "---\nglobs: '*.sql'\nforbid: DROP\n---\n# Never drop a column\n";
const REPOSITORIES = {
  standards: { '.context/rules/timestamptz.md': TIMESTAMP_RULE, '.context/rules/brief.md': '# Keep functions short\n' },
  shop: { '.context/rules/no-drop.md': NO_DROP, 'orders.sql': 'at TIMESTAMP\nDROP note\n' },
  blog: { '.context/rules/slugs.md': '# Slugs are unique\n', 'posts.sql': 'at TIMESTAMP\nby TIMESTAMP\n' },
};

story('rules in each kind of window', function () {
  this.timeout(600_000);
  const { shots, ...setup } = uiSetup();
  let bench: Workbench;
  let window: Driver;

  const repository = (name: keyof typeof REPOSITORIES) => ({
    dir: path.join(bench.dir, name),
    env: userEnv(bench.home),
  });
  const readPinned = (name: 'shop' | 'blog'): string =>
    fs.readFileSync(path.join(bench.dir, name, '.context/followed/standards.md'), 'utf8');
  const screenshotPage = (name: string): Promise<void> =>
    window.screenshotThemes(`rule-windows-${name}`, (theme) => window.webviewHasTheme(theme));
  const showFileRules = (): Promise<void> =>
    window.page.locator('.statusbar-item[aria-label*="for this file"]').click();

  before(async () => {
    const settings = { 'security.workspace.trust.startupPrompt': 'never' };
    bench = await openWorkbench({ ...setup, settings, workspaceTrust: true });
    for (const name of ['standards', 'shop', 'blog'] as const) {
      writeFiles(repository(name), REPOSITORIES[name]);
      git(repository(name), 'init', '-q');
      commit(repository(name));
    }
    const { dir: cwd, env } = repository('shop');
    succeeded(await ctx(['rules', 'follow', '../standards'], { cwd, env }));
    const changedRule = TIMESTAMP_RULE.replace('by an hour', 'by two hours');
    writeFiles(repository('standards'), {
      '.context/rules/timestamptz.md': changedRule,
      '.context/rules/no-drop.md': NO_DROP,
    });
    commit(repository('standards'));
    const workspace = path.join(bench.dir, 'two.code-workspace');
    fs.writeFileSync(workspace, JSON.stringify({ folders: [{ path: 'shop' }, { path: 'blog' }] }));
    window = new Driver(await bench.openWindow({ open: workspace }), shots);
    await window.ready();
  });
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await window.saveScreenshot('rule-windows-failed');
  });
  after(() => bench.close());

  it('shows the rules in Restricted Mode, and says what it leaves out', async () => {
    await window.openFile('orders.sql');
    await showFileRules();
    await window.page.locator('.sidebar', { hasText: "Updates aren't checked in Restricted Mode" }).waitFor();
    await window.clickRow(window.viewRow('Rules', 'Use TIMESTAMPTZ'));
    await window.webview.getByText('To list the matches').waitFor();
    await window.webview.getByText('Rule standards/timestamptz in shop').waitFor();
    await window.welcome('Trust This Folder').waitFor();
    await screenshotPage('untrusted');
    assert.equal(await window.toasts('').count(), 0);
  });

  it('asks for trust before it turns a rule off, and then lists the matches', async () => {
    await window.webview.getByText('Turn Off…').click();
    // The newest VS Code asks by itself before it runs a page's command.
    const trustButton = window.trustPage.locator('.monaco-button', { hasText: /^Trust$/ });
    await trustButton.or(window.page.getByRole('button', { name: 'Trust Workspace & Continue' })).click();
    // When the trust editor closes, VS Code may focus the rule's page after the prompt has opened.
    await window.webview.getByText('1 match in this project').waitFor();
    await window.page.locator('.quick-input-box input:visible').click();
    await window.answer([["Why doesn't this rule apply here?", 'The schema is frozen']]);
    await window.webview.locator('.notice', { hasText: 'The schema is frozen' }).waitFor();
    await window.webview.getByText('1 match in this project').waitFor();
    await screenshotPage('off');
    await window.clearToasts();
  });

  it("reviews and accepts one project's update", async () => {
    await window.page.locator('.statusbar-item', { hasText: 'standards updated 2 rules' }).click();
    await window.webview.locator('ins', { hasText: 'two hours' }).waitFor();
    await screenshotPage('update');
    await window.webview.getByRole('button', { name: 'Accept Update' }).click();
    await window.status(/Updated the rules from standards/);
    assert.match(readPinned('shop'), /two hours/);
  });

  it("follows a source in the active file's project", async () => {
    await window.openFile('posts.sql');
    await window.palette('Follow Rules');
    await window.choose('Git Repository');
    await window.answer([
      ["Enter the repository's address", '../standards'],
      ['Which folder has the rules?', ''],
    ]);
    await window.webview.locator('.offer', { hasText: 'TIMESTAMPTZ' }).getByText('2 matches').click();
    await screenshotPage('follow');
    await window.webview.getByRole('button', { name: 'Follow 3 Rules' }).click();
    await window.status(/Following standards/);
    assert.match(readPinned('blog'), /two hours/);
    await window.openView('Rules');
    await window.viewRow('Rules', '2 violations in posts.sql').waitFor();
    await window.screenshotThemes('rule-windows-followed');
  });

  it("shows a file's rules in a window without a folder", async () => {
    await window.page.close();
    const payload = [['openFile', bench.uri(path.join(bench.dir, 'blog/posts.sql'))] as const];
    window = new Driver(await bench.openWindow({ open: undefined, payload }), shots);
    await window.ready();
    await window.openFeed();
    await window.openView('Rules');
    await window.viewRow('Rules', '2 violations in posts.sql').waitFor();
    await window.clickRow(window.viewRow('Rules', 'Use TIMESTAMPTZ'));
    await window.webview.getByText('To list the matches').waitFor();
    await window.welcome('Open a project folder').waitFor();
    await screenshotPage('folderless');
    await window.webview.getByText('Turn Off…').click();
    await window.toasts("open its project's folder").waitFor();
  });
});
