/** Replies next to released versions: their clients, a shared cache, and hubs that are rolled back to 0.12.0. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { type HubSession, openSession } from '../../core/client/transport/hub-session';
import type { EntryDetail } from '../../core/model/protocol/web-api';
import { filesWith } from '../support/files-with';
import { hubCommand, published, publishEach } from '../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../support/hub-process';
import { ENGINES, type MirrorNode, MirrorNodes } from '../support/mirror-nodes';
import { operate, projectSession } from '../support/people';
import { isPostgresHere } from '../support/postgres-server';
import { removeTempDirs, until } from '../support/processes';
import { succeeded } from '../support/projects';
import { MIXED_RELEASES, unpackReleasedProgram } from '../support/released';
import { story } from '../support/story';
import { type Folder, joinTeam, openFolder, startProject } from '../support/team';
import { visitPage } from '../support/web-ui-client';

const RELEASE = 'f6ba083';
const CLIENTS_SINCE_0_5 = MIXED_RELEASES.slice(MIXED_RELEASES.indexOf('529f3d2'));

interface Shown {
  readonly flag?: { readonly reason: string };
  readonly notes?: readonly { readonly text: string }[];
  readonly replies?: readonly { readonly text: string }[];
}

const show = async (folder: Folder, id: string): Promise<Shown> =>
  (await folder.json<{ entry: Shown }>('show', id)).entry;
const listTexts = (notes: readonly { readonly text: string }[] = []): string[] => notes.map(({ text }) => text);
const getHome = ({ cwd }: Folder): string => path.dirname(cwd);

story('replies next to released clients and a hub of 0.12.0 (needs Git history)', function () {
  this.timeout(400_000);
  let program: string;
  let hub: HubProcess | undefined;
  let ada: Folder;
  /** One folder, with both versions. */
  let bob: Folder;
  let oldBob: Folder;

  const getHub = (): HubProcess => hub ?? assert.fail('no hub');
  const reply = async (id: string, text: string): Promise<string> =>
    String((await ada.json<{ sequence: number }>('reply', id, text)).sequence);

  async function restartHub(options: { readonly program?: string } = {}): Promise<void> {
    const { dataDir, address } = getHub();
    await hub?.stop();
    hub = await startHub({ dataDir, args: ['--port', address.split(':').at(-1) ?? '', '--no-rate-limit'], ...options });
  }

  async function readServed(): Promise<string> {
    const session = await projectSession(bob, 'web');
    return JSON.stringify(await session.syncPage({}).finally(() => session.close()));
  }

  before(async () => {
    program = unpackReleasedProgram(RELEASE);
    hub = await startHub({ program });
    ada = await startProject(await joinTeam(hub, 'ada'), 'shop');
    bob = await startProject(await joinTeam(hub, 'bob'), 'web');
    // A read waits only a second for the hub, which a busy machine can exceed.
    for (const { env } of [ada, bob]) env['CTX_WAIT_SECONDS'] = '20';
    oldBob = openFolder(bob.cwd, bob.env, program);
    for (const id of ['retry', 'door', 'hidden'])
      await ada.print('add', 'learning', `Entry ${id}`, '-m', `About the ${id} one.`, '--id', id, '--share');
    await bob.print('flag', '1', 'wrong', 'It overcharges');
  });
  after(async () => {
    await hub?.stop();
    removeTempDirs();
  });

  it('need a newer hub, and say so', async () => {
    for (const args of [
      ['reply', '1', 'Does it?'],
      ['retract', '4'],
    ]) {
      const { code, stderr } = await bob.run(...args);
      assert.notEqual(code, 0);
      assert.match(stderr, /hub is too old.*upgrade it to 0\.13\.0/s);
    }
    await restartHub();
  });

  it('leave every released client syncing, with the same entries and flags', async () => {
    const readers: Folder[] = [];
    for (const [index, release] of CLIENTS_SINCE_0_5.entries()) {
      const released = unpackReleasedProgram(release);
      readers.push(await startProject(await joinTeam(getHub(), `reader${index}`, released), 'app', released));
    }
    const readAll = async (): Promise<string[]> => {
      const outputs: string[] = [];
      for (const reader of readers) {
        const { stderr } = succeeded(await reader.run('sync'));
        assert.doesNotMatch(stderr, /Skipped/);
        outputs.push((await reader.print('list', '--json')) + (await reader.print('show', '1', '--json')));
      }
      return outputs;
    };
    const before = await readAll();
    for (const output of before) assert.match(output, /It overcharges/);

    await reply('1', 'Does it?');
    await ada.print('retract', await reply('1', 'A slip'));
    assert.deepEqual(await readAll(), before);
  });

  it('are all there, whichever version has received them', async () => {
    await reply('door', 'Say maple otter');
    await reply('hidden', 'Ask cedar lynx');
    // The second command records that the cache is up to date.
    for (const command of ['sync', 'list', 'list']) await oldBob.print(command);
    assert.match(await bob.print('feed'), /ada replied: Does it\?/);
    assert.deepEqual(listTexts((await show(bob, '2')).replies), ['Say maple otter']);
    assert.deepEqual(listTexts((await show(bob, '1')).notes), ['It overcharges']);
  });

  it('leave a shared cache, whichever version has stored them and whichever receives their erasure', async () => {
    for (const [text, first, second] of [
      ['birch heron', oldBob, bob],
      ['aspen stoat', bob, oldBob],
    ] as const) {
      const number = await reply('1', text);
      await first.print('sync');
      assert.notDeepEqual(filesWith(getHome(bob), text), []);
      await ada.print('retract', number);
      await second.print('sync');
      assert.deepEqual(filesWith(getHome(bob), text), []);
    }
  });

  it('survive a rollback, in which an operator can still erase one', async () => {
    const number = await reply('1', 'willow crane');
    await bob.print('sync');
    await restartHub({ program });
    succeeded(await hubCommand(getHub().dataDir, 'verify'));
    await operate(getHub(), 'redact', `#${number}`);

    const { flag, notes, replies } = await show(bob, '1');
    assert.deepEqual(
      [flag?.reason, listTexts(notes), listTexts(replies)],
      ['It overcharges', ['It overcharges'], ['Does it?']],
    );
    await bob.print('sync');
    assert.deepEqual(filesWith(getHome(bob), 'willow crane'), []);
  });

  it('are erased or withheld by the next upgrade, if 0.12.0 has retracted or hidden their entry', async () => {
    await ada.print('retract', 'door');
    await operate(getHub(), 'hide', 'shop/hidden');
    assert.match(await readServed(), /maple otter.*cedar lynx/);
    const { token } = await registerClient(getHub(), 'visitor');
    const readPage = async () => (await (await visitPage(getHub().address, token)).get('/v1/entries/1')).body;
    await readPage();

    await restartHub();
    assert.doesNotMatch(fs.readFileSync(path.join(getHub().dataDir, 'entries.jsonl'), 'utf8'), /maple otter/);
    assert.doesNotMatch(await readServed(), /maple otter|cedar lynx/);
    assert.deepEqual(listTexts(((await readPage()) as EntryDetail).conversation), ['It overcharges', 'Does it?']);
    await until('the index has erased it', () => filesWith(getHub().dataDir, 'maple otter').length === 0);
    await bob.print('sync');
    for (const text of ['maple otter', 'cedar lynx']) assert.deepEqual(filesWith(getHome(bob), text), []);
  });
});

for (const engine of ENGINES)
  story(`replies on nodes of 0.12.0, on ${engine} (needs Git history, and PostgreSQL for its part)`, function () {
    this.timeout(600_000);
    let nodes: MirrorNodes;
    let first: MirrorNode;
    let program: string;

    async function inSession<T>(work: (session: HubSession) => Promise<T>): Promise<T> {
      const session = await openSession({ address: first.hub.address, token: nodes.token });
      return work(session).finally(() => session.close());
    }

    const reply = (id: string, text: string) =>
      inSession((session) => session.reply({ origin: 'reader', type: published(id).type, id }, text));
    const replyWhenPossible = (id: string, text: string) =>
      until('the hub takes the reply', () => reply(id, text).catch(() => undefined), 60_000);

    async function restart(restarted: readonly MirrorNode[], released?: string): Promise<void> {
      for (const node of restarted) {
        await node.restart(released);
        await nodes.waitUntilHealthy();
      }
    }

    before(async function () {
      if (engine === 'PostgreSQL' && !isPostgresHere) this.skip();
      program = unpackReleasedProgram(RELEASE);
      nodes = await MirrorNodes.start(engine, { program });
      [first] = nodes.all;
      await publishEach(first.hub, nodes.token, [published('retry'), published('door')]);
    });
    after(async () => {
      await (nodes as MirrorNodes | undefined)?.close();
      removeTempDirs();
    });

    it('are rejected while a node is older', async () => {
      await restart([first]);
      await assert.rejects(reply('retry', 'Too early'), /older ctx/);
    });

    it('are taken while a node is down, even by nodes that have restarted since', async () => {
      await restart(nodes.all.slice(1));
      const hasVersion = ({ dataDir }: MirrorNode): boolean => filesWith(dataDir, '"commandVersion":11').length > 0;
      if (engine === 'Raft') await until('the nodes have recorded their version', () => nodes.all.every(hasVersion));

      const [, second, third] = nodes.all;
      await third.stop();
      await Promise.all([first.restart(), second.restart()]);
      await replyWhenPossible('retry', 'It stays');
      await replyWhenPossible('door', 'Say maple otter');
      await restart([third]);
    });

    it("don't keep the nodes from rolling back", async () => {
      assert.match(await first.run('prepare-rollback'), /^Prepared/);
      await assert.rejects(reply('retry', 'Too late'), /prepared for a rollback/);
      await restart(nodes.all, program);
      await first.run('prepare-rollback', '--cancel');
      await inSession((session) =>
        session.mark({ mark: 'redacted', reason: '', of: { origin: 'reader', id: 'door' } }),
      );
      assert.match(await nodes.readLog(), /It stays.*maple otter/s);
    });

    it("are withheld by the first upgraded node, which doesn't assume that a stopped node is upgraded too", async () => {
      const [, second, third] = nodes.all;
      await third.stop();
      await Promise.all([first.restart(), second.restart()]);
      const served = JSON.stringify(await inSession((session) => session.syncPage({})));
      assert.deepEqual([served.includes('It stays'), served.includes('maple otter')], [true, false]);

      const isDenied = () => reply('retry', 'Unsure').then(() => assert.fail('It was stored'), String);
      if (engine === 'Raft')
        await until('the reply is denied', async () => (await isDenied()).includes('Cannot check'), 60_000);
      await restart([third]);
    });

    it('are kept through the next upgrade, unless their entry was retracted', async () => {
      await replyWhenPossible('retry', 'Back again');
      await until('the reply is erased', async () => !(await nodes.readLog()).includes('maple otter'), 60_000);
      assert.match(await nodes.readLog(), /It stays.*Back again/s);
    });
  });
