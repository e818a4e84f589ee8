/** Tests how soon a follower starts an election after its connection to the leader closes. */

import assert from 'node:assert/strict';
import { mock } from 'node:test';
import {
  FAST_ELECTION_MAX_MS,
  FAST_ELECTION_MIN_MS,
  FAST_ELECTION_ATTEMPTS,
  LeaderlessElection,
} from '../../../../hub/cluster/election-timeout';

describe('an election after the leader’s connection closed', () => {
  beforeEach(() => mock.timers.enable({ apis: ['setTimeout'] }));
  afterEach(() => mock.timers.reset());

  function newElection(random = 0.999): { election: LeaderlessElection; campaigns: () => number; elect: () => void } {
    let campaigns = 0;
    let hasLeader = false;
    const election = new LeaderlessElection(
      () => !hasLeader,
      () => (campaigns += 1),
      () => random,
    );
    return { election, campaigns: () => campaigns, elect: () => (hasLeader = true) };
  }

  it('starts after a short delay, so that the other nodes can notice too', () => {
    const { election, campaigns } = newElection(0);
    election.start();
    mock.timers.tick(FAST_ELECTION_MIN_MS - 1);
    assert.equal(campaigns(), 0);
    mock.timers.tick(1);
    assert.equal(campaigns(), 1);
  });

  it('is retried with increasing delays, a limited number of times', () => {
    const { election, campaigns } = newElection();
    election.start();
    for (let tries = 0; tries < FAST_ELECTION_ATTEMPTS; tries++) {
      assert.equal(campaigns(), tries);
      mock.timers.tick(FAST_ELECTION_MAX_MS * 2 ** tries);
      assert.equal(campaigns(), tries + 1);
    }
    mock.timers.tick(60_000);
    assert.equal(campaigns(), FAST_ELECTION_ATTEMPTS);
  });

  it('does not start if there is a leader or it is canceled', () => {
    const led = newElection();
    led.election.start();
    led.elect();
    const off = newElection();
    off.election.start();
    off.election.stop();
    mock.timers.tick(60_000);
    assert.deepEqual([led.campaigns(), off.campaigns()], [0, 0]);
  });
});
