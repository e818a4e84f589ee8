import assert from 'node:assert/strict';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { getFileStamp } from '../../../../../core/machine/files/file-watch';
import {
  type GitCommand,
  type GitLimits,
  hasGitSucceeded,
  requireGit,
  runGitWithLimits,
} from '../../../../../core/machine/git/process';
import { listRefFiles } from '../../../../../core/machine/git/refs-stamp';
import { commit, git } from '../../../../support/git';
import { hasGit, removeTempDirs, tempDir } from '../../../../support/processes';
import { projectAt } from '../../../../support/projects';

/** Runs until its output is closed. Git under Wine has no shell, and a one-word alias doesn't need one. */
const ENDLESS_COMMAND = {
  args: ['-c', 'alias.node=!node', 'node', '-e', "setInterval(() => fs.writeSync(1, '.'), 1000)"],
  env: { ...process.env, PATH: [path.dirname(process.execPath), process.env['PATH']].join(path.delimiter) },
};

const run = (command: Partial<GitCommand>, limits: Partial<GitLimits> = {}) =>
  runGitWithLimits(
    { program: requireGit('Git is missing.'), cwd: os.tmpdir(), args: ['--version'], env: process.env, ...command },
    { timeoutMs: 60_000, maxOutputBytes: 1024, ...limits },
  );

describe('running Git with limits (needs Git)', () => {
  before(function () {
    if (!hasGit) this.skip();
  });
  after(removeTempDirs);

  it('returns the output, and the exit code of a failure', async () => {
    const result = await run({ args: ['stripspace'], input: 'text  \n\n' });
    assert.deepEqual([hasGitSucceeded(result), result.stdout.toString()], [true, 'text\n']);
    const failure = await run({ args: ['stripspace', '--no-such-option'] });
    assert.deepEqual([hasGitSucceeded(failure), failure.exitCode], [false, 129]);
    assert.match(failure.stderr, /no-such-option/);
  });

  it("prints the same whatever the user's output settings are", async () => {
    const project = projectAt(tempDir());
    const cwd = path.join(project.dir, 'src');
    fs.mkdirSync(cwd);
    fs.writeFileSync(path.join(cwd, 'é.txt'), 'word\n');
    git(project, 'init', '-q');
    commit(project, 'Café');
    git(project, 'checkout', '-q', '-b', 'side');
    fs.writeFileSync(path.join(cwd, 'merged.txt'), 'text\n');
    commit(project);
    git(project, 'checkout', '-q', '-');
    git(project, 'merge', '-q', '--no-ff', '-m', 'Merge', 'side');
    const commands = ['grep -l word', 'log --format=%s --name-only', 'log --format= --patch -m --first-parent'];
    const readAll = (): Promise<string[]> =>
      Promise.all(commands.map(async (command) => String((await run({ cwd, args: command.split(' ') })).stdout)));
    const expected = await readAll();
    assert.equal(expected[0], 'é.txt\n');
    const settings = `color.ui=always color.grep=always color.diff=always grep.fullName=true diff.relative=true
      log.showRoot=false log.diffMerges=combined i18n.logOutputEncoding=ISO-8859-1`;
    for (const setting of settings.split(/\s+/)) git(project, 'config', ...setting.split('='));
    assert.deepEqual(await readAll(), expected);
  });

  it('skips a folder named git on the PATH', () => {
    const folder = tempDir();
    const program = requireGit('');
    const { PATH } = process.env;
    fs.mkdirSync(path.join(folder, path.basename(program)));
    try {
      process.env['PATH'] = `${folder}${path.delimiter}${PATH}`;
      assert.equal(requireGit(''), program);
    } finally {
      process.env['PATH'] = PATH;
    }
  });

  it('lists a file that a commit changes, in the default format for refs', () => {
    const project = projectAt(tempDir());
    git(project, 'init', '-q');
    const readStamps = (): string => listRefFiles(project.dir).map(getFileStamp).join();
    const before = readStamps();
    git(project, 'commit', '-q', '--allow-empty', '-m', 'Start');
    assert.notEqual(readStamps(), before);
  });

  it('cuts off output at the limit', async () => {
    const result = await run({}, { maxOutputBytes: 3 });
    assert.deepEqual(
      [hasGitSucceeded(result), result.stopReason, result.stdout.toString()],
      [false, 'too_large', 'git'],
    );
  });

  for (const isDetached of [false, true]) {
    it(`stops Git on a timeout or an abort${isDetached ? ', in its own session' : ''}`, async () => {
      const command = { ...ENDLESS_COMMAND, isDetached };
      assert.equal((await run(command, { timeoutMs: 50 })).stopReason, 'timeout');
      assert.equal((await run(command, { signal: AbortSignal.timeout(50) })).stopReason, 'aborted');
      assert.equal((await run(command, { signal: AbortSignal.abort() })).stopReason, 'aborted');
    });
  }

  it("reports that Git couldn't start", async () => {
    const result = await run({ cwd: path.join(os.tmpdir(), 'ctx-no-such-folder') });
    assert.deepEqual([hasGitSucceeded(result), result.hasStarted], [false, false]);
  });
});
