/** What was erased or hidden stays so after a restore, even if the backup lacks the entry, or the audit log is lost. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { backupTarget, hubCommand, logText } from '../../support/hub-log';
import { type HubProcess, startHub } from '../../support/hub-process';
import { operate, projectSession } from '../../support/people';
import { hasGit, removeTempDirs, tempDir, until } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { unpackReleasedProgram } from '../../support/released';
import { type Folder, joinTeam, startProject } from '../../support/team';

const LEAK = 'walrus-seven';

describe('erasures after a restore (needs Git and its history)', function () {
  this.timeout(120_000);
  let hub: HubProcess;
  /** Two clones of one project. */
  let ada: Folder;
  let bob: Folder;
  let reader: Folder;
  let backup: string;

  const getFile = ({ cwd }: Folder): string => path.join(cwd, '.context/LEARNINGS.md');
  const rewrite = (folder: Folder, text: string, newText: string): void =>
    fs.writeFileSync(getFile(folder), fs.readFileSync(getFile(folder), 'utf8').replace(text, newText));
  const share = (folder: Folder, id = 'door') =>
    folder.print('add', 'learning', `About the ${id}`, '-m', `The code is ${LEAK}.`, '--id', id, '--share');
  const sync = async (folder: Folder): Promise<string> => (await folder.run('sync')).stderr;

  async function pull(): Promise<void> {
    fs.copyFileSync(getFile(ada), getFile(bob));
    await bob.print('sync');
  }

  /** Returns all that the hub sends to a reader. */
  async function readServed(): Promise<string> {
    const session = await projectSession(reader, 'web');
    const { entries } = await session.syncPage({}).finally(() => session.close());
    return JSON.stringify(entries);
  }

  async function backUp(): Promise<void> {
    backup = backupTarget();
    succeeded(await hubCommand(hub.dataDir, 'backup', backup));
  }

  async function restart(dataDir = hub.dataDir, program?: string): Promise<void> {
    await hub.stop();
    hub = await startHub({
      dataDir,
      args: ['--port', String(hub.port), '--no-rate-limit'],
      ...(program && { program }),
    });
  }

  /** @param source what tells the restore of the later erasures */
  async function restore(source: 'replaced log' | 'audit log' | 'nothing'): Promise<string> {
    await hub.stop();
    const dataDir = source === 'replaced log' ? hub.dataDir : tempDir('ctx-restored');
    const auditFile = path.join(hub.dataDir, 'audit.jsonl');
    if (source === 'replaced log') fs.rmSync(auditFile);
    const auditArgs = source === 'audit log' ? ['--audit-file', auditFile] : [];
    const { stdout, stderr } = succeeded(await hubCommand(dataDir, 'restore', backup, '--yes', ...auditArgs));
    await restart(dataDir);
    return stdout + stderr;
  }

  before(function () {
    if (!hasGit) this.skip();
  });
  beforeEach(async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    ada = await startProject(await joinTeam(hub, 'ada'), 'shop');
    bob = await startProject(await joinTeam(hub, 'bob'), 'shop');
    reader = await startProject(await joinTeam(hub, 'cy'), 'web');
    // A read waits only a second for the hub, which a busy machine can exceed.
    for (const { env } of [ada, bob, reader]) env['CTX_WAIT_SECONDS'] = '20';
    await backUp();
  });
  afterEach(() => hub.stop());
  after(removeTempDirs);

  for (const source of ['replaced log', 'audit log'] as const) {
    it(`keep an author from resending a redacted entry that only the ${source} knows`, async () => {
      await share(bob);
      await operate(hub, 'redact', 'shop/door');
      assert.doesNotMatch(await restore(source), /ctx hub redact/);

      await sync(bob);
      await bob.run('share', '--id', 'door', '--replace');
      assert.ok(!logText(hub.dataDir).join().includes(LEAK));
      assert.deepEqual((await reader.json<{ entries: unknown[] }>('list', '--all')).entries, []);
      assert.notEqual((await hubCommand(hub.dataDir, 'redact', 'shop/doors')).code, 0);
    });

    it(`keep an entry hidden that only the ${source} knows, until an operator unhides it`, async () => {
      await share(bob);
      await operate(hub, 'hide', 'shop/door');
      await restore(source);
      await restart();
      const listener = await projectSession(reader, 'web');
      let pushed = '';
      await listener.listen(undefined, {}, (batch) => {
        pushed += JSON.stringify(batch.entries);
        return Promise.resolve();
      });

      assert.doesNotMatch(await sync(bob), /rejected/);
      await until('the hub has hidden it', () => pushed.includes('"ids":["door"]'));
      await listener.close();
      assert.ok(!pushed.includes(LEAK));
      await restart(hub.dataDir, unpackReleasedProgram('f6ba083'));
      assert.ok(!(await readServed()).includes(LEAK));

      await restart();
      await operate(hub, 'unhide', 'shop/door');
      await restart();
      assert.ok((await readServed()).includes(LEAK));
    });
  }

  for (const loss of ['no restore', 'a backup that has it', 'a backup that lacks it'] as const)
    it(`reject an edit that was queued before a hide, and take one from after it, with ${loss}`, async () => {
      for (const id of ['door', 'gate']) await share(ada, id);
      await pull();
      if (loss === 'a backup that has it') await backUp();
      await hub.stop();
      fs.writeFileSync(getFile(bob), fs.readFileSync(getFile(bob), 'utf8').replaceAll(`${LEAK}.`, `${LEAK}. Knock.`));
      assert.equal((await bob.run('share', '--id', 'door')).code, 75);
      await restart();
      for (const id of ['door', 'gate']) await operate(hub, 'hide', `shop/${id}`);
      fs.writeFileSync(getFile(ada), fs.readFileSync(getFile(ada), 'utf8').replaceAll(LEAK, 'in the vault'));
      await ada.print('share', '--id', 'gate', '--replace');
      if (loss !== 'no restore') for (let count = 0; count < 2; count++) await restore('audit log');

      assert.doesNotMatch(await sync(ada), /rejected/);
      assert.match(await sync(bob), /rejected.*(?:hidden|restored)/);
      assert.match(await readServed(), /in the vault/);
      assert.ok(!(await readServed()).includes(LEAK));
    });

  it('keep an entry hidden through a second restore, before it has returned', async () => {
    await share(bob);
    await operate(hub, 'hide', 'shop/door');
    await restore('audit log');
    await restore('audit log');
    await sync(bob);
    assert.ok(logText(hub.dataDir).join().includes(LEAK));
    assert.ok(!(await readServed()).includes(LEAK));
  });

  for (const source of ['audit log', 'nothing'] as const) {
    for (const isInBackup of [true, false]) {
      const entry = `a retracted entry that the backup ${isInBackup ? 'has' : 'lacks'}, with ${source} to go by`;

      it(`never let its author share ${entry}, and take a correction`, async () => {
        await share(ada);
        if (isInBackup) await backUp();
        await ada.print('retract', 'door');
        await restore(source);

        await sync(ada);
        assert.doesNotMatch(JSON.stringify(await ada.run('share')), /never shared/);
        for (const args of [['--type', 'learning'], ['--id', 'door'], ['--id', 'door', '--replace'], ['--changed']])
          await ada.run('share', ...args);
        assert.ok(!logText(hub.dataDir).join().includes(LEAK));

        rewrite(ada, LEAK, 'in the vault');
        await ada.print('share', '--id', 'door', '--replace');
        assert.match(await readServed(), /in the vault/);
      });

      it(`drop a stale clone's queued edit of ${entry}`, async () => {
        await share(ada);
        await pull();
        if (isInBackup) await backUp();
        await ada.print('retract', 'door');
        await hub.stop();
        rewrite(bob, `${LEAK}.`, `${LEAK}. Ask the porter.`);
        assert.equal((await bob.run('share', '--id', 'door')).code, 75);
        await restore(source);

        // Without the audit log, the hub knows of the erasure only once its author is back.
        if (source === 'nothing') await sync(ada);
        await sync(bob);
        assert.ok(!logText(hub.dataDir).join().includes(LEAK));
      });
    }
  }

  it('erase only the retracted version, and keep its correction through two restores', async () => {
    await share(ada);
    await backUp();
    await ada.print('retract', 'door');
    rewrite(ada, LEAK, 'in the vault');
    await ada.print('share', '--id', 'door');

    for (const source of ['nothing', 'audit log'] as const) {
      await restore(source);
      assert.doesNotMatch(await sync(ada), /rejected/);
      assert.match(await readServed(), /in the vault/);
      assert.ok(!logText(hub.dataDir).join().includes(LEAK));
    }
  });

  it('are handed back even if another project on the machine has noticed the restore first', async () => {
    const other = await startProject(ada, 'other');
    await share(ada);
    await backUp();
    await ada.print('retract', 'door');
    await restore('nothing');
    assert.match(await sync(other), /restored/);

    await sync(ada);
    assert.ok(!(await readServed()).includes(LEAK));
  });

  it("never erase another user's version that has taken the ID", async () => {
    await share(ada);
    await ada.print('retract', 'door');
    await restore('nothing');
    await bob.print('add', 'learning', 'Doors', '-m', 'They open outward.', '--id', 'door', '--share');

    assert.match(await sync(ada), /Another user has shared entry door.*ctx hub redact shop\/door/);
    assert.match(await readServed(), /outward/);
    assert.doesNotMatch(await sync(ada), /Another user/);
  });

  it("say so if the hub can't take them back, and try again", async () => {
    await share(ada);
    await backUp();
    await ada.print('retract', 'door');
    await restore('nothing');
    await restart(hub.dataDir, unpackReleasedProgram('f6ba083'));

    for (let count = 0; count < 2; count++) assert.match(await sync(ada), /retraction of entry door.*too old/);
    await ada.print('add', 'learning', 'Windows', '-m', 'They stay shut.', '--share');
    await restart();
    await sync(ada);
    assert.ok(!(await readServed()).includes(LEAK));
    assert.match(await readServed(), /stay shut/);
  });

  it('tell each user once which of their notes are lost', async () => {
    await share(ada);
    await reader.print('reply', '1', 'It stays');
    await backUp();
    await reader.print('flag', '1', 'wrong', 'The walrus gets in');
    await reader.print('reply', '1', 'And the otter');
    await bob.print('sync');
    assert.match(await restore('audit log'), /Flags, answers and replies .* after the backup are gone/);

    assert.match(await sync(reader), /lost 2 notes of yours.*flag on "About the door", reply on "About the door"\./);
    for (const folder of [reader, bob]) assert.doesNotMatch(await sync(folder), /of yours/);
    assert.doesNotMatch(await readServed(), /walrus gets in|otter/);
  });

  it("leave an entry its author, even if a teammate's edit is resent first", async () => {
    await share(ada);
    await pull();
    rewrite(bob, LEAK, 'in the vault');
    await bob.print('share', '--changed');
    await restore('audit log');
    for (const folder of [bob, ada]) await sync(folder);

    type Shown = { entry: { author: string; edited: { client: string }; content: string } };
    const { author, edited, content } = (await reader.json<Shown>('show', 'shop/door')).entry;
    assert.deepEqual([author.split('@')[0], edited.client.split('@')[0]], ['ada', 'bob']);
    assert.match(content, /in the vault/);
  });
});
