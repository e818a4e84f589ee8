/**
 * Tests failover with three PostgreSQL servers and three hubs, while writers and listeners are active. Each server is
 * killed in turn and a standby is promoted. The old primary then comes back, still acting as a primary.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { Listener } from '../../support/cluster-lab/listener';
import { Writers } from '../../support/cluster-lab/writers';
import { checkHistory } from '../../support/history';
import { backupTarget, hubCommand, logText } from '../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { linesIn } from '../../support/postgres-lab';
import { isPostgresHere, PostgresServer } from '../../support/postgres-server';
import { removeTempDirs, tempDir, until } from '../../support/processes';
import { noteFigures } from '../../support/reliability';

const SCHEMA = 'failover';

describe('failover of PostgreSQL (not run where there is none: install the package postgresql)', () => {
  const servers: PostgresServer[] = [];
  const hubs: HubProcess[] = [];

  before(async function () {
    if (!isPostgresHere) this.skip();
    const primary = await PostgresServer.start();
    // The standbys copy this setting, so whichever server is primary waits for another server to confirm its writes.
    await primary.ask(`alter system set synchronous_standby_names = 'ANY 1 (*)'`);
    servers.push(primary, await primary.addStandby(), await primary.addStandby());
    await primary.ask('select pg_reload_conf()');
  });
  after(async () => {
    for (const hub of hubs) await hub.kill9();
    for (const server of servers) await server.kill9();
    removeTempDirs();
  });

  it('loses or duplicates no acknowledged entry, and no hub follows the old primary', async () => {
    const urlFile = path.join(tempDir('ctx-url'), 'database.url');
    const hosts = servers.map(({ port }) => `127.0.0.1:${port}`).join(',');
    fs.writeFileSync(urlFile, `postgres://ctx@${hosts}/postgres?schema=${SCHEMA}`);
    const start = (dataDir?: string): Promise<HubProcess> =>
      startHub({
        ...(dataDir === undefined ? {} : { dataDir }),
        args: ['--engine', 'postgres', '--engine-url-file', urlFile],
        deadlineMs: 40_000,
      });
    hubs.push(...(await Promise.all([start(), start(), start()])));
    const [first] = hubs;
    const [old, ...standbys] = servers;
    assert.ok(first !== undefined && old !== undefined);
    const tokens = await Promise.all(
      ['a', 'b'].map(async (name) => (await registerClient(first, 'alpha', name)).token),
    );
    const addresses = (): readonly string[] => hubs.map(({ address }) => address);
    const listeners = hubs.map((_, at) => new Listener(`listener-${at}`, tokens[0] ?? '', addresses, at));
    const writers = new Writers({ addresses, tokens, pauseMs: 1, mostEntries: 4 });
    writers.start();
    const killHub = async (at: number): Promise<void> => {
      const { dataDir } = hubs[at] ?? first;
      await hubs[at]?.kill9();
      hubs[at] = await start(dataDir);
    };
    await writers.more(50);
    await killHub(1);

    const [one, other] = standbys;
    assert.ok(one !== undefined && other !== undefined);
    await one.kill9();
    // The other standby confirms the writes.
    await writers.more(50);
    await one.restart();
    await other.kill9();
    await writers.more(50);
    await other.restart();
    await writers.more(50);

    await old.kill9();
    const killed = performance.now();
    // Promote the standby with the most data, as failover tools do.
    const received = async (server: PostgresServer): Promise<bigint> => {
      const [row] = await server.ask<{ bytes: string }>(`select pg_last_wal_receive_lsn() - '0/0'::pg_lsn as bytes`);
      return BigInt(row?.bytes ?? 0);
    };
    const [next, rest] = (await received(one)) >= (await received(other)) ? [one, other] : [other, one];
    await next.promote();
    await rest.follow(next);
    await until('writes go on', () => writers.firstAfter(killed), 60_000);
    noteFigures('PostgreSQL failover', { pauseMs: Math.round((writers.firstAfter(killed) ?? 0) - killed) });

    await old.restart();
    await killHub(2);
    await killHub(0);
    await writers.more(50);
    await writers.stop();
    const lines = await linesIn(next, SCHEMA);
    const last = lines.at(-1)?.sequence;
    await until(
      'the listeners have all of it',
      () => listeners.every(({ seen }) => seen.at(-1)?.sequence === last),
      30_000,
    );
    const seen = await Promise.all(listeners.map((listener) => listener.stop()));
    assert.deepEqual(
      checkHistory({ operations: writers.operations, logs: [{ node: 'database', lines }], listeners: seen }),
      [],
    );
    assert.ok((await linesIn(old, SCHEMA)).length < lines.length, 'the old primary was left alone');
    // The old primary is first in the URL and accepts connections, but no standby confirms its writes.
    for (const { dataDir } of hubs) {
      const { stdout } = await hubCommand(dataDir, 'status');
      assert.match(
        stdout,
        new RegExp(`^Database: .* at 127\\.0\\.0\\.1:${next.port}/.*, synchronous standbys ANY 1`, 'm'),
      );
    }
    const target = backupTarget();
    const copied = await hubCommand(first.dataDir, 'backup', target, '--engine-url-file', urlFile);
    assert.equal(copied.code, 0, copied.stderr);
    assert.deepEqual(
      logText(target),
      lines.map(({ text }) => text),
      'a backup is not from the old primary either',
    );
  });
});
