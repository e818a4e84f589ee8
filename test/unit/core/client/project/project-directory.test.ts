import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as fc from 'fast-check';
import {
  getDefaultProjectName,
  findProject,
  chooseProjectRoot,
  requireProject,
} from '../../../../../core/client/project/project-directory';
import { ctxHome } from '../../../../../core/machine/files/platform';
import { isProjectName } from '../../../../../core/model/entry/entry';
import { removeTempDirs, tempDir } from '../../../../support/processes';

const make = (...parts: string[]): string => {
  const dir = path.join(...parts);
  fs.mkdirSync(dir, { recursive: true });
  return dir;
};

describe('project directory', () => {
  after(removeTempDirs);

  it('is the nearest ancestor, within the repository and the home folder', () => {
    const home = tempDir();
    const outer = make(home, 'outer');
    make(outer, '.context');
    const repository = make(outer, 'repository');
    make(repository, '.git');
    const deep = make(repository, 'a', 'b');
    assert.equal(findProject(deep, home), undefined, 'not beyond the repository');
    make(repository, '.context');
    assert.equal(findProject(deep, home)?.root, repository);
    make(repository, 'a', '.context');
    assert.equal(findProject(deep, home)?.root, path.join(repository, 'a'));
    assert.equal(findProject(outer, home)?.root, outer);
    assert.equal(findProject(make(home, 'other'), home), undefined);
    assert.throws(() => requireProject(make(home, 'other'), home), { code: 'config', message: /ctx init/ });
  });

  it('does not look above the home folder', () => {
    const top = tempDir();
    make(top, '.context');
    const home = make(top, 'home');
    assert.equal(findProject(make(home, 'work'), home), undefined);
  });

  it('ignores a regular file named .context', () => {
    const dir = tempDir();
    fs.writeFileSync(path.join(dir, '.context'), '');
    assert.equal(findProject(dir, dir), undefined);
  });

  it('reports a symlink loop as a user error, not as a bug (needs POSIX symlinks)', function () {
    if (process.platform === 'win32') this.skip();
    const root = tempDir();
    fs.symlinkSync('.context', path.join(root, '.context'));
    assert.throws(() => findProject(root, root), { code: 'cannot_create', message: /symbolic link/ });
  });

  it('is created at the repository or worktree root, or else in the current folder', () => {
    const dir = tempDir();
    const deep = make(dir, 'a', 'b');
    assert.equal(chooseProjectRoot(deep), deep);
    fs.writeFileSync(path.join(dir, '.git'), 'gitdir: elsewhere\n');
    assert.equal(chooseProjectRoot(deep), dir);
  });

  it('derives a project name from any folder name', async () => {
    assert.equal(getDefaultProjectName('/x/My Shop'), 'my-shop');
    assert.equal(getDefaultProjectName('/x/Café Ünder'), 'cafe-under');
    assert.equal(getDefaultProjectName('/x/.dotfiles'), 'dotfiles');
    assert.equal(getDefaultProjectName('/x/a..b'), 'a.b');
    assert.equal(getDefaultProjectName('/x/CON'), 'project');
    assert.equal(getDefaultProjectName('/'), 'project');
    assert.equal(getDefaultProjectName('/x/日本'), 'riben');
    assert.equal(getDefaultProjectName('/x/магазин'), 'magazin');
    assert.notEqual(getDefaultProjectName('/x/予約システム'), getDefaultProjectName('/x/会計システム'));
    await fc.assert(fc.property(fc.string(), (name) => assert.ok(isProjectName(getDefaultProjectName(`/x/${name}`)))));
  });

  it('locates the user folder from CTX_HOME, or else from the home folder in the environment', () => {
    assert.equal(ctxHome({ CTX_HOME: path.resolve('/own') }), path.resolve('/own'));
    const home = path.resolve('/home/ada');
    assert.equal(ctxHome({ HOME: home, USERPROFILE: home }), path.join(home, '.ctx'));
    assert.ok(path.isAbsolute(ctxHome({})));
  });
});
