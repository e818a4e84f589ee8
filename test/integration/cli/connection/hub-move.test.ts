/** One `ctx join` follows a hub to another machine, for its owner too, and even while the old copy still runs. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { DAY_MS } from '../../../../core/base/units';
import { followAdvice } from '../../../support/advice';
import { hubCommand, logEntries, startInCopy } from '../../../support/hub-log';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { invited } from '../../../support/people';
import { removeTempDirs, start, tempDir, userEnv } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { CompanyProvider } from '../../../support/sign-in/company-provider';
import { joinByPasting, MovableClock } from '../../../support/sign-in/joining';
import { story } from '../../../support/story';
import { type Folder, joinTeam, openFolder, startBranch, startProject } from '../../../support/team';

const share = (folder: Folder, id: string) =>
  folder.print('add', 'convention', `Title of ${id}`, '--id', id, '--share');
const idsOn = ({ dataDir }: HubProcess): string[] => logEntries(dataDir).map(({ id }) => id);

story('a hub that moves from a laptop to a server', () => {
  let laptop: HubProcess;
  let server: HubProcess;
  let ada: Folder;
  let adaShop: Folder;
  let bob: Folder;
  let [api, web, archive] = [] as unknown as [Folder, Folder, Folder];

  before(async () => {
    const home = tempDir('ctx-owner');
    fs.mkdirSync(path.join(home, '.ctx'), { mode: 0o700 });
    laptop = await startHub({ dataDir: path.join(home, '.ctx', 'hub-data') });
    ada = openFolder(path.join(home, 'elsewhere'), userEnv(home));
    adaShop = await startProject(ada, 'shop');
    bob = await joinTeam(laptop, 'bob');
    api = await startProject(bob, 'api');
    web = await startProject(bob, 'web');
    archive = await startProject(bob, 'archive');
    startBranch(api, 'try');
    await share(adaShop, 'shop-1');
    const dataDir = path.join(tempDir('ctx-server'), 'data');
    succeeded(await hubCommand(laptop.dataDir, 'backup', dataDir));
    fs.copyFileSync(laptop.adminTokenFile, path.join(dataDir, 'admin.token'));
    server = await startInCopy({ dataDir });
    // The projects share a cache, and each one's resent entries take the numbers that the other's had.
    for (const id of ['api-1', 'web-1', 'web-2', 'api-2']) await share(id.startsWith('api') ? api : web, id);
    await share(adaShop, 'shop-2');
    for (const project of [api, web]) await project.print('sync');
  });
  after(removeTempDirs);

  it('moves every project and a running listener, resends what the copy lacks, and warns about the old hub', async () => {
    const listener = start(['connection', 'listen'], archive);
    await listener.says(/up to date/);
    const { stdout, stderr } = succeeded(await bob.run('join', `https://${server.address}/`));
    for (const { cwd } of [api, web, archive]) assert.ok(stdout.includes(cwd), stdout);
    assert.ok(stderr.includes(`An old copy of the hub still runs at ${laptop.address}`), stderr);
    assert.deepEqual(idsOn(server).sort(), ['api-1', 'api-2', 'shop-1', 'web-1', 'web-2']);
    assert.deepEqual(
      logEntries(server.dataDir).flatMap(({ id, meta }) => (meta?.draft === 'try' ? [id] : [])),
      ['api-1', 'api-2'],
    );
    await share(web, 'web-3');
    await listener.says(/Title of web-3/);
    listener.process.kill('SIGTERM');
    await listener.finished;
    assert.ok(!idsOn(laptop).includes('web-3'));
    assert.match(await bob.print('search', 'web-3'), /Title of web-3/);
  });

  it('follows for the owner, whose new projects and hub commands then use the server too', async () => {
    const { stdout, stderr } = succeeded(await ada.run('join', server.address));
    assert.ok(idsOn(server).includes('shop-2'));
    // The server already had shop-1.
    assert.match(stdout, /shop \(sent 1 entry\)/);
    const blog = openFolder(path.join(ada.cwd, '..', 'blog'), ada.env);
    await blog.print('init', '--share');
    await share(blog, 'blog-1');
    assert.ok(idsOn(server).includes('blog-1'));
    assert.ok((await ada.print('hub', 'invite', 'cy')).includes(server.address));
    assert.match((await ada.run('hub', 'status', '--data-dir', laptop.dataDir)).stderr, /is an old copy/);
    await followAdvice(stderr, 'ctx hub stop', ada);
    await laptop.process.finished;
    assert.ok((await ada.print('hub', 'status')).includes(server.address));
  });

  it('neither starts the old copy nor advises it while the server is down', async () => {
    await server.stop();
    const notes = openFolder(path.join(ada.cwd, '..', 'notes'), ada.env);
    const commands = [
      ['sync'],
      ['status'],
      ['doctor'],
      ['register'],
      ['hub', 'status'],
      ['hub', 'invite', 'dee'],
      ['hub', 'token', 'rotate'],
    ];
    const results = [await notes.run('init', '--share')];
    for (const args of commands) results.push(await adaShop.run(...args));
    for (const { stdout, stderr } of results) assert.doesNotMatch(stdout + stderr, /hub start/);
    assert.match(results[1]?.stderr ?? '', /ctx join <new-address>/);
    assert.ok(!fs.existsSync(path.join(laptop.dataDir, 'hub.json')));
    assert.equal(idsOn(laptop).length, 6, 'nothing was deleted');
  });

  it('joins back, with the entries that were shared in the meantime', async () => {
    laptop = await startHub({ dataDir: laptop.dataDir });
    const { stderr } = succeeded(await ada.run('join', laptop.address));
    // The old copy doesn't know the token of a project that was connected later.
    assert.match(stderr, /^ctx: warning: \S+blog has not synced yet\..*\n$/);
    const blog = openFolder(path.join(ada.cwd, '..', 'blog'), ada.env);
    await followAdvice(stderr, 'ctx connection register', blog);
    await blog.print('sync');
    assert.ok(idsOn(laptop).includes('blog-1'));
    await laptop.stop();
    assert.match((await adaShop.run('sync')).stderr, /ctx hub start --daemon/);
    laptop = await startHub({ dataDir: laptop.dataDir, args: ['--port', String(laptop.port)] });
    assert.doesNotMatch(succeeded(await ada.run('hub', 'status')).stderr, /old copy/);
  });

  it('moves with a new invitation too, including a project whose disk was not mounted', async () => {
    fs.renameSync(web.cwd, `${web.cwd}.away`);
    await bob.print('join', await invited(laptop, 'bob'));
    fs.renameSync(`${web.cwd}.away`, web.cwd);
    await web.print('sync');
    assert.equal(idsOn(laptop).filter((id) => id === 'web-3').length, 1);
    await laptop.stop();
  });
});

story('a user whose sign-in has expired', () => {
  let provider: CompanyProvider;
  let clock: MovableClock;
  let restoreClock: () => void;
  let hub: HubProcess;
  let shop: Folder;
  let home: string;

  const signIn = async () => succeeded(await joinByPasting(hub, { ...shop.env, ...clock.env }, 'ada'));
  async function expireSignIn(): Promise<void> {
    provider.disabledUsers.add('ada');
    await clock.move(hub, 8 * DAY_MS);
    assert.match((await shop.run('sync')).stderr, /sign-in expired/);
    provider.disabledUsers.delete('ada');
  }

  before(async () => {
    clock = new MovableClock();
    restoreClock = clock.includeThisProcess();
    provider = await CompanyProvider.start();
    hub = await startHub({ args: provider.hubFlags, env: clock.env });
    home = tempDir('ctx-user');
    shop = openFolder(path.join(home, 'shop'), userEnv(home));
    await signIn();
    await shop.print('init', '--share');
  });
  after(async () => {
    restoreClock();
    await hub.stop();
    provider.close();
    removeTempDirs();
  });

  it('signs in again without a move', async () => {
    await expireSignIn();
    assert.match((await shop.run('join', hub.address)).stderr, /sign-in expired.*ctx join /);
    const { stdout, stderr } = await signIn();
    assert.doesNotMatch(stdout + stderr, /new address|not synced/);
    assert.ok(!fs.existsSync(path.join(home, '.ctx', 'moves.json')));
  });

  it('follows a move to their own machine, and resends what the copy lacks', async () => {
    const dataDir = path.join(home, '.ctx', 'hub-data');
    succeeded(await hubCommand(hub.dataDir, 'backup', dataDir));
    fs.copyFileSync(hub.adminTokenFile, path.join(dataDir, 'admin.token'));
    await share(shop, 'late');
    await expireSignIn();
    await hub.stop();
    hub = await startInCopy({ dataDir, args: provider.hubFlags, env: clock.env });
    const { stdout, stderr } = await signIn();
    assert.deepEqual(idsOn(hub), ['late']);
    assert.ok(stdout.includes(shop.cwd), stdout);
    assert.doesNotMatch(stderr, /not synced/);
    assert.doesNotMatch((await shop.run('hub', 'status', '--data-dir', dataDir)).stderr, /old copy/);
  });
});
