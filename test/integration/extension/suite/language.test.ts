/**
 * Tests the language server's editor features: symbols, folding, diagnostics, quick fixes, new entries and CodeLens.
 */

import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { until } from '../../../support/processes';
import { story } from '../../../support/story';
import { connectBoth, project, run, show } from './host';

const uriOf = (name: 'alpha' | 'beta', type: 'decision' | 'task' | 'convention'): vscode.Uri =>
  vscode.Uri.file(project(name).files[type]);

/** The names of all symbols, including symbols from the built-in Markdown extension. */
async function symbolNames(uri: vscode.Uri): Promise<readonly string[]> {
  const namesIn = (symbols: readonly vscode.DocumentSymbol[]): string[] =>
    symbols.flatMap(({ name, children }) => [name, ...namesIn(children)]);
  const found = await vscode.commands.executeCommand<vscode.DocumentSymbol[] | undefined>(
    'vscode.executeDocumentSymbolProvider',
    uri,
  );
  return namesIn(found ?? []);
}

const count = (names: readonly string[], text: string): number => names.filter((name) => name.includes(text)).length;

async function lensTitles(uri: vscode.Uri): Promise<readonly string[]> {
  const lenses = await vscode.commands.executeCommand<vscode.CodeLens[]>('vscode.executeCodeLensProvider', uri, 50);
  return lenses.map((lens) => lens.command?.title ?? '');
}

story('language server', () => {
  it('reports a missing sentence on the entry title', async () => {
    const uri = uriOf('beta', 'decision');
    const { document } = await show(uri.fsPath);
    const found = await until('problems are reported', () => {
      const problems = vscode.languages.getDiagnostics(uri).filter(({ source }) => source === 'ctx Hub');
      return problems.length > 0 && problems;
    });
    const messages = found.map(({ message }) => message).sort();
    assert.deepEqual(messages, ['This decision has only a title. Add a sentence that explains it.']);
    assert.equal(document.getText(found[0]?.range), 'A decision without its reasons');
  });

  it('suppresses those warnings while the cursor is in the entry', async () => {
    const uri = uriOf('beta', 'decision');
    const editor = await show(uri.fsPath);
    const problems = (): number =>
      vscode.languages.getDiagnostics(uri).filter(({ source }) => source === 'ctx Hub').length;
    const place = (text: string): vscode.Selection => {
      const at = editor.document.positionAt(editor.document.getText().indexOf(text));
      return new vscode.Selection(at, at);
    };
    editor.selection = place('Proposed');
    await until('they are gone', () => problems() === 0);
    editor.selection = place('Use UTC everywhere');
    await until('they are back', () => problems() === 1);
  });

  it('adds the missing fields with one fix', async () => {
    const uri = uriOf('beta', 'decision');
    const editor = await show(uri.fsPath);
    const before = editor.document.getText();
    const at = editor.document.positionAt(before.indexOf('A decision without'));
    const actions = await vscode.commands.executeCommand<vscode.CodeAction[]>(
      'vscode.executeCodeActionProvider',
      uri,
      new vscode.Range(at, at),
    );
    const fix = actions.find(({ title }) => title === 'Add Missing Fields');
    assert.ok(fix?.edit);
    assert.ok(await vscode.workspace.applyEdit(fix.edit));
    assert.match(
      editor.document.getText(),
      /Proposed\n\n\*\*Context\*\*: .*\n\n\*\*Rationale\*\*: .*\n\n\*\*Consequence\*\*: /,
    );
    await vscode.commands.executeCommand('workbench.action.files.revert');
    assert.equal(editor.document.getText(), before);
  });

  it('lists each entry once in the outline, and folds it', async () => {
    const uri = uriOf('beta', 'decision');
    const { document } = await show(uri.fsPath);
    const tasks = uriOf('beta', 'task');
    await until('tasks are symbols', async () => count(await symbolNames(tasks), 'Write the manual') > 0);
    const found = await symbolNames(tasks);
    assert.deepEqual([count(found, 'Write the manual'), count(found, 'Next')], [1, 1], found.join());
    assert.equal(count(await symbolNames(uri), 'Use UTC everywhere'), 1);
    const folds = await vscode.commands.executeCommand<vscode.FoldingRange[]>(
      'vscode.executeFoldingRangeProvider',
      uri,
    );
    const start = document.positionAt(document.getText().indexOf('## [2026-01-02')).line;
    assert.ok(folds.some((fold) => fold.start === start && fold.end > start));
  });

  it('shows a Share CodeLens that updates after sharing', async () => {
    await connectBoth();
    const uri = uriOf('beta', 'convention');
    const { document } = await show(uri.fsPath);
    await until('the lens is there', async () => (await lensTitles(uri)).includes('Share'));
    const offset = document.getText().indexOf('Files are kebab-case');
    await run('shareEntry', { uri: uri.toString(), offset });
    await until('it follows', async () => (await lensTitles(uri)).some((title) => /^Shared as #\d+$/.test(title)));
  });
});
