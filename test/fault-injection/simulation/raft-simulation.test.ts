/**
 * Runs the Raft simulation at small scale. `CTX_SIM_SEEDS` sets the number of seeds, and `CTX_SIM_FROM` sets the first
 * seed. To replay a failing seed, run `npm run sim -- --seed N --trace`.
 */

import assert from 'node:assert/strict';
import { playScenario, SCENARIOS } from './scenarios';
import { failureOf, simulate } from './simulate';

const SEEDS = Number(process.env['CTX_SIM_SEEDS'] ?? 100);
const FROM = Number(process.env['CTX_SIM_FROM'] ?? 1);
const MS_PER_SEED = 2_000;

/** Regression seeds, with the reason each one failed. They always run. */
const ONCE_FAILED: readonly [seed: number, why: string][] = [
  [14_360, 'without pre-vote, clock skew outlasted the other faults and prevented an election'],
  [4, 'the checker counted an acknowledgement by the wrong configuration'],
  [2282, 'a restarted single server answered reads before its commit index was current'],
  [3130, "a received snapshot's configuration took effect before changes that were handed out earlier"],
  [1068, 'a torn write kept a commit index beyond its entries'],
  [198, 'a leader demoted together with another voter left nobody who could be elected'],
];

describe('raft simulation', () => {
  it(`${SEEDS} seeds from ${FROM}: maintains every invariant and converges after healing`, function () {
    this.timeout(SEEDS * MS_PER_SEED);
    const injected = new Map<string, number>();
    let acknowledged = 0;
    for (let seed = FROM; seed < FROM + SEEDS; seed += 1) {
      const result = simulate(seed);
      assert.equal(result.failure, undefined, `seed ${seed}`);
      acknowledged += result.acknowledged;
      for (const [what, count] of result.counts) injected.set(what, (injected.get(what) ?? 0) + count);
    }
    assert.ok(acknowledged > 5 * SEEDS, `${acknowledged} publishes were acknowledged`);
    if (SEEDS < 100) return;
    const faults =
      'halves isolatedLeader oneWay bridge kills powerCuts allPowerCut membership transfers slowDisk'.split(' ');
    for (const fault of [
      ...faults,
      'full disk',
      'sync error',
      'compaction',
      'snapshot installed',
      'discarded',
      'rejected',
    ]) {
      assert.ok((injected.get(fault) ?? 0) > 0, `${fault} never happened`);
    }
  });

  for (const [seed, why] of ONCE_FAILED) {
    it(`regression seed ${seed}: ${why}`, () => assert.equal(simulate(seed).failure, undefined));
  }

  it('is deterministic for a given seed', () => {
    const first = simulate(7, { trace: true });
    const second = simulate(7, { trace: true });
    assert.ok(first.lines.length > 100);
    assert.deepEqual(first.lines, second.lines);
  });

  for (const scenario of SCENARIOS) {
    it(scenario.name, () => {
      playScenario(scenario);
    });
    for (const bug of scenario.catches) {
      it(`  … and detects the injected bug ${bug}`, () => {
        const failure = failureOf(() => playScenario(scenario, [bug]));
        assert.notEqual(failure, undefined);
        assert.doesNotMatch(failure ?? '', /did not come to where it should/);
      });
    }
  }
});
