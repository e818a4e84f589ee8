/** If Git can't run, the files in `.git` decide whether a decision is shared as a draft. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { useDraftTeam } from '../../../support/draft-team';
import { git } from '../../../support/git';
import { CTX, run, tempDir } from '../../../support/processes';
import { type CliProject, succeeded } from '../../../support/projects';

function createFailingGit(): string {
  const folder = tempDir();
  const script = '#!/bin/sh\necho "xcrun: error: invalid active developer path" >&2\nexit 1\n';
  fs.writeFileSync(path.join(folder, 'git'), script, { mode: 0o755 });
  return folder;
}

/** Starts a process, because ctx looks for Git in its own environment. */
async function ctx({ dir, env }: CliProject, variables: NodeJS.ProcessEnv, ...args: string[]): Promise<string> {
  const { finished } = run([process.execPath, CTX, ...args], { cwd: dir, env: { ...env, ...variables } });
  const { stdout, stderr } = succeeded(await finished);
  return stdout + stderr;
}

describe("sharing when Git can't run (needs Git and a POSIX shell)", () => {
  const team = useDraftTeam();
  const share = (project: CliProject, variables: NodeJS.ProcessEnv, title: string): Promise<string> =>
    ctx(project, variables, 'add', 'decision', title, '-m', 'It is faster.', '--share');

  before(function () {
    if (process.platform === 'win32') this.skip();
  });

  for (const [problem, createPath, reason] of [
    ['is missing', tempDir, /Git wasn't found/],
    ['fails', createFailingGit, /invalid active developer path/],
  ] as const)
    it(`counts only on the default branch, and says why, if Git ${problem}`, async () => {
      const { ada } = await team.setUp();
      const variables = { PATH: createPath() };
      assert.match(await share(ada, variables, 'On main'), reason);
      git(ada, 'switch', '-qc', 'idea');
      assert.match(await share(ada, variables, 'On a branch'), reason);
      // Only Git can read a reftable, so the branch is unknown there.
      const stage = fs.existsSync(path.join(ada.dir, '.git/reftable')) ? 'draft' : 'current';
      const expected = [`${stage}: On main`, 'current: Payment timeout', 'draft: On a branch'];
      assert.deepEqual(await team.readStages(), expected.toSorted());
    });

  it('runs the Git in CTX_GIT instead of the one on the PATH', async () => {
    const { ada } = await team.setUp();
    const folders = (process.env['PATH'] ?? '').split(path.delimiter);
    const program = folders.map((folder) => path.join(folder, 'git')).find((file) => fs.existsSync(file));
    git(ada, 'switch', '-qc', 'idea');
    assert.doesNotMatch(await share(ada, { PATH: createFailingGit(), CTX_GIT: program }, 'On a branch'), /xcrun/);
    assert.deepEqual(await team.readStages(), ['current: Payment timeout', 'draft: On a branch']);
  });
});
