/**
 * Runs failure mode tests against PostgreSQL-backed hubs. Only tests that need nothing but the wire protocol are
 * included. Each hub has its own schema.
 */

import assert from 'node:assert/strict';
import { isPostgresHere, PostgresServer } from '../../support/postgres-server';
import { removeTempDirs, run } from '../../support/processes';

const TESTS = [
  'fault-injection/failure-modes/half-open-connection',
  'fault-injection/failure-modes/stolen-admin-token',
  'security/read-access',
];

describe('failure modes over PostgreSQL (not run where there is none: install the package postgresql)', () => {
  let server: PostgresServer;

  before(async function () {
    if (!isPostgresHere) this.skip();
    server = await PostgresServer.start();
  });
  after(async () => {
    await (server as PostgresServer | undefined)?.stop();
    removeTempDirs();
  });

  it('are handled the same way as with file storage', async () => {
    const files = TESTS.map((name) => `dist-test/${name}.test.js`);
    const command = [
      process.execPath,
      'node_modules/mocha/bin/mocha.js',
      '--config',
      'test/support/mocha.json',
      ...files,
    ];
    const env = { ...process.env, CTX_TEST_DATABASE: server.url('schema') };
    const { code, stdout } = await run(command, { cwd: process.cwd(), env }).finished;
    assert.equal(code, 0, stdout);
    const schemas = await server.ask<{ hubs: number }>(
      `select count(*)::int as hubs from information_schema.tables where table_name = 'hub'`,
    );
    assert.ok((schemas[0]?.hubs ?? 0) >= TESTS.length, 'the hubs kept their entries elsewhere');
  });
});
