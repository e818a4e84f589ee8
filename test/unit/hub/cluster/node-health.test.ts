/** FM-69: whether a node stays ready during an election. */

import assert from 'node:assert/strict';
import { NodeHealth } from '../../../../hub/cluster/node-health';
import { BEHIND_MESSAGE } from '../../../../hub/engine/freshness';
import { useManualClock } from '../../../support/clocks';

describe('FM-69: readiness during an election', () => {
  const stopClock = useManualClock();

  for (const [wasCurrent, elapsedMs, hasNewLeader, expected] of [
    [true, 4_900, false, undefined],
    [true, 4_900, true, undefined],
    [true, 5_100, false, 'This node cannot reach a leader.'],
    [true, 5_100, true, BEHIND_MESSAGE],
    [false, 100, false, BEHIND_MESSAGE],
  ] as const) {
    const situation = `${wasCurrent ? 'current' : 'behind'}, and has ${hasNewLeader ? 'a new' : 'no'} leader`;
    it(`a node that was ${situation} after ${elapsedMs} ms, is ${expected === undefined ? 'ready' : 'not ready'}`, async () => {
      const clock = stopClock();
      let hasLeader = true;
      const freshness = { isCurrent: wasCurrent };
      const deps = { replica: { role: 'follower' }, directory: { isOpen: () => hasLeader }, splitCheck: {}, freshness };
      const health = new NodeHealth(deps as unknown as ConstructorParameters<typeof NodeHealth>[0]);
      health.update();
      hasLeader = false;
      health.update();

      await clock.advance(elapsedMs);
      freshness.isCurrent = false;
      hasLeader = hasNewLeader;
      health.update();
      assert.equal(health.findWriteFailure(), expected);
    });
  }
});
