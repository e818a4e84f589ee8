/** FM-20: on a full disk, clients can still be revoked, and a stopped hub can restart to serve reads. */

import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { openSession } from '../../../core/client/transport/hub-session';
import { hubCommand, published } from '../../support/hub-log';
import { registerClient, startHub } from '../../support/hub-process';
import { removeTempDirs, tempDir } from '../../support/processes';
import { succeeded } from '../../support/projects';

function fillUp(folder: string): void {
  const file = fs.openSync(path.join(folder, 'ballast'), 'w');
  assert.throws(
    () => {
      for (;;) fs.writeSync(file, Buffer.alloc(512, 'x'));
    },
    { code: 'ENOSPC' },
  );
  fs.closeSync(file);
}

describe('FM-20: a disk that stays full (root only)', () => {
  after(removeTempDirs);

  it('revokes clients immediately and serves existing entries, even after a stop or a crash', async function () {
    const disk = tempDir('ctx-stays-full');
    const isRoot = process.platform === 'linux' && process.getuid?.() === 0;
    if (!isRoot || spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=2m', 'tmpfs', disk]).status !== 0) {
      console.log('      NOT RUN: needs root and the right to mount');
      this.skip();
    }
    try {
      const dataDir = path.join(disk, 'data');
      let hub = await startHub({ dataDir });
      const reader = await registerClient(hub, 'reader');
      const gone = [];
      for (const name of ['one', 'two', 'three']) gone.push(await registerClient(hub, name));
      const session = await openSession({ address: hub.address, token: reader.token });
      await session.publish([published('kept')]);
      await session.close();
      fillUp(disk);
      for (const [at, { clientId, token }] of gone.entries()) {
        succeeded(await hubCommand(dataDir, 'client', 'revoke', clientId));
        await assert.rejects(openSession({ address: hub.address, token }), { code: 'unauthenticated' });
        await (at % 2 === 0 ? hub.stop() : hub.kill9());
        hub = await startHub({ dataDir });
        const again = await openSession({ address: hub.address, token: reader.token });
        const { entries } = await again.syncPage({});
        assert.deepEqual(
          entries.map(({ id }) => id),
          ['kept'],
        );
        await again.close();
      }
      await hub.kill9();
    } finally {
      execFileSync('umount', ['-l', disk]);
    }
  });
});
