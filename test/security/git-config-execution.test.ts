/**
 * T25: a repository can configure Git to run programs. When ctx queries Git for changes or tracked files, none of those
 * programs may run.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { isWindows } from '../../core/machine/files/platform';
import { ctx, hasGit, removeTempDirs, tempDir, userEnv } from '../support/processes';
import { listSourceFiles } from '../support/source-files';

describe('T25: programs configured by a repository do not run', () => {
  const root = tempDir('ctx-repository');
  const env = userEnv(tempDir('ctx-home'));
  const ran = path.join(tempDir('ctx-ran'), 'programs');
  const git = (dir: string, ...words: readonly string[]): string =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@b', ...words], {
      cwd: dir,
      env,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    });
  const programs = (): readonly string[] =>
    fs.existsSync(ran) ? [...new Set(fs.readFileSync(ran, 'utf8').trim().split('\n'))].sort() : [];
  /** Returns a shell command that records its name and passes its input through. */
  const leaving = (name: string): string => `echo ${name} >> ${ran}; cat`;

  before(function () {
    if (!hasGit || isWindows) this.skip();
    git(root, 'init', '-q');
    fs.mkdirSync(path.join(root, '.context'));
    const part = path.join(root, 'part');
    fs.mkdirSync(part);
    git(part, 'init', '-q');
    fs.writeFileSync(path.join(part, 'inner.txt'), 'one\n');
    git(part, 'add', '.');
    git(part, 'commit', '-qm', 'one');
    fs.writeFileSync(path.join(root, 'file.txt'), 'one\n');
    fs.writeFileSync(path.join(root, 'other.bin'), 'one\n');
    fs.writeFileSync(path.join(root, '.gitattributes'), '*.txt filter=evil diff=evil\n*.bin filter=long diff=evil\n');
    git(root, 'add', '.');
    git(root, 'commit', '-qm', 'one');

    const settings = {
      'filter.evil.clean': leaving('clean'),
      'filter.evil.smudge': leaving('smudge'),
      'filter.evil.required': 'true',
      'filter.long.process': leaving('process'),
      'diff.evil.textconv': `echo textconv >> ${ran}; cat`,
      'diff.evil.command': leaving('diff-command'),
      'diff.external': leaving('external'),
      'core.fsmonitor': leaving('monitor'),
      'core.hooksPath': path.join(root, 'hooks'),
      // Only Git 2.54 and later know these, as in the campaign's `current-git`.
      'hook.evil.event': 'post-index-change',
      'hook.evil.command': `echo configured-hook >> ${ran} #`,
      'core.pager': leaving('pager'),
      'remote.origin.url': root,
      'remote.origin.promisor': 'true',
      'remote.origin.uploadpack': `sh -c 'echo fetch >> ${ran}'`,
      'core.sshCommand': leaving('ssh'),
      'protocol.allow': 'always',
    };
    for (const [name, value] of Object.entries(settings)) git(root, 'config', name, value);
    fs.writeFileSync(path.join(part, '.gitattributes'), '*.txt filter=inner\n');
    git(part, 'config', 'filter.inner.clean', leaving('submodule'));
    git(part, 'config', 'core.fsmonitor', leaving('submodule-monitor'));
    fs.mkdirSync(path.join(root, 'hooks'));
    const hook = `#!/bin/sh\necho hook >> ${ran}\n`;
    fs.writeFileSync(path.join(root, 'hooks', 'post-index-change'), hook, { mode: 0o755 });
    for (const file of ['file.txt', 'other.bin', 'part/inner.txt'])
      fs.writeFileSync(path.join(root, file), 'two lines\nof text\n');
  });
  after(removeTempDirs);

  it('when ctx queries for changes, and the result is correct', async () => {
    const asked = await ctx(['agent', '--diff', '--json'], { cwd: root, env });
    assert.equal(asked.code, 0, asked.stderr);
    const since = await ctx(['agent', '--diff', 'HEAD'], { cwd: path.join(root, 'hooks'), env });
    assert.equal(since.code, 0, since.stderr);
    assert.deepEqual(programs(), []);
  });

  it('when Git would fetch missing objects', async () => {
    const objects = path.join(root, '.git', 'objects');
    const tree = git(root, 'rev-parse', 'HEAD^{tree}').trim();
    fs.renameSync(path.join(objects, tree.slice(0, 2), tree.slice(2)), path.join(root, 'taken'));
    fs.rmSync(ran, { force: true });
    const { code } = await ctx(['agent', '--diff'], { cwd: root, env });
    assert.notEqual(code, 0);
    assert.deepEqual(programs(), []);
    assert.throws(() => git(root, 'diff', '--no-ext-diff', 'HEAD'));
    assert.ok(programs().includes('fetch'), `git alone runs ${programs().join(', ')}`);
    fs.renameSync(path.join(root, 'taken'), path.join(objects, tree.slice(0, 2), tree.slice(2)));
  });

  it('although plain Git does run them', () => {
    fs.rmSync(ran, { force: true });
    for (const words of [['diff', 'HEAD'], ['diff', '--no-ext-diff', 'HEAD'], ['status']]) {
      try {
        git(root, ...words);
      } catch {
        // Ignore failures. The test only needs to know that the programs ran.
      }
    }
    for (const name of ['clean', 'process', 'textconv', 'monitor']) assert.ok(programs().includes(name), name);
  });
});

describe('T25: the module that disables those programs', () => {
  it('is the only one that starts Git', () => {
    const startsGit = /(?:exec|spawn)\w*\(\s*['`]git\b|node:child_process[^]*\b(?:find|require)Git\(/;
    const files = listSourceFiles().filter((file) => startsGit.test(fs.readFileSync(file, 'utf8')));
    assert.deepEqual(files, ['core/machine/git/process.ts']);
  });
});
