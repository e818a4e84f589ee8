/** On every engine, a reply is erased by its writer, by an operator or with its entry, and is withheld with a hidden one. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { filesWith } from '../support/files-with';
import { backupTarget, hubCommand, logEntries } from '../support/hub-log';
import { type HubProcess, startHub } from '../support/hub-process';
import { ENGINES, MirrorNodes } from '../support/mirror-nodes';
import { operate, projectSession } from '../support/people';
import { isPostgresHere } from '../support/postgres-server';
import { removeTempDirs, until } from '../support/processes';
import { succeeded } from '../support/projects';
import { story } from '../support/story';
import { type Folder, joinTeam, startProject } from '../support/team';

interface Shown {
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
      await bob.print('sync');
      assert.deepEqual(filesWith(path.dirname(bob.cwd), 'cedar lynx'), []);
      await operate(hub, 'unhide', 'shop/hidden');
      assert.deepEqual(await listReplies(bob, 'hidden'), ['cedar lynx']);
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
