/** A redaction on a follower starts and finishes, even if a message is lost or the leader changes. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { RaftLog } from '../../../../hub/cluster/raft-log/raft-log';
import { EMPTY_CONFIGURATION } from '../../../../hub/cluster/raft/configuration';
import type { Message, RaftEntry } from '../../../../hub/cluster/raft/message';
import { Replica } from '../../../../hub/cluster/replica';
import type { StateMachine } from '../../../../hub/cluster/state-machine';
import { nodeDisk } from '../../../../hub/data-dir/disk';
import { useManualClock } from '../../../support/clocks';
import { filesWith } from '../../../support/files-with';
import { removeTempDirs, tempDir, until } from '../../../support/processes';

const SECRET = 'sleeps at noon';
const MARK = 'mark';
const entry = (term: number, index: number, text = ''): RaftEntry => ({
  kind: 'data',
  term,
  index,
  data: Buffer.from(text),
});

async function openFollower() {
  const folder = path.join(tempDir(), 'log');
  const { log, recoveredLog } = await RaftLog.open({ disk: nodeDisk, folder, warn: () => undefined });
  const machine = {
    clusterState: { term: 0, index: 0, configuration: { ...EMPTY_CONFIGURATION, voters: [1, 2, 3] } },
    durableIndex: 0,
    redactionCount: 0,
    isRedacting: false,
    apply: (applied: RaftEntry) => {
      machine.clusterState = { ...machine.clusterState, term: applied.term, index: applied.index };
      if (applied.kind === 'data' && String(applied.data) === MARK)
        Object.assign(machine, { redactionCount: 1, isRedacting: true });
      return Promise.resolve([]);
    },
    redact: () => Promise.resolve(),
    endRedaction: () => {
      machine.isRedacting = false;
      return Promise.resolve();
    },
    writeWatermark: () => {
      machine.durableIndex = machine.clusterState.index;
      return Promise.resolve(machine.durableIndex);
    },
  };
  const sent: Message[] = [];
  const replica = new Replica({
    id: 1,
    log,
    recoveredLog,
    machine: machine as unknown as StateMachine,
    keepEntries: 100,
    send: (message) => void sent.push(message),
    saveRejected: () => Promise.resolve(),
    warn: () => undefined,
    crash: (error) => assert.fail(String(error)),
  });
  return { folder, machine, replica, sent };
}

describe('a redaction on a follower', () => {
  const stopClock = useManualClock();
  after(removeTempDirs);

  const heartbeat = (from: number, term: number): Message => ({ kind: 'heartbeat', from, to: 1, term, commit: 0 });

  // A redaction begins by catching up, to find every version of the entry.
  for (const [situation, firstLeader] of [
    ['it knows no leader yet', undefined],
    ['its request is lost', 3],
    ['its request goes to a leader that is then replaced', 2],
  ] as const)
    it(`catches up if ${situation}`, async () => {
      const { replica, sent } = await openFollower();
      if (firstLeader !== undefined) replica.step(heartbeat(firstLeader, firstLeader));
      const isCaughtUp = replica.catchUp();
      sent.length = 0;
      replica.step(heartbeat(3, 3));
      const request = await until(
        'it asks again',
        () => sent.find((message) => message.kind === 'forward-read'),
        5_000,
      );
      assert.equal(request.to, 3);
      replica.step({ kind: 'read-answer', from: 3, to: 1, term: 3, read: request.read, index: 0 });
      assert.equal(await isCaughtUp, true);
      await replica.close();
    });

  it('gives up on catching up if no leader responds', async () => {
    const { replica } = await openFollower();
    const clock = stopClock();
    replica.step(heartbeat(2, 1));
    const isCaughtUp = replica.catchUp();
    await clock.advance(4_000);
    assert.equal(await isCaughtUp, false);
    await replica.close();
  });

  for (const newCount of [1, 2, 3])
    it(`finishes if a new leader replaces the 3 entries after the mark with ${newCount}`, async () => {
      const { folder, machine, replica } = await openFollower();
      const entries = [entry(1, 1, SECRET), entry(1, 2, MARK), entry(1, 3), entry(1, 4), entry(1, 5)];
      replica.step({ kind: 'append', from: 2, to: 1, term: 1, previous: { term: 0, index: 0 }, entries, commit: 2 });
      await until('the Raft log is compacted', () => replica.status().firstIndex === 3);
      assert.notDeepEqual(filesWith(folder, SECRET), []);

      replica.step({
        kind: 'append',
        from: 3,
        to: 1,
        term: 2,
        previous: { term: 1, index: 2 },
        commit: 2 + newCount,
        entries: Array.from({ length: newCount }, (_, offset) => entry(2, 3 + offset)),
      });
      await until('the redaction ends', () => !machine.isRedacting, 5_000);
      assert.deepEqual(filesWith(folder, SECRET), []);
      await replica.close();
    });
});
