/**
 * Tests how a hub behaves when its database fails. Each database failure in docs/hosting/failure-modes.md has a test.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { mock } from 'node:test';
import { Client } from 'pg';
import { HubError } from '../../../core/base/errors';
import { DATA_FORMAT } from '../../../hub/data-dir/meta-file';
import type { LogEngine } from '../../../hub/engine/log-engine';
import { formatAlert } from '../../../hub/monitoring/alerts';
import { COMMAND_VERSION } from '../../../hub/state/commands';
import { useManualClock } from '../../support/clocks';
import { entry, publish, record } from '../../support/entries';
import { backupTarget, hubCommand } from '../../support/hub-log';
import { type LabHub, linesIn, openLabHub } from '../../support/postgres-lab';
import { isPostgresHere, PostgresServer } from '../../support/postgres-server';
import { removeTempDirs, tempDir, until } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { TcpProxy } from '../../support/tcp-proxy';

describe('when PostgreSQL fails (not run where there is none: install the package postgresql)', () => {
  let server: PostgresServer;
  let schema: string;
  const hubs: LabHub[] = [];
  let schemas = 0;
  const stopClock = useManualClock();

  const open = async (url?: string): Promise<LabHub> => {
    const hub = await openLabHub(server, schema, url);
    hubs.push(hub);
    return hub;
  };
  const store = async (engine: LogEngine, id: string): Promise<string> => {
    const result = await engine.propose(publish(entry(id)));
    return result.kind === 'published' ? (result.entries[0]?.kind ?? '') : result.kind;
  };
  const setting = async (name: string, value: string): Promise<void> => {
    await server.ask(`alter system set ${name} = ${value}`);
    await server.ask('select pg_reload_conf()');
    const shown = (): Promise<readonly Record<string, unknown>[]> => server.ask(`show ${name}`);
    await until(`${name} is ${value}`, async () => `'${String((await shown())[0]?.[name])}'` === value);
  };
  const ids = async (): Promise<readonly string[]> => (await linesIn(server, schema)).map(({ id }) => id);

  before(async function () {
    if (!isPostgresHere) this.skip();
    server = await PostgresServer.start();
  });
  beforeEach(() => {
    schema = `failures_${schemas++}`;
  });
  afterEach(async () => {
    if (
      (await server.ask<{ synchronous_standby_names: string }>('show synchronous_standby_names'))[0]
        ?.synchronous_standby_names !== ''
    ) {
      await setting('synchronous_standby_names', `''`);
    }
    for (const { engine, proxy } of hubs.splice(0)) {
      await engine.close();
      await proxy.close();
    }
  });
  after(async () => {
    await (server as PostgresServer | undefined)?.stop();
    removeTempDirs();
  });

  it('unreachable: publishes are queued, status explains why, and writes resume when the server is back', async () => {
    const { engine } = await open();
    await store(engine, 'before');
    await server.kill9();
    const waiting = store(engine, 'during');
    const fault = await until('the status says why', () => engine.status().writeFailure);
    assert.match(fault, /^The database at 127\.0\.0\.1:\d+\/postgres is unreachable: /);
    await server.restart();
    assert.equal(await waiting, 'stored');
    assert.equal(engine.status().writeFailure, undefined);
    assert.deepEqual(await ids(), ['before', 'during']);
  });

  it('a hub that starts before its database waits for it', async () => {
    await server.stop();
    const opening = open();
    await server.restart();
    const { engine, warnings } = await opening;
    assert.match(warnings.join(), /is unreachable: .* Retrying for up to 60 s/);
    assert.equal(await store(engine, 'first'), 'stored');
  });

  it('startup times out with exit code 69 after 60 s without a database', async () => {
    let seconds = 0;
    const clock = mock.method(performance, 'now', () => {
      seconds += 20;
      return 1_000 * seconds;
    });
    await assert.rejects(open(server.url(schema, 1)), ({ codeInfo }: HubError) => codeInfo.exit === 69);
    assert.ok(clock.mock.callCount() >= 4, 'it tried again');
    clock.mock.restore();
  });

  it('an unresponsive connection is detected after 3 s, and in-flight entries are stored once', async () => {
    const { engine, proxy } = await open();
    await store(engine, 'before');
    const began = performance.now();
    proxy.stall();
    assert.match(await store(engine, 'during'), /^(stored|duplicate)$/);
    assert.ok(proxy.faults > 0 && performance.now() - began >= 2_900, 'the connection was silent');
    assert.deepEqual(await ids(), ['before', 'during']);
  });

  it('read-only after a failover: nothing is lost, and writes resume once a server accepts them', async () => {
    const { engine } = await open();
    await store(engine, 'before');
    await setting('default_transaction_read_only', `'on'`);
    const waiting = store(engine, 'during');
    assert.match(await until('the status says why', () => engine.status().writeFailure), /read-only transaction/);
    await setting('default_transaction_read_only', `'off'`);
    assert.equal(await waiting, 'stored');
  });

  it('the hub uses the first writable server in the URL', async () => {
    const url = server.url(schema).replace('127.0.0.1:', `127.0.0.1:1,127.0.0.1:`);
    const { engine } = await open(url);
    assert.equal(await store(engine, 'first'), 'stored');
    assert.match(engine.status().database ?? '', new RegExp(`at 127\\.0\\.0\\.1:${server.port}/`));
  });

  it('a write canceled while waiting for a standby is not acknowledged until a standby has it', async () => {
    const { engine } = await open();
    const other = await open();
    await store(engine, 'before');
    await setting('synchronous_standby_names', `'nobody'`);
    const answers: string[] = [];
    const waiting = store(engine, 'during').finally(() => answers.push('the hub'));
    // Ignore the statement that updates the hub's own row, which runs every few seconds and is also blocked.
    const cancelled = `select pg_cancel_backend(pid) as done from pg_stat_activity
      where wait_event = 'SyncRep' and query like '%insert into ${schema}.entries%'`;
    await until('the write was cancelled', async () => (await server.ask<{ done: boolean }>(cancelled))[0]?.done);
    await until('the server has it alone', async () => (await ids()).includes('during'));
    await until('the hub does not trust it', () =>
      engine.status().writeFailure?.includes('may not have reached a standby'),
    );
    // Another hub sees the entry, but does not confirm it either.
    await until('the other sees it', () => other.engine.head().sequence === 2);
    const tries = other.proxy.accepted;
    const again = store(other.engine, 'during').finally(() => answers.push('the other'));
    await until('the other tries in vain', () => other.proxy.accepted > tries + 1);
    assert.deepEqual(answers, []);
    // No connections are left open after the waits time out.
    const connections = `select count(*)::int as open from pg_stat_activity where application_name like 'ctx-hub %'`;
    assert.ok(((await server.ask<{ open: number }>(connections))[0]?.open ?? 99) <= 4 * 2 * 2, 'connections pile up');
    await setting('synchronous_standby_names', `''`);
    assert.deepEqual([await waiting, await again], ['duplicate', 'duplicate']);
    assert.deepEqual(await ids(), ['before', 'during']);
  });

  it('a slow client update does not delay readers', async () => {
    const { engine } = await open();
    await store(engine, 'read');
    const other = new Client({ connectionString: server.url('public') });
    await other.connect();
    try {
      await other.query(`begin; lock table ${schema}.clients in exclusive mode`);
      const done: string[] = [];
      const registered = engine.propose({ kind: 'register', record: record('1') }).then(() => done.push('registered'));
      const waiting = `select pid from pg_stat_activity where wait_event_type = 'Lock' and query like '%${schema}.clients%'`;
      const blocked = await until('the change waits in its turn', async () => {
        const rows = await server.ask(waiting);
        return rows.length === 1 && rows;
      });
      assert.equal((await engine.readAfter(0, 1_000)).length, 1);
      // A change that gave up would have reconnected to try again.
      assert.deepEqual(await server.ask(waiting), blocked, 'the read waited until the change gave up');
      done.push('read');
      await other.query('commit');
      await registered;
      assert.deepEqual(done, ['read', 'registered']);
    } finally {
      await other.end();
    }
  });

  it('locks out older hubs at its start, but not for a backup, and names one that still runs', async () => {
    const readVersion = async (): Promise<unknown> =>
      (await server.ask(`select command_version from ${schema}.hub`))[0]?.['command_version'];
    await open();
    await server.ask(`update ${schema}.hub set command_version = 6;
      insert into ${schema}.nodes values ('old', '0.0.1', 6, 'ws://old:9900', now() + interval '1 hour')`);

    const urlFile = path.join(tempDir('ctx-url'), 'database.url');
    fs.writeFileSync(urlFile, server.url(schema), { mode: 0o600 });
    const readBackupFormat = async (): Promise<unknown> => {
      const backup = backupTarget();
      succeeded(await hubCommand(tempDir('ctx-node'), 'backup', backup, '--engine-url-file', urlFile));
      return (JSON.parse(fs.readFileSync(path.join(backup, 'meta.json'), 'utf8')) as { format: number }).format;
    };
    assert.deepEqual([await readBackupFormat(), await readVersion()], [2, 6]);

    const { engine } = await open();
    assert.equal((await engine.propose({ kind: 'register', record: record('1') })).kind, 'registered');
    assert.deepEqual([await readBackupFormat(), await readVersion()], [DATA_FORMAT, COMMAND_VERSION]);
    assert.match(
      engine.alerts().map(formatAlert).join(),
      /different versions: this one runs ctx 0\.0\.0, ws:\/\/old:9900 runs ctx 0\.0\.1\./,
    );
  });

  it('taken over by a newer hub: the hub writes nothing more, exits and says why', async () => {
    const { engine, crashes } = await open();
    await store(engine, 'before');
    await server.ask(`update ${schema}.hub set command_version = 99`);
    const refusal = { code: 'unsupported_version', message: /written by a newer hub\. Upgrade ctx/ };
    await assert.rejects(store(engine, 'after'), refusal);
    assert.match(String(await until('the hub ends', () => crashes[0])), refusal.message);
    await assert.rejects(open(), refusal);
    assert.deepEqual(await ids(), ['before']);
    assert.deepEqual(await server.ask(`select command_version from ${schema}.hub`), [{ command_version: 99 }]);
  });

  it('restored to an older state: the hub exits and reports why', async () => {
    const { engine, crashes } = await open();
    await store(engine, 'kept');
    const [kept] = await server.ask<{ digest: string }>(`select digest from ${schema}.hub`);
    await store(engine, 'lost');
    await server.ask(`delete from ${schema}.entries where sequence = 2;
      update ${schema}.hub set sequence = 1, digest = '${kept?.digest ?? ''}'`);
    const error = await until('the hub noticed it', () => crashes[0]);
    assert.ok(error instanceof HubError && error.code === 'diverged');
    assert.match(error.message, /restored to an older state/);
  });

  it('a hub that has never written is notified of entries immediately, not at its next poll', async () => {
    // The hubs never poll while the clock stands still.
    stopClock();
    const writer = await open();
    const reader = await open();
    for (let sequence = 1; sequence <= 10; sequence++) {
      await store(writer.engine, `e-${sequence}`);
      await until('it is heard', () => reader.engine.head().sequence === sequence);
    }
  });

  it('without notifications, as behind PgBouncer, entries from other hubs arrive within a second, and status reports this', async () => {
    const proxy = await TcpProxy.listen(server.port);
    proxy.rewrite = (bytes) => {
      const at = bytes.indexOf('listen ');
      if (at === -1) return;
      proxy.faults++;
      // Disable the SQL statement by turning it into a comment.
      bytes.write('--', at);
    };
    const writer = await open();
    const { engine } = await open(server.url(schema, proxy.port));
    await store(writer.engine, 'first');
    await until('it is heard', () => engine.head().sequence === 1);
    const told = ({ status }: LogEngine): boolean =>
      status().database?.includes('notifications are not arriving') === true;
    await until('the status says so', () => told(engine), 30_000);
    assert.ok(proxy.faults > 0 && !told(writer.engine));
    await proxy.close();
  });

  it('Neon is accepted with fsync off, because its storage service makes commits durable', async () => {
    await server.stop();
    await server.restart('fsync=off', 'neon.timeline_id=0123abcd');
    try {
      await assert.doesNotReject(open());
    } finally {
      await server.stop();
      await server.restart();
    }
  });

  it('a server that could lose committed writes is rejected immediately, and the error names the setting', async () => {
    await server.stop();
    await server.restart('fsync=off');
    try {
      await assert.rejects(open(), /has fsync = off, but the hub requires on/);
    } finally {
      await server.stop();
      await server.restart();
    }
  });
});
