/**
 * T19: an agent that searches the project's files can find entries from other projects, even though the files that
 * contain those entries are ignored by Git.
 */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { commit, git } from '../support/git';
import { publishEach, published } from '../support/hub-log';
import { registerClient, startHub, type HubProcess } from '../support/hub-process';
import { removeTempDirs } from '../support/processes';
import { connect, DECISION_FIELDS, newProject, succeeded } from '../support/projects';

describe('T19: agents can find shared entries with file search', () => {
  let hub: HubProcess;

  before(async () => {
    hub = await startHub();
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('ripgrep --hidden finds a shared entry once and a local entry only in its file, and git status is clean', async () => {
    const { rgPath } = await import('@vscode/ripgrep');
    const { token } = await registerClient(hub, 'other');
    await publishEach(hub, token, [published('foreign', 'A foreign decision\n\nabout needlework')]);
    const project = await newProject('shop');
    git(project, 'init', '-q');
    commit(project, 'Ours');
    await connect(project, hub);
    succeeded(await project.ctx(['connection', 'sync']));
    assert.equal(git(project, 'status', '--porcelain'), '?? .context/project.yml\n');
    succeeded(await project.ctx(['add', 'decision', 'Own needlework', ...DECISION_FIELDS, '--share']));
    const run = { cwd: project.dir, env: project.env, encoding: 'utf8' } as const;
    const { stdout } = spawnSync(rgPath, ['--hidden', '--files-with-matches', 'needlework', '.'], run);
    assert.deepEqual(
      stdout
        .trim()
        .split('\n')
        .map((file) => file.replace('./', ''))
        .sort(),
      ['.context/DECISIONS.md', '.context/hub/received/decisions.md'],
    );
    assert.equal(git(project, 'status', '--porcelain'), ' M .context/DECISIONS.md\n?? .context/project.yml\n');
  });
});
