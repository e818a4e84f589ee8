/** FM-22: a cluster node with a torn last line starts even if its disk is full. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { dataFiles } from '../../../../hub/data-dir/data-directory';
import { type Disk, nodeDisk } from '../../../../hub/data-dir/disk';
import { DATA_FORMAT, writeMeta } from '../../../../hub/data-dir/meta-file';
import { emptyLogEnd } from '../../../../hub/store/integrity/hash-chain';
import { truncateToWatermark } from '../../../../hub/store/integrity/watermark';
import { removeTempDirs, tempDir } from '../../../support/processes';
import { errno } from '../../../support/simulated-disk';

describe('FM-22: truncating to the watermark', () => {
  after(removeTempDirs);

  it("warns that a full disk has no room for the torn line's copy, and truncates", async () => {
    const files = dataFiles(tempDir('ctx-watermark'));
    const hubId = '0'.repeat(32);
    const watermark = { sequence: 0, digest: emptyLogEnd(hubId).digest, length: 0 };
    const created_at = new Date().toISOString();
    await writeMeta(nodeDisk, files, {
      format: DATA_FORMAT,
      hub_id: hubId,
      created_at,
      closed: false,
      watermark,
      gaps: [],
    });
    fs.writeFileSync(files.entries, '{"id":"torn');
    const fullDisk: Disk = {
      ...nodeDisk,
      open: (file, mode) => (mode === 'create' ? Promise.reject(errno('ENOSPC')) : nodeDisk.open(file, mode)),
    };

    const warnings: string[] = [];
    await truncateToWatermark(fullDisk, files.folder, (message) => warnings.push(message));
    assert.match(warnings.join('\n'), /truncated 11 bytes .* not saved, because the disk is full/);
    assert.equal(fs.statSync(files.entries).size, 0);
  });
});
