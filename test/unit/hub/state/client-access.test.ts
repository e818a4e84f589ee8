/** Tests how registration, approval and read limits change a client's record, and that the record is persisted. */

import assert from 'node:assert/strict';
import { HubError } from '../../../../core/base/errors';
import type { ClientAccess } from '../../../../core/model/protocol/read-access';
import { decodeBatch, encodeBatch } from '../../../../hub/cluster/command-batch';
import { decodeClients, encodeClients } from '../../../../hub/data-dir/clients-file';
import { withChanges } from '../../../../hub/engine/shared-log/shared-log';
import {
  NO_CLIENTS,
  withGranted,
  withRegistered,
  withRevoked,
  type ClientTable,
} from '../../../../hub/state/client-table';
import type { AccessChange } from '../../../../hub/state/commands';
import type { ClientRecord } from '../../../../hub/state/records';

const AT = '2026-11-24T12:00:00.000Z';
const ONE = '1'.repeat(16);
const TWO = '2'.repeat(16);

const record = (id: string, access?: ClientAccess, client = 'ada@laptop'): ClientRecord => ({
  id,
  project: 'alpha',
  client,
  token_digest: id.repeat(4),
  created_at: AT,
  ...(access === undefined ? {} : { access }),
});

function granted(table: ClientTable, id: string, change: AccessChange): ClientTable {
  const result = withGranted(table, id, change);
  if (result instanceof HubError) throw result;
  return result.table;
}

const accessOf = (table: ClientTable, id: string): ClientAccess | undefined =>
  table.records.find((candidate) => candidate.id === id)?.access;

describe('client access', () => {
  const limited = granted(withRegistered(NO_CLIENTS, record(ONE)), ONE, {
    limits: { types: ['task', 'decision'], origins: ['beta'] },
  });

  it("reads a repository token's old name in a file, a database and a Raft log, and renames no other client", () => {
    const named = (more: Partial<ClientRecord>): ClientRecord => ({
      ...record(ONE),
      client: 'repository@alpha',
      ...more,
    });
    for (const [kept, client] of [
      [named({ access: { origins: ['alpha'] } }), 'repository@@alpha'],
      [named({ access: { origins: ['alpha'] }, person: 'repository' }), 'repository@alpha'],
      [named({}), 'repository@alpha'],
    ] as const) {
      const { table } = decodeClients('clients.json', encodeClients({ version: 1, records: [kept], people: [] }));
      assert.equal(table.records[0]?.client, client);
      assert.equal(withChanges(NO_CLIENTS, 1, [{ id: ONE, record: kept }]).records[0]?.client, client);
    }
  });

  it('approving clears "pending" and keeps the limits, but setting limits does not approve', () => {
    const pending = withRegistered(NO_CLIENTS, record(ONE, { pending: true }));
    const both = granted(pending, ONE, { limits: { types: ['task'] } });
    assert.deepEqual(accessOf(both, ONE), { pending: true, types: ['task'] });
    assert.deepEqual(accessOf(granted(both, ONE, { approve: true }), ONE), { types: ['task'] });
    assert.deepEqual(accessOf(granted(both, ONE, { limits: { all: true } }), ONE), { pending: true });
  });

  it('unspecified limits are kept, "all" clears previous limits, and empty limits are omitted', () => {
    assert.deepEqual(accessOf(limited, ONE), { types: ['decision', 'task'], origins: ['beta'] });
    const other = granted(limited, ONE, { limits: { types: ['learning'] } });
    assert.deepEqual(accessOf(other, ONE), { types: ['learning'], origins: ['beta'] });
    const only = granted(limited, ONE, { limits: { all: true, origins: ['gamma'] } });
    assert.deepEqual(accessOf(only, ONE), { origins: ['gamma'] });
    const free = granted(limited, ONE, { limits: { all: true } });
    assert.ok(!Object.hasOwn(free.records[0] ?? {}, 'access'));
  });

  it('registering again never widens access: limits and "pending" are kept for any new ID', () => {
    assert.deepEqual(accessOf(withRegistered(limited, record(ONE)), ONE), accessOf(limited, ONE));
    const anew = withRegistered(limited, record(TWO, { pending: true }));
    assert.deepEqual(anew.records.length, 1);
    assert.deepEqual(accessOf(anew, TWO), { pending: true, types: ['decision', 'task'], origins: ['beta'] });
    assert.deepEqual(accessOf(withRegistered(anew, record(TWO)), TWO)?.pending, true);
    assert.equal(accessOf(withRegistered(limited, record(TWO, undefined, 'bob@desk')), TWO), undefined);
  });

  it('an unknown or revoked client is granted nothing', () => {
    const revoked = withRevoked(limited, ONE, AT);
    assert.ok(!(revoked instanceof HubError));
    for (const [table, id] of [
      [revoked, ONE],
      [limited, TWO],
    ] as const) {
      const result = withGranted(table, id, { approve: true });
      assert.ok(result instanceof HubError && result.code === 'invalid');
    }
  });

  it('is persisted in clients.json and recognized as written by the hub, even after revocation', () => {
    const revoked = withRevoked(granted(limited, ONE, { limits: { types: ['task'] } }), ONE, AT);
    assert.ok(!(revoked instanceof HubError));
    for (const table of [limited, revoked, withRegistered(revoked, record(TWO, { pending: true }))]) {
      const read = decodeClients('clients.json', encodeClients(table));
      assert.equal(read.isEdited, false);
      assert.deepEqual(read.table.records, table.records);
    }
  });

  it('is replicated to the other nodes', () => {
    const grant = { kind: 'grant', clientId: ONE, access: { limits: { types: ['task'], all: true } } } as const;
    const commands = [grant, { kind: 'grant', clientId: ONE, access: { approve: true } }] as const;
    assert.deepEqual(decodeBatch(encodeBatch({ receivedAt: AT, commands })).commands, commands);
  });
});
