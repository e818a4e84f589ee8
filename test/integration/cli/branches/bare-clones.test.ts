/** Tests worktrees that have no ordinary main checkout: those of a bare clone, and those of a submodule. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { getDefaultProjectName } from '../../../../core/client/project/project-directory';
import { commit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { invited } from '../../../support/people';
import { hasGit, removeTempDirs, tempDir } from '../../../support/processes';
import { type CliProject, connect, logOf, newProject, projectAt, succeeded } from '../../../support/projects';

describe('worktrees of a bare clone or a submodule (needs Git)', () => {
  let hub: HubProcess;
  let seed: CliProject;

  /** Clones into `bareFolder`, and returns a function that adds a worktree. */
  function cloneBare(bareFolder: string) {
    const parent = tempDir();
    const home = tempDir('ctx-user');
    const gitDir = path.join(parent, bareFolder);
    git(seed, 'clone', '-q', '--bare', seed.dir, gitDir);
    return (folder: string): CliProject => {
      const dir = path.join(parent, folder);
      git(seed, '--git-dir', gitDir, 'worktree', 'add', '-q', '--detach', dir);
      return projectAt(dir, home);
    };
  }
  async function share(project: CliProject, title: string): Promise<string | undefined> {
    succeeded(await project.ctx(['add', 'convention', title, '--share']));
    return logOf(hub).find(({ content }) => content === title)?.origin;
  }

  before(async function () {
    if (!hasGit) this.skip();
    hub = await startHub();
  });
  beforeEach(async () => {
    seed = await newProject('seed');
    git(seed, 'init', '-q');
    // Each test needs a history of its own, or the hub would take its repository for a fork.
    commit(seed, seed.dir);
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  it('names the project after the repository in every usual layout', () => {
    for (const [bareFolder, worktree] of [
      ['shop/.bare', 'shop/main'],
      ['shop/.git', 'shop/main'],
      ['shop/repo.git', 'shop/main'],
      ['shop.git', 'shop.git/main'],
      ['shop.git', 'trees/main'],
      ['shop', 'shop/main'],
      ['shop/.repo', 'shop/main'],
      ['src/.shop.git', 'src/main'],
    ] as const)
      assert.equal(getDefaultProjectName(cloneBare(bareFolder)(worktree).dir), 'shop', bareFolder);
  });

  it('connects every worktree once one is connected, but not a copy of one', async () => {
    const addWorktree = cloneBare('shop/.git');
    const older = addWorktree('shop/a-older');
    const main = addWorktree('shop/main');
    await connect(main, hub);
    await connect(older, hub, ['--project', 'experiment']);
    const feature = addWorktree('shop/feature');
    assert.deepEqual([await share(main, 'From main'), await share(feature, 'From a feature')], ['shop', 'shop']);
    assert.doesNotMatch((await feature.ctx(['status'])).stderr, /named/);
    const copy = projectAt(path.join(tempDir(), 'copy'), feature.env['HOME']);
    fs.cpSync(feature.dir, copy.dir, { recursive: true });
    assert.equal((await copy.ctx(['share'])).code, 78);
  });

  it('connects every worktree after a sparse checkout has moved core.bare to config.worktree', async () => {
    const addWorktree = cloneBare('search/.git');
    const main = addWorktree('search/main');
    git(main, 'sparse-checkout', 'set', '.context');
    await connect(main, hub);
    assert.equal(await share(addWorktree('search/feature'), 'Beside a sparse checkout'), 'search');
  });

  it("connects a submodule's worktree, even after a sparse checkout", async () => {
    const parent = await newProject('parent');
    git(parent, 'init', '-q');
    git(parent, 'submodule', 'add', '-q', seed.dir, 'libs/pricing');
    const submodule = projectAt(path.join(parent.dir, 'libs/pricing'));
    await connect(submodule, hub);
    const worktree = projectAt(path.join(tempDir(), 'fix'), submodule.env['HOME']);
    git(submodule, 'worktree', 'add', '-q', '--detach', worktree.dir);
    assert.equal(await share(worktree, 'From a submodule'), 'pricing');
    git(submodule, 'sparse-checkout', 'set', '.context');
    const later = projectAt(path.join(tempDir(), 'later'), submodule.env['HOME']);
    git(submodule, 'worktree', 'add', '-q', '--detach', later.dir);
    assert.equal(await share(later, 'From a sparse submodule'), 'pricing');
  });

  it('keeps a project that is named after its worktree, explains the name, and gives advice that works', async () => {
    const main = cloneBare('billing/.bare')('billing/main');
    succeeded(await main.ctx(['join', await invited(hub, 'ada')]));
    succeeded(await main.ctx(['connection', 'register', '--project', 'main']));
    // A project that was named by default has no file with its name.
    fs.rmSync(main.file('project.yml'), { force: true });
    assert.equal(await share(main, 'From main again'), 'main');
    assert.match(succeeded(await main.ctx(['list'])).stdout, /From main again/);
    let output = '';
    for (const args of [['doctor'], ['init', '--share'], ['status']]) {
      const { stdout, stderr } = succeeded(await main.ctx(args));
      output = stdout + stderr;
      assert.match(output, /named "main" after a worktree/, args[0]);
    }
    const [, ...commands] = /"ctx (init[^"]+)".*: ctx (share \S+ \S+)/.exec(output) ?? assert.fail(output);
    for (const command of commands) succeeded(await main.ctx(command.split(' ')));
    const origins = logOf(hub).flatMap(({ content, origin }) => (content === 'From main again' ? origin : []));
    assert.deepEqual(origins, ['main', 'billing']);
    assert.doesNotMatch(succeeded(await main.ctx(['status'])).stderr, /named/);
  });
});
