/** Tests detecting whether a process is alive. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import fs from 'node:fs';
import { isProcessAlive, processStartTime } from '../../../../../core/machine/files/platform';
import { until } from '../../../../support/processes';

describe('processes', () => {
  it('the current process is alive and has a stable start time', () => {
    assert.equal(isProcessAlive(process.pid), true);
    assert.equal(processStartTime(process.pid), processStartTime(process.pid));
  });

  it('a zombie process counts as dead (needs /proc)', async function () {
    if (process.platform !== 'linux') this.skip();
    // The shell starts a child and then execs a program that never reaps it, so the child stays a zombie.
    const parent = spawn('sh', ['-c', 'sh -c "echo \\$\\$; exit 0" & exec sleep 60'], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    try {
      const pid = await new Promise<number>((resolve) =>
        parent.stdout.once('data', (text: Buffer) => resolve(Number(text.toString()))),
      );
      await until('it is a zombie', () => fs.readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') Z '));
      assert.equal(isProcessAlive(pid), false);
    } finally {
      parent.kill('SIGKILL');
    }
  });
});
