/** Notes next to version 0.11.0: a client on the same cache, a hub that is rolled back, and a mixed cluster. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { openSession } from '../../core/client/transport/hub-session';
import type { MarkRequest } from '../../core/model/protocol/requests';
import type { EntryDetail } from '../../core/model/protocol/web-api';
import { filesWith } from '../support/files-with';
import { hubCommand, published, publishEach } from '../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../support/hub-process';
import { ENGINES, type MirrorNode, MirrorNodes } from '../support/mirror-nodes';
import { operate } from '../support/people';
import { isPostgresHere } from '../support/postgres-server';
import { removeTempDirs, until } from '../support/processes';
import { succeeded } from '../support/projects';
import { unpackReleasedProgram } from '../support/released';
import { story } from '../support/story';
import { type Folder, joinTeam, openFolder, startProject } from '../support/team';
import { visitPage } from '../support/web-ui-client';

const RELEASE = 'be4bf72';

interface Shown {
  readonly flag?: { readonly reason: string };
  readonly notes?: readonly { readonly sequence: number; readonly text: string }[];
}

const show = async (folder: Folder, id: string): Promise<Shown> =>
  (await folder.json<{ entry: Shown }>('show', id)).entry;
const listTexts = ({ notes = [] }: Shown): string[] => notes.map(({ text }) => text);

story('notes next to a client and a hub of 0.11.0 (needs Git history)', function () {
  this.timeout(300_000);
  let program: string;
  let hub: HubProcess | undefined;
  let ada: Folder;
  /** One folder, with both versions. */
  let bob: Folder;
  let oldBob: Folder;
  let visitorToken: string;

  const getHub = (): HubProcess => hub ?? assert.fail('no hub');
  const readPage = async (): Promise<EntryDetail> =>
    (await (await visitPage(getHub().address, visitorToken)).get('/v1/entries/1')).body as EntryDetail;

  async function restartHub(options: { readonly program?: string } = {}): Promise<void> {
    const { dataDir, address } = getHub();
    await hub?.stop();
    hub = await startHub({ dataDir, args: ['--port', address.split(':').at(-1) ?? ''], ...options });
  }

  before(async () => {
    program = unpackReleasedProgram(RELEASE);
    hub = await startHub({ program });
    ada = await startProject(await joinTeam(hub, 'ada'), 'shop');
    bob = await startProject(await joinTeam(hub, 'bob'), 'web');
    // A read waits only a second for the hub, which a busy machine can exceed.
    for (const { env } of [ada, bob]) env['CTX_WAIT_SECONDS'] = '20';
    oldBob = openFolder(bob.cwd, bob.env, program);
    visitorToken = (await registerClient(hub, 'visitor')).token;
    await ada.print('add', 'learning', 'Retry forever', '-m', 'Never lose an invoice.', '--id', 'retry', '--share');
  });
  after(async () => {
    await hub?.stop();
    removeTempDirs();
  });

  it('are all there, whichever version has received them', async () => {
    await bob.print('flag', '1', 'wrong', 'It overcharges');
    await ada.print('flag', '1', 'none', 'Ask birch heron');
    // The second command records that the cache is up to date.
    for (const command of ['sync', 'list', 'list']) await oldBob.print(command);
    assert.match(await bob.print('feed'), /Answer: Ask birch heron/);
    await oldBob.print('flag', '1', 'outdated', 'Ask maple otter');
    assert.deepEqual(listTexts(await show(bob, '1')), ['It overcharges', 'Ask birch heron', 'Ask maple otter']);
  });

  it("are in the web UI after the hub's upgrade", async () => {
    assert.deepEqual((await readPage()).flags, ['outdated']);
    await restartHub();
    assert.deepEqual(listTexts(await readPage()), ['It overcharges', 'Ask birch heron', 'Ask maple otter']);
  });

  it('are erased without taking the entry or its flag from 0.11.0, also after a rollback', async () => {
    for (const sequence of ['3', '4']) await operate(getHub(), 'redact', sequence);
    await restartHub({ program });
    assert.equal((await show(oldBob, '1')).flag?.reason, '');
    assert.deepEqual(listTexts(await show(bob, '1')), ['It overcharges', '', '']);
    await bob.print('sync');
    assert.deepEqual(filesWith(path.dirname(bob.cwd), 'birch heron'), []);
    assert.deepEqual((await readPage()).flags, ['outdated']);
    succeeded(await hubCommand(getHub().dataDir, 'verify'));
  });

  it('leave the cache when 0.11.0 receives the retraction of their entry', async () => {
    await ada.print('retract', 'retry');
    await oldBob.print('sync');
    assert.deepEqual(filesWith(path.dirname(bob.cwd), 'It overcharges'), []);
  });
});

for (const engine of ENGINES)
  story(`notes on nodes of 0.11.0, on ${engine} (needs Git history, and PostgreSQL for its part)`, function () {
    this.timeout(600_000);
    let nodes: MirrorNodes;
    let first: MirrorNode;
    let program: string;

    async function mark(request: MarkRequest) {
      const session = await openSession({ address: first.hub.address, token: nodes.token });
      return session.mark(request).finally(() => session.close());
    }

    async function shareAndFlag(id: string, reason: string): Promise<void> {
      await publishEach(first.hub, nodes.token, [published(id)]);
      await mark({ mark: 'wrong', reason, of: { origin: 'reader', type: published(id).type, id } });
    }

    const retract = (id: string) => mark({ mark: 'redacted', reason: '', of: { origin: 'reader', id } });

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
    });
    after(async () => {
      await (nodes as MirrorNodes | undefined)?.close();
      removeTempDirs();
    });

    it('remain after a retraction while a node is older, which the retraction reports', async () => {
      await restart([first]);
      await shareAndFlag('door', 'Remove maple otter');
      const { count, remaining_notes: remaining, warning = '' } = await retract('door');
      assert.deepEqual([count, remaining], [1, [2]]);
      assert.match(warning, /1 note on it remains in the hub's log: #2\. .*older ctx/);
      await assert.rejects(first.run('redact', '2'), /older ctx/);
    });

    it('are erased on every node once all are upgraded, but not by the upgrade', async () => {
      await restart(nodes.all.slice(1));
      assert.match(await nodes.readLog(), /maple otter/);
      await until('the nodes know their versions', async () => (await retract('door')).notes === 1);
      await shareAndFlag('retry', 'Ask birch heron');
      assert.match(await first.run('redact', '6'), /Redacted the note #6/);
      assert.doesNotMatch(await nodes.readLog(), /maple otter|birch heron/);
      for (const { dataDir } of nodes.all)
        await until('the node has erased them', () =>
          ['maple otter', 'birch heron'].every((text) => filesWith(dataDir, text).length === 0),
        );
    });

    it("don't keep the nodes from rolling back", async () => {
      await shareAndFlag('late', 'Ask cedar lynx');
      assert.match(await first.run('prepare-rollback'), /^Prepared/);
      assert.match((await retract('late')).warning ?? '', /remains.*prepared for a rollback/);
      await restart(nodes.all, program);
      await shareAndFlag('after', 'It still works');
      assert.match(await nodes.readLog(), /It still works/);
    });

    it('can be erased again after the next upgrade', async () => {
      await restart(nodes.all);
      await until('the preparation has ended', async () => (await retract('late')).notes === 1, 30_000);
    });
  });
