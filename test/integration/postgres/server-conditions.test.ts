/** States that a team's PostgreSQL server gets into: warnings at login, a lost standby, no TLS, and read-only. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { hubCommand } from '../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { isPostgresHere, PostgresServer } from '../../support/postgres-server';
import { ctx, removeTempDirs, start, tempDir, until, userEnv } from '../../support/processes';

const toEnv = (url: string): Record<string, string> => ({ CTX_HUB_ENGINE: 'postgres', CTX_HUB_ENGINE_URL: url });

describe('conditions of a PostgreSQL server (not run where there is none: install the package postgresql)', () => {
  let server: PostgresServer;
  const hubs: HubProcess[] = [];

  before(async function () {
    if (!isPostgresHere) this.skip();
    server = await PostgresServer.start();
  });
  afterEach(async () => {
    for (const hub of hubs.splice(0)) await hub.kill9();
    await alterSystem('reset all');
  });
  after(async () => {
    await (server as PostgresServer | undefined)?.stop();
    removeTempDirs();
  });

  async function startOn(url: string): Promise<HubProcess> {
    const hub = await startHub({ env: toEnv(url) });
    hubs.push(hub);
    return hub;
  }
  async function alterSystem(change: string): Promise<void> {
    await server.ask(`alter system ${change}`);
    await server.ask('select pg_reload_conf()');
  }

  it('logs a warning at login once, and works (needs PostgreSQL 15)', async function () {
    const [row] = await server.ask<{ server_version_num: string }>('show server_version_num');
    if (Number(row?.server_version_num) < 150_000) this.skip();
    await server.ask("create database updated locale_provider icu icu_locale 'en-US' template template0");
    // This is what an update of the operating system leaves behind.
    await server.ask("update pg_database set datcollversion = '1.0' where datname = 'updated'");
    const hub = await startOn(server.url('warned').replace('/postgres?', '/updated?'));
    await registerClient(hub, 'shop');
    assert.equal(hub.process.stderr().match(/warns at login.*collation version mismatch/g)?.length, 1);
  });

  it('ends the connections that wait for a lost standby, whatever they are named, and after a restart', async () => {
    const names = ['ctx-hub', 'shop', `l%C3%A4ng${'x'.repeat(70)}`];
    const urls = names.map(
      (name, index) => server.url(`lost_${index}`) + (index === 0 ? '' : `&application_name=${name}`),
    );
    const started = await Promise.all(urls.map(startOn));
    await alterSystem("set synchronous_standby_names = 'away'");

    const listWaiting = (index: number) =>
      server.ask<{ pid: number }>(
        `select pid from pg_stat_activity where state = 'active' and query like 'insert into lost_${index}.nodes%'`,
      );
    const awaitReplacement = async (index: number): Promise<void> => {
      const { pid } = await until('a connection waits', async () => (await listWaiting(index))[0], 30_000);
      await until('it has ended', async () => (await listWaiting(index)).every((row) => row.pid !== pid), 30_000);
    };
    await Promise.all(names.map((_, index) => awaitReplacement(index)));

    const [hub = assert.fail()] = started;
    await until('a connection waits', async () => (await listWaiting(0))[0]);
    await hub.kill9();
    const orphans = (await listWaiting(0)).map(({ pid }) => pid);
    assert.notEqual(orphans.length, 0);
    const home = tempDir();
    const args = ['hub', 'start', '--port', '0', '--data-dir', hub.dataDir];
    const restarted = start(args, { cwd: home, env: userEnv(home, toEnv(urls[0] ?? '')) });
    const areEnded = async (): Promise<boolean> => (await listWaiting(0)).every(({ pid }) => !orphans.includes(pid));
    await until("the killed hub's connections have ended", areEnded, 30_000).finally(() =>
      restarted.process.kill('SIGKILL'),
    );
  });

  it('says in its status that writes wait for a standby, also one that was configured after its start', async () => {
    const hub = await startOn(`${server.url('waiting')}&application_name=waiting`);
    const readStatus = async (): Promise<string> => (await hubCommand(hub.dataDir, 'status')).stdout;
    await alterSystem("set synchronous_standby_names = 'away'");
    // An idle hub would take 20 seconds to try a write on each of its connections.
    await server.ask("select pg_terminate_backend(pid) from pg_stat_activity where application_name like 'waiting %'");
    const expected = /^Database: [^\n]*standbys away.*^Problem: [^\n]*responds, but[^\n]*standbys \(away\)/ms;
    await until('it names the standby', async () => expected.test(await readStatus()), 30_000);
  });

  it('exits, and names the values that work, if sslmode would need a fallback to plain text', async () => {
    for (const [query, env] of [
      ['&sslmode=prefer', {}],
      ['&sslmode=allow', {}],
      ['', { PGSSLMODE: 'prefer' }],
    ] as const) {
      const home = tempDir();
      const options = { cwd: home, env: userEnv(home, { ...toEnv(server.url('plain') + query), ...env }) };
      const { code, stderr } = await ctx(['hub', 'start', '--port', '0'], options);
      assert.match(stderr, /^ctx: .*has no TLS.*sslmode=disable.*sslmode=verify-full/m);
      assert.equal(code, 78);
    }
  });

  it('backs up the hub key with only the variables of compose.postgres.yaml', async () => {
    const home = tempDir();
    const secrets = tempDir();
    const env = { ...toEnv(server.url('composed')), CTX_HUB_SECRETS: secrets };
    const hub = await startHub({ env, args: ['--secrets', secrets] });
    hubs.push(hub);
    const options = { cwd: home, env: userEnv(home, { ...env, CTX_HUB_DATA_DIR: hub.dataDir }) };
    const { code, stderr } = await ctx(['hub', 'backup', 'copy'], options);
    assert.equal(code, 0, stderr);
    assert.ok(fs.existsSync(path.join(home, 'copy', 'hub.key')), stderr);
  });

  it('says in its status that the database is read-only, without waiting for a write', async () => {
    const hub = await startOn(server.url('read_only'));
    const readStatus = async (): Promise<string> => (await hubCommand(hub.dataDir, 'status')).stdout;
    await alterSystem('set default_transaction_read_only = on');
    const status = await until('it has a problem', async () => /^Problem.*/m.exec(await readStatus())?.[0]);
    assert.match(status, /The database at \S+ is read-only/);
    await alterSystem('reset all');
    await until('it has recovered', async () => (await readStatus()).includes('healthy'));
  });
});
