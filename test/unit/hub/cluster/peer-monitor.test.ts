/** FM-65: which alerts a node raises about the cluster's members. */

import assert from 'node:assert/strict';
import type { MemberInfo, MemberResponse } from '../../../../hub/cluster/member-status';
import { PeerMonitor } from '../../../../hub/cluster/peer-monitor';
import { useManualClock } from '../../../support/clocks';

const LEADER: MemberInfo = {
  state: 'member',
  cluster: 'c',
  hub: 'h',
  hub_key: '',
  node: 1,
  uid: 'u',
  address: 'one:1',
  version: '0.4.0',
  members: [],
  voters: [1, 2],
  role: 'leader',
  leader: 1,
  term: 3,
  commit: 0,
  applied: 0,
  sequence: 0,
  free_bytes: 1,
  sync_ms: 3,
  matches: [],
  last: { term: 3, index: 0 },
  stalled: false,
  time_ms: 0,
  history: { term: 3, digest: '', access: '', differs_from: [] },
};

describe('FM-65: alerts about other nodes', () => {
  const stopClock = useManualClock();

  /** @param positions the leader's and the follower's position at each poll */
  async function listAlerts(positions: readonly (readonly [number, number])[]): Promise<string> {
    const clock = stopClock();
    let responses: readonly MemberResponse[] = [];
    const directory = {
      requestMembers: () => Promise.resolve(responses),
      requestOtherMembers: () => Promise.resolve([]),
    };
    const monitor = new PeerMonitor(
      directory,
      () => Promise.resolve(LEADER),
      { update: () => Promise.resolve() },
      assert.ifError,
    );
    monitor.start();
    for (const [head, position] of positions) {
      const follower = { ...LEADER, node: 2, applied: position, sequence: position };
      responses = [
        { id: 1, address: 'one:1', info: { ...LEADER, applied: head, sequence: head } },
        { id: 2, address: 'two:2', info: follower },
      ];
      await clock.advance(2_000);
      await monitor.poll();
    }
    monitor.close();
    return monitor.alerts.map(({ name, what }) => `${name}: ${what}`).join();
  }

  it('has none for a node that keeps up with a busy leader', async () => {
    assert.equal(
      await listAlerts([
        [100, 50],
        [200, 150],
        [300, 250],
      ]),
      '',
    );
  });

  it('reports a node that falls behind', async () => {
    assert.match(
      await listAlerts([
        [100, 10],
        [200, 20],
        [300, 30],
      ]),
      /^node_lagging: Node 2 \(two:2\).* 270 entries behind/,
    );
  });
});
