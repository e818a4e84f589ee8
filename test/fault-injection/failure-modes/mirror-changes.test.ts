/** FM-74 to FM-76: mirrors follow changes at the code host, repair their clones, and publish no other repository. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { RemoteClock } from '../../support/clocks';
import { filesWith } from '../../support/files-with';
import { expectHealth, expectHealthy } from '../../support/hub-health';
import { backupTarget, hubCommand } from '../../support/hub-log';
import { type HubProcess, startHub } from '../../support/hub-process';
import { operate } from '../../support/people';
import { listChildProcesses } from '../../support/process-stats';
import { type Finished, removeTempDirs, tempDir, until } from '../../support/processes';
import { connect, logOf, succeeded } from '../../support/projects';
import { formatAdr, type MirrorList, newUpstream, type Upstream } from '../../support/upstream';

const CRON = { 'docs/adr/0001-cron.md': formatAdr('Run jobs with cron') };
const HOUR_MS = 3_600_000;

describe('a mirror whose repository or clone changes', () => {
  let hub: HubProcess;
  let clock: RemoteClock;
  let home: string;
  let shop: Upstream;
  let server: http.Server | undefined;

  const mirror = (...args: readonly string[]): Promise<Finished> => hubCommand(hub.dataDir, 'mirror', ...args);
  const add = async (...args: readonly string[]): Promise<Finished> => succeeded(await mirror(...args, '--yes'));
  const isPublished = (title: string): boolean => logOf(hub).some(({ content }) => content.startsWith(title));
  const findPackFolder = (): string => {
    const clones = path.join(hub.dataDir, 'mirrors');
    return path.join(clones, fs.readdirSync(clones)[0] ?? '', '.git/objects/pack');
  };
  const start = async (): Promise<void> => {
    clock = new RemoteClock();
    hub = await startHub({ dataDir: path.join(home, 'data'), env: { ...clock.env, HOME: home } });
  };
  const editList = async (edit: (text: string) => string): Promise<void> => {
    await hub.stop();
    const file = path.join(hub.dataDir, 'mirrors.json');
    fs.writeFileSync(file, edit(fs.readFileSync(file, 'utf8')));
    await start();
  };
  /** The hub is then in the same state as another node of a cluster. */
  const loseList = (): Promise<void> => editList(() => '{"format": 1, "mirrors": []}');

  /** Serves `shop` over Git's dumb protocol, unless `intercept` responds. */
  async function serve(intercept: (request: http.IncomingMessage, response: http.ServerResponse) => unknown) {
    shop.git('update-server-info');
    server = http.createServer((request, response) => {
      if (intercept(request, response)) return;
      const file = path.join(shop.dir, '.git', request.url?.replace(/^\/shop|\?.*/g, '') ?? '');
      fs.readFile(file, (error, bytes) => response.writeHead(error ? 404 : 200).end(bytes));
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}/shop`;
  }

  beforeEach(async () => {
    home = tempDir('ctx-hub');
    shop = newUpstream('shop', CRON);
    await start();
  });

  afterEach(async () => {
    await hub.kill9();
    server?.close().closeAllConnections();
    removeTempDirs();
  });

  it("FM-74: follows the host's default branch, unless a branch was named", async () => {
    await add(shop.dir);
    shop.git('switch', '-qc', 'trunk');
    shop.merge({ 'docs/adr/0002-queue.md': formatAdr('Use a queue') });
    await clock.jump(HOUR_MS);
    await until('the new branch is published', () => isPublished('Use a queue'));
    shop.git('branch', '-m', 'next');
    assert.match(succeeded(await mirror('--now')).stdout, /next at/);

    await add(shop.dir, '--branch', 'next');
    shop.git('switch', '-qc', 'later');
    assert.doesNotMatch(succeeded(await mirror('--now')).stdout, /later/);
    // Version 0.7.0 didn't record whether the branch was named.
    await editList((text) => text.replace(/"followsDefault": false,?/, '').replace(/,(\s*\})/g, '$1'));
    assert.match(succeeded(await mirror('--now')).stdout, /next at[^]*default branch is later.*--branch HEAD/);
    assert.match((await add(shop.dir, '--branch', 'HEAD')).stdout, /later at/);
  });

  it('FM-75: stops at an unrelated history until an operator confirms it, but not at a merged one', async () => {
    await add(shop.dir);
    const other = newUpstream('other', { 'docs/adr/0007-mongo.md': formatAdr('Use Mongo') });
    shop.git('fetch', '-q', other.dir, 'main');
    shop.git('merge', '-q', '--allow-unrelated-histories', '-s', 'ours', '-m', 'merge', 'FETCH_HEAD');
    succeeded(await mirror('--now'));

    const stranger = newUpstream('stranger', { 'docs/adr/0001-perl.md': formatAdr('Use Perl') });
    shop.git('fetch', '-q', stranger.dir, 'main');
    shop.git('reset', '-q', '--hard', 'FETCH_HEAD');
    const { code, stdout } = await mirror('--now');
    assert.deepEqual([code, logOf(hub).length], [65, 1]);
    assert.match(stdout, /no commit in common.*\n.*ctx hub mirror \S+ --project shop/);
    await expectHealth(hub, { alerts: ['mirror'], ready: true });
    assert.match((await add(shop.dir, '--project', 'shop')).stderr, /no commit in common/);
    assert.ok(isPublished('Use Perl'));
    await expectHealthy(hub);
  });

  it("FM-75: doesn't take the project of an unrelated repository, or publish a renamed one twice", async () => {
    succeeded(await shop.ctx(['init']));
    await connect(shop, hub);
    const namesake = newUpstream('other', { ...CRON, '.context/project.yml': 'name: shop\n' });
    assert.match((await mirror(namesake.dir, '--yes')).stderr, /Another repository shares as shop.*--project/);

    const billing = newUpstream('billing', { ...CRON, 'notes/0001-tax.md': formatAdr('Add tax') });
    await add(billing.dir, '--records', 'notes');
    const renamed = path.join(billing.dir, '../invoices');
    fs.renameSync(billing.dir, renamed);
    assert.match((await mirror(renamed, '--yes')).stderr, /same history as billing.*--project billing/);
    assert.match((await add(renamed, '--project', 'billing')).stdout, /Published 0, retired 0/);
  });

  it('FM-75: a takeover keeps the branch and the folder, and asks for --records if they differ', async () => {
    shop.git('switch', '-qc', 'release');
    shop.merge({ 'api/docs/adr/0001-cursors.md': formatAdr('Page with cursors') });
    shop.git('switch', '-q', 'main');
    await add(shop.dir, '--folder', 'api', '--branch', 'release');
    await loseList();
    assert.match((await add(shop.dir, '--project', 'api')).stdout, /folder api\n.*release at[^]*ed 0, retired 0/);

    const billing = newUpstream('billing', { ...CRON, 'notes/0001-tax.md': formatAdr('Add tax') });
    await add(billing.dir, '--records', 'notes');
    await loseList();
    assert.match((await mirror(billing.dir, '--project', 'billing', '--yes')).stderr, /--records.*--find-records/);
    assert.match((await add(billing.dir, '--project', 'billing', '--records', 'notes')).stdout, /ed 0, retired 0/);
  });

  it('FM-76: replaces a corrupt clone, and deletes what a killed fetch has left', async () => {
    await add(shop.dir);
    const [pack = ''] = fs.readdirSync(findPackFolder()).filter((name) => name.endsWith('.pack'));
    const file = path.join(findPackFolder(), pack);
    const rows = shop.git('verify-pack', '-v', file).split('\n');
    const blob = shop.git('rev-parse', 'HEAD:docs/adr/0001-cron.md').trim();
    const offset = Number(rows.find((row) => row.startsWith(blob))?.split(/ +/)[4]);
    fs.chmodSync(file, 0o600);
    fs.writeFileSync(file, fs.readFileSync(file).fill(0, offset + 12, offset + 16));
    shop.merge({ 'docs/adr/0002-queue.md': formatAdr('Use a queue') });
    succeeded(await mirror('--now'));
    assert.ok(isPublished('Use a queue'));

    const leftovers = ['tmp_pack_a', '.tmp-1-pack-a.pack'].map((name) => path.join(findPackFolder(), name));
    for (const leftover of leftovers) fs.writeFileSync(leftover, 'x');
    shop.merge({});
    succeeded(await mirror('--now'));
    assert.deepEqual(leftovers.filter(fs.existsSync), []);
  });

  it('FM-76: keeps its credentials through a 401, and stops Git if the mirror process is killed', async function () {
    if (process.platform !== 'linux') return;
    let mode: 'serving' | 'rejecting' | 'hanging' = 'serving';
    const hung = new Set<http.ServerResponse>();
    const url = await serve((request, response) => {
      if (mode === 'hanging') return hung.add(response.on('close', () => hung.delete(response)));
      const isAllowed = mode === 'serving' && request.headers.authorization !== undefined;
      return !isAllowed && response.writeHead(401, { 'www-authenticate': 'Basic realm="git"' }).end();
    });
    assert.match((await mirror(url, '--yes')).stderr, /helper doesn't get the hub's environment variables/);
    fs.writeFileSync(path.join(home, '.gitconfig'), `[credential "${new URL(url).origin}"]\nhelper = store\n`);
    fs.writeFileSync(path.join(home, '.git-credentials'), `${url.replace('//', '//hub:made-up@')}\n`);
    await add(url);
    mode = 'rejecting';
    assert.equal((await mirror('--now')).code, 69);
    mode = 'serving';
    succeeded(await mirror('--now'));

    mode = 'hanging';
    const update = mirror('--now');
    await until('Git hangs', () => hung.size > 0);
    process.kill(listChildProcesses(hub.process.process.pid ?? 0, 'mirror.js')[0] ?? NaN, 'SIGKILL');
    assert.equal((await update).code, 69);
    await until('Git has ended', () => hung.size === 0);
  });

  it("stores no user name from an address, and keeps an older version's out of backups", async () => {
    const url = await serve(() => false);
    const withLogin = url.replace('//', '//made-up-token@');
    assert.match((await add(withLogin)).stderr, /left out the user name/);
    assert.deepEqual(filesWith(hub.dataDir, 'made-up-token'), []);

    await editList((text) => text.replace(url, withLogin));
    const backup = backupTarget();
    succeeded(await hubCommand(hub.dataDir, 'backup', backup));
    assert.deepEqual(filesWith(backup, 'made-up-token'), []);
    assert.match(succeeded(await mirror('--now')).stdout, /has a user name/);
    await add(url);
    assert.deepEqual(filesWith(hub.dataDir, 'made-up-token'), []);
  });

  it('stops fetching an archived project, until its mirror is added again', async () => {
    const readStates = async () => (await operate<MirrorList>(hub, 'mirror')).mirrors.map(({ state }) => state);
    assert.equal((await mirror('--archive', 'shop')).code, 64);
    await add(shop.dir);
    await add('--archive', 'shop');
    shop.merge({ 'docs/adr/0002-queue.md': formatAdr('Use a queue') });
    succeeded(await mirror('--now'));
    assert.deepEqual([await readStates(), isPublished('Use a queue')], [['archived'], false]);
    assert.deepEqual(fs.readdirSync(path.join(hub.dataDir, 'mirrors')), []);
    await expectHealthy(hub);
    assert.match((await add(shop.dir)).stderr, /no longer archived/);
    assert.deepEqual([await readStates(), isPublished('Use a queue')], [['ok'], true]);
  });
});
