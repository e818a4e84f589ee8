/** A shell can stay in a folder that was deleted. */

import assert from 'node:assert/strict';
import { ctx, removeTempDirs, tempDir, userEnv } from '../../../support/processes';

describe('a missing working directory', () => {
  after(removeTempDirs);

  it('commands report a deleted working directory (needs a POSIX shell)', async function () {
    if (process.platform === 'win32') this.skip();
    const cwd = tempDir('ctx-gone');
    const wrap = ['sh', '-c', 'rmdir "$PWD" && exec "$@"', 'sh'];
    const { code, stdout, stderr } = await ctx(['list'], { cwd, env: userEnv(tempDir('ctx-user')), wrap });
    assert.deepEqual([code, stdout], [74, '']);
    assert.equal(stderr, 'ctx: Cannot read the current folder: no such file or folder.\n');
  });
});
