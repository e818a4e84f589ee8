/** The space that a hub keeps for changes of clients on a full disk. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { DiskReserve } from '../../../../hub/data-dir/disk-reserve';
import { removeTempDirs, tempDir } from '../../../support/processes';

describe('the reserve of a data directory', () => {
  after(removeTempDirs);

  it('stays free for a write although the disk is checked meanwhile, and is taken again even if that fails', async () => {
    const folder = tempDir('ctx-reserve');
    const isTaken = (): boolean => fs.existsSync(path.join(folder, 'reserve'));
    const reserve = new DiskReserve(folder);
    reserve.keep();
    const write = (): Promise<void> => {
      reserve.keep();
      return Promise.reject(new Error(isTaken() ? 'taken' : 'free'));
    };
    await assert.rejects(reserve.lend(write), /free/);
    assert.ok(isTaken());
  });
});
