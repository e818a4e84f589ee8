/** Rule diagnostics in a multi-root workspace, in a project that has no hub. The language server has its own tests. */

import assert from 'node:assert/strict';
import path from 'node:path';
import * as vscode from 'vscode';
import { TIMESTAMP_RULE } from '../../../support/followed-rules';
import { removeTempDirs, tempDir, until } from '../../../support/processes';
import { writeFiles } from '../../../support/rule-project';
import { story } from '../../../support/story';
import { closeOpened, openProject, show } from './host';

const findViolations = (uri: vscode.Uri): vscode.Diagnostic[] =>
  vscode.languages.getDiagnostics(uri).filter(({ source }) => source === 'ctx Hub');

story('rule diagnostics', () => {
  let dir: string;

  before(async () => {
    dir = path.join(tempDir(), 'ruled');
    writeFiles({ dir }, { 'a.sql': 'at TIMESTAMP\n' });
    await openProject(dir);
  });
  afterEach(() => vscode.commands.executeCommand('workbench.action.revertAndCloseActiveEditor'));
  after(async () => {
    await closeOpened();
    removeTempDirs();
  });

  it('appear in an open file when its folder gets its first rule', async () => {
    const { uri } = (await show(path.join(dir, 'a.sql'))).document;
    writeFiles({ dir }, { '.context/rules/timestamptz.md': TIMESTAMP_RULE });
    // VS Code can drop file events for a folder that was just added. Saving the file also starts a check.
    const violation = await until(
      'the violation is reported',
      async () => {
        const [violation] = findViolations(uri);
        if (violation === undefined) await vscode.commands.executeCommand('workbench.action.files.save');
        return violation;
      },
      60_000,
    );
    // The severity isn't checked: it is a hint until VS Code confirms that the new folder is part of the workspace.
    assert.ok(typeof violation.code === 'object');
    const location = JSON.parse(violation.code.target.query) as { file: string };
    assert.equal(location.file, path.join(dir, '.context/rules/timestamptz.md'));
  });

  it('follow the typing in a file that was never saved', async () => {
    const uri = vscode.Uri.file(path.join(dir, 'new.sql')).with({ scheme: 'untitled' });
    const editor = await vscode.window.showTextDocument(await vscode.workspace.openTextDocument(uri));
    for (const text of ['😀 TIME', 'STAMP']) await editor.edit((edit) => edit.insert(new vscode.Position(1, 0), text));
    const { range, severity } = await until(
      'the violation is reported',
      () => findViolations(editor.document.uri)[0],
      60_000,
    );
    assert.equal(severity, vscode.DiagnosticSeverity.Error);
    assert.equal(editor.document.getText(range), 'TIMESTAMP');
  });
});
