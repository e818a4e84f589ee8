/**
 * Tests a typical corporate PostgreSQL setup: TLS with a private certificate authority (CA), a lock timeout, hidden
 * settings, and a user with few privileges.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { Client } from 'pg';
import { openSession } from '../../../core/client/transport/hub-session';
import { parseDatabaseUrl } from '../../../hub/config/database-url';
import { NodeRegistry } from '../../../hub/engine/postgres/node-registry';
import { PostgresLog } from '../../../hub/engine/postgres/postgres-log';
import { makeAuthority, makePair, type Authority } from '../../support/certificates';
import { hubCommand, published } from '../../support/hub-log';
import { registerClient, startHub, type HubProcess } from '../../support/hub-process';
import { MirroredRepository } from '../../support/mirrored-repository';
import { isPostgresHere, PostgresServer } from '../../support/postgres-server';
import { removeTempDirs, start as startProcess, tempDir, until, userEnv } from '../../support/processes';
import { succeeded } from '../../support/projects';

describe('managed PostgreSQL (not run where there is none: install the package postgresql)', () => {
  let server: PostgresServer;
  let ours: Authority;
  let other: Authority;

  before(async function () {
    if (!isPostgresHere) this.skip();
    const folder = tempDir('ctx-pg-tls');
    ours = await makeAuthority(folder, 'ours');
    other = await makeAuthority(folder, 'other');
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

  const settings = (schema: string, query: string): Record<string, string> => ({
    CTX_HUB_ENGINE: 'postgres',
    CTX_HUB_ENGINE_URL: `${server.url(schema)}&${query}`,
  });
  const start = (schema: string, query: string, env: Record<string, string> = {}): Promise<HubProcess> =>
    startHub({ env: { ...settings(schema, query), ...env } });
  /** Returns why a hub can't connect, without waiting until it has stopped retrying. */
  const readRefusal = async (schema: string, query: string, env: Record<string, string> = {}): Promise<string> => {
    const home = tempDir('ctx-hub');
    const hub = startProcess(['hub', 'start', '--port', '0', '--data-dir', path.join(home, 'data')], {
      cwd: home,
      env: userEnv(home, { ...settings(schema, query), ...env }),
    });
    const [, reason = ''] = await hub.says(/is unreachable: (.*) Retrying for up to/, 60_000);
    hub.process.kill('SIGKILL');
    await hub.finished;
    return reason;
  };

  it('verify-ca checks only the CA, and verify-full also checks the host name', async () => {
    const hub = await start('a', `sslmode=verify-ca&sslrootcert=${ours.file}`);
    await hub.stop();
    assert.match(await readRefusal('b', `sslmode=verify-ca&sslrootcert=${other.file}`), /verify|issuer|self-signed/);
    assert.match(await readRefusal('b', `sslmode=verify-full&sslrootcert=${ours.file}`), /does not match/);
    await assert.rejects(start('b', 'sslmode=verify-ca'), /needs sslrootcert=<file> with sslmode=verify-ca/);
  });

  it('sslrootcert=system uses the system CAs with sslmode=verify-full', async () => {
    const env = { SSL_CERT_FILE: ours.file };
    // The CA is trusted, but the host name does not match.
    assert.match(await readRefusal('c', 'sslmode=verify-full&sslrootcert=system', env), /does not match/);
    await assert.rejects(start('c', 'sslmode=require&sslrootcert=system', env), /needs sslmode=verify-full/);
  });

  it('keeps waiting for a lock after lock_timeout expires (55P03)', async () => {
    const hub = await start('d', 'sslmode=disable');
    const { token } = await registerClient(hub, 'alpha');
    const session = await openSession({ address: hub.address, token, timeoutMs: 15_000 });
    const holder = new Client({ connectionString: server.url('public') });
    await holder.connect();
    await holder.query('begin; set local lock_timeout = 0; lock table d.hub, d.entries in access exclusive mode');
    const publishing = session.publish([published('e-1')]);
    // The first timeout may be that of a read that was already waiting when the entry arrived.
    const countTimeouts = (): number => server.log.split('due to lock timeout').length - 1;
    await until('the hub has timed out twice', () => countTimeouts() >= 2).finally(() => holder.end());
    const [result] = await publishing;
    assert.ok(result !== undefined && 'sequence' in result, JSON.stringify(result));
    await session.close();
    await hub.stop();
  });

  /** Creates a user who may create tables in one schema, and nothing else. */
  async function createUser(name: string): Promise<string> {
    await server.ask(`create role ${name} login; create schema ${name}; grant usage, create on schema ${name} to ${name};
      revoke temporary on database postgres from public`);
    return server.url(name).replace('ctx@', `${name}@`);
  }
  const startAs = (url: string, dataDir?: string): Promise<HubProcess> =>
    startHub({ ...(dataDir && { dataDir }), env: { CTX_HUB_ENGINE: 'postgres', CTX_HUB_ENGINE_URL: url } });

  const addMirror = async (hub: HubProcess) =>
    hubCommand(hub.dataDir, 'mirror', (await MirroredRepository.create('shop')).remote, '--yes');

  it('needs no CREATE privilege once its tables exist', async () => {
    const url = await createUser('limited');
    await (await startAs(url)).stop();
    await server.ask(`revoke create on schema limited from limited; reassign owned by limited to ctx;
      grant select, insert, update on all tables in schema limited to limited; grant delete on limited.nodes to limited`);
    const hub = await startAs(url);
    const { token } = await registerClient(hub, 'alpha');
    const session = await openSession({ address: hub.address, token });
    await session.publish([
      { ...published('e-1'), content: 'Our largest customer is leaving at the end of the year.' },
    ]);
    await session.close();
    succeeded(await hubCommand(hub.dataDir, 'redact', 'alpha/e-1'));
    succeeded(await addMirror(hub));
    await hub.stop();
    for (const table of ['erased_lines', 'shared_items'])
      assert.notDeepEqual(await server.ask(`table limited.${table}`), [], table);

    // This is how a hub finds out that a full database has space again.
    const entries = await server.ask('table limited.entries');
    const log = new PostgresLog(parseDatabaseUrl(url), '', new NodeRegistry('limited', undefined));
    await log.tryWriting().finally(log.close);
    assert.deepEqual(await server.ask('table limited.entries'), entries);
  });

  it('adds the tables that an earlier version left out, or says how to', async () => {
    const url = await createUser('upgraded');
    await (await startAs(url)).stop();
    await server.ask('drop table upgraded.shared_items; revoke create on schema upgraded from upgraded');
    const hub = await startAs(url);
    const advice = /grant create on schema upgraded to/;
    assert.match(hub.process.stdout() + hub.process.stderr(), advice);
    assert.match((await addMirror(hub)).stderr, advice);
    await hub.stop();
    await server.ask('grant create on schema upgraded to upgraded');
    const restarted = await startAs(url, hub.dataDir);
    assert.match(succeeded(await hubCommand(hub.dataDir, 'mirror')).stdout, /^shop: /m);
    await restarted.stop();
    assert.notDeepEqual(await server.ask('table upgraded.shared_items'), []);
  });
});
