/** A leader transfers leadership correctly, even if the transfer is requested several times (FM-20, FM-30). */

import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { ClusterAdmin } from '../../../../hub/cluster/cluster-admin';
import type { MemberDirectory } from '../../../../hub/cluster/member-directory';
import type { Replica } from '../../../../hub/cluster/replica';
import type { StateMachine } from '../../../../hub/cluster/state-machine';

const SELF = 1;

function leading() {
  const asked: number[] = [];
  const follower = { recentlyActive: true, match: 7 };
  const replica = {
    role: 'leader',
    leader: SELF,
    status: () => ({
      followers: new Map([2, 3].map((id) => [id, follower])),
      configuration: { voters: [SELF, 2, 3] },
    }),
    act: (call: (core: object) => unknown) => call({ transferLeadership: (id: number) => asked.push(id) }),
  };
  const identity = { cluster: 'c', node: SELF, uid: 'u', address: '127.0.0.1:1' };
  const admin = new ClusterAdmin(
    replica as unknown as Replica,
    { clusterState: { configuration: { learners: [] } } } as unknown as StateMachine,
    { identity, isOpen: () => true } as unknown as MemberDirectory,
  );
  return { asked, follower, replica, admin };
}

describe('leadership transfer', () => {
  beforeEach(() => mock.timers.enable({ apis: ['setTimeout', 'setInterval'] }));
  afterEach(() => mock.timers.reset());

  it('asks one voter at a time, even if a second transfer is requested', async () => {
    const { asked, replica, admin } = leading();
    try {
      const requests = [admin.handOver(), admin.handOver()];
      assert.deepEqual(asked, [2]);
      replica.leader = 2;
      mock.timers.tick(1_000);
      assert.deepEqual(await Promise.all(requests), [true, true]);
      replica.leader = SELF;
      const later = admin.handOver();
      assert.deepEqual(asked, [2, 2], 'the next one begins anew');
      replica.leader = 3;
      mock.timers.tick(1_000);
      assert.equal(await later, true);
    } finally {
      admin.close();
    }
  });

  it('waits for the next heartbeat if follower activity was just reset', async () => {
    const { asked, follower, replica, admin } = leading();
    mock.timers.reset();
    try {
      follower.recentlyActive = false;
      const request = admin.handOver();
      follower.recentlyActive = true;
      replica.leader = 2;
      assert.deepEqual([await request, asked], [true, [2]]);
    } finally {
      admin.close();
    }
  });
});
