/** Hubs take turns to repair a database. `older-database.test.ts` starts real hubs, but can't make them overlap. */

import assert from 'node:assert/strict';
import { parseDatabaseUrl } from '../../../hub/config/database-url';
import { withRepairLock } from '../../../hub/engine/postgres/repair-lock';
import { isPostgresHere, PostgresServer } from '../../support/postgres-server';
import { removeTempDirs, until } from '../../support/processes';

describe("the lock for a database's repair (needs PostgreSQL)", function () {
  this.timeout(60_000);
  let server: PostgresServer;

  const withLock = <T>(nodeId: string, work: () => Promise<T>) =>
    withRepairLock(parseDatabaseUrl(server.url('shop')), nodeId, work);

  before(async function () {
    if (!isPostgresHere) this.skip();
    server = await PostgresServer.start();
  });
  after(async () => {
    await (server as PostgresServer | undefined)?.stop();
    removeTempDirs();
  });

  it('keeps another hub waiting until the repair has ended, also with an error', async () => {
    const steps: string[] = [];
    let second: Promise<unknown> | undefined;
    const first = withLock('first', async () => {
      second = withLock('second', () => Promise.resolve(steps.push('second')));
      const query = "select from pg_stat_activity where application_name like '%second%' and query = 'rollback'";
      await until('the second hub has tried', async () => steps.length > 0 || (await server.ask(query)).length > 0);
      steps.push('first');
      throw new Error('failed');
    });
    await assert.rejects(first, /failed/);
    await second;
    assert.deepEqual(steps, ['first', 'second']);
  });

  it('is taken from a hub that hangs', async () => {
    assert.equal(await withLock('first', () => withLock('second', () => Promise.resolve('repaired'))), 'repaired');
  });
});
