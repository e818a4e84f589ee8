/** A note is erased with its entry or by itself, from the hub and from every machine, and a restore keeps it erased. */

import assert from 'node:assert/strict';
import path from 'node:path';
import type { EntryDetail } from '../../core/model/protocol/web-api';
import { filesWith } from '../support/files-with';
import { backupTarget, hubCommand, logEntries } from '../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../support/hub-process';
import { operate, projectSession } from '../support/people';
import { removeTempDirs, until } from '../support/processes';
import { succeeded } from '../support/projects';
import { story } from '../support/story';
import { type Folder, joinTeam, startProject } from '../support/team';
import { visitPage } from '../support/web-ui-client';

interface Shown {
  readonly flag?: { readonly kind: string; readonly client: string; readonly reason: string };
  readonly notes?: readonly {
    readonly sequence: number;
    readonly kind: string;
    readonly text: string;
    readonly open: boolean;
  }[];
}

story('erased notes', function () {
  this.timeout(240_000);
  let hub: HubProcess;
  let ada: Folder;
  let bob: Folder;
  let visitorToken: string;
  const backup = backupTarget();

  const getHome = ({ cwd }: Folder): string => path.dirname(cwd);
  const findSequence = (text: string): string =>
    String(logEntries(hub.dataDir).find(({ content }) => content.includes(text))?.sequence ?? assert.fail(text));
  const show = async (folder: Folder, id: string): Promise<Shown> =>
    (await folder.json<{ entry: Shown }>('show', id)).entry;
  const describeNotes = ({ notes = [] }: Shown): string[] =>
    notes.map(({ kind, text, open }) => `${kind}${open ? '!' : ''} ${text}`.trim());

  async function readPage(sequence: string): Promise<EntryDetail> {
    return (await (await visitPage(hub.address, visitorToken)).get(`/v1/entries/${sequence}`)).body as EntryDetail;
  }

  async function assertErased(text: string, ...folders: readonly Folder[]): Promise<void> {
    for (const folder of folders) await folder.print('sync');
    for (const folder of folders) assert.deepEqual(filesWith(getHome(folder), text), []);
    // The hub's index follows the log in the background.
    await until(`the hub has erased "${text}"`, () => filesWith(hub.dataDir, text).length === 0);
  }

  before(async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    ada = await startProject(await joinTeam(hub, 'ada'), 'shop');
    bob = await startProject(await joinTeam(hub, 'bob'), 'web');
    visitorToken = (await registerClient(hub, 'visitor')).token;
    for (const id of ['door', 'flagged', 'answered', 'hidden'])
      await ada.print('add', 'learning', `Entry ${id}`, '-m', `About the ${id} one.`, '--id', id, '--share');
    await bob.print('flag', 'shop/door', 'wrong', 'Remove maple otter');
    await bob.print('flag', 'shop/flagged', 'outdated', 'Call birch heron');
    await bob.print('flag', 'shop/answered', 'wrong', 'Why is that?');
    await bob.print('flag', 'shop/hidden', 'wrong', 'Ask cedar lynx');
    await ada.print('flag', 'answered', 'none', 'Because of aspen stoat');
    await ada.print('flag', 'door', 'none', 'But maple otter is fine');
    assert.equal((await readPage('1')).notes.length, 2);
    succeeded(await hubCommand(hub.dataDir, 'backup', backup));
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('go with their entry, which takes no new flag', async () => {
    await bob.print('sync');
    assert.notDeepEqual(filesWith(getHome(bob), 'maple otter'), []);
    assert.match(await ada.print('retract', 'door'), /Retracted entry door \(1 version and 2 notes\)/);
    await assertErased('maple otter', ada, bob);

    const session = await projectSession(bob, 'web');
    const flag = session.mark({ mark: 'wrong', reason: 'Late', of: { origin: 'shop', type: 'learning', id: 'door' } });
    await assert.rejects(
      flag.finally(() => session.close()),
      /hidden or retracted/,
    );
  });

  it('leave the flag or the answer standing, for old and new readers, when an operator erases one', async () => {
    const idle = await startProject(bob, 'idle');
    await idle.print('sync');
    assert.notDeepEqual(filesWith(idle.cwd, 'birch heron'), []);
    for (const text of ['birch heron', 'aspen stoat']) {
      assert.equal((await operate<{ notes: number }>(hub, 'redact', findSequence(text))).notes, 1);
      await assertErased(text, ada, bob);
    }

    const newcomer = await startProject(await joinTeam(hub, 'cy'), 'billing');
    await newcomer.print('sync');
    for (const reader of [ada, bob, newcomer]) {
      const flagged = await show(reader, 'shop/flagged');
      assert.deepEqual([describeNotes(flagged), flagged.flag?.reason], [['outdated!'], '']);
      assert.match(flagged.flag?.client ?? '', /^bob@/);
      const answered = await show(reader, 'shop/answered');
      assert.deepEqual([describeNotes(answered), answered.flag], [['wrong Why is that?', 'none'], undefined]);
    }
    assert.deepEqual(describeNotes(await readPage('2')), ['outdated!']);
  });

  it("aren't served while their entry is hidden", async () => {
    const listServed = async (): Promise<string> => {
      const session = await projectSession(bob, 'web');
      return JSON.stringify(await session.syncPage({}).finally(() => session.close()));
    };
    await operate(hub, 'hide', 'shop/hidden');
    assert.doesNotMatch(await listServed(), /cedar lynx/);
    await operate(hub, 'unhide', 'shop/hidden');
    assert.deepEqual(describeNotes(await show(bob, 'shop/hidden')), ['wrong! Ask cedar lynx']);
    assert.deepEqual(describeNotes(await readPage('4')), ['wrong! Ask cedar lynx']);
  });

  it('stay erased after a restore', async () => {
    const { dataDir } = hub;
    await hub.stop();
    const { stderr } = succeeded(await hubCommand(dataDir, 'restore', backup, '--yes'));
    assert.doesNotMatch(stderr, /not in the backup/);
    assert.doesNotMatch(JSON.stringify(logEntries(dataDir)), /maple otter|birch heron|aspen stoat/);
    hub = await startHub({ dataDir });
    assert.deepEqual((await readPage('3')).flags, []);
    assert.deepEqual((await readPage('2')).flags, ['outdated']);
  });

  it('can be erased in a backup', async () => {
    const question = findSequence('Why is that?');
    const answer = String(Number(question) + 2);
    const { stdout } = succeeded(await hubCommand(hub.dataDir, 'redact', question, '--in', backup));
    assert.match(stdout, new RegExp(`other notes[^]*\\n  #${answer} by ada@`));

    succeeded(await hubCommand(hub.dataDir, 'redact', findSequence('cedar lynx'), '--in', backup));
    assert.deepEqual(filesWith(backup, 'cedar lynx'), []);
  });
});
