/** Cluster membership changes: thesis chapter 4. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import {
  allMembers,
  applyConfigurationChange,
  type Configuration,
  type ConfigurationChange,
  quorumIndex,
  quorumVote,
} from '../../../../../hub/cluster/raft/configuration';
import { bytes, Cluster, ELECTION_TICKS, TestServer, voters, type Start } from '../../../../support/raft/cluster';

const change = (kind: ConfigurationChange['kind'], node: number): ConfigurationChange => ({ kind, node });

/** A cluster that can grow starts with a snapshot, because new nodes get the configuration from the snapshot. */
const FROM_SNAPSHOT: Start = { base: { term: 1, index: 1 } };

describe('raft membership (chapter 4)', () => {
  describe('quorums', () => {
    it('a majority is more than half', () => {
      const acknowledged = (indexes: number[]) => (id: number) => indexes[id - 1] ?? 0;
      assert.equal(quorumIndex(voters(1), acknowledged([7])), 7);
      assert.equal(quorumIndex(voters(1, 2), acknowledged([7, 5])), 5);
      assert.equal(quorumIndex(voters(1, 2, 3), acknowledged([7, 5, 1])), 5);
      assert.equal(quorumIndex(voters(1, 2, 3, 4), acknowledged([9, 7, 5, 1])), 5);
      assert.equal(quorumIndex(voters(), acknowledged([])), Infinity);
    });

    it('an index is on a majority exactly when the servers that have it would win a vote', async () => {
      const sample = fc.array(fc.integer({ min: 0, max: 9 }), { minLength: 1, maxLength: 7 });
      await fc.assert(
        fc.property(sample, (indexes) => {
          const ids = indexes.map((_, at) => at + 1);
          const index = quorumIndex(voters(...ids), (id) => indexes[id - 1] ?? 0);
          const holders = (at: number) => new Map(indexes.map((matchIndex, place) => [place + 1, matchIndex >= at]));
          assert.equal(quorumVote(voters(...ids), holders(index)), 'won');
          assert.notEqual(quorumVote(voters(...ids), holders(index + 1)), 'won');
        }),
      );
    });
  });

  describe('configurations', () => {
    const kind = fc.constantFrom<ConfigurationChange['kind']>('add-voter', 'add-learner', 'remove');
    const step = fc.record({ kind, node: fc.integer({ min: 1, max: 6 }) });

    const overlap = (a: Configuration, b: Configuration): boolean => {
      const everyone = [...new Set([...a.voters, ...b.voters])];
      for (let set = 0; set < 1 << everyone.length; set += 1) {
        const inside = new Map(everyone.map((id, at) => [id, (set & (1 << at)) !== 0]));
        const outside = new Map([...inside].map(([id, value]) => [id, !value]));
        if (quorumVote(a, inside) === 'won' && quorumVote(b, outside) === 'won') return false;
      }
      return true;
    };

    it('majorities of one configuration and the next always overlap (§4.1)', async () => {
      await fc.assert(
        fc.property(fc.array(step, { minLength: 1, maxLength: 8 }), (steps) => {
          let configuration: Configuration = voters(1, 2, 3);
          for (const nextStep of steps) {
            if (nextStep.kind !== 'add-voter' && configuration.voters.join() === String(nextStep.node)) continue;
            const next = applyConfigurationChange(configuration, nextStep);
            assert.ok(overlap(configuration, next));
            const lists = allMembers(next);
            assert.equal(new Set(lists).size, lists.length, 'nobody is two things at once');
            assert.ok(next.voters.length > 0);
            configuration = next;
          }
        }),
      );
    });

    it('the last voter cannot be removed or demoted', () => {
      for (const kind of ['remove', 'add-learner'] as const) {
        assert.throws(
          () => applyConfigurationChange({ ...voters(1), learners: [2] }, change(kind, 1)),
          /removed all voters/,
        );
      }
    });
  });

  describe('one change at a time (§4.1)', () => {
    it('a second change while one is pending becomes a no-op', () => {
      const cluster = Cluster.of(3);
      const leader = cluster.elect(1);
      leader.core.proposeChange(change('remove', 3));
      leader.core.proposeChange(change('remove', 2));
      leader.work();
      assert.deepEqual(
        leader.entries.map((entry) => entry.kind),
        ['no-op', 'configuration', 'no-op'],
      );
      cluster.settle();
      cluster.tick(2);
      assert.deepEqual(leader.core.status().configuration, voters(1, 2));
    });

    it('a new leader makes no change until its no-op is applied (erratum to §4.1)', () => {
      const leader = new TestServer(1, voters(1, 2, 3));
      leader.core.campaign();
      leader.work();
      leader.receive(2, 1, { kind: 'vote', preVote: false, granted: true });
      leader.core.proposeChange(change('remove', 3));
      leader.work();
      const before = leader.entries.length;
      leader.receive(2, 1, { kind: 'append-accepted', index: before });
      leader.core.proposeChange(change('remove', 3));
      leader.work();
      assert.equal(leader.entries.at(-1)?.kind, 'configuration');
    });

    it("a previous leader's tail, which may contain a change, must be applied first", () => {
      const pending = { term: 1, index: 1, kind: 'configuration', change: change('remove', 3) } as const;
      const leader = new TestServer(1, voters(1, 2, 3), {}, { entries: [pending], term: 1 });
      leader.core.campaign();
      leader.work();
      leader.receive(2, 2, { kind: 'vote', preVote: false, granted: true });
      leader.core.proposeChange(change('remove', 2));
      leader.work();
      assert.equal(leader.entries.at(-1)?.kind, 'no-op');
    });

    it('a server does not campaign while a committed change is unapplied', () => {
      const entry = { term: 1, index: 1, kind: 'configuration', change: change('add-voter', 2) } as const;
      const server = new TestServer(1, voters(1), {}, { entries: [entry], term: 1, commit: 1 });
      assert.equal(server.core.campaign(), false);
      assert.equal(server.role, 'follower');
      server.work();
      assert.equal(server.core.campaign(), true);
    });
  });

  describe('growing and shrinking', () => {
    it('a learner receives all entries but does not count toward a quorum (§4.2.1)', () => {
      const cluster = Cluster.of(2, {}, { 1: FROM_SNAPSHOT, 2: FROM_SNAPSHOT });
      const leader = cluster.elect(1);
      cluster.add(3);
      leader.core.proposeChange(change('add-learner', 3));
      cluster.settle();
      cluster.propose(1, 'a');
      assert.deepEqual(cluster.server(3).texts, ['a']);
      cluster.isolate(2);
      cluster.propose(1, 'b');
      assert.deepEqual(leader.texts, ['a']);
      assert.equal(cluster.server(3).core.campaign(), false);
      cluster.server(3).tick(5 * ELECTION_TICKS);
      assert.equal(cluster.server(3).role, 'follower');
    });

    it("a learner's responses do not satisfy the leader's quorum check (§6.2)", () => {
      const cluster = new Cluster({ ...voters(1, 2), learners: [3] }, { checkQuorum: true });
      const leader = cluster.elect(1);
      cluster.isolate(2);
      cluster.tick(2 * ELECTION_TICKS);
      assert.equal(leader.role, 'follower');
    });

    it('a learner can be promoted, and a voter can be demoted', () => {
      const cluster = new Cluster({ ...voters(1, 2), learners: [3] });
      const leader = cluster.elect(1);
      leader.core.proposeChange(change('add-voter', 3));
      cluster.settle();
      leader.core.proposeChange(change('add-learner', 2));
      cluster.settle();
      assert.deepEqual(leader.core.status().configuration, { ...voters(1, 3), learners: [2] });
      assert.deepEqual(cluster.server(2).core.status().configuration, { ...voters(1, 3), learners: [2] });
    });

    it('a removed leader continues until its removal is committed, without counting itself (§4.2.2)', () => {
      const cluster = Cluster.of(3);
      const leader = cluster.elect(1);
      leader.core.proposeChange(change('remove', 1));
      cluster.settle();
      assert.deepEqual(leader.core.propose(bytes('a')), undefined);
      assert.deepEqual(cluster.server(2).core.status().configuration, voters(2, 3));
      const strict = Cluster.of(3, { stepDownOnRemoval: true });
      const other = strict.elect(1);
      other.core.proposeChange(change('remove', 1));
      strict.settle();
      assert.equal(other.role, 'follower');
      assert.equal(other.core.campaign(), false);
    });

    it('a smaller quorum immediately commits entries that were waiting for the larger one', () => {
      const leader = new TestServer(1, voters(1, 2, 3, 4));
      leader.core.campaign();
      leader.work();
      for (const id of [2, 3]) leader.receive(id, 1, { kind: 'vote', preVote: false, granted: true });
      for (const id of [2, 3]) leader.receive(id, 1, { kind: 'append-accepted', index: 1 });
      leader.core.proposeChange(change('remove', 4));
      leader.core.propose(bytes('a'));
      leader.work();
      leader.receive(2, 1, { kind: 'append-accepted', index: 3 });
      assert.equal(leader.core.status().commit, 1);
      leader.receive(3, 1, { kind: 'append-accepted', index: 2 });
      assert.deepEqual(leader.core.status().configuration, voters(1, 2, 3));
      assert.deepEqual(leader.texts, ['a']);
    });

    it('a removed server does not disrupt servers that have an active leader (§4.2.3)', () => {
      const cluster = Cluster.of(3, { checkQuorum: true, preVote: true });
      const leader = cluster.elect(1);
      cluster.passes = ({ to }) => to !== 3;
      leader.core.proposeChange(change('remove', 3));
      cluster.settle();
      cluster.heal();
      cluster.tick(5 * ELECTION_TICKS);
      assert.deepEqual(cluster.leaders(), [1]);
      assert.equal(leader.core.status().term, 1);
    });

    it('the context of a change reaches every server', () => {
      const cluster = Cluster.of(3);
      cluster.elect(1);
      const context = bytes('three is at port 3');
      cluster.server(1).core.proposeChange({ kind: 'add-voter', node: 3, context });
      cluster.settle();
      cluster.tick(1);
      const last = cluster.server(3).applied.at(-1);
      assert.deepEqual(last?.kind === 'configuration' && last.change.context, context);
      assert.deepEqual(cluster.server(3).core.status().configuration, voters(1, 2, 3));
    });
  });
});
