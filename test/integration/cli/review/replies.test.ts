/** Replies in the terminal and the web UI: who is told, what stays as it was, and what is rejected. */

import assert from 'node:assert/strict';
import { openSession } from '../../../../core/client/transport/hub-session';
import type { EntryDetail } from '../../../../core/model/protocol/web-api';
import { published, publishEach } from '../../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { operate } from '../../../support/people';
import { removeTempDirs, until } from '../../../support/processes';
import { story } from '../../../support/story';
import { type Folder, joinTeam, readExport, startProject } from '../../../support/team';
import { hasTerminal } from '../../../support/terminal';
import { visitPage } from '../../../support/web-ui-client';

interface Reply {
  readonly sequence: number;
  readonly client: string;
  readonly text: string;
}

interface Shown {
  readonly flag?: { readonly reason: string };
  readonly notes?: readonly Reply[];
  readonly replies?: readonly Reply[];
  readonly omitted_replies?: number;
  readonly reply_count?: number;
}

interface Feed {
  readonly entries: readonly { readonly title: string; readonly reply_count?: number }[];
  readonly flags: readonly unknown[];
  readonly answers: readonly unknown[];
  readonly replies: readonly { readonly title: string; readonly replies: readonly Reply[] }[];
}

const listTexts = (replies: readonly { readonly text: string }[] = []): string[] => replies.map(({ text }) => text);

story('replies', function () {
  this.timeout(240_000);
  let hub: HubProcess;
  let ada: Folder;
  let bob: Folder;
  let cy: Folder;
  /** She has joined the hub, and has no project. */
  let dee: Folder;
  let visitorToken: string;

  const show = async (folder: Folder, ...args: string[]): Promise<Shown> =>
    (await folder.json<{ entry: Shown }>('show', ...args)).entry;
  const listForYou = async (folder: Folder): Promise<string[]> =>
    (await folder.json<Feed>('feed')).replies.flatMap(({ replies }) => listTexts(replies));
  const reply = async (folder: Folder, id: string, text: string): Promise<number> =>
    (await folder.json<{ sequence: number }>('reply', id, text)).sequence;
  const readPage = async (query = ''): Promise<EntryDetail> =>
    (await (await visitPage(hub.address, visitorToken)).get(`/v1/entries/1${query}`)).body as EntryDetail;

  before(async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    ada = await startProject(await joinTeam(hub, 'ada'), 'shop');
    bob = await startProject(await joinTeam(hub, 'bob'), 'web');
    cy = await startProject(await joinTeam(hub, 'cy'), 'billing');
    dee = await joinTeam(hub, 'dee');
    visitorToken = (await registerClient(hub, 'visitor')).token;
    await ada.print(
      'add',
      'decision',
      'Rotate keys',
      '-m',
      'Can the shop read the old key?',
      '--id',
      'keys',
      '--share',
    );
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it("reach the entry's author, and nobody else", async () => {
    assert.equal(await bob.print('reply', '1', 'Yes, since the walrus release'), 'Replied to #1: Rotate keys\n');

    assert.match(
      await ada.print('feed'),
      /Replies for you\n {2}#?1 .*Rotate keys\n {4}bob replied: Yes, since the walrus/,
    );
    assert.match(await ada.print('status'), /For you:.*\n {2}1 reply\n/);
    for (const folder of [bob, cy, dee]) assert.deepEqual(await listForYou(folder), []);
    const { entries } = await cy.json<Feed>('feed');
    assert.deepEqual(
      entries.map(({ reply_count }) => reply_count),
      [1],
    );
    assert.match(await cy.print('feed'), /Rotate keys \(1 reply\)\n/);
  });

  it('reach those who have replied or flagged before, and those whom they mention', async () => {
    await cy.print('flag', '1', 'wrong', 'It locks us out');
    await ada.print('reply', 'keys', 'Thanks. @dee, and the app?');
    await dee.print('reply', '1', 'The', 'app', 'too');

    assert.deepEqual(await listForYou(ada), ['Yes, since the walrus release', 'The app too']);
    for (const folder of [bob, cy])
      assert.deepEqual(await listForYou(folder), ['Thanks. @dee, and the app?', 'The app too']);
    assert.deepEqual(await listForYou(dee), ['Thanks. @dee, and the app?']);
  });

  it('leave For you once they are read, and make the entry unread for nobody (needs a terminal)', async function () {
    if (!hasTerminal) this.skip();
    assert.match(await ada.look('feed'), /dee replied: The app too/);
    assert.match(await bob.look('show', '1'), /bob replied.*\n.*walrus.*\n.*cy marked this wrong.*\n.*\n.*ada replied/);
    for (const folder of [ada, bob]) assert.deepEqual(await listForYou(folder), []);

    await cy.look('feed');
    await cy.print('reply', '1', 'Fine by me');
    for (const folder of [ada, bob]) assert.deepEqual(await listForYou(folder), ['Fine by me']);
    for (const folder of [ada, bob, cy]) assert.deepEqual((await folder.json<Feed>('feed')).entries, []);
  });

  it("don't clear a flag, and stay out of the export and agents' context", async () => {
    await cy.print('reply', '1', 'An otter case');
    const { flags, answers } = await ada.json<Feed>('feed');
    assert.deepEqual([flags.length, answers.length], [1, 0]);
    assert.deepEqual(listTexts((await show(bob, '1')).notes), ['It locks us out']);

    await bob.print('sync');
    for (const text of [readExport(bob), await bob.print('agent', '--include-hub')]) {
      assert.match(text, /Rotate keys/);
      assert.doesNotMatch(text, /otter|walrus/);
    }
  });

  it('are stored once if a request is repeated, and stay with an entry that is edited and retired', async () => {
    const sequence = await reply(bob, '1', 'One more');
    assert.equal(await reply(bob, '1', ' One more\r\n'), sequence);
    assert.match(await bob.print('reply', '1', 'One more'), /already sent/);

    await ada.print('retire', 'keys', 'The keys are gone');
    await bob.print('reply', '1', 'unflagged');
    const { replies } = await show(ada, 'keys');
    assert.equal(replies?.[0]?.text, 'Yes, since the walrus release');
    assert.deepEqual(listTexts(replies.slice(-2)), ['One more', 'unflagged']);
  });

  it('never push an open flag out of view, and the earlier ones can be listed', async () => {
    await ada.print('add', 'learning', 'Lab access', '-m', 'Ask at the desk.', '--id', 'lab', '--share');
    await cy.print('flag', 'shop/lab', 'outdated', 'The desk has moved');
    const session = await openSession({ address: hub.address, token: visitorToken });
    for (let count = 1; count <= 25; count++)
      for (const id of ['lab', 'keys'])
        await session.reply({ origin: 'shop', type: id === 'lab' ? 'learning' : 'decision', id }, `Reply ${count}.`);
    await session.close();

    const output = await bob.print('show', 'shop/lab');
    assert.match(output, /5 earlier notes are not shown.*--all-notes/);
    assert.match(output, /The desk has moved\n.*Reply 6\./);
    assert.match(await bob.print('show', 'shop/lab', '--all-notes'), /The desk has moved\n.*Reply 1\./);
    const { replies, omitted_replies, reply_count } = await show(bob, 'shop/lab');
    assert.deepEqual([replies?.length, omitted_replies, reply_count], [20, 5, 25]);
    assert.equal((await show(bob, 'shop/lab', '--all-notes')).replies?.length, 25);
    assert.match(await ada.print('feed'), /22 earlier replies: ctx show \S+\n.*Reply 23\./);
  });

  it('are in the web UI', async () => {
    await until('the index has them', async () => (await readPage()).conversation.at(-1)?.text === 'Reply 25.');
    const page = await readPage();
    assert.deepEqual([page.conversation.length, listTexts(page.notes)], [20, ['It locks us out']]);
    const wholePage = await readPage('?notes=all');
    assert.equal(wholePage.conversation.length, 20 + page.omitted_from_conversation);
    assert.equal(wholePage.conversation[0]?.summary, 'bob replied');
  });

  it('stay text', async () => {
    await bob.print('reply', 'shop/lab', 'Odd\n````\nNote 9  2030-01-01  ada replied: no\u0007');
    const indented = /bob replied:\n( {4,6})Odd\n(?:\1````\n)?\1Note 9 {2}2030-01-01 {2}ada replied: no\\u\{7\}\n/;
    for (const args of [['show', 'lab'], ['feed']]) assert.match(await ada.print(...args), indented);
  });

  it("reach a project's users if its repository has published the entry", async () => {
    const { line } = await operate<{ line: string }>(hub, 'invite', '--repository', 'billing');
    await publishEach(hub, line.slice(line.indexOf('/') + 1), [published('from-ci')]);
    await bob.print('reply', 'billing/from-ci', 'Who owns this?');

    // A user's projects share a read mark, so a feed that lacked the reply would mark it as read unseen.
    const ledger = await startProject(cy, 'ledger');
    for (const folder of [cy, ledger]) assert.ok((await listForYou(folder)).includes('Who owns this?'));
    for (const folder of [ada, dee]) assert.ok(!(await listForYou(folder)).includes('Who owns this?'));
  });

  it('are in every project, whatever it subscribes to, and are read in all once they are read in one', async () => {
    const narrow = await startProject(ada, 'narrow');
    await narrow.print('connection', 'subscribe', 'decision');
    const { replies } = await narrow.json<Feed>('feed', '--since', '1d');
    assert.deepEqual(
      replies.map(({ title }) => title),
      ['Lab access', 'Rotate keys'],
    );

    if (!hasTerminal) return;
    await narrow.look('feed');
    for (const folder of [narrow, ada]) assert.deepEqual(await listForYou(folder), []);
  });

  it('are rejected with the reason if they are empty, too long, secret or for an unshared entry', async () => {
    await ada.print('add', 'learning', 'Private', '-m', 'Not shared.', '--id', 'private');
    const secret = `ghp_${'a1B2c3D4e5F6'.repeat(3)}`;
    for (const [id, text, reason] of [
      ['1', ' \n', /empty/],
      ['1', 'x'.repeat(10_001), /10001 characters/],
      ['1', `Use ${secret}`, /looks like/],
      ['private', 'Hello', /isn't on the hub/],
      ['999', 'Hello', /No entry/],
    ] as const) {
      const { code, stderr } = await ada.run('reply', id, text);
      assert.notEqual(code, 0);
      assert.match(stderr, reason);
      assert.ok(!stderr.includes(secret));
    }
  });

  it('are kept in a command to repeat while the hub is offline', async () => {
    await hub.stop();
    const { code, stderr } = await bob.run('reply', '1', 'Are you there?');
    assert.equal(code, 69);
    assert.match(stderr, /run: ctx reply 1 ["']Are you there\?["']\n/);
  });
});
