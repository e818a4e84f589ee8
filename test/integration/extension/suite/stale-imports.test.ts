/** Tests that the editor reports an imported file that has changed, in a project with one file per entry. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as vscode from 'vscode';
import { enableOneFilePerEntry } from '../../../../core/client/project/entry-files';
import { until } from '../../../support/processes';
import { runCommand } from '../../../support/run-command';
import { answerUntilDone, project, run } from './host';

describe('imported files', () => {
  it('are marked when they change, until their entries are updated', async () => {
    const paths = project('alpha');
    const source = vscode.Uri.file(path.join(paths.root, '0001-queue.md'));
    const write = (status: string): void =>
      fs.writeFileSync(source.fsPath, `# Use one queue\n\n## Status\n\n${status}\n\n## Decision\n\nOne is enough.\n`);
    const problems = () => vscode.languages.getDiagnostics(source).filter(({ code }) => code === 'stale-import');
    try {
      await enableOneFilePerEntry(paths);
      write('Accepted');
      assert.equal((await runCommand(['import', source.fsPath], { cwd: paths.root })).code, 0);
      write('Deprecated');
      await until('the file is marked', () => problems().length === 1, 60_000);
      // The command may end with the share checklist, which stays open until it is closed.
      const updated = run('updateImports', paths.root);
      await until('the mark is gone', () => problems().length === 0, 60_000);
      await answerUntilDone(updated, 'closeQuickOpen');
      const [file = ''] = fs.readdirSync(paths.entryFolders.decision);
      assert.match(fs.readFileSync(path.join(paths.entryFolders.decision, file), 'utf8'), /Deprecated/);
    } finally {
      await vscode.commands.executeCommand('workbench.action.closeAllEditors');
      for (const file of [source.fsPath, paths.entriesDir, path.join(paths.contextDir, 'imported.jsonl')])
        fs.rmSync(file, { recursive: true, force: true });
    }
  });
});
