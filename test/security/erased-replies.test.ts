/** On every engine, a reply is erased by its writer, by an operator or with its entry, and is withheld with a hidden one. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { filesWith } from '../support/files-with';
import { backupTarget, hubCommand, logEntries, logFile } from '../support/hub-log';
import { type HubProcess, startHub } from '../support/hub-process';
import { ENGINES, MirrorNodes } from '../support/mirror-nodes';
import { replaceText } from '../support/mirrored-repository';
import { operate, projectSession } from '../support/people';
import { isPostgresHere } from '../support/postgres-server';
import { removeTempDirs, until } from '../support/processes';
import { succeeded } from '../support/projects';
import { story } from '../support/story';
import { type Folder, joinTeam, startProject } from '../support/team';

interface Shown {
  readonly number: number;
  readonly flag?: { readonly kind: string; readonly reason: string };
  readonly notes?: readonly { readonly sequence: number; readonly text: string }[];
  readonly replies?: readonly { readonly text: string }[];
}

for (const engine of ['one node', ...ENGINES] as const)
  story(`erased replies, on ${engine} (needs PostgreSQL for its part)`, function () {
    this.timeout(300_000);
    let nodes: MirrorNodes | undefined;
    let hub: HubProcess;
    let ada: Folder;
    let bob: Folder;
    const backup = backupTarget();
    const numbers = new Map<string, string>();

    const show = async (folder: Folder, id: string): Promise<Shown> =>
      (await folder.json<{ entry: Shown }>('show', `shop/${id}`)).entry;
    const listReplies = async (folder: Folder, id: string): Promise<string[]> =>
      ((await show(folder, id)).replies ?? []).map(({ text }) => text);
    const numberOf = (text: string): string => numbers.get(text) ?? assert.fail(text);

    async function readServed(): Promise<string> {
      const session = await projectSession(bob, 'web');
      return JSON.stringify(await session.syncPage({}).finally(() => session.close()));
    }

    async function assertErased(text: string): Promise<void> {
      for (const folder of [ada, bob]) {
        await folder.print('sync');
        assert.deepEqual(filesWith(path.dirname(folder.cwd), text), []);
        // The search index has each word by itself.
        assert.deepEqual(filesWith(path.dirname(folder.cwd), text.split(' ').at(-1) ?? text), []);
      }
      assert.ok(!(await readServed()).includes(text));
      assert.ok(!((await nodes?.readLog()) ?? '').includes(text));
      for (const { dataDir } of nodes?.all ?? [hub])
        await until(`the hub has erased "${text}"`, () => filesWith(dataDir, text).length === 0);
    }

    before(async function () {
      if (engine === 'PostgreSQL' && !isPostgresHere) this.skip();
      nodes = engine === 'one node' ? undefined : await MirrorNodes.start(engine);
      hub = nodes?.all[0].hub ?? (await startHub());
      ada = await startProject(await joinTeam(hub, 'ada'), 'shop');
      bob = await startProject(await joinTeam(hub, 'bob'), 'web');
      for (const id of ['door', 'flagged', 'hidden'])
        await ada.print('add', 'learning', `Entry ${id}`, '-m', `About the ${id} one.`, '--id', id, '--share');
      await bob.print('flag', 'shop/flagged', 'wrong', 'Ask aspen stoat');

      for (const [id, text] of [
        ['door', 'maple otter'],
        ['flagged', 'birch heron'],
        ['flagged', 'willow crane'],
        ['flagged', 'It stays'],
        ['hidden', 'cedar lynx'],
      ] as const)
        numbers.set(text, String((await bob.json<{ sequence: number }>('reply', `shop/${id}`, text)).sequence));
      await until('the replies have arrived', async () => (await listReplies(ada, 'hidden')).length === 1);
      assert.notDeepEqual(filesWith(path.dirname(ada.cwd), 'maple otter'), []);
      if (nodes === undefined) succeeded(await hubCommand(hub.dataDir, 'backup', backup));
    });
    after(async () => {
      await (nodes?.close() ?? (hub as HubProcess | undefined)?.stop());
      removeTempDirs();
    });

    it('go with their entry, which takes no new one', async () => {
      assert.match(await ada.print('retract', 'door'), /\(1 version and 1 note\)/);
      await assertErased('maple otter');

      const session = await projectSession(bob, 'web');
      const reply = session.reply({ origin: 'shop', type: 'learning', id: 'door' }, 'Late');
      await assert.rejects(
        reply.finally(() => session.close()),
        /hidden or retracted/,
      );
    });

    it("are erased by their writer or an operator, but not by the entry's author", async () => {
      const denial = await ada.run('retract', numberOf('birch heron'));
      assert.equal(denial.code, 65);
      assert.match(denial.stderr, /written by bob.*ctx hub redact/);

      assert.match(await bob.print('retract', `#${numberOf('birch heron')}`), /^Erased your reply/);
      await assertErased('birch heron');
      await operate(hub, 'redact', numberOf('willow crane'));
      await assertErased('willow crane');
      for (const folder of [ada, bob]) {
        assert.deepEqual(await listReplies(folder, 'flagged'), ['It stays']);
        assert.equal((await show(folder, 'flagged')).flag?.reason, 'Ask aspen stoat');
      }
    });

    it("leave a flag standing when its writer erases the flag's text", async () => {
      const [flag] = (await show(bob, 'flagged')).notes ?? [];
      assert.match(await bob.print('retract', String(flag?.sequence)), /The flag itself stays/);
      await assertErased('aspen stoat');

      const newcomer = await startProject(await joinTeam(hub, 'cy'), 'billing');
      await newcomer.print('sync');
      for (const folder of [ada, newcomer]) {
        const { kind, reason } = (await show(folder, 'flagged')).flag ?? {};
        assert.deepEqual([kind, reason], ['wrong', '']);
      }
    });

    it("aren't served or kept while their entry is hidden", async () => {
      await operate(hub, 'hide', 'shop/hidden');
      assert.doesNotMatch(await readServed(), /cedar lynx/);
      for (const folder of [ada, bob]) await folder.print('sync');
      // Its writer keeps one copy, in case a restore loses it.
      const copies = [ada, bob].flatMap(({ cwd }) => filesWith(path.dirname(cwd), 'cedar lynx'));
      assert.deepEqual(
        copies.map((file) => path.basename(path.dirname(file))),
        ['notes'],
      );
      await operate(hub, 'unhide', 'shop/hidden');
      assert.deepEqual(await listReplies(bob, 'hidden'), ['cedar lynx']);
    });

    it('come back with their corrected entry, except those that repeat the hidden text', async () => {
      const leak = 'The safe opens with the rowan badger code.';
      await ada.print('add', 'learning', 'Entry safe', '-m', leak, '--id', 'safe', '--share');
      for (const text of ['Is that wise?', `> ${leak}\n\nReally?`]) await bob.print('reply', 'shop/safe', text);
      await bob.print('flag', 'shop/safe', 'outdated', 'We have a new safe');
      const { number } = await show(bob, 'safe');
      const link = (await bob.print('show', 'shop/safe', '--link')).trim();
      await operate(hub, 'hide', 'shop/safe');
      replaceText(ada, '.context/LEARNINGS.md', leak, 'Ask at the desk.');
      await ada.run('share', '--id', 'safe');

      const { stdout, stderr } = succeeded(await hubCommand(hub.dataDir, 'unhide', 'shop/safe'));
      assert.match(stderr, /Is that wise\?[^]*new safe/);
      assert.match(stdout, /Readers have 2 notes again\. 1 note stays hidden\./);
      const { entry } = await bob.json<{ entry: Shown }>('show', String(number));
      assert.deepEqual(
        [entry.number, entry.replies?.map(({ text }) => text), entry.notes?.map(({ text }) => text)],
        [number, ['Is that wise?'], ['We have a new safe']],
      );
      assert.doesNotMatch(await readServed(), /rowan badger/);
      assert.match(await bob.print('show', link), /Ask at the desk/);

      await operate(hub, 'hide', 'shop/safe');
      await operate(hub, 'unhide', 'shop/safe', '--without-notes');
      assert.doesNotMatch(await readServed(), /Is that wise/);
    });

    if (engine === 'one node')
      it('are imported with their writers, except the erased and the hidden ones', async () => {
        const other = await startHub();
        try {
          for (let run = 0; run < 2; run++) await hubCommand(other.dataDir, 'import', logFile(hub.dataDir));
          const reader = await startProject(await joinTeam(other, 'dee'), 'press');
          assert.deepEqual(
            [await listReplies(reader, 'flagged'), await listReplies(reader, 'hidden')],
            [['It stays'], ['cedar lynx']],
          );
          assert.match(await reader.print('show', 'shop/flagged'), /wrong[^]*bob[^]*It stays/i);
          assert.doesNotMatch(JSON.stringify(logEntries(other.dataDir)), /rowan badger|Is that wise/);
        } finally {
          await other.stop();
        }
      });

    if (engine === 'one node')
      it('stay erased after a restore', async () => {
        await hub.stop();
        succeeded(await hubCommand(hub.dataDir, 'restore', backup, '--yes'));
        const log = JSON.stringify(logEntries(hub.dataDir));
        assert.match(log, /It stays/);
        assert.doesNotMatch(log, /maple otter|birch heron|willow crane|aspen stoat/);
      });
  });
