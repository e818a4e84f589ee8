/** A background hub comes back as it was started, and opens to the network only if its owner chose that. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { isProcessAlive } from '../../../core/machine/files/platform';
import { readHubFile } from '../../../core/machine/local-hub/hub-file';
import { findLastStart } from '../../../core/machine/local-hub/hub-history';
import { findAdvice, followAdvice, hasPowerShell } from '../../support/advice';
import { startHub } from '../../support/hub-process';
import { newMachine } from '../../support/people';
import { freePort, NETWORK_ADDRESS } from '../../support/ports';
import { copyWithModes, type Finished, removeTempDirs, tempDir, until, userEnv } from '../../support/processes';
import { Recording } from '../../support/recording';
import { runCommand } from '../../support/run-command';
import { hasTerminal, startOnTerminal } from '../../support/terminal';

describe('a background hub', () => {
  let home: string;
  let dataDir: string;
  let port: string;
  const at = (more: Record<string, string> = {}) => ({ cwd: home, env: userEnv(home, more) });
  const tryHub = (args: readonly string[], env: Record<string, string> = {}): Promise<Finished> =>
    runCommand(['hub', ...args, '--data-dir', dataDir], at(env));
  const hub = async (args: readonly string[], env: Record<string, string> = {}): Promise<Finished> => {
    const result = await tryHub(args, env);
    assert.equal(result.code, 0, result.stderr);
    return result;
  };
  const start = (flags: readonly string[] = [], env: Record<string, string> = {}): Promise<Finished> =>
    hub(['start', '--daemon', ...flags], env);
  const startOpen = (flags: readonly string[] = [], env: Record<string, string> = {}): Promise<Finished> =>
    start(['--host', '0.0.0.0', '--port', port, ...flags], env);
  const address = (): string | undefined => readHubFile(dataDir)?.address;
  const savedText = (): string => fs.readFileSync(path.join(dataDir, 'hub.start.json'), 'utf8');

  async function crash(): Promise<void> {
    const { pid } = readHubFile(dataDir) ?? assert.fail('no hub runs');
    process.kill(pid, 'SIGKILL');
    await until('the hub is gone', () => !isProcessAlive(pid));
  }

  async function joinFrom(host: string) {
    const ada = newMachine();
    const { stdout } = await hub(['invite', 'ada', '--address', `${host}:${port}`]);
    await followAdvice(stdout, 'ctx join', { cwd: home, env: ada.env });
    assert.equal((await ada.run('shop', 'init', '--share')).code, 0);
    return ada;
  }

  beforeEach(async () => {
    home = tempDir('ctx-owner');
    dataDir = path.join(home, "Bo's hub data");
    port = String(await freePort());
  });

  afterEach(async () => {
    await tryHub(['stop']);
    removeTempDirs();
  });

  it('reopens after a crash with its port, protections and files, until other options replace the files', async () => {
    fs.writeFileSync(path.join(home, 'metrics.token'), 'm'.repeat(32));
    await startOpen(['--approve-registrations', '--metrics-token-file', 'metrics.token', '--new-key']);
    await hub(['invite', 'ada']);
    await crash();
    const { stderr, code } = await runCommand(['hub', 'start', '--daemon', '--data-dir', dataDir], {
      ...at({ CTX_HUB_SSO_ISSUER: '' }),
      cwd: tempDir(),
    });
    assert.equal(code, 0, stderr);
    assert.equal(address(), `0.0.0.0:${port}`);
    assert.match(stderr, /keeping.*--approve-registrations/);
    assert.doesNotMatch(stderr, /--new-key/);
    const token = ['--token-file', path.join(dataDir, 'admin.token')];
    const stranger = newMachine();
    await stranger.run('shop', 'connection', 'register', `127.0.0.1:${port}`, ...token);
    assert.match((await stranger.run('shop', 'doctor')).stdout, /awaiting operator approval/);

    await hub(['stop']);
    await start([], { CTX_HUB_HOST: '127.0.0.1' });
    assert.equal(address(), `127.0.0.1:${port}`, 'the environment wins');
    assert.doesNotMatch(savedText(), /127\.0\.0\.1/);
    await hub(['stop']);
    assert.match((await startOpen()).stderr, /keeping.*--approve-registrations/);
    assert.doesNotMatch(savedText(), /metrics/);
  });

  it('stays private if no one was invited, and gives advice that stops it', async () => {
    await startOpen();
    if (process.platform === 'linux') assert.equal(fs.readlinkSync(`/proc/${readHubFile(dataDir)?.pid}/cwd`), '/');
    await followAdvice((await tryHub(['start', '--daemon'])).stderr, 'ctx hub stop', at());
    assert.match((await start()).stderr, /no one is invited/);
    assert.equal(address(), `127.0.0.1:${port}`);
  });

  it('knows that it fell back to loopback, unless a proxy on this machine still reaches it', async () => {
    for (const [flags, isPrivate] of [
      [['--public-address', `hub.example.org:${port}`], true],
      [['--behind-proxy', '192.0.2.5'], true],
      [['--behind-proxy', '127.0.0.1', '--public-address', 'hub.example.org:443'], false],
    ] as const) {
      dataDir = path.join(tempDir('ctx-owner'), 'data');
      await startOpen(flags);
      await hub(['stop']);
      await start();
      assert.equal(readHubFile(dataDir)?.only_here, isPrivate, flags.join(' '));
      const { stderr } = await hub(['invite', 'ada']);
      assert.equal(stderr.includes("won't work from other machines"), isPrivate, stderr);
      await hub(['stop']);
    }
  });

  it('starts and stops although the record of moves is corrupt', async () => {
    fs.mkdirSync(path.join(home, '.ctx'), { mode: 0o700 });
    fs.writeFileSync(path.join(home, '.ctx', 'moves.json'), '{');
    for (const { stderr } of [await start(['--port', port]), await hub(['invite', 'ada'])])
      assert.match(stderr, /warning: .*moves\.json/);
    await hub(['stop']);
  });

  it('saves no secret or variable, and refuses to start without one that protects it', async () => {
    const signIn = ['--sso-issuer', 'https://127.0.0.1:1', '--sso-client-id', 'ctx', '--sso-allow-everyone'];
    const env = { CTX_HUB_APPROVE_REGISTRATIONS: '1', CTX_HUB_MAX_SESSIONS: '4321' };
    await startOpen([...signIn, '--sso-desktop-secret', 'hunter2'], env);
    await hub(['invite', 'ada']);
    await hub(['stop']);
    for (const name of ['hub.start.json', 'protections.json'])
      assert.doesNotMatch(fs.readFileSync(path.join(dataDir, name), 'utf8').replace(/"place".*/, ''), /hunter2|"4321"/);
    for (const [partialEnv, missing] of [
      [env, /CTX_HUB_SSO_DESKTOP_SECRET/],
      [{ CTX_HUB_SSO_DESKTOP_SECRET: 'hunter2', CTX_HUB_APPROVE_REGISTRATIONS: '0' }, /CTX_HUB_APPROVE_REGISTRATIONS/],
    ] as const) {
      const refused = await tryHub(['start', '--daemon'], partialEnv);
      assert.match(refused.stderr, missing);
      assert.deepEqual([refused.code, address()], [78, undefined]);
    }
    const { stderr } = await start([], { CTX_HUB_SSO_DESKTOP_SECRET: 'hunter2', CTX_HUB_APPROVE_REGISTRATIONS: '1' });
    assert.match(stderr, /also had CTX_HUB_MAX_SESSIONS/);
    assert.equal(address(), `0.0.0.0:${port}`);
  });

  it("doesn't pass its options to a backup, a copy or a foreground start", async () => {
    await startOpen();
    await hub(['invite', 'ada']);
    await hub(['backup', 'backup']);
    assert.ok(!fs.existsSync(path.join(home, 'backup', 'hub.start.json')));
    await hub(['stop']);
    const original = `${dataDir}.original`;
    fs.renameSync(dataDir, original);
    fs.mkdirSync(dataDir, { mode: 0o700 });
    copyWithModes(original, dataDir);
    assert.match((await start(['--port', port])).stderr, /copied/);
    assert.equal(address(), `127.0.0.1:${port}`);
    await hub(['stop']);

    fs.rmSync(dataDir, { recursive: true });
    fs.renameSync(original, dataDir);
    const foreground = await startHub({ dataDir });
    assert.match(foreground.address, /^127\.0\.0\.1:/);
    await foreground.stop();
    await start(['--port', port]);
    assert.equal(address(), `127.0.0.1:${port}`);
  });

  const SIGN_IN = ['--sso-issuer', 'https://127.0.0.1:1', '--sso-client-id', 'ctx'];
  /** Starts the hub in the foreground, and returns the protections that it has logged. */
  async function runWith(...args: readonly string[]): Promise<string> {
    await (await startHub({ dataDir, args })).stop();
    return readLoggedProtections();
  }
  const readLoggedProtections = async (): Promise<string> =>
    ((await findLastStart(dataDir))?.protections ?? '').replaceAll('--', '').split(' ').sort().join(' ');

  it('keeps its protections in every start, until one is replaced or turned off by name', async () => {
    await start(['--port', port, '--approve-registrations', ...SIGN_IN, '--sso-allow-everyone', '--sso-required']);
    await hub(['stop']);
    const signIn = 'sso-client-id sso-issuer';
    for (const [args, expected] of [
      [['--publish-rate', '2', '--sso-issuer', ''], `approve-registrations sso-allow-everyone ${signIn} sso-required`],
      [['--sso-require', 'team=a'], `approve-registrations ${signIn} sso-require sso-required`],
      [
        ['--sso-require', 'team=b', '--sso-require-any', 'x=y'],
        `approve-registrations ${signIn} sso-require sso-require-any sso-required`,
      ],
      [
        ['--sso-require', 'team=c', '--without', '--Approve-Registrations'],
        `${signIn} sso-require sso-require-any sso-required`,
      ],
      [['--without', 'sso-require'], `${signIn} sso-require-any sso-required`],
    ] as const)
      assert.equal(await runWith(...args), expected, args.join(' '));

    const otherProvider = ['--sso-issuer', 'https://127.0.0.1:2', '--sso-client-id', 'ctx'];
    assert.match((await tryHub(['start', '--daemon', ...otherProvider])).stderr, /Say who may sign in/);
    assert.match((await tryHub(['start', '--daemon', '--without', 'host'])).stderr, /takes a protection/);
    assert.equal(await runWith('--without', 'sso'), '');
    assert.equal(await runWith(), '');
  });

  it('keeps approval and sign-in in a copy and after a restore, and names the protections that those lose', async () => {
    const flags = ['--approve-registrations', '--behind-proxy', '127.0.0.1', ...SIGN_IN, '--sso-require', 'team=a'];
    await start(['--port', port, '--publish-rate', '2', ...flags]);
    await hub(['backup', 'backup']);
    await hub(['stop']);
    const portable = 'approve-registrations sso-client-id sso-issuer sso-require';

    const original = dataDir;
    dataDir = path.join(tempDir('ctx-server'), 'data');
    fs.mkdirSync(dataDir, { mode: 0o700 });
    copyWithModes(original, dataDir);
    const { stderr } = await start(['--port', port]);
    assert.match(stderr, /also had these options.*: --publish-rate 2\n[^]*runs without --behind-proxy\./);
    assert.equal(await readLoggedProtections(), portable);
    await hub(['stop']);

    dataDir = path.join(tempDir('ctx-server'), 'data');
    await hub(['restore', 'backup', '--yes']);
    assert.equal(await runWith(), portable);
    await runWith('--sso-required');
    await hub(['restore', 'backup', '--yes']);
    assert.equal(await runWith(), `${portable} sso-required`, "the hub's own are newer");
  });

  it('keeps the protections that only its audit log names, or refuses to start without their values', async () => {
    await runWith('--approve-registrations', '--behind-proxy', '127.0.0.1');
    fs.rmSync(path.join(dataDir, 'protections.json'));
    const { code, stderr } = await tryHub(['start', '--daemon', '--port', port]);
    assert.match(stderr, /last ran with --behind-proxy.*--without behind-proxy/s);
    assert.equal(code, 78);
    assert.equal(await runWith('--behind-proxy', '127.0.0.1'), 'approve-registrations behind-proxy');

    fs.writeFileSync(path.join(dataDir, 'protections.json'), '{');
    assert.match((await tryHub(['start', '--daemon', '--port', port])).stderr, /protections\.json is corrupt/);
  });

  it("warns about a recorded backup that doesn't show its hub's protections", async () => {
    const recording = await Recording.unpack('backup-without-options');
    const oldBackup = recording.path('backup');
    dataDir = recording.dataDir;
    await start(['--port', port, '--approve-registrations']);
    await hub(['stop']);
    const restore = async (backup: string): Promise<string> => (await hub(['restore', backup, '--yes'])).stderr;
    assert.doesNotMatch(await restore(oldBackup), /warning/, 'the saved options still apply');
    dataDir = path.join(tempDir('ctx-server'), 'data');
    assert.match(await restore(oldBackup), /warning: the backup doesn't show which options/);
    await start(['--port', port]);
    await hub(['backup', 'new']);
    await hub(['stop']);
    dataDir = path.join(tempDir('ctx-server'), 'data');
    assert.doesNotMatch(await restore('new'), /warning/);
  });

  it('backs up the hub key from --secrets, and warns if it finds none', async () => {
    await start(['--port', port, '--secrets', 'secrets']);
    assert.match((await hub(['backup', 'keyless'])).stderr, /warning: hub\.key was not found.*--secrets/);

    const readKey = (folder: string): string => fs.readFileSync(path.join(home, folder, 'hub.key'), 'utf8');
    for (const backup of ['running', 'stopped']) {
      if (backup === 'stopped') await hub(['stop']);
      assert.doesNotMatch((await hub(['backup', backup, '--secrets', 'secrets'])).stderr, /warning/);
      assert.equal(readKey(backup), readKey('secrets'));
    }
  });

  it('says who is locked out, and its advice lets them in again (skipped without a network address)', async function () {
    if (NETWORK_ADDRESS === undefined) this.skip();
    await startOpen();
    const ada = await joinFrom(NETWORK_ADDRESS);
    await hub(['stop']);
    const started = await start(['--port', port, '--approve-registrations']);
    const status = await tryHub(['status', '--exit-code']);
    const doctor = await runCommand(['doctor'], at({ CTX_HUB_DATA_DIR: dataDir }));
    for (const output of [started.stderr, status.stdout, doctor.stdout]) {
      assert.match(output, /ada can't reach it/);
      assert.match(findAdvice(output, 'ctx hub start'), /--host 0\.0\.0\.0/);
    }
    assert.equal(status.code, 1);
    assert.notEqual((await ada.run('shop', 'sync')).code, 0);
    await followAdvice(status.stdout, 'ctx hub stop', at());
    await followAdvice(status.stdout, 'ctx hub start', at());
    assert.equal((await ada.run('shop', 'sync')).code, 0);
    assert.equal(await readLoggedProtections(), 'approve-registrations');

    await hub(['stop']);
    await start(['--port', port, '--behind-proxy', '127.0.0.1']);
    await hub(['status', '--exit-code']);
  });

  it('opens for an invitation only if the owner agrees (skipped without script)', async function () {
    if (!hasTerminal) this.skip();
    await start(['--port', port, '--approve-registrations']);
    const shop = path.join(home, 'shop');
    assert.equal((await runCommand(['init', shop], at())).code, 0);
    const invite = (...args: readonly string[]) =>
      startOnTerminal(['hub', 'invite', ...args, '--data-dir', dataDir], { ...at(), cwd: shop });

    assert.match((await invite('ada', '--no-input').finished).stdout, /won't work from other machines/);
    const declined = invite('bea');
    await declined.says(/open it to your network\?/);
    declined.type('\r');
    await declined.finished;
    assert.equal(address(), `127.0.0.1:${port}`);

    const accepted = invite('dee');
    await accepted.says(/open it to your network\?/);
    accepted.type('y\r');
    await accepted.says(/its own file\?/);
    accepted.type('y\r');
    const { code, stdout } = await accepted.finished;
    assert.equal(code, 0, stdout);
    assert.equal(address(), `0.0.0.0:${port}`);
    assert.equal(await readLoggedProtections(), 'approve-registrations');
    assert.ok(fs.existsSync(path.join(shop, '.context/entries/README.md')));
    await followAdvice(stdout, 'ctx join', { cwd: home, env: newMachine().env });

    fs.rmSync(path.join(shop, '.context/entries'), { recursive: true });
    assert.doesNotMatch((await invite('cy').finished).stdout, /own file/);
  });

  it('prints an invitation with two addresses that works in PowerShell, or else in sh', async () => {
    await start(['--port', port, '--public-address', `127.0.0.1:${port},localhost:${port}`]);
    const { stdout } = await hub(['invite', 'ada']);
    assert.match(stdout, /^ctx join '/);
    await followAdvice(stdout, 'ctx join', {
      cwd: home,
      env: newMachine().env,
      shell: hasPowerShell() ? 'pwsh' : 'sh',
    });
  });
});
