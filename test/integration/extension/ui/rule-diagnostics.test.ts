/** What a user sees of a rule while typing, in a nested project without a hub, first in Restricted Mode. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { Locator } from 'playwright-core';
import { TIMESTAMP_RULE } from '../../../support/followed-rules';
import { commit, git } from '../../../support/git';
import { until, userEnv } from '../../../support/processes';
import { writeFiles } from '../../../support/rule-project';
import { story } from '../../../support/story';
import { Driver, isIn } from '../support/driver';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

const MIGRATION = 'CREATE TABLE orders (\n  id BIGINT PRIMARY KEY,\n  seen_at TIMESTAMP,\n';

story('a rule while typing', function () {
  this.timeout(600_000);
  const { shots, ...setup } = uiSetup();
  let bench: Workbench;
  let window: Driver;
  let project: string;
  let gitLog: string;

  const squiggles = (kind: 'error' | 'hint'): Locator => window.page.locator(`.editor-instance .squiggly-${kind}`);
  const fix = (title: string): Locator => window.page.locator('.action-widget .monaco-list-row', { hasText: title });

  /** Retries, because VS Code closes a hover or a menu when the diagnostics change. */
  async function pressUntil(keys: readonly string[], shown: Locator): Promise<void> {
    const press = async (): Promise<boolean> => {
      for (const key of keys) await window.page.keyboard.press(key);
      return isIn(shown, 'visible', 3000);
    };
    await until(`${keys.join(' ')} has an effect`, press, 60_000);
  }

  async function chooseFix(title: string): Promise<void> {
    await pressUntil(['Escape', 'Control+.'], fix(title));
    await until(`"${title}" has the focus`, async () => {
      if (await fix(title).and(window.page.locator('.focused')).isVisible()) return true;
      await window.page.keyboard.press('ArrowDown');
      return false;
    });
    await window.page.keyboard.press('Enter');
  }

  before(async () => {
    gitLog = path.join(shots, 'rule-git-trace.log');
    fs.mkdirSync(shots, { recursive: true });
    fs.rmSync(gitLog, { force: true });
    const settings = {
      'security.workspace.trust.startupPrompt': 'never',
      'editor.quickSuggestions': { other: false },
    };
    bench = await openWorkbench({ ...setup, settings, workspaceTrust: true, env: { GIT_TRACE: gitLog } });
    const repository = { dir: path.join(bench.dir, 'shop'), env: userEnv(bench.home) };
    project = path.join(repository.dir, 'api');
    const files = { 'orders.sql': MIGRATION, 'users.sql': 'at TIMESTAMP,\nby TIMESTAMP\n' };
    writeFiles({ dir: project }, { '.context/rules/timestamptz.md': TIMESTAMP_RULE, ...files });
    git(repository, 'init', '-q');
    commit(repository);
    window = new Driver(await bench.openWindow({ open: repository.dir }), shots);
    await window.ready();
  });
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await window.saveScreenshot('rule-failed');
  });
  after(() => bench.close());

  it('is underlined and explained in Restricted Mode, without Git or writes', async () => {
    await window.openFile('orders.sql');
    await squiggles('hint').waitFor();
    await window.page.keyboard.press('Control+End');
    await window.page.keyboard.type('  paid_at TIMESTAMP');
    await squiggles('error').waitFor();
    const hover = window.page.locator('.monaco-hover:visible', { hasText: 'Two regions disagreed' });
    const showHover = (): Promise<void> => pressUntil(['Escape', 'Control+K', 'Control+I'], hover);
    await window.screenshotThemes('rule-hover', showHover);
    const clickLink = (): Promise<boolean> =>
      hover
        .locator('a', { hasText: 'timestamptz' })
        .click({ timeout: 10_000 })
        .then(
          () => true,
          () => showHover().then(() => false),
        );
    await until("the hover's link is clicked", clickLink, 120_000);
    await window.webview.getByText("To list the matches, open the project's folder and trust it").waitFor();
    assert.deepEqual([fs.existsSync(gitLog), fs.readdirSync(path.join(project, '.context'))], [false, ['rules']]);
  });

  it('has a CodeLens that lists its matches once the workspace is trusted', async () => {
    await window.palette('Manage Workspace Trust', 'Workspaces');
    const trustButton = window.trustPage.locator('.monaco-button', { hasText: /^Trust$/ });
    await trustButton.click();
    await trustButton.waitFor({ state: 'detached' });
    await window.page.keyboard.press('Escape');
    await window.openFile('timestamptz.md');
    await window.lens('Matches 3 places').waitFor();
    await window.screenshotThemes('rule-lens');
    await window.lens('Matches 3 places').click();
    await window.page.locator('.peekview-widget .monaco-list-row', { hasText: 'users.sql' }).waitFor();
    await window.screenshotThemes('rule-matches');
    await window.page.keyboard.press('Escape');
  });

  it('can be ignored or turned off, with a reason', async () => {
    await window.openFile('orders.sql');
    await window.screenshotThemes('rule-quick-fix', () => pressUntil(['Escape', 'Control+.'], fix('Turn Off')));
    await chooseFix('Ignore timestamptz on This Line');
    await window.input.waitFor();
    await window.screenshotThemes('rule-reason');
    await window.answer([['Why is this an exception?', 'Local store time']]);
    await window.page.locator('.view-line', { hasText: /--\sctx-ignore\stimestamptz:\sLocal\sstore\stime/ }).waitFor();
    await squiggles('error').waitFor({ state: 'detached' });

    await window.page.keyboard.insertText(',\nsent_at TIMESTAMP');
    await squiggles('error').waitFor();
    await chooseFix('Turn Off timestamptz for This Project');
    await window.answer([["Why doesn't this rule apply here?", 'The schema is frozen']]);
    await window.toasts('Turned off timestamptz').waitFor();
    await squiggles('error').waitFor({ state: 'detached' });
    assert.match(fs.readFileSync(path.join(project, '.context/rules.yml'), 'utf8'), /reason: The schema is frozen/);
  });
});
