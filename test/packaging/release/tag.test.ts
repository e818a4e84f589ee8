/** Tests that a release tag contains a CLI that runs without installing anything. */

import assert from 'node:assert/strict';
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { clone, commit, git } from '../../support/git';
import { CTX, ctx, removeTempDirs, tempDir } from '../../support/processes';
import { projectAt, succeeded } from '../../support/projects';

describe('a release tag', () => {
  after(removeTempDirs);

  it('adds the built CLI to the committed source, and leaves the branch alone', async () => {
    const source = projectAt(tempDir());
    git(source, 'init', '--quiet');
    git(source, 'config', 'user.name', 'ada');
    git(source, 'config', 'user.email', 'ada@example.org');
    for (const name of ['scripts', '.gitignore', '.npmignore'])
      fs.cpSync(name, path.join(source.dir, name), { recursive: true });
    fs.cpSync(path.dirname(CTX), path.join(source.dir, 'dist'), { recursive: true });
    fs.writeFileSync(path.join(source.dir, 'package.json'), '{ "version": "7.8.9" }\n');
    const tag = (): SpawnSyncReturns<string> =>
      spawnSync(process.execPath, ['scripts/release/tag-release.mjs', '--no-build'], {
        cwd: source.dir,
        env: source.env,
        encoding: 'utf8',
      });
    assert.match(tag().stderr, /commit or discard these changes first/);

    commit(source);
    assert.equal(tag().status, 0);
    assert.match(tag().stderr, /v7\.8\.9 already exists/);
    assert.equal(git(source, 'rev-parse', 'v7.8.9^'), git(source, 'rev-parse', 'main'));
    assert.equal(git(source, 'status', '--porcelain') + git(source, 'ls-files', 'dist'), '');

    const released = clone(source, { words: ['--branch', 'v7.8.9'] });
    assert.doesNotMatch(git(released, 'ls-files', 'dist'), /\.map$|extension\.js/m);
    const options = { cwd: tempDir(), env: released.env, program: path.join(released.dir, 'dist/ctx.js') };
    for (const args of [['init'], ['search', 'anything'], ['ci', 'check', '--help']])
      succeeded(await ctx(args, options));
  });
});
