/**
 * Conformance cases for clients: registration is durable, revocation is permanent, and a project can have only one
 * active client with a given name.
 */

import assert from 'node:assert/strict';
import type { CommandResult } from '../../../../hub/state/commands';
import { entry, publish, record } from '../../../support/entries';
import type { InLab } from './engine-conformance';

const AT = '2026-02-01T00:00:00.000Z';

export function clientCases(inLab: InLab): void {
  it(
    'finds a registered client immediately and after a crash, and replaces it on re-registration',
    inLab(async (lab, opened) => {
      const first = record('1');
      const second = record('2', { client: 'bob@server' });
      assert.deepEqual(await opened.propose({ kind: 'register', record: first }), {
        kind: 'registered',
        record: first,
      });
      await opened.propose({ kind: 'register', record: second });
      assert.deepEqual(opened.clients.find(first.id), first);
      const again = record('1', { token_digest: 'cd'.repeat(32) });
      await opened.propose({ kind: 'register', record: again });
      await lab.crash();
      const later = await lab.open();
      assert.deepEqual(later.clients.find(first.id), again);
      assert.deepEqual(
        later.clients
          .list()
          .map(({ id }) => id)
          .toSorted(),
        [first.id, second.id],
      );
      await later.close();
    }),
  );

  it(
    'keeps the first revocation time of a client, and rejects revoking an unknown client',
    inLab(async (lab, opened) => {
      const one = record('1');
      await opened.propose({ kind: 'register', record: one });
      assert.deepEqual(await opened.propose({ kind: 'revoke', clientId: one.id, at: AT }), {
        kind: 'revoked',
        clientId: one.id,
      });
      await opened.propose({ kind: 'revoke', clientId: one.id, at: '2027-01-01T00:00:00.000Z' });
      const unknown = await opened.propose({ kind: 'revoke', clientId: 'f'.repeat(16), at: AT });
      assert.deepEqual([unknown.kind, unknown.kind === 'refused' && unknown.error.code], ['refused', 'invalid']);
      assert.equal(opened.clients.find(one.id)?.revoked_at, AT);
      await lab.crash();
      const later = await lab.open();
      assert.equal(later.clients.find(one.id)?.revoked_at, AT);
      await later.close();
    }),
  );

  it(
    'applies concurrent client changes and publishes',
    inLab(async (lab, opened) => {
      const work = Array.from({ length: 12 }, (_, i) =>
        i % 3 === 0
          ? opened.propose({ kind: 'register', record: record(String(i), { client: `c-${i}` }) })
          : opened.propose(publish(entry(`m-${i}`))),
      );
      const results = await Promise.all(work);
      assert.deepEqual(
        results.map(({ kind }) => kind),
        Array.from({ length: 12 }, (_, i) => (i % 3 === 0 ? 'registered' : 'published')),
      );
      await opened.close();
      const again = await lab.open();
      assert.deepEqual([again.head().sequence, again.clients.list().length], [8, 4]);
      await again.close();
    }),
  );

  it(
    'adds one machine per invitation, and keeps a removed user out',
    inLab(async (lab, opened) => {
      const day = '2026-02-01';
      const invitation = {
        id: 'e'.repeat(16),
        token_digest: 'ab'.repeat(32),
        created_at: AT,
        expires_at: '2026-02-08T00:00:00.000Z',
      };
      const join = (id: string): Promise<CommandResult> => {
        const machine = { id: id.repeat(16), name: 'laptop', token_digest: 'cd'.repeat(32), joined_at: AT };
        return opened.propose({ kind: 'join', invitationId: invitation.id, machine, from: '10.0.0.5' });
      };
      const register = (id: string): Promise<CommandResult> =>
        opened.propose({ kind: 'register', record: record(id, { person: 'ada' }) });
      await opened.propose({ kind: 'invite', name: 'ada', role: 'reader', invitation });
      assert.equal((await register('1')).kind, 'refused', 'she has no machine yet');
      const joined = await Promise.all([join('1'), join('2'), join('1')]);
      assert.deepEqual(joined.map(({ kind }) => kind).toSorted(), ['person', 'person', 'refused']);
      assert.equal((await register('1')).kind, 'registered');
      assert.equal(
        (await opened.propose({ kind: 'register', record: record('2') })).kind,
        'refused',
        'her name is taken',
      );
      await opened.propose({ kind: 'seen', ids: [record('1').id], day });
      await opened.propose({ kind: 'grant', clientId: 'ada', access: { limits: { types: ['task'] } } });
      const { id } = record('1');
      const { last_seen, access } = opened.clients.findActive(id) ?? {};
      assert.deepEqual([last_seen, access?.types, opened.clients.person('ada')?.role], [day, ['task'], 'reader']);
      await opened.propose({ kind: 'remove', name: 'ada', at: AT });
      await lab.crash();
      const later = await lab.open();
      const left = [later.clients.findActive(id), later.clients.person('ada'), later.clients.machine('1'.repeat(16))];
      assert.deepEqual(left, [undefined, undefined, undefined]);
      const again = await later.propose({
        kind: 'invite',
        name: 'ada',
        invitation: { ...invitation, id: 'f'.repeat(16) },
      });
      assert.equal(again.kind, 'refused', 'a name is never given twice');
      await later.close();
    }),
  );
}
