/** Reads without log entries (thesis §6.4) and leadership transfer (§3.10). */

import assert from 'node:assert/strict';
import { bytes, Cluster, ELECTION_TICKS, logOf, TestServer, voters, stateOf } from '../../../../support/raft/cluster';

describe('raft reads (§6.4)', () => {
  it('return the commit index once a majority confirms the leader', () => {
    const cluster = Cluster.of(3);
    const leader = cluster.elect(1);
    cluster.propose(1, 'a');
    leader.core.requestReadIndex('r1');
    assert.deepEqual(leader.reads, []);
    cluster.settle();
    assert.deepEqual(leader.reads, [{ read: 'r1', index: 2 }]);
  });

  it('are never served by a leader that lost its majority', () => {
    const cluster = Cluster.of(3);
    const old = cluster.elect(1);
    cluster.isolate(1);
    cluster.elect(2);
    cluster.propose(2, 'newer');
    old.core.requestReadIndex('r1');
    cluster.tick(3);
    assert.equal(old.role, 'leader');
    assert.deepEqual(old.reads, []);
    cluster.heal();
    cluster.tick(3);
    assert.deepEqual(old.reads, []);
  });

  it('return the last log index on a new leader, which does not know the commit index yet (step 1)', () => {
    const cluster = Cluster.of(3);
    cluster.passes = ({ kind }) => kind !== 'append';
    const leader = cluster.elect(1);
    leader.core.requestReadIndex('r1');
    cluster.settle();
    assert.equal(leader.core.status().commit, 0);
    assert.deepEqual(leader.reads, [{ read: 'r1', index: 1 }]);
  });

  it('return the last log index on a single server too, which may lose its commit index on restart', () => {
    const server = new TestServer(1, voters(1), {}, { entries: logOf(1, 1), term: 1, commit: 1 });
    server.core.campaign();
    server.core.markPersisted(server.core.takeOutput().persist?.number ?? 0);
    assert.equal(server.role, 'leader');
    server.core.requestReadIndex('r1');
    server.work();
    assert.deepEqual(server.reads, [{ read: 'r1', index: 3 }]);
  });

  it('on a follower are forwarded to the leader', () => {
    const cluster = Cluster.of(3);
    cluster.server(2).core.requestReadIndex('early');
    cluster.elect(1);
    cluster.server(2).core.requestReadIndex('r1');
    cluster.settle();
    assert.deepEqual(cluster.server(2).reads, [{ read: 'r1', index: 1 }]);
    assert.deepEqual(cluster.server(1).reads, []);
  });

  it('are all served by one confirmation if they were requested before it', () => {
    const cluster = Cluster.of(3);
    const leader = cluster.elect(1);
    for (const read of ['r1', 'r2', 'r3']) leader.core.requestReadIndex(read);
    cluster.passes = (message) => message.kind !== 'heartbeat' || message.read === 'r2';
    cluster.settle();
    assert.deepEqual(
      leader.reads.map(({ read }) => read),
      ['r1', 'r2'],
    );
    cluster.heal();
    cluster.tick(1);
    assert.deepEqual(
      leader.reads.map(({ read }) => read),
      ['r1', 'r2', 'r3'],
    );
  });

  it('need no message round on a single-node cluster', () => {
    const alone = Cluster.of(1).elect(1);
    alone.core.requestReadIndex('r1');
    alone.work();
    assert.deepEqual(alone.reads, [{ read: 'r1', index: 1 }]);
  });

  it("do not count a learner's confirmation or a duplicate one toward a majority", () => {
    const leader = new TestServer(1, { ...voters(1, 2, 3, 4, 5), learners: [6] });
    leader.core.campaign();
    leader.work();
    for (const id of [2, 3]) leader.receive(id, 1, { kind: 'vote', preVote: false, granted: true });
    for (const id of [2, 3]) leader.receive(id, 1, { kind: 'append-accepted', index: 1 });
    leader.core.requestReadIndex('r1');
    leader.work();
    for (const id of [2, 2, 6]) leader.receive(id, 1, { kind: 'heartbeat-response', read: 'r1' });
    assert.deepEqual(leader.reads, []);
    leader.receive(3, 1, { kind: 'heartbeat-response', read: 'r1' });
    assert.deepEqual(leader.reads, [{ read: 'r1', index: 1 }]);
    leader.receive(4, 1, { kind: 'heartbeat-response', read: 'unknown' });
  });

  it('are never served if they are pending when the leader steps down', () => {
    const listServedReads = (stepsDown: boolean) => {
      const leader = Cluster.of(3).elect(1);
      leader.core.requestReadIndex('r1');
      leader.work();
      if (stepsDown) leader.receive(2, 5, { kind: 'heartbeat', commit: 0 });
      leader.receive(3, 1, { kind: 'heartbeat-response', read: 'r1' });
      return leader.reads;
    };
    assert.deepEqual(listServedReads(false), [{ read: 'r1', index: 1 }]);
    assert.deepEqual(listServedReads(true), []);
  });
});

describe('raft leadership transfer (§3.10)', () => {
  it('an up-to-date target becomes leader immediately, bypassing the lease and pre-vote', () => {
    const cluster = Cluster.of(3, { preVote: true, checkQuorum: true });
    const leader = cluster.elect(1);
    leader.core.transferLeadership(2);
    cluster.settle();
    assert.deepEqual(cluster.leaders(), [2]);
    assert.equal(cluster.server(2).core.status().term, 2);
  });

  it('a lagging target is brought up to date first', () => {
    const cluster = Cluster.of(3);
    const leader = cluster.elect(1);
    cluster.isolate(3);
    cluster.propose(1, 'a', 'b');
    cluster.heal();
    leader.core.transferLeadership(3);
    cluster.settle();
    cluster.tick(2);
    assert.deepEqual(cluster.leaders(), [3]);
    assert.deepEqual(cluster.server(3).texts, ['a', 'b']);
  });

  it('only a leader can transfer leadership', () => {
    const cluster = Cluster.of(3);
    cluster.elect(1);
    cluster.server(2).core.transferLeadership(3);
    cluster.settle();
    assert.deepEqual(cluster.leaders(), [1]);
  });

  it('blocks proposals, and is aborted after one election timeout', () => {
    const cluster = Cluster.of(3);
    const leader = cluster.elect(1);
    cluster.isolate(3);
    leader.core.transferLeadership(3);
    assert.deepEqual(leader.core.propose(bytes('a')), undefined);
    cluster.tick(ELECTION_TICKS - 1);
    assert.equal(stateOf(leader.core).transferTarget, 3);
    cluster.tick(1);
    assert.equal(stateOf(leader.core).transferTarget, 0);
    assert.notEqual(leader.core.propose(bytes('a')), undefined);
  });

  it('cannot target the leader, a learner or a non-member, and a new target replaces the previous one', () => {
    const cluster = new Cluster({ ...voters(1, 2, 3), learners: [4] });
    const leader = cluster.elect(1);
    cluster.isolate(2, 3, 4);
    const targets = [1, 4, 9, 2, 2, 3].map((target) => {
      leader.core.transferLeadership(target);
      return stateOf(leader.core).transferTarget;
    });
    assert.deepEqual(targets, [0, 0, 0, 2, 2, 3]);
    leader.core.transferLeadership(1);
    assert.equal(stateOf(leader.core).transferTarget, 0, 'to itself: the one under way is called off');
  });

  it('is aborted if the target is removed or a higher term appears', () => {
    const cluster = Cluster.of(3);
    const leader = cluster.elect(1);
    leader.core.proposeChange({ kind: 'remove', node: 3 });
    cluster.passes = ({ to }) => to !== 3;
    leader.core.transferLeadership(3);
    cluster.settle();
    assert.equal(stateOf(leader.core).transferTarget, 0);
    leader.core.transferLeadership(2);
    leader.core.step({ from: 2, to: 1, term: 9, kind: 'heartbeat', commit: 0 });
    assert.equal(stateOf(leader.core).transferTarget, 0);
  });

  it('a server that is not eligible to lead does not campaign when asked', () => {
    const server = new TestServer(4, { ...voters(1, 2, 3), learners: [4] });
    assert.deepEqual(
      server.receive(1, 1, { kind: 'timeout-now' }).map(({ kind }) => kind),
      [],
    );
    assert.equal(server.role, 'follower');
  });
});
