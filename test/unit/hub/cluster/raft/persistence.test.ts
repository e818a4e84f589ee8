/**
 * Tests which state must be durable before messages are sent (thesis §3.8, §10.2.1), and the order in which output is
 * processed.
 */

import assert from 'node:assert/strict';
import { RaftInvariantError } from '../../../../../hub/cluster/raft/message';
import { type Output, RawNode } from '../../../../../hub/cluster/raft/raw-node';
import {
  bytes,
  logOf,
  optionsFor,
  restartState,
  voters,
  type Setup,
  type Start,
  stateOf,
} from '../../../../support/raft/cluster';

const node = (ids: number[], setup: Setup = {}, start: Start = {}): RawNode =>
  new RawNode(optionsFor(1, setup), restartState(start, voters(...ids)));

const askVote = { kind: 'request-vote', preVote: false, last: { term: 0, index: 0 }, transfer: false } as const;
const append = (previous: number, through: number, commit = 0, term = 1) =>
  ({
    kind: 'append',
    previous: { term: previous === 0 ? 0 : term, index: previous },
    entries: logOf(...Array.from({ length: through }, () => term)).slice(previous),
    commit,
  }) as const;

const kindsOf = ({ now, afterPersist }: Output) => ({
  now: now.messages.map(({ kind }) => kind),
  afterPersist: afterPersist.messages.map(({ kind }) => kind),
});

function done(core: RawNode, output: Output): void {
  core.markPersisted(output.persist?.number ?? 0);
}

describe('raft persistence (§3.8)', () => {
  it('a vote is sent only after the term and vote are durable', () => {
    const core = node([1, 2, 3]);
    core.step({ from: 2, to: 1, term: 4, ...askVote });
    const output = core.takeOutput();
    assert.deepEqual(output.persist?.hardState, { term: 4, vote: 2, commit: 0 });
    assert.equal(output.persist.mustSync, true);
    assert.deepEqual(kindsOf(output), { now: [], afterPersist: ['vote'] });
  });

  it('a vote must be synced even if its term is already durable', () => {
    const core = node([1, 2, 3], {}, { term: 4 });
    core.step({ from: 2, to: 1, term: 4, ...askVote });
    const { persist } = core.takeOutput();
    assert.deepEqual(persist?.hardState, { term: 4, vote: 2, commit: 0 });
    assert.equal(persist.mustSync, true);
  });

  it("a vote request is sent only after the candidate's term and log are durable", () => {
    const core = node([1, 2, 3]);
    core.campaign();
    assert.deepEqual(kindsOf(core.takeOutput()), { now: [], afterPersist: ['request-vote', 'request-vote'] });
  });

  it("a candidate's own vote counts once it is durable", () => {
    const core = node([1]);
    core.campaign();
    const output = core.takeOutput();
    assert.equal(core.status().role, 'candidate');
    done(core, output);
    assert.equal(core.status().role, 'leader');
  });

  it('entries and new terms are acknowledged only after they are durable', () => {
    const core = node([1, 2, 3]);
    core.step({ from: 2, to: 1, term: 1, ...append(0, 2) });
    const output = core.takeOutput();
    assert.deepEqual(kindsOf(output), { now: [], afterPersist: ['append-accepted'] });
    assert.deepEqual(output.persist?.hardState?.term, 1);
    assert.equal(output.persist.entries.length, 2);
  });

  it('a leader sends entries while it is still writing them to disk (§10.2.1)', () => {
    const core = node([1, 2, 3]);
    core.campaign();
    done(core, core.takeOutput());
    core.step({ from: 2, to: 1, term: 1, kind: 'vote', preVote: false, granted: true });
    assert.deepEqual(kindsOf(core.takeOutput()), { now: ['append', 'append'], afterPersist: [] });
  });

  it('a change to only the commit index needs no sync', () => {
    const core = node([1, 2, 3], {}, { entries: logOf(1, 1), term: 1 });
    core.step({ from: 2, to: 1, term: 1, kind: 'heartbeat', commit: 1 });
    const { persist } = core.takeOutput();
    assert.deepEqual(persist?.hardState, { term: 1, vote: 0, commit: 1 });
    assert.equal(persist.mustSync, false);
  });

  describe('while a write is in progress', () => {
    it('no second write starts, and only messages that require durability wait for the next write', () => {
      const core = node([1, 2, 3]);
      core.step({ from: 2, to: 1, term: 1, ...append(0, 1) });
      const first = core.takeOutput();
      core.step({ from: 2, to: 1, term: 1, ...append(1, 2) });
      core.step({ from: 2, to: 1, term: 1, kind: 'heartbeat', commit: 0 });
      const between = core.takeOutput();
      assert.equal(between.persist, undefined);
      assert.deepEqual(kindsOf(between), { now: ['heartbeat-response'], afterPersist: [] });
      assert.equal(core.hasOutput(), false);
      done(core, first);
      const second = core.takeOutput();
      assert.deepEqual(
        second.persist?.entries.map(({ index }) => index),
        [2],
      );
      assert.deepEqual(kindsOf(second).afterPersist, ['append-accepted']);
    });

    it('messages that need no further write are sent as soon as it completes', () => {
      const core = node([1, 2, 3]);
      core.step({ from: 2, to: 1, term: 1, ...append(0, 1) });
      const first = core.takeOutput();
      core.step({ from: 2, to: 1, term: 1, ...append(0, 1) });
      assert.equal(core.hasOutput(), false);
      done(core, first);
      assert.deepEqual(kindsOf(core.takeOutput()), { now: ['append-accepted'], afterPersist: [] });
    });

    it('committed entries are delivered only up to the durable index', () => {
      const core = node([1, 2, 3], {}, { entries: logOf(1, 1), term: 1 });
      core.step({ from: 2, to: 1, term: 1, ...append(2, 3, 1) });
      const first = core.takeOutput();
      assert.deepEqual([first.now.apply.length, first.afterPersist.apply.length], [1, 0]);
      core.step({ from: 2, to: 1, term: 1, kind: 'heartbeat', commit: 3 });
      const between = core.takeOutput();
      assert.deepEqual(
        between.now.apply.map(({ index }) => index),
        [2],
      );
      done(core, first);
      assert.deepEqual(
        core.takeOutput().now.apply.map(({ index }) => index),
        [3],
      );
    });

    it('entries that replace in-flight ones are acknowledged only after their own write', () => {
      const core = node([1, 2, 3]);
      core.step({ from: 2, to: 1, term: 1, ...append(0, 3) });
      const first = core.takeOutput();
      core.step({ from: 3, to: 1, term: 2, ...append(0, 2, 0, 2) });
      done(core, first);
      assert.equal(stateOf(core).log.stableIndex, 0);
      const second = core.takeOutput();
      assert.deepEqual(
        second.persist?.entries.map(({ term, index }) => `${term}/${index}`),
        ['2/1', '2/2'],
      );
      assert.equal(second.persist.hardState?.term, 2);
      done(core, second);
      assert.equal(stateOf(core).log.stableIndex, 2);
    });

    it('an entry that was replaced and then restored counts as durable, because it is identical', () => {
      const core = node([1, 2, 3]);
      core.step({ from: 2, to: 1, term: 1, ...append(0, 2) });
      const first = core.takeOutput();
      core.step({ from: 3, to: 1, term: 2, ...append(0, 1, 0, 2) });
      core.step({ from: 2, to: 1, term: 3, ...append(0, 2) });
      done(core, first);
      assert.equal(stateOf(core).log.stableIndex, 2);
    });

    it('a response to a previous leader keeps its original term', () => {
      const core = node([1, 2, 3]);
      core.step({ from: 2, to: 1, term: 1, ...append(0, 1) });
      core.step({ from: 3, to: 1, term: 5, kind: 'heartbeat', commit: 0 });
      const { afterPersist } = core.takeOutput();
      assert.deepEqual(
        afterPersist.messages.map(({ to, term }) => [to, term]),
        [[2, 1]],
      );
    });

    it("a leader's own acknowledgment is ignored in a later term", () => {
      const core = node([1]);
      core.campaign();
      done(core, core.takeOutput());
      const writing = core.takeOutput();
      core.step({ from: 9, to: 1, term: 5, kind: 'heartbeat', commit: 0 });
      done(core, writing);
      assert.equal(core.status().commit, 0);
    });

    it('only the current write can be reported as complete', () => {
      const core = node([1, 2, 3]);
      assert.throws(() => core.markPersisted(1), RaftInvariantError);
      core.campaign();
      const output = core.takeOutput();
      assert.throws(() => core.markPersisted(7), RaftInvariantError);
      done(core, output);
      assert.throws(() => done(core, output), RaftInvariantError);
    });
  });

  describe('applying', () => {
    it('an entry that is stored and committed in one write is applied after that write', () => {
      const core = node([1, 2, 3]);
      core.step({ from: 2, to: 1, term: 1, ...append(0, 2, 1) });
      const output = core.takeOutput();
      assert.deepEqual(output.now.apply, []);
      assert.deepEqual(
        output.afterPersist.apply.map(({ index }) => index),
        [1],
      );
    });

    it('each entry is delivered once, in bounded batches', () => {
      const core = node([1, 2, 3], { limits: { maxApplyBytes: 80 } }, { entries: logOf(1, 1, 1, 1, 1), term: 1 });
      core.step({ from: 2, to: 1, term: 1, kind: 'heartbeat', commit: 5 });
      const portions: number[][] = [];
      while (core.hasOutput()) {
        const output = core.takeOutput();
        if (output.persist !== undefined) done(core, output);
        if (output.now.apply.length > 0) portions.push(output.now.apply.map(({ index }) => index));
      }
      assert.deepEqual(portions, [[1, 2], [3, 4], [5]]);
      core.markApplied(5);
      assert.throws(() => core.markApplied(6), RaftInvariantError);
    });

    it('committed but unapplied entries are delivered again after a restart', () => {
      const core = node([1, 2, 3], {}, { entries: logOf(1, 1, 1), commit: 3, applied: 1 });
      assert.deepEqual(
        core.takeOutput().now.apply.map(({ index }) => index),
        [2, 3],
      );
    });

    it('applied entries count as committed, even if the commit index was lost', () => {
      const core = node([1, 2, 3], {}, { entries: logOf(1, 1, 1), commit: 1, applied: 2 });
      assert.equal(core.status().commit, 2);
    });
  });

  it('an idle node produces no output', () => {
    const core = node([1, 2, 3], {}, { entries: logOf(1), term: 1 });
    assert.equal(core.hasOutput(), false);
    const { persist, softState, now } = core.takeOutput();
    assert.deepEqual(
      { persist, softState, now },
      { persist: undefined, softState: undefined, now: { messages: [], apply: [], reads: [] } },
    );
    assert.equal(core.propose(bytes('x')), undefined);
  });

  it('an inconsistent log is rejected on restart', () => {
    assert.throws(() => node([1], {}, { entries: logOf(1, 1).slice(1) }), RaftInvariantError);
    assert.throws(() => node([1], {}, { entries: logOf(1), commit: 2 }), RaftInvariantError);
  });
});
