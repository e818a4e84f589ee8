/**
 * FM-20: a full disk causes writes to be rejected atomically, and affects nothing else. Writes resume without a restart
 * once space is freed.
 */

import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { openSession, type HubSession } from '../../../core/client/transport/hub-session';
import type { PublishResult } from '../../../core/model/protocol/responses';
import { diskFaults, diskFaultsImpossible } from '../../support/faults/disk-faults';
import { expectHealth, expectHealthy } from '../../support/hub-health';
import { filledData, hubCommand, logEntries, logFile, published, readJson } from '../../support/hub-log';
import { registerClient, startHub, type HubProcess } from '../../support/hub-process';
import { ctx, removeTempDirs, tempDir, userEnv } from '../../support/processes';
import { connect, DECISION_FIELDS, newProject, succeeded } from '../../support/projects';

const big = (id: string, bytes = 40_000): ReturnType<typeof published> =>
  published(id, `Big ${id}\n\n${'x'.repeat(bytes)}`);

/**
 * Publishes until the hub rejects an entry.
 * @returns the rejection and the number of stored entries
 */
async function fill(session: HubSession): Promise<{ refusal: PublishResult; stored: number }> {
  for (let stored = 0; ; stored++) {
    const [result] = await session.publish([big(`fill-${stored}`)]).catch(refusalOf);
    if (result !== undefined && 'error' in result) return { refusal: result, stored };
  }
}

/** Treats a rejected batch as if the entry in it had been rejected individually. */
function refusalOf(error: unknown): PublishResult[] {
  const { code, message, outcome } = error as { code: 'disk_full'; message: string; outcome: 'refused' };
  return [{ id: '', error: { code, message, outcome, retry: true } }];
}

async function readsGoOn(session: HubSession, entries: number): Promise<void> {
  const seen = new Set<number>();
  let cursor;
  for (let more = true; more;) {
    const page = await session.syncPage({ cursor });
    for (const entry of page.entries) seen.add(entry.sequence);
    ({ cursor, more } = page);
  }
  assert.equal(seen.size, entries);
}

/** The shared test body, which runs once for each way of filling a disk. */
async function fullDiskStory(hub: HubProcess, makeSpace: () => void): Promise<void> {
  const { token } = await registerClient(hub, 'alpha');
  const session = await openSession({ address: hub.address, token });
  const { refusal, stored } = await fill(session);
  assert.ok('error' in refusal);
  assert.deepEqual([refusal.error.code, refusal.error.outcome], ['disk_full', 'refused']);
  const size = fs.statSync(logFile(hub.dataDir)).size;
  assert.equal(logEntries(hub.dataDir).length, stored, 'no half line is left behind');
  await readsGoOn(session, stored);
  await expectHealth(hub, { alerts: ['disk_full'], ready: true });
  const [again] = await session.publish([big('still-full')]).catch(refusalOf);
  assert.ok(again !== undefined && 'error' in again && again.error.code === 'disk_full');
  assert.equal(fs.statSync(logFile(hub.dataDir)).size, size);

  makeSpace();
  const [after] = await session.publish([big('after')]);
  assert.deepEqual(after, { id: 'after', sequence: stored + 1, duplicate: false });
  await expectHealthy(hub);
  await session.close();
  assert.equal((await hub.stop()).code, 0);
  const ids = logEntries(hub.dataDir).map((entry) => entry.id);
  assert.deepEqual(ids.slice(-1), ['after']);
  assert.equal(ids.includes('still-full'), false, 'what was refused never appears');
  assert.equal((await hubCommand(hub.dataDir, 'verify')).code, 0);
}

const missing = (program: string): boolean => spawnSync(program, ['--version']).error !== undefined;

describe('FM-20: disk full', () => {
  after(removeTempDirs);

  for (const [errno, command] of [
    ['ENOSPC', 'full'],
    ['EDQUOT', 'quota'],
  ] as const) {
    it(`${errno} after a partial write (preloaded library)`, async function () {
      const why = diskFaultsImpossible();
      if (why !== undefined) {
        console.log(`      NOT RUN: ${why}`);
        this.skip();
      }
      const faults = diskFaults(tempDir('ctx-faults'));
      const hub = await startHub({ env: faults.env });
      const { token } = await registerClient(hub, 'alpha', 'first@here');
      const session = await openSession({ address: hub.address, token });
      await session.publish([big('before')]);
      faults.command(`${command} entries.jsonl`);
      const [refused] = await session.publish([big('half', 200_000)]).catch(refusalOf);
      assert.ok(refused !== undefined && 'error' in refused);
      assert.deepEqual([refused.error.code, refused.error.outcome], ['disk_full', 'refused']);
      await readsGoOn(session, 1);
      faults.clear();
      const [after] = await session.publish([big('half', 200_000)]);
      assert.deepEqual(after, { id: 'half', sequence: 2, duplicate: false });
      await session.close();
      assert.equal((await hub.stop()).code, 0);
      assert.equal((await hubCommand(hub.dataDir, 'verify')).code, 0);
    });
  }

  it('a file size limit that is lifted later (ulimit -f)', async function () {
    if (process.platform !== 'linux' || missing('prlimit')) {
      console.log('      NOT RUN: needs Linux and prlimit');
      this.skip();
    }
    const wrap = ['bash', '-c', 'ulimit -S -f 300; exec "$@"', 'bash'];
    const hub = await startHub({ wrap });
    const pid = String(hub.process.process.pid);
    await fullDiskStory(hub, () => {
      execFileSync('prlimit', ['--pid', pid, '--fsize=unlimited:']);
    });
  });

  it('a file system that fills up and is then freed (tmpfs; root only)', async function () {
    const mount = tempDir('ctx-full');
    const isRoot = process.platform === 'linux' && process.getuid?.() === 0;
    if (!isRoot || spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=1m', 'tmpfs', mount]).status !== 0) {
      console.log('      NOT RUN: needs root and the right to mount');
      this.skip();
    }
    try {
      const ballast = path.join(mount, 'ballast');
      fs.writeFileSync(ballast, Buffer.alloc(400_000));
      const hub = await startHub({ dataDir: path.join(mount, 'data') });
      await fullDiskStory(hub, () => fs.rmSync(ballast));
    } finally {
      execFileSync('umount', ['-l', mount]);
    }
  });

  it('refuses to start with exit code 74, and truncates nothing, if there is no room to save a torn tail', async function () {
    if (process.platform !== 'linux') {
      console.log('      NOT RUN: needs Linux (ulimit -f)');
      this.skip();
    }
    const dataDir = await filledData(2, 'kill9');
    const tail = Buffer.alloc(200_000, 'x');
    fs.appendFileSync(logFile(dataDir), tail);
    const before = fs.readFileSync(logFile(dataDir));
    const home = path.dirname(dataDir);
    const args = ['hub', 'start', '--port', '0', '--data-dir', dataDir];
    const wrap = ['bash', '-c', 'ulimit -f 100; exec "$@"', 'bash'];
    const refused = await ctx(args, { cwd: home, env: userEnv(home), wrap });
    assert.equal(refused.code, 74, refused.stderr);
    assert.match(refused.stderr, /200000 unacknowledged bytes.*Free at least 200000 bytes/);
    assert.deepEqual(fs.readFileSync(logFile(dataDir)), before);
    assert.deepEqual(
      fs.readdirSync(dataDir).filter((name) => name.includes('partial')),
      [],
    );
    const hub = await startHub({ dataDir });
    assert.equal((await hub.stop()).code, 0);
    assert.equal(logEntries(dataDir).length, 2);
  });

  it('rejects a registration on a full disk, and changes nothing', async function () {
    const why = diskFaultsImpossible();
    if (why !== undefined) {
      console.log(`      NOT RUN: ${why}`);
      this.skip();
    }
    const faults = diskFaults(tempDir('ctx-faults'));
    const hub = await startHub({ env: faults.env });
    await registerClient(hub, 'alpha', 'one@here');
    const before = readJson(path.join(hub.dataDir, 'clients.json'));
    faults.command('full clients.json.new');
    await assert.rejects(registerClient(hub, 'alpha', 'two@here'), /disk/);
    assert.deepEqual(readJson(path.join(hub.dataDir, 'clients.json')), before);
    faults.clear();
    await registerClient(hub, 'alpha', 'two@here');
    assert.equal((await hub.stop()).code, 0);
  });

  for (const name of ['hub.id', 'meta.json']) {
    it(`reports that there is no room for ${name} on first start, in the foreground and as a daemon, then starts once there is`, async function () {
      const why = diskFaultsImpossible();
      if (why !== undefined) {
        console.log(`      NOT RUN: ${why}`);
        this.skip();
      }
      const home = tempDir('ctx-first-start');
      const dataDir = path.join(home, 'data');
      const faults = diskFaults(tempDir('ctx-faults'));
      const start = ['hub', 'start', '--port', '0', '--data-dir', dataDir];
      for (const args of [start, [...start, '--daemon']]) {
        faults.command(`full ${name}`);
        const refused = await ctx(args, { cwd: home, env: { ...userEnv(home), ...faults.env } });
        assert.deepEqual([refused.code, refused.stdout], [74, ''], refused.stderr);
        assert.match(refused.stderr, new RegExp(`^ctx: [^\\n]*${name}[^\\n]*no space left[^\\n]*Free some`, 'm'));
        assert.doesNotMatch(refused.stderr, /^ +at /m);
        faults.clear();
      }
      const hub = await startHub({ dataDir });
      assert.equal((await hub.stop()).code, 0);
    });
  }

  it('reports and rolls back a partial outbox write, then shares the entry once there is space', async function () {
    const why = diskFaultsImpossible();
    if (why !== undefined) {
      console.log(`      NOT RUN: ${why}`);
      this.skip();
    }
    const hub = await startHub();
    const project = await newProject('alpha');
    await connect(project, hub);
    assert.equal((await hub.stop()).code, 0);
    const faults = diskFaults(tempDir('ctx-faults'));
    const env = { ...project.env, ...faults.env };
    faults.command('full outbox.jsonl');
    const add = ['add', 'decision', 'Half', ...DECISION_FIELDS];
    const failed = await ctx([...add, '--share'], { cwd: project.dir, env });
    assert.equal(failed.code, 75, failed.stderr);
    assert.match(failed.stderr, /saved locally, not shared: Cannot write .*outbox\.jsonl: no space left/);
    const [, id = ''] = /Run "ctx share --id (\S+)" later/.exec(failed.stderr) ?? [];
    assert.match(project.read('DECISIONS.md'), /Half/);
    assert.equal(project.read('hub/outbox.jsonl'), '');
    faults.clear();
    const again = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });
    succeeded(await project.ctx(['connection', 'publish', '--id', id]));
    assert.deepEqual(
      logEntries(hub.dataDir).map((entry) => entry.id),
      [id],
    );
    assert.equal((await again.stop()).code, 0);
  });
});
