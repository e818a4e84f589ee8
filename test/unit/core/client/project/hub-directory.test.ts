/** `.context/hub` stays out of Git, no matter what files the repository contains. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { createHubDir, createIgnoredDir, findTrackedFile } from '../../../../../core/client/project/hub-directory';
import { projectPaths, type ProjectPaths } from '../../../../../core/client/project/project-directory';
import { git } from '../../../../support/git';
import { hasGit, removeTempDirs, tempDir } from '../../../../support/processes';

describe('keeping ctx folders out of Git (needs Git)', () => {
  let paths: ProjectPaths;
  before(function () {
    if (!hasGit) this.skip();
  });
  beforeEach(() => {
    paths = projectPaths(path.join(tempDir(), 'shop'));
    fs.mkdirSync(paths.contextDir, { recursive: true });
  });
  after(removeTempDirs);

  const write = (name: string, text = 'text'): void => {
    fs.mkdirSync(path.dirname(path.join(paths.root, name)), { recursive: true });
    fs.writeFileSync(path.join(paths.root, name), text);
  };
  const own = (): string => path.join(paths.hubDir, 'abc');

  it('a ctx folder ignores itself, even if a parent .gitignore includes it', async () => {
    git(paths.root, 'init', '-q');
    write('.gitignore', '!.context/hub/**\n');
    await createHubDir(paths);
    write('.context/hub/.gitignore', '!*\n');
    await createIgnoredDir(paths, own());
    write('.context/hub/.gitignore', '!*\n');
    write('.context/hub/abc/decisions.md');
    assert.ok(!git(paths.root, 'status', '--short', '-uall').includes('abc'));
    await createIgnoredDir(paths, own());
    assert.equal(git(paths.root, 'status', '--short', '-uall'), '?? .gitignore\n');
  });

  it('rejects a symlink or file at the folder path (needs POSIX symlinks)', async function () {
    fs.writeFileSync(paths.hubDir, '');
    await assert.rejects(createHubDir(paths), { code: 'cannot_create' });
    if (process.platform === 'win32') this.skip();
    const elsewhere = path.join(paths.root, 'elsewhere');
    fs.mkdirSync(elsewhere);
    fs.rmSync(paths.hubDir);
    fs.symlinkSync(elsewhere, paths.hubDir);
    await assert.rejects(createHubDir(paths), { code: 'cannot_create', message: /symbolic link/ });
    fs.rmSync(paths.hubDir);
    await createHubDir(paths);
    fs.symlinkSync(elsewhere, own());
    await assert.rejects(createIgnoredDir(paths, own()), { code: 'cannot_create', message: /symbolic link/ });
    assert.deepEqual(fs.readdirSync(elsewhere), []);
  });

  it('reports tracked files in the folder, in any letter case, and creates nothing', async () => {
    assert.equal(await findTrackedFile(paths), undefined, 'no repository');
    git(paths.root, 'init', '-q');
    write('.context/DECISIONS.md');
    write('.context/hubs/decisions.md');
    git(paths.root, 'add', '-A');
    assert.equal(await findTrackedFile(paths), undefined);
    write('.context/Hub/decisions.md');
    git(paths.root, 'add', '-f', '.context/Hub/decisions.md');
    assert.equal(await findTrackedFile(paths), '.context/Hub/decisions.md');
    const refused = { code: 'config', message: /Git tracks .*git rm -r --cached \.context\/hub/ };
    await assert.rejects(createIgnoredDir(paths, own()), refused);
    assert.equal(fs.existsSync(own()), false);
  });

  it('queries only this repository, and runs no program that it configures', async () => {
    git(paths.root, 'init', '-q');
    write('.context/hub/decisions.md');
    git(paths.root, 'add', '-f', '.context/hub/decisions.md');
    const trap = path.join(paths.root, 'ran');
    git(paths.root, 'config', 'core.fsmonitor', `touch ${trap}; false`);
    write('git', `#!/bin/sh\ntouch ${trap}\n`);
    fs.chmodSync(path.join(paths.root, 'git'), 0o755);
    const before = process.env;
    const other = tempDir();
    process.env = { ...before, PATH: `.${path.delimiter}${before['PATH'] ?? ''}`, GIT_DIR: path.join(other, '.git') };
    const at = process.cwd();
    process.chdir(paths.root);
    try {
      assert.equal(await findTrackedFile(paths), '.context/hub/decisions.md');
    } finally {
      process.chdir(at);
      process.env = before;
    }
    assert.equal(fs.existsSync(trap), false);
  });
});
