/** FM-69: when a node counts as current, and when it stops trusting its tokens. */

import assert from 'node:assert/strict';
import { Freshness, type Moment } from '../../../../hub/engine/freshness';

const TICK_MS = 500;
const MAX_AUTH_AGE_MS = 60_000;

function createNode() {
  let nowMs = 1_000_000;
  const freshness = new Freshness(MAX_AUTH_AGE_MS, () => nowMs);
  const tick = (ms = TICK_MS): Moment => {
    nowMs += ms;
    return freshness.tick();
  };
  const getState = (): string => {
    if (freshness.getTokenTrustError('has been behind') !== undefined) return 'rejecting';
    return freshness.isCurrent ? 'current' : 'behind';
  };
  return { freshness, tick, getState };
}

describe('FM-69: whether a node is current', () => {
  for (const [lagMs, confirm, states] of [
    [0, 'confirmApplied', ['current']],
    [4_500, 'confirmApplied', ['current']],
    [6_000, 'confirmApplied', ['current', 'behind']],
    [90_000, 'confirmApplied', ['current', 'behind', 'rejecting']],
    [0, 'confirmAccess', ['current', 'behind']],
  ] as const) {
    it(`a node that calls ${confirm} ${lagMs} ms late is ${states.join(', then ')}`, () => {
      const { freshness, tick, getState } = createNode();
      freshness.confirmApplied(tick());
      const moments: Moment[] = [];
      const seenStates = new Set<string>();
      for (let count = 0; count < 400; count++) {
        moments.push(tick());
        const reached = moments.at(-1 - lagMs / TICK_MS);
        if (reached !== undefined) freshness[confirm](reached);
        seenStates.add(getState());
      }
      assert.deepEqual([...seenStates], states);
    });
  }

  it("a node that has just started isn't current, and not yet stalled", () => {
    const { freshness, tick } = createNode();
    const moment = tick();
    assert.deepEqual([freshness.isCurrent, freshness.isStalled], [false, false]);
    freshness.confirmApplied(moment);
    assert.equal(freshness.isCurrent, true);
  });

  it('a node that was already behind when it started rejects tokens until it has missed no change to access', () => {
    const { freshness, tick, getState } = createNode();
    freshness.distrustStart();
    assert.equal(getState(), 'rejecting');
    freshness.confirmAccess(tick());
    freshness.distrustStart();
    assert.equal(getState(), 'behind');
  });

  it('a process that got no CPU time stays in service, but not past --max-auth-age', () => {
    const { freshness, tick, getState } = createNode();
    freshness.confirmApplied(tick());
    tick(30_000);
    assert.equal(getState(), 'current');
    const moment = tick(MAX_AUTH_AGE_MS);
    assert.equal(getState(), 'rejecting');
    freshness.confirmApplied(moment);
    assert.equal(getState(), 'current');
  });

  it('a late answer to an old question changes nothing', () => {
    const { freshness, tick, getState } = createNode();
    const oldMoment = tick();
    for (let count = 0; count < 400; count++) freshness.confirmApplied(tick());
    freshness.confirmApplied(oldMoment);
    assert.equal(getState(), 'current');
  });
});
