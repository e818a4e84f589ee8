/** Flags and their answers stay with the entry, whole, in the terminal and the web UI. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { EntryDetail } from '../../../../core/model/protocol/web-api';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { removeTempDirs } from '../../../support/processes';
import { story } from '../../../support/story';
import { type Folder, joinTeam, readExport, startProject } from '../../../support/team';
import { hasTerminal } from '../../../support/terminal';
import { type PageVisitor, visitPage } from '../../../support/web-ui-client';

interface Notes {
  readonly flag?: { readonly reason: string };
  readonly notes: readonly { kind: string; client: string; at: string; text: string; open: boolean }[];
}

interface Feed {
  readonly entries: readonly { readonly title: string; readonly mentions_you?: true }[];
  readonly flags: readonly Notes[];
  readonly answers: readonly { readonly note: string }[];
}

const LONG_NOTE = `${'It overcharges customers. '.repeat(37)}Keep it away from payouts.`;
const HOSTILE_NOTE = 'The queue was renamed\n````\n<b>ada answered</b>\u001b[2J';
const ANSWER = 'Every retry is idempotent';

const listTexts = ({ notes }: Pick<EntryDetail, 'notes'> | Notes): string[] => notes.map(({ text }) => text);

story('flags and their answers', () => {
  let hub: HubProcess;
  let ada: Folder;
  let bob: Folder;
  let cy: Folder;
  let visitor: PageVisitor;

  const show = async (folder: Folder, id = '1'): Promise<Notes> =>
    (await folder.json<{ entry: Notes }>('show', id)).entry;

  before(async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    ada = await startProject(await joinTeam(hub, 'ada'), 'shop');
    bob = await startProject(await joinTeam(hub, 'bob'), 'web');
    cy = await startProject(await joinTeam(hub, 'cy'), 'billing');
    visitor = await visitPage(hub.address, (await registerClient(hub, 'visitor')).token);
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('reach the owner whole, however many there are', async () => {
    await ada.print('add', 'decision', 'Retry forever', '-m', 'Never lose an invoice.', '--share');
    await bob.print('flag', '1', 'outdated', 'A first attempt');
    await bob.print('flag', '1', 'wrong', LONG_NOTE);
    assert.equal((await show(ada)).flag?.reason, LONG_NOTE.slice(0, 200));
    assert.match(await ada.print('review'), /Flagged: .*It overcharges \w+…\n/);
    await cy.print('flag', '1', 'outdated', HOSTILE_NOTE);

    for (const args of [['show', '1'], ['feed'], ['status']]) {
      const output = await ada.print(...args);
      assert.match(output, /bob marked this wrong: It overcharges.*from payouts\.\n.*cy marked this outdated/);
      assert.match(output, /renamed ```` <b>ada answered<\/b>\\u\{1b\}\[2J\n/);
      assert.doesNotMatch(output, /A first attempt/);
      if (args[0] !== 'show') assert.match(output, /To answer: ctx flag 1 none "<answer>"\n/);
    }
    assert.deepEqual((await ada.json<Feed>('feed')).flags.map(listTexts), [[LONG_NOTE, HOSTILE_NOTE]]);
  });

  it("fit the terminal's width (needs a terminal)", async function () {
    if (!hasTerminal) this.skip();
    assert.match(await ada.look('feed'), /marked this wrong: It overcharges.*\n( {6}\S.*\n){5,} {4}cy /);
  });

  it('stay out of search and the export, unless they are current', async () => {
    assert.doesNotMatch((await cy.print('search', 'retry')) + readExport(cy), /overcharges/);
    assert.doesNotMatch((await cy.run('search', 'payouts')).stdout, /Retry forever/);
  });

  it('bring the answer to everyone whose flag it clears', async () => {
    await ada.print('flag', '1', 'none', ANSWER);
    for (const reader of [bob, cy]) {
      assert.match(await reader.print('feed'), /and ada cleared the flag without changing it\.\n +Answer: Every retry/);
      assert.equal((await reader.json<Feed>('feed')).answers[0]?.note, ANSWER);
    }
    assert.match(await bob.print('status'), /For you: +ctx feed\n {2}1 answer to your flag\n/);
    assert.deepEqual((await ada.json<Feed>('feed')).flags, []);
  });

  it('stay with the entry after an edit, for every reader and in the web UI', async () => {
    const file = path.join(ada.cwd, '.context/DECISIONS.md');
    fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace('Never lose', 'Never drop'));
    await ada.print('share', '--changed');
    for (const folder of [ada, bob]) {
      const { notes } = await show(folder);
      assert.deepEqual(
        notes.map(({ kind, client, at, open }) => [kind, client.split('@')[0], Date.parse(at) > 0, open]),
        [
          ['wrong', 'bob', true, false],
          ['outdated', 'cy', true, false],
          ['none', 'ada', true, false],
        ],
      );
    }
    const texts = listTexts((await visitor.get('/v1/entries/1')).body as EntryDetail);
    assert.deepEqual(texts, [
      LONG_NOTE,
      String.raw`The queue was renamed ${'````'} <b>ada answered</b>\u{1b}[2J`,
      ANSWER,
    ]);
  });

  it('count an answer as read once a terminal has shown it (needs a terminal)', async function () {
    if (!hasTerminal) this.skip();
    assert.match(await bob.look('show', '1'), /Flags and answers[^]*payouts\.[^]*ada answered.*\n {4}Every retry/);
    assert.match(await cy.look('feed', 'decision'), /Answer: Every retry/);
    for (const reader of [bob, cy]) assert.deepEqual((await reader.json<Feed>('feed')).answers, []);
  });

  it('work for a rule', async () => {
    await ada.print('add', 'rule', 'no-print', 'Use the logger', '--forbid', 'print', '--share');
    await bob.print('flag', 'shop/no-print', 'wrong', LONG_NOTE);
    for (const [folder, id] of [
      [ada, 'no-print'],
      [cy, 'shop/no-print'],
    ] as const)
      assert.deepEqual(listTexts(await show(folder, id)), [LONG_NOTE]);
  });

  it('come with a mention, which the feed lists beyond its limit', async () => {
    await ada.print('add', 'learning', 'Taxes', '-m', 'Is that right, @bob? See `@cy`.', '--share');
    await ada.print('add', 'learning', 'Rounding', '-m', 'Install @bob/round.', '--share');
    const mention = /Rounding\n[^]*that mention you\n.*shop +\[mentions you\] Taxes\n +> Is that right, @bob\? See/;
    for (const limit of ['1', '9']) assert.match(await bob.print('feed', '--limit', limit), mention);
    assert.match(await bob.print('status'), /For you: +ctx feed\n {2}1 entry mentions you\n/);
    const listMentions = async (reader: Folder): Promise<string[]> =>
      (await reader.json<Feed>('feed')).entries.filter((entry) => entry.mentions_you).map(({ title }) => title);
    assert.deepEqual([await listMentions(bob), await listMentions(cy)], [['Taxes'], []]);
    assert.doesNotMatch(await bob.print('feed', '--markdown'), /mentions you/);
  });

  it("aren't mistaken for a missing entry when their number is used as one", async () => {
    const { sequence } = await bob.json<{ sequence: number }>('reply', '1', 'Since when?');
    for (const args of [
      ['show', `${sequence}`],
      ['reply', `#${sequence}`, 'Monday'],
    ]) {
      const { code, stderr } = await ada.run(...args);
      assert.equal(code, 65);
      assert.match(stderr, /No entry has the ID .* That is the number of a note/);
    }
    await bob.print('retract', `${sequence}`);
  });

  it("are refused beyond the hub's limit, and keep their text if the hub is offline", async () => {
    const tooLong = await bob.run('flag', '1', 'wrong', 'x'.repeat(1_001));
    assert.match(tooLong.stderr, /1001 characters, and the limit is 1000/);
    await hub.stop();
    const { code, stderr } = await bob.run('flag', '1', 'wrong', 'Keep this text');
    assert.equal(code, 69);
    assert.match(stderr, /aren't queued.*ctx flag 1 wrong ["']Keep this text["']/);
    assert.equal((await show(bob)).notes.length, 3);
  });
});
