/**
 * When the leader finds that a node has lost its log, the node records the loss on disk. If that write fails, the node
 * reports both the lost log and the write error (FM-23).
 */

import assert from 'node:assert/strict';
import { recordLostEntries, createNodeFile, readNodeFile, writeNodeFile } from '../../../../hub/cluster/node-data';
import { LostEntriesError } from '../../../../hub/cluster/raft/message';
import { type Disk, nodeDisk } from '../../../../hub/data-dir/disk';
import { removeTempDirs, tempDir } from '../../../support/processes';

const error = new LostEntriesError(9, 4);
const VERDICT = 'ends at entry 4, but this node had acknowledged entry 9. This node lost acknowledged data';

describe('a node whose log loss the leader detected', () => {
  after(removeTempDirs);

  async function nodeFolder(): Promise<string> {
    const folder = tempDir('ctx-keep-lost');
    await writeNodeFile(nodeDisk, folder, createNodeFile('127.0.0.1:1'));
    return folder;
  }

  it('records the finding in a separate file', async () => {
    const folder = await nodeFolder();
    const told = await recordLostEntries(nodeDisk, folder, error);
    assert.deepEqual([told.code, told.message.includes(VERDICT)], ['bad_data', true], told.message);
    assert.match(String((await readNodeFile(nodeDisk, folder))?.lost), /had acknowledged entry 9/);
  });

  it('reports both the finding and the write failure if it cannot be saved', async () => {
    const folder = await nodeFolder();
    let refused = 0;
    const open: Disk['open'] = (file, mode) => {
      if (mode !== 'create') return nodeDisk.open(file, mode);
      refused += 1;
      return Promise.reject(new Error('ENOSPC: no space left on device'));
    };
    const told = await recordLostEntries({ ...nodeDisk, open }, folder, error);
    assert.equal(refused, 1);
    assert.deepEqual([told.code, told.message.includes(VERDICT)], ['bad_data', true], told.message);
    assert.match(
      told.message,
      /Could not record the data loss \(.*node\.json.*ENOSPC.*\), so do not restart this node/,
    );
  });
});
