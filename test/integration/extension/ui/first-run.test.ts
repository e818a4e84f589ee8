/** The first minutes after installing the extension, in a repository that has an AGENTS.md and no hub. */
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
import { hubDataDir } from '../support/hub';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

const SHOP = {
  'AGENTS.md': `# Shop

- Run \`npm test\` before committing.
- Use \`logger.info\`, never \`console.log\`.

  Only \`logger\` adds the request ID.
- Don't call \`parseFloat()\` on money.
- Keep pull requests small.
`,
  'src/cart.ts': "// Not console.log\nexport function add(item: string) {\n  console.log('added', item);\n}\n",
  'src/pay.ts': "console.log('paid');\nconst total = parseFloat('1.5');\n",
  'db/orders.sql': 'at TIMESTAMP\n',
};

const STANDARDS = {
  '.context/rules/timestamptz.md': TIMESTAMP_RULE,
  '.context/rules/small-functions.md': '# Keep functions short\n\n<img src=x> Split them at 40 lines.\n',
  '.context/rules/no-var.md': "---\nglobs: '*.ts'\nforbid: '\\bvar\\b'\n---\n# Never use `var`\n",
};

story('the first run', function () {
  this.timeout(600_000);
  const { shots, ...setup } = uiSetup();
  let bench: Workbench;
  let window: Driver;
  let shop: string;

  const read = (file: string): string => fs.readFileSync(path.join(shop, file), 'utf8');
  const prompt = (text: string): Locator => window.page.locator('.quick-input-widget:visible', { hasText: text });
  const choice = (text: string | RegExp): Locator =>
    window.page.locator('.quick-input-list .monaco-list-row', { hasText: text }).first();
  const line = (text: RegExp): Locator => window.page.locator('.view-line', { hasText: text });

  /** Retries, because VS Code closes a hover or a menu when the diagnostics change. */
  async function pressUntil(keys: readonly string[], shown: Locator): Promise<void> {
    const press = async (): Promise<boolean> => {
      for (const key of keys) await window.page.keyboard.press(key);
      return isIn(shown, 'visible', 3000);
    };
    await until(`${keys.join(' ')} has an effect`, press, 60_000);
  }

  before(async () => {
    bench = await openWorkbench({ ...setup, keybindings: [{ key: 'f9', command: 'ctxHub.review.follow' }] });
    shop = path.join(bench.dir, 'shop');
    for (const [name, files] of Object.entries({ shop: SHOP, standards: STANDARDS })) {
      const repository = { dir: path.join(bench.dir, name), env: userEnv(bench.home) };
      writeFiles(repository, files);
      git(repository, 'init', '-q');
      commit(repository);
    }
    window = new Driver(await bench.openWindow({ open: shop }), shots);
    await window.ready();
  });
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await window.saveScreenshot('first-run-failed');
  });
  after(() => bench.close());

  it('reaches a violation of a guideline in three clicks and Enter, and writes nothing before that', async () => {
    await window.openFeed();
    await window.page.locator('.sidebar', { hasText: 'AGENTS.md has 4 guidelines' }).waitFor();
    const guideline = window.viewRow('Guidelines', '2 matches');
    await guideline.locator('[class*=monaco-decoration-itemBadge]').waitFor();
    await window.welcome("follow your team's rules").waitFor();
    await window.screenshotThemes('first-run-welcome');

    await guideline.click();
    const withFix = choice(/Forbid console.log, and offer logger.info as the fix.*2 matches in 2 files/);
    await withFix.waitFor();
    await window.screenshotThemes('first-run-checks');

    await withFix.click();
    await prompt('Name the Rule').waitFor();
    assert.equal(await window.input.inputValue(), 'no-console-log');
    assert.deepEqual(fs.readdirSync(shop).sort(), ['.git', 'AGENTS.md', 'db', 'src']);
    assert.equal(read('AGENTS.md'), SHOP['AGENTS.md']);
    await window.screenshotThemes('first-run-name');

    await window.page.keyboard.press('Enter');
    await window.page.locator('.editor-instance .squiggly-info').waitFor();
    await window.webview.getByText('2 matches in this project').waitFor();
    await window
      .viewRow('This File', 'never console.log')
      .and(window.page.locator('[aria-label*="1 violation"]'))
      .waitFor();
    await window.status(/Rule created/);
    await window.screenshotThemes('first-run-result', (theme) => window.webviewHasTheme(theme));
    assert.ok(!fs.existsSync(hubDataDir(bench.home)), 'no hub was started');
  });

  it("explains the violation, and applies the rule's fix", async () => {
    const hover = window.page.locator('.monaco-hover:visible', { hasText: 'never `console.log`' });
    const reason = hover.locator('code', { hasText: /^logger$/ });
    await window.screenshotThemes('first-run-hover', () => pressUntil(['Escape', 'Control+K', 'Control+I'], reason));
    await hover.locator('code', { hasText: /^console\.log$/ }).waitFor({ timeout: 10_000 });
    const fix = window.page.locator('.action-widget .monaco-list-row.focused', {
      hasText: 'Replace with "logger.info"',
    });
    await window.screenshotThemes('first-run-quick-fix', () => pressUntil(['Escape', 'Control+.'], fix));
    await window.page.keyboard.press('Enter');
    await line(/logger\.info\('added'/).waitFor();
    await window.webview.getByText('1 match in this project').waitFor();
    await window.page.keyboard.press('Control+S');
    await until('the file is saved', () => read('src/cart.ts').includes('logger.info'));
    assert.equal(read('src/cart.ts'), SHOP['src/cart.ts'].replace('console.log(', 'logger.info('));
  });

  it("updates the rule's page when another program adds or deletes a match", async () => {
    writeFiles({ dir: shop }, { 'src/tax.ts': "console.log('taxed');\n" });
    await window.webview.getByText("console.log('taxed')").waitFor({ timeout: 40_000 });
    fs.rmSync(path.join(shop, 'src/tax.ts'));
    await window.webview.getByText('1 match in this project').waitFor();
  });

  it("goes from the rule's page to a match and to the rule's file", async () => {
    await window.webview.getByText("console.log('paid')").click();
    await window.page.locator('.tab.active', { hasText: 'pay.ts' }).waitFor();
    await window.webview.getByText('Edit', { exact: true }).click();
    await window.viewRow('This File', 'Defined here').waitFor();
    await window.screenshotThemes('first-run-rule-file');
    await window.palette('Close All Editors', 'View');
  });

  it('turns the bullet under the pointer into a rule, and writes nothing if canceled', async () => {
    await window.openFile('AGENTS.md');
    await window.contextMenu(
      line(/parseFloat/)
        .locator('span span')
        .last(),
      'Turn into Rule',
    );
    await choice(/Forbid parseFloat\(\).*1 match in 1 file/).click();
    await prompt('Name the Rule').waitFor();
    await window.page.keyboard.press('Escape');
    assert.deepEqual(fs.readdirSync(path.join(shop, '.context/rules')), ['no-console-log.md']);
  });

  it('links to the remaining guidelines once their view is gone', async () => {
    await window.palette('Close All Editors', 'View');
    await window.welcome('To check more').getByText('turn a guideline into a rule').click();
    await prompt('AGENTS.md has 3 guidelines without a rule').waitFor();
    await choice(/parseFloat.*1 match/).waitFor();
    await window.screenshotThemes('first-run-guidelines');
    await window.page.keyboard.press('Escape');
  });

  it('copies the procedure for an agent if the editor has no chat', async () => {
    await window.palette('Draft Rules with an Agent');
    await window.toasts('Copied the instructions').waitFor();
    assert.match(await window.page.evaluate<string>('navigator.clipboard.readText()'), /AGENTS\.md[^]*ctx rules --try/);
    await window.clearToasts();
  });

  it("follows the chosen rules of a source with a shortcut, after showing each rule's matches", async () => {
    await window.palette('Follow Rules');
    await window.choose('Git Repository');
    await window.answer([
      ["Enter the repository's address", '../standards'],
      ['Which folder has the rules?', ''],
    ]);
    const offer = (title: string): Locator => window.webview.locator('.offer', { hasText: title });
    await offer('TIMESTAMPTZ').getByText('1 match').click();
    await offer('Keep functions short').getByRole('checkbox').uncheck();
    await window.screenshotThemes('first-run-follow', (theme) => window.webviewHasTheme(theme));
    assert.ok(!fs.existsSync(path.join(shop, '.context/rules.yml')));
    await window.webview.getByRole('button', { name: 'Follow 2 Rules' }).waitFor();
    await window.page.keyboard.press('F9');
    await window.status(/Following standards/);
    assert.doesNotMatch(read('.context/followed/standards.md'), /Keep functions short/);

    await window.openFile('orders.sql');
    await window.viewRow('This File', 'TIMESTAMPTZ').click();
    await window.webview.getByText('1 match in this project').waitFor();
    await window.webview.getByText(/Git repository \.\.\/standards, pinned at commit/).waitFor();
    await window.screenshotThemes('first-run-followed-rule', (theme) => window.webviewHasTheme(theme));
  });
});
