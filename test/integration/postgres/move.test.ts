/**
 * Moving a hub from its data directory to a database and back preserves its IDs, sequence numbers, digests, clients and
 * cursors.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openSession } from '../../../core/client/transport/hub-session';
import { backupTarget, hubCommand, logEntries, logText, openHub, published } from '../../support/hub-log';
import { startHub } from '../../support/hub-process';
import { joined, operate } from '../../support/people';
import { isPostgresHere, PostgresServer } from '../../support/postgres-server';
import { type Finished, removeTempDirs, tempDir } from '../../support/processes';
import { logOf } from '../../support/projects';
import { story } from '../../support/story';
import { formatAdr, type MirrorList, newUpstream } from '../../support/upstream';

story('file → PostgreSQL → file (not run where there is none: install the package postgresql)', () => {
  let server: PostgresServer;
  let urlFile: string;

  before(async function () {
    if (!isPostgresHere) this.skip();
    server = await PostgresServer.start();
    urlFile = path.join(tempDir('ctx-url'), 'database.url');
    fs.writeFileSync(urlFile, server.url('moved'), { mode: 0o600 });
  });
  after(async () => {
    await (server as PostgresServer | undefined)?.stop();
    removeTempDirs();
  });

  it('preserves every byte and client, and a listener resumes from its cursor', async () => {
    const { hub, token, session } = await openHub('alpha');
    const { dataDir } = hub;
    const draft = { ...published('e-3'), meta: { draft: 'try-air' } };
    await session.publish([published('e-1'), published('e-2', 'Quotes " \\ \u{1F600}\n\n\ttab'), draft]);
    const before = (await session.status()).head;
    session.terminate();
    await hub.stop();
    const move = (): Promise<Finished> => hubCommand(dataDir, 'move', '--engine-url-file', urlFile);
    const moved = await move();
    assert.equal(moved.code, 0, moved.stderr);
    assert.match(
      moved.stdout,
      /^Moved the hub, up to sequence 3, and 1 client to 127\.0\.0\.1:\d+\/postgres \(schema moved\)$/m,
    );
    assert.equal((await move()).code, 0, 'done again it changes nothing');

    // It must not be possible to start a second hub from the old data directory.
    const alone = await hubCommand(dataDir, 'start', '--port', '0');
    assert.equal(alone.code, 78);
    assert.match(alone.stderr, /in the database at 127\.0\.0\.1.*--engine postgres/);

    const over = await startHub({ dataDir, args: ['--engine', 'postgres', '--engine-url-file', urlFile] });
    const again = await openSession({ address: over.address, token });
    const heard: string[] = [];
    await again.listen(before, undefined, ({ entries }) => {
      heard.push(...entries.map(({ id }) => id));
    });
    const [duplicate, fresh] = await again.publish([published('e-1'), published('e-4')]);
    assert.deepEqual(duplicate, { id: 'e-1', sequence: 1, duplicate: true });
    assert.deepEqual(fresh, { id: 'e-4', sequence: 4, duplicate: false });
    const { head } = await again.status();
    again.terminate();

    const target = backupTarget();
    const wrong = await hubCommand(dataDir, 'backup', target);
    assert.match(wrong.stderr, /--engine-url-file/, 'without the URL it says what is missing');
    const copied = await hubCommand(dataDir, 'backup', target, '--engine-url-file', urlFile);
    assert.equal(copied.code, 0, copied.stderr);
    await over.stop();
    assert.deepEqual(logText(target).slice(0, 3), logText(dataDir));
    assert.deepEqual(logEntries(target)[2]?.meta, draft.meta);
    assert.ok(fs.existsSync(path.join(target, 'audit.jsonl')), 'with the audit log of this machine');

    assert.equal((await hubCommand(target, 'confirm-access')).code, 0);
    const back = await openHub('beta', target);
    const own = await openSession({ address: back.hub.address, token });
    assert.deepEqual((await own.status()).head, head);
    assert.deepEqual(heard, ['e-4']);
    for (const connection of [own, back.session]) connection.terminate();
    await back.hub.stop();
  });

  it("keeps a mirror running, and the database's backup has it", async () => {
    const file = path.join(tempDir('ctx-url'), 'database.url');
    fs.writeFileSync(file, server.url('mirrored'), { mode: 0o600 });
    const hub = await startHub();
    const upstream = newUpstream('shop', { 'docs/adr/0001-cron.md': formatAdr('Use cron') });
    await operate(hub, 'mirror', upstream.dir, '--yes');
    await hub.stop();
    await operate(hub, 'move', '--engine-url-file', file);
    const moved = await startHub({ dataDir: hub.dataDir, args: ['--engine', 'postgres', '--engine-url-file', file] });
    upstream.merge({ 'docs/adr/0002-queue.md': formatAdr('Use a queue') });
    await operate(moved, 'mirror', '--now');
    const backup = path.join(tempDir('ctx-backup'), 'backup');
    await operate(moved, 'backup', backup, '--engine-url-file', file);
    await moved.stop();
    const copy = await startHub({ dataDir: backup });
    const { mirrors } = await operate<MirrorList>(copy, 'mirror');
    await copy.stop();
    assert.deepEqual([mirrors.map(({ state }) => state), logOf(copy).length], [['paused'], 2]);
  });

  it('restores a backup through a folder, as the messages suggest, without readmitting removed users', async () => {
    const file = path.join(tempDir('ctx-url'), 'database.url');
    const over = (schema: string): readonly string[] => {
      fs.writeFileSync(file, server.url(schema), { mode: 0o600 });
      return ['--engine-url-file', file];
    };
    const done = async (dataDir: string, ...args: readonly string[]): Promise<void> => {
      const { code, stderr } = await hubCommand(dataDir, ...args);
      assert.equal(code, 0, stderr);
    };
    const hub = await startHub({ args: ['--engine', 'postgres', ...over('lost')] });
    const leaver = await joined(hub, 'fay');
    const backup = backupTarget();
    const { stderr: advice } = await hubCommand(hub.dataDir, 'backup', backup, ...over('lost'));
    await operate(hub, 'remove', 'fay');
    await hub.stop();

    const refused = await hubCommand(hub.dataDir, 'restore', backup, '--yes');
    assert.equal(refused.code, 78);
    const [, folderStep = '', audit = ''] =
      /(ctx hub restore \S+ --data-dir <folder> --audit-file (\S+))\. /.exec(refused.stderr) ?? [];
    assert.match(refused.stderr, /ctx hub move --data-dir <folder> --engine-url-file <file>/);
    assert.ok(folderStep.includes(backup), refused.stderr);
    // A hub that starts in the backup's folder would let fay in again.
    assert.doesNotMatch(advice, /ctx hub start/);
    assert.ok(advice.includes(folderStep), advice);
    const folder = path.join(tempDir('ctx-restored'), 'data');
    await done(folder, 'restore', backup, '--audit-file', audit, '--yes', '--confirm-access');
    await done(folder, 'move', ...over('restored'));
    const again = await startHub({ dataDir: folder, args: ['--engine', 'postgres', ...over('restored')] });
    const { people } = await operate<{ people: readonly { name: string; removed_at?: string }[] }>(again, 'people');
    assert.deepEqual(
      people.map(({ name, removed_at }) => [name, removed_at !== undefined]),
      [['fay', true]],
    );
    assert.notEqual((await leaver.run('shop', 'connection', 'register', again.address)).code, 0);
    await again.stop();
  });

  it('rejects a schema that contains another hub, and leaves the data directory unchanged', async () => {
    const { hub, session } = await openHub('gamma');
    session.terminate();
    await hub.stop();
    const refused = await hubCommand(hub.dataDir, 'move', '--engine-url-file', urlFile);
    assert.equal(refused.code, 78);
    assert.match(refused.stderr, /contains another hub with 4 entries.*\?schema=<name>/);
    await (await startHub({ dataDir: hub.dataDir })).stop();
  });
});
