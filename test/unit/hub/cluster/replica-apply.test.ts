/**
 * Every committed entry is applied without waiting for another event, no matter when the node finishes applying the
 * previous entry.
 */

import assert from 'node:assert/strict';
import type { RaftLog } from '../../../../hub/cluster/raft-log/raft-log';
import { EMPTY_CONFIGURATION } from '../../../../hub/cluster/raft/configuration';
import type { RaftEntry, Message } from '../../../../hub/cluster/raft/message';
import { Replica } from '../../../../hub/cluster/replica';
import type { StateMachine } from '../../../../hub/cluster/state-machine';

const CONFIGURATION = { ...EMPTY_CONFIGURATION, voters: [1, 2, 3] };
const entry = (index: number): RaftEntry => ({ kind: 'data', term: 1, index, data: Buffer.from('{}') });
/** The maximum delay between two messages, in microtask turns. The delay is long enough to write and apply an entry. */
const MOST_TURNS = 40;

const turns = async (count: number): Promise<void> => {
  for (let turn = 0; turn < count; turn++) await Promise.resolve();
};

describe('applying entries', () => {
  function open(): { replica: Replica; applied: number[] } {
    const applied: number[] = [];
    let current = { term: 1, index: 1, configuration: CONFIGURATION, members: [], nextId: 4 };
    const machine = {
      get clusterState() {
        return current;
      },
      durableIndex: 1,
      writeWatermark: () => Promise.resolve(),
      redactionCount: 0,
      redact: () => Promise.resolve(),
      apply: ({ index }: RaftEntry) => {
        current = { ...current, index };
        return Promise.resolve([]);
      },
    };
    const log = { write: () => Promise.resolve(), close: () => Promise.resolve() };
    const replica = new Replica({
      id: 1,
      log: log as unknown as RaftLog,
      recoveredLog: { hardState: { term: 1, vote: 0, commit: 1 }, base: { term: 1, index: 1 }, entries: [] },
      machine: machine as unknown as StateMachine,
      keepEntries: 100,
      send: () => undefined,
      saveRejected: () => Promise.resolve(),
      warn: () => undefined,
      crash: (error) => assert.fail(String(error)),
    });
    replica.on('applied', ({ index }) => void applied.push(index));
    return { replica, applied };
  }
  /** Builds an append message with one entry that is committed immediately. */
  const append = (index: number): Message => ({
    kind: 'append',
    from: 2,
    to: 1,
    term: 1,
    previous: { term: 1, index: index - 1 },
    commit: index,
    entries: [entry(index)],
  });

  it('applies an entry that arrives at any point while the previous one is in progress', async () => {
    for (let between = 0; between <= MOST_TURNS; between++) {
      const { replica, applied } = open();
      replica.step(append(2));
      await turns(between);
      replica.step(append(3));
      await turns(10 * MOST_TURNS);
      const found = [...applied];
      await replica.close();
      assert.deepEqual(found, [2, 3], `${between} turns between the two`);
    }
  });
});
