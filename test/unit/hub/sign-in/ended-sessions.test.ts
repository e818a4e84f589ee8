import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import {
  coversSession,
  type EndedSession,
  MAX_ENDED_SESSIONS_PER_OWNER,
  mergeEndedSessions,
} from '../../../../hub/state/ended-sessions';

const NOW = '2030-01-01';
const ended = (signed_in: number, owner = 'client.a', expires_at = '2031'): EndedSession => ({
  owner,
  signed_in,
  expires_at,
});
const isEnded = (list: readonly EndedSession[], { owner, signed_in }: EndedSession): boolean =>
  list.some((session) => session.owner === owner && coversSession(session, signed_in));

describe('the list of ended sessions', () => {
  it('ends no other session, and drops duplicates and expired records', () => {
    const list = mergeEndedSessions([ended(5), ended(5), ended(7, 'client.b'), ended(9, 'client.a', '2029')], NOW);
    assert.deepEqual(list, [ended(5), ended(7, 'client.b')]);
    assert.deepEqual(
      [4, 5, 6, 7].filter((time) => isEnded(list, ended(time))),
      [5],
    );
  });

  it("stays within its limit without reviving a session, or ending another owner's or a newer one", async () => {
    const times = fc.array(fc.nat(999), { minLength: 150, maxLength: 250 });
    const property = fc.property(times, (signIns) => {
      let list: readonly EndedSession[] = [ended(500, 'client.b')];
      const sessions = signIns.map((time, index) => ended(time, 'client.a', `2031-${1000 + index}`));
      for (const session of sessions) list = mergeEndedSessions([...list, session], NOW);
      assert.ok(list.length <= MAX_ENDED_SESSIONS_PER_OWNER + 1);
      for (const session of sessions)
        assert.ok(
          isEnded(
            list.filter(({ expires_at }) => expires_at >= session.expires_at),
            session,
          ),
        );
      assert.ok(!isEnded(list, ended(1_000)) && !isEnded(list, ended(1, 'client.b')));
    });
    await fc.assert(property, { seed: 1, numRuns: 10 });
  });
});
