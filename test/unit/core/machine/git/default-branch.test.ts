import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { checkGit } from '../../../../../cli/doctor/local-checks';
import { projectPaths } from '../../../../../core/client/project/project-directory';
import {
  findDefaultBranch,
  isOnDefaultBranch,
  readCurrentBranch,
} from '../../../../../core/machine/git/default-branch';
import { setGitCondition } from '../../../../../core/machine/git/process';
import { clone, commit, git } from '../../../../support/git';
import { hasGit, removeTempDirs, tempDir } from '../../../../support/processes';
import { projectAt } from '../../../../support/projects';
import { writeFiles } from '../../../../support/rule-project';

/** Without Git, ctx can't read a reftable, which is Git 3's default. */
const WITH_REF_FILES = ['-c', 'init.defaultRefFormat=files'];

async function readWithoutGit(dir: string): Promise<[branch: string | undefined, isDefault: boolean]> {
  setGitCondition(() => false);
  try {
    return [await readCurrentBranch(dir), await isOnDefaultBranch(dir)];
  } finally {
    setGitCondition(() => true);
  }
}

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
      'upstream before origin',
      ['remotes/origin/main', 'remotes/upstream/master'],
      ['remote add origin .', 'remote add upstream .'],
      'remotes/upstream/master',
    ],
    [
      'origin while upstream has never been fetched',
      ['heads/main', 'remotes/origin/main'],
      ['remote add origin .', 'remote add upstream .'],
      'remotes/origin/main',
    ],
    [
      'the remote that the local default branch tracks',
      ['heads/main', 'remotes/origin/main', 'remotes/company/main'],
      ['remote add origin .', 'remote add company .', 'branch -q -u company/main main'],
      'remotes/company/main',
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
      git(project, ...WITH_REF_FILES, 'init', '-qb', 'topic');
      writeFiles(project, { '.context/TASKS.md': '' });
      commit(project);
      for (const ref of refs) git(project, 'update-ref', `refs/${ref}`, 'HEAD');
      for (const command of commands) git(project, ...command.split(' '));
      const branch = await findDefaultBranch(project.dir);
      assert.deepEqual(
        branch && { ref: branch.ref, name: branch.name },
        expected && { ref: `refs/${expected}`, name: expected.replace(/^(?:heads|remotes\/\w+)\//, '') },
      );

      // Git's files give the same answer, except that they can't choose between remotes that disagree.
      const isCertain = title !== 'upstream before origin';
      for (const command of ['version', 'pack-refs --all']) {
        git(project, ...command.split(' '));
        for (const name of ['topic', 'main', 'master', branch?.name ?? 'stable']) {
          fs.writeFileSync(path.join(project.dir, '.git/HEAD'), `ref: refs/heads/${name}\n`);
          assert.deepEqual(await readWithoutGit(project.dir), [name, isCertain && name === branch?.name]);
        }
      }
    });

  it("reads each worktree's branch without Git, and is never on the default branch when unsure", async () => {
    const project = createRepository({ '.context/project.yml': 'defaultBranch: next\n' });
    const worktree = path.join(tempDir(), 'next');
    git(project, 'worktree', 'add', '-qb', 'next', worktree);
    assert.deepEqual(await readWithoutGit(project.dir), ['main', false]);
    assert.deepEqual(await readWithoutGit(worktree), ['next', true]);

    git(project, 'switch', '-q', '--detach', 'next');
    assert.deepEqual(await readWithoutGit(project.dir), [undefined, false]);
    fs.mkdirSync(path.join(project.dir, '.git/reftable'));
    assert.deepEqual(await readWithoutGit(worktree), [undefined, false]);
    fs.rmSync(path.join(project.dir, '.git'), { recursive: true });
    assert.deepEqual(await readWithoutGit(worktree), [undefined, false]);
  });

  function createRepository(files: Record<string, string>) {
    const project = projectAt(tempDir());
    git(project, ...WITH_REF_FILES, 'init', '-qb', 'main');
    writeFiles(project, files);
    commit(project);
    return project;
  }

  it("tells a working copy from a server, and doesn't take its checked-out branch for the default", async () => {
    const ada = createRepository({ 'a.txt': '' });
    const server = path.join(tempDir(), 'shop.git');
    git(ada, 'clone', '-q', '--bare', '.', server);
    git(ada, 'switch', '-qc', 'try-air');
    const bob = clone(ada);
    assert.equal((await findDefaultBranch(bob.dir))?.name, 'main');
    for (const [url, expected] of [
      [`file://${ada.dir}`, true],
      [path.relative(bob.dir, ada.dir), true],
      [path.join(ada.dir, '.git'), true],
      ['ada@laptop.example:shop/.git', true],
      [server, false],
      ['git@git.example:acme/shop.git', false],
    ] as const) {
      git(bob, 'remote', 'set-url', 'origin', url);
      assert.equal((await findDefaultBranch(bob.dir))?.isInWorkingCopy, expected, url);
    }
    assert.equal((await findDefaultBranch(ada.dir))?.isInWorkingCopy, false);
  });

  it('uses the branch that project.yml names, from any folder, and no other if it is missing', async () => {
    const ada = createRepository({ 'api/.context/project.yml': '\uFEFFname: api\r\ndefaultBranch: "1.10" # next\r\n' });
    assert.equal(await findDefaultBranch(path.join(ada.dir, 'api')), undefined);
    assert.match(
      (await checkGit(projectPaths(path.join(ada.dir, 'api')))).message,
      /1\.10, which this clone doesn't have/,
    );
    git(ada, 'branch', '1.10');
    const bob = clone(ada);
    for (const folder of [bob.dir, path.join(bob.dir, 'api'), path.join(bob.dir, 'api/.context')])
      assert.equal((await findDefaultBranch(folder))?.ref, 'refs/remotes/origin/1.10', folder);
  });

  it("reads defaultBranch with a remote's name, as a full ref, or with stray spaces", async () => {
    const ada = createRepository({ '.context/project.yml': 'name: shop\n' });
    git(ada, 'branch', 'release/next');
    const bob = clone(ada);
    git(bob, 'remote', 'rename', 'origin', 'work');
    for (const prefix of ['origin/', 'work/', 'refs/heads/', 'refs/remotes/work/', 'remotes/origin/', ' origin / ']) {
      fs.writeFileSync(path.join(bob.dir, '.context/project.yml'), `defaultBranch: "${prefix}release/next "\n`);
      git(bob, 'commit', '-qam', 'Set the branch');
      assert.equal((await findDefaultBranch(bob.dir))?.ref, 'refs/remotes/work/release/next', prefix);
    }
  });

  it('ignores an upstream that is another project, such as a template or a vendor', async () => {
    const mine = clone(createRepository({ '.context/project.yml': 'name: shop\n' }));
    git(mine, 'remote', 'add', 'upstream', '.');
    for (const [files, remote] of [
      [{ '.context/project.yml': 'name: shop\n' }, 'upstream'],
      [{ '.context/TASKS.md': '' }, 'upstream'],
      [{ '.context/project.yml': 'name: template\n' }, 'origin'],
      [{ 'a.txt': '' }, 'origin'],
    ] as const) {
      git(mine, 'fetch', '-q', createRepository(files).dir, '+main:refs/remotes/upstream/main');
      assert.equal((await findDefaultBranch(mine.dir))?.ref, `refs/remotes/${remote}/main`, JSON.stringify(files));
    }
  });

  it("ignores a template before the project is pushed, but not a stale fork's upstream, from any folder", async () => {
    const mine = clone(createRepository({ 'a.txt': '' }));
    git(mine, 'remote', 'add', 'upstream', '.');
    writeFiles(mine, { 'api/.context/project.yml': 'name: api\n' });
    commit(mine);
    for (const [files, remote] of [
      [{ 'a.txt': '' }, 'origin'],
      [{ 'api/.context/project.yml': 'name: template\n' }, 'origin'],
      [{ 'api/.context/project.yml': 'name: api\n' }, 'upstream'],
    ] as const) {
      git(mine, 'fetch', '-q', createRepository(files).dir, '+main:refs/remotes/upstream/main');
      for (const folder of [mine.dir, path.join(mine.dir, 'api'), path.join(mine.dir, 'api/.context')])
        assert.equal((await findDefaultBranch(folder))?.ref, `refs/remotes/${remote}/main`, folder);
    }
  });

  it('follows only a committed defaultBranch, and ctx doctor reports an uncommitted one', async () => {
    const ada = createRepository({ '.context/project.yml': 'name: shop\n' });
    git(ada, 'switch', '-qc', 'topic');
    for (const [text, before, after] of [
      ['name: shop\ndefaultBranch: topic\n', 'main', 'topic'],
      ['name: shop\n', 'topic', 'main'],
    ] as const) {
      writeFiles(ada, { '.context/project.yml': text });
      assert.equal((await findDefaultBranch(ada.dir))?.name, before);
      assert.match((await checkGit(projectPaths(ada.dir))).message, /defaultBranch .* isn't committed/);
      commit(ada);
      assert.equal((await findDefaultBranch(ada.dir))?.name, after);
      assert.doesNotMatch((await checkGit(projectPaths(ada.dir))).message, /defaultBranch/);
    }
  });
});
