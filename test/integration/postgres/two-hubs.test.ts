/**
 * Tests two real hub processes that share a database. If either process is killed, publishers and listeners lose
 * nothing.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openSession } from '../../../core/client/transport/hub-session';
import { Listener } from '../../support/cluster-lab/listener';
import { Writers } from '../../support/cluster-lab/writers';
import { filesWith } from '../../support/files-with';
import { checkHistory } from '../../support/history';
import { published } from '../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { freePort } from '../../support/ports';
import { linesIn } from '../../support/postgres-lab';
import { isPostgresHere, PostgresServer } from '../../support/postgres-server';
import { type Finished, removeTempDirs, tempDir, until, userEnv } from '../../support/processes';
import { runCommand } from '../../support/run-command';
import { scaled } from '../../support/scale';

describe('two hubs over one PostgreSQL (not run where there is none: install the package postgresql)', () => {
  let server: PostgresServer;
  let urlFile: string;
  let first: HubProcess;
  let second: HubProcess;

  const start = (dataDir: string, ...args: string[]): Promise<HubProcess> =>
    startHub({
      dataDir,
      args: ['--engine', 'postgres', '--engine-url-file', urlFile, '--secrets', path.dirname(urlFile), ...args],
    });
  const hubCommand = (hub: HubProcess, ...args: readonly string[]): Promise<Finished> => {
    const home = path.dirname(hub.dataDir);
    return runCommand(['hub', ...args, '--data-dir', hub.dataDir], { cwd: home, env: userEnv(home) });
  };

  before(async function () {
    if (!isPostgresHere) this.skip();
    server = await PostgresServer.start();
    urlFile = path.join(tempDir('ctx-url'), 'database.url');
    fs.writeFileSync(urlFile, `${server.url('two_hubs')}\n`, { mode: 0o600 });
    // Start the two hubs concurrently, so that both try to create the shared hub key and admin token.
    const begin = (): Promise<HubProcess> => start(path.join(tempDir('ctx-hub'), 'data'));
    [first, second] = await Promise.all([begin(), begin()]);
    assert.equal(first.adminToken, second.adminToken);
  });
  after(async () => {
    for (const hub of [first, second] as (HubProcess | undefined)[]) await hub?.kill9();
    await (server as PostgresServer | undefined)?.stop();
    removeTempDirs();
  });

  // This comes before any hub is killed, because a killed process is counted for another 20 seconds.
  it('status and doctor show the database and the number of hubs, but never the password', async () => {
    // Each hub counts the other hubs every few seconds.
    const shown = await until('it knows of the other one', async () => {
      const status = await hubCommand(first, 'status');
      return !status.stdout.includes('; 1 hub process') && status;
    });
    assert.match(shown.stdout, /^Version: .*engine postgres$/m);
    const place = new RegExp(
      `^Database: +PostgreSQL \\S+.* at 127\\.0\\.0\\.1:${server.port}/postgres, no synchronous standby; 2 hub processes$`,
      'm',
    );
    assert.match(shown.stdout, place);
    const home = path.dirname(first.dataDir);
    const checked = await runCommand(['doctor'], {
      cwd: home,
      env: userEnv(home, { CTX_HUB_DATA_DIR: first.dataDir }),
    });
    assert.match(
      checked.stdout,
      /^ok +local hub .* engine postgres, PostgreSQL .* no synchronous standby; 2 hub processes$/m,
    );
    const { token } = await registerClient(first, 'alpha', 'curious');
    const session = await openSession({ address: first.address, token });
    assert.equal((await session.status()).database, undefined, 'clients are not told where it is');
    session.terminate();
  });

  it('loses, duplicates and reorders nothing when one hub is repeatedly killed under load', async () => {
    let addresses = [first.address, second.address];
    const tokens = await Promise.all(
      ['a', 'b', 'c'].map(async (client) => (await registerClient(first, 'alpha', `${client}@here`)).token),
    );
    const listeners = addresses.map((_, at) => new Listener(`listener-${at}`, tokens[0] ?? '', () => addresses, at));
    const writers = new Writers({ addresses: () => addresses, tokens, pauseMs: 1, mostEntries: 4 });
    writers.start();
    for (let round = 0; round < scaled(2, 20); round++) {
      await writers.more(100);
      assert.equal((await second.kill9()).signal, 'SIGKILL');
      await writers.more(100);
      second = await start(second.dataDir);
      addresses = [first.address, second.address];
    }
    await writers.more(100);
    await writers.stop();
    const lines = await linesIn(server, 'two_hubs');
    const last = lines.at(-1)?.sequence;
    await until('the listeners have all of it', () => listeners.every(({ seen }) => seen.at(-1)?.sequence === last));
    const seen = await Promise.all(listeners.map((listener) => listener.stop()));
    assert.deepEqual(
      checkHistory({ operations: writers.operations, logs: [{ node: 'database', lines }], listeners: seen }),
      [],
    );
  });

  it('every hub exits with 65 after a restore to an older state, and notifies listeners once restarted', async () => {
    const { token } = await registerClient(first, 'gamma');
    const session = await openSession({ address: first.address, token });
    await session.publish([published('kept')]);
    const [backup] = await server.ask<{ sequence: string; digest: string }>('select * from two_hubs.hub');
    assert.ok(backup !== undefined);
    await session.publish([published('lost')]);
    const { head } = await session.status();
    const elsewhere = await openSession({ address: second.address, token });
    await until('the other has it too', async () => (await elsewhere.status()).head.sequence === head.sequence);
    await server.ask(`delete from two_hubs.entries where sequence > ${backup.sequence};
      update two_hubs.hub set sequence = ${backup.sequence}, digest = '${backup.digest}'`);
    const ended = await Promise.all([first.process.finished, second.process.finished]);
    assert.deepEqual(
      ended.map(({ code }) => code),
      [65, 65],
    );
    assert.match(ended[0].stderr, /restored to an older state/);
    first = await start(first.dataDir);
    second = await start(second.dataDir);
    const again = await openSession({ address: first.address, token });
    await assert.rejects(
      again.listen(head, undefined, () => undefined),
      { code: 'diverged' },
    );
    again.terminate();
  });

  it('T16: retracted text is removed from all rows immediately, and from all table files after "vacuum full"', async () => {
    const text = 'the vault is behind the clock';
    const { token } = await registerClient(first, 'vault');
    const [writer, reader] = await Promise.all([first, second].map(({ address }) => openSession({ address, token })));
    assert.ok(writer !== undefined && reader !== undefined);
    await writer.publish([published('leaked', text)]);
    // Make the server collect statistics about the rows.
    await server.ask('analyze');
    const held = async (): Promise<readonly string[]> => {
      await server.ask('checkpoint');
      return filesWith(path.join(server.folder, 'data', 'base'), text);
    };
    assert.notDeepEqual(await held(), []);
    assert.match((await hubCommand(second, 'redact', 'vault/leaked')).stdout, /write-ahead log/);
    assert.ok(!(await linesIn(server, 'two_hubs')).some((line) => line.text.includes(text)));
    const { entries } = await reader.syncPage({});
    assert.ok(!entries.some(({ content }) => content.includes(text)));
    for (const session of [writer, reader]) await session.close();
    await server.ask('vacuum (full, analyze)');
    assert.deepEqual(await held(), []);
  });

  it('a client registered on one hub is accepted by the other, and disconnected there when revoked', async () => {
    const { token, clientId } = await registerClient(first, 'beta');
    const session = await openSession({ address: second.address, token });
    const revoked = await hubCommand(first, 'client', 'revoke', clientId);
    assert.equal(revoked.code, 0, revoked.stderr);
    await session.closed.catch(() => undefined);
    await assert.rejects(openSession({ address: second.address, token }), { code: 'unauthenticated' });
  });

  it('a hub that restarts after a crash lists its address and its audit lines once', async () => {
    const port = await freePort();
    for (let restart = 0; restart < 2; restart++) {
      await second.kill9();
      second = await start(second.dataDir, '--port', String(port), '--advertise', `127.0.0.1:${port}`);
    }
    const invited = await hubCommand(second, 'invite', 'newcomer', '--json');
    assert.ok(invited.stdout.includes(`"${second.address}/`), invited.stdout);
    const { lines } = JSON.parse((await hubCommand(second, 'audit', '--json')).stdout) as { lines: unknown[] };
    const invitations = lines.map((line) => JSON.stringify(line)).filter((line) => line.includes('newcomer'));
    assert.equal(invitations.length, 1, invitations.join('\n'));
  });

  it('a new admin token applies to all hubs', async () => {
    const { adminToken: old, address } = second;
    const rotated = await hubCommand(first, 'token', 'rotate', '--json');
    assert.match(rotated.stderr, /The old token still works on each other node that has its own copy/);
    const { token } = JSON.parse(rotated.stdout) as { token: string };
    const session = await until('the new one is known', () => openSession({ address, token }).catch(() => undefined));
    await assert.rejects(openSession({ address, token: old }), { code: 'unauthenticated' });
    await session.close();
  });
});
