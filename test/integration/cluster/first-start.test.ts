/**
 * Tests what an operator sees when starting a cluster for the first time, and when restarting a node with different
 * flags.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { freePorts, secretFileIn } from '../../support/cluster-processes';
import { ctx, removeTempDirs, start, tempDir, until, userEnv, type Running } from '../../support/processes';
import { runCommand } from '../../support/run-command';
import { story } from '../../support/story';

story('the first start of a cluster', () => {
  const folder = tempDir('ctx-first');
  const secretFile = secretFileIn(folder);
  const options = { cwd: folder, env: userEnv(folder) };
  const dirs = ['a', 'b'].map((name) => path.join(folder, name));
  const started: Running[] = [];
  let ports: readonly number[] = [];

  const startArgs = (at: number, ...more: readonly string[]): string[] => [
    ...['hub', 'start', '--data-dir', dirs[at] ?? '', '--port', String(ports[at])],
    ...['--cluster-secret-file', secretFile, ...more],
  ];
  const startFirst = (at: number, more: readonly string[] = ['--daemon']): Running => {
    const addresses = ports.map((port) => `127.0.0.1:${port}`);
    const own = ['--advertise', addresses[at] ?? '', '--peers', addresses.join(',')];
    const running = start(startArgs(at, ...more, ...own), options);
    started.push(running);
    return running;
  };
  const stop = (): Promise<unknown> =>
    Promise.all(dirs.map((dir) => runCommand(['hub', 'stop', '--data-dir', dir], options)));

  before(async () => {
    ports = await freePorts(dirs.length);
  });
  after(async () => {
    for (const child of started) child.process.kill('SIGINT');
    await Promise.all(started.map(({ finished }) => finished));
    await stop();
    removeTempDirs();
  });

  it('is canceled by an interrupt, and leaves no process behind', async () => {
    const alone = startFirst(0);
    await alone.says(/Waiting for the other nodes/, 60_000);
    alone.process.kill('SIGINT');
    const { code, stderr } = await alone.finished;
    assert.equal(code, 69);
    assert.match(stderr, /canceled before the cluster formed/);
    const lock = path.join(dirs[0] ?? '', 'hub.lock');
    await until('its process has ended', () => !fs.existsSync(lock), 60_000);
  });

  it('as a waiting daemon: `ctx hub status` lists the missing nodes, and `ctx hub stop` leaves nothing behind', async () => {
    const waiting = startFirst(0);
    await waiting.says(/Waiting for the other nodes/, 60_000);
    const dir = ['--data-dir', dirs[0] ?? ''];
    const told = new RegExp(`not part of a cluster yet\\. Waiting for the other nodes: 127.0.0.1:${ports[1]}`);
    const shown = await until(
      'it can be asked',
      async () => {
        const answer = await runCommand(['hub', 'status', '--exit-code', ...dir], options);
        return answer.code === 3 ? undefined : answer;
      },
      60_000,
    );
    assert.deepEqual([shown.code, shown.stderr], [1, '']);
    assert.match(shown.stdout, told);
    const asJson = await runCommand(['hub', 'status', '--json', ...dir], options);
    assert.match(asJson.stdout, /"state":"waiting".*"waiting":"Waiting for the other nodes/);
    const refused = await runCommand(['hub', 'peer', 'list', ...dir], options);
    assert.equal(refused.code, 69);
    assert.match(refused.stderr, /is not ready yet\. Waiting for the other nodes/);
    const stopped = await runCommand(['hub', 'stop', ...dir], options);
    assert.deepEqual([stopped.code, stopped.stderr], [0, '']);
    assert.match(stopped.stdout, /has stopped/);
    assert.equal((await waiting.finished).code, 69);
    for (const name of ['hub.lock', 'hub.json']) assert.ok(!fs.existsSync(path.join(dirs[0] ?? '', name)), name);
    assert.match((await runCommand(['hub', 'status', '--exit-code', ...dir], options)).stdout, /not running/);
  });

  it('while waiting in the foreground: a stop or a signal exits with 0, as for a serving hub', async () => {
    for (const end of ['stop', 'SIGTERM'] as const) {
      const waiting = startFirst(0, []);
      await until(
        'it waits',
        async () => {
          const { stdout } = await runCommand(['hub', 'status', '--data-dir', dirs[0] ?? ''], options);
          return stdout.includes('Waiting for');
        },
        60_000,
      );
      // A remote status check also shows that the node is running but not serving clients.
      const remote = ['hub', 'status', '--addr', `127.0.0.1:${ports[0]}`, '--exit-code'];
      const seen = await runCommand(remote, options);
      assert.equal(seen.code, 1, seen.stderr);
      if (end === 'stop')
        assert.equal((await runCommand(['hub', 'stop', '--data-dir', dirs[0] ?? ''], options)).code, 0);
      else waiting.process.kill(end);
      assert.equal((await waiting.finished).code, 0);
    }
  });

  it('rejects more than seven nodes, counting this node whether or not it is listed', async () => {
    const [own = '', ...others] = (await freePorts(8)).map((port) => `127.0.0.1:${port}`);
    const refused = await ctx(startArgs(0, '--advertise', own, '--peers', others.join(',')), options);
    assert.equal(refused.code, 64);
    assert.match(refused.stderr, /at most 7 nodes/);
  });

  it('warns and suggests --host if it binds to loopback in a multi-machine cluster', async () => {
    const others = '192.0.2.2:9900,192.0.2.3:9900';
    // Use an invalid folder, so that the command exits before it contacts other machines.
    const noFolder = path.join(folder, 'a-file');
    fs.writeFileSync(noFolder, '');
    const told = async (own: string): Promise<string> => {
      const args = ['--advertise', own, '--peers', `${own},${others}`, '--data-dir', noFolder];
      const { code, stderr } = await ctx(startArgs(0, ...args), options);
      assert.equal(code, 73, stderr);
      return stderr;
    };
    assert.match(
      await told('192.0.2.1:9900'),
      /warning: listening on 127\.0\.0\.1 only, .*192\.0\.2\.1:9900\. Use --host 192/,
    );
    assert.match(await told('127.0.0.1:9900'), /warning: 192\.0\.2\.2:9900 cannot reach .*--advertise and --host/);
  });

  it('as a daemon: lists the nodes it is waiting for, and serves once they are up', async () => {
    const first = startFirst(0);
    await first.says(new RegExp(`Waiting for the other nodes: 127.0.0.1:${ports[1]}`), 60_000);
    assert.equal(first.stdout(), '');
    const second = startFirst(1);
    for (const { code, stdout } of await Promise.all([first.finished, second.finished])) {
      assert.equal(code, 0);
      assert.match(stdout, /ctx hub listening on 127/);
    }
  });

  it('a later start with a corrupt raft/node.json fails, and reports the file and how to recover', async () => {
    await stop();
    const file = path.join(dirs[0] ?? '', 'raft', 'node.json');
    const whole = fs.readFileSync(file, 'utf8');
    for (const bad of [whole.slice(0, 40), '{"format":1}\n']) {
      fs.writeFileSync(file, bad);
      const { code, stderr } = await ctx(startArgs(0), options);
      assert.equal(code, 65);
      assert.ok(stderr.includes(file), stderr);
      assert.match(stderr, /is corrupt.*ctx hub peer remove.*ctx hub peer add/);
      assert.doesNotMatch(stderr, / at .*\.js:/);
    }
  });
});
