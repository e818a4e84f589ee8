import assert from 'node:assert/strict';
import { HubError } from '../../../../core/base/errors';
import type { ClientAccess } from '../../../../core/model/protocol/read-access';
import { type ClientTable, NO_CLIENTS, withRegistered } from '../../../../hub/state/client-table';
import { withInvited, withJoined, withoutPerson, withRole } from '../../../../hub/state/people';
import type { ClientRecord } from '../../../../hub/state/records';

const AT = '2026-11-24T12:00:00.000Z';
const LATER = '2026-11-25T12:00:00.000Z';

const invitation = (id: string, by?: string): Parameters<typeof withInvited>[1]['invitation'] => ({
  id: id.repeat(16),
  token_digest: id.repeat(64),
  created_at: AT,
  expires_at: LATER,
  ...(by === undefined ? {} : { by }),
});

function done(change: ClientTable | HubError): ClientTable {
  if (change instanceof HubError) throw change;
  return change;
}

const client = (id: string, name: string, access: ClientAccess): ClientRecord => ({
  id: id.repeat(16),
  project: `p-${id}`,
  client: name,
  token_digest: id.repeat(64),
  created_at: AT,
  access,
});

describe('an invitation', () => {
  it('is invalid if the operator who created it was removed', () => {
    let table = done(withInvited(NO_CLIENTS, { name: 'ada', role: 'operator', invitation: invitation('1') }));
    const machine = { id: '2'.repeat(16), name: 'laptop', token_digest: '2'.repeat(64), joined_at: AT };
    table = done(withJoined(table, { invitationId: '1'.repeat(16), machine, from: 'here' }));
    const invite = (from: ClientTable): ClientTable | HubError =>
      withInvited(from, { name: 'bob', invitation: invitation('3', 'ada@laptop') });
    done(invite(table));
    for (const without of [
      withoutPerson(table, { name: 'ada', machine: 'laptop', at: AT }),
      withoutPerson(table, { name: 'ada', at: AT }),
      withRole(table, 'ada', 'writer'),
    ]) {
      assert.ok(invite(done(without)) instanceof HubError);
    }
  });

  it('does not widen the read access of existing clients with that name', () => {
    const types = ['decision', 'task'] as const;
    const limited = [
      client('1', 'bob@laptop', { types }),
      client('2', 'bob@desk', { types: ['task'], origins: ['shop'] }),
      client('3', 'eve@desk', { origins: ['mill'] }),
    ].reduce(withRegistered, NO_CLIENTS);
    const { people } = done(withInvited(limited, { name: 'bob', invitation: invitation('4') }));
    assert.deepEqual(people[0]?.access, { types: ['task'], origins: ['shop'] });
  });

  it('is idempotent, as is a removal', () => {
    const invite = { name: 'ada', invitation: invitation('1') };
    const once = done(withInvited(NO_CLIENTS, invite));
    assert.equal(done(withInvited(once, invite)), once);
    const machine = { id: '2'.repeat(16), name: 'laptop', token_digest: '2'.repeat(64), joined_at: AT };
    const joined = done(withJoined(once, { invitationId: '1'.repeat(16), machine, from: 'here' }));
    const registered = withRegistered(joined, { ...client('3', 'ada@laptop', {}), person: 'ada' });
    const left = done(withoutPerson(registered, { name: 'ada', machine: 'laptop', at: AT }));
    assert.equal(done(withoutPerson(left, { name: 'ada', machine: 'laptop', at: AT })), left);
    assert.ok(withoutPerson(left, { name: 'ada', machine: 'laptop', at: LATER }) instanceof HubError);

    const gone = done(withoutPerson(once, { name: 'ada', at: AT }));
    assert.equal(done(withoutPerson(gone, { name: 'ada', at: AT })), gone);
    assert.ok(withoutPerson(gone, { name: 'ada', at: LATER }) instanceof HubError);
  });
});
