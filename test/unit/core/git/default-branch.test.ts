import assert from 'node:assert/strict';
import { findDefaultBranch } from '../../../../core/git/default-branch';
import { git } from '../../../support/git';
import { hasGit, removeTempDirs, tempDir } from '../../../support/processes';
import { projectAt } from '../../../support/projects';

describe('findDefaultBranch (needs Git)', () => {
  before(function () {
    if (!hasGit) this.skip();
  });
  after(removeTempDirs);

  // Every repository has the branch `topic` checked out.
  const cases: [title: string, refs: string[], commands: string[], expected: string | undefined][] = [
    ['a usual name', ['heads/trunk'], [], 'heads/trunk'],
    ['the configured name first', ['heads/main', 'heads/stable'], ['config init.defaultBranch stable'], 'heads/stable'],
    ["the remote's copy", ['heads/main', 'remotes/origin/main'], ['remote add origin .'], 'remotes/origin/main'],
    [
      'the HEAD of a remote with another name',
      ['heads/main', 'remotes/work/release/2'],
      ['remote add work .', 'remote set-head work release/2'],
      'remotes/work/release/2',
    ],
    [
      'upstream before a fork',
      ['remotes/fork/main', 'remotes/upstream/master'],
      ['remote add fork .', 'remote add upstream .'],
      'remotes/upstream/master',
    ],
    [
      'the new name of a renamed branch',
      ['remotes/origin/main'],
      ['remote add origin .', 'symbolic-ref refs/remotes/origin/HEAD refs/remotes/origin/master'],
      'remotes/origin/main',
    ],
    ['the only branch without a remote', [], [], 'heads/topic'],
    ['nothing in a single-branch clone', ['remotes/origin/topic'], ['remote add origin .'], undefined],
    ['nothing among unusual names', ['heads/stable', 'heads/main/old'], [], undefined],
  ];
  for (const [title, refs, commands, expected] of cases)
    it(`finds ${title}`, async () => {
      const project = projectAt(tempDir());
      git(project, 'init', '-qb', 'topic');
      git(project, 'commit', '-q', '--allow-empty', '-m', 'Start');
      for (const ref of refs) git(project, 'update-ref', `refs/${ref}`, 'HEAD');
      for (const command of commands) git(project, ...command.split(' '));
      assert.deepEqual(
        await findDefaultBranch(project.dir),
        expected && { ref: `refs/${expected}`, name: expected.replace(/^(?:heads|remotes\/\w+)\//, '') },
      );
    });
});
