/** Flags, answers and replies that a released version stored without knowing them as notes. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { openSession, withSession } from '../../core/client/transport/hub-session';
import type { EntryDetail } from '../../core/model/protocol/web-api';
import { filesWith } from '../support/files-with';
import { logFile } from '../support/hub-log';
import type { HubProcess } from '../support/hub-process';
import { ENGINES, MirrorNodes } from '../support/mirror-nodes';
import { isPostgresHere } from '../support/postgres-server';
import { removeTempDirs, until } from '../support/processes';
import { Recording } from '../support/recording';
import { story } from '../support/story';
import type { Folder } from '../support/team';
import { visitPage } from '../support/web-ui-client';

interface Note {
  readonly text: string;
}

interface Shown {
  readonly flag?: { readonly reason: string };
  readonly notes?: readonly Note[];
  readonly replies?: readonly Note[];
}

const showFirst = async (folder: Folder): Promise<Shown> => (await folder.json<{ entry: Shown }>('show', '1')).entry;
const listTexts = (notes: readonly Note[] = []): string[] => notes.map(({ text }) => text);
const readLog = ({ dataDir }: Recording): string => fs.readFileSync(logFile(dataDir), 'utf8');

async function readFirstPage({ address }: HubProcess, token: string): Promise<EntryDetail> {
  return (await (await visitPage(address, token)).get('/v1/entries/1')).body as EntryDetail;
}

async function readServed({ address }: HubProcess, token: string): Promise<string> {
  return JSON.stringify(await withSession(openSession({ address, token }), (session) => session.syncPage({})));
}

story('recorded flags and answers, of which a cache and an index have only the latest', () => {
  const TEXTS = ['It overcharges', 'Ask birch heron', 'Ask maple otter'];
  let recording: Recording<{ token: string }>;
  let hub: HubProcess;
  let bob: Folder;

  before(async () => {
    recording = await Recording.unpack('notes');
    hub = await recording.startHub();
    bob = recording.openFolder('bob', 'web');
  });
  after(removeTempDirs);

  it('are all there, for a client and in the web UI', async () => {
    await bob.print('sync');
    assert.deepEqual(listTexts((await showFirst(bob)).notes), TEXTS);
    assert.deepEqual(listTexts((await readFirstPage(hub, recording.values.token)).notes), TEXTS);
  });

  it('are erased without their entry or its flag', async () => {
    for (const sequence of ['3', '4']) await recording.operate('redact', sequence);
    await bob.print('sync');
    const { flag, notes } = await showFirst(bob);
    assert.deepEqual([flag?.reason, listTexts(notes)], ['', ['It overcharges', '', '']]);
    for (const text of TEXTS.slice(1)) assert.deepEqual(filesWith(recording.path('users/bob'), text), []);
    await recording.operate('verify');
  });

  it('are erased from a retracted entry once it is redacted again, but not by the upgrade', async () => {
    assert.match(readLog(recording), /cedar lynx/);
    await recording.operate('redact', 'shop/door');
    assert.doesNotMatch(readLog(recording), /cedar lynx/);
  });
});

story('recorded replies on entries that were retracted or hidden without them', () => {
  let recording: Recording<{ token: string }>;
  let hub: HubProcess;

  before(async () => {
    recording = await Recording.unpack('leftover-replies');
    assert.match(readLog(recording), /maple otter.*cedar lynx/s);
    hub = await recording.startHub();
  });
  after(removeTempDirs);

  it('are erased or withheld by the upgrade', async () => {
    const { token } = recording.values;
    assert.doesNotMatch(readLog(recording), /maple otter/);
    assert.doesNotMatch(await readServed(hub, token), /maple otter|cedar lynx/);
    assert.deepEqual(listTexts((await readFirstPage(hub, token)).conversation), ['It overcharges', 'Does it?']);
    await until('the index has erased it', () => filesWith(recording.dataDir, 'maple otter').length === 0);
  });

  it('leave a cache, which shows the other replies', async () => {
    const bob = recording.openFolder('bob', 'web');
    await bob.print('sync');
    const { flag, notes, replies } = await showFirst(bob);
    assert.deepEqual(
      [flag?.reason, listTexts(notes), listTexts(replies)],
      ['It overcharges', ['It overcharges'], ['Does it?']],
    );
    for (const text of ['maple otter', 'cedar lynx'])
      assert.deepEqual(filesWith(recording.path('users/bob'), text), []);
  });
});

for (const engine of ENGINES)
  describe(`recorded replies on a retracted entry, on ${engine} (needs PostgreSQL for its part)`, function () {
    this.timeout(600_000);
    let nodes: MirrorNodes | undefined;

    after(async () => {
      await nodes?.close();
      removeTempDirs();
    });

    it('are withheld from the start, and then erased', async function () {
      if (engine === 'PostgreSQL' && !isPostgresHere) this.skip();
      const upgraded = (await MirrorNodes.upgrade(engine, 'leftover-replies')).nodes;
      nodes = upgraded;
      for (const { hub } of upgraded.all) {
        const served = await readServed(hub, upgraded.token);
        assert.deepEqual([served.includes('It stays'), served.includes('maple otter')], [true, false]);
      }

      await until('the reply is erased', async () => !(await upgraded.readLog()).includes('maple otter'), 60_000);
      assert.match(await upgraded.readLog(), /It stays/);
      for (const { dataDir } of upgraded.all)
        await until('the node has erased it', () => filesWith(dataDir, 'maple otter').length === 0, 60_000);
    });
  });
