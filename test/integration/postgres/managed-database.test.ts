/**
 * Tests a typical corporate PostgreSQL setup: TLS with a private certificate authority (CA), a lock timeout, and hidden
 * settings.
 */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { openSession } from '../../../core/client/transport/hub-session';
import { makeAuthority, makePair, type Authority } from '../../support/certificates';
import { published } from '../../support/hub-log';
import { registerClient, startHub, type HubProcess } from '../../support/hub-process';
import { isPostgresHere, PostgresServer } from '../../support/postgres-server';
import { removeTempDirs, tempDir } from '../../support/processes';

describe('managed PostgreSQL (not run where there is none: install the package postgresql)', () => {
  let server: PostgresServer;
  let ours: Authority;
  let other: Authority;

  before(async function () {
    if (!isPostgresHere) this.skip();
    const folder = tempDir('ctx-pg-tls');
    [ours, other] = [await makeAuthority(folder, 'ours'), await makeAuthority(folder, 'other')];
    server = await PostgresServer.start();
    await server.stop();
    const pair = await makePair(folder, 'db', { authority: ours, names: ['db.example.org'], addresses: [] });
    const { uid, gid } = fs.statSync(server.folder);
    const [cert, key] = [pair.certFile, pair.keyFile].map((from) => {
      const to = path.join(server.folder, path.basename(from));
      fs.copyFileSync(from, to);
      fs.chownSync(to, uid, gid);
      fs.chmodSync(to, 0o600);
      return to;
    });
    await server.restart('ssl=on', `ssl_cert_file=${cert ?? ''}`, `ssl_key_file=${key ?? ''}`, 'lock_timeout=300ms');
  });
  after(async () => {
    await (server as PostgresServer | undefined)?.stop();
    removeTempDirs();
  });

  const start = (schema: string, query: string, env: Record<string, string> = {}): Promise<HubProcess> =>
    startHub({
      env: { CTX_HUB_ENGINE: 'postgres', CTX_HUB_ENGINE_URL: `${server.url(schema)}&${query}`, ...env },
      deadlineMs: 30_000,
    });

  it('verify-ca checks only the CA, and verify-full also checks the host name', async () => {
    const hub = await start('a', `sslmode=verify-ca&sslrootcert=${ours.file}`);
    await hub.stop();
    await assert.rejects(start('b', `sslmode=verify-ca&sslrootcert=${other.file}`));
    await assert.rejects(start('b', `sslmode=verify-full&sslrootcert=${ours.file}`));
    await assert.rejects(start('b', 'sslmode=verify-ca'), /needs sslrootcert=<file> with sslmode=verify-ca/);
  });

  it('sslrootcert=system uses the system CAs with sslmode=verify-full', async () => {
    const env = { SSL_CERT_FILE: ours.file };
    // The CA is trusted, but the host name does not match.
    await assert.rejects(start('c', 'sslmode=verify-full&sslrootcert=system', env), /IP|altnames|does not match/i);
    await assert.rejects(start('c', 'sslmode=require&sslrootcert=system', env), /needs sslmode=verify-full/);
  });

  it('keeps waiting for a lock after lock_timeout expires (55P03)', async () => {
    const hub = await start('d', 'sslmode=disable');
    const { token } = await registerClient(hub, 'alpha');
    const session = await openSession({ address: hub.address, token, timeoutMs: 15_000 });
    const held = server.ask('begin; lock table d.hub, d.entries in access exclusive mode; select pg_sleep(1); commit');
    await delay(200);
    const [result] = await session.publish([published('e-1')]);
    assert.ok(result !== undefined && 'sequence' in result, JSON.stringify(result));
    await held;
    await session.close();
    await hub.stop();
  });
});
