/** What a hub on PostgreSQL knows and says about the other hubs. */

import assert from 'node:assert/strict';
import type { PgConnection, PgConnectionPool } from '../../../../hub/engine/postgres/connection';
import { NodeRegistry } from '../../../../hub/engine/postgres/node-registry';

describe('the registry of hubs on PostgreSQL', () => {
  it('FM-41, FM-42: names a hub that is cut off, and repeats its version of the clients in each heartbeat', async () => {
    const cutOff = { id: 'b'.repeat(64), address: 'two:1', silent_ms: 60_000, now_ms: 0 };
    const notifications: unknown[] = [];
    const query = (text: string, values: readonly unknown[] = []): Promise<readonly object[]> => {
      if (text.includes('pg_notify')) notifications.push(values[0]);
      return Promise.resolve([cutOff]);
    };
    const read = (use: (connection: PgConnection) => Promise<unknown>) => use({ query } as unknown as PgConnection);
    const pool = { read } as unknown as PgConnectionPool;
    const registry = new NodeRegistry('hub', { id: 'a'.repeat(32), version: '1.0.0', address: 'one:1' });
    registry.startHeartbeat(pool);
    registry.announceClients(7);
    await registry.refresh();
    await registry.leave(pool);

    assert.deepEqual(registry.listOtherProcessNames(), ['two:1']);
    assert.deepEqual(notifications, [`${registry.id} 7`, `${registry.id} 7`]);
  });
});
