/** Leader flow control: probing, pipelining and in-flight windows (thesis §3.5, §10.2.1). */

import assert from 'node:assert/strict';
import { Progress } from '../../../../../hub/cluster/raft/progress';
import { bytes, Cluster, type TestServer } from '../../../../support/raft/cluster';

const LIMITS = { maxInflightMessages: 2, maxInflightBytes: 100 };

const appendsTo = (server: TestServer, to: number): number[] =>
  server.work().flatMap((message) => (message.kind === 'append' && message.to === to ? [message.entries.length] : []));

describe('raft flow control', () => {
  it('a window fills by message count or bytes, and acknowledging the newest message frees it', () => {
    const progress = new Progress(1, { maxInflightMessages: 3, maxInflightBytes: 100 });
    progress.becomeReplicate();
    progress.recordSentEntries(1, 60);
    assert.equal(progress.isFull, false);
    progress.recordSentEntries(1, 60);
    assert.equal(progress.isFull, true);
    progress.acknowledge(1);
    assert.deepEqual([progress.inflight.length, progress.isFull], [1, false]);
    for (const bytes of [1, 1]) progress.recordSentEntries(1, bytes);
    assert.equal(progress.isFull, true);
    progress.acknowledge(9);
    assert.equal(progress.inflight.length, 0);
  });

  it('the next index stays above the match index for any responses', () => {
    const progress = new Progress(10, LIMITS);
    assert.equal(progress.reject(5, 3), false, 'not the append that is under way');
    assert.equal(progress.reject(9, 3), true);
    assert.equal(progress.nextIndex, 4);
    assert.equal(progress.acknowledge(3), true);
    progress.becomeReplicate();
    progress.recordSentEntries(4, 10);
    assert.equal(progress.nextIndex, 8);
    assert.equal(progress.acknowledge(2), false);
    assert.equal(progress.reject(3, 0), false, 'that matched already');
    assert.equal(progress.reject(7, 0), true);
    assert.deepEqual([progress.match, progress.nextIndex], [3, 4]);
  });

  it('sends a commit index only to followers that do not have it yet', () => {
    const progress = new Progress(5, LIMITS);
    assert.equal(progress.canUseCommit(3), true);
    progress.sentCommit = 3;
    assert.equal(progress.canUseCommit(3), false);
    assert.equal(progress.canUseCommit(4), true);
    progress.sentCommit = 4;
    assert.equal(progress.canUseCommit(9), false, 'it has nothing more to commit');
  });

  it('probing sends one append at a time, until an append or heartbeat response arrives', () => {
    const cluster = Cluster.of(3);
    const leader = cluster.elect(1);
    leader.core.reportUnreachable(2);
    assert.equal(leader.core.status().followers.get(2)?.mode, 'probe');
    for (const text of ['a', 'b', 'c']) leader.core.propose(bytes(text));
    assert.deepEqual(appendsTo(leader, 2), [1]);
    leader.receive(2, 1, { kind: 'heartbeat-response' });
    leader.core.propose(bytes('d'));
    assert.deepEqual(appendsTo(leader, 2), []);
    leader.receive(2, 1, { kind: 'append-accepted', index: 4 });
    assert.equal(leader.core.status().followers.get(2)?.mode, 'replicate');
  });

  it('pipelined appends pause when the window is full, and resume as responses arrive', () => {
    const cluster = Cluster.of(3, { limits: { maxInflightMessages: 2 } });
    const leader = cluster.elect(1);
    for (const text of ['a', 'b', 'c', 'd']) leader.core.propose(bytes(text));
    assert.deepEqual(appendsTo(leader, 2), [1, 1]);
    assert.equal(leader.core.status().followers.get(2)?.isPaused, true);
    const sent = leader.receive(2, 1, { kind: 'append-accepted', index: 2 });
    assert.deepEqual(
      sent.map((message) => message.kind === 'append' && message.to === 2 && message.entries.length),
      [2],
    );
  });

  it('an empty append after a heartbeat recovers a full window whose messages were all lost', () => {
    const cluster = Cluster.of(3, { limits: { maxInflightMessages: 2 } });
    const leader = cluster.elect(1);
    cluster.isolate(3);
    cluster.propose(1, 'a', 'b', 'c', 'd');
    assert.equal(leader.core.status().followers.get(3)?.isFull, true);
    cluster.heal();
    cluster.tick(2);
    assert.deepEqual(cluster.server(3).texts, ['a', 'b', 'c', 'd']);
  });

  it('a large backlog is sent in batches, and a large entry is sent alone', () => {
    const cluster = Cluster.of(3, { limits: { maxAppendBytes: 100, maxInflightMessages: 3 } });
    const sizes: number[] = [];
    cluster.elect(1);
    cluster.isolate(3);
    cluster.propose(1, 'x'.repeat(500), 'y', 'z', 'w'.repeat(90));
    cluster.heal();
    cluster.passes = (message) => {
      if (message.to === 3 && message.kind === 'append' && message.entries.length > 0)
        sizes.push(message.entries.length);
      return true;
    };
    cluster.tick(2);
    assert.deepEqual(sizes, [1, 2, 1]);
    assert.equal(cluster.server(3).texts.length, 4);
  });
});
