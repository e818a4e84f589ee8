import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { rememberAnswers } from '../../../../../core/machine/git/answers';
import { judgeCheckout } from '../../../../../core/machine/git/merged-checkout';
import { clone, commit, git } from '../../../../support/git';
import { hasGit, removeTempDirs, tempDir } from '../../../../support/processes';
import { type CliProject, projectAt } from '../../../../support/projects';
import { writeFiles } from '../../../../support/rule-project';

const judge = async ({ dir }: CliProject, env: Record<string, string> = {}): Promise<string> =>
  (await judgeCheckout(dir, env, rememberAnswers())).kind;

describe('whether a checkout is on the default branch (needs Git)', () => {
  /** Has two commits on `main`, and one more on each of `idea` and `develop`. */
  let remote: CliProject;

  /** Fetches one commit as CI systems do, without the remote's `HEAD`. */
  function fetchOnly(branch: string): CliProject {
    const project = projectAt(tempDir());
    git(project, 'init', '-qb', 'unused');
    git(project, 'remote', 'add', 'origin', `file://${remote.dir}`);
    git(project, 'fetch', '-q', '--depth=1', 'origin', `${branch}:refs/remotes/origin/${branch}`);
    git(project, 'switch', '-q', '--detach', `origin/${branch}`);
    return project;
  }

  before(function () {
    if (!hasGit) this.skip();
    const work = projectAt(tempDir());
    git(work, 'init', '-q');
    for (const [index, branch] of ['main', 'main', 'idea', 'develop'].entries()) {
      if (branch !== 'main') git(work, 'switch', '-qc', branch, 'main');
      writeFiles(work, { '.context/TASKS.md': `- Task ${index}\n` });
      commit(work);
    }
    git(work, 'switch', '-q', 'main');
    remote = clone(work, { words: ['--bare'] });
  });
  after(removeTempDirs);

  it('is so for its own commits, pushed or not, and for no others', async () => {
    const project = clone(remote);
    writeFiles(project, { '.context/TASKS.md': '- Not pushed\n' });
    assert.equal(await judge(project), 'merged');
    commit(project);
    assert.equal(await judge(project), 'merged');
    // Some systems merge a pull request into their copy of the default branch.
    assert.equal(await judge(project, { DRONE_PULL_REQUEST: '7' }), 'unmerged');
    assert.equal(await judge(project, { BUILDKITE_PULL_REQUEST: 'false' }), 'merged');

    for (const [revision, expected] of [
      ['main', 'merged'],
      ['origin/main~1', 'merged'],
      ['origin/idea', 'unmerged'],
    ] as const) {
      git(project, 'switch', '-q', '--detach', revision);
      assert.equal(await judge(project), expected, revision);
      git(project, 'switch', '-qC', 'build');
      assert.equal(await judge(project), expected, revision);
    }
    // A job that was started on the default branch may check out anything.
    assert.equal(await judge(project, { GITHUB_REF: 'refs/heads/main', GITHUB_SHA: '0'.repeat(40) }), 'unmerged');
  });

  it("isn't so on a new branch that has uncommitted documents", async () => {
    const project = clone(remote);
    git(project, 'switch', '-qc', 'new');
    writeFiles(project, { 'build.log': 'Done\n' });
    assert.equal(await judge(project), 'merged');
    writeFiles(project, { 'docs/adr/0001-rust.md': '# Rewrite in Rust\n' });
    assert.equal(await judge(project), 'unmerged');
  });

  it('is so for a shallow clone of it, and unknown for one of another branch, unless the project names it', async () => {
    assert.equal(await judge(clone(remote, { words: ['--depth=1'] })), 'merged');
    assert.equal(await judge(fetchOnly('main')), 'merged');

    const project = clone(remote, { words: ['--depth=1', '-b', 'idea'] });
    assert.equal(await judge(project), 'unknown');
    writeFiles(project, { '.context/project.yml': 'defaultBranch: main\n' });
    commit(project);
    assert.equal(await judge(project), 'unmerged');
  });

  it("goes by the CI system's variables if the clone doesn't show the default branch", async () => {
    const onGitHub = (ref: string, defaultBranch: string): Record<string, string> => {
      const file = path.join(tempDir(), 'event.json');
      fs.writeFileSync(file, JSON.stringify({ repository: { default_branch: defaultBranch } }));
      return { GITHUB_REF: ref, GITHUB_EVENT_PATH: file };
    };
    const project = fetchOnly('idea');
    for (const [env, expected] of [
      [{}, 'unknown'],
      [{ BRANCH_NAME: 'idea' }, 'unknown'],
      [{ BRANCH_NAME: 'PR-7', CHANGE_ID: '7' }, 'unmerged'],
      [{ CI_COMMIT_BRANCH: 'idea', CI_DEFAULT_BRANCH: 'main' }, 'unmerged'],
      [{ CI_COMMIT_BRANCH: 'idea', CI_DEFAULT_BRANCH: 'idea' }, 'merged'],
      [{ CI_COMMIT_TAG: 'v1', CI_DEFAULT_BRANCH: 'main' }, 'unmerged'],
      [{ CI_MERGE_REQUEST_IID: '7', CI_DEFAULT_BRANCH: 'main' }, 'unmerged'],
      [onGitHub('refs/heads/idea', 'main'), 'unmerged'],
      [onGitHub('refs/heads/idea', 'idea'), 'merged'],
      [onGitHub('refs/pull/7/merge', 'main'), 'unmerged'],
      [{ ...onGitHub('refs/heads/main', 'main'), GITHUB_SHA: '0'.repeat(40) }, 'unmerged'],
    ] as const)
      assert.equal(await judge(project, env), expected, JSON.stringify(env));

    // A usual name is only a guess.
    assert.equal(await judge(fetchOnly('develop'), onGitHub('refs/heads/develop', 'main')), 'unmerged');
  });
});
