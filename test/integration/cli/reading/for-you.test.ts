/** A mention waits until its user replies or is done with it, whatever their project subscribes to. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { DAY_MS } from '../../../../core/base/units';
import { sendPositions } from '../../../../core/client/cache/position-exchange';
import { createUnsubscribedCache } from '../../../../core/client/cache/project-cache';
import { Catalog } from '../../../../core/client/catalog/catalog';
import { loadUserFeed } from '../../../../core/client/catalog/user-feed';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { requireConnection, writeConnection } from '../../../../core/client/state/connection-file';
import { withSession } from '../../../../core/client/transport/hub-session';
import type { MentionId } from '../../../../core/model/entry/done-mentions';
import { MAX_CONVERSATIONS } from '../../../../core/model/entry/positions';
import { FOR_YOU_PATH, type ForYouList } from '../../../../core/model/protocol/web-api';
import { filesWith } from '../../../support/files-with';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { ENGINES, MirrorNodes } from '../../../support/mirror-nodes';
import { replaceText } from '../../../support/mirrored-repository';
import { operate, projectSession } from '../../../support/people';
import { isPostgresHere } from '../../../support/postgres-server';
import { removeTempDirs, start, tempDir, until } from '../../../support/processes';
import { connect, newProject, succeeded } from '../../../support/projects';
import {
  type Folder,
  joinTeam,
  mergeBranch,
  openFolder,
  readExport,
  startBranch,
  startProject,
} from '../../../support/team';
import { hasTerminal } from '../../../support/terminal';
import { visitPage } from '../../../support/web-ui-client';

interface Feed {
  readonly mentions: readonly {
    readonly number: number;
    readonly mentions: readonly (MentionId & {
      readonly text: string;
      readonly in: string;
      readonly unread: boolean;
    })[];
  }[];
  readonly replies: readonly { readonly replies: readonly { readonly text: string }[] }[];
}

const readMentions = async (folder: Folder) =>
  (await folder.json<Feed>('feed')).mentions.flatMap(({ mentions }) => mentions);
const listOpen = async (folder: Folder): Promise<string[]> => (await readMentions(folder)).map(({ text }) => text);
const listReplies = async (folder: Folder): Promise<string[]> =>
  (await folder.json<Feed>('feed')).replies.flatMap(({ replies }) => replies.map(({ text }) => text));

const share = (folder: Folder, id: string, text: string): Promise<string> =>
  folder.print('add', 'learning', `Entry ${id}`, '-m', text, '--id', id, '--share');

/** Calling this again with the same name gives the user another machine. */
async function join(hub: HubProcess, name: string, project: string): Promise<Folder> {
  const user = await joinTeam(hub, name);
  return startProject(user, project);
}

describe('For you', function () {
  this.timeout(240_000);
  let hub: HubProcess;
  let ada: Folder;

  before(async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    ada = await join(hub, 'ada', 'shop');
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('keeps a mention that was read, until its user replies (needs a terminal)', async function () {
    if (!hasTerminal) this.skip();
    const bob = await join(hub, 'bob', 'web');
    await share(ada, 'keys', '@bob, can you rotate them?');
    await (await join(hub, 'fay', 'ledger')).print('flag', 'shop/keys', 'outdated', '@bob, is it Thursday?');
    await ada.print('flag', 'keys', 'none', '@bob, it is Friday.');
    await ada.print('reply', 'keys', '@bob, any news?');
    const places = ['entry', 'flag', 'answer', 'reply'];
    const readStates = async () => (await readMentions(bob)).map((mention) => [mention.in, mention.unread]);
    assert.deepEqual(
      await readStates(),
      places.map((place) => [place, true]),
    );

    await bob.look('feed');
    assert.deepEqual(
      await readStates(),
      places.map((place) => [place, false]),
    );
    const feed = await bob.look('feed');
    assert.match(feed, /Nothing new[^]*rotate them[^]*Thursday[^]*Friday[^]*any news[^]*ctx feed --done/);
    assert.match(await bob.print('status'), /For you:.*\n {2}1 entry mentions you\n(?! )/);

    await bob.print('reply', 'shop/keys', 'Tomorrow');
    assert.deepEqual(await listOpen(bob), []);
    await ada.print('reply', 'keys', '@bob, and now?');
    assert.deepEqual(await listOpen(bob), ['@bob, and now?']);
  });

  it('drops a mention after 30 days', async () => {
    const cy = await join(hub, 'cy', 'billing');
    await share(ada, 'old', '@cy, still there?');
    await cy.print('sync');
    const countAfter = async (days: number): Promise<number> => {
      const preload = path.join(tempDir('clock'), 'later.cjs');
      fs.writeFileSync(preload, `const now = Date.now; Date.now = () => now() + ${days * DAY_MS};`);
      const env = { ...cy.env, NODE_OPTIONS: `--require ${JSON.stringify(preload)}` };
      const { stdout } = succeeded(await start(['feed', '--json'], { cwd: cy.cwd, env }).finished);
      return (JSON.parse(stdout) as Feed).mentions.length;
    };
    assert.deepEqual([await countAfter(29), await countAfter(31)], [1, 0]);
  });

  it('has the replies on a draft that was withdrawn, but not the mentions in its text', async () => {
    const dee = await join(hub, 'dee', 'app');
    startBranch(dee, 'idea');
    await dee.print('add', 'decision', 'Drop it', '-m', '@ada, shall we?', '--id', 'idea', '--share');
    assert.deepEqual(await listOpen(ada), ['@ada, shall we?']);
    await dee.print('withdraw', 'idea');
    await dee.print('reply', 'idea', '@ada, sales needs it.');
    assert.deepEqual(await listOpen(ada), ['@ada, sales needs it.']);
    await ada.print('feed', '--done', 'app/idea');
    assert.deepEqual([await listOpen(ada), (await listReplies(ada)).includes('@ada, sales needs it.')], [[], false]);
  });

  it("has a mention in a proposed change, which doesn't ask again when it is merged", async () => {
    const joe = await join(hub, 'joe', 'mail');
    const kim = await join(hub, 'kim', 'post');
    await joe.print('add', 'decision', 'Send weekly', '-m', 'On Mondays.', '--id', 'weekly', '--share');
    startBranch(joe, 'daily');
    replaceText(joe, '.context/DECISIONS.md', 'On Mondays.', '@kim, is daily fine?');
    assert.match(succeeded(await joe.run('share', '--changed')).stderr, /Mentions kim/);
    assert.deepEqual(await listOpen(kim), ['@kim, is daily fine?']);
    const { token, trust } = await requireConnection(projectPaths(kim.cwd), kim.env);
    const page = await visitPage(hub.address, token, trust);
    const loadRows = async () => ((await page.get(FOR_YOU_PATH)).body as ForYouList).rows;
    await until('the hub has indexed it', async () => (await loadRows()).length > 0);
    assert.equal((await loadRows())[0]?.quote, '@kim, is daily fine?');

    await kim.print('feed', '--done', 'mail/weekly');
    mergeBranch(joe);
    await joe.print('sync');
    assert.match(await kim.print('feed'), /\[merged\] Send weekly/);
    assert.deepEqual(await listOpen(kim), []);
  });

  it('counts the mentions that were read before Done existed as done, on every machine', async () => {
    const eve = await join(hub, 'eve', 'docs');
    await share(ada, 'read', '@eve, one.');
    await share(ada, 'unread', '@eve, two.');
    const folder = path.join(eve.cwd, '..', '.ctx', 'read');
    const file = path.join(folder, fs.readdirSync(folder).find((name) => name.endsWith('.json')) ?? '');
    fs.writeFileSync(file, JSON.stringify({ format: 1, marks: { ' ': { upTo: 0, beyond: ['shop/read'] } } }));
    assert.deepEqual(await listOpen(eve), ['@eve, two.']);
    assert.match(fs.readFileSync(file, 'utf8'), /"hasPositions"/, 'the first load stores the converted mark');

    if (hasTerminal) await eve.look('feed');
    await eve.print('sync');
    for (const machine of [eve, await join(hub, 'eve', 'docs')])
      assert.deepEqual(await listOpen(machine), ['@eve, two.']);
  });

  it("doesn't count a later mention as read before Done existed, although a restored hub gave it an old number", async () => {
    const ned = await join(hub, 'ned', 'wiki');
    const folder = path.join(ned.cwd, '..', '.ctx', 'read');
    const file = path.join(folder, fs.readdirSync(folder).find((name) => name.endsWith('.json')) ?? '');
    fs.writeFileSync(file, JSON.stringify({ format: 1, marks: { ' ': { upTo: 10_000, beyond: [] } } }));
    await share(ada, 'restored', '@ned, is it back?');
    assert.deepEqual(await listOpen(ned), ['@ned, is it back?']);

    // This stores the mark again.
    await share(ada, 'restored-too', '@ned, and this?');
    await ned.print('feed', '--done', 'shop/restored-too');
    assert.deepEqual(await listOpen(ned), ['@ned, is it back?']);
  });

  it('says what --done did, and changes nothing if an ID is wrong', async () => {
    const gil = await join(hub, 'gil', 'lab');
    await share(ada, 'asks', '@gil, yes?');
    await share(ada, 'tells', 'Nothing to ask.');
    assert.equal((await gil.run('feed', '--done', 'shop/asks', 'shop/typo')).code, 65);
    assert.equal((await gil.run('feed', '--done', 'shop/asks', '--since', '1d')).code, 64);
    assert.deepEqual(await listOpen(gil), ['@gil, yes?']);
    const output = await gil.print('feed', '--done', 'shop/asks', 'shop/tells');
    assert.match(output, /^Done with #\d+: Entry asks\n[^]*yes\?\nNo mention waits for you on #\d+: Entry tells\n$/);
  });

  it('prints a question that arrives during --done, and leaves it open', async () => {
    const ivo = await join(hub, 'ivo', 'yard');
    await share(ada, 'gate', '@ivo, is it shut?');
    await ivo.print('sync');
    await ada.print('reply', 'gate', '@ivo, and is it locked?');
    assert.match(
      await ivo.print('feed', '--done', 'shop/gate'),
      /^Done with[^]*is it shut[^]*stays open[^]*is it locked/,
    );
    assert.deepEqual(await listOpen(ivo), ['@ivo, and is it locked?']);

    await ivo.print('reply', 'shop/gate', 'Both.');
    for (const text of ['I object.', '@ivo, sure?']) await ada.print('reply', 'gate', text);
    await ivo.print('sync');
    assert.match(await ivo.print('feed', '--done', 'shop/gate'), /^Done with[^]*sure\?[^]*I object/);
    assert.deepEqual(await listOpen(ivo), []);
  });

  it('has the same replies in a browser and on each machine, until one of them shows them (needs a terminal)', async function () {
    if (!hasTerminal) this.skip();
    const laptop = await join(hub, 'oda', 'farm');
    const desktop = await join(hub, 'oda', 'farm');
    await share(laptop, 'hens', 'They lay.');
    const { token, trust } = await requireConnection(projectPaths(laptop.cwd), laptop.env);
    const page = await visitPage(hub.address, token, trust);
    const loadRows = async () => ((await page.get(FOR_YOU_PATH)).body as ForYouList).rows;
    for (const machine of [laptop, desktop]) await machine.look('feed');

    await ada.print('reply', 'farm/hens', 'How many?');
    await until('the hub has indexed it', async () => (await loadRows()).length === 1);
    await laptop.look('feed');
    await until('the browser knows', async () => (await loadRows()).length === 0);
    assert.deepEqual(await listReplies(desktop), []);

    // Writing isn't reading, on any surface.
    await ada.print('reply', 'farm/hens', 'And ducks?');
    await laptop.print('reply', 'hens', 'Ten.');
    await until('the hub has indexed it', async () => (await loadRows()).length === 1);
    assert.deepEqual(await listReplies(desktop), ['And ducks?']);
    const positions = (await loadRows()).map(({ key, position }) => ({ entry: key, read: position }));
    await withSession(projectSession(desktop, 'farm'), (session) =>
      session.request({ kind: 'positions_add', positions }, 'positions_added'),
    );
    assert.deepEqual(await listReplies(laptop), []);
  });

  it('takes Done for single mentions, but not for a number with another time', async () => {
    const wes = await join(hub, 'wes', 'mine');
    await share(ada, 'coal', '@wes, any left?');
    await ada.print('reply', 'coal', '@wes, or gold?');
    const [inText, inReply] = (await readMentions(wes)).map(({ sequence, at }) => ({ sequence, at }));
    const sendDone = (mention: MentionId = assert.fail()) =>
      withSession(projectSession(wes, 'mine'), (session) =>
        session.request({ kind: 'mentions_done', done: { mentions: [mention] } }, 'mentions_done'),
      );
    await sendDone(inReply && { ...inReply, at: new Date().toISOString() });
    await sendDone(inText);
    assert.deepEqual(await listOpen(wes), ['@wes, or gold?']);
    await sendDone(inReply);
    assert.deepEqual(await listOpen(wes), []);
  });

  it('keeps a mention open while the list of conversations fills up, and says when it is full', async () => {
    const uma = await join(hub, 'uma', 'den');
    await share(ada, 'waits', '@uma, still there?');
    const read = { sequence: 10_000, at: new Date().toISOString() };
    const positions = Array.from({ length: MAX_CONVERSATIONS }, (_, index) => ({ entry: `shop/e${index}`, read }));
    await withSession(projectSession(uma, 'den'), (session) => sendPositions(session, positions));
    assert.deepEqual(await listOpen(uma), ['@uma, still there?']);

    const { code, stderr } = await uma.run('feed', '--done', 'shop/waits');
    assert.notEqual(code, 0);
    assert.match(stderr, /2,000 newer conversations/);
    await uma.print('reply', 'shop/waits', 'Yes.');
    assert.deepEqual(await listOpen(uma), []);
  });

  it('rejects Done for a time that would never expire', async () => {
    const done = { mentions: [{ sequence: 1, at: '2999-01-01T00:00:00.000Z' }] };
    const sending = withSession(projectSession(ada, 'shop'), (session) =>
      session.request({ kind: 'mentions_done', done }, 'mentions_done'),
    );
    await assert.rejects(sending, { code: 'invalid' });
  });

  it('keeps Done for a user who has only clients of the admin token, also when one is replaced', async () => {
    const connectHal = async (): Promise<Folder> => {
      const project = await newProject('tools');
      await connect(project, hub, ['--client', 'hal@desk']);
      return openFolder(project.dir, project.env);
    };
    const hal = await connectHal();
    for (const id of ['first', 'second']) await share(ada, id, `@hal, ${id}.`);
    await hal.print('feed', '--done', 'shop/first');
    assert.deepEqual(await listOpen(await connectHal()), ['@hal, second.']);
  });

  for (const [name, subscription] of [
    ['types', { types: ['decision'] }],
    ['projects', { origins: ['web'] }],
    ['nothing', { types: [] }],
  ] as const)
    it(`reaches a project that subscribes to ${name}, and stays out of its searches and exports`, async () => {
      const user = await join(hub, name, `only-${name}`);
      const paths = projectPaths(user.cwd);
      await writeConnection(paths, user.env, { ...(await requireConnection(paths, user.env)), ...subscription });
      await share(ada, `for-${name}`, `@${name}, is the walrus fed?`);
      await share(ada, `not-for-${name}`, 'The narwhal is fed.');
      const { number } = (await user.json<Feed>('feed')).mentions[0] ?? assert.fail('no mention');
      assert.match(await user.print('show', String(number)), /walrus/);
      assert.equal((await user.run('show', `shop/not-for-${name}`)).code, 65);

      await user.print('reply', String(number), 'It is.');
      await ada.print('reply', `for-${name}`, 'Thanks for the herring.');
      assert.deepEqual([await listOpen(user), await listReplies(user)], [[], ['Thanks for the herring.']]);
      assert.match(await user.print('show', String(number)), /It is\.[^]*herring/);

      for (const args of [
        ['search', 'walrus'],
        ['search', 'herring'],
        ['list', '--all'],
        ['agent', '--include-hub'],
      ])
        assert.doesNotMatch((await user.run(...args)).stdout, /Entry for-/);
      assert.doesNotMatch(readExport(user), /walrus/);
    });

  it('stores the unsubscribed entries again only if they have changed', async () => {
    const user = await join(hub, 'uma', 'stall');
    await user.print('connection', 'subscribe', 'task');
    const { entries } = createUnsubscribedCache(user.env, await requireConnection(projectPaths(user.cwd), user.env));
    await share(ada, 'for-uma', '@uma, is the stall open?');
    await listOpen(user);
    const first = await entries.progress();

    await share(ada, 'not-for-uma', 'The stall is blue.');
    assert.deepEqual(await listOpen(user), ['@uma, is the stall open?']);
    const second = await entries.progress();
    assert.notDeepEqual(second?.cursor, first?.cursor);
    assert.equal(second?.epoch, first?.epoch);

    await ada.print('reply', 'for-uma', '@uma, and on Sundays?');
    assert.deepEqual(await listOpen(user), ['@uma, is the stall open?', '@uma, and on Sundays?']);

    // A restored hub may send the same again.
    await entries.erase([{ origin: 'shop', ids: ['for-uma'], at: new Date().toISOString() }]);
    await share(ada, 'also-not-for-uma', 'The stall is small.');
    assert.deepEqual(await listOpen(user), ['@uma, is the stall open?', '@uma, and on Sundays?']);
  });

  it("has a project's flags and its teammates' proposals, whatever it subscribes to", async () => {
    const owner = await join(hub, 'pia', 'mill');
    const teammate = await join(hub, 'rex', 'mill');
    await owner.print('connection', 'subscribe', 'task');
    for (const [user, title] of [
      [owner, 'Use water'],
      [teammate, 'Use wind'],
    ] as const)
      await user.print('add', 'decision', title, '-m', 'Why not.', '--status', 'Proposed', '--share');
    await share(teammate, 'stones', 'They last.');
    await ada.print('flag', 'mill/stones', 'wrong', 'They crack.');
    await owner.print('sync');

    const catalog = new Catalog({ paths: projectPaths(owner.cwd), project: 'mill', env: owner.env });
    const { flags = [], proposals = [] } = (await loadUserFeed(catalog, { limit: 0, listsProposals: true })) ?? {};
    assert.deepEqual(
      [...flags, ...proposals].map(({ title }) => title),
      ['Entry stones', 'Use wind'],
    );
  });

  it('keeps no copy of an unsubscribed entry that was hidden or retracted, or of an erased mention', async () => {
    const ivy = await join(hub, 'ivy', 'kiosk');
    const home = path.dirname(ivy.cwd);
    await ivy.print('connection', 'subscribe', 'decision');
    await share(ada, 'hidden', '@ivy, maple otter');
    await share(ada, 'retracted', '@ivy, birch heron');
    await ada.print('add', 'decision', 'Plain', '-m', 'Text.', '--id', 'plain', '--share');
    const { sequence } = await ada.json<{ sequence: number }>('reply', 'plain', '@ivy, ask @willowcrane');

    for (const [text, remove] of [
      ['maple otter', () => operate(hub, 'hide', 'shop/hidden')],
      ['birch heron', () => ada.print('retract', 'retracted')],
      ['willowcrane', () => ada.print('retract', String(sequence))],
    ] as const) {
      assert.match((await listOpen(ivy)).join(), new RegExp(text));
      await remove();
      await ivy.print('sync');
      assert.deepEqual(filesWith(home, text), []);
    }
  });

  it('keeps no copy of a hidden entry in a project whose cache another project has synced', async () => {
    const user = await joinTeam(hub, 'max');
    const idle = await startProject(user, 'stall');
    const active = await startProject(user, 'booth');
    for (const project of [idle, active]) await project.print('connection', 'subscribe', 'decision');
    await share(ada, 'shelved', '@max, cedar finch');
    await ada.print('reply', 'shelved', 'Or the cedar wren');
    assert.deepEqual(await listOpen(idle), ['@max, cedar finch']);

    await operate(hub, 'hide', 'shop/shelved');
    for (const project of [active, idle]) await project.print('sync');
    assert.deepEqual(filesWith(path.dirname(idle.cwd), 'cedar'), []);
  });

  it("gives nothing that the user's read limits exclude", async () => {
    const lou = await join(hub, 'lou', 'press');
    await share(ada, 'secret', '@lou, the pelican?');
    const ask = async (): Promise<string> => {
      const response = await withSession(projectSession(lou, 'press'), (session) =>
        session.request({ kind: 'for_you', types: ['task'] }, 'for_you'),
      );
      return JSON.stringify(response);
    };
    assert.match(await ask(), /pelican/);
    await operate(hub, 'client', 'grant', 'lou', '--origins', 'web');
    assert.doesNotMatch(await ask(), /pelican/);
  });

  it('leaves out the unsubscribed entries that are too large to send, and says so', async () => {
    const user = await join(hub, 'una', 'booth');
    await user.print('connection', 'subscribe', 'task');
    await share(ada, 'for-una', '@una, is the booth open?');
    await withSession(projectSession(ada, 'shop'), async (session) => {
      for (let version = 0; version < 5; version++) {
        const content = `Large\n\n@una, is this too long?\n\n${`Version ${version}. `.repeat(80_000)}End.`;
        const supersedes = version === 0 ? {} : { supersedes: `large-${version - 1}` };
        const timestamp = new Date().toISOString();
        const entry = { id: `large-${version}`, type: 'learning', content, timestamp, ...supersedes } as const;
        assert.doesNotMatch(JSON.stringify(await session.publish([entry])), /error/);
      }
    });
    await ada.print('reply', 'for-una', '@una, and on Sundays?');

    // The hub answers with what it has indexed so far, and says so.
    const readFeed = async () => {
      const feed = await user.run('feed');
      return !feed.stderr.includes('indexing') && feed;
    };
    const { stdout, stderr } = await until('the hub has indexed them', readFeed, 60_000);
    assert.match(stdout, /and on Sundays\?/);
    assert.doesNotMatch(stdout, /too long/);
    assert.match(stderr, /too many to fetch/);
  });
});

for (const engine of ['one node', ...ENGINES] as const)
  describe(`Done, on ${engine} (needs PostgreSQL for its part)`, function () {
    this.timeout(240_000);
    let nodes: MirrorNodes | undefined;
    let hub: HubProcess | undefined;

    after(async () => {
      await (nodes?.close() ?? hub?.stop());
      removeTempDirs();
    });

    it("applies on all of the user's machines, and to no other user", async function () {
      if (engine === 'PostgreSQL' && !isPostgresHere) this.skip();
      nodes = engine === 'one node' ? undefined : await MirrorNodes.start(engine);
      hub = nodes?.all[0].hub ?? (await startHub());
      const ada = await join(hub, 'ada', 'shop');
      const laptop = await join(hub, 'bob', 'web');
      const desktop = await join(nodes?.all[1]?.hub ?? hub, 'bob', 'web');
      await share(laptop, 'keys', 'They rotate.');
      const cy = await join(hub, 'cy', 'billing');
      await cy.print('reply', 'web/keys', '@bob and @ada, when?');
      await until('the other machine has it', async () => (await listOpen(desktop)).length === 1);

      await laptop.print('feed', '--done', 'keys');
      await until('the other machine knows', async () => (await listOpen(desktop)).length === 0);
      assert.deepEqual([await listReplies(desktop), await listOpen(ada)], [[], ['@bob and @ada, when?']]);
      if (nodes !== undefined) return;

      // Done works offline, and a restart loses nothing.
      await cy.print('reply', 'web/keys', '@bob, well?');
      await laptop.print('sync');
      await hub.stop();
      assert.match(succeeded(await laptop.run('feed', '--done', 'keys')).stderr, /with the next sync/);
      assert.deepEqual(await listOpen(laptop), []);
      hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });
      const newMachine = await join(hub, 'bob', 'web');
      assert.deepEqual(await listOpen(newMachine), ['@bob, well?']);
      await laptop.print('sync');
      await until('the hub has it', async () => (await listOpen(newMachine)).length === 0);
    });
  });
