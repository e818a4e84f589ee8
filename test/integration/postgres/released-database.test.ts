/** A database created by a released version opens unchanged in every later version. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { isPostgresHere, PostgresServer } from '../../support/postgres-server';
import { removeTempDirs } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { unpackReleased } from '../../support/released';

describe('the database of release 21d5981 (not run where there is none: install the package postgresql)', () => {
  let server: PostgresServer;

  before(async function () {
    if (!isPostgresHere) this.skip();
    server = await PostgresServer.start();
  });
  after(async () => {
    await (server as PostgresServer | undefined)?.stop();
    removeTempDirs();
  });

  it('opens with every log line unchanged', async () => {
    const released = unpackReleased();
    await server.load(released.path('postgres.sql'));
    const lines = (): Promise<readonly { line: string }[]> =>
      server.ask<{ line: string }>('select line from released.entries order by sequence');
    const before = await lines();
    const url = released.path('database.url');
    fs.writeFileSync(url, server.url('released'), { mode: 0o600 });
    const secrets = released.path('postgres-secrets');
    const args = ['--engine', 'postgres', '--engine-url-file', url, '--secrets', secrets];
    const hub = await released.startHub('over-postgres', 0, { args });
    const { stdout } = succeeded(await released.hub('over-postgres', 'status', '--json'));
    const { status } = JSON.parse(stdout) as { status: { head: { sequence: number } } };
    assert.equal(status.head.sequence, 3);
    assert.deepEqual(await lines(), before);
    await hub.stop();
  });
});
