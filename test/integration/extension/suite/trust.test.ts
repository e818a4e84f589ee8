/** The extension never silently uses a connection file that was created elsewhere or is tracked by Git. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as vscode from 'vscode';
import { ensureHubFolder } from '../../../../core/client/state/hub-folder';
import { git } from '../../../support/git';
import { until } from '../../../support/processes';
import { connectBoth, isLive, project, run, statusOf } from './host';

const reasonOf = async (): Promise<string | undefined> => {
  const { status } = await statusOf('beta');
  return status.kind === 'foreign' ? status.reason : undefined;
};

describe('untrusted connection files', () => {
  /**
   * Disables the file watcher. The extension can't rely on the watcher, because VS Code drops events under load and
   * users can turn file watching off.
   */
  const unwatch = (patterns: Record<string, boolean> | undefined): Thenable<void> =>
    vscode.workspace.getConfiguration('files').update('watcherExclude', patterns, vscode.ConfigurationTarget.Global);

  before(connectBoth);
  before(() => unwatch({ '**/.context/**': true, '**/*.jsonl': true }));
  after(() => unwatch(undefined));

  it('reports a connection file created elsewhere and leaves it unchanged', async () => {
    const file = (name: 'alpha' | 'beta'): string => ensureHubFolder(project(name), process.env).connection.file;
    const own = fs.readFileSync(file('beta'));
    const foreign = fs.readFileSync(file('alpha'));
    fs.writeFileSync(file('beta'), foreign);
    try {
      assert.match(await until('it is noticed', reasonOf, 20_000), /wasn't created in this folder/);
      assert.deepEqual(fs.readFileSync(file('beta')), foreign);
    } finally {
      fs.writeFileSync(file('beta'), own);
    }
    await until('beta is live again', () => isLive('beta'), 20_000);
  });

  it('does not connect when Git tracks a file in .context/hub', async () => {
    const { root } = project('beta');
    git(root, 'init', '-q');
    git(root, 'add', '-f', '.context/hub/.gitignore');
    await run('refreshFeed');
    assert.match(await until('it is noticed', reasonOf, 20_000), /Git tracks \.context\/hub\/\.gitignore/);
    fs.rmSync(path.join(root, '.git'), { recursive: true });
    await run('refreshFeed');
    await until('beta is live again', () => isLive('beta'), 20_000);
  });
});
