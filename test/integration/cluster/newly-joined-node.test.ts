/**
 * Tests that `ctx hub status` on a newly joined node lists every known member and explains why a member isn't
 * responding.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { type JoinOptions, openBootstrapServer } from '../../../hub/cluster/bootstrap';
import { createNodeFile, writeNodeFile } from '../../../hub/cluster/node-data';
import { dataFiles, prepareDataDirectory, writeHubId } from '../../../hub/data-dir/data-directory';
import { nodeDisk } from '../../../hub/data-dir/disk';
import { openStore } from '../../../hub/store/open';
import { TEST_KEY } from '../../support/certificates';
import { freePorts, secretFileIn, startNode } from '../../support/cluster-processes';
import { hubCommand } from '../../support/hub-log';
import type { HubProcess } from '../../support/hub-process';
import { removeTempDirs, tempDir, until } from '../../support/processes';

const CLUSTER = '7f6d1c1e-3c0a-4f0e-9a54-0d0c2b9b7a11';

describe('a node that has just joined', () => {
  const folder = tempDir('ctx-joined');
  const secretFile = secretFileIn(folder);
  const dataDir = path.join(folder, 'data');
  let ports: readonly number[] = [];
  let hub: HubProcess | undefined;

  const addressOf = (at: number): string => `127.0.0.1:${ports[at]}`;
  const table = async (): Promise<string> => (await hubCommand(dataDir, 'status')).stdout;

  /** Recreates the state of a newly added node that has started once but hasn't received any data from its peers. */
  before(async () => {
    ports = await freePorts(2);
    await prepareDataDirectory(nodeDisk, dataDir);
    await writeHubId(nodeDisk, dataFiles(dataDir), CLUSTER);
    await (await openStore({ folder: dataDir, disk: nodeDisk, now: Date.now, warn: () => undefined })).close();
    const own = createNodeFile(addressOf(1));
    const contacts = [
      { id: 1, uid: 'uid-of-node-1', address: addressOf(0) },
      { id: 2, uid: own.uid, address: own.address },
    ];
    await writeNodeFile(nodeDisk, dataDir, { ...own, joined: { cluster: CLUSTER, node: 2, contacts } });
    hub = await startNode({ dataDir, port: ports[1] ?? 0, secretFile });
  });
  after(async () => {
    await hub?.stop();
    removeTempDirs();
  });

  it('lists all members, why they cannot be queried, and what it is waiting for', async () => {
    const shown = await until(
      'the other was tried',
      async () => (await table()).includes('ECONNREFUSED') && table(),
      30_000,
    );
    assert.match(shown, /^1 +127\S+ +- .*unreachable: connect ECONNREFUSED/m);
    assert.match(shown, /^2 +127\S+ +learner .* ok *$/m);
    assert.match(shown, /Problem: +This node has just joined and is waiting/);
    assert.equal((await hubCommand(dataDir, 'status', '--exit-code')).code, 1);
  });

  it('does not report data loss for a node that is about to join', async () => {
    const options = {
      host: '127.0.0.1',
      port: ports[0] ?? 0,
      key: () => TEST_KEY,
      config: { secret: fs.readFileSync(secretFile, 'utf8').trim() },
      warn: () => undefined,
      crash: () => undefined,
    };
    const close = await openBootstrapServer(options as unknown as JoinOptions, {
      state: 'forming',
      uid: 'uid-of-node-1',
      address: addressOf(0),
      peers: [addressOf(0), addressOf(1)],
      hub_key: '',
    });
    try {
      await until(
        'it is asked',
        async () => (await table()).includes('unreachable: it is about to join the cluster'),
        30_000,
      );
    } finally {
      await close();
    }
  });
});
