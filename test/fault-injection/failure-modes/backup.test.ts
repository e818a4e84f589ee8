/**
 * FM-29, hub side: a backup of a running hub is consistent and verified. The restored hub detects cursors that don't
 * belong to its history.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openSession } from '../../../core/client/transport/hub-session';
import {
  backupTarget,
  filledData,
  hubCommand,
  logEntries,
  logFile,
  logText,
  openHub,
  publishEach,
  published,
  readJson,
  startInCopy,
} from '../../support/hub-log';
import { registerClient, startHub } from '../../support/hub-process';
import { copyWithModes, removeTempDirs, tempDir } from '../../support/processes';

describe('FM-29: backup', () => {
  after(removeTempDirs);

  it('backs up a hub under load as a valid, startable prefix of its log, with its clients', async () => {
    const hub = await startHub({ args: ['--no-rate-limit'] });
    const { token } = await registerClient(hub, 'alpha');
    const session = await openSession({ address: hub.address, token });
    const publisher = { done: false };
    let acknowledged = 0;
    const publishing = (async () => {
      while (!publisher.done) {
        await session.publish([published(`b-${acknowledged}`)]);
        acknowledged++;
      }
    })();
    const backups = [];
    for (let i = 0; i < 3; i++) {
      const target = backupTarget();
      const least = acknowledged;
      const { code, stdout, stderr } = await hubCommand(hub.dataDir, 'backup', target, '--json');
      assert.equal(code, 0, stderr);
      const { entries } = JSON.parse(stdout) as { entries: number };
      assert.ok(entries >= least && entries <= acknowledged + 1, `${least} ≤ ${entries} ≤ ${acknowledged}`);
      assert.equal((await hubCommand(target, 'verify')).code, 0);
      backups.push({ target, entries });
    }
    publisher.done = true;
    await publishing;
    await session.close();
    await hub.stop();
    const all = logText(hub.dataDir);
    for (const { target, entries } of backups) {
      assert.deepEqual(logText(target), all.slice(0, entries));
      assert.equal(fs.statSync(target).mode & 0o077, 0);
      assert.equal(fs.existsSync(path.join(target, 'admin.token')), false);
      const restored = await startInCopy({ dataDir: target });
      await publishEach(restored, token, [published('restored')]);
      assert.equal((await restored.stop()).code, 0);
    }
  });

  it('reports cursors ahead of a restored backup, or from the lost history, as diverged', async () => {
    const { hub, token, session: ahead } = await openHub('alpha');
    await publishEach(hub, token, [published('e-1'), published('e-2')]);
    const target = backupTarget();
    assert.equal((await hubCommand(hub.dataDir, 'backup', target)).code, 0);
    await publishEach(hub, token, [published('e-3'), published('e-4')]);
    const { cursor } = await ahead.syncPage({});
    const early = logEntries(hub.dataDir)[1];
    await ahead.close();
    await hub.stop();
    fs.rmSync(hub.dataDir, { recursive: true });
    copyWithModes(target, hub.dataDir);

    const restored = await startInCopy({ dataDir: hub.dataDir });
    const session = await openSession({ address: restored.address, token });
    const diverged = (error: unknown): boolean => (error as { code?: string }).code === 'diverged';
    await assert.rejects(session.syncPage({ cursor }), diverged);
    await publishEach(restored, token, [published('x-3'), published('x-4'), published('x-5')]);
    await assert.rejects(session.syncPage({ cursor }), diverged, 'the same sequence, another history');
    const page = await session.syncPage({ cursor: { sequence: 2, digest: early?.digest ?? '' } });
    assert.deepEqual(
      page.entries.map((entry) => entry.id),
      ['x-3', 'x-4', 'x-5'],
    );
    await session.close();
    await restored.stop();
  });

  it('backs up a stopped hub and a crashed hub without its torn tail, but not a corrupt one', async () => {
    const stopped = await filledData(3);
    const first = backupTarget();
    assert.equal((await hubCommand(stopped, 'backup', first)).code, 0);
    assert.deepEqual(logText(first), logText(stopped));

    const crashed = await filledData(3, 'kill9');
    fs.appendFileSync(logFile(crashed), '{"id":"half');
    const second = backupTarget();
    assert.equal((await hubCommand(crashed, 'backup', second)).code, 0);
    assert.equal(logText(second).length, 3);
    assert.equal(readJson(path.join(second, 'meta.json'))['closed'], true);
    assert.equal((await hubCommand(second, 'verify')).code, 0);

    fs.writeFileSync(logFile(stopped), fs.readFileSync(logFile(stopped), 'utf8').replace('Body', 'Bode'));
    const third = backupTarget();
    const refused = await hubCommand(stopped, 'backup', third);
    assert.equal(refused.code, 65);
    assert.match(refused.stderr, /line 1 at byte 0/);
    assert.equal(fs.existsSync(path.join(third, 'meta.json')), false);
  });

  it('fails if the log was corrupted while the hub was running', async () => {
    const dataDir = await filledData(5);
    const hub = await startHub({ dataDir });
    const text = fs.readFileSync(logFile(dataDir), 'utf8').replace('Title of e-2', 'Title of x-2');
    fs.writeFileSync(logFile(dataDir), text);
    const target = backupTarget();
    const { code, stderr } = await hubCommand(dataDir, 'backup', target);
    assert.deepEqual([code, stderr.includes('corrupt, so no backup was made')], [65, true]);
    assert.deepEqual(fs.readdirSync(target), []);
    await hub.stop();
  });

  it('rejects a destination inside the data directory', async () => {
    const dataDir = await filledData(2);
    for (const name of ['copy', 'entries.bak', '.']) {
      const { code, stderr } = await hubCommand(dataDir, 'backup', path.join(dataDir, name));
      assert.deepEqual([code, stderr.includes('is inside the data directory')], [64, true], stderr);
    }
    assert.equal(fs.existsSync(path.join(dataDir, 'copy')), false);
  });

  it('rejects a destination with a missing parent folder, which may be an unmounted disk', async () => {
    const dataDir = await filledData(1);
    const parent = path.join(tempDir('ctx-backup'), 'mounted');
    const { code, stderr } = await hubCommand(dataDir, 'backup', path.join(parent, 'monday'));
    assert.deepEqual(
      [code, stderr.includes(`The directory ${parent} does not exist. Create it first`)],
      [73, true],
      stderr,
    );
    assert.equal(fs.existsSync(parent), false);
  });

  it('says that a folder to restore has no backup, and names the newest complete one inside it', async () => {
    const dataDir = await filledData(1);
    const folder = path.join(tempDir('ctx-backup'), 'nightly');
    const assertRejected = async (message: string): Promise<void> => {
      const { code, stderr } = await hubCommand(dataDir, 'restore', folder, '--yes');
      assert.deepEqual([code, stderr.includes(message), stderr.includes('--data-dir')], [64, true, false], stderr);
    };
    await assertRejected(`${folder} does not contain a backup.`);
    fs.mkdirSync(folder);
    await assertRejected(`${folder} does not contain a backup.`);

    for (let count = 0; count < 2; count++) await hubCommand(dataDir, 'backup', folder, '--keep', '2');
    const newestName = fs.readdirSync(folder).sort()[1] ?? '';
    // An interrupted backup leaves a directory without meta.json.
    fs.mkdirSync(path.join(folder, 'ctx-hub-29990101T000000000Z'));
    await assertRejected(`such as the newest: ${path.join(folder, newestName)}`);
  });

  it('never overwrites existing files', async () => {
    const dataDir = await filledData(1);
    const target = tempDir('ctx-backup');
    fs.writeFileSync(path.join(target, 'precious'), 'x');
    const { code } = await hubCommand(dataDir, 'backup', target);
    assert.equal(code, 73);
    assert.deepEqual(fs.readdirSync(target), ['precious']);
  });
});
