/** Routine operator tasks, run by hand or from scripts: backups, bulk invitations and monitoring. */

import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { shellCommand } from '../../../core/base/shell-quote';
import { openSession } from '../../../core/client/transport/hub-session';
import type { PersonInfo } from '../../../core/model/protocol/responses';
import { hubCommand, published } from '../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { joined, newMachine } from '../../support/people';
import { preloading, removeTempDirs, tempDir, until } from '../../support/processes';
import { connect, newProject, succeeded } from '../../support/projects';
import { hasTerminal, startOnTerminal } from '../../support/terminal';

const TOKEN = 'read-the-figures-and-nothing-else-0123456789';

describe('routine operator commands', () => {
  let hub: HubProcess;

  before(async () => {
    const tokenFile = path.join(tempDir('ctx-metrics'), 'metrics.token');
    fs.writeFileSync(tokenFile, `${TOKEN}\n`, { mode: 0o600 });
    hub = await startHub({ args: ['--metrics-token-file', tokenFile] });
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  const get = (route: string, token: string): Promise<Response> =>
    fetch(`http://127.0.0.1:${hub.port}${route}`, { headers: { authorization: `Bearer ${token}` } });

  it('"stop" succeeds if the hub closes the connection before its response is sent', async () => {
    const stopping = await startHub({ env: preloading('faults/drop-stop-response.cjs') });
    assert.match(succeeded(await hubCommand(stopping.dataDir, 'stop')).stdout, /has stopped/);
    assert.equal((await stopping.process.finished).code, 0);
  });

  it('a metrics token can read only the metrics, which count rejected entries by reason', async () => {
    const { token } = await registerClient(hub, 'alpha');
    const session = await openSession({ address: hub.address, token });
    await session.publish([published('one')]);
    await session.publish([published('one', 'Another text')]);
    await session.close();
    const metrics = await get('/metrics', TOKEN);
    assert.equal(metrics.status, 200);
    const text = await metrics.text();
    assert.match(text, /^ctx_hub_refused_entries_total\{code="id_conflict"\} 1$/m);
    assert.match(text, /^ctx_hub_sessions_limit 5000$/m);
    assert.match(text, /^ctx_hub_log_bytes [1-9]\d*$/m);
    for (const route of ['/v1/status', '/readyz', '/v1/control/client_list']) {
      assert.equal((await get(route, TOKEN)).status, 401, route);
    }
    assert.equal((await get('/metrics', `${TOKEN}x`)).status, 401);
  });

  it('retains the newest backups, each with the audit log, and leaves other files alone', async () => {
    const place = tempDir('ctx-backups');
    fs.mkdirSync(path.join(place, 'ctx-hub-mine'));
    for (const keep of ['2', '2', '2']) succeeded(await hubCommand(hub.dataDir, 'backup', place, '--keep', keep));
    const [first = '', ...rest] = fs.readdirSync(place).sort();
    assert.deepEqual([rest.length, rest.includes('ctx-hub-mine')], [2, true]);
    assert.match(fs.readFileSync(path.join(place, first, 'audit.jsonl'), 'utf8'), /"event":"hub_start"/);
    succeeded(await hubCommand(path.join(place, first), 'verify'));
    assert.equal((await hubCommand(hub.dataDir, 'backup', place, '--keep', '0')).code, 64);
  });

  describe('inviting a name that is in use', () => {
    let own: HubProcess;
    const invite = (...args: string[]) => hubCommand(own.dataDir, 'invite', ...args, '--address', own.address);
    before(async () => {
      own = await startHub();
      await joined(own, 'sam', '--role', 'operator');
      await joined(own, 'kim');
    });
    after(() => own.stop());

    it('says so, prints the role, and adds a second machine', async () => {
      const { stdout, stderr } = succeeded(await invite('kim', '--json'));
      assert.match(stderr, /kim is already a user.*writer role/);
      const { line, existing } = JSON.parse(stdout) as { line: string; existing: boolean };
      assert.equal(existing, true);
      succeeded(await newMachine().run('.', 'join', line));
      const { people } = JSON.parse((await hubCommand(own.dataDir, 'people', '--json')).stdout) as {
        people: PersonInfo[];
      };
      assert.equal(people.find(({ name }) => name === 'kim')?.machines.length, 2);

      const newcomer = succeeded(await invite('lee', '--role', 'reader'));
      assert.match(newcomer.stderr, /gives the reader role/);
      assert.doesNotMatch(newcomer.stderr, /already/);
    });

    it("needs an operator's role to be stated, also for a browser and in a file", async () => {
      const file = path.join(tempDir('ctx-team'), 'team.csv');
      fs.writeFileSync(file, 'sam\n');
      for (const args of [['sam'], ['sam', '--browser'], ['--from', file]]) {
        const { code, stdout, stderr } = await invite(...args);
        assert.deepEqual([code, stdout], [64, '']);
        assert.match(stderr, /add --role operator/);
        assert.match(succeeded(await invite(...args, '--role', 'operator')).stderr, /sam is already a user/);
      }
    });

    it('asks first (needs a terminal)', async function () {
      if (!hasTerminal) this.skip();
      for (const [answer, code] of [
        ['n', 64],
        ['y', 0],
      ] as const) {
        const args = ['hub', 'invite', 'sam', '--data-dir', own.dataDir, '--address', own.address];
        const terminal = startOnTerminal(args, { cwd: tempDir('ctx-operator'), env: newMachine().env });
        await until('the question', () => terminal.stdout().includes('Is this for the same sam?'));
        terminal.type(`${answer}\r`);
        const result = await terminal.finished;
        assert.deepEqual([result.code, result.stdout.includes('ctx join')], [code, code === 0]);
      }
    });
  });

  it('invites every user listed in a file, and continues after a rejected one', async () => {
    const file = path.join(tempDir('ctx-team'), 'team.csv');
    fs.writeFileSync(file, '\uFEFFName;Role\r\n"ada";reader\r\n\r\n# later: eve\r\nno good!;writer\r\nbob\r\n');
    const { code, stdout, stderr } = await hubCommand(hub.dataDir, 'invite', '--from', file, '--address', hub.address);
    assert.notEqual(code, 0);
    assert.deepEqual(
      stdout.split('\n').map((line) => line.split('\t')[0]),
      ['ada', 'bob', ''],
    );
    assert.match(stderr, /no good! was not invited: /);
    const { people } = JSON.parse((await hubCommand(hub.dataDir, 'people', '--json')).stdout) as {
      people: { name: string; role: string }[];
    };
    assert.deepEqual(
      people.map(({ name, role }) => `${name} ${role}`),
      // The last user is the one who runs the hub.
      ['ada reader', 'bob writer', 'tester writer'],
    );
  });

  it('without a local hub, status shows the project’s hub or the hub that the machine has joined', async () => {
    const project = await newProject('far');
    const none = await project.ctx(['hub', 'status', '--exit-code']);
    assert.equal(none.code, 3);
    await connect(project, hub);
    const { stdout } = succeeded(await project.ctx(['hub', 'status', '--exit-code']));
    assert.ok(stdout.includes(hub.address), stdout);
    const machine = await joined(hub, 'carl');
    assert.ok(succeeded(await machine.run('.', 'hub', 'status', '--exit-code')).stdout.includes(hub.address));
  });

  it('explains where to find the current admin token when given a replaced one', async () => {
    const old = path.join(tempDir('ctx-old'), 'admin.token');
    fs.copyFileSync(hub.adminTokenFile, old);
    succeeded(await hubCommand(hub.dataDir, 'token', 'rotate'));
    const project = await newProject('late');
    const { code, stderr } = await project.ctx(['connection', 'register', hub.address, '--token-file', old]);
    assert.equal(code, 77);
    assert.match(stderr, /does not accept this admin token.*admin\.token on the hub's machine/);
    assert.doesNotMatch(stderr, /Register again/);
  });

  it('a data directory on a read-only disk can be backed up (root only)', async function () {
    const disk = tempDir('ctx-read-only');
    const isRoot = process.platform === 'linux' && process.getuid?.() === 0;
    if (!isRoot || spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=4m', 'tmpfs', disk]).status !== 0) {
      console.log('      NOT RUN: needs root and the right to mount');
      this.skip();
    }
    try {
      const dataDir = path.join(disk, 'data');
      assert.equal((await (await startHub({ dataDir })).stop()).code, 0);
      execFileSync('mount', ['-o', 'remount,ro', disk]);
      const copy = path.join(tempDir('ctx-copy'), 'backup');
      const { stderr } = succeeded(await hubCommand(dataDir, 'backup', copy));
      assert.ok(stderr.includes(shellCommand`ctx hub restore ${copy} --data-dir ${dataDir}`), stderr);
      succeeded(await hubCommand(copy, 'verify'));
    } finally {
      execFileSync('umount', ['-l', disk]);
    }
  });
});
