import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import { mock } from 'node:test';
import { HubError } from '../../../../../core/base/errors';
import { acquireLock, findOriginalLockPath, withLock } from '../../../../../core/machine/files/file-lock';
import { machineId, processStartTime } from '../../../../../core/machine/files/platform';
import { removeTempDirs, tempDir } from '../../../../support/processes';

const locked = (error: unknown): boolean => error instanceof HubError && error.code === 'locked';

/** Returns the PID of a process that has exited. */
function deadPid(): number {
  const { pid } = spawnSync(process.execPath, ['-e', '0']);
  return pid;
}

function plant(file: string, holder: Record<string, unknown>): void {
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(file, JSON.stringify({ nonce: 'abcdef0123456789', machine: machineId(), ...holder }));
}

describe('file lock', () => {
  after(removeTempDirs);

  it('admits one holder at a time, and the next one after release', async () => {
    const file = path.join(tempDir(), 'a', 'lock');
    const lock = await acquireLock(file);
    await assert.rejects(acquireLock(file, { timeoutMs: 30, resourceName: 'DECISIONS.md' }), (error: unknown) => {
      assert.ok(locked(error));
      assert.match(String(error), new RegExp(`Process ${process.pid} is working on DECISIONS.md`));
      return true;
    });
    await lock.release();
    await lock.release();
    await (await acquireLock(file, { timeoutMs: 0 })).release();
    assert.deepEqual(fs.readdirSync(path.dirname(file)), [], 'nothing is left behind');
  });

  it('takes over from a dead process, even if its PID was reused', async () => {
    const file = path.join(tempDir(), 'lock');
    plant(file, { pid: deadPid(), started: '1' });
    await (await acquireLock(file, { timeoutMs: 0 })).release();
    if (processStartTime(process.pid) === undefined) return;
    plant(file, { pid: process.pid, started: '1' });
    await (await acquireLock(file, { timeoutMs: 0 })).release();
    assert.deepEqual(fs.readdirSync(path.dirname(file)), []);
  });

  it('on macOS, leaves the lock to a suspended holder, but not to a process that reused its PID (needs /bin/ps)', async function () {
    if (!fs.existsSync('/bin/ps') || process.platform === 'win32') this.skip();
    const file = path.join(tempDir(), 'lock');
    const { platform } = process;
    Object.defineProperty(process, 'platform', { value: 'darwin' });
    // Move the file system's clock forward, so that the holder has missed its heartbeats.
    const { stat } = fsp;
    mock.method(fsp, 'stat', async (name: string) =>
      Object.assign(await stat(name), { mtimeMs: Date.now() + 120_000 }),
    );
    try {
      plant(file, { nonce: 'a1', pid: process.pid });
      fs.utimesSync(file, new Date(), new Date(Date.now() + 5_000));
      await assert.rejects(acquireLock(file, { timeoutMs: 0 }), locked);
      plant(file, { nonce: 'a2', pid: process.pid });
      fs.utimesSync(file, new Date(), new Date(performance.timeOrigin - 3_600_000));
      await (await acquireLock(file, { timeoutMs: 0 })).release();
    } finally {
      mock.restoreAll();
      Object.defineProperty(process, 'platform', { value: platform });
    }
  });

  it('takes over when a process died while it was taking over', async () => {
    const file = path.join(tempDir(), 'lock');
    plant(file, { pid: deadPid() });
    plant(`${file}.abcdef0123456789.claim`, { nonce: '77', pid: deadPid() });
    await (await acquireLock(file, { timeoutMs: 0 })).release();
    assert.deepEqual(fs.readdirSync(path.dirname(file)), []);
  });

  it('leaves a stale lock to the live process that is about to remove it', async () => {
    const file = path.join(tempDir(), 'lock');
    plant(file, { pid: deadPid() });
    plant(`${file}.abcdef0123456789.claim`, { nonce: '77', pid: process.pid, started: processStartTime(process.pid) });
    // This process must not remove the lock, so the wait ends only at the deadline.
    await assert.rejects(acquireLock(file, { timeoutMs: 50 }), locked);
    assert.ok(fs.existsSync(file));
  });

  it('waits for a holder on another machine until its heartbeat times out', async () => {
    const file = path.join(tempDir(), 'lock');
    plant(file, { pid: deadPid(), machine: 'elsewhere/1' });
    await assert.rejects(acquireLock(file, { timeoutMs: 30 }), locked);
    const longAgo = new Date(Date.now() - 120_000);
    fs.utimesSync(file, longAgo, longAgo);
    await (await acquireLock(file, { timeoutMs: 0 })).release();
  });

  describe('held during another boot of this machine', () => {
    const [host] = machineId().split('/');
    // If the clock was set back after the previous boot, the lock's timestamp is in the future.
    const ahead = new Date(Date.now() + 3_600_000);

    it('is taken over if it has no heartbeat, regardless of timestamps', async () => {
      const file = path.join(tempDir(), 'lock');
      plant(file, { pid: deadPid(), machine: `${host ?? ''}/before` });
      fs.utimesSync(file, ahead, ahead);
      await (await acquireLock(file, { timeoutMs: 0, watchMs: 100 })).release();
      assert.deepEqual(fs.readdirSync(path.dirname(file)), []);
    });

    it('is respected if it has a heartbeat, as from a machine with the same hostname', async () => {
      const file = path.join(tempDir(), 'lock');
      plant(file, { pid: deadPid(), machine: `${host ?? ''}/elsewhere` });
      let touches = 0;
      const touching = setInterval(() => fs.utimesSync(file, ahead, new Date(ahead.getTime() + ++touches)), 5);
      try {
        await assert.rejects(acquireLock(file, { timeoutMs: 0, watchMs: 3_000 }), locked);
        assert.ok(touches > 0);
      } finally {
        clearInterval(touching);
      }
    });

    it('does not watch the heartbeat of another machine', async () => {
      const file = path.join(tempDir(), 'lock');
      plant(file, { pid: deadPid(), machine: 'elsewhere/1' });
      await assert.rejects(acquireLock(file, { timeoutMs: 0, watchMs: 0 }), locked);
    });
  });

  it('treats a half-written lock as being acquired at first, and later as stale', async () => {
    const file = path.join(tempDir(), 'lock');
    fs.writeFileSync(file, '{"non');
    await assert.rejects(acquireLock(file, { timeoutMs: 30 }), locked);
    const longAgo = new Date(Date.now() - 120_000);
    fs.utimesSync(file, longAgo, longAgo);
    await (await acquireLock(file, { timeoutMs: 0 })).release();
  });

  it('cleans up files left by killed processes, but not files in use', async () => {
    const file = path.join(tempDir(), 'lock');
    const longAgo = new Date(Date.now() - 120_000);
    plant(file, { pid: deadPid() });
    for (const name of ['lock.11.new', 'lock.22.claim', 'lock.33.now', 'other']) {
      fs.writeFileSync(path.join(path.dirname(file), name), '');
      fs.utimesSync(path.join(path.dirname(file), name), longAgo, longAgo);
    }
    fs.writeFileSync(`${file}.44.new`, '');
    await (await acquireLock(file, { timeoutMs: 0 })).release();
    assert.deepEqual(fs.readdirSync(path.dirname(file)).sort(), ['lock.44.new', 'other']);
  });

  it('does not steal from a new holder that arrives while a stale lock is being removed', async () => {
    const file = path.join(tempDir(), 'lock');
    plant(file, { pid: deadPid() });
    const arrival = { nonce: '99', pid: process.pid, started: processStartTime(process.pid) };
    const { linkSync } = fs;
    let arrived = false;
    // Right after this process claims the stale lock, another process removes the dead holder's file and takes the
    // lock.
    fs.linkSync = (from, to) => {
      linkSync(from, to);
      if (!String(to).endsWith('.abcdef0123456789.claim')) return;
      plant(file, arrival);
      arrived = true;
    };
    try {
      await assert.rejects(acquireLock(file, { timeoutMs: 0 }), locked);
    } finally {
      fs.linkSync = linkSync;
    }
    assert.ok(arrived);
    assert.equal((JSON.parse(fs.readFileSync(file, 'utf8')) as { nonce: string }).nonce, '99');
  });

  it('distinguishes a copy of the lock from another path to the same file', async () => {
    const folder = tempDir();
    const file = path.join(folder, 'used', 'lock');
    const lock = await acquireLock(file);
    // Windows ignores letter case, so it has another path without a link.
    const other = process.platform === 'win32' ? 'USED' : 'link';
    if (other === 'link') fs.symlinkSync(path.dirname(file), path.join(folder, other));
    fs.cpSync(path.dirname(file), path.join(folder, 'copy'), { recursive: true });
    assert.equal(await findOriginalLockPath(file), undefined);
    assert.equal(await findOriginalLockPath(path.join(folder, other, 'lock')), undefined);
    assert.equal(await findOriginalLockPath(path.join(folder, 'copy', 'lock')), file);
    await lock.release();
    assert.equal(await findOriginalLockPath(path.join(folder, 'copy', 'lock')), undefined);
  });

  it('releases only its own lock', async () => {
    const file = path.join(tempDir(), 'lock');
    const lock = await acquireLock(file);
    plant(file, { nonce: '99', pid: process.pid, started: processStartTime(process.pid) });
    await lock.release();
    assert.ok(fs.existsSync(file), 'another holder, to whom it passed in the meantime');
  });

  it('releases the lock when the callback fails', async () => {
    const file = path.join(tempDir(), 'lock');
    await assert.rejects(
      withLock(file, {}, () => Promise.reject(new Error('no'))),
      /no/,
    );
    await (await acquireLock(file, { timeoutMs: 0 })).release();
  });

  it('provides mutual exclusion when many tasks race for a stale lock', async () => {
    const file = path.join(tempDir(), 'lock');
    plant(file, { pid: deadPid() });
    let inside = 0;
    let done = 0;
    const work = async (): Promise<void> => {
      assert.equal(++inside, 1);
      await new Promise((resolve) => setImmediate(resolve));
      inside--;
      done++;
    };
    await Promise.all(Array.from({ length: 40 }, () => withLock(file, { timeoutMs: 20_000 }, work)));
    assert.equal(done, 40);
  });
});
