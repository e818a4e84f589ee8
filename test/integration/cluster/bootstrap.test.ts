/**
 * One of three nodes is killed while they bootstrap a cluster. The test runs once for each of that node's disk
 * operations, killing the node at that point. The killed node must join the cluster when it restarts.
 */

import assert from 'node:assert/strict';
import { type Disk, type DiskFile, nodeDisk } from '../../../hub/data-dir/disk';
import { freePorts } from '../../support/cluster-processes';
import { entry, publish } from '../../support/entries';
import { LabNode } from '../../support/lab-node';
import { removeTempDirs, tempDir, until } from '../../support/processes';
import { scaled } from '../../support/scale';
import { Dead } from '../../support/simulated-disk';

/** The number of disk operations needed to write raft/node.json if the raft folder already exists. */
const NODE_FILE_CHANGES = 6;

interface MortalDisk extends Disk {
  readonly isDead: () => boolean;
}

/** Returns a disk that kills the node's process right after the given number of changes. */
function diesAfter(changes: number): MortalDisk {
  let done = 0;
  const change = <A extends unknown[], R>(work: (...args: A) => Promise<R>): ((...args: A) => Promise<R>) => {
    return async (...args) => {
      if (done++ >= changes) throw new Dead();
      return work(...args);
    };
  };
  const mortal = (file: DiskFile): DiskFile => ({
    ...file,
    write: change(file.write),
    sync: change(file.sync),
    truncate: change(file.truncate),
  });
  const create = change(nodeDisk.open);
  return {
    ...nodeDisk,
    open: async (name, mode) =>
      mode === 'create' ? mortal(await create(name, mode)) : mortal(await nodeDisk.open(name, mode)),
    makeFolder: change(nodeDisk.makeFolder),
    syncFolder: change(nodeDisk.syncFolder),
    rename: change(nodeDisk.rename),
    remove: change(nodeDisk.remove),
    isDead: () => done > changes,
  };
}

describe('bootstrapping a three-node cluster', function () {
  this.timeout(300_000);
  after(removeTempDirs);

  /** The number of times that the other nodes formed the cluster without the killed node. */
  let lateStarts = 0;

  /**
   * @param isLate whether the other nodes form the cluster before the killed node returns
   * @returns whether the node was killed before it became a member
   */
  async function foundedAlthoughKilled(changes: number, isLate: boolean): Promise<boolean> {
    const parent = tempDir('ctx-founding');
    const nodes = (await freePorts(3)).map((port) => new LabNode(parent, port));
    const peers = nodes.map(({ address }) => address);
    const [mortal, ...others] = nodes;
    assert.ok(mortal !== undefined);
    const disk = diesAfter(changes);
    try {
      const opening = others.map((node) => node.open(peers));
      const isFounded = await mortal.open(peers, { disk }).then(
        () => true,
        (error: unknown) => {
          assert.ok(disk.isDead(), String(error));
          return false;
        },
      );
      // The node may already be serving clients by the time it is killed.
      if (isFounded) await mortal.close();
      else if (isLate && (await becomeOneWithout(mortal, others, peers))) lateStarts += 1;
      await mortal.open(peers);
      await Promise.all(opening);
      const stored = async (): Promise<boolean> =>
        (await mortal.engine.propose(publish(entry('e-1'))).catch(() => undefined))?.kind === 'published';
      await until('it takes an entry', stored, 60_000);
      await until('all have it', () => nodes.every((node) => node.log().includes('"e-1"')), 60_000);
      return !isFounded;
    } finally {
      await Promise.all(nodes.map((node) => node.close()));
    }
  }

  /**
   * Starts the node along with the other nodes. On each start, the node is killed as soon as it has written its own
   * identity.
   * @returns false if the node became a member before the first kill
   */
  async function becomeOneWithout(
    mortal: LabNode,
    others: readonly LabNode[],
    peers: readonly string[],
  ): Promise<boolean> {
    let wasMember = false;
    await until(
      'the others have met it',
      async () => {
        const disk = diesAfter(NODE_FILE_CHANGES);
        try {
          await mortal.open(peers, { disk });
          wasMember = true;
          await mortal.close();
        } catch (error) {
          assert.ok(disk.isDead(), String(error));
        }
        return wasMember || others.every(({ opened }) => opened !== undefined);
      },
      60_000,
    );
    return !wasMember;
  }

  for (const [isLate, when] of [
    [false, ''],
    [true, ', and the others begin without it'],
  ] as const) {
    it(`succeeds if one node is killed at any step${when}`, async () => {
      let changes = 0;
      while (await foundedAlthoughKilled(changes, isLate)) changes += scaled(5, 1);
      assert.ok(changes > 20, `${changes} changes`);
      if (isLate) assert.ok(lateStarts > 3, `${lateStarts} late starts`);
    });
  }
});
