/** FM-65: what `ctx hub status` reports about a follower that is behind. */

import assert from 'node:assert/strict';
import { type MemberInfo, toPeerRow } from '../../../../hub/cluster/member-status';

const info: MemberInfo = {
  state: 'member',
  cluster: 'c',
  hub: 'h',
  hub_key: '',
  node: 2,
  uid: 'u',
  address: '127.0.0.1:2',
  version: '1',
  members: [],
  voters: [1, 2, 3],
  role: 'follower',
  leader: 1,
  term: 3,
  commit: 9,
  applied: 9,
  sequence: 100,
  free_bytes: 1,
  sync_ms: 3,
  matches: [],
  last: { term: 3, index: 0 },
  stalled: false,
  time_ms: 0,
  history: { term: 3, digest: '', access: '', differs_from: [] },
};
const why = (head: number, more: Partial<MemberInfo>, roundTripMs: number): string | undefined => {
  const member = { id: 2, address: info.address, info: { ...info, ...more } };
  return toPeerRow({ ...member, roundTripMs }, true, head).why;
};

describe('FM-65: a lagging follower', () => {
  it('is healthy while it is nearly up to date, however slow it is', () => {
    assert.equal(why(101, { sync_ms: 900 }, 900), undefined);
  });

  it('is diagnosed with a slow disk, a slow network, both, or neither', () => {
    assert.equal(why(200, { sync_ms: 812 }, 4), '100 entries behind; its disk is slow: 812 ms for a durable write');
    assert.equal(why(200, {}, 301), '100 entries behind; the network is slow: 301 ms round trip');
    assert.match(why(200, { sync_ms: 812 }, 301) ?? '', /disk is slow.*network is slow/);
    assert.equal(why(200, {}, 4), '100 entries behind; neither its disk nor the network is slow');
  });

  it('is reported if it cannot write at all', () => {
    assert.equal(why(200, { write_fault: 'The disk is full.', sync_ms: 900 }, 4), 'The disk is full.');
  });
});
