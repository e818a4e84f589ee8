/** All commands share one JSON output format and one mapping from errors to exit codes. */

import assert from 'node:assert/strict';
import { HubError } from '../../../../../core/base/errors';
import { printError, formatJsonOutput } from '../../../../../core/machine/command-line/program';
import { QUIET_IO } from '../../../../support/quiet-io';

function ended(error: unknown, signal = QUIET_IO.signal): { exit: number; said: string } {
  let said = '';
  const exit = printError(error, { ...QUIET_IO, signal, stderr: (text) => (said += text) });
  return { exit, said };
}

describe('command exit', () => {
  it('prints JSON output as one ASCII line that parses to the original value', () => {
    const line = formatJsonOutput('entries', { title: 'a\u2028b\u202ec\u{1f600}\n' });
    assert.match(line, /^[\x20-\x7e]+\n$/);
    assert.deepEqual(JSON.parse(line), { schemaVersion: 1, kind: 'entries', title: 'a\u2028b\u202ec\u{1f600}\n' });
  });

  it('prints an operational error with unsafe characters escaped, and returns its exit code', () => {
    assert.deepEqual(ended(new HubError('unreachable', 'No hub \u001b[31m there.')), {
      exit: 69,
      said: 'ctx: No hub \\u{1b}[31m there.\n',
    });
  });

  it('prints nothing more after parser output, and returns 64 for a usage error or 0 for help', () => {
    const parser = (exitCode: number): Error => Object.assign(new Error('x'), { code: 'commander.any', exitCode });
    assert.deepEqual(ended(parser(1)), { exit: 64, said: '' });
    assert.deepEqual(ended(parser(0)), { exit: 0, said: '' });
  });

  it('reports any other error as a bug, unless the command was interrupted', () => {
    for (const error of [new TypeError('x'), Object.assign(new Error('x'), { code: 'ENOENT' })]) {
      assert.equal(ended(error).exit, 70);
      assert.match(ended(error).said, /^ctx: this is a bug, please report it: \w*Error: x\n +at /);
      assert.deepEqual(ended(error, AbortSignal.abort()), { exit: 130, said: '' });
    }
  });
});
