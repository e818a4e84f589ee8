/** The combined questions give the answers that Git gives to each question alone. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { projectPaths } from '../../../../../core/client/project/project-directory';
import { listDocuments } from '../../../../../core/client/records/list-documents';
import { askAfresh } from '../../../../../core/machine/git/answers';
import { readRemotes } from '../../../../../core/machine/git/config';
import { readCurrentBranch } from '../../../../../core/machine/git/default-branch';
import { readBranchSetting } from '../../../../../core/machine/git/project-settings';
import { readSnapshot } from '../../../../../core/machine/git/snapshot';
import { commit, git, tryGit } from '../../../../support/git';
import { hasGit, removeTempDirs, tempDir } from '../../../../support/processes';
import { type CliProject, projectAt } from '../../../../support/projects';
import { writeFiles } from '../../../../support/rule-project';

function createRepository(files: Record<string, string>): CliProject {
  const project = projectAt(tempDir());
  // Only a branch that has its own file can be damaged alone.
  git(project, '-c', 'init.defaultRefFormat=files', 'init', '-q');
  writeFiles(project, files);
  commit(project);
  return project;
}

describe('the combined questions to Git (needs Git)', () => {
  before(function () {
    if (!hasGit) this.skip();
  });
  after(removeTempDirs);

  for (const format of ['--object-format=sha1', '--object-format=sha256', '--ref-format=reftable'])
    it(`read HEAD, the branches and the committed setting with ${format}`, async function () {
      const project = projectAt(tempDir());
      // Older versions of Git have no reftable.
      if (tryGit(project, 'init', '-q', format).status !== 0) this.skip();
      const root = path.join(project.dir, 'true/api');
      writeFiles(project, { 'true/api/.context/TASKS.md': '' });
      assert.equal(await readCurrentBranch(root), 'main');
      commit(project);

      writeFiles(project, { 'true/api/.context/project.yml': 'defaultBranch: next\n' });
      assert.equal(await readCurrentBranch(root), 'main');
      assert.equal(await readBranchSetting(root), undefined);
      commit(project);
      for (const text of ['defaultBranch: next\n', 'defaultBranch: next\r\n', 'defaultBranch: main\n']) {
        writeFiles(project, { 'true/api/.context/project.yml': text });
        assert.equal(await readBranchSetting(root), 'next', text);
      }

      git(project, 'stash', '-q');
      git(project, 'tag', 'main');
      git(project, 'update-ref', 'refs/remotes/origin/a/b', 'HEAD');
      git(project, 'symbolic-ref', 'refs/remotes/origin/HEAD', 'refs/remotes/origin/a/b');
      git(project, 'symbolic-ref', 'refs/heads/master', 'refs/heads/main');
      git(project, 'symbolic-ref', 'refs/heads/dangling', 'refs/heads/gone');
      const { prefix, head, headRef, hasStash, branches } = await readSnapshot(root);
      const expectedHead = git(project, 'rev-parse', 'HEAD').trim();
      assert.deepEqual([prefix, head, headRef, hasStash], ['true/api/', expectedHead, 'refs/heads/main', true]);
      assert.deepEqual(Object.fromEntries(branches), {
        'refs/heads/main': 'refs/heads/main',
        'refs/heads/master': 'refs/heads/main',
        'refs/remotes/origin/HEAD': 'refs/remotes/origin/a/b',
        'refs/remotes/origin/a/b': 'refs/remotes/origin/a/b',
      });

      git(project, 'switch', '-q', '--detach');
      assert.equal(await readCurrentBranch(root), undefined);
      git(project, 'switch', '-q', '--orphan', 'pages');
      assert.equal(await readCurrentBranch(project.dir), 'pages');
      assert.equal((await readSnapshot(project.dir)).branches.size, 4);
    });

  it('leave out a damaged branch', async () => {
    const project = createRepository({ 'a.txt': '' });
    fs.writeFileSync(path.join(project.dir, '.git/refs/heads/damaged'), '');
    assert.deepEqual([...(await readSnapshot(project.dir)).branches.keys()], ['refs/heads/main']);
  });

  it("find each remote's URL, also in an included file", async () => {
    const project = createRepository({
      remotes: `[remote "Up.stream"]\nurl = gh:acme/shop\nurl = gh:acme/copy\n[remote "origin"]\nurl = gh:ada/shop
[remote "none"]\nprune\n[url "https://github.com/"]\ninsteadOf = gh:\n[url "git@GitHub.com:acme/"]\ninsteadOf = gh:acme/\n`,
    });
    git(project, 'config', 'include.path', '../remotes');
    const remotes = await readRemotes(project.dir, askAfresh);
    assert.deepEqual([...remotes.keys()], ['Up.stream', 'origin']);
    for (const [name, { effective }] of remotes)
      assert.equal(effective, git(project, 'remote', 'get-url', name).trim());
  });

  it('list the documents again when Git starts or stops tracking one that a rule ignores', async () => {
    const project = createRepository({ '.gitignore': 'notes.md\n', 'notes.md': '', 'README.md': '' });
    const list = async () => (await listDocuments(projectPaths(project.dir), project.env)).files;
    assert.deepEqual(await list(), ['README.md']);
    git(project, 'add', '-f', 'notes.md');
    assert.deepEqual(await list(), ['README.md', 'notes.md']);
    git(project, 'rm', '-q', '--cached', 'notes.md');
    assert.deepEqual(await list(), ['README.md']);
  });
});
