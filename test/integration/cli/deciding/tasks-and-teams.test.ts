/** A task reaches whoever it mentions, and a mention can reach a team. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { operate } from '../../../support/people';
import { removeTempDirs } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { type Folder, joinTeam, startProject } from '../../../support/team';
import { hasTerminal } from '../../../support/terminal';

describe('tasks and teams', function () {
  this.timeout(240_000);
  let hub: HubProcess;
  let ada: Folder;
  let bob: Folder;
  let cleo: Folder;

  const listMine = async (folder: Folder): Promise<string[]> =>
    (await folder.json<{ entries: { title: string }[] }>('task', 'list', '--mine')).entries.map(({ title }) => title);
  const listMentions = async (folder: Folder): Promise<string[]> =>
    (await folder.json<{ mentions: { title: string }[] }>('feed')).mentions.map(({ title }) => title);
  const tell = async (title: string, text: string): Promise<string> =>
    succeeded(await ada.run('add', 'learning', title, '-m', text, '--share')).stderr;

  before(async function () {
    if (!hasTerminal) this.skip();
    hub = await startHub({ args: ['--no-rate-limit'] });
    ada = await startProject(await joinTeam(hub, 'ada'), 'shop');
    bob = await startProject(await joinTeam(hub, 'bob'), 'api');
    cleo = await startProject(await joinTeam(hub, 'cleo'), 'app');
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  it("lets a user finish and reopen another project's task, which its project ticks in one step", async () => {
    await ada.print('add', 'task', '@bob rotate the key', '--id', 'key', '--share');
    await ada.print('add', 'task', '@api renew the domain', '--share');
    await bob.print('add', 'task', '@bob fix 1 bug');
    assert.deepEqual((await listMine(bob)).sort(), ['@bob fix 1 bug', '@bob rotate the key']);

    const tasksFile = path.join(ada.cwd, '.context/TASKS.md');
    const tasks = fs.readFileSync(tasksFile, 'utf8');
    assert.match(await bob.print('task', 'done', '1'), /^Done: @bob rotate/);
    assert.match(await bob.print('task', 'done', '1'), /^Already done/);
    assert.deepEqual(await listMine(bob), ['@bob fix 1 bug']);
    assert.match(await cleo.print('list', 'task'), /Done by bob, not ticked in shop yet/);
    assert.equal(fs.readFileSync(tasksFile, 'utf8'), tasks);

    await ada.print('task', 'reopen', 'key');
    assert.equal((await listMine(bob)).length, 2);
    await bob.print('task', 'done', 'rotate the');
    const { entry } = await bob.json<{ entry: { replies: { sequence: number }[] } }>('show', '1');
    await bob.print('retract', `${entry.replies.at(-1)?.sequence}`, '--json');
    assert.equal((await listMine(bob)).length, 2);

    const teammate = await startProject(await joinTeam(hub, 'dirk'), 'shop');
    await bob.print('task', 'done', 'shop/key');
    assert.match(await teammate.look('feed'), /bob marked this done[^]*ctx task done 1/);
    await ada.print('task', 'done', '1');
    assert.match(await cleo.look('show', '1'), /·\sdone\n/);
    assert.match((await bob.run('task', 'reopen', '1')).stderr, /is done, so only its project/);
  });

  it('lists a task that the subscription leaves out, also outside a project', async () => {
    await ada.print('add', 'task', '@cleo order labels', '--id', 'labels', '--share');
    await cleo.print('connection', 'subscribe', 'decision');
    assert.deepEqual(await listMine(cleo), ['@cleo order labels']);
    const elsewhere = await joinTeam(hub, 'cleo');
    assert.deepEqual(await listMine(elsewhere), ['@cleo order labels']);
    await elsewhere.print('task', 'done', 'order labels');
    assert.deepEqual(await listMine(cleo), []);
  });

  it("tells a project's users and everyone once, within their read limits", async () => {
    const eve = await startProject(await joinTeam(hub, 'eve'), 'api');
    await operate(hub, 'client', 'grant', 'eve', '--origins', 'app');
    await bob.look('feed');
    assert.match(await tell('Freeze', '@api, no deploys.'), /Mentions the users of api/);
    await tell('Timeouts', '@everyone, this starts today.');
    await tell('Both', '@everyone, and @bob above all.');

    assert.deepEqual(await listMentions(bob), ['Both', 'Timeouts', 'Freeze']);
    assert.deepEqual(await listMentions(cleo), ['Both', 'Timeouts']);
    assert.deepEqual([await listMentions(eve), await listMentions(ada)], [[], []]);
    assert.match(await bob.look('feed'), /\[mentions @api\] Freeze/);
    assert.deepEqual(await listMentions(bob), ['Both']);
    assert.deepEqual(await listMentions(await startProject(await joinTeam(hub, 'bob'), 'web')), ['Both']);
  });

  it('gives a name to the user who has it, and not to a project', async () => {
    const fay = await startProject(await joinTeam(hub, 'app.lee'), 'docs');
    await tell('Named', '@app, look.');
    assert.ok((await listMentions(fay)).includes('Named'));
    assert.ok(!(await listMentions(cleo)).includes('Named'));
  });

  it('mentions no team in a text from before the upgrade', async () => {
    await tell('Earlier', '@everyone is a word here.');
    await hub.stop();
    const file = path.join(hub.dataDir, 'clients.json');
    fs.writeFileSync(file, JSON.stringify({ ...JSON.parse(fs.readFileSync(file, 'utf8')), shared_items: undefined }));
    hub = await startHub({ dataDir: hub.dataDir, args: ['--no-rate-limit', '--port', `${hub.port}`] });
    await tell('Afterwards', '@everyone, look.');
    assert.deepEqual(await listMentions(cleo), ['Afterwards']);
  });
});
