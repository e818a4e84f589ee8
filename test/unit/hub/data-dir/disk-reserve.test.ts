/** Tests the disk space that a hub reserves so that client changes can be saved on a full disk. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { DiskReserve } from '../../../../hub/data-dir/disk-reserve';
import { removeTempDirs, tempDir } from '../../../support/processes';

describe('disk reserve', () => {
  after(removeTempDirs);

  it('stays released during a write despite a concurrent disk check, and is reclaimed even if the write fails', async () => {
    const folder = tempDir('ctx-reserve');
    const isTaken = (): boolean => fs.existsSync(path.join(folder, 'reserve'));
    const reserve = new DiskReserve(folder);
    reserve.replenish();
    const write = (): Promise<void> => {
      reserve.replenish();
      return Promise.reject(new Error(isTaken() ? 'taken' : 'free'));
    };
    await assert.rejects(reserve.lend(write), /free/);
    assert.ok(isTaken());
  });
});
