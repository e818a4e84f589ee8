import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { nodeDisk } from '../../../../hub/data-dir/disk';
import { removeTempDirs, tempDir } from '../../../support/processes';

describe('an open file', () => {
  after(removeTempDirs);

  it('is recognized at its path, and at no other', async () => {
    const folder = tempDir();
    const log = path.join(folder, 'entries.jsonl');
    const other = path.join(folder, 'other');
    fs.writeFileSync(other, '');
    const file = await nodeDisk.open(log, 'create');
    const found = await Promise.all([log, other, path.join(folder, 'missing')].map(file.sizeAt));
    await file.close();
    assert.deepEqual(found, [0, undefined, undefined]);
  });
});
