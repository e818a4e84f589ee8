import assert from 'node:assert/strict';
import os from 'node:os';
import path from 'node:path';
import {
  type GitCommand,
  type GitLimits,
  hasGitSucceeded,
  requireGit,
  runGitWithLimits,
} from '../../../../core/git/process';
import { hasGit } from '../../../support/processes';

/** Never ends by itself, but ends once its output is closed. */
const ENDLESS_COMMAND = ['-c', 'alias.endless=!while echo waiting; do sleep 1; done', 'endless'];

const run = (command: Partial<GitCommand>, limits: Partial<GitLimits> = {}) =>
  runGitWithLimits(
    { program: requireGit('Git is missing.'), cwd: os.tmpdir(), args: ['--version'], env: process.env, ...command },
    { timeoutMs: 60_000, maxOutputBytes: 1024, ...limits },
  );

describe('running Git with limits (needs Git)', () => {
  before(function () {
    if (!hasGit) this.skip();
  });

  it('returns the output, and the exit code of a failure', async () => {
    const result = await run({ args: ['stripspace'], input: 'text  \n\n' });
    assert.deepEqual([hasGitSucceeded(result), result.stdout.toString()], [true, 'text\n']);
    const failure = await run({ args: ['stripspace', '--no-such-option'] });
    assert.deepEqual([hasGitSucceeded(failure), failure.exitCode], [false, 129]);
    assert.match(failure.stderr, /no-such-option/);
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
      const command = { args: ENDLESS_COMMAND, isDetached };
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
