/** A follower reports a forwarded command as rejected only if the command definitely had no effect. */

import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { HubError } from '../../../../core/base/errors';
import { encodeResult, type ForwardedResult } from '../../../../hub/cluster/command-batch';
import type { Frame } from '../../../../hub/cluster/peers/frame';
import { PROPOSE_DEADLINE_MS, RaftEngine, RETRY_MS } from '../../../../hub/cluster/raft-engine';
import type { Replica } from '../../../../hub/cluster/replica';
import type { StateMachine } from '../../../../hub/cluster/state-machine';
import { entry, publish } from '../../../support/entries';

const LEADER = 1;
/** The number of requests after which the leader stops responding, so that a test always terminates. */
const MOST_ASKED = 1_000;

type Answer = () => Promise<Frame>;
const silence: Answer = () => new Promise(() => undefined);

interface Follower {
  readonly engine: RaftEngine;
  readonly asked: () => number;
  readonly follow: (leader: number) => void;
}

/** Creates a follower whose leader sends these responses, one per request. The last response repeats. */
function follower(...answers: readonly [Answer, ...Answer[]]): Follower {
  let asked = 0;
  const replica = { role: 'follower', leader: LEADER, writeError: undefined };
  const engine = new RaftEngine(replica as unknown as Replica, {} as unknown as StateMachine, {
    request: () => {
      const answer = answers[asked++] ?? answers[answers.length - 1] ?? answers[0];
      return (asked > MOST_ASKED ? silence : answer)();
    },
    isOpen: (node) => node !== 0,
    describeUnreachable: () => '',
  });
  const follow = (leader: number): void => {
    replica.leader = leader;
    engine.handleClusterChange();
  };
  return { engine, asked: () => asked, follow };
}

const says = (result: ForwardedResult): Answer => {
  return () => Promise.resolve({ head: [encodeResult(result)], parts: [] });
};
const fails = (code: 'unreachable' | 'timeout', outcome: 'refused' | 'unknown'): Answer => {
  return () => Promise.reject(new HubError(code, 'the connection', { outcome }));
};
const stored: ForwardedResult = { kind: 'published', entries: [{ kind: 'stored', id: 'a', sequence: 7 }] };
const noLeader = new HubError('no_leader', 'not me');

describe('a command that a follower forwards', () => {
  beforeEach(() => mock.timers.enable({ apis: ['setTimeout'] }));
  afterEach(() => mock.timers.reset());

  /** Runs pending work until the command has a result. */
  async function outcomeOf(engine: RaftEngine): Promise<string> {
    const told = engine.propose(publish(entry('a'))).then(
      () => 'stored',
      (error: unknown) => (error instanceof HubError ? `${error.code} ${error.outcome}` : String(error)),
    );
    for (let passed = 0; passed <= PROPOSE_DEADLINE_MS; passed += RETRY_MS) {
      await new Promise((resolve) => setImmediate(resolve));
      mock.timers.tick(RETRY_MS);
    }
    return told;
  }

  it('may still take effect if the deadline passes before the leader responds', async () => {
    const { engine, asked } = follower(silence);
    assert.equal(await outcomeOf(engine), 'no_leader unknown');
    assert.equal(asked(), 1);
  });

  it('is rejected if the leader rejected every attempt', async () => {
    const { engine, asked } = follower(says(noLeader));
    assert.equal(await outcomeOf(engine), 'no_leader refused');
    const most = PROPOSE_DEADLINE_MS / RETRY_MS;
    assert.ok(asked() > 2 && asked() <= most, `asked ${asked()} times: at most one each ${RETRY_MS} ms`);
  });

  it('is rejected if it was never sent', async () => {
    const { engine } = follower(fails('unreachable', 'refused'));
    assert.equal(await outcomeOf(engine), 'no_leader refused');
  });

  it('may still take effect if any attempt was lost, regardless of the other responses', async () => {
    const { engine } = follower(fails('timeout', 'unknown'), says(noLeader));
    assert.equal(await outcomeOf(engine), 'no_leader unknown');
    const busy = follower(fails('timeout', 'unknown'), says(new HubError('rate_limited', 'later')));
    assert.equal(await outcomeOf(busy.engine), 'rate_limited unknown');
  });

  it('is sent to the next leader immediately if the old leader stops responding', async () => {
    const { engine, asked, follow } = follower(silence, says(stored));
    const told = engine.propose(publish(entry('a')));
    await new Promise((resolve) => setImmediate(resolve));
    follow(0);
    await new Promise((resolve) => setImmediate(resolve));
    assert.equal(asked(), 1, 'nobody leads yet');
    follow(3);
    assert.deepEqual(await told, stored);
    assert.equal(asked(), 2);
  });

  for (const code of ['no_leader', 'going_away'] as const) {
    it(`is sent to the next leader if the old leader rejects it with ${code} (FM-30)`, async () => {
      const { engine } = follower(says(new HubError(code, 'not me')), says(stored));
      assert.equal(await outcomeOf(engine), 'stored');
    });
  }

  it('ignores a late response from the old leader, unless it reports success', async () => {
    let late: (frame: Frame) => void = () => undefined;
    const answer: Answer = () => new Promise((resolve) => (late = resolve));
    const { engine, follow } = follower(answer, silence);
    const told = engine.propose(publish(entry('a')));
    await new Promise((resolve) => setImmediate(resolve));
    follow(3);
    late({ head: [encodeResult(new HubError('rate_limited', 'later'))], parts: [] });
    const first = await Promise.race([told.then(String, String), new Promise((resolve) => setImmediate(resolve))]);
    assert.equal(first, undefined);
    mock.timers.tick(PROPOSE_DEADLINE_MS);
    await assert.rejects(told, { code: 'no_leader', outcome: 'unknown' });
  });

  it('may have taken effect if the response is malformed or missing', async () => {
    const strange = follower(() => Promise.resolve({ head: [{ kind: 'new' }], parts: [] }));
    assert.equal(await outcomeOf(strange.engine), 'no_leader unknown');
    const empty = follower(() => Promise.resolve({ head: [], parts: [] }));
    assert.equal(await outcomeOf(empty.engine), 'internal unknown');
  });
});
