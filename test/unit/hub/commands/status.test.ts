/** `ctx hub status --watch` can run for weeks without leaking listeners. */

import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { Command } from 'commander';
import { addHubStatusCommand } from '../../../../hub/commands/status';
import { removeTempDirs, tempDir, until } from '../../../support/processes';
import { QUIET_IO } from '../../../support/quiet-io';

describe('hub status --watch', () => {
  after(removeTempDirs);

  it('uses one interrupt listener, no matter how many times it polls', async () => {
    const interrupt = new AbortController();
    const { signal } = interrupt;
    const listeners: number[] = [];
    const stdout = (): void => void setImmediate(() => listeners.push(getEventListeners(signal, 'abort').length));
    const program = new Command();
    addHubStatusCommand(program, { io: { ...QUIET_IO, signal, stdout }, version: '', argv: [], exit: { code: 0 } });
    const args = ['status', '--watch', '--exit-code', '--data-dir', tempDir()];
    const watching = program.parseAsync(args, { from: 'user' });
    await until('it has looked twice', () => listeners.length === 2);
    interrupt.abort();
    await watching;
    assert.deepEqual(listeners, [1, 1]);
  });
});
