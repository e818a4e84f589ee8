/**
 * FM-28: only one hub can run on a data directory at a time. A dead hub never prevents a new one from starting, and
 * `stop` never kills an unrelated process.
 */

import assert from 'node:assert/strict';
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import fs from 'node:fs';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { isProcessAlive } from '../../../core/machine/files/platform';
import { expectHealthy } from '../../support/hub-health';
import { endedStart } from '../../support/hub-log';
import { startHub } from '../../support/hub-process';
import {
  copyWithModes,
  removeTempDirs,
  start,
  tempDir,
  until,
  userEnv,
  type Finished,
  type Running,
} from '../../support/processes';
import { runCommand } from '../../support/run-command';
import { scaled } from '../../support/scale';

const RACES = scaled(3, 20);

/**
 * Returns the command that runs a program as PID 1 in a new PID namespace, as a container does. Returns undefined if
 * this machine can't create PID namespaces.
 */
function containerWrap(): readonly string[] | undefined {
  const options = ['--pid', '--fork', '--mount-proc', '--kill-child'];
  return [options, ['--user', '--map-root-user', ...options]]
    .map((args) => ['unshare', ...args])
    .find(([program = '', ...args]) => spawnSync(program, [...args, 'true']).status === 0);
}

describe('FM-28: one hub per data directory', () => {
  let home: string;
  let dataDir: string;
  let bystander: ChildProcess | undefined;
  const hub = (...args: string[]): Promise<Finished> => runCommand(['hub', ...args], { cwd: home, env: userEnv(home) });
  const startArgs = (): string[] => ['hub', 'start', '--port', '0', '--data-dir', dataDir];

  /** Starts a process that is not a hub. */
  const stranger = (): number => {
    bystander = spawn(process.execPath, ['-e', 'setInterval(() => undefined, 1000)'], { stdio: 'ignore' });
    assert.ok(bystander.pid !== undefined);
    return bystander.pid;
  };

  beforeEach(() => {
    home = tempDir('ctx-lock');
    dataDir = path.join(home, 'data');
  });
  afterEach(() => {
    bystander?.kill('SIGKILL');
    bystander = undefined;
  });
  after(removeTempDirs);

  it('a second hub refuses to start, identifies the first, and leaves it running', async () => {
    const first = await startHub({ dataDir });
    const second = await hub('start', '--port', '0', '--data-dir', dataDir);
    assert.deepEqual([second.code, second.stdout], [73, '']);
    assert.match(second.stderr, new RegExp(`${first.process.process.pid ?? ''}.*ctx hub stop --data-dir`));
    await expectHealthy(first);
    assert.equal((await first.stop()).code, 0);
  });

  it('a copy of a directory in use does not start, and cannot be used to stop the original hub', async () => {
    const first = await startHub({ dataDir });
    const copy = path.join(home, 'copy');
    copyWithModes(dataDir, copy);
    assert.ok(fs.existsSync(path.join(copy, 'hub.lock')));
    const second = await hub('start', '--port', '0', '--data-dir', copy);
    assert.deepEqual([second.code, second.stdout], [73, '']);
    assert.match(
      second.stderr,
      /copy was copied from .*data while a hub was running.*ctx hub backup <dir> --data-dir .*data\./,
    );
    assert.doesNotMatch(second.stderr, /ctx hub stop/);
    assert.equal((await hub('status', '--exit-code', '--data-dir', copy)).code, 3);
    assert.match((await hub('stop', '--data-dir', copy)).stdout, /No hub is running on .*copy\./);
    assert.equal((await hub('status', '--exit-code', '--data-dir', dataDir)).code, 0);
    // Try the same directory through a different path.
    const link = path.join(home, 'link');
    fs.symlinkSync(dataDir, link);
    assert.match((await hub('start', '--port', '0', '--data-dir', link)).stderr, /ctx hub stop --data-dir/);
    assert.equal((await hub('stop', '--data-dir', link)).code, 0);
    assert.equal((await first.process.finished).code, 0);
    // The copied lock refers to the first hub, which has exited.
    const third = await startHub({ dataDir: copy });
    assert.equal((await third.stop()).code, 0);
  });

  it(`exactly one of two racing hubs starts in each of ${RACES} races, even with a stale lock`, async () => {
    for (let race = 0; race < RACES; race++) {
      const racers: Running[] = [0, 1].map(() => start(startArgs(), { cwd: home, env: userEnv(home) }));
      const fates = await Promise.all(
        racers.map((racer) =>
          racer.says(/^Data directory: /m, 30_000).then(
            () => 'serves',
            () => 'refused',
          ),
        ),
      );
      assert.deepEqual([...fates].sort(), ['refused', 'serves'], `race ${race}`);
      const winner = racers[fates.indexOf('serves')];
      const loser = racers[fates.indexOf('refused')];
      assert.equal((await loser?.finished)?.code, 73);
      // Odd-numbered races leave a stale lock for the next pair of hubs.
      winner?.process.kill(race % 2 === 0 ? 'SIGTERM' : 'SIGKILL');
      await winner?.finished;
      assert.equal(fs.existsSync(path.join(dataDir, 'hub.lock')), race % 2 === 1);
    }
  });

  it('the lock and hub.json of a killed hub do not block the next start', async () => {
    const first = await startHub({ dataDir });
    await first.kill9();
    assert.ok(fs.existsSync(path.join(dataDir, 'hub.lock')));
    assert.ok(fs.existsSync(path.join(dataDir, 'hub.json')));
    assert.equal((await hub('status', '--exit-code', '--data-dir', dataDir)).code, 3);
    const second = await startHub({ dataDir });
    assert.equal((await second.stop()).code, 0);
  });

  it('treats a lock as stale if its PID was reused', async function () {
    if (process.platform !== 'linux') this.skip(); // Other systems do not report start times.
    const first = await startHub({ dataDir });
    await first.kill9();
    const lock = path.join(dataDir, 'hub.lock');
    const text = fs.readFileSync(lock, 'utf8');
    const pid = stranger();
    fs.writeFileSync(lock, text.replace(/"pid":\d+/, `"pid":${pid}`));
    assert.notEqual(fs.readFileSync(lock, 'utf8'), text);
    const second = await startHub({ dataDir });
    assert.equal((await second.stop()).code, 0);
    assert.ok(isProcessAlive(pid));
  });

  it('after a reboot, an old lock delays the start only until it proves inactive', async () => {
    const first = await startHub({ dataDir });
    await first.kill9();
    const lock = path.join(dataDir, 'hub.lock');
    const held = JSON.parse(fs.readFileSync(lock, 'utf8')) as { machine: string };
    const machine = `${held.machine.split('/')[0] ?? ''}/the-boot-before`;
    fs.writeFileSync(lock, JSON.stringify({ ...held, machine }));
    const second = await startHub({ dataDir, deadlineMs: 60_000 });
    assert.equal((await second.stop()).code, 0);
  });

  it('stop never signals another process if the PID was reused and the port is closed', async () => {
    const first = await startHub({ dataDir });
    await first.kill9();
    const file = path.join(dataDir, 'hub.json');
    const pid = stranger();
    fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace(/"pid": \d+/, `"pid": ${pid}`));
    const stopped = await hub('stop', '--data-dir', dataDir);
    assert.ok(isProcessAlive(pid));
    assert.equal(stopped.code, 0, stopped.stderr);
    assert.match(stopped.stdout, /No hub is running/);
  });

  it('stop sends neither a request nor the control secret to another program on the old port', async () => {
    const first = await startHub({ dataDir });
    await first.kill9();
    const seen: string[] = [];
    const impostor = http.createServer((request, response) => {
      seen.push(`${request.method ?? ''} ${request.url ?? ''} ${request.headers.authorization ?? ''}`);
      response.end(JSON.stringify({ ok: true, degraded: false, instance: '0'.repeat(16) }));
    });
    let connections = 0;
    impostor.on('connection', () => connections++);
    await new Promise<void>((resolve) => impostor.listen(first.port, '127.0.0.1', resolve));
    assert.equal((impostor.address() as AddressInfo).port, first.port);
    const stopped = await hub('stop', '--data-dir', dataDir);
    await new Promise((resolve) => impostor.close(resolve));
    assert.match(stopped.stdout, /No hub is running/);
    assert.ok(connections > 0);
    assert.deepEqual(seen, []);
  });

  it('a second hub refuses to start when both are PID 1 in separate PID namespaces (Linux, unshare)', async function () {
    const wrap = containerWrap();
    if (wrap === undefined) this.skip();
    const first = await startHub({ dataDir, wrap });
    const second = await endedStart(dataDir, ['--port', '0'], undefined, wrap);
    assert.deepEqual([second.code, second.stdout], [73, '']);
    assert.match(second.stderr, /ctx hub stop --data-dir/);
    assert.match((await hub('stop', '--data-dir', dataDir)).stdout, /has stopped/);
    assert.equal((await first.process.finished).code, 0);
  });

  it('a hub whose lock was taken over exits, reports why, and leaves the lock in place', async () => {
    const first = await startHub({ dataDir });
    const lock = path.join(dataDir, 'hub.lock');
    const taken = fs.readFileSync(lock, 'utf8').replace(/"nonce":"\w+"/, '"nonce":"abcdef0123456789"');
    fs.writeFileSync(lock, taken);
    const ended = await first.process.finished;
    assert.equal(ended.code, 73);
    assert.match(ended.stderr, /^ctx: Another process took over .*hub\.lock.*stopped writing/m);
    assert.equal(fs.readFileSync(lock, 'utf8'), taken);
  });

  it('recreates a manually deleted lock, so that a second hub cannot start', async () => {
    const first = await startHub({ dataDir });
    const lock = path.join(dataDir, 'hub.lock');
    fs.rmSync(lock);
    await until('the lock is back', () => fs.existsSync(lock));
    assert.equal((await hub('start', '--port', '0', '--data-dir', dataDir)).code, 73);
    assert.equal((await first.stop()).code, 0);
    assert.equal(fs.existsSync(lock), false);
  });

  it('a lock truncated by a power failure blocks the start only while it may be fresh', async () => {
    const first = await startHub({ dataDir });
    await first.stop();
    const lock = path.join(dataDir, 'hub.lock');
    fs.writeFileSync(lock, '', { mode: 0o600 });
    const old = new Date(Date.now() - 120_000);
    fs.utimesSync(lock, old, old);
    const second = await startHub({ dataDir });
    assert.equal((await second.stop()).code, 0);
  });
});
