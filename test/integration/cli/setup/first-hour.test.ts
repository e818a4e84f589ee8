/** The user who starts a hub can use it at once, without joining it or connecting a project. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openSession } from '../../../../core/client/transport/hub-session';
import { readHubFile } from '../../../../core/machine/local-hub/hub-file';
import { findAdvice, followAdvice } from '../../../support/advice';
import { startAgent } from '../../../support/agent-client';
import { commit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { invited } from '../../../support/people';
import { freePort } from '../../../support/ports';
import { removeTempDirs, tempDir, until, userEnv } from '../../../support/processes';
import { createRepository, formatAdr } from '../../../support/record-repository';
import { story } from '../../../support/story';
import { type Folder, joinTeam, openFolder, startProject } from '../../../support/team';
import { hasTerminal } from '../../../support/terminal';

story("a hub's host", () => {
  let hub: HubProcess;
  let home: Folder;
  let shop: Folder;
  let start: () => Promise<HubProcess>;

  before(async () => {
    const folder = tempDir();
    home = openFolder(folder, userEnv(folder));
    const args = ['--port', String(await freePort())];
    start = () => startHub({ dataDir: path.join(folder, '.ctx', 'hub-data'), args });
    fs.mkdirSync(path.join(folder, '.ctx'), { mode: 0o700 });
    hub = await start();
    shop = createRepository(
      {
        'docs/adr/0001-cron.md': formatAdr('Use cron'),
        'docs/adr/0002-queue.md': formatAdr('Use a queue', 'Accepted. Supersedes ADR-1.'),
      },
      home.env,
    );
    const handbook = createRepository({
      'README.md': '# Welcome\n\nAsk us.',
      'docs/keys.md': '# Keys\n\nRotate them.',
    });
    await home.print('hub', 'mirror', shop.cwd, '--yes');
    await home.print('hub', 'mirror', handbook.cwd, '--project', 'handbook', '--guides', '--yes');
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('reads from any folder, and leaves no user, client or file behind', async () => {
    const listMembers = () => Promise.all([home.print('hub', 'people'), home.print('hub', 'client', 'list')]);
    const members = await listMembers();
    assert.match(await home.print('search', 'queue'), /shop\/ADR-2/);
    await until('the guides are indexed', async () => (await shop.print('search', 'rotate')).includes('Keys'));
    assert.match(await shop.print('status'), /^Reading the hub .*\nThis repository is the project shop, mirrored/m);
    assert.deepEqual((await shop.json<{ records: number }>('status')).records, 2);
    assert.match(await home.print('open', '--no-browser'), /http/);
    assert.deepEqual(await listMembers(), members);
    assert.equal(git(shop, 'status', '--porcelain', '--ignored'), '');
  });

  it('can do nothing else with the token that it reads with', async () => {
    const { reader_token: token = '', trust = '' } = readHubFile(hub.dataDir) ?? {};
    const session = await openSession({ address: hub.address, token, trust });
    await assert.rejects(session.register('shop', {}), {
      code: 'forbidden',
      message: /not allowed to send "register"/,
    });
    await assert.rejects(session.listClients(), { code: 'forbidden' });
    await session.close();
  });

  it('sees a record by its name, as its agents do, while JSON keeps the ID', async () => {
    assert.match(await home.print('show', 'shop/ADR-1'), /^## ADR-1 · `shop` [^]*^number: +#\d+$/m);
    assert.match(await home.print('show', 'shop/ADR-1'), /Superseded by Use a queue \(shop\/ADR-2\)/);
    assert.match(await shop.print('show', 'ADR-2'), /Replaces\*\*: Use cron \(ADR-1\)/);
    assert.match(await home.print('show', 'shop/ADR-1', '--json'), /Superseded by \(h1-/);
    assert.match(await home.print('list', '--project', 'shop'), /Replaced by shop\/ADR-2/);
    const agent = await startAgent({ dir: home.cwd, env: home.env });
    const text = await agent.call('get_team_entries', { ids: ['shop/ADR-1'] }).finally(() => agent.close());
    assert.match(text, /Superseded by Use a queue \(shop\/ADR-2\)/);
  });

  it('is led to the guides of a project that has no entries, like a teammate who has allowed no queries', async () => {
    for (const reader of [home, await joinTeam(hub, 'bob')]) {
      assert.match(await reader.print('projects'), /Guides.*\nshop .*\nhandbook +0 +0 +2 /);
      for (const command of ['list', 'feed']) {
        const { stderr } = await reader.run(command, '--project', 'handbook');
        assert.match(stderr, /It has 2 guides/);
        assert.match((await followAdvice(stderr, 'ctx show', reader)).stdout, /Ask us/);
      }
      const { stderr } = await reader.run('search', 'keys', '--type', 'decision', '--project', 'handbook');
      assert.doesNotMatch(stderr, /project named/);
    }
  });

  it('reads what it has received while the hub is stopped, and the rest after a restart', async () => {
    await hub.stop();
    const { stdout, stderr } = await home.run('search', 'queue');
    assert.match(stdout, /shop\/ADR-2/);
    assert.match(stderr, /ctx hub start/);
    assert.equal((await shop.run('status')).code, 0);
    hub = await start();
    fs.writeFileSync(path.join(shop.cwd, 'docs/adr/0003-logs.md'), formatAdr('Keep logs', 'Supersedes ADR-2.'));
    commit(shop);
    await home.print('hub', 'mirror', '--now');
    assert.match(await home.print('search', 'logs'), /shop\/ADR-3/);
    assert.match(await home.print('history', 'shop/ADR-2'), /Superseded by Keep logs \(shop\/ADR-3\)/);
  });

  it('is told to connect a project where it asks to share', async () => {
    for (const command of [
      'add learning Jitter -m Add --share',
      'add rule tests Test --share',
      'share',
      'import --share',
    ])
      assert.equal(findAdvice((await home.run(...command.split(' '))).stderr, 'ctx init'), 'ctx init --share');
    const { stderr } = await shop.run('add', 'decision', 'Use UTC', '-m', 'Clocks differ.', '--share');
    await followAdvice(stderr, 'ctx init', shop);
    assert.match((await followAdvice(stderr, 'ctx share', shop)).stdout, /^Shared as ADR-4, as a draft/m);
    assert.match(await shop.print('status'), /ADR-4 +Use UTC/);
  });

  it("and a teammate never need a record's number, unless two records have its name (needs a terminal)", async function () {
    if (!hasTerminal) this.skip();
    const eve = await joinTeam(hub, 'eve');
    const flag = ['flag', 'shop/ADR-3', 'wrong', 'We drop logs.'];
    assert.match((await eve.run(...flag)).stderr, /ctx init --share[^]*in the name of a project/);
    const web = await startProject(eve, 'web');
    assert.equal(await web.print(...flag), 'Marked as wrong: Keep logs (shop/ADR-3)\n');
    const status = await shop.print('status');
    assert.match(status, /^ {2}ADR-3 {2}decision {2}Keep logs$/m);
    assert.match(await shop.print('review'), /We drop logs\.\n.*ctx review confirm ADR-3\./);
    assert.match((await followAdvice(status, 'ctx review confirm', shop)).stdout, /Confirmed: Keep logs/);
    const feed = await web.look('feed', '--since', '1d');
    assert.match(feed, /shop\/ADR-3 +decision +[^]*shop\/ADR-3 +Keep logs[^]*ctx show shop\/ADR-\d/);
    assert.doesNotMatch(feed, /#\d/);
    assert.match(await web.look('show', 'shop/ADR-3'), /Link: ctx show shop\/ADR-3 --link/);

    const bank = createRepository(
      { 'docs/adr/0001-cards.md': formatAdr('Take cards'), 'api/docs/adr/0001-rest.md': formatAdr('Use REST') },
      home.env,
    );
    await home.print('hub', 'mirror', bank.cwd, '--project', 'bank', '--yes');
    assert.match(await web.look('show', 'bank/docs/adr/0001-cards.md'), /Link: ctx show \d+ --link/);
  });

  it("and a teammate open the record of a feed's row by its name, although others have its label", async () => {
    const app = await startProject(await joinTeam(hub, 'fay'), 'app');
    await app.print('add', 'decision', 'Use React', '-m', 'The team knows it.', '--adr', '--share');
    const bus = createRepository(
      {
        'docs/adr/0001-kafka.md': formatAdr('Use Kafka'),
        'docs/adr/0002-avro.md': `${formatAdr('Use Avro')}\nIt suits [the broker](0001-kafka.md).\n`,
        'api/docs/adr/0001-grpc.md': formatAdr('Use gRPC'),
      },
      home.env,
    );
    await home.print('hub', 'mirror', bus.cwd, '--project', 'bus', '--yes');
    const rows = (await app.print('feed', '--since', '1d')).split('\n');
    for (const title of ['Use cron', 'Use Kafka', 'Use gRPC']) {
      const [name] = /\S+/.exec(rows.find((row) => row.includes(title)) ?? '') ?? assert.fail(rows.join('\n'));
      assert.match(await app.print('show', name), new RegExp(`^${title}$`, 'm'));
    }
  });

  it('opens a linked record by the suggested command, although another has its name (needs a terminal)', async function () {
    if (!hasTerminal) this.skip();
    const [, name = ''] = /ctx show (\S+) {2}# Use Kafka/.exec(await home.look('show', 'bus/ADR-2')) ?? assert.fail();
    assert.match(name, /^\d+$/);
    assert.match(await home.print('show', name), /^Use Kafka$/m);
  });

  it('and a teammate answer a flag by the name of a record that no mirror publishes', async () => {
    const gus = await joinTeam(hub, 'gus');
    const api = await startProject(gus, 'api');
    const jobs = await startProject(gus, 'jobs');
    await api.print('add', 'decision', 'Use REST', '-m', 'Every client speaks it.', '--adr', '--share');
    await jobs.print('sync');
    await jobs.print('flag', 'api/ADR-1', 'wrong', 'We use GraphQL.');
    const status = await api.print('status');
    assert.match(status, /ctx review confirm ADR-1\./);
    assert.match((await followAdvice(status, 'ctx review confirm', api)).stdout, /Confirmed: Use REST/);
  });

  it('can tell two copies of a template apart', async () => {
    const copy = openFolder(path.join(tempDir(), 'store'), home.env);
    git(home, 'clone', '-q', shop.cwd, copy.cwd);
    const { stderr } = await home.run('hub', 'mirror', copy.cwd, '--yes');
    assert.match(stderr, /a copy of the same template, pass --project store\./);
    await home.print('hub', 'mirror', copy.cwd, '--project', 'store', '--yes');
    assert.deepEqual((await copy.print('status')).match(/is the project \w+/g), ['is the project store']);
  });

  it('reads the hub that it has joined instead', async () => {
    const otherHub = await startHub();
    try {
      await home.print('join', await invited(otherHub, 'ada'));
      assert.equal(await home.print('search', 'queue'), '');
    } finally {
      await otherHub.stop();
    }
  });
});
