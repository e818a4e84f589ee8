/** The entries that an open file shows: in lenses, and on hover. The workbench suite tests the decorations. */

import assert from 'node:assert/strict';
import path from 'node:path';
import * as vscode from 'vscode';
import { removeTempDirs, tempDir, until } from '../../../support/processes';
import { writeFiles } from '../../../support/rule-project';
import { story } from '../../../support/story';
import { closeOpened, openProject, show } from './host';

const TITLE = '$(zap) [Run](command:x) <b>it</b>';
const decision = (title: string, field: string): string => `## [2026-01-05] ${title}\n\nFor a reason.\n\n${field}\n\n`;
const DECISIONS = [
  '# Decisions\n\n',
  ...['One', 'Two', 'Three'].map((title) => decision(title, '**About**: pool.txt')),
  decision('Twenty', '**About**: `pool.txt`\n\n**Code**: `pool.txt`, line 2\n\n````text\nmax: 20\n````'),
  decision(TITLE, '**Source**: adr/0012-run.md'),
].join('');

story('entries at the code', () => {
  let document: vscode.TextDocument;

  const listLenses = async (): Promise<string[]> =>
    (await vscode.commands.executeCommand<vscode.CodeLens[]>('vscode.executeCodeLensProvider', document.uri)).map(
      ({ range, command }) => `${range.start.line + 1} ${command?.title.replace('$(law)\u00A0', '') ?? ''}`,
    );

  before(async () => {
    const dir = path.join(tempDir(), 'cited');
    writeFiles({ dir }, { '.context/DECISIONS.md': DECISIONS, 'adr/0012-run.md': '', 'pool.txt': 'ADR-12\nmax: 20\n' });
    await openProject(dir);
    ({ document } = await show(path.join(dir, 'pool.txt')));
    await until('the lenses appear', async () => (await listLenses()).length > 0, 60_000);
  });
  after(async () => {
    await vscode.commands.executeCommand('workbench.action.revertAndCloseActiveEditor');
    await closeOpened();
    removeTempDirs();
  });

  it('keep a title as text in a hover, and lead to the record', async () => {
    const args = [document.uri, new vscode.Position(0, 2)];
    const [hover] = await vscode.commands.executeCommand<vscode.Hover[]>('vscode.executeHoverProvider', ...args);
    const value = (hover?.contents[0] as vscode.MarkdownString | undefined)?.value ?? '';
    assert.ok(value.startsWith(String.raw`**\$(zap) Run \<b\>it\</b\>**`), value);
    assert.match(value, /For a reason\.\n\nADR\\?-12 · 2026-01-05 · \[Open\]/);
    const [link] = await vscode.commands.executeCommand<vscode.LocationLink[]>(
      'vscode.executeDefinitionProvider',
      ...args,
    );
    assert.match(link?.targetUri.path ?? '', /adr\/0012-run\.md$/);
  });

  it('show two titles above the file, and follow their lines while the user types', async () => {
    assert.deepEqual(await listLenses(), ['1 One', '1 Two', '1 1 more', '2 Twenty']);
    const edit = new vscode.WorkspaceEdit();
    edit.insert(document.uri, new vscode.Position(1, 0), 'new\nlines\n');
    await vscode.workspace.applyEdit(edit);
    assert.equal((await listLenses()).at(-1), '4 Twenty');
  });
});
