/** A mention reaches the users that it names, and its writer learns whom it names. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openSession, withSession } from '../../../../core/client/transport/hub-session';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { replaceText } from '../../../support/mirrored-repository';
import { invited, operate, projectSession } from '../../../support/people';
import { removeTempDirs, tempDir, userEnv } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { type Folder, joinTeam, mergeBranch, openFolder, startBranch, startProject } from '../../../support/team';

interface Feed {
  readonly entries: readonly { readonly title: string; readonly mentions_you?: true }[];
}

const askForNames = (hub: HubProcess, token: string): Promise<unknown> =>
  withSession(openSession({ address: hub.address, token }), (session) =>
    session.request({ kind: 'user_names' }, 'user_names'),
  );

/** @returns what the command says besides its result */
async function share(folder: Folder, title: string, text: string, ...flags: readonly string[]): Promise<string> {
  return succeeded(await folder.run('add', 'learning', title, '-m', text, '--share', ...flags)).stderr;
}

describe('mentions', () => {
  let hub: HubProcess;
  let ada: Folder;
  let carol: Folder;
  let hostToken: string;

  before(async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    ada = await startProject(await joinTeam(hub, 'ada'), 'shop');
    carol = await startProject(await joinTeam(hub, 'carol-diaz'), 'web');
    await joinTeam(hub, 'carol.wu');
    hostToken = (await registerClient(hub, 'tools', 'hal@desk')).token;

    await invited(hub, 'ivy');
    await joinTeam(hub, 'rex');
    await operate(hub, 'remove', 'rex');
    await operate(hub, 'invite', 'robot', '--agent');
    await operate(hub, 'invite', '--repository', 'shop');
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('the hub gives only the names of those who are invited or have joined, and remain, without agents and CI jobs', async () => {
    assert.deepEqual(await askForNames(hub, hostToken), {
      kind: 'user_names',
      request: 1,
      names: ['ada', 'carol-diaz', 'carol.wu', 'hal', 'ivy'],
      teams: ['everyone', 'shop', 'tools', 'web'],
      limits: [],
    });
  });

  it('a client that awaits approval gets no names, and is not among them', async () => {
    const careful = await startHub({ args: ['--approve-registrations'] });
    try {
      const eve = await registerClient(careful, 'alpha', 'eve@desk');
      await registerClient(careful, 'beta', 'max@desk');
      await assert.rejects(askForNames(careful, eve.token), { code: 'forbidden' });
      const sending = withSession(openSession({ address: careful.address, token: eve.token }), (session) => {
        assert.equal(session.hello.mention_state, undefined);
        return session.request({ kind: 'mentions_done', done: { mentions: [] } }, 'mentions_done');
      });
      await assert.rejects(sending, { code: 'forbidden' });
      await operate(careful, 'client', 'approve', eve.clientId);
      assert.deepEqual(await askForNames(careful, eve.token), {
        kind: 'user_names',
        request: 1,
        names: ['eve'],
        teams: ['alpha', 'everyone'],
        limits: [],
      });
    } finally {
      await careful.stop();
    }
  });

  it('a first name mentions everyone who has it', async () => {
    const notice = await share(ada, 'Keys rotate weekly', '@Carol, can you confirm this?');
    assert.equal(notice, 'Mentions carol-diaz and carol.wu.\n');
    const { entries } = await carol.json<Feed>('feed');
    assert.equal(entries.find(({ title }) => title === 'Keys rotate weekly')?.mentions_you, true);
  });

  it('a share succeeds and names each mention that matches no user, also with --json', async () => {
    const notice = await share(ada, 'Logs are kept', 'Ask @hal, @carl or @rex.', '--json');
    assert.equal(notice, 'Mentions hal.\nctx: warning: @carl and @rex match no user on this hub.\n');
  });

  it('text without a mention gets no notice', async () => {
    assert.equal(await share(ada, 'Mail bounces', 'Write to ops@example.org about `@types/node`.'), '');
  });

  it('sharing later, and sharing an edit, give the notice too', async () => {
    const args = ['add', 'learning', 'Builds are cached', '-m', 'Says @zed.', '--id', 'cached'];
    assert.equal(succeeded(await ada.run(...args)).stderr, '');
    assert.match(succeeded(await ada.run('share', '--id', 'cached')).stderr, /@zed matches no user/);

    const files = fs.readdirSync(path.join(ada.cwd, '.context'), { recursive: true, withFileTypes: true });
    for (const entry of files.filter(({ name, parentPath }) => name.endsWith('.md') && !parentPath.includes('hub'))) {
      const file = path.join(entry.parentPath, entry.name);
      fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace('@zed', '@carol-diaz'));
    }
    assert.equal(succeeded(await ada.run('share', '--changed')).stderr, 'Mentions carol-diaz.\n');
  });

  it('a mention that was read stays read when its entry is merged or finished, until the mention changes', async () => {
    const sam = await startProject(await joinTeam(hub, 'sam'), 'billing');
    const readMentions = async (): Promise<string> => {
      const status = await carol.print('status');
      const { entries } = await carol.json<Feed>('feed');
      const feed = await carol.look('feed');
      const titles = entries.filter((entry) => entry.mentions_you).map(({ title }) => title);
      for (const text of [status, feed]) assert.match(text, /mentions? you/);
      return titles.sort().join();
    };
    await carol.look('feed');

    startBranch(sam, 'invoices');
    const decision = ['decision', 'Invoices are slow', '-m', '@carol, is that the database?', '--id', 'slow'];
    assert.match(await sam.print('add', ...decision, '--share'), /as a draft/);
    await sam.print('add', 'task', 'Ask @carol for the plan', '--id', 'plan', '--share');
    assert.equal(await readMentions(), 'Ask @carol for the plan,Invoices are slow');
    await share(sam, 'Refunds are slow', '@carol, you have not seen this yet.');

    mergeBranch(sam);
    await sam.print('task', 'done', 'plan');
    await sam.print('share', '--changed');
    assert.match(await carol.print('feed'), /Invoices are slow/, 'the merge is news');
    assert.equal(await readMentions(), 'Refunds are slow');

    replaceText(sam, '.context/DECISIONS.md', 'the database', 'the network');
    await sam.print('share', '--id', 'slow');
    assert.equal(await readMentions(), 'Invoices are slow');
  });

  it('a whole name mentions only its user, however it is typed, and any other name gets a warning', async () => {
    const renee = await joinTeam(hub, 'renee');
    const reneeLi = await joinTeam(hub, 'renee-li');
    const notice = await share(ada, 'Accents fold', 'Is that so, \uFF20Renée? Ask @Иван.');
    assert.equal(notice, 'Mentions renee.\nctx: warning: @иван matches no user on this hub.\n');
    assert.match(await renee.print('feed'), /mentions you/);
    assert.doesNotMatch(await reneeLi.print('feed'), /mentions you/);
  });

  it('an old entry that is shared as an import mentions nobody, and its writer is told of no mention', async () => {
    const old = await startProject(await joinTeam(hub, 'oda'), 'archive');
    fs.appendFileSync(path.join(old.cwd, '.context/LEARNINGS.md'), '\n## [2020-01-05] Old\n\nAsk @carol-diaz.\n');
    assert.doesNotMatch(succeeded(await old.run('share', '--type', 'learning')).stderr, /Mentions/);
    const feed = await carol.print('feed', '--project', 'archive');
    assert.match(feed, /Old/);
    assert.doesNotMatch(feed, /mentions you/);
  });

  it('a user who was only invited finds the mention after joining', async () => {
    const invitation = await invited(hub, 'una');
    assert.equal(await share(ada, 'Welcome', '@una, start with the guide.'), 'Mentions una.\n');
    const home = tempDir('ctx-user');
    const una = openFolder(path.join(home, 'elsewhere'), userEnv(home));
    await una.print('join', invitation);
    assert.match(await una.print('feed'), /> @una, start with the guide/);
  });

  it("the writer is warned of a user who can't read the entry, and a reader can't ask", async () => {
    const max = await startProject(await joinTeam(hub, 'max'), 'kiosk');
    await operate(hub, 'client', 'grant', 'max', '--origins', 'web');
    const warning = "ctx: warning: max wasn't notified, because their read limits exclude the entry.\n";
    assert.equal(await share(ada, 'Limits', 'Ask @max or @hal.', '--id', 'limits'), `Mentions hal.\n${warning}`);
    for (const args of [
      ['reply', 'limits'],
      ['flag', 'limits', 'wrong'],
      ['flag', 'limits', 'none'],
    ])
      assert.equal(succeeded(await ada.run(...args, '@max?')).stderr, warning);
    await max.print('sync');
    assert.doesNotMatch(await max.print('feed'), /Limits/);

    await share(max, 'Own entry', 'Its project can read it.', '--id', 'own');
    assert.equal(succeeded(await ada.run('reply', 'kiosk/own', '@max, thanks')).stderr, 'Mentions max.\n');

    await operate(hub, 'role', 'max', 'reader');
    await operate(hub, 'client', 'grant', 'max', '--all');
    const request = { kind: 'user_names', entry: { origin: 'shop', type: 'task' } } as const;
    const asking = withSession(projectSession(max, 'kiosk'), (session) => session.request(request, 'user_names'));
    await assert.rejects(asking, { code: 'forbidden', message: /Only a writer/ });
  });

  it('a user with read limits is told nothing about whom they mention', async () => {
    const lou = await startProject(await joinTeam(hub, 'lou'), 'docs');
    await operate(hub, 'client', 'grant', 'lou', '--origins', 'shop');
    await lou.print('sync');
    const notice = await share(lou, 'Pages are built nightly', '@ada, @carol and @nobody should know.');
    await operate(hub, 'remove', 'lou');
    assert.equal(notice, '');
  });
});
