/** The rule views in a multi-root workspace. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as vscode from 'vscode';
import type { ExtensionParts } from '../../../../extension/extension';
import type { RuleRow } from '../../../../extension/rules/rule-rows';
import { listChildProcesses } from '../../../support/process-stats';
import { removeTempDirs, tempDir, until } from '../../../support/processes';
import { story } from '../../../support/story';
import { closeOpened, openProject, show } from './host';

const FILES = {
  'shop/.context/rules/zone.md': '---\nglobs: "*.sql"\nforbid: TIMESTAMP\nseverity: error\n---\n# Use TIMESTAMPTZ\n',
  'shop/.context/rules/index.md': '---\nglobs: "*.sql"\n---\n# Name every index\n',
  'shop/.context/rules/drop.md': '---\nglobs: "*.sql"\nforbid: DROP\n---\n# Never drop a column\n',
  'shop/.context/rules.yml': 'exceptions:\n  - rule: drop\n    reason: Not live yet\n',
  'shop/.context/CONVENTIONS.md': '# Conventions\n\n- Orders are never deleted\n\n  **About**: `orders.sql`\n',
  'shop/orders.sql': '',
  'shop/notes.txt': '',
  'blog/.context/rules/slug.md': '---\nglobs: "*.sql"\n---\n# Slugs are unique\n',
  'blog/orders.sql': '',
  'blog/api/.context/rules/paging.md': '# Page every list\n',
  'blog/api/list.txt': '',
};

const flatten = (rows: readonly RuleRow[]): string[] =>
  rows.flatMap(({ label, description, children = [] }) => [
    `${label as string} (${description as string})`,
    ...flatten(children),
  ]);

story('the rule views', () => {
  let dir: string;
  let extensionPath: string;
  let rules: ExtensionParts['rules'];

  const listProjectRows = (): RuleRow[] => rules.view.tree.getChildren().filter(({ label }) => label !== 'This file');
  const expectRows = (part: 'thisFile' | 'projects', expected: readonly string[]): Promise<unknown> => {
    const listFileRows = (): RuleRow[] => rules.view.tree.getChildren().filter(({ label }) => label === 'This file');
    const actual = (): string[] => flatten(part === 'thisFile' ? listFileRows() : listProjectRows());
    return until('the rows appear', () => actual().join() === expected.join(), 60_000).catch(() =>
      assert.deepEqual(actual(), expected),
    );
  };

  before(async () => {
    const extension = vscode.extensions.getExtension<ExtensionParts>('ctx-hub.ctx-hub');
    assert.ok(extension);
    ({ extensionPath } = extension);
    ({ rules } = await extension.activate());
    dir = tempDir('ctx-rule-views');
    for (const [file, text] of Object.entries(FILES)) {
      fs.mkdirSync(path.dirname(path.join(dir, file)), { recursive: true });
      fs.writeFileSync(path.join(dir, file), text);
    }
    for (const name of ['shop', 'blog']) await openProject(path.join(dir, name));
  });

  after(async () => {
    await vscode.commands.executeCommand('workbench.action.closeAllEditors');
    await closeOpened();
    removeTempDirs();
  });

  it("list the rules of the active file's project", async () => {
    await show(path.join(dir, 'shop/orders.sql'));
    await expectRows('thisFile', [
      'This file (orders.sql)',
      'Use TIMESTAMPTZ (error)',
      'Name every index (no check)',
      'Never drop a column (Off: Not live yet)',
    ]);
    assert.match(rules.thisFile.statusText, / 2 rules$/);
    await show(path.join(dir, 'blog/orders.sql'));
    await expectRows('thisFile', ['This file (orders.sql)', 'Slugs are unique (no check)']);
  });

  it('show a saved change to a rule, and no rules for the rule file itself', async () => {
    await show(path.join(dir, 'shop/orders.sql'));
    const editor = await show(path.join(dir, 'blog/.context/rules/slug.md'));
    await editor.edit((edit) => edit.insert(editor.document.lineAt(3).range.end, ' per blog'));
    await editor.document.save();
    await until(
      'the new title is listed',
      () => flatten(listProjectRows()).includes('Slugs are unique per blog (no check)'),
      60_000,
    );
    await expectRows('thisFile', []);
    assert.equal(rules.thisFile.statusText, '');
  });

  it('stay quiet when no rule applies', async () => {
    await show(path.join(dir, 'shop/notes.txt'));
    await expectRows('thisFile', ['This file (no rules for notes.txt)']);
    assert.equal(rules.thisFile.statusText, '');
  });

  it('use one process, and follow changes again after it crashes (not on Windows)', async function () {
    if (process.platform === 'win32') this.skip();
    // VS Code's own language servers run from the checkout too, where the tests install it.
    const [server, ...others] = listChildProcesses(process.pid, path.join(extensionPath, 'dist', path.sep));
    assert.ok(server !== undefined);
    assert.deepEqual(others, []);
    process.kill(server, 'SIGKILL');
    for (const title of ['One after the crash', 'Two after the crash']) {
      fs.writeFileSync(path.join(dir, 'shop/.context/rules/index.md'), `# ${title}\n`);
      await until('the change is listed', () => flatten(listProjectRows()).includes(`${title} (no check)`), 60_000);
    }
  });

  it('list a nested project once one of its files is opened', async () => {
    await show(path.join(dir, 'blog/api/list.txt'));
    const findRow = (): RuleRow | undefined => listProjectRows().find(({ label }) => label === 'blog/api');
    const row = await until('the project is listed', findRow, 60_000);
    assert.deepEqual(flatten(row.children ?? []), ['Own rules (1)', 'Page every list (no check)']);
  });

  it('drop a project that is removed from the workspace', async () => {
    assert.deepEqual(
      listProjectRows().map(({ label }) => label),
      ['shop', 'blog', 'blog/api'],
    );
    await closeOpened();
    await expectRows('projects', []);
  });
});
