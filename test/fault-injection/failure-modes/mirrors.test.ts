/** FM-70 to FM-73: a mirror's bad input and faults are reported, lose nothing, and harm nothing else. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { isProcessAlive } from '../../../core/machine/files/platform';
import { CHECK_INTERVAL_MS, CHECK_TIMEOUT_MS } from '../../../hub/mirror/limits';
import { RemoteClock } from '../../support/clocks';
import { filesWith } from '../../support/files-with';
import { expectHealth, expectHealthy } from '../../support/hub-health';
import { hubCommand } from '../../support/hub-log';
import { type HubProcess, startHub } from '../../support/hub-process';
import { operate } from '../../support/people';
import { listChildProcesses } from '../../support/process-stats';
import { type Finished, removeTempDirs, tempDir, until } from '../../support/processes';
import { type CliProject, connect, logOf, newProject, succeeded } from '../../support/projects';
import { secretSamples } from '../../support/secret-samples';
import { story } from '../../support/story';
import { hasTerminal, startOnTerminal } from '../../support/terminal';
import { formatAdr, type MirrorList, newUpstream, type Upstream } from '../../support/upstream';

const CRON = 'docs/adr/0001-cron.md';

story('a hub with mirrors', () => {
  let hub: HubProcess;
  let clock: RemoteClock;
  let shop: Upstream;
  let reader: CliProject;
  let serverUrl: string;
  /** Serves `billing` over Git's dumb protocol. */
  let billing: Upstream;
  let serverMode: 'serving' | 'hanging' | 'private' = 'serving';
  const hungResponses = new Set<http.ServerResponse>();
  const server = http.createServer((request, response) => {
    const file = path.join(billing.dir, '.git', new URL(request.url ?? '', serverUrl).pathname.replace('/billing', ''));
    if (serverMode === 'hanging') hungResponses.add(response.on('close', () => hungResponses.delete(response)));
    else if (serverMode === 'private') response.writeHead(401, { 'www-authenticate': 'Basic realm="git"' }).end();
    else if (fs.existsSync(file)) response.end(fs.readFileSync(file));
    else response.writeHead(404).end();
  });

  const mirror = (...args: readonly string[]): Promise<Finished> => hubCommand(hub.dataDir, 'mirror', ...args);
  const listMirrors = async (): Promise<MirrorList['mirrors']> => (await operate<MirrorList>(hub, 'mirror')).mirrors;
  const listClones = (): string[] => fs.readdirSync(path.join(hub.dataDir, 'mirrors'));
  const isPublished = (title: string): boolean => logOf(hub).some(({ content }) => content.startsWith(title));
  const findMirrorProcess = (): number => listChildProcesses(hub.process.process.pid ?? 0, 'mirror.js')[0] ?? NaN;
  const restart = async (dataDir = hub.dataDir): Promise<void> => {
    clock = new RemoteClock();
    hub = await startHub({ dataDir, env: clock.env });
  };

  before(async () => {
    shop = newUpstream('shop', { [CRON]: formatAdr('Run jobs with cron'), 'src/app.js': 'const source = 1;' });
    billing = newUpstream('billing', { [CRON]: formatAdr('Round half to even') });
    billing.git('update-server-info');
    await once(server.listen(0, '127.0.0.1'), 'listening');
    serverUrl = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    await restart(path.join(tempDir('ctx-hub'), 'data'));
    reader = await newProject('web');
    await connect(reader, hub);
  });

  after(async () => {
    await hub.kill9();
    server.closeAllConnections();
    server.close();
    removeTempDirs();
  });

  it('FM-70: a wrong address, missing credentials, or a missing branch or folder adds nothing', async () => {
    serverMode = 'private';
    const attempts: readonly (readonly [readonly string[], number, RegExp])[] = [
      [[`${shop.dir}-typo`], 69, /not appear to be a git repository.*Check the address/],
      [[`${serverUrl}/billing`], 69, /could not read Username.*deploy key/],
      [[`${serverUrl.replace('//', '//hunter2@')}/billing`], 69, /^(?!.*hunter2).*could not read Username/s],
      [[`${serverUrl.replace('//', '//ada:hunter2@')}/billing`], 64, /^(?!.*hunter2).*contains a password/s],
      [[shop.dir, '--branch', 'trunk'], 65, /no branch named "trunk"/],
      [[shop.dir, '--folder', 'api'], 65, /no folder "api"/],
      [[shop.dir, '--records', 'docs/ard'], 65, /docs\/ard: --records names it/],
      [['--branch', 'main'], 64, /need the repository's address/],
      [['--now'], 64, /No repository is mirrored/],
      [['--remove', 'shop'], 64, /isn't mirrored/],
    ];
    for (const [args, exitCode, message] of attempts) {
      const { code, stderr } = await mirror(...args, '--yes');
      assert.match(stderr, message);
      assert.equal(code, exitCode, stderr);
    }
    serverMode = 'serving';
    assert.deepEqual([await listMirrors(), listClones(), logOf(hub)], [[], [], []]);
    await expectHealthy(hub);
  });

  it('shows what it found and who can read it, and asks', async () => {
    const { code, stderr } = await mirror(shop.dir);
    assert.equal(code, 64);
    assert.match(
      stderr,
      /as the project shop\n.*Found: 1 decision record \(in docs\/adr\).*Readers: \S+@.*pass --yes/s,
    );
    for (const answer of hasTerminal ? ['n', 'y'] : []) {
      assert.deepEqual(logOf(hub), []);
      const terminal = startOnTerminal(['hub', 'mirror', shop.dir, '--data-dir', hub.dataDir], {
        cwd: shop.dir,
        env: shop.env,
      });
      await terminal.says(/Mirror it\?/);
      terminal.type(`${answer}\r`);
      assert.equal((await terminal.finished).code, answer === 'y' ? 0 : 64);
      assert.equal(listClones().length, answer === 'y' ? 1 : 0);
    }
    for (const url of [shop.dir, `${serverUrl}/billing`]) succeeded(await mirror(url, '--yes'));
    assert.deepEqual(
      logOf(hub).map(({ client }) => client),
      ['repository@@shop', 'repository@@billing'],
    );
    assert.match((await mirror(newUpstream('shop').dir, '--yes')).stderr, /shop already has another mirror.*--project/);
  });

  it("FM-71: a server that hangs makes its mirror stale everywhere, and doesn't hold up another", async () => {
    serverMode = 'hanging';
    shop.merge({ 'docs/adr/0002-queue.md': formatAdr('Use a queue') });
    await clock.advance(CHECK_INTERVAL_MS);
    await clock.resume();
    await until(
      'the merge arrives while the other server hangs',
      () => hungResponses.size > 0 && isPublished('Use a queue'),
    );
    await clock.advance(CHECK_TIMEOUT_MS);
    await clock.resume();
    await until('Git is stopped', () => hungResponses.size === 0);
    await expectHealth(hub, { alerts: ['mirror'], ready: true, metrics: { mirrors: 2, mirrors_stale: 1 } });
    assert.match(
      succeeded(await mirror()).stdout,
      /^billing: failing\n {2}http:.*\n.*last success.*\n.*didn't respond within 30 s/,
    );
    assert.match((await hubCommand(hub.dataDir, 'status')).stdout, /^Mirror: +billing, main at \w+, stale/m);
    for (const command of ['doctor', 'projects']) {
      const { stdout } = await reader.ctx([command]);
      assert.match(stdout, /billing.*stale/);
      assert.ok(!stdout.includes(serverUrl));
    }
    serverMode = 'private';
    assert.equal((await mirror('--now')).code, 69);
    serverMode = 'serving';
    succeeded(await mirror('--now'));
    await expectHealthy(hub);
    assert.equal(logOf(hub).length, 3);
  });

  it('FM-72: the mirror process starts again after a crash, and ends with the hub, as Git does', async function () {
    if (process.platform !== 'linux') return;
    const firstPid = findMirrorProcess();
    process.kill(firstPid, 'SIGKILL');
    await hub.process.says(/the mirror process failed/);
    shop.merge({ 'docs/adr/0003-utc.md': formatAdr('Store UTC') });
    succeeded(await mirror('--now'));
    assert.ok(isPublished('Store UTC'));

    const secondPid = findMirrorProcess();
    assert.ok(secondPid > 0 && secondPid !== firstPid);
    serverMode = 'hanging';
    const update = shop.start(['hub', 'mirror', '--now', '--data-dir', hub.dataDir]);
    await until('Git hangs', () => hungResponses.size > 0);
    update.process.kill('SIGINT');
    assert.equal((await update.finished).code, 130);
    assert.ok(hungResponses.size > 0, 'the command waited for the pass');
    await hub.kill9();
    await until('both have ended', () => hungResponses.size === 0 && !isProcessAlive(secondPid));
    serverMode = 'serving';
    shop.merge({ 'docs/adr/0004-logs.md': formatAdr('Keep logs') });
    await restart();
    await until('the restarted hub catches up', () => isPublished('Keep logs'));
  });

  it('holds back a secret without printing it, and reports a file that it cannot read', async () => {
    const secret = secretSamples(1)[0]?.text ?? '';
    const file = 'docs/adr/0005-key.md';
    shop.merge({ [file]: formatAdr('Share one key', secret), 'docs/adr/0006-\u001b[2J.md': Buffer.from([0xff]) });
    const { stdout } = succeeded(await mirror('--now'));
    assert.match(
      stdout,
      /Held back.*\n.* in docs\/adr\/0005-key.md: It may contain a secret.*\n.*Problems.*\n.*not UTF-8/,
    );
    assert.ok(!stdout.includes(secret) && !stdout.includes('\u001b') && !isPublished('Share one key'));
    assert.match((await hubCommand(hub.dataDir, 'status')).stdout, /shop, main at \w+, 1 entry held back, 1 problem/);
    await expectHealth(hub, { alerts: [], ready: true, metrics: { mirror_held_entries: 1, mirror_problems: 1 } });

    shop.merge({ [file]: formatAdr('Share one key', `${secret}\n\nAnd more.`) });
    assert.match((await mirror('--allow', file)).stderr, /has changed since it was held back/);
    assert.ok(!isPublished('Share one key'));
    succeeded(await mirror('--allow', file));
    assert.ok(isPublished('Share one key'));
  });

  it('FM-73: a backup has the list but no clones, and a restore pauses the mirrors until they are resumed', async () => {
    const backup = path.join(tempDir('ctx-backup'), 'backup');
    succeeded(await hubCommand(hub.dataDir, 'backup', backup));
    assert.ok(!fs.existsSync(path.join(backup, 'mirrors')));
    shop.merge({ 'docs/adr/0007-customer.md': formatAdr('Initech pays late') });
    succeeded(await mirror('--now'));
    assert.ok(isPublished('Initech'));
    await hub.stop();

    const dataDir = path.join(tempDir('ctx-hub'), 'data');
    assert.match(
      succeeded(await hubCommand(dataDir, 'restore', backup, '--yes', '--confirm-access')).stdout,
      /mirror of shop is paused.*--resume/,
    );
    await restart(dataDir);
    const { code, stdout } = await mirror('--now');
    assert.deepEqual([code, stdout.match(/^\w+: paused$/gm)?.length, isPublished('Initech')], [78, 2, false]);
    await expectHealth(hub, { alerts: ['mirror'], ready: true, metrics: { mirrors_stale: 2 } });
    succeeded(await mirror('--resume', '--yes'));
    assert.ok(isPublished('Initech'));
    await expectHealthy(hub);
  });

  it('pauses if the log is older than its last pass, as after the restore of a database', async () => {
    await hub.stop();
    const file = path.join(hub.dataDir, 'mirrors.json');
    fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace(/("position": \{[^}]*"sequence": )\d+/, '$1 999'));
    await restart();
    await mirror('--now');
    assert.deepEqual((await listMirrors()).map(({ state }) => state).sort(), ['ok', 'paused']);
  });

  it('starts with a corrupt list, and reads it again once it is repaired', async () => {
    await hub.stop();
    const file = path.join(hub.dataDir, 'mirrors.json');
    const text = fs.readFileSync(file, 'utf8');
    fs.writeFileSync(file, text.slice(0, 50));
    await restart();
    assert.match((await mirror()).stderr, /mirrors.json is corrupt/);
    fs.writeFileSync(file, text);
    assert.equal((await listMirrors()).length, 2);
  });

  it('keeps --records when it is added again, until --find-records', async () => {
    const readRecords = async (...args: readonly string[]): Promise<unknown> =>
      (await operate<{ records: unknown }>(hub, 'mirror', shop.dir, '--dry-run', ...args)).records;
    succeeded(await mirror(shop.dir, '--records', 'docs/adr', '--yes'));
    assert.deepEqual([await readRecords(), await readRecords('--find-records')], [['docs/adr'], []]);
  });

  it('removing a mirror keeps its entries, and deletes its clone and its address', async () => {
    const { length } = logOf(hub);
    for (const project of ['shop', 'billing']) succeeded(await mirror('--remove', project));
    assert.deepEqual([await listMirrors(), listClones(), logOf(hub).length], [[], [], length]);
    assert.deepEqual(filesWith(hub.dataDir, serverUrl), []);
    await expectHealthy(hub);
  });
});
