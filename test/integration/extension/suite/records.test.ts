/** A repository's decision records, without a `.context` folder or a hub. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as vscode from 'vscode';
import { removeTempDirs, until } from '../../../support/processes';
import { story } from '../../../support/story';
import { formatAdr, newUpstream, type Upstream } from '../../../support/upstream';
import { activateExtension, answerUntilDone, closeOpened, openProject, run, show } from './host';

async function listRows() {
  const { recordsView: view } = await activateExtension();
  return view
    .getChildren()
    .flatMap((node) => ('rows' in node ? view.getChildren(node) : node))
    .map((node) => ({ node, item: view.getTreeItem(node) }));
}

const waitForRow = (label: string, description = '') =>
  until(
    `the side bar lists ${label} ${description}`,
    async () => (await listRows()).find(({ item }) => item.label === label && item.description === description),
    60_000,
  );

story('decision records in place', () => {
  let repository: Upstream;
  const toPath = (file: string): string => path.join(repository.dir, file);

  async function readHover(): Promise<string> {
    const args = [(await show(toPath('jobs.txt'))).document.uri, new vscode.Position(0, 2)];
    const [hover] = await vscode.commands.executeCommand<vscode.Hover[]>('vscode.executeHoverProvider', ...args);
    return hover?.contents.map((part) => (part as vscode.MarkdownString).value).join('\n') ?? '';
  }

  before(async () => {
    repository = newUpstream('recorded', {
      'docs/adr/1-utc.rst': 'Use UTC\n=======\n\nStatus\n------\n\nAccepted\n\nDecision\n--------\n\nEverywhere.\n',
      'docs/adr/2-cron.md': formatAdr('Run jobs with cron'),
      'docs/adr/10-queue.md': formatAdr('Use a queue', 'Jobs wait in it.', 'Proposed'),
      'jobs.txt': 'ADR-2\n',
    });
    await openProject(repository.dir);
  });
  after(async () => {
    await vscode.commands.executeCommand('workbench.action.revertAndCloseActiveEditor');
    await closeOpened();
    removeTempDirs();
  });

  it('are listed by number, with only the actions that can work, and nothing is written', async () => {
    await waitForRow('ADR-10: Use a queue', 'proposed');
    assert.deepEqual(
      (await listRows()).map(({ item }) => [item.label, item.contextValue?.split('.record.')[1]]),
      [
        ['ADR-1: Use UTC', 'share'],
        ['ADR-2: Run jobs with cron', 'share.replace.retire'],
        ['ADR-10: Use a queue', 'share.accept.retire'],
      ],
    );
    assert.match(await readHover(), /^\*\*Run jobs with cron/);
    assert.equal(repository.git('status', '--short', '--ignored').trim(), '');
  });

  it('follow their files, and make a citation ambiguous if two have its number', async () => {
    fs.writeFileSync(toPath('docs/adr/2-timers.md'), formatAdr('Use timers'));
    await waitForRow('ADR-2: Use timers');
    assert.match(await readHover(), /^ADR-2 is ambiguous[^]*2-cron\.md[^]*2-timers\.md/);
    const listProblems = () => vscode.languages.getDiagnostics(vscode.Uri.file(toPath('docs/adr/2-timers.md')));
    const { message } = await until('the Problems view has the duplicate', () => listProblems()[0], 60_000);
    assert.equal(message, 'ADR-2 is also the number of docs/adr/2-cron.md. The next free number is 11.');
    fs.rmSync(toPath('docs/adr/2-timers.md'));
    await until('the problem is gone', () => listProblems().length === 0, 60_000);
    await until('the row is gone', async () => (await listRows()).length === 3, 60_000);
  });

  it('are edited and retired in their own file', async () => {
    const { node } = await waitForRow('ADR-2: Run jobs with cron');
    await run('feed.editEntry', node);
    assert.equal(vscode.window.activeTextEditor?.document.fileName, toPath('docs/adr/2-cron.md'));
    await answerUntilDone(run('feed.retireRecord', node), 'acceptSelectedQuickOpenItem');
    await waitForRow('ADR-2: Run jobs with cron', 'retired');
    assert.equal(repository.git('diff', '--numstat').trim(), '1\t1\tdocs/adr/2-cron.md');
  });

  it('get the next one from Share a Decision, which asks among several folders', async () => {
    repository.merge({ 'docs/decisions/0001-logs.md': formatAdr('Log as JSON') });
    await waitForRow('ADR-1: Log as JSON');
    await show(toPath('jobs.txt'));
    await answerUntilDone(run('newDecision', { title: 'Use Postgres' }), 'acceptSelectedQuickOpenItem');
    await waitForRow('ADR-11: Use Postgres');
    const { document, selection } = vscode.window.activeTextEditor ?? assert.fail('no editor is open');
    assert.equal(document.fileName, toPath('docs/adr/11-use-postgres.md'));
    assert.equal(document.lineAt(selection.active.line - 2).text, '## Context');
    assert.equal(fs.existsSync(toPath('.context')), false);
  });
});
