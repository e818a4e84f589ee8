/** The first rules in a repository that has an AGENTS.md and no hub. */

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

const RULE_FILE = '.context/rules/use-logger-info.md';

const STANDARDS = {
  '.context/rules/timestamptz.md': TIMESTAMP_RULE,
  '.context/rules/small-functions.md': '# Keep functions short\n\n<img src=x> Split them at 40 lines.\n',
  '.context/rules/no-var.md': "---\nglobs: '*.ts'\nforbid: '\\bvar\\b'\n---\n# Never use `var`\n",
};

story('the first rule', function () {
  this.timeout(600_000);
  const { shots, ...setup } = uiSetup();
  let bench: Workbench;
  let window: Driver;
  let shop: string;

  const read = (file: string): string => fs.readFileSync(path.join(shop, file), 'utf8');
  const prompt = (text: string): Locator => window.page.locator('.quick-input-widget:visible', { hasText: text });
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
    if (this.currentTest?.state === 'failed') await window.saveScreenshot('first-rule-failed');
  });
  after(() => bench.close());

  it('starts from selected code, and shows the matches before it writes anything', async () => {
    await window.openFile('pay.ts');
    for (let count = 0; count < 'console.log'.length; count++) await window.page.keyboard.press('Shift+ArrowRight');
    await window.palette('New Rule');
    await window.answer([['What is the rule?', 'Use `logger.info`, never `console.log`']]);
    const acceptPrompt = async (text: string): Promise<void> => {
      await prompt(text).waitFor();
      await window.page.keyboard.press('Enter');
    };
    for (const text of ['Which files', 'Which text']) await acceptPrompt(text);
    await window.webview.getByText('3 matches in this project').waitFor();
    await window.screenshotThemes('first-rule-preview', (theme) => window.webviewHasTheme(theme));

    // One match is in a comment.
    await window.webview.getByRole('button', { name: 'Change Check' }).click();
    await acceptPrompt('Which files');
    await window.answer([['Which text', String.raw`console\.log\(`]]);
    await window.webview.getByText('2 matches in this project').waitFor();
    assert.deepEqual(fs.readdirSync(shop).sort(), ['.git', 'AGENTS.md', 'db', 'src']);
    assert.equal(read('AGENTS.md'), SHOP['AGENTS.md']);

    await window.webview.getByRole('button', { name: 'Create Rule' }).click();
    await window.status(/Rule created/);
    assert.ok(!fs.existsSync(hubDataDir(bench.home)), 'no hub was started');
  });

  it("explains the violation, and applies the rule's fix", async () => {
    const check = String.raw`forbid: { pattern: 'console\.log\(', fix: 'logger.info(' }`;
    const rule = `${read(RULE_FILE).replace(/^forbid: .*/m, check)}\nOnly \`logger\` adds the request ID.\n`;
    writeFiles({ dir: shop }, { [RULE_FILE]: rule });
    await window.openFile('cart.ts');
    await window.page.locator('.editor-instance .squiggly-info').waitFor();
    await window.page.locator('.statusbar-item[aria-label^="1 rule for this file"]').click();
    await window.viewRow('Rules', '1 violation in cart.ts').waitFor();
    await line(/'added'/)
      .getByText('console')
      .click();
    const hover = window.page.locator('.monaco-hover:visible', { hasText: 'never' });
    const reason = hover.locator('code', { hasText: /^logger$/ });
    await window.screenshotThemes('first-rule-hover', () => pressUntil(['Escape', 'Control+K', 'Control+I'], reason));
    assert.equal((await hover.innerText()).match(/never `?console/g)?.length, 1, 'the title is shown once');
    assert.doesNotMatch(await hover.innerText(), /`/);
    const fix = window.page.locator('.action-widget .monaco-list-row.focused', {
      hasText: 'Replace with "logger.info',
    });
    await window.screenshotThemes('first-rule-quick-fix', () => pressUntil(['Escape', 'Control+.'], fix));
    await window.page.keyboard.press('Enter');
    await line(/logger\.info\('added'/).waitFor();
    await window.page.keyboard.press('Control+S');
    await until('the file is saved', () => read('src/cart.ts').includes('logger.info'));
    assert.equal(read('src/cart.ts'), SHOP['src/cart.ts'].replace('console.log(', 'logger.info('));
    await window.clickRow(window.viewRow('Rules', 'never console.log'));
    await window.webview.getByText('1 match in this project').waitFor();
  });

  it("goes from the rule's page to a match, and counts again when the file is saved", async () => {
    await window.webview.getByText("console.log('paid')").click();
    await window.page.locator('.tab.active', { hasText: 'pay.ts' }).waitFor();
    await line(/'paid'/).click();
    await window.page.keyboard.press('Control+End');
    await window.page.keyboard.insertText("console.log('taxed');");
    await window.page.keyboard.press('Control+S');
    await window.webview.getByText('2 matches in this project').waitFor();
  });

  /** VS Code loses the row if the tree refreshes during the click. The extension then asks the user to try again. */
  async function chooseInRuleMenu(label: string, result: Locator): Promise<void> {
    const retryRequest = window.toasts('Select the rule, and try again');
    const choose = (): Promise<void> => window.contextMenu(window.viewRow('Rules', 'never console.log'), label);
    await choose();
    await until(`${label} responds`, async () => (await result.isVisible()) || (await retryRequest.isVisible()));
    if (await result.isVisible()) return;
    await window.clearToasts();
    await choose();
    await result.waitFor();
  }

  it('turns the rule off on its page, and on in its menu', async () => {
    await window.webview.getByText('Turn Off…').click();
    await window.answer([["Why doesn't this rule apply here?", 'No logger yet']]);
    await window.webview.locator('.notice', { hasText: 'Off: No logger yet' }).waitFor();
    await window.page.locator('.editor-instance .squiggly-warning').waitFor({ state: 'detached' });
    await window.screenshotThemes('first-rule-off', (theme) => window.webviewHasTheme(theme));
    await chooseInRuleMenu('Turn On', window.webview.getByText('Turn Off…'));
    assert.doesNotMatch(read('.context/rules.yml'), /No logger yet/);
    await window.clearToasts();
  });

  it('edits the rule from its page, and deletes it from its menu after asking', async () => {
    await window.webview.getByText('Edit', { exact: true }).click();
    await window.page.locator('.tab.active', { hasText: path.basename(RULE_FILE) }).waitFor();
    // The rows move when the view follows the editor to the rule's file.
    await window.viewRow('Rules', 'This file').waitFor({ state: 'detached' });
    await chooseInRuleMenu('Delete', window.dialog("Its text isn't in Git"));
    await window.screenshot('first-rule-delete');
    await window.clickDialog('Delete');
    await window.status(/Deleted use-logger-info/);
    assert.ok(!fs.existsSync(path.join(shop, RULE_FILE)));
    assert.doesNotMatch(read('AGENTS.md'), /\*\.ts/);
    assert.equal(await window.page.locator('iframe.webview:visible').count(), 0, "the rule's page is closed");
    await window.palette('Close All Editors', 'View');
    await window.page.locator('.sidebar').getByText('No rules. To add one').waitFor();
  });

  it('copies the procedure for an agent if the editor has no chat', async () => {
    await window.openFile('AGENTS.md');
    await window.palette('Draft Rules with Your Agent');
    await window.toasts('Copied the instructions').waitFor();
    assert.match(await window.page.evaluate<string>('navigator.clipboard.readText()'), /AGENTS\.md[^]*ctx rules --try/);
    await window.clearToasts();
    await window.palette('Close All Editors', 'View');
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
    await window.screenshotThemes('first-rule-follow', (theme) => window.webviewHasTheme(theme));
    assert.doesNotMatch(read('.context/rules.yml'), /standards/);
    await window.webview.getByRole('button', { name: 'Follow 2 Rules' }).waitFor();
    await window.page.keyboard.press('F9');
    await window.status(/Following standards/);
    assert.doesNotMatch(read('.context/followed/standards.md'), /Keep functions short/);

    await window.openFile('orders.sql');
    await window.clickRow(window.viewRow('Rules', 'TIMESTAMPTZ'));
    await window.webview.getByText('1 match in this project').waitFor();
    await window.webview.getByText(/Git repository \.\.\/standards, pinned at commit/).waitFor();
    await window.screenshotThemes('first-rule-followed-rule', (theme) => window.webviewHasTheme(theme));
  });
});
